using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Results;
using RaftTorture.Reporting.Charts;
using RaftTorture.Reporting.Incidents;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Page;
using RaftTorture.Reporting.Rules;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Reporting.Violations;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Sections;

/// <summary>The header of the report: the verdict, its pictures, and then the first incident or what was tested.</summary>
public static class VerdictSection
{
    public static Html Render(RunSummary summary, bool hasReplay, bool hasLogs)
    {
        var verdict = summary.Record.Verdict;
        var (headline, incidents) = (Headline.Create(summary.Record), summary.Record.Incidents);
        var details = Html.Concat(
        [
            Pictures(summary),
            incidents is [var first, ..] ? IncidentViews.Page(first, Example(headline)) : Moment(summary, headline),
            Links(verdict, hasReplay, hasLogs),
            IncidentViews.Later(incidents),
        ]);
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
    private static Html Example(Headline headline) => Html.Concat(
    [
        headline.Example is var (which, sentence) ? Html.Of($"<p class=\"example\"><b>{which}:</b> {sentence}</p>") : Html.Empty,
        headline.LogTail.Count == 0
            ? Html.Empty
            : Html.Of($"<pre class=\"tail\">{headline.LogTail.Select(line => LogLine(line, headline))}</pre>"),
    ]);

    private static Html LogLine(string line, Headline headline) =>
        line == headline.ErrorLine ? Html.Of($"<b>{LoggedError.Readable(line)}</b>\n") : Html.Of($"{LoggedError.Readable(line)}\n");

    /// <summary>A lockstep test has its timeline instead: its faults have no confirmations, and real time says nothing about it.</summary>
    private static Html Moment(RunSummary summary, Headline headline) => Html.Concat(
    [
        Example(headline),
        summary.Record is { Moves.IsEmpty: false, Verdict.Validity: Validity.Invalid }
            ? Html.Of($"""<p class="moment-links"><a href="{StorySection.DecisiveAnchor}">Go to the decisive step</a></p>""")
            : ViolationContext.Of(summary) is { } moment ? Html.Of($"<p class=\"moment\">{moment}</p>") : Html.Empty,
    ]);

    private static Html Tested(RunSummary summary) => TestedSituations.Create(summary.Record) is { IsEmpty: false } tested
        ? Html.Of(
            $"""
            <section id="tested">
              <h2>What was tested</h2>
              <p>The run {tested.Sentence()}. <b>{(TestedSituations.HadNoCrash(summary.Record) ? TestedSituations.NoCrash : "")}</b></p>
              {tested.Render()}
            </section>

            """)
        : Html.Empty;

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
