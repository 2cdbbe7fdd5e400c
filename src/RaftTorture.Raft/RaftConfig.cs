namespace RaftTorture.Raft;

/// <summary>The settings of a server, fixed when it starts.</summary>
public sealed record RaftConfig
{
    /// <summary>Half of the largest message that a host must be able to send. The other half is left for the framing.</summary>
    private const int MaxPayloadBytes = 32 * 1024 * 1024;

    /// <summary>At 32 bytes of framing each, this many entries still fit in a message.</summary>
    private const int MaxEntriesInFrame = MaxPayloadBytes / 32;

    /// <summary>
    /// Upper limit for uncommitted bytes, because all uncommitted entries may arrive at once, and the host then writes them in one batch.
    /// </summary>
    private const long MaxBytesInOneWrite = 1024 * 1024 * 1024;

    public required NodeId Id { get; init; }

    /// <summary>
    /// The founding voters, this server among them. The same for every founding member. Empty for a server that waits to be added to a
    /// running cluster. A configuration on disk is newer and takes precedence.
    /// </summary>
    public required ImmutableArray<NodeId> Members { get; init; }

    /// <summary>
    /// Seed of the election timeouts. Use a different one for each server and each start, or servers may keep splitting the vote.
    /// </summary>
    public required ulong Seed { get; init; }

    /// <summary>Shortest election timeout, in milliseconds. Each timeout is drawn at random from this range (section 5.2).</summary>
    public int ElectionTimeoutMinMs { get; init; } = 150;

    /// <summary>Longest election timeout, in milliseconds.</summary>
    public int ElectionTimeoutMaxMs { get; init; } = 300;

    public int HeartbeatMs { get; init; } = 50;

    public int MaxEntriesPerAppend { get; init; } = 512;

    /// <summary>Maximum payload bytes in one AppendEntries, so that it fits in a frame. A larger entry is sent alone.</summary>
    public int MaxBytesPerAppend { get; init; } = 1024 * 1024;

    /// <summary>Maximum number of entries sent to one follower and not yet acknowledged.</summary>
    public int MaxEntriesInFlight { get; init; } = 8192;

    /// <summary>Maximum payload bytes sent to one follower and not yet acknowledged. A larger entry is sent alone.</summary>
    public long MaxBytesInFlight { get; init; } = 16 * 1024 * 1024;

    /// <summary>
    /// Maximum payload bytes that a leader holds uncommitted. See <see cref="RaftRules.HasRoom"/>.
    /// </summary>
    public long MaxUncommittedBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>PreVote (thesis 9.6): a server asks whether it could win an election before it raises its term.</summary>
    public bool PreVote { get; init; } = true;

    /// <summary>
    /// CheckQuorum (thesis 6.2) with vote stickiness (thesis 4.2.3): a leader that hears from no quorum steps down, and a server that hears
    /// from a leader ignores candidates.
    /// </summary>
    public bool CheckQuorum { get; init; } = true;

    /// <summary>A new leader appends an empty entry, so that it can commit and serve reads immediately (section 8).</summary>
    public bool NoOpOnElection { get; init; } = true;

    public ReadMode ReadMode { get; init; } = ReadMode.ReadIndex;

    /// <summary>
    /// How much the rates of two monotonic clocks may differ, in percent. A lease is shorter than the shortest election timeout by this
    /// much.
    /// </summary>
    public int ClockDriftPercent { get; init; } = 10;

    /// <summary>
    /// Followers serve linearizable reads by asking the leader for a read index. Otherwise they redirect clients to the leader.
    /// </summary>
    public bool FollowerReads { get; init; }

    /// <summary>A snapshot is due after this many applied entries; 0 for never.</summary>
    public int SnapshotThreshold { get; init; } = 30_000;

    /// <summary>
    /// A snapshot is also due after this many applied payload bytes. This also limits the size of the <see cref="EntriesKept"/>.
    /// </summary>
    public long SnapshotThresholdBytes { get; init; } = 32 * 1024 * 1024;

    /// <summary>The number of entries that stay in the log although a snapshot covers them, for followers that lag a little.</summary>
    public int EntriesKept { get; init; } = 5_000;

    public int SnapshotChunkBytes { get; init; } = 256 * 1024;

    /// <summary>
    /// How long a lease lasts after its round was sent, in milliseconds. One millisecond is subtracted, because clocks round down.
    /// </summary>
    internal int LeaseMs => (int)((long)ElectionTimeoutMinMs * (100 - ClockDriftPercent) / 100) - 1;

    /// <summary>All reasons why this configuration cannot run, one sentence each; empty if it can.</summary>
    public ImmutableArray<string> Problems() =>
        [.. ProblemsOfMembers(), .. ProblemsOfTimes(), .. ProblemsOfSizes(), .. ProblemsOfReads()];

    /// <summary>Settings that work but are not advisable, one sentence each.</summary>
    public ImmutableArray<string> Warnings()
    {
        var warnings = ImmutableArray.CreateBuilder<string>();
        if (HeartbeatMs * 3L > ElectionTimeoutMinMs || HeartbeatMs * 10L < ElectionTimeoutMinMs)
            warnings.Add($"the heartbeat of {HeartbeatMs} ms should be between a tenth and a third of the election timeout, {ElectionTimeoutMinMs} ms");
        if (PreVote && !CheckQuorum)
            warnings.Add("PreVote without CheckQuorum stalls the cluster if a leader without a quorum still reaches a follower");
        if (CheckQuorum && !PreVote)
            warnings.Add("CheckQuorum without PreVote lets a partitioned minority raise its term and depose the leader when it returns");
        return warnings.ToImmutable();
    }

    private IEnumerable<string> ProblemsOfMembers()
    {
        if (!Members.IsEmpty && !Members.Contains(Id))
            yield return $"{Id} is not among the members {string.Join(", ", Members)}";
        if (Members.Distinct().Count() != Members.Length)
            yield return $"a member is listed twice in {string.Join(", ", Members)}";
    }

    private IEnumerable<string> ProblemsOfTimes()
    {
        if (ElectionTimeoutMinMs < 1 || ElectionTimeoutMaxMs <= ElectionTimeoutMinMs)
            yield return $"the election timeout {ElectionTimeoutMinMs}-{ElectionTimeoutMaxMs} ms is not a valid range";
        if (HeartbeatMs < 1 || HeartbeatMs >= ElectionTimeoutMinMs)
            yield return $"the heartbeat of {HeartbeatMs} ms must be shorter than the election timeout of {ElectionTimeoutMinMs} ms";
    }

    private IEnumerable<string> ProblemsOfSizes()
    {
        if (MaxEntriesPerAppend is < 1 or > MaxEntriesInFrame)
            yield return $"entries per append must be from 1 to {MaxEntriesInFrame}, to fit in a frame; got {MaxEntriesPerAppend}";
        if (MaxBytesPerAppend is < 1 or > MaxPayloadBytes)
            yield return $"bytes per append must be from 1 to {MaxPayloadBytes}, to fit in a frame; got {MaxBytesPerAppend}";
        if (MaxEntriesInFlight < MaxEntriesPerAppend)
            yield return $"entries in flight must be at least the {MaxEntriesPerAppend} entries per append; got {MaxEntriesInFlight}";
        if (MaxBytesInFlight < MaxBytesPerAppend)
            yield return $"bytes in flight must be at least the {MaxBytesPerAppend} bytes per append; got {MaxBytesInFlight}";
        if (MaxUncommittedBytes is < 1 or > MaxBytesInOneWrite)
            yield return $"uncommitted bytes must be from 1 to {MaxBytesInOneWrite}, to fit in one write; got {MaxUncommittedBytes}";
        if (SnapshotThreshold < 0)
            yield return $"the snapshot threshold must be at least 0 entries; got {SnapshotThreshold}";
        if (SnapshotThresholdBytes < 1)
            yield return $"the snapshot threshold must be at least 1 byte; got {SnapshotThresholdBytes}";
        if (EntriesKept < 0)
            yield return $"entries kept after compaction must be at least 0; got {EntriesKept}";
        if (SnapshotChunkBytes is < 1 or > MaxPayloadBytes)
            yield return $"a snapshot chunk must have 1 to {MaxPayloadBytes} bytes, to fit in a frame; got {SnapshotChunkBytes}";
    }

    private IEnumerable<string> ProblemsOfReads()
    {
        if (ClockDriftPercent is < 0 or > 99)
            yield return $"the clock drift must be from 0 to 99 %; got {ClockDriftPercent}";
        if (ReadMode == ReadMode.Lease && !CheckQuorum)
            yield return "lease reads need CheckQuorum: without it voters may elect another leader while the lease holds";
        if (ReadMode == ReadMode.Lease && LeaseMs <= HeartbeatMs)
            yield return $"the lease of {LeaseMs} ms must be longer than the heartbeat of {HeartbeatMs} ms, which renews it";
    }
}

/// <summary>How a leader makes sure that it is still the leader when it serves a read.</summary>
public enum ReadMode
{
    /// <summary>A quorum confirms the leader after the read arrived (thesis 6.4). This is safe with any clocks.</summary>
    ReadIndex,

    /// <summary>
    /// The last confirmation still counts, because no other leader can be elected within an election timeout (thesis 6.4.1). Reads then
    /// need no messages. This relies on monotonic clocks that run at nearly the same rate and continue while the machine is suspended,
    /// which not all clocks do.
    /// </summary>
    Lease,
}
