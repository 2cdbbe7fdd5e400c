namespace RaftTorture.Kv;

/// <summary>
/// Maximum lengths. The state machine itself enforces them, so that no log can lead to a state that cannot be stored, sent or read.
/// </summary>
/// <remarks>They are part of the state machine: servers with different limits would compute different states from the same log.</remarks>
public static class KvLimits
{
    /// <summary>Maximum length of a key, in UTF-16 code units like all lengths below.</summary>
    public const int MaxKeyChars = 1024;

    /// <summary>Maximum length of a value, also of one made by append.</summary>
    public const int MaxValueChars = 1024 * 1024;

    /// <summary>Maximum length of each of a transaction's three lists. This is etcd's default.</summary>
    public const int MaxTxnItems = 128;

    /// <summary>Maximum total length of all keys and values in a transaction. It equals that of the two values of a cas.</summary>
    public const int MaxTxnChars = 2 * MaxValueChars;

    /// <summary>
    /// Maximum total length of all results of a transaction. Sessions store these results, and every snapshot contains them.
    /// </summary>
    public const int MaxReplyChars = MaxTxnChars;

    /// <summary>Maximum size of one item in a snapshot, in bytes. The largest item is a session with the longest possible reply.</summary>
    public const int MaxSnapshotItemBytes = (Utf8BytesPerChar * MaxReplyChars) + (MaxTxnItems * ResultFrameBytes) + SessionNumbersBytes;

    /// <summary>
    /// Maximum size of a request's JSON in bytes, even if every character is escaped. Optional white space is not counted.
    /// </summary>
    public const int MaxRequestBytes = (JsonBytesPerChar * (MaxTxnChars + MaxKeyChars)) + (3 * MaxTxnItems * TxnItemFrameBytes) + RequestFrameBytes;

    private const int Utf8BytesPerChar = 3; // A surrogate pair takes four bytes for its two characters.
    private const int JsonBytesPerChar = 6; // \uXXXX
    private const int ResultFrameBytes = 8; // Presence and length.
    private const int SessionNumbersBytes = 64;
    private const int TxnItemFrameBytes = 64; // Field names, operation and delta.
    private const int RequestFrameBytes = 1024;

    /// <summary>Whether the keys and lists of a command are within the limits. Lengths of values are checked during execution.</summary>
    internal static bool Allow(KvCommand command) => command switch
    {
        KvCommand.Simple simple => AllowKey(simple.Key),
        KvCommand.Cas cas => AllowKey(cas.Key),
        KvCommand.Txn txn => Math.Max(txn.Compares.Length, Math.Max(txn.OnSuccess.Length, txn.OnFailure.Length)) <= MaxTxnItems
            && txn.Compares.All(compare => AllowKey(compare.Key)) && txn.OnSuccess.All(Allow) && txn.OnFailure.All(Allow),
    };

    private static bool AllowKey(string key) => key.Length <= MaxKeyChars;
}
