namespace RaftTorture.Checking.Results;

/// <summary>
/// An order of the operations on one key that respects real time and explains all results, which proves a valid verdict. It is stored as
/// numbers, because a history may have millions of operations.
/// </summary>
/// <param name="Key">The key; null for a history without keys.</param>
/// <param name="Positions">
/// The positions of the invocations in the history, from 0, in the order in which the operations took effect.
/// </param>
public sealed record Linearization(string? Key, IReadOnlyList<int> Positions)
{
    internal static Linearization Of(string? key, IReadOnlyList<Call> order)
    {
        var positions = new int[order.Count];
        for (var i = 0; i < positions.Length; i++)
            positions[i] = order[i].InvokedAt;
        return new Linearization(key, positions);
    }
}
