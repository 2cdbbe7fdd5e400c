namespace RaftTorture.Campaigns;

/// <summary>Groups the failures of a campaign or a validation into findings.</summary>
internal static class FindingGroups
{
    /// <summary>Merges the failed runs that share a likely cause or a signature, or whose signatures occur together in one run.</summary>
    /// <param name="runs">The cases of one system in one world. The result is null if the case has not run.</param>
    public static IEnumerable<Finding> OfRuns(IEnumerable<(CampaignCase Case, CaseResult? Result)> runs, CampaignResults journal)
    {
        // A run without a likely cause joins the runs with the same signature, if those all have the same cause.
        var causes = runs.Where(run => run.Result?.Cause is not null)
            .Select(run => (run.Result!.Signature, run.Result.Cause!.Id)).Distinct().ToLookup(each => each.Signature, each => each.Id);
        var bySignature =
            from run in runs
            where run.Result is { Validity: Validity.Invalid }
            let cause = run.Result!.Cause?.Id ?? (causes[run.Result.Signature].ToArray() is [var only] ? only : null)
            let seen = Occurrence.WithoutTimeline(
                run.Result!.Signature ?? "", $"seed {run.Case.Seed}", run.Result.Sentence, run.Result.Directory ?? "", run.Result.Cause)
            group (run.Case, seen) by (run.Result!.Signature, cause) into same
            let first = same.First().Case.Number
            select new Finding(same.Key.cause is { } id ? $"likely cause {id}" : same.Key.Signature ?? "", [.. same])
            {
                Reruns = [.. journal.Reruns.Where(again => again.Case == first)],
                Shrunk = journal.Stories.FirstOrDefault(story => story.Case == first),
            };
        var bugs = new List<List<Finding>>();
        foreach (var next in bySignature)
        {
            var same = bugs.FindAll(bug => bug.Exists(other => other.Id == next.Id || Shows(other, next) || Shows(next, other)));
            bugs.RemoveAll(same.Contains);
            bugs.Add([.. same.SelectMany(bug => bug).Append(next).OrderBy(each => each.Case.Number)]);
        }

        return bugs.OrderBy(bug => bug[0].Case.Number).Select(bug => bug[0] with
        {
            Occurrences = [.. bug.SelectMany(each => each.Occurrences)],
            Shrunk = bug.Select(each => each.Shrunk).MinBy(shrunk => shrunk?.Lines.Count),
        });

        static bool Shows(Finding finding, Finding other) => finding.Shrunk?.Symptoms.Contains(other.Example.Id) is true;
    }

    /// <summary>Creates one finding for each id that has occurred in a validation.</summary>
    public static IEnumerable<Finding> ById(
        IEnumerable<(CampaignCase Case, Occurrence Seen)> failures, IReadOnlyList<ShrunkFailure> shrunk) =>
        from same in failures.GroupBy(each => each.Seen.Id)
        let ranked = same.OrderBy(each => RankAsExample(each.Case, each.Seen)).ToList()
        let shrinkable = ranked.Where(each => !each.Seen.IsSecondary && each.Case.Method == ranked[0].Case.Method)
        select new Finding(same.Key, ranked)
        {
            Shrunk = shrinkable.SelectMany(each => shrunk.Where(plan => plan.Case == each.Case.Number)).FirstOrDefault(),
        };

    /// <summary>Prefers a tested trigger, and then lockstep, whose timeline has every step that matters.</summary>
    private static (bool, bool, bool, bool, bool, int) RankAsExample(CampaignCase each, Occurrence seen) =>
        (seen.Trigger is not { IsTested: true }, each.IsComparison, seen.Rate is null, !each.IsSweep, seen.IsSecondary, seen.Story.Count);
}
