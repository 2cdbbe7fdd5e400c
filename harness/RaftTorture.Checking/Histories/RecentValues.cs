using System.Buffers.Text;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace RaftTorture.Checking.Histories;

/// <summary>
/// A cache of recently read texts and numbers, to share them. A history of a million lines contains few functions, keys and nodes, and most
/// values twice, in the invocation and in the completion.
/// </summary>
/// <remarks>It has a fixed size, and new values replace old ones in the same slot. A miss only costs memory.</remarks>
internal sealed class RecentValues
{
    public const int Slots = 1 << SlotBits;
    private const int SlotBits = 14;

    /// <summary>Longer texts are rarely repeated.</summary>
    public const int MaxSharedBytes = 64;

    private readonly string?[] _texts = new string?[Slots];
    private readonly Value.Text?[] _textValues = new Value.Text?[Slots];
    private readonly Value.Number?[] _numbers = new Value.Number?[Slots];

    public RecentLists Lists { get; } = new();

    public Value Number(long number)
    {
        ref var slot = ref _numbers[Slot((ulong)number)];
        if (slot?.Content != number)
            slot = new Value.Number(number);
        return slot;
    }

    /// <param name="json">Positioned on a string.</param>
    /// <exception cref="InvalidOperationException">The text is not valid UTF-8.</exception>
    public string Text(ref Utf8JsonReader json)
    {
        var utf8 = json.ValueSpan;
        if (json.ValueIsEscaped || utf8.Length > MaxSharedBytes)
            return json.GetString()!;
        ref var slot = ref _texts[SlotOf(utf8)];
        if (slot is null || !Ascii.Equals(utf8, slot))
            slot = json.GetString()!;
        return slot;
    }

    public string Text(ReadOnlySpan<char> text)
    {
        ref var slot = ref _texts[SlotOf(text)];
        if (slot is null || !text.SequenceEqual(slot))
            slot = text.ToString();
        return slot;
    }

    /// <summary>A number as text, for numeric keys.</summary>
    public string Numeral(long number)
    {
        Span<byte> digits = stackalloc byte[20];
        number.TryFormat(digits, out var length);
        ref var slot = ref _texts[SlotOf(digits[..length])];
        if (slot is null || !Ascii.Equals(digits[..length], slot))
            slot = number.ToString();
        return slot;
    }

    public Value TextValue(string content)
    {
        ref var slot = ref _textValues[SlotOf(content)];
        if (slot?.Content != content)
            slot = new Value.Text(content);
        return slot;
    }

    /// <summary>Fibonacci hashing (Knuth, volume 3, 6.4): the upper bits of the product depend on all lower bits.</summary>
    public static int Slot(ulong hash) => (int)((hash * 0x9E3779B97F4A7C15) >> (64 - SlotBits));

    public static int SlotOf(ReadOnlySpan<byte> bytes)
    {
        var hash = 0UL;
        foreach (var each in bytes)
            hash = (hash * 31) + each;
        return Slot(hash);
    }

    private static int SlotOf(ReadOnlySpan<char> text)
    {
        var hash = 0UL;
        foreach (var each in text)
            hash = (hash * 31) + each;
        return Slot(hash);
    }
}

/// <summary>
/// Builds lists and shares their memory. Short lists, such as the parts of transactions, are often repeated. A long list inside another
/// list is often the state of a growing object, as in <c>[r, key, [1, 2, 3, 4, 5]]</c>. It then starts with the previous state, and only
/// the new items are parsed.
/// </summary>
internal sealed class RecentLists
{
    /// <summary>Lists up to this length are cached whole. Longer ones are compared with the previous list of the same object.</summary>
    private const int MostShort = 4;

    private readonly List<Value> _open = [];
    private readonly Value.Items?[] _short = new Value.Items?[RecentValues.Slots];
    private readonly Growing?[] _growing = new Growing?[RecentValues.Slots];

    /// <summary>The longest list of an object so far.</summary>
    private sealed class Growing(Value key)
    {
        public Value Key => key;

        public Value[] Items { get; set; } = [];

        public int Count { get; set; }

        /// <summary>Its text without the last bracket, if it has only numbers.</summary>
        public byte[] Text { get; set; } = [];

        public int TextLength { get; set; }
    }

    /// <summary>Begins a list, perhaps within another one.</summary>
    /// <returns>What <see cref="End"/> needs.</returns>
    public int Begin() => _open.Count;

    public void Add(Value item) => _open.Add(item);

    /// <summary>Drops the unfinished lists after the text ended inside them.</summary>
    public void Abandon() => _open.Clear();

    /// <summary>Removes the key that was added before a list only to identify its object.</summary>
    public void RemoveKey() => _open.RemoveAt(_open.Count - 1);

    /// <param name="start">What <see cref="Begin"/> returned.</param>
    /// <param name="text">Its text without the last bracket, if that has only numbers with one separator between them; otherwise empty.</param>
    public Value End(int start, ReadOnlySpan<byte> text)
    {
        var items = CollectionsMarshal.AsSpan(_open)[start..];
        var list = items.Length <= MostShort ? Short(items) : start == 0 ? new Value.Items([.. items]) : Long(items, _open[start - 1], text);
        _open.RemoveRange(start, items.Length);
        return list;
    }

    /// <summary>Reads a list of numbers that extends the previous list of the same object, or is a prefix of it.</summary>
    /// <param name="text">The text from its first bracket on.</param>
    /// <param name="separator">What the format has between two numbers.</param>
    /// <param name="recent">Numbers to share.</param>
    /// <returns>Null if the list is neither an extension nor a prefix.</returns>
    public Value.Items? Grown(ReadOnlySpan<byte> text, byte separator, RecentValues recent)
    {
        if (_open.Count == 0 || _growing[SlotOf(_open[^1])] is not { TextLength: > 0 } last || !ReferenceEquals(last.Key, _open[^1]) || text.IndexOf((byte)']') is not (> 0 and var end))
            return null;
        text = text[..end];
        var known = last.Text.AsSpan(0, last.TextLength);
        if (text.Length <= known.Length)
        {
            var count = text.Count(separator) + 1;
            return count > MostShort && known.StartsWith(text) && (text.Length == known.Length || known[text.Length] == separator) ? new Value.Items(last.Items, count) : null;
        }

        return text.StartsWith(known) && text[known.Length] == separator && Extend(last, text, separator, recent) ? new Value.Items(last.Items, last.Count) : null;
    }

    private static bool Extend(Growing last, ReadOnlySpan<byte> text, byte separator, RecentValues recent)
    {
        var (items, count) = (last.Items, last.Count);
        for (var at = last.TextLength; at < text.Length;)
        {
            at++;
            if (!Utf8Parser.TryParse(text[at..], out long number, out var length) || (at + length < text.Length && text[at + length] != separator))
                return false;
            if (count == items.Length)
                Array.Resize(ref items, count * 2);
            items[count++] = recent.Number(number);
            at += length;
        }

        (last.Items, last.Count) = (items, count);
        Keep(last, text);
        return true;
    }

    private static void Keep(Growing last, ReadOnlySpan<byte> text)
    {
        if (last.Text.Length < text.Length)
            last.Text = new byte[text.Length * 2];
        text.CopyTo(last.Text);
        last.TextLength = text.Length;
    }

    /// <summary>Returns a short list, reusing a recent one that holds the same instances.</summary>
    public Value.Items Short(ReadOnlySpan<Value> items)
    {
        var hash = 17UL;
        foreach (var item in items)
            hash = (hash * 31) + (uint)RuntimeHelpers.GetHashCode(item);
        ref var slot = ref _short[RecentValues.Slot(hash)];
        if (slot is null || !IsSame(slot.Span, items))
            slot = new Value.Items([.. items]);
        return slot;
    }

    private Value.Items Long(ReadOnlySpan<Value> items, Value key, ReadOnlySpan<byte> text)
    {
        ref var last = ref _growing[SlotOf(key)];
        var known = last is not null && ReferenceEquals(last.Key, key) ? Math.Min(last.Count, items.Length) : 0;
        if (known == 0 || !IsSame(last!.Items.AsSpan(0, known), items[..known]))
            (last, known) = (new Growing(key), 0);
        if (items.Length > last.Items.Length)
        {
            var longer = new Value[known == 0 ? items.Length : items.Length * 2];
            last.Items.AsSpan(0, known).CopyTo(longer);
            last.Items = longer;
        }

        if (items.Length > last.Count)
        {
            items[known..].CopyTo(last.Items.AsSpan(known));
            last.Count = items.Length;
            Keep(last, text);
        }

        return new Value.Items(last.Items, items.Length);
    }

    /// <summary>Compares items by reference, because equal values in one file are usually the same instance.</summary>
    private static bool IsSame(ReadOnlySpan<Value> one, ReadOnlySpan<Value> other)
    {
        if (one.Length != other.Length)
            return false;
        for (var i = 0; i < one.Length; i++)
        {
            if (!ReferenceEquals(one[i], other[i]))
                return false;
        }

        return true;
    }

    private static int SlotOf(Value key) => RecentValues.Slot((uint)RuntimeHelpers.GetHashCode(key));
}
