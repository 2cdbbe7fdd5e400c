using RaftTorture.Checking.Histories;

namespace RaftTorture.Lockstep;

/// <summary>
/// Writes chains of compare-and-sets, in which each link expects the value of the previous one. A replica that skips a link keeps the old
/// value forever, so one read checks all entries. With plain writes, the next write would repair the state.
/// </summary>
/// <remarks>
/// On the first key, a decoy compare-and-set precedes each link. It expects the value that the link is about to write, and so has no
/// effect. A replica that applies both a second time ends up with the decoy's value. A system without compare-and-set gets plain writes.
/// </remarks>
internal sealed class Chains(Conductor c)
{
    /// <summary>The number of chains. One step sends a link of each, because their order does not matter.</summary>
    public const int Count = 8;

    /// <summary>How many links of one chain may be in flight at once.</summary>
    private const int MaxRounds = 4;

    private readonly Chain[] _chains = [.. Enumerable.Range(1, Count).Select(number => new Chain($"chain{number}"))];

    /// <summary>The keys of the chains that have been written.</summary>
    public IEnumerable<string> Keys => _chains.Where(chain => chain.Last is not null).Select(chain => chain.Key);

    /// <summary>Whether the last round of each extension has two values of <see cref="Clients.TearingBytes"/>.</summary>
    public bool HasLargeValues { get; set; }

    /// <summary>The minimum size of the values in the last round of each extension, which are the ones that stay in the state.</summary>
    public int LastBytes { get; set; }

    /// <summary>Commits at least this many entries at a leader that talks only to these followers. It also deletes a key.</summary>
    /// <param name="bytes">The size of each value; 0 for a short one.</param>
    /// <param name="elections">How many election timeouts the leader may take for each batch.</param>
    /// <returns>Whether all were committed.</returns>
    public bool TryExtend(Member leader, Member[] followers, int count, int bytes = 0, double elections = SystemProfile.LongestTimeout)
    {
        var (width, rounds) = (Math.Min(count, Count), Math.Clamp(c.Abilities.MaxOpenRequests / (Count + 1), 1, MaxRounds));
        for (var (done, failures) = (0, 0); done < count;)
        {
            if (failures > 1 || !TryResume(leader, followers, elections))
                return false;
            c.Awaited = $"{leader} to commit {count} writes";
            var links = new List<Request>();
            for (var round = 0; round < rounds && done + links.Count < count; round++)
            {
                var delete = done + links.Count + failures == 0 && width > 1 ? c.Deletes.Take() : null;
                links.AddRange(SendRound(leader, width, bytes, isLast: done + links.Count + width >= count, delete));
            }

            var areAnswered = c.Drive(leader, followers, () => !links.Exists(link => link.IsOpen), elections);
            var committed = links.Count(link => link.IsOk);
            if (!areAnswered && (committed == 0 || !leader.Leads))
                return false;
            (done, failures) = (done + committed, committed == 0 ? failures + 1 : 0);

            // A leader may take only a few writes at a time, or compare before it has applied the earlier ones.
            if (committed < links.Count)
                (width, rounds) = (committed == 0 ? width : Math.Min(committed, width), 1);
        }

        return true;
    }

    /// <inheritdoc cref="TryExtend"/>
    /// <exception cref="SetupFailedException">The leader does not commit them.</exception>
    public void Extend(Member leader, Member[] followers, int count, int bytes = 0)
    {
        // A follower that pulls its entries may turn to a new leader only on its own timer. The longer wait advances its clock too.
        var isCommitted = TryExtend(leader, followers, count, bytes)
            || (leader.Leads && c.WriteUntilOk(leader, followers, 4 * SystemProfile.LongestTimeout)
                && TryExtend(leader, followers, count, bytes));
        SetupFailedException.Require(isCommitted, $"{leader} did not commit {count} writes with {Member.Names(followers)}");
    }

    /// <summary>Sends the next link of the first <paramref name="width"/> chains, and does not wait for the responses.</summary>
    /// <param name="delete">A delete to send in the same step; null for none.</param>
    public Request[] SendRound(Member leader, int width = Count, int bytes = 0, bool isLast = true, Operation? delete = null)
    {
        bytes = Math.Max(bytes, isLast ? LastBytes : 0);
        Operation[] links = [.. _chains.Take(width).Select((chain, n) => NextLink(chain, IsLarge(n) ? Clients.TearingBytes : bytes))];
        Operation[] extra = delete is null ? [] : [delete];
        Request[] requests;
        if (width > 1 && links[0] is { F: Functions.Cas, Key: var key })
        {
            var decoy = new Operation(Functions.Cas, key, Value.Cas(_chains[0].Value, c.Clients.NewValue(0, Symptoms.DecoyPrefix)));

            // The delete replaces the decoy, except in the last round, so that deletes do not shift the index of a snapshot.
            extra = delete is null || isLast ? [decoy, .. extra] : extra;
            var others = c.Clients.SendAll(leader, [.. links[1..], .. extra])[..(width - 1)];
            requests = [.. c.Clients.SendAll(leader, links[0]), .. others];
        }
        else
        {
            requests = c.Clients.SendAll(leader, [.. links, .. extra])[..width];
        }

        foreach (var (chain, request) in _chains.Zip(requests))
            chain.Last = request;
        return requests;

        bool IsLarge(int n) => HasLargeValues && isLast && n % (Count / 2) == 1;
    }

    private Operation NextLink(Chain chain, int bytes)
    {
        var (expected, next) = (chain.Value, chain.Value = c.Clients.NewValue(bytes));
        return c.Abilities.HasCas && expected is not Value.Nil
            ? new Operation(Functions.Cas, chain.Key, Value.Cas(expected, next))
            : new Operation(Functions.Write, chain.Key, next);
    }

    /// <summary>
    /// Reads the chains whose last link may not have committed. The leader first commits a write, so that any lease is valid.
    /// </summary>
    private bool TryResume(Member leader, Member[] followers, double elections)
    {
        var uncertain = Array.FindAll(_chains, chain => chain.Last is { IsOk: false });
        if (uncertain.Length > 0 && !c.WriteUntilOk(leader, followers, elections))
            return false;
        foreach (var (chain, read) in uncertain.Zip(c.TryReadAll(leader, followers, [.. uncertain.Select(chain => chain.Key)])))
        {
            if (read.Completion is Completion.Ok ok)
                (chain.Value, chain.Last) = (ok.Value, read);
        }

        return true;
    }

    private sealed class Chain(string key)
    {
        public string Key => key;

        /// <summary>The key's value if the last request succeeded.</summary>
        public Value Value { get; set; } = Value.Absent;

        public Request? Last { get; set; }
    }
}
