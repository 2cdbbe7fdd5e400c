using System.Text.Json.Nodes;
using System.Text.Unicode;

namespace RaftTorture.Reporting.Messages.Encodings;

/// <summary>Splits bytes, and represents the values that JSON has no form for.</summary>
internal static class Bytes
{
    /// <summary>The placeholder for the body of a message of which only the name is known.</summary>
    public const string NotDecoded = "(not decoded)";

    private const int MaxTextBytes = 512, MaxEscapedBytes = 128;

    /// <summary>Removes the given number of bytes from the start, and returns them.</summary>
    /// <exception cref="EndOfStreamException">There are fewer.</exception>
    public static ReadOnlyMemory<byte> Take(ref ReadOnlyMemory<byte> rest, long count)
    {
        var taken = count >= 0 && count <= rest.Length ? rest[..(int)count] : throw new EndOfStreamException();
        rest = rest[taken.Length..];
        return taken;
    }

    public static bool IsText(ReadOnlySpan<byte> bytes) => Utf8.IsValid(bytes) && !bytes.ContainsAnyInRange<byte>(0, 8)
        && !bytes.ContainsAnyInRange<byte>(0x0e, 0x1f);

    /// <summary>Returns text as it is and other bytes escaped. Of a long value it returns the start and the size.</summary>
    public static string ToText(ReadOnlySpan<byte> bytes)
    {
        var isText = IsText(bytes);
        var shown = bytes[..Math.Min(bytes.Length, isText ? MaxTextBytes : MaxEscapedBytes)];
        var text = isText ? Encoding.UTF8.GetString(shown) : Escape(shown);
        return shown.Length == bytes.Length ? text : $"{text}… ({bytes.Length:N0} B)";
    }

    /// <summary>JSON has no infinity and no NaN, so these become text.</summary>
    public static JsonNode ToNumber(double value) => double.IsFinite(value) ? JsonValue.Create(value) : JsonValue.Create($"{value}");

    /// <summary>Whether a value is the zero value that an unused field of a struct has.</summary>
    public static bool IsZero(JsonNode value) =>
        value is JsonArray { Count: 0 } || (value is JsonValue && $"{value}" is "0" or "false" or "");

    private static string Escape(ReadOnlySpan<byte> bytes) =>
        string.Concat(bytes.ToArray().Select(each => each is >= 0x20 and < 0x7f ? $"{(char)each}" : $"\\x{each:x2}"));
}
