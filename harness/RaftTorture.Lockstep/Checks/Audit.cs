using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Lockstep;

/// <summary>What comes after a scenario or an episode: everything is let go, and the nodes must agree.</summary>
/// <remarks>No node restarts, because that would repair its state machine from its log.</remarks>
internal static class Audit
{
    /// <summary>The names of checks that may be skipped, and a common reason.</summary>
    public const string EachMajority = "whether each majority serves", EachLeader = "what each node answers as the leader",
        VoterDropped = "the system has demoted or removed a voter by itself";

    /// <summary>Every node must catch up and have the same state. Then each one leads in turn and is asked for the keys.</summary>
    /// <param name="isShort">
    /// Whether no node is asked twice, and equal digests stand in for a follower that cannot be asked. Each majority with the leader must
    /// serve instead.
    /// </param>
    /// <param name="trustsDigests">Whether only the leader is asked if the digests are equal.</param>
    /// <returns>Null, or what could not be done.</returns>
    /// <exception cref="FindingException">The cluster does not serve, a node stays behind, or replicas differ.</exception>
    public static string? Run(Conductor c, bool isShort = false, bool trustsDigests = false)
    {
        var first = Heal(c);
        var areEqual = CompareDigests(c);
        CompareMembers(c, c.All);
        c.Links.LimitBuffers(null);
        if (isShort)
            first = RequireMajoritiesWith(c, first, c.All);

        var followers = Voters.Among(c, c.Others(first));
        if (followers.Length < c.Others(first).Length)
            c.Skip(EachLeader, VoterDropped);

        // The first one leads twice, because its first answers may come from a state that it has had since before the scenario.
        Member[] readers = !isShort ? [first, .. followers, first]
            : areEqual && trustsDigests ? [first]
            : [first, .. followers];
        c.Say(readers is [_] ? $"{first} is asked for the keys." : "Each node is made the leader in turn, and is asked for the keys.");
        var gaps = readers.Select(node => ReadAsLeader(c, node)).ToList();
        if (isShort && areEqual && gaps.Skip(1).Any(gap => gap is not null))
            c.Skip(EachLeader, "one did not become the leader, and equal digests stood in for its answers");
        return isShort && areEqual ? gaps[0] : gaps.Find(gap => gap is not null);
    }

    /// <summary>The checks that cannot run with this system. A digest or a command that its description lacks is named elsewhere.</summary>
    /// <param name="isWhole">Whether the cluster was seen to need exactly a majority.</param>
    public static IEnumerable<TrialOutcome.Skipped> SkippedByHabits(Conductor c, bool isWhole)
    {
        var habits = c.Habits;
        var noTerms = !c.Abilities.ChecksOneLeader ? "'one-leader' is off" : habits.TermProblem ?? "the nodes report no term";
        if (!habits.HasTerms && !c.StatusLag.WasAwaited)
            yield return new("whether a term has two leaders", noTerms);
        if (!habits.HasTerms && c.Quorums.IsOn)
            yield return new(QuorumCheck.NameForLeaders, noTerms);
        if (!habits.HasTerms && c.RunsEpisodes && c.Abilities.CanTransfer)
            yield return new(TransferCheck.Name, noTerms);
        if (!habits.IsAppliedComparable)
            yield return new("whether each node applies all entries", "the followers report no applied index that reaches the leader's");
        else if (c.WatchesApplied && !habits.AppliedOnlyRises)
            yield return new("whether an applied index goes back", "it rises before a commit, it dips, or 'rising-applied' is off");
        if (habits.DigestProblem is { } problem)
            yield return new("whether the digests of the nodes agree", problem);
        if (!habits.AreMembersComparable)
            yield return new("whether the nodes list the same members", "at most one lists them, or they differ without any fault");
        if (!isWhole)
            yield return new(EachMajority, "the cluster was not seen to commit with exactly a majority");
        if (c.RunsEpisodes && !c.Abilities.ChecksMajority)
            yield return new(QuorumCheck.Name, "'majority' is off");
        else if (c.RunsEpisodes && !isWhole && !c.Quorums.IsOn)
            yield return new(QuorumCheck.Name, "the cluster was not seen to commit with exactly a majority");
        if (c.Cluster.Nodes.UsesIoUring)
            yield return new("the timers and disk calls that go through io_uring", "the nodes use it, and the tracer cannot see into it");
        if (habits.FailsAfterPowerCut && !c.HasCutPower)
            yield return new("what a power cut loses", "a node did not start after one, so a kill stood in for it");
    }

    /// <summary>Each follower in turn is one of the few with which the leader must commit, while the rest hears nothing.</summary>
    /// <param name="voters">Those that the system has demoted or removed by itself are left out.</param>
    /// <param name="change">Null unless the operator has asked for other voters.</param>
    /// <returns>The leader afterwards.</returns>
    /// <exception cref="FindingException">A majority does not serve.</exception>
    public static Member RequireMajoritiesWith(Conductor c, Member leader, Member[] voters, OpenChange? change = null)
    {
        voters = Voters.Among(c, voters);
        Member[] followers = [.. voters.Except([leader])];
        foreach (var first in Enumerable.Range(0, followers.Length > 1 ? followers.Length : 0))
            RequireMajority(c, [leader, .. followers.Concat(followers).Skip(first).Take(voters.Length / 2)], voters, change);
        c.Flow(voters);
        return Service.LeaderAmong(voters) ?? leader;
    }

    /// <summary>The followers must elect one of them, and serve. Then the old leader hears of it.</summary>
    /// <inheritdoc cref="RequireMajoritiesWith"/>
    public static Member RequireMajorityWithout(Conductor c, Member leader, Member[] voters, OpenChange? change = null)
    {
        (var before, voters) = (voters.Length, Voters.Among(c, voters));
        if (voters.Length > 2)
            RequireMajority(c, [.. voters.Except([leader]).Take((voters.Length / 2) + 1)], voters, change);
        else if (before > 2)
            c.Skip(EachMajority, VoterDropped);
        c.Elapse(voters, Habits.LongestTimeout, () => voters.Count(node => node.Leads) == 1 && Service.LeaderAmong(voters) is not null);
        return Service.LeaderAmong(voters) ?? leader;
    }

    /// <summary>Checks the keys of the audit now. The whole history is checked when the cluster has ended.</summary>
    public static bool HasViolation(Conductor c)
    {
        const long maxBytes = 1L << 28, limitNs = 5000 * Habits.MsNs;
        var (keys, endNs) = (KeysOf(c).ToHashSet(), c.Cluster.ElapsedNs + limitNs);
        var history = c.Cluster.History.Where(e => e.Key is { } key && keys.Contains(key)).ToList();
        return new LinearizabilityChecker().Check(history, new(maxBytes, () => c.Cluster.ElapsedNs > endNs)).Validity == Validity.Invalid;
    }

    /// <summary>Nodes that have applied the same entries must list the same members.</summary>
    /// <exception cref="FindingException">They do not.</exception>
    public static void CompareMembers(Conductor c, Member[] nodes)
    {
        if (c.Habits.AreMembersComparable && FindDifferentMembers(c, nodes) is { } difference)
            throw new FindingException(RuleOutcome.Replicas, difference) { Symptom = Symptoms.Members };
    }

    /// <summary>Gives a status that lags some time.</summary>
    /// <returns>Null if the lists agree.</returns>
    public static string? FindDifferentMembers(Conductor c, Member[] nodes)
    {
        c.Awaited = "the members that the nodes list";
        var difference = Difference();
        for (var attempt = 1; difference is not null && attempt <= 2 * Habits.LongestTimeout; attempt++, difference = Difference())
            c.Elapse(nodes, elections: 1);
        return difference;

        string? Difference() => nodes.Select(node => (Node: node, List: c.Cluster.AskMembers(node.Name)))
            .Where(each => each.List is not null)
            .GroupBy(each => each.List!.Applied)
            .Where(same => same.DistinctBy(each => $"{each.List}").Count() > 1)
            .Select(same => $"the members differ at index {same.Key}: {string.Join(", ", same.Select(e => $"{e.Node} lists {e.List}"))}")
            .FirstOrDefault();
    }

    /// <summary>Nothing is demanded of a system in which a majority has not sufficed before anything was disturbed.</summary>
    private static void RequireMajority(Conductor c, Member[] majority, Member[] voters, OpenChange? change)
    {
        if (!c.Habits.IsNeverWhole)
            c.TryAwaitService(majority, voters, change);
    }

    /// <summary>Lets go of all that is held, and waits for every node. No leader is deposed: that would cure a stuck follower.</summary>
    /// <returns>The leader.</returns>
    private static Member Heal(Conductor c)
    {
        c.Cluster.Record(new LockstepMove(MoveKind.Audit));
        c.Say("All traffic is delivered again.");
        c.LetGo();
        var leader = c.Stabilize();
        c.Clients.AbandonAll();
        leader = AwaitFollowers(c, leader);
        return Voters.AwaitReturn(c) ? c.Stabilize() : leader;
    }

    /// <returns>The leader afterwards.</returns>
    private static Member AwaitFollowers(Conductor c, Member leader)
    {
        if (c.Habits.IsAppliedComparable)
        {
            c.AwaitApplied(leader.Applied);
            return Service.LeaderAmong(c.All) ?? c.Stabilize();
        }

        if (c.All.Length != 3)
            return leader;

        // Without an applied index, a follower has caught up when the leader commits with it alone.
        foreach (var follower in c.Others(leader))
            c.TryAwaitService([leader, follower]);
        return c.Stabilize();
    }

    /// <returns>Whether all nodes have reported a digest of the same position.</returns>
    private static bool CompareDigests(Conductor c)
    {
        if (!c.Habits.HasDigests)
            return false;
        c.Awaited = "the digests of the nodes";
        var byPosition = c.Cluster.ReadDigests().GroupBy(digest => digest.Position).ToList();
        if (byPosition.Find(same => same.DistinctBy(digest => digest.Value).Count() > 1) is not { } differing)
            return byPosition is [var only] && only.Count() == c.All.Length;
        var values = string.Join(", ", differing.Select(digest => $"{digest.Node} has {digest.Value}"));
        throw new FindingException(RuleOutcome.Replicas, $"the digests of the nodes differ at position {differing.Key}: {values}");
    }

    /// <summary>Makes a node the leader, and asks it for the keys.</summary>
    /// <returns>Null, or what could not be done.</returns>
    private static string? ReadAsLeader(Conductor c, Member node) =>
        c.TryMakeLeader(node) ? ReadKeys(c, node) : $"{node} did not become the leader";

    /// <summary>The leader has just committed a write with all others, so no lease is in doubt.</summary>
    private static string? ReadKeys(Conductor c, Member leader)
    {
        foreach (var first in c.TryReadAll(leader, c.Others(leader), [.. KeysOf(c).DefaultIfEmpty(Clients.UnreadKey)]))
        {
            var (read, key) = (first, first.Operation.Key);
            for (var attempt = 1; attempt < 4 && !read.IsOk; attempt++)
            {
                if (c.Stabilize() != leader)
                    return $"{leader} did not stay the leader";
                read = c.TryRead(leader, c.Others(leader), key);
            }

            if (!read.IsOk)
                return c.WhyUnresolved = $"{leader} did not answer a read of {key}{Clients.ErrorOf(read)}";
        }

        return null;
    }

    private static IEnumerable<string> KeysOf(Conductor c) => c.Clients.Keys.Concat(c.Chains.Keys);
}
