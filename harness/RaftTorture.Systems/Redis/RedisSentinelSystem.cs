using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Systems.Redis;

/// <summary>
/// Redis with Sentinel; each node runs both. Replication is asynchronous, and the sentinels elect a new master when the old one does not respond.
/// </summary>
/// <remarks>
/// There is no consensus on writes, so those that a master acknowledges just before a failover are lost. Redis is included as a system in
/// which the harness must find violations.
/// </remarks>
internal sealed class RedisSentinelSystem(SystemContext setting, string program) : ISystem
{
    private const int ServerPort = 6379, SentinelPort = 26379;

    /// <summary>The name of the master's group in Sentinel.</summary>
    private const string Group = "rt";

    /// <summary>
    /// Starts both programs. They rewrite their configuration files when the master changes, so the script creates these only once. Arguments: data directory,
    /// own address, first master, quorum, first replicas, the program, and arguments for the server.
    /// </summary>
    /// <remarks>A sentinel that is not told of the replicas may need 10 s to discover them. Until then it cannot replace the master.</remarks>
    private const string Script =
        """
        data=$1 own=$2 first=$3 quorum=$4 replicas=$5 server=$6; shift 6; cd "$data"
        [ -e redis.conf ] || {
          printf 'bind %s\nport 6379\ndir %s\nreplica-announce-ip %s\n' "$own" "$data" "$own"
          printf 'appendonly yes\nsave ""\nprotected-mode no\nrepl-diskless-sync-delay 0\n'
          [ "$own" = "$first" ] || printf 'replicaof %s 6379\n' "$first"
        } > redis.conf
        [ -e sentinel.conf ] || {
          printf 'bind %s\nport 26379\ndir %s\nprotected-mode no\nsentinel announce-ip %s\n' "$own" "$data" "$own"
          printf 'sentinel monitor rt %s 6379 %s\nsentinel down-after-milliseconds rt 1500\nsentinel failover-timeout rt 3000\n' "$first" "$quorum"
          for replica in $replicas; do printf 'sentinel known-replica rt %s 6379\n' "$replica"; done
        } > sentinel.conf
        setpriv --pdeathsig KILL "$server" sentinel.conf --sentinel &
        exec "$server" redis.conf "$@"
        """;

    private static readonly TimeSpan QueryTimeout = TimeSpan.FromMilliseconds(300);

    private static readonly SystemOption Writes = new("writes", "fast", "wait");

    public static BuiltInSystem Kind { get; } =
        new("redis", "redis-server", "apt-get install redis-server", (setting, program) => new RedisSentinelSystem(setting, program))
        {
            Options = [Writes],

            // The role comes from the server and the epoch from its sentinel, so an old master shows the new epoch until it is demoted.
            Checks = _ => new() { Skipped = [StatusVerdict.OneLeader, StatusVerdict.RisingTerms] },
        };

    public string Name => "redis";

    public int PeerPort => ServerPort;

    public ImmutableArray<int> ServedPorts => [ServerPort, SentinelPort];

    public ImmutableArray<string> Operations => [Functions.Read, Functions.Write, Functions.Cas, Functions.Append, Functions.Add, Functions.Increment];

    public SystemImage Image => new() { Needs = [program, "setpriv"] };

    /// <summary>Nodes start in order, because a sentinel that cannot reach the master at startup would begin a failover.</summary>
    public bool StartsInOrder => true;

    public NodeLaunch LaunchOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all, bool joins = false) => new(
        ["sh"],
        [
            "-c", Script, "sh", endpoint.DataDirectory, $"{endpoint.Address}", $"{all[0].Address}", $"{(all.Count / 2) + 1}", string.Join(' ', all.Skip(1).Select(replica => replica.Address)),
            program, .. setting.Plan.NodeArguments,
        ]);

    public async Task<bool> IsReadyAsync(NodeEndpoint endpoint, CancellationToken cancellation) =>
        await AskAsync(endpoint, ServerPort, cancellation, "PING") is RespReply.Text && await AskAsync(endpoint, SentinelPort, cancellation, "PING") is RespReply.Text;

    /// <remarks>The term is the configuration epoch that the node's sentinel knows. Positions are offsets in the replication stream, in bytes from 1.</remarks>
    public async Task<NodeStatus?> ObserveAsync(NodeEndpoint endpoint, CancellationToken cancellation)
    {
        var group = await AskAsync(endpoint, SentinelPort, cancellation, "SENTINEL", "MASTER", Group) as RespReply.Items;
        return await AskAsync(endpoint, ServerPort, cancellation, "ROLE") switch
        {
            RespReply.Items { Content: [RespReply.Text { Content: "master" }, RespReply.Number at, ..] } => Status(isLeader: true, at),
            RespReply.Items { Content: [RespReply.Text { Content: "slave" }, _, _, _, RespReply.Number at, ..] } => Status(isLeader: false, at),
            _ => null,
        };

        NodeStatus Status(bool isLeader, RespReply.Number at)
        {
            var (epoch, position) = (long.Parse(group?.ValueOf("config-epoch") ?? "0", CultureInfo.InvariantCulture), Math.Max(0, at.Content) + 1);
            return new NodeStatus(endpoint.Node, epoch, isLeader, position, position);
        }
    }

    public IClient OpenClient(ProcessId process, string node, IReadOnlyList<NodeEndpoint> all)
    {
        var home = all.Single(endpoint => endpoint.Node == node);
        return new RedisClient(deadline => MasterAsync(home, all, deadline), setting.ValueShape, Writes.In(setting.Plan) == "wait");
    }

    private static async Task<string> MasterAsync(NodeEndpoint home, IReadOnlyList<NodeEndpoint> all, CancellationToken deadline)
    {
        using var sentinel = await RespConnection.OpenAsync(home.ReachOf(SentinelPort), deadline);
        var reply = await sentinel.AskAsync(deadline, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", Group);
        var address = (reply as RespReply.Items)?.Content is [RespReply.Text host, _] ? host.Content : null;
        return all.FirstOrDefault(endpoint => $"{endpoint.Address}" == address)?.ReachOf(ServerPort)
            ?? throw new IOException($"the sentinel of {home.Node} does not know a master");
    }

    /// <returns>Null if no reply arrives in time.</returns>
    private static Task<RespReply?> AskAsync(NodeEndpoint endpoint, int port, CancellationToken cancellation, params string[] command)
    {
        return NoAnswerErrors.AskWithinAsync(QueryTimeout, ConnectAndAskAsync, cancellation);

        async Task<RespReply> ConnectAndAskAsync(CancellationToken soon)
        {
            using var connection = await RespConnection.OpenAsync(endpoint.ReachOf(port), soon);
            return await connection.AskAsync(soon, command);
        }
    }
}
