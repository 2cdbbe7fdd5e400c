using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Jobs;
using RaftTorture.Engine.Methods;
using RaftTorture.Engine.Sweeps;
using RaftTorture.Lockstep;
using RaftTorture.Running;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Engine.Campaigns;

/// <summary>Runs the cases of a <see cref="Validation"/>: it writes the plan of each, starts it, and reads its result.</summary>
/// <remarks>
/// A case is one job of the validation, such as a real-time run or a <em>sweep</em>: a suite of lockstep tests, either the rule tests or
/// the fuzz search. A real-time run is <em>late</em> if the machine was too overloaded to keep its schedule.
/// </remarks>
/// <param name="startAsync">
/// Runs the <see cref="MethodRun"/> of a directory, and returns the reason if it failed, or else null. Unit tests replace
/// this function.
/// </param>
/// <param name="maxJobs">The maximum number of concurrent cases, and of concurrent trials in a sweep; null for the default.</param>
public sealed class ValidationCases(
    ValidationSubject subject, CampaignDirectory directory, Func<Plan, RunDirectory, CancellationToken, Task<string?>> startAsync,
    int? maxJobs = null) : ICaseRunner
{
    private readonly ConcurrentDictionary<int, RunDirectory> _running = new();
    private readonly CaseFiles _files = new(Console.Error.WriteLine);
    private SweepOrders _orders = new();

    /// <summary>The calibration, which all sweeps use. A resumed validation may be on another machine, so it measures again.</summary>
    private SystemProfile? _profile, _baselineProfile;

    /// <summary>Completes when the forecast has ended, or else the first sweep has calibrated. Other cases wait for it.</summary>
    private Task? _calibration;

    /// <summary>The limit is for the cases beside the search. It shrinks while runs are late, but never to none.</summary>
    public JobPool Jobs { get; } = CreatePool(MachineCapacity.Read(), maxJobs);

    /// <summary>Whether the search pauses for the rules or the replays. An operation test then waits for them too.</summary>
    private bool AreRulesFirst => _profile is { } profile
        && new ClusterAdmission(MachineCapacity.Read(), profile.Cost).LimitFor(isSearch: true, _orders, maxJobs) == 0;

    private string OrdersPath => directory.In(CampaignDirectory.OrdersFile);

    /// <summary>Shrinks the findings of paced runs; null if that is not possible.</summary>
    public ICaseRunner? Shrinker { get; init; }

    /// <summary>Receives the forecast, which is made before the first sweep; null to make none.</summary>
    public Action<Forecast>? Forecasted { get; init; }

    /// <summary>The counts of a sweep that is running, and the ids of its settled findings; null for any other case.</summary>
    public (string Counts, IEnumerable<string> Findings)? ProgressOf(CampaignCase each) =>
        _running.TryGetValue(each.Number, out var files) && MethodRun.ReadReport(files) is { Progress: { } counts } report
            ? (counts, report.SettledIds)
            : null;

    public void Follow(SweepOrders orders)
    {
        _orders = orders;
        try
        {
            AtomicFile.Write(OrdersPath, JsonSerializer.Serialize(orders, RunJson.Line));
        }
        catch (IOException failure) when (FullDisk.IsCause(failure))
        {
            // The sweeps keep their last orders, and end by themselves on a full disk.
        }
    }

    public async Task<(CaseResult? Result, Overload Overload)> PlayAsync(CampaignCase each, CancellationToken interrupt)
    {
        var build = each.IsOnBaseline ? subject.Baseline! : subject;
        var isFirstSweep = each.IsSweep && _calibration is null && Forecasted is not null;
        var forecasting = isFirstSweep ? ForecastAsync(interrupt) : null;
        _calibration ??= forecasting;
        if (each.IsSweep && subject.WhyNoLockstep is { } why)
            return (MethodRun.ForBuild(each, MethodRun.LeftOut(each, why), IdOf(each)), Overload.None);
        each = await AfterCalibrationAsync(each);
        while (each is { Method: Method.Operations, Known: null } && AreRulesFirst && !interrupt.IsCancellationRequested)
            await Task.Delay(TrialAdmission.PollInterval, CancellationToken.None);
        var (result, report, path) = await RunAsync(each, build, interrupt);
        if (report?.Habits is not null && each.IsOnBaseline)
            _baselineProfile = report.Habits;
        else if (report?.Habits is not null)
            _profile = report.Habits;
        result = MethodRun.ForBuild(each, result, IdOf(each)) with { Forecast = forecasting is null ? null : await forecasting };
        if (subject.Build?.HasChanged() is true || subject.Baseline?.Build?.HasChanged() is true)
            result = result with { Tests = [.. result.Tests.Select(test => test with { Build = TestedBuild.Changed })] };

        // Never report MayHaveDecided, or the pool would discard the result. The ledger records the overload, and the case is repeated.
        return (path is null ? result : _files.Prune(each, result, path),
            report?.Overload is null or Overload.None ? Overload.None : Overload.Harmless);
    }

    public Task<ShrunkFailure?> ShrinkAsync(Finding bug, TimeSpan budget, Action<string> report, CancellationToken interrupt) =>
        Shrinker?.ShrinkAsync(bug, budget, report, interrupt) ?? Task.FromResult<ShrunkFailure?>(null);

    /// <summary>The search gets a job of its own, and so do the operation tests, as far as <c>--jobs</c> allows.</summary>
    internal static JobPool CreatePool(MachineCapacity machine, int? maxJobs)
    {
        var jobs = maxJobs ?? int.MaxValue;
        var beside = Math.Clamp(jobs - 1, 1, machine.RunsBesideLockstep);
        return new(beside, _ => { }) { ExtraSlots = Math.Clamp(jobs - beside, 0, 2) };
    }

    /// <summary>Runs a case on this build or on the baseline.</summary>
    /// <returns>Its result, what its process has reported, and its directory. The last two are null if its plan was refused.</returns>
    private async Task<(CaseResult Result, MethodReport? Report, string? Path)> RunAsync(
        CampaignCase each, ValidationSubject build, CancellationToken interrupt)
    {
        Plan plan;
        try
        {
            plan = build.PlanOf(each, directory.Identity.Plan);
        }
        catch (PlanException refused)
        {
            return (MethodRun.Refused(each, refused), null, null);
        }

        var (watch, files) = (Stopwatch.StartNew(), RunDirectory.CreateNext(directory.In("runs"), RealCases.NameOf(each)));
        MethodRun.Prepare(files, plan, RequestFor(each, build));
        _running[each.Number] = files;
        var process = startAsync(plan, files, interrupt);
        if (each.IsSweep && build == subject)
            _calibration ??= AwaitCalibrationAsync(files, process);
        var problem = await process;
        _running.TryRemove(each.Number, out _);

        // What a sweep had found before its process failed still counts.
        var report = MethodRun.ReadReport(files);
        var result = report?.Result ?? new CaseResult(each.Number, Validity.Unknown);
        if (report is not { Progress: null } || (problem is not null && result.Validity != Validity.Invalid))
        {
            var hasFailed = !interrupt.IsCancellationRequested;
            var sentence = hasFailed ? problem ?? "it left no result" : "it was interrupted";
            result = result with { Validity = Validity.Unknown, IsHarnessFailure = hasFailed, Sentence = sentence };
        }

        result = result with { Seconds = watch.Elapsed.TotalSeconds, IsInterrupted = interrupt.IsCancellationRequested };
        return (directory.WithOwnPaths(result, files.Path), report, files.Path);
    }

    private async Task<Forecast> ForecastAsync(CancellationToken interrupt)
    {
        var files = RunDirectory.CreateNext(directory.In("runs"), "forecast");
        var forecast = await ForecastRun.StartAsync(subject, directory.Identity.Plan, files, startAsync, maxJobs, interrupt);
        _profile = MethodRun.ReadReport(files)?.Habits;
        if (!interrupt.IsCancellationRequested)
            Forecasted!(forecast);
        return forecast;
    }

    private string? IdOf(CampaignCase each) =>
        each.IsOnBaseline ? directory.Identity.Plan.Baseline!.Fingerprint : directory.Identity.Plan.Build;

    private MethodRequest RequestFor(CampaignCase each, ValidationSubject build)
    {
        var plan = directory.Identity.Plan;
        var stops = each.IsSearch && plan.RunFlags.Contains(Validation.StopFlag);
        var older = each.Method == Method.Fuzz ? build.Baseline?.PlanOf(each, plan).System : null;
        return new(each, maxJobs)
        {
            Build = IdOf(each),
            Habits = each.IsOnBaseline ? _baselineProfile : _profile,
            Baseline = older is null ? null : plan.Baseline! with { Version = older },
            IsRetest = plan.IsRetest,
            OrdersPath = each.IsSweep ? OrdersPath : null,
            StopsUnlessExpected = stops && plan.Expected is { Findings.Count: > 0 } expected ? expected : null,
        };
    }

    /// <summary>Waits for a calibration that is in progress. The wait counts towards the time limit of a sweep.</summary>
    private async Task<CampaignCase> AfterCalibrationAsync(CampaignCase each)
    {
        var watch = Stopwatch.StartNew();
        await (_calibration ?? Task.CompletedTask);
        return each.IsSweep && each.TimeLimitSeconds is { } seconds
            ? each with { TimeLimitSeconds = Math.Max((seconds + 1) / 2, seconds - (int)watch.Elapsed.TotalSeconds) }
            : each;
    }

    private async Task AwaitCalibrationAsync(RunDirectory files, Task process)
    {
        while (MethodRun.ReadReport(files)?.Habits is null && !process.IsCompleted)
            await process.EndsWithinAsync(TrialAdmission.PollInterval);
        _profile = MethodRun.ReadReport(files)?.Habits;
    }
}
