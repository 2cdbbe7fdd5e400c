using RaftTorture.Scenarios;
using RaftTorture.Worlds.Network;

namespace RaftTorture.Worlds.Local.Network;

/// <summary>
/// Sets the shape of one direction of a link. Tests replace it with a no-op, to check that faults are then not confirmed.
/// </summary>
internal delegate void SetLinkShape(LinkProxy proxy, LinkDirection direction, LinkShape shape);

/// <summary>All directed links of a cluster, with the current partition and packet fault, which may overlap.</summary>
internal sealed class LocalNetwork : IAsyncDisposable
{
    private readonly Dictionary<Link, LinkProxy> _proxies;
    private readonly SetLinkShape _setShape;

    /// <param name="peers">The address on which each node listens for its peers.</param>
    /// <param name="random">The source of jitter for all links.</param>
    public LocalNetwork(IReadOnlyDictionary<string, IPEndPoint> peers, SeededRandom random, SetLinkShape setShape)
    {
        _setShape = setShape;
        Links = KernelNetwork.LinksBetween([.. peers.Keys.Order()]);
        var listeners = Sockets.Listen(Links.Length);
        _proxies = Links.Zip(listeners).ToDictionary(
            each => each.First,
            each => new LinkProxy(each.Second, peers[each.First.To], random.Fork(each.First.ToString())) { Messages = Messages });
    }

    public ImmutableArray<Link> Links { get; }

    /// <summary>The message counters of all links together.</summary>
    public MessageCounters Messages { get; } = new();

    public Fault.Partition? Partition { get; private set; }

    public Fault.Packet? Packet { get; private set; }

    /// <exception cref="ArgumentException">The cluster has no such link.</exception>
    public LinkProxy this[Link link] =>
        _proxies.TryGetValue(link, out var proxy) ? proxy : throw new ArgumentException($"the cluster has no link {link}");

    /// <summary>The shape of a link under the current faults.</summary>
    public LinkShape ShapeOf(Link link)
    {
        var slowed = Packet is { } packet && packet.Links.Contains(link) ? packet : null;
        return new LinkShape
        {
            Cut = Partition is { } partition && partition.Cut.Contains(link) ? partition.Mode : null,
            DelayMs = slowed?.DelayMs ?? 0,
            JitterMs = slowed?.JitterMs ?? 0,
            BytesPerSecond = slowed?.BytesPerSecond,
        };
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var link in Links)
            await _proxies[link].DisposeAsync();
    }

    /// <summary>Replaces both faults. Null heals one.</summary>
    public void Reshape(Fault.Partition? partition, Fault.Packet? packet)
    {
        Partition = partition;
        Packet = packet;
        foreach (var link in Links)
        {
            _setShape(this[link], LinkDirection.Forward, ShapeOf(link));
            _setShape(this[link], LinkDirection.Backward, AnswersOn(link));
        }
    }

    /// <summary>The backward direction of a link carries replies from its receiver to its sender, so it follows the faults of the opposite link.</summary>
    /// <remarks>A reset becomes a blackhole there, because it would end the forward direction as well.</remarks>
    private LinkShape AnswersOn(Link link)
    {
        var shape = ShapeOf(new Link(link.To, link.From));
        return shape.Cut is null ? shape : shape with { Cut = CutMode.Blackhole };
    }
}
