using RaftTorture.Scenarios.Faults;
using static RaftTorture.Campaigns.English;

namespace RaftTorture.Campaigns;

/// <summary>What all methods of a validation or a retest have shown together.</summary>
public sealed record ValidationSummary : CampaignSummary
{
    private readonly ExpectedFindings _expected;

    internal ValidationSummary(CampaignPlan plan, Shard shard, CampaignResults journal)
        : this(plan, shard, [.. journal.Verdicts().Values.OrderBy(line => line.Case)], journal)
    {
    }

    private ValidationSummary(CampaignPlan plan, Shard shard, List<CaseResult> lines, CampaignResults journal)
        : base(plan, shard, lines.Where(HasTested).Select(line => (line.Ran!, (CaseResult?)line)), journal)
    {
        (Lines, Results) = (lines, new(plan, lines));
        var own = lines.Where(
            line => HasTested(line) && line.Ran!.Known is null && line.Tests.All(test => test.IsReplay || test.Build == plan.Build));
        Coverage = new(plan, shard, own.ToLookup(line => line.Ran!.Method!.Value), Results);
        Obligations = new(plan, shard, Results, Coverage);
        _expected = new(Expected with { Findings = Expected.Findings.ExceptBy(Lapsed, e => e.Key).ToDictionary() }, Results.Occurrences);
        var findings = FindingGroups.ById(Results.Occurrences, journal.Stories).Select(each => each with
        {
            Expected = _expected.Why(each.Id),
            Baseline = Results.Compare(each.Id),
        });
        Entries = [.. ReportEntries.Group(findings)];
        Findings = [.. Entries.SelectMany(entry => entry)];
    }

    /// <summary>The findings that look like one bug, in the order in which to fix them. The expected ones come last.</summary>
    public IReadOnlyList<IReadOnlyList<Finding>> Entries { get; }

    /// <summary>What was not tested: first the blockers, then advice in an order in which each step is possible.</summary>
    internal IReadOnlyList<CoverageGap> Gaps => field ??= IsRetest || Coverage.FailedCheck is not null ? [] : CoverageGap.Find(this);

    public bool IsRetest => Plan.IsRetest;

    /// <summary>The retest result of each known finding, the worst first.</summary>
    public IEnumerable<RetestResult> Retests =>
        from known in Replayed
        let id = SeenAs(known)
        let seen = Findings.FirstOrDefault(finding => finding.Id == id)
        let result = Retest.Decide(known, Replays, seen, Plan)
        let isOpenBug = seen?.Baseline?.IsExcused ?? IsExcused(known)
        orderby result.Status
        select result with { IsAccepted = _expected.Why(known.Id) is not null || (isOpenBug && result.Status != RetestStatus.Fixed) };

    /// <summary>The unexpected findings that were not known before.</summary>
    public IEnumerable<Finding> NewFindings => Findings.Where(finding => finding.Expected is null)
        .ExceptBy(Known.SelectMany(known => new[] { known.Id, SeenAs(known) }), finding => finding.Id);

    /// <summary>
    /// The entries that a report shows in full. A retest has a line for each known finding, so it shows only what is news.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<Finding>> DetailedEntries => !IsRetest || Plan.Baseline is not null ? Entries
        : [.. Entries.Where(entry => entry.Any(each => each.Expected is null && Known.All(known => known.Id != each.Id)))];

    /// <summary>Such as "1 finding; 17 rules and 612 tests passed".</summary>
    public override string Summary => this switch
    {
        { Coverage.FailedCheck: not null, Findings: [] } => "nothing was tested, because target check failed",
        { IsRetest: false } => $"{SummarizeFindings()}; {SummarizeMethods()}",
        _ => Retest.Summarize(Retests) + (NewFindings.Any() ? $"; {Count(NewFindings.Count(), "new finding")}" : ""),
    };

    /// <summary>The situations of the real-time tests, each once, with the reason of <see cref="WhyNotTested"/>.</summary>
    internal IEnumerable<SituationCoverage> Situations => Coverage.Situations.GroupBy(each => each.Name).Select(same => same.First() with
    {
        Begun = same.Sum(each => each.Begun),
        Built = same.Sum(each => each.Built),
        WhyNot = WhyNotTested(Method.Run, same.Key),
    });

    internal Untested Untested => field ??= new(this);

    /// <summary>
    /// The last line of each case, including those on the baseline and those that were interrupted before they had a result.
    /// </summary>
    internal IReadOnlyList<CaseResult> Lines { get; }

    internal ValidationResults Results { get; }

    internal ValidationCoverage Coverage { get; }

    internal Obligations Obligations { get; }

    internal Replays Replays => Results.Replays;

    internal Expectations Expected => Plan.Expected ?? Expectations.None;

    internal IReadOnlyList<Reproducer> Known => Plan.Known ?? [];

    internal IReadOnlyList<Reproducer> Replayed => field ??= [.. Shard.ShareOf(Known)];

    /// <summary>The known findings of this very build that were not hit again. Without a change, nothing can have fixed them.</summary>
    internal IEnumerable<Reproducer> Outstanding =>
        from known in Replayed
        where !IsRetest && SeenAs(known) is null && WhyExpected(known.Id) is null && Replays.HasFailed(known)
        where !IsExcused(known) && (known.IsBlamed || !Replays.BaselineHasSymptom(known.Id))
        select known;

    /// <summary>The expected ids of fixed real-time findings. They have no trigger, so they would cover any later bug.</summary>
    internal IEnumerable<string> Lapsed => Known.Where(HasLapsed).Select(known => known.Id).Union(Plan.Lapsed ?? []);

    /// <summary>What a case of <c>fuzz</c> needs to compare its failures with the baseline; empty without one.</summary>
    internal IReadOnlyList<TestResult> Compared => Plan.Baseline is null ? [] : Trend.Compact(Replays.Current);

    /// <summary>Whether a finding makes the verdict invalid.</summary>
    internal bool HasBlamed => Findings.Any(finding => finding.IsBlamed);

    /// <summary>Whether a finding has ended the validation, as the user had asked.</summary>
    internal bool HasStopped => Plan.RunFlags.Contains(Validation.StopFlag) && HasBlamed;

    /// <summary>The ids that a search compares its failures with. An expected finding that is fixed must not absorb a new one.</summary>
    internal IEnumerable<string> ExplainedIds => Findings.Where(finding => finding.Example.IsExplained).Select(finding => finding.Id)
        .Union(Expected.Findings.Keys.Except(Known.Where(IsFixed).Select(known => known.Id)));

    private protected override bool HasFailed => HasBlamed;

    private protected override IEnumerable<string> Undecided =>
    [
        .. Results.HasOtherBuild ? [WhyOtherBuild] : Array.Empty<string>(),
        .. Results.Unfinished.Where(_ => IsComplete).Select(each => $"the result of '{each}' is missing"),
        .. Coverage.FailedCheck is { } check ? [$"target check failed: {check.Sentence}"] : Unmet,
        .. UnexplainedForecastFailures.Select(failure => $"a test of the forecast failed, and no later test did: {failure}"),
        .. Findings.Where(each => each.IsUndecided).Select(each => $"{each.Id} is unconfirmed: {each.Baseline!.Basis}"),
        .. Outstanding.Select(known => Plan.Audience.WithEdit(
            $"{known.Id} did not occur again, but {Retest.SameBuild}", "To accept it, list it under 'expected'")),
    ];

    private string WhyOtherBuild => Lines.Select(line => line.ChangedFile).FirstOrDefault(file => file is not null) is { } file
        ? $"{file} changed while it was being tested: run the command again"
        : "some results are from another build than the one that it began with";

    private IEnumerable<string> Unmet => IsRetest
        ? Retests.Where(each => each is { Status: not RetestStatus.Fixed, IsAccepted: false }).Select(each => each.Sentence)
        : Obligations.Unmet(Untested).Select(Plan.Audience.Reword);

    /// <summary>The forecast does not name its failures. It leaves that to the sweeps, which run the same tests.</summary>
    private IEnumerable<string> UnexplainedForecastFailures => Results[Method.Rules].Failures.Concat(Results[Method.Fuzz].Failures).Any()
        ? []
        : Lines.Select(line => line.Forecast?.Failure).OfType<string>();

    /// <summary>Says why something was not tested, and what the user can do about it.</summary>
    /// <param name="name">A rule, an activity, an operation or a real-time situation.</param>
    /// <param name="fault">A kind of fault in the activity, to ask why it was not injected at all its steps.</param>
    /// <returns>Null if it has passed or failed.</returns>
    public string? WhyNotTested(Method method, string name, string? fault = null)
    {
        var hasFailed = Coverage.SubjectsOf(method).Any(item => item.Name == name && item.Validity == Validity.Invalid);
        if (hasFailed && fault is null)
            return null;
        var why = fault is null ? Untested.Why(method, name) : Untested.WhyNotCovered(name, fault);
        return why is null ? null : Plan.Audience.Reword($"{why}");
    }

    internal override IReadOnlyList<TestResult> ResultsFor(IEnumerable<Reproducer> known) => Replays.Current;

    /// <summary>The id is another one if a replay has narrowed the trigger down.</summary>
    internal override string? SeenAs(Reproducer known) => HasFinding(known.Id) ? known.Id
        : Replays.Of(known).FailedAs is { } id && HasFinding(id) ? id
        : null;

    internal bool HasFinding(string id) => Results.Occurrences.Any(each => each.Seen.Id == id);

    /// <summary>The reason that the target file gives for an id; null if it does not expect it.</summary>
    internal string? WhyExpected(string id) => _expected.Why(id);

    internal bool IsFixed(Reproducer known) => Retest.Decide(known, Replays, seen: null, Plan).Status == RetestStatus.Fixed;

    /// <summary>Whether the test of a known finding has failed on the baseline, or was no regression and has now passed here.</summary>
    internal bool IsExcused(Reproducer known) => Plan.Baseline is not null
        && (Replays.Compare(known.Test, known.Id).Status == BaselineStatus.Open || (!known.IsBlamed && Replays.Of(known).Passes > 0));

    /// <summary>Whether an expected id would outlast its bug, once that is fixed.</summary>
    internal static bool CanLapse(Reproducer known) => known.Method == Method.Run && !LoggedError.IsSpecificId(known.Id);

    private bool HasLapsed(Reproducer known) => CanLapse(known) && Expected.Findings.ContainsKey(known.Id)
        && known.FailedOn != Plan.Build && !Plan.MissingOptions(known).Any()
        && Replays.Of(known) is { Failures: 0 } replays && replays.Passes >= known.PassesToClear;

    private static bool HasTested(CaseResult line) =>
        line is { HasOnlyBegun: false, Ran.IsOnBaseline: false } && (!line.IsInterrupted || line.Tests is not []);

    private string SummarizeFindings()
    {
        var (expected, blamed) = (Entries.Count(entry => entry[0].Expected is not null), Entries.Count(entry => entry[0].IsBlamed));
        var openBugs = Entries.Count(entry => entry[0].IsAccepted) - expected;
        var undecided = Entries.Count(entry => !entry[0].IsAccepted) - blamed + Outstanding.Count();
        var inconclusive = ValidationResults.MainMethods.Append(Method.Operations).Sum(method => Results[method].Inconclusive.Count());
        var noun = Plan.Baseline is null ? "finding" : "regression";

        string?[] parts =
        [
            blamed > 0 ? Count(blamed, noun) : null,
            blamed == 0 && !Findings.Any(each => each.IsUndecided) && !Outstanding.Any() ? $"no {noun}" : null,
            undecided > 0 ? Count(undecided, "unconfirmed finding") : null,
            openBugs > 0 ? Count(openBugs, "open bug") : null,
        ];
        return string.Join(", ", parts.OfType<string>())
            + (expected > 0 ? $" besides {expected} expected" : "")
            + (inconclusive > 0 ? $", {Count(inconclusive, "test")} with an unknown result" : "");
    }

    private string SummarizeMethods()
    {
        var rules = Count(Coverage.Rules.Count(rule => rule.HasPassed), "rule");
        var tests = Count(Coverage.PassedTests(Method.Rules, Method.Fuzz, Method.Run, Method.Operations), "test");
        var runs = Coverage.ResultsOf(Method.Run).Select(each => each.Conditions).OfType<RunConditions>().ToList();
        string[] clocks = runs is [] || runs.Exists(run => run.Had.Contains(FaultKind.Clock.Word())) ? [] : ["clock faults"];
        var skipped = string.Join(", ", Coverage.Skipped.Select(each => each.Method.Word()).Concat(clocks));
        return $"{rules} and {tests} passed{(skipped is "" ? "" : $"; not tested: {skipped}")}";
    }
}
