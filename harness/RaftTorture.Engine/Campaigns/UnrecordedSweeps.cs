using RaftTorture.Campaigns;
using RaftTorture.Engine.Methods;
using RaftTorture.Running.Files;

namespace RaftTorture.Engine.Campaigns;

/// <summary>Reads the progress of sweeps that have no line in a validation's journal, because they are running or were killed.</summary>
/// <remarks>The search ends only with the validation. Without this, a kill would lose its findings and its state.</remarks>
internal static class UnrecordedSweeps
{
    /// <returns>The line that each would have got if it had been interrupted.</returns>
    public static IReadOnlyList<CaseResult> Read(CampaignDirectory directory, IReadOnlyList<CaseResult> recorded)
    {
        var runs = new DirectoryInfo(directory.In("runs"));
        if (directory.Identity.Plan.Methods is null || !runs.Exists || directory.IsFinished)
            return [];
        var known = recorded.Select(line => line.Directory).ToHashSet();
        var lines = new List<CaseResult>(recorded);
        var attempts = FoldersOf(runs).SelectMany(FoldersOf).Where(each => MethodRun.HasReport(each.FullName));
        foreach (var attempt in attempts.Where(each => !known.Contains(Relative(each.FullName))))
        {
            var files = RunDirectory.Open(attempt.FullName);
            if (MethodRun.Open(files)?.Case is not { StartSeconds: { } start } each
                || MethodRun.ReadReport(files)?.Result is not { Details: { } details } result)
                continue;

            // Another case is recorded late only while its failures are replayed on the baseline.
            var isSweep = each is { Method: Method.Rules or Method.Fuzz, Known: null };
            if (!isSweep && details.Occurrences.Count == 0)
                continue;
            result = result with
            {
                Directory = ".",
                Details = details with { IsInterrupted = true, SpentSeconds = start + result.Seconds },
            };
            lines.Add(result.WithPaths(path => Relative(Path.Combine(files.Path, path))).After(lines, keepsItems: isSweep));
        }

        return lines[recorded.Count..];

        string Relative(string path) => Path.GetRelativePath(directory.Path, path);
    }

    private static IEnumerable<DirectoryInfo> FoldersOf(DirectoryInfo parent) =>
        parent.EnumerateDirectories().Where(each => each.LinkTarget is null).OrderBy(each => each.Name, StringComparer.Ordinal);
}
