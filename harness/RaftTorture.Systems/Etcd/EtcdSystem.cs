using System.Collections.Concurrent;
using System.Text.Json.Nodes;

namespace RaftTorture.Systems.Etcd;

/// <summary>etcd 3.4 or later, as installed from a package. Uses the JSON gateway of its v3 API.</summary>
/// <remarks>Serializable reads are stale by design: a node answers from its applied state, however long it has been cut off.</remarks>
internal sealed class EtcdSystem(SystemContext setting, string program) : IOperatedSystem, IDisposable
{
    internal const int ClientPort = 2379;

    private const string Serializable = "serializable", RaftVariable = "\"raft.status\": ";

    private static readonly SystemOption Reads = new("reads", "linearizable", Serializable);

    /// <summary>The lease of a lock, in seconds. The default outlasts a run, and the other value is etcd's minimum.</summary>
    private static readonly SystemOption Lease = new("lease", "86400", "2");

    private readonly NodeQuestions _questions = new();

    /// <summary>For each node, its defragmentation count before the most recent request to defragment.</summary>
    private readonly ConcurrentDictionary<string, string> _defragmentations = new();

    /// <summary>Administrative requests must be committed before etcd answers.</summary>
    private readonly NodeQuestions _requests = new(TimeSpan.FromSeconds(2));

    public static BuiltInSystem Kind { get; } =
        new("etcd", "etcd", "apt-get install etcd-server", (setting, program) => new EtcdSystem(setting, program))
        {
            Options = [Reads, Lease],
            Checks = plan => new() { AllowsStaleReads = Reads.In(plan) == Serializable },
            SnapshotAdvice = EtcdCatchUpFlag.AdviceFor,
        };

    public string Name => "etcd";

    public int PeerPort => 2380;

    public ImmutableArray<int> ServedPorts => [ClientPort, PeerPort];

    public ImmutableArray<string> Operations =>
    [
        Functions.Read, Functions.Write, Functions.Cas, Functions.Txn, Functions.Acquire, Functions.Release,
        Functions.Put, Functions.Delete, Functions.Watch, OptionalOperations.Delete, OptionalOperations.Create,
    ];

    public ImmutableArray<CustomFault> Faults => [new("defragment", DefragmentAsync, WasDefragmentedAsync)];

    public bool TellsClock => true;

    public bool HasLocalReads => true;

    public bool HasOperator => true;

    /// <summary>
    /// etcd rejects membership changes for 5 s after it loses contact with a member, and a new member retries its announcement after 7 s.
    /// The timeout covers both.
    /// </summary>
    public MembershipBehavior Members { get; } = new(IsForGood: true, TimeSpan.FromSeconds(10)) { JoinsWithExactMembers = true };

    /// <summary>Its log and snapshots have checksums. Its key-value store has none, so it could not detect damage there.</summary>
    public ImmutableArray<string> DataFiles => ["etcd/member/wal/*.wal", "etcd/member/snap/*.snap"];

    public NodeLaunch LaunchOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all, bool joins = false) => new(
        [program],
        [
            "--name", endpoint.Node,
            "--data-dir", $"{endpoint.DataDirectory}/etcd",
            "--listen-peer-urls", PeerUrl(endpoint),
            "--initial-advertise-peer-urls", PeerUrl(endpoint),
            "--listen-client-urls", ClientUrl(endpoint),
            "--advertise-client-urls", ClientUrl(endpoint),
            "--initial-cluster", string.Join(',', all.Select(member => $"{member.Node}={PeerUrl(member)}")),
            "--initial-cluster-state", joins ? "existing" : "new",
            "--logger", "zap",
            "--log-outputs", "stderr",
            .. setting.Plan.SnapshotThreshold > 0 ? ["--snapshot-count", $"{setting.Plan.SnapshotThreshold}"] : Array.Empty<string>(),
            .. EtcdCatchUpFlag.Arguments(program, setting.Plan.SnapshotThreshold, setting.Plan.NodeArguments),
            .. setting.Plan.NodeArguments,
        ]);

    /// <remarks>The peer port answers as soon as the log is read. The client port answers only after contact to a quorum.</remarks>
    public async Task<bool> IsReadyAsync(NodeEndpoint endpoint, CancellationToken cancellation) =>
        await _questions.GetAsync(endpoint, PeerPort, "/version", cancellation) is { Status: 200 };

    public async Task<NodeStatus?> ObserveAsync(NodeEndpoint endpoint, CancellationToken cancellation) =>
        await EtcdStatus.AskAsync(_questions, endpoint, cancellation) is { } status
            ? new NodeStatus(endpoint.Node, status.Term, status.IsLeader, status.Committed, status.Applied)
            : null;

    /// <remarks>
    /// The regular status of etcd 3.4 reports the term of the last applied entry. The debug variables have the Raft library's current term.
    /// </remarks>
    public async Task<NodeStatus?> ObserveAtRestAsync(NodeEndpoint endpoint, CancellationToken cancellation)
    {
        if (await _questions.GetAsync(endpoint, ClientPort, "/debug/vars", cancellation) is not { } answer)
            return null;

        // Each variable has its own line. Most of the page is Go's memory statistics, which are not worth parsing.
        var line = answer.Body.Split('\n').FirstOrDefault(each => each.StartsWith(RaftVariable, StringComparison.Ordinal));
        if (line is null || EtcdAnswer.Parse(line[RaftVariable.Length..].TrimEnd(',')) is not { } raft)
            return await ObserveAsync(endpoint, cancellation);
        var receivers = (raft["progress"] as JsonObject ?? []).Where(follower => $"{follower.Value?["state"]}" == "StateSnapshot");
        return new NodeStatus(endpoint.Node, Number("term"), $"{raft["raftState"]}" == "StateLeader", Number("commit"), Number("applied"))
        {
            SnapshotTo = [.. receivers.Select(follower => follower.Key)],
        };

        long Number(string name) => EtcdStatus.NumberOf(raft[name]);
    }

    /// <remarks>Peers use this endpoint to measure clock differences. It has nanosecond resolution and needs no quorum.</remarks>
    public async Task<DateTimeOffset?> ReadClockAsync(NodeEndpoint endpoint, CancellationToken cancellation) =>
        await _questions.GetAsync(endpoint, PeerPort, "/raft/probing", cancellation) is { Status: 200 } answer
        && DateTimeOffset.TryParse($"{EtcdAnswer.Parse(answer.Body)?["Now"]}", CultureInfo.InvariantCulture, out var now)
            ? now
            : null;

    public IClient OpenClient(ProcessId process, string node, IReadOnlyList<NodeEndpoint> all)
    {
        var home = all.Single(endpoint => endpoint.Node == node);
        var gateway = new Uri($"http://{home.ReachOf(ClientPort)}");
        var plain = new EtcdClient(gateway, setting.ValueShape, Reads.In(setting.Plan) == Serializable);
        return setting.Plan.Workload switch
        {
            StreamWorkloads.Watch => new EtcdWatchClient(gateway, plain),
            LockWorkload.Name => new EtcdLockClient(plain, int.Parse(Lease.In(setting.Plan), CultureInfo.InvariantCulture)),
            _ => plain,
        };
    }

    public IClient OpenLocalClient(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all) =>
        new EtcdClient(new Uri($"http://{endpoint.ReachOf(ClientPort)}"), setting.ValueShape, isSerializable: true);

    /// <remarks>
    /// The revision is part of the state, and the Raft index is the position: a node that applied an entry twice has a higher revision at
    /// the same index. <c>HashKV</c> covers the revisions since the last compaction, so the compaction point is part of the position too.
    /// The gateway of etcd 3.4 lacks <c>HashKV</c>.
    /// </remarks>
    public async Task<StateDigest?> ReadDigestAsync(NodeEndpoint endpoint, CancellationToken cancellation)
    {
        var before = await EtcdStatus.AskAsync(_requests, endpoint, cancellation);
        var hashed = await _requests.PostAsync(endpoint, ClientPort, "/v3/maintenance/hashkv", "{}", cancellation);

        // These numbers are not read in one step, so they belong together only if the node applied nothing meanwhile.
        if (before is null || before.Applied != before.Committed || before != await EtcdStatus.AskAsync(_requests, endpoint, cancellation))
            return null;
        var (position, revision) = ($"{before.Applied}", $"revision {before.Revision}");
        return hashed is { Status: 200 } && EtcdAnswer.Parse(hashed.Body) is { } body
            ? new StateDigest(endpoint.Node, $"{position} (compacted to {body["compact_revision"]})", $"{revision}, hash {body["hash"]}")
            : new StateDigest(endpoint.Node, position, revision);
    }

    public INodeApi ApiOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all) => new EtcdNodeApi(_questions, endpoint, all);

    public IAdminApi AdminOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all) => new EtcdAdminApi(_questions, _requests, endpoint, all);

    public void Dispose()
    {
        _questions.Dispose();
        _requests.Dispose();
    }

    /// <remarks>The answer is not needed: the node's metrics show whether it has rewritten its database.</remarks>
    private async Task DefragmentAsync(FaultedNode node, CancellationToken cancellationToken)
    {
        _defragmentations[node.Endpoint.Node] = await CountDefragmentationsAsync(node, cancellationToken)
            ?? throw new ClusterException("it does not report its metrics");
        await _requests.PostAsync(node.Endpoint, ClientPort, "/v3/maintenance/defragment", "{}", cancellationToken);
    }

    private async Task<bool> WasDefragmentedAsync(FaultedNode node, CancellationToken cancellationToken) =>
        await CountDefragmentationsAsync(node, cancellationToken) is { } count && count != _defragmentations[node.Endpoint.Node];

    private async Task<string?> CountDefragmentationsAsync(FaultedNode node, CancellationToken cancellationToken) =>
        (await _requests.GetAsync(node.Endpoint, ClientPort, "/metrics", cancellationToken))?.Body.Split('\n')
            .FirstOrDefault(line => line.StartsWith("etcd_disk_backend_defrag_duration_seconds_count", StringComparison.Ordinal));

    /// <summary>Identifies a member, whatever its name.</summary>
    internal static string PeerUrl(NodeEndpoint endpoint) => $"http://{endpoint.Address}:2380";

    private static string ClientUrl(NodeEndpoint endpoint) => $"http://{endpoint.Address}:{ClientPort}";
}
