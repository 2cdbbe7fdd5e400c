namespace RaftTorture.Checking.Histories;

/// <summary>The parts of a verdict's summary that a report shows separately or leaves out. Both sides take them from here.</summary>
internal static class SummaryParts
{
    /// <summary>Stands between the totals of a checker and its example.</summary>
    public const string BeforeExample = "; first violation: ";

    /// <summary>Names the key of a history without keys.</summary>
    public const string OnlyKey = "the only key";

    /// <summary>Names a process by one of its operations, where the process alone would be ambiguous.</summary>
    public static string ProcessAt(HistoryEvent invocation) => $"{invocation.Process} (event {invocation.Index})";
}
