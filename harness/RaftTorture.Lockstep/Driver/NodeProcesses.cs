namespace RaftTorture.Lockstep;

/// <summary>Kills, restarts and wipes nodes, and cuts their power.</summary>
internal sealed class NodeProcesses(Conductor c)
{
    private bool _wasLastStopPowerCut;

    /// <summary>Whether a restart loses unsynced data.</summary>
    public bool CutsPower => c.Abilities.WhyNoPowerCut is null && !c.Profile.FailsAfterPowerCut && WorstCrash >= CrashLimit.PowerCut;

    /// <summary>Whether a power cut has hit data that the nodes wrote.</summary>
    public bool HasHitData { get; private set; }

    /// <summary>Why no power cut has done so, although a test asked for one; otherwise null.</summary>
    public string? WhyPowerCutsMissed { get; private set; }

    public CrashLimit WorstCrash { get; set; } = CrashLimit.Any;

    /// <summary>The kinds of crashes and disk errors since the scenario began.</summary>
    public TriggerClass Crashes { get; set; }

    public bool HasExited(Member node) => c.Cluster.Nodes.HasEnded(node.Name);

    /// <summary>Restarts a node. The messages that it has sent stay in flight.</summary>
    /// <param name="tail">
    /// What the power cut leaves of unsynced data; null for a kill. A kill is also used if power cuts are not possible.
    /// </param>
    /// <param name="activeNodes">The nodes that run while it starts, because a new member may need its peers for that.</param>
    /// <exception cref="RestartFailedException">It does not start again.</exception>
    public NodeStop Restart(Member node, PowerTail? tail = PowerTail.Lost, params Member[] activeNodes)
    {
        var (stop, how) = End(node, tail);
        var failure = stop.Failure ?? c.Cluster.Start(node.Name, () => TickWhileStarting(node, activeNodes), watch: null);
        c.AddToTimeline($"{node} {how} and {(failure is null ? "restarts" : "fails to restart")}.{stop.SentenceOfLosses}");
        RequireStarted(node, failure);
        return stop;
    }

    /// <summary>Sends a node its stop signal, and waits for its exit. The caller then restarts it, which kills it if necessary.</summary>
    /// <param name="activeNodes">The nodes that run if it does not exit by itself, because it may transfer its leadership first.</param>
    /// <returns>Whether it has received the signal.</returns>
    public bool ShutDown(Member node, Member[] activeNodes)
    {
        const double limitNs = 10e9;
        c.Checks.Publish(new ClusterEvent.NodeStopping(node));
        c.Awaited = $"{node} to shut down";
        c.Cluster.AllowCleanExit(node.Name);
        node.IsStopping = true;
        var signal = c.Clients.Operate(node, Commands.Shutdown, node);
        if (!c.Disks.IsStalled(node))
            c.Step(() => c.Cluster.Nodes.HoldDisk(node.Name, DiskHold.None));
        if (!c.Drive(node, [], () => HasExited(node), elections: 0.3))
            c.Elapse([.. activeNodes.Union([node])], limitNs / c.Profile.ElectionNs, () => HasExited(node));
        c.AddToTimeline($"{node} gets its stop signal, and {(HasExited(node) ? "exits" : "still runs after 10 s")}.");
        return signal.IsOk;
    }

    /// <summary>Stops a node, for a caller that will <see cref="Start"/> it and watch its disk calls.</summary>
    public NodeStop Stop(Member node, PowerTail? tail)
    {
        var (stop, how) = End(node, tail);
        c.AddToTimeline($"{node} {how}.{stop.SentenceOfLosses}");
        return stop.Failure is null ? stop : throw new RestartFailedException(stop.Failure);
    }

    /// <summary>Starts a node that is down. The watch may end the wait before it is ready.</summary>
    public void Start(Member node, StartWatch watch)
    {
        var failure = c.Cluster.Start(node.Name, () => TickWhileStarting(node, []), watch);
        if (failure is not null)
            c.AddToTimeline($"{node} fails to restart.");
        RequireStarted(node, failure);
    }

    /// <summary>Stops a node that was removed from the cluster, and empties its disk. All its traffic is lost.</summary>
    public void Wipe(Member node)
    {
        c.Record(new(MoveKind.Restart, node.Name) { Text = "loses its disk" });
        c.Cluster.Wipe(node.Name);
        c.Links.Forget(node);
        (node.LastStatus, node.IsClaimDoubtful) = (new RoleReport(Leads: false, Term: 0, Applied: 0), false);
        (node.IsWiped, node.IsIsolated) = (true, false);
        c.Supervisor.Forget(node);
        c.Disks.EndStall(node);
        c.Step(() => c.Cluster.Nodes.Tick(node.Name, 0));
        c.Network.Lose([.. c.Network.Held.Where(burst => burst.From == node.Name || burst.To == node.Name)]);
        c.AddToTimeline($"{node} is shut down, and its disk is wiped.");
    }

    /// <summary>Starts a wiped node as a new member.</summary>
    /// <returns>Null, or why it did not start.</returns>
    public string? Join(Member node)
    {
        c.Awaited = $"{node} to start as a new member";
        c.Record(new(MoveKind.Restart, node.Name) { Text = "starts empty" });
        if (c.Cluster.Join(node.Name, () => TickWhileStarting(node, c.All)) is { } failure)
            return $"{node} did not start as a new member: {failure}";
        (node.IsWiped, node.IsLeaving, node.HasJoined) = (false, false, true);
        Started(node);
        c.AddToTimeline($"{node} starts as a new member.");
        return null;
    }

    /// <summary>Looks again whether the power cuts have hit all data. Only a restarted node shows which files it reads.</summary>
    public void RecheckPowerCuts()
    {
        if (HasHitData)
            CheckWrittenFiles();
    }

    private (NodeStop Stop, string How) End(Member node, PowerTail? tail)
    {
        c.Checks.Publish(new ClusterEvent.NodeStopping(node));
        c.Supervisor.Forget(node);
        _wasLastStopPowerCut = CutsPower && tail is not null;
        if (tail is not null && WorstCrash >= CrashLimit.PowerCut)
            NotePowerCut();
        Crashes |= _wasLastStopPowerCut ? TriggerClass.PowerCut : TriggerClass.Restart;
        tail = WorstCrash < CrashLimit.Any && tail != PowerTail.Metadata ? PowerTail.Lost : tail;
        var how = _wasLastStopPowerCut ? "loses power" : c.Cluster.Nodes.HasEnded(node.Name) ? "is down" : "is killed";
        c.Awaited = $"{node} to restart";
        c.Record(new(MoveKind.Restart, node.Name) { Text = how });
        (node.LastStatus, node.HasDiskFailed, node.IsStopping) = (node.LastStatus with { Leads = false }, false, false);
        c.Disks.EndStall(node);
        foreach (var leader in c.All.Where(each => each.LastStatus.Leads))
            leader.LoseContact(node.Name); // It may wait for a while before it connects again.
        return (c.Cluster.Stop(node.Name, _wasLastStopPowerCut ? tail : null), how);
    }

    private void NotePowerCut()
    {
        if (!CutsPower)
            WhyPowerCutsMissed = WorldCatalog.WithoutAdviceToOmit(c.Abilities.WhyNoPowerCut ?? "nodes do not restart after one");
        else if (!HasHitData && !c.IsBootstrapping)
            CheckWrittenFiles();
    }

    private void CheckWrittenFiles()
    {
        if (c.Cluster.FindWrittenFiles() is not [_, ..] files)
            return;
        WhyPowerCutsMissed = PowerCutVerdict.WhyMissed(files);
        HasHitData = WhyPowerCutsMissed is null;
    }

    private void RequireStarted(Member node, string? failure)
    {
        if (failure is not null)
        {
            var (isAfterPowerCut, hanging) = (_wasLastStopPowerCut, Hangs(node, failure) ? node : null);
            throw new RestartFailedException(failure) { IsAfterPowerCut = isAfterPowerCut, Hanging = hanging };
        }

        Started(node);
    }

    private void TickWhileStarting(Member node, Member[] activeNodes)
    {
        c.PassTime(node, c.Profile.TickNs, MoveKind.Tick);
        c.Cluster.Nodes.Tick(node.Name, c.Profile.TickNs);
        foreach (var peer in activeNodes.Where(peer => peer != node))
            c.Tick(peer);
        c.Deliver(activeNodes);
    }

    /// <summary>Whether a starting node stays unready even with the whole cluster running. It may only have needed its peers.</summary>
    private bool Hangs(Member node, string failure)
    {
        if (node.IsLeaving || !c.Cluster.IsStarting(node.Name))
            return false;
        (c.Watcher, c.WhyInconclusive) = (null, failure);
        foreach (var each in c.Others())
            c.Step(() => c.Cluster.Nodes.HoldDisk(each.Name, DiskHold.None));
        c.HealAll();
        var isReady = c.Cluster.AwaitStart(node.Name, () => TickWhileStarting(node, c.All));
        c.AddToTimeline($"All traffic is delivered, and time passes for all nodes. {node} {(isReady ? "becomes" : "is still not")} ready.");
        c.WhyInconclusive = isReady ? null : failure;
        return !isReady && c.Cluster.IsStarting(node.Name);
    }

    private void Started(Member node)
    {
        if (node.IsLeaving)
            c.Cluster.AllowCleanExit(node.Name); // An election may restart a voter whose removal is pending.
        c.Checks.Publish(new ClusterEvent.NodeStarted(node));
        c.Step(() => c.Cluster.Nodes.Tick(node.Name, 0));
        c.Status.Refresh(node);
        foreach (var each in c.All)
            each.ReconnectTicks = PeerNetwork.ReconnectTicks;
    }
}

/// <summary>The most severe crash that a test may inject. Shrinking lowers it, to show whether a failure needs a worse one.</summary>
internal enum CrashLimit
{
    /// <summary>Activities and disk faults leave out their own restarts. Any other restart is a kill.</summary>
    None,
    Kill,

    /// <summary>Power cuts tear no write, and no disk fails.</summary>
    PowerCut,
    Any,
}
