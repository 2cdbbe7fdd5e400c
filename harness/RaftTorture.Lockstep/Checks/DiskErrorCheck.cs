namespace RaftTorture.Lockstep;

/// <summary>
/// Finds a node whose disk error keeps the healthy majority from accepting writes, such as a wedged leader that still sends heartbeats.
/// </summary>
/// <remarks>The node itself may exit or refuse all work. The check runs before that node's restart, which would hide the stall.</remarks>
internal sealed class DiskErrorCheck(Conductor c) : IClusterCheck
{
    public static readonly CheckDefinition Definition = new(
        "stall-after-disk-error", "whether a disk error on one node stalls the others",
        stallTitle: "A disk error on one node kept the healthy majority from accepting writes")
    {
        Create = c => new DiskErrorCheck(c),
    };

    public void Observe(ClusterEvent clusterEvent)
    {
        if (clusterEvent is not ClusterEvent.RestartingFailedNode(var failed, var connected) || c.QuorumProblem is not null)
            return;
        var healthy =
            Array.FindAll(connected, node => node is { HasDiskFailed: false, IsBeingReplaced: false } && !c.Disks.IsStalled(node));
        if (healthy.Length <= c.All.Length / 2 || c.Links.HasAny)
            return; // Other faults of this test have left no healthy majority.

        // A node may exit with a later term that it could not persist. That must not hide the leader of the others.
        var running = Array.FindAll(connected, node => !c.Processes.HasExited(node));
        try
        {
            if (c.TryAwaitWrite(running) is { } leader)
                c.AddToTimeline($"Time passes for {Member.Names(running)}, and {leader} acknowledges a write.");
        }
        catch (FindingException stall) when (stall.IsUnavailability)
        {
            var role = c.Processes.HasExited(failed) ? "exited" : failed.ClaimsToLead ? "kept leading" : "kept running";
            c.Checks.Report(Definition, $"{failed} {role} after its disk error, and {stall.Message}");
        }
    }
}
