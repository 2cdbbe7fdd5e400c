using System.Numerics;

namespace RaftTorture.Checking.Objects.Registers.Search;

/// <summary>
/// Depth-first search for histories in which few operations overlap, which is true of nearly all recorded ones. A configuration is two
/// words and two numbers, and there is little setup, so a short history takes microseconds. That matters because an explanation searches
/// many short histories.
/// </summary>
/// <remarks>
/// <para> The <i>due</i> operation is the first unplaced one in order of return. Only operations invoked before its return can be placed
/// next.
/// </para>
/// <para> The search uses the <see cref="PruningRules"/>, except stranding. A legal read is placed at once. An unknown operation, or a
/// plain write that is not due, is placed only if another operation can use its value right after it. When a plain write is placed, the
/// other open ones may later be hidden just before it. Of unknown operations with the same effect, the first one is used first.
/// </para>
/// </remarks>
internal sealed partial class BitmaskSearch
{
    private const int BytesPerOperation = 96;
    private const int BytesPerFrame = 40;
    private const int BytesPerMove = 8;

    /// <summary>The value in a configuration that no remaining operation can distinguish from others.</summary>
    private const int Unobserved = -2;

    /// <summary>Weights for ranking moves, as in <see cref="CandidateOperations"/>.</summary>
    private const int AnswersOne = 4;
    private const int AnswersDue = 24;
    private const int SpendsUnknown = -3;
    private const int SpendsUnknownAgain = -4;
    private const int HidesDue = -1;

    /// <summary>The value of <see cref="_placedCount"/> after a relaxed search has used an unknown operation twice.</summary>
    private const int TooMany = int.MaxValue;

    /// <summary>
    /// The move that hides the due write. Any other move is an operation's bit in the mask, or the complement of an unknown operation's
    /// number.
    /// </summary>
    private const int Hide = ReturnMasks.MostOpen;

    private readonly RegisterColumns _columns;
    private readonly ReturnMasks _masks;

    // Cached from the columns and masks, because each step reads them often.
    private readonly int[] _requires;
    private readonly int[] _forbids;
    private readonly int[] _writes;
    private readonly int[] _operation;

    private readonly SearchBudget _budget;
    private readonly bool _isRelaxed;

    private readonly int[] _order;
    private readonly bool[] _isObstacle;
    private readonly BitmaskTables _tables;
    private Frame[] _frames;
    private (int Worth, int Move)[] _moves;
    private int _frameCount;
    private int _moveCount;
    private ConfigurationTable? _known;

    // The current configuration.
    private int _due;
    private ulong _placed;
    private ulong _mayHide;
    private ulong _used;
    private int _state = RegisterHistory.InitialState;
    private int _placedCount;

    private BitmaskSearch(RegisterColumns columns, ReturnMasks masks, SearchBudget budget, bool isRelaxed, BitmaskTables tables)
    {
        (_columns, _masks, _budget, _isRelaxed, _tables) = (columns, masks, budget, isRelaxed, tables);
        (_requires, _forbids, _writes, _operation) = (columns.Requires, columns.Forbids, columns.Writes, masks.Operation);
        (_frames, _moves) = (tables.Frames, tables.Moves);
        _order = new int[columns.Count];
        _isObstacle = new bool[masks.Count];
    }

    /// <summary>The explored configurations. Most searches never need the table.</summary>
    private ConfigurationTable Known => _known ??= new ConfigurationTable(_budget, _tables);

    /// <summary>A configuration with untried moves.</summary>
    internal readonly record struct Frame(int Due, int State, ulong Placed, ulong MayHide, ulong Used, int PlacedCount, int FirstMove);

    /// <param name="maxSteps">The step limit. A history that needs more is better left to a search with more pruning rules.</param>
    /// <param name="isRelaxed">See <see cref="ConfigurationSpace"/>.</param>
    /// <param name="tables">Tables to reuse from an earlier search; null for new ones.</param>
    /// <returns>Null if too many operations overlap, if more steps are needed, or if only the relaxed problem has an order.</returns>
    public static SearchResult? Run(RegisterColumns columns, SearchBudget budget, long maxSteps, bool isRelaxed, BitmaskTables? tables = null)
    {
        if (!budget.TryTake((long)BytesPerOperation * columns.Count))
            return new SearchResult.Undecided(budget.Reached!.Value);
        if (ReturnMasks.Of(columns, budget.Deadline) is not { } masks)
            return null;
        var search = new BitmaskSearch(columns, masks, budget, isRelaxed, tables ?? new BitmaskTables());
        var result = search.Search(maxSteps);
        (search._tables.Frames, search._tables.Moves) = (search._frames, search._moves);
        return result;
    }

    private SearchResult? Search(long maxSteps)
    {
        for (var furthest = 0; maxSteps > 0; maxSteps--)
        {
            PlaceReads();
            if (_due == _masks.Count)
                return _placedCount == TooMany ? null : new SearchResult.Found(Order());
            furthest = Math.Max(furthest, _due);
            _isObstacle[_due] = true;
            if (_budget.TrySpendStep() && CanReturn() && !IsKnown())
                Push();
            if (_budget.Reached is { } limit)
                return new SearchResult.Undecided(limit) { ProvenCompletions = _isRelaxed ? 0 : furthest };
            if (!TryMove())
                return Impossible(furthest);
        }

        return null;
    }

    private SearchResult.Impossible Impossible(int furthest) => new()
    {
        Culprit = _isRelaxed ? null : _operation[furthest],
        IsFirst = !_isRelaxed,
        Obstacles = [.. _masks.Operation.Where((_, place) => _isObstacle[place])],
    };

    /// <summary>
    /// Whether the configuration was already explored. A path cannot revisit a configuration, so those on the current path are recorded
    /// only in a relaxed search, which can reuse unknown operations.
    /// </summary>
    private bool IsKnown()
    {
        if (_isRelaxed)
            return !Known.TryAdd(Configuration());
        return _known?.Covers(Configuration()) == true;
    }

    private void PlaceReads()
    {
        while (_due < _masks.Count)
        {
            _budget.Deadline.Tick();
            for (var reads = _masks.OpenReads[_due] & ~_placed; reads != 0; reads &= reads - 1)
            {
                var place = BitOperations.TrailingZeroCount(reads);
                var operation = _operation[_due + place];
                if (!IsLegal(operation, _state))
                    continue;
                _placed |= 1UL << place;
                Record(operation);
            }

            var returned = BitOperations.TrailingZeroCount(~_placed);
            if (returned == 0)
                return;
            _due += returned;
            _placed = Shifted(_placed, returned);
            _mayHide = Shifted(_mayHide, returned);
        }
    }

    /// <summary>A shift by the whole width would leave the mask as it is.</summary>
    private static ulong Shifted(ulong mask, int count) => count == ReturnMasks.MostOpen ? 0 : mask >> count;

    private void Record(int operation)
    {
        if (_placedCount != TooMany)
            _order[_placedCount++] = operation;
    }

    private bool IsLegal(int operation, int state) =>
        (_requires[operation] == RegisterOperation.Anything || _requires[operation] == state) && _forbids[operation] != state;

    /// <summary>The current configuration. Its state is normalised if no remaining operation can observe it.</summary>
    private Configuration Configuration()
    {
        var state = _masks.LastUse[_state] < _due ? Unobserved : _state;
        var used = _isRelaxed ? 0 : _used;
        return new(_due, state, _placed, _mayHide & ~_placed, used);
    }

    /// <summary>
    /// Builds the final order. Each hidden write, which is recorded as its complement, goes just before the last plain write that was
    /// placed before it.
    /// </summary>
    private int[] Order()
    {
        var order = new int[_placedCount];
        var hidden = new Stack<int>();
        var at = _placedCount;
        for (var i = _placedCount - 1; i >= 0; i--)
        {
            _budget.Deadline.Tick();
            if (_order[i] < 0)
            {
                hidden.Push(~_order[i]);
                continue;
            }

            order[--at] = _order[i];
            while (_columns.IsBlindWrite(_order[i]) && hidden.TryPop(out var write))
                order[--at] = write;
        }

        return order;
    }
}
