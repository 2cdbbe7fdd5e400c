using RaftTorture.Scenarios.Masking;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Reporting.Findings;

/// <summary>Selects the log lines of a node that are most likely to explain a failure.</summary>
internal static class RelevantLines
{
    /// <summary>How many lines are shown of the node that failed, of each other node, and of a crash report.</summary>
    private const int OfFailedNode = 20, OfOtherNode = 8, OfCrash = 24;

    /// <summary>
    /// Takes the errors during the test, then the lines of the decisive step, and then those that the cluster has logged least often. Of
    /// lines that differ only in numbers, it takes the last. A crash report follows in one piece, without a usage text.
    /// </summary>
    public static IReadOnlyList<string> Of(FailedTest test, string node)
    {
        var during = test.Log.Where(line => line.Node == node && line.TimeNs >= test.StartNs && line.TimeNs <= test.EndNs).ToList();
        var error = test.Crash?.Node == node && LoggedError.FindLine(test.Crash.Log ?? []) is { } last ? LoggedError.MessageOf(last) : null;
        var crashStart = error is null ? -1 : during.FindLastIndex(line => LoggedError.MessageOf(line.Text) == error);
        var before = crashStart < 0 ? during : during[..crashStart];
        var report = during.Skip(before.Count).TakeWhile(line => line.Text.TrimEnd() != "Usage:").Take(OfCrash);
        var counts = test.Log.CountBy(line => RepeatedLine.ShapeOf(line.Text)).ToDictionary();
        var chosen = RepeatedLine.WithoutStackTraces(before).GroupBy(line => RepeatedLine.ShapeOf(line.Text))
            .OrderBy(same => (RankOf(same.Last().Text), !test.IsDecisive(same.Last().TimeNs), counts[same.Key], -same.Last().Number))
            .Take(node == test.Node || test.Node is null ? OfFailedNode : OfOtherNode)
            .Select(same => (Line: same.Last(), Count: same.Count())).OrderBy(each => each.Line.Number);
        return [.. chosen.Concat(report.Select(line => (Line: line, Count: 1))).Select(each =>
            $"{test.When(each.Line.TimeNs),-8}  {LogPatterns.Quote(Secrets.Known.OmitFrom(each.Line.Text))}"
            + (each.Count > 2 ? $"  (the last of {each.Count:N0})" : ""))];
    }

    /// <summary>Puts errors first, and lost connections last, because every fault causes those.</summary>
    private static int RankOf(string line) => LogPatterns.LostConnection().IsMatch(line) ? 2 : LoggedError.Rank(line) > 0 ? 0 : 1;
}
