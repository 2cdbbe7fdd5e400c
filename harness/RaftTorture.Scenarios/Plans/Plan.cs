using RaftTorture.Checking.Transactions;

namespace RaftTorture.Scenarios.Plans;

/// <summary>Everything that decides a run, written to <c>plan.yaml</c>. The same plan gives the same schedule.</summary>
public sealed record Plan
{
    /// <summary>The name of the included system.</summary>
    public const string ReferenceSystem = "reference";

    /// <summary>
    /// These fields are null unless the plan sets them. <see cref="PlanDefaults"/> then derives them from the other fields.
    /// </summary>
    private string? _name, _world, _workload;
    private ImmutableArray<string>? _nodes, _nemesis;
    private readonly int? _revision;
    private int? _concurrency, _clientsPerNode;
    private double? _timeLimitSeconds;

    /// <summary>The folder under the store, and the title of the report.</summary>
    public string Name { get => _name ?? "reference-register"; init => _name = value; }

    /// <summary>The seed of all random choices.</summary>
    public required long Seed { get; init; }

    /// <summary>Where the cluster runs (<see cref="WorldCatalog.Names"/>).</summary>
    public string World { get => _world ?? WorldCatalog.Local; init => _world = value; }

    /// <summary>The system under test: the name of a built-in one, or the path of a file that describes one.</summary>
    public string System { get; init; } = ReferenceSystem;

    /// <summary>Options of the system, such as <c>reads=serializable</c>.</summary>
    public ImmutableArray<string> SystemOptions { get; init; } = [];

    public ImmutableArray<string> Nodes
    {
        get => _nodes ?? (IsFuzz ? PlanDefaults.Nodes[..3]
            : OperationTest.Find(Operation) is { } test ? PlanDefaults.Nodes[..test.NodeCount]
            : PlanDefaults.Nodes);
        init => _nodes = value;
    }

    /// <summary>In the <c>ssh</c> world, the user on the hosts; null for the one that ssh chooses.</summary>
    public string? Username { get; init; }

    /// <summary>In the <c>ssh</c> world, the path of a private key; null for the keys that ssh chooses.</summary>
    public string? SshPrivateKey { get; init; }

    /// <summary>In the <c>ssh</c> world, the path of a configuration file that ssh reads instead of the user's.</summary>
    public string? SshConfig { get; init; }

    /// <summary>Additional arguments for every node, such as other timeouts.</summary>
    public ImmutableArray<string> NodeArguments { get; init; } = [];

    /// <summary>
    /// The number of entries after which a node writes a snapshot and compacts its log; 0 for never. The default is low, so that a run of a minute
    /// has many snapshots.
    /// </summary>
    public int SnapshotThreshold { get; init; } = 1000;

    /// <summary>
    /// The number of concurrent client processes. Default: eight for each node with the nemesis <c>paced</c> or a scenario, otherwise one.
    /// </summary>
    public int Concurrency
    {
        get => _concurrency ?? ((_clientsPerNode ?? PlanDefaults.ClientsPerNode(this)) * Math.Max(1, Nodes.Length));
        init => (_concurrency, _clientsPerNode) = (value, null);
    }

    /// <summary>The length of the fault phase in seconds, without set-up and tear-down.</summary>
    public double TimeLimitSeconds { get => _timeLimitSeconds ?? PlanDefaults.TimeLimitSeconds(this); init => _timeLimitSeconds = value; }

    /// <summary>Operations a second, as an average over all processes. In the <c>maelstrom</c> world 0 means no load.</summary>
    public double RateHz { get; init; } = 200;

    /// <summary>
    /// What the clients do. Default: <c>mixed</c>. It is <c>register</c> in the <c>maelstrom</c> world, and if the plan changes
    /// <see cref="KeyCount"/> or <see cref="OperationsPerKey"/>, which then apply to all keys.
    /// </summary>
    public string Workload { get => _workload ?? PlanDefaults.Workload(this); init => _workload = value; }

    /// <summary>What the system promises for transactions (<see cref="ConsistencyLevel.Names"/>).</summary>
    public string Consistency { get; init; } = ConsistencyLevel.StrictSerializable.Name;

    /// <summary>What a queue promises besides delivery at least once, such as an order; null for nothing.</summary>
    public ImmutableArray<string>? QueueGuarantees { get; init; }

    /// <summary>The fraction of all operations that must succeed, from 0 to 1.</summary>
    public double Availability { get; init; }

    /// <summary>The percentage of operations that must succeed, or the run proves too little and is unknown; null for 10.</summary>
    public double? MinOk { get; init; }

    /// <summary>
    /// The fault families and sequences to apply; empty for none. Default: <c>paced</c>; but partition, kill and pause if the plan has
    /// another interval, a stable period, targets, triggers, an availability or fewer than three nodes.
    /// </summary>
    public ImmutableArray<string> Nemesis
    {
        get => _nemesis ?? PlanDefaults.Nemesis(this);
        init => _nemesis = value.IsDefault ? null : value;
    }

    /// <summary>
    /// The revision of the paced schedule and of the <c>mixed</c> workload with which it was recorded; null if the plan uses neither.
    /// </summary>
    public int? Revision
    {
        get => _revision ?? (IsPaced || Workload == PlanDefaults.Mixed ? PlanDefaults.LatestRevision : null);
        init => _revision = value;
    }

    /// <summary>The shapes of partitions; empty for all (<see cref="Faults.PartitionFaultGenerator.Shapes"/>).</summary>
    public ImmutableArray<string> PartitionTargets { get; init; } = [];

    /// <summary>
    /// The targets of node faults; empty for all (<see cref="Faults.NodeTargets.Choices"/>). Not every family supports every target: a
    /// pause never hits all nodes, corruption is limited to a minority, and one member is removed at a time.
    /// </summary>
    public ImmutableArray<string> NodeTargets { get; init; } = [];

    /// <summary>The packet faults; empty for all that the world has (<see cref="Faults.PacketFaultGenerator.Behaviors"/>).</summary>
    public ImmutableArray<string> PacketBehaviors { get; init; } = [];

    /// <summary>The clock faults; empty for all (<see cref="Faults.ClockFaultGenerator.Ways"/>).</summary>
    public ImmutableArray<string> ClockFaults { get; init; } = [];

    /// <summary>How clocks are manipulated (<see cref="Faults.ClockMethods.Names"/>).</summary>
    public string ClockMethod { get; init; } = "auto";

    /// <summary>
    /// What a power cut leaves of writes that were not fsynced; empty for all (<see cref="Faults.NodeFaults.PowerTails"/>).
    /// </summary>
    public ImmutableArray<string> PowerTails { get; init; } = [];

    /// <summary>The disk faults; empty for all (<see cref="NodeFaults.DiskTroubles"/>).</summary>
    public ImmutableArray<string> DiskFaults { get; init; } = [];

    /// <summary>The damage to durable data; empty for all (<see cref="Faults.CorruptionFaultGenerator.Damages"/>).</summary>
    public ImmutableArray<string> Corruptions { get; init; } = [];

    /// <summary>What happens at random points; empty for all that the world has (<see cref="Faults.Points.PointFaultGenerator.EffectsIn"/>).</summary>
    public ImmutableArray<string> PointEffects { get; init; } = [];

    /// <summary>The system's own faults that the nemesis <c>custom</c> applies, by name; null for all.</summary>
    public ImmutableArray<string>? CustomFaults { get; init; }

    /// <summary>Whether there is a second version of the node that restarts may switch to.</summary>
    public bool HasOtherVersion { get; init; }

    /// <summary>The mean time between two actions of one fault family, seconds. Each family has its own schedule, as in Jepsen.</summary>
    public double NemesisIntervalSeconds { get; init; } = PlanDefaults.IntervalSeconds;

    /// <summary>How long a group of faults is active before the next one, seconds; 0 for the default of <see cref="Faults.FamilyGroups"/>.</summary>
    public double NemesisStablePeriodSeconds { get; init; }

    /// <summary>
    /// Faults that wait for a condition, such as <c>kill primary when leader-elected</c>; see <see cref="Faults.Triggers.TriggerText"/>.
    /// </summary>
    public ImmutableArray<string> Triggers { get; init; } = [];

    /// <summary>
    /// Explicit faults in the place of a nemesis, one step after the other: <c>partition leader</c>, <c>wait for new leader</c>,
    /// <c>wait 500ms</c>, <c>heal</c>. The fault phase ends after the last step.
    /// </summary>
    public ImmutableArray<string> Scenario { get; init; } = [];

    /// <summary>The operation test that replaces the nemesis, such as <c>upgrade</c>; null for none.</summary>
    public string? Operation { get; init; }

    /// <summary>In the <c>lockstep</c> world, the rules of Raft to test; null for all.</summary>
    public ImmutableArray<string>? Rules { get; init; }

    /// <summary>
    /// In the <c>lockstep</c> world, the number of the only test to run for one rule, from 0; null to run as many as the rules need.
    /// </summary>
    public int? Trial { get; init; }

    /// <summary>With <see cref="Trial"/>, the tests that run first on the same cluster, such as <c>one-vote/0</c>; null for none.</summary>
    public ImmutableArray<string>? AfterRules { get; init; }

    /// <summary>
    /// In the <c>lockstep</c> world, who orders the threads of a node: <c>seeded</c> or <c>kernel</c>. Null leaves the choice to a search,
    /// and is <c>kernel</c> for a single test.
    /// </summary>
    public string? Scheduler { get; init; }

    /// <summary>Whether the nodes' disks have ext4's default mount options, with which a power cut loses less.</summary>
    public bool Ext4Defaults { get; init; }

    /// <summary>Whether the nodes' disks are synced once after the first start, so that no power cut loses its files.</summary>
    public bool WriteBack { get; init; }

    /// <summary>The situations that the paced schedule sets up only after all others; null for none.</summary>
    public ImmutableArray<string>? DeferredSituations { get; init; }

    /// <summary>In the <c>lockstep</c> world, the activities to fuzz, or <c>all</c>; null to test rules instead.</summary>
    public ImmutableArray<string>? Activities { get; init; }

    /// <summary>In the <c>lockstep</c> world, the episodes to run on one cluster, in the place of a search; null for none.</summary>
    public ImmutableArray<string>? Episodes { get; init; }

    /// <summary>The length of the phase with load and without faults before the fault phase, seconds.</summary>
    public double QuietSeconds { get; init; } = 2;

    /// <summary>
    /// The time within which every node must catch up and serve clients after the heal, seconds. Also the longest time without a successful read
    /// during the final reads. Default: that of the target file, or 20. Without either, a stall in lockstep may last for 90.
    /// </summary>
    public double LivenessSeconds { get => GivenLivenessSeconds ?? PlanDefaults.LivenessSeconds; init => GivenLivenessSeconds = value; }

    /// <summary>The time after which an unanswered operation is unknown, milliseconds.</summary>
    public int OperationTimeoutMs { get; init; } = 3000;

    /// <summary>The number of keys in use at the same time.</summary>
    public int KeyCount { get; init; } = PlanDefaults.KeyCount;

    /// <summary>The number of operations on a key before it is retired and replaced by a new one.</summary>
    public int OperationsPerKey { get; init; } = PlanDefaults.OperationsPerKey;

    /// <summary>The most reads and writes in one transaction.</summary>
    public int MaxTransactionLength { get; init; } = 4;

    /// <summary>Whether the history is also checked during the run, which then ends at the first violation.</summary>
    public bool StopAtViolation { get; init; }

    /// <summary>The time limit of all checkers together, seconds.</summary>
    public double CheckSeconds { get; init; } = 60;

    /// <summary>The memory limit of one search, bytes.</summary>
    public long CheckBytes { get; init; } = 2L << 30;

    /// <summary>The latency of links between nodes, milliseconds. In the <c>maelstrom</c> world the mean (<see cref="Latency"/>).</summary>
    public double LatencyMs { get; init; }

    /// <summary>The distribution of that latency (<see cref="Latency.Distributions"/>).</summary>
    public string LatencyDist { get; init; } = Latency.Constant;

    /// <summary>The messages to show during a run in the <c>maelstrom</c> world (<see cref="MessageLogKinds.Names"/>).</summary>
    public ImmutableArray<string> Logged { get; init; } = [];

    /// <summary>The neighbours that <c>broadcast</c> suggests to nodes (<see cref="Plans.Topology.Names"/>); null for a grid.</summary>
    public string? Topology { get; init; }

    /// <summary>
    /// In <c>broadcast</c> and <c>g-set</c>, about how many reads return an element; null for 50. Half of the operations are reads until
    /// the set has three times as many elements. Then reads become rarer, so that the history grows linearly.
    /// </summary>
    public int? ReadsPerElement { get; init; }

    /// <summary>Whether <see cref="Workload"/> names a workload that the caller supplies, instead of one from the catalog.</summary>
    internal bool HasOwnWorkload { get; init; }

    /// <summary>Those of <see cref="CustomFaults"/> that end by themselves. Only the system knows them.</summary>
    internal ImmutableArray<string> MomentaryFaults { get; init; } = [];

    /// <summary>The <see cref="LivenessSeconds"/> that the user has set; null for the default.</summary>
    internal double? GivenLivenessSeconds { get; init; }

    /// <summary>For the seeded scheduler; null derives it from <see cref="Seed"/> and today's date.</summary>
    internal ClusterSeed? ClusterSeed { get; init; }

    /// <summary>Whether a node in lockstep can be handed to a debugger.</summary>
    internal bool IsDebuggable { get; init; }

    internal bool IsFuzz => Activities is not null || Episodes is not null;

    internal bool IsScripted => !Scenario.IsEmpty || Operation is not null;

    internal bool IsPaced => Nemesis.Contains(PlanDefaults.Paced);

    /// <summary>Whether it was recorded with a revision for which its seed gave another test.</summary>
    internal bool HasOlderSchedule
    {
        get
        {
            // Plans of revision 1 have no number, and name their workload and their families. Revision 3 kept the workload of 2.
            var isRecorded = Has is { Workload: true, Nemesis: true } && Nemesis is not [PlanDefaults.Paced];
            var revision = _revision ?? (isRecorded ? 1 : PlanDefaults.LatestRevision);
            return IsPaced ? revision < PlanDefaults.LatestRevision : Workload == PlanDefaults.Mixed && revision == 1;
        }
    }

    /// <summary>Which of the fields with a variable default the plan names.</summary>
    internal (bool Name, bool World, bool Nodes, bool Workload, bool Nemesis) Has =>
        (_name is not null, _world is not null, _nodes is not null, _workload is not null, _nemesis is not null);

    /// <summary>Sets the concurrency to a multiple of the nodes, which may not be known yet.</summary>
    internal Plan WithClientsPerNode(int clients) => this with { _concurrency = null, _clientsPerNode = clients };

    /// <summary>Whether the name is that of a folder, and not a path that leads elsewhere.</summary>
    internal static bool CanBeFolder(string name) =>
        !string.IsNullOrWhiteSpace(name) && name is not ("." or "..") && name.AsSpan().IndexOfAny(['/', '\\', '\0']) < 0;

    /// <summary>
    /// The default name of a run: the system, or the name of its file, and the workload. <c>mixed</c> is named like <c>register</c>, so
    /// that a run without <c>--workload</c> goes to the same folder in every version of the tool.
    /// </summary>
    public static string UsualName(string system, string workload) =>
        $"{SystemName.Parse(system).Label}-{(workload == PlanDefaults.Mixed ? PlanDefaults.Register : workload)}";

    /// <summary>The default world: <c>local</c> for the reference system. Only its traffic can go through the proxies of that world.</summary>
    public static string UsualWorld(string system) => system == ReferenceSystem ? WorldCatalog.Local : WorldCatalog.Netns;
}

/// <summary>A plan that cannot be run. The message has one line per problem, each saying what to do.</summary>
public sealed class PlanException(string message, Exception? inner = null) : Exception(message, inner);
