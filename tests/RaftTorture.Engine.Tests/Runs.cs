using RaftTorture.Checking.Histories;
using RaftTorture.Running;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Files;
using RaftTorture.Running.Tests.Fakes;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Schedules;
using RaftTorture.Systems;
using RaftTorture.Worlds;

// Runs mostly wait for their phases to pass.
[assembly: Parallelizable(ParallelScope.Children)]
[assembly: LevelOfParallelism(4)]
[assembly: FixtureLifeCycle(LifeCycle.InstancePerTestCase)]

namespace RaftTorture.Engine.Tests;

/// <summary>Runs of a cluster in memory, in a temporary store.</summary>
internal static class Runs
{
    public static TestRun TestRunOf(this Store store, Plan plan, ICluster cluster) => new(plan, () => store.NewDirectory())
    {
        World = new PreparedWorld("memory", cluster.WhyUnsupported, (_, _) => cluster),
        WritesReport = _ => false,
        CleanupFailed = failure => Assert.Fail(failure.Message),
    };

    /// <summary>However slow the machine is, the whole schedule is applied, and clients complete at least 1,000 operations.</summary>
    public static async Task<RunRecord> RunAsync(
        this Store store, Plan plan, MemoryCluster cluster, Watcher? watcher = null, CancellationToken interrupt = default)
    {
        watcher ??= new Watcher();
        var schedule = NemesisSchedule.Create(plan);
        var run = store.TestRunOf(plan, cluster) with
        {
            Observe = _ => watcher,
            System = plan.System == Plan.ReferenceSystem ? null : SystemCatalog.Find(plan)! with { Installation = _ => null },

            // Triggers compare the time with that of their observations.
            Schedule = new RandomSchedule(plan)
            {
                Faults = new Phases<Fault>(
                    [plan.Triggers.IsEmpty ? new OwnClock(schedule, 0) : schedule, new Until(() => watcher.CompletedCount >= 1000)]),
            },
        };
        return (await run.RunAsync(interrupt)).Record;
    }

    /// <summary>Checks the newest run again from its files.</summary>
    public static RunRecord CheckAgain(this Store store)
    {
        var path = Path.Combine(store.Root, "latest");
        var recorded = RunDirectory.Load(path);
        return TestRun.CheckAgain(RunDirectory.Open(path), recorded, recorded.Plan, Assert.Fail);
    }
}

/// <summary>A schedule whose time passes only by the waits that it asks for, so that a late timer skips nothing.</summary>
internal sealed record OwnClock(IGenerator<Fault> Inner, long NowNs) : IGenerator<Fault>
{
    public Step<Fault> Next(Context context) => Inner.Next(context with { NowNs = NowNs }) switch
    {
        Step<Fault>.Pending { UntilNs: { } untilNs } pending =>
            new Step<Fault>.Pending(context.NowNs + untilNs - NowNs, new OwnClock(pending.Then, untilNs)),
        var step => step.Wrap(inner => this with { Inner = inner }),
    };
}

/// <summary>No faults, until a condition holds.</summary>
internal sealed record Until(Func<bool> IsOver) : IGenerator<Fault>
{
    public Step<Fault> Next(Context context) =>
        IsOver() ? new Step<Fault>.Done() : new Step<Fault>.Pending(context.NowNs + 1_000_000, this);
}

/// <summary>Collects the progress events of a run, and lets a test react to them.</summary>
internal sealed class Watcher : IRunObserver
{
    private int _completed;

    public Action<Phase> OnPhase { get; init; } = _ => { };

    public Action<Receipt> OnFault { get; init; } = _ => { };

    public int CompletedCount => _completed;

    public List<string> Notices { get; } = [];

    public void PhaseStarted(PhaseStarted phase) => OnPhase(phase.Phase);

    public void OperationCompleted(EventType type, string f, long latencyNs) => Interlocked.Increment(ref _completed);

    public void FaultApplied(Receipt receipt) => OnFault(receipt);

    public void LeaderChanged(LeaderSeen leader)
    {
    }

    public void Notice(string line) => Notices.Add(line);
}
