namespace RaftTorture.Engine.Campaigns;

/// <summary>Merges the shards of a campaign that ran in several places. The order in which they are given does not matter.</summary>
public static class ShardMerger
{
    /// <param name="target">The directory of the merged results. Paths to runs become relative to it.</param>
    /// <param name="notice">Receives warnings that do not prevent the merge.</param>
    /// <exception cref="PlanException">The directories are not shards of one campaign.</exception>
    public static CampaignSummary Merge(IReadOnlyList<string> paths, string target, Action<string> notice)
    {
        var parts = paths.Select(CampaignDirectory.Open).DistinctBy(part => (part.Identity.Shard, part.Began))
            .OrderBy(part => (part.Identity.Shard.Index, part.Began)).ToList();

        // A shard that has missed the trend began at an earlier seed, and knows no findings.
        var main = parts.MaxBy(part => (part.Identity.Plan.FirstSeed, part.Identity.Plan.Known?.Count ?? 0))!;
        var (plan, count) = (main.Identity.Plan, main.Identity.Shard.Count);
        var faults = parts.ToDictionary(part => part, part => WhyItDoesNotCount(part, main));
        foreach (var (part, why) in faults.Where(each => each.Value is not null))
            notice($"{part.Path} {why}");
        var counted = parts.Where(part => part.IsFinished && faults[part] is null).Select(part => part.Identity.Shard);
        var missing = Enumerable.Range(1, count).Select(index => new Shard(index, count)).Except(counted)
            .Union(parts.Where(part => faults[part] is not null).Select(part => part.Identity.Shard));
        var journal = CampaignResults.Joined([.. parts.Select(JournalOf)]);
        return CampaignSummary.Of(plan, Shard.Whole, journal) with
        {
            MissingShards = [.. missing],
            Began = [.. parts.Select(part => part.Began)],
        };

        CampaignResults JournalOf(CampaignDirectory part, int index)
        {
            var (own, builds) = (part.Journal(notice), IsSameSource(part.Identity, main.Identity) ? part.Identity.Plan : plan);
            var results = own.Results.Select(result => result.WithPaths(path => Path.GetRelativePath(target, part.In(path))));
            return plan.Methods is null ? own with { Results = [.. results] }
                : new([.. results.Select(Renumbered)], [], [.. own.Stories.Select(story => story with { Case = NumberOf(story.Case) })]);

            int NumberOf(int number) => (number * parts.Count) + index;

            CaseResult Renumbered(CaseResult line) => line with
            {
                Case = NumberOf(line.Case),
                Ran = line.Ran! with { Number = NumberOf(line.Case), RetryOf = line.Ran.RetryOf is { } first ? NumberOf(first) : null },
                Tests = [.. line.Tests.Select(test => test with { Build = BuildOf(test) })],
            };

            // Each job may have built the same source, and the same baseline, into other bytes.
            string? BuildOf(TestResult test) => test.Build == builds.Build ? plan.Build
                : test.Build == builds.Baseline?.Fingerprint ? plan.Baseline?.Fingerprint
                : test.Build;
        }
    }

    private static bool IsSameSource(CampaignIdentity part, CampaignIdentity main) => part.Plan.Build == main.Plan.Build
        || (part.Plan.Commit is not null && part.Plan.Commit == main.Plan.Commit)
        || (part.Fingerprint is null && main.Fingerprint is null);

    /// <returns>Null if its results can make the verdict valid.</returns>
    /// <exception cref="PlanException">It is not a shard of the same campaign.</exception>
    private static string? WhyItDoesNotCount(CampaignDirectory part, CampaignDirectory main)
    {
        var (own, first) = (part.Identity, main.Identity);
        var comparable = own.Plan.Methods is null ? own : own with { Plan = own.Plan with { FirstSeed = first.Plan.FirstSeed } };
        if (comparable.DifferenceInPlan(first) is { } difference)
            throw new PlanException($"{part.Path} is not a part of the same campaign as {main.Path}: {difference}");
        if (own.Shard.Count != first.Shard.Count)
            throw new PlanException($"{part.Path} is shard {own.Shard}, and {main.Path} is {first.Shard}: they overlap");
        return !IsSameSource(own, first) ? $"has tested another program or target file than {main.Path}, and not the same clean commit"
            : part.HasLostResults() ? $"has lost results: its {CampaignDirectory.CasesFile} is missing or cut"
            : null;
    }
}
