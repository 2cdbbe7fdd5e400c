using System.Collections.Immutable;

namespace RaftTorture.Scenarios.Plans;

/// <summary>
/// The workload, the nemesis and the clients of a plan that does not name them, by whatever way it comes in. They depend only on the
/// values of its other fields, so a field that is set to its default changes nothing.
/// </summary>
public static class PlanDefaults
{
    /// <summary>The nemesis of the paced schedule.</summary>
    public const string Paced = "paced";

    public const double IntervalSeconds = 5;

    /// <summary>Raised by a change that alters what a seed draws. Plans that name an earlier one keep their behaviour.</summary>
    public const int LatestRevision = 2;

    internal const string Mixed = "mixed", Register = "register";

    internal const int KeyCount = 10, OperationsPerKey = 200;

    /// <summary>The smallest cluster in which the others can replace a leader.</summary>
    internal const int MinNodesForFailover = 3;

    internal static readonly ImmutableArray<string> Nodes = ["n1", "n2", "n3", "n4", "n5"];

    /// <summary>Eight clients leave some free while others hang in requests to a leader that was cut off.</summary>
    public static int ClientsPerNode(Plan plan) => plan.IsPaced || plan.IsScripted ? 8 : 1;

    /// <summary>With its start and its last trials, a test of all rules then takes five minutes at most, and fuzzing three.</summary>
    internal static double TimeLimitSeconds(Plan plan) => !plan.Traits().IsStepped ? 60 : plan.IsFuzz ? 175 : 290;

    /// <summary>A number of keys must hold for all keys, because the system may have no more.</summary>
    internal static string Workload(Plan plan) =>
        plan.Traits() is { SpeaksMaelstrom: true } or { IsStepped: true } || LimitsKeys(plan) ? Register : Mixed;

    internal static ImmutableArray<string> Nemesis(Plan plan) =>
        plan.IsScripted || plan.Traits().IsStepped ? [] : ReasonsForRandom(plan).Any() ? RandomFamilies(plan) : [Paced];

    /// <summary>A recorded plan or command names its workload, and its nemesis with the families that <c>paced</c> had.</summary>
    internal static int? Revision(Plan plan)
    {
        var mayBeRecorded = plan.Has is { Workload: true, Nemesis: true } && plan.Nemesis is not [Paced];
        return (plan.IsPaced || plan.Workload == Mixed) && !mayBeRecorded ? LatestRevision : null;
    }

    /// <summary>A line for each default that a setting has replaced by a weaker one. Maelstrom's programs have no stronger ones.</summary>
    internal static IEnumerable<string> Notes(Plan plan)
    {
        if (plan.Traits() is { SpeaksMaelstrom: true } or { IsStepped: true })
            yield break;
        if (!plan.Has.Nemesis && !plan.IsScripted && ReasonsForRandom(plan).ToArray() is [_, ..] reasons)
            yield return $"using the random schedule ({string.Join(',', plan.Nemesis)}) because of {string.Join(" and ", reasons)}: "
                + $"without that, the run gets the default schedule, {Paced}, which finds more bugs";
        if (plan is { IsPaced: true, Revision: null })
            yield return "using revision 1 of the schedule, as the plan names a workload and families, like those that earlier versions "
                + $"recorded: add --revision {LatestRevision} for the default, which finds more bugs";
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
            yield return "targets of faults";
        if (!plan.Triggers.IsEmpty)
            yield return "triggers";
    }

    /// <summary>The paced schedule stops all nodes at times, which would spoil an availability.</summary>
    private static IEnumerable<string> ReasonsForRandom(Plan plan) =>
        plan.Availability > 0 ? PacedConflicts(plan).Append("an availability") : PacedConflicts(plan);

    private static bool LimitsKeys(Plan plan) => (plan.KeyCount, plan.OperationsPerKey) != (KeyCount, OperationsPerKey);

    /// <summary>
    /// One node has no partitions; stopped nodes rule out an availability of 1; and most programs
    /// for Maelstrom store nothing on disk, so a kill would make them lose acknowledged data.
    /// </summary>
    private static ImmutableArray<string> RandomFamilies(Plan plan) =>
    [
        .. plan.Nodes.Length > 1 ? ["partition"] : Array.Empty<string>(),
        .. plan.Availability < 1 && !plan.Traits().SpeaksMaelstrom ? ["kill"] : Array.Empty<string>(),
        .. plan.Availability < 1 ? ["pause"] : Array.Empty<string>(),
    ];
}
