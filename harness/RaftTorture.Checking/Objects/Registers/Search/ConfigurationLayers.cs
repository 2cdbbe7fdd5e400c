namespace RaftTorture.Checking.Objects.Registers.Search;

/// <summary>
/// The configurations that the history can be in, event by event (Lowe, CCPE 29(4), 2017), with the paths to them. Only the configurations
/// at the current event are stored.
/// </summary>
internal sealed class ConfigurationLayers
{
    private readonly RegisterColumns _columns;
    private readonly SearchBudget _budget;
    private readonly CandidateOperations _candidateOperations;
    private readonly VisitedConfigurations _seen;
    private readonly Frontier _frontier;
    private readonly ulong[] _current;
    private readonly ulong[] _next;
    private Layer _nextLayer;

    public ConfigurationLayers(RegisterColumns columns, SearchBudget budget, PruningRules rules, bool isRelaxed)
    {
        (_columns, _budget) = (columns, budget);
        Space = new ConfigurationSpace(columns, rules, isRelaxed, budget.Deadline);
        _candidateOperations = new CandidateOperations(Space, columns, rules, budget.Deadline);
        Paths = new PathTree(budget);
        _seen = new VisitedConfigurations(budget);
        _frontier = new Frontier(Space.Layout.Words, budget);
        (_current, _next) = (new ulong[Space.Layout.Words], new ulong[Space.Layout.Words]);
        var dominance = rules.Dominance ? new Dominance(Space, columns) : null;
        (Layer, _nextLayer) = (new Layer(Space, dominance, budget), new Layer(Space, dominance, budget));
        Layer.Add(Space.Start(), PathTree.Root);
    }

    public ConfigurationSpace Space { get; }

    public PathTree Paths { get; }

    /// <summary>The configurations before the event <see cref="Time"/>.</summary>
    public Layer Layer { get; private set; }

    /// <summary>The number of the next event.</summary>
    public int Time { get; private set; }

    public bool HasPassedAll => Time == Space.Events.Count;

    /// <summary>Advances past one event.</summary>
    /// <param name="mostEach">
    /// The maximum number of configurations to explore from each one in the layer. If any are skipped, an empty layer proves nothing.
    /// </param>
    /// <returns>Whether the event is the return of an operation.</returns>
    public bool Pass(int mostEach = int.MaxValue)
    {
        var (operation, isReturn) = Space.Events.At(Time);
        if (isReturn)
            PassReturn(operation, mostEach);
        else
            PassCall(operation);
        Time++;
        return isReturn;
    }

    /// <summary>The order in which the operations took effect on the way to a configuration after the last event.</summary>
    public IReadOnlyList<int> Order()
    {
        var row = 0;
        while (!Layer.IsIn(row))
            row++;
        return new LinearizationBuilder(Space, _columns).Order(Paths.PathTo(Layer.PathOf(row)), _budget.Deadline);
    }

    public Checkpoint Save() => new(Time, Layer);

    public void GoBackTo(Checkpoint checkpoint)
    {
        while (Time > checkpoint.Time)
            Space.Open.TakeBack(--Time);
        checkpoint.Restore(Layer);
    }

    private void PassCall(int operation)
    {
        _budget.Deadline.Tick();
        Space.Open.Pass(Time);
        if (!_columns.IsCertain(operation) || !_columns.IsPure(operation))
            return;
        for (var row = 0; row < Layer.Rows; row++)
        {
            _budget.Deadline.Tick();
            Space.Call(Layer[row], operation);
        }
    }

    private void PassReturn(int due, int mostEach)
    {
        _seen.Clear();
        _nextLayer.Clear();
        for (var row = 0; row < Layer.Rows; row++)
        {
            _budget.Deadline.Tick();
            if (Layer.IsIn(row) && !Space.Layout.IsDone(Layer[row], due))
                Explore(row, due, mostEach);
        }

        Space.Open.Pass(Time);
        for (var row = 0; row < Layer.Rows && _budget.TrySpendStep(); row++)
        {
            if (Layer.IsIn(row) && Space.Layout.IsDone(Layer[row], due))
                Keep(Layer[row], due, Layer.PathOf(row));
        }

        (Layer, _nextLayer) = (_nextLayer, Layer);
    }

    /// <summary>Tries all moves from a configuration until the operation that is about to return has taken effect.</summary>
    private void Explore(int row, int due, int most)
    {
        _frontier.Push(Layer[row], Layer.PathOf(row));
        for (var explored = 0; _frontier.TryPop(_current, out var path);)
        {
            if (explored == most)
            {
                _frontier.Clear();
                return;
            }

            if (!_seen.TryAdd(_current) || !_budget.TrySpendStep())
                continue;
            explored++;
            foreach (var (_, move) in _candidateOperations.In(_current, due, Time))
                Make(move, due, Paths.Add(path, Time, move));
        }
    }

    private void Make(Move move, int due, int path)
    {
        _current.CopyTo(_next.AsSpan());
        if (!move.HidesDue)
            Space.Apply(_next, move, Time);
        if (!move.HidesDue && !Space.Layout.IsDone(_next, due))
        {
            _frontier.Push(_next, path);
            return;
        }

        Space.Open.Pass(Time);
        Keep(_next, due, path);
        Space.Open.TakeBack(Time);
    }

    private void Keep(Span<ulong> configuration, int due, int path)
    {
        Space.Return(configuration, due, Time);
        _nextLayer.Add(configuration, path);
    }
}

/// <summary>A copy of the configurations at one event, to which a search can go back.</summary>
internal sealed class Checkpoint
{
    private readonly ulong[][] _configurations;
    private readonly int[] _paths;

    public Checkpoint(int time, Layer layer)
    {
        int[] rows = [.. Enumerable.Range(0, layer.Rows).Where(layer.IsIn)];
        (Time, _configurations, _paths) = (time, [.. rows.Select(row => layer[row].ToArray())], [.. rows.Select(layer.PathOf)]);
    }

    public int Time { get; }

    public Memory<int> Paths => _paths;

    public void Restore(Layer layer)
    {
        layer.Clear();
        for (var i = 0; i < _paths.Length; i++)
            layer.Add(_configurations[i], _paths[i]);
    }
}

/// <summary>A stack of the configurations that are still to be explored at one return.</summary>
internal sealed class Frontier(int wordsEach, SearchBudget budget)
{
    private const int FirstRows = 64;

    private ulong[] _words = new ulong[FirstRows * wordsEach];
    private int[] _paths = new int[FirstRows];
    private int _count;

    /// <summary>Adds a configuration. If there is no memory, the budget records it.</summary>
    public void Push(ReadOnlySpan<ulong> configuration, int path)
    {
        if (_count == _paths.Length && !TryGrow())
            return;
        configuration.CopyTo(_words.AsSpan(_count * wordsEach));
        _paths[_count++] = path;
    }

    public bool TryPop(Span<ulong> configuration, out int path)
    {
        path = PathTree.Root;
        if (_count == 0)
            return false;
        path = _paths[--_count];
        _words.AsSpan(_count * wordsEach, wordsEach).CopyTo(configuration);
        return true;
    }

    public void Clear() => _count = 0;

    private bool TryGrow() => budget.TryGrow(ref _words) && budget.TryGrow(ref _paths);
}
