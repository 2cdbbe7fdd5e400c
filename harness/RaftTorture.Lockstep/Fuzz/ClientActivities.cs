using RaftTorture.Checking.Histories;
using static RaftTorture.Lockstep.SetupFailedException;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The activities in which a follower serves clients with the help of the leader.</summary>
internal static class ClientActivities
{
    private const string Forwarding = "followers that forward writes to the leader";

    /// <summary>
    /// The leader commits writes that a follower has forwarded, but the follower is not told. If it forwards them again, an overwritten
    /// value returns, or a compare-and-set is rejected although it took effect.
    /// </summary>
    /// <param name="losesLeader">Whether the leader stays isolated. Otherwise only its replies are lost.</param>
    public static void Forward(EpisodeRun run, bool losesLeader)
    {
        var (c, leader, follower, _) = run;
        var writes = CommitForwarded(c, leader, follower);
        var (key, hasWaited) = (writes[0].Operation.Key, false);
        var overwrite = c.Clients.Write(leader, key);
        c.Drive(leader, c.Others(leader, follower), () => !overwrite.IsOpen);
        Require(overwrite.IsOk, $"{leader} did not commit a second write of {key}{Clients.ErrorOf(overwrite)}");
        c.AddToTimeline($"Another client reads {key} from {leader}, and overwrites it.");
        c.Network.Lose([leader], [follower]);
        if (losesLeader)
            LeaderActivities.CutOff(run, leader);

        var beginning = losesLeader ? $"{leader} is cut off before {follower} hears of that" : $"The replies to {follower} are lost";
        run.RunActivity(follower, losesLeader ? run.Third : leader, beginning, IsDone, until =>
        {
            c.Elapse(run.Reachable, 4 * LongestTimeout, until);
            hasWaited = true;
        });

        bool IsDone() => hasWaited || (!writes.Exists(write => write.IsOpen) && run.CurrentLeader is not null);
    }

    /// <summary>
    /// A new leader and a lagging follower receive reads before the first commit of the term. The leader then commits without that
    /// follower, so a read index from before the commit makes the follower answer from its old state (thesis, section 6.4).
    /// </summary>
    public static void ReadAtNewLeader(EpisodeRun run)
    {
        var (c, old, successor, behind) = run;
        var (key, hasWaited) = (c.Commit(old, c.Others(old, behind)).Operation.Key, false);
        c.Network.Lose([old], c.All);
        c.Elect(successor, c.Others(old, successor));
        c.Network.Release(c.Network.Waiting([successor], [behind]));
        Request[] reads = [c.Clients.Read(successor, key), c.Clients.Read(behind, key), c.Clients.Read(behind, key)];
        c.Network.Release(c.Network.Waiting([behind], [successor]));
        c.AddToTimeline($"Before {successor} has committed anything, clients read {key} from it and from {behind}.");

        run.RunActivity(behind, successor, $"{successor} commits without {behind}, and then brings it up to date", IsDone, until =>
        {
            c.WriteUntilOk(successor, c.Others(successor, behind), LongestTimeout);
            c.Exchange(successor, c.Others(successor, behind));
            c.Elapse(c.All, LongestTimeout, until);
            hasWaited = true;
        });
        c.Clients.Abandon(reads); // Raft lets a leader drop such reads, so they must not count as unanswered.

        bool IsDone() => hasWaited || (!reads.Any(read => read.IsOpen) && !old.ClaimsToLead && !(behind.Applied < successor.Applied));
    }

    /// <returns>
    /// A plain write that is committed but still unanswered at the follower, followed by a compare-and-set if the system has one.
    /// </returns>
    private static List<Request> CommitForwarded(Conductor c, Member leader, Member follower)
    {
        var (rest, control) = (c.Others(leader, follower), c.Clients.Write(follower, c.Clients.NewKey(isReadBack: true)));
        c.Elapse(c.All, LongestTimeout, () => !control.IsOpen);
        c.Clients.Abandon(control);
        RequirePrerequisite(control.IsOk, Forwarding);
        c.EqualizeLogs(leader);

        List<Request> writes = [c.Clients.Write(follower, c.Clients.NewKey(isReadBack: true))];
        var cas = new Operation(Functions.Cas, control.Operation.Key, Value.Cas(control.Operation.Value, c.Clients.NewValue(0)));
        if (c.Abilities.HasCas)
            writes.AddRange(c.Clients.SendAll(follower, cas));

        // A new connection may need a handshake before it carries the write.
        var isCommitted = TryCommit();
        for (var round = 0; round < ElectionActions.MaxRoundTrips && !isCommitted; round++, isCommitted = TryCommit())
        {
            c.Network.Release(c.Network.Waiting([leader], [follower]));
            c.Tick(follower);
        }

        RequirePrerequisite(isCommitted && writes[0].IsOpen, Forwarding);
        var requests = string.Join(" and ", writes.Select(each => $"a {each.Operation.F} of {each.Operation.Key}"));
        c.AddToTimeline($"{follower} receives {requests}. It forwards the write, and {leader} commits it with {Member.Names(rest)}.");
        return writes;

        bool TryCommit()
        {
            c.Network.Release(c.Network.Waiting([follower], [leader]));
            return c.WriteUntilOk(leader, rest, elections: 1)
                && c.TryRead(leader, rest, writes[0].Operation.Key).Completion is Completion.Ok { Value: not Value.Nil };
        }
    }
}
