namespace RaftTorture.Campaigns;

/// <summary>How a system has done in the tests that have found a bug in some Raft. Those that do not apply to it are left out.</summary>
internal sealed record KnownBugCoverage(int Passed, int Failed, int Unfinished)
{
    public int All => Passed + Failed + Unfinished;

    public static KnownBugCoverage Count(IEnumerable<KnownBugResult> results)
    {
        var counts = results.ToLookup(result => result);
        return new(counts[KnownBugResult.Passed].Count(), counts[KnownBugResult.Failed].Count(), counts[KnownBugResult.Unfinished].Count());
    }

    public override string ToString() => $"{Passed} of {English.Count(All, "test")} of known bugs passed"
        + (Failed > 0 ? $", {Failed} failed" : "")
        + (Unfinished > 0 ? $", {Unfinished} not tested" : "");
}
