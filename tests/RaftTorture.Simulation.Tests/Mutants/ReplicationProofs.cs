using RaftTorture.Raft;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Invariants;
using RaftTorture.Simulation.Runs;
using RaftTorture.TestKit;
using static RaftTorture.Simulation.Tests.Mutants.KillProof;
using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Simulation.Tests.Mutants;

/// <summary>Scenarios for the mutants of replication and commitment.</summary>
internal static class ReplicationProofs
{
    public static IReadOnlyList<KillProof> All =>
    [
        OfScript(Mutant.Of<IgnoresPreviousTerm>(), nameof(HonestAck), 3, AFollowerWithADivergingLog),
        OfScript(Mutant.Of<IgnoresPreviousTerm>(), nameof(LogMatching), 3, AFollowerWithADivergingLog, nameof(HonestAck)),
        OfScript(Mutant.Of<OverlooksConflicts>(), nameof(HonestAck), 3, WritesOnBothSides),
        OfScript(Mutant.Of<OverlooksConflicts>(), nameof(CommittedIsDurable), 3, WritesOnBothSides, nameof(HonestAck)),
        OfScript(Mutant.Of<TruncatesOnOverlap>(), nameof(TruncationGuard), 3, AShorterRequestComesLate),
        OfScript(Mutant.Of<TruncatesOnOverlap>(), nameof(CommittedIsDurable), 3, AShorterRequestComesLate, nameof(TruncationGuard)),
        OfScript(Mutant.Of<CutsAtHeartbeats>(), nameof(TruncationGuard), 3, AHeartbeatComesLate),
        OfScript(Mutant.Of<CutsAtHeartbeats>(), nameof(LeaderCompleteness), 3, AHeartbeatComesLate, nameof(TruncationGuard)),
        OfScript(Mutant.Of<LowersMatchIndex>(), nameof(FollowerProgress), 3, AnswersComeLateBetweenWrites),
        OfScript(Mutant.Of<LowersMatchIndex>(), NoProgress, 3, AnAnswerComesLateBeforeATransfer),
        OfScript(Mutant.Of<CommitsItsOwnEnd>(), nameof(LeaderCommitsFirst), 3, AHeartbeatReachesALongerLog),
        OfScript(Mutant.Of<CommitsItsOwnEnd>(), nameof(StateMachineSafety), 3, AHeartbeatReachesALongerLog, nameof(LeaderCommitsFirst)),
        OfScript(Mutant.Of<CommitsUnverified>(), nameof(LeaderCommitsFirst), 3, AHeartbeatReachesALongerLog),
        OfScript(Mutant.Of<LowersItsCommit>(), nameof(Monotone), 3, ARequestThatKnowsLessComesLate),
        OfRun(Mutant.Of<SkipsAnEntry>(), nameof(LogMatching), AFollowerIsAway),
        OfScript(Mutant.Of<AgreesToTooMuch>(), nameof(PersistBeforeSend), 3, AWrite),
        OfScript(Mutant.Of<TakesMissingForMatching>(), nameof(BrokenPromiseException), 3, ABatchForOneThatWasAway),
        OfScript(Mutant.Of<CountsOldEntries>(), nameof(CommitRule), Figure8.Options, Figure8.PlayToC),
        OfScript(Mutant.Of<CountsOldEntries>(), nameof(LeaderCompleteness), Figure8.Options with { Overlooked = [nameof(CommitRule)] },
            Figure8.PlayToD),
        OfScript(Mutant.Of<CommitsAlone>(), nameof(CommittedIsDurable), 3, AWriteAtALeaderThatIsCutOff),
        OfScript(Mutant.Of<CountsLearners>(), nameof(CommittedIsDurable), ClusterOptions.AsInTheFigures(3) with { Spares = 2 },
            OnlyLearnersAreNear),
        OfScript(Mutant.Of<NeverCommitsOldEntries>(), NoProgress, 3, ANewLeaderHasOldEntries),
    ];

    private static RunPlan AFollowerIsAway { get; } = new()
    {
        Seed = 1,
        FaultsForMs = 3_000,
        Faults = [new TimedFault(1_000, new Fault.Partition([N3], ForMs: 1_000))],
    };

    private static void AFollowerWithADivergingLog(ScriptedCluster cluster)
    {
        cluster.StartWithLog(N1, new Term(3), 1, 3);
        cluster.StartWithLog(N2, new Term(3), 1, 3);
        cluster.StartWithLog(N3, new Term(2), 1, 2);
        cluster.Elect(N1);
        cluster.Propose(N1, "x=8");
        cluster.Settle();
    }

    private static void WritesOnBothSides(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Isolate(N1);
        cluster.Propose(N1, "x=1");
        cluster.Elect(N2);
        cluster.Crash(N3);
        cluster.Heal();
        cluster.Propose(N2, "x=8");
        cluster.Beat(N2);
    }

    private static void AShorterRequestComesLate(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Isolate(N3);
        var sent = cluster.Catch(message => message is Message.AppendEntries);
        cluster.Propose(N1, "x=1");
        cluster.Propose(N1, "x=2");
        cluster.Settle();
        cluster.Release(sent);
        cluster.Settle();
        cluster.Deliver(sent.Caught[0]);
        cluster.Settle();
    }

    private static void AHeartbeatReachesALongerLog(ScriptedCluster cluster)
    {
        cluster.StartWithLog(N1, new Term(3), 1, 3, 3);
        cluster.StartWithLog(N2, new Term(3), 1, 3, 3);
        cluster.StartWithLog(N3, new Term(2), 1, 2, 2, 2, 2);
        cluster.Catch(message => message is Message.AppendEntries { Entries.Length: > 0 } && message.To == N3);
        cluster.Elect(N1);
        cluster.Propose(N1, "x=8");
        cluster.Settle();
        cluster.Read(N1, "x");
        cluster.Settle();
    }

    private static void AHeartbeatComesLate(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        var heartbeats = cluster.Catch(message => message is Message.AppendEntries { Entries.IsEmpty: true } && message.To == N2);
        cluster.Beat(N1);
        cluster.Isolate(N3);
        cluster.Propose(N1, "x=8");
        cluster.Settle();
        cluster.Deliver(heartbeats.Caught[0]);
        cluster.Settle();
        cluster.Heal();
        cluster.Crash(N1);
        cluster.Campaign(N3);
        cluster.Campaign(N3);
    }

    /// <summary>A leadership transfer waits until the successor is known to have the whole log.</summary>
    private static void AnAnswerComesLateBeforeATransfer(ScriptedCluster cluster)
    {
        AnswersComeLate(cluster, between: []);
        cluster.Transfer(N1, N2);
        cluster.Settle();
        Must(cluster[N2].IsLeader, "n2 was not told to campaign");
    }

    private static void AnswersComeLateBetweenWrites(ScriptedCluster cluster)
    {
        AnswersComeLate(cluster, between: ["x=3"]);
        cluster.Propose(N1, "x=4");
    }

    /// <summary>Delivers the reply to the second write before the reply to the first.</summary>
    private static void AnswersComeLate(ScriptedCluster cluster, string[] between)
    {
        cluster.Elect(N1);
        var answers = cluster.Catch(message => message is Message.AppendReply && message.From == N2);
        cluster.Propose(N1, "x=1");
        cluster.Propose(N1, "x=2");
        cluster.Settle();
        cluster.Deliver(answers.Caught[1]);
        cluster.Settle();
        foreach (var command in between)
            cluster.Propose(N1, command);
        cluster.Deliver(answers.Caught[0]);
        cluster.Settle();
    }

    private static void ARequestThatKnowsLessComesLate(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        var sent = cluster.Catch(message => message is Message.AppendEntries && message.To == N2);
        cluster.Propose(N1, "x=8");
        cluster.Settle();
        cluster.Release(sent);
        cluster.Settle();
        cluster.Beat(N1);
        cluster.Deliver(sent.Caught[0]);
        cluster.Settle();
    }

    private static void AWriteAtALeaderThatIsCutOff(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Isolate(N1);
        cluster.Propose(N1, "x=8");
        cluster.Settle();
    }

    private static void OnlyLearnersAreNear(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Propose(N1, "x=1");
        cluster.Settle();
        foreach (var learner in new[] { N4, N5 })
        {
            cluster.Change(N1, new MembershipChange.AddLearner(learner, ""));
            cluster.Settle();
            cluster.Beat(N1);
        }

        cluster.Partition(N1, N4, N5);
        cluster.Propose(N1, "x=8");
        cluster.Settle();
    }

    private static void ANewLeaderHasOldEntries(ScriptedCluster cluster)
    {
        foreach (var node in cluster.Ids)
            cluster.StartWithLog(node, new Term(2), 1, 2);
        cluster.Elect(N1);
        var write = cluster.Propose(N1, "x=8");
        cluster.Settle();
        Must(write.Outcome == Outcome.Ok, "x=8 is not committed");
    }

    private static void ABatchForOneThatWasAway(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Isolate(N3);
        foreach (var command in new[] { "a=1", "b=1", "c=1", "d=1" })
            cluster.Propose(N1, command);
        cluster.Settle();
        cluster.Heal();
        cluster.Beat(N1);
    }

    private static void AWrite(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Propose(N1, "x=8");
        cluster.Settle();
    }
}
