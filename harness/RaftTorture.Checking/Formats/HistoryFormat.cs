using System.Diagnostics;

namespace RaftTorture.Checking.Formats;

/// <summary>The supported formats of histories.</summary>
public enum HistoryFormat
{
    /// <summary>An empty file: a history without events.</summary>
    Empty,

    /// <summary>RaftTorture's <c>history.jsonl</c>: one JSON object per line.</summary>
    JsonLines,

    /// <summary>
    /// EDN maps, consecutive or in a list: Jepsen's <c>history.edn</c>, Knossos' test data, and Porcupine's key-value logs.
    /// </summary>
    Edn,

    /// <summary>Jepsen's log of its operations (<c>jepsen.log</c>, <c>history.txt</c>) and Porcupine's etcd logs.</summary>
    JepsenLog,

    /// <summary>The objects of <see cref="JsonLines"/> in one JSON list, the format that elle-cli accepts.</summary>
    JsonList,

    /// <summary>The <c>operations.json</c> of all clients of one of etcd's robustness tests, one after the other.</summary>
    Etcd,
}

/// <summary>The names of the formats.</summary>
public static class HistoryFormatNames
{
    public static string NameOf(HistoryFormat format) => format switch
    {
        HistoryFormat.Empty => "empty",
        HistoryFormat.JsonLines => "jsonl",
        HistoryFormat.JsonList => "json",
        HistoryFormat.Etcd => "etcd",
        HistoryFormat.Edn => "edn",
        HistoryFormat.JepsenLog => "jepsen-log",
        _ => throw new UnreachableException(),
    };
}

/// <summary>Detects the format from the start of the text. The file name is ignored, because it is often lost.</summary>
internal static class FormatDetection
{
    /// <summary>The number of bytes to look at. A log may start with other lines.</summary>
    public const int PeekBytes = 16 << 10;

    private const int TarMagicOffset = 257;

    /// <param name="start">The first bytes of the text, uncompressed.</param>
    /// <exception cref="HistoryFormatException">The text is not in a known format.</exception>
    public static HistoryFormat Of(ReadOnlySpan<byte> start)
    {
        if (PackerOf(start) is { } packer)
            throw Unknown(start, $"the file is packed with {packer}: unpack it first");
        var text = start.TrimStart(" \t\r\n,"u8);
        if (text.IsEmpty)
            return HistoryFormat.Empty;
        var after = text[1..].TrimStart(" \t\r\n"u8);
        return (char)text[0] switch
        {
            '{' when after.StartsWith("\"ClientId\""u8) && after.IndexOf("\"Input\""u8) > 0 => HistoryFormat.Etcd,
            '{' when after.IsEmpty || after[0] is (byte)'"' => HistoryFormat.JsonLines,
            '[' when after is [(byte)'{', .. var first] && first.TrimStart(" \t\r\n"u8) is [(byte)'"', ..] =>
                HistoryFormat.JsonList,
            '{' or '[' or '(' or '#' or ';' => HistoryFormat.Edn,
            _ when IsLog(text) => HistoryFormat.JepsenLog,
            _ => throw Unknown(start, "not a history: expected JSON lines, EDN or a Jepsen log"),
        };
    }

    /// <summary>Detects the program that packed a file from its first bytes; null for text.</summary>
    private static string? PackerOf(ReadOnlySpan<byte> start) => start switch
    {
        [(byte)'P', (byte)'K', 3, 4, ..] => "zip",
        [(byte)'B', (byte)'Z', (byte)'h', ..] => "bzip2",
        [0xFD, (byte)'7', (byte)'z', (byte)'X', (byte)'Z', ..] => "xz",
        [0x28, 0xB5, 0x2F, 0xFD, ..] => "zstd",
        { Length: > TarMagicOffset } when start[TarMagicOffset..].StartsWith("ustar"u8) && start.Contains((byte)0) => "tar",
        _ => null,
    };

    private static bool IsLog(ReadOnlySpan<byte> text) => text.IndexOf("jepsen."u8) >= 0 || JepsenLogFormat.IsOperation(text);

    private static HistoryFormatException Unknown(ReadOnlySpan<byte> start, string reason) =>
        new(1 + start[..^start.TrimStart(" \t\r\n,"u8).Length].Count((byte)'\n'), reason);
}
