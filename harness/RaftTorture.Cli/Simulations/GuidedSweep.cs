using RaftTorture.Replica;
using RaftTorture.Running;
using RaftTorture.Simulation.Guided;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Cli.Simulations;

/// <summary>Runs a guided search on all cores. The results do not depend on the number of cores.</summary>
internal static class GuidedSweep
{
    /// <param name="hooks">The nodes' behaviour: correct, or that of a mutant.</param>
    /// <param name="tally">Receives the coverage of each run; null if it is not wanted.</param>
    /// <param name="interrupt">No round starts after this.</param>
    public static GuidedResult Play(
        ulong seed, int count, ReplicaHooks hooks, CoverageTally? tally, Throttle progress, CancellationToken interrupt)
    {
        var search = new GuidedSearch(seed);
        var result = new GuidedResult(count, search);
        while (result.Count.Played < count && !interrupt.IsCancellationRequested)
        {
            var plans = search.Draw(Math.Min(GuidedSearch.PlansPerRound, count - result.Count.Played));
            var round = new (RunResult Run, ReachedStates Reached)[plans.Count];
            AllCores.ForEach(plans.Count, i =>
            {
                var coverage = tally is null ? null : new Coverage(plans[i]);
                round[i] = GuidedSearch.Play(plans[i], hooks, coverage);
                tally?.Add(coverage!);
            });
            search.Learn(round);
            foreach (var (run, _) in round)
                result.Add(run);
            progress.Tell(() =>
                $"{result.Count.Played:N0} of {count:N0} runs, {search.States:N0} states reached, "
                + $"{result.Count.Failed:N0} runs with a finding");
        }

        return result;
    }
}

/// <summary>Collects the results of a guided search.</summary>
internal sealed class GuidedResult(int wanted, GuidedSearch search)
{
    public GuidedSearch Search => search;

    public SweepCount Count { get; private set; } = new(wanted, 0, 0, 0);

    /// <summary>The first run of each kind of finding, and the first unknown run, with its number from 1.</summary>
    public List<(int Number, RunResult Run)> Examples { get; } = [];

    public void Add(RunResult run)
    {
        Count = Count with
        {
            Played = Count.Played + 1,
            Failed = Count.Failed + (run.Finding is null ? 0 : 1),
            Unknown = Count.Unknown + (run.Undecided is null ? 0 : 1),
        };
        if (run.Problem is not null && Examples.TrueForAll(known => known.Run.Finding?.Signature != run.Finding?.Signature))
            Examples.Add((Count.Played, run));
    }
}
