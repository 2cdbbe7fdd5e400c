using RaftTorture.Campaigns;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Engine.Campaigns;

/// <summary>Merges the shards of a campaign that ran in several places.</summary>
public static class ShardMerger
{
    /// <param name="paths">Directories of the shards.</param>
    /// <param name="target">The directory of the merged results. Paths to runs become relative to it.</param>
    /// <param name="notice">Receives warnings that do not prevent the merge.</param>
    /// <exception cref="PlanException">The directories are not shards of one campaign.</exception>
    public static CampaignSummary Merge(IReadOnlyList<string> paths, string target, Action<string> notice)
    {
        CampaignDirectory[] parts = [.. paths.Select(CampaignDirectory.Open)];
        var first = parts[0].Identity;
        foreach (var part in parts)
            Demand(part, first, notice);
        var missing = Enumerable.Range(1, first.Shard.Count)
            .Select(index => new Shard(index, first.Shard.Count))
            .Except(parts.Where(part => part.IsFinished).Select(part => part.Identity.Shard));
        var journal = CampaignResults.Joined([.. parts.Select(part => SeenFrom(target, part, part.Journal(notice)))]);
        return CampaignSummary.Of(first.Plan, Shard.Whole, journal) with { MissingShards = [.. missing] };
    }

    private static CampaignResults SeenFrom(string target, CampaignDirectory part, CampaignResults journal) => journal with
    {
        Results = [.. journal.Results.Select(result => result.WithPaths(path => Path.GetRelativePath(target, part.In(path))))],
    };

    private static void Demand(CampaignDirectory part, CampaignIdentity first, Action<string> notice)
    {
        var comparable = part.Identity with { Shard = first.Shard, Program = first.Program, Fingerprint = null };
        if (comparable.DifferenceFrom(first) is { } difference)
            throw new PlanException($"{part.Path} is not a part of the same campaign as the first: {difference}");
        if (part.Identity.Shard.Count != first.Shard.Count)
            throw new PlanException($"{part.Path} is shard {part.Identity.Shard}, and the first is {first.Shard}: they overlap");
        if (part.Identity.Plan.Shards != first.Plan.Shards)
            throw new PlanException($"{part.Path} and the first were begun by versions that divide a validation differently");
        if (part.Identity.Fingerprint != first.Fingerprint)
            notice($"{part.Path} has tested another program or target file than the first");
        if (part.Identity.Program != first.Program)
            notice($"{part.Path} was run by another build than the first");
    }
}
