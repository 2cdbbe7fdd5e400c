using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns;

/// <summary>The answer to "is it fixed?", from the worst to the best.</summary>
public enum RetestStatus
{
    StillFailing,

    /// <summary>The known failure did not occur, but its replay had another failure, which may hide it.</summary>
    FailingDifferently,

    /// <summary>Too few replays came to a result, for example because a fault never fired.</summary>
    NotTriggered,
    Fixed,
}

/// <summary>The result of retesting one known finding.</summary>
/// <param name="Evidence">What was observed, as a sentence.</param>
public sealed record RetestResult(KnownFinding Finding, RetestStatus Status, string Evidence)
{
    /// <summary>The title of the current failure, if there is one. Another bug, with another trigger, can break the same rule.</summary>
    public string? Title { get; init; } = Finding.Title;

    /// <summary>Whether the target file expects it, so that it does not change the verdict.</summary>
    public bool IsExpected { get; init; }

    public string Sentence => $"{Finding.Signature} is {Word}. {Evidence}";

    public string Word => Status switch
    {
        RetestStatus.StillFailing => "still failing",
        RetestStatus.FailingDifferently => "failing differently",
        RetestStatus.NotTriggered => "not triggered",
        _ => "fixed",
    };

    public Validity Validity => Status switch
    {
        RetestStatus.Fixed => Validity.Valid,
        RetestStatus.NotTriggered => Validity.Unknown,
        _ => Validity.Invalid,
    };
}

/// <summary>The campaign of <c>retest</c>: a <see cref="Validation"/> that has only the replays of known findings.</summary>
public static class Retest
{
    /// <summary>
    /// The default budget. A retest ends as soon as every finding is decided, and only those of real-time runs take minutes.
    /// </summary>
    public const int DefaultMinutes = 15;

    /// <summary>Makes the plan that replays these findings, the cheapest first.</summary>
    /// <param name="validation">The plan that supplies the system and what its target file expects.</param>
    /// <param name="areNamed">Whether the user has named these findings. They then decide the verdict, even if they are expected.</param>
    public static CampaignPlan Create(CampaignPlan validation, IReadOnlyCollection<KnownFinding> findings, bool areNamed)
    {
        var cheapestFirst = findings.Select(each => each with { PassesLeft = each.PassesToClear })
            .OrderBy(each => (each.Method, each.PassesLeft));
        var expected = (validation.Expected ?? Expectations.None).Findings
            .Where(entry => !areNamed || findings.All(each => each.Signature != entry.Key));
        return validation with
        {
            IsRetest = true,
            Known = [.. cheapestFirst],
            Methods = [.. findings.Select(each => each.Method ?? Method.Run).Distinct()],
            Expected = Expectations.None with { Findings = expected.ToDictionary() },
        };
    }

    /// <summary>Such as "2 fixed, 1 still failing".</summary>
    public static string Summarize(IEnumerable<RetestResult> results) => string.Join(", ",
        from result in results
        orderby result.Status
        group result by (result.Word, IsExpected: result is { IsExpected: true, Status: RetestStatus.StillFailing }) into same
        select $"{same.Count()} {same.Key.Word}{(same.Key.IsExpected ? " as expected" : "")}");

    /// <summary>Decides from its replays whether a known finding is fixed.</summary>
    /// <param name="seen">The same finding in this campaign, under its own id or a newer one; null if it did not occur.</param>
    internal static RetestResult Decide(KnownFinding known, ReplayResult replays, Finding? seen)
    {
        var needed = known.PassesLeft ?? 1;
        if (seen is not null || replays.FailedAgainAs is not null)
        {
            var failure = seen?.Example.Observation ?? "It failed again.";
            var renamed = seen is null || seen.Id == known.Signature ? "" : $" Its id is now {seen.Id}.";
            return new(known, RetestStatus.StillFailing, failure + renamed) { Title = seen?.Title ?? known.Title };
        }

        if (replays.OtherFailures.Count > 0)
            return new(known, RetestStatus.FailingDifferently, $"Its replay now fails with {string.Join(" and ", replays.OtherFailures)}.");
        if (replays.Passed >= needed && known.NeverReproduced)
        {
            return new(known, RetestStatus.NotTriggered,
                "Its replays pass, but they never failed before either, so they cannot show a fix. Run validate to search for it again.");
        }

        if (replays.Passed >= needed)
        {
            var before = known.Rate is { Runs: > 0 } rate
                ? $" Previously it failed in {rate.Failed} of {English.Count(rate.Runs, "run")}." : "";
            return new(known, RetestStatus.Fixed, $"It passed {English.Count(replays.Passed, "replay")}.{before}");
        }

        var passed = replays.Passed == 0 ? "No replay was conclusive" : $"Only {replays.Passed} of the {needed} required replays passed";
        var why = (replays.WhyNotTriggered ?? "the time was up").TrimEnd('.');
        return new(known, RetestStatus.NotTriggered, $"{passed}: {why}.");
    }
}
