namespace RaftTorture.Kv;

/// <summary>The result of a command.</summary>
public closed record KvResult
{
    /// <summary>Done. <paramref name="Value"/> is what a get read (null: absent) or the sum of an incr; null for other writes.</summary>
    public sealed record Done(string? Value) : KvResult;

    /// <summary>The compare-and-set found another value and changed nothing.</summary>
    public sealed record CasMiss(string? Observed) : KvResult;

    /// <summary>The transaction was executed. There is one result per operation of the chosen list, as in <see cref="Done"/>.</summary>
    public sealed record TxnDone(bool Succeeded, ImmutableArray<string?> Results) : KvResult
    {
        public bool Equals(TxnDone? other) => other is not null && Succeeded == other.Succeeded && Results.SequenceEqual(other.Results);

        public override int GetHashCode() => Results.Length;
    }

    /// <summary>The key's value is not a 64-bit number, or the sum would not be one. Nothing changed.</summary>
    public sealed record NotANumber(string Key) : KvResult;

    /// <summary>
    /// The value under this key, or the reply including this key's result, would exceed <see cref="KvLimits"/>. Nothing changed. Null: a
    /// key or a list of the command is too long.
    /// </summary>
    public sealed record TooLong(string? Key) : KvResult;

    /// <summary>The session was opened with this number.</summary>
    public sealed record SessionOpened(long Session) : KvResult;

    /// <summary>
    /// The session does not exist and its number will not be used again. This attempt did nothing. An earlier one with the same sequence
    /// number may have been applied while the session existed.
    /// </summary>
    public sealed record SessionExpired : KvResult;

    /// <summary>
    /// The session has moved past this sequence number and its reply is no longer stored. The command may have been applied before.
    /// </summary>
    public sealed record StaleSequence(long LastSequence) : KvResult;
}
