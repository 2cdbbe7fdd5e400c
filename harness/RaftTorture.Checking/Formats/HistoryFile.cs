using System.Diagnostics;
using System.Text;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Formats.Edn;

namespace RaftTorture.Checking.Formats;

/// <summary>A history read from a file in any supported format, compressed or not.</summary>
/// <param name="Format">The format, detected from the content.</param>
/// <param name="IsPacked">Whether the file was compressed with gzip.</param>
/// <param name="Events">All complete events, in real-time order.</param>
/// <param name="IsTruncated">Whether the last line is incomplete, because the writer was killed. The events before it are complete.</param>
public sealed record HistoryFile(HistoryFormat Format, bool IsPacked, IReadOnlyList<HistoryEvent> Events, bool IsTruncated)
{
    /// <summary>Assumptions made while reading, for the user to check.</summary>
    public IReadOnlyList<string> Assumptions { get; init; } = [];

    /// <summary>Whether the keys come from the pairs of Jepsen's <c>independent</c> tests: what happens on one says nothing about another, whatever the model.</summary>
    public bool HasIndependentKeys { get; init; }

    /// <summary>The line number of each event, or null if it is always the event's index plus one.</summary>
    internal IReadOnlyList<int>? Lines { get; init; }

    /// <summary>Whether an invocation has a key beside its value, even if null.</summary>
    internal bool NamesKeys { get; init; }

    /// <summary>Whether the file has only completions, so that the reader had to add the invocations.</summary>
    internal bool LacksInvocations { get; init; }

    /// <summary>Whether the value of the last event may be cut off, because it ends a log that has no final newline.</summary>
    internal bool MayEndWithinValue { get; init; }

    /// <summary>Reads a whole history.</summary>
    /// <param name="bytes">The file, from its beginning. It need not be seekable and is not closed.</param>
    /// <exception cref="HistoryFormatException">The content is not a history. The message names the line and the reason.</exception>
    /// <exception cref="IOException">Reading the stream failed.</exception>
    public static HistoryFile Read(Stream bytes) => Read(bytes, forEach: null);

    /// <summary>Reads a whole history, and parses several parts of it at a time if its format allows that.</summary>
    /// <param name="bytes">The file, from its beginning. It need not be seekable and is not closed.</param>
    /// <param name="forEach">Runs actions in parallel, as <see cref="CheckLimits.ForEach"/> does; null for sequential parsing.</param>
    /// <exception cref="HistoryFormatException">The content is not a history. The message names the line and the reason.</exception>
    /// <exception cref="IOException">Reading the stream failed.</exception>
    public static HistoryFile Read(Stream bytes, Action<int, Action<int>>? forEach) => Read(bytes, forEach, static () => false);

    /// <summary>Reads a whole history with the time limit and the parallelism of a check.</summary>
    /// <inheritdoc cref="Read(Stream)"/>
    /// <exception cref="TimeoutException">The time limit was reached.</exception>
    public static HistoryFile ReadWithin(Stream bytes, CheckLimits limits) => Read(bytes, limits.ForEach, limits.IsExpired);

    /// <summary>Converts the error of a checker, which counts events, to one with the line number in the file.</summary>
    /// <param name="complaint">An error whose line number is the event's index plus one.</param>
    public HistoryFormatException Locate(HistoryFormatException complaint)
    {
        if (Lines is null)
            return complaint;
        for (var position = 0; position < Events.Count; position++)
        {
            if (Events[position].Index + 1 == complaint.LineNumber)
                return new HistoryFormatException(Lines[position], complaint.Reason);
        }

        return complaint;
    }

    private static HistoryFile Read(Stream bytes, Action<int, Action<int>>? forEach, Func<bool> isExpired)
    {
        var text = TextDecoder.Open(bytes, out var isPacked);
        var format = FormatDetection.Of(text.Peek(FormatDetection.PeekBytes));
        return ReadText(new ExpiringStream(text, isExpired), format, forEach) with { IsPacked = isPacked };
    }

    private static HistoryFile ReadText(Stream text, HistoryFormat format, Action<int, Action<int>>? forEach) => format switch
    {
        HistoryFormat.JsonLines => IndependentKeys.Split(JsonLinesFormat.Read(new LineReader(text), forEach)),
        HistoryFormat.JsonList => IndependentKeys.Split(JsonListFormat.Read(text)),
        HistoryFormat.Etcd => EtcdFormat.Read(text),
        HistoryFormat.Edn => EdnFormat.Read(text, forEach),
        HistoryFormat.JepsenLog => JepsenLogFormat.Read(new LineReader(text)),

        // Read the rest anyway: a compressed file may be truncated, or content may follow a lot of white space.
        HistoryFormat.Empty when JsonLinesFormat.Read(new LineReader(text)) is { Events.Count: > 0 } more => more,
        HistoryFormat.Empty => new HistoryFile(format, IsPacked: false, [], IsTruncated: false),
        _ => throw new UnreachableException(),
    };
}

/// <summary>Finds the text in a file, as UTF-8. It may be compressed with gzip, and have a byte-order mark.</summary>
internal static class TextDecoder
{
    /// <summary>What PowerShell and editors write. The order matters, because the mark of UTF-32 begins with that of UTF-16.</summary>
    private static readonly Encoding[] Encodings =
    [
        Encoding.UTF8,
        new UTF32Encoding(bigEndian: false, byteOrderMark: true, throwOnInvalidCharacters: true),
        new UnicodeEncoding(bigEndian: false, byteOrderMark: true, throwOnInvalidBytes: true),
        new UnicodeEncoding(bigEndian: true, byteOrderMark: true, throwOnInvalidBytes: true),
    ];

    public static PeekableStream Open(Stream bytes, out bool isPacked)
    {
        var raw = new PeekableStream(bytes);
        isPacked = raw.Peek(2) is [0x1F, 0x8B];
        var text = isPacked ? new PeekableStream(new Gzip(raw)) : raw;
        if (Array.Find(Encodings, each => text.Peek(4).StartsWith(each.Preamble)) is not { } encoding)
            return text;
        text.ReadExactly(new byte[encoding.Preamble.Length]);
        return encoding is UTF8Encoding ? text : new PeekableStream(Encoding.CreateTranscodingStream(text, encoding, Encoding.UTF8));
    }

    /// <summary>Reads from a text that <see cref="Open"/> returned.</summary>
    /// <param name="lineNumber">The current line, for the error message.</param>
    /// <exception cref="HistoryFormatException">The compressed data or the encoding is damaged.</exception>
    public static int Read(Stream text, Span<byte> buffer, int lineNumber)
    {
        try
        {
            return text.Read(buffer);
        }
        catch (InvalidDataException)
        {
            throw new HistoryFormatException(lineNumber, "the gzip data is truncated or damaged here");
        }
        catch (DecoderFallbackException)
        {
            throw new HistoryFormatException(lineNumber, "the text is not in the encoding of its byte-order mark");
        }
    }
}
