using RaftTorture.Checking.Results;
using RaftTorture.Reporting.Charts;
using RaftTorture.Reporting.Incidents;
using RaftTorture.Reporting.Page;
using RaftTorture.Reporting.Rules;
using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Sections;

/// <summary>The header of the report: the verdict, its pictures, and then the first incident or what was tested.</summary>
internal static class VerdictSection
{
    public static Html Render(RunSummary summary, bool hasReplay, bool hasLogs)
    {
        var verdict = summary.Record.Verdict;
        var (headline, incidents) = (Headline.Create(summary.Record), summary.Record.Incidents);
        var details = Stack(
            Pictures(summary),
            incidents is [var first, ..] ? IncidentViews.Page(first, Example(headline)) : Stack(Example(headline), Moment(summary)),
            Links(verdict, hasReplay, hasLogs),
            IncidentViews.Later(incidents));
        var header = PageTemplate.Header(NameOf(summary), verdict.Validity, headline.Lead, details);
        return Html.Concat([header, verdict.Validity == Validity.Valid ? Tested(summary) : Html.Empty]);
    }

    /// <summary>Names the test. The default name of a run already ends with its workload.</summary>
    internal static string NameOf(RunSummary summary)
    {
        var plan = summary.Record.Plan;
        var name = plan.Operation is null ? plan.Name : $"{plan.Operation} test of {plan.System}";
        var workload = name.EndsWith($"-{plan.Workload}", StringComparison.Ordinal) ? "" : $" · {plan.Workload}";
        return $"{name}{workload}{(summary.HasRun ? $" · seed {plan.Seed}" : "")}";
    }

    /// <summary>The violation whose diagram the header shows. A lockstep test has none there, because its timeline comes first.</summary>
    internal static Violation? PicturedViolation(RunRecord run) => run.Moves.IsEmpty ? ViolationContext.InHeadline(run.Verdict) : null;

    private static Html Pictures(RunSummary summary) => Html.Of(
        $"""
        <div class="pictures">
          {(PicturedViolation(summary.Record) is { } violation ? Contradiction(violation, summary) : Html.Empty)}
          {(summary is { HasRun: true, Record.Moves.IsEmpty: true, Spans.Count: > 0 } ? OverviewChart.Render(summary) : Html.Empty)}
        </div>
        """);

    private static Html Contradiction(Violation violation, RunSummary summary) =>
        Html.Of($"<h2>These operations contradict each other</h2>{CoreDiagram.Render(violation, summary.Record.History)}");

    /// <summary>A crash is shown with the last lines of the node's log, which are easier to read below each other.</summary>
    private static Html Example(Headline headline) => Stack(
        headline.Example is var (which, sentence) ? IncidentViews.Note(which, sentence) : null,
        headline.LogTail is [] ? null : Html.Of($"<pre class=\"tail\">{headline.LogTail.Select(e => LogLine(e, headline))}</pre>"));

    private static Html LogLine(string line, Headline headline) =>
        line == headline.ErrorLine ? Html.Of($"<b>{LoggedError.Readable(line)}</b>\n") : Html.Of($"{LoggedError.Readable(line)}\n");

    /// <summary>A lockstep test has its timeline instead: its faults have no confirmations, and real time says nothing about it.</summary>
    private static Html Moment(RunSummary summary) => summary.Record is { Moves.IsEmpty: false, Verdict.Validity: Validity.Invalid }
        ? Html.Of($"""<p class="moment-links"><a href="{StorySection.DecisiveAnchor}">Go to the decisive step</a></p>""")
        : Paragraph(ViolationContext.Of(summary), "moment");

    private static Html Tested(RunSummary summary)
    {
        var tested = TestedSituations.Create(summary.Record);
        var noCrash = TestedSituations.HadNoCrash(summary.Record) ? TestedSituations.NoCrash : "";
        return tested.IsEmpty
            ? Html.Empty
            : Section("tested", "What was tested", Html.Of($"<p>The run {tested.Sentence()}. <b>{noCrash}</b></p>"), tested.Render());
    }

    /// <summary>An event of each operation of the contradiction, the wrong one first.</summary>
    private static string EventsOf(Verdict verdict, WrongAnswer wrong)
    {
        var events = ViolationContext.InHeadline(verdict) is { } violation
            ? CoreRow.Of(violation).Select(row => row.Invocation)
            : WrongAnswer.EvidenceOf(verdict).TakeLast(2 * CoreRow.MostShown);
        return string.Join(' ', events.Prepend(wrong.Asked).Select(e => e.Index).Distinct());
    }

    /// <summary>One click from the headline to what happened at that moment.</summary>
    private static Html Links(Verdict verdict, bool hasReplay, bool hasLogs)
    {
        var logs = hasLogs ? Html.Of($"""<a href="#logs">Read the node logs</a>""") : Html.Empty;
        if (WrongAnswer.Of(verdict) is not { } wrong)
            return hasLogs ? Html.Of($"""<p class="moment-links">{logs}</p>""") : Html.Empty;
        var momentUs = (wrong.Answer.TimeNs / 1000) + 1;
        return Html.Of(
            $"""
            <p class="moment-links">
              {(hasReplay ? Html.Of($"<a class=\"watch\" href=\"#watch\" data-moment=\"{momentUs}\">Replay this moment</a>") : Html.Empty)}
              <a href="#timeline" data-event="{EventsOf(verdict, wrong)}">Show it in the timeline</a>
              {logs}
            </p>
            """);
    }
}
