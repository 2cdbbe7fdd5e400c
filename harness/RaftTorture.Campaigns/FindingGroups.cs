using RaftTorture.Checking.Checkers;

namespace RaftTorture.Campaigns;

/// <summary>Decides which sightings are one finding.</summary>
internal static class FindingGroups
{
    /// <summary>Each sighting is in exactly one of them. So is an invalid result that has named none.</summary>
    public static IEnumerable<FoundBug> Group((CampaignCase Case, CaseResult Result)[] ended, CampaignResults journal)
    {
        var byCause = ended.SelectMany(each => SightingsOf(each.Case, each.Result).Select(seen => (each.Case, Result: each.Result with
        {
            Signature = seen.Cause.Id,
            Cause = seen.Cause,
            Sentence = seen.Story[^1],
            Directory = seen.Directory,
            Details = new() { Sightings = [seen] },
        }))).ToLookup(each => each.Result.Cause!.Id);
        var groups = byCause.Select(same =>
        {
            // The story of a trial has every move that matters. That of a run has only what was seen from outside.
            var runs = same.OrderBy(each => each.Case.Method is not (Method.Rules or Method.Fuzz))
                .ThenBy(each => each.Result.Sighting!.IsSecondary).ThenBy(each => each.Result.Sighting!.Story.Count).ToList();
            var shrunk = runs.Where(each => !each.Result.Sighting!.IsSecondary && each.Case.Method == runs[0].Case.Method)
                .SelectMany(each => journal.Stories.Where(story => story.Case == each.Case.Number));
            return new FailureGroup(same.Key, runs, Reruns: [], shrunk.FirstOrDefault());
        });
        return groups.GroupBy(group => RootOf(group.Signature))
            .Select(same => new FoundBug([.. same.OrderBy(group => group.Signature != same.Key)], ended.Length, IsControl: false));

        // A cause is merged only if each of its sightings has another explanation.
        string RootOf(string id)
        {
            var chain = new List<string> { id };
            while (byCause[chain[^1]].Select(each => Explanation(each.Result.Sighting!, chain)).ToList() is var others
                && others.All(e => e is not null))
                chain.Add(others[0]!);
            return chain[^1];
        }

        string? Explanation(Sighting seen, List<string> chain) =>
            seen.ExplainedBy.FirstOrDefault(id => byCause.Contains(id) && !chain.Contains(id));
    }

    private static IReadOnlyList<Sighting> SightingsOf(CampaignCase each, CaseResult result) =>
        result is { Validity: Validity.Invalid, Details: null or { Sightings: [] } }
            ? [new($"seed {each.Seed}", new("failure", result.Sentence, "", ""), [result.Sentence], result.Directory ?? "", "")]
            : result.Details?.Sightings ?? [];
}
