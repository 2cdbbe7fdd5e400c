namespace RaftTorture.Checking.Models;

/// <summary>A map from keys to values. Maps with the same pairs are equal.</summary>
/// <remarks>A search compares maps far more often than it changes them, so they are stored as arrays with a cached hash code.</remarks>
public sealed class ValueMap : IEquatable<ValueMap>
{
    public static readonly ValueMap Empty = new([], 0);

    private readonly KeyValuePair<Value, Value>[] _pairs;

    /// <summary>The sum of the hash codes of the pairs.</summary>
    private readonly int _hash;

    private ValueMap(KeyValuePair<Value, Value>[] pairs, int hash) => (_pairs, _hash) = (pairs, hash);

    public int Count => _pairs.Length;

    /// <summary>Sorted by key.</summary>
    public IEnumerable<Value> Values => _pairs.Select(pair => pair.Value);

    /// <summary>Sorted by key.</summary>
    internal IEnumerable<KeyValuePair<Value, Value>> Pairs => _pairs;

    /// <param name="pairs">No two have the same key.</param>
    internal static ValueMap Of(IEnumerable<KeyValuePair<Value, Value>> pairs)
    {
        KeyValuePair<Value, Value>[] sorted = [.. pairs.OrderBy(pair => pair.Key, ValueOrder.Instance)];
        return new ValueMap(sorted, sorted.Aggregate(0, (sum, pair) => unchecked(sum + HashOf(pair))));
    }

    /// <returns>Null if the key is absent.</returns>
    public Value? Get(Value key) => Find(key) is >= 0 and var at ? _pairs[at].Value : null;

    public ValueMap With(Value key, Value value)
    {
        var (at, pair) = (Find(key), new KeyValuePair<Value, Value>(key, value));
        if (at < 0)
            return new ValueMap([.. _pairs.AsSpan(0, ~at), pair, .. _pairs.AsSpan(~at)], unchecked(_hash + HashOf(pair)));
        KeyValuePair<Value, Value>[] changed = [.. _pairs];
        changed[at] = pair;
        return new ValueMap(changed, unchecked(_hash - HashOf(_pairs[at]) + HashOf(pair)));
    }

    public ValueMap Without(Value key) =>
        Find(key) is >= 0 and var at ? new ValueMap([.. _pairs.AsSpan(0, at), .. _pairs.AsSpan(at + 1)], unchecked(_hash - HashOf(_pairs[at]))) : this;

    public bool Equals(ValueMap? other)
    {
        if (other is null || other._hash != _hash || other.Count != Count)
            return false;
        for (var i = 0; i < _pairs.Length; i++)
        {
            // KeyValuePair does not implement equality, and the default comparison of structs is slow.
            if (!_pairs[i].Value.Equals(other._pairs[i].Value) || !_pairs[i].Key.Equals(other._pairs[i].Key))
                return false;
        }

        return true;
    }

    public override bool Equals(object? obj) => Equals(obj as ValueMap);

    public override int GetHashCode() => _hash;

    /// <summary>Mixes the bits (the finalizer of MurmurHash3). Otherwise all states of a bank would have the same sum, because money only moves.</summary>
    private static int HashOf(KeyValuePair<Value, Value> pair)
    {
        var hash = unchecked((uint)((pair.Key.GetHashCode() * 31) + pair.Value.GetHashCode()));
        hash = unchecked((hash ^ (hash >> 16)) * 0x85EBCA6B);
        hash = unchecked((hash ^ (hash >> 13)) * 0xC2B2AE35);
        return unchecked((int)(hash ^ (hash >> 16)));
    }

    private int Find(Value key)
    {
        var (low, high) = (0, _pairs.Length - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var order = ValueOrder.Instance.Compare(_pairs[middle].Key, key);
            if (order == 0)
                return middle;
            (low, high) = order < 0 ? (middle + 1, high) : (low, middle - 1);
        }

        return ~low;
    }
}
