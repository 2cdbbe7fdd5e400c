using System.Text.Json;
using RaftTorture.Simulation.Runs;
using static RaftTorture.Replica.Tests.Tracing.TracedCluster;
using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Replica.Tests.Tracing;

/// <summary>
/// Compares traces with their expected text. Each line has the node, the event, the state (role, term, vote, commit, log and applied
/// index), the message, and our extra fields. A + marks events that etcd raft does not have.
/// </summary>
public sealed class TracerTests
{
    [Test]
    public void Each_reset_of_the_election_timer_is_traced_with_its_timeout()
    {
        var cluster = Start(out var trace);
        cluster.Campaign(N1);

        var timers = trace.LinesOf(N2).Where(line => line.Contains("\"ElectionTimer\"")).Select(line => JsonElement.Parse(line)).ToList();

        Assert.That(timers, Has.Count.EqualTo(3), "at the start, with its vote, and when the leader speaks");
        Assert.That(timers.Select(line => line.GetProperty("extra").GetProperty("dueInMs").GetInt64()), Has.All.InRange(150, 300));
    }

    [Test]
    public void A_start_and_an_election_have_the_expected_trace()
    {
        var cluster = Start(out var trace);

        cluster.Campaign(N1);

        Assert.That(TraceText.Of(trace.NodeLines), Is.EqualTo("""
            --- simulation, n1, incarnation 6205e7ec80232b2e
            n1  InitState | Follower t0 v0 c0 l0 a0 | snapshot=0@0 logStart=0@0 entries=
            --- simulation, n2, incarnation 60bceecb1f250f98
            n2  InitState | Follower t0 v0 c0 l0 a0 | snapshot=0@0 logStart=0@0 entries=
            --- simulation, n3, incarnation 5a2f4a289fbde931
            n3  InitState | Follower t0 v0 c0 l0 a0 | snapshot=0@0 logStart=0@0 entries=
            n1  Ready | Follower t0 v0 c0 l0 a0
            n2  Ready | Follower t0 v0 c0 l0 a0
            n3  Ready | Follower t0 v0 c0 l0 a0
            n1  BecomeCandidate | Candidate t1 v1 c0 l0 a0 | leader=0
            n1  Ready | Candidate t1 v1 c0 l0 a0
            n1  SendRequestVoteRequest | Candidate t1 v1 c0 l0 a0 | MsgVote 1>2 t1
            n1  SendRequestVoteRequest | Candidate t1 v1 c0 l0 a0 | MsgVote 1>3 t1
            n2  ReceiveRequestVoteRequest | Follower t0 v0 c0 l0 a0 | MsgVote 1>2 t1
            n2  BecomeFollower | Follower t1 v0 c0 l0 a0 | leader=0
            n2 +Vote | Follower t1 v1 c0 l0 a0
            n2  Ready | Follower t1 v1 c0 l0 a0
            n2  SendRequestVoteResponse | Follower t1 v1 c0 l0 a0 | MsgVoteResp 2>1 t1
            n3  ReceiveRequestVoteRequest | Follower t0 v0 c0 l0 a0 | MsgVote 1>3 t1
            n3  BecomeFollower | Follower t1 v0 c0 l0 a0 | leader=0
            n3 +Vote | Follower t1 v1 c0 l0 a0
            n3  Ready | Follower t1 v1 c0 l0 a0
            n3  SendRequestVoteResponse | Follower t1 v1 c0 l0 a0 | MsgVoteResp 3>1 t1
            n1  ReceiveRequestVoteResponse | Candidate t1 v1 c0 l0 a0 | MsgVoteResp 2>1 t1
            n1  BecomeLeader | Leader t1 v1 c0 l0 a0 | leader=1
            n1  Replicate | Leader t1 v1 c0 l0 a0
            n1 +Append | Leader t1 v1 c0 l1 a0 | entries=1@1:NoOp
            n1  SendAppendEntriesRequest | Leader t1 v1 c0 l1 a0 | MsgApp 1>2 t1 entries=1
            n1  SendAppendEntriesRequest | Leader t1 v1 c0 l1 a0 | MsgApp 1>3 t1 entries=1
            n1  Ready | Leader t1 v1 c0 l1 a0
            n1  ReceiveRequestVoteResponse | Leader t1 v1 c0 l1 a0 | MsgVoteResp 3>1 t1
            n2  ReceiveAppendEntriesRequest | Follower t1 v1 c0 l0 a0 | MsgApp 1>2 t1 entries=1
            n2 +LeaderKnown | Follower t1 v1 c0 l0 a0 | leader=1
            n2 +Append | Follower t1 v1 c0 l1 a0 | entries=1@1:NoOp
            n2  Ready | Follower t1 v1 c0 l1 a0
            n2  SendAppendEntriesResponse | Follower t1 v1 c0 l1 a0 | MsgAppResp 2>1 t1 index=1
            n3  ReceiveAppendEntriesRequest | Follower t1 v1 c0 l0 a0 | MsgApp 1>3 t1 entries=1
            n3 +LeaderKnown | Follower t1 v1 c0 l0 a0 | leader=1
            n3 +Append | Follower t1 v1 c0 l1 a0 | entries=1@1:NoOp
            n3  Ready | Follower t1 v1 c0 l1 a0
            n3  SendAppendEntriesResponse | Follower t1 v1 c0 l1 a0 | MsgAppResp 3>1 t1 index=1
            n1  ReceiveAppendEntriesResponse | Leader t1 v1 c0 l1 a0 | MsgAppResp 2>1 t1 index=1
            n1  Commit | Leader t1 v1 c1 l1 a0
            n1 +Applied | Leader t1 v1 c1 l1 a1
            n1  ReceiveAppendEntriesResponse | Leader t1 v1 c1 l1 a1 | MsgAppResp 3>1 t1 index=1

            """));
    }

    [Test]
    public void A_write_has_the_expected_trace_from_replication_to_apply()
    {
        var cluster = Led(out var trace);
        var before = trace.NodeLines.Count;

        cluster.Propose(N1, "x=8");
        cluster.Settle();

        Assert.That(TraceText.Of(trace.NodeLines.Skip(before)), Is.EqualTo("""
            n1  Replicate | Leader t1 v1 c1 l1 a1
            n1 +Append | Leader t1 v1 c1 l2 a1 | entries=2@1:Command
            n1  SendAppendEntriesRequest | Leader t1 v1 c1 l2 a1 | MsgApp 1>2 t1 entries=1 logTerm=1 index=1 commit=1
            n1  SendAppendEntriesRequest | Leader t1 v1 c1 l2 a1 | MsgApp 1>3 t1 entries=1 logTerm=1 index=1 commit=1
            n1  Ready | Leader t1 v1 c1 l2 a1
            n2  ReceiveAppendEntriesRequest | Follower t1 v1 c0 l1 a0 | MsgApp 1>2 t1 entries=1 logTerm=1 index=1 commit=1
            n2 +Append | Follower t1 v1 c0 l2 a0 | entries=2@1:Command
            n2 +FollowerCommit | Follower t1 v1 c1 l2 a0
            n2  Ready | Follower t1 v1 c1 l2 a0
            n2  SendAppendEntriesResponse | Follower t1 v1 c1 l2 a0 | MsgAppResp 2>1 t1 index=2
            n2 +Applied | Follower t1 v1 c1 l2 a1
            n3  ReceiveAppendEntriesRequest | Follower t1 v1 c0 l1 a0 | MsgApp 1>3 t1 entries=1 logTerm=1 index=1 commit=1
            n3 +Append | Follower t1 v1 c0 l2 a0 | entries=2@1:Command
            n3 +FollowerCommit | Follower t1 v1 c1 l2 a0
            n3  Ready | Follower t1 v1 c1 l2 a0
            n3  SendAppendEntriesResponse | Follower t1 v1 c1 l2 a0 | MsgAppResp 3>1 t1 index=2
            n3 +Applied | Follower t1 v1 c1 l2 a1
            n1  ReceiveAppendEntriesResponse | Leader t1 v1 c1 l2 a1 | MsgAppResp 2>1 t1 index=2
            n1  Commit | Leader t1 v1 c2 l2 a1
            n1 +Applied | Leader t1 v1 c2 l2 a2
            n1  ReceiveAppendEntriesResponse | Leader t1 v1 c2 l2 a2 | MsgAppResp 3>1 t1 index=2

            """));
    }

    [Test]
    public void After_a_crash_the_trace_shows_that_an_unsynced_entry_was_lost()
    {
        var cluster = Led(out var trace);
        var before = trace.NodeLines.Count;

        cluster[N1].FailPowerAfter(operations: 1, outageMs: 10);
        cluster.Propose(N1, "x=8");
        cluster.Settle();

        Assert.That(TraceText.Of(trace.NodeLines.Skip(before)), Is.EqualTo("""
            n1  Replicate | Leader t1 v1 c1 l1 a1
            n1 +Append | Leader t1 v1 c1 l2 a1 | entries=2@1:Command
            n1  SendAppendEntriesRequest | Leader t1 v1 c1 l2 a1 | MsgApp 1>2 t1 entries=1 logTerm=1 index=1 commit=1
            n1  SendAppendEntriesRequest | Leader t1 v1 c1 l2 a1 | MsgApp 1>3 t1 entries=1 logTerm=1 index=1 commit=1
            --- simulation, n1, incarnation 6205e7ec80232b2e
            n1  InitState | Follower t1 v1 c0 l1 a0 | snapshot=0@0 logStart=0@0 entries=1@1:NoOp

            """));
    }

    [Test]
    public void A_deposed_leader_truncates_what_it_never_committed()
    {
        var cluster = Led(out var trace);
        cluster.LoseWrite(N1);
        var before = trace.LinesOf(N1).Count;

        cluster.Campaign(N2);

        Assert.That(TraceText.Of(trace.LinesOf(N1).Skip(before)), Is.EqualTo("""
            n1  ReceiveRequestVoteRequest | Leader t1 v1 c1 l2 a1 | MsgVote 2>1 t2 logTerm=1 index=1
            n1  BecomeFollower | Follower t2 v0 c1 l2 a1 | leader=0
            n1  Ready | Follower t2 v0 c1 l2 a1
            n1  SendRequestVoteResponse | Follower t2 v0 c1 l2 a1 | MsgVoteResp 1>2 t2 reject=True
            n1  ReceiveAppendEntriesRequest | Follower t2 v0 c1 l2 a1 | MsgApp 2>1 t2 entries=1 logTerm=1 index=1
            n1 +LeaderKnown | Follower t2 v0 c1 l2 a1 | leader=2
            n1 +Truncate | Follower t2 v0 c1 l1 a1
            n1 +Append | Follower t2 v0 c1 l2 a1 | entries=2@2:NoOp
            n1  Ready | Follower t2 v0 c1 l2 a1
            n1  SendAppendEntriesResponse | Follower t2 v0 c1 l2 a1 | MsgAppResp 1>2 t2 index=2

            """));
    }

    private static ScriptedCluster Led(out RunTrace trace)
    {
        var cluster = Start(out trace);
        cluster.Campaign(N1);
        return cluster;
    }
}
