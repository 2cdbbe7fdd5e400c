using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Campaigns;

/// <summary><c>results.json</c> of a campaign. It has no durations, so that the results of simulated campaigns can be compared byte by byte.</summary>
public static class CampaignJson
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower) },
    };

    public static string Render(CampaignSummary outcome) => JsonSerializer.Serialize(
        new Document(
            outcome.Plan.Name,
            outcome.Validity,
            outcome.Summary,
            [.. outcome.Reservations],
            [.. outcome.Systems.Select(system =>
                new SystemEntry(system.World, system.System, system.IsControl, system.Asked, system.Played, system.Valid, system.Invalid, system.Unknown, system.HarnessFailures))],
            [.. outcome.Findings.Select(EntryOf)],
            outcome.Answer is null ? null : [.. ValidationText.Tested(outcome.Answer).Select(each => $"{each.Method.Word()}: {each.Text}")],
            outcome.Answer?.Gaps.Select(gap => new GapEntry(gap.Title, gap.Gain, gap.Names)).ToArray(),
            outcome.Answer?.Retests is [_, ..] known ? [.. known.Select(e => new RetestEntry(e.Finding.Signature, e.Status, e.Evidence))]
                : null),
        Options) + "\n";

    private static MistakeEntry EntryOf(Finding finding) => new(
        finding.First.World,
        finding.First.System,
        finding.Signature,
        [.. finding.Seen.Skip(1).Select(failureGroup => failureGroup.Signature)],
        finding.Result.Sentence,
        finding.Seeds,
        finding.Seen[0].Reruns.Count == 0 ? null : $"{finding.Seen[0].Repeated} of {finding.Seen[0].Reruns.Count}",
        finding.Result.Directory,
        finding.Story is null ? null : $"{CampaignFiles.Stories}/{finding.FileName}.yaml",
        finding.Story?.Size,
        finding.Story?.IsSmallest,
        finding.Story?.Rate?.ToString(),
        finding.Cause,
        finding.Result.Occurrence is null ? null : EntryText.CommandOf(finding),
        finding.Result.Occurrence is null ? null : finding.Harm,
        finding.Expected,
        finding.GroupedUnder,
        finding.Result.Occurrence?.Title,
        finding.Trigger is { IsTested: true } tested ? [.. tested.Classes.Names()] : null);

    private sealed record Document(
        string Name, Validity Validity, string Summary, string[] Reservations, SystemEntry[] Systems, MistakeEntry[] Mistakes,
        string[]? Tested, GapEntry[]? Untested, RetestEntry[]? Retested);

    private sealed record RetestEntry(string Id, RetestStatus Status, string Evidence);

    private sealed record GapEntry(string Title, string Gain, IReadOnlyList<string> Names);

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
        string[]? Trigger);
}
