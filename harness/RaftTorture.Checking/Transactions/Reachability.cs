namespace RaftTorture.Checking.Transactions;

/// <summary>The transitive closure of "must come before" over a few transactions.</summary>
/// <param name="hasSnapshots">
/// Whether the level is snapshot isolation, which allows cycles with two consecutive anti-dependencies. Each transaction then has two
/// nodes, as in <see cref="Digraph.Doubled"/>.
/// </param>
internal sealed class Reachability(int transactions, bool hasSnapshots, Deadline deadline)
{
    private const int BitsPerWord = 64;

    private readonly int _half = hasSnapshots ? 2 : 1;
    private readonly int _words = WordsFor(transactions, hasSnapshots);

    /// <summary>A scratch row for <see cref="LinkNodes"/>.</summary>
    private readonly ulong[] _added = new ulong[WordsFor(transactions, hasSnapshots)];

    /// <summary>For each node a bit for every node that it reaches.</summary>
    private ulong[] _reached = new ulong[BytesFor(transactions, hasSnapshots) / sizeof(ulong)];

    /// <summary>Whether a transaction must come before itself.</summary>
    public bool HasCycle { get; private set; }

    public static long BytesFor(int transactions, bool hasSnapshots) => (long)WordsFor(transactions, hasSnapshots) * transactions * (hasSnapshots ? 2 : 1) * sizeof(ulong);

    /// <summary>
    /// Adds a link without updating the closure. Call this before all other links, and only for an order that is already transitive.
    /// </summary>
    public void LinkFirst(int from, int to)
    {
        for (var node = from * _half; node < (from + 1) * _half; node++)
            Row(node)[to * _half / BitsPerWord] |= 1UL << (to * _half % BitsPerWord);
    }

    /// <param name="isMissed">Whether the first must come first because it missed a write of the second.</param>
    public void Link(int from, int to, bool isMissed)
    {
        if (_half == 1)
        {
            LinkNodes(from, to);
            return;
        }

        LinkNodes(from * 2, (to * 2) + (isMissed ? 1 : 0));
        if (!isMissed)
            LinkNodes((from * 2) + 1, to * 2);
    }

    /// <summary>Whether the opposite link would close a cycle.</summary>
    /// <param name="isMissed">Whether the second would come first because it missed a write of the first.</param>
    public bool Has(int from, int to, bool isMissed) => _half == 1
        ? HasNode(from, to)
        : isMissed ? HasNode((from * 2) + 1, to * 2) : HasNode(from * 2, to * 2) || HasNode(from * 2, (to * 2) + 1);

    /// <summary>Whether the first transaction must take effect before the second.</summary>
    public bool MustPrecede(int first, int second) => HasNode(first * _half, second * _half);

    public ulong[] Save() => [.. _reached];

    /// <param name="saved">The links from before the cycle was closed. The caller must not use the array again.</param>
    public void Restore(ulong[] saved) => (_reached, HasCycle) = (saved, false);

    private static int WordsFor(int transactions, bool hasSnapshots) => ((transactions * (hasSnapshots ? 2 : 1)) + BitsPerWord - 1) / BitsPerWord;

    private Span<ulong> Row(int node) => _reached.AsSpan(node * _words, _words);

    private bool HasNode(int from, int to) => (_reached[(from * _words) + (to / BitsPerWord)] & (1UL << (to % BitsPerWord))) != 0;

    /// <summary>
    /// Adds a link and updates the closure: every node that reaches the first now also reaches the second and everything that it reaches.
    /// Nodes that already reached the second are skipped.
    /// </summary>
    private void LinkNodes(int from, int to)
    {
        HasCycle |= from == to || HasNode(to, from);
        if (HasNode(from, to))
            return;
        Row(to).CopyTo(_added);
        _added[to / BitsPerWord] |= 1UL << (to % BitsPerWord);
        for (var node = 0; node < transactions * _half; node++)
        {
            deadline.Tick();
            if ((node != from && !HasNode(node, from)) || HasNode(node, to))
                continue;
            var row = Row(node);
            for (var i = 0; i < row.Length; i++)
                row[i] |= _added[i];
        }
    }
}
