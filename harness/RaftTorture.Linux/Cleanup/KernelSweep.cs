using RaftTorture.Linux.Disks;
using RaftTorture.Linux.Memory;
using RaftTorture.Linux.Packets;

namespace RaftTorture.Linux.Cleanup;

/// <summary>Removes what a killed harness or agent left on a machine.</summary>
/// <remarks>
/// Most changes disappear with the process: firewall tables, mounts in namespaces, packet queues. These do not. An error of a step is
/// ignored, because if its tool is missing, nothing can be left over.
/// </remarks>
internal static class KernelSweep
{
    public static async Task<IReadOnlyList<string>> EndAsync(IKernel kernel, CancellationToken cancellation) =>
    [
        .. Describe(await kernel.TryAskAsync(new SweepPacketRules(), cancellation), "firewall chains for packets"),
        .. await EndOfNetnsAsync(kernel, cancellation),
    ];

    /// <summary>Removes what can be left of a run in the netns world. Its firewall rules disappear with the namespaces.</summary>
    public static async Task<IReadOnlyList<string>> EndOfNetnsAsync(IKernel kernel, CancellationToken cancellation) =>
    [
        .. Describe(await kernel.TryAskAsync(new ClearAbandonedDisks(), cancellation), "disks on loop devices"),
        .. Describe(await kernel.TryAskAsync(new RemoveEmptyMemoryGroups(), cancellation), "memory control groups"),
    ];

    private static string[] Describe(int count, string what) => count > 0 ? [$"found {count} {what} of dead runs: removed"] : [];
}
