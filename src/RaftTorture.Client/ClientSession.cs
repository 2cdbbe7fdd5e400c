using System.Collections.Immutable;
using RaftTorture.Kv;
using RaftTorture.Kv.Api;

namespace RaftTorture.Client;

/// <summary>
/// The retry logic of a client, without I/O: where to send a command, when to retry, and which outcome to report. Each call takes the
/// result of the last step and returns the next one.
/// </summary>
/// <remarks>
/// Every command starts at the home node, so that clients stay on both sides of a partition. The first write opens a session. A retry
/// repeats session and sequence number, and is therefore harmless. Once an attempt of a write may have arrived, the command can end only as
/// done or unknown, not as failed. After an unknown outcome the session continues. The abandoned command is then applied before the next
/// one or not at all.
/// </remarks>
public sealed class ClientSession
{
    private static readonly KvResult Closed = new KvResult.Done(null);

    private readonly ImmutableArray<string> _nodes;
    private readonly string _home;
    private readonly Backoff _backoff;
    private long? _session;
    private long _sequence;
    private ClientCall? _call;

    /// <param name="nodes">All nodes, in the order in which they are tried.</param>
    /// <param name="home">The node where each command starts; one of <paramref name="nodes"/>.</param>
    /// <param name="seed">Seed of the random pauses.</param>
    /// <param name="options">Timeouts and pauses.</param>
    public ClientSession(IEnumerable<string> nodes, string home, ulong seed, KvClientOptions options)
    {
        _nodes = [.. nodes];
        if (!_nodes.Contains(home))
            throw new ArgumentException($"the home node {home} must be one of the nodes {string.Join(' ', _nodes)}", nameof(home));
        _home = home;
        _backoff = new Backoff(seed, options.MinWait, options.MaxWait);
    }

    /// <summary>The request to send now: the current command, or the request that opens its session.</summary>
    public KvRequest Request => IsOpening ? KvRequest.Open : Current.Request;

    private ClientCall Current => _call ?? throw new InvalidOperationException("no command is in progress");

    /// <summary>Whether the current write needs a session first.</summary>
    private bool IsOpening => Current.Kind == ClientCall.Kinds.Write && Current.Request.Session is null;

    /// <summary>Starts a command. The previous one must have ended.</summary>
    public SessionStep Begin(KvCommand command) =>
        Start(KvRequest.From(command), command is KvCommand.Get ? ClientCall.Kinds.Read : ClientCall.Kinds.Write);

    /// <summary>Starts to close the session. Ends immediately if none is open.</summary>
    public SessionStep BeginClose()
    {
        RequireNoOpenCommand();
        return _session is { } session
            ? Start(KvRequest.Close(session), ClientCall.Kinds.Close)
            : new SessionStep.End(new KvOutcome.Done(Closed));
    }

    /// <summary>Takes the result of the last step and returns the next step.</summary>
    public SessionStep Advance(AttemptResult result) => result switch
    {
        AttemptResult.Replied replied => IsOpening ? OnReplyToOpening(replied.Reply) : OnReply(replied.Reply),
        AttemptResult.NotSent notSent => TryNextNode(notSent.Reason),
        AttemptResult.NoAnswer noAnswer => OnUnknownOutcome(noAnswer.Reason),
        AttemptResult.Waited => new SessionStep.Send(Current.Node),
        AttemptResult.DeadlinePassed => GiveUp($"the deadline has passed; {Current.LastFailure}"),
    };

    private SessionStep.Send Start(KvRequest request, ClientCall.Kinds kind)
    {
        RequireNoOpenCommand();
        _call = new ClientCall(request, kind, _home);
        _backoff.Reset();
        if (kind == ClientCall.Kinds.Write)
            AssignSequence();
        return new SessionStep.Send(_home);
    }

    private void RequireNoOpenCommand()
    {
        if (_call is not null)
            throw new InvalidOperationException(
                "a command is still in progress: a session executes one at a time, because the server stores only its last reply");
    }

    /// <summary>Gives the current command the next sequence number of the session, if one is open.</summary>
    private void AssignSequence()
    {
        if (_session is not null)
            Current.Request = Current.Request with { Session = _session, Sequence = ++_sequence };
    }

    private SessionStep OnReplyToOpening(KvReply reply)
    {
        if (reply is not KvReply.Opened opened)
            return OnNotApplied(reply) ?? OnUnknownOutcome(reply is KvReply.Unknown unknown ? unknown.Reason : $"unexpected reply to opening a session: {reply}");

        _session = opened.Session;
        _sequence = 0;
        AssignSequence();
        return new SessionStep.Send(Current.Node);
    }

    private SessionStep OnReply(KvReply reply) => reply switch
    {
        _ when Current.ResultIn(reply) is { } result => End(new KvOutcome.Done(result)),
        KvReply.StaleSequence => OnStaleSequence(),
        KvReply.SessionExpired => OnExpired(),
        KvReply.Unknown unknown => OnUnknownOutcome(unknown.Reason),
        _ => OnNotApplied(reply) ?? OnUnknownOutcome($"unexpected reply to {Current.Request.Op}: {reply}"),
    };

    /// <summary>The next step after a reply that guarantees that this attempt did nothing; null for other replies.</summary>
    private SessionStep? OnNotApplied(KvReply reply) => reply switch
    {
        KvReply.NotLeader notLeader => OnRedirect(notLeader.Leader),
        KvReply.NoLeader => TryNextNode("no leader"),
        KvReply.Overloaded overloaded => TryAgainLater(overloaded.Reason),
        KvReply.BadRequest bad => GiveUp(bad.Reason),
        _ => null,
    };

    // The first redirect is followed immediately. A second one in a row means that the nodes disagree about the leader, for example during
    // an election, so the client waits.
    private SessionStep OnRedirect(string leader)
    {
        if (!_nodes.Contains(leader))
            return TryNextNode($"redirected to the leader {leader}, which this client does not know");

        Current.RecordFailure($"redirected to the leader {leader}");
        Current.Node = leader;
        Current.RedirectsInRow++;
        return Current.RedirectsInRow > 1 ? Wait() : new SessionStep.Send(leader);
    }

    // Opening a session leaves the command itself in no doubt. If that reply is lost, the unused session expires and does no harm.
    private SessionStep.Wait OnUnknownOutcome(string reason)
    {
        if (!IsOpening)
            Current.MayHaveArrived = true;
        return TryNextNode(reason);
    }

    private SessionStep.End OnStaleSequence()
    {
        Current.MayHaveArrived = true;
        return GiveUp("its sequence number was used before, and the reply is no longer stored");
    }

    // The session has expired, so attempts that are still in flight will not be applied. If no earlier attempt is in doubt, the command was
    // never applied and can be retried in a new session.
    private SessionStep OnExpired()
    {
        _session = null;
        if (Current.Kind == ClientCall.Kinds.Close)
            return End(new KvOutcome.Done(Closed));
        if (Current.MayHaveArrived)
            return GiveUp("its session expired, and an earlier attempt may have been applied");
        Current.Request = Current.Request with { Session = null, Sequence = null };
        return TryAgainLater("the session expired");
    }

    // Stays at this node, because another one would only redirect back to it.
    private SessionStep.Wait TryAgainLater(string reason)
    {
        Current.RecordFailure(reason);
        Current.RedirectsInRow = 0;
        return Wait();
    }

    private SessionStep.Wait TryNextNode(string reason)
    {
        Current.RecordFailure(reason);
        Current.Node = _nodes[(_nodes.IndexOf(Current.Node) + 1) % _nodes.Length];
        Current.RedirectsInRow = 0;
        return Wait();
    }

    private SessionStep.Wait Wait() => new(_backoff.Next());

    // A read has no effect, so without an answer it counts as failed.
    private SessionStep.End GiveUp(string reason) =>
        End(Current.MayHaveArrived && Current.Kind != ClientCall.Kinds.Read ? new KvOutcome.Unknown(reason) : new KvOutcome.Failed(reason));

    private SessionStep.End End(KvOutcome outcome)
    {
        if (Current.Kind == ClientCall.Kinds.Close)
            _session = null;
        _call = null;
        return new SessionStep.End(outcome);
    }
}

/// <summary>The command that a client session is executing.</summary>
internal sealed class ClientCall(KvRequest request, ClientCall.Kinds kind, string node)
{
    private (string Node, string Reason)? _lastFailure; // Reported only if the command fails.

    public enum Kinds
    {
        /// <summary>A read, which is outside the log and the session.</summary>
        Read,

        /// <summary>A command in a session.</summary>
        Write,

        /// <summary>Closes a session.</summary>
        Close,
    }

    public Kinds Kind { get; } = kind;

    /// <summary>The request that every attempt sends. It has no session number until a session is open.</summary>
    public KvRequest Request { get; set; } = request;

    /// <summary>The node of the current attempt, or of the next one while waiting.</summary>
    public string Node { get; set; } = node;

    public bool MayHaveArrived { get; set; }

    public int RedirectsInRow { get; set; }

    public string LastFailure => _lastFailure is var (node, reason) ? $"last attempt at {node}: {reason}" : "nothing was tried";

    public void RecordFailure(string reason) => _lastFailure = (Node, reason);

    /// <summary>The result in a reply; null if the reply contains none or does not match the request.</summary>
    public KvResult? ResultIn(KvReply reply) => (Request.Op, reply) switch
    {
        (not KvOp.Txn, KvReply.Ok ok) => new KvResult.Done(ok.Value),
        (KvOp.Txn, KvReply.TxnDone txn) => new KvResult.TxnDone(txn.Succeeded, txn.Results),
        (KvOp.Cas, KvReply.CasMiss miss) => new KvResult.CasMiss(miss.Observed),
        (KvOp.Incr or KvOp.Txn, KvReply.NotANumber notANumber) => new KvResult.NotANumber(notANumber.Key),
        (not (KvOp.Get or KvOp.Close), KvReply.TooLong tooLong) => new KvResult.TooLong(tooLong.Key),
        _ => null,
    };
}
