namespace RaftTorture.Scenarios.Workloads;

/// <summary>
/// The wait for the end of a stall, in rounds of one time limit. Overload explains only a stall that ends with it, so a round in which
/// the harness's own timers were late is followed by another.
/// </summary>
internal sealed class StallWait
{
    /// <summary>The share of a period for which timers must be late on an overloaded machine.</summary>
    public const int OverloadedPercent = 10;

    private const int MaxRounds = 3;

    private int _rounds;

    /// <summary>Whether overload may explain a stall that has lasted through all rounds so far.</summary>
    public bool IsInDoubt { get; private set; }

    /// <summary>Ends a round. The longer a stall lasts, the more load it takes to explain it, because spinning nodes cause some.</summary>
    /// <returns>Whether to wait for another round.</returns>
    public bool EndRound(long lateNs, long lengthNs)
    {
        _rounds++;
        IsInDoubt = lateNs > 0 && 100 * lateNs >= _rounds * OverloadedPercent * lengthNs;
        return IsInDoubt && _rounds < MaxRounds;
    }

    /// <summary>Makes the verdict unknown if it is in doubt. So is a late recovery, which may have been too slow anyway.</summary>
    public Verdict Excuse(Verdict verdict) => !IsInDoubt || verdict.Validity == Validity.Unknown ? verdict : verdict with
    {
        Validity = Validity.Unknown,
        Summary = LivenessVerdict.Overloaded(verdict.Validity == Validity.Invalid ? verdict.Summary : "a stall outlasted its time limit"),
    };
}
