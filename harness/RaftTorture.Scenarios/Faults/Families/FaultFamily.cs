using RaftTorture.Scenarios.Faults.Points;

namespace RaftTorture.Scenarios.Faults;

/// <summary>Creates the fault generator of a family for a plan.</summary>
/// <param name="plan">Its world, and the faults that it allows.</param>
/// <param name="targets">Some of <see cref="FaultFamily.Targets"/>: never empty, unless the family has none.</param>
public delegate DrawFault DrawAmong(Plan plan, ImmutableArray<string> targets);

/// <summary>A family of faults.</summary>
/// <param name="Targets">What a plan can restrict it to: node targets, or the shapes of partitions; empty if there is no choice.</param>
public sealed record FaultFamily(string Name, FaultKind Kind, ImmutableArray<string> Targets, DrawAmong Among)
{
    /// <summary>Generates its faults, restricted to the targets that the plan allows.</summary>
    public DrawFault Draw(Plan plan) => Among(plan, TargetsOf(plan));

    /// <summary>The targets that the plan allows; all targets if the plan names none.</summary>
    public ImmutableArray<string> TargetsOf(Plan plan) => AllowedChoices.Of(AskedOf(plan), Targets);

    private ImmutableArray<string> AskedOf(Plan plan) => Kind == FaultKind.Partition ? plan.PartitionTargets : plan.NodeTargets;
}

/// <summary>A plan option that restricts a family to some of its faults.</summary>
/// <param name="What">The name of one choice, in the singular.</param>
/// <param name="Asked">The choices that a plan names; empty for all.</param>
/// <param name="In">The choices that exist in a world.</param>
internal sealed record FaultFilter(string What, Func<Plan, ImmutableArray<string>> Asked, Func<string, ImmutableArray<string>> In)
{
    public static readonly FaultFilter PacketBehaviors =
        new("packet behavior", plan => plan.PacketBehaviors, PacketFaultGenerator.BehaviorsIn);

    public static readonly FaultFilter ClockFaults = new("clock fault", plan => plan.ClockFaults, _ => ClockFaultGenerator.Ways);

    public static readonly FaultFilter PowerTails = new("power tail", plan => plan.PowerTails, _ => NodeFaults.PowerTails);

    public static readonly FaultFilter DiskFaults = new("disk fault", plan => plan.DiskFaults, _ => NodeFaults.DiskTroubles);

    public static readonly FaultFilter Corruptions = new("corruption", plan => plan.Corruptions, _ => CorruptionFaultGenerator.Damages);

    public static readonly FaultFilter PointEffects = new("point effect", plan => plan.PointEffects, PointFaultGenerator.EffectsIn);

    public static ImmutableArray<FaultFilter> All { get; } = [PacketBehaviors, ClockFaults, PowerTails, DiskFaults, Corruptions, PointEffects];

    /// <summary>The choices that remain under the plan.</summary>
    public ImmutableArray<string> Of(Plan plan) => AllowedChoices.Of(Asked(plan), In(plan.World));

    /// <summary>Unknown choices in a plan, one message each.</summary>
    public IEnumerable<string> Problems(Plan plan) =>
        Asked(plan).Except(In(plan.World)).Select(name => $"unknown {What} '{name}' in the {plan.World} world: choose from {string.Join(", ", In(plan.World))}");
}

/// <summary>Restricts a set of choices to those that a plan names.</summary>
internal static class AllowedChoices
{
    /// <summary>The choices that the plan names, in their original order; all choices if the plan names none.</summary>
    public static ImmutableArray<string> Of(ImmutableArray<string> asked, ImmutableArray<string> choices) =>
        asked.IsEmpty ? choices : [.. choices.Where(asked.Contains)];
}

/// <summary>All built-in fault families. To add one, write its file and add a line here.</summary>
public static class FamilyCatalog
{
    public static ImmutableArray<FaultFamily> All { get; } =
    [
        new("partition", FaultKind.Partition, PartitionFaultGenerator.Shapes, (plan, shapes) =>
            PartitionFaultGenerator.Among(plan.Traits().HasPackets, shapes)),
        new("kill", FaultKind.Kill, NodeTargets.Choices, (_, targets) => NodeFaults.Kill(targets)),
        new("pause", FaultKind.Pause, NodeFaults.PauseTargets, (_, targets) => NodeFaults.Pause(targets)),
        new("packet", FaultKind.Packet, [], (plan, _) => PacketFaultGenerator.Among(FaultFilter.PacketBehaviors.Of(plan))),
        new("clock", FaultKind.Clock, NodeTargets.Choices, (plan, targets) =>
            ClockFaultGenerator.Among(FaultFilter.ClockFaults.Of(plan), targets)),
        new("power", FaultKind.Power, NodeTargets.Choices, (plan, targets) =>
            NodeFaults.Power(FaultFilter.PowerTails.Of(plan), targets)),
        new("disk", FaultKind.Disk, NodeTargets.Choices, (plan, targets) =>
            NodeFaults.Disk(FaultFilter.DiskFaults.Of(plan), targets)),
        new("corruption", FaultKind.Corruption, CorruptionFaultGenerator.Choices, CorruptionFaultGenerator.For),
        new("cpu", FaultKind.Cpu, NodeTargets.Choices, (_, targets) => NodeFaults.Cpu(targets)),
        new("memory", FaultKind.Memory, NodeTargets.Choices, (_, targets) => NodeFaults.Memory(targets)),
        new("restart", FaultKind.Restart, NodeTargets.Choices, (plan, targets) =>
            OperatorFaults.Restart(plan.HasOtherVersion, targets)),
        new("transfer", FaultKind.Transfer, [], (_, _) => OperatorFaults.Transfer),
        new("snapshot", FaultKind.Snapshot, NodeTargets.Choices, (_, targets) => NodeFaults.Snapshot(targets)),
        new("membership", FaultKind.Membership, OperatorFaults.MembershipTargets, (plan, targets) => plan.System == Plan.ReferenceSystem
            ? OperatorFaults.Membership(mayStay: true, mayReplace: WorldCatalog.Has(plan.World, FaultKind.Corruption), targets)
            : OperatorFaults.Membership(mayStay: false, mayReplace: true, targets)),
        new("point", FaultKind.Point, NodeTargets.Choices, (plan, targets) =>
            PointFaultGenerator.Among(FaultFilter.PointEffects.Of(plan), targets)),
    ];
}
