using DotNet.Testcontainers.Builders;
using RaftTorture.Docker.Nodes;
using RaftTorture.Linux.Disks;

namespace RaftTorture.Docker.Disks;

/// <summary>
/// A node's own file system on a loop device. The engine mounts it while a container with the volume runs.
/// Between two containers the kernel services mount it when it is opened.
/// </summary>
/// <param name="kernel">The engine's machine.</param>
/// <param name="place">The mount point, and the beginning of the image's file name.</param>
internal sealed class LoopVolumeDisk(ContainerEngine engine, IKernel kernel, VolumeSpec volume, string place, long bytes) : INodeVolume
{
    private string? _device;

    public bool IsOwnFilesystem => true;

    private string Device => _device ?? throw new InvalidOperationException("the disk was not made");

    private string Data => place + volume.Subdirectory;

    public async Task MakeAsync(CancellationToken cancellation)
    {
        _device = await kernel.AskAsync(new MakeLoopDisk($"{place}-{ClearAbandonedDisks.ImageMark}.img", bytes), cancellation);
        await MakeLikeNewVolumeAsync(cancellation);
        var mount = new Dictionary<string, string> { ["type"] = "ext4", ["device"] = Device, ["o"] = MountDisk.Options };
        await new VolumeBuilder().In(engine, volume.Labels).WithName(volume.Name)
            .WithCreateParameterModifier(create => create.DriverOpts = mount).Build().CreateAsync(cancellation);
    }

    public async Task<string> OpenAsync(CancellationToken cancellation)
    {
        await kernel.AskAsync(new MountDisk(Device, place), cancellation);
        return Data;
    }

    public async Task CloseAsync(CancellationToken cancellation) => await kernel.AskAsync(new UnmountDisk(place), cancellation);

    /// <summary>Waits until the engine has unmounted it, which happens shortly after the node exits.</summary>
    public async Task ReleaseAsync(CancellationToken cancellation)
    {
        await CloseAsync(cancellation);
        await kernel.AskAsync(new AwaitUnmounted(Device), cancellation);
    }

    public async Task WipeAsync(CancellationToken cancellation)
    {
        await ReleaseAsync(cancellation);
        await kernel.AskAsync(new ClearDirectory(await OpenAsync(cancellation)), cancellation);
        await CloseAsync(cancellation);
    }

    /// <summary>
    /// Empties the file system, because the engine copies the image's files and owner only into an empty volume. It is made world-writable
    /// for images that lack the directory, because the root of a remapped user namespace does not own this file system.
    /// </summary>
    private async Task MakeLikeNewVolumeAsync(CancellationToken cancellation)
    {
        await OpenAsync(cancellation);
        await kernel.AskAsync(new ClearDirectory(place), cancellation);
        await kernel.AskAsync(new MakeDirectory(place) { Mode = ContainerFiles.ForEverybody }, cancellation);
        await kernel.AskAsync(new MarkDisk(place), cancellation);
        await CloseAsync(cancellation);
    }
}
