namespace RaftTorture.Lockstep;

/// <summary>Finds a connected majority of the voters that does not accept writes.</summary>
/// <remarks>Every <see cref="ClusterActions.TryAwaitWrite"/> asks that of one majority. These methods choose the majorities.</remarks>
internal static class AvailabilityCheck
{
    public static readonly CheckDefinition Definition = new("availability", "whether each majority accepts writes");

    /// <summary>Each follower in turn is one of the few with which the leader must commit, while the rest hears nothing.</summary>
    /// <param name="voters">Those that the system has demoted or removed by itself are left out.</param>
    /// <param name="change">Null unless the operator has asked for other voters.</param>
    /// <returns>The leader afterwards.</returns>
    /// <exception cref="FindingException">A majority does not accept a write.</exception>
    public static Member RequireWithLeader(Conductor c, Member leader, Member[] voters, OpenChange? change = null)
    {
        voters = Voters.Among(c, voters);
        Member[] followers = [.. voters.Except([leader])];
        foreach (var first in Enumerable.Range(0, followers.Length > 1 ? followers.Length : 0))
            Require(c, [leader, .. followers.Concat(followers).Skip(first).Take(voters.Length / 2)], voters, change);
        c.Deliver(voters);
        return ClusterActions.LeaderAmong(voters) ?? leader;
    }

    /// <summary>The followers must elect one of them, and accept a write. Then the old leader hears of it.</summary>
    /// <inheritdoc cref="RequireWithLeader"/>
    public static Member RequireWithoutLeader(Conductor c, Member leader, Member[] voters, OpenChange? change = null)
    {
        (var before, voters) = (voters.Length, Voters.Among(c, voters));
        if (voters.Length > 2)
            Require(c, [.. voters.Except([leader]).Take((voters.Length / 2) + 1)], voters, change);
        else if (before > 2)
            c.Checks.Waive(Waivers.VotersChanging);
        c.Elapse(voters, SystemProfile.LongestTimeout, () =>
            voters.Count(node => node.Leads) == 1 && ClusterActions.LeaderAmong(voters) is not null);
        return ClusterActions.LeaderAmong(voters) ?? leader;
    }

    /// <summary>
    /// The cluster must accept a write while the link between two nodes stays blocked. Only pre-votes and a leader that steps down keep one
    /// end from deposing the other for ever (thesis, sections 6.2 and 9.6). In any other system that end is left out.
    /// </summary>
    public static void RequireBesideBlockedLink(Conductor c, Member[] ends)
    {
        var needsAll = QuorumCheck.IsOn(c) && c.Profile is { HasPreVotes: true, StepDownNs: not null, DropsVoters: false };
        if (!needsAll)
            c.Checks.Waive(Waivers.PartialPartition);
        if (!QuorumCheck.IsOn(c))
            return;
        c.Links.AreKept = true;
        if (c.HealAll())
            c.AddToTimeline($"All faults are healed, except on the link between {Member.Names(ends)}.");
        var nodes = needsAll ? c.All : c.Others(ends.MinBy(node => (node.Leads, node.Term))!);
        if (c.TryAwaitWrite(nodes) is { } leader)
            c.AddToTimeline($"Time passes for {Member.Names(nodes)}, and {leader} acknowledges a write.");
        c.Links.AreKept = false;
    }

    private static void Require(Conductor c, Member[] majority, Member[] voters, OpenChange? change)
    {
        if (!c.Profile.IsNeverWhole)
            c.TryAwaitWrite(majority, voters, change);
    }
}
