namespace RaftTorture.Checking.Transactions;

/// <summary>What is known of the order in which the writes of each key took effect.</summary>
/// <param name="Writes">For each key all its writes in a probable order, those of one transaction next to each other.</param>
/// <param name="Known">For each key how many of them are certain to come first, in this order.</param>
internal sealed record ProbableOrders(int[][] Writes, int[] Known);

internal enum OrderAnswer
{
    /// <summary>Some order of the writes explains all results.</summary>
    Possible,

    /// <summary>No order of the writes explains all results.</summary>
    Impossible,

    /// <summary>The search reached its limit on memory or on guesses.</summary>
    Undecided,
}

/// <summary>
/// Finds an order of the writes of all keys that a consistency level allows, if reads do not show it. It starts from a probable order. Where that has
/// cycles, the transactions on them are solved exactly (<see cref="ExactOrderSolver"/>), and the order is corrected.
/// </summary>
/// <remarks>
/// This is sound: an order is accepted only if its whole graph has no cycle, and the history is rejected only if a subset of the
/// transactions allows no order. Transactions that were once on a cycle together stay in one group, so the groups grow in each round, and
/// at worst the last round solves all transactions together.
/// </remarks>
/// <param name="orders">What is known of the orders; they are corrected.</param>
/// <param name="first">The reads placed in these orders. The caller must not use it again, because later orders reuse its memory.</param>
/// <param name="place">Places the reads in corrected orders, in the memory of an earlier result.</param>
internal sealed class OrderSolver(TransactionTable table, ConsistencyLevel level, ProbableOrders orders, VersionOrders first, Func<int[][], VersionOrders, VersionOrders> place, Deadline deadline)
{
    /// <summary>The minimum number of groups of transactions that is worth solving on a separate core.</summary>
    private const int WorthAPart = 64;

    /// <summary>The maximum number of transactions to solve exactly at once. More would take too long.</summary>
    private const int MostAtOnce = 400;

    /// <summary>The total number of transactions that all rounds of <see cref="SolveShortCycles"/> may examine.</summary>
    private const int MostWork = 500_000;

    private readonly Dictionary<int, int> _parentOf = [];
    private readonly Digraph.Builder _edges = new();
    private int _joins;
    private Components? _components;

    /// <summary>The last order that was tried: the possible one, or one with a cycle.</summary>
    public VersionOrders Versions { get; private set; } = first;

    /// <summary>The transactions that allow no order together, if there are any.</summary>
    public IReadOnlyList<int> Contradiction { get; private set; } = [];

    /// <exception cref="DeadlineException">The time limit was reached.</exception>
    public OrderAnswer Solve(long maxBytes)
    {
        for (var joins = -1; ; joins = _joins)
        {
            var cyclic = Cycles();
            if (joins < 0 && cyclic.Exists(cycle => cycle.Count > MostAtOnce))
            {
                Contradiction = FindStaleRead(maxBytes) ?? SolveShortCycles(maxBytes);
                if (Contradiction.Count > 0)
                    return OrderAnswer.Impossible;
                cyclic = Cycles();
            }

            if (cyclic.Count == 0)
                return OrderAnswer.Possible;
            var joined = Joined(cyclic);
            if (_joins == joins)
                throw new InvalidOperationException("an order that was found to be possible has a cycle, which is a bug of this checker");
            var answers = new (OrderAnswer Answer, List<(int Key, int Old, int New)> Changes)[joined.Count];
            deadline.InParts(joined.Count, WorthAPart, (start, end, part) =>
            {
                for (var i = start; i < end && (i == start || answers[i - 1].Answer == OrderAnswer.Possible); i++)
                    answers[i] = new ExactOrderSolver(table, level, orders.Known, Versions, joined[i], maxBytes, part).Solve();
            });
            if (Array.FindIndex(answers, one => one.Answer != OrderAnswer.Possible) is >= 0 and var first)
            {
                Contradiction = joined[first];
                return answers[first].Answer;
            }

            Correct([.. answers.SelectMany(one => one.Changes)]);
            Versions = place(orders.Writes, Versions);
        }
    }

    /// <returns>A few transactions that allow no order together because one read an old value; null if there are none, or the level allows it.</returns>
    private List<int>? FindStaleRead(long maxBytes) =>
        table.Objects == TransactionObjects.Registers
        && StaleReads.Find(table, deadline) is { } stale
        && new ExactOrderSolver(table, level, orders.Known, Versions, stale, maxBytes, deadline).Solve().Answer == OrderAnswer.Impossible
            ? stale
            : null;

    /// <summary>
    /// Corrects the order a few short cycles at a time. Only the transactions of those are solved exactly, and more are added while cycles remain. This
    /// decides most histories in which one wrong read joins thousands of transactions to a cycle.
    /// </summary>
    /// <returns>A few transactions that together allow no order; empty if none were found.</returns>
    private List<int> SolveShortCycles(long maxBytes)
    {
        var solved = new SortedSet<int>();
        for (var rounds = Math.Max(2, MostWork / table.Count); rounds > 0 && solved.Count <= MostAtOnce; rounds--)
        {
            var known = solved.Count;
            foreach (var cycle in CycleSearch.Find(table, DependencyGraph.Of(table, Versions, level.Order, deadline, _edges), deadline))
            {
                if (level.Implies(AnomalyClass.WeakestWithout(cycle.Class)))
                    solved.UnionWith(cycle.Steps.SelectMany(step => SourcesOf(step.From).Append(step.From)));
            }

            if (solved.Count == known)
                return [];
            var transactions = solved.ToList();
            var (answer, changes) = new ExactOrderSolver(table, level, orders.Known, Versions, transactions, maxBytes, deadline).Solve();
            if (answer != OrderAnswer.Possible)
                return answer == OrderAnswer.Impossible ? transactions : [];
            Correct(changes);
            Versions = place(orders.Writes, Versions);
        }

        return [];
    }

    /// <summary>The transactions whose writes a transaction read.</summary>
    private IEnumerable<int> SourcesOf(int transaction)
    {
        for (var read = table.First[transaction]; read < table.First[transaction + 1]; read++)
        {
            if (Versions.Source[read] is not TransactionTable.None and var source)
                yield return table.TransactionOf[source];
        }
    }

    /// <summary>The transactions on each cycle that the level excludes.</summary>
    private List<List<int>> Cycles()
    {
        var allowed = Dependency.Relay | Dependency.Session | Dependency.RealTime | Dependency.WriteWrite
            | (level.Isolation >= Isolation.ReadCommitted ? Dependency.WriteRead : 0)
            | (level.Isolation >= Isolation.SnapshotIsolation ? Dependency.ReadWrite : 0);
        var graph = DependencyGraph.Of(table, Versions, level.Order, deadline, _edges);
        var half = level.Isolation == Isolation.SnapshotIsolation ? 2 : 1;
        var components = _components = (half == 2 ? graph.Doubled(deadline) : graph).ComponentsOf(allowed, deadline, _components);
        var cycles = Enumerable.Range(0, components.Count).Select(_ => new List<int>()).ToList();
        for (var node = 0; node < table.Count * half && components.Count > 0; node++)
        {
            if (components.Of[node] != Components.Alone)
                cycles[components.Of[node]].Add(node / half);
        }

        return cycles;
    }

    /// <summary>
    /// Groups each cycle with the transactions that shared an earlier cycle with it, and with those whose writes it read.
    /// </summary>
    private List<List<int>> Joined(List<List<int>> cycles)
    {
        foreach (var cycle in cycles)
        {
            foreach (var transaction in cycle)
            {
                Join(transaction, cycle[0]);
                foreach (var source in SourcesOf(transaction))
                    Join(source, cycle[0]);
            }
        }

        var current = cycles.Select(cycle => RootOf(cycle[0])).ToHashSet();
        return [.. _parentOf.Keys.ToArray().GroupBy(RootOf).Where(group => current.Contains(group.Key)).Select(group => group.Order().ToList())];
    }

    /// <summary>
    /// Applies changes to the orders. In each change, a transaction with all its writes takes the place of another in the order of a key.
    /// </summary>
    private void Correct(List<(int Key, int Old, int New)> changes)
    {
        changes.Sort();
        var (takes, corrected) = (new Dictionary<int, int>(), new List<int>());
        for (var i = 0; i < changes.Count;)
        {
            var key = changes[i].Key;
            takes.Clear();
            corrected.Clear();
            for (; i < changes.Count && changes[i].Key == key; i++)
                takes[changes[i].Old] = changes[i].New;
            foreach (var write in orders.Writes[key])
            {
                if (write == TransactionTable.None || !takes.TryGetValue(table.TransactionOf[write], out var transaction))
                    corrected.Add(write);
                else if (Versions.IsFirstOf(table.TransactionOf[write], write))
                    corrected.AddRange(WritesOf(transaction, key));
            }

            corrected.CopyTo(orders.Writes[key]);
        }
    }

    private IEnumerable<int> WritesOf(int transaction, int key) => table.OperationsOf(transaction)
        .Where(write => table.Key[write] == key && Versions.Position[write] > 0)
        .OrderBy(write => Versions.Position[write]);

    private void Join(int one, int other)
    {
        var (root, otherRoot) = (RootOf(one), RootOf(other));
        _parentOf[root] = otherRoot;
        _joins += root == otherRoot ? 0 : 1;
    }

    private int RootOf(int transaction)
    {
        var root = transaction;
        while (_parentOf.TryGetValue(root, out var parent) && parent != root)
            root = parent;
        _parentOf.TryAdd(root, root);
        return _parentOf[transaction] = root;
    }
}
