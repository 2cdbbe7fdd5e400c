using RaftTorture.Kv;
using RaftTorture.Raft;
using RaftTorture.Simulation.Clients;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Invariants;
using RaftTorture.Simulation.Runs;
using RaftTorture.TestKit;
using static RaftTorture.Simulation.Tests.Mutants.KillProof;
using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Simulation.Tests.Mutants;

/// <summary>Scenarios for the mutants of the state machine and of the replies to clients.</summary>
internal static class ClientProofs
{
    private const string Linearizability = "linearizable";

    public static IReadOnlyList<KillProof> All =>
    [
        OfRun(Mutant.Of<ReadsItsClock>(), nameof(StateMachineSafety), AServerIsAway),
        OfRun(Mutant.Of<SkipsFailedEntries>(), nameof(StateMachineSafety), Calm),
        OfRun(Mutant.Of<ExpiresByItsClock>(), nameof(StateMachineSafety), Calm),
        OfRun(Mutant.Of<AnswersByIndex>(), nameof(AcknowledgedIsApplied), LeadersAreCutOff),
        OfRun(Mutant.Of<AnswersByIndex>(), Linearizability, LeadersAreCutOff with { Overlooked = [nameof(AcknowledgedIsApplied)] }),
        OfRun(Mutant.Of<RepeatsRetries>(), nameof(ExactlyOnce), AnswersAreLost),
        OfRun(Mutant.Of<RepeatsRetries>(), Linearizability,
            AnswersAreLost with { Overlooked = [nameof(ExactlyOnce), nameof(CorrectAnswer)] }),
        OfRun(Mutant.Of<RepeatsCas>(), nameof(CorrectAnswer), AnswersAreLost),
        OfRun(Mutant.Of<RepeatsCas>(), Linearizability, AnswersAreLost with { Overlooked = [nameof(CorrectAnswer)] }),
        OfRun(Mutant.Of<SkipsRollback>(), nameof(CorrectAnswer), Calm with { Clients = new ClientSetup { Count = 1, StoreClients = 4 } }),
        OfScript(Mutant.Of<HidesTooLong>(), nameof(CorrectAnswer), new ClusterOptions { Nodes = 1 }, AnAppendToTheLongestValue),
        OfScript(Mutant.Of<FailsPendingCommands>(), nameof(RefusalIsFinal), 3, TheNextLeaderCommitsAPendingCommand),
    ];

    private static RunPlan Calm { get; } = new() { Seed = 1, FaultsForMs = 2_000 };

    private static RunPlan AServerIsAway { get; } = Calm with
    {
        Seed = 6,
        FaultsForMs = 4_000,
        SnapshotThreshold = 0,
        Faults = [new TimedFault(1_000, new Fault.Partition([N3], ForMs: 2_000))],
    };

    private static RunPlan AnswersAreLost { get; } = Calm with
    {
        FaultsForMs = 6_000,
        Clients = new ClientSetup { Count = 4, ThinkUs = 5_000, LossPermille = 100, Keys = 1, CasPercent = 30 },
    };

    /// <summary>
    /// Isolates each node in turn, and so the leader too. It learns what its successor has committed before it learns that it was deposed.
    /// </summary>
    private static RunPlan LeadersAreCutOff { get; } = Calm with
    {
        Seed = 36,
        FaultsForMs = 8_000,
        PreVoteAndCheckQuorum = false,
        NoOpOnElection = false,
        Clients = new ClientSetup { Count = 8, Keys = 20, ReadPercent = 60 },
        Faults = [.. new[] { N1, N2, N3 }.SelectMany((node, i) => CutOff(1_000 + (i * 2_000), node))],
    };

    private static IEnumerable<TimedFault> CutOff(int atMs, NodeId node)
    {
        foreach (var other in new[] { N1, N2, N3 }.Where(other => other != node))
        {
            yield return new TimedFault(atMs, new Fault.CutOneWay(new FaultTarget(node), new FaultTarget(other), ForMs: 1_700));
            yield return new TimedFault(atMs, new Fault.CutOneWay(new FaultTarget(other), new FaultTarget(node), ForMs: 1_600));
        }
    }

    private static void AnAppendToTheLongestValue(ScriptedCluster cluster)
    {
        cluster.Do(new LogCommand.Once(new KvCommand.Put("x", new string('.', KvLimits.MaxValueChars))));
        cluster.Do(new LogCommand.Once(new KvCommand.Append("x", "+")));
    }

    private static void TheNextLeaderCommitsAPendingCommand(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Catch(message => message is Message.AppendReply && message.To == N1);
        cluster.Propose(N1, "x=1");
        cluster.Settle();
        cluster.Elect(N2);
        cluster.Propose(N2, "x=2");
        cluster.Settle();
    }
}
