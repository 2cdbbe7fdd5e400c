using RaftTorture.Simulation.Nodes;

namespace RaftTorture.Simulation.Faults;

/// <summary>Applies faults to a cluster and ends them.</summary>
/// <param name="maxDisksLost">The number of disks that the cluster may lose. Faults that would exceed it are skipped.</param>
internal sealed class FaultPlayer(SimulatedCluster cluster, int maxDisksLost = 1)
{
    private readonly SortedDictionary<long, Action> _ends = [];
    private long _begun;

    public void Begin(Fault fault)
    {
        cluster.Hash.Add(++_begun);
        var applied = Apply(fault);
        cluster.Trace?.Began(_begun, fault);
        if (applied is not { } end)
            return;
        var number = _begun;
        _ends.Add(number, end);
        cluster.Timeline.AfterMs(fault.ForMs, () => End(number));
    }

    /// <summary>Ends all active faults.</summary>
    public void HealAll()
    {
        foreach (var number in _ends.Keys.ToArray())
            End(number);
        cluster.Setup.Points?.Forget();
        foreach (var node in cluster.Nodes)
        {
            node.CutPendingPower();
            node.Start();
        }
    }

    private void End(long number)
    {
        if (!_ends.Remove(number, out var end))
            return;
        end();
        cluster.Trace?.Ended(number);
        cluster.ConnectAll();
    }

    /// <returns>The action that ends the fault, or null if there is none.</returns>
    private Action? Apply(Fault fault) => fault switch
    {
        Fault.Kill kill => Down(At(kill.Aim), node => node.Kill()),
        Fault.PowerCut cut => Do(() => Up(cut.Aim)?.FailPowerAfter(cut.Operations, cut.ForMs)),
        Fault.Blackout => Blackout(),
        Fault.Pause pause => Pause(At(pause.Aim)),
        Fault.Wipe wipe => LoseDisk(At(wipe.Aim), node => node.Wipe()),
        Fault.Partition partition => Cut([.. cluster.Border(partition.Side)]),
        Fault.Isolate isolate => Cut([.. cluster.Border([At(isolate.Aim).Id])]),
        Fault.Mute mute => Cut([.. OthersThan(At(mute.Aim).Id).Select(other => (At(mute.Aim).Id, other))]),
        Fault.Deaf deaf => Cut([.. OthersThan(At(deaf.Aim).Id).Select(other => (other, At(deaf.Aim).Id))]),
        Fault.Lag lag => Do(() => Lag(At(lag.Aim).Id, lag.ForMs)),
        Fault.CutOneWay cut => Cut([(At(cut.From).Id, At(cut.To).Id)]),
        Fault.CutPairs cut => Cut([.. cut.Pairs.SelectMany(pair => new[] { pair, (pair.B, pair.A) })]),
        Fault.Filter filter => Filter(filter),
        Fault.Storm storm => Storm(storm),
        Fault.Clog clog => Do(() => cluster.Network.Clog(At(clog.From).Id, At(clog.To).Id, cluster.Timeline.NowUs + (clog.ForMs * 1000L))),
        Fault.Replay replay => Do(() => cluster.Network.Replay(replay.Count)),
        Fault.ReplayAtChanges replay => AtChanges(_ => cluster.Network.Replay(replay.Count)),
        Fault.Depose depose => Depose(At(FaultTarget.Leader), depose.AfterMs, _begun),
        Fault.PowerCutAtRepair cut => AtRepair(node => node.FailPowerAfter(cut.Operations, cut.OffMs), _begun),
        Fault.StrikePoint strike => Do(() => cluster.Setup.Points!.Await(strike)),
        Fault.SlowDisk slow => Slow(At(slow.Aim), slow.FlushUs),
        Fault.FlushError error => Do(() => Up(error.Aim)?.FailNextFlush(error.ForMs)),
        Fault.FullDisk full => Fill(At(full.Aim)),
        Fault.BitFlip flip => LoseDisk(At(flip.Aim), node => node.FlipBit()),
        Fault.LyingDisk lie => Lie(At(lie.Aim)),
        Fault.ClockRate rate => Rate(At(rate.Aim), rate.Permille),
        Fault.ClockJump jump => Do(() => At(jump.Aim).Clock.Jump(cluster.Timeline.NowUs, jump.AheadMs)),
        Fault.Transfer transfer => Do(() => cluster.Leader?.Ask(id => new ClientRequest.Transfer(id, transfer.Target), Ignore)),
        Fault.Snapshot snapshot => Do(() => Up(snapshot.Aim)?.Ask(id => new ClientRequest.Snapshot(id), Ignore)),
        Fault.ChangeMembers change => Do(() => Change(change.Changes)),
    };

    private SimulatedNode At(FaultTarget target) => target.Node is { } node ? cluster[node] : cluster.Leader ?? cluster.Nodes[0];

    private SimulatedNode? Up(FaultTarget target) => At(target) is { IsUp: true } node ? node : null;

    private static Action? Do(Action action)
    {
        action();
        return null;
    }

    private static void Ignore(ClientAnswer? answer)
    {
        // The answer to an operator's request does not matter here.
    }

    private static Action? Down(SimulatedNode node, Action<SimulatedNode> end)
    {
        if (!node.IsUp)
            return null;
        end(node);
        return node.Start;
    }

    private Action Blackout()
    {
        SimulatedNode[] running = [.. cluster.Nodes.Where(node => node.IsUp)];
        foreach (var node in running)
            node.CutPower();
        return () =>
        {
            foreach (var node in running)
                node.Start();
        };
    }

    private static Action? Pause(SimulatedNode node)
    {
        if (!node.IsUp || node.IsPaused)
            return null;
        node.Pause();
        return node.Resume;
    }

    /// <param name="node">The node that may lose its disk.</param>
    /// <param name="damage">Stops the process, and may destroy its disk.</param>
    private Action? LoseDisk(SimulatedNode node, Action<SimulatedNode> damage) =>
        node.MayLoseDisk(maxDisksLost) ? Down(node, damage) : null;

    private static Action Fill(SimulatedNode node)
    {
        node.FillDisk();
        return node.MakeRoom;
    }

    private static Action Lie(SimulatedNode node)
    {
        node.DiskLies = true;
        return () => node.DiskLies = false;
    }

    private IEnumerable<NodeId> OthersThan(NodeId node) => cluster.Nodes.Select(other => other.Id).Where(other => other != node);

    private void Lag(NodeId node, int forMs)
    {
        foreach (var other in OthersThan(node))
            cluster.Network.Clog(other, node, cluster.Timeline.NowUs + (forMs * 1000L));
    }

    private Action Cut((NodeId From, NodeId To)[] links)
    {
        foreach (var (from, to) in links)
            cluster.Network.Cut(from, to);
        return () =>
        {
            foreach (var (from, to) in links)
                cluster.Network.Mend(from, to);
        };
    }

    private Action AtChanges(Action<SimulatedNode> react)
    {
        cluster.Changed += react;
        return () => cluster.Changed -= react;
    }

    /// <param name="old">The leader.</param>
    /// <param name="afterMs">How long the fault lasts once another node leads.</param>
    private Action Depose(SimulatedNode old, int afterMs, long number)
    {
        var mend = Cut([.. cluster.Border([old.Id])]);
        var ignore = AtChanges(node =>
        {
            if (node != old && node.IsLeader)
                cluster.Timeline.AfterMs(afterMs, () => End(number));
        });
        return ignore + mend;
    }

    /// <param name="inject">Called once, with the next node that replaces entries of its log.</param>
    private Action AtRepair(Action<SimulatedNode> inject, long number)
    {
        cluster.Repairing += Inject;
        return () => cluster.Repairing -= Inject;

        void Inject(SimulatedNode node)
        {
            inject(node);
            End(number);
        }
    }

    private Action Filter(Fault.Filter filter)
    {
        cluster.Network.Filters.Add((filter.Kind, filter.DropPermille));
        return () => cluster.Network.Filters.Remove((filter.Kind, filter.DropPermille));
    }

    private Action Storm(Fault.Storm storm)
    {
        cluster.Network.Storms.Add(storm.Weather);
        return () => cluster.Network.Storms.Remove(storm.Weather);
    }

    private Action Slow(SimulatedNode node, int flushUs)
    {
        (node.MinFlushUs, node.MaxFlushUs) = (flushUs / 2, flushUs);
        return () => (node.MinFlushUs, node.MaxFlushUs) = (cluster.Setup.MinFlushUs, cluster.Setup.MaxFlushUs);
    }

    private Action Rate(SimulatedNode node, int permille)
    {
        node.Clock.Run(cluster.Timeline.NowUs, permille);
        return () => node.Clock.Run(cluster.Timeline.NowUs, node.Clock.NaturalPermille);
    }

    private void Change(IReadOnlyList<MembershipChange> changes)
    {
        foreach (var leader in cluster.Nodes.Where(node => node.IsLeader))
        {
            foreach (var change in changes)
                leader.Ask(id => new ClientRequest.ChangeMembers(id, change), Ignore);
        }
    }
}
