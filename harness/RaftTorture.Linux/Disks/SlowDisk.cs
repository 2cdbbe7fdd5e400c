namespace RaftTorture.Linux.Disks;

/// <summary>Delays writes to a file system: it is frozen for a time, works briefly, and is frozen again.</summary>
/// <remarks>This affects any process and needs no control group. Freezing flushes the file system each time.</remarks>
/// <param name="Path">Any path on the file system.</param>
/// <param name="DelayMs">The length of each freeze, milliseconds.</param>
internal sealed record SlowDisk(string Path, int DelayMs) : KernelRequest<EmptyReply>
{
    /// <summary>The length of the working phase, as a share of the freeze.</summary>
    private const double WorkingShare = 0.25;

    protected override async Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        var mountedFilesystem = MountedFilesystem.ThatMayBeHarmed(Path);
        var cleanup = services.Get<DiskCleanup>();
        await cleanup.UndoAsync((DiskCleanupKind.PeriodicFreeze, mountedFilesystem.Device));
        var (freeze, end) = (new FilesystemFreeze(mountedFilesystem), new CancellationTokenSource());
        var freezing = Task.Run(() => FreezePeriodicallyAsync(freeze, end.Token), CancellationToken.None);
        cleanup.Add((DiskCleanupKind.PeriodicFreeze, mountedFilesystem.Device), async () =>
        {
            await end.CancelAsync();
            await freezing;
            freeze.Dispose();
        });
        return EmptyReply.It;
    }

    private async Task FreezePeriodicallyAsync(FilesystemFreeze freeze, CancellationToken end)
    {
        try
        {
            while (true)
            {
                freeze.Freeze();
                await Task.Delay(DelayMs, end);
                freeze.Thaw();
                await Task.Delay((int)(DelayMs * WorkingShare), end);
            }
        }
        catch (Exception over) when (over is OperationCanceledException or KernelException)
        {
            // The fault is healed, or the file system was shut down meanwhile, which the probes will notice.
        }
    }
}

/// <summary>Ends the delay of writes.</summary>
internal sealed record RestoreDiskSpeed(string Path) : EndDiskFault(Path, DiskCleanupKind.PeriodicFreeze);
