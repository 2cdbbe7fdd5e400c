using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Reporting.Exports;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>A bug that a campaign found, in lines: how often it occurred, the shrunk run, and the command that repeats it.</summary>
public static class FindingText
{
    /// <summary>The maximum number of seeds to list.</summary>
    private const int Named = 5;

    /// <param name="finding">The bug.</param>
    /// <param name="directory">The campaign's directory, for readers elsewhere; null if the text is in one of its files.</param>
    public static IEnumerable<string> Of(Finding finding, string? directory = null) =>
    [
        .. finding.Cause is { } cause ? [$"likely cause: {cause.Sentence}"] : Array.Empty<string>(),
        Rate(finding),
        .. finding.Seen.Skip(1).Select(Other),
        .. Story(finding.Story),
        $"repeat: {CommandOf(finding, directory)}",
    ];

    public static string Rate(Finding finding)
    {
        var first = finding.Seen[0];
        var rate = first.Reruns.Count == 0 ? "" : $"; seed {finding.First.Seed} repeated {Times(first.Reruns.Count)}: {Outcomes(first)}";
        return $"found in {finding.Seeds.Count} of {CampaignSummary.Runs(finding.Played)}, {Listed(finding.Seeds)}{rate}";
    }

    /// <summary>What follows the size of a shrunk run: its rate, and whether it may have more than it needs.</summary>
    internal static string Remarks(ShrunkFailure story) =>
        (story.Rate is { Runs: > 0 } rate ? $", which failed in {rate} runs" : "")
        + (story.IsSmallest ? "" : " (the time limit ended the search)");

    private static string Times(int count) => count == 1 ? "once" : $"{count} times";

    /// <summary>The results of the reruns, such as <c>2 the same, 1 unknown</c>.</summary>
    private static string Outcomes(FailureGroup failureGroup)
    {
        var otherwise = failureGroup.Reruns.Count(again => again.Validity == Validity.Invalid) - failureGroup.Repeated;
        string[] rest =
        [
            .. Enum.GetValues<Validity>().Where(validity => validity != Validity.Invalid)
                .Select(validity => (Count: failureGroup.Reruns.Count(again => again.Validity == validity), Word: VerdictWords.Word(validity)))
                .Append((Count: otherwise, Word: "invalid in another way"))
                .Where(outcome => outcome.Count > 0)
                .Select(outcome => $", {outcome.Count} {outcome.Word}"),
        ];
        return $"{failureGroup.Repeated} the same{string.Concat(rest)}";
    }

    /// <summary>The command that repeats it; without a directory, from the campaign's.</summary>
    public static string CommandOf(Finding finding, string? directory = null) =>
        finding.Story is { } story ? $"raft-torture {Runner(story)} {In($"{CampaignFiles.Stories}/{finding.FileName}.yaml", directory)}"
        : finding.Result.Directory is { } run ? In($"{run}/{RunExports.Script}", directory)
        : $"raft-torture shrink {finding.First.Seed}{(finding.First.System == Plan.ReferenceSystem ? "" : $" --mutant {finding.First.System}")}";

    private static string Runner(ShrunkFailure story) =>
        story.Rate is null ? "replay" : string.Join(' ', ["run", .. story.Flags.Select(RepeatCommand.Quoted), "--plan"]);

    private static string In(string path, string? directory) => RepeatCommand.Quoted(Path.Combine(directory ?? "", path));

    private static string Other(FailureGroup failureGroup) => $"also seen as {failureGroup.Signature}, {Listed(failureGroup.Seeds)}";

    /// <summary>A seed may have failed with several workloads.</summary>
    private static string Listed(IEnumerable<long> failed)
    {
        long[] seeds = [.. failed.Distinct()];
        return (seeds.Length == 1 ? "seed " : "seeds ") + string.Join(", ", seeds.Take(Named)) + (seeds.Length > Named ? ", ..." : "");
    }

    private static IEnumerable<string> Story(ShrunkFailure? story) => story is null ? [] :
    [
        $"shrunk to {story.Size}{Remarks(story)}:",
        .. story.Lines.Select(line => $"  {line}"),
    ];
}
