using System.CommandLine;
using RaftTorture.Cli.Help;
using RaftTorture.Cli.Simulations;
using RaftTorture.Cli.Simulations.Plans;
using RaftTorture.Engine.Artifacts;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Mutants;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture sim</c>: simulates clusters in virtual time, each on one thread.</summary>
public static class SimCommand
{
    public static Command Create()
    {
        var seed = CommonOptions.FirstSeed();
        var count = CommonOptions.AtLeastOne("--test-count", "The number of seeds to run. All CPUs are used.", 1, "runs nothing");
        var exploresNew = CommonOptions.Guided();
        var points = new Option<bool>("--points")
        {
            Description = "Inject a fault at every write, fsync, rename and message of three short runs. "
                + "--test-count then limits the number of faults. Default: all.",
        };
        var mutant = MutantOptions.One("correct nodes");
        var coverage = new Option<bool>("--coverage") { Description = "Also print which limits and rare branches were reached." };
        var verbose = new Option<bool>("--verbose", "-v") { Description = "For one seed, also print its settings, its faults, and the steps before the finding." };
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
        command.SetAction((parsed, _) =>
        {
            var broken = MutantCatalog.Find(parsed.GetValue(mutant));
            if (parsed.GetValue(points))
            {
                int? most = parsed.GetResult(count) is { Implicit: false } ? parsed.GetValue(count) : null;
                return Task.FromResult(SimulatedPoints.Play(parsed.GetValue(seed), most, broken, parsed.GetValue(verbose), parsed.InvocationConfiguration));
            }

            var (first, runs, console) = (parsed.GetValue(seed), parsed.GetValue(count), parsed.InvocationConfiguration);
            var (hooks, tally) = (MutantCatalog.HooksOf(broken), parsed.GetValue(coverage) ? new CoverageTally() : null);
            var exitCode = parsed.GetValue(exploresNew) ? Explore(first, runs, broken, tally, console)
                : runs > 1 ? Sweep(first, runs, broken, tally, console)
                : Report(SeedSweep.Run(SwarmPlanGenerator.Of(first), hooks, tally), broken, parsed.GetValue(verbose), console.Output);
            tally?.Write(console.Output);
            return Task.FromResult(exitCode);
        });
        return command;
    }

    private static int Explore(ulong seed, int count, Mutant? mutant, CoverageTally? tally, InvocationConfiguration console)
    {
        using var interrupt = new Interrupt("Stopping, and printing the findings so far. Press Ctrl-C again to quit at once.");
        var progress = new Throttle(console.Error, TimeSpan.FromSeconds(2));
        var result = GuidedSweep.Play(seed, count, MutantCatalog.HooksOf(mutant), tally, progress, interrupt.Token);
        return Report(result, mutant, console.Output);
    }

    /// <summary>Prints the result of a guided search, and writes a plan for each kind of problem.</summary>
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    internal static int Report(GuidedResult result, Mutant? mutant, TextWriter output)
    {
        foreach (var (number, run) in result.Examples)
        {
            var path = $"{(run.Finding is null ? "unknown" : "found")}-{new RecordedRun(run.Plan, mutant, run.Hash).FileName}.yaml";
            CampaignOutput.Try(() => OutputFile.Plan.Write(path, RecordedRunYaml.Write(run, mutant)), output.WriteLine);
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

    private static int Sweep(ulong first, int count, Mutant? mutant, CoverageTally? tally, InvocationConfiguration console)
    {
        using var interrupt = new Interrupt("Stopping, and printing the findings so far. Press Ctrl-C again to quit at once.");
        var progress = new Throttle(console.Error, TimeSpan.FromSeconds(2));
        var results = SeedSweep.Play(first, count, MutantCatalog.HooksOf(mutant), tally, progress, interrupt.Token);
        return Report(results, count, mutant, console.Output);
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
            foreach (var fault in result.Plan.Faults)
                output.WriteLine($"  {fault}");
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
