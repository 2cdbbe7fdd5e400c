using RaftTorture.Raft;
using RaftTorture.Simulation.Invariants;
using RaftTorture.TestKit;
using static RaftTorture.Simulation.Tests.Mutants.KillProof;
using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Simulation.Tests.Mutants;

/// <summary>Scenarios for the mutants of votes, terms and majorities.</summary>
internal static class ElectionProofs
{
    public static IReadOnlyList<KillProof> All =>
    [
        OfScript(Mutant.Of<ForgetsItsVote>(), nameof(VoteOnce), 3, ARestartBetweenTwoCandidates, nameof(RestartFidelity)),
        OfScript(Mutant.Of<ForgetsItsVote>(), nameof(RestartFidelity), 3, ARestartOfAVoter),
        OfScript(Mutant.Of<NeverPersistsVote>(), nameof(PersistBeforeSend), 3, cluster => cluster.Elect(N1)),
        OfScript(Mutant.Of<NeverPersistsVote>(), nameof(VoteOnce), 3, ARestartBetweenTwoCandidates, nameof(PersistBeforeSend),
            nameof(RestartFidelity)),
        OfScript(Mutant.Of<ForgetsItsTerm>(), nameof(Monotone), 3, ARestartOfOneThatKnowsALaterTerm, nameof(RestartFidelity)),
        OfScript(Mutant.Of<ForgetsItsTerm>(), nameof(RestartFidelity), 3, ARestartOfAVoter),
        OfScript(Mutant.Of<NeverPersistsTerm>(), nameof(PersistBeforeSend), 3, cluster => cluster.Elect(N1)),
        OfScript(Mutant.Of<VotesForEverybody>(), nameof(VoteOnce), 3, DuellingCandidates),
        OfScript(Mutant.Of<VotesForEverybody>(), nameof(ElectionSafety), 3, DuellingCandidates, nameof(VoteOnce)),
        OfScript(Mutant.Of<IgnoresLogs>(), nameof(LeaderCompleteness), 3, ALaggardCampaigns),
        OfScript(Mutant.Of<ComparesLengthOnly>(), nameof(LeaderCompleteness), 3, AnOldLeaderWithALongLogCampaigns),
        OfScript(Mutant.Of<RequiresTermAndLength>(), NoProgress, 3, TheLongerLogAndTheLaterOne),
        OfScript(Mutant.Of<CountsAnswers>(), nameof(ElectionSafety), 5, AVoteArrivesTwice),
        OfScript(Mutant.Of<HalfIsEnough>(), nameof(ElectionSafety), 4, ASplitInTheMiddle),
        OfScript(Mutant.Of<RefusesWithoutLearning>(), NoProgress, 3, cluster => cluster.Elect(N1)),
        OfScript(Mutant.Of<IgnoresTermInReplies>(), NoProgress, 3, AnOldLeaderIsAnsweredInALaterTerm),
        OfScript(Mutant.Of<HearsOldLeaders>(), nameof(NoZombies), 3, AnOldLeadersEntriesComeLate),
        OfScript(Mutant.Of<HearsOldLeaders>(), nameof(AckIsKept), 3, AnOldLeadersEntriesComeLate, nameof(NoZombies)),
    ];

    private static void ARestartBetweenTwoCandidates(ScriptedCluster cluster)
    {
        cluster.Isolate(N2);
        cluster.Campaign(N1);
        cluster.Crash(N3);
        cluster.Restart(N3);
        cluster.Heal();
        cluster.Cut(N1, N2);
        cluster.Campaign(N2);
    }

    private static void ARestartOfAVoter(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Crash(N3);
        cluster.Restart(N3);
    }

    private static void ARestartOfOneThatKnowsALaterTerm(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Isolate(N1);
        cluster.Elect(N2);
        cluster.Crash(N3);
        cluster.Restart(N3);
        cluster.Heal();
        cluster.Beat(N1);
    }

    private static void DuellingCandidates(ScriptedCluster cluster)
    {
        cluster.Cut(N1, N2);
        cluster.StartCampaign(N1);
        cluster.Campaign(N2);
    }

    private static void ALaggardCampaigns(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Isolate(N3);
        cluster.Propose(N1, "x=8");
        cluster.Settle();
        cluster.Heal();
        cluster.Crash(N1);
        cluster.Campaign(N3);
        cluster.Campaign(N3);
    }

    private static void AnOldLeaderWithALongLogCampaigns(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Isolate(N1);
        cluster.Propose(N1, "x=1");
        cluster.Propose(N1, "x=2");
        cluster.Elect(N2);
        cluster.Propose(N2, "x=8");
        cluster.Settle();
        cluster.Heal();
        cluster.Crash(N2);
        cluster.Beat(N1);
        cluster.Campaign(N1);
    }

    private static void TheLongerLogAndTheLaterOne(ScriptedCluster cluster)
    {
        cluster.StartWithLog(N1, new Term(3), 1, 1, 1);
        cluster.StartWithLog(N2, new Term(3), 1, 3);
        cluster.Crash(N3);
        cluster.Elect(N2);
    }

    private static void AVoteArrivesTwice(ScriptedCluster cluster)
    {
        cluster.Partition(N1, N2);
        var votes = cluster.Catch(message => message is Message.VoteReply && message.To == N1);
        cluster.Campaign(N1);
        cluster.Deliver(votes.Caught[0]);
        cluster.Release(votes);
        cluster.Settle();
        cluster.Campaign(N3);
    }

    private static void ASplitInTheMiddle(ScriptedCluster cluster)
    {
        cluster.Partition(N1, N2);
        cluster.Campaign(N1);
        cluster.Campaign(N3);
    }

    /// <summary>n1 receives only the replies to its own requests.</summary>
    private static void AnOldLeaderIsAnsweredInALaterTerm(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Isolate(N1);
        cluster.Elect(N2);
        cluster.Heal();
        cluster.Catch(message => message is Message.AppendEntries && message.From == N2);
        cluster.Beat(N1);
        Must(!cluster[N1].IsLeader, "n1 is still leader");
    }

    private static void AnOldLeadersEntriesComeLate(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        var late = cluster.Catch(message => message is Message.AppendEntries && message.From == N1);
        cluster.Propose(N1, "x=1");
        cluster.Settle();
        cluster.Elect(N2);
        cluster.Propose(N2, "x=8");
        cluster.Settle();
        cluster.Deliver(late.Caught.First(message => message.To == N3));
        cluster.Settle();
    }
}
