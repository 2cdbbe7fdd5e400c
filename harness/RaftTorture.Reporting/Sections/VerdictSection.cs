using RaftTorture.Checking.Checkers;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Reporting.Violations;

namespace RaftTorture.Reporting.Sections;

/// <summary>The header of the report: the verdict as a symbol, a word and a sentence.</summary>
public static class VerdictSection
{
    public static Html Render(RunSummary summary, bool hasReplay, bool hasLogs)
    {
        var verdict = summary.Record.Verdict;
        var word = VerdictWords.Word(verdict.Validity);
        return Html.Of(
            $"""
            <header class="verdict {word}">
              <p class="eyebrow">{Eyebrow(summary)}</p>
              <h1><span class="symbol" aria-hidden="true">{VerdictWords.Symbol(verdict.Validity)}</span> {word}</h1>
              {Sentences(Headline.Create(verdict, summary.Record.Plan))}
              {(ViolationContext.Of(summary) is { } moment ? Html.Of($"<p class=\"moment\">{moment}</p>") : Html.Empty)}
              {Links(verdict, hasReplay, hasLogs)}
            </header>

            """);
    }

    /// <summary>The default name of a run ends with its workload.</summary>
    private static string Eyebrow(RunSummary summary)
    {
        var plan = summary.Record.Plan;
        var workload = plan.Name.EndsWith($"-{plan.Workload}", StringComparison.Ordinal) ? "" : $" · {plan.Workload}";
        return $"{plan.Name}{workload}{(summary.HasRun ? $" · seed {plan.Seed}" : "")}";
    }

    /// <summary>A crash is told with the last lines of the node's log, which are easier to read below each other.</summary>
    private static Html Sentences(Headline headline) => Html.Concat(
    [
        Html.Of($"<p class=\"sentence\">{headline.Lead}</p>"),
        headline.Example is var (which, sentence) ? Html.Of($"<p class=\"example\"><b>{which}:</b> {sentence}</p>") : Html.Empty,
        headline.LogTail.Count == 0
            ? Html.Empty
            : Html.Of($"<pre class=\"tail\">{headline.LogTail.Select(line => Html.Of($"{line}\n"))}</pre>"),
    ]);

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
