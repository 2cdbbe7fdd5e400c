using RaftTorture.Campaigns;
using RaftTorture.Cli.Campaigns;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Jobs;
using RaftTorture.Running;
using RaftTorture.Systems;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture campaign</c>: many runs within a time limit. Each bug is reported once.</summary>
internal sealed class CampaignCommand
{
    private readonly Argument<string> _plan = new("plan")
    {
        HelpName = "PLAN-FILE",
        Description = "A YAML file that names systems, seeds and a time limit, or a built-in campaign: "
            + $"{string.Join(", ", ShippedFiles.NamesIn(ShippedFiles.Campaigns))}.",
    };

    private readonly CampaignOptions _options = new();

    private readonly Flag _bisect = new(
        "--bisect",
        "Find the first version that fails. The plan lists the versions as its systems, in order: the first must pass, "
        + "and the last must fail.");

    public static Command Create()
    {
        var flags = new CampaignCommand();
        var common = flags._options;
        var command = new DocumentedCommand(
            "campaign", "Run many seeds on one or more systems within a time limit, and report each bug once. After an interruption, run the same command again to resume.")
        {
            flags._plan,
            new Example("raft-torture campaign quick",
                "Simulates 200 seeds on the reference node, and on mutants whose bugs must be found."),
            new Example("raft-torture campaign plan.yaml --shard 1/2 --out part-1", "Runs the first half, on one of two machines."),
            { "Options", common.Store, common.Out, common.Jobs, common.Part, common.DefersVerdict, flags._bisect, common.Trend },
        };
        command.SetAction(flags.PlayAsync);
        return command;
    }

    private Task<int> PlayAsync(ParseResult parsed)
    {
        var written = CampaignYaml.Load(ShippedFiles.Resolve(ShippedFiles.Campaigns, parsed.GetRequiredValue(_plan)));
        var (plan, notes) = CampaignDefaults.Resolve(written with { RunFlags = [.. GivenSecrets.HideInFlags(written.RunFlags)] });
        foreach (var system in plan.Worlds.Contains(CampaignPlan.SimulatedWorld) ? plan.Systems.Concat(plan.Controls) : [])
            SimulatedCases.Demand(system);
        if (parsed.GetValue(_bisect) && parsed.GetValue(_options.DefersVerdict))
            throw new PlanException("--bisect needs the verdict of each version: leave out --defer-verdict");
        parsed.Error.WriteLines(notes);
        return parsed.GetValue(_bisect)
            ? new Bisection(plan.Systems, system => PlayAsync(parsed, Bisection.Only(plan, system)), parsed.Output).FindAsync()
            : PlayAsync(parsed, plan);
    }

    private Task<int> PlayAsync(ParseResult parsed, CampaignPlan plan)
    {
        return _options.RunAsync(parsed, plan, parsed.GetValue(_bisect), RunAsync, CampaignFingerprint.IdentifyAsync);

        Task<bool> RunAsync(CampaignDirectory directory, CancellationToken interrupt)
        {
            var (begun, _, shard) = directory.Identity;
            var run = new CampaignRun(begun, shard, directory, world => RunnerOf(world, directory, parsed), parsed.Error.WriteLine);
            return run.PlayAsync(interrupt);
        }
    }

    private ICaseRunner RunnerOf(string world, CampaignDirectory directory, ParseResult parsed)
    {
        if (world == CampaignPlan.SimulatedWorld)
            return new SimulatedCases(parsed.GetValue(_options.Jobs));
        var jobs = JobPool.For(world, parsed.GetValue(_options.Jobs), parsed.Error.WriteLine);
        return new RealCases(directory.Identity.Plan, directory, OwnProgram.Command(), CampaignDefaults.FlagsOf, jobs);
    }
}
