using RaftTorture.Scenarios.Plans;
using static RaftTorture.Scenarios.Lockstep.Member;

namespace RaftTorture.Scenarios.Lockstep;

/// <summary>What comes after a scenario: everything is let go, and the nodes must agree. The history is checked later.</summary>
/// <remarks>No node restarts, because that would repair its state machine from its log.</remarks>
internal static class Audit
{
    /// <summary>Every node must catch up and have the same state. Then each one leads in turn and is asked for the keys.</summary>
    /// <returns>Null, or what could not be done.</returns>
    /// <exception cref="FindingException">The cluster does not serve, a node stays behind, or replicas differ.</exception>
    public static string? Run(Conductor c)
    {
        var first = Heal(c, "All traffic is delivered again. Each node is made the leader in turn, and is asked for the keys.");
        CompareDigests(c);

        // The first one leads twice, because its first answers may come from a state that it has had since before the scenario.
        return c.Others(first).Prepend(first).Append(first).Select(node => ReadAsLeader(c, node)).ToList().Find(gap => gap is not null);
    }

    /// <summary>Lets go of all that is held, and waits for every node. No leader is deposed: that would cure a stuck follower.</summary>
    /// <returns>The leader.</returns>
    public static Member Heal(Conductor c, string sentence)
    {
        c.Cluster.Record(new LockstepMove(MoveKind.Audit));
        c.Say(sentence);
        c.AllowFlushes();
        c.Unpark();
        var leader = c.Stabilize();
        c.Clients.AbandonAll();
        if (!c.Habits.IsAppliedComparable)
            return leader;
        c.AwaitApplied(leader.Applied);
        return Service.LeaderAmong(c.All) ?? c.Stabilize();
    }

    /// <returns>Whether all nodes have reported a digest of the same position.</returns>
    public static bool CompareDigests(Conductor c)
    {
        c.Awaited = "the digests of the nodes";
        var byPosition = c.Cluster.ReadDigests().GroupBy(digest => digest.Position).ToList();
        if (byPosition.Find(same => same.DistinctBy(digest => digest.Value).Count() > 1) is not { } differing)
            return byPosition is [var only] && only.Count() == c.All.Length;
        var values = string.Join(", ", differing.Select(digest => $"{digest.Node} has {digest.Value}"));
        throw new FindingException(RuleOutcome.Replicas, $"the digests of the nodes differ at position {differing.Key}: {values}");
    }

    /// <summary>Makes a node the leader, and asks it for the keys.</summary>
    /// <returns>Null, or what could not be done.</returns>
    public static string? ReadAsLeader(Conductor c, Member node)
    {
        var leader = Service.LeaderAmong(c.All) ?? c.Stabilize();
        for (var attempt = 0; attempt < 3 && leader != node; attempt++)
        {
            c.Exchange(leader, [node]); // Reads may have made the log longer.
            c.TryElect(node, [.. c.Others(node, leader).Append(leader).Take(c.All.Length / 2)]);
            leader = c.Stabilize();
        }

        if (leader != node)
        {
            // One node need not be able to win, but those without the leader must elect somebody.
            c.Say($"{node} is not elected. {leader} is cut off, and time passes for {Names(c.Others(leader))}.");
            c.AwaitService(c.Others(leader));
            leader = c.Stabilize();
        }

        return leader == node ? ReadKeys(c, node) : $"{node} did not become the leader";
    }

    /// <summary>The leader has just committed a write with all others, so no lease is in doubt.</summary>
    private static string? ReadKeys(Conductor c, Member leader)
    {
        foreach (var key in c.Clients.Keys.DefaultIfEmpty(Clients.UnreadKey))
        {
            var read = c.TryRead(leader, c.Others(leader), key);
            for (var attempt = 1; attempt < 4 && !read.IsOk; attempt++)
            {
                if (c.Stabilize() != leader)
                    return $"{leader} did not stay the leader";
                read = c.TryRead(leader, c.Others(leader), key);
            }

            if (!read.IsOk)
                return $"{leader} did not answer a read of {key}{Clients.ErrorOf(read)}";
        }

        return null;
    }
}
