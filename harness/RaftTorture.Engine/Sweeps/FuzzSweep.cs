using System.Collections.Immutable;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Rules;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Engine.Sweeps;

/// <summary>Tries accidents at the steps of activities until the time is up. For each finding it keeps the shortest trial.</summary>
internal sealed class FuzzSweep : Sweep
{
    /// <summary>For the systems that take it from the plan. Some episodes then have a snapshot that nobody asked for.</summary>
    private const int SnapshotThreshold = 100;

    private readonly Lazy<EpisodeSearch> _lazySearch;
    private readonly Dictionary<Finding, TestRunResult> _kept = [];
    private readonly HashSet<string> _stalls = [];
    private LockstepAbilities? _abilities;
    private int _trials;
    private bool? _isCompose;

    public FuzzSweep(TestRun template) : base(template) => _lazySearch = new(() =>
        new EpisodeSearch(Activity.Select(Plan.Activities ?? []), Plan.Seed, Earlier.Tried)
        {
            IsKnown = failure => failure.Ids.All(Earlier.Explained.Contains),
            HasFixedSize = Plan.Nodes.Length > Episode.NodeCount || IsCompose,
            WhyNoBystander = Plan.Nodes.Length == Episode.NodeCount && IsCompose ? "the Compose file has three nodes" : null,
        });

    private protected override bool HasFinding => Search.Findings.Any(finding => finding.IsDone);

    private protected override string Tally =>
        $"{Search.Episodes} {(Search.Episodes == 1 ? "episode" : "episodes")}, "
        + $"{Accidents.Sum(each => each.Tried.Count)} of {Accidents.Sum(each => each.Pairs)} pairs, "
        + $"{Search.Findings.Count} {(Search.Findings.Count == 1 ? "finding" : "findings")}";

    private protected override IEnumerable<Sighting> Failures =>
        _kept.SelectMany(each => Sightings.FromEpisodes(each.Value.Record, FolderOf(each.Value), RepeatOf(each.Key)));

    private protected override IEnumerable<TestedItem> Items =>
        from tally in Search.Tallies
        let row = RowOf(tally)
        let isBlocked = row.State == FuzzState.NotTested && !IsCutShort && _kept.Count > 0
        select new TestedItem(row.Name, row.Validity, row.Why)
        {
            IsSkipped = row.IsSkipped || isBlocked,
            LackedTime = IsCutShort && (row.IsPartial || tally.MayBeCounted),
            Accidents = row.Accidents,
            Pairs = tally.Accidents.Sum(each => each.Pairs),
            Tried = [.. tally.TriedPairs.Select(episode => $"{episode}")],
        };

    private protected override IEnumerable<Unlock> Lacks
    {
        get
        {
            if (_abilities is not { } has)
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
                (Unlock.Term, has.ReportsLeader && Habits is { IsMeasured: true, HasTerms: false }),
                (Unlock.Members, !has.CanChangeMembers && system?.ComposeNodes is null),
                (Unlock.Threshold, Habits.SnapshotEntries == 0),
                (Unlock.Snapshot, !has.CanSnapshot),
                (Unlock.Transfer, !has.CanTransfer),
                (Unlock.Cas, !has.HasCas),
            ];
            return all.Where(each => each.IsMissing).Select(each => each.Unlock);
        }
    }

    private bool IsCompose => _isCompose ??= (Template.System ?? SystemCatalog.Find(Plan))?.ComposeNodes is not null;

    private EpisodeSearch Search => _lazySearch.Value;

    private IEnumerable<AccidentTally> Accidents => Search.Tallies.SelectMany(tally => tally.Accidents);

    private protected override SweepTrial? Next()
    {
        if (Search.Next(isEnding: Plan.StopAtViolation) is not { } batch)
            return null;
        var (plan, stalls, trial) = (PlanOf(batch.Episodes), _stalls.ToArray(), (EpisodeTrial?)null);
        return new SweepTrial($"{(batch.Shrinks is null ? "search" : "shrink")}-{++_trials}", plan, Create, AddResult);

        SteppedTrial Create(ILockstepCluster cluster, Habits known)
        {
            trial = new EpisodeTrial(plan, cluster, known);
            trial.Conductor.KnownStalls = stalls;
            return trial;
        }

        string AddResult(TestRunResult result, string? whyStopped) => Add(batch, trial, result, isCutShort: whyStopped is not null);
    }

    private protected override Verdict Conclude()
    {
        var rows = Search.Findings.Select(finding => RowOf(finding)).ToList();
        FuzzRow[] findings =
            [.. rows.Select((row, n) => rows.FindIndex(e => e.Id == row.Id) < n ? row with { Id = $"{row.Id}-{n + 1}" } : row)];
        var verdict = FuzzRow.Compose(
            findings, [.. Search.Tallies.Select(tally => RowOf(tally))], Tally,
            areNamed: Plan.Activities?.Contains(Activity.Any) is false);
        return Gaps().ToList() is [_, ..] gaps ? verdict with { Facts = [new("untested", string.Join("; ", gaps))] } : verdict;
    }

    /// <summary>The first part of a trial's verdict that leaves all its episodes undecided, such as a field that cannot be read.</summary>
    private static Verdict? Doubt(Verdict trial) => trial.Parts.FirstOrDefault(part =>
        part is { Validity: Validity.Unknown, Checker: not (RuleOutcome.Situation or LivenessVerdict.Name) });

    private Plan PlanOf(IEnumerable<Episode> episodes)
    {
        var plan = Plan with
        {
            Activities = null,
            Episodes = [.. episodes.Select(episode => $"{episode}")],
            SnapshotThreshold = Math.Min(Plan.SnapshotThreshold, SnapshotThreshold),
            StopAtViolation = false,
        };
        return IsCompose ? plan : plan with { Nodes = Episode.NodesFor(plan) };
    }

    private string Add(EpisodeBatch batch, EpisodeTrial? trial, TestRunResult result, bool isCutShort)
    {
        var (verdict, outcomes) = (result.Record.Verdict, trial?.Outcomes ?? []);
        var begun = Math.Max(1, trial?.Begun ?? 0);
        _abilities ??= trial?.Conductor.Abilities;
        if (_abilities?.Voters <= Episode.NodeCount)
            Search.WhyNoBystander ??= $"'voters' is {_abilities.Voters}";
        var failure = verdict.Validity == Validity.Invalid ? FailureOf(batch.Episodes[..begun], result.Record) : null;
        var situation = RuleOutcome.From(verdict, rule: null);
        if (failure is null && Doubt(verdict) is { } doubt)
            outcomes = [.. outcomes.Select(outcome => outcome with { WhyNot = outcome.WhyNot ?? doubt.Summary })];
        if (failure is null && !isCutShort && outcomes.Count < begun)
        {
            var isNeed = situation.State == RuleState.Untestable;
            outcomes = [.. outcomes, .. batch.Episodes.Skip(outcomes.Count).Take(isNeed ? int.MaxValue : 1)
                .Select(episode => new EpisodeOutcome(episode, situation.Why) { IsNeed = isNeed })];
        }

        if (failure is not null)
            _stalls.Add(Symptoms.Find(verdict));
        var explained = Search.Add(batch, outcomes, failure, isCutShort, result.Record.Phases[^1].TimeNs / 1e9);
        foreach (var finding in _kept.Keys.Where(finding => finding == explained || !Search.Findings.Contains(finding)).ToList())
        {
            _kept.Remove(finding, out var replaced);
            Discard(replaced);
        }

        if (explained is null)
            Discard(result);
        else
            _kept[explained] = result;
        return string.Concat(outcomes.Select(outcome => $"\n    {outcome.Episode}: {outcome.WhyNot ?? $"{outcome.Steps.Length} steps"}"))
            + (failure is null ? "" : $"\n    {failure.Episodes[^1]}: failed, {Symptoms.FailedPart(verdict).Summary}");
    }

    private static EpisodeFailure FailureOf(ImmutableArray<Episode> episodes, RunRecord trial)
    {
        var cause = EpisodeCause.Find(trial.Verdict, episodes[^1]);
        return new(episodes, $"{Symptoms.Find(trial.Verdict)} {cause.Error}", cause.Key)
        {
            Ids = [.. Sightings.FromEpisodes(trial, "", "").Select(seen => seen.Cause.Id)],
        };
    }

    private string RepeatOf(Finding finding) =>
        (Template with { Plan = PlanOf(finding.Failure.Episodes) with { TimeLimitSeconds = PlanDefaults.TimeLimitSeconds(Plan) } }).Repeat;

    private FuzzRow RowOf(Finding finding)
    {
        var (kept, episodes, (runs, failures)) = (_kept[finding], finding.Failure.Episodes, finding.Repeated);
        var cause = EpisodeCause.Find(kept.Record.Verdict, episodes[^1]);
        var others = finding.Sightings.Select(episode => episode.Activity).Distinct().ToList();
        return new FuzzRow(cause.Id, FuzzState.Finding, Story.FindingOf(kept.Record.Verdict))
        {
            Trials = finding.Sightings.Count,
            Episode = $"{episodes[^1]}{(episodes.Length > 1 ? $", after {episodes.Length - 1} more" : "")}",
            Cause = cause.Sentence,
            Repeated = (runs == 0 ? "the time was up before a second run" : $"failed again in {failures} of {runs} runs on a new cluster")
                + $"; the search met it in {finding.Sightings.Count} {(finding.Sightings.Count == 1 ? "episode" : "episodes")} "
                + $"of {string.Join(", ", others)}",
            Directory = FolderOf(kept),
            Repeat = RepeatOf(finding),
            FoundBy = [.. kept.Record.Verdict.Parts.Where(part => part.Validity == Validity.Invalid).Select(part => part.Checker)],
            Story = Story.Sentences(kept.Record),
        };
    }

    private FuzzRow RowOf(ActivityTally tally)
    {
        var (tried, pairs) = (tally.Accidents.Sum(each => each.Tried.Count), tally.Accidents.Sum(each => each.Pairs));
        var earlier = tally.Accidents.Sum(each => each.Earlier);
        var counts = tally.Activity.IsWalk ? $"{tally.Combinations} {(tally.Combinations == 1 ? "walk" : "walks")}"
            : $"{tally.Steps.Length} {(tally.Steps.Length == 1 ? "step" : "steps")}, {tally.Accidents.Length} accidents"
            + $", {tried} of {pairs} pairs{(earlier > 0 ? $" and {earlier} before" : "")}"
            + (tally.Combinations > 0 ? $", {tally.Combinations} combined" : "");
        var (state, why) =
            tally is { Failures: > 0, Steps.IsEmpty: true } ? (FuzzState.Failed, "it fails without an accident")
            : tally.Failures > 0 ? (FuzzState.Failed, $"{counts}; {tally.Failures} failed")
            : tally.IsUntestable ? (FuzzState.Untestable, $"{tally.WhyNot}")
            : tried + earlier + (tally.Activity.IsWalk ? tally.Combinations : 0) > 0 ? (FuzzState.Passed, counts)
            : (FuzzState.NotTested, tally.WhyNot ?? WhyNotRun);
        return new FuzzRow(tally.Activity.Id, state, why)
        {
            Trials = tally.Episodes,
            IsPartial = tally.Accidents.Any(each => each.HasOpenSteps && (Search.WhyNoBystander is null || each.Accident.MinNodes <= 3)),
            Accidents = tally.Accidents.ToDictionary(each => each.Accident.Name, each => each.Tried.Count),
        };
    }

    private IEnumerable<string> Gaps()
    {
        if (_abilities is not { ReportsLeader: true } abilities)
            yield break;
        if (abilities.WhyNoRestart is { } why)
            yield return $"restarts, because {WorldCatalog.WithoutAdviceToOmit(why)}";
        else if (abilities.WhyNoPowerCut is not null)
            yield return "a missing fsync: a kill stood in for each power cut, which needs root, and unflushed data survive a kill";
        if (!abilities.OwnsClocks)
            yield return "accidents at disk calls, because this machine cannot trace the nodes";
        if (Search.WhyNoBystander is { } size)
            yield return $"accidents that hit a bystander, because {size}";
        if (!abilities.HasCas)
            yield return "most entries that a node skips or applies twice: that needs 'cas' in the target file";
    }
}
