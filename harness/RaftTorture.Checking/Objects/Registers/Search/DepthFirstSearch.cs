namespace RaftTorture.Checking.Objects.Registers.Search;

/// <summary>
/// Depth-first search that tries the most promising move first and caches visited configurations (Wing and Gong 1993; Lowe, CCPE 29(4),
/// 2017). It is fast if there are many linearizations.
/// </summary>
internal sealed class DepthFirstSearch
{
    private readonly RegisterColumns _columns;
    private readonly SearchBudget _budget;
    private readonly ConfigurationSpace _space;
    private readonly CandidateOperations _candidateOperations;
    private readonly VisitedConfigurations _seen;
    private readonly BacktrackStack _choices;
    private readonly ulong[] _current;
    private int _time;
    private int _furthest;

    private DepthFirstSearch(RegisterColumns columns, SearchBudget budget, PruningRules rules)
    {
        (_columns, _budget) = (columns, budget);
        _space = new ConfigurationSpace(columns, rules, isRelaxed: false, budget.Deadline);
        _candidateOperations = new CandidateOperations(_space, columns, rules, budget.Deadline);
        _seen = new VisitedConfigurations(budget);
        _choices = new BacktrackStack(_space.Layout.Words, budget);
        _current = _space.Start();
    }

    public static SearchResult Run(RegisterColumns columns, SearchBudget budget, PruningRules rules)
    {
        var search = new DepthFirstSearch(columns, budget, rules);
        try
        {
            return search.Search();
        }
        catch (DeadlineException)
        {
            return search.Undecided(SearchLimit.Time);
        }
    }

    private SearchResult Search()
    {
        while (true)
        {
            var hasPassedAll = TryAdvance();
            if (_budget.Reached is { } limit)
                return Undecided(limit);
            if (hasPassedAll)
                return new SearchResult.Found(new LinearizationBuilder(_space, _columns).Order(_choices.Path(), _budget.Deadline));
            if (!TryNextChoice())
                return new SearchResult.Impossible();
        }
    }

    private SearchResult.Undecided Undecided(SearchLimit limit) => new(limit) { ProvenCompletions = _space.Events.ReturnsBefore(_furthest) };

    /// <summary>Processes events as long as there is an untried way to continue.</summary>
    private bool TryAdvance()
    {
        for (; _time < _space.Events.Count; _furthest = Math.Max(_furthest, _time))
        {
            _budget.Deadline.Tick();
            var (operation, isReturn) = _space.Events.At(_time);
            if (!isReturn)
                PassCall(operation);
            else if (_space.Layout.IsDone(_current, operation))
                PassReturn(operation);
            else if (!TryBranch(operation))
                return false;
        }

        return true;
    }

    private void PassCall(int operation)
    {
        _space.Open.Pass(_time++);
        if (_columns.IsCertain(operation))
            _space.Call(_current, operation);
    }

    private void PassReturn(int operation)
    {
        _space.Open.Pass(_time);
        _space.Return(_current, operation, _time++);
    }

    private bool TryBranch(int due)
    {
        ConfigurationLayout.SetTime(_current, _time);
        var isNew = _seen.TryAdd(_current);
        ConfigurationLayout.SetTime(_current, 0);
        if (!isNew || !_budget.TrySpendStep())
            return false;
        var moves = _candidateOperations.In(_current, due, _time);
        if (moves.Count == 0 || !_choices.TryPush(_current, _time, moves))
            return false;
        TakeNext();
        return true;
    }

    private bool TryNextChoice()
    {
        while (_choices.HasAny && !_choices.HasNext)
            _choices.Pop();
        if (!_choices.HasAny)
            return false;
        while (_time > _choices.Time)
        {
            _budget.Deadline.Tick();
            _space.Open.TakeBack(--_time);
        }

        TakeNext();
        return true;
    }

    private void TakeNext()
    {
        var move = _choices.TakeNext(_current);
        var due = _space.Events.At(_time).Operation;
        if (move.HidesDue)
            PassReturn(due);
        else
            _space.Apply(_current, move, _time);
    }
}

/// <summary>The decisions of a depth-first search, each with its configuration and the moves that are still to be tried.</summary>
internal sealed class BacktrackStack(int wordsEach, SearchBudget budget)
{
    private const int FirstChoices = 64;

    private readonly List<Move> _moves = [];
    private Choice[] _choices = new Choice[FirstChoices];
    private ulong[] _configurations = new ulong[FirstChoices * wordsEach];
    private int _count;
    private int _movesTaken;

    /// <param name="FirstMove">
    /// Index of its first move. Moves before <paramref name="Next"/> are untried; the one at Next was taken.
    /// </param>
    private readonly record struct Choice(int Time, int FirstMove, int Next);

    public bool HasAny => _count > 0;

    /// <summary>Whether the last decision has untried moves.</summary>
    public bool HasNext => _choices[_count - 1].Next > _choices[_count - 1].FirstMove;

    /// <summary>The event at which the last decision was made.</summary>
    public int Time => _choices[_count - 1].Time;

    /// <returns>False if there is no memory, which the budget records.</returns>
    public bool TryPush(ReadOnlySpan<ulong> configuration, int time, List<(int Worth, Move Move)> moves)
    {
        if (_count == _choices.Length && !TryGrow())
            return false;
        if (_moves.Count + moves.Count > _movesTaken)
        {
            if (!budget.TryTake(sizeof(int) * (long)Math.Max(_movesTaken, moves.Count)))
                return false;
            _movesTaken += Math.Max(_movesTaken, moves.Count);
            _moves.EnsureCapacity(_movesTaken);
        }

        configuration.CopyTo(_configurations.AsSpan(_count * wordsEach));
        _choices[_count++] = new Choice(time, _moves.Count, _moves.Count + moves.Count);
        foreach (var (_, move) in moves)
            _moves.Add(move);
        return true;
    }

    /// <summary>Takes the next move of the last decision and restores the configuration before it.</summary>
    public Move TakeNext(Span<ulong> configuration)
    {
        ref var choice = ref _choices[_count - 1];
        choice = choice with { Next = choice.Next - 1 };
        _configurations.AsSpan((_count - 1) * wordsEach, wordsEach).CopyTo(configuration);
        return _moves[choice.Next];
    }

    public void Pop()
    {
        _count--;
        _moves.RemoveRange(_choices[_count].FirstMove, _moves.Count - _choices[_count].FirstMove);
    }

    /// <summary>The moves taken, in order.</summary>
    public (int Time, Move Move)[] Path()
    {
        var path = new (int, Move)[_count];
        for (var i = 0; i < _count; i++)
            path[i] = (_choices[i].Time, _moves[_choices[i].Next]);
        return path;
    }

    private bool TryGrow() => budget.TryGrow(ref _configurations) && budget.TryGrow(ref _choices);
}
