using System.CommandLine;
using System.Security.Cryptography;
using RaftTorture.Cli.Campaigns;
using RaftTorture.Cli.Help;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Jobs;
using RaftTorture.Mutants;
using RaftTorture.Raft;
using RaftTorture.Replica;
using RaftTorture.Scenarios.Campaigns;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Simulation.Runs;
using RaftTorture.Systems;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture campaign</c>: many runs within a time limit. Each bug is reported once.</summary>
public sealed class CampaignCommand
{
    /// <summary>For schedulers such as Docker Swarm, which can number their tasks only in an environment variable.</summary>
    private const string ShardVariable = "RAFTTORTURE_SHARD";

    /// <summary>The assemblies that decide how a seed is played.</summary>
    private static readonly Type[] Deciding =
    [
        typeof(RaftCore), typeof(ReplicaHooks), typeof(SimulatedRun), typeof(Mutant), typeof(Plan), typeof(TestRun),
        typeof(CampaignCommand),
    ];

    private readonly Argument<string> _plan = new("plan")
    {
        HelpName = "PLAN-FILE",
        Description = "A YAML file that names systems, seeds and a time limit, or a shipped campaign: "
            + $"{string.Join(", ", ShippedFiles.NamesIn(ShippedFiles.Campaigns))}.",
    };

    private readonly Option<string> _store = CommonOptions.Store();
    private readonly Option<int?> _jobs = CommonOptions.Jobs();
    private readonly Option<string?> _out = new("--out")
    {
        HelpName = "DIR",
        Description = "The campaign's directory. Default: the last one in the store if it is not finished, else a new one.",
    };

    private readonly Option<string?> _shard = new("--shard")
    {
        HelpName = "K/N",
        Description = $"Run only a part: 2/4 is the second of four. `raft-torture merge` joins the results. "
            + $"Default: ${ShardVariable}, or everything.",
    };

    private readonly Option<bool> _bisect = new("--bisect")
    {
        Description = "Find the first of the plan's systems that fails. They are versions in their order: the first one works, the last one fails.",
    };

    private readonly Option<bool> _defersVerdict = new("--defer-verdict")
    {
        Description = "Exit with 0 when the campaign is complete, whatever it found, and leave the verdict to `merge`. "
            + "For schedulers, which start a failed task again.",
    };

    /// <summary>The same sources, built in the same place, have the same name.</summary>
    private static string BuildName =>
        Convert.ToHexStringLower(SHA256.HashData([.. Deciding.SelectMany(type => type.Module.ModuleVersionId.ToByteArray())])[..8]);

    public static Command Create()
    {
        var flags = new CampaignCommand();
        var trend = CommonOptions.Trend("trend.jsonl beside the campaigns of this name in the store");
        var command = new DocumentedCommand(
            "campaign", "Run many seeds on one or more systems within a time limit, and report each bug once. After an interruption, run the same command again to resume.")
        {
            flags._plan,
            new Example("raft-torture campaign quick", "Simulates 200 seeds of the included node, and of known bugs that must be found."),
            new Example("raft-torture campaign plan.yaml --shard 1/2 --out part-1", "Runs the first half, on one of two machines."),
            { "Options", flags._store, flags._out, flags._jobs, flags._shard, flags._defersVerdict, flags._bisect, trend },
        };
        command.SetAction(parsed => flags.PlayAsync(parsed, parsed.GetValue(trend)));
        return command;
    }

    private Task<int> PlayAsync(ParseResult parsed, string? trend)
    {
        var written = CampaignYaml.Load(ShippedFiles.Resolve(ShippedFiles.Campaigns, parsed.GetRequiredValue(_plan)));
        var (plan, notes) = CampaignDefaults.Resolve(written);
        foreach (var system in plan.Worlds.Contains(CampaignPlan.SimulatedWorld) ? plan.Systems.Concat(plan.Controls) : [])
            SimulatedCases.Demand(system);
        if (parsed.GetValue(_bisect) && parsed.GetValue(_defersVerdict))
            throw new PlanException("--bisect needs the verdict of each version: leave out --defer-verdict");
        foreach (var note in notes)
            parsed.InvocationConfiguration.Error.WriteLine(note);
        return parsed.GetValue(_bisect)
            ? new Bisection(plan.Systems, system => PlayAsync(parsed, Bisection.Only(plan, system), trend), parsed.InvocationConfiguration.Output).FindAsync()
            : PlayAsync(parsed, plan, trend);
    }

    private async Task<int> PlayAsync(ParseResult parsed, CampaignPlan plan, string? trend)
    {
        var shard = (parsed.GetValue(_shard) ?? Environment.GetEnvironmentVariable(ShardVariable)) is { Length: > 0 } part ? Shard.Parse(part) : Shard.Whole;

        // Shards have no common history, and must agree on their seeds. So must the versions of a bisection.
        var isWhole = shard == Shard.Whole && !parsed.GetValue(_bisect);
        trend ??= isWhole && parsed.GetValue(_out) is null
            ? Path.GetFullPath(Path.Combine(parsed.GetRequiredValue(_store), plan.Name, TrendFile.DefaultName))
            : null; // A part of a campaign would say that findings of other parts are gone.
        var identity = new CampaignIdentity(isWhole && trend is not null ? TrendFile.Continue(trend, plan) : plan, BuildName, shard);
        var directory = parsed.GetValue(_out) is { } path
            ? CampaignDirectory.At(parsed.GetValue(_bisect) ? Path.Combine(path, plan.Name) : path, identity)
            : CampaignDirectory.InStore(parsed.GetRequiredValue(_store), plan.Name, identity, DateTimeOffset.UtcNow);
        using var claim = directory.Claim();
        plan = directory.Identity.Plan;
        var (output, error) = (parsed.InvocationConfiguration.Output, parsed.InvocationConfiguration.Error);
        var before = directory.Journal(notice => Failure.Say(notice, error)).Results.Count;
        var resumed = before > 0 ? $", resumed after {before} runs" : "";
        var seeds = (shard == Shard.Whole ? "" : $", shard {shard}") + (plan.FirstSeed == 1 ? "" : $", from seed {plan.FirstSeed}")
            + (plan.Known?.Count ?? 0) switch { 0 => "", 1 => ", with 1 known finding", var many => $", with {many} known findings" };
        error.WriteLine($"campaign {plan.Name}{seeds}{resumed}, files in {directory.Path}");
        using var interrupt = new Interrupt("Stopping. Run the same command again to resume. Press Ctrl-C again to quit at once.");
        var run = new CampaignRun(plan, shard, directory, world => RunnerOf(world, directory, parsed), error.WriteLine);
        var isComplete = directory.IsFinished || await run.PlayAsync(interrupt.Token);
        var outcome = CampaignSummary.Of(plan, shard, directory.Journal());
        if (!isComplete)
            return CampaignResultWriter.TellInterrupted(outcome, directory.Path, output, error);
        var exitCode = CampaignResultWriter.Write(outcome, directory.Path, trend, output, error);
        return !parsed.GetValue(_defersVerdict) ? exitCode : directory.IsFinished ? ExitCode.Valid : ExitCode.InternalError;
    }

    private ICaseRunner RunnerOf(string world, CampaignDirectory directory, ParseResult parsed)
    {
        if (world == CampaignPlan.SimulatedWorld)
            return new SimulatedCases(parsed.GetValue(_jobs));
        var jobs = JobPool.For(world, parsed.GetValue(_jobs), parsed.InvocationConfiguration.Error.WriteLine);
        return new RealCases(directory.Identity.Plan, directory, OwnProgram.Command(), CampaignDefaults.FlagsOf, jobs);
    }
}
