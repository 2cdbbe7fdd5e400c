using System.Diagnostics;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Programs;

namespace RaftTorture.Linux.Disks;

/// <summary>
/// Creates a disk with an empty file system. The image file is unlinked at once, so nothing of it remains after its last use, however the harness ends.
/// </summary>
/// <param name="ImagePath">The path of the sparse image. Its name, with the mark of <see cref="DeviceDirectoryIdentity"/> appended, identifies the owner to users and to
/// <see cref="ClearAbandonedDisks"/>.</param>
/// <param name="Filesystem">Its file system: <c>ext4</c> or <c>xfs</c>.</param>
internal sealed record MakeLoopDisk(string ImagePath, long Bytes, string Filesystem = "ext4") : KernelRequest<LoopDisk>
{
    private string Image => ImagePath + DeviceDirectoryIdentity.Mark;

    protected override async Task<LoopDisk> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        try
        {
            MakeImage();
            await FormatDisk.FormatAsync(Image, Filesystem, services, cancellation);
            var device = await LoopDevice.AttachAsync(Image, cancellation);
            var images = services.Get<DiskImages>();
            services.Get<DiskCleanup>().Add(DiskCleanupKind.Device, device.Path, () =>
            {
                images.Close(device.Path);
                device.Dispose();
                return Task.CompletedTask;
            });
            images.Open(device.Path, Image);
            return new LoopDisk(device.Path, Filesystem);
        }
        finally
        {
            File.Delete(Image);
        }
    }

    private void MakeImage()
    {
        try
        {
            using var image = File.OpenHandle(Image, FileMode.CreateNew, FileAccess.Write);
            RandomAccess.SetLength(image, Bytes);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new KernelException($"a disk image cannot be created: {refused.Message}", refused);
        }
    }
}

/// <summary>A disk that is backed by a file.</summary>
/// <param name="Device">Such as <c>/dev/loop3</c>.</param>
internal sealed record LoopDisk(string Device, string Filesystem);

/// <summary>Releases a disk. It disappears when it is no longer mounted anywhere.</summary>
internal sealed record ReleaseLoopDisk(string Device) : KernelRequest<EmptyReply>
{
    protected override async Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        await services.Get<DiskCleanup>().UndoAsync(DiskCleanupKind.Device, Device);
        return EmptyReply.It;
    }
}

/// <summary>Creates an empty file system on an unmounted disk. Previous content is lost.</summary>
internal sealed record FormatDisk(string Device, string Filesystem = "ext4") : KernelRequest<EmptyReply>
{
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(10), PollInterval = TimeSpan.FromMilliseconds(10);

    protected override async Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        // A copy of the old mount in another mount namespace can outlive the unmount for a moment. mkfs refuses the device until then.
        for (var start = Stopwatch.GetTimestamp(); SystemCalls.IsClaimed(Device) && Stopwatch.GetElapsedTime(start) < ReleaseTimeout;)
            await Task.Delay(PollInterval, cancellation);
        await FormatAsync(Device, Filesystem, services, cancellation);
        return EmptyReply.It;
    }

    /// <summary>Runs mkfs. An ext4 file system gets no reserved blocks, because root could otherwise still write to a full disk.</summary>
    /// <remarks>
    /// The feature <c>encrypt</c> encrypts nothing by itself. It keeps newer kernels from caching files in large folios, which are written
    /// back only as a whole, so that few writes would tear.
    /// </remarks>
    internal static async Task FormatAsync(string path, string filesystem, KernelServices services, CancellationToken cancellation)
    {
        var make = filesystem switch
        {
            "ext4" => new RunProgram(
                "mkfs.ext4", ["-q", "-F", "-m", "0", "-O", "encrypt", "-E", "lazy_itable_init=1,lazy_journal_init=1", path]),
            "xfs" => new RunProgram("mkfs.xfs", ["-q", "-f", path]),
            _ => throw new KernelException($"unknown file system {filesystem}: use ext4 or xfs"),
        };
        var end = (ProgramEnd)await make.DoAsync(services, cancellation);
        if (end.Code != 0)
            throw new KernelException($"{make.Program} exited with code {end.Code}: {end.Error}");
    }
}
