using System.Security.Cryptography;
using RaftTorture.Campaigns;
using RaftTorture.Cli.Commands;
using RaftTorture.Cli.Progress;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Methods;
using RaftTorture.Lockstep;
using RaftTorture.Mutants;
using RaftTorture.Raft;
using RaftTorture.Replica;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Running;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Cli.Campaigns;

/// <summary>The options for directory, shard and trend that <c>campaign</c> and <c>validate</c> share, and their handling.</summary>
internal sealed class CampaignOptions
{
    /// <summary>For schedulers such as Docker Swarm, which can number their tasks only in an environment variable.</summary>
    private const string ShardVariable = "RAFTTORTURE_SHARD";

    /// <summary>
    /// The results are saved this long after an interrupt, even if runs are still healing, because a CI server kills the process a few
    /// seconds later.
    /// </summary>
    private static readonly TimeSpan MaxStopDelay = TimeSpan.FromSeconds(4);

    /// <summary>One type from each assembly that determines what a seed does.</summary>
    private static readonly Type[] Deciding =
    [
        typeof(RaftCore), typeof(ReplicaHooks), typeof(SimulatedRun), typeof(Mutant), typeof(Plan), typeof(TestRun),
        typeof(CampaignOptions),
    ];

    public Option<string> Store { get; } = CommonOptions.Store();

    public Option<int?> Jobs { get; } = CommonOptions.Jobs();

    public Option<string?> Trend { get; } = CommonOptions.Trend("trend.jsonl beside the campaigns of this name in the store");

    public Flag<string?> Out { get; } = new(
        "--out", "DIR", "The campaign's directory. Default: the latest campaign in the store if it is unfinished, otherwise a new one.");

    public Flag<string?> Part { get; } = new(
        "--shard", "K/N",
        "Run only one shard: 2/4 is the second of four. `raft-torture merge` combines the results. "
        + $"Default: ${ShardVariable}, or everything.");

    public Flag DefersVerdict { get; } = new(
        "--defer-verdict",
        "Exit with 0 when the campaign is complete, whatever it found, and leave the verdict to `merge`. "
        + "Use this with schedulers that retry failed tasks.");

    /// <summary>Identifies this build. The same sources, built in the same directory, give the same name.</summary>
    public static string BuildName =>
        Convert.ToHexStringLower(SHA256.HashData([.. Deciding.SelectMany(type => type.Module.ModuleVersionId.ToByteArray())])[..8]);

    /// <summary>The trend file that the flags name, or else the one of this name in the store.</summary>
    public string TrendOf(ParseResult parsed, string name) =>
        parsed.GetValue(Trend) ?? Path.Combine(parsed.GetRequiredValue(Store), name, TrendFile.DefaultName);

    /// <summary>Opens the directory of a campaign, runs its remaining cases, and writes the result.</summary>
    /// <param name="isBisection">Whether it is one step of a bisection, all of which must use the same seeds.</param>
    /// <param name="runCasesAsync">Runs the cases, and returns whether the campaign is complete.</param>
    /// <param name="identifyAsync">
    /// Adds the id of the build to the plan, and returns its <see cref="CampaignIdentity.Fingerprint"/>.
    /// </param>
    /// <param name="saved">The reproducers that a validation runs first.</param>
    /// <param name="usesTrend">False if it neither reads nor changes one, whatever the flags say.</param>
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    public async Task<int> RunAsync(
        ParseResult parsed, CampaignPlan plan, bool isBisection, Func<CampaignDirectory, CancellationToken, Task<bool>> runCasesAsync,
        Func<CampaignPlan, CancellationToken, Task<(CampaignPlan Plan, string? Fingerprint)>> identifyAsync,
        IReadOnlyList<Reproducer>? saved = null, bool usesTrend = true)
    {
        var part = plan.IsRetest ? null : parsed.GetValue(Part) ?? Environment.GetEnvironmentVariable(ShardVariable);
        var shard = string.IsNullOrEmpty(part) ? Shard.Whole : Shard.Parse(part);
        var isPartOfValidation = plan.Methods is not null && shard != Shard.Whole;
        if (isPartOfValidation && shard.Count > Validation.MaxShards)
            throw new PlanException($"a validation must have at most {Validation.MaxShards} shards, not {shard.Count}");

        // The shards of a campaign share no trend, and must agree on their seeds. So must the versions of a bisection.
        var isWhole = shard == Shard.Whole && !isBisection;
        var trend = usesTrend && (parsed.GetValue(Trend) is not null || (isWhole && parsed.GetValue(Out) is null))
            ? Path.GetFullPath(TrendOf(parsed, plan.Name))
            : null;
        var history = trend is null ? new() : TrendFile.Read(trend, plan);

        // Only `merge` writes the trend of shards, because each has tested only a part.
        trend = isPartOfValidation ? null : trend;
        if (trend is not null)
            TrendFile.DemandWritable(trend);
        using var interrupt = new Interrupt(
            $"Stopping.{(plan.IsRetest ? "" : " Run the same command again to resume.")}");
        (plan, var fingerprint) = await identifyAsync(plan, interrupt.Token);

        // The build is only partly known then, so a campaign that has begun would not be recognized, and could never resume.
        if (interrupt.Token.IsCancellationRequested && (parsed.GetValue(Out) is not { } named || CampaignDirectory.Exists(named)))
        {
            parsed.Output.WriteLine("? unknown: interrupted before the first test");
            return ExitCode.Unknown;
        }

        plan = isWhole || isPartOfValidation ? history.Continue(plan) : plan;

        plan = TestedBuild.WithoutOutdatedFailures(plan.WithSaved(saved ?? [])) with { IsBeforeTrend = IsBeforeTrend(plan, history) };
        var identity = new CampaignIdentity(plan, BuildName, shard)
        {
            Fingerprint = fingerprint,
            Began = DateTimeOffset.UtcNow,
        };
        var directory = parsed.GetValue(Out) is { } path
            ? CampaignDirectory.At(isBisection ? Path.Combine(path, plan.Name) : path, identity)
            : CampaignDirectory.InStore(parsed.GetRequiredValue(Store), FolderOf(plan), identity, DateTimeOffset.UtcNow, parsed.Warn);
        if (directory.HasLostResults())
            throw new PlanException($"{directory.Path} has lost results, because its journal is missing or cut: choose another directory");
        using var claim = directory.Claim();
        directory.Resume(plan);
        Announce(directory, parsed);
        var commands = new CommandContext(RunConclusion.Shown(directory.Path), CampaignResultWriter.RetestFlags(parsed, Store, Trend));
        var running = directory.IsFinished ? Task.FromResult(true) : runCasesAsync(directory, interrupt.Token);
        await Task.WhenAny(running, Task.Delay(Timeout.Infinite, interrupt.Token));
        if (!await running.EndsWithinAsync(MaxStopDelay))
            CampaignOutput.Save(directory.Summarize(isComplete: false), directory.Path, trend, parsed.Warn, commands);
        var isComplete = await running;
        var outcome = directory.Summarize(isComplete);
        var exitCode = CampaignResultWriter.Write(outcome, directory.Path, trend, parsed.Output, parsed.Warn, commands);
        if (!parsed.GetValue(DefersVerdict) || !isComplete)
            return exitCode;
        return directory.IsFinished ? ExitCode.Valid : ExitCode.InternalError;
    }

    private static bool IsBeforeTrend(CampaignPlan plan, Trend trend)
    {
        var latest = trend.Nights.FindLast(night => night.Name == plan.Name && night.Commit is not null)?.Commit;
        return latest is not null && plan.Commit is not null
            && SourceCommit.Of(SystemName.Parse(plan.Systems[0]).Name)?.IsBefore(latest) is true;
    }

    /// <summary>Says what is about to be tested, or else that the verdict which follows is an old one.</summary>
    private static void Announce(CampaignDirectory directory, ParseResult parsed)
    {
        var (plan, shard) = (directory.Identity.Plan, directory.Identity.Shard);
        var before = directory.Journal(parsed.Warn).Results.Count(result => !result.HasOnlyBegun);
        var known = English.Count(plan.Known?.Count ?? 0, "known finding");
        var seeds = Unless(shard == Shard.Whole, $"shard {shard}")
            + Unless(plan.FirstSeed == 1, $"from seed {plan.FirstSeed}")
            + Unless(plan.Known is null or [], $"with {known}");
        if (directory.IsFinished)
        {
            var line = $"Nothing was tested now. This is the result of the finished run of {directory.Began.UtcDateTime:yyyy-MM-dd HH:mm} "
                + "UTC. To test again, choose another directory with --out.";
            parsed.Output.WriteLine(line);
            CiJobOutput.Summarize(() => $"{line}\n", parsed.Warn);
        }

        if (plan.Methods is null || directory.IsFinished)
        {
            var resumed = Unless(before == 0 || directory.IsFinished, $"resumed after {before} runs");
            parsed.Error.WriteLine($"campaign {plan.Name}{seeds}{resumed}, files in {directory.Path}");
            return;
        }

        var baseline = Unless(plan.Baseline is null, $"with the baseline {plan.Baseline?.Version}");
        parsed.Error.WriteLines(plan.IsRetest
            ? $"Retesting {known} of {plan.Systems[0]}"
            : $"validating {plan.Systems[0]}: {Validation.Describe(plan)}{seeds}{baseline}{Unless(before == 0, "resumed")}");
        if (Obligations.WhyPowerCutsAreMissing(plan) is { } why)
            parsed.Warn($"the verdict cannot be valid: {why}");

        static string Unless(bool isUsual, string clause) => isUsual ? "" : $", {clause}";
    }

    /// <summary>
    /// The campaign's folder in the store. A retest shares the validations' trend, but gets its own folder to keep their <c>latest</c> link
    /// intact.
    /// </summary>
    private static string FolderOf(CampaignPlan plan) => plan.IsRetest ? Plan.UsualName(plan.Systems[0], "retest") : plan.Name;
}
