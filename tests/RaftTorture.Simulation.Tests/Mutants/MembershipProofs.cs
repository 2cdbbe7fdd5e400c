using RaftTorture.Raft;
using RaftTorture.Simulation.Invariants;
using RaftTorture.TestKit;
using static RaftTorture.Simulation.Tests.Mutants.KillProof;
using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Simulation.Tests.Mutants;

/// <summary>Scenarios for the mutants of membership changes.</summary>
internal static class MembershipProofs
{
    public static IReadOnlyList<KillProof> All =>
    [
        OfScript(Mutant.Of<ReconfiguresBeforeCommitting>(), nameof(OneChangeAtATime), FourAndASpare, TwoLeadersChangeTheSameMembers),
        OfScript(
            Mutant.Of<ReconfiguresBeforeCommitting>(),
            nameof(LeaderCompleteness),
            FourAndASpare with { Overlooked = [nameof(OneChangeAtATime)] },
            TwoLeadersChangeTheSameMembers),
        OfScript(
            Mutant.Of<ReconfiguresBeforeCommitting>(),
            nameof(ConfigurationOverlap),
            FourAndASpare with { Overlooked = [nameof(OneChangeAtATime), nameof(LeaderCompleteness)] },
            TwoLeadersChangeTheSameMembers),
        OfScript(Mutant.Of<ChangesTwoAtOnce>(), nameof(OneChangeAtATime), 5, TwoRemovalsInARow),
        OfScript(Mutant.Of<KeepsTruncatedConfiguration>(), nameof(SnapshotEquivalence), 5, ARemovalIsTruncated),
        OfScript(Mutant.Of<RefusesVotesAfterPromotion>(), NoProgress, ThreeAndASpare, TheLeaderDiesRightAfterAPromotion),
        OfScript(Mutant.Of<PromotesAnybody>(), NoProgress, SmallAppendsAndASpare, ALearnerThatLagsIsPromotedAndAVoterFails),
    ];

    private static ClusterOptions FourAndASpare { get; } = ClusterOptions.AsInTheFigures(4) with { Spares = 1 };

    private static ClusterOptions ThreeAndASpare { get; } = ClusterOptions.AsInTheFigures(3) with { Spares = 1 };

    private static ClusterOptions SmallAppendsAndASpare { get; } =
        new() { Spares = 1, Configure = config => config with { MaxEntriesPerAppend = 1 } };

    private static void Lead(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Propose(N1, "x=1");
        cluster.Settle();
        cluster.Beat(N1);
    }

    /// <summary>Ongaro's single-server bug, found in 2015: two leaders each change the same old members, and their majorities do not overlap.</summary>
    private static void TwoLeadersChangeTheSameMembers(ScriptedCluster cluster)
    {
        Lead(cluster);
        cluster.Change(N1, new MembershipChange.AddLearner(N5, ""));
        cluster.Settle();
        cluster.Beat(N1);
        cluster.Isolate(N1);
        cluster.Change(N1, new MembershipChange.Promote(N5));
        cluster.Elect(N2);
        cluster.Cut(N2, N4);
        cluster.Cut(N2, N5);
        cluster.Change(N2, new MembershipChange.Remove(N1));
        cluster.Settle();
        cluster.Heal();
        cluster.Partition(N1, N4, N5);
        cluster.Beat(N1);
        cluster.Elect(N1);
    }

    private static void TwoRemovalsInARow(ScriptedCluster cluster)
    {
        Lead(cluster);
        cluster.Isolate(N1);
        cluster.Change(N1, new MembershipChange.Remove(N5));
        cluster.Change(N1, new MembershipChange.Remove(N4));
    }

    /// <summary>The configuration that n1 uses shows in its next snapshot.</summary>
    private static void ARemovalIsTruncated(ScriptedCluster cluster)
    {
        Lead(cluster);
        cluster.Change(N1, new MembershipChange.Demote(N5));
        cluster.Settle();
        cluster.Beat(N1);
        cluster.Isolate(N1);
        cluster.Change(N1, new MembershipChange.Remove(N4));
        cluster.Elect(N2);
        cluster.Propose(N2, "x=8");
        cluster.Settle();
        cluster.Heal();
        cluster.Beat(N2);
        cluster.Beat(N2);
        SnapshotProofs.RestartFromSnapshot(cluster, N1);
    }

    /// <summary>A quorum is then three of four, so the vote of n4 is needed.</summary>
    private static void TheLeaderDiesRightAfterAPromotion(ScriptedCluster cluster)
    {
        Lead(cluster);
        cluster.Change(N1, new MembershipChange.AddLearner(N4, ""));
        cluster.Settle();
        cluster.Beat(N1);
        cluster.Cut(N1, N4);
        cluster.Change(N1, new MembershipChange.Promote(N4));
        cluster.Settle();
        cluster.Heal();
        cluster.Crash(N1);
        cluster.Elect(N2);
    }

    private static void ALearnerThatLagsIsPromotedAndAVoterFails(ScriptedCluster cluster)
    {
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
        cluster.RunUntil(() => write.Outcome == Outcome.Ok, maxMs: 200);
    }
}
