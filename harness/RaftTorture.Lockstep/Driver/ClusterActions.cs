using static RaftTorture.Lockstep.Clients;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>The actions that advance the clocks of several nodes, and deliver all traffic between them.</summary>
internal static class ClusterActions
{
    /// <summary>Returns the leader of the latest term among the nodes that are neither isolated nor wiped; null if there is none.</summary>
    /// <remarks>A removed node may campaign in later terms forever, while the members ignore it (thesis, section 4.2.3).</remarks>
    public static Member? LeaderAmong(Member[] nodes) => nodes.FirstOrDefault(node => node.IsPresent && node.Leads
        && nodes.All(other => !other.IsPresent || other.Term <= node.Term
            || other is { IsLeaving: true, Leads: false } or { Membership: Membership.Removed, Leads: false }));

    /// <summary>Delivers the traffic among some nodes, and the replies to it. No time passes.</summary>
    public static bool Deliver(this Conductor c, Member[] nodes, Func<bool>? until = null)
    {
        for (var round = 0; round < ElectionActions.MaxRoundTrips; round++)
        {
            if (c.Network.Release(c.Network.Waiting(nodes, nodes), until))
                return true;
        }

        return false;
    }

    /// <summary>Advances some nodes, isolated from the rest. Stops in the step that meets the condition.</summary>
    public static bool Elapse(this Conductor c, Member[] nodes, double elections, Func<bool>? until = null)
    {
        for (var tick = 0; tick < c.Profile.Ticks(elections); tick++)
        {
            if (c.Deliver(nodes, until) || nodes.Any(node => c.Tick(node).Length > 0 && c.Exchange(node, nodes, until, rounds: 2)))
                return true;
        }

        return c.Deliver(nodes, until);
    }

    /// <summary>Runs the whole cluster until a write has succeeded, and the followers have learned of it.</summary>
    /// <returns>The leader.</returns>
    /// <exception cref="FindingException">No write succeeds.</exception>
    public static Member Stabilize(this Conductor c)
    {
        c.Awaited = "the cluster to accept requests";
        var deadline = new Deadline(c);
        for (var wasDeposed = false; ; wasDeposed = true)
        {
            var write = new ProbeWrite(c, deadline);
            while (!write.IsOkAt(c.All))
                deadline.Tick(c.All, () => Straggler() ?? $"no write succeeded{ErrorOf(write.LastFailed)}{Leaderless()}");
            if (!c.Abilities.ReportsLeader)
                c.AssumeLeader(FindLeader(c, write.Node));

            // Only a leader tells who was removed. A removed node may depose each leader while it is awaited (thesis, section 4.2.3).
            if (wasDeposed)
                Voters.Refresh(c);
            for (var tick = 0; tick < c.Profile.Ticks(2 * LongestTimeout) && (tick == 0 || !HaveCaughtUp()); tick++)
            {
                // Followers may apply their entries late, so waiting for them under a leader is no stall.
                if (tick > 0 && Leader() is not null)
                    c.Elapse(c.All, (double)c.Profile.TickNs / c.Profile.ElectionNs);
                else
                    deadline.Tick(c.All, () => Straggler() ?? "no node remained the leader");
                c.Deliver(c.All);
            }

            if (Leader() is { } leader)
            {
                deadline.End();
                leader.HasLed |= leader == write.Node;
                return leader;
            }
        }

        Member? Leader() => LeaderAmong(c.All);

        string? Straggler() => Leader() is null && c.All.Where(node => node.Leads).MaxBy(node => node.Term) is { } leader
            && c.All.MaxBy(node => node.Term) is { } ahead && ahead.Term > leader.Term
                ? $"{ahead} is in term {ahead.Term}, and {leader} still leads term {leader.Term}: their terms did not converge"
                : null;

        string Leaderless() => Leader() is null ? ", and there was no leader" : "";

        bool HaveCaughtUp() => Leader() is { } leader
            && Listed(c).All(node => c.IsInTermOf(node, leader) && (c.Profile.AppliedLags || !(node.Applied < leader.Applied)));
    }

    /// <summary>Runs the whole cluster, with occasional writes, until all members have applied an index.</summary>
    /// <param name="elections">How many election timeouts to wait; null waits until the liveness limit.</param>
    /// <exception cref="FindingException">The liveness limit is reached.</exception>
    public static bool AwaitApplied(this Conductor c, long? index, double? elections = null)
    {
        var deadline = new Deadline(c) { Symptom = CatchUpCheck.StuckFollower };
        var (progressTick, applied) = (0, (long?)null);
        for (var tick = 1; Listed(c).FirstOrDefault(node => node.Applied < index) is { } behind; tick++)
        {
            if (tick > elections * c.Profile.Ticks(1))
                return false;
            c.Awaited = $"{behind} to catch up";
            deadline.Tick(c.All, () => $"{behind} did not catch up: it has applied {behind.Applied} of {index} entries");

            // A follower may learn of a commit only with the next entry. While it makes no progress the writes are rare, because
            // many of them would lead to a new snapshot, which may repair it.
            (progressTick, applied) = behind.Applied == applied ? (progressTick, applied) : (tick, behind.Applied);
            var interval = c.Profile.Ticks(1) * (tick - progressTick > c.Profile.Ticks(4) ? 4 : 1);
            var write = tick % interval == 0 && LeaderAmong(c.All) is { } leader ? c.Clients.Write(leader, UnreadKey) : null;
            c.Deliver(c.All);
            c.Clients.Abandon(write is null ? [] : [write]);
            behind.IsStatusStale = true;
        }

        deadline.End();
        return true;
    }

    private static IEnumerable<Member> Listed(Conductor c) => c.All.Where(node => node.Membership != Membership.Removed);

    /// <summary>Finds the leader without a status: the only node that accepts writes, or else the one that sends heartbeats.</summary>
    private static Member FindLeader(Conductor c, Member taker)
    {
        if (c.Profile.FollowersForward is null)
            c.Profiler.NoteFollowersForward(!c.Others(taker).All(RefusesWrite));
        return c.Profile.FollowersForward is true ? SenderOfHeartbeats(c) : taker;

        bool RefusesWrite(Member node)
        {
            var write = c.Clients.Write(node, UnreadKey);
            c.Deliver(c.All);
            var isRefused = write.Completion is Completion.Fail;
            c.Clients.Abandon(write);
            return isRefused;
        }
    }

    /// <summary>Finds the node that most often sends to all others without being prompted by a message.</summary>
    private static Member SenderOfHeartbeats(Conductor c)
    {
        const int beats = 3;
        var (counts, tickedNs) = (c.All.ToDictionary(node => node, _ => 0), 0L);
        var round = c.All.ToDictionary(node => node, _ => new List<Burst>()); // A leader may have a timer for each follower.
        while (counts.Values.Max() < beats && tickedNs < Math.Max(c.LivenessNs, beats * c.Profile.ElectionNs))
        {
            var ns = c.Profile.TickAfter(tickedNs);
            tickedNs += ns;
            foreach (var node in c.All)
            {
                round[node].AddRange(c.Tick(node, ns));
                if (!c.SendsToAll(node, [.. round[node]]))
                    continue;
                counts[node]++;
                round[node].Clear();
            }

            c.Deliver(c.All);
        }

        return c.All.MaxBy(node => counts[node])!;
    }
}
