using RaftTorture.Checking.Checkers;

namespace RaftTorture.Checking.Streaming;

/// <summary>
/// A checker that receives events during a run and reports the first violation as soon as it is certain. It never returns a valid verdict:
/// that is left to the check of the whole history.
/// </summary>
/// <remarks>
/// <para>A violation is certain because linearizability is prefix-closed: if an order explained the whole history, it would also
/// explain the part up to this event, with the open operations as unknown (Herlihy and Wing 1990).</para>
/// <para>Memory use depends on the number of open operations and of values that may still be seen, not on the length of the history.
/// For an unknown operation that may change something, a small record is kept until its effect was seen and replaced. If its effect is
/// never seen, the record stays.</para>
/// </remarks>
public interface IStreamingChecker
{
    string Name { get; }

    /// <summary>Processes the next event in real-time order.</summary>
    /// <returns>
    /// An invalid verdict if this event makes the history impossible; otherwise null. After a violation, further events are ignored.
    /// </returns>
    /// <exception cref="HistoryFormatException">The event does not fit the earlier ones.</exception>
    Verdict? Observe(HistoryEvent e);

    /// <summary>
    /// Declares that no further operation will be invoked on a key. Its data is released when its last open operation completes. A key that
    /// is never retired keeps a few values and its unknown operations in memory.
    /// </summary>
    void Retire(string? key);

    /// <summary>The final verdict: the violation, or unknown.</summary>
    Verdict Finish();
}
