using RaftTorture.Kv;
using RaftTorture.Simulation.Clients;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Networks;

namespace RaftTorture.Simulation.Runs;

/// <summary>Generates a plan from a seed. Each plan omits some kinds of faults, so that the others occur more often.</summary>
/// <remarks>Swarm testing: Groce, Zhang, Eide, Chen and Regehr, ISSTA 2012.</remarks>
public sealed class SwarmPlanGenerator
{
    private readonly Prng _prng;
    private readonly ulong _seed;
    private readonly int _nodes;
    private readonly int _spares;
    private readonly bool _hasLeases;

    private SwarmPlanGenerator(ulong seed)
    {
        (_seed, _prng) = (seed, new Prng(seed));
        _nodes = _prng.Pick([1, 2, 3, 3, 3, 4, 5, 5, 5, 7]);
        _spares = _nodes > 1 ? _prng.Pick([0, 0, 1, 2]) : 0;
        _hasLeases = _prng.OneIn(4);
    }

    public static RunPlan Of(ulong seed)
    {
        var generator = new SwarmPlanGenerator(seed);
        return generator.WithLimits(generator.Draw());
    }

    /// <summary>The smallest chunk size with which a snapshot of the store clients' values is sent in time.</summary>
    internal static int MinChunkBytes(ClientSetup clients) => clients.StoreClients > 0 ? clients.MaxValueChars / 10 : 0;

    private RunPlan Draw()
    {
        var usesPreVote = _hasLeases || _spares > 0 || !_prng.OneIn(4);
        var faultsForMs = _prng.Pick([3_000, 6_000, 12_000]);
        var entriesPerAppend = _prng.Pick([1, 3, 512]);
        return new RunPlan
        {
            Seed = _seed,
            Nodes = _nodes,
            Spares = _spares,
            PreVoteAndCheckQuorum = usesPreVote,
            NoOpOnElection = !_prng.OneIn(3),
            ReadMode = _hasLeases ? ReadMode.Lease : ReadMode.ReadIndex,
            FollowerReads = _prng.OneIn(3),
            MaxEntriesPerAppend = entriesPerAppend,
            MaxEntriesInFlight = entriesPerAppend * _prng.Pick([2, 8]),
            SnapshotThreshold = _prng.Pick([0, 10, 50, 300]),
            EntriesKept = _prng.Pick([0, 5, 50]),
            SnapshotChunkBytes = _prng.Pick([100, 1_000, 100_000]),
            SegmentBytes = _prng.Pick([1_024, 16 * 1_024, 1024 * 1024]),
            MaxFlushUs = _prng.Pick([0, 1_000, 10_000]),
            StartUs = _prng.Pick([0, 0, 200_000]),
            ClockDriftPermille = _prng.Pick([0, 10, 45]), // Two clocks differ by less than the 10 % that leases allow.
            Climate = DrawNetwork(),
            Clients = DrawClients(),
            HealsQuorumFirst = _spares == 0 && _prng.OneIn(2),
            LeavesLeaderDeaf = _spares == 0 && usesPreVote && _nodes >= 3 && _prng.OneIn(4),
            FaultsForMs = faultsForMs,
            Faults = DrawFaults(faultsForMs),
        };
    }

    /// <summary>
    /// Gives half of the plans limits that are small enough to be reached, and clients that send every kind of command. The other half keep
    /// the defaults, because rejected commands and dropped messages make other rare interleavings less likely.
    /// </summary>
    private RunPlan WithLimits(RunPlan plan)
    {
        if (_prng.OneIn(2))
            return plan;

        var bytesPerAppend = Sometimes(plan.MaxBytesPerAppend, 100, 1_000);
        var clients = plan.Clients with
        {
            StoreClients = _prng.Pick([0, 1, 1, 2]),
            MaxValueChars = _prng.OneIn(12) ? KvLimits.MaxValueChars : _prng.Pick([20, 300, 300, 5_000, 70_000]),
        };
        return plan with
        {
            MaxBytesPerAppend = bytesPerAppend,
            MaxBytesInFlight = bytesPerAppend * _prng.Pick([1, 4, 16]),
            MaxUncommittedBytes = Sometimes(plan.MaxUncommittedBytes, 60, 1_000),
            SnapshotThresholdBytes = Sometimes(plan.SnapshotThresholdBytes, 500, 5_000),
            SnapshotBytesPerBatch = Sometimes(plan.SnapshotBytesPerBatch, 1),
            SnapshotChunkBytes = Math.Max(plan.SnapshotChunkBytes, MinChunkBytes(clients)),
            SessionTtlMs = Sometimes(plan.SessionTtlMs, 300, 1_000),
            MaxInboxMessages = Sometimes(plan.MaxInboxMessages, 8, 32),
            MaxInboxRequests = Sometimes(plan.MaxInboxRequests, 2, 4),
            Clients = clients.StoreClients > 0 ? clients : plan.Clients,
            CatchesUpUnderLoad = _prng.OneIn(2),
        };
    }

    private int Sometimes(int defaultValue, params int[] small) => _prng.OneIn(2) ? defaultValue : _prng.Pick(small);

    private NetworkConditions DrawNetwork() => _prng.Pick([NetworkConditions.Calm, new NetworkConditions(100, 20_000), new NetworkConditions(1_000, 4_000)]) with
    {
        KeepsOrder = _prng.OneIn(4),
        DropPermille = _prng.Pick([0, 0, 5, 50]),
        DuplicatePermille = _prng.Pick([0, 0, 5, 50]),
        StragglerPermille = _prng.Pick([0, 0, 5, 50]),
        StragglerUs = _prng.Pick([50_000, 500_000]),
    };

    private ClientSetup DrawClients() => new()
    {
        Count = _prng.Pick([2, 4, 8]),
        ThinkUs = _prng.Pick([5_000, 20_000, 50_000]),
        LossPermille = _prng.Pick([0, 0, 10, 50]),
        Keys = _prng.Pick([1, 3, 8]),
        ReadPercent = _prng.Pick([20, 50, 80, 97]),
        CasPercent = _prng.Pick([0, 5, 15]),
    };

    private ImmutableArray<TimedFault> DrawFaults(int forMs)
    {
        Func<Fault>[] kinds = [.. Kinds().Where(_ => _prng.OneIn(2))];
        var everyMs = _prng.Pick([50, 200, 600]);
        var faults = ImmutableArray.CreateBuilder<TimedFault>();
        for (var atMs = 500 + Between(0, everyMs); kinds.Length > 0 && atMs < forMs; atMs += Between(1, 2 * everyMs))
            faults.Add(new TimedFault(atMs, _prng.Pick(kinds)()));
        faults.AddRange(new SwarmFaultSequences(_prng, _nodes, _spares, _hasLeases, forMs).Draw());
        return [.. faults.OrderBy(fault => fault.AtMs)];
    }

    /// <summary>
    /// Clock faults are excluded with leases, because leases assume a bounded drift. Disk losses are excluded with membership changes, because
    /// together they may lose committed data. Lying disks are never generated, because no Raft tolerates them.
    /// </summary>
    private IEnumerable<Func<Fault>> Kinds() =>
    [
        () => new Fault.Kill(DrawTarget(), Length()),
        () => new Fault.PowerCut(DrawTarget(), Between(0, 12), Length()),
        () => new Fault.Blackout(Length()),
        () => new Fault.Pause(DrawTarget(), Length()),
        () => new Fault.Partition([.. All().Where(_ => _prng.OneIn(2))], Length()),
        () => new Fault.Isolate(DrawTarget(), Length()),
        () => new Fault.Mute(DrawTarget(), Length()),
        () => new Fault.Deaf(DrawTarget(), Length()),
        () => new Fault.Lag(DrawTarget(), Length()),
        () => new Fault.CutOneWay(DrawTarget(), DrawTarget(), Length()),
        () => new Fault.CutPairs([.. Pairs().Where(_ => _prng.OneIn(3))], Length()),
        () => new Fault.Filter((MessageKind)Between(0, (int)MessageKind.Other), _prng.Pick([300, 1_000]), Length()),
        () => new Fault.Storm(new NetworkConditions(100, Between(1_000, 100_000)) { DropPermille = Between(0, 300), DuplicatePermille = Between(0, 300) }, Length()),
        () => new Fault.Clog(DrawTarget(), DrawTarget(), Length()),
        () => new Fault.Replay(Between(1, 20)),
        () => new Fault.SlowDisk(DrawTarget(), _prng.Pick([5_000, 50_000, 400_000]), Length()),
        () => new Fault.FlushError(DrawTarget(), Length()),
        () => new Fault.FullDisk(DrawTarget(), Length()),
        () => new Fault.Transfer(_prng.OneIn(2) ? null : DrawNode()),
        () => new Fault.Snapshot(DrawTarget()),
        .. _hasLeases ? Array.Empty<Func<Fault>>() :
        [
            () => new Fault.ClockRate(DrawTarget(), _prng.Pick([0, 200, 3_000]), Length()),
            () => new Fault.ClockJump(DrawTarget(), _prng.Pick([100, 1_000, 10_000])),
        ],
        .. _spares > 0 ? [() => new Fault.ChangeMembers([.. Enumerable.Range(0, Between(1, 3)).Select(_ => DrawChange())])]
            : _nodes >= 3 ? new Func<Fault>[] { () => new Fault.Wipe(DrawTarget(), Length()), () => new Fault.BitFlip(DrawTarget(), Length()) } : [],
    ];

    private MembershipChange DrawChange()
    {
        var node = DrawNode();
        return _prng.Pick<MembershipChange>(
        [
            new MembershipChange.AddLearner(node, ""),
            new MembershipChange.AddLearner(node, ""),
            new MembershipChange.Promote(node),
            new MembershipChange.Promote(node),
            new MembershipChange.Demote(node),
            new MembershipChange.Remove(node),
        ]);
    }

    private FaultTarget DrawTarget() => _prng.OneIn(3) ? FaultTarget.Leader : new FaultTarget(DrawNode());

    private NodeId DrawNode() => new(Between(1, _nodes + _spares));

    private IEnumerable<NodeId> All() => Enumerable.Range(1, _nodes + _spares).Select(number => new NodeId(number));

    private IEnumerable<(NodeId A, NodeId B)> Pairs() => All().SelectMany(a => All().Where(b => b.Value > a.Value).Select(b => (a, b)));

    private int Length() => Between(20, 1_500);

    private int Between(int low, int high) => (int)_prng.Between(low, high);
}
