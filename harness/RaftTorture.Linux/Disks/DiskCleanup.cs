namespace RaftTorture.Linux.Disks;

/// <summary>The cleanup that disks still need: attached devices, mounts, and faults in force.</summary>
/// <remarks>Disposal runs it in reverse order: a frozen file system is thawed before it is unmounted, and unmounted before its device is released.</remarks>
internal sealed class DiskCleanup : UndoLog;

/// <summary>The kind of a change in the <see cref="DiskCleanup"/>. A path or a device completes its identity.</summary>
internal enum DiskCleanupKind
{
    Device,
    Mount,
    Filling,
    Freeze,
    PeriodicFreeze,
}

/// <summary>Undoes a fault of the file system on which a path lies. Does nothing if it is not in force.</summary>
internal abstract record EndDiskFault(string Path, DiskCleanupKind Kind) : KernelRequest<EmptyReply>
{
    protected override async Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        await services.Get<DiskCleanup>().UndoAsync((Kind, MountedFilesystem.ThatMayBeHarmed(Path).Device));
        return EmptyReply.It;
    }
}
