using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace RaftTorture.Checking.Histories;

/// <summary>A value in a history: absent, a number, a text, or a list of these (a cas has <c>[expected, new]</c>).</summary>
/// <remarks>Values are compared by content.</remarks>
public closed record Value
{
    /// <summary>The key is absent, or the operation has no value.</summary>
    public static readonly Value Absent = new Nil();

    public static Value Of(long number) => new Number(number);

    public static Value Of(string? text) => text is null ? Absent : new Text(text);

    public static Value Of(IEnumerable<Value> items) => new Items([.. items]);

    /// <summary>The arguments of a compare-and-set.</summary>
    public static Value Cas(Value expected, Value next) => new Items([expected, next]);

    public sealed record Nil : Value
    {
        public override string ToString() => "null";
    }

    public sealed record Number(long Content) : Value
    {
        public override string ToString() => Content.ToString();
    }

    public sealed record Text(string Content) : Value
    {
        public override string ToString() => Content;
    }

    public sealed record Items(ImmutableArray<Value> Content) : Value
    {
        // The list is a prefix of an array that longer lists may share. A history of growing lists would otherwise need quadratic memory.
        private readonly Value[] _items = ImmutableCollectionsMarshal.AsArray(Content) ?? [];
        private readonly int _count = Content.IsDefault ? 0 : Content.Length;

        /// <param name="shared">The array. Its first <paramref name="count"/> elements must never change.</param>
        internal Items(Value[] shared, int count)
            : this(ImmutableArray<Value>.Empty) => (_items, _count) = (shared, count);

        /// <remarks>If the list shares its array with a longer one, this returns a copy.</remarks>
        public ImmutableArray<Value> Content
        {
            get => _count == _items.Length ? ImmutableCollectionsMarshal.AsImmutableArray(_items) : [.. Span];
            init => (_items, _count) = (ImmutableCollectionsMarshal.AsArray(value) ?? [], value.IsDefault ? 0 : value.Length);
        }

        /// <summary>
        /// Whether this was a set or a map in the file. The order of its items then comes from the parser and means nothing.
        /// </summary>
        internal bool IsUnordered { get; init; }

        internal ReadOnlySpan<Value> Span => _items.AsSpan(0, _count);

        /// <summary>
        /// Whether this list has the given prefix. This takes constant time if both share an array, and is fast if their elements are the
        /// same instances.
        /// </summary>
        internal bool StartsWith(Items start)
        {
            if (start._count > _count)
                return false;
            if (_items == start._items)
                return true;
            for (var i = 0; i < start._count; i++)
            {
                if (!ReferenceEquals(_items[i], start._items[i]) && _items[i] != start._items[i])
                    return false;
            }

            return true;
        }

        public bool Equals(Items? other) => other is not null && ((_items == other._items && _count == other._count) || Span.SequenceEqual(other.Span));

        public override int GetHashCode()
        {
            var hash = 17;
            foreach (var item in Span)
                hash = unchecked((hash * 31) + item.GetHashCode());
            return hash;
        }

        public override string ToString() => $"[{string.Join(" ", Content)}]";
    }
}

/// <summary>A total order of values, which gives unordered collections a unique form: absent, numbers, texts by code unit, lists.</summary>
internal sealed class ValueOrder : IComparer<Value>
{
    public static readonly ValueOrder Instance = new();

    public int Compare(Value? x, Value? y) => (x, y) switch
    {
        (Value.Number a, Value.Number b) => a.Content.CompareTo(b.Content),
        (Value.Text a, Value.Text b) => string.CompareOrdinal(a.Content, b.Content),
        (Value.Items a, Value.Items b) => CompareItems(a, b),
        _ => Rank(x).CompareTo(Rank(y)),
    };

    private int CompareItems(Value.Items a, Value.Items b)
    {
        for (var i = 0; i < Math.Min(a.Span.Length, b.Span.Length); i++)
        {
            if (Compare(a.Span[i], b.Span[i]) is not 0 and var difference)
                return difference;
        }

        return a.Span.Length.CompareTo(b.Span.Length);
    }

    private static int Rank(Value? value) => value switch
    {
        Value.Nil => 0,
        Value.Number => 1,
        Value.Text => 2,
        Value.Items => 3,
        _ => -1,
    };
}
