using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Schedules;

namespace RaftTorture.Reporting.Sections;

/// <summary>The figures of a run, the command that repeats it, and its environment.</summary>
public static class FactsSection
{
    public static Html Render(RunSummary summary) => Html.Of(
        $"""
        <section id="facts">
          <h2>Figures</h2>
          <dl class="figures">{Figures(summary)}</dl>
          <h3>{(summary.HasRun ? "Repeat this run" : "Check it again")}</h3>
          <pre class="command"><code>{RepeatCommand.ForClone(summary.Record)}</code></pre>
          <div class="columns">
            {Outcomes(summary)}
            {Environment(summary)}
          </div>
        </section>

        """);

    /// <summary>Renders the section for a lockstep test, which has no load and therefore no figures.</summary>
    public static Html RenderTrial(RunSummary summary) => Html.Of(
        $"""
        <section id="facts">
          <h2>Repeat this test</h2>
          <pre class="command"><code>{RepeatCommand.ForClone(summary.Record)}</code></pre>
          {Environment(summary)}
        </section>

        """);

    private static IEnumerable<Html> Figures(RunSummary summary) =>
    [
        Figure(Duration.Of(summary.EndNs), "duration"),
        Figure($"{summary.Total.Total:#,0}", "operations"),
        Figure($"{summary.Total.Ok:#,0}", "ok"),
        .. summary.HasRun ? OfRun(summary) : [],
    ];

    private static IEnumerable<Html> OfRun(RunSummary summary) =>
    [
        summary.Record.Leaders.IsEmpty ? Figure("–", "leader unknown") : Figure($"{summary.LeaderChanges}", summary.LeaderChanges == 1 ? "leader change" : "leader changes"),
        Figure($"{summary.FaultCount}", summary.FaultCount == 1 ? "fault" : "faults"),
        Figure($"{summary.ConfirmedReceiptCount}/{summary.Record.Receipts.Length}", "faults and heals confirmed"),
    ];

    internal static Html Figure(string figure, string name) => Html.Of($"<div><dt>{name}</dt><dd>{figure}</dd></div>");

    private static Html Outcomes(RunSummary summary) => Html.Of(
        $"""
        <div>
          <h3>Results</h3>
          <table class="numbers">
            <thead><tr><th>operation</th><th>ok</th><th>fail</th><th>info</th><th>median</th><th>99 %</th></tr></thead>
            <tbody>{summary.Counts.Select(count => Row(count, summary.Spans.Where(span => span.Invoke.F == count.F)))}</tbody>
            <tfoot>{Row(summary.Total, summary.Spans)}</tfoot>
          </table>
          {Reasons(summary)}
        </div>
        """);

    /// <summary>The counts, and the latencies of the operations that were ok.</summary>
    private static Html Row(OutcomeCount count, IEnumerable<OperationSpan> spans)
    {
        var latencies = spans.Where(span => span.Outcome == Outcome.Ok).Select(span => span.LatencyNs!.Value).ToArray();
        Array.Sort(latencies);
        return Html.Of(
            $"""
            <tr><th>{count.F}</th><td>{count.Ok:#,0}</td><td>{count.Fail:#,0}</td><td>{count.Info:#,0}</td><td>{Share(0.5)}</td><td>{Share(0.99)}</td></tr>

            """);

        string Share(double share) => latencies.Length == 0 ? "" : Duration.Of(latencies[(int)(share * (latencies.Length - 1))]);
    }

    /// <summary>Why operations failed or are unknown, the most frequent reasons first.</summary>
    private static Html Reasons(RunSummary summary)
    {
        const int mostShown = 8;
        var reasons = summary.Spans.Select(span => span.Completion?.Error).OfType<string>().CountBy(reason => reason).OrderByDescending(reason => reason.Value).ToArray();
        return reasons.Length == 0 ? Html.Empty : Html.Of(
            $"""
            <h3>Reasons for fail and info</h3>
            <table class="numbers">
              <tbody>{reasons.Take(mostShown).Select(reason => Html.Of($"<tr><th>{reason.Key}</th><td>{reason.Value:#,0}</td></tr>"))}</tbody>
              {(reasons.Length > mostShown ? Html.Of($"<tfoot><tr><th>{reasons.Length - mostShown:#,0} others</th><td>{reasons.Skip(mostShown).Sum(reason => reason.Value):#,0}</td></tr></tfoot>") : Html.Empty)}
            </table>
            """);
    }

    private static Html Environment(RunSummary summary) => Html.Of(
        $"""
        <div>
          <h3>Environment</h3>
          <table class="pairs"><tbody>{Circumstances(summary).Select(Pair)}</tbody></table>
        </div>
        """);

    private static IEnumerable<KeyValuePair<string, string>> Circumstances(RunSummary summary)
    {
        var plan = summary.Record.Plan;
        KeyValuePair<string, string>[] planned =
        [
            new("nodes", string.Join(' ', plan.Nodes)),
            new("load", $"{plan.Concurrency} clients, {plan.RateHz:0.##} operations per second"),
            new("nemesis", ScheduleCatalog.Create(plan).Description),
        ];
        return
        [
            .. summary.HasRun && summary.Record.Moves.IsEmpty ? planned : [],
            .. summary.Record.Environment.Where(entry => entry.Key is not (RepeatCommand.EnvironmentName or RunRecord.ClockStart)),
        ];
    }

    private static Html Pair(KeyValuePair<string, string> pair) => Html.Of($"<tr><th>{pair.Key}</th><td>{pair.Value}</td></tr>");
}
