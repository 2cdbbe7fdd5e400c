namespace RaftTorture.Lockstep;

/// <summary>What a catch-up from the log costs. <see cref="Lag"/> recognizes a snapshot by comparison with it.</summary>
/// <remarks>Every figure is a low estimate, because a high one would make a catch-up from the log look like a snapshot.</remarks>
/// <param name="ShortBytes">The size of an entry with a short value. It is a whole page if the system replicates pages.</param>
/// <param name="LargeBytes">The size of an entry with a value of <see cref="Clients.LargeBytes"/>.</param>
/// <param name="File">The <see cref="WrittenFile.Pattern"/> of the log; null if no write was seen, as with a memory-mapped log.</param>
internal sealed record CatchUpCost(long ShortBytes, long LargeBytes, string? File)
{
    /// <summary>So few that a leader nearly always has them in its log.</summary>
    private const int Writes = 8;

    /// <summary>One more write comes before them, and one shows that the follower has caught up.</summary>
    private const int Entries = Writes + 2;

    /// <summary>Lets a follower miss a few large writes, and then a few short ones, unless their cost is known.</summary>
    /// <remarks>One of the two may need a snapshot by chance, so each limits what is concluded from the other.</remarks>
    public static void Learn(Conductor c, Member leader)
    {
        if (c.Profile.CatchUpCost is not null)
            return;
        c.Profiler.NoteCatchUpCost(new(0, 0, null)); // If the system does not survive the measurement, it is not repeated.
        var (largeBurst, largeFiles) = Measure(c, leader, Clients.LargeBytes);
        var (shortBurst, shortFiles) = Measure(c, leader, valueBytes: 0);
        c.AddToTimeline($"For comparison with a snapshot, {c.Others(leader)[0]} twice misses {Writes} writes and catches up.");
        var shortBytes = Math.Min(shortBurst, largeBurst) / Entries;
        c.Profiler.NoteCatchUpCost(new(shortBytes, shortBytes, null));

        // The log is written before the state machine, which may be on the disk too.
        foreach (var large in largeFiles.Where(file => file.Bytes >= c.Clients.WireBytes(Writes, Clients.LargeBytes)))
        {
            if (shortFiles.Find(file => file.Pattern == large.Pattern) is not { } small)
                continue;
            var largeBytes = Math.Min(largeBurst, large.Bytes) / Entries;
            c.Profiler.NoteCatchUpCost(new(Math.Min(shortBytes, small.Bytes / Entries), largeBytes, large.Pattern));
            return;
        }
    }

    public long BytesOfEntry(int valueBytes) => valueBytes < Clients.LargeBytes ? ShortBytes : LargeBytes;

    /// <returns>The entries in the largest burst, because the total would include heartbeats, handshakes and resent entries.</returns>
    private static (long Bytes, List<WrittenFile> Files) Measure(Conductor c, Member leader, int valueBytes)
    {
        var node = c.Others(leader)[0];
        var rest = c.Others(leader, node);
        c.CommitMany(leader, rest, Writes, valueBytes, Clients.UnreadKey);
        var lag = Lag.Begin(c, leader, rest, node, Writes, valueBytes);
        c.WriteUntilOk(leader, [node, .. rest.Take((c.Others().Length / 2) - 1)], 4 * SystemProfile.LongestTimeout);
        c.EqualizeLogs(leader);
        return (Math.Max(0, lag.LargestBurst - c.Profile.GreetingBytes), lag.ReadWrittenFiles());
    }
}
