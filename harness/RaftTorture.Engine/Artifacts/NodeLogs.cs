using RaftTorture.Reporting.Sections;
using RaftTorture.Reporting.Violations;
using RaftTorture.Scenarios.Masking;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Engine.Artifacts;

/// <summary>Reads the nodes' logs. The lines need no timestamps, because the harness noted when it read each.</summary>
internal static class NodeLogs
{
    private const int MaxLinesBefore = 12, MaxLinesAfter = 6, MaxLinesOfCrash = 24;

    /// <summary>Returns all lines, node by node.</summary>
    /// <param name="startNs">The start of the run on the machine's monotonic clock.</param>
    public static IEnumerable<LogLine> Read(RunDirectory directory, IEnumerable<string> nodes, long startNs) =>
        nodes.SelectMany(node => NodeLog.Read(PathOf(directory.Path, node), node, startNs));

    /// <summary>Finds the lines around the first violation, crash or logged failure.</summary>
    /// <returns>An excerpt for each node with a log; empty if the run has no such failure, or if the times were not noted.</returns>
    public static IReadOnlyList<LogExcerpt> Around(RunDirectory directory, RunRecord record)
    {
        var nodes = Path.Combine(directory.Path, "nodes");
        if (ViolationContext.PlaceOf(record) is not var (atNs, _) || record.ClockStartNs is not { } startNs || !Directory.Exists(nodes))
            return [];
        var crash = record.Verdict.Parts.SelectMany(part => part.NodeFailures ?? []).FirstOrDefault(each => each.TimeNs == atNs);
        var error = crash?.Log is [var matched] ? matched : LoggedError.FindLine(crash?.Log ?? []);
        var excerpts = record.Plan.Nodes.Select(node => Around(directory.Path, node, startNs + atNs, node == crash?.Node ? error : null));
        return [.. excerpts.OfType<LogExcerpt>()];
    }

    private static string PathOf(string directory, string node) => Path.Combine(directory, "nodes", node, "node.log");

    /// <param name="error">The line that explains the node's crash, or null. The exit may come thousands of stack frames later.</param>
    private static LogExcerpt? Around(string directory, string node, long clockNs, string? error)
    {
        var file = PathOf(directory, node);
        if (!File.Exists(file) || FirstLineAfter(file, clockNs) is not { } first)
            return null;
        var lines = BoundedLineReader.ReadCut(file).Index();
        var earlier = lines.Take(first - 1);
        var (errorIndex, errorLine) = error is null ? default : earlier.LastOrDefault(line => line.Item == error);
        var (split, linesAfter) = errorLine is null ? (first - 1, MaxLinesAfter) : (errorIndex, MaxLinesOfCrash);
        var before = earlier.Take(split).TakeLast(MaxLinesBefore).ToList();
        var after = lines.Skip(split).Take(linesAfter).ToList();
        if (before.Count + after.Count == 0)
            return null;
        return new(node, $"nodes/{node}/node.log", TextsOf(before), TextsOf(after), before.Concat(after).First().Index + 1);

        static string[] TextsOf(List<(int Index, string Item)> part) => [.. part.Select(line => ColourCodes.Remove(line.Item))];
    }

    /// <summary>Finds the number of the first line that was logged after a time; null for a log of an earlier version.</summary>
    private static int? FirstLineAfter(string file, long clockNs)
    {
        try
        {
            return NodeLog.FirstLineAfter(file, clockNs) ?? int.MaxValue;
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }
}
