using RaftTorture.Client;
using RaftTorture.Running.Lockstep;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Triggers;

namespace RaftTorture.Systems.Reference;

/// <summary>The reference node, in any world.</summary>
internal sealed class ReferenceSystem(ReferenceSystemOptions options) : IOperatedSystem, IDisposable
{
    private const string TokenVariable = "RAFTTORTURE_ADMIN_TOKEN";

    private static readonly ImmutableSortedDictionary<string, string> NoVariables = ImmutableSortedDictionary<string, string>.Empty;

    private const int ClientPort = 7000;
    private const int AdminPort = 7002;

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        UseProxy = false,
        ConnectTimeout = TimeSpan.FromSeconds(1),
        ConnectCallback = MemoryConnection.ConnectAsync,
    });

    private int _clients;

    /// <summary>The reference system with a given program, whose optional features are already known.</summary>
    public static SystemFactory KindOf(ImmutableArray<string> program, NodeAbilities abilities, bool isTokenInEnvironment = false) =>
        new(Plan.ReferenceSystem, setting => new ReferenceSystem(new ReferenceSystemOptions
        {
            Program = program,
            Abilities = abilities,
            ClusterId = setting.RunId,
            Token = setting.RunDirectory is { } directory ? new AdminToken(Path.Combine(directory, "admin-token")) : null,
            IsTokenInEnvironment = isTokenInEnvironment,
            SnapshotThreshold = setting.Plan.SnapshotThreshold,
            HasShortQueues = NemesisCatalog.Kinds(setting.Plan).Contains(FaultKind.Kill),
            ExtraArguments = setting.Plan.NodeArguments,
            ValueShape = setting.ValueShape,
            Seed = setting.Plan.Seed,
        }));

    public string Name => Plan.ReferenceSystem;

    public ImmutableArray<int> ServedPorts { get; } = [ClientPort, AdminPort];

    public ImmutableArray<string> Operations => [.. Functions.All, OptionalOperations.Delete, OptionalOperations.Create];

    public int PeerPort => 7001;

    public bool TellsClock => true;

    public bool CanShareAddress => true;

    public bool Shows(Condition condition) => true;

    public bool HasOperator => options.Abilities.HasAdminPort;

    public NodeLaunch LaunchOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all, bool joins = false) => new(
        options.Program,
        [
            .. Basic(endpoint, all),
            .. joins ? ["--join"] : Array.Empty<string>(),
            .. Admin(endpoint),
            .. options.Abilities.SnapshotArguments(options.SnapshotThreshold, options.ExtraArguments),
            .. options.HasShortQueues ? options.Abilities.ShortQueueArguments(options.ExtraArguments) : [],
            .. options.ExtraArguments.Select(argument => NodeArgument.For(argument, endpoint.DataDirectory)),
        ])
    {
        Environment = HasOperator && options is { IsTokenInEnvironment: true, Token: { } token } ? NoVariables.Add(TokenVariable, token.Text) : NoVariables,
    };

    /// <remarks>A node is healthy once it has read its log, even without a quorum. So faults elsewhere do not delay its start.</remarks>
    public Task<bool> IsReadyAsync(NodeEndpoint endpoint, CancellationToken cancellation) => ApiOf(endpoint).IsHealthyAsync(cancellation);

    public async Task<NodeStatus?> ObserveAsync(NodeEndpoint endpoint, CancellationToken cancellation) =>
        await ApiOf(endpoint).StatusAsync(cancellation) is { } status
            ? new NodeStatus(status.Id, status.Term, status.Role == "leader", status.Commit, status.Applied)
            {
                SnapshotTo = [.. status.SnapshotTo],
                SnapshotIndex = status.Snapshot,
            }
            : null;

    public async Task<StateDigest?> ReadDigestAsync(NodeEndpoint endpoint, CancellationToken cancellation) =>
        await ApiOf(endpoint).StatusAsync(cancellation) is { StateHash.Length: > 0 } status
            ? new StateDigest(endpoint.Node, $"{status.Applied}", status.StateHash)
            : null;

    /// <remarks>Null for older versions, which do not report it.</remarks>
    public async Task<DateTimeOffset?> ReadClockAsync(NodeEndpoint endpoint, CancellationToken cancellation) =>
        await ApiOf(endpoint).StatusAsync(cancellation) is { ClockMs: > 0 } status ? DateTimeOffset.FromUnixTimeMilliseconds(status.ClockMs) : null;

    /// <inheritdoc cref="ReadClockAsync"/>
    public async Task<TimeSpan?> ReadMonotonicAsync(NodeEndpoint endpoint, CancellationToken cancellation) =>
        await ApiOf(endpoint).StatusAsync(cancellation) is { MonotonicMs: > 0 } status ? TimeSpan.FromMilliseconds(status.MonotonicMs) : null;

    public IClient OpenClient(ProcessId process, string node, IReadOnlyList<NodeEndpoint> all)
    {
        var addresses = all.ToDictionary(endpoint => endpoint.Node, ClientAddress);
        var number = Interlocked.Increment(ref _clients);
        var client = new KvClient(_http, addresses, node, (ulong)(options.Seed + number));
        return options.ValueShape switch
        {
            ValueShape.Lock => new LockClient(client),
            ValueShape.Bank => new BankClient(client),
            var shape => new ReferenceClient(client, shape, retriesWrites: process.Number % 2 == 0),
        };
    }

    public IClient OpenDirectClient(ProcessId process, string node, IReadOnlyList<NodeEndpoint> all)
    {
        var options = new KvClientOptions { AttemptTimeout = Timeout.InfiniteTimeSpan };
        return new DirectClient(new KvClient(_http, all.ToDictionary(endpoint => endpoint.Node, ClientAddress), node, 0, options), node);
    }

    public INodeApi ApiOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all) => ApiOf(endpoint);
    public IAdminApi AdminOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all) => new AdminApi(_http, new Uri($"http://{endpoint.ReachOf(AdminPort)}"), options.Token?.Text ?? "");

    public void Dispose()
    {
        _http.Dispose();
        options.Token?.Dispose();
    }

    private NodeApi ApiOf(NodeEndpoint endpoint) => new(_http, ClientAddress(endpoint));

    private IEnumerable<string> Basic(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all) =>
    [
        "--id", endpoint.Node,
        "--data", endpoint.DataDirectory,
        "--client-port", $"{endpoint.ListenPortOf(ClientPort)}",
        "--peer-port", $"{endpoint.ListenPortOf(PeerPort)}",
        .. Network(endpoint),
        .. all.Where(peer => peer.Node != endpoint.Node).SelectMany(peer => Pair("--peer", peer, endpoint.PeerAddressOf(peer, PeerPort))),
        .. all.SelectMany(member => Pair("--client", member, ClientAddress(member).GetLeftPart(UriPartial.Authority))),
        "--cluster-id", options.ClusterId,
    ];

    /// <remarks>
    /// Nodes with an address of their own need not watch their parent process: their namespace or container ends with the harness, and they handle SIGTERM.
    /// </remarks>
    private string[] Network(NodeEndpoint endpoint) =>
        endpoint.Shared is null ? ["--bind", $"{endpoint.Address}", "--advertise", $"{endpoint.Address}:{PeerPort}"] : ["--parent-watch"];

    private string[] Admin(NodeEndpoint endpoint) => HasOperator
        ? [NodeAbilities.AdminPort, $"{endpoint.ListenPortOf(AdminPort)}", .. endpoint.Shared is null ? ["--admin-bind", $"{endpoint.Address}"] : Array.Empty<string>(), .. Token()]
        : [];

    private string[] Token() => options.IsTokenInEnvironment ? [NodeAbilities.AdminTokenEnv, TokenVariable] : [NodeAbilities.AdminTokenFile, options.Token!.Path];

    private static string[] Pair(string option, NodeEndpoint endpoint, string address) => [option, $"{endpoint.Node}={address}"];

    private static Uri ClientAddress(NodeEndpoint endpoint) => new($"http://{endpoint.ReachOf(ClientPort)}");
}

/// <summary>How to start nodes of the reference system and connect to them, in any world.</summary>
internal sealed record ReferenceSystemOptions
{
    /// <summary>The program, with arguments that precede the node's own. Empty for the entry point of an image.</summary>
    public ImmutableArray<string> Program { get; init; } = [];

    /// <summary>The optional features of that program. See <see cref="NodeAbilities.AskAsync"/>.</summary>
    public NodeAbilities Abilities { get; init; } = NodeAbilities.None;

    /// <summary>The cluster id. Nodes refuse peers with another one.</summary>
    public required string ClusterId { get; init; }

    /// <summary>The secret for administrative requests; null if nodes have no administrative port. The system disposes it.</summary>
    public AdminToken? Token { get; init; }

    /// <summary>Whether nodes get the token as an environment variable, because they cannot see its file.</summary>
    public bool IsTokenInEnvironment { get; init; }

    /// <summary>The number of entries after which a node snapshots and compacts its log, 0 for never. Null uses the node's default.</summary>
    public int? SnapshotThreshold { get; init; }

    /// <summary>Whether send queues are short enough to fill while a killed peer is down.</summary>
    public bool HasShortQueues { get; init; }

    /// <summary>Additional arguments for every node.</summary>
    public ImmutableArray<string> ExtraArguments { get; init; } = [];

    /// <summary>What the workload stores in a key.</summary>
    public ValueShape ValueShape { get; init; } = ValueShape.Scalar;

    /// <summary>Seed for the jitter of client retries.</summary>
    public long Seed { get; init; }
}
