using static RaftTorture.Lockstep.Fuzz.StepKind;
using static RaftTorture.Lockstep.Member;
using static RaftTorture.Lockstep.SystemProfile;
using static RaftTorture.Lockstep.TriggerClass;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>A fault that is injected just before a step of an activity. Every Raft implementation must survive it.</summary>
/// <param name="Steps">The kinds of steps at which it can happen.</param>
/// <param name="Trigger">What it adds to the trigger of a finding. Client requests add nothing, because every test has them.</param>
/// <param name="Class">Its coverage class, which it shares with the faults that have a similar effect.</param>
public sealed record FuzzFault(string Name, StepKind Steps, TriggerClass Trigger, string Class)
{
    internal const string CrashClass = "crash", PartialWriteClass = "partial-write", DiskErrorClass = "disk-error", StallClass = "stall",
        LossClass = "message-loss", LeaderClass = "leader-change", CompactionClass = "compaction", OperationClass = "concurrent-operation",
        LateClass = "late-message", ShutdownClass = "shutdown";

    /// <summary>All faults. <see cref="EpisodeRun"/> defines the node, the peer and the bystander that they hit.</summary>
    public static ImmutableArray<FuzzFault> All { get; } =
    [
        new("power-cut", Disk | Message | Event | End | Move, PowerCut, CrashClass) { Inject = run => Restart(run, run.Node) },
        new("lost", Message | Move, NetworkFault, LossClass) { Inject = Lose, NeedsBurst = true },
        new("cut-off", Message | Event | Move, NetworkFault, LossClass) { Inject = run => CutOff(run, run.Node), IsolatesNode = true },
        new("slow-disk", Disk, StalledFsync, StallClass) { Inject = SlowDisk },
        new("half-delivered", Message | Move, NetworkFault, LossClass)
        {
            Inject = DeliverHalf, NeedsBurst = true, BreaksLargeMessages = true,
        },
        new("delayed", Message | Move, NetworkFault, LossClass) { Inject = Delay, NeedsBurst = true },
        new("writes", Message | Move, None, OperationClass)
        {
            Inject = run => WriteWithout(run, run.Node, 2 * Chains.Count), NeedsLeader = true,
        },
        new("peer-power-cut", Message, PowerCut, LeaderClass) { Inject = run => Restart(run, run.Peer) },
        new("peer-cut-off", Message, LeaderChange, LeaderClass) { Inject = run => CutOff(run, run.Peer) },
        new("snapshot-power-cut", Message | End, PowerCut | Snapshot, CrashClass) { Inject = SnapshotAndRestart },
        new("all-power-cut", Disk | End | Move, PowerCut, CrashClass) { Inject = run => Restart(run, run.Reachable), HitsAll = true },
        new("give-up", Message, NetworkFault, LossClass) { Inject = GiveUp, ComesLast = true },

        // These start a second activity, and do not wait for it.
        new("snapshot", Disk | Message | Event | Move, Snapshot, OperationClass) { Inject = StartSnapshot },
        new("transfer", Disk | Message | Event | Move, LeadershipTransfer, OperationClass)
        {
            Inject = StartTransfer, NeedsLeader = true, RaisesTerm = true,
        },
        new("compaction", Message | Event | Move, SnapshotInstall, CompactionClass)
        {
            Inject = run => Compact(run, run.Node), NeedsLeader = true, NeedsSnapshots = true,
        },
        new("requests", Disk | Move, None, OperationClass) { Inject = StartWrites },
        new("timeouts", Message | Move, NetworkFault, LossClass) { Inject = run => TimeOut(run, run.Node), RaisesTerm = true },
        new("peer-timeouts", Message, NetworkFault, LeaderClass) { Inject = run => TimeOut(run, run.Peer) },
        new("remove", Message | Move, MembershipChange, OperationClass) { Inject = run => StartRemoval(run, run.Node), NeedsLeader = true },

        new("bystander-power-cut", Message, PowerCut, OperationClass) { Inject = run => Restart(run, run.Bystander), MinNodes = 4 },
        new("bystander-left-behind", Message, SnapshotInstall, CompactionClass)
        {
            Inject = LeaveBehind, NeedsLeader = true, MinNodes = 4, ComesLast = true,
        },
        new("bystander-remove", Message, MembershipChange, OperationClass)
        {
            Inject = run => StartRemoval(run, run.Bystander), NeedsLeader = true, MinNodes = 4,
        },
        new("bystander-join", Message, MembershipChange, OperationClass)
        {
            Prepare = TakeOutBystander, Inject = run => Seen(run.Members.TryContinue(run.Bystander)), NeedsLeader = true, MinNodes = 4,
        },

        // These occur only in random sequences. At a step they would duplicate one of the above.
        new("isolate", Move, NetworkFault, OperationClass) { Inject = LastingFaults.Isolate, Lasts = true, IsolatesNode = true },
        new("heal", Move, None, OperationClass) { Inject = LastingFaults.Heal },
        new("read", Move, None, OperationClass) { Inject = StartRead },
        new("rejoin", Move, MembershipChange, OperationClass) { Inject = run => Seen(run.Members.TryContinue()) },

        // The power cuts above keep the file system's journal. The next faults leave other states on disk, or make the disk fail.
        new("power-cut-lost", Disk | Message | End | Move, PowerCut, CrashClass)
        {
            Inject = run => Restart(run, PowerTail.Lost, run.Node), NeedsPowerCut = true,
        },
        new("all-power-cut-lost", Disk | End, PowerCut, CrashClass)
        {
            Inject = run => Restart(run, PowerTail.Lost, run.Reachable), NeedsPowerCut = true, HitsAll = true,
        },
        new("kill-power-cut", Disk, PowerCut, CrashClass) { Inject = run => Seen(DiskFaults.KillAndCutPower(run)), NeedsPowerCut = true },
        TearingPowerCut("torn-head", PowerTail.Head),
        TearingPowerCut("torn-rest", PowerTail.Rest),
        TearingPowerCut("torn-gap", PowerTail.Gap),
        FailingDisk("disk-error", DiskFault.IoError, call => call.CanFail),
        FailingDisk("disk-full", DiskFault.Full, call => call.IsData),
        FailingDisk("short-write", DiskFault.ShortWrites, call => call is { HasNewData: true, Kind: not DiskCallKind.AsyncFlush }),

        new("hold-in", Message | Move, NetworkFault, StallClass)
        {
            Inject = run => LastingFaults.Hold(run, run.Peer, run.Node), Lasts = true,
        },
        new("hold-out", Message | Move, NetworkFault, StallClass)
        {
            Inject = run => LastingFaults.Hold(run, run.Node, run.Peer), Lasts = true,
        },
        new("hold-both", Message | Move, NetworkFault, StallClass) { Inject = run => LastingFaults.HoldBoth(run, run.Peer), Lasts = true },
        new("hold-third", Move, NetworkFault, OperationClass)
        {
            Inject = run => LastingFaults.HoldBoth(run, run.Reachable.Except([run.Node, run.Peer]).FirstOrDefault()), Lasts = true,
            NeedsLeader = true,
        },
        new("silent", Message | Move, NetworkFault, StallClass)
        {
            Inject = LastingFaults.Silence, Lasts = true, BreaksLargeMessages = true,
        },
        new("hang", Disk | Move, StalledFsync, StallClass) { Inject = run => LastingFaults.Hang(run, run.Node), Lasts = true },
        new("long-hang", Disk, StalledFsync, StallClass) { Inject = LastingFaults.HangLong, Lasts = true },
        new("peer-hang", Message, StalledFsync, StallClass) { Inject = run => LastingFaults.Hang(run, run.Peer), Lasts = true },

        // With these faults, a whole second activity runs while the step is held.
        new("new-leader", Message | Move, LeaderChange, LeaderClass)
        {
            Inject = run => Seen(OverlappingFaults.ElectAnother(run)), NeedsLeader = true,
        },
        new("left-behind", Disk | Message | Move, SnapshotInstall, CompactionClass)
        {
            Inject = run => Seen(OverlappingFaults.SendSnapshot(run)), Lasts = true, NeedsLeader = true, NeedsSnapshots = true,
        },
        new("campaign", Message | Event, NetworkFault, LeaderClass)
        {
            Inject = run => Seen(OverlappingFaults.Campaign(run)), NeedsLeader = true, BreaksLargeMessages = true,
        },
        new("lost-acks", Message, SnapshotInstall, CompactionClass)
        {
            Inject = run => Seen(OverlappingFaults.CompactUnacknowledged(run)), NeedsLeader = true, NeedsSnapshots = true,
        },
        new("steady-writes", Message, None, OperationClass)
        {
            Inject = OverlappingFaults.KeepWriting, NeedsLeader = true, CoversLaterSteps = true,
        },
        new("late", Message, NetworkFault, LateClass) { Inject = run => new LateMessages(run).Inject(), ComesLast = true },
        LateInLaterTerm("late-restart", NetworkFault | PowerCut),
        LateInLaterTerm("late-term", NetworkFault | LeaderChange),
        new("shutdown", Disk | Message | Event | End | Move, TriggerClass.Restart, ShutdownClass) { Inject = ShutDown },
    ];

    internal bool Restarts => (Trigger & Triggers.Crashes) != None;

    /// <summary>How it can repair the damage that an earlier fault has done to the node.</summary>
    internal Cure Cure => MinNodes > Episode.NodeCount ? Cure.None
        : (Trigger & (SnapshotInstall | MembershipChange)) != None || Class == LateClass ? Cure.NewState
        : Class == LeaderClass || RaisesTerm ? Cure.NewTerm
        : Restarts ? Cure.Restart
        : Cure.None;

    /// <summary>Whether it isolates its node, which causes a leader change if that node is the leader.</summary>
    internal bool IsolatesNode { get; private init; }

    internal bool NeedsLeader { get; private init; }

    internal bool NeedsBurst { get; private init; }

    internal bool NeedsSnapshots { get; private init; }

    /// <summary>Whether it is injected before the first write that leads to its disk call, if there is one.</summary>
    internal bool HitsWrites { get; private init; }

    internal int MinNodes { get; private init; } = Episode.NodeCount;

    /// <summary>Whether it is one of the <see cref="LastingFaults"/>.</summary>
    internal bool Lasts { get; private init; }

    /// <summary>
    /// Whether its effect lasts until the final checks. A search adds no fault after it, which could undo or block that effect.
    /// </summary>
    internal bool ComesLast { get => field || Lasts; private init; }

    /// <summary>What must happen before the activity; null for nothing.</summary>
    internal Action<EpisodeRun>? Prepare { get; private init; }

    internal Func<EpisodeRun, FaultConfirmation> Inject { get; init; } = _ => () => false;

    /// <summary>The operator command that it needs; null for none.</summary>
    internal string? Command => Trigger.HasFlag(Snapshot) ? Commands.Snapshot
        : Trigger.HasFlag(LeadershipTransfer) ? Commands.Transfer
        : Trigger.HasFlag(MembershipChange) ? Commands.Remove
        : null;

    /// <summary>Whether it needs a real power cut, so that a kill cannot replace it.</summary>
    internal bool NeedsPowerCut { get; private init; }

    /// <summary>Whether it has its own class at a large message, which is usually a snapshot or a long catch-up.</summary>
    private bool BreaksLargeMessages { get; init; }

    /// <summary>Whether no other fault of its <see cref="Class"/> can stand for it.</summary>
    private bool HasOwnClass { get; init; }

    private bool HitsAll { get; init; }

    private bool RaisesTerm { get; init; }

    /// <summary>Whether it happens again at each later step, so that a search needs only the first.</summary>
    private bool CoversLaterSteps { get; init; }

    private Predicate<DiskCall> CanHit { get; init; } = _ => true;

    public override string ToString() => Name;

    /// <summary>The name identifies a fault, because those of <see cref="OfCommand"/> are created anew.</summary>
    public bool Equals(FuzzFault? other) => Name == other?.Name;

    public override int GetHashCode() => Name.Length;

    /// <param name="name">One of <see cref="LockstepAbilities.OwnCommands"/>.</param>
    internal static FuzzFault OfCommand(string name) =>
        new($"{OwnCommands.Name}/{name}", Disk | Message | Event | End, OwnCommand, OperationClass)
        {
            Inject = run => OwnCommands.Inject(run, name),
            HasOwnClass = true,
        };

    /// <returns>Null if no fault has this name.</returns>
    internal static FuzzFault? Find(string name) =>
        OwnCommands.NameIn(name) is { } own ? OfCommand(own) : All.FirstOrDefault(fault => fault.Name == name);

    internal static FuzzFault Named(string name) => All.First(fault => fault.Name == name);

    /// <summary>Returns its coverage class at a step. A search tries every class before a second fault of the same class.</summary>
    internal string ClassAt(SeenStep seen) => (BreaksLargeMessages && seen.IsLarge) || HasOwnClass ? Name : Class;

    /// <summary>The values of <see cref="Class"/>, which reports call the kinds of faults.</summary>
    internal static IEnumerable<string> Classes => All.Select(fault => fault.Class).Distinct();

    /// <summary>Whether a search tries it at a step.</summary>
    internal bool Suits(SeenStep seen) => Steps.HasFlag(seen.Step.Kind) && (seen.Call is null || CanHit(seen.Call))
        && (!CoversLaterSteps || seen.Step == new StepId(Message, 1));

    internal bool IsPossible(LockstepAbilities abilities)
    {
        var lacksRestart = (Restarts || Command == Commands.Remove) && abilities.WhyNoRestart is not null;
        var lacksPowerCut = NeedsPowerCut && abilities.WhyNoPowerCut is not null;
        var joinsTooEarly = Command == Commands.Remove && Prepare is not null && abilities.JoinsByItself;
        var lacksCommand = OwnCommands.NameIn(Name) is { } own ? !abilities.OwnCommands.ContainsKey(own)
            : Class == ShutdownClass && !abilities.CanShutDown;
        return abilities.Has(Command) && !lacksRestart && !lacksPowerCut && !joinsTooEarly && !lacksCommand;
    }

    /// <summary>Whether a search tries it in an activity. Membership changes have starting states of their own for a bystander.</summary>
    internal bool Suits(Activity activity) => activity switch
    {
        { IsWalk: true } => Steps.HasFlag(Move),
        { IsRecovery: true } when Class == ShutdownClass => false, // A starting node may have no signal handler yet.
        { IsRecovery: true } => Restarts && Steps.HasFlag(Disk) && !HitsAll, // Only a restart completes a start that was interrupted.
        { Rule: not null } when Command == Commands.Remove || MinNodes > Episode.NodeCount => false, // Each node has its role.
        _ when Class == LateClass => NeedsLeader ? activity is { IsElection: false, Command: not Commands.Remove }
            : LateMessages.HasNext(activity),
        { IsElection: true } when NeedsLeader => false,
        { Command: Commands.Remove } => MinNodes <= activity.MinNodes && (Command != Commands.Remove || MinNodes > Episode.NodeCount),
        _ => true,
    };

    private static FaultConfirmation Seen(bool hasHit) => () => hasHit;

    private static FuzzFault LateInLaterTerm(string name, TriggerClass trigger) => new(name, Message, trigger, LateClass)
    {
        Inject = run => StaleMessage.Inject(run, restartsSender: trigger.HasFlag(PowerCut)),
        HasOwnClass = true,
        NeedsLeader = true,
        ComesLast = true,
    };

    private static FuzzFault TearingPowerCut(string name, PowerTail tail) => new(name, Disk, TornWrite, PartialWriteClass)
    {
        Prepare = UseLargeValues,
        Inject = run => Seen(DiskFaults.Tear(run, tail)),
        CanHit = call => call is { HasNewData: true, Kind: not (DiskCallKind.SyncWrite or DiskCallKind.AsyncFlush) },
        NeedsPowerCut = true,
    };

    private static FuzzFault FailingDisk(string name, DiskFault fault, Predicate<DiskCall> canHit) =>
        new(name, Disk, DiskError, fault == DiskFault.IoError ? DiskErrorClass : PartialWriteClass)
        {
            Prepare = UseLargeValues,
            Inject = run => Seen(DiskFaults.Fail(run, fault)),
            CanHit = canHit,
            HitsWrites = fault != DiskFault.IoError,
        };

    private static void UseLargeValues(EpisodeRun run) => run.Conductor.Chains.HasLargeValues = run.Start.WorstCrash == CrashLimit.Any;

    private static FaultConfirmation Restart(EpisodeRun run, params Member[] nodes) => Restart(run, PowerTail.Metadata, nodes);

    /// <summary>Restarts nodes, except those that are being removed, which need not start again.</summary>
    private static FaultConfirmation Restart(EpisodeRun run, PowerTail tail, params Member[] nodes)
    {
        Member[] victims = [.. nodes.Where(node => !node.IsLeaving)];
        foreach (var node in victims)
            run.Restart(node, tail);
        return Seen(victims.Length > 0);
    }

    private static FaultConfirmation ShutDown(EpisodeRun run)
    {
        var (node, hasSignal) = (run.Node, false);
        if (!node.IsLeaving && !node.IsBeingReplaced)
            run.Restart(node, tail: null, () => hasSignal = run.Conductor.Processes.ShutDown(node, run.Reachable));
        return Seen(hasSignal);
    }

    private static string Describe(Burst burst) => $"{burst.Bytes:N0} bytes from {burst.From} to {burst.To}";

    private static FaultConfirmation Lose(EpisodeRun run)
    {
        // Another fault of this step may have ended the connection.
        if (!run.Conductor.Cluster.Nodes.Held.Contains(run.Burst))
            return Seen(false);
        var bytes = Describe(run.Burst!);
        run.Conductor.Network.Lose([run.Burst!]);
        run.Conductor.AddToTimeline($"The {bytes} are lost with their connection.");
        return Seen(!run.Conductor.Cluster.Nodes.Held.Contains(run.Burst));
    }

    private static FaultConfirmation DeliverHalf(EpisodeRun run)
    {
        var (c, burst) = (run.Conductor, run.Burst!);
        if (burst.IsDatagram)
            return Seen(false);

        // Earlier bytes of the connection arrive first, because TCP leaves no gap. A walk may have chosen a burst behind them.
        var stream = c.Cluster.Nodes.Held.Where(each => (each.Connection, each.From) == (burst.Connection, burst.From));
        foreach (var earlier in stream.TakeWhile(each => each != burst).ToList())
            c.Network.Release(earlier, earlier.Bytes);
        var (bytes, arrived) = (Describe(burst), c.Network.Release(burst, burst.Bytes / 2));
        c.Network.Lose([burst]);
        c.AddToTimeline($"Only {arrived:N0} of the {bytes} arrive before their connection closes.");
        return Seen(arrived > 0);
    }

    private static FaultConfirmation Delay(EpisodeRun run)
    {
        var (c, burst) = (run.Conductor, run.Burst!);
        c.Network.ParkAndCut(c.Named(burst.From), c.Named(burst.To));
        c.AddToTimeline($"The {Describe(burst)} are delayed, and {burst.From} sees the connection close.");
        run.HasDelayed = true;
        return () => run.LateBursts.Contains(burst);
    }

    /// <summary>Isolates a node for a while. The others must accept a write if they are certainly a majority of the voters.</summary>
    internal static FaultConfirmation CutOff(EpisodeRun run, Member node)
    {
        var c = run.Conductor;
        Member[] rest = [.. run.Reachable.Where(each => each != node)];
        var lost = Isolate();
        c.AddToTimeline($"{node} is cut off.");
        if (!run.Members.IsOpen && rest.Length > c.All.Length / 2 && c.TryAwaitWrite(rest) is { } leader)
            c.AddToTimeline($"{leader} acknowledges a write without {node}.");
        else
            c.Elapse(rest, 2 * LongestTimeout, () => node.Leads && ClusterActions.LeaderAmong(rest) is not null);
        lost += Isolate();
        c.AddToTimeline($"{node} is connected again.");
        return Seen(lost > 0);

        int Isolate()
        {
            Burst[] bursts = [.. c.Network.Waiting([node], rest), .. c.Network.Waiting(rest, [node])];
            c.Network.Lose(bursts);
            return bursts.Length;
        }
    }

    /// <summary>Stalls one disk call during two batches of writes. The second batch tells a follower that the first is committed.</summary>
    private static FaultConfirmation SlowDisk(EpisodeRun run)
    {
        var c = run.Conductor;
        if (run.CurrentLeader is not { } leader)
        {
            c.Elapse(run.Reachable, LongestTimeout);
            c.AddToTimeline($"The disk call of {run.Node} stalls for an election timeout.");
            return Seen(c.Cluster.Nodes.HeldDiskCall(run.Node.Name) is not null);
        }

        var (followers, before) = (run.Reachable.Except([leader]).ToArray(), c.Clients.Writes);
        for (var part = 0; part < 2 && c.Chains.TryExtend(leader, followers, Chains.Count, elections: 0.5); part++)
            c.Elapse(run.Reachable, elections: 0.2);
        c.AddToTimeline($"The disk call of {run.Node} stalls while {leader} receives {c.Clients.Writes - before} writes.");
        return Seen(c.Clients.Writes > before && c.Cluster.Nodes.HeldDiskCall(run.Node.Name) is not null);
    }

    private static FaultConfirmation WriteWithout(EpisodeRun run, Member absent, int count)
    {
        var leader = run.LeaderWithout(absent);
        Member[] others = [.. run.Reachable.Where(node => node != absent && node != leader)];
        if (leader is null || others is [] || !run.Conductor.Chains.TryExtend(leader, others, count, elections: 1))
            return Seen(false);
        run.Conductor.AddToTimeline($"Meanwhile {leader} commits {count} writes with {Names(others)}.");
        return Seen(true);
    }

    internal static FaultConfirmation Compact(EpisodeRun run, Member absent)
    {
        var c = run.Conductor;
        var count = LogActivities.WritesPerSnapshot(c);
        if (count == 0 || run.LeaderWithout(absent) is not { } leader || !WriteWithout(run, absent, count)())
            return Seen(false);
        var before = leader.Snapshot;
        var isTaken = LogActivities.TryCompact(c, leader, [.. run.Reachable.Except([leader, absent])]);
        return Seen(isTaken && !(leader.Snapshot < before));
    }

    private static FaultConfirmation SnapshotAndRestart(EpisodeRun run)
    {
        var (c, node) = (run.Conductor, run.Node);
        var command = c.Clients.Operate(node, Commands.Snapshot, node);

        // Most nodes take a snapshot without their peers, so the activity does not advance meanwhile.
        if (command.IsOpen && !c.Drive(node, [], () => !command.IsOpen, elections: 0.3))
            c.Elapse(run.Reachable, elections: 1, () => !command.IsOpen);
        if (!command.IsOk || node.IsLeaving || CommandActions.HasNoSnapshots(c))
            return Seen(false);
        c.AddToTimeline($"{node} takes a snapshot.");
        return Restart(run, node);
    }

    private static FaultConfirmation StartSnapshot(EpisodeRun run)
    {
        var command = run.Conductor.Clients.Operate(run.Node, Commands.Snapshot, run.Node);
        run.Conductor.AddToTimeline($"Meanwhile {run.Node} is asked to take a snapshot.");
        return () => command.IsOk && !CommandActions.HasNoSnapshots(run.Conductor);
    }

    private static FaultConfirmation StartTransfer(EpisodeRun run)
    {
        if (run.Claimant is not { } leader || (leader == run.Node ? run.Peer : run.Node) is not { IsLeaving: false } successor)
            return Seen(false);
        var isDeposed = leader != run.CurrentLeader;
        var command = run.Conductor.Clients.Operate(leader, Commands.Transfer, successor);
        run.Conductor.AddToTimeline($"Meanwhile {leader} is asked to transfer leadership to {successor}.");
        return () => command.IsOk || isDeposed;
    }

    private static FaultConfirmation StartRemoval(EpisodeRun run, Member member)
    {
        if (run.Claimant is not { } leader || run.Members.Begin(member) is not { } removal)
            return Seen(false);
        run.Members.Requests.Ask(removal, leader);
        run.Conductor.AddToTimeline($"Meanwhile {leader} is asked to remove {member}.");
        return Seen(true);
    }

    /// <summary>
    /// Sends two writes. At a disk step they arrive during the call, which may be the fsync of a term that deposes the node.
    /// </summary>
    private static FaultConfirmation StartWrites(EpisodeRun run)
    {
        run.Conductor.Create(run.Node, count: 2);
        run.Conductor.AddToTimeline($"Meanwhile {run.Node} gets two writes.");
        return Seen(true);
    }

    private static FaultConfirmation StartRead(EpisodeRun run)
    {
        var (c, node, wasIsolated) = (run.Conductor, run.Node, run.Node.IsIsolated);
        node.IsIsolated = false;
        c.CatchUpClock(node, isPause: false);
        node.IsIsolated = wasIsolated;
        c.Clients.Read(node, c.Chains.Keys.FirstOrDefault(Clients.UnreadKey));
        c.AddToTimeline($"The clock of {node} catches up with the others, and it receives a read.");
        return Seen(true);
    }

    /// <summary>Isolates a node for several election timeouts. A follower returns as a candidate, perhaps some terms ahead.</summary>
    private static FaultConfirmation TimeOut(EpisodeRun run, Member node)
    {
        var (c, wasIsolated, sent) = (run.Conductor, node.IsIsolated, 0);
        node.IsIsolated = false;
        for (var tick = 0; tick < c.Profile.Ticks(2 * LongestTimeout); tick++)
        {
            sent += c.Tick(node).Length;

            // A node that wrongly elects itself may send nothing. Polling its status lets the quorum check see when its term changed.
            node.IsStatusStale |= tick % c.Profile.Ticks(0.25) == 0;
            _ = node.Status;
        }

        c.Network.Lose([.. c.Network.Waiting([node], c.All), .. c.Network.Waiting(c.All, [node])]);
        node.IsIsolated = wasIsolated;
        c.AddToTimeline($"{node} is isolated for several election timeouts, and its messages are lost.");
        return Seen(sent > 0);
    }

    private static FaultConfirmation GiveUp(EpisodeRun run)
    {
        var c = run.Conductor;
        var lost = c.Network.Waiting(c.All, c.All);
        c.Clients.AbandonAll();
        c.Network.Lose(lost);
        c.AddToTimeline("All messages in flight are lost, and the clients and the operator time out.");
        return Seen(lost.Length > 0);
    }

    /// <summary>Isolates the bystander until the final checks, in which it has to catch up from a snapshot.</summary>
    private static FaultConfirmation LeaveBehind(EpisodeRun run)
    {
        var (node, isCompacted) = (run.Bystander, (FaultConfirmation)(() => false));
        node.IsIsolated = !node.IsWiped;
        run.Conductor.AddToTimeline($"{node} is cut off until the final checks.");
        run.Afterwards.Add(() => isCompacted = run.Conductor.Profile.SnapshotEntries == 0 ? Seen(true) : Compact(run, node));
        return () => isCompacted();
    }

    private static void TakeOutBystander(EpisodeRun run)
    {
        if (run.Members.Begin(run.Bystander) is { } replacement)
            run.Members.Reach(replacement, run.Members.AddsBeforeStart ? Stage.Empty : Stage.Adding);
    }
}

/// <summary>The ways in which a fault can hide the damage of an earlier one. Each hides more than those before it.</summary>
internal enum Cure
{
    None,

    /// <summary>A new term resets the leader's and the follower's replication state.</summary>
    NewTerm,

    /// <summary>A restart reloads the node's memory from its disk.</summary>
    Restart,

    /// <summary>A snapshot or a wipe replaces the node's disk too.</summary>
    NewState,
}
