namespace RaftTorture.Checking.Objects.Registers.Search;

/// <summary>
/// Beam search: goes through the history breadth first, but keeps only the best few configurations at each return. Their number is the
/// width of the beam. If none of them can continue, it backtracks a little and widens the beam. If there are many linearizations, its time
/// grows only with the length of the history. It cannot prove that there is none.
/// </summary>
internal sealed class BeamSearch(RegisterColumns columns, SearchBudget budget, PruningRules rules)
{
    private const int MaxWidth = 256;

    /// <summary>How many configurations are explored from each kept one, as a multiple of the width.</summary>
    private const int ExploredPerWidth = 8;

    private const int ReturnsPerCheckpoint = 16;
    private const int MaxCheckpoints = 256;

    /// <summary>The beam narrows again after this many events without a dead end.</summary>
    private const int CalmEvents = 200;

    /// <summary>
    /// The cost of using an unknown operation. It is higher than that of an open write, which must take effect soon anyway.
    /// </summary>
    private const int UnknownWorth = 2;

    private readonly ConfigurationLayers _layers = new(columns, budget, rules, isRelaxed: false);
    private readonly List<Checkpoint> _checkpoints = [];
    private int _width = 1;
    private int _stepsBack = 1;
    private int _furthest;
    private int _calmAt;

    /// <returns>Null if even the widest beam finds no order.</returns>
    public static SearchResult? Run(RegisterColumns columns, SearchBudget budget, PruningRules rules)
    {
        var search = new BeamSearch(columns, budget, rules);
        try
        {
            return search.Run();
        }
        catch (DeadlineException)
        {
            return search.Undecided(SearchLimit.Time);
        }
    }

    private SearchResult? Run()
    {
        _checkpoints.Add(_layers.Save());
        for (var returns = 0; !_layers.HasPassedAll;)
        {
            var isReturn = _layers.Pass(ExploredPerWidth * _width);
            if (budget.Reached is { } limit)
                return Undecided(limit);
            if (_width > MaxWidth)
                return null;
            if (_layers.Layer.Count == 0)
                GoBack();
            else if (isReturn)
                Narrow(++returns % ReturnsPerCheckpoint == 0);
        }

        return new SearchResult.Found(_layers.Order());
    }

    private SearchResult.Undecided Undecided(SearchLimit limit) => new(limit) { ProvenCompletions = _layers.Space.Events.ReturnsBefore(Math.Max(_furthest, _layers.Time - 1)) };

    private void Narrow(bool isCheckpoint)
    {
        if (_width > 1 && _layers.Time > _calmAt)
            (_width, _stepsBack, _calmAt) = (_width / 2, 1, _layers.Time + CalmEvents);
        _layers.Layer.Narrow(_width, Worth);
        if (isCheckpoint)
            _checkpoints.Add(_layers.Save());
        if (_checkpoints.Count > MaxCheckpoints)
            _checkpoints.RemoveRange(0, MaxCheckpoints / 2);
        if (_layers.Paths.IsFull)
            _layers.Paths.Prune([_layers.Layer.Paths, .. _checkpoints.Select(checkpoint => checkpoint.Paths)]);
    }

    /// <summary>Goes back twice as far as the last time, with a beam twice as wide.</summary>
    private void GoBack()
    {
        _furthest = Math.Max(_furthest, _layers.Time - 1);
        _calmAt = _furthest + CalmEvents;
        var place = Math.Max(0, _checkpoints.Count - _stepsBack);
        _layers.GoBackTo(_checkpoints[place]);
        _checkpoints.RemoveRange(place + 1, _checkpoints.Count - place - 1);
        (_width, _stepsBack) = (_width * 2, _stepsBack * 2);
    }

    /// <summary>
    /// Rates a configuration. The best ones have satisfied many reads, and used few writes and unknown operations, whose values may be
    /// needed later.
    /// </summary>
    private int Worth(ReadOnlySpan<ulong> configuration)
    {
        var worth = 0;
        foreach (var open in _layers.Space.Open.Certain)
        {
            if (_layers.Space.Layout.IsDone(configuration, open))
                worth += columns.IsPure(open) ? 1 : columns.IsBlindWrite(open) ? -1 : 0;
        }

        foreach (var unknownClass in _layers.Space.Open.Unknown)
            worth -= UnknownWorth * _layers.Space.Layout.Used(configuration, unknownClass);
        return worth;
    }
}
