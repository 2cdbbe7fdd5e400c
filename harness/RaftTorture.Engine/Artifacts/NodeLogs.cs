using RaftTorture.Reporting.Sections;
using RaftTorture.Reporting.Violations;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Masking;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Engine.Artifacts;

/// <summary>Reads the nodes' logs. The lines need no timestamps, because the harness noted when it read each.</summary>
internal static class NodeLogs
{
    private const int MaxLinesBefore = 12;
    private const int MaxLinesAfter = 6;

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
        return [.. record.Plan.Nodes.Select(node => Around(directory.Path, node, startNs + atNs)).OfType<LogExcerpt>()];
    }

    private static string PathOf(string directory, string node) => Path.Combine(directory, "nodes", node, "node.log");

    private static LogExcerpt? Around(string directory, string node, long clockNs)
    {
        var file = PathOf(directory, node);
        if (!File.Exists(file) || FirstLineAfter(file, clockNs) is not { } first)
            return null;
        var (shown, number) = (new Queue<string>(), 0);
        var after = new List<string>();
        foreach (var line in BoundedLineReader.ReadCut(file).Select(ColourCodes.Remove))
        {
            if (++number >= first)
                after.Add(line);
            else
                shown.Enqueue(line);
            if (shown.Count > MaxLinesBefore)
                shown.Dequeue();
            if (after.Count == MaxLinesAfter)
                break;
        }

        return number == 0 ? null : new LogExcerpt(node, $"nodes/{node}/node.log", [.. shown], after, number - after.Count - shown.Count + 1);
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
