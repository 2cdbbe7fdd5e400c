using System.Text;
using System.Text.RegularExpressions;
using RaftTorture.Checking.Formats.Edn;

namespace RaftTorture.Checking.Formats;

/// <summary>
/// Reads the operations that Jepsen logs: process, type, function, value and optional error. They are either alone on a line
/// (<c>history.txt</c>), or after <c>INFO  jepsen.util - </c> as in Porcupine's etcd logs, or after <c>INFO [...] jepsen.util: </c>.
/// Current versions log them as <c>jepsen.print</c>.
/// </summary>
internal sealed class JepsenLogFormat
{
    private readonly EdnHistoryBuilder _history = new(HistoryFormat.JepsenLog);
    private readonly RecentForms _recent = new();
    private int _skipped;

    /// <summary>Whether the next line may be other text: a message of a logger, or the rest of an error with several lines.</summary>
    private bool _allowsText = true;

    public static HistoryFile Read(LineReader lines)
    {
        var log = new JepsenLogFormat();
        var mayEndWithinValue = false;
        while (lines.TryRead(out var line))
        {
            try
            {
                var isOperation = log.Add(line, lines.LineNumber);
                mayEndWithinValue = isOperation && !lines.HasNewline && IsOpenEnded(line);
            }
            catch (HistoryFormatException) when (!lines.HasNewline)
            {
                return log.Build(isTruncated: true);
            }
        }

        return log.Build(isTruncated: false) with { MayEndWithinValue = mayEndWithinValue };
    }

    /// <summary>Whether a line starts like an operation: with a process and a type.</summary>
    public static bool IsOperation(ReadOnlySpan<byte> line)
    {
        var process = line.StartsWith(":nemesis"u8) ? ":nemesis".Length : line.IndexOfAnyExceptInRange((byte)'0', (byte)'9');
        return process > 0 && line[process..].TrimStart(" \t"u8) is [(byte)':', ..] && line[process] is (byte)' ' or (byte)'\t';
    }

    /// <summary>Whether the last word of a line may be the start of a longer one, as 1 is of 12.</summary>
    private static bool IsOpenEnded(ReadOnlySpan<byte> line) => char.IsAsciiLetterOrDigit((char)line[^1]) && !line.EndsWith("nil"u8);

    /// <returns>Whether the line is an operation.</returns>
    /// <exception cref="HistoryFormatException">The line is a damaged operation, or may be one.</exception>
    private bool Add(ReadOnlySpan<byte> line, int number)
    {
        var trimmed = line.TrimStart(" \t\r"u8);
        if (trimmed.IsEmpty)
            return false;
        var text = Find(trimmed);
        if (text.IsEmpty)
        {
            if (!_allowsText || OperationLike.IsMatch(Encoding.UTF8.GetString(line)))
                throw new HistoryFormatException(number, "this is not an operation such as 4 :invoke :read nil: correct or remove it");
            _skipped++;
            return false;
        }

        var parser = new EdnParser(text, number, _recent);
        var operation = EdnOperation.ReadLogged(ref parser);
        var e = operation.Read.Event;
        if (e is { Type: EventType.Invoke or EventType.Ok, Error: { } rest } && OperationLike.IsMatch(rest))
            throw new HistoryFormatException(number, "this line has more than one operation: put each on its own line");
        _history.Add(operation);
        var hasLogger = text.Length < trimmed.Length;
        _allowsText = hasLogger || e.Error is not null || e.Process.IsNemesis;
        return true;
    }

    private HistoryFile Build(bool isTruncated)
    {
        var file = _history.Build(isTruncated);
        if (_skipped == 0)
            return file;
        return file with { Assumptions = [.. file.Assumptions, $"{_skipped} lines without an operation were skipped"] };
    }

    /// <returns>The part of a line that describes an operation; empty if there is none.</returns>
    private static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> line)
    {
        // The error of an operation may mention a logger too.
        if (IsOperation(line))
            return line;
        var util = line.IndexOf("jepsen.util"u8);
        var print = line[..(util < 0 ? line.Length : util)].IndexOf("jepsen.print"u8);
        var end = print >= 0 ? print + "jepsen.print".Length : util >= 0 ? util + "jepsen.util".Length : 0;
        var text = line[end..].TrimStart(" \t"u8);
        if (text is [(byte)'-' or (byte)':', (byte)' ' or (byte)'\t', ..])
            text = text[1..].TrimStart(" \t"u8);
        return IsOperation(text) ? text : [];
    }

    /// <summary>
    /// Matches a type before a function, a process before a type, or an event in JSON or EDN. It does not match the maps within Jepsen's
    /// analysis, which repeats operations at the end of a log.
    /// </summary>
    /// <remarks>It is not a generated regex, because the mutation tests compile this package without source generators.</remarks>
    private static readonly Regex OperationLike = new("""
        (?<!:type\s) (?<!\S) :(invoke|ok|fail|info) \s+ :
        | (?<!\S) \d+ \s+ :?(invoke|ok|fail|info) \s
        | ^\{ (?=[^{]*[:"]process\b) [^{]*[:"]type\b .* \} \s*$
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture | RegexOptions.Compiled);
}
