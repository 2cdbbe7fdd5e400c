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
public sealed record RetestResult(Reproducer Finding, RetestStatus Status, string Evidence)
{
    /// <summary>The title of the current failure, if there is one. Another bug, with another trigger, can break the same rule.</summary>
    public string? Title { get; init; } = Finding.Title;

    /// <summary>Whether the target file expects it or the baseline has it, so that it does not change the verdict.</summary>
    public bool IsAccepted { get; init; }

    public string Sentence => $"{Finding.Id} is {Word}. {Evidence}";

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
    /// <summary>Says what the fingerprint has compared, and how to go on.</summary>
    internal const string SameBuild = "it has failed with the same target file, flags and images, and with the same contents in each file "
        + "that the nodes read. If your fix is in none of those, make any change to the target file";

    /// <summary>Makes the plan that replays these findings, the cheapest first.</summary>
    /// <param name="validation">The plan that supplies the system and what its target file expects.</param>
    /// <param name="areNamed">Whether the user has named these findings. They then decide the verdict, even if they are expected.</param>
    public static CampaignPlan Create(CampaignPlan validation, IReadOnlyCollection<Reproducer> findings, bool areNamed)
    {
        var cheapestFirst = findings.Select(each => each with { WantedPasses = each.PassesToClear })
            .OrderBy(each => (each.Method, each.WantedPasses));
        var expected = (validation.Expected ?? Expectations.None).Findings
            .Where(entry => !areNamed || findings.All(each => each.Id != entry.Key));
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
        group result by (result.Word, IsAccepted: result is { IsAccepted: true, Status: RetestStatus.StillFailing }) into same
        select $"{same.Count()} {same.Key.Word}{(same.Key.IsAccepted ? " as expected" : "")}");

    /// <summary>Decides from its replays whether a known finding is fixed.</summary>
    /// <param name="seen">The same finding in this campaign, under its own id or a newer one; null if it did not occur.</param>
    internal static RetestResult Decide(Reproducer known, Replays all, Finding? seen, CampaignPlan plan)
    {
        var (replays, needed) = (all.Of(known), known.WantedPasses);
        if (seen is not null || replays.Failures > 0)
        {
            var failure = seen?.Example.Observation ?? "It failed again.";
            var renamed = seen is null || seen.Id == known.Id ? "" : $" Its id is now {seen.Id}.";
            var exactly = seen?.Example.Reproducer?.Repeats(known) is true ? "It took the same steps as its recording. " : "";
            return new(known, RetestStatus.StillFailing, exactly + failure + renamed) { Title = seen?.Title ?? known.Title };
        }

        if (replays.OtherFailures is [_, ..] others)
            return new(known, RetestStatus.FailingDifferently, $"Its replay now fails with {string.Join(" and ", others)}.");
        var passed = $"It passed {English.Count(replays.Passes, "replay")}";
        if (replays.Passes > 0 && WhyPassesShowNoFix(known, all, plan) is { } why)
            return new(known, RetestStatus.NotTriggered, $"{passed}, which shows no fix, because {why}.");
        if (replays.Passes < needed)
        {
            var few = replays.Passes == 0 ? "No replay was conclusive" : $"Only {replays.Passes} of the {needed} required replays passed";
            return new(known, RetestStatus.NotTriggered, $"{few}: {replays.WhyNoPass.TrimEnd('.')}.");
        }

        if (known.NeverReproduced)
            return new(known, RetestStatus.NotTriggered, $"{passed}, but none failed before either. Run validate to search for it again.");
        var before = known.Rate is { Runs: > 0 } rate
            ? $" Previously it failed in {rate.Failed} of {English.Count(rate.Runs, "run")}."
            : "";
        return new(known, RetestStatus.Fixed, $"{passed}.{before}");
    }

    /// <returns>Null if replays that pass count towards a fix.</returns>
    internal static string? WhyPassesShowNoFix(Reproducer known, Replays all, CampaignPlan plan)
    {
        if (string.Join(' ', plan.MissingOptions(known)) is not "" and var options)
            return $"it was found with {options}. Give that too";
        return all.HasFailed(known) ? SameBuild : null;
    }
}
