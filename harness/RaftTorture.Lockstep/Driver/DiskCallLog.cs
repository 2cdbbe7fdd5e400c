using System.Globalization;
using System.Text.RegularExpressions;

namespace RaftTorture.Lockstep;

/// <summary>A call by which a node has changed or fsynced its data.</summary>
/// <param name="TimeNs">Nanoseconds since the run started.</param>
/// <param name="Name">Such as <c>fsync</c>. A synchronous write is <c>sync-write</c>, and <c>open</c> creates a file.</param>
/// <param name="File">Relative to the data directory; empty for <c>sync</c> and <c>msync</c>.</param>
public sealed record LoggedDiskCall(long TimeNs, string Name, string File)
{
    /// <summary>The size of a write, or the new length of a truncated file; null if it is not known.</summary>
    public long? Bytes { get; init; }

    /// <summary>The fault that has hit it: <c>EIO</c>, <c>ENOSPC</c> or <c>short</c>; empty for none.</summary>
    public string Fault { get; init; } = "";

    /// <summary>The new name of a renamed file; empty for other calls.</summary>
    public string NewName { get; init; } = "";
}

/// <summary>The bytes that a node has written to one file, or to the numbered files of one series.</summary>
/// <param name="Pattern">The name with <c>#</c> for each number, as in <c>wal/#-#.wal</c>.</param>
internal sealed partial record WrittenFile(string Pattern, long Bytes)
{
    /// <returns>The files in the order of their first writes.</returns>
    /// <param name="log">A file that is renamed to this pattern counts as part of it, because a log may be truncated by a copy.</param>
    public static List<WrittenFile> Sum(LoggedDiskCall[] calls, string? log)
    {
        var copies = calls.Where(call => PatternOf(call.NewName) == log).Select(call => call.File).ToHashSet();
        return
        [
            .. from call in calls
               where call.Name != "truncate" && call.Bytes > 0
               group call.Bytes!.Value by copies.Contains(call.File) ? log! : PatternOf(call.File) into sizes
               select new WrittenFile(sizes.Key, sizes.Sum()),
        ];
    }

    private static string PatternOf(string file) => Number().Replace(file, "#");

    [GeneratedRegex("[0-9a-f]*[0-9][0-9a-f]*", RegexOptions.IgnoreCase)]
    private static partial Regex Number();
}

/// <summary>The file in which the tracer logs the disk calls of a node in lockstep. <c>calllog.c</c> describes its lines.</summary>
public static class DiskCallLog
{
    public static string PathOf(string runDirectory, string node) => $"{runDirectory}/nodes/{node}/disk-calls.log";

    /// <summary>Skips damaged lines, because a killed tracer may leave half a line.</summary>
    /// <param name="startNs">The start of the run on the machine's monotonic clock.</param>
    public static IEnumerable<LoggedDiskCall> Parse(IEnumerable<string> lines, long startNs)
    {
        foreach (var line in lines)
        {
            if (line.Split('\t') is [var time, var name, var bytes, var fault, var file, var newName] && Number(time) is { } ns)
                yield return new(ns - startNs, name, file) { Bytes = Number(bytes), Fault = fault, NewName = newName };
        }

        static long? Number(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? n : null;
    }
}
