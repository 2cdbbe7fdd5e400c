using System.Collections.Concurrent;
using System.Diagnostics;
using RaftTorture.Engine.Jobs;
using RaftTorture.Engine.Methods;

namespace RaftTorture.Engine.Campaigns;

/// <summary>Runs the cases of a <see cref="Validation"/>: it writes the plan of each, starts it, and reads its result.</summary>
/// <remarks>
/// A case is one job of the validation, such as a real-time run or a <em>sweep</em>: many lockstep tests, either the rules or
/// the activities with their search.
/// </remarks>
/// <param name="startAsync">
/// Runs the <see cref="MethodRun"/> of a directory, and returns the reason if it failed, or else null. Unit tests replace
/// this function.
/// </param>
/// <param name="maxJobs">The maximum number of concurrent cases, and of concurrent trials in a sweep; null for the default.</param>
public sealed class ValidationCases(
    ValidationSubject subject, CampaignDirectory directory, Func<Plan, RunDirectory, CancellationToken, Task<string?>> startAsync,
    int? maxJobs = null)
{
    private readonly ConcurrentDictionary<int, (RunDirectory Files, bool IsSweep)> _running = new();
    private readonly CaseFiles _files = new(Console.Error.WriteLine);
    private readonly Lock _gate = new();

    /// <summary>The calibration, which all sweeps use. A resumed validation may be on another machine, so it measures again.</summary>
    private SystemProfile? _profile, _baselineProfile;

    /// <summary>The forecast until the next sweep has recorded it.</summary>
    private Forecast? _forecast;

    private string RealTimeMark => Path.Combine(directory.In("runs"), ".real-time");

    /// <summary>Creates the loop that runs the cases.</summary>
    /// <param name="forecasted">Receives the forecast. A retest makes none.</param>
    /// <param name="shrinker">Shrinks the findings of real-time tests; null if that is not possible.</param>
    /// <param name="spent">How much of the budget the preparations have used.</param>
    public ValidationRun CreateRun(Action<Forecast> forecasted, ICaseRunner? shrinker = null, TimeSpan spent = default)
    {
        var plan = directory.Identity.Plan;
        var byMachine = WorldCatalog.Find(plan.Worlds[0]).RunsSideBySide ? MachineCapacity.Read().RunsBesideLockstep : 1;
        return new(directory, RunAsync)
        {
            RealTimeJobs = Math.Min(byMachine, maxJobs - 1 ?? int.MaxValue),
            ForecastAsync = plan.IsRetest ? null : ForecastAsync,
            Forecasted = forecasted,
            Shrinker = shrinker,
            Spent = spent,
        };
    }

    /// <summary>The counts of a sweep that is running, and the ids of its settled findings; null for any other case.</summary>
    public (string Counts, IEnumerable<string> Findings)? ProgressOf(CampaignCase each) =>
        _running.TryGetValue(each.Number, out var running) && MethodRun.ReadReport(running.Files) is { Progress: { } counts } report
            ? (counts, report.SettledIds)
            : null;

    internal async Task<CaseResult> RunAsync(CampaignCase each, CancellationToken interrupt)
    {
        if (each.IsSweep && subject.WhyNoLockstep is { } why)
            return MethodRun.ForBuild(each, MethodRun.LeftOut(each, why), IdOf(each));
        var (result, report, path) = await StartAsync(each, each.IsOnBaseline ? subject.Baseline! : subject, interrupt);
        if (report?.Habits is not null && each.IsOnBaseline)
            _baselineProfile = report.Habits;
        else if (report?.Habits is not null)
            _profile = report.Habits;
        result = MethodRun.ForBuild(each, result, IdOf(each)) with
        {
            Forecast = each.IsSweep ? Interlocked.Exchange(ref _forecast, null) : null,
            LateFiles = each.IsOnBaseline ? null : subject.Build?.AddLateFiles(report?.Files ?? []),
            ChangedFile = subject.Build?.FindChangedFile() ?? subject.Baseline?.Build?.FindChangedFile(),
        };
        if (result.ChangedFile is not null)
            result = result with { Tests = [.. result.Tests.Select(test => test with { Build = TestedBuild.Changed })] };
        return path is null ? result : _files.Prune(each, result, path);
    }

    /// <summary>Runs a case on this build or on the baseline.</summary>
    /// <returns>Its result, what its process has reported, and its directory. The last two are null if its plan was refused.</returns>
    private async Task<(CaseResult Result, MethodReport? Report, string? Path)> StartAsync(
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
        UpdateRunning(() => _running[each.Number] = (files, each.IsSweep));
        string? problem;
        try
        {
            problem = await startAsync(plan, files, interrupt);
        }
        finally
        {
            UpdateRunning(() => _running.TryRemove(each.Number, out _));
        }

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

    /// <summary>Keeps the file that tells a sweep's process whether a real-time test shares the machine.</summary>
    private void UpdateRunning(Action change)
    {
        using var scope = _gate.EnterScope();
        change();
        File.Delete(RealTimeMark);
        if (_running.Values.Any(each => !each.IsSweep))
            File.OpenHandle(RealTimeMark, FileMode.CreateNew, FileAccess.Write).Dispose();
    }

    private async Task<Forecast> ForecastAsync(CancellationToken interrupt)
    {
        var files = RunDirectory.CreateNext(directory.In("runs"), "forecast");
        var forecast = await ForecastRun.StartAsync(subject, directory.Identity.Plan, files, startAsync, maxJobs, interrupt);
        _profile = MethodRun.ReadReport(files)?.Habits;
        _forecast = interrupt.IsCancellationRequested ? null : forecast;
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
            RealTimeMark = RealTimeMark,
            Habits = each.IsOnBaseline ? _baselineProfile : _profile,
            TestedProfile = each.IsOnBaseline ? _profile : null,
            Baseline = older is null ? null : plan.Baseline! with { Version = older },
            LogsFiles = each.IsSweep && build is { Build: not null, RunsFromImages: false },
            StopsUnlessExpected = stops && plan.Expected is { Findings.Count: > 0 } expected ? expected : null,
        };
    }
}
