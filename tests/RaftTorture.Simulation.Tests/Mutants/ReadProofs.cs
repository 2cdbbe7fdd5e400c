using RaftTorture.Raft;
using RaftTorture.Simulation.Invariants;
using RaftTorture.TestKit;
using static RaftTorture.Simulation.Tests.Mutants.KillProof;
using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Simulation.Tests.Mutants;

/// <summary>Scenarios for the mutants of reads.</summary>
internal static class ReadProofs
{
    public static IReadOnlyList<KillProof> All =>
    [
        OfScript(Mutant.Of<ReadsWithoutAsking>(), nameof(FreshRead), 3, AReadAtALeaderThatIsCutOff),
        OfScript(Mutant.Of<ReadsBeforeCommitting>(), nameof(FreshRead), 3, AReadAtALeaderThatKnowsOfNoCommit),
        OfScript(Mutant.Of<ConfirmsNewerReads>(), nameof(FreshRead), 3, AnOldAnswerComesAfterANewRead),
        OfScript(Mutant.Of<ReadsAsFollower>(), nameof(FreshRead), 3, AReadAtAFollowerThatLags),
        OfScript(Mutant.Of<ReadsWithoutLeader>(), nameof(FreshRead), 3, AReadAtAServerThatHasJustStarted),
        OfScript(Mutant.Of<ReadsBelowQuorum>(), nameof(FreshRead), 5, AReadAtALeaderThatIsCutOffWithAnother),
    ];

    private static void AReadAtALeaderThatIsCutOff(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Isolate(N1);
        cluster.Elect(N2);
        cluster.Propose(N2, "x=8");
        cluster.Settle();
        cluster.Read(N1, "x");
        cluster.Settle();
    }

    private static void AReadAtALeaderThatKnowsOfNoCommit(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Propose(N1, "x=8");
        cluster.Settle();
        cluster.Crash(N1);
        cluster.Elect(N2);
        cluster.Read(N2, "x");
        cluster.Settle();
    }

    /// <summary>The followers have answered an earlier round. Another leader then commits a write, and n1 gets a new read.</summary>
    private static void AnOldAnswerComesAfterANewRead(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Propose(N1, "x=1");
        cluster.Settle();
        cluster.Read(N1, "x");
        cluster.Settle();
        cluster.Isolate(N1);
        cluster.Elect(N2);
        cluster.Propose(N2, "x=2");
        cluster.Settle();
        cluster.Read(N1, "x");
        cluster.Settle();
    }

    private static void AReadAtAFollowerThatLags(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Beat(N1);
        cluster.Cut(N1, N3);
        cluster.Propose(N1, "x=8");
        cluster.Settle();
        cluster.Read(N3, "x");
    }

    private static void AReadAtAServerThatHasJustStarted(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Propose(N1, "x=8");
        cluster.Settle();
        cluster.Crash(N3);
        cluster.Restart(N3);
        cluster.Read(N3, "x");
    }

    private static void AReadAtALeaderThatIsCutOffWithAnother(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Propose(N1, "x=1");
        cluster.Settle();
        cluster.Partition(N1, N2);
        cluster.Elect(N3);
        cluster.Propose(N3, "x=8");
        cluster.Settle();
        cluster.Read(N1, "x");
        cluster.Settle();
    }
}
