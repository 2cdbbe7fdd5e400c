namespace RaftTorture.Running.TestData;

/// <summary>
/// Uses numbers from 1 as keys and payloads, for programs that speak Maelstrom's protocol. Maelstrom's own workloads use small integers
/// too, so users can find the keys and values of a report in their program's messages and logs.
/// </summary>
public sealed class NumberedTestData : ITestData
{
    /// <summary>A value that is never generated as a key or a payload.</summary>
    public const string Nothing = "0";

    public string Key(long number) => $"{number + 1}";

    public Value Value(long number) => Checking.Histories.Value.Of(number + 1);
}
