using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Simulation.Clients;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Networks;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Simulation.Guided;

/// <summary>
/// Situations that are known to expose Raft bugs. Each combines settings with precisely timed faults, which random plans hardly ever do.
/// </summary>
internal sealed class TellingSituations(Prng prng)
{
    private readonly List<Func<RunPlan, RunPlan>> _left = [];

    /// <summary>
    /// Adds a situation to a plan, and may change the plan's settings. Every situation is used once before any is repeated, so each comes
    /// up soon.
    /// </summary>
    public RunPlan Into(RunPlan plan)
    {
        if (_left.Count == 0)
            _left.AddRange(All());
        var next = prng.Pick(_left);
        _left.Remove(next);
        return next(plan);
    }

    private IEnumerable<Func<RunPlan, RunPlan>> All() =>
    [
        OldLeaderWithClients,
        LaggingPromotion,
        PowerLossAtRepair,
        ReplayAtChanges,
        FrequentTransfers,
        CutOffMember,
        UncommittedPromotion,
        UnheardSuccessor,
        LateVotes,
        OldSnapshotAgain,
        DivergingLogs,
        LateReplies,
        EqualClocks,
        UnequalClocks,
        UnnoticedTransfer,
        UnreachableFollower,
        DeafLeader,
        InterruptedSnapshot,
        WipedVoter,
        RestartWithinLease,
        RestartedTransfer,
        OvertakenTransfer,
        TransferUnderLoad,
    ];

    /// <summary>
    /// The leader is isolated, but still reached by clients, until another node becomes leader. Then it receives messages again before its
    /// own get through.
    /// </summary>
    private RunPlan OldLeaderWithClients(RunPlan plan)
    {
        var atMs = Moment(plan);
        plan = plan with { Nodes = Math.Max(3, plan.Nodes), Spares = 0 };
        // Without CheckQuorum the old leader does not step down.
        plan = plan with { PreVoteAndCheckQuorum = false, ReadMode = ReadMode.ReadIndex, LeavesLeaderDeaf = false };
        return With(
            Quiet(Pipelined(plan, 2), atMs - 500),
            new(atMs, new Fault.Depose(AfterMs: Between(0, 500), ForMs: 1_500)),
            new(atMs, new Fault.Mute(FaultTarget.Leader, Between(500, 1_500))));
    }

    /// <summary>An old leader loses power while it replaces the uncommitted entries that only it has.</summary>
    private RunPlan PowerLossAtRepair(RunPlan plan)
    {
        var atMs = Moment(plan);
        return With(
            Pipelined(plan, 1),
            new(atMs, new Fault.Depose(AfterMs: Between(0, 300), ForMs: 1_500)),
            new(atMs, new Fault.PowerCutAtRepair(Between(0, 5), Between(1, 200), ForMs: 2_000)));
    }

    private RunPlan ReplayAtChanges(RunPlan plan) => With(plan, new TimedFault(Moment(plan), new Fault.ReplayAtChanges(Between(5, 40), Between(500, 3_000))));

    /// <summary>Leadership is transferred often, so that many nodes have been leader by the time the faults end.</summary>
    private RunPlan FrequentTransfers(RunPlan plan)
    {
        var everyMs = Between(100, 400);
        return With(plan, [.. Enumerable.Range(1, 8).Select(i => new TimedFault(plan.FaultsForMs - (i * everyMs), new Fault.Transfer(prng.OneIn(2) ? null : DrawNode(plan))))]);
    }

    /// <summary>
    /// A member is isolated just after its removal or demotion was proposed. A second membership change may follow at once, and the leader
    /// is killed or transfers its leadership.
    /// </summary>
    private RunPlan CutOffMember(RunPlan plan)
    {
        var (atMs, member) = (Moment(plan), DrawNode(plan));
        MembershipChange change = prng.OneIn(2) ? new MembershipChange.Remove(member) : new MembershipChange.Demote(member);
        return With(
            plan with { Spares = Math.Max(1, plan.Spares) },
            new(atMs, new Fault.ChangeMembers(prng.OneIn(2) ? [change] : [change, new MembershipChange.AddLearner(new NodeId(plan.Nodes + 1), "")])),
            new(atMs + Between(0, 3), new Fault.Isolate(new FaultTarget(member), Between(100, 1_500))),
            new(atMs + Between(0, 30), prng.OneIn(2) ? new Fault.Kill(FaultTarget.Leader, Between(10, 500)) : new Fault.Transfer(Target: null)));
    }

    /// <summary>The leader is asked to promote a learner with a slow disk, under a heavy write load.</summary>
    private RunPlan LaggingPromotion(RunPlan plan)
    {
        var (atMs, learner) = (Between(500, 1_000), new NodeId(plan.Nodes + 1));
        var clients = plan.Clients with { ThinkUs = 5_000, ReadPercent = 20 };
        return With(
            Quiet(Pipelined(plan with { Spares = Math.Max(1, plan.Spares), MaxEntriesPerAppend = 1, Clients = clients }, 5), atMs),
            [
                new(atMs, new Fault.ChangeMembers([new MembershipChange.AddLearner(learner, "")])),
                new(atMs + 150, new Fault.SlowDisk(new FaultTarget(learner), FlushUs: Between(10_000, 100_000), ForMs: 1_000)),
                .. Enumerable.Range(2, 5).Select(i => new TimedFault(atMs + (i * 100), new Fault.ChangeMembers([new MembershipChange.Promote(learner)]))),
            ]);
    }

    /// <summary>
    /// A cluster with one voter promotes a learner. The learner does not receive that entry, but its vote is needed in the next election.
    /// </summary>
    private RunPlan UncommittedPromotion(RunPlan plan)
    {
        var (learner, atMs) = (new NodeId(2), plan.FaultsForMs - Between(350, 800));
        return With(
            Quiet(plan with { Nodes = 1, Spares = Between(1, 2) }, 0),
            new(Between(200, 500), new Fault.ChangeMembers([new MembershipChange.AddLearner(learner, "")])),
            new(atMs, new Fault.ChangeMembers([new MembershipChange.Promote(learner)])),
            new(atMs, new Fault.Isolate(new FaultTarget(learner), ForMs: 1_000)));
    }

    /// <summary>
    /// Just before the faults end, the target of a leadership transfer starts an election, but its messages are lost, so no other node
    /// learns its term.
    /// </summary>
    private RunPlan UnheardSuccessor(RunPlan plan)
    {
        var (atMs, successor) = (plan.FaultsForMs - Between(20, 200), DrawNode(plan));
        return With(
            Quiet(plan with { PreVoteAndCheckQuorum = true, HealsQuorumFirst = false, LeavesLeaderDeaf = false }, atMs - 500),
            new(atMs, new Fault.Transfer(successor)),
            new(atMs + Between(0, 1), new Fault.Mute(new FaultTarget(successor), ForMs: 400)));
    }

    /// <summary>
    /// A node wins an election that the old leader does not hear of, and then loses its disk. After that, its old vote requests are
    /// delivered again. Its first entry is dropped, because voters that had it would reject those requests.
    /// </summary>
    private RunPlan LateVotes(RunPlan plan)
    {
        var (atMs, successor) = (Moment(plan), DrawNode(plan));
        plan = plan with { Climate = NetworkConditions.Calm, MaxFlushUs = 1_000, StartUs = 0 }; // It must win before the wipe.
        return With(
            Quiet(plan with { Nodes = Math.Max(3, plan.Nodes), Spares = 0 }, atMs - 500),
            [
                new(atMs, new Fault.Transfer(successor)),
                new(atMs, new Fault.Deaf(FaultTarget.Leader, ForMs: 500)),
                new(atMs + 1, new Fault.Filter(MessageKind.Append, DropPermille: 1_000, ForMs: 500)),
                new(atMs + Between(5, 15), new Fault.Wipe(new FaultTarget(successor), ForMs: 1)),
                .. Enumerable.Range(0, 20).Select(i => new TimedFault(atMs + 60 + (i * 10), new Fault.Replay(Count: 40))),
            ]);
    }

    /// <summary>
    /// A follower falls behind the start of the leader's log and catches up with a snapshot. Then the same snapshot is delivered again.
    /// </summary>
    private RunPlan OldSnapshotAgain(RunPlan plan)
    {
        var atMs = Moment(plan);
        var snapshot = new PointFault(PointFaultKind.Repeat, new SystemCallPoint(SystemCallKind.Send, "InstallSnapshot"));
        // The snapshot fits in one chunk.
        plan = plan with { Nodes = Math.Max(3, plan.Nodes), SnapshotThreshold = 10, EntriesKept = 0, SnapshotChunkBytes = 100_000 };
        return With(
            Quiet(plan, atMs),
            new(atMs, new Fault.Isolate(new FaultTarget(DrawNode(plan)), ForMs: 600)),
            new(atMs + 500, new Fault.StrikePoint(FaultTarget.Leader, snapshot, With: null, ForMs: Between(20, 200))));
    }

    /// <summary>
    /// Only a quorum restarts after a blackout. The old leader has the longer log, and its successor's log has the later term.
    /// </summary>
    private RunPlan DivergingLogs(RunPlan plan) => With(
        Quiet(
            plan with { Spares = 0, Nodes = Math.Max(3, plan.Nodes), HealsQuorumFirst = true, Clients = plan.Clients with { Pipelined = 2 } },
            plan.FaultsForMs - 1_000),
        new(plan.FaultsForMs - Between(180, 450), new Fault.Isolate(FaultTarget.Leader, ForMs: 500)),
        new(plan.FaultsForMs - 10, new Fault.Blackout(ForMs: 20)));

    /// <summary>The replies that renew a leader's lease are delayed, and arrive when the followers no longer hear from it.</summary>
    private RunPlan LateReplies(RunPlan plan)
    {
        var atMs = Moment(plan);
        var clients = plan.Clients with { Count = 8, ThinkUs = 5_000, ReadPercent = 80 };
        return With(
            Quiet(plan with { ReadMode = ReadMode.Lease, Nodes = Math.Max(3, plan.Nodes), Clients = clients }, atMs - 300),
            new(atMs, new Fault.Lag(FaultTarget.Leader, Between(80, 250))),
            new(atMs + Between(20, 60), new Fault.Mute(FaultTarget.Leader, ForMs: 800)));
    }

    /// <summary>Many nodes start at the same time, with identical clock rates and slow fsyncs, which invites split votes.</summary>
    private RunPlan EqualClocks(RunPlan plan) => With(
        Quiet(
            plan with
            {
                Nodes = 9,
                Spares = 0,
                PreVoteAndCheckQuorum = true, // Elections then keep starting at the same moment.
                HealsQuorumFirst = false,
                LeavesLeaderDeaf = false,
                ClockDriftPermille = 0,
                StartUs = 0,
                MaxFlushUs = Between(4_000, 7_000),
            },
            plan.FaultsForMs - 500),
        new TimedFault(plan.FaultsForMs - 10, new Fault.Blackout(ForMs: 20)));

    /// <summary>
    /// Two of three nodes restart. Only the one with the longer log can win the election, and its clock may be much slower.
    /// </summary>
    private RunPlan UnequalClocks(RunPlan plan) => With(
        Quiet(
            plan with
            {
                Nodes = 3,
                Spares = 0,
                ReadMode = ReadMode.ReadIndex,
                PreVoteAndCheckQuorum = false,
                LeavesLeaderDeaf = false,
                ClockDriftPermille = 450,
                HealsQuorumFirst = true,
            },
            plan.FaultsForMs - 1_000),
        new(plan.FaultsForMs - Between(200, 450), new Fault.Isolate(FaultTarget.Leader, ForMs: 500)),
        new(plan.FaultsForMs - 10, new Fault.Blackout(ForMs: 20)));

    /// <summary>After the faults, the leader's messages arrive, but it receives none.</summary>
    private static RunPlan DeafLeader(RunPlan plan) => Quiet(
        plan with { Nodes = Math.Max(3, plan.Nodes), Spares = 0, PreVoteAndCheckQuorum = true, HealsQuorumFirst = false, LeavesLeaderDeaf = true, MaxDisksLost = 0 },
        plan.FaultsForMs - 500);

    /// <summary>A leader that serves lease reads transfers its leadership, and does not hear from its successor.</summary>
    private RunPlan UnnoticedTransfer(RunPlan plan) => InSequence(WithLeases(plan, readPercent: 97), static sequences => sequences.UnnoticedTransfer);

    /// <summary>
    /// A leader that serves lease reads is cut off from one follower, while the other nodes reach both. Nobody writes, so that follower's
    /// log stays up to date and it could win an election.
    /// </summary>
    private RunPlan UnreachableFollower(RunPlan plan)
    {
        var (atMs, first) = (Moment(plan), DrawNode(plan));
        plan = WithLeases(plan, readPercent: 100);
        var (one, another) = (new FaultTarget(first), new FaultTarget(new NodeId((first.Value % plan.Nodes) + 1))); // One of them may be the leader.
        return With(
            Quiet(plan, atMs),
            new(atMs, new Fault.CutOneWay(FaultTarget.Leader, one, ForMs: 500)),
            new(atMs, new Fault.CutOneWay(one, FaultTarget.Leader, ForMs: 500)),
            new(atMs + 700, new Fault.CutOneWay(FaultTarget.Leader, another, ForMs: 500)),
            new(atMs + 700, new Fault.CutOneWay(another, FaultTarget.Leader, ForMs: 500)));
    }

    private RunPlan InterruptedSnapshot(RunPlan plan) => InSequence(
        plan with { SnapshotThreshold = 10, EntriesKept = prng.Pick([0, 5]), SnapshotChunkBytes = 100 },
        static sequences => sequences.InterruptedSnapshot);

    /// <summary>
    /// One follower starts elections because it cannot reach the leader. The other follower, on which the lease relies, restarts quickly
    /// and is then cut off from the leader too. Nobody writes, so the first follower's log stays up to date and it could win.
    /// </summary>
    private RunPlan RestartWithinLease(RunPlan plan)
    {
        var (leader, candidate, voter) = (new NodeId(1), new NodeId(2), new NodeId(3));
        plan = WithLeases(plan, readPercent: 100) with { Nodes = 3, Spares = 0, StartUs = 0, NoOpOnElection = true, Faults = [] };
        for (var atMs = 500; atMs + 1_000 < plan.FaultsForMs; atMs += 1_200)
        {
            var restartMs = atMs + Between(450, 600);
            plan = With(
                plan,
                new(atMs, new Fault.Transfer(leader)),
                new(atMs + 150, new Fault.CutPairs([(leader, candidate)], ForMs: 800)),
                new(restartMs, new Fault.CutPairs([(leader, voter)], ForMs: 300)),
                new(restartMs, new Fault.Kill(new FaultTarget(voter), ForMs: 1)));
        }

        return plan;
    }

    /// <summary>
    /// Shortly before the faults end, a follower crashes in the middle of a snapshot transfer, which must then start over.
    /// </summary>
    private RunPlan RestartedTransfer(RunPlan plan) => Transferring(plan, plan.FaultsForMs - Between(300, 600), downMs: Between(1, 150));

    /// <summary>
    /// A follower crashes in the middle of a snapshot transfer, and stays down until the leader has taken a newer snapshot.
    /// </summary>
    private RunPlan OvertakenTransfer(RunPlan plan) =>
        Transferring(plan with { FaultsForMs = Math.Max(plan.FaultsForMs, 5_000) }, atMs: 1_200, downMs: Between(3_100, 3_600));

    /// <summary>
    /// A follower needs a snapshot when the faults end, and the leader's next snapshot is due long before the transfer completes.
    /// </summary>
    private RunPlan TransferUnderLoad(RunPlan plan) => With(
        Quiet(WithLongTransfers(plan) with { CatchesUpUnderLoad = true }, plan.FaultsForMs - 800),
        new TimedFault(plan.FaultsForMs - 500, new Fault.Isolate(new FaultTarget(DrawNode(plan)), ForMs: 500)));

    /// <summary>Makes a node need a snapshot at the given time, and kills it after it has received a few chunks.</summary>
    private RunPlan Transferring(RunPlan plan, int atMs, int downMs)
    {
        var follower = new FaultTarget(DrawNode(plan));
        var reply = new SystemCallPoint(SystemCallKind.Send, "SnapshotReply");
        var kill = new PointFault(PointFaultKind.Kill, reply) { Number = Between(2, 10) };
        return With(
            Quiet(WithLongTransfers(plan) with { CatchesUpUnderLoad = false }, atMs - 600),
            new(atMs - 500, new Fault.Isolate(follower, ForMs: 500)),
            new(atMs, new Fault.StrikePoint(follower, kill, With: null, downMs)));
    }

    /// <summary>Sets a heavy write load, and snapshots with dozens of chunks.</summary>
    private static RunPlan WithLongTransfers(RunPlan plan) => plan with
    {
        Nodes = Math.Max(3, plan.Nodes),
        SnapshotThreshold = 10,
        EntriesKept = 5,
        SnapshotChunkBytes = 100,
        LeavesLeaderDeaf = false,
        Clients = new ClientSetup { Count = 4, ThinkUs = 10_000, Keys = 50, ReadPercent = 20, ValueChars = 100 },
    };

    private RunPlan WipedVoter(RunPlan plan) => InSequence(plan with { Nodes = 3, Spares = 0 }, static sequences => sequences.WipedVoter);

    /// <summary>Adds one of the <see cref="SwarmFaultSequences"/>, and removes the faults that would disturb it.</summary>
    private RunPlan InSequence(RunPlan plan, Func<SwarmFaultSequences, Func<int, IEnumerable<TimedFault>>> choose)
    {
        var atMs = Moment(plan);
        var sequences = new SwarmFaultSequences(prng, plan.Nodes, plan.Spares, plan.ReadMode == ReadMode.Lease, plan.FaultsForMs);
        return With(Quiet(plan, atMs), [.. choose(sequences)(atMs)]);
    }

    /// <summary>Turns on lease reads with many readers, so that a stale leader is soon asked for a read.</summary>
    private static RunPlan WithLeases(RunPlan plan, int readPercent) => plan with
    {
        ReadMode = ReadMode.Lease,
        Nodes = Math.Max(3, plan.Nodes),
        Clients = new ClientSetup { Count = 8, ThinkUs = 5_000, ReadPercent = readPercent, CasPercent = 0 },
    };

    /// <summary>Makes clients pipeline at least this many commands, so that a leader without a quorum has uncommitted entries.</summary>
    private static RunPlan Pipelined(RunPlan plan, int least) => plan with { Clients = plan.Clients with { Pipelined = Math.Max(least, plan.Clients.Pipelined) } };

    private static RunPlan With(RunPlan plan, params TimedFault[] faults) => plan with { Faults = [.. plan.Faults, .. faults] };

    /// <summary>Removes the faults that last beyond the given time, because they would disturb the situation that starts then.</summary>
    private static RunPlan Quiet(RunPlan plan, int sinceMs) => plan with { Faults = [.. plan.Faults.Where(timed => timed.AtMs + timed.Fault.ForMs < sinceMs)] };

    private int Moment(RunPlan plan) => Between(500, Math.Max(500, plan.FaultsForMs - 1_500));

    private NodeId DrawNode(RunPlan plan) => new(Between(1, plan.Nodes));

    private int Between(int low, int high) => (int)prng.Between(low, high);
}
