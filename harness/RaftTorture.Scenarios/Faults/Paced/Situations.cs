using static RaftTorture.Scenarios.Faults.FaultKind;
using static RaftTorture.Scenarios.Faults.Paced.LeaderNeed;
using static RaftTorture.Scenarios.Faults.Paced.Urgency;

namespace RaftTorture.Scenarios.Faults.Paced;

/// <summary>All situations. To add one, write it below and list it.</summary>
internal static partial class Situations
{
    private static readonly FaultKind[] Crashes = [Kill, Power], Stops = [Pause, .. Crashes], Removals = [Partition, .. Stops];

    /// <summary>
    /// The families that are needed for, or have, a situation of their own. Faults of all others are applied one at a time.
    /// </summary>
    private static readonly ImmutableArray<FaultKind> Scripted = [Partition, Kill, Power, Pause, Transfer, Clock];

    public static readonly Situation LostLeader = new("lost leader", LoseLeader, Removals) { Leader = Guessed };

    public static readonly Situation CrashedLeader = new("crashed leader", CrashLeader, Crashes) { Leader = Guessed };

    public static readonly Situation PausedLeader = new("paused leader", WakeLeader, [Pause])
    { Leader = Guessed, Rules = ["deposed-read", "deposed-append", "old-leader"] };

    public static readonly Situation NewLeader = new("new leader", ProbeNewLeader, [Partition], [Packet])
    { Urgency = First, Leader = Required, NeedsProbes = true, Rules = ["first-read"] };

    /// <summary>
    /// What a seed generates depends on this order. Situations that only luck would put in the right order are left to <c>rules</c>.
    /// </summary>
    public static readonly ImmutableArray<Situation> All =
    [
        LostLeader,
        CrashedLeader,
        PausedLeader,
        NewLeader,
        new("blackout", ProbeBlackout, Crashes) { Urgency = First, Rules = ["durable-entry"] },
        new("only follower", LoseOnlyFollower, [Partition], Crashes) { Urgency = First, Leader = Required, Rules = ["durable-entry"] },
        new("caught-up follower", CatchUpFollower, Removals) { Urgency = First, Leader = Guessed },
        new("compacted tail", CompactTail, [Partition]) { Urgency = First, Leader = Guessed, Rules = ["deposed-read", "deposed-answer"] },
        new("failed transfer", FailTransfer, [Transfer], Removals) { Urgency = First, Leader = Required },
        new("failed snapshot", FailSnapshot, [Snapshot], [Disk]) { Urgency = First, Leader = Guessed },
        new("deposed leader", DeposeLeader, [Partition])
            { Urgency = Early, Leader = Guessed, Rules = ["deposed-read", "deposed-answer", "previous-entry"] },
        new("longer old log", FavorOldLog, [Partition]) { Urgency = Early, Leader = Required, Rules = ["up-to-date", "previous-entry"] },
        new("two candidates", RaceTwoCandidates, [Partition], [Pause]) { Urgency = Early, Leader = Guessed, Rules = ["one-vote"] },
        new("restarted voters", RestartVoters, [Partition], [Pause], [Kill])
            { Urgency = Early, Leader = Required, Rules = ["durable-vote", "durable-term"] },
        new("bare majority", CrashBareMajority, [Partition], Crashes) { Urgency = Early, Leader = Guessed, Rules = ["durable-entry"] },
        new("late replies", DelayReplies, [Packet], [Partition]) { Leader = Guessed, Rules = ["deposed-read"] },
        new("lagging follower", LeaveFollowerBehind, [Partition])
            { Urgency = Early, Leader = Guessed, BeginsIf = LostLeader.IsPossible, Rules = ["up-to-date"] },
        new("long absence", BeginAbsence, Stops) { Urgency = Early, BeginsIf = scene => scene.CanStop && scene.Absence is null },
        new("heal without load", HealWithoutLoad, Removals) { Leader = Guessed },
        new("partial partition", PartitionPartly, [Partition]),
        new("transfers", TransferTwice, [Transfer]),
        new("clock jump", JumpClock, [Clock]) { Leader = Guessed },
        .. FaultKindExtensions.BuiltIn.Except(Scripted).Select(kind => new Situation(kind.Word(), scene => Single(scene, kind), [kind])),
    ];

    /// <summary>The situation that ends a long absence. It runs when the absence is over, so it is not part of the order.</summary>
    public static readonly Situation Return = new("return", EndAbsenceWithProbes, Stops);

    /// <summary>All situations, and one for each custom fault of a plan.</summary>
    public static IEnumerable<Situation> For(Plan plan) => All.Concat(NemesisCatalog.CustomFamilies(plan).Select(family =>
        new Situation(family.Name, scene => ApplyCustom(scene, family)) { Urgency = First }));

    /// <summary>How long a node stays away in a long absence: a sixth of the run, in which the others compact their logs.</summary>
    public static long AbsenceNs(Scene scene) => (long)(scene.Plan.TimeLimitSeconds * 1e9 / 6);

    /// <summary>The node returns, and may need a snapshot. The leader may be lost while it sends that.</summary>
    private static IEnumerable<Move> EndAbsence(Scene scene)
    {
        var absence = scene.Absence!;
        scene.Absence = null;
        yield return scene.Undo(absence);
        scene.MarkBuilt();
        if (scene.OneIn(2) && scene.Spare > 0)
        {
            yield return scene.Remove(scene.Leader());
            yield return scene.AwaitService();
        }

        yield return scene.Inspect(absence.Holds[0]);
    }

    private static IEnumerable<Move> LoseLeader(Scene scene)
    {
        var side = scene.MinorityWith(scene.Leader());

        // The first leader is removed without closing its connections. Closing them may start an election at once, which would make the
        // liveness bound too short.
        yield return scene.HasFailover ? scene.Remove(side)
            : scene.Has(Partition) ? scene.CutOff(side)
            : scene.Has(Pause) ? new Fault.Pause(side)
            : scene.Crash(side);
        yield return scene.AwaitSuccessor(side);
        scene.MarkBuilt(scene.WasServedWithout(side));
        yield return scene.Rest(0.5);
    }

    /// <summary>The wall clock of the leader jumps. Then the leader crashes under load, and restarts with the wrong time.</summary>
    private static IEnumerable<Move> CrashLeader(Scene scene)
    {
        var leader = scene.Leader();
        if (scene.Has(Clock))
            yield return DrawClockJump(scene, leader);
        var crash = scene.Crash(leader);
        yield return crash;
        yield return scene.AwaitService();
        scene.MarkBuilt(scene.WasServedWithout(leader));
        yield return scene.Undo(crash);
    }

    private static Fault.BumpClock DrawClockJump(Scene scene, string node) =>
        new([node], (scene.OneIn(2) ? 1000 : -1000) * (3 + scene.Below(60)));

    /// <summary>
    /// The leader is cut off with clients on its side, and appends entries that nobody else gets. It must not answer reads while its
    /// successor accepts writes, and must replace its uncommitted entries when it returns.
    /// </summary>
    private static IEnumerable<Move> DeposeLeader(Scene scene)
    {
        var side = scene.MinorityWith(scene.Leader());
        yield return scene.CutOff(side);
        scene.Load.Burst = new(side, int.MaxValue);
        yield return scene.AwaitSuccessor(side);
        scene.MarkBuilt(scene.WasServedWithout(side));
        yield return scene.Rest(0.5);
        yield return scene.Inspect(side[0]);
    }

    /// <summary>
    /// A deposed leader has the longer log, and its successor the later term. The old one must not win (section 5.4.1), and a bare majority
    /// with both kinds of logs must elect somebody.
    /// </summary>
    private static IEnumerable<Move> FavorOldLog(Scene scene)
    {
        var old = scene.Leader();
        var side = scene.Others(scene.Spare - 1, old).Insert(0, old);
        yield return scene.CutOff(side);
        (scene.Load.Burst, scene.Load.IsPaused) = (new(scene.Up, 2 * scene.Up.Length), true);
        yield return scene.AwaitLeader(scene.Up.RemoveRange(side), 6);
        if (scene.LeaderAmong(scene.Up.RemoveRange(side)) is not { } successor)
            yield break;
        scene.Load.Burst = new([successor], 2);
        yield return scene.Rest(0.3);
        yield return scene.Favor(old, 2);
        scene.MarkBuilt();
        scene.Load.IsPaused = false;
        yield return scene.CutOff(scene.Others(scene.Spare - 1, [successor, .. side]).Add(successor));
        yield return scene.AwaitService();
        yield return scene.Inspect();
    }

    /// <summary>Two candidates that do not hear each other ask the same voters at the same moment. At most one may win a term.</summary>
    private static IEnumerable<Move> RaceTwoCandidates(Scene scene)
    {
        var (candidates, voters) = CandidatesAndVoters(scene);
        var pause = new Fault.Pause(scene.Up.RemoveRange(candidates));
        yield return new Move.Call(QueueVoteRequests(scene, candidates, voters, pause));
        yield return scene.Undo(pause);
        scene.Load.IsPaused = false;
        yield return scene.Rest(1.5);
        scene.MarkBuilt(candidates.Any(scene.HasLed));
        yield return scene.Inspect(scene.Pick(candidates));
    }

    /// <summary>
    /// A bare majority elects a leader, and its voters restart before they get an entry from it. Then a candidate that was paused during
    /// that election asks them for their votes in the same term (figure 2: term and vote are persistent).
    /// </summary>
    private static IEnumerable<Move> RestartVoters(Scene scene)
    {
        var (candidates, voters) = CandidatesAndVoters(scene);
        var others = scene.Up.RemoveRange([.. candidates, .. voters]);
        scene.Load.IsPaused = true;

        // With pre-votes, the candidate must request them before it is paused. Without, it must not have started an election, or its term
        // is too high.
        var hasAsked = scene.OneIn(2);
        var sleep = new Fault.Pause([hasAsked || !others.IsEmpty ? candidates[0] : scene.Leader()]);
        var pause = new Fault.Pause(hasAsked ? scene.Up.RemoveRange(candidates) : others);
        if (hasAsked)
            yield return new Move.Call(QueueVoteRequests(scene, candidates, voters, pause));
        if (scene.Has(Packet))
            yield return scene.Delay(0.25); // Time to kill the voters between their votes and the winner's first entry.
        yield return sleep;
        if (!pause.Nodes.IsEmpty)
            yield return hasAsked ? scene.Undo(pause) : pause;
        var awake = candidates.AddRange(voters).RemoveRange(sleep.Nodes);
        yield return scene.AwaitLeader(awake, 6);
        if (scene.LeaderAmong(awake) is not { } winner)
            yield break;
        var kill = new Fault.Kill(awake.Remove(winner));
        yield return kill;
        scene.Load.Burst = new([winner], int.MaxValue);
        yield return scene.Connect(sleep.Nodes, kill.Nodes);
        yield return scene.Undo(kill);
        yield return scene.Rest(hasAsked ? 1 : 0); // Nodes with pre-votes may refuse all votes for a timeout after their start.
        yield return scene.Undo(sleep);
        scene.Load.IsPaused = false;
        yield return scene.AwaitLeader(scene.Up.Remove(winner), 4);
        yield return scene.Rest(1);
        scene.MarkBuilt(!scene.View.InForce.Contains(kill));
        yield return scene.Inspect(winner);
    }

    /// <summary>
    /// Two followers, and as many other nodes as each of them needs for a quorum. The leader is among these only if it must be.
    /// </summary>
    private static (ImmutableArray<string> Candidates, ImmutableArray<string> Voters) CandidatesAndVoters(Scene scene)
    {
        var leader = scene.Leader();
        var order = scene.Others(int.MaxValue, leader).Add(leader);
        return (order[..2], order[2..(scene.Quorum + 1)]);
    }

    /// <summary>
    /// Pauses the other nodes until both candidates have requested votes. The candidates reach only the voters, and have equal logs.
    /// </summary>
    private static IEnumerable<Move> QueueVoteRequests(
        Scene scene, ImmutableArray<string> candidates, ImmutableArray<string> voters, Fault pause)
    {
        scene.Load.IsPaused = true;
        yield return scene.Rest(0.3);
        yield return pause;
        yield return scene.Connect(candidates, voters);
        yield return scene.Rest(1.5);
    }

    /// <summary>
    /// A bare majority commits writes, and its followers crash. They restart together with the nodes that were away, but without their
    /// leader. The writes and the term therefore survive only if the followers had fsynced them. The nodes that were away may include an
    /// older leader.
    /// </summary>
    private static IEnumerable<Move> CrashBareMajority(Scene scene)
    {
        var old = scene.Leader();
        var away = scene.OneIn(2) ? scene.Others(scene.Spare - 1, old).Add(old) : scene.Others(scene.Spare, old);
        var absence = scene.Has(Pause) ? new Fault.Pause(away) : scene.CutOff(away);
        yield return absence;
        yield return scene.AwaitService();
        var hasCommitted = scene.WasServedWithout(away);
        yield return scene.AwaitLeader(scene.Up.RemoveRange(away), 1);
        var leader = scene.LeaderAmong(scene.Up.RemoveRange(away)) ?? scene.Others(1, away)[0];
        var crash = scene.Crash(scene.Up.RemoveRange(away).Remove(leader));
        scene.Load.Burst = new([leader], int.MaxValue);
        yield return crash;
        yield return scene.CutOff(leader);
        yield return scene.Undo(crash);
        if (absence is Fault.Pause)
            yield return scene.Undo(absence);
        yield return scene.AwaitService();
        scene.MarkBuilt(hasCommitted && scene.WasServedWithout(leader));
        yield return scene.Inspect();
    }

    /// <summary>All nodes crash under load. The old leader may be cut off when they start again.</summary>
    private static IEnumerable<Move> Blackout(Scene scene)
    {
        var (leader, crash) = (scene.Leader(), scene.Crash(scene.Up));
        yield return crash;
        if (scene.Has(Partition) && scene.OneIn(2))
            yield return scene.CutOff(leader);
        yield return scene.Undo(crash);
        yield return scene.AwaitService();
        scene.MarkBuilt();
        yield return scene.Inspect();
    }

    /// <summary>The leader still receives old replies when its followers no longer hear it, and takes them for a confirmation.</summary>
    private static IEnumerable<Move> DelayReplies(Scene scene)
    {
        var leader = scene.Leader();
        yield return scene.Delay(0.8, link => link.To == leader);
        yield return new Fault.Partition("one-way", PartitionShapes.Mute(scene.Plan.Nodes, leader));
        yield return scene.AwaitLeader(scene.Up.Remove(leader), 4);
        yield return scene.Rest(1);
        scene.MarkBuilt(scene.WasServedWithout(leader));
    }

    /// <summary>A follower misses committed entries, and then is the only one that could be elected. It must not be.</summary>
    private static IEnumerable<Move> LeaveFollowerBehind(Scene scene)
    {
        var followers = scene.Others(1, scene.Leader());
        var removal = scene.Has(Partition) ? scene.CutOff(followers) : scene.Stop(followers);
        yield return removal;
        yield return scene.AwaitService();
        yield return scene.Rest(1);
        var isBehind = scene.WasServedWithout(followers);
        if (scene.Has(Snapshot) && scene.OneIn(2))
            yield return new Fault.TakeSnapshot(scene.Up.RemoveRange(followers));
        if (removal is Fault.Partition && scene.ReportsLeader)
            yield return scene.Favor(followers[0], 2);
        scene.MarkBuilt(isBehind && removal is Fault.Partition);
        yield return scene.Inspect(followers[0]);
    }

    /// <summary>
    /// A node stays down for a long time, perhaps a deposed leader with uncommitted entries. Other situations continue meanwhile if the
    /// cluster can lose a second node.
    /// </summary>
    private static IEnumerable<Move> BeginAbsence(Scene scene)
    {
        var node = scene.OneIn(2) ? scene.Leader() : scene.Others(1, scene.Leader())[0];
        if (scene.Has(Partition))
            yield return scene.CutOff(node);
        yield return scene.Absence = scene.Stop(node);
        scene.MarkBuilt();
    }

    /// <summary>
    /// The leader changes and the cluster heals while nobody writes, so only the protocol itself brings the nodes together.
    /// </summary>
    private static IEnumerable<Move> HealWithoutLoad(Scene scene)
    {
        var leader = scene.Leader();
        var removal = scene.Remove(leader);
        yield return removal;
        scene.Load.IsPaused = true;
        yield return scene.AwaitLeader(scene.Up.Remove(leader), 4);
        var isReplaced = scene.LeaderAmong(scene.Up.Remove(leader)) is not null;
        yield return scene.Undo(removal);
        scene.MarkBuilt(isReplaced);
        yield return scene.Rest(1);
        yield return scene.Read(new Audit(null, scene.NowNs - (4 * scene.ElectionNs), []), scene.ElectionNs);
    }

    /// <summary>Nodes disagree on who is reachable, or no side has a majority. Raft must stay safe, and promises no progress.</summary>
    private static IEnumerable<Move> PartitionPartly(Scene scene)
    {
        ImmutableArray<string> shapes =
            scene.Plan.Nodes.Length % 2 == 0 && scene.OneIn(2) ? ["halves"] : ["majorities-ring", "bridge", "one-way"];
        if (scene.Draw(Partition, shapes) is not { } partition)
            yield break;
        yield return partition;
        scene.MarkBuilt();
        yield return scene.Rest(3);
    }

    private static IEnumerable<Move> TransferTwice(Scene scene)
    {
        for (var left = 2; left > 0 && scene.Draw(Transfer) is { } transfer; left--)
        {
            yield return transfer;
            scene.MarkBuilt();
            yield return scene.AwaitService();
        }
    }

    /// <summary>
    /// The wall clock of the leader jumps, and it is cut off. The monotonic clock stays right, because leases may rely on its rate (thesis
    /// 6.4.1).
    /// </summary>
    private static IEnumerable<Move> JumpClock(Scene scene)
    {
        var leader = scene.Leader();
        yield return DrawClockJump(scene, leader);
        if (scene.Has(Partition))
            yield return scene.CutOff(leader);
        yield return scene.Rest(2);
        scene.MarkBuilt();
    }

    /// <summary>
    /// Applies one fault of a family. A node whose disk failed is crashed after the heal, because it may have ignored the failed write.
    /// </summary>
    private static IEnumerable<Move> Single(Scene scene, FaultKind kind)
    {
        if (scene.Draw(kind, "one", "primary") is not { } fault)
            yield break;
        yield return fault;
        scene.MarkBuilt();
        yield return scene.Rest(1);
        if (fault is not Fault.BreakDisk { Trouble: DiskTrouble.Full or DiskTrouble.Failing, Nodes: [var node] })
            yield break;
        yield return scene.HealAll();
        yield return scene.Rest(0.5);
        if (scene.CanCrash && scene.Up.Contains(node))
            yield return scene.Crash(node);
        yield return scene.Inspect(node);
    }

    private static IEnumerable<Move> ApplyCustom(Scene scene, FaultFamily family)
    {
        if (scene.Draw(family, "one", "primary") is not { } fault)
            yield break;
        yield return fault;
        scene.MarkBuilt();
        yield return scene.Rest(3);
    }
}
