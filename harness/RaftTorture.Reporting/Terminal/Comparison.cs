using RaftTorture.Reporting.Charts;

namespace RaftTorture.Reporting.Terminal;

/// <summary>Compares two runs: verdicts, arguments, operations, latency, faults, and differences in their environment.</summary>
public static class Comparison
{
    /// <returns>A name, and its value in each run.</returns>
    public static IEnumerable<(string Name, string A, string B)> Of(RunRecord a, RunRecord b)
    {
        var (first, second) = (Facts(a).ToArray(), Facts(b).ToArray());
        foreach (var (name, value) in first)
            yield return (name, value, second.FirstOrDefault(fact => fact.Name == name).Value ?? "");
        foreach (var (name, value) in second.Where(fact => first.All(other => other.Name != fact.Name)))
            yield return (name, "", value);
        foreach (var (name, value) in a.Environment)
        {
            var other = b.Environment.FirstOrDefault(entry => entry.Key == name).Value ?? "";
            if (other != value && name != RepeatCommand.EnvironmentName)
                yield return (name, value, other);
        }
    }

    private static IEnumerable<(string Name, string Value)> Facts(RunRecord run)
    {
        var summary = RunSummary.Of(run);
        yield return ("verdict", VerdictWords.Word(run.Verdict.Validity));
        foreach (var part in run.Verdict.Parts)
            yield return ($"  {part.Checker}", $"{VerdictWords.Word(part.Validity)}: {part.Summary}");
        yield return ("arguments", RepeatCommand.Parts(run).Arguments);
        yield return ("operations", $"{summary.Total.Ok:N0} ok, {summary.Total.Fail:N0} fail, {summary.Total.Info:N0} info");
        var latencies = Quantiles.OfOk(summary.Spans);
        if (!latencies.IsEmpty)
            yield return ("latency of ok", $"p50 {Duration.Of(latencies.At(0.5))}, p99 {Duration.Of(latencies.At(0.99))}, max {Duration.Of(latencies.At(1))}");
        yield return (
            "faults", $"{summary.FaultCount}, {summary.ConfirmedReceiptCount} of {run.Receipts.Length} faults and heals confirmed");
        yield return ("leader", $"{summary.LeaderChanges} changes");
    }
}
