using System.Collections.Immutable;
using static RaftTorture.Lockstep.Fuzz.StepKind;
using static RaftTorture.Lockstep.Habits;
using static RaftTorture.Lockstep.Member;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Something that goes wrong just before a step of an activity. Every Raft must survive each of them.</summary>
/// <param name="Steps">The kinds of steps at which it can happen.</param>
public sealed record Accident(string Name, StepKind Steps)
{
    /// <summary>
    /// The last three are second activities. "The node" is the one that the activity is about, and its peer is mostly the leader.
    /// </summary>
    public static ImmutableArray<Accident> All { get; } =
    [
        new("power-cut", Disk | Message | End) { Strike = run => Restart(run, run.Node), Restarts = true },
        new("lost", Message) { Strike = Lose },
        new("cut-off", Message) { Strike = run => CutOff(run, run.Node) },
        new("slow-disk", Disk) { Strike = SlowDisk },
        new("half-delivered", Message) { Strike = DeliverHalf },
        new("delayed", Message) { Strike = Delay },
        new("writes", Message) { Strike = run => WriteWithout(run, 2 * Chains.Count), NeedsLeader = true },
        new("peer-power-cut", Message) { Strike = run => Restart(run, run.Peer), Restarts = true },
        new("peer-cut-off", Message) { Strike = run => CutOff(run, run.Peer) },
        new("snapshot-power-cut", Message | End) { Strike = SnapshotAndRestart, Restarts = true, Command = Commands.Snapshot },
        new("all-power-cut", Disk | End) { Strike = run => Restart(run, run.Reachable), Restarts = true },
        new("snapshot", Disk | Message) { Strike = StartSnapshot, Command = Commands.Snapshot },
        new("transfer", Disk | Message) { Strike = StartTransfer, Command = Commands.Transfer, NeedsLeader = true },
        new("compaction", Message) { Strike = Compact, NeedsLeader = true },
    ];

    internal bool Restarts { get; private init; }

    internal bool NeedsLeader { get; private init; }

    /// <summary>Makes it happen. What it returns says after the audit whether it was seen to hit.</summary>
    internal Func<EpisodeRun, Func<bool>> Strike { get; init; } = _ => () => false;

    private string? Command { get; init; }

    public override string ToString() => Name;

    internal bool IsPossible(LockstepAbilities abilities) => !(Restarts && abilities.WhyNoRestart is not null)
        && Command switch { Commands.Snapshot => abilities.CanSnapshot, Commands.Transfer => abilities.CanTransfer, _ => true };

    private static Func<bool> Seen(bool hasHit) => () => hasHit;

    /// <summary>A node that is being removed need not start again.</summary>
    private static Func<bool> Restart(EpisodeRun run, params Member[] nodes)
    {
        Member[] struck = [.. nodes.Where(node => node != run.Leaving)];
        foreach (var node in struck)
            run.Restart(node);
        return Seen(struck.Length > 0);
    }

    private static Func<bool> Lose(EpisodeRun run)
    {
        run.Conductor.Lose([run.Burst!]);
        run.Conductor.Say("They are lost with their connection.");
        return Seen(!run.Conductor.Cluster.Nodes.Held.Contains(run.Burst));
    }

    private static Func<bool> DeliverHalf(EpisodeRun run)
    {
        var (c, burst) = (run.Conductor, run.Burst!);
        if (burst.IsDatagram)
            return Seen(false);
        var arrived = c.Release(burst, burst.Bytes / 2);
        c.Lose([burst]);
        c.Say($"{arrived:N0} of them arrive, and the connection ends.");
        return Seen(arrived > 0);
    }

    private static Func<bool> Delay(EpisodeRun run)
    {
        var (c, burst) = (run.Conductor, run.Burst!);
        c.ParkAndCut(c.Named(burst.From), c.Named(burst.To));
        c.Say($"They are delayed, and {burst.From} sees the connection end.");
        run.HasDelayed = true;
        return () => run.LateBursts.Contains(burst);
    }

    /// <summary>The others must serve if they are a majority of voters for certain. Otherwise they only get time.</summary>
    private static Func<bool> CutOff(EpisodeRun run, Member node)
    {
        var c = run.Conductor;
        Member[] rest = [.. run.Reachable.Where(each => each != node)];
        var lost = Isolate();
        c.Say($"{node} is cut off.");
        if (run.AllVote && rest.Length > c.All.Length / 2)
            c.Say($"{c.AwaitService(rest)} acknowledges a write without it.");
        else
            c.Elapse(rest, LongestTimeout);
        lost += Isolate();
        c.Say($"{node} is connected again.");
        return Seen(lost > 0);

        int Isolate()
        {
            Burst[] bursts = [.. c.Waiting([node], rest), .. c.Waiting(rest, [node])];
            c.Lose(bursts);
            return bursts.Length;
        }
    }

    /// <summary>Other calls of the node pass the one that hangs. The second writes tell a follower that the first are committed.</summary>
    private static Func<bool> SlowDisk(EpisodeRun run)
    {
        var c = run.Conductor;
        if (run.CurrentLeader is not { } leader)
        {
            c.Elapse(run.Reachable, LongestTimeout);
            c.Say("The call hangs for an election timeout.");
            return Seen(c.Cluster.Nodes.HeldDiskCall(run.Node.Name) is not null);
        }

        var (followers, before) = (run.Reachable.Except([leader]).ToArray(), c.Clients.Writes);
        for (var part = 0; part < 2 && c.Chains.TryExtend(leader, followers, Chains.Count, elections: 0.5); part++)
            c.Elapse(run.Reachable, elections: 0.2);
        c.Say($"The call hangs while {leader} gets {c.Clients.Writes - before} writes.");
        return Seen(c.Clients.Writes > before && c.Cluster.Nodes.HeldDiskCall(run.Node.Name) is not null);
    }

    private static Func<bool> WriteWithout(EpisodeRun run, int count)
    {
        Member[] others = [.. run.Reachable.Where(node => node != run.Node && node != run.CurrentLeader)];
        if (run.CurrentLeader is not { } leader || others is [] || !run.Conductor.Chains.TryExtend(leader, others, count, elections: 1))
            return Seen(false);
        run.Conductor.Say($"Meanwhile {leader} commits {count} writes with {Names(others)}.");
        return Seen(true);
    }

    private static Func<bool> Compact(EpisodeRun run)
    {
        var c = run.Conductor;
        if (c.Habits.SnapshotEntries is not (> 0 and var count) || run.CurrentLeader is not { } leader || !WriteWithout(run, count)())
            return Seen(false);
        var before = leader.Snapshot;
        var isTaken = LogActivities.TryCompact(c, leader, [.. run.Reachable.Except([leader, run.Node])]);
        return Seen(isTaken && !(leader.Snapshot < before));
    }

    private static Func<bool> SnapshotAndRestart(EpisodeRun run)
    {
        var (c, node) = (run.Conductor, run.Node);
        var command = c.Clients.Operate(node, Commands.Snapshot, node);

        // Most nodes need nobody for it, so that the activity stays where it is.
        if (command.IsOpen && !c.Drive(node, [], () => !command.IsOpen, elections: 0.3))
            c.Elapse(run.Reachable, elections: 1, () => !command.IsOpen);
        if (!command.IsOk)
            return Seen(false);
        c.Say($"{node} takes a snapshot.");
        return Restart(run, node);
    }

    private static Func<bool> StartSnapshot(EpisodeRun run)
    {
        var command = run.Conductor.Clients.Operate(run.Node, Commands.Snapshot, run.Node);
        run.Conductor.Say($"Meanwhile {run.Node} is asked to take a snapshot.");
        return () => command.IsOk;
    }

    private static Func<bool> StartTransfer(EpisodeRun run)
    {
        if (run.CurrentLeader is not { } leader || (leader == run.Node ? run.Peer : run.Node) is var successor && successor == run.Leaving)
            return Seen(false);
        var command = run.Conductor.Clients.Operate(leader, Commands.Transfer, successor);
        run.Conductor.Say($"Meanwhile {leader} is asked to hand over to {successor}.");
        return () => command.IsOk;
    }
}
