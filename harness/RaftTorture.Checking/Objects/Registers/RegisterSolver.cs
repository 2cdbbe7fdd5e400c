using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Objects.Registers.Search;
using RaftTorture.Checking.Objects.Registers.UniqueValues;

namespace RaftTorture.Checking.Objects.Registers;

/// <summary>Decides registers, in <see cref="Rounds"/>.</summary>
internal static class RegisterSolver
{
    private const long FirstSteps = 2_000;
    private const long FirstStepsPerOperation = 8;

    /// <returns>
    /// One result per register. <see cref="SearchLimit.Steps"/> means that the search was stopped because another register is invalid.
    /// </returns>
    public static SearchResult[] Run(IReadOnlyList<RegisterHistory> registers, CheckLimits limits)
    {
        var memory = new MemoryBudget(limits.MaxBytes);
        SolverPortfolio[] portfolios = [.. registers.Select(register => new SolverPortfolio(register))];
        var oneCore = limits with { ForEach = CheckLimits.None.ForEach }; // Many registers keep all cores busy.
        return Rounds.Run(
            portfolios.Length,
            limits,
            (i, effort, isAlone) => portfolios[i].Run(isAlone ? limits : oneCore, memory, Steps(registers[i], effort)));
    }

    private static long Steps(RegisterHistory register, long effort) => effort * (FirstSteps + (FirstStepsPerOperation * register.Count));
}

/// <summary>The solvers for one register, each as a function, and a function that tries all of them.</summary>
internal static class SingleRegisterSolver
{
    /// <summary>Memory that a search needs for the history, per operation.</summary>
    private const int BytesPerOperation = 64;

    /// <summary>Up to this many operations, the bitmask search is the fastest solver.</summary>
    private const int Short = 100;

    /// <summary>Tries every solver, cheapest first, until one decides.</summary>
    /// <param name="limits">The memory limit applies to this search alone.</param>
    /// <param name="maxSteps">Maximum number of configurations for each solver.</param>
    /// <param name="tables">Tables to reuse from earlier searches; null for new ones.</param>
    public static SearchResult Run(RegisterHistory history, CheckLimits limits, long maxSteps, BitmaskTables? tables = null)
    {
        var memory = new MemoryBudget(limits.MaxBytes);
        if (history.Count <= Short)
        {
            using var budget = new SearchBudget(limits.IsExpired, memory, maxSteps);
            var result = ByBitmasks(history, budget, FewSteps(history), tables: tables)
                ?? ByBitmasks(history, budget, FewSteps(history), isRelaxed: true, tables);
            if (result is SearchResult.Found or SearchResult.Impossible)
                return result;
        }

        return new SolverPortfolio(history).Run(limits, memory, maxSteps);
    }

    /// <summary>Tries to decide a history at little cost.</summary>
    /// <returns>Null if that needs more than <paramref name="maxSteps"/>.</returns>
    public static SearchResult? Briefly(RegisterHistory history, SearchBudget budget, long maxSteps, BitmaskTables tables) =>
        (history.Count > Short ? ByUniqueValues(history, budget) : null) ?? ByBitmasks(history, budget, maxSteps, tables: tables);

    /// <summary>
    /// The step limit of the bitmask search. Beyond it the other searches are tried, because they have more pruning rules.
    /// </summary>
    public static long FewSteps(RegisterHistory history) => 200 + (4L * history.Count);

    /// <returns>Null if this solver cannot decide the history within <paramref name="maxSteps"/>.</returns>
    public static SearchResult? ByBitmasks(RegisterHistory history, SearchBudget budget, long maxSteps, bool isRelaxed = false, BitmaskTables? tables = null) =>
        InTime(budget, () => BitmaskSearch.Run(history.Columns(budget.Deadline), budget, maxSteps, isRelaxed, tables));

    /// <returns>Null if this solver cannot decide the history.</returns>
    public static SearchResult? ByUniqueValues(RegisterHistory history, SearchBudget budget) =>
        InTime(budget, () => UniqueValueRegister.Run(history.Columns(budget.Deadline), budget));

    public static SearchResult DepthFirst(RegisterHistory history, SearchBudget budget, PruningRules rules) =>
        Search(history, budget, columns => DepthFirstSearch.Run(columns, budget, rules))!;

    /// <returns>Never <see cref="SearchResult.Impossible"/>. Null if even the widest beam finds no order.</returns>
    public static SearchResult? Beam(RegisterHistory history, SearchBudget budget, PruningRules rules) =>
        Search(history, budget, columns => BeamSearch.Run(columns, budget, rules));

    public static SearchResult BreadthFirst(RegisterHistory history, SearchBudget budget, PruningRules rules) =>
        Search(history, budget, columns => BreadthFirstSearch.Run(columns, budget, rules, isRelaxed: false))!;

    /// <returns>Impossible, or null if the relaxed problem has an order, which proves nothing.</returns>
    public static SearchResult? Relaxed(RegisterHistory history, SearchBudget budget, PruningRules rules) =>
        Search(history, budget, columns => BreadthFirstSearch.Run(columns, budget, rules, isRelaxed: true));

    private static SearchResult? Search(RegisterHistory history, SearchBudget budget, Func<RegisterColumns, SearchResult?> search) =>
        HasRoom(history, budget) ? InTime(budget, () => search(history.Columns(budget.Deadline))) : new SearchResult.Undecided(SearchLimit.Memory);

    /// <summary>Runs a search, and returns undecided if the time limit is reached before or during it.</summary>
    private static SearchResult? InTime(SearchBudget budget, Func<SearchResult?> run)
    {
        try
        {
            return budget.IsInTime() ? run() : new SearchResult.Undecided(budget.Reached!.Value);
        }
        catch (DeadlineException)
        {
            return new SearchResult.Undecided(SearchLimit.Time);
        }
    }

    private static bool HasRoom(RegisterHistory history, SearchBudget budget) =>
        budget.TryTake(BytesPerOperation * ((long)history.Count + history.ValueCount));
}
