using System.Text.Json;
using RaftTorture.Raft;
using RaftTorture.Simulation.Runs;
using static RaftTorture.Replica.Tests.Tracing.TracedCluster;
using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Replica.Tests.Tracing;

/// <summary>A trace has enough information to rebuild the node's state, and enough redundancy to detect a missing line.</summary>
public sealed class TraceReplayTests
{
    [Test]
    public void Traces_of_random_runs_are_self_consistent()
    {
        var names = new HashSet<string>();
        for (var seed = 1; seed <= TestSize.Cases(quick: 8, full: 30); seed++)
        {
            var lines = TracedCluster.Random(seed).NodeLines;
            for (var node = 1; node <= TracedCluster.MostNodes; node++)
                TraceReplay.Of(LinesOf(new NodeId(node), lines));
            names.UnionWith(lines.Select(line => JsonElement.Parse(line)).Where(line => line.TryGetProperty("event", out _))
                .Select(line => line.GetProperty("event").GetProperty("name").GetString()!));
        }

        Assert.That(names, Is.SupersetOf(new[] { "BecomeLeader", "Truncate", "FollowerCommit", "Applied", "ApplyConfChange", "Compact", "SnapshotInstalled" }));
    }

    [Test]
    public void A_missing_line_is_detected_by_its_sequence_number()
    {
        var lines = LinesOfN1();
        for (var i = 1; i < lines.Count - 1; i++)
        {
            var without = lines.Where((_, j) => j != i);
            Assert.That(() => TraceReplay.Of(without), Throws.TypeOf<InvalidDataException>(), lines[i]);
        }
    }

    [TestCase("BecomeCandidate")]
    [TestCase("BecomeLeader")]
    [TestCase("Append")]
    [TestCase("Commit")]
    [TestCase("Applied")]
    [TestCase("Truncate")]
    public void A_missing_event_is_detected_from_the_state_in_later_lines(string name)
    {
        var lines = LinesOfN1();
        lines.RemoveAt(lines.FindIndex(line => line.Contains($"\"name\":\"{name}\"")));

        Assert.That(() => TraceReplay.Of(lines, countsLines: false), Throws.TypeOf<InvalidDataException>());
    }

    /// <summary>Returns the trace of n1, which leads, commits a write, and has another one overwritten by n2.</summary>
    private static List<string> LinesOfN1()
    {
        var cluster = Start(out var trace);
        cluster.Campaign(N1);
        cluster.Propose(N1, "x=kept");
        cluster.Settle();
        cluster.LoseWrite(N1);
        cluster.Campaign(N2);
        return trace.LinesOf(N1);
    }

    [Test]
    public void The_state_rebuilt_from_a_trace_equals_the_state_of_the_replica([Range(1, 20)] int seed)
    {
        var (trace, dice) = (new RunTrace(), new Random(seed));
        var cluster = Clusters.Small(seed, spares: 1, raft: config => config with { PreVote = false, CheckQuorum = false }, trace: trace);
        for (var i = 0; i < 30; i++)
        {
            var leader = cluster.ElectLeader();
            cluster.Ask(leader, id => new ClientRequest.Write(id, LoneReplica.AppendTo("x", "a")));
            cluster.Ask(leader, id => new ClientRequest.ChangeMembers(id, i % 2 == 0 ? new MembershipChange.AddLearner(N4, "") : new MembershipChange.Remove(N4)));
            cluster.Run(dice.Next(300));
            cluster.Heal();
            var unlucky = new NodeId(dice.Next(1, 4));
            if (dice.Next(3) == 0)
                cluster.Crash(unlucky);
            else
                cluster.Isolate(unlucky);
            cluster.Run(dice.Next(300));
            cluster.Restart(unlucky);
        }

        foreach (var node in cluster.Nodes)
        {
            var (core, replay) = (node.Core, TraceReplay.Of(trace.LinesOf(node.Id)));
            Assert.That((replay.Term, replay.Vote, replay.Role), Is.EqualTo((core.Term.Value, $"{core.VotedFor?.Value ?? 0}", $"State{core.Role}")));
            Assert.That((replay.Commit, replay.Applied), Is.EqualTo((core.CommitIndex.Value, node.Replica.AppliedIndex.Value)));
            Assert.That(replay.Log.Select(entry => (entry.Index, entry.Term)), Is.EqualTo(core.Entries.Select(entry => (entry.Index.Value, entry.Term.Value))));
            Assert.That((replay.Voters, replay.Learners), Is.EqualTo((Ids(core.Configuration, isVoter: true), Ids(core.Configuration, isVoter: false))));
        }
    }

    private static string Ids(Configuration configuration, bool isVoter) =>
        string.Join(' ', configuration.Members.Where(member => member.IsVoter == isVoter).Select(member => member.Id.Value));
}
