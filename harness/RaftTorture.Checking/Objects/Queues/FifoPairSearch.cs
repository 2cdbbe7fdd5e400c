using System.Runtime.InteropServices;

namespace RaftTorture.Checking.Objects.Queues;

/// <summary>
/// Decides a FIFO queue that starts empty, even if values repeat. It pairs enqueues with dequeues, in the order in which the values pass
/// through the queue. A configuration is the set of operations that have been paired. It leaves out the content of the queue, which differs
/// for each order of concurrent enqueues.
/// </summary>
/// <remarks>
/// <para> A pair can be next if its enqueue was invoked before any remaining operation completed, and its dequeue was invoked before any
/// remaining dequeue completed. <see cref="FifoOrderSearch"/> explains why this gives an order of all operations. A dequeue of an empty
/// queue can be next if, in addition, every paired dequeue was invoked before any remaining operation completed. No alternative is tried
/// then, because it changes nothing.
/// </para>
/// <para> Among the enqueues of a value that can be next, only the one that completes first is tried. It can be swapped with any other,
/// because the one that remains then completes later. The same holds for the dequeues of a value, except that a dequeue that was invoked
/// late can delay the moment at which the queue is empty. A dequeue that was invoked earlier is therefore tried too.
/// </para>
/// <para> If both operations of a pair are the first to complete among the remaining ones with their value, every order can be transformed
/// into one that starts with this pair, so nothing else is tried. The search therefore branches only where operations with the same value
/// are concurrent. If the queue may have to be empty before the pair, or between two swapped dequeues, this holds only for a dequeue that
/// was invoked before any remaining operation completed.
/// </para>
/// <para> Unknown dequeues are interchangeable. One is tried only for the remaining enqueue that completes first, because any other enqueue
/// can wait: nothing depends on it until then.
/// </para>
/// </remarks>
internal sealed class FifoPairSearch
{
    private const int None = -1;
    private const int BytesPerOperation = 200;

    /// <summary>The search gives up after this many steps, because other keys may be easier to decide.</summary>
    private const long MostSteps = 5_000_000;

    private readonly ModelHistory _history;
    private readonly SearchBudget _budget;
    private readonly int[] _valueOf;
    private readonly EndingOrder _enqueues;
    private readonly EndingOrder _dequeues;
    private readonly EndingOrder _empty;

    // Unknown operations in order of invocation, and how many of them are paired. Enqueues are separate for each value.
    private readonly List<int>?[] _unknownEnqueues;
    private readonly int[] _unknownEnqueuesPaired;
    private readonly List<int> _unknownDequeues = [];
    private int _unknownDequeuesPaired;

    private readonly VisitedConfigurations _visited;
    private readonly List<ulong> _words = [];
    private readonly Stack<Stage> _path = [];

    /// <summary>The pairs that can be next, for all stages of the path.</summary>
    private readonly List<Pair> _next = [];

    /// <summary>Pairs and dequeues of the empty queue, in their order.</summary>
    private readonly List<Pair> _order = [];

    private int _latestDequeue = None;

    /// <summary>See <see cref="NoteFailure"/>.</summary>
    private int _furthest = None;

    private FifoPairSearch(ModelHistory history, SearchBudget budget)
    {
        (_history, _budget, _visited) = (history, budget, new VisitedConfigurations(budget));
        _valueOf = new int[history.Calls.Length];
        var numbers = new ValueNumbers();
        var (enqueues, dequeues, empty, unknownEnqueues) = (new List<int>(), new List<int>(), new List<int>(), new List<int>());
        for (var i = 0; i < history.Calls.Length; i++)
        {
            budget.Deadline.Tick();
            var (call, isCertain) = (history.Calls[i], i < history.CertainCount);
            var isEnqueue = call.F == "enqueue";
            if (isEnqueue || isCertain)
                _valueOf[i] = numbers.Of(isEnqueue ? call.Argument : call.Result);
            var sameKind = (isEnqueue, isCertain) switch
            {
                (true, true) => enqueues,
                (true, false) => unknownEnqueues,
                (false, true) => call.Result is Value.Nil ? empty : dequeues,
                (false, false) => _unknownDequeues,
            };
            sameKind.Add(i);
        }

        _unknownEnqueues = new List<int>?[numbers.Count];
        _unknownEnqueuesPaired = new int[numbers.Count];
        foreach (var enqueue in unknownEnqueues)
            (_unknownEnqueues[_valueOf[enqueue]] ??= []).Add(enqueue);
        _enqueues = new EndingOrder(history, enqueues, _valueOf, numbers.Count, budget.Deadline);
        _dequeues = new EndingOrder(history, dequeues, _valueOf, numbers.Count, budget.Deadline);
        _empty = new EndingOrder(history, empty, _valueOf, numbers.Count, budget.Deadline);
    }

    /// <summary>The earliest completion among the remaining operations.</summary>
    private int FirstEnd => Math.Min(_enqueues.FirstEnd, Math.Min(_dequeues.FirstEnd, _empty.FirstEnd));

    /// <summary>An enqueue and the dequeue of its value, or a dequeue of the empty queue alone.</summary>
    private readonly record struct Pair(int Enqueue, int Dequeue);

    /// <summary>What is needed to go back to a configuration and try the next pair.</summary>
    /// <param name="First">The index in <see cref="_next"/> of the configuration's first candidate pair.</param>
    /// <param name="Tried">How many of its candidate pairs were tried.</param>
    /// <param name="Length">The length of the order so far.</param>
    /// <param name="LatestDequeue">See <see cref="_latestDequeue"/>.</param>
    private readonly record struct Stage(int First, int Tried, int Length, int LatestDequeue);

    /// <returns>Null if it gave up, or if a null was enqueued, which looks like an empty queue.</returns>
    public static SearchResult? Run(ModelHistory history, SearchBudget budget)
    {
        if (budget.Deadline.Watch(history.Calls).Any(call => call is { F: "enqueue", Argument: Value.Nil }))
            return null;
        if (!budget.TryTake((long)BytesPerOperation * history.Calls.Length))
            return new SearchResult.Undecided(budget.Reached!.Value);
        var search = new FifoPairSearch(history, budget);
        return search.FindNeverEmpty() is >= 0 and var dequeue ? new SearchResult.Impossible { Culprit = dequeue } : search.Search();
    }

    /// <summary>
    /// Finds a dequeue that reported an empty queue although the queue was never empty. The queue is certainly not empty while more
    /// enqueues of a value have completed than dequeues of it were invoked, unless unknown dequeues can have removed the difference. The
    /// search would find this too, but much later.
    /// </summary>
    private int FindNeverEmpty()
    {
        var (held, certainlyHeld, takers, emptyAt) = (new int[_unknownEnqueues.Length], 0, 0, 0);
        var position = 0;
        foreach (var (operation, isEnd) in _history.Events(_budget.Deadline))
        {
            var (call, isEnqueue) = (_history.Calls[operation], _history.Calls[operation].F == "enqueue");
            position = isEnd ? call.CompletedAt : call.InvokedAt;
            if (isEnqueue && isEnd)
                certainlyHeld += ++held[_valueOf[operation]] > 0 ? 1 : 0;
            else if (!isEnqueue && !isEnd && call.IsUnknown)
                takers++;
            else if (!isEnqueue && !isEnd && call.Result is not Value.Nil)
                certainlyHeld -= --held[_valueOf[operation]] >= 0 ? 1 : 0;
            else if (!isEnqueue && isEnd && call.Result is Value.Nil && emptyAt < call.InvokedAt)
                return operation;
            if (certainlyHeld <= takers)
                emptyAt = position;
        }

        return None;
    }

    private SearchResult? Search()
    {
        for (var steps = 0L; steps < MostSteps && _budget.TrySpendStep(); steps++)
        {
            var before = new Stage(_next.Count, 0, _order.Count, _latestDequeue);
            TakeEmpty();
            if (_dequeues.IsDone && _empty.IsDone)
                return new SearchResult.Found(Linearization());
            _path.Push(before);
            if (_visited.TryAdd(Configuration()))
                FindNext();
            if (_next.Count == before.First)
                NoteFailure();
            if (!TryPairNext())
                return _budget.Reached is null ? new SearchResult.Impossible { Culprit = _furthest } : new SearchResult.Undecided(_budget.Reached.Value);
        }

        return _budget.Reached is { } limit ? new SearchResult.Undecided(limit) : null;
    }

    /// <summary>
    /// Records the probable culprit at a dead end. Among the operations that were due at a dead end, it is the one that completes last.
    /// </summary>
    private void NoteFailure()
    {
        foreach (var due in (ReadOnlySpan<int>)[_enqueues.First, _dequeues.First, _empty.First])
        {
            if (due != None && _history.Calls[due].CompletedAt == FirstEnd && (_furthest == None || FirstEnd > _history.Calls[_furthest].CompletedAt))
                _furthest = due;
        }
    }

    /// <summary>Backtracks to the last configuration that has an untried pair, and takes that pair.</summary>
    private bool TryPairNext()
    {
        while (_path.TryPop(out var stage))
        {
            _budget.Deadline.Tick();
            if (stage.First + stage.Tried < _next.Count)
            {
                _path.Push(stage with { Tried = stage.Tried + 1 });
                _latestDequeue = stage.LatestDequeue;
                Take(_next[stage.First + stage.Tried]);
                return true;
            }

            _next.RemoveRange(stage.First, _next.Count - stage.First);
            GoBackTo(stage);
        }

        return false;
    }

    private void Take(Pair pair)
    {
        _order.Add(pair);
        if (!_enqueues.TryTake(pair.Enqueue))
            _unknownEnqueuesPaired[_valueOf[pair.Enqueue]]++;
        if (!_dequeues.TryTake(pair.Dequeue))
            _unknownDequeuesPaired++;
        _latestDequeue = Math.Max(_latestDequeue, _history.Calls[pair.Dequeue].InvokedAt);
    }

    /// <summary>Undoes what the stage added, and the pair that led to it.</summary>
    private void GoBackTo(Stage stage)
    {
        for (var length = Math.Max(0, stage.Length - 1); _order.Count > length; _order.RemoveAt(_order.Count - 1))
        {
            var (enqueue, dequeue) = _order[^1];
            if (enqueue == None)
            {
                _empty.GiveBack(dequeue);
                continue;
            }

            if (!_enqueues.GiveBack(enqueue))
                _unknownEnqueuesPaired[_valueOf[enqueue]]--;
            if (!_dequeues.GiveBack(dequeue))
                _unknownDequeuesPaired--;
        }
    }

    /// <summary>Adds the dequeues that found the queue empty, if it can be empty now.</summary>
    private void TakeEmpty()
    {
        while (FindEmpty() is >= 0 and var dequeue)
        {
            _empty.TryTake(dequeue);
            _order.Add(new Pair(None, dequeue));
        }
    }

    private int FindEmpty() => _latestDequeue > FirstEnd ? None : EmptyInvokedBefore(FirstEnd);

    /// <returns>An open dequeue that found the queue empty and is not taken yet, or -1.</returns>
    private int EmptyInvokedBefore(int position)
    {
        foreach (var dequeue in _empty.Open)
        {
            if (!_empty.IsTaken(dequeue) && _history.Calls[dequeue].InvokedAt < position)
                return dequeue;
        }

        return None;
    }

    private void FindNext()
    {
        var dequeueBy = Math.Min(_dequeues.FirstEnd, _empty.FirstEnd);
        var enqueueBy = Math.Min(_enqueues.FirstEnd, dequeueBy);
        var first = _next.Count;
        foreach (var dequeue in _dequeues.Open)
        {
            _budget.Deadline.Tick();
            if (_dequeues.IsTaken(dequeue) || _history.Calls[dequeue].InvokedAt > dequeueBy || IsReplaceable(dequeue, first) || EnqueueOf(_valueOf[dequeue], enqueueBy) is not (>= 0 and var enqueue))
                continue;
            if (IsCertainlyNext(enqueue, dequeue))
                _next.RemoveRange(first, _next.Count - first);
            _next.Add(new Pair(enqueue, dequeue));
            if (IsCertainlyNext(enqueue, dequeue))
                return;
        }

        if (_enqueues.First is >= 0 and var due && _history.Calls[due].InvokedAt < enqueueBy
            && _unknownDequeuesPaired < _unknownDequeues.Count && _history.Calls[_unknownDequeues[_unknownDequeuesPaired]].InvokedAt < dequeueBy)
            _next.Add(new Pair(due, _unknownDequeues[_unknownDequeuesPaired]));
    }

    /// <summary>Whether every valid order can be transformed to continue with this pair, so that no other pair needs to be tried.</summary>
    private bool IsCertainlyNext(int enqueue, int dequeue)
    {
        var value = _valueOf[dequeue];
        return _dequeues.FirstOf(value) == dequeue
            && _enqueues.FirstOf(value) is var first && (first == enqueue || first == None)
            && (_empty.IsDone || _history.Calls[dequeue].InvokedAt < _enqueues.FirstEnd || (IsInvokedFirst(dequeue) && !CanBeEmptyBefore(_history.Calls[enqueue].CompletedAt)));
    }

    /// <summary>Whether no remaining dequeue that may have taken the same value was invoked before this one.</summary>
    private bool IsInvokedFirst(int dequeue)
    {
        var invokedAt = _history.Calls[dequeue].InvokedAt;
        if (_unknownDequeuesPaired < _unknownDequeues.Count && _history.Calls[_unknownDequeues[_unknownDequeuesPaired]].InvokedAt < invokedAt)
            return false;
        foreach (var other in _dequeues.Open)
        {
            if (_valueOf[other] == _valueOf[dequeue] && !_dequeues.IsTaken(other) && _history.Calls[other].InvokedAt < invokedAt)
                return false;
        }

        return true;
    }

    private bool CanBeEmptyBefore(int position) => _empty.FirstEnd < position || EmptyInvokedBefore(position) != None;

    /// <summary>Whether another dequeue of the same value completes before this one and can take its place.</summary>
    private bool IsReplaceable(int dequeue, int first)
    {
        var invokedBy = _empty.IsDone ? Call.Never : Math.Max(_history.Calls[dequeue].InvokedAt, _enqueues.FirstEnd);
        for (var i = first; i < _next.Count; i++)
        {
            if (_valueOf[_next[i].Dequeue] == _valueOf[dequeue] && _history.Calls[_next[i].Dequeue].InvokedAt <= invokedBy)
                return true;
        }

        return false;
    }

    /// <returns>The enqueue of this value that can be next and completes first, or -1.</returns>
    private int EnqueueOf(int value, int invokedBy)
    {
        foreach (var enqueue in _enqueues.Open)
        {
            if (_valueOf[enqueue] == value && !_enqueues.IsTaken(enqueue) && _history.Calls[enqueue].InvokedAt < invokedBy)
                return enqueue;
        }

        return _unknownEnqueues[value] is { } unknown
            && _unknownEnqueuesPaired[value] < unknown.Count
            && _history.Calls[unknown[_unknownEnqueuesPaired[value]]].InvokedAt < invokedBy
            ? unknown[_unknownEnqueuesPaired[value]]
            : None;
    }

    private ReadOnlySpan<ulong> Configuration()
    {
        _words.Clear();
        _words.Add((uint)_unknownDequeuesPaired);
        _enqueues.AddTo(_words);
        _dequeues.AddTo(_words);
        _empty.AddTo(_words);
        for (var value = 0; value < _unknownEnqueues.Length; value++)
        {
            if (_unknownEnqueuesPaired[value] > 0)
                _words.Add(((ulong)value << 32) | (uint)_unknownEnqueuesPaired[value]);
        }

        return CollectionsMarshal.AsSpan(_words);
    }

    /// <summary>
    /// Builds the linearization from the pairs, one segment at a time. The moments at which the queue is empty separate the segments.
    /// </summary>
    private List<int> Linearization()
    {
        var (operations, part) = (new List<int>(_valueOf.Length), new List<(int Enqueue, int Dequeue)>());
        foreach (var (enqueue, dequeue) in _budget.Deadline.Watch(_order))
        {
            if (enqueue != None)
            {
                part.Add((enqueue, dequeue));
                continue;
            }

            operations.AddRange(FifoLinearization.Of(_history, part, _budget.Deadline));
            operations.Add(dequeue);
            part.Clear();
        }

        part.AddRange(_enqueues.Left.Select(enqueue => (enqueue, QueueValues.None)));
        operations.AddRange(FifoLinearization.Of(_history, part, _budget.Deadline));
        return operations;
    }
}
