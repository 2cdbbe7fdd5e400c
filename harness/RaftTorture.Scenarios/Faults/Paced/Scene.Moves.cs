namespace RaftTorture.Scenarios.Faults.Paced;

/// <content>The actions that make up situations. Each uses the faults that the run has, and waits for its effect.</content>
internal sealed partial class Scene
{
    /// <summary>Waits for a multiple of the duration of an election.</summary>
    public Move Rest(double elections) => new Move.Wait(() => false, Elections(elections));

    /// <summary>Separates nodes from all others, in place of any other partition.</summary>
    public Fault CutOff(params ImmutableArray<string> nodes) =>
        new Fault.Partition(nodes.Length == 1 ? "one" : "minority", PartitionShapes.Between(nodes, plan.Nodes.RemoveRange(nodes)));

    /// <summary>Cuts all links but those between candidates and voters, so that only a candidate can be elected.</summary>
    public Fault Connect(ImmutableArray<string> candidates, ImmutableArray<string> voters)
    {
        var open = PartitionShapes.Between(candidates, voters);
        return new Fault.Partition($"only {string.Join(" and ", candidates)} can win", [.. Links(link => !open.Contains(link))]);
    }

    /// <summary>
    /// Crashes nodes, usually by a power cut if the run has them. A run with neither kills nor power cuts pauses them instead.
    /// </summary>
    public Fault Crash(params ImmutableArray<string> nodes) =>
        Has(FaultKind.Power) && !(Has(FaultKind.Kill) && OneIn(4)) && Draw(FaultKind.Power, "all") is Fault.CutPower cut
            ? cut with { Nodes = nodes }
            : Has(FaultKind.Kill) ? new Fault.Kill(nodes) : new Fault.Pause(nodes);

    /// <summary>Makes nodes unavailable by any fault. It prefers a partition, because a restart takes longer than an election.</summary>
    public Fault Remove(params ImmutableArray<string> nodes) =>
        Has(FaultKind.Partition) && (!CanStop || OneIn(2)) ? CutOff(nodes) : Stop(nodes);

    /// <summary>Pauses or crashes nodes.</summary>
    public Fault Stop(params ImmutableArray<string> nodes) =>
        Has(FaultKind.Pause) && (!CanCrash || OneIn(2)) ? new Fault.Pause(nodes) : Crash(nodes);

    public bool CanCrash => Has(FaultKind.Kill) || Has(FaultKind.Power);

    public bool CanStop => CanCrash || Has(FaultKind.Pause);

    /// <summary>Delays packets by a fraction of the duration of an election.</summary>
    /// <param name="isDelayed">Selects the links; null for all.</param>
    public Fault Delay(double elections, Func<Link, bool>? isDelayed = null) => new Fault.Packet(
        [.. Links(link => isDelayed?.Invoke(link) ?? true)], (int)(Math.Min(Elections(elections), 2 * SecondNs) / MillisecondNs), 0);

    /// <summary>Makes writes to the nodes' disks fail, in the first of these ways that the plan allows; null if it allows none.</summary>
    public Fault? FailWrites(ImmutableArray<string> nodes, params DiskTrouble[] troubles) => troubles
        .Where(trouble => Has(FaultKind.Disk) && (plan.DiskFaults.IsEmpty || plan.DiskFaults.Contains($"{trouble}".ToLowerInvariant())))
        .Select(trouble => new Fault.BreakDisk(nodes, trouble))
        .FirstOrDefault();

    /// <summary>Sends a burst, and waits until all of it is sent, but no longer than the limit.</summary>
    public Move Send(Burst burst, long limitNs) => new Move.Call(SendMoves(burst, limitNs));

    /// <summary>
    /// Waits until a client of a node has succeeded again and the node has nearly caught up, but at most for a few elections.
    /// </summary>
    public Move AwaitCatchUp(string node)
    {
        const int maxLag = 50;
        var sinceNs = NowNs;
        return new Move.Wait(
            () => load.WasClientServed(node, sinceNs)
                && View.Observations.Lags.All(lag => lag.Node != node || (lag.AtNs > sinceNs && lag.Entries <= maxLag)),
            SecondNs + Elections(3));
    }

    /// <summary>Heals a fault. Waits for nodes that start, unless they are cut off: some systems are not ready without a quorum.</summary>
    public Move Undo(Fault fault) => new Move.Call(UndoMoves(fault));

    /// <summary>Heals all faults except the <see cref="Absence"/>, and resumes the load.</summary>
    public Move HealAll() => new Move.Call(HealAllMoves());

    /// <summary>Waits until one of the nodes is the leader or, if the system does not report its leader, accepts a write.</summary>
    /// <param name="elections">The limit; null for the plan's liveness limit.</param>
    public Move AwaitLeader(ImmutableArray<string> among, double? elections = null) =>
        new Move.Call(AwaitLeaderMoves(among, elections is { } count ? Math.Min(Elections(count), 2 * LimitNs) : LimitNs));

    /// <summary>Waits until there were more elections than the given number.</summary>
    public Move AwaitElection(long elections, long limitNs) => new Move.Call(Poll(() => View.Observations.Elections > elections, limitNs));

    /// <summary>
    /// Waits for a new leader and a successful write after a fault has removed the leader, and measures how long that took.
    /// </summary>
    /// <param name="away">The leader, and the nodes that went with it.</param>
    public Move AwaitSuccessor(params ImmutableArray<string> away) => new Move.Call(AwaitSuccessorMoves(away));

    /// <summary>
    /// Makes a node the only one that reaches a quorum, and waits until it is the leader. The old leader is cut off, and the others reach
    /// only this node. Correct nodes do not elect it if it lacks committed entries.
    /// </summary>
    public Move Favor(string node, double elections) => new Move.Call(FavorMoves(node, elections));

    /// <summary>
    /// Makes a node the leader, if the faults of the run allow that. The load is paused meanwhile, so that the node does not fall behind.
    /// </summary>
    public Move Elect(string node) => new Move.Call(ElectMoves(node));

    /// <summary>Asks the leader to transfer its leadership to a node, and waits for that.</summary>
    public Move TransferTo(string node) => new Move.Call([new Fault.Transfer(node), AwaitLeader([node], 1)]);

    /// <summary>Runs a read-back until it is complete, or for the given time after its first response.</summary>
    public Move Read(Audit audit, long budgetNs) => new Move.Call(ReadMoves(audit, budgetNs));

    /// <summary>
    /// Ends a situation. It heals all faults, makes the possibly damaged node the leader, and reads what was written meanwhile. If that
    /// were done later, a snapshot from another node might have repaired the damage unnoticed.
    /// </summary>
    /// <param name="node">Null to read from whichever node is the leader.</param>
    public Move Inspect(string? node = null) => new Move.Call(InspectMoves(node));

    private IEnumerable<Link> Links(Func<Link, bool> isChosen) =>
        plan.Nodes.SelectMany(from => plan.Nodes.Where(to => to != from).Select(to => new Link(from, to))).Where(isChosen);

    private IEnumerable<Move> UndoMoves(Fault fault)
    {
        yield return fault.Heal!;
        if (fault.Kind is FaultKind.Kill or FaultKind.Power && !View.InForce.Any(other => other.Kind == FaultKind.Partition))
            yield return new Move.Wait(() => !View.InForce.Contains(fault), LimitNs);
    }

    private IEnumerable<Move> SendMoves(Burst burst, long limitNs)
    {
        load.Burst = burst;
        yield return new Move.Wait(() => burst.Left == 0 || plan.Workload != PlanDefaults.Mixed, limitNs);
        load.Burst = null;
    }

    private IEnumerable<Move> HealAllMoves()
    {
        (load.Burst, load.IsPaused) = (null, IsLoadOver);
        (load.Probed, load.Reserved) = ([], []);
        foreach (var fault in View.InForce.Where(fault => fault != Absence).OrderBy(fault => fault.Kind))
        {
            if (View.InForce.Contains(fault)) // One heal ends all partitions.
                yield return Undo(fault);
        }
    }

    private IEnumerable<Move> AwaitLeaderMoves(ImmutableArray<string> among, long limitNs)
    {
        var sinceNs = NowNs;
        yield return new Move.Call(Poll(() => ReportsLeader ? LeaderAmong(among) is not null : load.WasServed(among, sinceNs), limitNs));
    }

    /// <summary>Waits for a condition, and meanwhile asks the nodes more often who leads.</summary>
    private IEnumerable<Move> Poll(Func<bool> until, long limitNs)
    {
        Volatile.Write(ref _pollNs, Math.Clamp(Elections(0.05), 10 * MillisecondNs, DefaultPollNs));
        yield return new Move.Wait(until, limitNs);
        Volatile.Write(ref _pollNs, DefaultPollNs);
    }

    private IEnumerable<Move> AwaitSuccessorMoves(ImmutableArray<string> away)
    {
        var (sinceNs, others) = (_faultNs, Up.RemoveRange(away));
        if (ReportsLeader)
            yield return AwaitLeader(others, 4);
        yield return AwaitService();
        if (!load.WasServed(others, sinceNs))
            yield break;
        _failoverNs = Math.Max(_failoverNs, NowNs - sinceNs);
        if (!ReportsLeader || _electionsNs.Count == 0)
            RecordElection(NowNs - sinceNs);
    }

    private IEnumerable<Move> FavorMoves(string node, double elections)
    {
        var leader = LeaderAmong(Up.Remove(node));
        var voters = plan.Nodes.RemoveAll(voter => voter == node || voter == leader);
        yield return Connect([node], voters);

        // A single voter reaches a quorum too. It wins as often as the node, unless it is behind.
        yield return AwaitLeader(Quorum == 2 ? voters.RemoveRange(View.Primaries).Add(node) : [node], elections);
    }

    private IEnumerable<Move> ElectMoves(string node)
    {
        if (Has(FaultKind.Transfer) && LeaderAmong([node]) is null)
            yield return TransferTo(node);
        if (LeaderAmong([node]) is not null || LeaderAmong(Up) is not { } leader || Spare < 1)
            yield break;
        load.IsPaused = true;
        yield return Rest(0.3);
        if (Has(FaultKind.Partition))
        {
            yield return Favor(node, IsLoadOver ? 12 : 4);
        }
        else if (CanStop)
        {
            yield return Stop(leader);
            yield return AwaitLeader(Up);
        }

        load.IsPaused = IsLoadOver;
    }

    private IEnumerable<Move> ReadMoves(Audit audit, long budgetNs)
    {
        load.Audit = audit;
        yield return new Move.Wait(() => audit.Read > 0 || audit.IsComplete, SecondNs + Elections(3));
        yield return new Move.Wait(() => audit.Read == 0 || audit.IsComplete, budgetNs);
        load.Audit = null;
    }

    private IEnumerable<Move> InspectMoves(string? node)
    {
        yield return HealAll();
        yield return AwaitService();
        if (node is not null && ReportsLeader && Up.Contains(node))
            yield return Elect(node);
        if (LeaderAmong(Up) is not null || !ReportsLeader)
            yield return Read(new Audit(null, _situationNs - Elections(0.5), []), Elections(1));
    }
}
