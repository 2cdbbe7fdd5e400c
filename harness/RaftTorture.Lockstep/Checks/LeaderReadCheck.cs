using RaftTorture.Checking.Histories;

namespace RaftTorture.Lockstep;

/// <summary>
/// Makes each node the leader in turn and reads the keys there, so that wrong data on any replica appears in the history.
/// </summary>
/// <remarks>
/// A node need not become the leader if its local reads agree with the leader's responses. If they differ, it is made the leader after all,
/// so no verdict depends on a local read that may be stale. A node is read again if a later node returns other values, because the history
/// would otherwise look as if an indeterminate write had taken effect in between.
/// </remarks>
internal static class LeaderReadCheck
{
    public static readonly CheckDefinition Definition = new("leader-reads", "what each node returns for reads as the leader");

    /// <param name="readers">The current leader comes first.</param>
    /// <param name="areDigestsEnough">Whether equal digests are enough for a follower that cannot be read.</param>
    /// <param name="electsOne">Whether the first follower must win an election, instead of getting a local read or a transfer.</param>
    /// <returns>Null, or what could not be done.</returns>
    public static string? Read(Conductor c, Member[] readers, bool areDigestsEnough, bool electsOne = false)
    {
        c.AddToTimeline(readers is [var only] ? $"A client reads the keys from {only}."
            : "A client reads the keys from each node, which is made the leader for that if necessary.");
        string[] keys = [.. KeysOf(c).DefaultIfEmpty(Clients.UnreadKey)];
        var (firstGap, values) = ((string?)null, new List<Value>());
        var answers = new Dictionary<Member, Value[]>();
        var outdated =
            readers.Where(node => values.Count == keys.Length && answers.GetValueOrDefault(node)?.SequenceEqual(values) is false);
        foreach (var (index, node) in readers.Concat(outdated).Index())
        {
            if (ReadFrom(node, isElected: electsOne && index == 1) is not { } gap)
            {
                answers[node] = [.. values];
                if (node != readers[0])
                    c.Checks.Complete(Definition);
                continue;
            }

            if (index >= readers.Length)
                firstGap = c.WhyInconclusive ??= $"{node} and a later leader returned different values, and then {gap}";
            else if (c.Profile.NonLeaders.Contains(node.Name) && c.WhyInconclusive is null)
                c.Checks.Waive(Waivers.NeverLeads, node.Name);
            else if (areDigestsEnough && index > 0)
                c.Checks.Waive(Waivers.NotElected);
            else
                firstGap ??= gap;
        }

        return firstGap;

        string? ReadFrom(Member node, bool isElected)
        {
            var mayReadLocally = !isElected && values.Count == keys.Length;
            if (mayReadLocally && c.Cluster.ReadLocally(node.Name, keys)?.SequenceEqual(values) is true)
                return null;
            var leads = c.TryMakeLeader(node, mayTransfer: !isElected);
            return leads ? ReadSettled(c, node, keys, values) : $"{node} did not become the leader";
        }
    }

    /// <summary>
    /// Checks the history of the keys that are read back. The whole history is checked only after the cluster has stopped.
    /// </summary>
    public static bool HasViolation(Conductor c)
    {
        var history = c.Abilities.AllowsStaleReads ? StaleReadPromise.Excuse(c.Cluster.History) : c.Cluster.History;
        return Check(c, history).Validity == Validity.Invalid;
    }

    private static Verdict Check(Conductor c, IReadOnlyList<HistoryEvent> history)
    {
        const long maxBytes = 1L << 28, limitNs = 5000 * SystemProfile.MsNs;
        var (keys, endNs) = (KeysOf(c).ToHashSet(), c.Cluster.ElapsedNs + limitNs);
        var readBack = history.Where(e => e.Key is { } key && keys.Contains(key)).ToList();
        return new LinearizabilityChecker().Check(readBack, new(maxBytes, () => c.Cluster.ElapsedNs > endNs));
    }

    /// <summary>Reads the keys from a leader. If reads may be stale, it repeats that until they are settled.</summary>
    private static string? ReadSettled(Conductor c, Member leader, string[] keys, List<Value> values)
    {
        var passes = !c.Abilities.AllowsStaleReads ? [0]
            : StaleReadPromise.Passes(null, c.LivenessNs, () => c.Cluster.History, history => Check(c, history), c.Cluster.RecordMark);
        foreach (var waitNs in passes)
        {
            if (waitNs > 0)
            {
                c.Elapse(c.All, (double)waitNs / c.Profile.ElectionNs);
                if (c.Stabilize() != leader)
                    return $"{leader} did not stay the leader";
            }

            if (ReadKeys(c, leader, keys, values) is { } gap)
                return gap;
        }

        return null;
    }

    /// <summary>Reads every key from a leader that has just committed a write with all followers, so that any lease is valid.</summary>
    /// <param name="values">Receives the values in the order of the keys.</param>
    private static string? ReadKeys(Conductor c, Member leader, string[] keys, List<Value> values)
    {
        values.Clear();
        foreach (var first in c.TryReadAll(leader, c.Others(leader), keys))
        {
            var (read, key) = (first, first.Operation.Key);
            for (var retry = 0; retry < 3 && !read.IsOk; retry++)
            {
                c.Elapse(c.All, elections: retry); // A new leader may refuse reads until another timeout has passed.
                if (c.Stabilize() != leader)
                    return $"{leader} did not stay the leader";
                read = c.TryRead(leader, c.Others(leader), key);
            }

            if (read.Completion is not Completion.Ok ok)
            {
                ClientServiceCheck.Require(c); // A leader that never answers any read again is a finding.
                return c.WhyInconclusive = $"{leader} did not answer a read of {key}{Clients.ErrorOf(read)}";
            }

            values.Add(ok.Value);
        }

        return null;
    }

    private static IEnumerable<string> KeysOf(Conductor c) => c.Clients.Keys.Concat(c.Chains.Keys);
}
