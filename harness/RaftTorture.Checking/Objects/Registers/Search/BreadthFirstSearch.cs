namespace RaftTorture.Checking.Objects.Registers.Search;

/// <summary>Breadth-first search over all configurations that the history can be in. It can prove that there is no linearization.</summary>
internal static class BreadthFirstSearch
{
    /// <param name="isRelaxed">See <see cref="ConfigurationSpace"/>.</param>
    /// <returns>Null if only the relaxed problem has an order.</returns>
    public static SearchResult? Run(RegisterColumns columns, SearchBudget budget, PruningRules rules, bool isRelaxed)
    {
        var layers = new ConfigurationLayers(columns, budget, rules, isRelaxed);
        try
        {
            while (!layers.HasPassedAll)
            {
                layers.Pass();
                if (budget.Reached is { } limit)
                    return Undecided(limit);
                if (layers.Layer.Count == 0)
                    return new SearchResult.Impossible();
                if (layers.Paths.IsFull)
                    layers.Paths.Prune(layers.Layer.Paths);
            }

            return isRelaxed ? null : new SearchResult.Found(layers.Order());
        }
        catch (DeadlineException)
        {
            return Undecided(SearchLimit.Time);
        }

        // Progress in the relaxed problem proves nothing.
        SearchResult.Undecided Undecided(SearchLimit limit) => new(limit) { ProvenCompletions = isRelaxed ? 0 : layers.Space.Events.ReturnsBefore(layers.Time - 1) };
    }
}
