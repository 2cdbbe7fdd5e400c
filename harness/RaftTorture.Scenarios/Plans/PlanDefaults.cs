namespace RaftTorture.Scenarios.Plans;

/// <summary>
/// The default workload, nemesis and clients of a plan, wherever the plan comes from. They depend only on the values of its other fields,
/// so setting a field to its default changes nothing.
/// </summary>
public static class PlanDefaults
{
    /// <summary>The nemesis of the paced schedule.</summary>
    public const string Paced = "paced";

    public const double IntervalSeconds = 5;

    /// <summary>Incremented whenever a change alters what a seed generates. Every plan runs the latest revision.</summary>
    public const int LatestRevision = 3;

    internal const string Mixed = "mixed", Register = "register";

    internal const double LivenessSeconds = 20;

    internal const int KeyCount = 10, OperationsPerKey = 200;

    /// <summary>The smallest cluster in which the others can replace a leader.</summary>
    internal const int MinNodesForFailover = 3;

    internal static readonly ImmutableArray<string> Nodes = ["n1", "n2", "n3", "n4", "n5"];

    /// <summary>The default number of clients per node. With eight, some stay free while others hang on a partitioned leader.</summary>
    public static int ClientsPerNode(Plan plan) => plan.IsPaced || plan.IsScripted ? 8 : 1;

    /// <summary>
    /// The default time limit. Including setup and the last tests, <c>rules</c> then takes at most five minutes, and <c>fuzz</c> three.
    /// </summary>
    internal static double TimeLimitSeconds(Plan plan) => !plan.Traits().IsStepped ? 60 : plan.IsFuzz ? 175 : 290;

    /// <summary>
    /// The default workload. A limit on the keys selects <c>register</c>, because <c>mixed</c> adds keys that the system may not have room
    /// for.
    /// </summary>
    internal static string Workload(Plan plan) =>
        plan.Traits() is { SpeaksMaelstrom: true } or { IsStepped: true } || LimitsKeys(plan) ? Register : Mixed;

    internal static ImmutableArray<string> Nemesis(Plan plan) =>
        plan.IsScripted || plan.Traits().IsStepped ? [] : ReasonsForRandom(plan).Any() ? RandomFamilies(plan) : [Paced];

    /// <summary>
    /// One notice for each default that a setting has replaced by a weaker one. Maelstrom programs and lockstep runs get none.
    /// </summary>
    internal static IEnumerable<string> Notes(Plan plan)
    {
        if (plan.Traits() is { SpeaksMaelstrom: true } or { IsStepped: true })
            yield break;
        if (!plan.Has.Nemesis && !plan.IsScripted && ReasonsForRandom(plan).ToArray() is [_, ..] reasons)
            yield return $"using the random schedule ({string.Join(',', plan.Nemesis)}) because of {string.Join(" and ", reasons)}: "
                + $"without that, the run gets the default schedule, {Paced}, which finds more bugs";
        if (plan.Revision < LatestRevision)
            yield return $"the plan was recorded with revision {plan.Revision} of the schedule, so its seed now gives another test";
        if (!plan.Has.Workload && LimitsKeys(plan))
            yield return $"using the workload {Register} because of a number of keys or of operations per key: "
                + $"name the workload {Mixed} for the default, which also finds lost writes";
    }

    /// <summary>The settings of a plan that rule out the nemesis <c>paced</c>, whatever else its nemesis names.</summary>
    internal static IEnumerable<string> PacedConflicts(Plan plan)
    {
        if (plan.Nodes.Length < MinNodesForFailover)
            yield return $"fewer than {MinNodesForFailover} nodes";
        if (plan.Traits().SpeaksMaelstrom)
            yield return $"the {plan.World} world";
        if (plan.NemesisIntervalSeconds != IntervalSeconds || plan.NemesisStablePeriodSeconds != 0)
            yield return "a nemesis interval or stable period";
        if (!plan.PartitionTargets.IsEmpty || !plan.NodeTargets.IsEmpty)
            yield return "fault targets";
        if (!plan.Triggers.IsEmpty)
            yield return "triggers";
    }

    /// <summary>
    /// The settings that select the random schedule. An availability is one of them, because the paced schedule sometimes stops all nodes.
    /// </summary>
    private static IEnumerable<string> ReasonsForRandom(Plan plan) =>
        plan.Availability > 0 ? PacedConflicts(plan).Append("an availability") : PacedConflicts(plan);

    private static bool LimitsKeys(Plan plan) => (plan.KeyCount, plan.OperationsPerKey) != (KeyCount, OperationsPerKey);

    /// <summary>
    /// The default families of the random schedule. A single node cannot be partitioned, and stopped nodes rule out an availability of 1.
    /// Most Maelstrom programs store nothing on disk, so a kill would make them lose acknowledged data.
    /// </summary>
    private static ImmutableArray<string> RandomFamilies(Plan plan) =>
    [
        .. plan.Nodes.Length > 1 ? ["partition"] : Array.Empty<string>(),
        .. plan.Availability < 1 && !plan.Traits().SpeaksMaelstrom ? ["kill"] : Array.Empty<string>(),
        .. plan.Availability < 1 ? ["pause"] : Array.Empty<string>(),
    ];
}
