using System.Diagnostics;
using RaftTorture.Cli.Simulations;
using RaftTorture.Mutants;
using RaftTorture.Simulation.Runs;
using RaftTorture.Simulation.Shrinking;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture mutants shrink</c>, <c>cause</c> and <c>points</c>, which measure the simulator on each mutant.</summary>
/// <param name="count">The maximum number of seeds or runs for each mutant.</param>
internal sealed class MutantMeasurements(Mutant[] mutants, ulong seed, int count, InvocationConfiguration console, CancellationToken stop)
{
    /// <summary>A run with at most this many faults is easy to follow.</summary>
    private const int FewFaults = 10;

    /// <summary>The number of runs with different network delays that verify a cause. None of them was used to find it.</summary>
    private const int Trials = 20;

    private readonly FirstOf _firstOf = ParallelFirst.Until(stop);
    private readonly TextWriter _output = console.Output;

    public static Command CreateShrink() => Complete(
        new("shrink", "Shrink the first run that finds each mutant, and show how small it becomes.")
        {
            new Example("raft-torture mutants shrink --mutant C01 E01", "Finds and shrinks one run for each of two mutants."),
        },
        (measurements, _) => measurements.Shrink());

    public static Command CreateCause() => Complete(
        new("cause", "Name the event that made each mutant's finding inevitable, and test that the run no longer fails without it.")
        {
            new Example("raft-torture mutants cause --mutant C01 E04", "Names that event for the mutants C01 and E04."),
        },
        (measurements, _) => measurements.Explain());

    public static Command CreatePoints()
    {
        var count = CommonOptions.AtLeastOne("--test-count",
            "The maximum number of injected faults, and of random runs, for each mutant.", 2_000, "runs nothing");
        var enough = CommonOptions.AtLeastOne(
            "--enough", "Find each mutant this many times, with different seeds, and print the mean.", 5, "finds nothing");
        var command = new DocumentedCommand("points",
            "Compare systematic crash points (`sim --points`) with random runs, by the number of crashes needed to find each mutant.")
        {
            new Example("raft-torture mutants points --mutant D02 D07", "Compares them for two mutants."),
            { "Options", enough },
        };
        command.Working = "searching";
        return Complete(command, (measurements, parsed) => measurements.Compare(parsed.GetValue(enough)), count);
    }

    private static DocumentedCommand Complete(
        DocumentedCommand command, Func<MutantMeasurements, ParseResult, int> measure, Option<int>? count = null)
    {
        var (seed, chosen) = (CommonOptions.FirstSeed(), MutantOptions.Several());
        count ??= CommonOptions.AtLeastOne("--test-count", "The maximum number of seeds for each mutant.", 200, "runs nothing");
        command.Add("Options", seed, count, chosen);
        command.SetAction(parsed =>
        {
            using var interrupt = new Interrupt("Stopping, and printing the results so far.");
            Mutant[] mutants = [.. MutantOptions.Among(parsed.GetValue(chosen))];
            var terminal = parsed.InvocationConfiguration;
            return measure(new(mutants, parsed.GetValue(seed), parsed.GetValue(count), terminal, interrupt.Token), parsed);
        });
        return command;
    }

    private int Shrink()
    {
        _output.WriteLine("| mutant | seed | finding | first run | shrunk run | bug |");
        _output.WriteLine("|---|---|---|---|---|---|");
        var (tried, sizes) = (0, new List<RunSize>());
        foreach (var mutant in mutants)
        {
            var found = FirstFailure(mutant);
            var size = found is null ? default : RunSize.Of(Shrinker.Shrink(found, mutant.Hooks, _firstOf));
            if (stop.IsCancellationRequested)
                break; // The search was cut short, so neither "not found" nor a size would be true.
            _output.WriteLine(found is null
                ? $"| {mutant.Id} | | not found | | | {mutant.Bug} |"
                : $"| {mutant.Id} | {found.Plan.Seed} | {found.Finding!.Signature} | {RunSize.Of(found)} | {size} | {mutant.Bug} |");
            tried++;
            if (found is not null)
                sizes.Add(size);
        }
        _output.WriteLine();
        _output.WriteLine(
            $"{sizes.Count} of {tried} mutants were found within {count} seeds; "
            + $"{sizes.Count(size => size.Faults <= FewFaults)} of the shrunk runs have at most {FewFaults} faults");
        if (tried == mutants.Length)
            return sizes.Count > 0 ? ExitCode.Valid : ExitCode.Unknown;
        _output.WriteLine($"interrupted: {mutants.Length - tried} mutants were not tried");
        return ExitCode.Unknown;
    }

    private int Explain()
    {
        var progress = new Throttle(console.Error, TimeSpan.FromSeconds(5));
        _output.WriteLine("| mutant | seed | finding | inevitable when | passes without it | took |");
        _output.WriteLine("|---|---|---|---|---|---|");
        var (found, saved) = (0, 0);
        foreach (var mutant in mutants.Where(mutant => mutant.Equivalent is null))
        {
            var failing = FirstFailure(mutant);
            if (stop.IsCancellationRequested)
                break;
            if (failing is null)
            {
                _output.WriteLine($"| {mutant.Id} | | not found | | | |");
                continue;
            }
            var watch = Stopwatch.StartNew();
            var (run, cause, isOutOfTime) = CauseCommand.Search(failing, mutant.Hooks, isShrunk: false, progress, stop);
            var seconds = watch.Elapsed.TotalSeconds;
            var times = Enumerable.Range(FindingCause.Futures, Trials).Count(future => cause?.Saves(run, mutant.Hooks, future) == true);
            (found, saved) = (found + 1, saved + (times == Trials ? 1 : 0));
            var moment = cause switch
            {
                null => isOutOfTime ? "not found in time" : "no single event decides",
                { Event: RunEvent.Setting } => $"from the start, because {cause.Event.Words}",
                _ => $"{cause.AtMs} ms: {cause.Event.Words}",
            };
            _output.WriteLine(
                $"| {mutant.Id} | {failing.Plan.Seed} | {run.Finding!.Signature} | {moment} "
                + $"| {times} of {Trials}{(cause is { IsPostponed: true } ? ", until then" : "")} | {seconds:0.0} s |");
        }
        _output.WriteLine();
        _output.WriteLine($"{saved} of {found} runs pass without that event, under each of {Trials} other network delays");
        return stop.IsCancellationRequested || found == 0 ? ExitCode.Unknown : ExitCode.Valid;
    }

    private int Compare(int enough)
    {
        _output.WriteLine("| mutant | strikes | crashes in their runs | crashes in random runs | bug |");
        _output.WriteLine("|---|---|---|---|---|");
        var different = Array.FindAll(mutants, mutant => mutant.Equivalent is null);
        foreach (var mutant in different)
        {
            var struck = CrashesUntilFound.ByPoints(mutant.Hooks, seed, enough, count, _firstOf);
            var random = CrashesUntilFound.AtRandom(mutant.Hooks, seed, enough, count, _firstOf);
            if (stop.IsCancellationRequested)
            {
                _output.WriteLine($"\ninterrupted: the search for {mutant.Id} was cut short");
                return ExitCode.Unknown;
            }
            var means = $"{Mean(struck, struck.Runs)} | {Mean(struck, struck.Crashes)} | {Mean(random, random.Crashes)}";
            _output.WriteLine($"| {mutant.Id} | {means} | {mutant.Bug} |");
        }
        return different.Length > 0 ? ExitCode.Valid : ExitCode.Unknown;

        static string Mean(CrashesUntilFound search, long number) =>
            search.Findings == 0 ? $"none in {number:N0}" : $"{(double)number / search.Findings:#,0.#}";
    }

    /// <returns>The run of the first seed that finds the mutant; null if none does.</returns>
    private RunResult? FirstFailure(Mutant mutant)
    {
        return _firstOf(count, i => Play(i).Finding is not null) is { } index ? Play(index) : null;

        RunResult Play(int i) => SimulatedRun.Of(SwarmPlanGenerator.Of(seed + (ulong)i), mutant.Hooks);
    }
}
