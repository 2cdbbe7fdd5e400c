namespace RaftTorture.Campaigns;

/// <summary>Advises how to update the section <c>expected</c> of the target file after a validation.</summary>
internal static class ExpectedSection
{
    /// <summary>Says whether the entry of each expected gap, and of each expected id that did not occur, is still needed.</summary>
    public static IEnumerable<string> Notes(ValidationSummary validation) =>
        validation.Coverage.FailedCheck is not null || validation.HasStopped ? [] :
        [
            .. validation.Expected.Findings.Keys.Select(id => NoteOn(id, validation)).OfType<string>(),
            .. validation.Expected.Gaps.Select(gap => validation.Obligations.IsOpen(gap.Key, validation.Untested)
                ? $"{gap.Key} was not tested: {gap.Value}"
                : $"{gap.Key} was tested: remove it from the expected gaps"),
        ];

    /// <summary>Returns the section that accepts all findings under their current ids, and the tests that they block.</summary>
    /// <returns>Null if the target file accepts them already, if there is no target file, or if a baseline does that.</returns>
    public static Expectations? Propose(ValidationSummary validation)
    {
        var (owed, plan) = (validation.Obligations, validation.Plan);
        var findings = validation.Findings.Select(each => KeyValuePair.Create(each.Id, each.Expected ?? "open"));
        var unseen = validation.Expected.Findings.Where(each => !HasOccurred(each.Key, validation));
        var gaps = owed.Blocked.Where(_ => !validation.HasStopped)
            .Where(each => !owed.IsExpectedGap(each.Name) && !owed.IsExpectedGap(each.Method))
            .Select(each => KeyValuePair.Create(each.Name, each.Findings.SequenceEqual([each.Name])
                ? "it fails, and no test without its decisive action has confirmed the cause"
                : $"blocked by {string.Join(", ", each.Findings)}")).ToList();
        var isNeeded = validation.HasBlamed || gaps is not [];
        return !isNeeded || plan is { IsRetest: true } or { Baseline: not null } or { Audience.Source: SystemSource.BuiltIn } ? null
            : new(new OrderedDictionary<string, string>([.. findings, .. unseen]),
                new OrderedDictionary<string, string>([.. validation.Expected.Gaps, .. gaps]));
    }

    private static bool HasOccurred(string id, ValidationSummary validation) =>
        validation.HasFinding(id) || validation.Known.Any(known => known.Id == id && validation.SeenAs(known) is not null);

    private static string? NoteOn(string id, ValidationSummary validation)
    {
        var isFixed = validation.Known.FirstOrDefault(each => each.Id == id) is { } known
            ? validation.IsFixed(known)
            : validation.Coverage.Rules.Any(rule => rule.Name == id && rule.HasPassed);
        if (validation.Lapsed.Contains(id) && validation.HasFinding(id))
            return $"{id} was fixed, so its entry does not cover the new failure: to accept that, give the entry another reason";
        if (HasOccurred(id, validation))
            return null;
        if (isFixed)
            return $"{id} no longer reproduces: remove it from the expected findings";
        return validation.IsRetest ? null : $"{id} was not seen, but it has not been replayed often enough to count as fixed";
    }
}
