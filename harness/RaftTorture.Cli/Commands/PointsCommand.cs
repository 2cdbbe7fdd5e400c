using System.Collections.Immutable;
using RaftTorture.Engine.Jobs;
using RaftTorture.Engine.Points;
using RaftTorture.Systems;
using RaftTorture.Systems.Reference;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture points</c>: crashes nodes at every point where they change their disk.</summary>
internal sealed class PointsCommand
{
    private readonly ImmutableArray<PlanOption> _options = [.. PlanOptions.Create().Where(option => option.Heading is "Cluster" or "Clients" && option.Option.Name != "--bin")];
    private readonly Option<string> _store = CommonOptions.Store();
    private readonly Option<int?> _jobs = CommonOptions.Jobs();
    private readonly Option<double> _budget = CommonOptions.Budget(
        "The total time limit in minutes. The most promising crash points are tested first.", 60);

    private readonly Option<int> _minCoverage = CommonOptions.WithDefault(
        "--min-coverage", "PERCENT",
        "The percentage of the crash tests that must have run within the budget, or the verdict is unknown.", 100);

    private readonly Option<long> _seed = CommonOptions.WithDefault("--seed", "N", "The seed for the client workload.", 1L);
    private readonly Option<string?> _nodeBinary = CommonOptions.NodeBinary();
    private readonly Flag _stops = new("--stop-at-violation", "Stop at the first violation.");
    private readonly Flag _list = new("--list", "List the crash points without testing them.");

    public static Command Create()
    {
        var flags = new PointsCommand();
        var command = new DocumentedCommand(
            "points", "Find the points at which a node fsyncs, renames, creates or deletes a file, and crash it at each of them. "
                + "After an interruption, run the same command again to resume.")
        {
            new Example("raft-torture points", "Tests every crash point of the reference node."),
            new Example("raft-torture points --system etcd --budget 10", "Tests the most promising crash points of etcd for ten minutes."),
            { "Options", flags._budget, flags._minCoverage, flags._jobs, flags._stops, flags._list },
            { "Options", flags._seed, flags._store, flags._nodeBinary },
            flags._options,
        };
        command.SetAction(flags.RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed)
    {
        var plan = PlanOf(parsed);
        var programs = new NodeProgramOptions(parsed.GetValue(_nodeBinary));
        programs.DemandFor(plan);
        var (output, error) = (parsed.Output, parsed.Error);
        var jobs = JobPool.For(plan.World, parsed.GetValue(_jobs), output.WriteLine);
        var options = new PointSweepOptions(parsed.Minutes(_budget), jobs, OwnProgram.Command())
        {
            OnlyLists = parsed.GetValue(_list),
            StopsAtViolation = parsed.GetValue(_stops),
            MinCoveragePercent = parsed.GetValue(_minCoverage) is >= 0 and <= 100 and var percent
                ? percent
                : throw new PlanException($"--min-coverage {parsed.GetValue(_minCoverage)} is not a percentage: give 0 to 100"),
        };
        var resolved = ResolvedPlan.Resolve(plan, PlanOrigin.CommandLine);
        WorldSelector.Enter(resolved);
        using var interrupt = new Interrupt(
            "Stopping after this test. Run the same command again to resume.");
        var store = parsed.GetRequiredValue(_store);
        var problems = new RunProblems(error);
        var template = problems.TestRunOf(plan, store) with { System = resolved.System, Programs = programs };
        var sweep = PointSweep.InStore(store, template, output);
        return problems.ExitCodeOf(await sweep.PlayAsync(options, interrupt.Token));
    }

    private Plan PlanOf(ParseResult parsed)
    {
        var plan = _options.Apply(parsed, PointSweep.DefaultPlan with { Seed = parsed.GetValue(_seed) });
        var system = SystemName.Parse(plan.System);
        return plan with
        {
            // Stored results are found by this name, so the system's label is used only if it includes the path of a program.
            Name = $"points-{(system.Versions.Any(SystemName.IsPath) ? system.Label : Path.GetFileNameWithoutExtension(plan.System))}",
            World = parsed.GetResult("--world") is not null ? plan.World : PointSweep.DefaultWorld(SystemCatalog.Find(plan)),
        };
    }
}
