using RaftTorture.Linux.Cleanup;

namespace RaftTorture.Linux.Disks;

/// <summary>The cleanup that disks still need: attached devices, mounts, and faults in force.</summary>
/// <remarks>Disposal runs it in reverse order: a frozen file system is thawed before it is unmounted, and unmounted before its device is released.</remarks>
internal sealed class DiskCleanup : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly List<(DiskCleanupKind Kind, string Of, Func<Task> UndoAsync)> _entries = [];

    /// <summary>Registers a change and the action that undoes it.</summary>
    /// <param name="of">What was changed: a path, or the device of a file system.</param>
    public void Add(DiskCleanupKind kind, string of, Func<Task> undoAsync)
    {
        lock (_gate)
            _entries.Add((kind, of, undoAsync));
    }

    public bool Contains(DiskCleanupKind kind, string of) => Find(kind, of) is not null;

    /// <summary>Undoes a change. If that fails, the change remains registered.</summary>
    /// <returns>False if there was nothing to undo.</returns>
    public async Task<bool> UndoAsync(DiskCleanupKind kind, string of)
    {
        if (Find(kind, of) is not { } undoAsync)
            return false;
        await undoAsync();
        lock (_gate)
            _entries.RemoveAll(each => each.UndoAsync == undoAsync);
        return true;
    }

    public async ValueTask DisposeAsync()
    {
        var problems = new List<Exception>();
        foreach (var (_, _, undoAsync) in Enumerable.Reverse(_entries))
        {
            try
            {
                await undoAsync();
            }
            catch (Exception problem)
            {
                // A failure must not prevent the rest of the cleanup.
                problems.Add(problem);
            }
        }

        _entries.Clear();
        if (problems.Count > 0)
            throw new KernelException(string.Join("; ", problems.Select(problem => problem.Message)), problems[0]);
    }

    private Func<Task>? Find(DiskCleanupKind kind, string of)
    {
        lock (_gate)
            return _entries.FindLast(each => each.Kind == kind && each.Of == of).UndoAsync;
    }
}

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
        await services.Get<DiskCleanup>().UndoAsync(Kind, MountedFilesystem.ThatMayBeHarmed(Path).Device);
        return EmptyReply.It;
    }
}
