using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>Finds out whether a system needs working links for a leader to stay, or for a candidate to campaign.</summary>
/// <remarks>By default, setups close connections and freeze clocks, which is faster and gives them more control.</remarks>
internal static class LinkMeasurement
{
    /// <summary>How often an election with keepalives is tried. Random timeouts can spoil any one.</summary>
    private const int Elections = 3;

    /// <summary>Tests whether the leader steps down as soon as its connections close during a write. No time passes.</summary>
    public static void MeasureStepDown(Conductor c)
    {
        if (c.Profile.StepDownNs is not { } ns || ns > LongestTimeout * c.Profile.ElectionNs)
            return;
        var leader = c.Stabilize();
        c.EqualizeLogs(leader);
        var write = c.Clients.Write(leader, Clients.UnreadKey);
        c.Network.Lose([leader], c.All);
        leader.IsStatusStale = true;
        c.Profiler.Calibrate(c.Profile with { StepsDownAtOnce = !leader.Leads });
        c.Clients.Abandon(write);
    }

    /// <summary>
    /// Tests whether a system whose idle followers talk to each other needs keepalives. It does if a follower closes its link to a frozen
    /// peer, and elections work while all clocks run. A node that starts a new term even when it is cut off needs none.
    /// </summary>
    public static void MeasureKeepalives(Conductor c)
    {
        if (c.HasTerms && !c.Profile.HasPreVotes)
            return;
        var followers = c.FollowersOf(c.Stabilize());
        c.Elapse([followers[0]], LongestTimeout);
        var sent = c.Network.Waiting([followers[0]], [followers[1]]);
        if (!sent.GroupBy(burst => burst.Connection).Any(same => same.Any(each => each.IsEnd) && !same.Any(each => each.IsOpening)))
            return;
        c.Profiler.Calibrate(c.Profile with { NeedsKeepalives = true });
        c.Profiler.Calibrate(c.Profile with { NeedsKeepalives = Enumerable.Range(0, Elections).Any(_ => ElectsFollower(c)) });
    }

    private static bool ElectsFollower(Conductor c)
    {
        c.Stabilize();
        c.Elapse(c.All, elections: 1); // This lets the nodes reconnect.
        var leader = c.Stabilize();
        var followers = c.FollowersOf(leader);
        c.EqualizeLogs(leader);
        return c.TryElect(followers[0], followers[1..], 2 * LongestTimeout);
    }
}
