using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace RaftTorture.Checking.Histories;

/// <summary>A value in a history: absent, a number, a text, or a list of these (a cas has <c>[expected, new]</c>).</summary>
/// <remarks>Values are compared by content.</remarks>
public abstract record Value
{
    private Value()
    {
    }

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
        // The beginning of an array that longer lists may share: a history of growing lists would otherwise need quadratic memory.
        private readonly Value[] _items = ImmutableCollectionsMarshal.AsArray(Content) ?? [];
        private readonly int _count = Content.IsDefault ? 0 : Content.Length;

        /// <param name="shared">Its first elements never change.</param>
        internal Items(Value[] shared, int count)
            : this(ImmutableArray<Value>.Empty) => (_items, _count) = (shared, count);

        /// <remarks>Of a list that shares its array, this is a copy.</remarks>
        public ImmutableArray<Value> Content
        {
            get => _count == _items.Length ? ImmutableCollectionsMarshal.AsImmutableArray(_items) : [.. Span];
            init => (_items, _count) = (ImmutableCollectionsMarshal.AsArray(value) ?? [], value.IsDefault ? 0 : value.Length);
        }

        /// <summary>Whether a file had a set or a map here, so that the order of the items is only that of the reader.</summary>
        internal bool IsUnordered { get; init; }

        internal ReadOnlySpan<Value> Span => _items.AsSpan(0, _count);

        /// <summary>Takes no time for lists that share their array, and little if their elements are the same objects.</summary>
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
