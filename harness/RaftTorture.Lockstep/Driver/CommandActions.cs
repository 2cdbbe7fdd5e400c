using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>
/// Requests leadership transfers and snapshots from a healthy cluster, to learn whether they work and how long they take.
/// </summary>
internal static class CommandActions
{
    /// <summary>How long a node may take to carry out a command that it has accepted.</summary>
    public const long MaxDelayNs = 10_000 * MsNs;

    /// <summary>Tries a command until it has worked twice at the same node, because a node may limit how often it accepts one.</summary>
    /// <remarks>A leadership transfer therefore needs three successes: there, back, and there again.</remarks>
    public static void Learn(Conductor c, string command)
    {
        const int maxAttempts = 6, maxFailures = 3;
        var successes = new List<(Member Asked, Member Node, long Ns)>();
        for (var attempt = 0; attempt < maxAttempts && !HasRepeated() && attempt - successes.Count < maxFailures; attempt++)
        {
            var leader = c.Stabilize();
            var node = NextNode(leader, attempt);
            var limitNs = Math.Max(MaxDelayNs, (long)(LongestTimeout * c.Profile.ElectionNs));
            var ns = 0L;
            if (TryOnce(c, command, leader, node, limitNs, TickAndCount))
                successes.Add((command == Commands.Snapshot ? node : leader, node, ns));

            void TickAndCount(Func<bool> until)
            {
                ns += c.Profile.TickNs;
                Tick(c, until);
            }
        }

        long? longestNs = HasRepeated() ? successes.Max(each => each.Ns) : null;
        c.Profiler.NoteCommand(command, longestNs);

        // After the first success it uses the same node again, or transfers back to the first leader.
        Member NextNode(Member leader, int attempt)
        {
            if (successes is not [var first, ..])
                return c.FollowersOf(leader)[attempt % 2];
            return first.Asked == leader ? first.Node : first.Asked;
        }

        bool HasRepeated() =>
            successes.DistinctBy(each => (each.Asked, c.Abilities.ChecksSuccessor ? each.Node : null)).Count() < successes.Count;
    }

    /// <summary>
    /// Whether repeated transfers each elect the named successor. A system that picks at random passes once in 1,000 times.
    /// </summary>
    public static bool ChoosesSuccessor(Conductor c)
    {
        const int transfers = 10;
        c.AddToTimeline($"As a control, {transfers} leadership transfers are requested without faults.");
        return Enumerable.Range(0, transfers).All(attempt =>
        {
            var leader = c.Stabilize();
            var limitNs = (long)(c.Profile.ElectionsFor(Commands.Transfer) * c.Profile.ElectionNs);
            return TryOnce(c, Commands.Transfer, leader, c.Others(leader)[attempt / 3 % 2], limitNs, until => Tick(c, until));
        });
    }

    /// <summary>Whether the named successor leads, or any other node if the system picks the successor itself.</summary>
    public static bool HasTransferred(Conductor c, Member leader, Member successor) =>
        successor.Leads || (!c.Abilities.ChecksSuccessor && c.Others(leader).Any(node => node.Leads));

    /// <summary>
    /// Returns whether a node has taken the snapshot that a command requested. Once the command has ended, each call asks the node for its
    /// status until that shows the snapshot, because a large one may outlast the client's timeout.
    /// </summary>
    /// <param name="before">The index of its snapshot before the command.</param>
    public static bool PollSnapshot(Member node, Request? command, long? before)
    {
        if (command is not ({ IsOk: true } or { Completion: Completion.Unknown }))
            return false;
        if (node.LastStatus.Snapshot <= before)
            node.IsStatusStale = true;
        return HasSnapshot(command, before, after: node.Snapshot);
    }

    /// <summary>Whether the snapshot command had no effect even without faults, and no node reports a snapshot.</summary>
    public static bool HasNoSnapshots(Conductor c) =>
        c.Profile.CommandNs.GetValueOrDefault(Commands.Snapshot, 0) is null && c.Others().All(node => node.LastStatus.Snapshot == 0);

    /// <param name="tick">Advances all nodes by one tick, and stops early if its argument returns true.</param>
    public static bool TryOnce(Conductor c, string command, Member leader, Member node, long limitNs, Action<Func<bool>> tick)
    {
        c.Awaited = $"the effect of '{command}'";

        // A snapshot needs new entries, and a follower may apply one only when it gets the next.
        for (var write = 0; write < 2 && command == Commands.Snapshot; write++)
            c.WriteUntilOk(leader, c.Others(leader), LongestTimeout);
        c.Deliver(c.All);
        var (before, startNs) = (node.Snapshot, node.TickedNs);
        var request = c.Clients.Operate(command == Commands.Snapshot ? node : leader, command, node);
        while (!c.Deliver(c.All, IsDone) && node.TickedNs - startNs < (IsRefused() ? c.Profile.ElectionNs : limitNs))
            tick(IsDone);
        var isDone = IsDone();
        c.Deliver(c.All);
        c.Clients.Abandon(request);
        return isDone;

        bool IsRefused() => request is { IsOpen: false, IsOk: false };

        bool IsDone() => command == Commands.Snapshot ? PollSnapshot(node, request, before) : HasTransferred(c, leader, node);
    }

    /// <summary>The reported indexes decide. If the node reports none, only a successful command counts.</summary>
    private static bool HasSnapshot(Request command, long? before, long? after) =>
        before is null || after is null ? command.IsOk : after > before;

    private static void Tick(Conductor c, Func<bool> until) => c.Elapse(c.All, (double)c.Profile.TickNs / c.Profile.ElectionNs, until);
}
