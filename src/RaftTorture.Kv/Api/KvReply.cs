using System.Text.Json.Serialization;

namespace RaftTorture.Kv.Api;

/// <summary>
/// The body of every reply to <c>POST /kv</c>. <c>status</c> names the case. Serialize it as <see cref="KvReply"/>, never as a derived
/// type.
/// </summary>
/// <remarks>A reply describes this attempt only. An earlier attempt with the same sequence number may have been applied.</remarks>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "status", UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FailSerialization)]
[JsonDerivedType(typeof(Ok), "ok")]
[JsonDerivedType(typeof(Opened), "opened")]
[JsonDerivedType(typeof(TxnDone), "txn-done")]
[JsonDerivedType(typeof(CasMiss), "cas-miss")]
[JsonDerivedType(typeof(NotANumber), "not-a-number")]
[JsonDerivedType(typeof(TooLong), "too-long")]
[JsonDerivedType(typeof(NotLeader), "not-leader")]
[JsonDerivedType(typeof(NoLeader), "no-leader")]
[JsonDerivedType(typeof(Overloaded), "overloaded")]
[JsonDerivedType(typeof(Unknown), "unknown")]
[JsonDerivedType(typeof(StaleSequence), "stale-sequence")]
[JsonDerivedType(typeof(SessionExpired), "session-expired")]
[JsonDerivedType(typeof(BadRequest), "bad-request")]
public closed record KvReply
{
    /// <summary>The HTTP status of this reply.</summary>
    [JsonIgnore]
    public int HttpStatus => this switch
    {
        Ok or Opened or TxnDone or CasMiss or NotANumber or TooLong => 200,
        NotLeader => 307,
        BadRequest => 400,
        StaleSequence => 409,
        SessionExpired => 410,
        Overloaded => 429,
        NoLeader or Unknown => 503,
    };

    /// <summary>Converts the result of the state machine.</summary>
    public static KvReply From(KvResult result) => result switch
    {
        KvResult.Done done => new Ok(done.Value),
        KvResult.SessionOpened opened => new Opened(opened.Session),
        KvResult.TxnDone txn => new TxnDone(txn.Succeeded, txn.Results),
        KvResult.CasMiss miss => new CasMiss(miss.Observed),
        KvResult.NotANumber notANumber => new NotANumber(notANumber.Key),
        KvResult.TooLong tooLong => new TooLong(tooLong.Key),
        KvResult.StaleSequence stale => new StaleSequence(stale.LastSequence),
        KvResult.SessionExpired => new SessionExpired(),
    };

    /// <summary>Done. The value is what a get read (null: absent) or the sum of an incr; null for other writes.</summary>
    public sealed record Ok(string? Value) : KvReply;

    /// <summary>A session was opened. Send its number with every request in the session.</summary>
    public sealed record Opened(long Session) : KvReply;

    /// <summary>
    /// The transaction was executed: <c>then</c> if it succeeded, otherwise <c>else</c>. There is one result per operation, as the value in
    /// <see cref="Ok"/>.
    /// </summary>
    public sealed record TxnDone(bool Succeeded, ImmutableArray<string?> Results) : KvReply
    {
        public bool Equals(TxnDone? other) => other is not null && Succeeded == other.Succeeded && Results.SequenceEqual(other.Results);

        public override int GetHashCode() => Results.Length;
    }

    /// <summary>The compare-and-set found another value (null: absent) and changed nothing.</summary>
    public sealed record CasMiss(string? Observed) : KvReply;

    /// <summary>The key's value is not a 64-bit number, or the sum would not be one. Nothing changed.</summary>
    public sealed record NotANumber(string Key) : KvReply;

    /// <summary>
    /// The value under this key, or the reply, would exceed its limit. Nothing changed. Null: the command itself is too long.
    /// </summary>
    public sealed record TooLong(string? Key) : KvReply;

    /// <summary>
    /// Not done, because this node is not the leader. The location, also sent in the Location header, is a hint and may be null or
    /// outdated.
    /// </summary>
    public sealed record NotLeader(string Leader, string? Location) : KvReply;

    /// <summary>Not done, and no leader is known. Try again, or try another node.</summary>
    public sealed record NoLeader : KvReply;

    /// <summary>Not done, because this node is overloaded. Try again later.</summary>
    public sealed record Overloaded(string Reason) : KvReply;

    /// <summary>The outcome is unknown: the command may have been applied, may still be applied, or never will be.</summary>
    public sealed record Unknown(string Reason) : KvReply;

    /// <summary>The session has moved on and the reply is no longer stored. The command may have been applied before.</summary>
    public sealed record StaleSequence(long LastSequence) : KvReply;

    /// <summary>
    /// The session does not exist and its number will not be used again. This attempt was not applied; an earlier one may have been.
    /// </summary>
    public sealed record SessionExpired : KvReply;

    /// <summary>Not done: the request is invalid.</summary>
    public sealed record BadRequest(string Reason) : KvReply;
}
