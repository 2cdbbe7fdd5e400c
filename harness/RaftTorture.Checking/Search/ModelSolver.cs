using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Models;

namespace RaftTorture.Checking.Search;

/// <summary>Decides objects of any model, in <see cref="Rounds"/>.</summary>
internal static class ModelSolver
{
    private const long FirstSteps = 2_000;
    private const long FirstStepsPerOperation = 4;

    /// <returns>
    /// One result per object, with orders as indexes into <see cref="ModelHistory.Calls"/>. <see cref="SearchLimit.Steps"/> means that the
    /// search was stopped because another object is invalid.
    /// </returns>
    public static SearchResult[] Run<TModel, TState>(IReadOnlyList<ModelHistory> histories, TState initial, CheckLimits limits, long maxSteps = long.MaxValue)
        where TModel : struct, IModel<TState>
        where TState : notnull, IEquatable<TState>
    {
        var memory = new MemoryBudget(limits.MaxBytes);
        var runs = new ModelRun<TModel, TState>[histories.Count];
        for (var i = 0; i < runs.Length; i++)
            runs[i] = new ModelRun<TModel, TState>(histories[i], initial, limits, memory, maxSteps);
        var results = Rounds.Run(runs.Length, limits, GoOn, maxEffort: maxSteps / FirstSteps);
        foreach (var run in runs)
            run.Dispose();
        return results;

        SearchResult GoOn(int i, long effort, bool isAlone) =>
            runs[i].GoOn(effort * (FirstSteps + (FirstStepsPerOperation * histories[i].Calls.Length)));
    }
}

/// <summary>
/// The search for one object, which may continue over several rounds. It keeps its memory until it is decided or disposed.
/// </summary>
internal sealed class ModelRun<TModel, TState>(ModelHistory history, TState initial, CheckLimits limits, MemoryBudget memory, long maxSteps = long.MaxValue) : IDisposable
    where TModel : struct, IModel<TState>
    where TState : notnull, IEquatable<TState>
{
    private readonly SearchBudget _budget = new(limits.IsExpired, memory, long.MaxValue);
    private ModelSearch<TModel, TState>? _search;

    public SearchResult GoOn(long steps)
    {
        SearchResult result;
        try
        {
            result = (_search is null ? Decide() : null) ?? Search(steps);
        }
        catch (DeadlineException)
        {
            result = new SearchResult.Undecided(SearchLimit.Time);
        }

        if (result is not SearchResult.Undecided { Limit: SearchLimit.Steps })
            Dispose();
        return result;
    }

    public void Dispose()
    {
        _search = null;
        _budget.Dispose();
    }

    private SearchResult? Decide()
    {
        using var budget = new SearchBudget(limits.IsExpired, memory, maxSteps);
        if (!budget.IsInTime())
            return new SearchResult.Undecided(SearchLimit.Time);
        return TModel.Decide(history, initial, budget);
    }

    private SearchResult Search(long steps)
    {
        _search ??= new ModelSearch<TModel, TState>(history, initial, _budget);
        return _search.Run(steps);
    }
}
