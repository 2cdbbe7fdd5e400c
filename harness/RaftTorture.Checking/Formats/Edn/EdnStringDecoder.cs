using System.Globalization;
using System.Text;

namespace RaftTorture.Checking.Formats.Edn;

/// <summary>Decodes text in EDN: UTF-8 with escapes in strings.</summary>
internal static class EdnStringDecoder
{
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>Reads a string from after its opening quote up to and including the closing one.</summary>
    public static string Read(ref EdnParser parser)
    {
        var line = parser.Line;
        var bytes = new List<byte>();
        for (var next = parser.Take(); next != '"'; next = parser.Take())
        {
            if (next == '\\')
                Unescape(ref parser, bytes);
            else
                bytes.Add(next);
        }

        return Decode([.. bytes], line);
    }

    /// <exception cref="HistoryFormatException">The bytes are not valid UTF-8.</exception>
    public static string Decode(ReadOnlySpan<byte> utf8, int line)
    {
        try
        {
            return Strict.GetString(utf8);
        }
        catch (DecoderFallbackException)
        {
            throw new HistoryFormatException(line, "a string is not valid UTF-8");
        }
    }

    private static void Unescape(ref EdnParser parser, List<byte> bytes)
    {
        var escaped = parser.Take();
        switch ((char)escaped)
        {
            case '"' or '\\' or '/':
                bytes.Add(escaped);
                break;
            case 'n' or 't' or 'r' or 'b' or 'f':
                bytes.Add((byte)"\n\t\r\b\f"["ntrbf".IndexOf((char)escaped)]);
                break;
            case 'u':
                bytes.AddRange(Encoding.UTF8.GetBytes([ReadCode(ref parser)]));
                break;
            default:
                throw parser.Bad("a string has an invalid escape sequence");
        }
    }

    /// <remarks>A lone surrogate becomes the replacement character.</remarks>
    private static char ReadCode(ref EdnParser parser)
    {
        var code = 0;
        for (var i = 0; i < 4; i++)
        {
            var digit = (char)parser.Take();
            if (!char.IsAsciiHexDigit(digit))
                throw parser.Bad("a string has an invalid escape sequence");
            code = (code * 16) + int.Parse([digit], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
        }

        return (char)code;
    }
}
