namespace RaftTorture.Systems.ZooKeeper;

/// <summary>Apache ZooKeeper 3.8 as packaged by Debian. It replicates with the ZAB protocol.</summary>
/// <remarks>A server answers reads from its own state, which may be stale. Reads are linearizable only after a write of the same session.</remarks>
/// <param name="program">The jar, or the folder of an unpacked release.</param>
internal sealed partial class ZooKeeperSystem(SystemContext setting, string program) : ISystem
{
    private const int ClientPort = 2181;
    private const string Jars = "/usr/share/java";

    /// <summary>Arguments: data directory, server number, configuration, class path, and JVM arguments.</summary>
    private const string Script =
        """
        data=$1 jars=$4
        mkdir -p "$data/zookeeper"; printf '%s\n' "$2" > "$data/zookeeper/myid"; printf '%s' "$3" > "$data/zoo.cfg"; shift 4
        exec java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "$@" -cp "$jars" \
          org.apache.zookeeper.server.quorum.QuorumPeerMain "$data/zoo.cfg"
        """;

    private static readonly TimeSpan QueryTimeout = TimeSpan.FromMilliseconds(300);

    private static readonly SystemOption Reads = new("reads", "sync", "local");

    public static BuiltInSystem Kind { get; } =
        new("zookeeper", $"{Jars}/zookeeper.jar", "apt-get install zookeeper", (setting, program) => new ZooKeeperSystem(setting, program))
        {
            Options = [Reads],
            Checks = plan => new() { AllowsStaleReads = Reads.In(plan) == "local" },
            VersionCommand = program => ["java", "-cp", ClassPathOf(program), "org.apache.zookeeper.version.VersionInfoMain"],
        };

    public string Name => "zookeeper";

    public int PeerPort => 2888;

    public ImmutableArray<int> ServedPorts => [ClientPort];

    /// <remarks>Among equal logs the highest server number wins the election, so a replica cannot be checked by making it the
    /// leader.</remarks>
    public bool HasLocalReads => true;

    /// <summary>Debian keeps JVM settings below <c>/etc</c>.</summary>
    public SystemImage Image =>
        new() { Needs = ["java", "mkdir", "/usr/lib/jvm", Jars, program, .. Directory.GetDirectories("/etc", "java*")] };

    public NodeLaunch LaunchOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all, bool joins = false) => new(
        ["sh"],
        [
            "-c", Script, "sh", endpoint.DataDirectory, $"{NumberOf(endpoint, all)}", ConfigurationOf(endpoint, all), ClassPathOf(program),
            .. setting.Plan.NodeArguments,
        ]);

    /// <remarks>A server answers <c>imok</c> without a quorum too.</remarks>
    public async Task<bool> IsReadyAsync(NodeEndpoint endpoint, CancellationToken cancellation) => await AskAsync(endpoint, "ruok", cancellation) == "imok";

    /// <remarks>A transaction id consists of the leader's epoch and a counter, 32 bits each.</remarks>
    public async Task<NodeStatus?> ObserveAsync(NodeEndpoint endpoint, CancellationToken cancellation)
    {
        var answer = await AskAsync(endpoint, "srvr", cancellation);
        if (answer is null || Mode().Match(answer) is not { Success: true } mode || Transaction().Match(answer) is not { Success: true } transaction)
            return null;
        var last = long.Parse(transaction.Groups[1].ValueSpan, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        return new NodeStatus(endpoint.Node, last >> 32, mode.Groups[1].Value is "leader" or "standalone", last, last);
    }

    public IClient OpenClient(ProcessId process, string node, IReadOnlyList<NodeEndpoint> all) =>
        new ZooKeeperClient(all.Single(endpoint => endpoint.Node == node).ReachOf(ClientPort), Reads.In(setting.Plan) == "sync");

    public IClient OpenLocalClient(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all) =>
        new ZooKeeperClient(endpoint.ReachOf(ClientPort), isCurrent: false);

    private static string ClassPathOf(string program) =>
        Directory.Exists(program) ? $"{program}/lib/*" : $"{program}:{Jars}/slf4j-simple.jar";

    private static string ConfigurationOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all) =>
        $"""
        tickTime=500
        initLimit=10
        syncLimit=5
        dataDir={endpoint.DataDirectory}/zookeeper
        clientPort={ClientPort}
        clientPortAddress={endpoint.Address}
        maxClientCnxns=0
        admin.enableServer=false
        4lw.commands.whitelist=*
        {string.Join('\n', all.Select(member => $"server.{NumberOf(member, all)}={member.Address}:2888:3888"))}

        """;

    private static int NumberOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all) => all.Index().Single(member => member.Item.Node == endpoint.Node).Index + 1;

    /// <summary>Sends a four-letter command.</summary>
    /// <returns>Null if no answer arrives in time.</returns>
    private static Task<string?> AskAsync(NodeEndpoint endpoint, string word, CancellationToken cancellation) =>
        NoAnswerErrors.AskWithinAsync(QueryTimeout, async soon =>
        {
            await using var stream = await NodeConnector.OpenAsync(endpoint.ReachOf(ClientPort), soon);
            await stream.WriteAsync(Encoding.ASCII.GetBytes(word), soon);
            using var answer = new StreamReader(stream);
            return await answer.ReadToEndAsync(soon);
        }, cancellation);

    [GeneratedRegex("^Mode: (\\w+)", RegexOptions.Multiline)]
    private static partial Regex Mode();

    [GeneratedRegex("^Zxid: 0x([0-9a-f]+)", RegexOptions.Multiline)]
    private static partial Regex Transaction();
}
