using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Operations;

/// <summary>The steps of <see cref="OperationScripts"/>. Each waits for its effect, and ends the script if that does not occur.</summary>
/// <remarks>The parameter <c>when</c> completes the sentence about a failure, as in "after the upgrade of n2".</remarks>
internal sealed class OperationSteps(Scene scene)
{
    private const long SecondNs = 1_000_000_000;

    /// <summary>Added to the liveness limit for TCP's retransmissions and for a busy machine.</summary>
    private const long MarginNs = 5 * SecondNs;

    private const long MaxWritingNs = 5 * SecondNs;

    /// <summary>How long a node that has started alone gets to elect itself.</summary>
    private const long AloneNs = 3 * SecondNs;

    private const int WritesPerBurst = 30, StartAttempts = 5;

    private long _graceEndNs;
    private bool _hasBegun;

    /// <summary>The part of the run's verdict that the script decides; null until it has ended.</summary>
    public Verdict? Result { get; private set; }

    /// <summary>The wiped node, which may exit without ending the script; null if there is none.</summary>
    public string? MayExit { get; set; }

    /// <summary>The node that has a new address; null if there is none.</summary>
    public string? Moved { get; set; }

    /// <summary>Whether <see cref="WritePastSnapshot"/> has ended without seeing a snapshot.</summary>
    public bool HasMissedSnapshot { get; private set; }

    /// <summary>Whether every replica has reported its applied index before the first fault.</summary>
    public bool ReportsApplied { get; private set; }

    public ImmutableArray<string> Nodes => scene.Plan.Nodes;

    /// <summary>The nodes that store the state.</summary>
    public ImmutableArray<string> Replicas => Nodes.RemoveRange(scene.Traits.Witnesses);

    public bool CanCutPower => scene.Has(FaultKind.Power);

    /// <summary>Whether the first node might found a second cluster, a majority remains without it, and the others can be paused.</summary>
    public bool CanStartAlone => scene.Traits is { CanPause: true, IsCreatedByCommand: false }
        && (scene.Traits.Voters ?? Nodes.Length) >= PlanDefaults.MinNodesForFailover;

    private long LimitNs => Math.Max(0, _graceEndNs - scene.NowNs) + MarginNs
        + (long)(((scene.Plan.OperationTimeoutMs / 1e3) + scene.Plan.LivenessSeconds) * SecondNs);

    private string? CrashedNode => scene.Up.FirstOrDefault(node => node != MayExit && IsDown(node));

    /// <summary>Waits for a healthy cluster, and then runs the script until it has a result.</summary>
    public IEnumerable<Move> Run(Func<OperationSteps, IEnumerable<Move>> script)
    {
        return Flatten(Moves()).TakeWhile(_ => Result is null);

        IEnumerable<Move> Moves()
        {
            yield return AwaitWrites("before the first fault");
            yield return new Move.Wait(() => ReportsApplied = Replicas.All(node => AppliedBy(node) is not null), SecondNs);
            foreach (var node in Replicas.Where(_ => ReportsApplied))
                yield return AwaitApplied(node, Nodes.Max(AppliedBy), "before the first fault");
            _hasBegun = true;
            yield return new Move.Call(script(this));
        }

        static IEnumerable<Move> Flatten(IEnumerable<Move> moves) =>
            moves.SelectMany(move => move is Move.Call call ? Flatten(call.Moves) : [move]);
    }

    /// <param name="hasRefusal">Whether a wiped node has exited, so that the cluster is not complete for the final checks.</param>
    public void Pass(string summary, bool hasRefusal = false) =>
        Result ??= new(OperationVerdict.Name, Validity.Valid, summary) { Facts = hasRefusal ? [OperationVerdict.Refusal] : [] };

    public bool IsDown(string node) => scene.View.Down.Contains(node);

    public bool Leads(string node) => scene.View.Leader == node;

    public long? AppliedBy(string node) => ProgressOf(node)?.Applied;

    /// <summary>Orders the nodes as operators restart them, so that the cluster needs only one election.</summary>
    public ImmutableArray<string> LeaderLast() => [.. Nodes.OrderBy(node => node == scene.View.Leader)];

    /// <summary>Chooses the last follower, because the first node's command often founds the cluster, and the others join it.</summary>
    public string Follower() => LeaderLast().Where(node => node != scene.View.Leader).OrderBy(Replicas.Contains).Last();

    /// <summary>Adds a grace period, starting now, to the time limits of later steps.</summary>
    public void ExtendDeadlines(long graceNs) => _graceEndNs = scene.NowNs + graceNs;

    /// <summary>Stops the clients, and gives the followers time to receive the last entries.</summary>
    public Move PauseLoad()
    {
        scene.Load.IsPaused = true;
        return scene.Rest(0.5);
    }

    public void ResumeLoad() => scene.Load.IsPaused = false;

    public Move Write() => scene.Send(new Burst(scene.Up, WritesPerBurst) { IsSustained = true }, 2 * SecondNs);

    /// <summary>Writes some entries. If the system has a snapshot command, each node then runs it, and more entries follow.</summary>
    public Move WriteAndSnapshot() =>
        scene.Has(FaultKind.Snapshot) ? new Move.Call([Write(), new Fault.TakeSnapshot(scene.Up), Write()]) : Write();

    /// <summary>Writes until each running node has a new snapshot, or else somewhat more than the plan's snapshot threshold.</summary>
    public Move WritePastSnapshot() => new Move.Call(WritePastSnapshotMoves());

    /// <summary>Applies a fault, which must be confirmed.</summary>
    public Move Apply(Fault fault) => new Move.Call(ApplyMoves(fault));

    /// <summary>Starts the nodes that a fault has stopped, and waits until they are ready.</summary>
    public Move Start(Fault stop, string when) => new Move.Call(StartMoves(stop, when));

    public Move Restart(Fault stop, string when = "with its own data") => new Move.Call([Apply(stop), Start(stop, when)]);

    /// <summary>Shuts nodes down and starts them again. Writes and reads are open at one of them when it gets the signal.</summary>
    public Move RestartGracefully(ImmutableArray<string> nodes) => new Move.Call(RestartGracefullyMoves(nodes));

    /// <summary>Pauses the load, and wipes a node once the logs of the others are equal.</summary>
    /// <remarks>The wiped node could otherwise elect one that lacks a committed entry, which no Raft survives.</remarks>
    public Move Wipe(Fault.Wipe wipe) => new Move.Call(WipeMoves(wipe));

    /// <summary>Starts a wiped node while all others are paused. It fails if the node then acknowledges a write.</summary>
    public Move StartAlone(Fault.Wipe wipe, string when) => new Move.Call(StartAloneMoves(wipe, when));

    /// <summary>Waits for a write, but only reports whether there was one.</summary>
    public Move TryWrites(Action<bool> report) => new Move.Call(TryWritesMoves(report));

    public Move AwaitLeader() => new Move.Call(AwaitLeaderMoves());

    public Move AwaitWrites(string when) => new Move.Call(AwaitWritesMoves(OperationVerdict.NoWrites, $"no write succeeded {when}"));

    /// <summary>Waits until a node has applied an index. If the system reports none, it only gives the node some time.</summary>
    public Move AwaitApplied(string node, long? index, string when) => new Move.Call(AwaitAppliedMoves(node, index, when));

    /// <summary>Waits until the cluster accepts writes, and a node has applied them as far as its status shows.</summary>
    public Move AwaitRejoin(string node, string when) => new Move.Call(AwaitRejoinMoves(node, when, needsProof: false));

    /// <summary>Like <see cref="AwaitRejoin"/>, but a node that reports no applied index must help to commit a write.</summary>
    public Move AwaitCatchUp(string node, string when) => new Move.Call(AwaitRejoinMoves(node, when, needsProof: true));

    /// <summary>
    /// Makes a node fall behind, and then pauses others until every quorum needs it and a peer. A write shows that it caught up.
    /// </summary>
    public Move RequireInQuorum(string node, string peer, string when) => new Move.Call(RequireInQuorumMoves(node, peer, when));

    /// <summary>Tries to make a node the leader, and reads its state before a restart or a snapshot can repair it.</summary>
    public Move ReadAsLeader(string node) => new Move.Call([scene.Inspect(node), scene.HealAll()]);

    private NodeProgress? ProgressOf(string node) => scene.View.Observations.Progress.GetValueOrDefault(node);

    private bool HasRefused(string node) => node == MayExit && IsDown(node);

    private void GiveUp(string why) => Result ??= new(OperationVerdict.Name, Validity.Unknown, why);

    /// <summary>Fails the test. If the cluster was already unhealthy before the operation, the result is unknown instead.</summary>
    /// <param name="node">The only node that has failed, or null. If it was wiped or moved, the failure is a refusal to run.</param>
    private void Fail(Symptom symptom, string summary, string? node = null)
    {
        if (!_hasBegun)
            GiveUp(summary);
        var failure = symptom.ToVerdict(summary);
        var isRefusal = node is not null && (node == MayExit || node == Moved);
        Result ??= isRefusal ? failure with { Facts = [.. failure.Facts, OperationVerdict.Refusal] } : failure;
    }

    /// <summary>Waits for a condition. A crash ends the script, and the check of the processes then reports it.</summary>
    private IEnumerable<Move> Await(Func<bool> condition, Action<string> timedOut)
    {
        var (sinceNs, wait) = (scene.NowNs, new StallWait());
        yield return new Move.Call(scene.Outlast(wait, HasEnded, () => new Move.Wait(HasEnded, LimitNs)));
        if (CrashedNode is { } moved && moved == Moved)
            Fail(OperationVerdict.NotRunning, $"{moved} exited at a new address", moved);
        else if (CrashedNode is { } node)
            GiveUp($"{node} exited before the script had ended");
        else if (!condition())
            timedOut($"{(scene.NowNs - sinceNs) / SecondNs} s");
        if (wait.IsInDoubt && CrashedNode is null)
            Result = wait.Excuse(Result ?? new(OperationVerdict.Name, Validity.Valid, ""));

        bool HasEnded() => condition() || CrashedNode is not null;
    }

    private IEnumerable<Move> AwaitLeaderMoves()
    {
        if (!scene.ReportsLeader)
            GiveUp("it is not known which nodes are followers: add 'leader' to the target file");
        yield return new Move.Call(Await(() => scene.LeaderAmong(scene.Up) is not null, time => GiveUp($"there was no leader for {time}")));
    }

    private IEnumerable<Move> ApplyMoves(Fault fault)
    {
        yield return fault;
        if (scene.View.LastReceipt is not { Confirmed: false } receipt)
            yield break;
        if (fault is Fault.RollingRestart && scene.View.HasSlowStart)
            Fail(OperationVerdict.NotReady, $"the {fault.F} of {fault.Description} failed: {receipt.Evidence}");
        GiveUp($"{fault.F} ({fault.Description}) was not confirmed: {receipt.Evidence}");
    }

    private IEnumerable<Move> StartMoves(Fault stop, string when)
    {
        var node = stop.Holds is [var only] ? only : null;

        // A start may fail once because its port is still in use. The second attempt also doubles the wait for a slow node.
        for (var attempt = 1; attempt <= StartAttempts; attempt++)
        {
            var before = scene.View.LastReceipt;
            yield return stop.Heal!;
            yield return new Move.Wait(() => scene.View.LastReceipt != before, long.MaxValue);
            if (scene.View.LastReceipt!.Confirmed || stop.Holds.Any(HasRefused))
                yield break;
            if (attempt > 1 && scene.View.HasSlowStart && !stop.Holds.Any(IsDown))
                Fail(OperationVerdict.NotReady, $"a node did not become ready {when}: {scene.View.LastReceipt.Evidence}", node);
            yield return new Move.Wait(() => false, SecondNs);
        }

        var failure = $"a node did not start {when}: {scene.View.LastReceipt!.Evidence}";
        if (node is not null && node == Moved)
            Fail(OperationVerdict.NotRunning, failure, node);
        GiveUp(failure);
    }

    private IEnumerable<Move> RestartGracefullyMoves(ImmutableArray<string> nodes)
    {
        var busy = nodes is [var only] ? only : scene.Leader();
        var shutdown = new Fault.Shutdown(nodes) { Stalled = scene.Traits.CanPause ? Nodes.Remove(busy) : [] };
        SendDirectly(new([busy], 50) { IsDirect = true, IsSustained = true, HasReads = true, IntervalNs = SecondNs / 50 });
        yield return Apply(shutdown);
        SendDirectly(null);
        yield return Start(shutdown, "with its own data");
    }

    private IEnumerable<Move> WipeMoves(Fault.Wipe wipe)
    {
        yield return PauseLoad();
        var index = Nodes.Max(AppliedBy);
        var others = Replicas.Where(node => node != wipe.Node && !IsDown(node));
        yield return new Move.Wait(() => !others.Any(node => AppliedBy(node) < index), SecondNs);
        MayExit = wipe.Node;
        yield return Apply(wipe);
    }

    private IEnumerable<Move> TryWritesMoves(Action<bool> report)
    {
        var sinceNs = scene.NowNs;
        ResumeLoad();
        yield return new Move.Wait(() => scene.Load.WasServed(scene.Up, sinceNs), LimitNs);
        report(scene.Load.WasServed(scene.Up, sinceNs));
    }

    private IEnumerable<Move> StartAloneMoves(Fault.Wipe wipe, string when)
    {
        var node = wipe.Node;
        yield return PauseLoad();
        var others = new Fault.Pause(Nodes.Remove(node));
        yield return Apply(others);
        var (before, sinceNs) = (scene.View.LastReceipt, scene.NowNs);
        yield return wipe.Heal;
        SendDirectly(new([node], 50) { IsDirect = true, IsSustained = true, IntervalNs = SecondNs / 4 });

        // Some nodes are not ready without a quorum, so the start need not succeed.
        yield return new Move.Wait(() => scene.View.LastReceipt != before, MarginNs);
        yield return new Move.Wait(() => scene.Load.WasServed([node], sinceNs) || IsDown(node), AloneNs);
        if (scene.Load.WasServed([node], sinceNs))
            Fail(OperationVerdict.OwnCluster, $"{node} founded a second cluster with its empty disk: it acknowledged a write on its own");
        SendDirectly(null);
        yield return others.Heal;
        ResumeLoad();
        if (scene.View.InForce.Contains(wipe))
            yield return Start(wipe, when);
    }

    /// <summary>Begins a burst, and keeps the workload away from its clients. Null ends it.</summary>
    private void SendDirectly(Burst? burst) => (scene.Load.Reserved, scene.Load.Burst) = (burst?.Nodes ?? [], burst);

    private IEnumerable<Move> AwaitWritesMoves(Symptom symptom, string failure, string? needed = null)
    {
        // A wiped node may have created a cluster of its own, so its clients prove nothing unless it is the only leader.
        var (sinceNs, lateNs) = (scene.NowNs, scene.NowNs + (LimitNs / 2));
        var others = scene.Up.RemoveAll(node => node == MayExit);
        yield return new Move.Call(Await(IsDone, time =>
        {
            if (scene.Load.WhyRefused(others, lateNs) is { } error)
                Fail(symptom, $"{failure}; after {time}, the last error was: {LivenessVerdict.Shortened(error)}", needed);
            GiveUp($"{failure}, but too few writes were sent: increase --rate");
        }));

        bool IsDone() => (needed is not null && HasRefused(needed)) || scene.Load.WasServed(others, sinceNs)
            || (needed is null && scene.View.Primaries is [_] && scene.Load.WasServed(scene.View.Primaries, sinceNs));
    }

    private IEnumerable<Move> AwaitAppliedMoves(string node, long? index, string when)
    {
        var sinceNs = scene.NowNs;
        if (!ReportsApplied || index is null || !Replicas.Contains(node))
        {
            // A wiped node may have to rejoin, which needs the others to be up. They may serve its clients meanwhile, so that proves
            // nothing.
            yield return new Move.Wait(() => node == MayExit ? IsDown(node) : scene.Load.WasClientServed(node, sinceNs), MarginNs);
            yield break;
        }

        yield return new Move.Call(Await(() => HasRefused(node) || (Applied() >= index && !HasOwnCluster()), time =>
        {
            if (NeedsOtherProof())
                return;
            if (HasOwnCluster())
                Fail(OperationVerdict.OwnCluster, $"{string.Join(" and ", scene.View.Primaries)} each claimed to lead, {time} {when}");
            var state = Applied() is { } applied ? $"it had applied {applied} of {index} entries" : "it had reported no applied index";
            Fail(OperationVerdict.NoCatchUp, $"{node} did not catch up within {time} {when}: {state}", node);
        }));
        if (NeedsOtherProof())
            yield return RequireInQuorum(node, LeaderLast().Last(peer => peer != node), when);

        // A new version may only have changed its status page.
        bool NeedsOtherProof() => Applied() is null && _hasBegun && node != MayExit;

        bool HasOwnCluster() => node == MayExit && scene.View.Primaries.Length > 1 && scene.View.Primaries.Contains(node);

        // An earlier status may have come from the node's previous process.
        long? Applied() => ProgressOf(node) is { } progress && progress.AskedNs > sinceNs ? progress.Applied : null;
    }

    private IEnumerable<Move> AwaitRejoinMoves(string node, string when, bool needsProof)
    {
        yield return AwaitWrites(when);
        yield return AwaitApplied(node, scene.Up.Remove(node).Max(AppliedBy), when);
        if (needsProof && !ReportsApplied && !HasRefused(node))
            yield return RequireInQuorum(node, LeaderLast().Last(peer => peer != node), when);
    }

    private IEnumerable<Move> RequireInQuorumMoves(string node, string peer, string when)
    {
        if (scene.Traits.Voters < Nodes.Length)
            GiveUp($"it is not known whether {node} is a voter: use --node-count {scene.Traits.Voters}");
        var (lag, others) = (new Fault.Pause([node]), new Fault.Pause(scene.Others(scene.Spare, node, peer)));
        yield return Apply(lag);
        yield return AwaitWrites($"{when}, while {node} was paused");
        yield return Write();
        yield return Apply(others);
        yield return Apply(lag.Heal);
        var failure = $"{peer} did not bring {node} up to date {when}: no write succeeded without {string.Join(" and ", others.Nodes)}";
        yield return new Move.Call(AwaitWritesMoves(OperationVerdict.NoCatchUp, failure, needed: node));
        yield return Apply(others.Heal);
    }

    private IEnumerable<Move> WritePastSnapshotMoves()
    {
        var before = scene.Up.Intersect(Replicas).ToDictionary(node => node, node => AppliedBy(node) ?? ProgressOf(node)?.Snapshot ?? 0);
        yield return WriteAndSnapshot();
        var burst = new Burst(scene.Up, (int)(1.2 * scene.Plan.SnapshotThreshold)) { IsSustained = true };
        scene.Load.Burst = burst;
        yield return new Move.Wait(() => HasSnapshots() || burst.Left == 0, MaxWritingNs);
        scene.Load.Burst = null;
        HasMissedSnapshot |= !HasSnapshots();

        // Only the status proves a snapshot, because the command may compact something else. In etcd it compacts revisions.
        bool HasSnapshots() => before.All(node => ProgressOf(node.Key)?.Snapshot > node.Value);
    }
}
