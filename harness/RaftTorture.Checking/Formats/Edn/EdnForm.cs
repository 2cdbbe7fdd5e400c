using System.Globalization;
using System.Text;

namespace RaftTorture.Checking.Formats.Edn;

/// <summary>
/// A value in EDN (github.com/edn-format/edn), as far as histories need it. Tags are dropped and the tagged value is kept.
/// </summary>
/// <param name="Value">The form as a history value. Keywords keep their colon, so <c>:a</c> and <c>"a"</c> are different values.</param>
/// <param name="First">The kind of the first item of a sequence.</param>
/// <param name="Second">The kind of its second item.</param>
internal readonly record struct EdnForm(EdnKind Kind, Value Value, EdnKind First = EdnKind.Missing, EdnKind Second = EdnKind.Missing)
{
    public bool IsMissing => Kind == EdnKind.Missing;

    /// <summary>The keyword with its colon; null if it is something else.</summary>
    public string? Keyword => Kind == EdnKind.Keyword ? ((Value.Text)Value).Content : null;

    /// <summary>The items of a sequence of two; null if it is something else.</summary>
    public (EdnForm First, EdnForm Second)? Pair =>
        Kind == EdnKind.Sequence && Value is Value.Items { Span: [var first, var second] } ? (new(First, first), new(Second, second)) : null;
}

internal enum EdnKind : byte
{
    /// <summary>No form, as for a field that is missing from a map.</summary>
    Missing,
    Nil,

    /// <summary>A 64-bit integer.</summary>
    Number,

    /// <summary>Any other number, as text: <c>3.5</c>, <c>1e999</c>, <c>1/2</c>, <c>##NaN</c>.</summary>
    OtherNumber,
    Text,
    Keyword,

    /// <summary>A symbol, boolean or character, as text.</summary>
    Word,

    /// <summary>A vector or a list: <c>[1 2]</c> and <c>(1 2)</c> are equal in Clojure.</summary>
    Sequence,
    Set,

    /// <summary>A map, stored as a list of pairs.</summary>
    Map,
}

/// <summary>A cache of recently read keywords, words and strings, to share them, and of the values of all other forms.</summary>
/// <remarks>It has a fixed size, and new atoms replace old ones in the same slot.</remarks>
internal sealed class RecentForms
{
    private readonly (string Token, EdnForm Atom)[] _slots = new (string, EdnForm)[RecentValues.Slots];

    public RecentValues Values { get; } = new();

    /// <exception cref="HistoryFormatException">The token is not valid UTF-8.</exception>
    public EdnForm Atom(ReadOnlySpan<byte> token, int line)
    {
        if (token.Length > RecentValues.MaxSharedBytes)
            return AtomOf(EdnStringDecoder.Decode(token, line));
        ref var slot = ref _slots[RecentValues.SlotOf(token)];
        if (slot.Token is null || !Ascii.Equals(token, slot.Token))
        {
            var text = EdnStringDecoder.Decode(token, line);
            slot = (text, AtomOf(text));
        }

        return slot.Atom;
    }

    /// <summary>
    /// The name of a function or a key. <c>:a</c> and "a" have the same name, so <see cref="KeyNames"/> keeps such keys apart.
    /// </summary>
    /// <returns>Null if the form is missing or nil.</returns>
    public string? Name(EdnForm form) => form.Kind switch
    {
        EdnKind.Missing or EdnKind.Nil => null,
        EdnKind.Keyword => Values.Text(form.Keyword.AsSpan(1)),
        EdnKind.Number => Values.Numeral(((Value.Number)form.Value).Content),
        _ => form.Value.ToString(),
    };

    private static EdnForm AtomOf(string token)
    {
        if (token == "nil")
            return new EdnForm(EdnKind.Nil, Value.Absent);
        if (token.StartsWith('"'))
            return new EdnForm(EdnKind.Text, Value.Of(token[1..^1]));
        if (!IsNumeric(token))
            return new EdnForm(token.StartsWith(':') ? EdnKind.Keyword : EdnKind.Word, Value.Of(token));
        return long.TryParse(token.TrimEnd('N'), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? new EdnForm(EdnKind.Number, Value.Of(number))
            : new EdnForm(EdnKind.OtherNumber, Value.Of(token));
    }

    private static bool IsNumeric(string token) => char.IsAsciiDigit(token[0]) || (token.Length > 1 && token[0] is '-' or '+' && char.IsAsciiDigit(token[1]));
}
