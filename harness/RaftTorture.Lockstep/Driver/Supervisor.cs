using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>Handles nodes that exit by design, as a process supervisor would. Any other exit ends the test as a crash.</summary>
internal sealed class Supervisor(Conductor c)
{
    /// <summary>Synchronized wall clocks differ by no more than this.</summary>
    public const long MaxClockSkewNs = 100 * MsNs;

    private readonly HashSet<Member> _exited = [], _toRestart = [];

    /// <summary>For each node, how much time has passed for it while a disk call was blocked.</summary>
    private readonly Dictionary<Member, long> _diskStallNs = [];

    /// <summary>Whether an exit while the wall clocks are apart throws a <see cref="ExitDuringDriftException"/>.</summary>
    public bool SuspectsClockDrift { get; set; }

    /// <summary>How far the driver has moved the clocks of the nodes apart.</summary>
    public long ClockDriftNs => c.All.Max(node => node.ClockNs) - c.All.Min(node => node.ClockNs);

    /// <summary>Lets time pass for a node. It may exit in this tick if its disk has been stalled for an election timeout.</summary>
    /// <remarks>Only an exit on a timer is allowed. A crash that a message causes during the stall is still a finding.</remarks>
    public void Tick(Member node, long ns)
    {
        var stallNs = _diskStallNs[node] = c.Cluster.Nodes.HeldDiskCall(node.Name) is null ? 0 : _diskStallNs.GetValueOrDefault(node) + ns;
        var mayExit = stallNs > c.Profile.ElectionNs && node is { IsLeaving: false, HasDiskFailed: false, IsStopping: false };
        if (mayExit)
            c.Cluster.AllowExit(node.Name);
        c.Cluster.Nodes.Tick(node.Name, ns);
        if (mayExit && c.Processes.HasExited(node))
        {
            (node.HasDiskFailed, node.IsStatusStale) = (true, true);
            node.StalledCalls++;
            _toRestart.Add(node);
            c.AddToTimeline($"{node} exits after its disk has been stalled for {stallNs / 1e9:0.0} s.");
        }
        else if (mayExit)
        {
            c.Cluster.AllowExit(node.Name, isAllowed: false);
        }
    }

    /// <summary>Looks for nodes that have exited in the last step, and reports the waiver of each exit that is allowed.</summary>
    /// <exception cref="ExitDuringDriftException">See <see cref="SuspectsClockDrift"/>.</exception>
    public void NoteExits()
    {
        var drifted = new List<Member>();
        foreach (var node in c.All)
        {
            if (!c.Processes.HasExited(node) || !_exited.Add(node) || node.IsStopping)
                continue;
            if (node.HasDiskFailed)
                c.Checks.Waive(Waivers.ExitAfterDiskFault);
            else if (node.IsLeaving || TryExcuseRemoved(node))
                c.Checks.Waive(Waivers.ExitAfterRemoval);
            else if (SuspectsClockDrift && ClockDriftNs > MaxClockSkewNs)
                drifted.Add(node);
        }

        // One step may deliver to several nodes, and so end several.
        if (drifted.ConvertAll(node => c.Cluster.ExcuseExit(node.Name)) is [var message, ..])
            throw new ExitDuringDriftException(drifted, message);
    }

    /// <summary>Restarts the nodes that have exited because their disk was stalled.</summary>
    /// <returns>Whether there were any.</returns>
    public bool RestartExited()
    {
        Member[] exited = [.. c.All.Where(_toRestart.Contains)];
        foreach (var node in exited)
            c.Processes.Restart(node, tail: null);
        return exited.Length > 0;
    }

    /// <summary>Forgets the process of a node, which the driver is about to replace.</summary>
    public void Forget(Member node)
    {
        _exited.Remove(node);
        _toRestart.Remove(node);
        _diskStallNs.Remove(node);
    }

    /// <summary>A node may exit once the system has removed it for being unreachable. It then stays down.</summary>
    private bool TryExcuseRemoved(Member node)
    {
        if (!node.MayBeDropped || !c.Abilities.RemovedNodesExit
            || !c.Others(node).Any(peer => c.Cluster.AskMembers(peer.Name)?.Has(node.Name) is false))
            return false;
        c.Cluster.ExcuseExit(node.Name);
        (node.IsWiped, node.Membership, node.LastStatus) = (true, Membership.Removed, node.LastStatus with { Leads = false });
        c.AddToTimeline($"{node} exits, after the cluster has removed it.");
        return true;
    }
}

/// <summary>A node has exited while the wall clocks were apart. Its exit is excused until a control has shown the cause.</summary>
internal sealed class ExitDuringDriftException(IReadOnlyList<Member> nodes, string message) : Exception(message)
{
    public IReadOnlyList<Member> Nodes => nodes;
}
