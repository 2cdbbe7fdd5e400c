using System.Runtime.InteropServices;

namespace RaftTorture.Checking.Objects.Banks;

/// <summary>
/// The transfers with unknown outcome, indexed by their effect on the balances. Each may have happened at any time after its invocation.
/// </summary>
internal sealed class UnknownTransfers
{
    /// <summary>The maximum number of distinct transfers that are combined in pairs. If there are more, the first ones are used.</summary>
    private const int MostKindsInPairs = 1000;

    private readonly TransferHistory _history;
    private readonly Deadline _deadline;
    private readonly Dictionary<ulong, List<int>> _bySum = [];

    /// <summary>Created when a search needs it. Most histories are decided without it.</summary>
    private ILookup<ulong, (ulong First, ulong Second)>? _pairs;

    public UnknownTransfers(TransferHistory history, Deadline deadline)
    {
        (_history, _deadline) = (history, deadline);
        for (var transfer = history.CertainCount; transfer < history.Count; transfer++)
            (CollectionsMarshal.GetValueRefOrAddDefault(_bySum, history.Sums[transfer], out _) ??= []).Add(transfer);
    }

    /// <summary>One transfer of each kind that may happen next.</summary>
    /// <param name="end">The first transfer that was invoked too late.</param>
    public IEnumerable<int> Each(BankConfiguration from, int end) => _bySum.Keys.Select(sum => Find(from, end, sum)).Where(transfer => transfer >= 0);

    /// <returns>The first transfer with this sum that may happen next, or -1.</returns>
    public int Find(BankConfiguration from, int end, ulong sum, int besides = -1)
    {
        if (!_bySum.TryGetValue(sum, out var transfers))
            return -1;
        foreach (var transfer in transfers)
        {
            _deadline.Tick();
            if (transfer >= end)
                break;
            if (transfer != besides && (from.Used[Word(transfer)] & Bit(transfer)) == 0)
                return transfer;
        }

        return -1;
    }

    /// <summary>The pairs of transfers that have this sum together and may happen next.</summary>
    public IEnumerable<(int First, int Second)> FindPairs(BankConfiguration from, int end, ulong sum)
    {
        foreach (var (a, b) in (_pairs ??= Pairs())[sum])
        {
            if (Find(from, end, a) is >= 0 and var first && Find(from, end, b, besides: first) is >= 0 and var second)
                yield return (first, second);
        }
    }

    /// <summary>Returns the bitmask of used transfers with these transfers added.</summary>
    public ulong[] With(ulong[] used, ReadOnlySpan<int> transfers)
    {
        if (transfers.Length == 0)
            return used;
        ulong[] more = [.. used];
        foreach (var transfer in transfers)
            more[Word(transfer)] |= Bit(transfer);
        return more;
    }

    private int Word(int transfer) => (transfer - _history.CertainCount) >> 6;

    private ulong Bit(int transfer) => 1UL << (transfer - _history.CertainCount);

    private ILookup<ulong, (ulong First, ulong Second)> Pairs()
    {
        ulong[] kinds = [.. _bySum.Keys.Take(MostKindsInPairs)];
        return kinds.SelectMany((first, i) => _deadline.Watch(kinds[i..]).Select(second => (first, second))).ToLookup(pair => pair.first + pair.second);
    }
}
