using RaftTorture.Checking.Histories;
using RaftTorture.Engine.Jobs;
using RaftTorture.Engine.Shrinking;
using RaftTorture.Engine.Verdicts;
using RaftTorture.Reporting.Violations;

namespace RaftTorture.Engine.Campaigns;

/// <summary>
/// Runs in real time. Each is a <see cref="TestRun"/> in a <c>raft-torture run</c> of its own, so that a crash or leftovers of one run do
/// not affect the others.
/// </summary>
/// <param name="directory">The campaign's directory. The runs are kept below <c>runs</c>.</param>
/// <param name="program">The command that starts <c>raft-torture</c>.</param>
/// <param name="flagsOf">The flags of <c>run</c> that select a system of the plan.</param>
/// <param name="jobs">Decides how many runs are side by side.</param>
public sealed class RealCases(
    CampaignPlan plan, CampaignDirectory directory, string[] program, Func<string, string[]> flagsOf, JobPool jobs) : ICaseRunner
{
    /// <summary>The flags that say what the nodes are, and not what a run does with them. Each takes a value.</summary>
    private static readonly string[] SystemFlagNames =
    [
        "--node-arg", "--system-option", "--mutant", "--snapshot-threshold", "--node-binary", "--other-node-binary", "--node-image",
        "--other-node-image",
    ];

    public JobPool Jobs => jobs;

    /// <summary>Those of the flags of <c>run</c> that say what the nodes are, with their values.</summary>
    public static IEnumerable<string> SystemFlags(IEnumerable<string> runFlags)
    {
        var isValue = false;
        foreach (var word in runFlags)
        {
            var isFlag = !isValue && SystemFlagNames.Contains(word.Split('=')[0]);
            if (isFlag || isValue || word == "--trace")
                yield return word;
            isValue = isFlag && !word.Contains('=');
        }
    }

    public async Task<(CaseResult? Result, Overload Overload)> PlayAsync(CampaignCase each, CancellationToken interrupt)
    {
        var files = RunDirectory.CreateNext(directory.In("runs"), NameOf(each));
        var run = await RunAsync(each, files, interrupt);
        if (run.IsRefused && each.Known is null) // The plan of a known finding may be outdated, which must not end the campaign.
            throw new PlanException($"{each} cannot be run: {run.Problem}");
        var result = ResultOf(each, run, files) with { Seconds = run.Seconds };

        // Of an interrupted run, only a certain failure counts.
        return !interrupt.IsCancellationRequested ? (result, run.Record.ToOverload())
            : (result.Validity == Validity.Invalid && run.Record.ToOverload() != Overload.MayHaveDecided ? result : null, Overload.None);
    }

    private Task<ChildRun> RunAsync(CampaignCase each, RunDirectory files, CancellationToken interrupt) =>
        each.Known is { Plan: { } shrunk }
            ? ChildRun.RunAsync(
                [.. program, "run", .. flagsOf(each.System), .. SystemFlags(plan.RunFlags)], ReplayPlan(each, shrunk), files, interrupt)
            : ChildRun.RunAsync([.. program, .. Arguments(each)], plan: null, files, interrupt);

    /// <summary>That takes minutes, so controls are not shrunk, and nothing is if the plan asks for no reruns.</summary>
    public async Task<ShrunkFailure?> ShrinkAsync(Finding bug, TimeSpan budget, Action<string> report, CancellationToken interrupt)
    {
        if (bug.IsControl || plan.Reruns == 0 || bug.Directory is not { } run)
            return null;
        var failed = RunDirectory.Load(directory.In(run));
        if (failed.Plan.Traits().IsStepped || failed.Plan.Operation is not null)
            return null; // Its scenario has nothing to remove.
        var trials = new ShrinkTrials(failed, directory.In(run), program, jobs);
        var shrunk = await new RunShrinker(failed, trials, report)
            .ShrinkAsync(budget < RunShrinker.DefaultBudget ? budget : RunShrinker.DefaultBudget, interrupt);
        if (shrunk is null)
            return null;
        ArtifactWriter.AddShrunkPlan(RunDirectory.Open(directory.In(run)), failed, shrunk.Yaml, report);
        return new(bug.Case.Number, shrunk.Size, shrunk.IsSmallest, [shrunk.Sentence], shrunk.Yaml, Symptoms: [])
        {
            Rate = shrunk.Rate,
            Flags = failed.ProgramFlags,
        };
    }

    /// <summary>The folder of a case below <c>runs</c>.</summary>
    public static string NameOf(CampaignCase each) => $"case-{each.Number}";

    /// <summary>Without the options of the system, because this campaign has today's, and those may have cured the finding.</summary>
    private static Plan ReplayPlan(CampaignCase each, string yaml) => PlanYaml.Parse(yaml) with
    {
        NodeArguments = [],
        SystemOptions = [],
        SnapshotThreshold = new Plan { Seed = each.Seed }.SnapshotThreshold,
    };

    private IEnumerable<string> Arguments(CampaignCase each) =>
    [
        "run", .. each.Flags(),
        .. flagsOf(each.System),
        .. each.Nodes is { } nodes && SystemCatalog.ComposeNodesOf(new Plan { Seed = 0, System = each.System }) is null
            ? ["--node-count", $"{nodes}"]
            : Array.Empty<string>(),
        .. plan.RunFlags,
    ];

    private static CaseResult ResultOf(CampaignCase each, ChildRun run, RunDirectory files) => run is { Problem: null, Record: { } record }
        ? ResultOf(each, record, $"runs/{NameOf(each)}/{Path.GetFileName(files.Path)}")
        : new(each.Number, Validity.Unknown) { IsHarnessFailure = true, Sentence = run.Problem! };

    internal static CaseResult ResultOf(CampaignCase each, RunRecord run, string directory) => new(each.Number, run.Verdict.Validity)
    {
        Signature = run.Verdict.Validity == Validity.Invalid ? RunVerdict.SignatureOf(run.Verdict) : null,
        Cause = run.Incidents.FirstOrDefault()?.Cause,
        Coverage = run.Coverage.IsEmpty ? null : run.Coverage,
        Sentence = $"{Headline.Create(run)}",
        Faults = run.Receipts.Count(receipt => receipt is { IsHeal: false, Confirmed: true }),
        Operations = run.History.Count(e => e.Type == EventType.Invoke && !e.Process.IsNemesis),
        Conditions = run.Plan.Traits().IsStepped ? null : RunConditions.From(run, choosesFamilies: !NamesFamilies(each)),
        Directory = directory,
        SystemVersion = run.TestedVersion,
    };

    private static bool NamesFamilies(CampaignCase each)
    {
        IEnumerable<string> nemesis = each.Known?.Plan is { } yaml ? PlanYaml.Parse(yaml).Nemesis
            : each.Nemesis?.Split(',', StringSplitOptions.TrimEntries) ?? [];
        return nemesis.Except([PlanDefaults.Paced, NemesisCatalog.Custom]).Any();
    }
}
