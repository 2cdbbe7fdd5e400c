using RaftTorture.Linux;
using RaftTorture.Linux.Memory;
using RaftTorture.Systems;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.WorldKit;

/// <summary>A world that can only limit memory. Optionally it pretends to do so, or refuses to remove a limit.</summary>
internal sealed class MemoryWorld(IKernel kernel, bool isIdle = false, Action<INodeProcess>? refuseToLift = null) : IWorld
{
    public IKernel Kernel => kernel;

    public IReadOnlyList<NodeEndpoint> Endpoints => [];

    public IReadOnlyList<string> Notices => [];

    public async Task LimitMemoryAsync(string node, INodeProcess process, long? bytes, CancellationToken cancellation)
    {
        if (isIdle)
            return;
        if (bytes is null && refuseToLift is not null)
        {
            refuseToLift(process);
            throw new KernelException("refused");
        }

        await kernel.AskAsync(new LimitMemory(process.Pid, bytes), cancellation);
    }

    public Task PrepareAsync(CancellationToken cancellation) => throw new NotSupportedException();

    public Task<INodeProcess> LaunchAsync(
        NodeEndpoint node, NodeLaunch launch, bool isOtherVersion, NodeLog log, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public INodeDisk DiskOf(NodeEndpoint node) => throw new NotSupportedException();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
