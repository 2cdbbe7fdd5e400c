using RaftTorture.Kv.Api;

namespace RaftTorture.Client;

/// <summary>The next step that a <see cref="ClientSession"/> requests.</summary>
public closed record SessionStep
{
    /// <summary>Send <see cref="ClientSession.Request"/> to this node.</summary>
    public sealed record Send(string Node) : SessionStep;

    public sealed record Wait(TimeSpan Duration) : SessionStep;

    public sealed record End(KvOutcome Outcome) : SessionStep;
}

/// <summary>The result of one step of a <see cref="ClientSession"/>.</summary>
public closed record AttemptResult
{
    /// <summary>The node replied.</summary>
    public sealed record Replied(KvReply Reply) : AttemptResult;

    /// <summary>The request certainly did not reach the node.</summary>
    public sealed record NotSent(string Reason) : AttemptResult;

    /// <summary>The request may have arrived, but there was no valid reply.</summary>
    public sealed record NoAnswer(string Reason) : AttemptResult;

    /// <summary>The requested wait is over.</summary>
    public sealed record Waited : AttemptResult;

    /// <summary>The caller's deadline has passed, and no request is in flight.</summary>
    public sealed record DeadlinePassed : AttemptResult;
}
