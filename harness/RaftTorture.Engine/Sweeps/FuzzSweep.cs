using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Rules;

namespace RaftTorture.Engine.Sweeps;

/// <summary>Runs a <see cref="FuzzSearch"/> through its suite and then until the time is up, and reports what it has recorded.</summary>
internal sealed class FuzzSweep : Sweep
{
    /// <summary>Once there are findings, a standalone search ends this much earlier, to compare its last failures with them.</summary>
    private const double TriageSeconds = 20;

    private readonly Lazy<FuzzSearch> _search;

    public FuzzSweep(TestRun template) : base(template) => _search = new(() =>
    {
        var isCompose = System?.ComposeNodes is not null;
        var activities = Activity.Select(Replays is null ? Plan.Activities ?? [] : []);
        var optional = Replays is null && !AreNamed ? OptionalActivities(Case?.Part ?? Shard.Whole) : [];
        var episodes = new EpisodeSearch(activities, Plan.Seed, Case?.Tried, Case?.Memory, KnownBugTest.All, optional)
        {
            HasFixedSize = Plan.Nodes.Length > Episode.NodeCount || isCompose,
            WhyNoBystander = Plan.Nodes.Length == Episode.NodeCount && isCompose ? "the Compose file has three nodes" : null,
            HasTime = () => SecondsLeft > (Case is null && Triage.HasTriggers ? Math.Min(TriageSeconds, Plan.TimeLimitSeconds / 3) : 0),
        };
        var search = new FuzzSearch(Plan, episodes, addsNodes: !isCompose, Case?.Explained, Replays, Compared);
        search.Inconclusive.RepeatFirst(Case?.Memory?.Values.SelectMany(activity => activity.Inconclusive) ?? []);
        return search;
    });

    private protected override FuzzSearch Search => _search.Value;

    private protected override bool AreNamed => Plan.Activities?.Contains(Activity.Any) is false && Case?.Part is null;

    /// <remarks>Findings are not counted here, because shrinking may still merge two of them.</remarks>
    private protected override SweepCounts Tally => new($"{Counts}, {FailureCount}", Brief: $"{TestCount}, {FailureCount}");

    private string TestCount => English.Count(Episodes.Episodes, "test");

    private string FailureCount => $"{Episodes.Tallies.Sum(each => each.Failures)} failed"
        + (Triage.All.Any(each => each.Comparison is { IsDone: false }) ? ", comparing with the baseline" : "");

    private string Counts =>
        $"{TestCount}, {English.Count(Episodes.Tallies.Sum(each => each.Tried.Count()), "distinct fault")}, {CoverageOf(Episodes.Tallies)}";

    internal override IEnumerable<string> SettledIds => Triage.Findings
        .Where(each => (each.IsDone || each.IsNamedCrash) && (each.IsRegression || Baseline is null)).Select(Triage.IdOf);

    private protected override IEnumerable<Occurrence> Failures => Triage.Findings.Select(OccurrenceOf);

    private EpisodeSearch Episodes => Search.Episodes;

    private Triage Triage => Search.Triage;

    private protected override IEnumerable<SubjectStatus> Items(Ledger ledger) =>
        from tally in Episodes.Tallies
        where !tally.IsOptional || ledger[tally.Activity.Id].Any()
        let status = StatusOf(tally, ledger)
        let isOpen = status is { Validity: Validity.Unknown, IsSkipped: false }
        let blocker = isOpen ? tally.Blocker : null
        select status with
        {
            Tests = tally.Episodes,
            IsUnfinished = IsCutShort && tally.IsUnfinished,
            FailedSetup = isOpen && tally.SetupFailures.Last is { } why ? Profile.DescribeFailedSetup(why, Audience) : null,
            Obstacle = status.IsSkipped && tally.Activity.NeedsTerms ? Profile.TermProblem : blocker,
            Pairs = tally.Faults.Length,
            Coverage = CoverageOf([tally]),
            Classes = tally.ClassStates,
            FailedFaults = tally.FailedFaults is [] ? null : tally.FailedFaults,
            KnownBugs = tally.KnownBugResults,
            Combined = tally.Combinations,
            Tried = [.. tally.Tried.Select(fault => $"{tally.Activity}: {fault}")],
        };

    private protected override Verdict Conclude(Validity validity) => SweepVerdict.OfFuzz(Result, validity, Counts) with
    {
        Facts = Gaps().ToList() is [_, ..] gaps ? [new("untested", string.Join("; ", gaps))] : [],
    };

    /// <summary>The first shard also has the system's own commands. They come first, because nothing else tests their steps.</summary>
    private IEnumerable<Activity> OptionalActivities(Shard part)
    {
        var own = part.Index == 1 ? System?.Ask(Plan, system => system.LockstepFaults) : null;
        var scenarios = part.OptionalActivities.Where(activity => !activity.WouldRepeat(Case?.Explained ?? []));
        return (own ?? []).Select(fault => Activity.OfCommand(fault.Name)).Concat(scenarios);
    }

    private Occurrence OccurrenceOf(FailureShrinker finding)
    {
        var (failure, reproducer, (runs, failures)) = (finding.Failure, finding.Reproducer, finding.Repeated);
        var alongside = AllOf(finding).Select(each => each.Companions.Select(Triage.IdOf)).Aggregate(Enumerable.Intersect).ToList();
        var plan = Search.PlanOf(reproducer, failure.SnapshotThreshold) with
        {
            TimeLimitSeconds = PlanDefaults.TimeLimitSeconds(Plan),
            WriteBack = failure.WritesBack,
        };
        var place = Occurrence.At($"{reproducer[^1]}", FolderOf(failure.Trial), (Template with { Plan = plan }).Repeat) with
        {
            Id = Triage.IdOf(finding),
            Alongside = alongside is [] ? null : alongside,
            Rate = runs > 0 ? new(failures, runs) : null,
        };
        var steps = StepSearch.Describe(reproducer, failure.Steps.TakeLast(reproducer.Length));
        return Occurrences.FromEpisodes(Kept(failure.Trial), failure.Observed, finding.Trigger, place)
            .With(failure.ToReproducer(reproducer) with { Seed = Plan.Seed, Steps = steps ?? [] });
    }

    /// <summary>Returns all failures that have the same id as this one.</summary>
    private List<FailureShrinker> AllOf(FailureShrinker finding)
    {
        var id = Triage.IdOf(finding);
        return [.. Triage.All.Where(each => Triage.IdOf(each) == id)];
    }

    private SubjectStatus StatusOf(ActivityTally tally, Ledger ledger)
    {
        var id = tally.Activity.Id;
        if (tally.Failures > 0)
            return new(id, Validity.Invalid, DescribeFailures(tally));
        if (ledger.InconclusiveOf(id).FirstOrDefault()?.Outcome is TrialOutcome.Inconclusive open)
            return new(id, Validity.Unknown, $"no result for {open.Why}");
        if (tally.IsUntestable)
            return new(id, Validity.Unknown, WhyUntestable(Method.Fuzz, id, $"{tally.WhyNot}")) { IsSkipped = true };
        if (ledger.IsDecided(id))
            return new(id, Validity.Valid, CountsOf(tally));
        return new(id, Validity.Unknown, tally.WhyNot is { } why ? RuleOutcome.WithBlocker(why, tally.Blocker) : WhyNotRun);
    }

    private static string DescribeFailures(ActivityTally tally) => tally switch
    {
        { Activity.TestsScale: true } => "it ended in a finding",
        { Steps.IsEmpty: true } => "it failed before faults could be tried at its steps",
        _ => $"{CountsOf(tally)}; {tally.Failures} failed",
    };

    private static string CountsOf(ActivityTally tally)
    {
        var sequences = English.Count(tally.Combinations, "random sequence");
        if (tally.Activity.IsWalk)
            return sequences;
        if (tally.Activity.TestsScale)
            return $"{tally.Summary}";
        var random = tally.Combinations > 0 ? $", {sequences}" : "";
        var givenUp = tally.IsGivenUp ? $"; then its setup kept failing: {tally.WhyNot}" : "";
        return $"{English.Count(tally.Steps.Length, "step")}, {CoverageOf([tally])}{random}{givenUp}";
    }

    private static ClassCoverage CoverageOf(IEnumerable<ActivityTally> tallies) =>
        ClassCoverage.Count(tallies.SelectMany(tally => tally.Classes).Select(each => each.State));

    private IEnumerable<string> Gaps()
    {
        if (Episodes.Abilities is not { ReportsLeader: true } abilities)
            yield break;
        if (abilities.WhyNoRestart is { } why)
            yield return $"restarts, because {WorldCatalog.WithoutAdviceToOmit(why)}";
        if (!abilities.OwnsClocks)
            yield return "faults at disk calls, because this machine cannot trace the nodes";
        if (Episodes.WhyNoBystander is { } size)
            yield return $"faults that hit a bystander, because {size}";
        if (!abilities.HasCas)
            yield return $"most cases of skipped or twice-applied entries, because {Prerequisite.Cas.Reason}";
        if (!abilities.CanDelete)
            yield return $"deleted keys that reappear, because {Prerequisite.Delete.Reason}";
    }
}
