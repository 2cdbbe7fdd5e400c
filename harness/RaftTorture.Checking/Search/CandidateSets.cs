namespace RaftTorture.Checking.Search;

/// <summary>
/// The candidates for the next operation, for each operation that can be the first one (in order of completion) that is not placed. These
/// are the operations invoked before it completed, except those that took effect and completed before it.
/// </summary>
internal sealed class CandidateSets
{
    private readonly int[] _open;
    private readonly int[] _openStart;
    private readonly int[] _unknownCount;

    /// <param name="calls">
    /// First the operations that took effect, in order of completion, then the unknown ones, in order of invocation.
    /// </param>
    public CandidateSets(Call[] calls, int certainCount, Deadline deadline)
    {
        _openStart = new int[certainCount + 1];
        _unknownCount = new int[certainCount];
        var byInvocation = RadixSort.Order(certainCount, i => calls[i].InvokedAt, deadline);
        _open = FillOpen(calls, byInvocation, deadline);
        FillUnknown(calls, deadline);
    }

    public long Bytes => sizeof(int) * (long)_open.Length;

    /// <summary>The candidates that took effect; at most one per process.</summary>
    public ReadOnlySpan<int> CertainAt(int first) => _open.AsSpan(_openStart[first].._openStart[first + 1]);

    /// <summary>The number of unknown operations that are candidates.</summary>
    public int UnknownAt(int first) => _unknownCount[first];

    private int[] FillOpen(Call[] calls, int[] byInvocation, Deadline deadline)
    {
        var all = new List<int>(2 * byInvocation.Length);
        var open = new List<int>();
        var next = 0;
        for (var first = 0; first < byInvocation.Length; first++)
        {
            deadline.Tick();
            for (; next < byInvocation.Length && calls[byInvocation[next]].InvokedAt < calls[first].CompletedAt; next++)
                open.Insert(~open.BinarySearch(byInvocation[next]), byInvocation[next]);
            all.AddRange(open);
            _openStart[first + 1] = all.Count;
            open.RemoveAt(0);
        }

        return [.. all];
    }

    private void FillUnknown(Call[] calls, Deadline deadline)
    {
        var (certainCount, count) = (_unknownCount.Length, 0);
        for (var first = 0; first < certainCount; first++)
        {
            deadline.Tick();
            while (certainCount + count < calls.Length && calls[certainCount + count].InvokedAt < calls[first].CompletedAt)
                count++;
            _unknownCount[first] = count;
        }
    }
}
