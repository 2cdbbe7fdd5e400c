using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Delays a message between the leader and a follower until the same node leads a later term.</summary>
/// <remarks>
/// A late reply, or the reply to a late request, then looks as if it confirmed that leader. It is therefore deposed once more, and gets a
/// read together with that reply.
/// </remarks>
internal static class StaleMessage
{
    /// <param name="restartsSender">Whether the sender restarts first, so that its counters begin again.</param>
    public static FaultConfirmation Inject(EpisodeRun run, bool restartsSender)
    {
        var (c, burst, hasArrived) = (run.Conductor, run.Burst!, false);
        var (sender, receiver) = (c.Named(burst.From), c.Named(burst.To));
        var bytes = c.Network.ParkAndCut(sender, receiver, trickles: true).Sum(each => each.Bytes);
        c.AddToTimeline($"{bytes:N0} bytes from {sender} to {receiver} are delayed, and {sender} sees the connection close.");
        var (leader, follower) = sender.ClaimsToLead || !receiver.ClaimsToLead ? (sender, receiver) : (receiver, sender);
        run.Afterwards.Add(() =>
        {
            if (restartsSender && !run.Members.IsOpen)
                run.Restart(sender, Scenarios.Faults.PowerTail.Metadata);
            hasArrived = !run.Members.IsOpen && TryLeadAgain(run, leader) && Deliver(run, leader, follower, burst);
            c.Network.Unpark();
            c.Network.CloseHalfOpen();
        });
        return () => hasArrived;
    }

    private static bool TryLeadAgain(EpisodeRun run, Member leader)
    {
        var c = run.Conductor;
        Member[] others = [.. run.Reachable.Except([leader])];
        if (!run.Reachable.Contains(leader) || (leader.Leads && !TryTakeOver(c, others[0], [.. others[1..], leader])))
            return false;
        if (run.CurrentLeader is { } current && current != leader)
            c.WriteUntilOk(current, [leader], LongestTimeout); // It needs the whole log to win.
        return TryTakeOver(c, leader, others);
    }

    /// <returns>Whether the late message has arrived.</returns>
    private static bool Deliver(EpisodeRun run, Member leader, Member follower, Burst late)
    {
        var c = run.Conductor;
        c.EqualizeLogs(leader);
        var isRequest = late.To == follower.Name;
        if (isRequest && !Arrive())
            return false;
        var replies = isRequest ? c.Network.Waiting([follower], [leader]) : [];
        if (isRequest)
            BeforeWriteCheck.CompareIfSuspect(c, follower, run.Reachable);

        Member[] voters = [.. run.Reachable.Except([leader, follower])];
        if (voters is [] || !TryTakeOver(c, follower, voters))
            return isRequest || Arrive();
        var write = c.TryCommit(follower, voters);
        c.CatchUpClock(leader, isPause: false);
        var read = c.Clients.Read(leader, write.Operation.Key);
        c.Network.Release(replies);
        var hasArrived = isRequest || Arrive();
        c.Drive(leader, [], () => !read.IsOpen, elections: 0.5);
        c.AddToTimeline($"{leader} is asked for {write.Operation.Key}, and receives the old reply. Response: {Clients.AnswerOf(read)}.");
        c.Clients.Abandon(read);
        return hasArrived;

        bool Arrive()
        {
            var arrives = c.Network.Unpark((late.From, late.To)).Contains(late);
            c.IsAtDecisiveStep = true;
            c.AddToTimeline($"The delayed bytes from {late.From} {(arrives ? "reach" : "no longer reach")} {late.To}.");
            return arrives;
        }
    }

    private static bool TryTakeOver(Conductor c, Member node, Member[] voters)
    {
        c.Checks.Publish(new ClusterEvent.Disrupted());
        if (!c.TryElect(node, voters))
            return false;
        c.AddToTimeline($"{node} is elected{c.ForTerm(node)} by {Member.Names(voters)}.");
        return c.WriteUntilOk(node, voters, LongestTimeout);
    }
}
