using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Rules;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Engine.Sweeps;

/// <summary>Tries accidents until the time is up, and makes rows and sightings of what its <see cref="FuzzSearch"/> has recorded.</summary>
internal sealed class FuzzSweep : Sweep
{
    private readonly Lazy<FuzzSearch> _search;

    public FuzzSweep(TestRun template) : base(template) => _search = new(() =>
    {
        var isCompose = (Template.System ?? SystemCatalog.Find(Plan))?.ComposeNodes is not null;
        var episodes = new EpisodeSearch(Activity.Select(Plan.Activities ?? []), Plan.Seed, Earlier.Tried)
        {
            IsKnown = failure => failure.Ids.All(Earlier.Explained.Contains),
            HasFixedSize = Plan.Nodes.Length > Episode.NodeCount || isCompose,
            WhyNoBystander = Plan.Nodes.Length == Episode.NodeCount && isCompose ? "the Compose file has three nodes" : null,
        };
        return new FuzzSearch(Plan, episodes, addsNodes: !isCompose);
    });

    private protected override FuzzSearch Search => _search.Value;

    private protected override bool AreNamed => Plan.Activities?.Contains(Activity.Any) is false;

    /// <remarks>It has no count of findings, because shrinking may show two of them to be one.</remarks>
    private protected override string Tally => $"{Counts}, {Episodes.Tallies.Sum(each => each.Failures)} failed";

    private string Counts =>
        $"{ValidationAnswer.Count(Episodes.Episodes, "test")}, "
        + $"{Accidents.Sum(each => each.Tried.Count)} of {Accidents.Sum(each => each.Pairs)} single faults, "
        + $"{Episodes.Tallies.Sum(each => each.Combinations)} combined";

    private protected override IEnumerable<Sighting> Failures =>
        from failed in Search.FailedTrials
        let finding = Episodes.Findings.FirstOrDefault(each => Search.TrialOf(each) == failed.Trial)
        from seen in Sightings.FromEpisodes(Kept(failed.Trial), FolderOf(failed.Trial), RepeatOf(failed.Begun), failed.Begun.Length)
        select finding?.Repeated is ( > 0 and var runs, var failures) ? seen with { Rate = new(failures, runs) } : seen;

    private protected override IEnumerable<Unlock> Lacks
    {
        get
        {
            if (Episodes.Abilities is not { } has)
                return [];
            var system = Template.System ?? SystemCatalog.Find(Plan);
            var (isDescribed, restarts) = (system?.Title is not null, has.WhyNoRestart is null);
            (Unlock Unlock, bool IsMissing)[] all =
            [
                (Unlock.Leader, !has.ReportsLeader),
                (Unlock.Root, restarts && NetnsReexec.IsWithoutRoot),
                (Unlock.Data, restarts && !NetnsReexec.IsWithoutRoot && has.WhyNoPowerCut is not null && system is { NeedsImages: true }),
                (Unlock.WorkingDigest, isDescribed && Habits.DigestProblem is not null),
                (Unlock.Digest, isDescribed && !system!.Ask(Plan, made => made.HasDigests)),
                (Unlock.Term, has.ReportsLeader && has.ChecksOneLeader
                    && Habits is { IsMeasured: true, HasTerms: false, TermProblem: null }),
                (Unlock.Applied, isDescribed && Habits.LacksApplied),
                (Unlock.Members, !has.CanChangeMembers && system?.ComposeNodes is null),
                (Unlock.Threshold, Habits.SnapshotEntries == 0),
                (Unlock.Snapshot, !has.CanSnapshot),
                (Unlock.Transfer, !has.CanTransfer),
                (Unlock.Cas, !has.HasCas),
            ];
            return all.Where(each => each.IsMissing).Select(each => each.Unlock);
        }
    }

    private EpisodeSearch Episodes => Search.Episodes;

    private IEnumerable<AccidentTally> Accidents => Episodes.Tallies.SelectMany(tally => tally.Accidents);

    private protected override IEnumerable<TestedItem> Items(Ledger ledger) =>
        from tally in Episodes.Tallies
        let row = RowOf(tally, ledger)
        select new TestedItem(row.Name, row.Validity, row.Why)
        {
            IsSkipped = row.IsSkipped,
            LackedTime = IsCutShort
                && (row.IsPartial || tally.MayBeCounted || (row.State == FuzzState.NotTested && tally.WhyNot is null)),
            Obstacle = row.IsSkipped && tally.Activity.NeedsTerms ? Habits.TermProblem
                : row.State == FuzzState.NotTested ? tally.Obstacle
                : null,
            Accidents = row.Accidents,
            Pairs = tally.Accidents.Sum(each => each.Pairs),
            Combined = tally.Combinations,
            Tried = [.. tally.TriedPairs.Select(episode => $"{episode}")],
        };

    private protected override Verdict Conclude(Ledger ledger)
    {
        var rows = Episodes.Findings.Select(RowOf).ToList();
        FuzzRow[] findings =
            [.. rows.Select((row, n) => rows.FindIndex(e => e.Id == row.Id) < n ? row with { Id = $"{row.Id}-{n + 1}" } : row)];
        var counts = $"{Counts}, {ValidationAnswer.Count(findings.Length, "finding")}";
        var verdict = FuzzRow.Compose(findings, [.. Episodes.Tallies.Select(tally => RowOf(tally, ledger))], counts);
        return Gaps().ToList() is [_, ..] gaps ? verdict with { Facts = [new("untested", string.Join("; ", gaps))] } : verdict;
    }

    private string RepeatOf(IEnumerable<Episode> episodes) =>
        (Template with { Plan = Search.PlanOf(episodes) with { TimeLimitSeconds = PlanDefaults.TimeLimitSeconds(Plan) } }).Repeat;

    private FuzzRow RowOf(Finding finding)
    {
        var (trial, episodes, (runs, failures)) = (Search.TrialOf(finding), finding.Failure.Episodes, finding.Repeated);
        var (kept, all) = (Kept(trial), TrialFailure.AllIn(Kept(trial).Verdict, episodes[^1]));
        var cause = EpisodeCause.Describe(all[0]);
        var others = finding.Sightings.Select(episode => episode.Activity).Distinct().ToList();
        return new FuzzRow(cause.Id, FuzzState.Finding, Story.Describe(all[0]))
        {
            Trials = finding.Sightings.Count,
            Episode = $"{episodes[^1]}{(episodes.Length > 1 ? $", after {episodes.Length - 1} more" : "")}",
            Cause = cause.Sentence,
            OtherFailures = all.Length > 1 ? string.Join("; ", all.Skip(1).Select(Story.Describe)) : null,
            Repeated = (runs == 0 ? "the time was up before a second run" : $"failed again in {failures} of {runs} runs on a new cluster")
                + $"; the search met it in {finding.Sightings.Count} {(finding.Sightings.Count == 1 ? "episode" : "episodes")} "
                + $"of {string.Join(", ", others)}",
            Directory = FolderOf(trial),
            Repeat = RepeatOf(episodes),
            FoundBy = [.. kept.Verdict.Parts.Where(part => part.Validity == Validity.Invalid).Select(part => part.Checker)],
            Story = Story.Sentences(kept),
        };
    }

    private FuzzRow RowOf(ActivityTally tally, Ledger ledger)
    {
        var (tried, pairs) = (tally.Accidents.Sum(each => each.Tried.Count), tally.Accidents.Sum(each => each.Pairs));
        var earlier = tally.Accidents.Sum(each => each.Earlier);
        var counts = tally.Activity.IsWalk ? $"{tally.Combinations} {(tally.Combinations == 1 ? "walk" : "walks")}"
            : $"{tally.Steps.Length} {(tally.Steps.Length == 1 ? "step" : "steps")}, {tally.Accidents.Length} kinds of fault"
            + $", {tried} of {pairs} single faults{(earlier > 0 ? $" and {earlier} before" : "")}"
            + (tally.Combinations > 0 ? $", {tally.Combinations} combined" : "");
        var (state, why) =
            tally is { Failures: > 0, Steps.IsEmpty: true } ? (FuzzState.Failed, "it fails without a fault")
            : tally.Failures > 0 ? (FuzzState.Failed, $"{counts}; {tally.Failures} failed")
            : ledger.UnresolvedOf(tally.Activity.Id).FirstOrDefault()?.Outcome is TrialOutcome.Unresolved open
                ? (FuzzState.NotTested, $"unresolved in {open.Why}")
            : tally.IsUntestable ? (FuzzState.Untestable, $"{tally.WhyNot}")
            : ledger.IsDecided(tally.Activity.Id) ? (FuzzState.Passed, counts)
            : (FuzzState.NotTested, tally.WhyNot is { } whyNot ? RuleOutcome.WithObstacle(whyNot, tally.Obstacle) : WhyNotRun);
        return new FuzzRow(tally.Activity.Id, state, why)
        {
            Trials = tally.Episodes,
            IsPartial = tally.Accidents.Any(each => each.HasOpenSteps && (Episodes.WhyNoBystander is null || each.Accident.MinNodes <= 3)),
            Accidents = tally.Accidents.ToDictionary(each => each.Accident.Name, each => each.Tried.Count),
        };
    }

    private IEnumerable<string> Gaps()
    {
        if (Episodes.Abilities is not { ReportsLeader: true } abilities)
            yield break;
        if (abilities.WhyNoRestart is { } why)
            yield return $"restarts, because {WorldCatalog.WithoutAdviceToOmit(why)}";
        else if (abilities.WhyNoPowerCut is not null)
            yield return "a missing fsync: a kill stood in for each power cut, which needs root, and unflushed data survive a kill";
        if (!abilities.OwnsClocks)
            yield return "faults at disk calls, because this machine cannot trace the nodes";
        if (Episodes.WhyNoBystander is { } size)
            yield return $"faults that hit a bystander, because {size}";
        if (!abilities.HasCas)
            yield return "most entries that a node skips or applies twice: that needs 'cas' in the target file";
    }
}
