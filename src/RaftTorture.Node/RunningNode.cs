using System.Diagnostics;
using System.Net.Sockets;
using RaftTorture.Node.Http;
using RaftTorture.Node.Options;
using RaftTorture.Node.Peers;
using RaftTorture.Node.Security;
using RaftTorture.Node.Storage;
using RaftTorture.Node.Tracing;
using RaftTorture.Replica.Storage;
using RaftTorture.Replica.Tracing;

namespace RaftTorture.Node;

/// <summary>Connects the parts of a node: storage and replica, the event loop, and the ports.</summary>
internal sealed class RunningNode : IAsyncDisposable
{
    private const int InboxMessages = 65_536;
    private const int InboxRequests = 16_384;

    /// <summary>Errors that peers or unidentified connections cause are logged at most once per window.</summary>
    private static readonly TimeSpan LogWindow = TimeSpan.FromSeconds(10);

    private readonly NodeOptions _options;
    private readonly RateLimitedLog _listenerLog = new(NodeLog.Write, LogWindow);
    private readonly RateLimitedLog _peersLog = new(NodeLog.Write, LogWindow);
    private readonly FileDisk _disk;
    private readonly PeriodicFlushDisk? _periodicFlushDisk;
    private readonly ReplicaStorage _storage;
    private readonly TraceFile? _trace;
    private readonly PeerLinks _links;
    private readonly NodeOutbox _outbox;
    private readonly EventLoop _loop;
    private readonly int _peerPort;
    private readonly PeerListener _peers;
    private readonly HttpServer _clients;
    private readonly HttpServer? _operators;

    /// <exception cref="IOException">A file cannot be opened.</exception>
    /// <exception cref="CorruptLogException">The log is damaged in a way that a crash cannot cause.</exception>
    public RunningNode(NodeOptions options, NodeHooks hooks)
    {
        _options = options;
        var tls = options.Tls is { } files ? new ClusterTls(files) : null;
        if (tls?.OwnFault(options.Id.ToString()) is { } fault)
            NodeLog.Write($"warning: other nodes will reject this node's certificate: {fault}");
        var token = TokenOf(options.Ports);
        _disk = new FileDisk(options.DataDirectory);
        var flushLatency = new Histogram();
        IDisk disk = Timed(WithFlushDelay(options, hooks.Replica.WrapDisk(_disk)), flushLatency);
        _periodicFlushDisk = options.FlushIntervalMs > 0 ? WithAsyncFlush(options, disk) : null;
        _storage = Recover(options, _periodicFlushDisk ?? disk);
        _trace = options.TraceFile is { } file ? TraceFile.Open(file) : null;

        var listener = ListenToPeers(options.Ports);
        _peerPort = ((IPEndPoint)listener.LocalEndpoint).Port;

        var inbox = new Inbox(InboxMessages, InboxRequests);
        var transport = new PeerTransport(tls, _peersLog);
        var greeting = new Greeting(options.Id, _storage.Incarnation, (options.Ports with { PeerPort = _peerPort }).Reachable, options.ClusterId);
        var handshake = GreetingCodec.Write(greeting);
        _links = new PeerLinks(
            options.Id,
            options.Peers,
            (peer, address) => new PeerLink(peer, address, handshake, transport, options.PeerQueueMessages) { Rules = hooks.Peers },
            _peersLog);
        _outbox = new NodeOutbox(options.Id, _links, _peersLog, _trace);
        var replica = new RaftReplica(options.ConfigOf((ulong)Random.Shared.NextInt64()), hooks.Replica.Rules, _storage, _outbox, ReplicaOptions(options, hooks));
        _loop = new EventLoop(replica, inbox, options.ApplyDelayMs, _trace, new LeaderlessReport(options.Id, NodeLog.Write));

        var receiver = new PeerReceiver(greeting, transport, inbox, OnGreeting, _listenerLog);
        _peers = new PeerListener(listener, receiver, _listenerLog, hooks.Peers);
        var kv = new KvEndpoint(inbox, _outbox, options.Clients, options.SessionTtlMs);
        var observers = new ObserverEndpoints(options.Id, _storage.Incarnation, _loop, _outbox, kv, flushLatency);
        _clients = ClientHttpServer.Open(options.Ports, tls, kv, observers);
        _operators = token is null ? null : AdminHttpServer.Open(options.Ports, tls, token, new AdminEndpoints(inbox, _outbox, _loop));
    }

    /// <summary>Runs until the node is stopped. Throws the exception of the first part that fails.</summary>
    public async Task RunAsync()
    {
        _peers.Start();
        await ListenAsync("client-port", _options.Ports.ClientPort, _clients.StartAsync);
        if (_operators is not null)
            await ListenAsync("admin-port", _options.Ports.AdminPort, _operators.StartAsync);
        _loop.Start();
        NodeLog.Write($"{_options.Id} serves clients on port {_clients.Port} and peers on port {_peerPort}{(_operators is null ? "" : $", operators on port {_operators.Port}")}");
        // A broken link stops the node, which would otherwise only seem to work.
        var first = await Task.WhenAny(_loop.Ended, _links.Broken);
        _loop.Stop();
        await Task.WhenAll(first, _loop.Ended);
    }

    public void Stop() => _loop.Stop();

    public async ValueTask DisposeAsync()
    {
        _outbox.AnswerAll(new ClientAnswer.Unknown("the node is stopping"));
        if (_operators is not null)
            await _operators.DisposeAsync();
        await _clients.DisposeAsync();
        await _peers.DisposeAsync();
        await _links.DisposeAsync();
        _trace?.Dispose();
        _storage.Dispose();
        _periodicFlushDisk?.Dispose();
        _disk.Dispose();
        _listenerLog.Dispose();
        _peersLog.Dispose();
    }

    private static FlushOverrideDisk Timed(IDisk disk, Histogram latency) => new(disk, file =>
    {
        var start = Stopwatch.GetTimestamp();
        file.Flush();
        latency.Observe(Stopwatch.GetElapsedTime(start));
    });

    private static IDisk WithFlushDelay(NodeOptions options, IDisk disk) => options.FsyncDelayMs > 0
        ? new FlushOverrideDisk(disk, file =>
        {
            Thread.Sleep(options.FsyncDelayMs);
            file.Flush();
        })
        : disk;

    private static PeriodicFlushDisk WithAsyncFlush(NodeOptions options, IDisk disk)
    {
        NodeLog.Write(
            $"warning: the log is fsynced only every {options.FlushIntervalMs} ms: "
            + "a power cut loses votes and entries that were acknowledged (--flush-interval-ms)");
        return new PeriodicFlushDisk(disk, options.FlushIntervalMs);
    }

    private static ReplicaStorage Recover(NodeOptions options, IDisk disk)
    {
        var storage = ReplicaStorage.Open(
            disk,
            Configuration.Of(options.Founders),
            (ulong)Random.Shared.NextInt64(),
            new StorageOptions { SegmentBytes = options.SegmentBytes });
        var recovered = storage.Recovered;
        NodeLog.Write(
            $"{options.Id} recovered term {recovered.HardState.Term}, a snapshot up to {recovered.Snapshot.LastIndex} and {recovered.Entries.Length} entries; "
            + $"torn tail of {storage.TornTailBytes} bytes cut");
        if (storage.WasMarkUnsound)
        {
            NodeLog.Write(
                $"warning: the file 'durable' in {options.DataDirectory}, which records how far the log was fsynced, "
                + "is missing or damaged. That is normal after a power cut or an upgrade. "
                + $"But if files were copied or truncated, {options.Id} may lack entries that it had acknowledged: "
                + "remove it, empty its data directory, start it with --join and add it again");
        }

        return storage;
    }

    private ReplicaOptions ReplicaOptions(NodeOptions options, NodeHooks hooks) => new()
    {
        NowMs = () => hooks.Replica.Clock(hooks.NowMs()),
        Effects = hooks.Replica.Effects,
        Rules = hooks.Replica.ReplicaRules,
        Observers = _trace is null
            ? []
            : [new Tracer(new TraceHeader(options.ClusterId, options.Id, _storage.Incarnation.Value), _trace, NowNs)],
    };

    private static long NowNs() => (long)(Stopwatch.GetTimestamp() * (1e9 / Stopwatch.Frequency));

    private static AdminToken? TokenOf(NodePorts ports)
    {
        if (ports.AdminPort is null)
            return null;
        if (ports.AdminTokenFile is not { } file)
            return AdminToken.ReadVariable(ports.AdminTokenVariable!);
        var token = AdminToken.Read(file);
        if (AdminToken.IsOpenToOthers(file))
            NodeLog.Write($"warning: others can read the admin token: chmod 600 {file}");
        return token;
    }

    private void OnGreeting(Greeting greeting)
    {
        if (greeting.Address is { } address)
            _links.SetAnnouncedAddress(greeting.From, address);
    }

    /// <summary>Opens the peer port. This comes before the handshake is built, because the handshake contains the port.</summary>
    private static TcpListener ListenToPeers(NodePorts ports)
    {
        var listener = new TcpListener(ports.Bind, ports.PeerPort!.Value);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException e)
        {
            throw InUse("peer-port", ports.PeerPort, e);
        }
    }

    private static async Task ListenAsync(string option, int? port, Func<Task> start)
    {
        try
        {
            await start();
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            throw InUse(option, port, e);
        }
    }

    /// <summary>Creates an error that names the port and the option to change, because the user can fix this.</summary>
    private static IOException InUse(string option, int? port, Exception cause) =>
        new($"{option.Replace('-', ' ')} {port} cannot be opened ({cause.Message}): stop the process that uses it, or choose another with --{option}", cause);
}
