using static RaftTorture.Lockstep.Fuzz.ActivityKind;
using static RaftTorture.Lockstep.Fuzz.ActivityPrerequisites;
using static RaftTorture.Lockstep.Fuzz.ActivitySettings;
using static RaftTorture.Lockstep.TriggerClass;

namespace RaftTorture.Lockstep.Fuzz;

public sealed partial record Activity
{
    /// <summary>Within this namespace, <c>LargeState</c> alone names the scripts.</summary>
    private const TriggerClass Large = TriggerClass.LargeState;

    /// <summary>The activities of the suite. To add one, write its script and list it here.</summary>
    public static ImmutableArray<Activity> All { get; } =
    [
        new("install-snapshot", "behind", SnapshotInstall, "A follower catches up from a snapshot.")
        {
            Script = run => LogActivities.InstallSnapshot(run, snapshots: 1),
            Kind = CatchUp, Prerequisites = Snapshots, Settings = OfCatchUp | Entries,
            Boundaries = (start, _) => [start.Without(StartingState.Load).With("lag", "0")],
        },
        new("install-snapshot", "deposed", SnapshotInstall | LogConflict,
            "A deposed leader with conflicting entries catches up from a snapshot.")
        {
            Script = run => LogActivities.InstallSnapshot(run, snapshots: 1),
            Kind = CatchUp, Prerequisites = Snapshots, Settings = OfCatchUp | Entries | Tail | Shared, HasConflict = true,
            Boundaries = LogActivities.TailsAroundSnapshot,
            Simpler = [(LogConflict, "install-snapshot/behind")],
        },
        new("install-snapshot", "far-behind", SnapshotInstall, "A follower catches up after its leader has compacted three times.")
        {
            Script = run => LogActivities.InstallSnapshot(run, snapshots: 3),
            Kind = CatchUp, Prerequisites = Snapshots, Settings = OfCatchUp | Entries,
        },
        new("install-snapshot", "large", SnapshotInstall | LargeWrites, "A follower catches up from a 600 kB snapshot.")
        {
            Script = LogActivities.InstallLargeSnapshot,
            Kind = CatchUp, Prerequisites = Snapshots, Settings = OfCatchUp | Entries,
            Boundaries = (start, _) => [start.With("buffer", "16384")],
            Simpler =
            [
                (SnapshotInstall, $"catch-up/behind values={LogActivities.LargeValueBytes}"), (LargeWrites, "install-snapshot/behind"),
            ],
        },
        OfSnapshot("follower", "A follower takes a snapshot, compacts its log, and restarts.", run => run.Second, earlier: 0),
        OfSnapshot("leader", "The leader takes a snapshot, compacts its log, and restarts.", run => run.Leader, earlier: 0),
        OfSnapshot("again", "A follower takes its third snapshot of a term, and restarts.", run => run.Second, earlier: 2),
        new("catch-up", "behind", LogCatchUp, "A follower catches up on a few entries.")
        {
            Script = run => LogActivities.CatchUp(run, Chains.Count), Kind = CatchUp, Settings = OfCatchUp,
        },
        new("catch-up", "far-behind", LogCatchUp | LargeWrites, "A follower catches up on 80 entries.")
        {
            Script = run => LogActivities.CatchUp(run, 80), Kind = CatchUp, Settings = OfCatchUp,
        },
        new("catch-up", "deposed", LogCatchUp | LogConflict, "A deposed leader replaces its conflicting entries.")
        {
            Script = run => LogActivities.CatchUp(run, Chains.Count),
            Kind = CatchUp, Settings = OfCatchUp | Tail | Shared, HasConflict = true,
            Boundaries = (start, _) =>
            [
                start.With("values", "12000").With(StartingState.TailValues, "12000"),
                start.With(StartingState.Shared, "40").With("terms", "1"),
            ],
        },
        OfRecovery("first-start", TriggerClass.None, "A member of the initial cluster starts for the first time.",
            RecoveryActivities.FirstStart) with { Settings = ActivitySettings.None, IsFirstStart = true },
        OfRecovery("forming", TriggerClass.None, "The members of a new cluster first talk to each other.",
            RecoveryActivities.Form) with { Settings = ActivitySettings.None, IsFirstStart = true },
        OfRecovery("torn", TornWrite, "A follower restarts after a torn write, and receives that entry again.",
            run => RecoveryActivities.Recover(run, PowerTail.Head)),
        OfRecovery("killed", Restart, "A follower is killed before an fsync, restarts, and acknowledges that entry.",
            run => RecoveryActivities.Recover(run, tail: null)),
        new("transfer", "equal", LeadershipTransfer, "The leader transfers leadership while a read and a write are pending.")
        {
            Script = run => LeaderActivities.Transfer(run, isBehind: false), Command = Commands.Transfer,
        },
        new("transfer", "behind", LeadershipTransfer, "The leader transfers leadership to a follower that lacks entries.")
        {
            Script = run => LeaderActivities.Transfer(run, isBehind: true), Command = Commands.Transfer,
        },
        new("transfer", "no-majority", LeadershipTransfer,
            "A leader without a majority starts a transfer, and then reaches only the other follower.")
        {
            Script = LeaderActivities.TransferWithoutMajority,
            Command = Commands.Transfer, Settings = WithoutLag, IsElection = true,
        },
        new("election", "higher-term", LeaderChange, "Two nodes elect a leader. One has the longer log, and the other the higher term.")
        {
            Script = LeaderActivities.ElectWithHigherTerm,
            Prerequisites = Terms, Settings = Usual | Ahead, IsElection = true,
        },
        new("election", "deposed", LeaderChange, "Two nodes elect a leader. One has a longer but older log.")
        {
            Script = LeaderActivities.ElectWithLongerLog,
            Prerequisites = Terms, Settings = Usual | Tail, IsElection = true, HasConflict = true,
            Boundaries = (start, _) => [start.With(StartingState.TailValues, "60000")],
        },
        new("failover", "unsent", LeaderChange, "A leader with pending reads and writes learns of its successor, which lacks those writes.")
        {
            Script = run => LeaderActivities.Failover(run, isReplicated: false), HasConflict = true,
        },
        new("failover", "replicated", LeaderChange,
            "A leader with pending reads and writes learns of its successor, which has those writes.")
        {
            Script = run => LeaderActivities.Failover(run, isReplicated: true), HasConflict = true,
        },
        new("failover", "idle", LeaderChange, "A leader with no pending requests learns of its successor.")
        {
            Script = LeaderActivities.FailoverWhileIdle, Settings = WithoutClients,
        },
        new("forward", "lost-reply", NetworkFault, "The leader commits writes that a follower has forwarded, and its replies are lost.")
        {
            Script = run => ClientActivities.Forward(run, losesLeader: false), Settings = WithoutLag,
        },
        new("forward", "lost-leader", LeaderChange,
            "The leader commits writes that a follower has forwarded, and is replaced before it replies.")
        {
            Script = run => ClientActivities.Forward(run, losesLeader: true), Settings = WithoutLag, IsElection = true,
        },
        new("read", "new-leader", LeaderChange, "A new leader and a lagging follower receive reads before the first commit of the term.")
        {
            Script = ClientActivities.ReadAtNewLeader, Prerequisites = FreshReads, Settings = WithoutLag,
        },
        OfMembers("remove", "A follower is removed.", run => MembershipActivities.Remove(run, run.Third)),
        OfMembers("leader-removes", "A follower is removed, with faults injected at the leader's steps.",
            run => MembershipActivities.Remove(run, run.Third, watchesLeader: true)),
        OfMembers("remove-leader", "The leader is removed.", run => MembershipActivities.Remove(run, run.Leader)),
        OfMembers("via-follower", "A follower is asked to remove the other one. If that fails, the leader is asked.",
            run => MembershipActivities.Remove(run, run.Third, via: run.Second)),
        OfMembers("leader-via-follower", "A follower is asked to remove the leader.",
            run => MembershipActivities.Remove(run, run.Leader, via: run.Second)),
        OfMembers("deposed", "A deposed leader rolls back an unreplicated removal.", MembershipActivities.LoseRemoval) with
        {
            Trigger = MembershipChange | LogConflict, Settings = Usual | Tail, HasConflict = true,
            Simpler = [(LogConflict, "members/remove")],
        },
        OfMembers("join", "A node joins with an empty disk.", MembershipActivities.Join),
        OfMembers("promote", "A learner is promoted.", MembershipActivities.Promote),
        OfMembers("shrink", "One of two voters is removed.", MembershipActivities.Shrink) with { Prerequisites = OneVoter },
        OfMembers("grow", "A node joins a single-node cluster.", MembershipActivities.Grow) with { Prerequisites = OneVoter },
        OfMembers("remove-fourth", "One of four nodes is removed.",
            run => MembershipActivities.Remove(run, run.Third)) with { MinNodes = 4 },
        OfMembers("join-fourth", "A fourth node joins with an empty disk.", MembershipActivities.Join) with { MinNodes = 4 },
        new("walk", "three", TriggerClass.None, "A random fault sequence runs on three nodes.")
        {
            Script = Walk.Run, Kind = RandomFaults, Settings = WithoutClients,
        },
        new("walk", "four", TriggerClass.None, "A random fault sequence runs on four nodes.")
        {
            Script = Walk.Run, Kind = RandomFaults, Settings = WithoutClients, MinNodes = 4,
        },
        OfUptime("idle", "An idle cluster ages by a day.", Basic | Step, uptime => uptime.AgeIdle()),
        OfUptime("follower-down", "A cluster ages by a day while a follower is down.", Basic | Step | Failures,
            uptime => uptime.AgeWithoutFollower()),
        OfUptime("overflow", "A cluster ages by 51 days.", Basic, uptime => uptime.PassOverflows()),
        OfUptime("elections", "The leader changes many times.", Basic | Failures,
            uptime => uptime.RepeatElections()) with { Trigger = LeaderChange },
        new("large-state", "snapshot", Large | SnapshotInstall | PowerCut, "A follower installs a snapshot of 10 MiB, and restarts.")
        {
            Script = run => LargeState.CatchUp(run, isSnapshot: true),
            Kind = ScaleWithFaults, Settings = Basic | Mib, EndsWithRestart = true, Prerequisites = Snapshots,
            Simpler = [(SnapshotInstall, "large-state/log"), (Large, "install-snapshot/behind")],
        },
        new("large-state", "log", Large | PowerCut, "A follower catches up on 10 MiB of entries, and restarts.")
        {
            Script = run => LargeState.CatchUp(run, isSnapshot: false),
            Kind = ScaleWithFaults, Settings = Basic | Mib, EndsWithRestart = true,
        },
        new("large-state", "join-snapshot", Large | MembershipChange | SnapshotInstall | PowerCut,
            "A new member installs a snapshot of 10 MiB, and restarts.")
        {
            Script = run => LargeState.Join(run, isSnapshot: true),
            Kind = ScaleWithFaults, Settings = Basic | Mib, EndsWithRestart = true, Command = Commands.Remove,
            Prerequisites = Snapshots,
            Simpler = [(SnapshotInstall, "large-state/join-log"), (MembershipChange, "large-state/snapshot"), (Large, "members/join")],
        },
        new("large-state", "join-log", Large | MembershipChange | PowerCut, "A new member catches up on 10 MiB of entries, and restarts.")
        {
            Script = run => LargeState.Join(run, isSnapshot: false),
            Kind = ScaleWithFaults, Settings = Basic | Mib, EndsWithRestart = true, Command = Commands.Remove,
            Simpler = [(MembershipChange, "large-state/log"), (Large, "members/join")],
        },
        new("slow-link", "snapshot", SlowLink | SnapshotInstall, "A follower receives a snapshot over a slow link.")
        {
            Script = run => new SlowTransfer(run, isDiskSlow: false).Run(isSnapshot: true),
            Kind = Scale, Prerequisites = Snapshots, Settings = Basic,
            Simpler = [(SnapshotInstall, "slow-link/log"), (SlowLink, "install-snapshot/behind")],
        },
        new("slow-link", "log", SlowLink, "A follower receives entries over a slow link.")
        {
            Script = run => new SlowTransfer(run, isDiskSlow: false).Run(isSnapshot: false), Kind = Scale, Settings = Basic,
        },
        new("slow-link", "disk", StalledFsync | SnapshotInstall, "A follower stores a snapshot on a slow disk.")
        {
            Script = run => new SlowTransfer(run, isDiskSlow: true).Run(isSnapshot: true),
            Kind = Scale, Prerequisites = Snapshots | Tracer, Settings = Basic,
            Simpler = [(SnapshotInstall, "catch-up/behind: hang at disk 1"), (StalledFsync, "install-snapshot/behind")],
        },
    ];

    /// <summary>The scenario of each rule, in the order in which a search takes them. The suite has only their known bugs.</summary>
    /// <remarks>
    /// Those with a cheap setup come first. Among them, those about clients (section 8) lead, because the history shows any damage there.
    /// </remarks>
    public static ImmutableArray<Activity> OfRules { get; } =
    [
        .. from rule in Rule.All
           orderby rule.NodeCount, rule.NeedsSnapshots, rule.RestartsNodes, rule.Source != "§8"
           select new Activity("rule", rule.Name, rule.Trigger | (rule.RestartsNodes ? PowerCut : TriggerClass.None), rule.Outline)
           {
               Script = RuleActivity.Run,
               Rule = rule,
               MinNodes = rule.NodeCount,
               Prerequisites = rule.NeedsSnapshots ? Snapshots : ActivityPrerequisites.None,
               Settings = Basic | Scenario | AnyNode,
               EndsWithRestart = rule.RestartsNodes,
               Boundaries = (start, _) => start.AtOtherNodes(rule.NodeCount),
           },
    ];

    /// <param name="name">One of <see cref="LockstepAbilities.OwnCommands"/>.</param>
    public static Activity OfCommand(string name) =>
        new(OwnCommands.Name, name, TriggerClass.OwnCommand, $"A node gets the command {name} of the target file.")
        {
            Script = run => OwnCommands.Run(run, name),
            OwnCommand = name,
            Settings = WithoutLag | AnyNode,
            Boundaries = (start, _) => start.AtOtherNodes(2),
        };

    private static Activity OfSnapshot(string start, string description, Func<EpisodeRun, Member> node, int earlier) =>
        new("take-snapshot", start, Snapshot | PowerCut, description)
        {
            Script = run => LogActivities.TakeSnapshot(run, node(run), earlier),
            Command = Commands.Snapshot,
            EndsWithRestart = true,
        };

    private static Activity OfRecovery(string start, TriggerClass trigger, string description, Action<EpisodeRun> script) =>
        new("recovery", start, trigger, description)
        {
            Script = script,
            Kind = Recovery,
            Prerequisites = Tracer,
            EndsWithRestart = true,
            Settings = Basic,
        };

    private static Activity OfMembers(string start, string description, Action<EpisodeRun> script) =>
        new("members", start, MembershipChange, description) { Script = script, Command = Commands.Remove };

    private static Activity OfUptime(string start, string description, ActivitySettings settings, Action<Uptime> script) =>
        new("uptime", start, LongUptime | PowerCut, description)
        {
            Script = run => script(new Uptime(run)),
            Kind = Scale,
            Prerequisites = Tracer,
            Settings = settings,
        };
}
