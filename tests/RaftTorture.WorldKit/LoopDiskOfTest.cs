using RaftTorture.Linux;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Disks;

namespace RaftTorture.WorldKit;

/// <summary>A small loop disk, mounted in a temporary directory. Disposal removes both.</summary>
internal sealed class LoopDiskOfTest : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private LoopDiskOfTest() => Mount = Path.Combine(_directory.Path, "disk");

    public IKernel Kernel { get; } = new OwnKernel();

    public string Mount { get; }

    public string Device { get; private set; } = null!;

    public string Image => Path.Combine(_directory.Path, "image");

    public static async Task<LoopDiskOfTest> MakeAsync()
    {
        Require.Root();
        Require.Programs("mkfs.ext4");
        var made = new LoopDiskOfTest();
        made.Device = await made.Kernel.AskAsync(new MakeLoopDisk(made.Image, 32L << 20), default);
        await made.MountAsync();
        return made;
    }

    public Task MountAsync() => Kernel.AskAsync(new MountDisk(Device, Mount), default);

    public Task UnmountAsync() => Kernel.AskAsync(new UnmountDisk(Mount), default);

    /// <summary>
    /// Unmounts and mounts the disk. Copies of the mount in other namespaces are removed too, so that the journal is replayed.
    /// </summary>
    public async Task RemountAsync()
    {
        await Kernel.AskAsync(new UnmountDisk(Mount) { RemovesTarget = true }, default);
        await MountAsync();
    }

    public string PathOf(string name) => Path.Combine(Mount, name);

    /// <summary>Writes a file and fsyncs it.</summary>
    public void WriteDurably(string name, byte[] bytes)
    {
        using (var file = new FileStream(PathOf(name), FileMode.Create))
        {
            file.Write(bytes);
            file.Flush(flushToDisk: true);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Kernel.DisposeAsync();
        _directory.Dispose();
    }
}
