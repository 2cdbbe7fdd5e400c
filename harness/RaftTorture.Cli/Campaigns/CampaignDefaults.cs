using RaftTorture.Campaigns;
using RaftTorture.Cli.Commands;
using RaftTorture.Mutants;
using RaftTorture.Systems.Reference;

namespace RaftTorture.Cli.Campaigns;

/// <summary>
/// Fills in a campaign's world, workload and nemesis with the defaults that <c>run</c> would use for its systems and flags.
/// </summary>
internal static class CampaignDefaults
{
    /// <returns>The plan with its defaults, and the notes of its runs; see <see cref="ResolvedPlan.Notes"/>.</returns>
    /// <exception cref="PlanException">A system or a flag is wrong.</exception>
    public static (CampaignPlan Plan, IReadOnlyList<string> Notes) Resolve(CampaignPlan plan)
    {
        if (!plan.Has.Worlds && plan.Systems.Concat(plan.Controls).Where(system => !SimulatedCases.Has(system)).ToList() is [_, ..] real)
        {
            var worlds = real.Select(system => RunCommand.Resolve([.. FlagsOf(system), .. plan.RunFlags]).World).ToList();
            plan = plan with { Defaults = new() { Worlds = [(worlds.Find(world => world.HasContainers) ?? worlds[0]).Name] } };
        }

        if (plan.Has is { Workloads: true, Nemeses: true })
            return (plan, []);
        var runs = CampaignCase.Of(plan with { Seeds = 1, Defaults = new() { Worlds = plan.Worlds, Workloads = [], Nemeses = [] } })
            .Where(each => each.World != CampaignPlan.SimulatedWorld)
            .Select(each => RunCommand.Resolve([.. each.Flags(), .. FlagsOf(each.System), .. plan.RunFlags]))
            .ToList();
        var defaults = new CampaignPlan
        {
            Worlds = plan.Worlds,
            Workloads = [.. Common(run => run.Workload)],
            Nemeses = [.. Common(run => run.Nemesis.IsEmpty ? "none" : string.Join(',', run.Nemesis))],
        };
        return (runs.Count == 0 ? plan : plan with { Defaults = defaults }, [.. runs.SelectMany(run => run.Notes).Distinct()]);

        string[] Common(Func<Plan, string> field) => runs.Select(run => field(run.Plan)).Distinct().ToArray() is [var one] ? [one] : [];
    }

    /// <summary>The flags of <c>run</c> that select a system of a campaign.</summary>
    public static string[] FlagsOf(string system) => MutantCatalog.Find(system) is { } mutant
        ? ["--node-binary", NodeBinary.LocateMutant(), MutantArgument.Flag, mutant.Id, "--name", mutant.Id]
        : system == Plan.ReferenceSystem ? [] : ["--system", system];
}
