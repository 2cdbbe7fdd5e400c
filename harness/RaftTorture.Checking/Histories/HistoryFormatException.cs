namespace RaftTorture.Checking.Histories;

/// <summary>A history that cannot be read. Contains the line and the reason.</summary>
/// <param name="lineNumber">From 1.</param>
/// <param name="reason">What is wrong, as text that fits after "line 7: ".</param>
public sealed class HistoryFormatException(long lineNumber, string reason) : Exception($"history line {lineNumber}: {reason}")
{
    public long LineNumber { get; } = lineNumber;

    public string Reason { get; } = reason;
}
