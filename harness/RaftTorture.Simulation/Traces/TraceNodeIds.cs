namespace RaftTorture.Simulation.Traces;

/// <summary>Maps the names of nodes in traces to node ids. Small numbers keep their value; other names get a free one.</summary>
internal sealed class TraceNodeIds
{
    /// <summary>
    /// The maximum number of nodes, because <see cref="ConfigurationOverlap"/> stores sets of voters in the bits of a 32-bit word.
    /// </summary>
    public const int Most = 31;

    private readonly Dictionary<string, NodeId> _known = [];
    private int _free = Most;

    /// <summary>The nodes whose id differs from their name, for messages to users.</summary>
    public IEnumerable<string> Renamed => _known.Where(node => node.Key != $"{node.Value.Value}").Select(node => $"{node.Value} is {node.Key}");

    /// <exception cref="FormatException">There are too many nodes.</exception>
    public NodeId Of(string name)
    {
        if (_known.TryGetValue(name, out var known))
            return known;
        if (!int.TryParse(name, out var number) || number is < 1 or > Most || _known.ContainsValue(new NodeId(number)))
            number = _free--;
        return number > 0
            ? _known[name] = new NodeId(number)
            : throw new FormatException($"node {name} is one too many: traces may contain at most {Most} nodes");
    }

    /// <summary>Null if the node has not voted, which etcd writes as 0.</summary>
    public NodeId? OfVote(string? name) => name is null or "0" or "" ? null : Of(name);
}
