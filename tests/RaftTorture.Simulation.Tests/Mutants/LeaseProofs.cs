using RaftTorture.Raft;
using RaftTorture.Simulation.Clients;
using RaftTorture.Simulation.Invariants;
using RaftTorture.Simulation.Runs;
using RaftTorture.TestKit;
using static RaftTorture.Simulation.Tests.Mutants.KillProof;
using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Simulation.Tests.Mutants;

/// <summary>Scenarios for the mutants of leases. The scripts advance each node's clock themselves.</summary>
internal static class LeaseProofs
{
    public static IReadOnlyList<KillProof> All =>
    [
        OfScript(Mutant.Of<VotesDespiteLeader>(), nameof(LeaseDisjoint), Leases, AnotherCampaignsUnderALease),
        OfScript(Mutant.Of<VotesDespiteLeader>(), nameof(FreshRead), Leases with { Overlooked = [nameof(LeaseDisjoint)] },
            AnotherCampaignsUnderALease),
        OfScript(Mutant.Of<LeasesFromAnswer>(), nameof(FreshRead), Leases, AnswersComeWhenTheLeaseIsOver),
        OfScript(Mutant.Of<KeepsLeaseAfterHandover>(), nameof(FreshRead), Leases, AReadAfterALeadershipTransfer),
        OfRun(Mutant.Of<TrustsWallClock>(), nameof(LeaseDisjoint), MostlyReads),
        OfScript(Mutant.Of<ForgetsLeaseAtRestart>(), nameof(LeaseDisjoint), Leases, AVoterRestartsUnderALease),
    ];

    private static ClusterOptions Leases { get; } = new() { TimersRun = false, Configure = config => config with { ReadMode = ReadMode.Lease } };

    /// <summary>With few writes, followers hear from their leader mostly through heartbeats.</summary>
    private static RunPlan MostlyReads { get; } = new()
    {
        Seed = 1,
        FaultsForMs = 6_000,
        ReadMode = ReadMode.Lease,
        Clients = new ClientSetup { ReadPercent = 95, CasPercent = 0 },
    };

    private static void Lead(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Propose(N1, "x=1");
        cluster.Settle();
    }

    /// <summary>Isolates n1. After a while n2 and n3 elect n2, which commits a write.</summary>
    private static void AnotherLeads(ScriptedCluster cluster)
    {
        cluster.Isolate(N1);
        for (var i = 0; i < 3; i++)
            cluster.Beat(N3);
        cluster.Elect(N2);
        cluster.Propose(N2, "x=2");
        cluster.Settle();
    }

    private static void AnotherCampaignsUnderALease(ScriptedCluster cluster)
    {
        Lead(cluster);
        cluster.Beat(N1);
        cluster.Read(N1, "x");
        cluster.Cut(N1, N2);
        cluster.Campaign(N2);
        cluster.Propose(N2, "x=2");
        cluster.Settle();
        cluster.Read(N1, "x");
        cluster.Settle();
    }

    /// <summary>The replies to the first of four rounds arrive when the fourth is sent.</summary>
    private static void AnswersComeWhenTheLeaseIsOver(ScriptedCluster cluster)
    {
        Lead(cluster);
        var answers = cluster.Catch(message => message is Message.AppendReply && message.To == N1);
        for (var i = 0; i < 4; i++)
            cluster.Beat(N1);
        foreach (var answer in answers.Caught.Take(2))
            cluster.Deliver(answer);
        cluster.Settle();
        AnotherLeads(cluster);
        cluster.Read(N1, "x");
        cluster.Settle();
    }

    /// <summary>n1 does not hear that its successor leads.</summary>
    private static void AReadAfterALeadershipTransfer(ScriptedCluster cluster)
    {
        Lead(cluster);
        cluster.Beat(N1);
        cluster.CutOneWay(N2, N1);
        cluster.CutOneWay(N3, N1);
        cluster.Transfer(N1, N2);
        cluster.Settle();
        cluster.Propose(N2, "x=2");
        cluster.Settle();
        cluster.Read(N1, "x");
        cluster.Settle();
    }

    private static void AVoterRestartsUnderALease(ScriptedCluster cluster)
    {
        Lead(cluster);
        cluster.Beat(N1);
        cluster.Read(N1, "x");
        cluster.Isolate(N1);
        cluster.Crash(N3);
        cluster.Restart(N3);
        cluster.Campaign(N2);
    }
}
