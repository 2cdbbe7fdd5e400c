using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>Who votes, in a system that demotes or removes a silent voter by itself.</summary>
/// <remarks>
/// The lists of the nodes decide, but only about a node that <see cref="Member.MayBeDropped"/>. To lose any other one is a bug.
/// </remarks>
internal static class Voters
{
    /// <summary>A system may want a node to be stable for a while before it gives the vote back.</summary>
    private const long MaxReturnNs = 20_000 * MsNs;

    /// <summary>Notes whether the leader of an undisturbed cluster lists all nodes as voters.</summary>
    public static void NoteFirstList(Conductor c, Member leader)
    {
        var listed = c.Cluster.AskMembers(leader.Name)?.Voters ?? [];
        var hasAll = c.All.All(node => listed.Contains(node.Name));
        foreach (var node in c.All)
            node.BeganAsVoter |= hasAll;
    }

    /// <summary>Those of these nodes that the system has not demoted or removed.</summary>
    public static Member[] Among(Conductor c, Member[] nodes)
    {
        Refresh(c);
        return Array.FindAll(nodes, node => node.Membership == Membership.Voter);
    }

    /// <summary>Reads the list of the latest leader. A removed node may be in a later term than that.</summary>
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

    /// <summary>Whether some node lists so few of these voters that a group of them is no majority any more.</summary>
    /// <remarks>Any node's list counts, because a leader that is cut off may be the only one to know of the change.</remarks>
    public static bool HasLostMajority(Conductor c, Member[] group, Member[] voters)
    {
        Member[] droppable = [.. group.Intersect(voters).Where(node => node.MayBeDropped)];
        return droppable.Length > 0 && c.Others().Except(group).Any() && c.Others().Any(node =>
            c.Cluster.AskMembers(node.Name)?.Voters is { } listed
            && droppable.Any(each => !listed.Contains(each.Name))
            && group.Count(each => listed.Contains(each.Name)) <= listed.Count / 2);
    }

    /// <summary>Gives a healthy cluster the time to make all nodes voters again. If it does, their silence is forgotten.</summary>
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
            ForgetSilence(c, node);
        return waitedNs > 0;
    }

    /// <summary>From now on, only a new silence allows the system to drop this node.</summary>
    public static void ForgetSilence(Conductor c, Member node)
    {
        (node.WasUnreachable, node.Membership) = (false, Membership.Voter);
        foreach (var peer in c.All)
            peer.RegainContact(node.Name);
    }
}
