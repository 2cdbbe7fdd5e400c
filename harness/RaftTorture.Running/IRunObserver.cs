namespace RaftTorture.Running;

/// <summary>
/// Observes a run as it happens. Called from many threads, on the clients' path: an implementation must be quick and must not throw.
/// </summary>
public interface IRunObserver
{
    void PhaseStarted(PhaseStarted phase);

    /// <param name="type">The type of the completion: ok, fail or info.</param>
    /// <param name="f">The name of the operation.</param>
    /// <param name="latencyNs">From invocation to completion, nanoseconds.</param>
    void OperationCompleted(EventType type, string f, long latencyNs);

    void FaultApplied(Receipt receipt);

    void LeaderChanged(LeaderSeen leader);

    /// <summary>A message for the user, in one line.</summary>
    void Notice(string line);
}

/// <summary>Ignores everything.</summary>
public sealed class NoObserver : IRunObserver
{
    public void PhaseStarted(PhaseStarted phase)
    {
    }

    public void OperationCompleted(EventType type, string f, long latencyNs)
    {
    }

    public void FaultApplied(Receipt receipt)
    {
    }

    public void LeaderChanged(LeaderSeen leader)
    {
    }

    public void Notice(string line)
    {
    }
}
