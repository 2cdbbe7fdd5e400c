using RaftTorture.Linux.Cleanup;

namespace RaftTorture.Linux.Disks;

/// <summary>Delays writes to a file system: it is frozen for a time, works briefly, and is frozen again.</summary>
/// <remarks>This affects any process and needs no control group. Freezing flushes the file system each time.</remarks>
/// <param name="Path">Any path on the file system.</param>
/// <param name="DelayMs">The length of each freeze, milliseconds.</param>
internal sealed record SlowDisk(string Path, int DelayMs) : KernelRequest<EmptyReply>
{
    protected override async Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        var mountedFilesystem = MountedFilesystem.ThatMayBeHarmed(Path);
        var cleanup = services.Get<DiskCleanup>();
        await cleanup.UndoAsync(DiskCleanupKind.PeriodicFreeze, mountedFilesystem.Device);
        var freezing = new PeriodicFreeze(new FilesystemFreeze(mountedFilesystem), DelayMs);
        cleanup.Add(DiskCleanupKind.PeriodicFreeze, mountedFilesystem.Device, () => freezing.DisposeAsync().AsTask());
        return EmptyReply.It;
    }
}

/// <summary>Ends the delay of writes.</summary>
internal sealed record RestoreDiskSpeed(string Path) : EndDiskFault(Path, DiskCleanupKind.PeriodicFreeze);

/// <summary>Freezes and thaws a file system periodically until disposed.</summary>
internal sealed class PeriodicFreeze : IAsyncDisposable
{
    /// <summary>The length of the working phase, as a share of the freeze.</summary>
    private const double WorkingShare = 0.25;

    private readonly CancellationTokenSource _end = new();
    private readonly FilesystemFreeze _freeze;
    private readonly Task _work;

    public PeriodicFreeze(FilesystemFreeze freeze, int delayMs)
    {
        _freeze = freeze;
        _work = Task.Run(() => WorkAsync(delayMs));
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _work;
        _freeze.Dispose();
        _end.Dispose();
    }

    private async Task WorkAsync(int delayMs)
    {
        while (!_end.IsCancellationRequested)
        {
            try
            {
                _freeze.Freeze();
                await Task.Delay(delayMs, _end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                _freeze.Thaw();
                await Task.Delay((int)(delayMs * WorkingShare), _end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (KernelException)
            {
                return; // The file system was shut down meanwhile. The probes will notice.
            }
        }
    }
}
