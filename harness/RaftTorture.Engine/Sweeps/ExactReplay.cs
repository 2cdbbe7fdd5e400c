using RaftTorture.Linux.Clocks;
using RaftTorture.Running.Lockstep;

namespace RaftTorture.Engine.Sweeps;

/// <summary>Measures whether runs under the seeded scheduler repeat step for step, by running them again.</summary>
/// <param name="template">Has the system.</param>
/// <param name="directory">Where each run has its files until it has ended.</param>
internal sealed class ExactReplay(TestRun template, string directory)
{
    /// <summary>A system that the scheduler cannot run must not use up a search.</summary>
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(90);

    /// <summary>A seed that no earlier run is likely to have had, because one that has passed proves nothing about another build.</summary>
    public static ClusterSeed NewSeed() => new(Random.Shared.NextInt64(1L << 40), DateTimeOffset.UtcNow.ToUnixTimeSeconds() + 1);

    /// <summary>Runs one short test twice.</summary>
    /// <returns>Why the system needs the kernel's scheduler, or an empty text if both runs took the same steps.</returns>
    public async Task<string> FindObstacleAsync(SystemProfile calibration, CancellationToken interrupt)
    {
        if (!Timekeeper.CanSeed)
            return "the seeded scheduler needs the tracer on x86-64";
        using var stop = interrupt.WithTimeout(CheckTimeout);
        var plan = ForecastTrial.PlanOfReplayCheck(template.Plan) with { Scheduler = Schedulers.Seeded, ClusterSeed = NewSeed() };
        try
        {
            var (first, verdict) = await RunAsync(plan, cluster => ForecastTrial.Create(plan, cluster, calibration), stop.Token);
            if (first is null || verdict.Validity == Validity.Invalid)
                return $"a test did not pass under the seeded scheduler: {verdict.Summary}";
            var (second, _) = await RunAsync(plan, cluster => ForecastTrial.Create(plan, cluster, calibration), stop.Token);
            return first.Steps == second?.Steps ? "" : "two runs of one test with one seed took different steps";
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return "the time was up before one test had run twice";
        }
        catch (PlanException refused)
        {
            return refused.Message;
        }
    }

    /// <summary>Replays the recording of a failure, and notes in it whether that failed with the same steps.</summary>
    public async Task<RunRecording> MeasureAsync(RunRecording failed, CancellationToken stop)
    {
        var plan = failed.ApplyTo(template.Plan);
        var (again, verdict) = await RunAsync(plan, LockstepSchedule.ForRecording(failed, plan).CreateTrial, stop);
        return failed with { IsExact = verdict.Validity == Validity.Invalid && again?.Steps == failed.Steps };
    }

    /// <returns>No recording if the cluster did not get to its scenario.</returns>
    private async Task<(RunRecording? Recording, Verdict Verdict)> RunAsync(
        Plan plan, Func<ILockstepCluster, SteppedTrial> createTrial, CancellationToken stop)
    {
        SteppedTrial? trial = null;
        var run = template with
        {
            Plan = plan,
            Schedule = new LockstepSchedule("a replay", cluster => trial = createTrial(cluster)),
            CreateDirectory = () => RunDirectory.At(Path.Combine(directory, $"exact-{plan.ClusterSeed!.Number}")),
            Observe = _ => new NoObserver(),
            WritesReport = _ => false,
            Warn = _ => { },
        };
        var (record, files, _) = await run.RunAsync(stop);
        Directory.Delete(files.Path, recursive: true);
        stop.ThrowIfCancellationRequested();
        var hasBegun = trial is { Conductor.HasBegunScenario: true } || record.Verdict.Validity == Validity.Invalid;
        return (hasBegun ? RunRecording.Create(plan, plan.ClusterSeed!, trial!, record.Moves) : null, record.Verdict);
    }
}
