using System.Collections.Immutable;
using System.Diagnostics;
using System.Net;
using RaftTorture.Checking.Histories;
using RaftTorture.Linux.Clocks.Faketime;
using RaftTorture.Linux.Processes;
using RaftTorture.Running.Clusters;
using RaftTorture.Systems;
using RaftTorture.Systems.Reference;
using RaftTorture.TestKit;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.WorldKit;

/// <summary>One fake node on loopback that is also its own starter and system. It is the minimum that an injector needs.</summary>
internal sealed class LoneNode : INode, IStarter, ISystem, IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly HttpClient _http = new();
    private readonly NodeLog _log;
    private readonly int _port = FreePorts.Take();
    private readonly int _peerPort = FreePorts.Take();
    private readonly string _data;
    private readonly FaketimePlace? _faketime;
    private bool _isDisposed;

    /// <param name="data">Its data directory; by default a temporary one.</param>
    /// <param name="faketime">The paths of libfaketime, if it is to be started with that.</param>
    public LoneNode(string? data = null, FaketimePlace? faketime = null)
    {
        _faketime = faketime;
        _data = data ?? _directory.Path;
        _log = new NodeLog(Path.Combine(_directory.Path, "node.log"));
        Endpoint = new NodeEndpoint(Id, IPAddress.Loopback, _data);
        Api = new NodeApi(_http, new Uri($"http://127.0.0.1:{_port}"));
        Admin = new AdminApi(_http, new Uri($"http://127.0.0.1:{_port}"), "");
    }

    public string Id => "n1";

    public NodeEndpoint Endpoint { get; }

    public INodeApi Api { get; }

    public IAdminApi Admin { get; }

    public INodeProcess? Process { get; private set; }

    public bool IsRunning => Process is { IsAlive: true, IsPaused: false };

    /// <summary>Whether signals to it are dropped.</summary>
    public bool IsDeaf { get; set; }

    /// <summary>The options of each start, in order.</summary>
    public List<StartHow> Starts { get; } = [];

    public IReadOnlyDictionary<string, INode> Alone => new Dictionary<string, INode> { [Id] = this };

    public string Name => "fake";

    public int PeerPort => _peerPort;

    public ImmutableArray<int> ServedPorts => [_port];

    public static async Task<LoneNode> StartAsync(string? data = null, FaketimePlace? faketime = null)
    {
        var node = new LoneNode(data, faketime);
        await node.LaunchAsync(node, StartHow.Again, CancellationToken.None);
        await node.BecomeReadyAsync(node, CancellationToken.None);
        return node;
    }

    public Task SendAsync(Signal signal, CancellationToken cancellation)
    {
        if (!IsDeaf && Process is { IsAlive: true } started)
            signal.SendTo(started.Pid);
        return Task.CompletedTask;
    }

    public Task<bool?> IsStoppedAsync(CancellationToken cancellation) =>
        Task.FromResult<bool?>(Process is { } started && ProcStat.Read(started.Pid) is { IsStopped: true });

    public Task LaunchAsync(INode node, StartHow how, CancellationToken cancellation)
    {
        Forget();
        Starts.Add(how);
        string[] arguments = ["--id", Id, "--data", _data, "--client-port", $"{_port}", "--peer-port", $"{_peerPort}"];
        Process = new LoneProcess(new NodeProcess(
            System.Diagnostics.Process.Start(NodeBinary.ToStart(FakeNode.Binary, arguments).With(_faketime))!, _log, _data), _data);
        return Task.CompletedTask;
    }

    public async Task<TimeSpan> BecomeReadyAsync(INode node, CancellationToken cancellation)
    {
        var start = Stopwatch.GetTimestamp();
        while (!await Api.IsHealthyAsync(cancellation))
        {
            if (Process is not { IsAlive: true } || Stopwatch.GetElapsedTime(start) > Hang.Limit)
                throw new ClusterException($"{Id} is not ready: {_log.Tail}");
            await Task.Delay(10, cancellation);
        }

        Process!.HasServed = true;
        return Stopwatch.GetElapsedTime(start);
    }

    public bool AnswersWhenReady { get; set; } = true;

    public Task<bool> IsReadyAsync(NodeEndpoint endpoint, CancellationToken cancellation) =>
        AnswersWhenReady ? Api.IsHealthyAsync(cancellation) : NodeConnector.IsListeningAsync($"127.0.0.1:{_port}", cancellation);

    public NodeLaunch LaunchOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all, bool joins = false) => throw new NotSupportedException();

    public Task<NodeStatus?> ObserveAsync(NodeEndpoint endpoint, CancellationToken cancellation) => throw new NotSupportedException();

    public Task<DateTimeOffset?> ReadClockAsync(NodeEndpoint endpoint, CancellationToken cancellation) => throw new NotSupportedException();

    public IClient OpenClient(ProcessId process, string node, IReadOnlyList<NodeEndpoint> all) => throw new NotSupportedException();

    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
            return;
        _isDisposed = true;
        if (Process is { IsAlive: true } started)
        {
            Signal.Kill.SendTo(started.Pid);
            await started.Ended;
        }

        Forget();
        _http.Dispose();
        _log.Dispose();
        _directory.Dispose();
    }

    private void Forget()
    {
        if (_faketime is not null && Process is { } started)
            Preloaded.Forget(started.Pid);
    }

    private sealed class LoneProcess(NodeProcess process, string data) : INodeProcess
    {
        public int Pid => process.Pid;

        public bool IsAlive => process.IsAlive;

        public Task<int> Ended => process.Ended;

        public bool HasServed { get; set; }

        public bool IsEndExpected { get; set; }

        public bool IsPaused { get; set; }

        public string NetworkNamespace => $"/proc/{Pid}/ns/net";

        public string DataPath => data;
    }
}
