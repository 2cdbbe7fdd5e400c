using RaftTorture.Simulation.Clients;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Invariants;
using RaftTorture.Simulation.Runs;
using RaftTorture.TestKit;
using static RaftTorture.Simulation.Tests.Mutants.KillProof;
using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Simulation.Tests.Mutants;

/// <summary>Scenarios for the mutants that need a failing or lost disk.</summary>
internal static class DurabilityProofs
{
    private static readonly RunPlan Calm = new() { Seed = 1, FaultsForMs = 2_000 };

    public static IReadOnlyList<KillProof> All =>
    [
        OfRun(Mutant.Of<NeverFlushes>(), nameof(PersistBeforeSend), Calm),
        OfRun(Mutant.Of<NeverFlushes>(), nameof(HonestAck), Calm with { Overlooked = [nameof(PersistBeforeSend)] }),
        OfRun(Mutant.Of<NeverFlushes>(), nameof(CommittedIsDurable),
            Calm with { Overlooked = [nameof(PersistBeforeSend), nameof(HonestAck)] }),
        OfRun(Mutant.Of<IgnoresFlushErrors>(), nameof(PersistBeforeSend), EveryDiskFailsOnce),
        OfRun(Mutant.Of<SendsBeforeItPersists>(), nameof(PersistBeforeSend), Calm),
        OfRun(Mutant.Of<RenamesUnflushedSnapshot>(), "CorruptSnapshotException", ThePowerFailsAfterASnapshot),
        OfRun(Mutant.Of<TrustsWipedDisks>(), nameof(LeaderCompleteness), AWipedVoterAndALaggard),
        OfRun(Mutant.Of<CountsOldDiskVotes>(), nameof(LeaderAppendOnly), LateVotesForALostDisk),
    ];

    private static RunPlan EveryDiskFailsOnce { get; } = new[] { N1, N2, N3 }
        .Aggregate(Calm, (plan, node) => plan.With(1_000, new Fault.FlushError(new FaultTarget(node), ForMs: 200)));

    private static RunPlan ThePowerFailsAfterASnapshot { get; } = SnapshotProofs.Often.With(2_000, new Fault.Blackout(ForMs: 100));

    /// <summary>n3 falls behind, n2 loses its disk, and then n1 is killed.</summary>
    private static RunPlan AWipedVoterAndALaggard { get; } = new RunPlan { Seed = 1, FaultsForMs = 4_000 }
        .With(1_000, new Fault.Partition([N3], ForMs: 1_000))
        .With(1_900, new Fault.Wipe(new FaultTarget(N2), ForMs: 50))
        .With(1_960, new Fault.Kill(new FaultTarget(N1), ForMs: 1_500));

    /// <summary>
    /// n1 wins an election that the old leader does not hear of, and loses its disk. The old leader repeats its TimeoutNow, and old vote
    /// requests are delivered again.
    /// </summary>
    private static RunPlan LateVotesForALostDisk { get; } = Enumerable.Range(0, 10).Aggregate(
        new RunPlan { Seed = 1, Nodes = 5, NoOpOnElection = false, FaultsForMs = 3_000, Clients = new ClientSetup { Count = 1, ThinkUs = 200_000 } }
            .With(500, new Fault.Transfer(N1))
            .With(500, new Fault.Deaf(FaultTarget.Leader, ForMs: 500))
            .With(510, new Fault.Wipe(new FaultTarget(N1), ForMs: 1)),
        (plan, i) => plan.With(560 + (i * 10), new Fault.Replay(Count: 40)));

    internal static RunPlan With(this RunPlan plan, int atMs, Fault fault) => plan with { Faults = plan.Faults.Add(new TimedFault(atMs, fault)) };
}
