using System.Globalization;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Jobs;
using RaftTorture.Engine.Points;
using RaftTorture.Engine.Sweeps;
using RaftTorture.Engine.Verdicts;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Rules;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Engine.Campaigns;

/// <summary>Runs each case of a <see cref="Validation"/> as the command of its method, in a process of its own.</summary>
/// <param name="program">The command that starts <c>raft-torture</c>.</param>
/// <param name="flagsOf">The flags that select the system.</param>
/// <param name="jobs">Decides how many paced runs are side by side.</param>
/// <param name="maxJobs">For the trials of a sweep; null for its default.</param>
public sealed class ValidationCases(
    CampaignPlan plan, CampaignDirectory directory, string[] program, Func<string, string[]> flagsOf, JobPool jobs, int? maxJobs)
    : ICaseRunner
{
    private readonly RealCases _runs = new(plan, directory, program, flagsOf, jobs);
    private volatile RunDirectory? _sweep;
    private string[] _progress = [];

    public JobPool Jobs => jobs;

    /// <summary>The counts of the sweep that is running, and then the names of its findings; empty if there is none.</summary>
    public IReadOnlyList<string> SweepProgress
    {
        get
        {
            try
            {
                return _progress = _sweep is { } sweep ? File.ReadAllLines(Path.Combine(sweep.Path, Sweep.ProgressFile)) : [];
            }
            catch (IOException)
            {
                return _progress; // It has had no trial yet, or has just ended.
            }
        }
    }

    private string[] SweepFlags =>
        [.. plan.RunFlags.Intersect([Validation.StopFlag]), .. maxJobs is null ? [] : (string[])["--jobs", $"{maxJobs}"]];

    /// <summary>The result of a case that is a sweep, a trial or a paced run.</summary>
    public static CaseResult ResultOf(CampaignCase each, RunRecord record, RunDirectory files)
    {
        if (RunVerdict.IsFailedStart(record.Verdict) && each.Method != Method.Run)
            return LeftOut(each, $"the cluster does not start in lockstep: {record.Verdict.Summary}");
        var result = RealCases.ResultOf(each, record, files);
        var (folder, rows) = (result.Directory!, SweepRow.AllIn(record.Verdict));
        IEnumerable<Sighting> sightings =
            rows.Count > 0 ? rows.Select(SightingOf).OfType<Sighting>()
            : result.Validity != Validity.Invalid ? []
            : each.Method == Method.Fuzz ? [Sightings.FromEpisodes(record, folder, RepeatCommand.For(record))]
            : [Sightings.FromRun(record, each.Known is null ? $"seed {each.Seed}" : "a known finding", result.Signature!, folder)];
        return result with
        {
            Details = new()
            {
                Sightings = [.. sightings],
                Items = [.. rows.Where(IsItem).Select(ItemOf)],
                Lacks = record.Environment.FirstOrDefault(entry => entry.Key == Unlock.EnvironmentName).Value?.Split(',') ?? [],
                Nodes = each.Method == Method.Run ? record.Plan.Nodes.Length : null,
            },
        };

        Sighting? SightingOf(SweepRow row) => row switch
        {
            RuleRow { Validity: Validity.Invalid } rule => Sightings.FromRule(rule, folder),
            FuzzRow { State: FuzzState.Finding } => Sightings.FromEpisodes(
                RunDirectory.Load(Path.Combine(files.Path, row.Directory!)), $"{folder}/{row.Directory}", row.Repeat!),
            _ => null,
        };

        static bool IsItem(SweepRow row) =>
            row is RuleRow rule ? rule.Rule != RaftTorture.Lockstep.Rule.Restart : row is not FuzzRow { State: FuzzState.Finding };

        static TestedItem ItemOf(SweepRow row) => new(row.Name, row.Validity, row.Why)
        {
            IsSkipped = row.IsSkipped,
            Accidents = (row as FuzzRow)?.Accidents ?? new Dictionary<string, int>(),
        };
    }

    /// <summary>The result of a case whose method cannot run here.</summary>
    public static CaseResult LeftOut(CampaignCase each, string why) =>
        new(each.Number, Validity.Unknown) { Sentence = why, Details = new() { IsLeftOut = true } };

    /// <summary>Why this machine has no lockstep; null if it has.</summary>
    public static string? WhyNoLockstep() =>
        new NetnsAbility().Probe().Ability is { Works: false } missing ? $"{missing.Words}: {missing.Remedy}" : null;

    public async Task<(CaseResult? Result, Overload Overload)> PlayAsync(CampaignCase each, CancellationToken interrupt)
    {
        if (each.Method is Method.Check or Method.Points)
        {
            var result = await (each.Method == Method.Check ? CheckAsync(each, interrupt) : StrikeAsync(each, interrupt));
            return (interrupt.IsCancellationRequested && result.Validity != Validity.Invalid ? null : result, Overload.None);
        }

        if (each.Method != Method.Run && WhyNoLockstep() is { } why)
            return (LeftOut(each, why), Overload.None);
        var files = RunDirectory.CreateNext(directory.In("runs"), RealCases.NameOf(each));
        var run = await (each.Method == Method.Run ? _runs.RunAsync(each, files, interrupt) : SweepAsync(each, files, interrupt));
        return RealCases.Conclude(
            run.IsRefused ? LeftOut(each, Reason(run))
            : run.Record is { } record && (run.Problem is null || record.Verdict.Validity != Validity.Valid) ? ResultOf(each, record, files)
            : RealCases.ResultOf(each, run, files),
            run,
            interrupt);
    }

    public Task<ShrunkFailure?> ShrinkAsync(FoundBug bug, TimeSpan budget, Action<string> report, CancellationToken interrupt) =>
        _runs.ShrinkAsync(bug, budget, report, interrupt);

    private static string Reason(ChildRun run) => run.LastError.Split($"{RepeatCommand.Installed}: ", 2)[^1];

    private async Task<ChildRun> SweepAsync(CampaignCase each, RunDirectory files, CancellationToken interrupt)
    {
        string[] command =
        [
            .. program, "run", "--world", WorldCatalog.Lockstep, "--seed", $"{each.Seed}", "--time-limit", $"{each.TimeLimitSeconds}",
            .. SweepFlags, .. flagsOf(each.System), .. RealCases.SystemFlags(plan.RunFlags, "--liveness-limit"),
            .. each.Known?.Flags ?? (each.Method == Method.Fuzz ? ["--activity", Activity.Any] : []),
            .. each.Rules is { } rules ? ["--rule", string.Join(',', rules)] : Array.Empty<string>(),
        ];
        (_sweep, _progress) = (files, []);
        var run = await ChildRun.RunAsync(command, plan: null, files, interrupt);
        _sweep = null;
        return run;
    }

    private async Task<CaseResult> CheckAsync(CampaignCase each, CancellationToken interrupt)
    {
        string[] flags = [.. RealCases.SystemFlags(plan.RunFlags), "--world", each.World, "--logs", directory.In("runs")];
        var run = await ChildRun.RunAsync([.. program, "target", "check", each.System, .. flags], interrupt);
        if (run.ExitCode == ExitCode.Valid)
            return new(each.Number, Validity.Valid) { Seconds = run.Seconds };

        // A shipped description is right. So what goes wrong is a bug of the system, which the other methods are to find and explain.
        if (run.ExitCode == ExitCode.Invalid && SystemCatalog.Names.Contains(each.System))
        {
            var step = run.Output.FirstOrDefault(line => line.StartsWith("WRONG", StringComparison.Ordinal));
            var details = new CaseDetails { FailedStep = step ?? "a failed step" };
            return new(each.Number, Validity.Valid) { Seconds = run.Seconds, Details = details };
        }

        string[] lines = [.. run.Output, .. run.Errors.Split('\n', StringSplitOptions.RemoveEmptyEntries)];
        return new(each.Number, Validity.Unknown)
        {
            Sentence = run.ExitCode == ExitCode.Invalid ? $"`raft-torture target check {each.System}` shows what is wrong" : Reason(run),
            Seconds = run.Seconds,
            Details = new() { Items = [.. lines.Select(line => new TestedItem("", Validity.Unknown, line))] },
        };
    }

    private async Task<CaseResult> StrikeAsync(CampaignCase each, CancellationToken interrupt)
    {
        var store = directory.In($"runs/{RealCases.NameOf(each)}");
        var minutes = (each.TimeLimitSeconds / 60.0)?.ToString(CultureInfo.InvariantCulture);
        string[] flags = ["--seed", $"{each.Seed}", "--budget", $"{minutes}", "--min-coverage", "0", "--store", store, .. SweepFlags];
        var run = await ChildRun.RunAsync(
            [.. program, "points", .. flags, .. flagsOf(each.System), .. RealCases.SystemFlags(plan.RunFlags)], interrupt);
        var strikes = PointSweep.ResultsIn(store).ToList();
        if (strikes.Count == 0)
            return LeftOut(each, run.ExitCode > ExitCode.Unknown || run.Output.Count == 0 ? Reason(run) : run.Output[^1]);
        var sightings =
            from strike in strikes
            where strike.Validity == Validity.Invalid
            let record = RunDirectory.Load(strike.Directory)
            let signature = record.Verdict.Validity == Validity.Invalid
                ? RunVerdict.SignatureOf(record.Verdict)
                : "a node did not start again"
            select Sightings.FromRun(record, strike.Trigger, signature, Path.GetRelativePath(directory.Path, strike.Directory));
        return new(each.Number, strikes.Max(strike => strike.Validity))
        {
            Seconds = run.Seconds,
            Details = new()
            {
                Sightings = [.. sightings],
                Items = [.. strikes.Select(strike => new TestedItem(strike.Trigger, strike.Validity, strike.Sentence))],
            },
        };
    }
}
