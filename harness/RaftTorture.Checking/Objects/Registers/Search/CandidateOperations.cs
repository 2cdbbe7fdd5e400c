namespace RaftTorture.Checking.Objects.Registers.Search;

/// <summary>Finds the moves to try in a configuration when an operation returns, with the most promising last.</summary>
internal sealed class CandidateOperations
{
    /// <summary>
    /// Weights for ranking moves, found by experiment: prefer moves that satisfy many reads or end the step, and save unknown operations
    /// for later.
    /// </summary>
    private const int AnswersOne = 4;
    private const int EndsTheStep = 20;
    private const int SpendsUnknown = -3;
    private const int LeavesTheStepOpen = -4;

    private readonly ConfigurationSpace _space;
    private readonly PruningRules _rules;
    private readonly RegisterColumns _columns;
    private readonly Deadline _deadline;
    private readonly int[] _effectOf;
    private readonly int _deadWrite;
    private readonly EpochCounters _tried;
    private readonly EpochCounters _readers;
    private readonly EpochCounters _casFrom;
    private readonly EpochCounters _unknownCasFrom;
    private readonly EpochCounters _missesOf;
    private readonly List<(int Worth, Move Move)> _found = [];
    private int _blindMisses;
    private int _due;
    private int _time;

    public CandidateOperations(ConfigurationSpace space, RegisterColumns columns, PruningRules rules, Deadline deadline)
    {
        (_space, _columns, _rules, _deadline) = (space, columns, rules, deadline);
        _effectOf = NumberEffects(columns, deadline);
        _deadWrite = columns.Count;
        _tried = new EpochCounters(columns.Count + 1);
        var states = columns.ValueCount + 1;
        (_readers, _missesOf) = (new EpochCounters(states), new EpochCounters(states));
        (_casFrom, _unknownCasFrom) = (new EpochCounters(states), new EpochCounters(states));
    }

    /// <param name="due">The operation that returns. It is not yet linearized in this configuration.</param>
    /// <param name="time">The event of its return.</param>
    /// <returns>The moves, most promising last. Valid until the next call.</returns>
    public List<(int Worth, Move Move)> In(ReadOnlySpan<ulong> configuration, int due, int time)
    {
        (_due, _time) = (due, time);
        _found.Clear();
        _tried.Reset();
        LookAround(configuration);
        if (_columns.IsBlindWrite(due) && _space.Events.CalledAt[due] < ConfigurationLayout.ReleasedBefore(configuration))
            _found.Add((-1, Move.HideDue));
        var state = ConfigurationLayout.State(configuration);
        foreach (var open in _space.Open.Certain)
        {
            if (!_space.Layout.IsDone(configuration, open))
                Consider(open, state, Move.Of(open));
        }

        foreach (var c in _space.Open.Unknown)
        {
            _deadline.Tick();
            if (IsAvailable(configuration, c))
                Consider(_space.Classes.Member(c, 0), state, Move.OfUnknown(c));
        }

        Sort();
        return _found;
    }

    private static int[] NumberEffects(RegisterColumns columns, Deadline deadline)
    {
        var numbers = new Dictionary<(int Requires, int Forbids, int Writes), int>();
        var effectOf = new int[columns.Count];
        for (var i = 0; i < columns.Count; i++)
        {
            deadline.Tick();
            var effect = (columns.Requires[i], columns.Forbids[i], columns.Writes[i]);
            numbers.TryAdd(effect, numbers.Count);
            effectOf[i] = numbers[effect];
        }

        return effectOf;
    }

    /// <summary>Counts the operations that wait for each value.</summary>
    private void LookAround(ReadOnlySpan<ulong> configuration)
    {
        _readers.Reset();
        _casFrom.Reset();
        _unknownCasFrom.Reset();
        _missesOf.Reset();
        _blindMisses = 0;
        foreach (var open in _space.Open.Certain)
        {
            if (_space.Layout.IsDone(configuration, open))
                continue;
            if (_columns.IsCas(open))
                _casFrom.Add(_columns.Requires[open]);
            else if (_columns.IsBlindMiss(open))
                CountBlindMiss(_columns.Forbids[open]);
            else if (_columns.IsPure(open))
                _readers.Add(_columns.Requires[open]);
        }

        foreach (var c in _space.Open.Unknown)
        {
            _deadline.Tick();
            var first = _space.Classes.Member(c, 0);
            if (_columns.IsCas(first) && IsAvailable(configuration, c))
                _unknownCasFrom.Add(_columns.Requires[first]);
        }
    }

    private bool IsAvailable(ReadOnlySpan<ulong> configuration, int unknownClass) =>
        _space.Layout.Used(configuration, unknownClass) < _space.Open.Available(unknownClass);

    private void CountBlindMiss(int forbids)
    {
        _blindMisses++;
        _missesOf.Add(forbids);
    }

    private void Consider(int operation, int state, Move move)
    {
        if (!_space.IsLegal(operation, state))
            return;
        if (_rules.Symmetry && !IsFirstOfItsKind(operation))
            return;
        if (_columns.IsPure(operation))
        {
            _found.Add((operation == _due ? EndsTheStep : 0, move));
            return;
        }

        var next = _columns.Writes[operation];
        var answered = Answered(next);
        if (MayWait(move) && operation != _due && !IsJustified(operation, next, answered, move.IsUnknown))
            return;
        if (_rules.Stranding && next != state && Strands(operation, state, move.IsUnknown))
            return;
        var endsTheStep = operation == _due || IsAnswered(_due, next);
        var worth = (AnswersOne * answered) + (endsTheStep ? EndsTheStep : LeavesTheStepOpen) + (move.IsUnknown ? SpendsUnknown : 0);
        _found.Add((worth, move));
    }

    private bool IsFirstOfItsKind(int operation)
    {
        // Plain writes of values that nothing can distinguish any more have the same effect.
        var isDead = _columns.IsBlindWrite(operation) && _space.Events.StateAfter(_time - 1, _columns.Writes[operation]) == _space.Events.DeadState;
        var effect = isDead ? _deadWrite : _effectOf[operation];
        if (_tried[effect] > 0)
            return false;
        _tried.Add(effect);
        return true;
    }

    private int Answered(int next) => _readers[next] + _blindMisses - _missesOf[next];

    private bool IsAnswered(int operation, int next) => _columns.IsPure(operation) && _space.IsLegal(operation, next);

    /// <summary>A certain write can be postponed only if the Hiding rule can place it later.</summary>
    private bool MayWait(Move move) => _rules.Justification && (move.IsUnknown || _rules.Hiding);

    /// <summary>A certain cas may be needed now, because the value that it found may not come back.</summary>
    private bool IsJustified(int operation, int next, int answered, bool isUnknown) =>
        answered > 0 || (_columns.IsCas(operation) && !isUnknown) || _casFrom[next] > 0 || _unknownCasFrom[next] > 0;

    private bool Strands(int operation, int state, bool isUnknown)
    {
        if (!_space.Events.HasOneOrigin(state))
            return false;
        var servedHere = _columns.Requires[operation] == state && !isUnknown ? 1 : 0;
        return _space.Events.IsAwaitedAfter(_time, state) || _casFrom[state] > servedHere || _readers[state] > 0;
    }

    /// <summary>Insertion sort: there are few moves, and the sort must be stable.</summary>
    private void Sort()
    {
        for (var i = 1; i < _found.Count; i++)
        {
            var moved = _found[i];
            var at = i;
            for (; at > 0 && _found[at - 1].Worth > moved.Worth; at--)
                _found[at] = _found[at - 1];
            _found[at] = moved;
        }
    }
}

/// <summary>
/// A step of a search at the return of an operation: an operation takes effect, or the returning write is treated as hidden earlier.
/// </summary>
internal readonly record struct Move
{
    private const int HideCode = int.MaxValue;

    private readonly int _code;

    private Move(int code) => _code = code;

    /// <summary>The returning write took effect just before the last visible plain write.</summary>
    public static Move HideDue { get; } = new(HideCode);

    public bool HidesDue => _code == HideCode;

    public bool IsUnknown => _code < 0;

    /// <summary>The certain operation that takes effect.</summary>
    public int Operation => _code;

    /// <summary>The class of the unknown operation that takes effect.</summary>
    public int UnknownClass => ~_code;

    public static Move Of(int certain) => new(certain);

    public static Move OfUnknown(int unknownClass) => new(~unknownClass);
}

/// <summary>An array of counters that can be reset in constant time.</summary>
internal sealed class EpochCounters(int size)
{
    private readonly int[] _round = new int[size];
    private readonly int[] _count = new int[size];
    private int _now;

    public int this[int number] => _round[number] == _now ? _count[number] : 0;

    public void Reset() => _now++;

    public void Add(int number)
    {
        _count[number] = this[number] + 1;
        _round[number] = _now;
    }
}
