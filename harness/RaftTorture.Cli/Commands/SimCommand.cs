using RaftTorture.Cli.Simulations;
using RaftTorture.Cli.Simulations.Plans;
using RaftTorture.Engine.Artifacts;
using RaftTorture.Mutants;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture sim</c>: simulates clusters in virtual time, each on one thread.</summary>
internal static class SimCommand
{
    /// <summary>The result of each seed stays in memory.</summary>
    private const int MaxSeeds = 10_000_000;

    public static Command Create()
    {
        var seed = CommonOptions.FirstSeed();
        var count = CommonOptions.AtLeastOne("--test-count", $"The number of seeds, up to {MaxSeeds}, on all CPUs.", 1, "runs nothing")
            .Within(int.MinValue, MaxSeeds, $"is above the limit of {MaxSeeds}");
        var exploresNew = new Flag(
            "--explore-new",
            "Guide half of the runs towards protocol states that no run has reached yet. "
            + "The same first seed gives the same search.");
        var points = new Flag(
            "--points",
            "Inject a fault at every write, fsync, rename and message of three short runs. "
            + "--test-count then limits the number of faults. Default: all.");
        var mutant = MutantOptions.One("correct nodes");
        var coverage = new Flag("--coverage", "Also print which limits and rare branches were reached.");
        var verbose = new Flag("--verbose", "For one seed, also print its settings, its faults, and the steps before the finding.", "-v");
        var command = new DocumentedCommand("sim", "Simulate clusters in virtual time. The same seed gives the same run on every machine.")
        {
            new Example("raft-torture sim --seed 42", "Simulates one cluster, and prints its finding."),
            new Example("raft-torture sim --test-count 1000", "Simulates 1000 clusters, and prints the findings."),
            new Example("raft-torture sim --test-count 1000 --explore-new", "Does the same with a coverage-guided search."),
            new Example("raft-torture sim --points", "Injects a fault at every disk call and message of a cluster."),
            { "Options", seed, count, exploresNew, points, mutant, coverage, verbose },
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(points) && result.GetValue(exploresNew))
                result.AddError("--points and --explore-new cannot be combined: give one of them");

            if (result.GetValue(points) && result.GetValue(coverage))
                result.AddError("--points and --coverage cannot be combined: give one of them");
        });
        command.SetAction(parsed =>
        {
            var (first, runs) = (parsed.GetValue(seed), parsed.GetValue(count));
            var broken = MutantCatalog.Find(parsed.GetValue(mutant));
            var (output, error) = (parsed.Output, parsed.Error);
            var (hooks, tally) = (MutantCatalog.HooksOf(broken), parsed.GetValue(coverage) ? new CoverageTally() : null);
            var exitCode = runs == 1 && !parsed.GetValue(points) && !parsed.GetValue(exploresNew)
                ? Report(Play(0), broken, parsed.GetValue(verbose), output)
                : Sweep();
            tally?.Write(output);
            return exitCode;

            RunResult Play(int i) => SimulatedSweep.Run(SwarmPlanGenerator.Of(first + (ulong)i), hooks, tally);

            int Sweep()
            {
                using var interrupt = new Interrupt("Stopping, and printing the findings so far.");
                if (parsed.GetValue(points))
                {
                    int? most = parsed.Has(count) ? runs : null;
                    return new StrikeReport(first, broken, output).Run(most, parsed.GetValue(verbose), error, interrupt.Token);
                }
                var progress = new Throttle(error, TimeSpan.FromSeconds(2));
                if (parsed.GetValue(exploresNew))
                    return Report(GuidedSweep.Play(first, runs, hooks, tally, progress, interrupt.Token), broken, output);
                var results = SimulatedSweep.Play(runs, "seeds run", Play, (_, run) => SeedResult.Of(run), progress, interrupt.Token);
                return Report(results, runs, broken, output);
            }
        });
        return command;
    }

    /// <summary>Prints the result of a guided search, and writes a plan for each kind of problem.</summary>
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    internal static int Report(GuidedResult result, Mutant? mutant, TextWriter output)
    {
        foreach (var (number, run) in result.Examples)
        {
            var path = $"{(run.Finding is null ? "unknown" : "found")}-{new RecordedRun(run.Plan, mutant, run.Hash).FileName}.yaml";
            FileErrors.Try(() => OutputFile.Plan.Write(path, RecordedRunYaml.Write(run, mutant)), output.WriteLine);
            output.WriteLine($"run {number}: {Describe(run)}");
            output.WriteLine($"  repeat: {OwnProgram.Name} replay {path}");
            if (run.Finding is not null)
                output.WriteLine($"  find the smallest such run: {OwnProgram.Name} shrink {path}");
        }

        var (count, kinds) = (result.Count, result.Examples.Count(example => example.Run.Finding is not null));
        output.WriteLine(
            $"{count.Describe("runs", $", {kinds} of them different")}; "
            + $"{result.Search.States} states of the protocol reached, {result.Search.Advances} runs reached new ones");
        if (count.Played < count.Wanted)
            output.WriteLine($"interrupted: {count.Wanted - count.Played} plans were not run");
        return ExitCode.Of(count.Validity);
    }

    /// <summary>Prints the results of seeds.</summary>
    /// <param name="wanted">The number of seeds that were asked for.</param>
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    internal static int Report(IReadOnlyList<SeedResult> results, int wanted, Mutant? mutant, TextWriter output)
    {
        foreach (var result in wanted > 1 ? results : [])
        {
            if (result.Found is var (layer, name, atMs))
                output.WriteLine($"seed {result.Seed}: {layer} {name} at {atMs} ms");
            else if (result.Undecided is { } why)
                output.WriteLine($"seed {result.Seed}: unknown, {why}");
        }

        var count = new SweepCount(
            wanted, results.Count, results.Count(each => each.Found is not null), results.Count(each => each.Undecided is not null));
        output.WriteLine(
            $"{count.Describe("runs")}; {results.Sum(result => result.Events)} events in "
            + $"{results.Sum(result => result.VirtualMs) / 1000} s of virtual time, "
            + $"{results.Sum(result => result.Acknowledged)} commands acknowledged");
        if (results.FirstOrDefault(result => result.Found is not null) is { Seed: var first })
        {
            output.WriteLine($"find the smallest such run: {OwnProgram.Name} shrink {first}{Flag(mutant)}");
            output.WriteLine($"find what made it inevitable: {OwnProgram.Name} cause {first}{Flag(mutant)}");
        }

        if (results.Count < wanted)
            output.WriteLine($"interrupted: {wanted - results.Count} seeds were not run");
        return ExitCode.Of(count.Validity);
    }

    /// <summary>Prints the result of a single seed.</summary>
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    internal static int Report(RunResult result, Mutant? mutant, bool isVerbose, TextWriter output)
    {
        if (isVerbose)
        {
            output.WriteLine($"seed {result.Plan.Seed}: {string.Join(output.NewLine, RunNarrative.SettingsOf(result.Plan))}");
            output.WriteLines(result.Plan.Faults.Select(fault => $"  {fault}"));
            output.WriteLine(result.Finding?.ToString() ?? Describe(result));
        }
        else
        {
            output.WriteLine($"seed {result.Plan.Seed}: {Describe(result)}");
        }

        output.WriteLine($"hash {result.Hash:x16}");
        output.WriteLine($"repeat: {OwnProgram.Name} replay {result.Plan.Seed}@{result.Hash:x16}{Flag(mutant)}");
        return Report([SeedResult.Of(result)], wanted: 1, mutant, output);
    }

    private static string Describe(RunResult run) =>
        run.Finding is { } finding ? $"{finding.Sentence}, at {finding.AtMs} ms" : run.Problem ?? "no finding";

    private static string Flag(Mutant? mutant) => mutant is null ? "" : $" --mutant {mutant.Id}";
}
