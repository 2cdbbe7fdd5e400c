namespace RaftTorture.Linux.Cleanup;

/// <summary>Changes that are still in force, each with the action that undoes it. Disposal undoes them in reverse order.</summary>
internal class UndoLog : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly List<(object Change, Func<Task> UndoAsync)> _entries = [];

    /// <summary>Runs all steps of a cleanup, even if some fail.</summary>
    /// <returns>The failures.</returns>
    public static async Task<List<Exception>> RunAllAsync(IEnumerable<Func<Task>> steps)
    {
        var problems = new List<Exception>();
        foreach (var step in steps)
        {
            try
            {
                await step();
            }
            catch (Exception problem)
            {
                problems.Add(problem);
            }
        }

        return problems;
    }

    /// <param name="change">Identifies the change by its equality.</param>
    public void Add(object change, Func<Task> undoAsync)
    {
        lock (_gate)
            _entries.Add((change, undoAsync));
    }

    public void Add(object change, Action undo) => Add(change, () =>
    {
        undo();
        return Task.CompletedTask;
    });

    public bool Contains(object change) => Find(change) is not null;

    /// <summary>Undoes a change. If that fails, the change remains registered.</summary>
    /// <returns>False if there was nothing to undo.</returns>
    public async Task<bool> UndoAsync(object change)
    {
        if (Find(change) is not { } undoAsync)
            return false;
        await undoAsync();
        lock (_gate)
            _entries.RemoveAll(each => each.UndoAsync == undoAsync);
        return true;
    }

    /// <exception cref="KernelException">Some changes could not be undone. All others were.</exception>
    public async ValueTask DisposeAsync()
    {
        var problems = await RunAllAsync([.. Enumerable.Reverse(_entries).Select(each => each.UndoAsync)]);
        _entries.Clear();
        if (problems.Count > 0)
            throw new KernelException(string.Join("; ", problems.Select(problem => problem.Message)), new AggregateException(problems));
    }

    private Func<Task>? Find(object change)
    {
        lock (_gate)
            return _entries.FindLast(each => each.Change.Equals(change)).UndoAsync;
    }
}
