using RaftTorture.Scenarios.Faults.Points;

namespace RaftTorture.Linux.Points;

/// <summary>
/// Starts watching a process that <see cref="WatchedProgram"/> started, which is blocked until then. Points are counted per data directory,
/// whichever process uses it.
/// </summary>
/// <param name="Directory">Its data directory on the machine.</param>
/// <param name="PeerPorts">The peer ports of this node and of the others. What it sends from or to these ports counts as a message to
/// peers.</param>
/// <param name="WatchesWrites">Whether every write and message is a point. Otherwise only synchronous writes are, and they count as
/// fsyncs.</param>
internal sealed record WatchPoints(int Pid, string Directory, ImmutableArray<int> PeerPorts, bool WatchesWrites = false)
    : KernelRequest<EmptyReply>
{
    protected override async Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        await services.Get<PointWatches>().AttachAsync(this, cancellation);
        return EmptyReply.It;
    }
}

/// <summary>Arms a fault, which is injected into the next process that reaches its point.</summary>
/// <param name="Directories">The data directories of the processes that can trigger the fault.</param>
/// <param name="Strike">The point and the effect. A process that is to crash is only stopped at the point, and the caller must kill
/// it.</param>
/// <param name="Others">The data directories of all processes that are stopped as well, at the same moment.</param>
/// <param name="Seed">Selects one of the points that the processes have passed, if the fault names none.</param>
/// <returns>The id for <see cref="AwaitPoint"/>.</returns>
internal sealed record ArmPoint(ImmutableArray<string> Directories, PointFault Strike, ImmutableArray<string> Others, long Seed = 0)
    : KernelQuery<int>
{
    protected override int Answer(KernelServices services) => services.Get<PointWatches>().Arm(this);
}

/// <summary>Waits until an armed fault has been injected, and disarms it if that takes too long.</summary>
internal sealed record AwaitPoint(int Id, int PatienceMs) : KernelRequest<PointReached>
{
    protected override Task<PointReached> PerformAsync(KernelServices services, CancellationToken cancellation) =>
        services.Get<PointWatches>().AwaitAsync(Id, TimeSpan.FromMilliseconds(PatienceMs), cancellation);
}

/// <summary>What happened at a point.</summary>
/// <param name="Directory">The data directory of the process that reached it; null if none did.</param>
/// <param name="Words">The call and its file, as the kernel named them, and what was done.</param>
/// <param name="IsSeen">Whether <c>/proc</c> showed the thread in that call.</param>
internal sealed record PointReached(string? Directory, string Words, bool IsSeen);

/// <summary>Counts the points that the processes of a data directory have passed, in the order of their first passing.</summary>
internal sealed record CountPoints(string Directory) : KernelQuery<ImmutableArray<PointCount>>
{
    protected override ImmutableArray<PointCount> Answer(KernelServices services) => services.Get<PointWatches>().Count(Directory);
}
