using RaftTorture.Checking.Models;

namespace RaftTorture.Checking.Objects.Locks;

/// <summary>
/// Decides a lock in O(n log n). A lock is certainly held from the completion of an acquire to the invocation of its release. The history
/// is linearizable exactly if these intervals are disjoint and the model accepts the operations in their order.
/// </summary>
/// <remarks>
/// The condition is necessary, because two processes cannot hold the lock at once. It is sufficient: place each acquire just before its
/// completion and each release just after its invocation, and the holders follow each other like their intervals. That order is the only
/// possible one, so anything that the model rejects in it (such as a token that does not increase) is wrong in every order. An unknown
/// acquire without a later operation of its process is treated as not having happened, because it could only block others. An unknown
/// release that is possible is placed immediately, because a free lock blocks nobody.
/// </remarks>
internal static class LockDecision
{
    private const int BytesPerOperation = 60;

    /// <typeparam name="TModel">A lock that is free at first and has only the operations <c>acquire</c> and <c>release</c>.</typeparam>
    /// <typeparam name="TState">Its state.</typeparam>
    /// <returns>Null if this method cannot decide the history: a process has overlapping operations, or continues after an unknown one.</returns>
    public static SearchResult? Run<TModel, TState>(ModelHistory history, TState initial, SearchBudget budget)
        where TModel : struct, IModel<TState>
        where TState : notnull, IEquatable<TState>
    {
        if (!budget.TryTake((long)BytesPerOperation * history.Calls.Length))
            return new SearchResult.Undecided(budget.Reached!.Value);
        var lockHolds = new LockHolds(history, budget.Deadline);
        if (!lockHolds.AreSequential)
            return null;
        if (lockHolds.IsBroken)
            return new SearchResult.Impossible();
        if (lockHolds.TryOrder(budget.Deadline, out var contradiction) is not { } order)
            return new SearchResult.Impossible { Contradiction = contradiction };
        return Replay<TModel, TState>(history, initial, order);
    }

    private static SearchResult Replay<TModel, TState>(ModelHistory history, TState state, IEnumerable<int> order)
        where TModel : struct, IModel<TState>
        where TState : notnull, IEquatable<TState>
    {
        var happened = new List<int>();
        foreach (var operation in order)
        {
            if (TModel.Step(state, history.Calls[operation], out var next))
            {
                happened.Add(operation);
                state = next;
            }
            else if (operation < history.CertainCount)
            {
                return new SearchResult.Impossible();
            }
        }

        return new SearchResult.Found(happened);
    }
}

/// <summary>The intervals in which a lock was held: an acquire and the next release by the same process, if there is one.</summary>
internal sealed class LockHolds
{
    private const int None = -1;

    private readonly ModelHistory _history;
    private readonly List<(int Acquire, int Release)> _holds = [];

    // By process. Only for lookup, never enumerated.
    private readonly Dictionary<ProcessId, int> _openHold = [];
    private readonly Dictionary<ProcessId, int> _latestEnd = [];

    public LockHolds(ModelHistory history, Deadline deadline)
    {
        _history = history;
        foreach (var (operation, isEnd) in history.Events(deadline))
        {
            if (!isEnd)
                Invoke(operation, history.Calls[operation]);
        }
    }

    /// <summary>Whether no process has overlapping operations or continues after an unknown one.</summary>
    public bool AreSequential { get; private set; } = true;

    /// <summary>Whether a process acquired a lock that it already held, or released one that it did not hold.</summary>
    public bool IsBroken { get; private set; }

    /// <param name="contradiction">Two acquires whose intervals certainly overlap; empty if there are none.</param>
    /// <returns>All acquires and releases in order; null if two intervals certainly overlap.</returns>
    public IEnumerable<int>? TryOrder(Deadline deadline, out int[] contradiction)
    {
        contradiction = [];
        var ordered = RadixSort.Order(_holds.Count, hold => _history.Calls[_holds[hold].Acquire].CompletedAt, deadline);
        var (heldUntil, holder) = (-1, None);
        foreach (var (acquire, release) in deadline.Watch(ordered).Select(hold => _holds[hold]))
        {
            if (heldUntil > _history.Calls[acquire].CompletedAt)
            {
                contradiction = [holder, acquire];
                return null;
            }

            heldUntil = CertainUntil(release);
            holder = acquire;
        }

        return deadline.Watch(ordered)
            .SelectMany(hold => new[] { _holds[hold].Acquire, _holds[hold].Release })
            .Where(operation => operation != None);
    }

    private int CertainUntil(int release) => release == None ? Call.Never : _history.Calls[release].InvokedAt;

    private void Invoke(int operation, Call call)
    {
        AreSequential &= _latestEnd.GetValueOrDefault(call.Process, None) < call.InvokedAt;
        _latestEnd[call.Process] = call.CompletedAt;
        var isHeld = _openHold.Remove(call.Process, out var hold);
        if (isHeld != (call.F == "release"))
        {
            // An impossible operation is ignored if its outcome is unknown; otherwise the history is invalid.
            IsBroken |= !call.IsUnknown;
        }
        else if (isHeld)
        {
            _holds[hold] = _holds[hold] with { Release = operation };
        }
        else if (!call.IsUnknown)
        {
            _openHold[call.Process] = _holds.Count;
            _holds.Add((operation, None));
        }
    }
}
