using System.Collections.Immutable;
using System.Diagnostics;
using System.Text.Json.Serialization;
using RaftTorture.Engine.Jobs;
using RaftTorture.Engine.Verdicts;
using RaftTorture.Reporting.Exports;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults.Points;

namespace RaftTorture.Engine.Points;

/// <summary>The result of testing one crash point.</summary>
/// <param name="Trigger">The fault and its point, as a plan writes them.</param>
/// <param name="Repeat">The command that reproduces the test.</param>
/// <param name="Directory">The directory of its run, relative to the folder of all runs.</param>
internal sealed record PointResult(string Trigger, Validity Validity, string Sentence, bool IsReached, string Repeat, string Directory, double Seconds)
{
    /// <summary>Whether the harness failed, or a node was crashed and the checks could not decide.</summary>
    public bool IsInconclusive { get; init; }

    /// <inheritdoc cref="TestRunResult.StoreProblem"/>
    [JsonIgnore]
    public string? StoreProblem { get; init; }

    public Trial ToTrial() => new("points", Trigger, Validity, "point", Sentence) { Seconds = Seconds, Details = Repeat, File = Directory };
}

/// <summary>Tests crash points, each in its own short run.</summary>
/// <param name="template">The run from which all tests are derived. Its plan has no faults.</param>
internal sealed class PointTrialRunner(TestRun template, string directory)
{
    /// <summary>Records the crash points of all activities.</summary>
    public async Task<ImmutableArray<ActivityPoints>> RecordAsync(Action<string> report, CancellationToken interrupt)
    {
        ImmutableArray<ActivityPoints> steps = [];
        var effects = PointFaultGenerator.EffectsIn(template.Plan.World); // With power cuts, so that a lack of root is reported first.
        var run = RunOf(template.Plan with { Nemesis = ["point"], PointEffects = effects }, "recording");
        await run.WithClusterAsync(
            async cluster =>
            {
                TestRun.ValidateFaults(run.Plan, NemesisCatalog.Kinds(run.Plan), cluster.WhyUnsupported);
                steps = await new PointRecording(run.Plan, cluster, report).RecordAsync(interrupt);
            },
            interrupt);
        return steps;
    }

    /// <summary>Tests one crash point. An inconclusive test is repeated once, because it would make the verdict unknown.</summary>
    /// <param name="program">Starts <c>raft-torture</c> for a parallel run; null to run in this process, which is faster.</param>
    /// <param name="interrupt">Ends the run early.</param>
    public async Task<(PointResult Result, Overload Overload)> PlayAsync(
        PointTestCase trial, string[]? program, CancellationToken interrupt)
    {
        var first = await TestOnceAsync(trial, program, interrupt);
        if (!first.Result.IsInconclusive || interrupt.IsCancellationRequested)
            return first;
        var second = await TestOnceAsync(trial, program, interrupt);
        return second.Result.Validity == Validity.Unknown ? first : second;
    }

    private async Task<(PointResult Result, Overload Overload)> TestOnceAsync(
        PointTestCase trial, string[]? program, CancellationToken interrupt)
    {
        var start = Stopwatch.GetTimestamp();
        var run = RunOf(template.Plan with { Triggers = [trial.Trigger] }, "strike");
        var (result, overload) = (new PointResult(trial.Trigger, Validity.Unknown, "", IsReached: true, run.Repeat, "", 0), Overload.None);
        try
        {
            var (record, files) = await RunAsync(run, program, interrupt);

            // The cluster did start when its points were recorded. So if a node exits now, the crash during its startup has broken it.
            var isNodeBroken = trial.Strike.Step == ClusterActivity.Start && RunVerdict.HasNodeEndedAtStart(record.Verdict);
            result = result with
            {
                Validity = isNodeBroken ? Validity.Invalid : record.Verdict.Validity,
                Sentence = record.Verdict.Summary.ReplaceLineEndings(" "),
                IsReached = RunVerdict.IsFailedStart(record.Verdict) || record.Receipts.Any(IsInjectedCrash),
                Directory = Path.GetRelativePath(directory, files.Path),
                StoreProblem = FullDiskWatch.ProblemIn(record.Verdict),
            };
            var doubt = RuleOutcome.WhyInconclusive(record.Verdict, result: null, isCutShort: interrupt.IsCancellationRequested);
            result = result with { IsInconclusive = result.IsReached && doubt is not null };
            overload = interrupt.IsCancellationRequested ? Overload.None : record.ToOverload();
            if (result.Validity == Validity.Valid)
                DeleteData(files, run.Plan);
        }
        catch (Exception failure) when (failure is ClusterException or IOException or OperationCanceledException)
        {
            result = result with { Validity = Validity.Unknown, Sentence = failure.Message.ReplaceLineEndings(" "), IsInconclusive = true };
            result = result with { StoreProblem = FullDisk.IsCause(failure) ? failure.Message : FullDisk.Find(directory) };
        }

        return (result with { Seconds = Stopwatch.GetElapsedTime(start).TotalSeconds }, overload);
    }

    private static async Task<(RunRecord, RunDirectory)> RunAsync(TestRun run, string[]? program, CancellationToken interrupt)
    {
        if (program is null)
        {
            var (record, files, _) = await run.RunAsync(interrupt);
            return (record, files);
        }

        var created = run.CreateDirectory();
        var child = await ChildRun.RunAsync([.. program, "run", .. run.Programs.Flags], run.Plan, created, interrupt);
        if (child is { Record: { } recorded, Problem: { } problem } && !RunVerdict.IsFailedStart(recorded.Verdict))
            run.CleanupFailed(new ClusterException(problem));
        return (child.Record ?? throw new ClusterException(child.Problem!), created);
    }

    private static bool IsInjectedCrash(Receipt receipt) => receipt is { Kind: FaultKind.Point, IsHeal: false, Confirmed: true };

    /// <summary>Deletes the nodes' data of a valid run, because hundreds of runs would fill the disk.</summary>
    private static void DeleteData(RunDirectory run, Plan plan)
    {
        foreach (var data in plan.Nodes.Select(node => Path.Combine(run.Path, "nodes", node, "data")).Where(Directory.Exists))
            Directory.Delete(data, recursive: true);
    }

    private TestRun RunOf(Plan plan, string name) =>
        template with { Plan = plan, CreateDirectory = () => RunDirectory.CreateNext(directory, name) };
}
