using System.Globalization;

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
