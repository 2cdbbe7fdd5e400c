using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Scenarios.Plans;

/// <summary>A short scripted real-time test of something that operators do to a cluster, such as a rolling upgrade.</summary>
/// <param name="Name">The value of <c>--operation</c>, and the prefix of the ids of its findings.</param>
internal sealed record OperationTest(string Name)
{
    public static readonly OperationTest
        Upgrade = new("upgrade") { ChangesVersion = true },
        GracefulRestart = new("graceful-restart"),
        EmptyDisk = new("empty-disk") { DisplacesNode = true },
        NewAddress = new("new-address") { DisplacesNode = true },
        SingleNode = new("single-node"),
        Downgrade = new("downgrade") { ChangesVersion = true };

    /// <summary>
    /// The tests in the order in which a validation runs them. Stored journals refer to them by position, so a new one goes last.
    /// </summary>
    public static readonly ImmutableArray<OperationTest> All = [Upgrade, GracefulRestart, SingleNode, EmptyDisk, NewAddress, Downgrade];

    public static IEnumerable<string> Names => All.Select(test => test.Name);

    public bool ChangesVersion { get; private init; }

    /// <summary>Whether a node loses its disk or its address. That is outside Raft's model, so this node may refuse to run.</summary>
    public bool DisplacesNode { get; private init; }

    public int NodeCount => this == SingleNode ? 1 : PlanDefaults.MinNodesForFailover;

    public ImmutableArray<FaultKind> RequiredKinds => ChangesVersion ? [FaultKind.Kill, FaultKind.Restart] : [FaultKind.Kill];

    /// <summary>The faults that the script and its final checks use if the machine and the system support them.</summary>
    public ImmutableArray<FaultKind> OptionalKinds => this == SingleNode ? [FaultKind.Snapshot, FaultKind.Power]
        : this == EmptyDisk ? [FaultKind.Snapshot]
        : [FaultKind.Snapshot, FaultKind.Transfer, FaultKind.Partition];

    public static OperationTest? Find(string? name) => All.FirstOrDefault(test => test.Name == name);

    /// <summary>Returns the id that a finding of an operation test would have in any other test. Other ids are unchanged.</summary>
    public static string WithoutPrefix(string id) =>
        Names.FirstOrDefault(name => id.StartsWith($"{name}-", StringComparison.Ordinal)) is { } prefix ? id[(prefix.Length + 1)..] : id;

    /// <summary>Lists the settings of a plan that conflict with its operation.</summary>
    public static IEnumerable<string> Problems(Plan plan)
    {
        if (plan.Operation is not { } name)
            yield break;
        if (Find(name) is not { } test)
            yield return $"unknown operation '{name}': choose from {string.Join(", ", Names)}";
        else if (plan.Traits() is { IsStepped: true } or { SpeaksMaelstrom: true })
            yield return $"the {plan.World} world has no operation tests: use --world {WorldCatalog.Netns}";
        else if (plan.Nemesis.Any(each => each != "none") || !plan.Scenario.IsEmpty || !plan.Triggers.IsEmpty)
            yield return "an operation cannot be combined with a nemesis, steps or triggers: leave them out";
        else if (test == SingleNode ? plan.Nodes.Length != 1 : plan.Nodes.Length < test.NodeCount)
            yield return $"{name} needs {(test == SingleNode ? "one node" : $"at least {test.NodeCount} nodes")}, not {plan.Nodes.Length}";
    }
}

/// <summary>The section <c>operations</c> of a target file.</summary>
public sealed record OperationSettings
{
    public static readonly ImmutableArray<string> StopSignals = ["SIGTERM", "SIGINT", "SIGQUIT", "SIGHUP", "SIGUSR1", "SIGUSR2"];

    internal const int MaxStopTimeoutSeconds = 3600;

    /// <summary>The signal that asks a node to shut down.</summary>
    public string StopSignal { get => GivenStopSignal ?? StopSignals[0]; init => GivenStopSignal = value; }

    /// <summary>How long a node may take to shut down before it is killed. The default is Docker's.</summary>
    public int StopTimeoutSeconds { get => GivenStopTimeoutSeconds ?? 10; init => GivenStopTimeoutSeconds = value; }

    /// <summary>Whether a validation of two versions also tests going back to the first.</summary>
    public bool Downgrade { get; init; }

    /// <summary>Null if the default applies.</summary>
    internal string? GivenStopSignal { get; init; }

    /// <inheritdoc cref="GivenStopSignal"/>
    internal int? GivenStopTimeoutSeconds { get; init; }

    /// <summary>Takes what these settings leave open from others, such as those of a container.</summary>
    internal OperationSettings WithDefaults(OperationSettings? defaults) => this with
    {
        GivenStopSignal = GivenStopSignal ?? defaults?.GivenStopSignal,
        GivenStopTimeoutSeconds = GivenStopTimeoutSeconds ?? defaults?.GivenStopTimeoutSeconds,
    };
}
