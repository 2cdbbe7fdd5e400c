namespace RaftTorture.Scenarios.Plans;

/// <summary>
/// The checks that a run could not make, each with its reason. They are stored as facts of the verdict and not as parts, because they are
/// no evidence for or against the system.
/// </summary>
public static class SkippedChecks
{
    private const string Prefix = "not checked ";

    /// <summary>Adds those of the checks that the verdict has no part for.</summary>
    /// <param name="reasons">For each check, why it would be missing; null if the run does not ask for it.</param>
    public static Verdict Add(Verdict run, IEnumerable<(string Check, string? Why)> reasons) => run with
    {
        Facts =
        [
            .. run.Facts,
            .. reasons.Where(each => each.Why is not null && run.Parts.All(part => part.Checker != each.Check))
                .Select(each => KeyValuePair.Create(Prefix + each.Check, each.Why!)),
        ],
    };

    public static IEnumerable<(string Check, string Why)> Read(Verdict run) => run.Facts
        .Where(fact => fact.Key.StartsWith(Prefix, StringComparison.Ordinal))
        .Select(fact => (fact.Key[Prefix.Length..], fact.Value));
}
