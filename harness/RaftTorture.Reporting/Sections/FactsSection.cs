using RaftTorture.Reporting.Charts;
using RaftTorture.Scenarios.Schedules;
using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Sections;

/// <summary>The figures of a run, the command that repeats it, and its environment.</summary>
internal static class FactsSection
{
    public static Html Render(RunSummary summary) => Section(
        "facts",
        "Figures",
        Figures(Totals(summary)),
        Html.Of($"<h3>{(summary.HasRun ? "Repeat this run" : "Check it again")}</h3>"),
        Command(RepeatCommand.ForClone(summary.Record)),
        Html.Of($"<div class=\"columns\">{Outcomes(summary)}{Environment(summary)}</div>"));

    /// <summary>Renders the section for a lockstep test, which has no load and therefore no figures.</summary>
    public static Html RenderTrial(RunSummary summary) =>
        Section("facts", "Repeat this test", Command(RepeatCommand.ForClone(summary.Record)), Environment(summary));

    private static IEnumerable<(string Value, string Name)> Totals(RunSummary summary)
    {
        yield return (Duration.Of(summary.EndNs), "duration");
        yield return ($"{summary.Total.Total:#,0}", "operations");
        yield return ($"{summary.Total.Ok:#,0}", "ok");
        if (!summary.HasRun)
            yield break;
        var changes = summary.LeaderChanges == 1 ? "leader change" : "leader changes";
        yield return summary.Record.Leaders.IsEmpty ? ("–", "leader unknown") : ($"{summary.LeaderChanges}", changes);
        yield return ($"{summary.FaultCount}", summary.FaultCount == 1 ? "fault" : "faults");
        yield return ($"{summary.ConfirmedReceiptCount}/{summary.Record.Receipts.Length}", "faults and heals confirmed");
    }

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
        var latencies = Quantiles.OfOk(spans);
        return Html.Of(
            $"""
            <tr><th>{count.F}</th><td>{count.Ok:#,0}</td><td>{count.Fail:#,0}</td><td>{count.Info:#,0}</td><td>{Share(0.5)}</td><td>{Share(0.99)}</td></tr>

            """);

        string Share(double share) => latencies.IsEmpty ? "" : Duration.Of(latencies.At(share));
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

    private static Html Environment(RunSummary summary)
    {
        var (run, plan) = (summary.Record, summary.Record.Plan);
        (string, string)[] planned =
        [
            ("nodes", string.Join(' ', plan.Nodes)),
            ("load", $"{plan.Concurrency} clients, {plan.RateHz:0.##} operations per second"),
            ("nemesis", ScheduleCatalog.Create(plan).Description),
        ];
        var recorded = run.Environment.Where(entry => entry.Key is not (RepeatCommand.EnvironmentName or RunRecord.ClockStart));
        var pairs = (summary.HasRun && run.Moves.IsEmpty ? planned : []).Concat(recorded.Select(entry => (entry.Key, entry.Value)));
        return Html.Of($"<div><h3>Environment</h3>{Pairs(pairs)}</div>");
    }
}
