namespace RaftTorture.Checking.Transactions;

/// <summary>Finds the anomalies of some transactions, and with them the consistency levels that are ruled out.</summary>
internal sealed class TransactionAnalysis
{
    /// <summary>
    /// The extra work allowed for levels that were not requested, on top of as much as the verdict took. It is about a second. See
    /// <see cref="Deadline.Looks"/>.
    /// </summary>
    private const int LooksForOtherLevels = 5_000;

    /// <summary>
    /// The memory for solving levels that were not requested, enough for a few thousand transactions at once. With more, one level could
    /// use up the work allowed for all.
    /// </summary>
    private const long BytesForOtherLevels = 4 << 20;

    /// <summary>Classifying a cycle among a few transactions takes milliseconds, so it may run slightly past the time limit.</summary>
    private const int LooksToExplain = 16;

    private readonly TransactionTable _table;
    private readonly ConsistencyLevel _level;
    private readonly long _maxBytes;
    private readonly Deadline _deadline;
    private readonly AnomalyLog _anomalies = new();
    private readonly List<ConsistencyLevel> _possible = [];
    private readonly bool _isExplained;

    /// <summary>The last order of the writes that was tried.</summary>
    private VersionOrders? _tried;

    private TransactionAnalysis(TransactionTable table, ConsistencyLevel level, long maxBytes, Deadline deadline, bool isExplained)
    {
        (_table, _level, _maxBytes, _deadline, _isExplained) = (table, level, maxBytes, deadline, isExplained);
        Answer = table.Objects == TransactionObjects.Lists ? FindInLists() : FindInRegisters();
    }

    /// <summary>One example of each anomaly, with the number of times it was found.</summary>
    public IReadOnlyList<(Anomaly First, int Count)> Anomalies => _anomalies.All;

    /// <summary>Whether the level that was asked for is possible.</summary>
    public OrderAnswer Answer { get; }

    /// <summary>The strongest levels that are known to be possible.</summary>
    public IReadOnlyList<ConsistencyLevel> Possible => [.. _possible.Where(level => !_possible.Exists(other => other != level && other.Implies(level)))];

    /// <param name="table">The transactions, none of which wrote a value that its key already had.</param>
    public static TransactionAnalysis Of(TransactionTable table, ConsistencyLevel level, long maxBytes, Deadline deadline) => new(table, level, maxBytes, deadline, isExplained: true);

    /// <summary>Whether a level is possible, without a search for anomalies and for other levels.</summary>
    /// <inheritdoc cref="Of"/>
    public static OrderAnswer AnswerFor(TransactionTable table, ConsistencyLevel level, long maxBytes, Deadline deadline) => new TransactionAnalysis(table, level, maxBytes, deadline, isExplained: false).Answer;

    /// <summary>Whether an anomaly excludes the level.</summary>
    public bool IsRuledOut(ConsistencyLevel level) => Anomalies.Any(found => level.Implies(found.First.RulesOut));

    private OrderAnswer FindInLists()
    {
        var versions = _tried = ListOrders.Of(_table, _anomalies, _deadline);
        var local = new LocalAnomalies(_table, versions, _anomalies);
        local.Find(_deadline);
        var cycles = CycleSearch.Find(_table, DependencyGraph.Of(_table, versions, TransactionOrder.RealTime, _deadline), _deadline);
        var words = new CycleWords(_table, versions);
        foreach (var cycle in cycles.Where(cycle => !IsOfWrites(cycle) || !_anomalies.Has(ViolationClass.OrderDisagreement)))
            _anomalies.Report(cycle.Class, () => words.Explain(cycle));
        if (cycles.Any(IsOfWrites) && _anomalies.Has(ViolationClass.OrderDisagreement))
            FindUndisputedCycles(versions);
        if (cycles.Count > 0)
            local.FindLostUpdates(_deadline);

        // With snapshots, the second of two transactions that write to a key must have seen the first, even if nobody read what they wrote.
        _possible.AddRange(ConsistencyLevel.All.Where(level => level.Isolation != Isolation.SnapshotIsolation && !IsRuledOut(level)));
        if (IsRuledOut(_level) || IsPossible(_level))
            return IsRuledOut(_level) ? OrderAnswer.Impossible : OrderAnswer.Possible;
        var orders = ListOrders.WithUnread(_table, versions, _deadline);
        var (answer, anomaly) = Solve(_level, orders, Place(orders.Writes, used: null), Place, _deadline);
        if (anomaly is not null)
            _anomalies.Report(anomaly.Class, () => anomaly);
        return answer;

        VersionOrders Place(int[][] writes, VersionOrders? used) => ListOrders.Place(_table, versions, writes, used);
    }

    /// <summary>
    /// If reads contradict each other, the longest one does not prove in which order the writes took effect. Only what all reads agree on does.
    /// </summary>
    private void FindUndisputedCycles(VersionOrders versions)
    {
        var undisputed = ListOrders.Undisputed(_table, versions, _deadline);
        var words = new CycleWords(_table, versions);
        foreach (var cycle in CycleSearch.Find(_table, DependencyGraph.Of(_table, undisputed, TransactionOrder.RealTime, _deadline), _deadline).Where(IsOfWrites))
            _anomalies.Report(cycle.Class, () => words.Explain(cycle));
    }

    private static bool IsOfWrites(Cycle cycle) => cycle.Class is >= ViolationClass.G0 and <= ViolationClass.G0Realtime;

    private bool IsPossible(ConsistencyLevel level) => _possible.Exists(other => other.Implies(level));

    private OrderAnswer FindInRegisters()
    {
        var orders = RegisterOrders.Of(_table, _deadline);
        var versions = _tried = RegisterOrders.Place(_table, orders.Writes, _anomalies, _deadline);
        new LocalAnomalies(_table, versions, _anomalies).Find(_deadline);
        if (IsRuledOut(_level))
            return OrderAnswer.Impossible;
        var begun = _deadline.Looks;
        var (answer, anomaly) = Solve(_level, orders, versions, PlaceRegisters(_deadline), _deadline);
        if (anomaly is null)
            return answer;
        var impossible = new List<Anomaly> { anomaly };
        try
        {
            FindWeaker(impossible, orders, _deadline.Within(_deadline.Looks - begun + LooksForOtherLevels));
        }
        catch (DeadlineException)
        {
            // The verdict stands. The report only says less about the other levels.
        }

        foreach (var weakest in impossible.Where(one => !impossible.Exists(other => other.RulesOut != one.RulesOut && one.RulesOut.Implies(other.RulesOut))))
            _anomalies.Report(weakest.Class, () => weakest);
        return answer;
    }

    private Func<int[][], VersionOrders?, VersionOrders> PlaceRegisters(Deadline deadline) => (writes, used) => RegisterOrders.Place(_table, writes, anomalies: null, deadline, used);

    /// <summary>Finds lost updates, and weaker levels that are also violated. The weakest violated level is the most informative.</summary>
    private void FindWeaker(List<Anomaly> impossible, ProbableOrders orders, Deadline deadline)
    {
        FindWeakerInCore(impossible, deadline);
        var place = PlaceRegisters(deadline);
        new LocalAnomalies(_table, place(orders.Writes, null), _anomalies).FindLostUpdates(deadline);
        foreach (var weaker in ConsistencyLevel.All.Where(level => level != _level && _level.Implies(level)).Reverse())
        {
            // A level is possible if a stronger one is.
            if (IsPossible(weaker) || IsRuledOut(weaker, impossible) || Solve(weaker, orders, place(orders.Writes, null), place, deadline).Anomaly is not { } worse)
                continue;
            impossible.Add(worse);
            FindWeakerInCore(impossible, deadline);
        }
    }

    /// <summary>
    /// Checks whether the few transactions of the last anomaly also violate weaker levels. The whole history may be too large to show that.
    /// </summary>
    private void FindWeakerInCore(List<Anomaly> impossible, Deadline deadline)
    {
        var (last, subsets) = (impossible[^1], new TransactionSubsets(_table, _maxBytes, deadline));
        Call[] core = [.. subsets.CallsOf(last.Context)];
        foreach (var weaker in ConsistencyLevel.All.Where(last.RulesOut.Implies))
        {
            if (!IsRuledOut(weaker, impossible) && subsets.Contradict(core, weaker) == true)
                impossible.Add(Explain(weaker, last.Context, deadline));
        }
    }

    private static bool IsRuledOut(ConsistencyLevel level, List<Anomaly> impossible) => impossible.Exists(anomaly => level.Implies(anomaly.RulesOut));

    /// <summary>Finds out whether a level is possible. If not, describes a cycle that it excludes.</summary>
    private (OrderAnswer Answer, Anomaly? Anomaly) Solve(ConsistencyLevel level, ProbableOrders orders, VersionOrders first, Func<int[][], VersionOrders, VersionOrders> place, Deadline deadline)
    {
        if (_table.Objects == TransactionObjects.Registers && level.Isolation < Isolation.SnapshotIsolation)
        {
            orders = CausalOrders.Of(_table, level.Order, deadline);
            first = place(orders.Writes, first);
        }

        var solver = new OrderSolver(_table, level, orders with { Writes = [.. orders.Writes.Select(writes => writes.ToArray())] }, first, place, deadline);
        var answer = solver.Solve(level == _level ? _maxBytes : Math.Min(_maxBytes, BytesForOtherLevels));
        if (answer == OrderAnswer.Possible)
            _possible.Add(level);
        _tried = solver.Versions;
        return (answer, answer == OrderAnswer.Impossible && _isExplained ? ExplainInTime(level, solver.Contradiction, deadline) : null);
    }

    /// <summary>
    /// Explains the violation. If time runs out, the requested level is still reported as violated, with a generic sentence, and any other
    /// level is not reported.
    /// </summary>
    private Anomaly ExplainInTime(ConsistencyLevel level, IReadOnlyList<int> contradiction, Deadline deadline)
    {
        try
        {
            return Explain(level, contradiction, deadline);
        }
        catch (DeadlineException) when (level == _level)
        {
            return new Anomaly(AnomalyClass.ExcludedFrom(level), contradiction, [$"{contradiction.Count} transactions contradict each other, and the time limit ended the search for the few that show it"]) { RulesOut = level };
        }
    }

    /// <summary>
    /// Describes a cycle among a few transactions that contradict each other. A cycle in the whole history would not do, because another
    /// order of the writes may avoid it.
    /// </summary>
    private Anomaly Explain(ConsistencyLevel level, IReadOnlyList<int> contradiction, Deadline deadline)
    {
        var core = new TransactionSubsets(_table, _maxBytes, deadline).Smallest(contradiction, level).Kept;
        deadline = deadline.Beyond(LooksToExplain);
        var part = new TransactionSubsets(_table, _maxBytes, deadline).TableOf(core);

        // In an order that a weaker level allows, any remaining cycle is one that only this level forbids.
        ConsistencyLevel[] levels = [level with { Order = Below(level.Order) }, level with { Isolation = Below(level.Isolation) }, level];
        var tried = levels.Select(one => new TransactionAnalysis(part, one, _maxBytes, deadline, isExplained: false)._tried!).ToArray();
        var cycles = tried.SelectMany(versions => CycleSearch.Find(part, DependencyGraph.Of(part, versions, level.Order, deadline), deadline).Select(cycle => (Cycle: cycle, Versions: versions)))
            .Where(found => level.Implies(AnomalyClass.WeakestWithout(found.Cycle.Class)))
            .ToArray();
        var (nearest, orders) = cycles.FirstOrDefault(found => AnomalyClass.WeakestWithout(found.Cycle.Class) == level, cycles[0]);
        var anomaly = new CycleWords(part, orders).Explain(nearest);
        if (AnomalyClass.WeakestWithout(nearest.Class) != level)
            anomaly = anomaly with
            {
                Class = AnomalyClass.ExcludedFrom(level),
                Sentences = ["every order of the writes has a cycle, and this is one of them", .. anomaly.Sentences],
            };
        return anomaly with
        {
            Transactions = [.. anomaly.Transactions.Select(transaction => _table.NumberOf(part.Calls[transaction]))],
            Context = [.. core.Select(_table.NumberOf)],
            RulesOut = level,
        };

        static T Below<T>(T value) where T : struct, Enum => Enum.GetValues<T>().TakeWhile(other => !other.Equals(value)).LastOrDefault(value);
    }
}
