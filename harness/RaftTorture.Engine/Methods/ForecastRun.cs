using System.Diagnostics;
using RaftTorture.Engine.Sweeps;
using RaftTorture.Running.Lockstep;

namespace RaftTorture.Engine.Methods;

/// <summary>Runs the <see cref="ForecastTrial"/> on a real cluster, to make a <see cref="Forecast"/>.</summary>
public static class ForecastRun
{
    /// <summary>A system that is not calibrated by then is calibrated by its first sweep.</summary>
    private const int TimeLimitSeconds = 210;

    /// <summary>The share of its time limit after which it gives up its episodes. Only the calibration may take all of it.</summary>
    private const double EpisodeShare = 0.4;

    /// <summary>
    /// How long the test of a rule takes, compared with the start and the calibration of a cluster. With etcd, dqlite and tiny-raft it is
    /// about a third. The rest is for setups that must be repeated.
    /// </summary>
    private const double TestShare = 0.5;

    /// <summary>Makes the forecast for a validation, in a process of its own.</summary>
    /// <param name="files">An empty directory for the cluster.</param>
    /// <param name="startAsync">Runs the <see cref="MethodRun"/> of a directory, and returns the reason if it failed, or else null.</param>
    public static async Task<Forecast> StartAsync(
        ValidationSubject subject, CampaignPlan plan, RunDirectory files,
        Func<Plan, RunDirectory, CancellationToken, Task<string?>> startAsync, int? jobs, CancellationToken interrupt)
    {
        var each = new CampaignCase(0, plan.Worlds[0], plan.Systems[0], null, null, plan.FirstSeed)
        {
            Method = Method.Fuzz,
            TimeLimitSeconds = TimeLimitSeconds,
        };
        try
        {
            var run = subject.WhyNoLockstep is { } why ? throw new PlanException(why) : subject.PlanOf(each, plan);
            MethodRun.Prepare(files, run, new(each, jobs) { IsForecast = true });
            var problem = await startAsync(run, files, interrupt);
            var result = MethodRun.ReadReport(files)?.Result;
            return result?.Forecast
                ?? new() { WhyNoLockstep = result?.Sentence ?? problem ?? "it left no result", IsBroken = result?.IsUnusable ?? true };
        }
        catch (PlanException refused)
        {
            return new() { WhyNoLockstep = refused.Message.ReplaceLineEndings(" ") };
        }
    }

    /// <summary>Runs the cluster in the process of the forecast.</summary>
    /// <returns>The forecast, and the calibration for the sweeps. After a failure they calibrate again, to meet it too.</returns>
    internal static async Task<MethodReport> RunAsync(TestRun template, int? jobs, CancellationToken interrupt)
    {
        var (watch, limit) = (Stopwatch.StartNew(), TimeSpan.FromSeconds(template.Plan.TimeLimitSeconds));
        SteppedTrial? trial = null;
        TimeSpan? calibrated = null;
        var hasStarted = false;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(interrupt);
        stop.CancelAfter(limit);

        var plan = ForecastTrial.PlanFrom(template.Plan);
        var schedule = new LockstepSchedule("the forecast", cluster => trial = ForecastTrial.Create(plan, cluster, new()))
        {
            Started = () => hasStarted = true,
            Learned = _ => NoteCalibration(),
        };
        var run = await (template with { Plan = plan, Schedule = schedule, WritesReport = each => each == Validity.Invalid })
            .RunAsync(stop.Token);
        var verdict = run.Record.Verdict;
        var failure = verdict.Validity == Validity.Invalid ? $"{verdict.Summary}. Its report is {run.Directory.Report}" : null;
        if (failure is null)
            NodeData.Delete(run.Directory.Path, template.Warn);

        var isTooSlow = stop.IsCancellationRequested && hasStarted && failure is null;
        var forecast = trial is not null && (trial.Conductor.IsCalibrated || isTooSlow)
            ? Predict(trial, template with { Plan = plan }, calibrated ?? watch.Elapsed, jobs)
            : new() { WhyNoLockstep = RuleOutcome.WithBlocker(verdict.Summary, RuleOutcome.BlockerOf(verdict)), IsBroken = true };
        var profile = failure is null && trial is { Conductor.IsCalibrated: true } ? trial.Conductor.Profile.ForNextSweep() : null;
        if (profile is { IsMeasured: true } && !interrupt.IsCancellationRequested)
        {
            var problem = await new ExactReplay(template, run.Directory.Path).FindObstacleAsync(profile, interrupt);
            profile = profile with { ReplayProblem = problem };
            forecast = forecast with { Observations = [.. forecast.Observations, ForecastTrial.DescribeReplay(problem)] };
        }

        forecast = forecast with { Failure = failure, Seconds = watch.Elapsed.TotalSeconds };
        return new(new(0, verdict.Validity) { Forecast = forecast }) { Habits = profile };

        void NoteCalibration()
        {
            calibrated ??= watch.Elapsed;
            stop.CancelAfter(TimeSpan.FromTicks(Math.Max(0, ((EpisodeShare * limit) - watch.Elapsed).Ticks)));
        }
    }

    /// <param name="calibration">How long the cluster took to start and to be calibrated.</param>
    private static Forecast Predict(SteppedTrial trial, TestRun run, TimeSpan calibration, int? jobs)
    {
        var (c, system) = (trial.Conductor, run.System ?? SystemCatalog.Find(run.Plan));
        var speedup = Math.Min(Environment.ProcessorCount, jobs ?? int.MaxValue);
        return new()
        {
            Observations = [.. ForecastTrial.Describe(trial)],
            Untestable = [.. ForecastTrial.FindUntestable(trial, system?.ComposeNodes?.Length)],
            Lacks = [.. MissingPrerequisites.Find(c.Abilities, c.Profile, run.Plan, system).Select(each => each.Id)],
            SecondsPerTest = TestShare * calibration.TotalSeconds / speedup,
        };
    }
}
