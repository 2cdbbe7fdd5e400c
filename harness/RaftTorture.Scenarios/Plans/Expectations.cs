namespace RaftTorture.Scenarios.Plans;

/// <summary>What a target file lists as expected. A validation shows it, but does not count it for its verdict.</summary>
/// <param name="Findings">The reason for each id of a finding.</param>
/// <param name="Gaps">The reason for each rule, activity or method that may stay undecided.</param>
public sealed record Expectations(IReadOnlyDictionary<string, string> Findings, IReadOnlyDictionary<string, string> Gaps)
{
    public static Expectations None { get; } = new(new Dictionary<string, string>(), new Dictionary<string, string>());
}
