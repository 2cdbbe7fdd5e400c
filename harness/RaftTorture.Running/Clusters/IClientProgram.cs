namespace RaftTorture.Running.Clusters;

/// <summary>
/// A client that runs as a separate process. It may need seconds to start, which must not count against an operation's timeout.
/// </summary>
public interface IClientProgram : IClient
{
    /// <summary>The program and its arguments, for messages.</summary>
    string Command { get; }

    /// <summary>Whether the program has answered a request, with whatever result.</summary>
    bool HasAnswered { get; }

    /// <summary>Starts the program while the cluster is healthy, and waits for its response to an unrecorded read.</summary>
    /// <returns>How long that took; zero if it did not answer.</returns>
    Task<TimeSpan> StartAsync(CancellationToken cancellationToken);

    /// <summary>Starts the program unless it is running, and waits as long as it needs to start.</summary>
    /// <remarks>
    /// It sends no request: a node under a fault would not respond, and the operations that test the fault would never be sent.
    /// </remarks>
    /// <param name="startTime">What <see cref="StartAsync"/> has measured.</param>
    Task RestartAsync(TimeSpan startTime);
}

/// <summary>Operations that test whether the cluster accepts requests. They are not recorded in the history.</summary>
public static class ProbeOperations
{
    public static readonly Operation Read = new(Functions.Read, "nobody-writes-this", Value.Absent);

    public static readonly Operation Write = new(Functions.Write, "nobody-reads-this", Value.Of("1-probe"));
}
