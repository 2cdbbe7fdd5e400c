using System.Text.RegularExpressions;
using RaftTorture.Cli.Simulations;
using RaftTorture.Mutants;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture mutants</c>: the kill matrix, which shows for each mutant whether simulated runs find it, how, and how soon.</summary>
internal static class MutantsCommand
{
    public static Command Create()
    {
        var seed = CommonOptions.FirstSeed();
        var runs = CommonOptions.AtLeastOne("--test-count",
            "The maximum number of seeds. For each seed, every mutant gets one random run and one guided run.", 100_000, "runs nothing");
        var enough = CommonOptions.AtLeastOne("--enough",
            "Stop running a mutant once this many random runs, or this many guided runs, have found it.", 5, "finds nothing");
        var seconds = CommonOptions.AtLeastOne("--time-limit", "Seconds after which no new round of 10 seeds starts.", 600, "leaves no time");
        var randomOnly = new Flag("--random-only", "Skip the guided runs.");
        var chosen = MutantOptions.Several();
        var command = new DocumentedCommand("mutants",
            "Mutation testing: simulate nodes with known bugs, with correct nodes as a control, and show which bugs are found.")
        {
            new Example("raft-torture mutants --time-limit 60", "Runs all mutants for a minute."),
            new Example("raft-torture mutants --mutant C01 E01", "Runs two of them until each is found 5 times."),
            { "Options", seed, runs, enough, seconds, randomOnly, chosen },
        };
        command.SetAction(parsed =>
        {
            var limits = new KillLimits(parsed.GetValue(runs), parsed.GetValue(enough), TimeSpan.FromSeconds(parsed.GetValue(seconds)));
            var matrix = new KillMatrixRunner(MutantOptions.Among(parsed.GetValue(chosen)), parsed.GetValue(seed), limits, isGuided: !parsed.GetValue(randomOnly));
            using var interrupt = new Interrupt(
                "Finishing this round, then printing the results so far.");
            var rows = matrix.Play(new Throttle(parsed.Error, TimeSpan.FromSeconds(2)), interrupt.Token);
            return Report(rows, limits, interrupt.Token.IsCancellationRequested, parsed.Output);
        });
        command.Subcommands.Add(List());
        command.Subcommands.Add(MutantBlackBoxCommand.Create());
        command.Subcommands.Add(MutantMeasurements.CreateShrink());
        command.Subcommands.Add(MutantMeasurements.CreateCause());
        command.Subcommands.Add(MutantMeasurements.CreatePoints());
        return command;
    }

    private static DocumentedCommand List()
    {
        var command = new DocumentedCommand("list", "List the mutants by the guarantee that they break, each with its bug.")
        {
            new Example("raft-torture mutants list", "Prints the ids that --mutant takes."),
        };
        command.SetAction(parsed =>
        {
            var output = parsed.Output;
            var page = new HelpPage(output, Terminal.WidthOf(output));
            foreach (var group in MutantCatalog.All.GroupBy(mutant => mutant.Breaks).OrderBy(group => group.Key))
                page.WriteList(Regex.Replace($"{group.Key}", "\\B[A-Z]", " $0"), group.Select(mutant => (mutant.Id, Describe(mutant))));

            page.WriteList("Availability, in real runs only", EdgeMutants.All.Select(mutant => (mutant.Id, mutant.Bug)));
            output.WriteLines("", $"Try one: {OwnProgram.Name} run --mutant Q02 --time-limit 10");
            return ExitCode.Valid;
        });
        return command;
    }

    private static string Describe(Mutant mutant) =>
        mutant.Equivalent is not null ? $"{mutant.Bug} (No run can show it.)"
        : MutantCatalog.WhyHidden(mutant) is not null ? $"{mutant.Bug} (Not expected to show in a default run.)"
        : mutant.Bug;

    /// <returns>One of <see cref="ExitCode"/>.</returns>
    internal static int Report(IReadOnlyList<KillRow> rows, KillLimits limits, bool isInterrupted, TextWriter output)
    {
        Write(rows, limits, output);
        foreach (var row in rows.Where(row => row.Unknown > 0))
            output.WriteLine($"{row.Mutant?.Id ?? "correct nodes"}: the history of {row.Unknown} of {row.Runs} runs could not be decided");
        if (!isInterrupted)
            return ExitCode.Of(rows.Max(row => row.Validity));
        output.WriteLine("interrupted: more runs may find the mutants that were not found");
        return rows.Any(row => row is { Mutant: null, Found: > 0 }) ? ExitCode.Invalid : ExitCode.Unknown;
    }

    /// <summary>The kill matrix as a Markdown table.</summary>
    private static void Write(IReadOnlyList<KillRow> rows, KillLimits limits, TextWriter output)
    {
        output.WriteLine("| mutant | random | rate | guided | clients | invariants | liveness | crash | median | first found by | bug |");
        output.WriteLine("|---|---|---|---|---|---|---|---|---|---|---|");
        output.WriteLines([.. rows.Select(Line), ""]);
        KillRow[] different = [.. rows.Where(row => row.Mutant is { Equivalent: null })];
        var correct = rows.Single(row => row.Mutant is null);
        output.WriteLine(
            $"Found {different.Count(row => row.Found > 0)} of {different.Length} non-equivalent mutants, with {correct.Found} false alarms in {correct.Runs} runs of correct nodes. "
            + $"A mutant that was found {(limits.Enough == 1 ? "once" : $"{limits.Enough} times")} was not run again.");
    }

    private static string Line(KillRow row)
    {
        var layers = ((Layer[])[Layer.Client, Layer.Invariant, Layer.Liveness, Layer.Crash])
            .Select(layer => row.Findings.Count(finding => finding.Layer == layer));
        var median = row.Found > 0 ? $"{row.Findings.Select(finding => finding.AtMs).Order().ElementAt(row.Found / 2)} ms" : "";
        var first = row.Findings is [var finding, ..] ? $"{finding.Run}: {finding.Layer} {finding.Name}" : "";
        return $"| {row.Mutant?.Id ?? "none"} | {Share(row.Random)} | {100 * row.Rate():0.###} % | {Share(row.Guided)} "
            + $"| {string.Join(" | ", layers)} | {median} | {first} | {BugOf(row.Mutant)} |";
    }

    private static string Share(IReadOnlyList<SeedResult> runs) => $"{runs.Count(run => run.Found is not null)} of {runs.Count}";

    private static string BugOf(Mutant? mutant) => mutant switch
    {
        null => "correct nodes: a finding would be a false alarm",
        { Equivalent: { } why } => $"{mutant.Bug} Equivalent: {why}",
        _ => mutant.Bug,
    };
}
