using RaftTorture.Linux.Cleanup;

namespace RaftTorture.Linux.Disks;

/// <summary>Tests whether a machine supports power cuts of disks, by creating a disk and cutting its power.</summary>
internal sealed record PowerCutAbility : KernelRequest<Ability>
{
    private const long Bytes = 16L << 20;

    protected override async Task<Ability> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        await using var kernel = new OwnKernel();
        var place = Path.Combine(Path.GetTempPath(), $"{ClearAbandonedDisks.ImageMark}-probe-{Guid.NewGuid():N}");
        try
        {
            var disk = await kernel.AskAsync(new MakeLoopDisk($"{place}.img", Bytes), cancellation);
            await kernel.AskAsync(new MountDisk(disk.Device, place), cancellation);
            await kernel.AskAsync(new ShutDownFilesystem(place), cancellation);
            await kernel.AskAsync(new UnmountDisk(place) { RemovesTarget = true }, cancellation);
            await kernel.AskAsync(new ReleaseLoopDisk(disk.Device), cancellation);
            return new Ability(true, "ext4 on a loop device, shut down by ioctl");
        }
        catch (KernelException refused)
        {
            return Ability.Missing(refused.Message, RemedyOf(refused));
        }
    }

    private static string RemedyOf(KernelException refused) => refused.Message switch
    {
        var words when words.StartsWith("mkfs", StringComparison.Ordinal) => "apt-get install e2fsprogs",
        _ => "loop mounts need root: use sudo, or --world docker with Docker's engine (Podman's service gives a container no loop devices)",
    };
}
