using System.Text.RegularExpressions;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Masking;

namespace RaftTorture.Scenarios.Nodes;

/// <summary>
/// The checks on the nodes' logs, resources and status. They are stored with the run, because the target file may change.
/// </summary>
public sealed record NodeChecks
{
    /// <summary>Whether the built-in patterns for panics, failed assertions, race detectors and sanitizers apply.</summary>
    public bool DefaultPatterns { get; init; } = true;

    /// <summary>Regular expressions for log lines that make the run invalid.</summary>
    public ImmutableArray<string> Fail { get; init; } = [];

    /// <summary>Regular expressions for log lines that never make the run invalid.</summary>
    public ImmutableArray<string> Ignore { get; init; } = [];

    /// <summary>The most that a node may use, by <see cref="Resource.Key"/>.</summary>
    public ImmutableSortedDictionary<string, int> Bounds { get; init; } = ImmutableSortedDictionary<string, int>.Empty;

    /// <summary>The checks of <see cref="StatusVerdict"/> that are switched off.</summary>
    public ImmutableArray<string> Skipped { get; init; } = [];

    /// <summary>The ids of the warnings that count as failures.</summary>
    public ImmutableArray<string> FailOn { get; init; } = [];

    public OperationSettings Operations { get; init; } = new();

    /// <summary>The nodes that vote but store no state.</summary>
    public ImmutableArray<string> Witnesses { get; init; } = [];

    /// <summary>Whether the system promises only that reads become fresh while it is healthy.</summary>
    public bool AllowsStaleReads { get; init; }

    /// <summary>Whether a system with stale reads promises that a client never reads an older value after a newer one.</summary>
    public bool HasMonotonicReads { get; init; }

    /// <summary>Whether lockstep keeps the wall clocks of the nodes together, for a system that compares them.</summary>
    public bool SynchronizesWallClocks { get; init; }

    /// <summary>How long a key lasts after it was written; null if the target file does not say that keys expire.</summary>
    public int? KeyTtlSeconds { get; init; }

    /// <summary>The largest jump of all clocks that the cluster must survive; null if the target file does not say.</summary>
    public int? MaxClockJumpSeconds { get; init; }

    /// <summary>Whether lockstep keeps the traffic between the nodes, so that reports can show their messages.</summary>
    public bool CapturesMessages { get; init; } = true;

    /// <summary>The start of the run on the machine's monotonic clock, on which the times of log lines are noted.</summary>
    public long ClockStartNs { get; init; }
}

/// <summary>A line that a node wrote to its standard output or error.</summary>
/// <param name="Number">In the node's log, from 1.</param>
/// <param name="TimeNs">When the harness read it, nanoseconds since the run started.</param>
/// <param name="IsExcused">Whether the node was allowed to fail at that time, for example because a fault had broken its disk.</param>
public readonly record struct LogLine(string Node, int Number, long TimeNs, string Text, bool IsExcused = false)
{
    /// <summary>The line before its secrets were omitted from <see cref="Text"/>; null if it has none. Only patterns may see it.</summary>
    internal string? Original { get; init; }
}

/// <summary>Regular expressions for log lines.</summary>
public static class LogPatterns
{
    private const int MaxQuoted = 300;

    /// <summary>Compiles a user's pattern. It runs without backtracking, so a match takes time in proportion to the line.</summary>
    /// <exception cref="PlanException">It is malformed, or needs backtracking.</exception>
    public static Regex Parse(string pattern)
    {
        try
        {
            return new Regex(pattern, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);
        }
        catch (Exception wrong) when (wrong is ArgumentException or NotSupportedException)
        {
            throw new PlanException($"'{pattern}' is not a regular expression without backtracking: {wrong.Message}", wrong);
        }
    }

    /// <summary>The start of a line without its colour codes, short enough for a message.</summary>
    public static string Shorten(string line)
    {
        line = ColourCodes.Remove(line);
        return line.Length <= MaxQuoted ? line : $"{line[..(char.IsHighSurrogate(line[MaxQuoted - 1]) ? MaxQuoted - 1 : MaxQuoted)]}…";
    }

    /// <summary>A log line as reports quote it: short, and with its message first if it is JSON.</summary>
    internal static string Quote(string line) => Shorten(LoggedError.Readable(line));

    /// <summary>Matches the errors that every node sees when a peer or a client is down or cut off.</summary>
    public static Regex LostConnection() => CrashReport.LostConnection();
}
