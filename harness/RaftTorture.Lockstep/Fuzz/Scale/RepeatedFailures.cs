using RaftTorture.Scenarios.Workloads;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>
/// Repeats one failure hundreds of times under one leader. A window or a quota that keeps a place for each failure is then full, and a
/// new term or a restart would empty it.
/// </summary>
internal static class RepeatedFailures
{
    /// <summary>Windows for unanswered messages have up to 256 places by default.</summary>
    private const int FailedCalls = 300;

    /// <summary>The leader gets a write after this many failed calls, so that it has entries to send.</summary>
    private const int CallsPerWrite = 20;

    /// <summary>Isolates a follower, and closes each connection on which the leader calls it. It stops early at a backoff.</summary>
    /// <returns>How many seconds the outage has lasted, rounded up.</returns>
    public static long FailCalls(Conductor c, Member leader, Member follower)
    {
        var (rest, calls, startNs) = (c.Others(follower), 0, leader.ClockNs);
        follower.IsIsolated = true;
        c.Awaited = $"{leader} to call {follower} {FailedCalls} times";
        for (var lastCallNs = startNs; calls < FailedCalls && leader.Leads && leader.ClockNs - lastCallNs < c.Profile.ElectionNs;)
        {
            Burst[] lost = [.. c.Network.Held.Where(burst => burst.To == follower.Name)];
            c.Network.Lose(lost);
            var hasCalled = lost.Any(burst => burst.From == leader.Name && !burst.IsEnd);
            if (hasCalled && calls++ % CallsPerWrite == 0)
                c.WriteUntilOk(leader, [.. rest.Except([leader])], elections: 1);
            lastCallNs = hasCalled ? leader.ClockNs : lastCallNs;
            c.Elapse(rest, (double)c.Profile.TickNs / c.Profile.ElectionNs);
        }

        c.IsAtDecisiveStep = true;
        c.AddToTimeline($"{follower} is cut off while {leader} commits writes, and {calls} calls to it fail. It is then connected again.");
        return 1 + ((leader.ClockNs - startNs) / (1000 * MsNs));
    }

    /// <summary>Sends an isolated leader twice as many writes as its clients can keep open. All of them time out.</summary>
    public static void DropProposals(Conductor c, Member leader)
    {
        var (count, batch) = (2 * c.Abilities.MaxOpenRequests, Math.Min(50, c.Abilities.MaxOpenRequests));
        var timeoutNs = (long)(4 * LongestTimeout * c.Profile.ElectionNs);
        c.Awaited = $"{leader} to accept {count} writes";
        for (var sent = 0; sent < count; sent += batch)
        {
            var writes = Enumerable.Range(0, batch).Select(_ => new Operation(Functions.Write, Clients.UnreadKey, c.Clients.NewValue(0)));
            c.Clients.Abandon(c.Clients.SendAll(leader, [.. writes]));

            // Hundreds of waiting handlers make a node slow, so they time out as early as the leader can afford.
            if (c.Profile.StepDownNs is null)
                c.Tick(leader, timeoutNs / 2);
        }

        c.Tick(leader, timeoutNs);
        c.IsAtDecisiveStep = true;
        c.AddToTimeline($"{leader} receives {count} writes that reach no other node, and time out.");
    }
}
