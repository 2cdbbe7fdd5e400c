using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Faults.Triggers;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Schedules;

/// <summary>Chooses the schedule that a plan names.</summary>
public static class ScheduleCatalog
{
    public static IGeneratedSchedule Create(Plan plan) =>
        OperationTest.Find(plan.Operation) is { } test ? new OperationSchedule(plan, test)
        : !plan.Scenario.IsEmpty ? new ScenarioSchedule(plan)
        : plan.IsPaced ? new PacedSchedule(plan)
        : new RandomSchedule(plan);
}

/// <summary>
/// Applies fault families, sequences and triggers, each at its own random times, under a load that is independent of them.
/// </summary>
public sealed class RandomSchedule(Plan plan) : IGeneratedSchedule
{
    /// <summary>
    /// The default is short enough for the chart of leaders. A trigger that waits for a node's status needs the shorter interval.
    /// </summary>
    private const long DefaultPollNs = 100_000_000, TriggerPollNs = 5_000_000;

    /// <summary>Faults of the kinds that the plan names; null to generate them from its seed.</summary>
    public IGenerator<Fault>? Faults { get; init; }

    public ImmutableArray<FaultKind> Kinds => NemesisCatalog.Kinds(plan);

    public string Description =>
        plan.Nemesis.IsEmpty ? "none" : $"{string.Join(' ', plan.Nemesis)}, each about every {plan.NemesisIntervalSeconds:0.##} s";

    public Verdict Judge(IReadOnlyList<Receipt> receipts) => FaultsVerdict.Of(Kinds, receipts, RequiredReceipt.Of(plan));

    public ScheduleRun Start(Workload workload, ClusterTraits cluster)
    {
        var pollNs = Trigger.Of(plan).Any(trigger => trigger.Condition.IsToldByNodes) ? TriggerPollNs : DefaultPollNs;
        return new(workload.AtRateOf(plan), Faults ?? NemesisSchedule.Create(plan), () => pollNs)
        {
            MinFaultSeconds = plan.TimeLimitSeconds,
        };
    }
}

/// <summary>The steps of the plan's scenario, with the load of the paced schedule. Its nodes are not crashed at the end.</summary>
internal sealed class ScenarioSchedule(Plan plan) : IGeneratedSchedule
{
    public ImmutableArray<FaultKind> Kinds => NemesisCatalog.Kinds(plan);

    public string Description => string.Join(", ", plan.Scenario);

    public Verdict Judge(IReadOnlyList<Receipt> receipts) => FaultsVerdict.Of(Kinds, receipts, RequiredReceipt.Of(plan));

    public ScheduleRun Start(Workload workload, ClusterTraits cluster)
    {
        var scene = new Scene(plan, new PacedLoad(plan, workload), cluster);
        var random = new SeededRandom(plan.Seed).Fork(PlanDefaults.Paced);
        return new(scene.Load, new Script(scene, new ScenarioScript(scene, random).Moves()), () => scene.PollNs)
        {
            Progress = () => scene.HasOutage ? scene.Progress : null,
            Exam = PlanDefaults.PacedConflicts(plan).Any() ? null : new ReplicaExam(scene, random, mayCrash: false),
        };
    }
}
