namespace RaftTorture.Kv;

/// <summary>
/// A command in the log: a client's command in its session, which makes it exactly-once (thesis 6.3), or the start or end of a session.
/// </summary>
public closed record LogCommand
{
    /// <summary>Opens a session. Its number is the index of this entry, and therefore unique.</summary>
    /// <param name="TtlMs">
    /// The session expires after this much log time without a command. The leader writes its own setting into the entry. If each server
    /// used its own configuration instead, different settings would lead to different states.
    /// </param>
    public sealed record OpenSession(long TtlMs) : LogCommand;

    /// <summary>A command that is applied at most once per session and sequence number.</summary>
    /// <param name="Sequence">Starts at 1 and increases by one with each new command. A retry uses the same number.</param>
    public sealed record InSession(long Session, long Sequence, KvCommand Command) : LogCommand;

    /// <summary>Closes a session before it expires.</summary>
    public sealed record CloseSession(long Session) : LogCommand;

    /// <summary>A command without a session. It is applied once per log entry, so a client that retries may apply it twice.</summary>
    public sealed record Once(KvCommand Command) : LogCommand;
}
