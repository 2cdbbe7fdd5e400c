using System.Text.RegularExpressions;
using RaftTorture.Scenarios.Traces;

namespace RaftTorture.Reporting.Replay;

/// <summary>Converts the faults of a run to trace lines like those of the simulator, with a line whenever a fault begins or ends.</summary>
public static partial class FaultLines
{
    /// <param name="faults">When each fault was active.</param>
    /// <param name="startNs">The start of the run on the clock of the traces.</param>
    public static IEnumerable<TraceLine> Of(IReadOnlyCollection<FaultPeriod> faults, long startNs)
    {
        foreach (var atNs in faults.SelectMany(fault => new[] { fault.StartNs, fault.EndNs }).Distinct().Order())
        {
            var inForce = faults.Where(fault => fault.StartNs <= atNs && atNs < fault.EndNs);
            yield return new TraceLine(startNs + atNs, null, null, null) { World = StateOf([.. inForce]) };
        }
    }

    /// <summary>Faults of packets, clocks and disks are not included: the replay shows their effect on the nodes.</summary>
    private static TraceWorld StateOf(FaultPeriod[] inForce) => new("State")
    {
        Down = [.. NodesIn(inForce, FaultKind.Kill, FaultKind.Power)],
        Paused = [.. NodesIn(inForce, FaultKind.Pause)],
        Cut = [.. inForce.SelectMany(fault => fault.Links).Select(link => Numbers([link.From, link.To])).Where(ends => ends.Length == 2)],
    };

    private static IEnumerable<string> NodesIn(FaultPeriod[] inForce, params FaultKind[] kinds) =>
        Numbers(inForce.Where(fault => kinds.Contains(fault.Kind)).SelectMany(fault => fault.Nodes)).Distinct();

    /// <summary>Traces name a node by its number.</summary>
    private static string[] Numbers(IEnumerable<string> nodes) =>
        [.. nodes.SelectMany(node => Node().Matches(node)).Select(node => node.Groups[1].Value)];

    [GeneratedRegex(@"\bn(\d+)\b")]
    private static partial Regex Node();
}
