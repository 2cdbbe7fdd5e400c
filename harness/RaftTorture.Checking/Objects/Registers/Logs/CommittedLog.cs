namespace RaftTorture.Checking.Checkers.Logs;

/// <summary>The committed log as one node reports it. It may be wrong.</summary>
/// <param name="Entries">The entries in order, from the first that the node still has.</param>
/// <param name="Problem">Why the log could not be read; null if it could.</param>
public sealed record CommittedLog(string Node, IReadOnlyList<CommittedEntry> Entries, string? Problem = null)
{
    private long End => Entries.Count == 0 ? 0 : Entries[^1].Index;

    /// <summary>
    /// Why some nodes may not know all committed entries yet; null if all nodes answered and their logs end at the same entry.
    /// </summary>
    public static string? WhyUnsettled(IReadOnlyList<CommittedLog> logs) =>
        logs.FirstOrDefault(log => log.Problem is not null) is { } silent ? $"{silent.Node}: {silent.Problem}"
        : logs.FirstOrDefault(log => log.End != logs[0].End) is { } other ? $"{logs[0].Node} ends at entry {logs[0].End}, {other.Node} at {other.End}"
        : null;
}

/// <summary>An entry of a committed log.</summary>
/// <param name="Index">Its index. The first entry of a log has 1 or 0.</param>
/// <param name="Key">The key that it changes; null if it is not a client's write.</param>
/// <param name="Value">The new value, as the store writes it; null like the key.</param>
public sealed record CommittedEntry(long Index, string? Key = null, string? Value = null)
{
    public override string ToString() => Key is null || Value is null ? "not a client write" : $"{Key} = {Value}";
}
