using System.Collections.Immutable;
using RaftTorture.Node.Peers;

namespace RaftTorture.Node.Options;

/// <summary>The options of a node. <see cref="OptionTable"/> defines their syntax.</summary>
internal sealed record NodeOptions
{
    /// <summary>The data directory. It is created if it does not exist.</summary>
    public string DataDirectory { get; init; } = "";

    /// <summary>Connections from nodes of another cluster are refused.</summary>
    public string ClusterId { get; init; } = "raft";

    /// <summary>Whether this node waits to be added to a running cluster instead of bootstrapping a new one.</summary>
    public bool Join { get; init; }

    /// <summary>The protocol settings. <see cref="ConfigOf"/> fills in members and seed.</summary>
    public RaftConfig Raft { get; init; } = new() { Id = default, Members = [], Seed = 0 };

    public NodeId Id => Raft.Id;

    public NodePorts Ports { get; init; } = new();

    public TlsFiles? Tls => TlsCertificate is { } certificate && TlsKey is { } key && TlsAuthority is { } authority ? new(certificate, key, authority) : null;

    public string? TlsCertificate { get; init; }

    public string? TlsKey { get; init; }

    public string? TlsAuthority { get; init; }

    /// <summary>Addresses of other nodes. They take precedence over the addresses in the configuration.</summary>
    public ImmutableSortedDictionary<NodeId, DnsEndPoint> Peers { get; init; } = ImmutableSortedDictionary<NodeId, DnsEndPoint>.Empty;

    /// <summary>The HTTP address of each member, used to redirect clients.</summary>
    public ImmutableSortedDictionary<NodeId, Uri> Clients { get; init; } = ImmutableSortedDictionary<NodeId, Uri>.Empty;

    public int SegmentBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>How many messages may wait for one peer. Further ones are dropped.</summary>
    public int PeerQueueMessages { get; init; } = PeerLink.DefaultQueueMessages;

    /// <summary>Interval of background fsyncs, in milliseconds. With 0, entries are fsynced before they are acknowledged.</summary>
    public int FlushIntervalMs { get; init; }

    /// <summary>
    /// Log time after which an idle session expires. It must be longer than any pause or partition that clients should survive.
    /// </summary>
    public int SessionTtlMs { get; init; } = 10 * 60 * 1000;

    /// <summary>The trace file; null for none.</summary>
    public string? TraceFile { get; init; }

    /// <summary>For tests: extra time for each flush.</summary>
    public int FsyncDelayMs { get; init; }

    /// <summary>For tests: extra time for each batch that applies an entry.</summary>
    public int ApplyDelayMs { get; init; }

    /// <summary>Stops when standard input closes or the parent process dies, and ignores SIGINT, SIGTERM and SIGHUP.</summary>
    public bool ParentWatch { get; init; }

    /// <summary>The founding members: the peers and this node. Empty if it joins a running cluster.</summary>
    public ImmutableArray<NodeId> Founders => Join ? [] : [.. Peers.Keys.Append(Id).Order()];

    public RaftConfig ConfigOf(ulong seed) => Raft with { Members = Founders, Seed = seed };
}

/// <summary>PEM files: this node's certificate (with intermediate certificates, if any), its key, and the cluster's CA.</summary>
internal sealed record TlsFiles(string Certificate, string Key, string Authority);

/// <summary>The addresses and ports on which a node listens. A port is null if it is not set, and 0 for a free one.</summary>
internal sealed record NodePorts
{
    /// <summary>Address of the client port and the peer port.</summary>
    public IPAddress Bind { get; init; } = IPAddress.Loopback;

    public int? ClientPort { get; init; }

    public int? PeerPort { get; init; }

    /// <summary>The address that this node announces to peers that do not know it; null for the bound one.</summary>
    public DnsEndPoint? Advertised { get; init; }

    public IPAddress AdminBind { get; init; } = IPAddress.Loopback;

    public int? AdminPort { get; init; }

    public string? AdminTokenFile { get; init; }

    /// <summary>The environment variable that holds the admin token, instead of a file.</summary>
    public string? AdminTokenVariable { get; init; }

    /// <summary>Maximum number of client connections.</summary>
    public int MaxConnections { get; init; } = 4096;

    /// <summary>The announced address: the configured one, or the bound address unless that is a wildcard.</summary>
    public DnsEndPoint? Reachable =>
        Advertised ?? (Bind.Equals(IPAddress.Any) || Bind.Equals(IPAddress.IPv6Any) ? null : new DnsEndPoint($"{Bind}", PeerPort!.Value));
}
