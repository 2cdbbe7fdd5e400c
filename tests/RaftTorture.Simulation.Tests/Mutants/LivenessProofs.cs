using RaftTorture.Raft;
using RaftTorture.Simulation.Clients;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Invariants;
using RaftTorture.Simulation.Runs;
using RaftTorture.TestKit;
using static RaftTorture.Simulation.Tests.Mutants.KillProof;
using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Simulation.Tests.Mutants;

/// <summary>Scenarios for the mutants that make a cluster unavailable, or slow to recover.</summary>
internal static class LivenessProofs
{
    public static IReadOnlyList<KillProof> All =>
    [
        OfScript(Mutant.Of<EntersPreVotes>(), NoProgress, new ClusterOptions(), cluster => cluster.ElectLeader()),
        OfScript(Mutant.Of<StaysCandidate>(), NoProgress, 3, ACandidateHearsTheLeaderOfItsTerm),
        OfScript(Mutant.Of<NeverVariesTimeouts>(), NoProgress, new ClusterOptions { Nodes = 4 }, cluster => cluster.ElectLeader()),
        OfScript(Mutant.Of<IsPutOffByAnybody>(), NoProgress, 3, ALaggardCampaignsAgainAndAgain),
        OfScript(Mutant.Of<CampaignsRightAfterVoting>(), NoProgress, ClusterOptions.AsInTheFigures(3) with { Seed = 3 },
            AVoterWhoseTimeoutIsNearlyOver),
        OfScript(Mutant.Of<LeadsUnheard>(), NoProgress, new ClusterOptions(), ALeaderThatHearsNobody),
        OfScript(Mutant.Of<TakesPreVotesForLeaders>(), NoProgress, new ClusterOptions(), cluster => cluster.ElectLeader()),
        OfScript(Mutant.Of<LeaksWindow>(), NoProgress, AWindowOfTwo, MoreWritesThanTheWindowHolds),
        OfScript(Mutant.Of<RefusesFirstEntry>(), NoProgress, OneUncommittedByte, ANewLeaderInheritsAnEntry),
        OfRun(Mutant.Of<LeaksUncommittedBytes>(), nameof(BacklogDrains), Busy),
        OfRun(Mutant.Of<DropsPendingReads>(), nameof(RequestsAreAnswered),
            Busy.With(500, new Fault.Isolate(FaultTarget.Leader, ForMs: 500))),
    ];

    private static ClusterOptions AWindowOfTwo { get; } = new() { Configure = config => config with { MaxEntriesPerAppend = 1, MaxEntriesInFlight = 2 } };

    private static ClusterOptions OneUncommittedByte { get; } = ClusterOptions.AsInTheFigures(3) with
    {
        Configure = config => ClusterOptions.AsInTheFigures(3).Configure(config) with { MaxUncommittedBytes = 1 },
    };

    private static RunPlan Busy { get; } =
        new() { Seed = 1, FaultsForMs = 1_000, Clients = new ClientSetup { Count = 8, ThinkUs = 2_000 } };

    private static void ANewLeaderInheritsAnEntry(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Propose(N1, "x=1");
        cluster.Settle();
        cluster.Elect(N2);
        var write = cluster.Propose(N2, "x=2");
        cluster.Settle();
        Must(write.Outcome == Outcome.Ok, "n2 refuses its first command");
    }

    private static void ACandidateHearsTheLeaderOfItsTerm(ScriptedCluster cluster)
    {
        cluster.Isolate(N3);
        cluster.Campaign(N3);
        cluster.Heal();
        cluster.Elect(N1);
        cluster.Beat(N1);
        Must(cluster[N3].Core.Leader == N1, "n3 does not follow n1");
    }

    /// <summary>Only n2 can win an election.</summary>
    private static void ALaggardCampaignsAgainAndAgain(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Isolate(N3);
        cluster.Propose(N1, "x=8");
        cluster.Settle();
        cluster.Heal();
        cluster.Crash(N1);
        for (var i = 0; i < 10; i++)
        {
            cluster.Beat(N2);
            cluster.Beat(N2);
            if (cluster[N2].IsLeader)
                return;
            cluster.Campaign(N3);
        }

        throw new TimeoutException("n2 never campaigns");
    }

    /// <summary>A node that has voted must wait at least the shortest election timeout, 150 ms, before it starts an election.</summary>
    private static void AVoterWhoseTimeoutIsNearlyOver(ScriptedCluster cluster)
    {
        for (var i = 0; i < 3; i++)
            cluster.Beat(N3);
        cluster.Crash(N2);
        cluster.CutOneWay(N3, N1);
        cluster.Campaign(N1);
        cluster.Beat(N3);
        cluster.Beat(N3);
        Must(cluster[N3].Core.VotedFor == N1, "n3 has voted and campaigns");
    }

    private static void ALeaderThatHearsNobody(ScriptedCluster cluster)
    {
        var deaf = cluster.ElectLeader();
        foreach (var other in cluster.Ids.Where(id => id != deaf))
            cluster.CutOneWay(other, deaf);
        cluster.ElectLeader(otherThan: deaf);
    }

    private static void MoreWritesThanTheWindowHolds(ScriptedCluster cluster)
    {
        foreach (var command in new[] { "a=1", "b=1", "c=1", "d=1" })
            cluster.Write(command);
    }
}
