using static RaftTorture.Lockstep.Habits;
using static RaftTorture.Lockstep.NotBuiltException;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The activities in which a node catches up, or takes a snapshot.</summary>
internal static class LogActivities
{
    /// <summary>With values of this size, a snapshot of the chains is much smaller than the entries that it replaces.</summary>
    private const int ValueBytes = 200;

    /// <summary>More than most nodes keep after a snapshot, if they are set up for a test.</summary>
    private const int SomeWrites = 60;

    /// <summary>A state of this size takes several messages or reads. Each key is written three times, so that the log is larger.</summary>
    private const int LargeKeys = 10, LargeValueBytes = 60_000, WritesOfLargeKey = 3;

    public static void CatchUp(EpisodeRun run, int count)
    {
        var c = run.Conductor;
        var (leader, behind, third) = Separate(run);
        c.Chains.Extend(leader, [third], count);
        c.Lose([leader, behind], [leader, behind]);
        c.Say($"{leader} commits {count} writes with {third}. What it sends to {behind} is lost.");
        var (isDone, move) = CatchingUp(c, leader, behind);
        run.Count(behind, leader, $"{leader} brings {behind} up to date", isDone, move);
    }

    /// <param name="snapshots">How many the leader takes while the node is away.</param>
    public static void InstallSnapshot(EpisodeRun run, int snapshots)
    {
        var c = run.Conductor;
        var count = LearnSnapshotEntries(run);
        var (leader, behind, third) = Separate(run);
        var lag = BuildLag(c, leader, behind, third, count, snapshots);
        var (isDone, move) = CatchingUp(c, leader, behind);
        run.Count(behind, leader, $"{leader} brings {behind} up to date by a snapshot", isDone, move);

        // A node that takes snapshots by itself needs more or fewer entries for the next one, depending on its last.
        if (!lag.IsSnapshot && !run.IsDisturbed)
            c.Habits = c.Habits with { SnapshotEntries = Math.Min(2 * count, Lag.ManyWrites) };
        run.Observe(lag.IsSnapshot, $"{count} writes caused no snapshot");
    }

    /// <summary>Both other nodes compact their logs, so that a new leader must send a snapshot too.</summary>
    public static void InstallLargeSnapshot(EpisodeRun run)
    {
        var (c, leader, behind, third) = run;
        Need(c.Clients.ValueBytes(LargeValueBytes) == LargeValueBytes, $"values of {LargeValueBytes:N0} bytes");
        var count = LearnSnapshotEntries(run);
        while (run.LargeKeys.Count < LargeKeys)
        {
            run.LargeKeys.Add(c.CommitMany(leader, [third], WritesOfLargeKey, LargeValueBytes));
            c.Lose([leader], [behind]);
        }

        c.Say($"{leader} commits {LargeKeys} keys of {LargeValueBytes:N0} bytes with {third}.");
        BuildLag(c, leader, behind, third, count, snapshots: 1);
        TryCompact(c, third, [leader]);
        var lag = Lag.Begin(c, leader, [third], behind, LargeKeys * WritesOfLargeKey, LargeValueBytes);
        var (isDone, move) = CatchingUp(c, leader, behind);
        run.Count(behind, leader, $"{leader} brings {behind} up to date by a snapshot", isDone, move);
        run.Observe(lag.IsSnapshot, $"{count} writes caused no snapshot");
    }

    /// <summary>The restart at the end shows whether the snapshot and the rest of the log fit together.</summary>
    /// <param name="earlier">How many snapshots the node takes before.</param>
    public static void TakeSnapshot(EpisodeRun run, Member node, int earlier)
    {
        var (c, leader, second, _) = run;
        for (var taken = 0; taken <= earlier; taken++)
        {
            c.Chains.Extend(leader, c.Others(leader), SomeWrites);
            c.Elapse(c.All, elections: 1, () => !(node.Applied < leader.Applied) || c.Habits.AppliedLags);
            c.Say($"{leader} commits {SomeWrites} writes.");
            Require(taken == earlier || TryCompact(c, node, c.Others(node)), $"{node} took no snapshot");
        }

        var (before, command) = (node.Snapshot, (Request?)null);
        run.Count(node, node == leader ? second : leader, $"{node} takes a snapshot", () => HasSnapshot(node, command, before), until =>
        {
            command = c.Clients.Operate(node, Commands.Snapshot, node);
            c.Elapse(c.All, LongestTimeout, until);
        }, countsMessages: false);
        if (run.HasRestartedNode)
            return;
        c.Elapse(c.All, LongestTimeout, () => !command!.IsOpen);
        run.Restart(node);
    }

    /// <summary>Asks a node for a snapshot, or else gives it the time to take one by itself.</summary>
    /// <returns>False if it has refused.</returns>
    public static bool TryCompact(Conductor c, Member node, Member[] peers)
    {
        var before = node.Snapshot;
        var command = c.Abilities.CanSnapshot ? c.Clients.Operate(node, Commands.Snapshot, node) : null;
        c.Elapse([node, .. peers], LongestTimeout, () => command is { IsOpen: false, IsOk: false } || HasSnapshot(node, command, before));
        c.Say(command is { IsOk: true } ? $"{node} takes a snapshot." : $"{node} gets the time to take a snapshot.");
        return command is not { IsOk: false };
    }

    private static bool HasSnapshot(Member node, Request? command, long? before)
    {
        node.IsReportOld |= command is { IsOk: true } && node.LastReport.Snapshot <= before;
        return command is { IsOk: true } && !(node.Snapshot <= before);
    }

    /// <summary>Chooses the node that falls behind. If the activity wants a conflict, that is the leader, and it is deposed.</summary>
    private static (Member Leader, Member Behind, Member Third) Separate(EpisodeRun run)
    {
        var (c, leader, second, third) = run;
        if (!run.Activity.HasConflict)
            return (leader, second, third);
        c.WriteAlone(leader, 5);
        c.Elect(second, third);
        return (second, leader, third);
    }

    /// <summary>Links of the chains follow the snapshot, so that it shows if the first entry after it is skipped.</summary>
    private static Lag BuildLag(Conductor c, Member leader, Member behind, Member third, int count, int snapshots)
    {
        for (var taken = 0; taken < snapshots; taken++)
        {
            c.Chains.Extend(leader, [third], count, ValueBytes);
            c.Say($"{leader} commits {count} writes with {third}.");
            TryCompact(c, leader, [third]);
        }

        c.Chains.Extend(leader, [third], Chains.Count);
        var lag = Lag.Begin(c, leader, [third], behind, count * snapshots, ValueBytes);
        c.Say($"{leader} commits {Chains.Count} more writes. All that it has sent to {behind} is lost.");
        return lag;
    }

    /// <summary>Without an applied index, a node has caught up when the leader commits a write with it alone.</summary>
    private static (Func<bool> IsDone, Action<Func<bool>> Move) CatchingUp(Conductor c, Member leader, Member behind)
    {
        const double elections = 10;
        var (applied, write) = (leader.Applied, (Request?)null);
        if (c.Habits.IsAppliedComparable)
        {
            var peersAfter = c.Habits.ApplyNs > 0 ? 0 : LongestTimeout;
            return (() => leader.Leads && behind.Applied >= applied,
                until => c.Drive(leader, c.Others(leader), until, elections, peersAfter));
        }

        return (() => write is { IsOk: true }, WriteWithItAlone);

        void WriteWithItAlone(Func<bool> until)
        {
            write = c.Clients.Write(leader, Clients.UnreadKey);
            c.Drive(leader, [behind], until, elections);
        }
    }

    /// <summary>Tries more and more writes until a node catches up by a snapshot, once for a sweep.</summary>
    private static int LearnSnapshotEntries(EpisodeRun run)
    {
        var (c, leader, second, third) = run;
        int[] guesses = c.Abilities.CanSnapshot ? [SomeWrites, Lag.FewWrites, Lag.ManyWrites] : [Lag.FewWrites, Lag.ManyWrites];
        foreach (var count in guesses.TakeWhile(_ => c.Habits.SnapshotEntries is null))
        {
            var lag = BuildLag(c, leader, second, third, count, snapshots: 1);
            var (isDone, move) = CatchingUp(c, leader, second);
            move(isDone);
            Require(isDone(), $"{second} did not catch up on {count} writes");
            c.Say($"{second} catches up{(lag.IsSnapshot ? " by a snapshot" : "")}.");
            if (lag.IsSnapshot || count == Lag.ManyWrites)
                c.Habits = c.Habits with { SnapshotEntries = lag.IsSnapshot ? count : 0 };
        }

        Need(c.Habits.SnapshotEntries > 0, $"snapshots, but {Lag.ManyWrites} writes caused none: {Lag.Advice}");
        return c.Habits.SnapshotEntries!.Value;
    }
}
