using System.Collections.Concurrent;
using System.Diagnostics;
using RaftTorture.Replica;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Cli.Simulations;

/// <summary>Simulates many runs on all cores. The results do not depend on the number of cores.</summary>
internal static class SimulatedSweep
{
    /// <summary>Starts the runs in order, so that the most promising ones have run if there is an interrupt.</summary>
    /// <param name="what">What the progress calls the runs, in the plural.</param>
    /// <param name="interrupt">No run starts after this.</param>
    /// <returns>What is kept of each run that was started, in the same order.</returns>
    public static IReadOnlyList<T> Play<T>(
        int count, string what, Func<int, RunResult> play, Func<int, RunResult, T> keep, Throttle progress, CancellationToken interrupt)
    {
        var results = new T?[count];
        var (played, found) = (0, 0);
        var watch = Stopwatch.StartNew();
        ParallelFirst.Until(interrupt)(count, i =>
        {
            var run = play(i);
            results[i] = keep(i, run);
            if (run.Finding is not null)
                Interlocked.Increment(ref found);
            var done = Interlocked.Increment(ref played);
            var left = watch.Elapsed * ((double)(count - done) / done);
            progress.Tell(() => $"{done:N0} of {count:N0} {what}, {found:N0} with a finding; {Left(left)}");
            return false; // Never a match, so that all runs are executed.
        });
        return [.. results.OfType<T>()];
    }

    private static string Left(TimeSpan time) =>
        time.TotalSeconds < 90 ? $"about {time.TotalSeconds:0} s left" : $"about {time.TotalMinutes:0} min left";

    /// <summary>Runs a plan, and adds what it has reached to the tally, if there is one.</summary>
    public static RunResult Run(RunPlan plan, ReplicaHooks hooks, CoverageTally? tally)
    {
        if (tally is null)
            return SimulatedRun.Of(plan, hooks);

        var (run, coverage) = SimulatedRun.Cover(plan, hooks);
        tally.Add(coverage);
        return run;
    }
}

/// <summary>The part of a run that is kept when there are thousands. Running the seed again gives the rest.</summary>
/// <param name="Found">The finding, and when it occurred, in milliseconds of virtual time; null if there is none.</param>
internal sealed record SeedResult(ulong Seed, (Layer Layer, string Name, long AtMs)? Found, long Events, long VirtualMs, int Acknowledged)
{
    /// <inheritdoc cref="RunResult.Undecided"/>
    public string? Undecided { get; private init; }

    public static SeedResult Of(RunResult run) => new(
        run.Plan.Seed,
        run.Finding is { } finding ? (finding.Layer, finding.Name, finding.AtMs) : null,
        run.Events,
        run.VirtualMs,
        run.Acknowledged)
    {
        Undecided = run.Undecided,
    };
}

/// <summary>What many simulated runs show together.</summary>
/// <param name="Wanted">The number of runs that were asked for.</param>
/// <param name="Played">The number of runs; fewer after an interrupt.</param>
/// <param name="Failed">The number of runs with a finding.</param>
/// <param name="Unknown">The number of runs whose history could not be decided.</param>
internal sealed record SweepCount(int Wanted, int Played, int Failed, int Unknown)
{
    /// <summary>Valid only if there were runs, and all that were asked for are valid.</summary>
    public Validity Validity =>
        Failed > 0 ? Validity.Invalid : Unknown > 0 || Played == 0 || Played < Wanted ? Validity.Unknown : Validity.Valid;

    /// <param name="what">What was run, in the plural.</param>
    /// <param name="ofFindings">More about the findings.</param>
    public string Describe(string what, string ofFindings = "") =>
        $"{Failed} of {Played} {what} have a finding{ofFindings}{(Unknown > 0 ? $", {Unknown} unknown" : "")}";
}

/// <summary>Counts the runs that reached each limit and rare branch. Thread-safe.</summary>
internal sealed class CoverageTally
{
    private readonly ConcurrentDictionary<string, int> _runs = [];

    public void Add(Coverage run)
    {
        foreach (var goal in run.Reached)
            _runs.AddOrUpdate(goal, 1, (_, runs) => runs + 1);
    }

    public void Write(TextWriter output)
    {
        output.WriteLine();
        output.WriteLine("   runs  reached");
        foreach (var goal in CoverageGoal.All.OrderBy(goal => !_runs.ContainsKey(goal)))
            output.WriteLine(_runs.TryGetValue(goal, out var runs) ? $"{runs,7}  {goal}" : $"  never  {goal}");
    }
}
