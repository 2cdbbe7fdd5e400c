namespace RaftTorture.Checking.Search;

/// <summary>
/// The operations of one object for the generic search: first those that took effect, in order of completion, then the unknown ones, in
/// order of invocation. Failed operations and unknown reads are omitted, because they have no influence on the result.
/// </summary>
internal sealed class ModelHistory
{
    private readonly bool _looksAtProcess;

    // Created when a search starts. Many histories are decided without one.
    private OperationClasses? _classes;
    private CandidateSets? _open;

    /// <param name="calls">The calls of one object, in order of invocation.</param>
    /// <param name="isReadOnly">See <see cref="Models.IModel{TState}.IsReadOnly"/>.</param>
    /// <param name="looksAtProcess">See <see cref="Models.IModel{TState}.LooksAtProcess"/>.</param>
    public ModelHistory(IReadOnlyList<Call> calls, Predicate<Call> isReadOnly, bool looksAtProcess, Deadline deadline)
    {
        _looksAtProcess = looksAtProcess;
        var (certain, unknown) = (new List<Call>(calls.Count), new List<Call>());
        foreach (var call in calls)
        {
            deadline.Tick();
            if (call.IsOk || call.IsCasMiss)
                certain.Add(call);
            else if (call.IsUnknown && !isReadOnly(call))
                unknown.Add(call);
        }

        CertainCount = certain.Count;
        Calls = new Call[CertainCount + unknown.Count];
        (IsReadOnly, ByInvocation) = (new bool[Calls.Length], new int[Calls.Length]);
        var byCompletion = RadixSort.Order(CertainCount, i => certain[i].CompletedAt, deadline);
        for (var i = 0; i < CertainCount; i++)
        {
            deadline.Tick();
            var call = Calls[i] = certain[byCompletion[i]];
            (IsReadOnly[i], ByInvocation[byCompletion[i]]) = (isReadOnly(call), i);
        }

        unknown.CopyTo(Calls, CertainCount);
        for (var i = CertainCount; i < Calls.Length; i++)
            ByInvocation[i] = i;
    }

    public Call[] Calls { get; }

    public int CertainCount { get; }

    public bool[] IsReadOnly { get; }

    /// <summary>The operations that took effect in order of invocation, then the unknown ones.</summary>
    public int[] ByInvocation { get; }

    /// <summary>Available after <see cref="MakeReady"/>.</summary>
    public OperationClasses Classes => _classes!;

    /// <summary>Available after <see cref="MakeReady"/>.</summary>
    public CandidateSets Open => _open!;

    public long Bytes => Open.Bytes + (64L * Calls.Length);

    /// <summary>Prepares the tables for a search.</summary>
    public void MakeReady(Deadline deadline)
    {
        _classes ??= new OperationClasses(deadline.Watch(Calls), _looksAtProcess);
        _open ??= new CandidateSets(Calls, CertainCount, deadline);
    }

    /// <summary>All invocations and completions in real-time order. Unknown operations have no completion.</summary>
    public IEnumerable<(int Operation, bool IsEnd)> Events(Deadline deadline)
    {
        var ended = 0;
        foreach (var operation in deadline.Watch(RadixSort.Order(Calls.Length, i => Calls[i].InvokedAt, deadline)))
        {
            for (; ended < CertainCount && Calls[ended].CompletedAt < Calls[operation].InvokedAt; ended++)
                yield return (ended, true);
            yield return (operation, false);
        }

        for (; ended < CertainCount; ended++)
            yield return (ended, true);
    }
}
