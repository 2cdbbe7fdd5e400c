namespace RaftTorture.Worlds.Maelstrom;

/// <summary>The ways in which a node can violate the protocol.</summary>
internal enum Mistake
{
    /// <summary>It printed something other than a message.</summary>
    NoMessage,

    /// <summary>It sent a message to an address that does not exist.</summary>
    NoReceiver,

    /// <summary>It sent a client something other than a reply.</summary>
    NoReply,

    /// <summary>Its reply does not have the form that the request demands.</summary>
    WrongReply,
}

/// <summary>
/// Collects protocol violations. It keeps only the first of each kind for each node, because one bug usually repeats itself.
/// </summary>
internal sealed class ProtocolMistakes
{
    private const int LongestQuote = 200;

    private readonly ConcurrentDictionary<(string Node, Mistake Mistake), bool> _known = [];
    private readonly ConcurrentQueue<(string Node, string What)> _first = [];

    /// <summary>One sentence for each violation.</summary>
    public IReadOnlyList<string> Sentences => [.. _first.Select(first => $"node {first.Node} {first.What}")];

    /// <param name="what">A sentence without its subject, which is the node.</param>
    public void Add(string node, Mistake mistake, string what)
    {
        if (_known.TryAdd((node, mistake), true))
            _first.Enqueue((node, what));
    }

    /// <summary>The mistakes of one node, as sentences without their subject.</summary>
    public IReadOnlyList<string> Of(string node) => [.. _first.Where(first => first.Node == node).Select(first => first.What)];

    public static string Quoted(string text) => text.Length > LongestQuote ? $"{text[..LongestQuote]}…" : text;
}
