using RaftTorture.Raft;
using RaftTorture.Simulation.Clients;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Invariants;
using RaftTorture.Simulation.Runs;
using RaftTorture.TestKit;
using static RaftTorture.Simulation.Tests.Mutants.KillProof;
using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Simulation.Tests.Mutants;

/// <summary>Scenarios for the mutants of snapshots.</summary>
internal static class SnapshotProofs
{
    public static IReadOnlyList<KillProof> All =>
    [
        OfScript(Mutant.Of<InstallsOldSnapshots>(), nameof(Monotone), SnapshotsOnRequest, ASnapshotComesAfterLaterEntries),
        OfRun(Mutant.Of<KeepsLogBesideSnapshot>(), "ArgumentException", AFollowerIsSentASnapshotAndRestarts),
        OfScript(Mutant.Of<DropsLogAtSnapshot>(), nameof(AckIsKept), SnapshotsOnRequest with { Configure = OneEntryAnAppend },
            ASnapshotEndsBeforeTheLog),
        OfRun(Mutant.Of<ForgetsSessions>(), nameof(SnapshotEquivalence), AFollowerIsSentASnapshotAndRestarts),
        OfRun(Mutant.Of<CapturesStateLate>(), nameof(SnapshotEquivalence), ManyEntriesABatch),
        OfRun(Mutant.Of<ResendsAcknowledgedEntries>(), nameof(FollowerProgress), AFollowerIsSentASnapshotAndRestarts),
        OfRun(Mutant.Of<ResendsAcknowledgedEntries>(), "Storm",
            AFollowerIsSentASnapshotAndRestarts with { Overlooked = [nameof(FollowerProgress)] }),
        OfRun(Mutant.Of<SendsWhatIsGone>(), "ArgumentOutOfRangeException", AFollowerIsSentASnapshotAndRestarts),
        OfScript(Mutant.Of<ForgetsLearners>(), nameof(SnapshotEquivalence), ClusterOptions.AsInTheFigures(3) with { Spares = 1 },
            ASnapshotWithALearner),
        OfScript(Mutant.Of<MixesSnapshots>(), NoProgress, SmallSnapshots with { Nodes = 5 }, TheLeaderIsReplacedWhileItSendsASnapshot),
        OfRun(Mutant.Of<CompactsBeforeItSaves>(), "ArgumentException", ThePowerFailsWhileSnapshotsAreWritten),
        OfScript(Mutant.Of<TakesTermFromSnapshot>(), nameof(RestartFidelity), SmallSnapshots, ARestartBehindASnapshotOfAnEarlierTerm),
        OfRun(Mutant.Of<DeletesNewSnapshot>(), nameof(IOException), Often),
        OfRun(Mutant.Of<KeepsSegments>(), nameof(DiskIsBounded), Often),
        OfRun(Mutant.Of<OvertakesTransfers>(), "Progress", ALongTransferUnderLoad),
        OfScript(Mutant.Of<NeverRewindsTransfer>(), NoProgress, SmallSnapshots, AFollowerRestartsDuringATransfer),
        OfScript(Mutant.Of<SendsReplacedSnapshot>(), NoProgress, SmallSnapshots, ANewerSnapshotOvertakesATransfer),
    ];

    internal static RunPlan Often { get; } = new()
    {
        Seed = 1,
        FaultsForMs = 4_000,
        SnapshotThreshold = 10,
        EntriesKept = 0,
        SnapshotChunkBytes = 200,
        SegmentBytes = 1_024,
    };

    private static ClusterOptions SnapshotsOnRequest { get; } = ClusterOptions.AsInTheFigures(3) with
    {
        Configure = config => ClusterOptions.AsInTheFigures(3).Configure(config) with { SnapshotThreshold = 0, EntriesKept = 0 },
    };

    private static RaftConfig OneEntryAnAppend(RaftConfig config) => SnapshotsOnRequest.Configure(config) with { MaxEntriesPerAppend = 1 };

    private static ClusterOptions SmallSnapshots { get; } = new() { Configure = config => config with { SnapshotThreshold = 5, EntriesKept = 0, SnapshotChunkBytes = 40 } };

    private static RunPlan AFollowerIsSentASnapshotAndRestarts { get; } = Often.With(1_000, new Fault.Partition([N3], ForMs: 1_000)).With(3_000, new Fault.Kill(new FaultTarget(N3), ForMs: 100));

    private static RunPlan ManyEntriesABatch { get; } = Enumerable.Range(0, 20).Aggregate(
        Often with { MaxEntriesPerAppend = 1, MaxFlushUs = 10_000, Clients = new ClientSetup { Count = 8, ThinkUs = 1_000, ReadPercent = 10 } },
        (plan, i) => plan.With(1_000 + (i * 150), new Fault.Kill(new FaultTarget(new NodeId(1 + (i % 3))), ForMs: 50)));

    private static RunPlan ThePowerFailsWhileSnapshotsAreWritten { get; } = Enumerable.Range(0, 20)
        .Aggregate(Often, (plan, i) => plan.With(1_000 + (i * 100), new Fault.PowerCut(new FaultTarget(new NodeId(1 + (i % 3))), Operations: i, ForMs: 50)));

    internal static RunPlan ALongTransferUnderLoad { get; } = Often.With(1_000, new Fault.Partition([N3], ForMs: 500)) with
    {
        FaultsForMs = 1_500,
        CatchesUpUnderLoad = true,
        Clients = new ClientSetup { ThinkUs = 10_000, Keys = 50, ValueChars = 1_000 },
    };

    /// <summary>Entries for n3 are late, so n1 sends it a snapshot. Then the entries arrive, and the snapshot after them.</summary>
    private static void ASnapshotComesAfterLaterEntries(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        var entries = cluster.Catch(message => message is Message.AppendEntries { Entries.Length: > 0 } && message.To == N3);
        var snapshot = cluster.Catch(message => message is Message.InstallSnapshot);
        cluster.Propose(N1, "x=1");
        cluster.Propose(N1, "x=2");
        cluster.Settle();
        cluster.Snapshot(N1);
        cluster.Beat(N1);
        cluster.Beat(N1);
        cluster.Propose(N1, "x=3");
        cluster.Settle();
        cluster.Release(entries);
        cluster.Settle();
        cluster.Beat(N1);
        cluster.Release(snapshot);
        cluster.Settle();
        Must(snapshot.Caught.Count > 0, "no snapshot was sent");
    }

    /// <summary>n3 has an entry after the snapshot, and does not know yet what is committed.</summary>
    private static void ASnapshotEndsBeforeTheLog(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        var entries = cluster.Catch(message => message is Message.AppendEntries { Entries.Length: > 0 } && message.To == N3);
        var snapshot = cluster.Catch(message => message is Message.InstallSnapshot);
        var last = cluster.Catch(message => message is Message.AppendReply { MatchIndex.Value: >= 3 } && message.From == N2);
        foreach (var command in new[] { "x=1", "x=2", "x=3" })
            cluster.Propose(N1, command);
        cluster.Settle();
        cluster.Snapshot(N1);
        cluster.Beat(N1);
        cluster.Beat(N1);
        Must(snapshot.Caught.Count > 0 && last.Caught.Count > 0, "no snapshot was sent");
        foreach (var message in entries.Caught.Where(message => message is Message.AppendEntries { CommitIndex.Value: 0 }))
            cluster.Deliver(message);
        cluster.Settle();
        cluster.Release(snapshot);
        cluster.Settle();
    }

    private static NodeId AFollowerMissesMuch(ScriptedCluster cluster)
    {
        cluster.Write("before=1");
        var late = cluster.Ids.First(id => id != cluster.Leader!.Id);
        cluster.Crash(late);
        for (var i = 0; i < 20; i++)
            cluster.Write($"k{i}={i}");
        return late;
    }

    private static void ASnapshotWithALearner(ScriptedCluster cluster)
    {
        cluster.Elect(N1);
        cluster.Propose(N1, "x=1");
        cluster.Settle();
        cluster.Change(N1, new MembershipChange.AddLearner(N4, ""));
        cluster.Settle();
        RestartFromSnapshot(cluster, N1);
    }

    /// <summary>Makes the node take a snapshot, which it writes in its next batch, and restart from it.</summary>
    internal static void RestartFromSnapshot(ScriptedCluster cluster, NodeId node)
    {
        cluster.Snapshot(node);
        cluster.Beat(node);
        cluster.Crash(node);
        cluster.Restart(node);
    }

    /// <summary>
    /// The two transfers must have different stream numbers. Otherwise rejecting the mixed snapshot would reset the transfer, and hide the
    /// bug.
    /// </summary>
    private static void TheLeaderIsReplacedWhileItSendsASnapshot(ScriptedCluster cluster)
    {
        cluster.Restart(AFollowerMissesMuch(cluster));
        cluster.Converge();
        var late = AFollowerMissesMuch(cluster);
        var old = cluster.Leader!.Id;
        var pieces = cluster.Catch(message => message is Message.InstallSnapshot { Offset: > 0 });
        cluster.Restart(late);
        cluster.RunUntil(() => pieces.Caught.Count > 0);
        cluster.Release(pieces);
        cluster.Isolate(late);
        cluster.Crash(old);
        for (var i = 0; i < 10; i++)
            cluster.Write($"l{i}={i}");
        cluster.Converge();
    }

    private static void ARestartBehindASnapshotOfAnEarlierTerm(ScriptedCluster cluster)
    {
        for (var i = 0; i < 10; i++)
            cluster.Write($"k{i}={i}");
        cluster.Run(100);
        var old = cluster.Leader!.Id;
        cluster.Crash(old);
        var next = cluster.ElectLeader(otherThan: old);
        var other = cluster.Ids.First(id => id != old && id != next);
        cluster.Crash(other);
        cluster.Restart(other);
    }

    private static NodeId ATransferStopsHalfWay(ScriptedCluster cluster)
    {
        var late = AFollowerMissesMuch(cluster);
        var pieces = cluster.Catch(message => message is Message.InstallSnapshot { Offset: > 0 });
        cluster.Restart(late);
        cluster.RunUntil(() => pieces.Caught.Count > 0);
        cluster.Isolate(late);
        cluster.RemoveTraps();
        return late;
    }

    private static void AFollowerRestartsDuringATransfer(ScriptedCluster cluster)
    {
        cluster.Crash(ATransferStopsHalfWay(cluster));
        cluster.Converge();
    }

    private static void ANewerSnapshotOvertakesATransfer(ScriptedCluster cluster)
    {
        ATransferStopsHalfWay(cluster);
        cluster.Run(3_500);
        for (var i = 0; i < 10; i++)
            cluster.Write($"l{i}={i}");

        cluster.Converge();
    }
}
