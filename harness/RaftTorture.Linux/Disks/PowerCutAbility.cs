namespace RaftTorture.Linux.Disks;

/// <summary>Tests whether a machine supports power cuts of disks, by creating a disk and cutting its power.</summary>
internal sealed record PowerCutAbility : KernelTrial
{
    private const long Bytes = 16L << 20;

    protected override async Task<string> TryAsync(KernelServices services, CancellationToken cancellation)
    {
        await using var kernel = new OwnKernel();
        var place = Path.Combine(Path.GetTempPath(), $"{ClearAbandonedDisks.ImageMark}-probe-{Guid.NewGuid():N}");
        var device = await kernel.AskAsync(new MakeLoopDisk($"{place}.img", Bytes), cancellation);
        await kernel.AskAsync(new MountDisk(device, place), cancellation);
        await kernel.AskAsync(new ShutDownFilesystem(place), cancellation);
        await kernel.AskAsync(new UnmountDisk(place) { RemovesTarget = true }, cancellation);
        return "ext4 on a loop device, shut down by ioctl";
    }

    protected override string RemedyFor(string failure) => failure.StartsWith("mkfs", StringComparison.Ordinal)
        ? "apt-get install e2fsprogs"
        : "loop mounts need root: use sudo, or --world docker with Docker's engine (Podman's service gives a container no loop devices)";
}
