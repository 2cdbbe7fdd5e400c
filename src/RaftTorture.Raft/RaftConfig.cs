using System.Collections.Immutable;

namespace RaftTorture.Raft;

/// <summary>The settings of a server, fixed when it starts.</summary>
public sealed record RaftConfig
{
    /// <summary>Half of what a host must be able to send in one message. The other half is for the framing.</summary>
    private const int MaxPayloadBytes = 32 * 1024 * 1024;

    /// <summary>At 32 bytes of framing each, this many entries still fit in a message.</summary>
    private const int MaxEntriesInFrame = MaxPayloadBytes / 32;

    /// <summary>All uncommitted entries may arrive at once, and the host then writes them in one batch.</summary>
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

    /// <summary>Maximum number of entries in one AppendEntries.</summary>
    public int MaxEntriesPerAppend { get; init; } = 512;

    /// <summary>Maximum payload bytes in one AppendEntries, so that it fits in a frame. A larger entry is sent alone.</summary>
    public int MaxBytesPerAppend { get; init; } = 1024 * 1024;

    /// <summary>Maximum number of entries sent to one follower and not yet acknowledged.</summary>
    public int MaxEntriesInFlight { get; init; } = 8192;

    /// <summary>Maximum payload bytes sent to one follower and not yet acknowledged. A larger entry is sent alone.</summary>
    public long MaxBytesInFlight { get; init; } = 16 * 1024 * 1024;

    /// <summary>
    /// Counts all entries after the match index as in flight while the leader probes, as version 0.1.0 did. A new leader with a long log
    /// then sends nothing until its first heartbeat. Only the simulator sets it, to replay the plans that this version recorded.
    /// </summary>
    public bool CountsUnmatchedAsInFlight { get; init; }

    /// <summary>
    /// Whether the replica's log time is never behind its monotonic clock, so that a leader with a longer uptime expires live sessions.
    /// Only
    /// for simulated runs, whose recorded plans and seeds must stay the same.
    /// </summary>
    public bool CountsUptimeAsLogTime { get; init; }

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
    /// A snapshot is also due after this many applied payload bytes. The entries kept behind a snapshot never exceed this size either.
    /// </summary>
    public long SnapshotThresholdBytes { get; init; } = 32 * 1024 * 1024;

    /// <summary>Entries kept in the log behind a snapshot, for followers that lag a little.</summary>
    public int EntriesKept { get; init; } = 5_000;

    /// <summary>Bytes in one chunk of a snapshot transfer.</summary>
    public int SnapshotChunkBytes { get; init; } = 256 * 1024;

    /// <summary>
    /// How long a lease holds after its round was sent, in milliseconds. One less than computed, because clocks round down to whole
    /// milliseconds.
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
            yield return $"{MaxEntriesPerAppend} entries per append: must be from 1 to {MaxEntriesInFrame}, which fit in a frame";
        if (MaxBytesPerAppend is < 1 or > MaxPayloadBytes)
            yield return $"{MaxBytesPerAppend} bytes per append: must be from 1 to {MaxPayloadBytes}, which fit in a frame";
        if (MaxEntriesInFlight < MaxEntriesPerAppend)
            yield return $"{MaxEntriesInFlight} entries in flight are fewer than one append of {MaxEntriesPerAppend}";
        if (MaxBytesInFlight < MaxBytesPerAppend)
            yield return $"{MaxBytesInFlight} bytes in flight are fewer than one append of {MaxBytesPerAppend}";
        if (MaxUncommittedBytes is < 1 or > MaxBytesInOneWrite)
            yield return $"{MaxUncommittedBytes} uncommitted bytes: must be from 1 to {MaxBytesInOneWrite}, which fit in one write";
        if (SnapshotThreshold < 0)
            yield return $"a snapshot cannot be due after {SnapshotThreshold} entries";
        if (SnapshotThresholdBytes < 1)
            yield return $"a snapshot cannot be due after {SnapshotThresholdBytes} bytes";
        if (EntriesKept < 0)
            yield return $"{EntriesKept} entries cannot be kept behind a snapshot";
        if (SnapshotChunkBytes is < 1 or > MaxPayloadBytes)
            yield return $"a snapshot chunk of {SnapshotChunkBytes} bytes: must be from 1 to {MaxPayloadBytes}, which fit in a frame";
    }

    private IEnumerable<string> ProblemsOfReads()
    {
        if (ClockDriftPercent is < 0 or > 99)
            yield return $"a clock drift of {ClockDriftPercent} %: must be from 0 to 99";
        if (ReadMode == ReadMode.Lease && !CheckQuorum)
            yield return "lease reads need CheckQuorum: without it voters may elect another leader while the lease holds";
        if (ReadMode == ReadMode.Lease && LeaseMs <= HeartbeatMs)
            yield return $"a lease of {LeaseMs} ms ends before the next heartbeat, {HeartbeatMs} ms, can renew it";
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
