namespace RaftTorture.Simulation.Invariants;

/// <summary>A property that every node must reach once the faults have ended and the clients have stopped.</summary>
public abstract class IdleInvariant : Invariant
{
    /// <summary>Why the node does not have the property yet; null if it does.</summary>
    public abstract string? ProblemOf(IdleNode node);

    /// <summary>Throws unless the node has the property. Call this after the node has had enough time.</summary>
    public void Check(IdleNode node)
    {
        if (ProblemOf(node) is { } problem)
            throw Broken(problem);
    }
}

/// <summary>The requests, queues and files of a running node in an idle cluster.</summary>
/// <param name="Unanswered">The requests that it has received and not answered, oldest first.</param>
/// <param name="Backlog">Its counters and queues of unfinished work.</param>
public sealed record IdleNode(
    NodeId Id,
    IReadOnlyList<ClientRequest> Unanswered,
    IReadOnlyList<(string Name, long Count)> Backlog,
    IReadOnlyList<(string Name, long Bytes)> Files);

/// <summary>Every request is answered, unless the node crashes first, which closes the connection.</summary>
public sealed class RequestsAreAnswered : IdleInvariant
{
    public override string? ProblemOf(IdleNode node) => node.Unanswered is [var oldest, ..]
        ? $"{node.Id} never answers {node.Unanswered.Count} of its requests; the oldest is {StepText.Shorten($"{oldest}")}"
        : null;
}

/// <summary>
/// Counters and queues return to zero. A leaking one would reach its limit only long after a run has ended, so it is checked directly.
/// </summary>
public sealed class BacklogDrains : IdleInvariant
{
    public override string? ProblemOf(IdleNode node) => node.Backlog.FirstOrDefault(each => each.Count != 0) is ({ } name, var count)
        ? $"the cluster is idle, but {node.Id} still counts {name}: {count}"
        : null;
}

/// <summary>A disk holds only one snapshot, and no more log than the snapshot threshold and the kept entries account for.</summary>
/// <remarks>
/// A correct node may hold more for a while, because it deletes segments only when it takes a snapshot. A run that exceeds the bound
/// therefore keeps writing up to <see cref="CleanByIndex"/> before it fails.
/// </remarks>
/// <param name="snapshotThreshold">The number of entries between two snapshots; 0 if the log has no bound.</param>
/// <param name="entriesKept">The number of entries that stay in the log although a snapshot covers them.</param>
public sealed class DiskIsBounded(int snapshotThreshold, int entriesKept, long segmentBytes) : IdleInvariant
{
    /// <summary>
    /// The files besides the log: the snapshot, the durability mark, one partly written snapshot, and one partly received.
    /// </summary>
    private const int MaxOtherFiles = 4;

    /// <summary>The payload bytes of the first 0, 1, 2 … entries.</summary>
    private readonly List<long> _totalBytes = [0];

    private LogIndex _longestLog;

    /// <summary>By the time the log reaches this index, a snapshot covers everything that any disk holds now.</summary>
    public long CleanByIndex => _longestLog.Value + MaxEntries;

    /// <summary>Twice the threshold, because entries arrive while a snapshot is written.</summary>
    private long MaxEntries => (2L * snapshotThreshold) + entriesKept;

    /// <summary>
    /// The overhead of one entry: the headers of its record and batch, and its share of the checkpoint that starts each segment.
    /// </summary>
    private int MaxOverheadBytes => segmentBytes >= 1_024 ? 200 : 1_200;

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks) =>
        _longestLog = LogIndex.Max(_longestLog, node.LastIndex);

    public override void OnApply(NodeId node, int incarnation, Entry entry, ulong stateHash)
    {
        if (entry.Index.Value == _totalBytes.Count)
            _totalBytes.Add(_totalBytes[^1] + entry.Payload.Length);
    }

    public override string? ProblemOf(IdleNode node)
    {
        var isLog = node.Files.ToLookup(file => file.Name.StartsWith("log-", StringComparison.Ordinal));
        if (isLog[false].Count() > MaxOtherFiles)
            return $"{node.Id} keeps {isLog[false].Count()} files beside its log, such as {isLog[false].ElementAt(1).Name}";

        var payloadBytes = _totalBytes[^1] - _totalBytes[(int)Math.Max(0, _totalBytes.Count - 1 - MaxEntries)];
        var (bytes, maxBytes) = (isLog[true].Sum(file => file.Bytes), payloadBytes + (MaxEntries * MaxOverheadBytes) + (2 * segmentBytes));
        return snapshotThreshold > 0 && bytes > maxBytes
            ? $"the log of {node.Id} takes {bytes} bytes, but with a snapshot after {snapshotThreshold} entries it needs at most {maxBytes}"
            : null;
    }
}
