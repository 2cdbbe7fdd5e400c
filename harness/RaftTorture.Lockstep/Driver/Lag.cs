using static RaftTorture.Lockstep.Clients;

namespace RaftTorture.Lockstep;

/// <summary>Watches a follower that has missed entries, and tells whether it catches up from a snapshot or from the log.</summary>
/// <remarks>
/// From the log, every missed entry must arrive and be written to the log file, and no message is much larger than all of them together.
/// <see cref="CatchUpCost"/> knows what an entry costs. A snapshot file alone proves nothing, because the follower may take its own.
/// </remarks>
internal sealed class Lag(Conductor c, Member leader, Member behind, int count, int valueBytes)
{
    /// <summary>
    /// Enough writes for a node that takes snapshots often or on request, and for one that takes them every 1,000 entries.
    /// </summary>
    public const int FewWrites = 150, ManyWrites = 1200;

    public static readonly string NoSnapshots = $"snapshots, but {ManyWrites} writes caused none";

    /// <summary>A leader may send the same entries several times in one step.</summary>
    private const int MaxCopiesInBurst = 3;

    private readonly Func<long> _received = behind.CountFrom(leader);
    private readonly Func<int> _largestBurst = behind.LargestFrom(leader);
    private readonly long _startNs = c.Cluster.ElapsedNs;
    private readonly long? _appliedBefore = behind.Applied, _missedEntries = leader.Applied - behind.Applied;
    private (long? Applied, long Bytes) _lastStep;
    private string? _jump;

    public Member Leader => leader;

    public Member Behind => behind;

    /// <summary>The number of writes that the follower has missed.</summary>
    public int Count => count;

    /// <summary>
    /// The index of a snapshot that the leader took on request, if further entries followed it; otherwise null. A follower with a snapshot
    /// at that index has installed it.
    /// </summary>
    public long? RequestedSnapshot { get; set; }

    /// <summary>What the leader sent to the other followers meanwhile, which includes all missed entries; null if unknown.</summary>
    public long? ReplicatedBytes { get; set; }

    public int LargestBurst => _largestBurst();

    /// <summary>Whether the follower, which must have caught up, did so from a snapshot.</summary>
    public bool IsSnapshot => FindEvidence() is not null;

    /// <summary>A low estimate of the size of the missed entries, before any compression.</summary>
    private long EntryBytes => count * Math.Max(valueBytes, 3 * (c.Profile.CatchUpCost?.BytesOfEntry(valueBytes) ?? 0) / 4);

    /// <summary>Commits writes without one node, until the leader can compact its log.</summary>
    public static Lag Build(Conductor c, Member leader, Member[] followers, Member absent, int count)
    {
        var replicated = followers.Select(node => node.CountFrom(leader)).ToArray();
        c.FillLog(leader, followers, count);
        var lag = Begin(c, leader, followers, absent, count, LargeBytes);
        lag.ReplicatedBytes = replicated.Max(bytes => bytes());
        return lag;
    }

    /// <summary>Drops everything that was sent to a node while the leader committed without it.</summary>
    /// <param name="count">The number of writes that the follower has missed.</param>
    /// <param name="bytes">The size of their values.</param>
    public static Lag Begin(Conductor c, Member leader, Member[] followers, Member absent, int count, int bytes)
    {
        c.Network.Lose([leader, absent], [leader, absent]);
        c.Drive(leader, followers, () => false, elections: 0.5); // This flushes what it had queued for the lost connection.
        c.Network.Lose([leader, absent], [leader, absent]);
        return new Lag(c, leader, absent, count, c.Clients.ValueBytes(bytes));
    }

    /// <summary>Says what shows that the follower, which must have caught up, has installed a snapshot; null if nothing does.</summary>
    public string? FindEvidence()
    {
        if (leader.HasSentSnapshot)
            return $"{leader} reported sending one";
        if (RequestedSnapshot is { } index && behind.Snapshot == index)
            return $"it has the snapshot that {leader} took at index {index}";
        if (_jump is not null || leader.Snapshot <= _appliedBefore)
            return _jump;

        var leastBytes = 2 * EntryBytes / 3; // Random letters cannot be compressed that far.
        if (_received() < leastBytes)
            return $"it caught up on {count} writes after receiving {_received():N0} bytes, and they need at least {leastBytes:N0}";

        // Entries that arrive several times are stored only once.
        var files = ReadWrittenFiles();
        if (LargestBurst > MaxCopiesInBurst * ReplicatedBytes && files.Sum(file => file.Bytes) > LargestBurst / 2)
            return $"it received {LargestBurst:N0} bytes at once, and all that it had missed took {ReplicatedBytes:N0}";
        if (c.Profile.CatchUpCost?.File is not { } log)
            return null;
        var logged = files.Where(file => file.Pattern == log).Sum(file => file.Bytes);
        var other = files.Sum(file => file.Bytes) - logged;
        return logged < leastBytes && other > valueBytes
            ? $"it wrote {other:N0} bytes to other files and {logged:N0} to its log, whose entries need at least {leastBytes:N0}"
            : null;
    }

    /// <summary>The files that the follower has written since it was connected again, in the order of their first writes.</summary>
    public List<WrittenFile> ReadWrittenFiles() =>
        WrittenFile.Sum([.. c.Cluster.ReadDiskCalls(behind.Name).Where(call => call.TimeNs >= _startNs)], c.Profile.CatchUpCost?.File);

    /// <summary>
    /// Detects that the node received the leader's snapshot in one step, with fewer bytes than the entries that it skipped. The total is no
    /// evidence here: it can be much larger if the leader backs up entry by entry and resends its log each time.
    /// </summary>
    public void WatchStep()
    {
        var (skipped, bytes) = (behind.Snapshot - _lastStep.Applied, _received() - _lastStep.Bytes);
        if (skipped > count / 2 && bytes < EntryBytes / 3 && behind.Snapshot == leader.Snapshot)
            _jump = $"its snapshot advanced by {skipped} more entries after it received {bytes:N0} bytes";
        _lastStep = (behind.Applied, _received());
    }

    /// <summary>
    /// Detects that the node has applied at least a quarter of the missed entries with fewer bytes than they need. The total does not show
    /// that if the leader's snapshot is old, so that many entries follow it.
    /// </summary>
    public void WatchProgress()
    {
        var share = (double?)(behind.Applied - _appliedBefore) / _missedEntries;
        if (share is >= 0.25 and <= 1 && _received() < share * EntryBytes / 2 && leader.Snapshot > _appliedBefore)
            _jump ??= $"it applied {behind.Applied - _appliedBefore} entries after receiving {_received():N0} bytes";
    }
}
