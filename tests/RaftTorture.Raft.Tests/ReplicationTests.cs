using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Raft.Tests;

/// <summary>Log replication in whole clusters (section 5.3).</summary>
public sealed class ReplicationTests
{
    [Test]
    public void A_write_is_invisible_until_a_majority_has_it_on_disk_and_then_reaches_all()
    {
        var cluster = new ScriptedCluster(ClusterOptions.AsInTheFigures(5));
        cluster.Elect(N1);
        var held = cluster.Catch(message => message is Message.AppendReply && message.From != N2);
        var write = cluster.Propose(N1, "x=8");
        cluster.Settle();
        Assert.That((write.Outcome, cluster[N1].Replica.AppliedValue("x")), Is.EqualTo((Outcome.Open, (string?)null)), "two of five");
        cluster.Release(held);
        cluster.Settle();
        Assert.That(write.Outcome, Is.EqualTo(Outcome.Ok));
        Assert.That(cluster[N2].Replica.AppliedValue("x"), Is.Null, "followers learn of the commit with the next heartbeat");
        cluster.Beat(N1);
        Assert.That(cluster.Nodes.Select(node => node.Replica.AppliedValue("x")), Is.All.EqualTo("8"));
    }

    [Test]
    public void All_nodes_apply_writes_in_the_same_order()
    {
        var cluster = new ScriptedCluster(5);
        foreach (var command in new[] { "x=8", "x=5", "name=sally" })
            cluster.Write(command);
        cluster.Converge();
        Assert.That(cluster.Nodes.Select(node => node.Commands), Is.All.EqualTo(new[] { "-", "x=8", "x=5", "name=sally" }));
        Assert.That(cluster.Nodes.Select(node => node.Replica.AppliedValue("x")), Is.All.EqualTo("5"));
    }

    [TestCase(3, 1, ExpectedResult = true)]
    [TestCase(4, 1, ExpectedResult = true)]
    [TestCase(4, 2, ExpectedResult = false, Description = "two of four are no majority")]
    [TestCase(5, 2, ExpectedResult = true)]
    [TestCase(5, 3, ExpectedResult = false)]
    public bool A_write_needs_a_majority_of_the_cluster_the_leader_included(int nodes, int followersDown)
    {
        var cluster = new ScriptedCluster(nodes);
        var leader = cluster.ElectLeader();
        cluster.Crash([.. cluster.Ids.Where(id => id != leader).Take(followersDown)]);
        var write = cluster.Propose(leader, "x=8");
        cluster.Run(5_000);
        return write.Outcome == Outcome.Ok;
    }

    [Test]
    public void A_slow_minority_does_not_delay_writes()
    {
        Assert.That(MsToWrite(slowFollowers: 2, slowMs: 500), Is.EqualTo(MsToWrite(slowFollowers: 0, slowMs: 0)));
        Assert.That(MsToWrite(slowFollowers: 3, slowMs: 200), Is.GreaterThanOrEqualTo(200), "a slow majority is waited for");
    }

    [Test]
    public void A_follower_that_was_down_is_brought_up_to_date()
    {
        var cluster = new ScriptedCluster(3);
        var follower = cluster.Ids.First(id => id != cluster.ElectLeader());
        cluster.Write("x=1");
        cluster.Crash(follower);
        cluster.Write("x=2");
        cluster.Write("x=3");
        cluster.Restart(follower);
        cluster.RunUntil(() => cluster[follower].Replica.AppliedValue("x") == "3", maxMs: 300);
    }

    [Test]
    public void The_leader_keeps_resending_and_the_follower_stores_nothing_twice()
    {
        var cluster = new ScriptedCluster(3);
        var leader = cluster.ElectLeader();
        var follower = cluster.Ids.First(id => id != leader);
        var lost = cluster.Catch(message => message is Message.AppendReply && message.From == follower);
        cluster.Write("x=1");
        cluster.Write("x=2");
        cluster.Run(250);
        Assert.That(lost.Caught, Has.Count.GreaterThan(4));
        cluster.Converge();
        Assert.That(cluster[follower].Commands, Is.EqualTo(new[] { "-", "x=1", "x=2" }));
    }

    [Test]
    public void A_new_leader_finds_where_the_logs_match_and_then_sends_batches()
    {
        var cluster = new ScriptedCluster(ClusterOptions.AsInTheFigures(3) with { Configure = BatchesOfEntries(4) });
        cluster.StartWithLog(N1, new Term(3), 1, 1, 1, 3, 3, 3, 3, 3, 3, 3);
        cluster.StartWithLog(N2, new Term(3), 1, 1, 1, 3, 3, 3, 3, 3, 3, 3);
        cluster.StartWithLog(N3, new Term(2), 1, 1, 1, 2, 2, 2, 2, 2, 2);
        cluster.Elect(N1);
        Assert.That(cluster[N3].Commands, Is.EqualTo(cluster[N1].Commands));
    }

    [Test]
    public void A_follower_far_behind_is_caught_up_in_appends_that_fit_in_a_frame()
    {
        const int maxBytes = 2_500;
        var cluster = new ScriptedCluster(ClusterOptions.AsInTheFigures(3) with { Configure = BatchesOfBytes(maxBytes) });
        cluster.Elect(N1);
        cluster.Isolate(N3);
        foreach (var lengthBytes in new[] { 1_000, 1_000, 1_000, 10_000, 1_000, 1_000, 1_000, 1_000 })
            cluster.Propose(N1, "x=" + new string('8', lengthBytes));
        cluster.Settle();
        var sent = new List<int[]>();
        cluster.Catch(message => Overheard(message, sent));
        cluster.Heal();
        cluster.Beat(N1);

        Assert.That(cluster[N3].Commands, Is.EqualTo(cluster[N1].Commands));
        Assert.That(sent.SelectMany(lengths => lengths).Max(), Is.GreaterThan(10_000), "what is too big goes all the same");
        Assert.That(sent, Has.Some.Length.EqualTo(2).And.All.Matches<int[]>(lengths => lengths!.Length <= 1 || lengths.Sum() <= maxBytes));
    }

    [Test]
    public void A_follower_does_not_acknowledge_an_entry_whose_fsync_a_power_cut_interrupted()
    {
        var cluster = new ScriptedCluster(ClusterOptions.AsInTheFigures(3));
        cluster.Elect(N1);
        foreach (var follower in new[] { N2, N3 })
            cluster[follower].FailPowerAfter(operations: 1, outageMs: 10);
        var agreed = cluster.Catch(message => message is Message.AppendReply);
        var write = cluster.Propose(N1, "x=8");
        cluster.Settle();
        Assert.That(cluster[N2].Life, Is.EqualTo(2));
        Assert.That((write.Outcome, agreed.Caught), Is.EqualTo((Outcome.Open, Array.Empty<Message>())));
    }

    [Test]
    public void A_leader_with_a_slow_disk_does_not_count_itself_before_its_fsync_returns()
    {
        var cluster = new ScriptedCluster(ClusterOptions.AsInTheFigures(3));
        cluster.Elect(N1);
        cluster.Isolate(N3);
        cluster[N1].FlushMs = 1_000;
        var write = cluster.Propose(N1, "x=8");
        cluster.Run(999);
        Assert.That((write.Outcome, cluster[N2].Storage.LastIndex), Is.EqualTo((Outcome.Open, new LogIndex(1))));
        cluster.Settle();
        Assert.That(write.Outcome, Is.EqualTo(Outcome.Ok));
    }

    private static Func<RaftConfig, RaftConfig> BatchesOfEntries(int count) =>
        config => ClusterOptions.AsInTheFigures(3).Configure(config) with { MaxEntriesPerAppend = count };

    private static Func<RaftConfig, RaftConfig> BatchesOfBytes(int count) =>
        config => ClusterOptions.AsInTheFigures(3).Configure(config) with { MaxBytesPerAppend = count };

    /// <summary>Records the payload lengths of every append to n3, and drops no message.</summary>
    private static bool Overheard(Message message, List<int[]> sent)
    {
        if (message is Message.AppendEntries append && append.To == N3)
            sent.Add([.. append.Entries.Select(entry => entry.Payload.Length)]);
        return false;
    }

    private static long MsToWrite(int slowFollowers, int slowMs)
    {
        var cluster = new ScriptedCluster(5);
        var leader = cluster.ElectLeader();
        foreach (var follower in cluster.Ids.Where(id => id != leader).Take(slowFollowers))
            cluster[follower].FlushMs = slowMs;
        cluster.Run(1_000);
        var startMs = cluster.NowMs;
        cluster.Write("x=8");
        return cluster.NowMs - startMs;
    }

    [TestCase(2, 1_000)]
    [TestCase(1_000, 20)]
    public void A_new_leader_replicates_at_once_although_its_log_exceeds_the_in_flight_limits(int entries, int bytes)
    {
        var cluster = new ScriptedCluster(new ClusterOptions
        {
            TimersRun = false,
            Configure = config => config with
            {
                MaxEntriesPerAppend = 1,
                MaxEntriesInFlight = entries,
                MaxBytesPerAppend = 20,
                MaxBytesInFlight = bytes,
            },
        });
        cluster.Elect(N1);
        for (var i = 0; i < 5; i++)
            cluster.Propose(N1, $"x={i}");

        cluster.Settle();
        cluster.Transfer(N1, N2);
        cluster.Settle(); // No heartbeat is due.

        Assert.That((cluster[N2].IsLeader, cluster[N2].Core.CommitIndex.Value), Is.EqualTo((true, 7)));
    }
}
