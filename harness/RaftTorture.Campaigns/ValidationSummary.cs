using RaftTorture.Checking.Checkers;
using static RaftTorture.Campaigns.English;

namespace RaftTorture.Campaigns;

/// <summary>What all methods of a validation or a retest have shown together.</summary>
public sealed record ValidationSummary : CampaignSummary
{
    internal ValidationSummary(CampaignPlan plan, Shard shard, CampaignResults journal) : base(plan, shard, journal)
    {
        var ended = Cases.Where(each => each.Result is not null).Select(each => (each.Case, Result: each.Result!)).ToList();
        var lines = journal.Results.Join(ended, line => line.Case, each => each.Case.Number, (line, each) => (each.Case, line));
        Ledger = new([.. lines], plan.Shards is null ? null : shard, plan.Baseline);
        Replays = new(ended);
        var results = ended.Where(each => each.Case.Known is null).ToLookup(each => each.Case.Method!.Value, each => each.Result);
        Coverage = new(plan, Part ?? Shard.Whole, results, Ledger)
        {
            Operations = [.. Cases.Where(each => each.Case.Operation is not null).Select(e => ToItem(e.Case.Operation!, e.Result))],
        };
        Verdict = new(plan, shard, Ledger, Coverage);
        var findings = FindingGroups.ById(Ledger, journal.Stories)
            .Select(each => each with { Expected = Verdict.WhyExpected(each.Id), Baseline = Verdict.Baseline?.Of(each.Id) });
        Entries = [.. ReportEntries.Group(findings)];
        Findings = [.. Entries.SelectMany(entry => entry)];
    }

    /// <summary>The findings that look like one bug, in the order in which to fix them. The expected ones come last.</summary>
    public IReadOnlyList<IReadOnlyList<Finding>> Entries { get; }

    /// <summary>What was not tested: first the blockers, then advice in an order in which each step is possible.</summary>
    public IReadOnlyList<CoverageGap> Gaps => field ??= IsRetest || Coverage.FailedCheck is not null ? [] : CoverageGap.Find(this);

    public bool IsRetest => Plan.IsRetest;

    /// <summary>The retest result of each known finding, the worst first.</summary>
    public IEnumerable<RetestResult> Retests =>
        from known in Replayed
        let id = SeenAs(known.Signature)
        let result = Retest.Decide(known, Replays.Of(known), Findings.FirstOrDefault(finding => finding.Id == id))
        orderby result.Status
        select result with { IsExpected = Verdict.WhyExpected(known.Signature) is not null };

    /// <summary>The unexpected findings that were not known before.</summary>
    public IEnumerable<Finding> NewFindings => Findings.Where(finding => finding.Expected is null)
        .ExceptBy(Known.SelectMany(known => new[] { known.Signature, SeenAs(known.Signature) }), finding => finding.Id);

    /// <summary>The entries that a report shows in full. A retest has a line for each known finding, so it shows only new ids.</summary>
    public IReadOnlyList<IReadOnlyList<Finding>> DetailedEntries =>
        [.. Entries.Where(entry => !IsRetest || entry.Any(each => each.Expected is null && Known.All(e => e.Signature != each.Id)))];

    /// <summary>Such as "1 finding; 17 rules passed, 210 of 349 fault classes covered, 6 runs valid".</summary>
    public override string Summary =>
        Coverage.FailedCheck is not null && Findings is [] ? "nothing was tested, because target check failed"
        : IsRetest ? Retest.Summarize(Retests) + (NewFindings.Count() is > 0 and var count ? $"; {Count(count, "new finding")}" : "")
        : SummarizeMethods();

    internal ValidationLedger Ledger { get; }

    internal ValidationCoverage Coverage { get; }

    internal ValidationVerdict Verdict { get; }

    internal ReplayTally Replays { get; }

    internal IReadOnlyList<KnownFinding> Known => Plan.Known ?? [];

    /// <summary>The known findings that this shard replays.</summary>
    internal IReadOnlyList<KnownFinding> Replayed => field ??= Part is null ? Known
        : [.. Known.Where(known => known.Method == Method.Check || Cases.Any(each => each.Case.Known == known))];

    /// <summary>The shard whose rules, activities and crash points it tests; null for all. Shards of earlier versions had all.</summary>
    internal Shard? Part => Plan.Shards is null || Shard == Shard.Whole ? null : Shard;

    /// <summary>The ids that a search compares its failures with. An expected finding that is fixed must not absorb a new one.</summary>
    internal IEnumerable<string> ExplainedIds => Findings.Where(finding => finding.Example.IsExplained).Select(finding => finding.Id)
        .Union(Verdict.Expected.Findings.Keys.Except(Known.Where(Replays.IsFixed).Select(known => known.Signature)));

    private protected override bool HasFailed => Verdict.HasUnexpected;

    private protected override IEnumerable<string> Undecided =>
        Coverage.FailedCheck is { } check ? [$"target check failed: {check.Sentence}"]
        : IsRetest ? Retests.Where(each => each is { Status: not RetestStatus.Fixed, IsExpected: false }).Select(each => each.Sentence)
        : Verdict.Undecided();

    public override FailureRate ReplaysOf(KnownFinding known) => Replays.RateOf(known);

    /// <summary>The id under which a known finding has occurred. It is another one if its replay has narrowed the trigger down.</summary>
    internal string? SeenAs(string id) => Ledger.Occurrences.Any(each => each.Seen.Id == id) ? id
        : Known.Where(known => known.Signature == id).Select(known => Replays.Of(known).FailedAgainAs).FirstOrDefault();

    /// <summary>Whether further replays of a known finding would change nothing.</summary>
    internal bool IsDecided(KnownFinding known) =>
        SeenAs(known.Signature) is not null || Replays.IsFixed(known) || ReplaysOf(known).Failed > 0;

    private TestedItem ToItem(string operation, CaseResult? result) => result?.Details?.Items is [var item, ..] ? item
        : result is not null ? new(operation, result.Validity, result.Sentence)
        : Plan.SkippedOperations?.GetValueOrDefault(operation) is { } why ? new(operation, Validity.Unknown, why) { IsSkipped = true }
        : new(operation, Validity.Unknown, "the validation ended before this test could start") { LackedTime = true };

    private string SummarizeMethods()
    {
        var (expected, blamed) = (Entries.Count(entry => entry[0].Expected is not null), Entries.Count(entry => entry[0].IsBlamed));
        var (openBugs, undecided) = (Entries.Count(e => e[0].IsAccepted) - expected, Entries.Count(e => !e[0].IsAccepted) - blamed);
        var noun = Plan.Baseline is null ? "finding" : "regression";
        var findings = (blamed > 0 ? Count(blamed, noun) : $"no {noun}")
            + (undecided > 0 ? $", {Count(undecided, "undecided failure")}" : "") + (openBugs > 0 ? $", {Count(openBugs, "open bug")}" : "")
            + (expected > 0 ? $" besides {expected} expected" : "")
            + (Coverage.InconclusiveTests.Count(each => each.IsOpen) is > 0 and var open ? $", {Count(open, "test")} inconclusive" : "");
        var faults = Coverage.Classes.All > 0 ? $"{Coverage.Classes}"
            : Coverage.FaultsTried is { } tried ? $"{Count(tried, "fault")} tried" : "no fault tried";
        var runs = Count(Coverage.ResultsOf(Method.Run).Count(result => result.Validity == Validity.Valid), "run");
        var skipped = Coverage.Skipped.Any() ? $"; skipped: {string.Join(", ", Coverage.Skipped.Select(each => each.Method.Word()))}" : "";
        return $"{findings}; {Count(Coverage.Rules.Count(rule => rule.HasPassed), "rule")} passed, {faults}, {runs} valid{skipped}";
    }
}
