namespace RaftTorture.Replica;

/// <summary>
/// Where a replica sends its output: sockets in a node, a simulated network in the simulator. Calls must not block or call back.
/// </summary>
public interface IOutbox
{
    /// <summary>Sends a message. The network may lose it.</summary>
    void Send(Message message);

    /// <summary>Answers a client's request. Called at most once per request.</summary>
    void Answer(long requestId, ClientAnswer answer);

    /// <summary>Reports that role, term or known leader changed.</summary>
    void RoleChanged(Role role, Term term, NodeId? leader);

    /// <summary>Reports a new configuration. Messages now go to its members.</summary>
    void Configured(Configuration configuration);

    /// <summary>Logs a warning for the operator. The receiver limits the rate, so the same warning may be sent often.</summary>
    void Warn(string sentence);
}
