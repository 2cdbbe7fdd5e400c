using RaftTorture.Checking.Objects.Sets;

namespace RaftTorture.Checking.Checkers;

/// <summary>
/// Checks append-only lists with unique elements for linearizability. The operations are <c>append</c> and <c>read</c> of the whole list.
/// Each read shows the order of all earlier appends, which makes lists the most informative of the simple objects (Elle; Kingsbury and
/// Alvaro, VLDB 2020).
/// </summary>
/// <remarks>If acknowledged elements were never read afterwards, the verdict is unknown.</remarks>
public sealed class AppendChecker : IChecker
{
    /// <summary>Whether the verdict is unknown, and not valid, if acknowledged elements were never read afterwards.</summary>
    internal bool MustReadBack { get; init; } = true;

    public string Name => "append";

    /// <exception cref="HistoryFormatException">The history contains operations that a list does not have.</exception>
    public Verdict Check(IReadOnlyList<HistoryEvent> history, CheckLimits limits) =>
        new GrowOnlyKeyChecks(Name, "append", Grow, MustReadBack, limits).Check(history);

    private static Value[][]? Grow(Value.Items from, Value.Items to, bool isContinued)
    {
        if (!isContinued)
            return null;
        var layers = new Value[to.Span.Length - from.Span.Length][];
        for (var i = 0; i < layers.Length; i++)
            layers[i] = [to.Span[from.Span.Length + i]];
        return layers;
    }
}
