using static RaftTorture.Node.Options.OptionText;

namespace RaftTorture.Node.Options;

/// <summary>All options of a node, in the order of the help text.</summary>
internal static class OptionTable
{
    private static readonly NodeOptions Defaults = new();

    public static readonly IReadOnlyList<NodeOption> Rows =
    [
        new("--id", "n1", "this node's id; required", (o, text) => o with { Raft = o.Raft with { Id = NodeId.Parse(text) } }),
        new("--data", "DIR", "data directory; required", (o, text) => o with { DataDirectory = text }),
        new("--client-port", "PORT", "HTTP port for clients; required. 0 picks a free port and logs it",
            OfPorts((p, text) => p with { ClientPort = PortOrFree(text) })),
        new("--peer-port", "PORT", "port for the other nodes, or 0; required", OfPorts((p, text) => p with { PeerPort = PortOrFree(text) })),
        new("--bind", "IP", "address of the client port and the peer port (127.0.0.1)", OfPorts((p, text) => p with { Bind = Address(text) })),
        new("--advertise", "HOST:PORT", "address announced to peers that do not know this node (the bound one)", OfPorts((p, text) => p with { Advertised = HostAndPort(text) })),
        new("--max-connections", "N", $"maximum number of client connections ({Defaults.Ports.MaxConnections})", OfPorts((p, text) => p with { MaxConnections = AtLeast(1, text) })),
        new("--peer", "n2=HOST:PORT", "address of another node; repeat. Without --join, these nodes and --id form a new cluster", Peer),
        new("--client", "n1=URL", "a member's client address, used to redirect clients; repeat", Client),
        new("--join", "wait to be added to a running cluster instead of forming a new one", o => o with { Join = true }),
        new("--cluster-id", "NAME", $"connections from nodes of another cluster are refused ({Defaults.ClusterId})", (o, text) => o with { ClusterId = text }),

        new("--admin-port", "PORT", "HTTP port for operators, or 0; closed by default", OfPorts((p, text) => p with { AdminPort = PortOrFree(text) })),
        new("--admin-bind", "IP", "address of the admin port (127.0.0.1)", OfPorts((p, text) => p with { AdminBind = Address(text) })),
        new("--admin-token-file", "FILE", "file with the token that operators must send", OfPorts((p, text) => p with { AdminTokenFile = text })),
        new("--admin-token-env", "NAME", "environment variable with the token, instead of a file", OfPorts((p, text) => p with { AdminTokenVariable = text })),
        new("--tls-cert", "FILE", "certificate (PEM); with key and CA, every port requires mutual TLS", (o, text) => o with { TlsCertificate = text }),
        new("--tls-key", "FILE", "its private key (PEM)", (o, text) => o with { TlsKey = text }),
        new("--tls-ca", "FILE", "CA certificate (PEM) that signs nodes and clients", (o, text) => o with { TlsAuthority = text }),

        new("--election-timeout-ms", "MIN-MAX",
            $"election timeout, random in this range ({Defaults.Raft.ElectionTimeoutMinMs}-{Defaults.Raft.ElectionTimeoutMaxMs})",
            Protocol(ElectionTimeout)),
        new("--heartbeat-ms", "MS", $"heartbeat interval ({Defaults.Raft.HeartbeatMs})", Protocol((r, text) => r with { HeartbeatMs = Number(text) })),
        new("--max-entries-per-append", "N", $"maximum entries per message ({Defaults.Raft.MaxEntriesPerAppend})", Protocol((r, text) => r with { MaxEntriesPerAppend = Number(text) })),
        new("--max-bytes-per-append", "BYTES", $"maximum payload per message ({Defaults.Raft.MaxBytesPerAppend})", Protocol((r, text) => r with { MaxBytesPerAppend = Number(text) })),
        new("--max-entries-in-flight", "N", $"maximum unacknowledged entries per follower ({Defaults.Raft.MaxEntriesInFlight})", Protocol((r, text) => r with { MaxEntriesInFlight = Number(text) })),
        new("--max-bytes-in-flight", "BYTES", $"maximum unacknowledged payload per follower ({Defaults.Raft.MaxBytesInFlight})", Protocol((r, text) => r with { MaxBytesInFlight = BigNumber(text) })),
        new("--max-uncommitted-bytes", "BYTES", $"a leader with more uncommitted payload refuses commands ({Defaults.Raft.MaxUncommittedBytes})", Protocol((r, text) => r with { MaxUncommittedBytes = BigNumber(text) })),
        new(
            "--peer-queue-messages",
            "N",
            $"messages that may wait for one peer; further ones are dropped ({Defaults.PeerQueueMessages})",
            (o, text) => o with { PeerQueueMessages = AtLeast(1, text) }),
        new("--pre-vote", "on|off", "run a pre-vote before incrementing the term (on)",
            Protocol((r, text) => r with { PreVote = OnOff(text) })),
        new("--check-quorum", "on|off", "a leader without a quorum steps down (on)", Protocol((r, text) => r with { CheckQuorum = OnOff(text) })),
        new("--no-op-on-election", "on|off", "a new leader appends an empty entry (on)", Protocol((r, text) => r with { NoOpOnElection = OnOff(text) })),
        new("--read-mode", "MODE", "read-index, or lease, which relies on clocks with similar rates (read-index)", Protocol((r, text) => r with { ReadMode = ReadMode(text) })),
        new("--clock-drift-percent", "N", $"how much clock rates may differ with leases ({Defaults.Raft.ClockDriftPercent})", Protocol((r, text) => r with { ClockDriftPercent = Number(text) })),
        new("--follower-reads", "followers serve reads after asking the leader for an index", o => o with { Raft = o.Raft with { FollowerReads = true } }),

        new("--snapshot-threshold", "N", $"applied entries between snapshots; 0 for never ({Defaults.Raft.SnapshotThreshold})", Protocol((r, text) => r with { SnapshotThreshold = Number(text) })),
        new("--snapshot-threshold-bytes", "BYTES", $"applied bytes between snapshots, if reached earlier ({Defaults.Raft.SnapshotThresholdBytes})", Protocol((r, text) => r with { SnapshotThresholdBytes = BigNumber(text) })),
        new("--entries-kept", "N", $"entries that stay in the log although a snapshot covers them ({Defaults.Raft.EntriesKept})",
            Protocol((r, text) => r with { EntriesKept = Number(text) })),
        new("--snapshot-chunk-bytes", "BYTES", $"size of a snapshot chunk sent to a follower ({Defaults.Raft.SnapshotChunkBytes})",
            Protocol((r, text) => r with { SnapshotChunkBytes = Number(text) })),
        new("--segment-bytes", "BYTES", $"size of a log file ({Defaults.SegmentBytes})", (o, text) => o with { SegmentBytes = Between(4096, 1024 * 1024 * 1024, text) }),
        new("--flush-interval-ms", "MS",
            "fsync at this interval, so a power cut loses acknowledged entries; 0 fsyncs before acknowledging (0)",
            (o, text) => o with { FlushIntervalMs = Number(text) }),
        new("--session-ttl-ms", "MS", $"client sessions expire after this idle time, in log time ({Defaults.SessionTtlMs})", (o, text) => o with { SessionTtlMs = AtLeast(1, text) }),

        new("--trace", "FILE", "write a trace of the protocol, one event per line", (o, text) => o with { TraceFile = text }),
        new("--fsync-delay-ms", "MS", "for tests: extra time per fsync (0)", (o, text) => o with { FsyncDelayMs = Number(text) }),
        new("--apply-delay-ms", "MS", "for tests: extra time per batch that applies entries (0)", (o, text) => o with { ApplyDelayMs = Number(text) }),
        new("--parent-watch", "stop when the parent process dies or standard input closes, and ignore signals", o => o with { ParentWatch = true }),
    ];

    private static Func<NodeOptions, string, NodeOptions> OfPorts(Func<NodePorts, string, NodePorts> take) =>
        (options, text) => options with { Ports = take(options.Ports, text) };

    private static Func<NodeOptions, string, NodeOptions> Protocol(Func<RaftConfig, string, RaftConfig> take) =>
        (options, text) => options with { Raft = take(options.Raft, text) };

    private static RaftConfig ElectionTimeout(RaftConfig raft, string text)
    {
        var (min, max) = Range(text);
        return raft with { ElectionTimeoutMinMs = min, ElectionTimeoutMaxMs = max };
    }

    private static NodeOptions Peer(NodeOptions options, string text)
    {
        var (id, address) = Pair(text);
        return options with { Peers = options.Peers.SetItem(id, HostAndPort(address)) };
    }

    private static NodeOptions Client(NodeOptions options, string text)
    {
        var (id, url) = Pair(text);
        return options with { Clients = options.Clients.SetItem(id, Url(url)) };
    }
}

/// <summary>One row of the option table.</summary>
/// <param name="Name">E.g. <c>--id</c>.</param>
/// <param name="Value">Placeholder of the value, in capitals; null for a switch.</param>
/// <param name="Help">Description on one line, with the default in parentheses.</param>
/// <param name="Take">Stores the value in the options. A switch gets an empty text.</param>
internal sealed record NodeOption(string Name, string? Value, string Help, Func<NodeOptions, string, NodeOptions> Take)
{
    /// <summary>An option without a value.</summary>
    public NodeOption(string name, string help, Func<NodeOptions, NodeOptions> take)
        : this(name, null, help, (options, _) => take(options))
    {
    }
}
