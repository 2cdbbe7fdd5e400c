namespace RaftTorture.Lockstep;

/// <summary>Finds nodes that have applied the same entries, but list different members.</summary>
internal static class MemberListCheck
{
    public static readonly Symptom Disagreement =
        new("lost-members", "Nodes disagree about the membership", Harm.WrongData, RuleOutcome.Replicas, "lists of members differ");

    public static readonly CheckDefinition Definition = new("member-lists", "whether the nodes list the same members", Disagreement);

    /// <exception cref="FindingException">The lists differ.</exception>
    public static void Compare(Conductor c, Member[] nodes)
    {
        if (!c.Profile.AreMembersComparable)
            return;
        if (FindDifference(c, nodes) is { } difference)
            throw new FindingException(Disagreement, difference);
        c.Checks.Complete(Definition);
    }

    /// <summary>Compares the member lists, and retries for a while because a status may lag.</summary>
    /// <returns>A description of the difference, or null if they agree.</returns>
    public static string? FindDifference(Conductor c, Member[] nodes)
    {
        c.Awaited = "the members that the nodes list";
        var difference = AwaitAgreement(c, nodes);

        // Without an applied index, a node with another list may only be behind.
        if (difference is not null && nodes.Any(node => c.Cluster.AskMembers(node.Name) is { Applied: null }))
            return AwaitAgreement(c, FindUpToDate(c, nodes));
        return difference;
    }

    private static string? AwaitAgreement(Conductor c, Member[] nodes)
    {
        var difference = Difference(c, nodes);
        for (var attempt = 1; difference is not null && attempt <= 2 * SystemProfile.LongestTimeout; attempt++)
        {
            c.Elapse(nodes, elections: 1);
            difference = Difference(c, nodes);
        }

        return difference;
    }

    private static string? Difference(Conductor c, Member[] nodes)
    {
        var lists = nodes.Select(node => (Node: node, List: c.Cluster.AskMembers(node.Name))).Where(each => each.List is not null);
        var byIndex = lists.GroupBy(each => each.List!.Applied);
        if (byIndex.FirstOrDefault(same => same.DistinctBy(each => $"{each.List}").Count() > 1) is not { } differing)
            return null;
        var when = differing.Key is { } index ? $"at index {index}" : "after a write on all these nodes";
        return $"the members differ {when}: {string.Join(", ", differing.Select(each => $"{each.Node} lists {each.List}"))}";
    }

    /// <summary>Finds the leader, and the voters that complete a smallest majority for two writes. The second carries the commit.</summary>
    private static Member[] FindUpToDate(Conductor c, Member[] nodes)
    {
        if (ClusterActions.LeaderAmong(c.All) is not { } leader || c.Cluster.AskMembers(leader.Name) is not { } list)
            return [];
        Member[] followers = [.. list.Voters.Select(c.Named).Except([leader])];
        return [leader, .. followers.Intersect(nodes).Where(node => CommitsWith(node) && CommitsWith(node))];

        bool CommitsWith(Member node) =>
            c.WriteUntilOk(leader, [node, .. followers.Except([node]).Take((list.Voters.Count / 2) - 1)], SystemProfile.LongestTimeout);
    }
}
