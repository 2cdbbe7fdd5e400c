namespace RaftTorture.Lockstep;

/// <summary>
/// Counts the replays of a power-cut failure with ext4's default mount options. The harness's own options keep unsynced changes at risk for
/// longer, and a maintainer wants to know whether the bug needs them.
/// </summary>
internal sealed class Ext4Replays
{
    /// <summary>One failure answers the question. One pass does not, because the journal may have been committed by chance.</summary>
    private const int MaxAttempts = 3;

    private int _attempts;

    /// <summary>Counts the replays that have reached their power cut; null until one has.</summary>
    public FailureRate? Result { get; private set; }

    public bool IsWanted => Result is not { Failed: > 0 } && _attempts < MaxAttempts;

    /// <param name="hasFailed">Null if the replay has not reached its power cut, or has failed in another way.</param>
    public void Add(bool? hasFailed)
    {
        _attempts++;
        if (hasFailed is { } failed)
            Result = new((Result?.Failed ?? 0) + (failed ? 1 : 0), (Result?.Runs ?? 0) + 1);
    }
}
