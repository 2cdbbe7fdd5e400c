using RaftTorture.Linux.Disks;

namespace RaftTorture.Worlds.Netns;

/// <summary>A disk for one node: a file system on a loop device, mounted in the namespace that the harness shares with its nodes. Requires root.</summary>
/// <remarks>The mount is visible to both, so it stays when the node restarts, until it is released.</remarks>
/// <param name="directory">The node's directory. The file system is mounted at <c>disk/</c> and has the data in <c>disk/data</c>.</param>
/// <param name="sizeMib">The image is sparse: it takes only the space that is written.</param>
/// <param name="hasExt4Defaults">See <see cref="MountDisk.HasDefaultOptions"/>.</param>
internal sealed class NetnsDisk(
    IKernel kernel, string directory, int sizeMib = SystemFactory.DefaultDiskSizeMib, bool hasExt4Defaults = false) : INodeDisk
{
    private string? _device;

    public bool IsOwnFilesystem => true;

    public string DataDirectory => DataIn(directory);

    private string MountPoint => Path.GetDirectoryName(DataDirectory)!;

    /// <inheritdoc cref="DataDirectory"/>
    public static string DataIn(string directory) => Path.Combine(directory, "disk", "data");

    /// <summary>Creates and mounts the disk.</summary>
    /// <exception cref="KernelException">The disk cannot be created.</exception>
    public async Task MakeAsync(CancellationToken cancellation)
    {
        await kernel.AskAsync(new MakeDirectory(directory), cancellation);
        var image = Path.Combine(directory, $"{ClearAbandonedDisks.ImageMark}.img");
        _device = await kernel.AskAsync(new MakeLoopDisk(image, (long)sizeMib << 20), cancellation);
        await kernel.AskAsync(new MarkDisk(await OpenAsync(cancellation)), cancellation);
    }

    public async Task<string> OpenAsync(CancellationToken cancellation)
    {
        var mount = new MountDisk(Device, MountPoint) { HasDefaultOptions = hasExt4Defaults };
        await kernel.AskAsync(mount, cancellation);
        await kernel.AskAsync(new MakeDirectory(DataDirectory), cancellation);
        return DataDirectory;
    }

    public Task ReleaseAsync(CancellationToken cancellation) =>
        kernel.AskAsync(new UnmountDisk(MountPoint) { RemovesTarget = true }, cancellation);

    public async Task WipeAsync(CancellationToken cancellation)
    {
        await ReleaseAsync(cancellation);
        await kernel.AskAsync(new FormatDisk(Device), cancellation);
        await kernel.AskAsync(new MarkDisk(await OpenAsync(cancellation)), cancellation);
    }

    /// <summary>Copies the data to a permanent directory, so that users can inspect them after the run. The node must be stopped.</summary>
    public async Task LeaveDataAsync(string target, CancellationToken cancellation)
    {
        if (_device is not null)
            await kernel.AskAsync(new CopyFiles(await OpenAsync(cancellation), target), cancellation);
    }

    private string Device => _device ?? throw new InvalidOperationException("the disk was not made yet");
}

/// <summary>Node data in a plain directory. There is nothing to mount, and it cannot lose power separately.</summary>
internal sealed class PlainDisk(string path) : INodeDisk
{
    public bool IsOwnFilesystem => false;

    public Task<string> OpenAsync(CancellationToken cancellation) => Task.FromResult(path);

    public Task WipeAsync(CancellationToken cancellation)
    {
        Directory.Delete(path, recursive: true);
        Directory.CreateDirectory(path);
        return Task.CompletedTask;
    }
}
