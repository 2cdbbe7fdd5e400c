using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>Tracks the voters of a system that demotes or removes unreachable nodes by itself.</summary>
/// <remarks>Member lists are trusted only about a node that <see cref="Member.MayBeDropped"/>. Dropping any other node is a bug.</remarks>
internal static class Voters
{
    /// <summary>How long a system may require a node to be stable before it promotes it again.</summary>
    private const long MaxReturnNs = 20_000 * MsNs;

    /// <summary>Notes whether the leader of an undisturbed cluster lists all nodes as voters.</summary>
    public static void NoteFirstList(Conductor c, Member leader)
    {
        var listed = c.Cluster.AskMembers(leader.Name)?.Voters ?? [];
        var hasAll = c.All.All(node => listed.Contains(node.Name));
        foreach (var node in c.All)
            node.BeganAsVoter |= hasAll;
    }

    /// <summary>Returns the given nodes that the system has not demoted or removed.</summary>
    public static Member[] Among(Conductor c, Member[] nodes)
    {
        Refresh(c);
        return Array.FindAll(nodes, node => node.Membership == Membership.Voter);
    }

    /// <summary>
    /// Updates each node's membership from the member list of the latest leader. A removed node may be in a later term than that leader.
    /// </summary>
    public static void Refresh(Conductor c)
    {
        if (!c.All.Any(node => node.MayBeDropped || node.Membership != Membership.Voter))
            return;
        var leader = c.All.Where(node => node.IsPresent && node.Leads).MaxBy(node => node.Term);
        if (leader is null || c.Cluster.AskMembers(leader.Name) is not { } list)
            return;
        foreach (var node in c.All)
        {
            node.Membership = !node.MayBeDropped || list.Voters.Contains(node.Name) ? Membership.Voter
                : list.Has(node.Name) ? Membership.Learner
                : Membership.Removed;
        }
    }

    /// <summary>Whether some node's member list has dropped so many voters that a group is no longer a majority.</summary>
    /// <remarks>Any node's list counts, because a leader that is cut off may be the only one to know of the change.</remarks>
    public static bool HasLostMajority(Conductor c, Member[] group, Member[] voters)
    {
        Member[] droppable = [.. group.Intersect(voters).Where(node => node.MayBeDropped)];
        return droppable.Length > 0 && c.Others().Except(group).Any() && c.Others().Any(node =>
            c.Cluster.AskMembers(node.Name)?.Voters is { } listed
            && droppable.Any(each => !listed.Contains(each.Name))
            && group.Count(each => listed.Contains(each.Name)) <= listed.Count / 2);
    }

    /// <summary>Gives a healthy cluster time to make all nodes voters again. If it does, none counts as unreachable any more.</summary>
    /// <returns>Whether time has passed.</returns>
    public static bool AwaitReturn(Conductor c)
    {
        c.Awaited = "all nodes to be voters again";
        var waitedNs = 0L;
        for (; Among(c, c.All).Length < c.All.Length; waitedNs += c.Profile.ElectionNs)
        {
            if (waitedNs > Math.Max(MaxReturnNs, 15 * c.Profile.ElectionNs))
                return true;
            c.Elapse(c.All, elections: 1);
        }

        foreach (var node in c.All)
            MarkReachable(c, node);
        return waitedNs > 0;
    }

    /// <summary>Marks a node as reachable, so that dropping it counts as a bug until it becomes unreachable again.</summary>
    public static void MarkReachable(Conductor c, Member node)
    {
        (node.WasUnreachable, node.WasInSmallCluster, node.Membership) = (false, false, Membership.Voter);
        foreach (var peer in c.All)
            peer.RegainContact(node.Name);
    }
}
