using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Engine.Artifacts;
using RaftTorture.Engine.Jobs;
using RaftTorture.Engine.Shrinking;
using RaftTorture.Engine.Verdicts;
using RaftTorture.Reporting.Violations;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Campaigns;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;

namespace RaftTorture.Engine.Campaigns;

/// <summary>
/// Runs in real time. Each is a <see cref="TestRun"/> in a <c>raft-torture run</c> of its own, so that a crash or leftovers of one run do
/// not affect the others.
/// </summary>
/// <param name="plan">The campaign's plan.</param>
/// <param name="directory">The campaign's directory. The runs are kept below <c>runs</c>.</param>
/// <param name="program">The command that starts <c>raft-torture</c>.</param>
/// <param name="flagsOf">The flags of <c>run</c> that select a system of the plan.</param>
/// <param name="jobs">Decides how many runs are side by side.</param>
public sealed class RealCases(
    CampaignPlan plan, CampaignDirectory directory, string[] program, Func<string, string[]> flagsOf, JobPool jobs) : ICaseRunner
{
    public JobPool Jobs => jobs;

    public async Task<(CaseResult? Result, Overload Overload)> PlayAsync(CampaignCase each, CancellationToken interrupt)
    {
        var files = RunDirectory.CreateNext(directory.In("runs"), NameOf(each));
        var run = each.Known is { Plan: { } shrunk } known
            ? await ChildRun.RunAsync([.. program, "run", .. known.Flags], ReplayPlan(each, shrunk), files, interrupt)
            : await ChildRun.RunAsync([.. program, .. Arguments(each)], plan: null, files, interrupt);
        if (run.IsRefused && each.Known is null) // The plan of a known finding may be outdated, which must not end the campaign.
            throw new PlanException($"{each} cannot be run: {run.Problem}");
        var result = ResultOf(each, run, files) with { Seconds = run.Seconds };
        return !interrupt.IsCancellationRequested ? (result, run.Record.ToOverload())
            : (result.Validity == Validity.Invalid && run.Record.ToOverload() != Overload.MayHaveDecided ? result : null, Overload.None);
    }

    /// <summary>That takes minutes, so controls are not shrunk, and nothing is if the plan asks for no reruns.</summary>
    public async Task<ShrunkFailure?> ShrinkAsync(FoundBug bug, TimeSpan budget, Action<string> report, CancellationToken interrupt)
    {
        if (bug.IsControl || plan.Reruns == 0 || bug.Result.Directory is not { } run)
            return null;
        var failed = RunDirectory.Load(directory.In(run));
        if (failed.Plan.Traits().IsStepped)
            return null; // Its scenario has nothing to remove.
        var trials = new ShrinkTrials(failed, directory.In(run), program, jobs);
        var shrunk = await new RunShrinker(failed, trials, report)
            .ShrinkAsync(budget < RunShrinker.DefaultBudget ? budget : RunShrinker.DefaultBudget, interrupt);
        if (shrunk is null)
            return null;
        ArtifactWriter.AddShrunkPlan(RunDirectory.Open(directory.In(run)), failed, shrunk.Yaml, report);
        return new(bug.First.Number, shrunk.Size, shrunk.IsSmallest, [shrunk.Sentence], shrunk.Yaml, Symptoms: [])
        {
            Rate = shrunk.Rate,
            Flags = failed.ProgramFlags,
        };
    }

    private static string NameOf(CampaignCase each) => $"case-{each.Number}";

    /// <summary>The system is named as in this campaign, because its files may have moved since the plan was written.</summary>
    private static Plan ReplayPlan(CampaignCase each, string yaml) =>
        PlanYaml.Parse(yaml) is var shrunk && shrunk.System == Plan.ReferenceSystem ? shrunk : shrunk with { System = each.System };

    private IEnumerable<string> Arguments(CampaignCase each) =>
    [
        "run", .. each.Flags(),
        .. flagsOf(each.System),
        .. each.NodesIn(plan) is { } nodes && SystemCatalog.ComposeNodesOf(new Plan { Seed = 0, System = each.System }) is null
            ? ["--node-count", $"{nodes}"]
            : Array.Empty<string>(),
        .. plan.RunFlags,
    ];

    private static CaseResult ResultOf(CampaignCase each, ChildRun run, RunDirectory files) =>
        run is { Problem: null, Record: { } record }
            ? new(each.Number, record.Verdict.Validity)
            {
                Signature = record.Verdict.Validity == Validity.Invalid ? RunVerdict.SignatureOf(record.Verdict) : null,
                Cause = record.Incidents.FirstOrDefault()?.Cause,
                Coverage = record.Coverage.IsEmpty ? null : record.Coverage,
                Sentence = $"{Headline.Create(record)}",
                Faults = record.Receipts.Count(receipt => receipt is { IsHeal: false, Confirmed: true }),
                Operations = record.History.Count(e => e.Type == EventType.Invoke && !e.Process.IsNemesis),
                Directory = $"runs/{NameOf(each)}/{Path.GetFileName(files.Path)}",
            }
            : new(each.Number, Validity.Unknown) { IsHarnessFailure = true, Sentence = run.Problem! };
}
