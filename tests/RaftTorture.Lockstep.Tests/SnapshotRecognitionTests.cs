using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.EpisodeTableTests;

namespace RaftTorture.Lockstep.Tests;

/// <summary>A snapshot installation is told from a catch-up from the log, on nodes that report no index at all.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class SnapshotRecognitionTests
{
    private const int Page = 4096;

    /// <summary>Its nodes take snapshots by themselves, so a follower also takes some while it catches up from the log.</summary>
    private static readonly MemorySystem Silent =
        MemorySystem.Plain with { ReportsApplied = false, ReportsSnapshot = false, HasDigests = false, SnapshotThreshold = 32 };

    private static IEnumerable<TestCaseData> Designs =>
    [
        Design("a small snapshot", Silent with { HasVisibleWrites = false }),
        Design("a snapshot of the size of the log", Silent with { SnapshotPaddingBytes = 70_000 }),
        Design("small batches", Silent with { SnapshotPaddingBytes = 70_000, BatchEntries = 3 }),
        Design("a large handshake", Silent with { SnapshotPaddingBytes = 70_000, GreetingBytes = 30_000 }),
        Design("entries that are pages", Silent with { SnapshotPaddingBytes = 70_000, EntryPaddingBytes = Page, HasVisibleWrites = false }),
    ];

    [TestCaseSource(nameof(Designs))]
    public void An_installation_is_recognized(MemorySystem system)
    {
        var (verdict, trial, _) = RunEpisodes(system, "install-snapshot/behind");

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
        Assert.That(trial.Conductor.Profile.SnapshotEntries, Is.EqualTo(Lag.FewWrites));
    }

    [TestCaseSource(nameof(Designs))]
    public void A_catch_up_from_the_log_is_not_mistaken_for_one(MemorySystem system)
    {
        var (_, trial, _) = RunEpisodes(system with { EntriesKept = 100_000 }, "install-snapshot/behind", system);

        Assert.That(trial.Conductor.Profile.SnapshotEntries, Is.Zero);
    }

    [TestCase(1, true)]
    [TestCase(0.1, false, Description = "the entries were sent many times, and stored once")]
    public void One_message_that_is_far_larger_than_the_missed_entries_is_a_snapshot_if_it_is_stored(double storedShare, bool isSnapshot)
    {
        const int burstBytes = 1_000_000;
        var cluster = new MemoryCluster(Silent, 3, seed: 1);
        var c = new Conductor(cluster, new Plan { Seed = 1, Nodes = ["n1", "n2", "n3"] }, Silent.Measure());
        var (leader, behind) = (c.All[0], c.All[1]);
        cluster.Sleep(SystemProfile.MsNs);
        var lag = new Lag(c, leader, behind, count: 150, valueBytes: 200) { ReplicatedBytes = burstBytes / 10 };

        behind.CountReceived(leader.Name, burstBytes);
        cluster.DiskCallsOf(behind.Name).Add(new(cluster.ElapsedNs, "write", "db") { Bytes = (long)(storedShare * burstBytes) });

        Assert.That(lag.IsSnapshot, Is.EqualTo(isSnapshot));
    }

    [Test]
    public void The_segments_of_a_log_and_a_copy_that_replaces_one_count_as_one_file()
    {
        LoggedDiskCall[] calls =
        [
            new(0, "write", "00af.wal") { Bytes = 1 },
            new(0, "write", "snap-7") { Bytes = 10 },
            new(0, "truncate", "00af.wal") { Bytes = 5000 },
            new(0, "write", "copy") { Bytes = 100 },
            new(0, "rename", "copy") { NewName = "00b0.wal" },
            new(0, "sync-write", "00b0.wal") { Bytes = 1000 },
        ];

        Assert.That(WrittenFile.Sum(calls, "#.wal"), Is.EqualTo([new WrittenFile("#.wal", 1101), new WrittenFile("snap-#", 10)]));
    }

    private static TestCaseData Design(string name, MemorySystem system) => new TestCaseData(system).SetArgDisplayNames(name);
}
