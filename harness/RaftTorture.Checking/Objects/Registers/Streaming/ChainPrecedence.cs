namespace RaftTorture.Checking.Objects.Registers.Streaming;

/// <summary>
/// The real-time order of chains. One chain precedes another if one of its operations returned before an operation of the other was
/// invoked. A linearization exists exactly as long as no two chains precede each other (equivalent to the zones of Gibbons and Korach).
/// </summary>
/// <remarks>
/// A chain (<see cref="ValueChain"/>) is a written value and the values that compare-and-sets derived from it. A position is an index in
/// the history. A chain is <em>found</em> at the first completion that shows that its value was in the register.
/// </remarks>
internal sealed class ChainPrecedence
{
    /// <summary>Sorted by <see cref="ValueChain.FirstReturn"/>, which is the order in which they were found.</summary>
    private readonly List<ValueChain> _chains = [];

    public int Count => _chains.Count;

    public void Add(ValueChain chain) => _chains.Add(chain);

    /// <summary>Records that an operation of a chain was invoked at this position.</summary>
    /// <returns>A chain that would have to come both before and after it, or null.</returns>
    public ValueChain? Extend(ValueChain chain, long call)
    {
        var known = chain.LastCall;
        if (call <= known)
            return null;
        chain.LastCall = call;

        // Chains found before the previous last invocation have already been compared.
        for (var i = CountBefore(call) - 1; i >= 0 && _chains[i].FirstReturn >= known; i--)
        {
            if (_chains[i] != chain && _chains[i].LastCall > chain.FirstReturn)
                return _chains[i];
        }

        return null;
    }

    /// <summary>
    /// Removes chains whose values cannot be seen any more without a violation, because another chain, found before the horizon, must come
    /// after them. A removed chain that was itself found before the horizon cannot contradict other chains any more.
    /// </summary>
    /// <param name="horizon">No operation that may still report a value was invoked before this position.</param>
    /// <returns>The chains whose values can be discarded. A chain may be returned more than once.</returns>
    public List<ValueChain> RemoveObsolete(long horizon)
    {
        var settledCount = CountBefore(horizon);
        var latest = _chains.Take(settledCount).MaxBy(chain => chain.LastCall);
        var secondCall = _chains.Take(settledCount).Where(chain => chain != latest).Select(chain => chain.LastCall).DefaultIfEmpty(long.MinValue).Max();
        var overwritten = _chains.FindAll(IsOverwritten);
        _chains.RemoveAll(chain => chain.FirstReturn < horizon && IsOverwritten(chain));
        return overwritten;

        bool IsOverwritten(ValueChain chain) => latest is not null && chain.FirstReturn < (chain == latest ? secondCall : latest.LastCall);
    }

    /// <summary>The remaining chains, in order.</summary>
    public IReadOnlyList<ValueChain> Chains => _chains;

    /// <summary>The number of chains found before a position.</summary>
    private int CountBefore(long time) => _chains.CountBelow(time, chain => chain.FirstReturn);
}
