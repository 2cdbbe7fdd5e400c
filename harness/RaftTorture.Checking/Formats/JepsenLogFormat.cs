using RaftTorture.Checking.Formats.Edn;

namespace RaftTorture.Checking.Formats;

/// <summary>
/// Reads the operations that Jepsen logs: process, type, function, value and optional error. They are either alone on a line
/// (<c>history.txt</c>), or after <c>INFO  jepsen.util - </c> as in Porcupine's etcd logs, or after <c>INFO [...] jepsen.util: </c>.
/// Current versions log them as <c>jepsen.print</c>.
/// </summary>
internal static class JepsenLogFormat
{
    public static HistoryFile Read(LineReader lines)
    {
        var history = new EdnHistoryBuilder(HistoryFormat.JepsenLog);
        var recent = new RecentForms();
        var skipped = 0;
        var isTruncated = false;
        while (lines.TryRead(out var line))
        {
            // A truncated value, such as 1 instead of 12, looks valid. A last line without a newline is therefore ignored.
            if (!lines.HasNewline)
                isTruncated = true;
            else if (Find(line) is { IsEmpty: false } found)
                history.Add(Parse(found, lines.LineNumber, recent));
            else
                skipped += line.Trim(" \t\r"u8).IsEmpty ? 0 : 1;
        }

        var file = history.Build(isTruncated);
        return skipped == 0 ? file : file with { Assumptions = [.. file.Assumptions, $"{skipped} lines without an operation were skipped"] };
    }

    /// <summary>Whether a line starts like an operation: with a process and a type.</summary>
    public static bool IsOperation(ReadOnlySpan<byte> line)
    {
        var process = line.StartsWith(":nemesis"u8) ? ":nemesis".Length : line.IndexOfAnyExceptInRange((byte)'0', (byte)'9');
        return process > 0 && line[process..].TrimStart(" \t"u8) is [(byte)':', ..] && line[process] is (byte)' ' or (byte)'\t';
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

    private static EdnEvent Parse(ReadOnlySpan<byte> text, int line, RecentForms recent)
    {
        var parser = new EdnParser(text, line, recent);
        return EdnOperation.ReadLogged(ref parser);
    }
}
