using System.Globalization;
using RaftTorture.Linux.Points;
using RaftTorture.Scenarios.Faults.Points;

namespace RaftTorture.Worlds.Nodes;

/// <summary>Starts nodes under a seccomp filter, so that faults can be injected at their system calls.</summary>
/// <param name="PeerPort">Where the nodes listen for each other.</param>
/// <param name="WatchesWrites">Whether writes and messages are points too.</param>
/// <param name="WatchesFlushes">Whether the plan may inject a fault at an fsync. If not, writes need not be held to see whether they are
/// durable.</param>
internal sealed record SeccompLaunch(int PeerPort, bool WatchesWrites, bool WatchesFlushes)
{
    /// <summary>Returns null for a cluster without faults at system calls, so that nodes start without a filter.</summary>
    public static SeccompLaunch? Of(ClusterSetup setup) => setup.Abilities.HasAny(FaultKind.Point)
        ? new SeccompLaunch(setup.System.PeerPort, PlannedStrikes.NeedsWrites(setup.Plan), MayStrikeFlush(setup.Plan))
        : null;

    public string[] Command(IReadOnlyList<string> command) => WatchedProgram.Command(command, WatchesWrites, WatchesFlushes);

    /// <summary>Begins to watch a started process, which lets it run.</summary>
    /// <exception cref="KernelException">Its system calls cannot be watched.</exception>
    public Task AttachAsync(IKernel kernel, NodeEndpoint node, NodeProcess process, CancellationToken cancellation) =>
        process.KillIfFailsAsync(
            kernel.AskAsync(new WatchPoints(process.Pid, node.DataDirectory, PortsOf(node), WatchesWrites), cancellation));

    private static bool MayStrikeFlush(Plan plan) =>
        plan.Nemesis.Contains("point")
        || PlannedStrikes.StrikesOf(plan).Any(strike => strike.Point?.Action is null or SystemCallKind.Flush);

    private ImmutableArray<int> PortsOf(NodeEndpoint node) =>
    [
        node.ListenPortOf(PeerPort),
        .. node.Shared?.Proxies.Values.Select(proxy => int.Parse(proxy.AsSpan(proxy.LastIndexOf(':') + 1), CultureInfo.InvariantCulture)) ?? [],
    ];
}
