using System.Diagnostics;

namespace RaftTorture.Kv;

/// <summary>What the state machine stores for one client (thesis 6.3). Immutable: every use creates a new one.</summary>
/// <remarks>
/// A client sends one command at a time. The last reply is therefore enough to answer a retry without applying the command again.
/// </remarks>
internal sealed class Session(long number, long ttlMs, long lastUsedMs, long lastSequence, KvResult? lastReply)
{
    private const byte Kind = 2;

    public long Number { get; } = number;

    public long TtlMs { get; } = ttlMs;

    /// <summary>Log time of its last command, or of its opening if there was none.</summary>
    public long LastUsedMs { get; } = lastUsedMs;

    /// <summary>0 before the first command.</summary>
    public long LastSequence { get; } = lastSequence;

    /// <summary>The reply to that command; null before the first.</summary>
    public KvResult? LastReply { get; } = lastReply;

    public ulong Hash { get; } = HashOf([number, ttlMs, lastUsedMs, lastSequence], lastReply);

    /// <summary>Log time at which the session expires unless it is used before.</summary>
    public long ExpiresAtMs => TtlMs > long.MaxValue - LastUsedMs ? long.MaxValue : LastUsedMs + TtlMs;

    public static Session Opened(long number, long ttlMs, long nowMs) => new(number, ttlMs, nowMs, lastSequence: 0, lastReply: null);

    public Session Used(long nowMs) => new(Number, TtlMs, nowMs, LastSequence, LastReply);

    public Session Answered(long nowMs, long sequence, KvResult reply) => new(Number, TtlMs, nowMs, sequence, reply);

    private static ulong HashOf(ReadOnlySpan<long> numbers, KvResult? reply)
    {
        var hash = new ItemHash(Kind);
        foreach (var each in numbers)
            hash.Add(each);
        AddReply(reply, ref hash);
        return hash.Value;
    }

    private static void AddReply(KvResult? reply, ref ItemHash hash)
    {
        switch (reply)
        {
            case null:
                hash.Add(0);
                break;
            case KvResult.Done done:
                hash.Add(1);
                hash.Add(done.Value);
                break;
            case KvResult.CasMiss miss:
                hash.Add(2);
                hash.Add(miss.Observed);
                break;
            case KvResult.TxnDone txn:
                hash.Add(txn.Succeeded ? 3 : 4);
                hash.Add(txn.Results.Length);
                foreach (var result in txn.Results)
                    hash.Add(result);
                break;
            case KvResult.NotANumber notANumber:
                hash.Add(5);
                hash.Add(notANumber.Key);
                break;
            case KvResult.TooLong tooLong:
                hash.Add(6);
                hash.Add(tooLong.Key);
                break;
            default:
                // The other results are about the session itself and never stored in one.
                throw new UnreachableException($"{reply}");
        }
    }
}
