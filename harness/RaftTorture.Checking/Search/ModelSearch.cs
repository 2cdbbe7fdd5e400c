using RaftTorture.Checking.Models;

namespace RaftTorture.Checking.Search;

/// <summary>
/// Searches for a linearization with any model (Wing and Gong 1993, with Lowe's cache, CCPE 29(4) 2017). The search is depth-first and
/// places one operation at a time. A visited configuration is stored as: the first operation in order of completion that is not placed;
/// which of the operations open at its completion are placed; which unknown operations took effect; and the state. It therefore takes only
/// one or two words, however long the history is.
/// </summary>
/// <remarks>
/// A read-only operation that is legal is placed immediately and without alternatives, because it can come first in any order from here on.
/// An unknown operation that would not change the state is not placed.
/// </remarks>
internal sealed class ModelSearch<TModel, TState>
    where TModel : struct, IModel<TState>
    where TState : notnull, IEquatable<TState>
{
    /// <summary>The order at the furthest dead end is kept only if it has at most this many operations.</summary>
    private const int MostKept = 1_000;

    private readonly ModelHistory _history;
    private readonly SearchBudget _budget;
    private readonly TransitionTable<TModel, TState> _transitions;
    private readonly VisitedConfigurations _visited;
    private readonly Stack<Choice> _path = [];
    private readonly List<ulong> _words = [];
    private readonly bool[] _isPlaced;
    private readonly bool[] _isObstacle;
    private int _first;
    private int _state;
    private int _candidate;
    private bool _isNew = true;
    private int _proven;

    /// <summary>The path at the furthest dead end.</summary>
    private Choice[]? _furthest;
    private int _furthestFirst = -1;

    /// <param name="budget">Limits for memory and time. The caller disposes it after the last <see cref="Run"/>.</param>
    public ModelSearch(ModelHistory history, TState initial, SearchBudget budget)
    {
        _history = history;
        _budget = budget;
        history.MakeReady(budget.Deadline);
        _isPlaced = new bool[history.Calls.Length];
        _isObstacle = new bool[history.CertainCount];
        _visited = new VisitedConfigurations(budget);
        budget.TryTake(history.Bytes);
        _transitions = new TransitionTable<TModel, TState>(history, initial, budget);
        _state = _transitions.InitialState;
    }

    /// <summary>What is needed to undo a placement and continue with the next candidate.</summary>
    /// <param name="IsForced">Whether the placement has no alternatives.</param>
    private readonly record struct Choice(int Operation, int First, int State, int Candidate, bool IsForced);

    /// <summary>Continues the search.</summary>
    /// <param name="steps">Maximum number of placements.</param>
    /// <returns>If the result is undecided because of steps, the search can be continued.</returns>
    public SearchResult Run(long steps)
    {
        try
        {
            return Search(steps);
        }
        catch (DeadlineException)
        {
            return new SearchResult.Undecided(SearchLimit.Time) { ProvenCompletions = _proven };
        }
    }

    private SearchResult Search(long steps)
    {
        for (; steps > 0 && _budget.TrySpendStep(); steps--)
        {
            if (_first == _history.CertainCount)
                return new SearchResult.Found(Order([.. _path]));
            if (TryPlace() || _budget.Reached is not null)
                continue;
            if (_first > _furthestFirst && _first == _proven && _path.Count <= MostKept)
                (_furthest, _furthestFirst) = ([.. _path], _first);
            if (!TryTakeBack())
                return Impossible();
        }

        return new SearchResult.Undecided(_budget.Reached ?? SearchLimit.Steps) { ProvenCompletions = _proven };
    }

    /// <param name="path">The latest choice first.</param>
    private int[] Order(Choice[] path) => [.. _budget.Deadline.Watch(path).Reverse().Select(choice => choice.Operation)];

    private SearchResult.Impossible Impossible() => new()
    {
        Culprit = _proven,
        IsFirst = !HasTellingResults(),
        Prefix = _furthestFirst == _proven ? [.. Order(_furthest!).Where(IsKnownBefore)] : null,
        Obstacles = [.. Enumerable.Range(0, _isObstacle.Length).Where(i => _isObstacle[i])],
    };

    /// <summary>Whether an operation had returned before the culprit, or may have changed something by then.</summary>
    private bool IsKnownBefore(int operation) => operation < _proven || !(_history.IsReadOnly[operation] || _history.Calls[operation].IsCasMiss);

    /// <summary>
    /// Whether a state-changing operation returned more than its argument. The search applies that result from the invocation on, so it may
    /// get stuck before the real culprit.
    /// </summary>
    private bool HasTellingResults()
    {
        for (var i = 0; i < _history.CertainCount; i++)
        {
            var call = _history.Calls[i];
            if (!_history.IsReadOnly[i] && (call.IsCasMiss || (call.Result != Value.Absent && call.Result != call.Argument)))
                return true;
        }

        return false;
    }

    private bool TryPlace()
    {
        if (_isNew)
        {
            if (TryPlaceReadOnly())
                return true;
            _isObstacle[_first] = true;
            if (_budget.Reached is not null || !_visited.TryAdd(Configuration()))
                return false;
            _isNew = false;
            _candidate = 0;
        }

        return TryPlaceEffect();
    }

    private bool TryPlaceReadOnly()
    {
        foreach (var operation in _history.Open.CertainAt(_first))
        {
            if (_isPlaced[operation] || !_history.IsReadOnly[operation] || _transitions.Next(_state, operation) == TransitionTable<TModel, TState>.Impossible)
                continue;
            Place(operation, _state, isForced: true);
            return true;
        }

        return false;
    }

    private bool TryPlaceEffect()
    {
        var open = _history.Open.CertainAt(_first);
        for (var count = open.Length + _history.Open.UnknownAt(_first); _candidate < count; _candidate++)
        {
            _budget.Deadline.Tick();
            var isCertain = _candidate < open.Length;
            var operation = isCertain ? open[_candidate] : _history.CertainCount + _candidate - open.Length;
            if (_isPlaced[operation] || _history.IsReadOnly[operation] || (!isCertain && !IsTwinPlaced(operation)))
                continue;
            var next = _transitions.Next(_state, operation);
            if (next == TransitionTable<TModel, TState>.Impossible || (!isCertain && next == _state))
                continue;
            Place(operation, next, isForced: false);
            return true;
        }

        return false;
    }

    private bool IsTwinPlaced(int operation)
    {
        var twin = _history.Classes.PreviousTwin(operation);
        return twin == OperationClasses.NoTwin || _isPlaced[twin];
    }

    private void Place(int operation, int next, bool isForced)
    {
        _path.Push(new Choice(operation, _first, _state, _candidate, isForced));
        _isPlaced[operation] = true;
        _state = next;
        while (_first < _history.CertainCount && _isPlaced[_first])
            _first++;
        _proven = Math.Max(_proven, _first);
        _isNew = true;
    }

    /// <summary>Backtracks to the last placement that has alternatives.</summary>
    private bool TryTakeBack()
    {
        while (_path.TryPop(out var choice))
        {
            _budget.Deadline.Tick();
            _isPlaced[choice.Operation] = false;
            if (choice.IsForced)
                continue;
            (_first, _state, _candidate, _isNew) = (choice.First, choice.State, choice.Candidate + 1, false);
            return true;
        }

        return false;
    }

    private ReadOnlySpan<ulong> Configuration()
    {
        _words.Clear();
        _words.Add(((ulong)_first << 32) | (uint)_state);
        var open = _history.Open.CertainAt(_first);
        AddBits(open.Length, open, 0);
        var unknown = _history.Open.UnknownAt(_first);
        AddBits(unknown, [], _history.CertainCount);
        return System.Runtime.InteropServices.CollectionsMarshal.AsSpan(_words);
    }

    /// <summary>
    /// Adds one bit for each operation, set if it is placed. The operations are either listed, or numbered consecutively from the first
    /// one.
    /// </summary>
    private void AddBits(int count, ReadOnlySpan<int> listed, int from)
    {
        for (var start = 0; start < count; start += 64)
        {
            _budget.Deadline.Tick();
            var word = 0UL;
            for (var i = start; i < Math.Min(count, start + 64); i++)
            {
                if (_isPlaced[listed.IsEmpty ? from + i : listed[i]])
                    word |= 1UL << (i - start);
            }

            _words.Add(word);
        }
    }
}
