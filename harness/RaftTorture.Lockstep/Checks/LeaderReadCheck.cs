using RaftTorture.Checking.Checkers;

namespace RaftTorture.Lockstep;

/// <summary>Makes each node the leader and reads the keys there, so that a wrong state of any replica gets into the history.</summary>
internal static class LeaderReadCheck
{
    public static readonly CheckDefinition Definition = new("leader-reads", "what each node returns for reads as the leader");

    /// <param name="readers">The current leader comes first.</param>
    /// <param name="areDigestsEnough">Whether equal digests stand in for a follower that cannot be read.</param>
    /// <returns>Null, or what could not be done.</returns>
    public static string? Read(Conductor c, Member[] readers, bool areDigestsEnough)
    {
        c.AddToTimeline(readers is [var only] ? $"A client reads the keys from {only}."
            : "Each node is made the leader in turn, and a client reads the keys from it.");
        string? firstGap = null;
        foreach (var (index, node) in readers.Index())
        {
            var gap = c.TryMakeLeader(node) ? ReadKeys(c, node) : $"{node} did not become the leader";
            if (gap is not null && c.Profile.NonLeaders.Contains(node.Name) && c.WhyInconclusive is null)
                c.Checks.Waive(Waivers.NeverLeads, node.Name);
            else if (gap is not null && areDigestsEnough && index > 0)
                c.Checks.Waive(Waivers.NotElected);
            else if (gap is not null)
                firstGap ??= gap;
            else if (node != readers[0])
                c.Checks.Complete(Definition);
        }

        return firstGap;
    }

    /// <summary>
    /// Checks the history of the keys that are read back. The whole history is checked only after the cluster has stopped.
    /// </summary>
    public static bool HasViolation(Conductor c)
    {
        const long maxBytes = 1L << 28, limitNs = 5000 * SystemProfile.MsNs;
        var (keys, endNs) = (KeysOf(c).ToHashSet(), c.Cluster.ElapsedNs + limitNs);
        var history = c.Cluster.History.Where(e => e.Key is { } key && keys.Contains(key)).ToList();
        return new LinearizabilityChecker().Check(history, new(maxBytes, () => c.Cluster.ElapsedNs > endNs)).Validity == Validity.Invalid;
    }

    /// <summary>Reads every key from a leader that has just committed a write with all followers, so that any lease is valid.</summary>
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
                return c.WhyInconclusive = $"{leader} did not answer a read of {key}{Clients.ErrorOf(read)}";
        }

        return null;
    }

    private static IEnumerable<string> KeysOf(Conductor c) => c.Clients.Keys.Concat(c.Chains.Keys);
}
