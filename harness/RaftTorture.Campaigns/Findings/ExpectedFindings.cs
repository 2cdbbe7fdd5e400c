using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Campaigns;

/// <summary>Decides whether the target file expects a failure.</summary>
/// <param name="failures">The failures so far, each with the case that hit it.</param>
internal sealed class ExpectedFindings(Expectations expected, IReadOnlyList<(CampaignCase Case, Occurrence Seen)> failures)
{
    /// <summary>Returns the reason that the target file gives for an id; null if it does not list it.</summary>
    /// <remarks>An id that occurred only in the very tests of an expected finding is another symptom of that.</remarks>
    public string? Why(string id) => expected.Findings.Count == 0 ? null
        : WhyListed(id) ?? (CompanionOf(id) is { } other ? $"it failed only in the tests of {other}" : null);

    /// <summary>A crash with the same message at the same place is the same bug, so its entry covers the operation tests too.</summary>
    private string? WhyListed(string id) =>
        expected.Findings.GetValueOrDefault(id)
        ?? (OperationTest.WithoutPrefix(id) is var crash && crash != id && LoggedError.IsSpecificId(crash) ? WhyListed(crash) : null);

    /// <summary>Returns an expected id, if each test that failed with this id also failed with an expected one; otherwise null.</summary>
    private string? CompanionOf(string id)
    {
        var companions = failures.Where(each => each.Seen.Id == id)
            .Select(each => IdsInTestOf(each.Case, each.Seen).FirstOrDefault(other => WhyListed(other) is not null)).ToList();
        return companions.Contains(null) ? null : companions.FirstOrDefault();
    }

    /// <summary>A real-time test has dozens of faults, and <c>target check</c> many steps, so only lockstep tests count.</summary>
    private IEnumerable<string> IdsInTestOf(CampaignCase each, Occurrence seen) => each.Method switch
    {
        Method.Fuzz => seen.Alongside ?? [],
        Method.Rules => failures.Where(other => other.Seen.Directory == seen.Directory).Select(other => other.Seen.Id),
        _ => [],
    };
}
