using System.Runtime.InteropServices;

namespace RaftTorture.Checking.Objects.Registers.Search;

/// <summary>
/// The configurations of a breadth-first search at one event, each with the path to it. Configurations that are dominated by another one in
/// the same state are dropped.
/// </summary>
internal sealed class Layer
{
    private const int FirstRows = 64;
    private const int None = -1;
    private const int TakenOut = -2;

    /// <summary>Comparing with more configurations costs more than it saves.</summary>
    private const int MaxLooks = 512;

    private readonly int _wordsEach;
    private readonly SearchBudget _budget;
    private readonly Dominance? _dominance;
    private readonly VisitedConfigurations _present;
    private readonly int[] _lastInState;
    private readonly List<int> _statesInUse = [];
    private ulong[] _words;
    private int[] _before;
    private int[] _paths;
    private int _rows;

    public Layer(ConfigurationSpace space, Dominance? dominance, SearchBudget budget)
    {
        (_wordsEach, _dominance, _budget) = (space.Layout.Words, dominance, budget);
        _present = new VisitedConfigurations(budget);
        _lastInState = new int[space.Events.DeadState + 1];
        Array.Fill(_lastInState, None);
        (_words, _before, _paths) = (new ulong[FirstRows * _wordsEach], new int[FirstRows], new int[FirstRows]);
    }

    public int Count { get; private set; }

    /// <summary>The number of rows in use, including removed ones.</summary>
    public int Rows => _rows;

    public Memory<int> Paths => _paths.AsMemory(0, _rows);

    public Span<ulong> this[int row] => _words.AsSpan(row * _wordsEach, _wordsEach);

    public bool IsIn(int row) => _paths[row] != TakenOut;

    public int PathOf(int row) => _paths[row];

    public void Clear()
    {
        foreach (var state in _statesInUse)
            _lastInState[state] = None;
        _statesInUse.Clear();
        _present.Clear();
        (Count, _rows) = (0, 0);
    }

    /// <summary>Adds a configuration unless it is already present or dominated. If there is no memory, the budget records it.</summary>
    public void Add(ReadOnlySpan<ulong> configuration, int path)
    {
        if (!_present.TryAdd(configuration))
            return;
        var state = ConfigurationLayout.State(configuration);
        if (_dominance is not null && IsDominated(configuration, state))
            return;
        if (_rows == _paths.Length && !TryGrow())
            return;
        if (_lastInState[state] == None)
            _statesInUse.Add(state);
        configuration.CopyTo(this[_rows]);
        (_before[_rows], _paths[_rows], _lastInState[state]) = (_lastInState[state], path, _rows);
        _rows++;
        Count++;
    }

    /// <summary>Keeps only the best configurations.</summary>
    /// <param name="most">How many to keep.</param>
    /// <param name="worth">Rates a configuration; higher is better.</param>
    public void Narrow(int most, Func<ReadOnlySpan<ulong>, int> worth)
    {
        if (Count <= most)
            return;
        var ranked = new List<(int Cost, int Row)>(Count);
        for (var row = 0; row < _rows; row++)
        {
            if (IsIn(row))
                ranked.Add((-worth(this[row]), row));
        }

        ranked.Sort();
        foreach (var (_, row) in CollectionsMarshal.AsSpan(ranked)[most..])
            _paths[row] = TakenOut;
        Count = most;
    }

    /// <summary>Compares with configurations in the same state, latest first, and removes those that the new one dominates.</summary>
    private bool IsDominated(ReadOnlySpan<ulong> configuration, int state)
    {
        ref var link = ref _lastInState[state];
        for (var looks = 0; link != None && looks < MaxLooks; looks++)
        {
            _budget.Deadline.Tick();
            var row = link;
            if (_dominance!.IsAtLeast(this[row], configuration))
                return true;
            if (_dominance.IsAtLeast(configuration, this[row]))
                TakeOut(row, ref link);
            else
                link = ref _before[row];
        }

        return false;
    }

    private void TakeOut(int row, ref int link)
    {
        link = _before[row];
        _paths[row] = TakenOut;
        Count--;
    }

    private bool TryGrow() => _budget.TryGrow(ref _words) && _budget.TryGrow(ref _before) && _budget.TryGrow(ref _paths);
}

/// <summary>Compares two configurations in the same state: decides whether one can do everything that the other can.</summary>
internal sealed class Dominance(ConfigurationSpace space, RegisterColumns columns)
{
    /// <summary>
    /// Whether one configuration has satisfied every read that the other has, has used no further operation, and has no further write to
    /// place. Every continuation of the other is then possible from this one.
    /// </summary>
    public bool IsAtLeast(ReadOnlySpan<ulong> one, ReadOnlySpan<ulong> other)
    {
        if (!space.Layout.UsesNoMore(one, other))
            return false;
        foreach (var open in space.Open.Certain)
        {
            var (isDone, isDoneInOther) = (space.Layout.IsDone(one, open), space.Layout.IsDone(other, open));
            var isAsGood = columns.IsPure(open)
                ? isDone || !isDoneInOther
                : isDone == isDoneInOther ? isDone || OwesNoMore(one, other, open) : !isDone && IsReleased(one, open);
            if (!isAsGood)
                return false;
        }

        return true;
    }

    private bool OwesNoMore(ReadOnlySpan<ulong> one, ReadOnlySpan<ulong> other, int open) => IsReleased(one, open) || !IsReleased(other, open);

    /// <summary>A plain write that may have been hidden already. It can still be made visible.</summary>
    private bool IsReleased(ReadOnlySpan<ulong> configuration, int open) =>
        columns.IsBlindWrite(open) && space.Events.CalledAt[open] < ConfigurationLayout.ReleasedBefore(configuration);
}
