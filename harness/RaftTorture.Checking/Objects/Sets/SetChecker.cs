using RaftTorture.Checking.Objects.Sets;

namespace RaftTorture.Checking.Checkers;

/// <summary>
/// Checks grow-only sets with unique elements for linearizability. The operations are <c>add</c> and <c>read</c> of the whole set. No
/// acknowledged element may be lost, no element may appear that was never added, and no element that was read may disappear. An element
/// whose addition has an unknown outcome may appear.
/// </summary>
/// <remarks>If acknowledged elements were never read afterwards, the verdict is unknown.</remarks>
public sealed class SetChecker : IChecker
{
    /// <summary>Whether the verdict is unknown, and not valid, if acknowledged elements were never read afterwards.</summary>
    internal bool MustReadBack { get; init; } = true;

    public string Name => "set";

    /// <exception cref="HistoryFormatException">The history contains operations that a set does not have.</exception>
    public Verdict Check(IReadOnlyList<HistoryEvent> history, CheckLimits limits) =>
        new GrowOnlyKeyChecks(Name, "add", Grow, MustReadBack, limits).Check(history);

    private static IReadOnlyList<IReadOnlyList<Value>>? Grow(Value.Items from, Value.Items to, bool isContinued)
    {
        var added = isContinued ? to.Span[from.Span.Length..].ToArray() : Added(from, to);
        if (added.Length != to.Span.Length - from.Span.Length)
            return null;
        return added.Length == 0 ? [] : [added];
    }

    private static Value[] Added(Value.Items from, Value.Items to)
    {
        HashSet<Value> before = [with(capacity: from.Span.Length), .. from.Span];
        return [.. to.Content.Where(element => !before.Contains(element))];
    }
}
