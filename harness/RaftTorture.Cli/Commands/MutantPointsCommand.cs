using System.CommandLine;
using RaftTorture.Cli.Help;
using RaftTorture.Cli.Simulations;
using RaftTorture.Mutants;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture mutants points</c>: how many crashes it takes to find each mutant, at points and at random.</summary>
public static class MutantPointsCommand
{
    public static Command Create()
    {
        var seed = CommonOptions.FirstSeed();
        var count = CommonOptions.AtLeastOne("--test-count",
            "The maximum number of injected faults, and of random runs, for each mutant.", 2_000, "runs nothing");
        var enough = CommonOptions.AtLeastOne(
            "--enough", "Find each mutant this many times, with different seeds, and print the mean.", 5, "finds nothing");
        var chosen = MutantOptions.Several();
        var command = new DocumentedCommand("points",
            "Compare systematic crash points (`sim --points`) with random runs, by the number of crashes needed to find each mutant.")
        {
            new Example("raft-torture mutants points --mutant D02 D07", "Compares them for two mutants."),
            { "Options", seed, count, enough, chosen },
        };
        command.Working = "searching";
        command.SetAction((parsed, _) =>
        {
            Mutant[] mutants = [.. MutantOptions.Among(parsed.GetValue(chosen)).Where(mutant => mutant.Equivalent is null)];
            return Task.FromResult(Compare(mutants, parsed.GetValue(seed), parsed.GetValue(enough), parsed.GetValue(count), parsed.InvocationConfiguration.Output));
        });
        return command;
    }

    private static int Compare(Mutant[] mutants, ulong seed, int enough, int most, TextWriter output)
    {
        using var interrupt = new Interrupt("Stopping, and printing the results so far. Press Ctrl-C again to quit at once.");
        var firstOf = ParallelFirst.Until(interrupt.Token);
        output.WriteLine("| mutant | strikes | crashes in their runs | crashes in random runs | bug |");
        output.WriteLine("|---|---|---|---|---|");
        foreach (var mutant in mutants)
        {
            var struck = CrashesUntilFound.ByPoints(mutant.Hooks, seed, enough, most, firstOf);
            var random = CrashesUntilFound.AtRandom(mutant.Hooks, seed, enough, most, firstOf);
            if (interrupt.Token.IsCancellationRequested)
            {
                output.WriteLine($"\ninterrupted: the search for {mutant.Id} was cut short");
                return ExitCode.Unknown;
            }

            output.WriteLine($"| {mutant.Id} | {Mean(struck, struck.Runs)} | {Mean(struck, struck.Crashes)} | {Mean(random, random.Crashes)} | {mutant.Bug} |");
        }

        return mutants.Length > 0 ? ExitCode.Valid : ExitCode.Unknown;
    }

    private static string Mean(CrashesUntilFound search, long number) =>
        search.Findings == 0 ? $"none in {number:N0}" : $"{(double)number / search.Findings:#,0.#}";
}
