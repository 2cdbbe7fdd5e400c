namespace RaftTorture.Checking.Transactions;

/// <summary>
/// Decides exactly in which order a few transactions can have written to their keys. The order of two writers is forced if the opposite
/// would close a cycle. Where nothing is forced, both orders are tried.
/// </summary>
internal sealed class ExactOrderSolver
{
    /// <summary>The maximum number of guesses before the search gives up. Each guess may add a level of recursion.</summary>
    private const int MostGuesses = 1_000;

    private readonly TransactionTable _table;
    private readonly Isolation _isolation;
    private readonly Deadline _deadline;
    private readonly List<int> _transactions;
    private readonly List<KeyWriters> _keys = [];

    /// <summary>The pairs of writers whose order is still open.</summary>
    private readonly List<(KeyWriters Key, int One, int Other)> _open = [];

    private readonly bool _isTooLarge;
    private readonly Reachability _reached = null!;
    private int _guesses;

    /// <summary>
    /// For each pair of writers of a key, whether the first comes before the second. See <see cref="KeyWriters.PairOf"/>.
    /// </summary>
    private bool[] _isBefore = [];

    /// <param name="known">For each key how many writes are certain to come first.</param>
    /// <param name="versions">A probable order of the writes.</param>
    /// <param name="transactions">In order of invocation.</param>
    public ExactOrderSolver(TransactionTable table, ConsistencyLevel level, int[] known, VersionOrders versions, List<int> transactions, long maxBytes, Deadline deadline)
    {
        (_table, _isolation, _transactions, _deadline) = (table, level.Isolation, transactions, deadline);
        var hasSnapshots = level.Isolation == Isolation.SnapshotIsolation;
        _isTooLarge = Reachability.BytesFor(transactions.Count, hasSnapshots) * 4 > Math.Min(maxBytes, 1L << 30);
        if (_isTooLarge)
            return;
        _reached = new Reachability(transactions.Count, hasSnapshots, deadline);
        LinkOrder(level.Order);
        CollectWriters(known, versions);
        CollectReaders();
    }

    /// <summary>The transactions that write one key, and the readers of each write.</summary>
    /// <param name="writers">The writers in their probable order, which also numbers them.</param>
    /// <param name="known">How many of them certainly come first.</param>
    /// <param name="start">The offset of this key's pairs in <see cref="_isBefore"/>.</param>
    private sealed class KeyWriters(int key, int[] writers, int known, int start)
    {
        private static readonly List<int> None = [];

        private List<int>?[]? _readers;

        public int Key => key;

        public int[] Writers => writers;

        public int Known => known;

        public int PairOf(int first, int second) => start + (first * writers.Length) + second;

        /// <returns>The readers of a writer's value. For -1, the readers that found the key unwritten.</returns>
        public List<int> ReadersOf(int writer) => _readers?[writer + 1] ?? None;

        public void AddReader(int writer, int reader) => ((_readers ??= new List<int>?[writers.Length + 1])[writer + 1] ??= []).Add(reader);
    }

    /// <returns>
    /// Whether the level allows some order of the writes. If so, also the changes to the probable order: which transaction takes the place
    /// of which.
    /// </returns>
    public (OrderAnswer Answer, List<(int Key, int Old, int New)> Changes) Solve()
    {
        if (_isTooLarge)
            return (OrderAnswer.Undecided, []);
        foreach (var key in _keys)
            LinkKnown(key);
        var answer = Decide();
        return (answer, answer == OrderAnswer.Possible ? Changes() : []);
    }

    private List<(int Key, int Old, int New)> Changes()
    {
        var changes = new List<(int Key, int Old, int New)>();
        foreach (var key in _keys)
        {
            var count = key.Writers.Length;
            for (var writer = 0; writer < count; writer++)
            {
                var place = 0;
                for (var other = 0; other < count; other++)
                    place += _isBefore[key.PairOf(other, writer)] ? 1 : 0;
                if (place != writer)
                    changes.Add((key.Key, _transactions[key.Writers[place]], _transactions[key.Writers[writer]]));
            }
        }

        return changes;
    }

    private void CollectWriters(int[] known, VersionOrders versions)
    {
        var writes = new List<(int Key, int Position, int Writer)>();
        for (var local = 0; local < _transactions.Count; local++)
        {
            for (var operation = _table.First[_transactions[local]]; operation < _table.First[_transactions[local] + 1]; operation++)
            {
                if (versions.IsFirstOf(_transactions[local], operation))
                    writes.Add((_table.Key[operation], versions.Position[operation], local));
            }
        }

        writes.Sort();
        var pairs = 0;
        for (var (start, end) = (0, 0); start < writes.Count; start = end)
        {
            var key = writes[start].Key;
            while (end < writes.Count && writes[end].Key == key)
                end++;
            var ofKey = writes[start..end];
            _keys.Add(new KeyWriters(key, [.. ofKey.Select(write => write.Writer)], ofKey.Count(write => write.Position <= known[key]), pairs));
            pairs += ofKey.Count * ofKey.Count;
        }

        _isBefore = new bool[pairs];
    }

    private void CollectReaders()
    {
        for (var local = 0; local < _transactions.Count; local++)
        {
            for (var read = _table.First[_transactions[local]]; read < _table.First[_transactions[local] + 1]; read++)
            {
                if (_table.Read[read] is null || SourceOf(read) is not { } source || source == local)
                    continue;
                if (KeyOf(read) is { } key)
                    key.AddReader(source < 0 ? -1 : Array.IndexOf(key.Writers, source), local);
                if (source >= 0 && _isolation >= Isolation.ReadCommitted)
                    _reached.Link(source, local, isMissed: false);
            }
        }
    }

    /// <returns>Null if none of the transactions wrote to the key.</returns>
    private KeyWriters? KeyOf(int operation)
    {
        var at = _keys.CountBelow(_table.Key[operation], writers => writers.Key);
        return at < _keys.Count && _keys[at].Key == _table.Key[operation] ? _keys[at] : null;
    }

    /// <returns>
    /// The transaction that wrote the value read: -1 for the initial value, and null if the writer is not among these transactions.
    /// </returns>
    private int? SourceOf(int read)
    {
        var write = _table.Objects == TransactionObjects.Registers
            ? _table.Sources[read]
            : _table.ListOf(read) is [.., var last] ? _table.WriteOf(_table.Key[read], last) : TransactionTable.None;
        if (write == TransactionTable.None)
            return _table.Read[read] == _table.Initial || _table.Read[read] is Value.Nil or Value.Items { Content.IsEmpty: true } ? -1 : null;
        return _transactions.BinarySearch(_table.TransactionOf[write]) is >= 0 and var local ? local : null;
    }

    private void LinkOrder(TransactionOrder order)
    {
        for (var one = 0; one < _transactions.Count && order != TransactionOrder.Free; one++)
        {
            for (var other = one + 1; other < _transactions.Count; other++)
            {
                _deadline.Tick();
                if (_table.CommittedAt[_transactions[one]] >= _table.BeganAt[_transactions[other]]
                    || (order == TransactionOrder.Session && _table.Calls[_transactions[one]].Process != _table.Calls[_transactions[other]].Process))
                    continue;
                _reached.LinkFirst(one, other);
            }
        }
    }

    /// <summary>
    /// Adds the known links. A reader of the initial value precedes all writers, and writers that are known to come first precede all later
    /// ones.
    /// </summary>
    private void LinkKnown(KeyWriters key)
    {
        foreach (var reader in key.ReadersOf(-1))
        {
            foreach (var writer in key.Writers)
            {
                if (writer != reader && _isolation >= Isolation.SnapshotIsolation)
                    _reached.Link(reader, writer, isMissed: true);
            }
        }

        for (var i = 0; i < key.Known; i++)
        {
            for (var later = i + 1; later < key.Writers.Length; later++)
                Put(key, i, later);
        }
    }

    /// <summary>Orders two writers. The second then also follows every reader of the first one's write.</summary>
    private void Put(KeyWriters key, int first, int second)
    {
        _isBefore[key.PairOf(first, second)] = true;
        _reached.Link(key.Writers[first], key.Writers[second], isMissed: false);
        foreach (var reader in key.ReadersOf(first))
        {
            if (reader != key.Writers[second] && _isolation >= Isolation.SnapshotIsolation)
                _reached.Link(reader, key.Writers[second], isMissed: true);
        }
    }

    /// <summary>Whether the opposite of an order would close a cycle.</summary>
    private bool IsForced(KeyWriters key, int first, int second)
    {
        if (_reached.Has(key.Writers[first], key.Writers[second], isMissed: false))
            return true;
        foreach (var reader in key.ReadersOf(second))
        {
            if (_isolation >= Isolation.SnapshotIsolation && reader != key.Writers[first] && _reached.Has(key.Writers[first], reader, isMissed: true))
                return true;
        }

        return false;
    }

    private OrderAnswer Decide()
    {
        while (true)
        {
            var hasNews = Force();
            if (_reached.HasCycle)
                return OrderAnswer.Impossible;
            if (hasNews)
                continue;
            if (_open.Count == 0)
                return OrderAnswer.Possible;
            var (saved, place, last) = (Save(), Places(), 0);
            (KeyWriters Key, int One, int Other)[] open = [.. _open.OrderBy(pair => Math.Max(place[pair.Key.Writers[pair.One]], place[pair.Key.Writers[pair.Other]]))];
            for (; last < open.Length && !_reached.HasCycle; last++)
            {
                var (key, one, other) = open[last];

                // Earlier pairs in this loop may have forced this one.
                var isFirst = IsForced(key, one, other) || (!IsForced(key, other, one) && place[key.Writers[one]] < place[key.Writers[other]]);
                Put(key, isFirst ? one : other, isFirst ? other : one);
            }

            if (!_reached.HasCycle)
                return OrderAnswer.Possible;

            // Backtrack, and branch on the pair that closed the cycle.
            Restore(saved);
            return Guess(open[last - 1]);
        }
    }

    /// <summary>Adds the orders that are forced now, and collects those that are still open.</summary>
    /// <returns>Whether any order was added.</returns>
    private bool Force()
    {
        var hasNews = false;
        _open.Clear();
        foreach (var key in _keys)
        {
            for (var other = key.Known; other < key.Writers.Length; other++)
            {
                for (var one = key.Known; one < other; one++)
                {
                    _deadline.Tick();
                    if (_isBefore[key.PairOf(one, other)] || _isBefore[key.PairOf(other, one)])
                        continue;
                    if (IsForced(key, one, other))
                        Put(key, one, other);
                    else if (IsForced(key, other, one))
                        Put(key, other, one);
                    else
                        _open.Add((key, one, other));
                    hasNews |= _isBefore[key.PairOf(one, other)] || _isBefore[key.PairOf(other, one)];
                }
            }
        }

        return hasNews;
    }

    /// <summary>Tries one order, and if that is impossible the other.</summary>
    private OrderAnswer Guess((KeyWriters Key, int One, int Other) open)
    {
        if (++_guesses > MostGuesses)
            return OrderAnswer.Undecided;
        var saved = Save();
        Put(open.Key, open.One, open.Other);
        if (Decide() is var answer and not OrderAnswer.Impossible)
            return answer;
        Restore(saved);
        Put(open.Key, open.Other, open.One);
        return Decide();
    }

    private (ulong[] Reached, bool[] IsBefore) Save() => (_reached.Save(), [.. _isBefore]);

    /// <param name="saved">The result of <see cref="Save"/>. It must not be used again.</param>
    private void Restore((ulong[] Reached, bool[] IsBefore) saved)
    {
        _reached.Restore(saved.Reached);
        _isBefore = saved.IsBefore;
    }

    /// <summary>
    /// A topological order of the transactions. Ties go to the one that ended first, because that is probably the real order, which other
    /// transactions rarely contradict.
    /// </summary>
    private int[] Places()
    {
        var (places, missing) = (new int[_transactions.Count], new int[_transactions.Count]);
        for (var local = 0; local < missing.Length; local++)
            CountAfter(local, 1);
        for (var place = 0; place < places.Length; place++)
        {
            var next = -1;
            for (var local = 0; local < places.Length; local++)
            {
                if (missing[local] == 0 && (next < 0 || _table.CommittedAt[_transactions[local]] < _table.CommittedAt[_transactions[next]]))
                    next = local;
            }

            (places[next], missing[next]) = (place, -1);
            CountAfter(next, -1);
        }

        return places;

        void CountAfter(int local, int step)
        {
            for (var other = 0; other < missing.Length; other++)
                missing[other] += _reached.MustPrecede(local, other) ? step : 0;
        }
    }
}
