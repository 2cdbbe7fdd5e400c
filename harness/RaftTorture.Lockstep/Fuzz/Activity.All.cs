using System.Collections.Immutable;
using RaftTorture.Scenarios.Faults;
using static RaftTorture.Lockstep.Fuzz.ActivityKind;
using static RaftTorture.Lockstep.Fuzz.ActivityPrerequisites;
using static RaftTorture.Lockstep.Fuzz.ActivitySettings;
using static RaftTorture.Lockstep.TriggerClass;

namespace RaftTorture.Lockstep.Fuzz;

public sealed partial record Activity
{
    /// <summary>Within this namespace, <c>LargeState</c> alone names the scripts.</summary>
    private const TriggerClass Large = TriggerClass.LargeState;

    /// <summary>All activities. To add one, write its script and list it here.</summary>
    public static ImmutableArray<Activity> All { get; } =
    [
        new("install-snapshot", "behind", SnapshotInstall, "A follower catches up from a snapshot.")
        {
            Script = run => LogActivities.InstallSnapshot(run, snapshots: 1),
            Kind = CatchUp, Prerequisites = Snapshots, Settings = OfCatchUp | Entries,
            Boundaries = (start, _) => [start.With("lag", "0")],
        },
        new("install-snapshot", "deposed", SnapshotInstall | LogConflict,
            "A deposed leader with conflicting entries catches up from a snapshot.")
        {
            Script = run => LogActivities.InstallSnapshot(run, snapshots: 1),
            Kind = CatchUp, Prerequisites = Snapshots, Settings = OfCatchUp | Entries | Tail, HasConflict = true,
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
        new("take-snapshot", "follower", Snapshot | PowerCut, "A follower takes a snapshot, compacts its log, and restarts.")
        {
            Script = run => LogActivities.TakeSnapshot(run, run.Second, earlier: 0),
            Command = Commands.Snapshot, EndsWithRestart = true,
        },
        new("take-snapshot", "leader", Snapshot | PowerCut, "The leader takes a snapshot, compacts its log, and restarts.")
        {
            Script = run => LogActivities.TakeSnapshot(run, run.Leader, earlier: 0),
            Command = Commands.Snapshot, EndsWithRestart = true,
        },
        new("take-snapshot", "again", Snapshot | PowerCut, "A follower takes its third snapshot of a term, and restarts.")
        {
            Script = run => LogActivities.TakeSnapshot(run, run.Second, earlier: 2),
            Command = Commands.Snapshot, EndsWithRestart = true,
        },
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
            Kind = CatchUp, Settings = OfCatchUp | Tail, HasConflict = true,
            Boundaries = (start, _) => [start.With("values", "12000").With(StartingState.TailValues, "12000")],
        },
        new("recovery", "first-start", TriggerClass.None, "A member of the initial cluster starts for the first time.")
        {
            Script = RecoveryActivities.FirstStart,
            Kind = Recovery, Prerequisites = Tracer, EndsWithRestart = true, Settings = ActivitySettings.None, IsFirstStart = true,
        },
        new("recovery", "torn", TornWrite, "A follower restarts after a torn write, and receives that entry again.")
        {
            Script = run => RecoveryActivities.Recover(run, PowerTail.Head),
            Kind = Recovery, Prerequisites = Tracer, EndsWithRestart = true, Settings = Basic,
        },
        new("recovery", "killed", Restart, "A follower is killed before an fsync, restarts, and acknowledges that entry.")
        {
            Script = run => RecoveryActivities.Recover(run, tail: null),
            Kind = Recovery, Prerequisites = Tracer, EndsWithRestart = true, Settings = Basic,
        },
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
        new("members", "remove", MembershipChange, "A follower is removed.")
        {
            Script = run => MembershipActivities.Remove(run, run.Third), Command = Commands.Remove,
        },
        new("members", "leader-removes", MembershipChange, "A follower is removed, with faults injected at the leader's steps.")
        {
            Script = run => MembershipActivities.Remove(run, run.Third, watchesLeader: true), Command = Commands.Remove,
        },
        new("members", "remove-leader", MembershipChange, "The leader is removed.")
        {
            Script = run => MembershipActivities.Remove(run, run.Leader), Command = Commands.Remove,
        },
        new("members", "via-follower", MembershipChange, "A follower is asked to remove the other one. If that fails, the leader is asked.")
        {
            Script = run => MembershipActivities.Remove(run, run.Third, via: run.Second), Command = Commands.Remove,
        },
        new("members", "leader-via-follower", MembershipChange, "A follower is asked to remove the leader.")
        {
            Script = run => MembershipActivities.Remove(run, run.Leader, via: run.Second), Command = Commands.Remove,
        },
        new("members", "deposed", MembershipChange | LogConflict, "A deposed leader rolls back an unreplicated removal.")
        {
            Script = MembershipActivities.LoseRemoval,
            Command = Commands.Remove, Settings = Usual | Tail, HasConflict = true,
            Simpler = [(LogConflict, "members/remove")],
        },
        new("members", "join", MembershipChange, "A node joins with an empty disk.")
        {
            Script = MembershipActivities.Join, Command = Commands.Remove,
        },
        new("members", "promote", MembershipChange, "A learner is promoted.")
        {
            Script = MembershipActivities.Promote, Command = Commands.Remove,
        },
        new("members", "shrink", MembershipChange, "One of two voters is removed.")
        {
            Script = MembershipActivities.Shrink, Command = Commands.Remove, Prerequisites = OneVoter,
        },
        new("members", "grow", MembershipChange, "A node joins a single-node cluster.")
        {
            Script = MembershipActivities.Grow, Command = Commands.Remove, Prerequisites = OneVoter,
        },
        new("members", "remove-fourth", MembershipChange, "One of four nodes is removed.")
        {
            Script = run => MembershipActivities.Remove(run, run.Third), Command = Commands.Remove, MinNodes = 4,
        },
        new("members", "join-fourth", MembershipChange, "A fourth node joins with an empty disk.")
        {
            Script = MembershipActivities.Join, Command = Commands.Remove, MinNodes = 4,
        },
        new("walk", "three", TriggerClass.None, "A random fault sequence runs on three nodes.")
        {
            Script = Walk.Run, Kind = RandomFaults, Settings = WithoutClients,
        },
        new("walk", "four", TriggerClass.None, "A random fault sequence runs on four nodes.")
        {
            Script = Walk.Run, Kind = RandomFaults, Settings = WithoutClients, MinNodes = 4,
        },
        new("uptime", "idle", LongUptime | PowerCut, "An idle cluster ages by a day.")
        {
            Script = run => new Uptime(run).AgeIdle(), Kind = Scale, Prerequisites = Tracer, Settings = Basic | Step,
        },
        new("uptime", "follower-down", LongUptime | PowerCut, "A cluster ages by a day while a follower is down.")
        {
            Script = run => new Uptime(run).AgeWithoutFollower(),
            Kind = Scale, Prerequisites = Tracer, Settings = Basic | Step | Failures,
        },
        new("uptime", "overflow", LongUptime | PowerCut, "A cluster ages by 51 days.")
        {
            Script = run => new Uptime(run).PassOverflows(), Kind = Scale, Prerequisites = Tracer, Settings = Basic,
        },
        new("uptime", "elections", LeaderChange, "The leader changes many times.")
        {
            Script = run => new Uptime(run).RepeatElections(), Kind = Scale, Prerequisites = Tracer, Settings = Basic | Failures,
        },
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
}
