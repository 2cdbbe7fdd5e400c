using RaftTorture.Checking.Histories;
using RaftTorture.Kv;
using RaftTorture.Kv.Api;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Invariants;
using RaftTorture.Simulation.Nodes;

namespace RaftTorture.Simulation.Runs;

/// <summary>The liveness phase: what a cluster must achieve after the faults.</summary>
public sealed partial class SimulatedRun
{
    /// <summary>
    /// Ends all faults. A quorum must then serve a new write and a new read. After that, all members must converge, and all nodes must
    /// become idle.
    /// </summary>
    private Finding? Recover()
    {
        _faults.HealAll();
        _cluster.Network.Climate = Networks.NetworkConditions.Calm;
        _cluster.MaxInboxMessages = int.MaxValue;
        _workload.Alternates = true;
        SimulatedNode[] absent = _plan.HealsQuorumFirst ? [.. FoundersToSpare()] : [];
        foreach (var node in absent)
            node.Kill();
        if (_plan is { LeavesLeaderDeaf: true, HealsQuorumFirst: false } && !_cluster.Nodes.Any(node => node.WasWiped))
            _faults.Begin(new Fault.Deaf(FaultTarget.Leader, 2 * RecoveryMs));
        if (AwaitService() is { } stuck)
            return stuck;
        foreach (var node in absent)
            node.Start();
        _faults.HealAll();
        if (_plan.CatchesUpUnderLoad && !CatchesUpUnderLoad())
            return Stuck("a member does not catch up while clients write");

        foreach (var client in _clients)
            client.IsStopping = true;
        if (!WhileCatchingUp(HasConvergedIfAsked))
            return Stuck("the members do not reach the same state");
        var invariants = _cluster.InvariantMonitor.All;
        var members = MembersWaitedFor().Select(node => (NodeView.Of(node.Core, node.Life), node.Replica.StateHash)).ToArray();
        foreach (var invariant in invariants)
            invariant.OnSettled(members);
        AwaitRest([.. invariants.OfType<IdleInvariant>().Where(invariant => invariant is not DiskIsBounded)]);
        return invariants.OfType<DiskIsBounded>().SingleOrDefault() is { } bound ? AwaitCompaction(bound) : null;
    }

    /// <summary>
    /// Whether all members apply the entries that are committed now, while clients keep writing and new snapshots are taken.
    /// </summary>
    private bool CatchesUpUnderLoad()
    {
        var committed = HighestApplied();
        return WhileCatchingUp(() =>
            _cluster.Leader is not null && MembersWaitedFor().All(node => node.IsUp && node.Replica.AppliedIndex >= committed));
    }

    /// <summary>
    /// Waits for a condition. The timeout restarts whenever a node gets closer to the entries that are committed now, because with small
    /// limits a correct node may take arbitrarily long. Receiving the same part of a snapshot again does not count as progress.
    /// </summary>
    private bool WhileCatchingUp(Func<bool> condition)
    {
        var committed = HighestApplied();
        var furthest = new (long Applied, long SnapshotBytes)[_cluster.Nodes.Count];
        var isDone = false;
        while (Within(() => (isDone = condition()) || HasAdvanced()) && !isDone)
        {
        }

        return isDone;

        bool HasAdvanced()
        {
            var hasAdvanced = false;
            foreach (var (i, node) in _cluster.Nodes.Index().Where(each => each.Item.IsUp))
            {
                var now = (node.Replica.AppliedIndex.Value, node.SnapshotBytesReceived);
                if (furthest[i].Applied < committed.Value && now.CompareTo(furthest[i]) > 0)
                    (furthest[i], hasAdvanced) = (now, true);
            }

            return hasAdvanced;
        }
    }

    private LogIndex HighestApplied() =>
        _cluster.Nodes.Where(node => node.IsUp).Select(node => node.Replica.AppliedIndex).DefaultIfEmpty().Max();

    /// <summary>Gives all running nodes time to satisfy these invariants, and then checks them.</summary>
    private void AwaitRest(IdleInvariant[] invariants)
    {
        if (IsAtRest() || Within(IsAtRestIfAsked))
            return;

        foreach (var invariant in invariants)
        {
            foreach (var node in _cluster.Nodes.Where(node => node.IsUp))
                invariant.Check(Inspect(node));
        }

        bool IsAtRest() => _cluster.Nodes.Where(node => node.IsUp).Select(Inspect)
            .All(node => invariants.All(invariant => invariant.ProblemOf(node) is null));

        // A leader without an entry of its own term answers no read, and only a client can give it one.
        bool IsAtRestIfAsked()
        {
            if (_cluster.Leader is { Core: var core } leader
                && (core.Entries is [.., var last] ? last.Term : core.LogStart.Term) < core.Term)
                AskForEntry(leader);

            return IsAtRest();
        }
    }

    /// <summary>
    /// While a member's disk exceeds its bound, writes one entry after another, until a snapshot should have freed the space.
    /// </summary>
    /// <remarks>
    /// It also waits for the whole timeout before it fails, because a snapshot transfer to a node with a lost disk blocks new snapshots for
    /// a while.
    /// </remarks>
    private Finding? AwaitCompaction(DiskIsBounded bound)
    {
        var (untilIndex, untilMs) = (bound.CleanByIndex, _cluster.Timeline.NowMs + RecoveryMs);
        while (_cluster.Leader is { } leader && MembersWaitedFor().Select(Inspect).FirstOrDefault(IsBeyond) is { } beyond)
        {
            if (leader.Replica.LastIndex.Value >= untilIndex && _cluster.Timeline.NowMs >= untilMs)
                bound.Check(beyond);

            var before = leader.Replica.LastIndex;
            if (!Within(() => HasWritten(before)))
                return Stuck("the idle cluster does not apply a new command");
        }

        return null;

        bool IsBeyond(IdleNode node) => bound.ProblemOf(node) is not null;

        bool HasWritten(LogIndex before)
        {
            if (_cluster.Leader is not { } leader || leader.Replica.LastIndex > before)
                return HasConvergedIfAsked();

            AskForEntry(leader);
            return false;
        }
    }

    /// <summary>Sends a command that changes nothing.</summary>
    private static void AskForEntry(SimulatedNode leader) => leader.Ask(new KvCall.Write(new LogCommand.CloseSession(0)), static _ => { });

    /// <summary>
    /// Collects a node's unfinished work. Entries in flight to a node that has lost its disk are left out, because the leader ignores that
    /// node's replies.
    /// </summary>
    private IdleNode Inspect(SimulatedNode node)
    {
        var followers = node.Core.Followers.Where(follower => !_cluster[follower.Peer].WasWiped).SelectMany(follower => new[]
        {
            ($"entries in flight to {follower.Peer}", follower.Next.Value - 1 - follower.Match.Value),
            ($"snapshot transfers to {follower.Peer}", node.Core.SnapshotTo.Contains(follower.Peer) ? 1 : 0),
        });
        return new IdleNode(node.Id, [.. node.Unanswered], [.. node.Replica.Backlog, .. followers], node.Disk.Sizes());
    }

    private Finding? AwaitService()
    {
        var healedAt = _history.Events.Count;
        return Within(() => HasDone("write", healedAt) && HasDone("read", healedAt))
            ? null
            : Stuck("the cluster does not complete a new write and a new read");
    }

    /// <summary>Founders that a quorum does not need. Nodes with a lost disk come first.</summary>
    private IEnumerable<SimulatedNode> FoundersToSpare()
    {
        var founders = _cluster.Nodes.Take(_plan.Nodes).ToList();
        for (var left = (_plan.Nodes - 1) / 2; left > 0; left--)
        {
            var node = founders.Find(node => node.WasWiped) ?? _prng.Pick(founders);
            founders.Remove(node);
            yield return node;
        }
    }

    private bool Within(Func<bool> condition)
    {
        for (var untilMs = _cluster.Timeline.NowMs + RecoveryMs; _cluster.Timeline.NowMs < untilMs;)
        {
            RunOn(_cluster.Timeline.NowMs + CheckIntervalMs);
            if (condition())
                return true;
        }

        return false;
    }

    private Finding Stuck(string what)
    {
        var sentence = $"{what} within {RecoveryMs} ms: {StallReport.Describe(_cluster, MembersWaitedFor)}";
        return new Finding(Layer.Liveness, "Progress", $"{sentence}\n{_cluster.Steps}", _cluster.Timeline.NowMs);
    }

    private bool HasDone(string f, int since)
    {
        var begun = new SortedSet<int>();
        for (var i = since; i < _history.Events.Count; i++)
        {
            var e = _history.Events[i];
            if (e.F == f && e.Type == EventType.Invoke)
                begun.Add(e.Process.Number);
            else if (e.F == f && e.Type == EventType.Ok && begun.Contains(e.Process.Number))
                return true;
        }

        return false;
    }

    /// <summary>
    /// Entries of earlier terms are committed only through an entry of the current term (section 5.4.2). A leader that appends no entry on
    /// election waits for a client, and the clients have stopped. So the simulation sends it a request that changes no key.
    /// </summary>
    private bool HasConvergedIfAsked()
    {
        if (!_plan.NoOpOnElection && _cluster.Leader is { Core: { Entries: [.., var last] } core } leader
            && core.CommitIndex < last.Index && last.Term < core.Term)
            leader.Ask(new KvCall.Open(), static _ => { });
        return HasConverged();
    }

    /// <summary>
    /// Whether all clients are idle and all members have applied every entry. <see cref="Convergence"/> checks whether they agree.
    /// </summary>
    private bool HasConverged() =>
        _cluster.Leader is { } leader
        && _clients.All(client => client.IsIdle)
        && MembersWaitedFor().All(node => node.IsUp && node.Replica.AppliedIndex == leader.Replica.LastIndex);

    /// <summary>All members, except those that lost their disk. Others ignore them until they are removed and added again.</summary>
    private IEnumerable<SimulatedNode> MembersWaitedFor() =>
        _cluster.Leader!.Replica.Configuration.Members.Select(member => _cluster[member.Id]).Where(node => !node.WasWiped);
}
