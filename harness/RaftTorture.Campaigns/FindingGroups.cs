namespace RaftTorture.Campaigns;

/// <summary>Makes a finding of the sightings of each id, and guesses which findings have one cause. That shapes only the page.</summary>
internal static class FindingGroups
{
    /// <param name="played">The number of cases that have ended.</param>
    public static IEnumerable<FoundBug> Group(ValidationLedger ledger, IReadOnlyList<ShrunkFailure> stories, int played)
    {
        var byId = ledger.Sightings.ToLookup(each => each.Seen.Id, each => (each.Case, Result: each.Result with
        {
            Signature = each.Seen.Id,
            Cause = each.Seen.Cause,
            Sentence = each.Seen.Story[^1],
            Directory = each.Seen.Directory,
            Details = new() { Sightings = [each.Seen] },
        }));
        return byId.Select(same =>
        {
            // The story of a trial has every move that matters. That of a run has only what was seen from outside.
            var runs = same.OrderBy(each => each.Case.Method is not (Method.Rules or Method.Fuzz))
                .ThenBy(each => each.Result.Sighting!.IsSecondary).ThenBy(each => each.Result.Sighting!.Story.Count).ToList();
            var shrunk = runs.Where(each => !each.Result.Sighting!.IsSecondary && each.Case.Method == runs[0].Case.Method)
                .SelectMany(each => stories.Where(story => story.Case == each.Case.Number));
            return new FoundBug([new(same.Key, runs, Reruns: [], shrunk.FirstOrDefault())], played, IsControl: false)
            {
                Expected = ledger.WhyExpected(same.Key),
                LikelyFrom = RootOf(same.Key) is var root && root != same.Key ? root : null,
            };
        });

        // A finding follows from another only if each of its sightings has an explanation. In a cycle, the first id is the root.
        string RootOf(string id)
        {
            var chain = new List<string> { id };
            while (byId[chain[^1]].Select(each => Explanation(each.Result.Sighting!)).ToList() is var others && !others.Contains(null))
            {
                if (chain.Contains(others[0]!))
                    return chain.Skip(chain.IndexOf(others[0]!)).Min(StringComparer.Ordinal)!;
                chain.Add(others[0]!);
            }

            return chain[^1];
        }

        string? Explanation(Sighting seen) =>
            seen.ExplainedBy.Prepend(seen.Cause.Id).FirstOrDefault(id => id != seen.Id && byId.Contains(id));
    }
}
