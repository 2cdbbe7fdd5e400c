using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Raft.Tests;

/// <summary>The exact messages of a membership change, a snapshot transfer, a leadership transfer and a lease read.</summary>
public sealed class OperationTranscriptTests
{
    [Test]
    public void Adding_a_server_has_the_expected_transcript()
    {
        var cluster = Led(new ClusterOptions { Nodes = 1, Spares = 1, TimersRun = false });
        cluster.Change(N1, new MembershipChange.AddLearner(N2, ""));
        cluster.Settle();
        cluster.Change(N1, new MembershipChange.Promote(N2));
        cluster.Settle();
        Assert.That(cluster.Transcript, Is.EqualTo("""
            seed 1
            1 ms  n1: is asked to add n2 as a learner
                accept as 2@1
                persist 2@1:[n1 (n2)]
                the members are n1 (n2)
            1 ms  n1: has 2@1 on disk
                apply 2@1:[n1 (n2)]
                send n2: append after 2@1:; commit 2, round 0, term 1
            2 ms  n2: receives from n1: append after 2@1:; commit 2, round 0, term 1
                persist term 1 vote nobody
                send n1: no match at 2, try 0, term 1
                is Follower of term 1, leader is n1
            3 ms  n1: receives from n2: no match at 2, try 0, term 1
                send n2: append after 0@0: 1@1:- 2@1:[n1 (n2)]; commit 2, round 0, term 1
            4 ms  n2: receives from n1: append after 0@0: 1@1:- 2@1:[n1 (n2)]; commit 2, round 0, term 1
                persist 1@1:- 2@1:[n1 (n2)]
                send n1: accepted up to 2, round 0, term 1
                apply 1@1:- 2@1:[n1 (n2)]
                the members are n1 (n2)
            5 ms  n1: is asked to promote n2 to a voter
                accept as 3@1
                send n2: append after 2@1: 3@1:[n1 n2]; commit 2, round 0, term 1
                persist 3@1:[n1 n2]
                the members are n1 n2
            6 ms  n2: receives from n1: append after 2@1: 3@1:[n1 n2]; commit 2, round 0, term 1
                persist 3@1:[n1 n2]
                send n1: accepted up to 3, round 0, term 1
                the members are n1 n2
            7 ms  n1: receives from n2: accepted up to 3, round 0, term 1
                apply 3@1:[n1 n2]
                send n2: append after 3@1:; commit 3, round 0, term 1
            8 ms  n2: receives from n1: append after 3@1:; commit 3, round 0, term 1
                send n1: accepted up to 3, round 0, term 1
                apply 3@1:[n1 n2]

            """));
    }

    [Test]
    public void A_snapshot_transfer_in_two_chunks_has_the_expected_transcript()
    {
        var cluster = Led(new ClusterOptions
        {
            TimersRun = false,
            Configure = config => config with { EntriesKept = 0, SnapshotChunkBytes = 100 },
        });
        cluster.Isolate(N3);
        cluster.Propose(N1, "x=8");
        cluster.Settle();
        cluster.Snapshot(N1);
        cluster.Settle();
        cluster.Heal();
        cluster.Cut(N1, N2);
        cluster.Steps.Clear();
        cluster.Beat(N1);
        Assert.That(cluster.Transcript, Is.EqualTo("""
            seed 1
            11 ms  n1: the clock ticks
                send n2: append after 2@1:; commit 2, round 0, term 1
                send n3: append after 2@1:; commit 2, round 0, term 1
            11 ms  n1: has a snapshot up to 2@1 on disk
                compact the log up to 2
            12 ms  n3: receives from n1: append after 2@1:; commit 2, round 0, term 1
                send n1: no match at 2, try 1, term 1
            13 ms  n1: receives from n3: no match at 2, try 1, term 1
                send n3: snapshot 2@1 from byte 0, stream 1
            14 ms  n3: receives from n1: snapshot 2@1, 100 bytes from 0, stream 1, term 1
                store snapshot 2@1, 100 bytes from 0, stream 1, term 1
                send n1: continue from byte 100, stream 1, term 1
            15 ms  n1: receives from n3: continue from byte 100, stream 1, term 1
                send n3: snapshot 2@1 from byte 100, stream 1
            16 ms  n3: receives from n1: snapshot 2@1, 27 bytes from 100, the last, stream 1, term 1
                store snapshot 2@1, 27 bytes from 100, the last, stream 1, term 1
            16 ms  n3: has received the snapshot up to 2@1
                install the snapshot up to 2@1, remove the log
                send n1: accepted up to 2, round 0, term 1
                the members are n1 n2 n3

            """));
    }

    [Test]
    public void A_leadership_transfer_has_the_expected_transcript()
    {
        var cluster = Led(new ClusterOptions { TimersRun = false });
        cluster.Transfer(N1, N2);
        cluster.Settle();
        Assert.That(cluster.Transcript, Is.EqualTo("""
            seed 1
            9 ms  n1: is asked to transfer leadership to n2
                send n2: campaign now, term 1
            10 ms  n2: receives from n1: campaign now, term 1
                persist term 2 vote n2
                send n1: vote for me in term 2 (leadership transfer); my log ends at 1@1
                send n3: vote for me in term 2 (leadership transfer); my log ends at 1@1
                is Candidate of term 2, leader is nobody
            11 ms  n1: receives from n2: vote for me in term 2 (leadership transfer); my log ends at 1@1
                the leadership transfer has ended
                persist term 2 vote n2
                send n2: granted, term 2
                is Follower of term 2, leader is nobody
            11 ms  n3: receives from n2: vote for me in term 2 (leadership transfer); my log ends at 1@1
                persist term 2 vote n2
                send n2: granted, term 2
                is Follower of term 2, leader is nobody
            12 ms  n2: receives from n1: granted, term 2
                send n1: append after 1@1: 2@2:-; commit 1, round 0, term 2
                send n3: append after 1@1: 2@2:-; commit 1, round 0, term 2
                persist 2@2:-
                is Leader of term 2, leader is n2
            13 ms  n1: receives from n2: append after 1@1: 2@2:-; commit 1, round 0, term 2
                persist 2@2:-
                send n2: accepted up to 2, round 0, term 2
                is Follower of term 2, leader is n2
            13 ms  n3: receives from n2: append after 1@1: 2@2:-; commit 1, round 0, term 2
                persist 2@2:-
                send n2: accepted up to 2, round 0, term 2
                is Follower of term 2, leader is n2
            14 ms  n2: receives from n1: accepted up to 2, round 0, term 2
                apply 2@2:-

            """));
    }

    [Test]
    public void A_lease_read_has_the_expected_transcript()
    {
        var cluster = Led(new ClusterOptions { TimersRun = false, Configure = config => config with { ReadMode = ReadMode.Lease } });
        cluster.Beat(N1);
        cluster.Read(N1, "x");
        Assert.That(cluster.Transcript, Is.EqualTo("""
            seed 1
            9 ms  n1: the clock ticks
                send n2: append after 1@1:; commit 1, round 2, term 1
                send n3: append after 1@1:; commit 1, round 2, term 1
            10 ms  n2: receives from n1: append after 1@1:; commit 1, round 2, term 1
                send n1: accepted up to 1, round 2, term 1
            10 ms  n3: receives from n1: append after 1@1:; commit 1, round 2, term 1
                send n1: accepted up to 1, round 2, term 1
            11 ms  n1: is asked for 1 read
                answer the read at 1 if the clock is before 512632 ms

            """));
    }

    /// <summary>Makes n1 the leader, and lets all nodes learn that its first entry is committed.</summary>
    private static ScriptedCluster Led(ClusterOptions options)
    {
        var cluster = new ScriptedCluster(options);
        cluster.Elect(N1);
        cluster.Beat(N1);
        cluster.Steps.Clear();
        return cluster;
    }
}
