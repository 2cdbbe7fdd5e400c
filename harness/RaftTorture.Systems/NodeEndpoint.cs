using System.Net;

namespace RaftTorture.Systems;

/// <summary>The address and data directory of a node.</summary>
/// <param name="Address">Its own address in the cluster's network. Peers and faults use it.</param>
/// <param name="DataDirectory">Its data directory, as seen by the node.</param>
public sealed record NodeEndpoint(string Node, IPAddress Address, string DataDirectory)
{
    private IPAddress _address = Address;

    /// <summary>Its own address in the cluster's network. Only the operation test <c>new-address</c> changes it.</summary>
    public IPAddress Address { get => _address; init => _address = value; }

    /// <summary>How the harness and its clients reach the node if its own address is not reachable for them; otherwise null.</summary>
    public PublishedPorts? Published { get; init; }

    /// <summary>Where the node listens, and how it reaches its peers, if it shares its address with them; null if the address is its own.</summary>
    public SharedAddress? Shared { get; init; }

    /// <summary>Its addresses in further networks that all nodes share, in the same order for each node.</summary>
    internal ImmutableArray<IPAddress> OtherAddresses { get; init; } = [];

    /// <summary>Every address at which its peers can reach it.</summary>
    internal IEnumerable<IPAddress> Addresses => OtherAddresses.Prepend(Address);

    /// <summary>Where the node finds its copies of the files beside the target file; null if it sees the originals.</summary>
    internal string? CopiedFiles { get; init; }

    /// <summary>The address for a port of the node, <c>host:port</c>, as the harness and its clients must use it. Peers use <see cref="Address"/>.</summary>
    public string ReachOf(int port) => Published?.AuthorityOf(port) ?? $"{Address}:{ListenPortOf(port)}";

    /// <summary>Maps one of the system's ports to the port on which this node actually listens.</summary>
    public int ListenPortOf(int port) => Shared?.Ports[port] ?? port;

    /// <summary>The address at which this node reaches the peer port of another one, <c>host:port</c>: its proxy, or the other node itself.</summary>
    public string PeerAddressOf(NodeEndpoint peer, int peerPort) =>
        Shared?.Proxies.GetValueOrDefault(peer.Node) ?? $"{peer.Address}:{peer.ListenPortOf(peerPort)}";

    /// <summary>Changes the address in place, because clients, probes and injectors all hold this object.</summary>
    internal void MoveTo(IPAddress address) => _address = address;
}

/// <summary>A node that shares its address with its peers.</summary>
/// <param name="Ports">Maps each port of the system to the one on which this node listens.</param>
/// <param name="Proxies">By peer: where this node connects instead of to the peer, <c>host:port</c>. Empty if nodes connect to each other directly.</param>
public sealed record SharedAddress(ImmutableSortedDictionary<int, int> Ports, ImmutableSortedDictionary<string, string> Proxies);

/// <summary>The ports of a node as published outside its network. They stay the same after restarts.</summary>
/// <param name="Host">A name or an address that is valid on this machine.</param>
/// <param name="Ports">Maps each port of the node to the published one.</param>
public sealed record PublishedPorts(string Host, ImmutableSortedDictionary<int, int> Ports)
{
    /// <exception cref="KeyNotFoundException">The port is not published.</exception>
    public string AuthorityOf(int port) => $"{(Host.Contains(':') ? $"[{Host}]" : Host)}:{Ports[port]}";
}
