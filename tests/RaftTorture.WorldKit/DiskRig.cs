using RaftTorture.Linux;
using RaftTorture.Systems;
using RaftTorture.Worlds;
using RaftTorture.Worlds.Netns;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.WorldKit;

/// <summary>A fake node on its own loop disk, for tests of power and disk faults.</summary>
internal sealed class DiskRig : IStarter, IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private DiskRig(params Type[] undone)
    {
        Kernel = new LazyKernel(undone);
        Disk = new NetnsDisk(Kernel, _directory.Path);
    }

    public IKernel Kernel { get; }

    public NetnsDisk Disk { get; }

    public LoneNode Node { get; private set; } = null!;

    /// <param name="undone">The types of kernel requests that report success without doing anything.</param>
    public static async Task<DiskRig> StartAsync(params Type[] undone)
    {
        Require.Root();
        Require.Programs("mkfs.ext4");
        var rig = new DiskRig(undone);
        await rig.Disk.MakeAsync(default);
        rig.Node = await LoneNode.StartAsync(rig.Disk.DataDirectory);
        return rig;
    }

    public string PathOf(string name) => Path.Combine(Disk.DataDirectory, name);

    /// <summary>Starts the node. As in a real world, a disk that was released is mounted again first.</summary>
    public async Task LaunchAsync(INode node, StartHow how, CancellationToken cancellation)
    {
        await Disk.OpenAsync(cancellation);
        await Node.LaunchAsync(node, how, cancellation);
    }

    public Task<TimeSpan> BecomeReadyAsync(INode node, CancellationToken cancellation) => Node.BecomeReadyAsync(node, cancellation);

    public INodeDisk DiskOf(NodeEndpoint endpoint) => Disk;

    public async ValueTask DisposeAsync()
    {
        await Node.DisposeAsync();
        await Kernel.DisposeAsync();
        _directory.Dispose();
    }
}
