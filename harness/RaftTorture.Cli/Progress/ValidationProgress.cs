using RaftTorture.Campaigns;
using RaftTorture.Lockstep;

namespace RaftTorture.Cli.Progress;

/// <summary>The progress line of a validation or a retest: the time, the findings, and each method that is running.</summary>
/// <param name="progressOf">Returns the counts and the finding ids of a running case; null if it reports none.</param>
internal sealed class ValidationProgress(Func<CampaignCase, (string Counts, IEnumerable<string> Findings)?> progressOf)
{
    /// <summary>A longer id would push the methods off the line. <c>retest</c> accepts a prefix.</summary>
    private const int MaxIdLength = 32;

    /// <summary>The ids are remembered, because a case that has just ended is neither running nor in the summary.</summary>
    private string[] _ids = [];

    /// <returns>The line, and the part of it whose change deserves a new line in a log.</returns>
    public (string Line, string State) Describe(TimeSpan elapsed, ValidationSummary soFar, IEnumerable<CampaignCase> running)
    {
        var cases = running.OrderBy(each => (each.Method != Method.Fuzz, each.Method))
            .Select(each => (Name: NameOf(each), Progress: soFar.IsRetest ? null : progressOf(each))).ToList();
        _ids = [.. _ids.Union(soFar.Findings.Select(finding => finding.Id)).Union(cases.SelectMany(each => each.Progress?.Findings ?? []))];
        var found = soFar.IsRetest ? Retest.Summarize(soFar.Retests.Where(each => each.Status != RetestStatus.NotTriggered)) : Found();
        var time = Clock(elapsed) + (soFar.Plan.RunsToEnd ? "" : $" of {Clock(TimeSpan.FromMinutes(soFar.Plan.BudgetMinutes))}");
        var methods = cases.Select(each => each.Progress is var (counts, _) ? $"{each.Name}: {counts}" : each.Name);
        var idle = soFar.IsRetest || soFar.Lines.Any(line => line.Ran!.Method != Method.Check) ? "between tests" : "forecast";
        return ($"{time}  {Join(methods)}", Join(cases.Select(each => each.Name)));

        string Join(IEnumerable<string> parts) => string.Join("; ", parts.DefaultIfEmpty(idle).Prepend(found).Except([""]));
    }

    private string Found() => _ids switch
    {
        [] => "",
        [var only] => $"found {Shorten(only)}",
        [.., var last] => $"found {Shorten(last)} and {_ids.Length - 1} more",
    };

    private static string NameOf(CampaignCase each) => each switch
    {
        { IsComparison: true } => $"comparing with the baseline: {Shorten(each.Known!.Id)}",
        { Replays.Count: > 0 and var count, IsSweep: true } => $"retesting {English.Count(count, "known finding")}",
        { Known: { } known } => $"retesting {Shorten(known.Id)}",
        { Method: Method.Run } => $"real-time test (seed {each.Seed})",
        _ => each.Operation ?? each.Method!.Value.Word(),
    };

    private static string Shorten(string id) => id.Length <= MaxIdLength ? id : $"{id[..(MaxIdLength - 1)]}…";

    private static string Clock(TimeSpan time) => $"{(int)time.TotalMinutes}:{time.Seconds:00}";
}
