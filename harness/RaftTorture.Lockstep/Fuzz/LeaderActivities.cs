using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The activities in which the leader changes.</summary>
internal static class LeaderActivities
{
    public static void Transfer(EpisodeRun run, bool isBehind)
    {
        var (c, leader, successor, _) = run;
        var key = Commit(run, leader, isBehind ? c.Others(leader, successor) : c.Others(leader)).Operation.Key;
        if (isBehind)
            c.Network.Lose([leader], [successor]);
        else
            c.EqualizeLogs(leader);
        run.RunActivity(successor, leader, $"{leader} receives requests, and transfers leadership to {successor}", IsDone, until =>
        {
            c.Clients.Read(leader, key);
            c.Clients.Write(leader, key);
            c.Clients.Operate(leader, Commands.Transfer, successor);
            c.Elapse(c.All, c.Profile.ElectionsFor(Commands.Transfer), until);
        });

        bool IsDone() => CommandActions.HasTransferred(c, leader, successor);
    }

    /// <summary>
    /// Leaves a transfer pending when the isolated leader would step down. The leader must then recover without its successor.
    /// </summary>
    public static void TransferWithoutMajority(EpisodeRun run)
    {
        var (c, leader, successor, follower) = run;

        // This transfer is meant to fail, so it would look the same with a command that does nothing.
        var hasWorked = c.Profile.CommandNs.GetValueOrDefault(Commands.Transfer) is not null;
        SetupFailedException.RequirePrerequisite(hasWorked, "a 'transfer' that works on an undisturbed cluster");
        c.Commit(leader, c.Others(leader));
        c.EqualizeLogs(leader);
        c.Elapse([leader], ((double)(c.Profile.StepDownNs ?? 0) / c.Profile.ElectionNs) - 0.75);
        c.Clients.Operate(leader, Commands.Transfer, successor);
        c.Elapse([leader], c.Profile.ElectionsFor(Commands.Transfer));
        c.AddToTimeline($"{leader} is isolated, and is asked to transfer leadership to {successor}. Its messages are lost.");
        CutOff(run, successor);
        c.Network.Lose([leader], c.All);
        var received = leader.CountFrom(follower);
        RunWithMajority(
            run, leader, follower, $"{successor} stays cut off, and {Member.Names(run.Reachable)} are connected",
            () => received() > 0 && run.CurrentLeader is not null);
    }

    /// <summary>Holds an election that only the node with the lower term can win. It learns the higher term only from rejections.</summary>
    public static void ElectWithHigherTerm(EpisodeRun run)
    {
        run.MakeThird(RaiseTerm(run.Conductor, run.Leader, run.Third, run.Start.Ahead ?? 2));
        var (c, leader, ahead, behind) = run;
        Commit(run, leader, c.Others(leader, behind));
        run.Observe(behind.Term > ahead.Term, $"{behind} did not keep a higher term than {ahead}");
        ElectWithout(run, leader, ahead, behind);
    }

    public static void ElectWithLongerLog(EpisodeRun run)
    {
        var (c, old, successor, voter) = run;
        LogActivities.WriteConflict(run);
        c.Elect(successor, c.Others(old, successor));
        Commit(run, successor, c.Others(old, successor));
        ElectWithout(run, successor, old, voter);
    }

    /// <summary>
    /// Elects a successor. The old leader has requests from before and after the election when its followers' late replies arrive.
    /// </summary>
    /// <param name="isReplicated">Whether the requests from before the election reach the successor.</param>
    public static void Failover(EpisodeRun run, bool isReplicated)
    {
        var (c, old, successor, _) = run;
        var key = c.Commit(old, c.Others(old)).Operation.Key;
        c.EqualizeLogs(old);
        List<Request> open = [c.Clients.Read(old, key), .. c.Create(old, 2)];
        if (isReplicated)
            c.Network.Release(c.Network.Waiting([old], [successor]));
        c.AddToTimeline(
            $"{old} gets a read and two writes" + (isReplicated ? $", which reach {successor}. Replies wait." : ". Its messages wait."));
        c.Elect(successor, c.Others(old, successor));
        key = Commit(run, successor, c.Others(old, successor)).Operation.Key;
        c.CatchUpClock(old, isPause: false);
        open.AddRange([c.Clients.Read(old, key), .. c.Create(old)]);
        c.AddToTimeline($"The clock of {old} catches up with the others. It then receives a read of {key} and another write.");
        HearOfSuccessor(run);
        c.Elapse(c.All, elections: 0.5, () => !open.Exists(request => request.IsOpen));
    }

    /// <summary>
    /// Elects a successor while the old leader is idle. Its log has no conflict, so anything that it appends by mistake may survive.
    /// </summary>
    public static void FailoverWhileIdle(EpisodeRun run)
    {
        var (c, old, successor, _) = run;
        c.Elect(successor, c.Others(old, successor));
        Commit(run, successor, c.Others(old, successor));
        HearOfSuccessor(run);
    }

    /// <summary>Makes a follower start this many elections, and drops its requests.</summary>
    /// <returns>The candidate. With PreVote it is whichever follower times out first, and it may gain fewer terms.</returns>
    public static Member RaiseTerm(Conductor c, Member leader, Member follower, int times)
    {
        SetupFailedException.Require(c.Profile.HasTerms, "a higher term cannot be observed without 'term' in the target file");
        if (c.Profile.HasPreVotes)
            follower = AwaitCandidate(c, leader);
        else
            c.Campaign(follower);
        for (var time = 1; time < times; time++)
        {
            if (c.Profile.HasPreVotes)
                CampaignAgain(c, follower, [.. c.Others(leader, follower).Take(c.All.Length / 2)]);
            else
                c.TimeOut(follower);
        }

        // A voter that asks for pre-votes itself learns the candidate's term, and would depose the leader.
        if (c.Profile.HasPreVotes && times > 1 && c.Others(follower).Any(node => node.Term > leader.Term))
        {
            c.Stabilize();
            SetupFailedException.Require(c.TryMakeLeader(leader, mayTransfer: true), $"{leader} did not become the leader again");
            c.Stabilize();
            return RaiseTerm(c, leader, follower, times: 1);
        }

        c.Network.Lose(c.Others(leader), c.All);
        c.AddToTimeline($"{follower} becomes a candidate for term {follower.Term}, and its requests are lost.");
        return follower;
    }

    /// <summary>Commits one write, and then as many as the <c>lag</c> setting asks for.</summary>
    /// <returns>The first write.</returns>
    private static Request Commit(EpisodeRun run, Member leader, Member[] followers)
    {
        var write = run.Conductor.Commit(leader, followers);
        if (run.Start.Lag is > 0 and var lag)
        {
            run.Conductor.Chains.Extend(leader, followers, lag);
            run.Conductor.AddToTimeline($"{leader} commits {lag} more writes with {Member.Names(followers)}.");
        }

        return write;
    }

    /// <summary>Advances the followers' clocks until one of them has the pre-votes of the others. Its requests are held.</summary>
    /// <remarks>
    /// A follower may refuse pre-votes until it has timed out itself. The harness cannot choose the candidate: it would have to drop the
    /// other followers' requests by closing their connections, which would also drop some of their replies.
    /// </remarks>
    private static Member AwaitCandidate(Conductor c, Member leader)
    {
        c.Awaited = "a follower to become a candidate";
        var (followers, term) = (c.Others(leader), leader.Term);
        c.Elapse(followers, 4 * LongestTimeout, () => followers.Any(node => node.Term > term));
        return Array.Find(followers, node => node.Term > term) ?? throw new SetupFailedException("no follower became a candidate");
    }

    /// <summary>Drops a candidate's requests until it has the pre-votes for another term. The voters keep their term.</summary>
    private static void CampaignAgain(Conductor c, Member candidate, Member[] voters)
    {
        var term = candidate.Term;

        // A candidate may resend its RequestVote, which the voters would grant. It has given up on that term after a timeout.
        c.TimeOut(candidate);
        c.Network.Lose([candidate], c.All);
        c.Drive(candidate, voters, () => candidate.Term > term, ElectionActions.RedialElections, ElectionActions.RedialElections);
    }

    private static void HearOfSuccessor(EpisodeRun run)
    {
        var (c, old, successor, _) = run;
        run.RunActivity(old, successor, $"{old} hears from the others again", IsDone, until => c.Elapse(c.All, 2 * LongestTimeout, until));

        bool IsDone() => !old.ClaimsToLead && run.CurrentLeader is { } leader && old.Term == leader.Term
            && !(c.Profile.IsAppliedComparable && old.Applied < leader.Applied);
    }

    /// <summary>Isolates the leader. The others are a majority, so they must elect a new one and accept a write.</summary>
    private static void ElectWithout(EpisodeRun run, Member leader, Member node, Member peer)
    {
        CutOff(run, leader);
        var term = Math.Max(node.Term, peer.Term);
        var beginning = $"{leader} is cut off, and {Member.Names(run.Reachable)} hold an election";
        RunWithMajority(run, node, peer, beginning, () => run.CurrentLeader?.Term > term);
    }

    /// <summary>Runs an activity without the absent node, and requires a write before that node's return can hide a stall.</summary>
    private static void RunWithMajority(EpisodeRun run, Member node, Member peer, string beginning, Func<bool> isDone)
    {
        var (c, absent) = (run.Conductor, run.Absent!);
        try
        {
            run.RunActivity(node, peer, beginning, isDone, until => c.Elapse(run.Reachable, 4 * LongestTimeout, until));
        }
        catch (SetupFailedException) when (!run.IsDisturbed && !run.States.HasCancelledRestart && !run.SkipsFinalChecks)
        {
            c.AddToTimeline($"{beginning}.");
            c.AwaitWrite(c.Others(absent));
            throw;
        }

        c.AddToTimeline($"{c.AwaitWrite(c.Others(absent))} acknowledges a write.");
    }

    /// <summary>Isolates a node for the rest of the activity, and loses its traffic.</summary>
    public static void CutOff(EpisodeRun run, Member node)
    {
        run.Absent = node;
        run.Conductor.Network.Lose([node], run.Conductor.All);
        run.Conductor.Network.Lose(run.Conductor.All, [node]);
    }
}
