using System.Diagnostics;
using RaftTorture.Mutants;
using RaftTorture.Running;
using RaftTorture.Simulation.Guided;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Cli.Simulations;

/// <summary>
/// Runs each mutant, and correct nodes, in rounds: the same random seeds for all, and an equal number of guided runs. A mutant that either
/// kind of run has found often enough is dropped, which leaves the time for those that are hard to find.
/// </summary>
/// <param name="isGuided">Whether there are guided runs beside the random ones.</param>
internal sealed class KillMatrixRunner(IEnumerable<Mutant> mutants, ulong firstSeed, KillLimits limits, bool isGuided)
{
    private const int SeedsPerRound = GuidedSearch.PlansPerRound / 2;

    private readonly TestedNode _correct = new(null, isGuided ? new GuidedSearch(firstSeed) : null);
    private readonly TestedNode[] _mutants = [.. mutants.Select(mutant => new TestedNode(mutant, isGuided ? new(firstSeed) : null))];
    private int _seeds;

    /// <param name="interrupt">Stops after the current round.</param>
    /// <returns>A row for correct nodes, and one for each mutant.</returns>
    public IReadOnlyList<KillRow> Play(Throttle progress, CancellationToken interrupt)
    {
        var watch = Stopwatch.StartNew();
        while (!interrupt.IsCancellationRequested && _seeds < limits.MostSeeds && watch.Elapsed < limits.Time && _mutants.Any(IsWanted))
        {
            PlayRound(Math.Min(SeedsPerRound, limits.MostSeeds - _seeds), (played, all) => progress.Tell(() =>
                $"{watch.Elapsed.TotalSeconds:N0} s: {_seeds} seeds run, {_mutants.Count(IsWanted)} mutants left; {played} of {all} runs of this round"));
        }

        return [.. _mutants.Prepend(_correct).Select(each => new KillRow(each.Mutant, each.Random, each.Guided, limits.Enough))];
    }

    private bool IsWanted(TestedNode mutant) =>
        Found(mutant.Random) < limits.Enough && Found(mutant.Guided) < limits.Enough
        && (mutant.Mutant!.Equivalent is null || mutant.Random.Count < limits.MostSeedsOfEquivalents);

    private static int Found(List<SeedResult> results) => results.Count(result => result.Found is not null);

    /// <summary>Correct nodes run every seed that any mutant runs.</summary>
    private void PlayRound(int seeds, Action<int, int> onRun)
    {
        TestedNode[] playing = [_correct, .. _mutants.Where(IsWanted)];
        var first = firstSeed + (ulong)_seeds;
        var plans = playing.SelectMany(node => node.Draw(first, seeds).Select(plan => (Node: node, Plan: plan))).ToArray();
        var results = new (RunResult Run, ReachedStates Reached)[plans.Length];
        var played = 0;
        AllCores.ForEach(results.Length, i =>
        {
            results[i] = GuidedSearch.Play(plans[i].Plan, MutantCatalog.HooksOf(plans[i].Node.Mutant));
            onRun(Interlocked.Increment(ref played), results.Length);
        });
        foreach (var round in results.Zip(plans, (result, plan) => (plan.Node, Result: result)).GroupBy(each => each.Node, each => each.Result))
            round.Key.Learn([.. round]);
        _seeds += seeds;
    }

    private sealed class TestedNode(Mutant? mutant, GuidedSearch? search)
    {
        public Mutant? Mutant => mutant;

        public List<SeedResult> Random { get; } = [];

        public List<SeedResult> Guided { get; } = [];

        /// <summary>The plans of the next round. In a guided search, every second one is the random plan of the next seed.</summary>
        public IEnumerable<RunPlan> Draw(ulong first, int seeds) =>
            search?.Draw(2 * seeds) ?? Enumerable.Range(0, seeds).Select(i => SwarmPlanGenerator.Of(first + (ulong)i));

        public void Learn((RunResult Run, ReachedStates Reached)[] round)
        {
            search?.Learn(round);
            foreach (var (i, (run, _)) in round.Index())
                (search is null || GuidedSearch.IsRandom(i) ? Random : Guided).Add(SeedResult.Of(run));
        }
    }
}

/// <summary>A row of the kill matrix: how many runs of a mutant have a finding, by the layer that found it, and how soon.</summary>
/// <param name="Mutant">Null for correct nodes, the control group.</param>
/// <param name="Guided">The results of its guided runs. They alternated with the random ones.</param>
/// <param name="Enough">The number of findings, of either kind, after which it was not run again.</param>
internal sealed record KillRow(Mutant? Mutant, IReadOnlyList<SeedResult> Random, IReadOnlyList<SeedResult> Guided, int Enough)
{
    /// <summary>In order. A run is named by its seed if it is a random one, or else by its number in the guided search, from 1.</summary>
    public IReadOnlyList<(string Run, Layer Layer, string Name, long AtMs)> Findings { get; } =
    [
        .. from run in Random.Select((result, i) => (Number: (2 * i) + 1, Name: $"seed {result.Seed}", result.Found))
               .Concat(Guided.Select((result, i) => (Number: (2 * i) + 2, Name: $"run {(2 * i) + 2}", result.Found)))
           where run.Found is not null
           orderby run.Number
           let found = run.Found.GetValueOrDefault()
           select (run.Name, found.Layer, found.Name, found.AtMs),
    ];

    /// <summary>The number of runs whose history could not be decided. They find no mutant, and they do not clear correct nodes.</summary>
    public int Unknown => Random.Concat(Guided).Count(result => result.Undecided is not null);

    public int Runs => Random.Count + Guided.Count;

    public int Found => Findings.Count;

    /// <summary>
    /// Estimates the detection rate of random runs. Stopping at the k-th finding inflates it: one of one is not 100%. So the last finding
    /// and its run are left out, which makes the estimate unbiased.
    /// </summary>
    /// <remarks>Haldane, On a method of estimating frequencies, Biometrika 33(3), 1945.</remarks>
    public double Rate()
    {
        int[] found = [.. Random.Index().Where(each => each.Item.Found is not null).Select(each => each.Index)];
        return Enough > 1 && found.Length >= Enough ? (Enough - 1.0) / found[Enough - 1] : (double)found.Length / Math.Max(1, Random.Count);
    }

    /// <summary>Correct nodes must have no finding. A mutant must have one, unless it is equivalent.</summary>
    public Validity Validity => this switch
    {
        { Mutant: null, Found: > 0 } => Validity.Invalid,
        { Found: > 0 } => Validity.Valid,
        { Runs: 0 } or { Unknown: > 0 } => Validity.Unknown,
        { Mutant: null or { Equivalent: not null } } => Validity.Valid,
        _ => Validity.Invalid,
    };
}

/// <summary>When to stop.</summary>
/// <param name="Enough">A mutant is not run again after this many findings of random runs, or of guided ones.</param>
/// <param name="Time">No round starts after this time.</param>
internal sealed record KillLimits(int MostSeeds, int Enough, TimeSpan Time)
{
    /// <summary>Equivalent mutants should never be found. A few runs test that, and the rest of the time is left for the others.</summary>
    public int MostSeedsOfEquivalents => Math.Min(MostSeeds, 100);
}
