using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>
/// Repeats one failure very often under one leader. A window or a quota that keeps a place for each failure is then full, and a
/// new term or a restart would empty it.
/// </summary>
internal sealed class RepeatedFailures(EpisodeRun run)
{
    /// <summary>What a search asks for. It passes the usual limits up to 4,096.</summary>
    public const int SearchCount = 4200;

    /// <summary>Most windows for unanswered messages have up to 256 places.</summary>
    private const int DefaultCalls = 300;

    /// <summary>This many pass the most common limits, 1,000 and 1,024.</summary>
    private const int CommonCount = 1100;

    /// <summary>After this much real time, a search stops short of <see cref="CommonCount"/>, or else of its own count.</summary>
    private const long CommonLimitNs = 40_000 * MsNs, SearchLimitNs = 15_000 * MsNs;

    /// <summary>The leader gets a write after this many failed calls, so that it has entries to send.</summary>
    private const int CallsPerWrite = 20;

    private readonly long _startNs = run.Conductor.Cluster.ElapsedNs;

    /// <summary>Isolates a follower, and closes each connection on which the leader calls it. It stops early at a backoff.</summary>
    /// <returns>How many seconds the outage has lasted, rounded up.</returns>
    public long FailCalls()
    {
        var (c, leader, follower, _) = run;
        var (rest, calls, startNs) = (c.Others(follower), 0, leader.ClockNs);
        follower.IsIsolated = true;
        c.Awaited = $"{leader} to call {follower} again and again";
        var lastCallNs = startNs;
        while (WantsMore(calls, DefaultCalls) && leader.Leads && leader.ClockNs - lastCallNs < c.Profile.ElectionNs)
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

    /// <summary>Sends an isolated leader writes that all time out. By default they are twice as many as can be open.</summary>
    public void DropProposals()
    {
        var (c, leader, _, _) = run;
        var (count, batch) = (0, Math.Min(50, c.Abilities.MaxOpenRequests));
        var timeoutNs = (long)(4 * LongestTimeout * c.Profile.ElectionNs);
        c.Awaited = $"{leader} to accept many writes";
        for (; WantsMore(count, 2 * c.Abilities.MaxOpenRequests); count += batch)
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

    private bool WantsMore(int count, int defaultCount)
    {
        var c = run.Conductor;
        var limitNs = count < CommonCount ? CommonLimitNs : SearchLimitNs;
        if (c.IsSearching && count >= defaultCount && c.Cluster.ElapsedNs - _startNs > limitNs)
            run.FailuresInTime = count;
        return count < (run.FailuresInTime ?? run.Start.FailureCount ?? defaultCount);
    }
}
