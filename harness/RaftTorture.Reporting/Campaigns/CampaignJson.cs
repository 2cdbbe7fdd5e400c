using RaftTorture.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Exports;

namespace RaftTorture.Reporting.Campaigns;

/// <summary><c>results.json</c> of a campaign. It has no durations, so that simulated campaigns compare byte by byte.</summary>
public static class CampaignJson
{
    /// <param name="news">Supplies the commands of a validation; otherwise null.</param>
    public static string Render(CampaignSummary outcome, ValidationNews? news = null)
    {
        var validation = outcome as ValidationSummary;
        var retests = validation?.Retests.Select(each => new RetestEntry(each.Finding.Id, each.Status, each.Evidence)).ToArray();
        var document = new Document(
            outcome.Plan.Name, outcome.Validity, outcome.Summary, [.. outcome.Reservations],
            [.. outcome.Systems.Select(e =>
                new SystemEntry(e.World, e.System, e.IsControl, e.Asked, e.Played, e.Valid, e.Invalid, e.Unknown, e.HarnessFailures))],
            [.. outcome.Findings.Select(finding => EntryOf(finding, validation is not null, news?.CommandOf(finding)))],
            validation is null ? null : [.. ValidationText.Tested(validation.Coverage).Select(e => $"{e.Method.Word()}: {e.Text}")],
            validation?.Gaps.Select(gap => new GapEntry(gap.Title, gap.Gain, gap.Names, gap.Why.Reason)).ToArray(),
            retests is [] ? null : retests,
            validation is { IsRetest: false } ? TotalsOf(validation) : null,
            outcome.Plan.Commit,
            outcome.Plan.Baseline?.Version);
        return PublishedJson.Write(document) + "\n";
    }

    /// <summary>A rule whose scenario failed because of another bug counts as neither passed nor violated.</summary>
    private static Totals TotalsOf(ValidationSummary validation) => new(
        validation.Coverage.Rules.Count(rule => rule.HasPassed && validation.Findings.All(each => each.Example.BrokenRule != rule.Name)),
        validation.Findings.Select(finding => finding.Example.BrokenRule).OfType<string>().Distinct().Count(),
        validation.Coverage.Classes.All,
        validation.Coverage.Classes.Covered,
        validation.Coverage.Classes.Earlier,
        validation.Coverage.Classes.NotTriggered,
        validation.Coverage.Operations.Count(operation => operation.Validity != Validity.Unknown),
        [.. validation.Results.Combined.Warnings.Select(warning => warning.Check).Distinct()],
        validation.Coverage.KnownBugs.All,
        validation.Coverage.KnownBugs.Passed);

    private static MistakeEntry EntryOf(Finding finding, bool isValidation, string? command) => new(
        finding.Case.World,
        finding.Case.System,
        finding.Example.Id,
        [.. finding.AlsoSeenAs.Select(same => same.Key)],
        finding.Sentence,
        finding.Seeds,
        finding.RerunRate?.ToString(),
        finding.Directory,
        finding.Shrunk is null ? null : CampaignFiles.ShrunkPlanOf(finding),
        finding.Shrunk?.Size,
        finding.Shrunk?.IsSmallest,
        finding.Shrunk?.Rate?.ToString(),
        finding.Cause,
        command,
        isValidation ? finding.Harm : null,
        finding.Expected,
        finding.GroupedUnder,
        isValidation ? finding.Title : null,
        finding.Trigger is { IsTested: true } tested ? [.. tested.Classes.Names()] : null,
        finding.Baseline is { } compared ? new(compared.Status, compared.Basis) : null);

    private sealed record Document(
        string Name, Validity Validity, string Summary, string[] Reservations, SystemEntry[] Systems, MistakeEntry[] Mistakes,
        string[]? Tested, GapEntry[]? Untested, RetestEntry[]? Retested, Totals? Totals, string? Commit, string? Baseline);

    private sealed record Totals(
        int RulesPassed, int RulesViolated, int FaultClasses, int FaultClassesCovered, int FaultClassesCoveredEarlier,
        int FaultClassesNotTriggered, int OperationsTested, string[] Warnings, int KnownBugTests, int KnownBugTestsPassed);

    private sealed record RetestEntry(string Id, RetestStatus Status, string Evidence);

    private sealed record GapEntry(string Title, string Gain, IReadOnlyList<string> Names, string Reason);

    private sealed record SystemEntry(string World, string System, bool IsControl, int Asked, int Played, int Valid, int Invalid, int Unknown, int HarnessFailures);

    private sealed record MistakeEntry(
        string World,
        string System,
        string Signature,
        string[] AlsoSeenAs,
        string Sentence,
        IReadOnlyList<long> Seeds,
        string? Repeated,
        string? Directory,
        string? Story,
        string? StorySize,
        bool? StoryIsSmallest,
        string? StoryRate,
        LikelyCause? Cause,
        string? Repeat,
        Harm? Harm,
        string? Expected,
        string? LikelyFrom,
        string? Title,
        string[]? Trigger,
        BaselineEntry? Baseline);

    private sealed record BaselineEntry(BaselineStatus Status, string Basis);
}
