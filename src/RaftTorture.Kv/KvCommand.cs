using System.Diagnostics;

namespace RaftTorture.Kv;

/// <summary>A command of the key-value store. Keys and values are text; null means absent.</summary>
public closed record KvCommand
{
    /// <summary>An operation on one key. It may also be part of a transaction.</summary>
    public closed record Simple : KvCommand
    {
        private protected Simple(string key) => Key = key;

        public string Key { get; }
    }

    /// <summary>Reads a key. Outside a transaction it is served through ReadIndex and never logged.</summary>
    public sealed record Get(string Key) : Simple(Key);

    public sealed record Put(string Key, string Value) : Simple(Key);

    public sealed record Delete(string Key) : Simple(Key);

    /// <summary>Appends text to the key's value. An absent key counts as empty.</summary>
    public sealed record Append(string Key, string Suffix) : Simple(Key);

    /// <summary>
    /// Adds to a number and returns the sum. An absent key counts as 0. The value must be a 64-bit number in canonical form, and the sum
    /// must fit; otherwise nothing changes and the result is <see cref="KvResult.NotANumber"/>.
    /// </summary>
    public sealed record Incr(string Key, long Delta) : Simple(Key);

    /// <summary>
    /// Sets the key if its value is <paramref name="Expected"/> (null: if it is absent). Otherwise the result contains the value found.
    /// </summary>
    public sealed record Cas(string Key, string? Expected, string Value) : KvCommand;

    /// <summary>
    /// A transaction as in etcd: if all conditions hold, one list of operations is executed, otherwise the other. All of it is atomic.
    /// </summary>
    /// <remarks>
    /// Operations run in order, and each sees the effects of the earlier ones. Two puts to one key are allowed, and the last one wins.
    /// (etcd refuses them, because they would give one revision to two values; there are no revisions here.) If an <see cref="Incr"/> finds
    /// no number, or a value or the result gets too long, the whole transaction is rolled back.
    /// </remarks>
    public sealed record Txn(ImmutableArray<KvCompare> Compares, ImmutableArray<Simple> OnSuccess, ImmutableArray<Simple> OnFailure) : KvCommand
    {
        public bool Equals(Txn? other) =>
            other is not null && Compares.SequenceEqual(other.Compares) && OnSuccess.SequenceEqual(other.OnSuccess) && OnFailure.SequenceEqual(other.OnFailure);

        public override int GetHashCode() => (Compares.Length * 31 * 31) + (OnSuccess.Length * 31) + OnFailure.Length;
    }
}

/// <summary>One condition of a transaction: compares a key's value with a target.</summary>
/// <param name="Relation">The required relation between value and target.</param>
/// <param name="Target">
/// A text, or null for absence. Absence is equal only to an absent key, and neither less nor greater than anything.
/// </param>
public sealed record KvCompare(string Key, KvRelation Relation, string? Target)
{
    /// <summary>Whether the condition holds for a value; null if the key is absent.</summary>
    public bool Holds(string? value) => Relation switch
    {
        KvRelation.Equal => value == Target,
        KvRelation.NotEqual => value != Target,
        KvRelation.Less => AreTexts(value) && string.CompareOrdinal(value, Target) < 0,
        KvRelation.Greater => AreTexts(value) && string.CompareOrdinal(value, Target) > 0,
        _ => throw new UnreachableException($"{Relation}"),
    };

    private bool AreTexts(string? value) => value is not null && Target is not null;
}

/// <summary>Ordinal comparison of two texts, by UTF-16 code units.</summary>
public enum KvRelation : byte
{
    Equal = 1,
    NotEqual = 2,
    Less = 3,
    Greater = 4,
}
