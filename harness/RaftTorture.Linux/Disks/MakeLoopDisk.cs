using RaftTorture.Linux.Programs;
using RaftTorture.Running;

namespace RaftTorture.Linux.Disks;

/// <summary>
/// Creates a disk with an empty ext4 file system. The image file is unlinked at once, so nothing of it remains after its last use, however
/// the harness ends.
/// </summary>
/// <param name="ImagePath">The path of the sparse image. Its name, with the mark of <see cref="DeviceDirectoryIdentity"/> appended, identifies the owner to users and to
/// <see cref="ClearAbandonedDisks"/>.</param>
/// <returns>Its device, such as <c>/dev/loop3</c>.</returns>
internal sealed record MakeLoopDisk(string ImagePath, long Bytes) : KernelRequest<string>
{
    private string Image => ImagePath + DeviceDirectoryIdentity.Mark;

    protected override string FileFailure => "a disk image cannot be created";

    protected override async Task<string> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        try
        {
            using (var image = File.OpenHandle(Image, FileMode.CreateNew, FileAccess.Write))
                RandomAccess.SetLength(image, Bytes);
            await FormatDisk.FormatAsync(Image, services, cancellation);
            var device = await LoopDevice.AttachAsync(Image, cancellation);
            var images = services.Get<DiskImages>();
            services.Get<DiskCleanup>().Add((DiskCleanupKind.Device, device.Path), () =>
            {
                images.Close(device.Path);
                device.Dispose();
            });
            images.Open(device.Path, Image);
            return device.Path;
        }
        finally
        {
            File.Delete(Image);
        }
    }
}

/// <summary>Creates an empty file system on an unmounted disk. Previous content is lost.</summary>
internal sealed record FormatDisk(string Device) : KernelRequest<EmptyReply>
{
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(10), PollInterval = TimeSpan.FromMilliseconds(10);

    protected override async Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        // A copy of the old mount in another mount namespace can outlive the unmount for a moment. mkfs refuses the device until then.
        await Waits.UntilAsync(() => !SystemCalls.IsClaimed(Device), ReleaseTimeout, PollInterval, cancellation);
        await FormatAsync(Device, services, cancellation);
        return EmptyReply.It;
    }

    /// <summary>Runs mkfs. The file system gets no reserved blocks, because root could otherwise still write to a full disk.</summary>
    /// <remarks>
    /// The feature <c>encrypt</c> encrypts nothing by itself. It keeps newer kernels from caching files in large folios, which are written
    /// back only as a whole, so that few writes would tear. The hash seed is fixed, because it decides the order of a directory's entries.
    /// </remarks>
    internal static async Task FormatAsync(string path, KernelServices services, CancellationToken cancellation)
    {
        const string options = "lazy_itable_init=1,lazy_journal_init=1,hash_seed=7261f774-7072-4475-b265-000000000001";
        var make = new RunProgram("mkfs.ext4", ["-q", "-F", "-m", "0", "-O", "encrypt", "-E", options, path]);
        var end = (ProgramEnd)await make.DoAsync(services, cancellation);
        if (end.Code != 0)
            throw new KernelException($"{make.Program} exited with code {end.Code}: {end.Error}");
    }
}
