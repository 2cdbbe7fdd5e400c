using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Raft.Tests;

/// <summary>Membership changes in whole clusters that keep serving (thesis chapter 4).</summary>
public sealed class MembershipStoryTests
{
    [Test]
    public void A_server_is_added_learns_the_log_and_then_votes()
    {
        var cluster = new ScriptedCluster(new ClusterOptions { Spares = 1 });
        cluster.Write("x=8");
        cluster.Insist(() => cluster.Add(N4), members => members.Find(N4) is not null);
        Assert.That(cluster.Leader!.Core.Configuration.HasVoter(N4), Is.False, "it starts as a learner");
        cluster.Insist(() => cluster.Promote(N4), members => members.HasVoter(N4));
        cluster.Crash(cluster.Ids.First(id => id != cluster.Leader!.Id && id != N4));
        cluster.Write("y=1");
        Assert.That(cluster[N4].Replica.AppliedValue("x"), Is.EqualTo("8"));
    }

    [Test]
    public void A_server_that_waits_to_be_added_never_campaigns()
    {
        var cluster = new ScriptedCluster(new ClusterOptions { Spares = 1 });
        cluster.ElectLeader();
        cluster.Run(3_000);
        Assert.That((cluster[N4].Core.Role, cluster[N4].Core.Term), Is.EqualTo((Role.Follower, Term.Zero)));
    }

    [Test]
    public void A_learner_counts_neither_for_a_commit_nor_for_an_election()
    {
        var cluster = new ScriptedCluster(new ClusterOptions { Spares = 2 });
        var leader = cluster.ElectLeader();
        foreach (var learner in new[] { N4, N5 })
            cluster.Insist(() => cluster.Add(learner), members => members.Find(learner) is not null);
        cluster.Converge();
        cluster.Crash([.. cluster.Ids.Take(3).Where(id => id != leader)]);
        var write = cluster.Propose(leader, "x=8");
        cluster.Run(3_000);
        Assert.That((write.Outcome, cluster.Leader), Is.EqualTo((Outcome.Unknown, (Simulation.Nodes.SimulatedNode?)null)));
    }

    [Test]
    public void A_deposed_leader_with_an_uncommitted_removal_of_itself_starts_an_election_to_commit_it()
    {
        var cluster = new ScriptedCluster(2);
        var old = cluster.ElectLeader();
        var other = cluster.Ids.First(id => id != old);
        cluster.Write("x=8");
        cluster.Isolate(old);
        cluster.Change(old, new MembershipChange.Remove(old));
        cluster.Run(2_000);
        cluster.Heal();
        cluster.RunUntil(() => cluster[other].IsLeader && cluster[other].Core.Configuration.Voters.Length == 1, maxMs: 5_000);
    }

    /// <summary>The server was not a founding voter, and after the restart it does not know that its promotion is committed.</summary>
    [Test]
    public void A_promoted_leader_with_an_uncommitted_removal_of_itself_starts_an_election_after_a_restart()
    {
        var cluster = new ScriptedCluster(new ClusterOptions { Nodes = 1, Spares = 1 });
        cluster.Insist(() => cluster.Add(N2), members => members.Find(N2) is not null);
        cluster.Insist(() => cluster.Promote(N2), members => members.HasVoter(N2));
        cluster.Transfer(N2);
        cluster.RunUntil(() => cluster[N2].IsLeader);
        cluster.Write("x=8");
        cluster.Isolate(N2);
        cluster.Change(N2, new MembershipChange.Remove(N2));
        cluster.Run(20);
        Assert.That(cluster[N2].Core.Configuration.HasVoter(N2), Is.False, "a change takes effect at once");
        cluster.Crash(N1, N2);
        cluster.Restart(N1, N2);
        cluster.Heal();
        cluster.RunUntil(() => cluster[N1].IsLeader && cluster[N1].Core.Configuration.Voters.Length == 1, maxMs: 5_000);
    }

    [Test]
    public void A_truncated_membership_change_restores_the_previous_configuration()
    {
        var cluster = new ScriptedCluster(ClusterOptions.AsInTheFigures(3));
        Lead(cluster);
        cluster.Isolate(N1);
        cluster.Change(N1, new MembershipChange.Remove(N3));
        Assert.That(cluster[N1].Core.Configuration.HasVoter(N3), Is.False, "a change takes effect at once");
        cluster.Elect(N2);
        cluster.Propose(N2, "x=8");
        cluster.Heal();
        cluster.Settle();
        cluster.Beat(N2);
        Assert.That(cluster[N1].Core.Configuration.HasVoter(N3));
    }

    [TestCase(false, ExpectedResult = true)]
    [TestCase(true, ExpectedResult = false, Description = "three of four are needed, and one of them was never there")]
    public bool A_dead_learner_does_not_weaken_the_cluster_unless_it_is_promoted_before_it_has_caught_up(bool isPromotedAnyway)
    {
        var cluster = new ScriptedCluster(new ClusterOptions
        {
            Spares = 1,
            Hooks = isPromotedAnyway ? Mutant.Of<PromotesAnybody>().Hooks : ReplicaHooks.None,
            Configure = config => config with { MaxEntriesPerAppend = 1 },
        });
        var leader = cluster.ElectLeader();
        cluster.Insist(() => cluster.Add(N4), members => members.Find(N4) is not null);
        cluster.Run(100);
        cluster.Catch(message => message is Message.AppendEntries { Entries.Length: > 0 } && message.To == N4);
        foreach (var command in new[] { "a=1", "b=1", "c=1" })
            cluster.Write(command);
        cluster.Promote(N4);
        cluster.Run(100);
        cluster.Crash(cluster.Ids.First(id => id != leader && id != N4));
        var write = cluster.Propose(leader, "x=8");
        cluster.Run(200);
        return write.Outcome == Outcome.Ok;
    }

    [TestCase(true, ExpectedResult = 0)]
    [TestCase(false, ExpectedResult = 1, Description = "it keeps starting elections, and each one deposes the leader")]
    public int A_server_that_missed_its_removal_deposes_the_leader_only_without_pre_vote_and_check_quorum(bool preVoteAndCheckQuorum)
    {
        var cluster = new ScriptedCluster(new ClusterOptions
        {
            Nodes = 5,
            Configure = config => config with { PreVote = preVoteAndCheckQuorum, CheckQuorum = preVoteAndCheckQuorum },
        });
        var leader = cluster.ElectLeader();
        var removed = cluster.Ids.First(id => id != leader);
        cluster.Isolate(removed);
        cluster.Insist(() => cluster.Remove(removed), members => members.Find(removed) is null);
        cluster.Run(200);
        var term = cluster[leader].Core.Term;
        cluster.Heal();
        cluster.Run(3_000);
        return cluster[leader].Core.Term > term ? 1 : 0;
    }

    [Test]
    public void A_learner_that_does_not_know_of_its_promotion_votes_when_its_vote_is_needed()
    {
        var cluster = new ScriptedCluster(ClusterOptions.AsInTheFigures(3) with { Spares = 1 });
        Lead(cluster);
        cluster.Change(N1, new MembershipChange.AddLearner(N4, ""));
        cluster.Settle();
        cluster.Beat(N1);
        cluster.Isolate(N4);
        cluster.Change(N1, new MembershipChange.Promote(N4));
        cluster.Settle();
        cluster.Crash(N1);
        Assert.That(cluster[N4].Core.Configuration.HasVoter(N4), Is.False);
        cluster.Heal();
        cluster.Elect(N2);
        Assert.That(cluster[N4].Core.VotedFor, Is.EqualTo(N2), "two of four would not have been enough");
    }

    [Test]
    public void A_leader_that_removes_itself_commits_that_and_another_takes_over_at_once()
    {
        var cluster = new ScriptedCluster(3);
        cluster.Write("w=1");
        var old = cluster.ElectLeader();
        var removal = cluster.Remove(old);
        var successor = cluster.ElectLeader(otherThan: old, maxMs: 50);
        Assert.That(removal.Outcome, Is.EqualTo(Outcome.Ok));
        Assert.That(cluster[successor].Core.Configuration.Find(old), Is.Null);
        cluster.Write("x=8");
        cluster.Run(3_000);
        Assert.That((cluster.Leader!.Id, cluster[old].IsLeader), Is.EqualTo((successor, false)));
    }

    /// <remarks>
    /// Regression test: clients alternated between two removed servers, one of which named the other as leader, and never tried the third.
    /// </remarks>
    [Test]
    public void A_removed_server_forgets_a_leader_that_it_no_longer_hears_from()
    {
        var cluster = new ScriptedCluster(3);
        cluster.Write("w=1");
        var old = cluster.ElectLeader();
        var removed = cluster.Ids.First(id => id != old);
        cluster.Insist(() => cluster.Remove(removed), members => members.Find(removed) is null);
        cluster.Insist(() => cluster.Remove(old), members => members.Find(old) is null);
        cluster.Run(3_000);

        Assert.That(cluster[removed].Core.Leader, Is.Null);
        Assert.That(cluster.Leader!.Id, Is.Not.EqualTo(old).And.Not.EqualTo(removed));
    }

    [Test]
    public void A_wiped_server_comes_back_as_a_new_member()
    {
        var cluster = new ScriptedCluster(3);
        cluster.Write("x=8");
        var wiped = cluster.Ids.First(id => id != cluster.Leader!.Id);
        cluster.Wipe(wiped);
        cluster.Insist(() => cluster.Remove(wiped), members => members.Find(wiped) is not { JoinedAt.Value: 0 });
        cluster.Insist(() => cluster.Add(wiped), members => members.Find(wiped) is not null);
        cluster.Insist(() => cluster.Promote(wiped), members => members.HasVoter(wiped));
        cluster.Converge();
        cluster.AssertNothingIsLost();
        Assert.That(cluster.Members, Has.Count.EqualTo(3));
    }

    [Test]
    public void All_members_are_replaced_one_by_one_under_load_and_a_partition_and_nothing_is_lost()
    {
        var cluster = new ScriptedCluster(new ClusterOptions { Spares = 3, Configure = config => config with { SnapshotThreshold = 20, EntriesKept = 0 } });
        for (var number = 1; number <= 3; number++)
        {
            var (old, fresh) = (new NodeId(number), new NodeId(number + 3));
            cluster.RunWithWrites(300);
            cluster.Insist(() => cluster.Add(fresh), members => members.Find(fresh) is not null);
            cluster.Isolate(cluster.Ids.First(id => id != old && id != fresh && !cluster[id].IsLeader));
            cluster.RunWithWrites(300);
            cluster.Heal();
            cluster.Insist(() => cluster.Promote(fresh), members => members.HasVoter(fresh));
            cluster.Insist(() => cluster.Remove(old), members => members.Find(old) is null);
        }

        cluster.Write("last=1");
        cluster.Agree();
        cluster.AssertNothingIsLost();
        Assert.That(cluster.Members.Select(member => member.Id.Value), Is.EqualTo(new[] { 4, 5, 6 }));
        Assert.That(cluster.Writes.Count(write => write.Outcome == Outcome.Ok), Is.GreaterThan(50));
    }

    /// <summary>Makes n1 the leader and commits an entry of its term.</summary>
    private static void Lead(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Propose(N1, "w=1");
        cluster.Settle();
        cluster.Beat(N1);
    }
}
