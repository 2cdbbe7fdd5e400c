using RaftTorture.Campaigns;
using RaftTorture.Reporting.Exports;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>A bug that a campaign found, in lines: how often it occurred, the shrunk run, and the command that repeats it.</summary>
public static class FindingText
{
    /// <summary>The maximum number of seeds to list.</summary>
    private const int Named = 5;

    /// <param name="directory">The campaign's directory, for readers elsewhere; null if the text is in one of its files.</param>
    public static IEnumerable<string> Of(Finding finding, CampaignSummary outcome, string? directory = null, bool usesSudo = false) =>
    [
        .. finding.Cause is { } cause ? [$"likely cause: {cause.Sentence}"] : Array.Empty<string>(),
        Rate(finding, outcome),
        .. finding.AlsoSeenAs.Select(seeds => $"also seen as {seeds.Key}, {Listed(seeds)}"),
        .. Story(finding.Shrunk),
        $"repeat: {RepeatCommand.WithRoot(CommandOf(finding, directory), usesSudo)}",
    ];

    public static string Rate(Finding finding, CampaignSummary outcome)
    {
        var runs = English.Count(outcome.Systems.First(system => system.Name == finding.SystemName).Played, "run");
        return $"found in {finding.Seeds.Count} of {runs}, {Listed(finding.Seeds)}{Reruns(finding)}";
    }

    /// <summary>Returns the text after the size of a shrunk run: its failure rate, and whether shrinking was cut short.</summary>
    internal static string Remarks(ShrunkFailure story) =>
        (story.Rate is { Runs: > 0 } rate ? $", which failed in {rate} runs" : "")
        + (story.IsSmallest ? "" : " (the time limit ended the search)");

    /// <summary>Such as "; seed 4 repeated 3 times: 2 with the same failure, 1 unknown".</summary>
    private static string Reruns(Finding finding)
    {
        if (finding.RerunRate is not var (same, runs))
            return "";
        var others =
            from validity in Enum.GetValues<Validity>()
            let count = finding.Reruns.Count(again => again.Validity == validity) - (validity == Validity.Invalid ? same : 0)
            where count > 0
            select $", {count} {VerdictWords.Word(validity)}{(validity == Validity.Invalid ? " with a different failure" : "")}";
        return $"; seed {finding.Case.Seed} repeated {(runs == 1 ? "once" : $"{runs} times")}: "
            + $"{same} with the same failure{string.Concat(others)}";
    }

    /// <summary>
    /// Returns the command that reproduces a finding. Without a directory, its paths are relative to that of the campaign.
    /// </summary>
    public static string CommandOf(Finding finding, string? directory = null) => finding switch
    {
        { Shrunk: { } story } => $"raft-torture {Runner(story)} {In(CampaignFiles.ShrunkPlanOf(finding), directory)}",
        { Directory: { } run } => In($"{run}/{RunExports.Script}", directory),
        { Case.System: Plan.ReferenceSystem } => $"raft-torture shrink {finding.Case.Seed}",
        _ => $"raft-torture shrink {finding.Case.Seed} --mutant {finding.Case.System}",
    };

    private static string Runner(ShrunkFailure story) =>
        story.Rate is null ? "replay" : string.Join(' ', ["run", .. story.Flags.Select(RepeatCommand.Quoted), "--plan"]);

    private static string In(string path, string? directory) => RepeatCommand.Quoted(Path.Combine(directory ?? "", path));

    /// <summary>Lists each seed once, although it may have failed with several workloads.</summary>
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
