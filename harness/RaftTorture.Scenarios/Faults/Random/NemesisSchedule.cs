using RaftTorture.Scenarios.Faults.Sequences;
using RaftTorture.Scenarios.Faults.Triggers;

namespace RaftTorture.Scenarios.Faults;

/// <summary>Creates the schedule of a plan's faults. Every family has its own schedule and random stream, so that faults overlap.</summary>
public static class NemesisSchedule
{
    /// <summary>The minimum number of actions of a family in a turn, however long the interval: a fault, its heal, and two in reserve.</summary>
    private const int ActionsInPeriod = 4;

    /// <summary>Shortens the first gap of families that need a leader, so that they run before other faults have deposed it.</summary>
    private const int LeaderFirstGapDivisor = 8;

    /// <summary>
    /// Shortens the first gap of the other families in a turn. Otherwise a slow fault could push their first one out of the turn.
    /// </summary>
    private const int FirstGapDivisor = 2;

    /// <summary>
    /// Generates the faults of all families and sequences, at once or in turns (<see cref="FamilyGroups"/>), and of all triggers. Ends at the time
    /// limit, or later if a family in the last turn has had no confirmed fault.
    /// </summary>
    /// <exception cref="PlanException">The plan names an unknown nemesis.</exception>
    public static IGenerator<Fault> Create(Plan plan)
    {
        var random = new SeededRandom(plan.Seed).Fork("nemesis");
        var nemeses = NemesesOf(plan);
        var periodNs = Nanoseconds(FamilyGroups.PeriodSeconds(plan, nemeses.Length));
        IEnumerable<IGenerator<Fault>> triggers = Trigger.Of(plan).Select((trigger, n) =>
            new TriggeredFaults(trigger, trigger.Draw(plan), plan, random.Fork("triggers").Fork(n)));
        return periodNs == 0
            ? WithinTimeLimit(plan, [.. triggers, AtOnce(plan, nemeses, random)])
            : new Any<Fault>([WithinTimeLimit(plan, triggers), InTurns(plan, nemeses, periodNs, random)]);
    }

    private static TimeLimit<Fault> WithinTimeLimit(Plan plan, IEnumerable<IGenerator<Fault>> faults) =>
        new(Nanoseconds(plan.TimeLimitSeconds), new Any<Fault>([.. faults]));

    private static Any<Fault> AtOnce(Plan plan, ImmutableArray<ScheduledNemesis> nemeses, SeededRandom random)
    {
        var gapNs = Nanoseconds(plan.NemesisIntervalSeconds);
        return new Any<Fault>([.. nemeses.Select(nemesis =>
            nemesis.Create(random.Fork(nemesis.Name), gapNs, nemeses.Length > 1 && nemesis.NeedsLeader ? gapNs / LeaderFirstGapDivisor : null, true))]);
    }

    private static FamilyGroupTurns InTurns(Plan plan, ImmutableArray<ScheduledNemesis> nemeses, long periodNs, SeededRandom random)
    {
        var gapNs = Math.Min(Nanoseconds(plan.NemesisIntervalSeconds), periodNs / ActionsInPeriod);
        var mixtures = FamilyGroups.Divide(plan, nemeses.Length, random.Fork("mixtures")).Select((mixture, period) => new FamilyGroup(
            [.. mixture.Order().Select(n => nemeses[n].In(random.Fork(nemeses[n].Name).Fork(period), gapNs, isFirst: period == 0))], []));
        return new FamilyGroupTurns(Nanoseconds(plan.TimeLimitSeconds), [.. mixtures]);
    }

    private static ImmutableArray<ScheduledNemesis> NemesesOf(Plan plan)
    {
        _ = NemesisCatalog.Kinds(plan); // throws if a name is unknown
        return [.. NemesisCatalog.Asked(plan).Select(family => Of(family, plan)), .. NemesisCatalog.Sequences(plan).Select(sequence => Of(sequence, plan))];
    }

    private static ScheduledNemesis Of(FaultFamily family, Plan plan)
    {
        // The fault that exposes the most bugs comes first: the leader is partitioned, with clients on its side, until a new one is
        // elected.
        var opening = MayDeposeLeader(family, plan) ? family.Among(plan, [PartitionFaultGenerator.Primary]) : null;
        return new(family.Name, family.Kind, opening is not null || family.Kind.NeedsLeaderToHeal(), (random, gapNs, firstGapNs, isFirst) =>
            new Stagger<Fault>(gapNs, random.Fork("gaps"), new FaultCycle(plan.Nodes, family.Draw(plan), random.Fork("faults")) { Opening = isFirst ? opening : null })
            {
                FirstGapNs = firstGapNs,
            });
    }

    /// <summary>Whether the plan allows partitioning the leader from a majority that can elect a new one.</summary>
    private static bool MayDeposeLeader(FaultFamily family, Plan plan) =>
        family.Kind == FaultKind.Partition && family.TargetsOf(plan).Contains(PartitionFaultGenerator.Primary) && plan.Nodes.Length >= FaultSequenceCatalog.LeastNodes;

    private static ScheduledNemesis Of(FaultSequence sequence, Plan plan) => new(sequence.OldName, null, true, (random, gapNs, firstGapNs, _) =>
        new FaultSequenceGenerator(sequence, plan.Nodes, firstGapNs ?? gapNs, random));

    private static long Nanoseconds(double seconds) => (long)(seconds * 1e9);

    /// <summary>A fault family or a fault sequence, with its schedule.</summary>
    private sealed record ScheduledNemesis(string Name, FaultKind? Kind, bool NeedsLeader, CreateFaults Create)
    {
        public FamilyGroupMember In(SeededRandom random, long gapNs, bool isFirst) =>
            new(Kind, Create(random, gapNs, gapNs / (NeedsLeader ? LeaderFirstGapDivisor : FirstGapDivisor), isFirst));
    }

    /// <param name="isFirst">Whether the run has had no faults of this kind before.</param>
    private delegate IGenerator<Fault> CreateFaults(SeededRandom random, long gapNs, long? firstGapNs, bool isFirst);
}
