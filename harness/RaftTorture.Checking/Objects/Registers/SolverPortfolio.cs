using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Objects.Registers.Search;

namespace RaftTorture.Checking.Objects.Registers;

/// <summary>
/// The solvers that may still decide one register, in the order in which they are tried. A solver is removed when more steps would not help
/// it: it cannot decide this history, or its memory is full.
/// </summary>
internal sealed class SolverPortfolio(RegisterHistory history)
{
    /// <summary>
    /// The quick solvers, which run in sequence and decide nearly all histories. Those that may still decide after the first round join the
    /// thorough ones.
    /// </summary>
    private readonly List<Solver> _quick =
    [
        new(SingleRegisterSolver.ByUniqueValues),
        new(static (register, budget) => SingleRegisterSolver.ByBitmasks(register, budget, SingleRegisterSolver.FewSteps(register))),
        new(static (register, budget) => SingleRegisterSolver.ByBitmasks(register, budget, SingleRegisterSolver.FewSteps(register), isRelaxed: true)),
        new(static (register, budget) => SingleRegisterSolver.DepthFirst(register, budget, PruningRules.All)),
    ];

    /// <summary>The thorough solvers. They take long, so they run in parallel.</summary>
    private readonly List<Solver> _thorough =
    [
        new(static (register, budget) => SingleRegisterSolver.Relaxed(register, budget, PruningRules.All)),
        new(static (register, budget) => SingleRegisterSolver.Beam(register, budget, PruningRules.All)) { Share = 4 },
        new(static (register, budget) => SingleRegisterSolver.BreadthFirst(register, budget, PruningRules.All)),
    ];

    private SearchLimit _lastLimit = SearchLimit.Steps;
    private int _provenCompletions;
    private bool _lacksMemory;

    /// <param name="Run">Returns null if the solver cannot decide this history at any cost.</param>
    private sealed record Solver(Func<RegisterHistory, SearchBudget, SearchResult?> Run)
    {
        /// <summary>The solver's step budget relative to the others. Some solvers need many cheap steps.</summary>
        public int Share { get; init; } = 1;
    }

    /// <summary>Runs each solver with a limited number of configurations until one decides.</summary>
    /// <returns>
    /// If undecided, the limit is <see cref="SearchLimit.Steps"/> when another round may help, and otherwise the one that stopped the last
    /// solver.
    /// </returns>
    public SearchResult Run(CheckLimits limits, MemoryBudget memory, long maxSteps)
    {
        var alone = limits with { ForEach = CheckLimits.None.ForEach };
        var decided = Try(_quick, alone, memory, maxSteps) ?? Try(_thorough, _lacksMemory ? alone : limits, memory, maxSteps);
        _thorough.AddRange(_quick);
        _quick.Clear();
        return decided ?? new SearchResult.Undecided(_lastLimit != SearchLimit.Time && _thorough.Count > 0 ? SearchLimit.Steps : _lastLimit)
        {
            ProvenCompletions = _provenCompletions,
        };
    }

    /// <returns>
    /// The result of the first solver in the list that decides, even if a later one was faster, so that the result is the same in every
    /// run.
    /// </returns>
    private SearchResult? Try(List<Solver> solvers, CheckLimits limits, MemoryBudget memory, long maxSteps)
    {
        var results = new SearchResult?[solvers.Count];
        limits.ForEach(results.Length, i =>
        {
            using var budget = new SearchBudget(() => Array.FindIndex(results, 0, i, IsDecided) >= 0 || limits.IsExpired(), memory, maxSteps * solvers[i].Share);
            results[i] = solvers[i].Run(history, budget);
        });
        if (Array.Find(results, IsDecided) is { } decided)
            return decided;
        foreach (var undecided in results.OfType<SearchResult.Undecided>())
        {
            _lastLimit = undecided.Limit;
            _lacksMemory |= undecided.Limit == SearchLimit.Memory;
            _provenCompletions = Math.Max(_provenCompletions, undecided.ProvenCompletions);
        }

        // A solver that ran out of memory in parallel with others may have enough when it runs alone.
        var isAlone = limits.ForEach == CheckLimits.None.ForEach;
        Solver[] left = [.. solvers.Where((_, i) => results[i] is SearchResult.Undecided { Limit: var limit } && (limit == SearchLimit.Steps || (limit == SearchLimit.Memory && !isAlone)))];
        solvers.Clear();
        solvers.AddRange(left);
        return null;
    }

    private static bool IsDecided(SearchResult? result) => result is SearchResult.Found or SearchResult.Impossible;
}
