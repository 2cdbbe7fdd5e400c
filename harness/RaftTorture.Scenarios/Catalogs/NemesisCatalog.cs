using RaftTorture.Scenarios.Faults.Explicit;
using RaftTorture.Scenarios.Faults.Sequences;
using RaftTorture.Scenarios.Faults.Triggers;

namespace RaftTorture.Scenarios.Faults;

/// <summary>What the names in <c>--nemesis</c> stand for.</summary>
public static class NemesisCatalog
{
    /// <summary>The nemesis that stands for the faults which the system under test defines.</summary>
    public const string Custom = "custom";

    /// <summary>
    /// The fault families that the paced schedule uses if the plan names none. Every Raft implementation must survive them.
    /// </summary>
    private static readonly ImmutableArray<FaultKind> PacedKinds =
    [
        FaultKind.Partition, FaultKind.Kill, FaultKind.Pause, FaultKind.Packet, FaultKind.Clock, FaultKind.Power, FaultKind.Disk,
        FaultKind.Transfer, FaultKind.Snapshot,
    ];

    /// <summary>The values of <c>--nemesis</c>: <c>paced</c>, the families, the fault sequences, <c>none</c> and <c>all</c>.</summary>
    public static ImmutableArray<string> Names { get; } =
    [
        PlanDefaults.Paced, .. FamilyCatalog.All.Select(each => each.Name), .. FaultSequenceCatalog.All.Select(each => each.Name),
        Custom, "none", "all",
    ];

    public static bool Knows(string name) => Names.Contains(name) || FaultSequenceCatalog.All.Any(sequence => sequence.OldName == name);

    /// <summary>
    /// The fault families that a plan selects, in catalog order. <c>all</c> selects every family that the world and the system support.
    /// <c>paced</c> on its own selects the default families that the world supports.
    /// </summary>
    public static ImmutableArray<FaultFamily> Asked(Plan plan) =>
    [
        .. FamilyCatalog.All.Where(family => plan.Nemesis.Contains(family.Name)
            || (plan.Nemesis.Contains("all") && IsAmongAll(plan, family.Kind))
            || (IsOnlyPaced(plan) && IsAmongPaced(plan, family.Kind))),
        .. CustomFamilies(plan),
    ];

    /// <summary>
    /// One family for each custom fault. Until the system has been asked for their names, a single placeholder family represents them.
    /// </summary>
    internal static IEnumerable<FaultFamily> CustomFamilies(Plan plan) =>
        (plan.Nemesis.Contains(Custom) ? plan.CustomFaults ?? [Custom] : []).Select(name =>
            new FaultFamily(name, FaultKind.Custom, NodeTargets.Choices, (_, targets) =>
                NodeFaults.Among(targets, (struck, ref _) => new Fault.Custom(name, struck, plan.MomentaryFaults.Contains(name)))));

    /// <summary>
    /// Whether <c>all</c> includes a kind of fault. For third-party systems it excludes faults whose heal needs a leader, such as
    /// membership changes. It never includes crash points, or clock faults in the <c>local</c> world, so that seeds from before they
    /// existed keep their schedule.
    /// </summary>
    private static bool IsAmongAll(Plan plan, FaultKind kind) =>
        kind != FaultKind.Point && !IsLocalClock(plan, kind) && WorldCatalog.Has(plan.World, kind)
        && (plan.System == Plan.ReferenceSystem || !kind.NeedsLeaderToHeal());

    /// <summary>Whether <c>paced</c> on its own includes a kind of fault.</summary>
    private static bool IsAmongPaced(Plan plan, FaultKind kind) => PacedKinds.Contains(kind) && WorldCatalog.Has(plan.World, kind);

    private static bool IsLocalClock(Plan plan, FaultKind kind) => kind == FaultKind.Clock && plan.World == WorldCatalog.Local;

    /// <summary>
    /// Adds the available families to a plan that says only <c>paced</c>, so that the saved plan reproduces the same schedule.
    /// </summary>
    /// <param name="isAvailable">Whether the world, the machine and the system have a family.</param>
    /// <returns>The same plan if it names families, or if none is available.</returns>
    public static Plan WithFamilies(Plan plan, Func<FaultKind, bool> isAvailable) => IsOnlyPaced(plan)
        ? plan with { Nemesis = [PlanDefaults.Paced, .. Kinds(plan).Where(isAvailable).Select(kind => kind.Word())] }
        : plan;

    /// <summary>Whether a plan says only <c>paced</c>, perhaps with custom faults.</summary>
    private static bool IsOnlyPaced(Plan plan) => plan.Nemesis.Remove(Custom) is [PlanDefaults.Paced];

    public static ImmutableArray<FaultSequence> Sequences(Plan plan) => [.. FaultSequenceCatalog.All.Where(sequence => plan.Nemesis.Intersect([sequence.Name, sequence.OldName]).Any())];

    /// <summary>The kinds of faults in a plan, each once: those of its families, fault sequences, triggers and scenario.</summary>
    /// <exception cref="PlanException">A name is unknown, or a trigger is malformed. The message lists the valid values.</exception>
    public static ImmutableArray<FaultKind> Kinds(Plan plan)
    {
        foreach (var name in plan.Nemesis)
        {
            if (!Knows(name))
                throw new PlanException(WhyUnknown(name));
        }

        IEnumerable<FaultKind> kinds =
            [.. Asked(plan).Select(family => family.Kind), .. Sequences(plan).SelectMany(sequence => sequence.Kinds), .. Trigger.Of(plan).Select(trigger => trigger.Family.Kind)];
        if (OperationTest.Find(plan.Operation) is { } test)
            kinds = [.. test.RequiredKinds, .. test.OptionalKinds.Where(kind => WorldCatalog.Has(plan.World, kind))];
        return [.. kinds.Union(ScenarioStep.FaultsOf(plan).Select(fault => fault.Kind))];
    }

    /// <summary>Why a name is not allowed for a custom fault, phrased as the end of a sentence; null if it is allowed.</summary>
    internal static string? WhyNoCustomName(string name) =>
        name == "" || !name.All(letter => letter is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-')
            ? $"must be lower-case letters, digits and dashes, not '{name}'"
        : Knows(name) ? $"cannot be {name}, which is a built-in nemesis"
        : null;

    internal static string WhyUnknown(string name) => $"unknown nemesis '{name}': choose from {string.Join(", ", Names)}";
}
