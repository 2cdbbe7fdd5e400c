namespace RaftTorture.Replica.Storage;

/// <summary>
/// Part of the log was durable once and cannot be read now. The node must not start, because it may have lost votes and entries that it
/// promised to keep.
/// </summary>
/// <param name="offset">Position of the first unreadable byte.</param>
/// <param name="reason">What is wrong.</param>
public sealed class CorruptLogException(string path, long offset, string reason) : Exception(
    $"{path}: corrupt at byte {offset}: {reason}. "
    + "This node may have lost votes and entries that others rely on: leave it stopped while a majority of the others runs. "
    + "To bring it back, remove it from the cluster, move its data directory away, start it empty and add it again.")
{
    public string Path { get; } = path;

    public long Offset { get; } = offset;
}

/// <summary>
/// A snapshot was durable once and cannot be read now. The node must not start, because the log before the snapshot may be deleted.
/// </summary>
/// <param name="offset">Position of the first unreadable byte.</param>
/// <param name="reason">What is wrong.</param>
public sealed class CorruptSnapshotException(string path, long offset, string reason) : Exception(
    $"{path}: corrupt at byte {offset}: {reason}. "
    + "The log before it was deleted, so this node has lost its state: leave it stopped while a majority of the others runs. "
    + "To bring it back, remove it from the cluster, move its data directory away, start it empty and add it again.")
{
    public long Offset { get; } = offset;
}

/// <summary>The data is intact, but in a format that this release cannot read. The message says what to do.</summary>
public sealed class UnsupportedLogException(string message) : Exception(message);
