using System.Collections.Immutable;
using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Makes trials of the episodes that an <see cref="EpisodeSearch"/> chooses, and records what they show.</summary>
/// <remarks>It keeps the shortest trial of each finding, a trial for each id of a failure, and those that stay unresolved.</remarks>
/// <param name="addsNodes">False if the cluster has the same nodes whatever the episodes need.</param>
internal sealed class FuzzSearch(Plan plan, EpisodeSearch episodes, bool addsNodes = true) : TrialSearch
{
    /// <summary>For the systems that take it from the plan. Some episodes then have a snapshot that nobody asked for.</summary>
    private const int SnapshotThreshold = 100;

    /// <summary>The accident of an unresolved episode may miss in a repeat, which resolves nothing.</summary>
    private const int MaxRepeats = 4;

    private readonly List<LedgerEntry> _entries = [];
    private readonly Dictionary<Finding, string> _shortest = [];
    private readonly OrderedDictionary<string, (string Trial, ImmutableArray<Episode> Begun)> _trialOfFailure = [];
    private readonly Dictionary<string, (string Trial, int Repeats)> _unresolved = [];
    private readonly Queue<Episode> _repeats = new();
    private readonly HashSet<string> _stalls = [], _completed = [];
    private int _trials;

    public EpisodeSearch Episodes => episodes;

    public override Ledger Ledger => new([
        .. episodes.Tallies.Where(tally => tally.IsUntestable || tally.Episodes == 0).Select(tally => new LedgerEntry(
            tally.Activity.Id, tally.IsUntestable ? new TrialOutcome.Needs(tally.WhyNot!) : new TrialOutcome.Missed("it had no trial"))),
        .. _entries,
    ]);

    public override bool HasFinding => episodes.Findings.Any(finding => finding.IsDone);

    public override IEnumerable<string> KeptTrials =>
        FailedTrials.Select(each => each.Trial).Union(_unresolved.Values.Select(each => each.Trial));

    /// <summary>Together they have every failure that was met. Those of the findings come first.</summary>
    public IEnumerable<(string Trial, ImmutableArray<Episode> Begun)> FailedTrials =>
        episodes.Findings.Select(each => (Trial: TrialOf(each), each.Failure.Episodes)).UnionBy(_trialOfFailure.Values, each => each.Trial);

    public string TrialOf(Finding finding) => _shortest[finding];

    public Plan PlanOf(IEnumerable<Episode> batch)
    {
        var own = plan with
        {
            Activities = null,
            Episodes = [.. batch.Select(episode => $"{episode}")],
            SnapshotThreshold = Math.Min(plan.SnapshotThreshold, SnapshotThreshold),
            StopAtViolation = false,
        };
        return addsNodes ? own with { Nodes = Episode.NodesFor(own) } : own;
    }

    public override SweepTrial? Next(double elapsedShare)
    {
        var isRepeat = _repeats.TryDequeue(out var again);
        if ((isRepeat ? episodes.Repeat(again!) : episodes.Next(isEnding: plan.StopAtViolation, elapsedShare)) is not { } batch)
            return null;
        var name = $"{(isRepeat ? "repeat" : batch.Shrinks is null ? "search" : "shrink")}-{++_trials}";
        var (own, stalls, trial) = (PlanOf(batch.Episodes), _stalls.ToArray(), (EpisodeTrial?)null);
        return new SweepTrial(name, own, Create, end => Add(name, batch, trial, end))
        {
            CompletePlan = begun => begun with { Episodes = PlanOf(batch.Episodes).Episodes },
        };

        SteppedTrial Create(ILockstepCluster cluster, Habits known)
        {
            trial = new EpisodeTrial(own, cluster, known) { AskForNext = batch.IsOpen ? AskForNext : null };
            trial.Conductor.KnownStalls = stalls;
            Enter(_ => trial.Conductor.Habits = episodes.Learn(trial.Conductor));
            return trial;
        }

        Episode? AskForNext(EpisodeOutcome last)
        {
            Episode? next = null;
            Enter(share => (next, trial!.Conductor.KnownStalls) = (episodes.Continue(batch, last, trial.Conductor, share), [.. _stalls]));
            return next;
        }
    }

    /// <summary>The outcomes of the episodes that a trial has ended, and of the one in which it got stuck.</summary>
    private static List<EpisodeOutcome> OutcomesOf(EpisodeBatch batch, EpisodeTrial? trial, TrialEnd end)
    {
        var (outcomes, begun) = (trial?.Outcomes ?? [], Math.Max(1, trial?.Begun ?? 0));
        if (end.Verdict.Validity == Validity.Invalid)
            return [.. outcomes.Take(begun - 1)];

        // Some doubts concern all episodes, such as a field that cannot be read.
        if (end.Verdict.Parts.FirstOrDefault(IsDoubt) is { } doubt)
            outcomes = outcomes.ConvertAll(outcome => outcome with { WhyNot = outcome.WhyNot ?? doubt.Summary });
        if (trial?.WhyUnresolved(end) is { } why)
            return [.. outcomes.Take(begun - 1), new(batch.Episodes[begun - 1], why) { IsUnresolved = true }];
        if (end.WhyStopped is not null || outcomes.Count == begun)
            return outcomes;
        var situation = RuleOutcome.From(end.Verdict, end.Result, rule: null);
        var isNeed = situation.State == RuleState.Untestable;
        var rest = batch.Episodes.Skip(outcomes.Count).Take(isNeed ? int.MaxValue : 1);
        return [.. outcomes, .. rest.Select(episode => new EpisodeOutcome(episode, situation.Why) { IsNeed = isNeed })];

        static bool IsDoubt(Verdict part) =>
            part is { Validity: Validity.Unknown, Checker: not (RuleOutcome.Situation or LivenessVerdict.Name) };
    }

    private static EpisodeFailure FailureOf(ImmutableArray<Episode> begun, TrialFailure[] failures)
    {
        ImmutableArray<string> ids = [.. failures.Select(failure => failure.Id)];
        var symptom = string.Join(", ", failures.Select(failure => failure.Part is { } part ? Symptoms.Find(part) : failure.Id));

        // A follower that stays behind without conflicting entries most likely has another bug than one with them.
        var hasConflict = symptom == Symptoms.Behind && begun[^1].Activity.HasConflict;
        return new(begun, symptom, $"{string.Join(' ', ids)} {hasConflict}") { Ids = ids };
    }

    /// <param name="trial">Null if its cluster was never made.</param>
    private string Add(string name, EpisodeBatch batch, EpisodeTrial? trial, TrialEnd end)
    {
        var (obstacle, begun) = (RuleOutcome.ObstacleOf(end.Verdict, end.Result), batch.Episodes[..Math.Max(1, trial?.Begun ?? 0)]);
        var outcomes = OutcomesOf(batch, trial, end).ConvertAll(outcome => outcome with { Obstacle = obstacle });
        foreach (var outcome in batch.Shrinks is null ? outcomes : [])
            Record(outcome, name);

        // A warning is given only once, so it must be recorded whatever else became of its trial.
        foreach (var outcome in trial?.Outcomes ?? [])
            RecordChecks(outcome.Episode, outcome.CheckOutcomes);
        if (trial is not null && trial.Outcomes.Count < begun.Length)
            RecordChecks(begun[^1], trial.Conductor.Checks.Outcomes);
        var failures = TrialFailure.AllIn(end.Verdict, begun[^1]);
        foreach (var each in failures)
        {
            Record(begun[^1], new TrialOutcome.Failed(each.Id, each.Harm));
            _trialOfFailure.TryAdd(each.Id, (name, begun));
        }

        var failure = failures is [] ? null : FailureOf(begun, failures);
        if (failure is not null)
        {
            _stalls.Add(Symptoms.Find(end.Verdict));
            _unresolved.Remove($"{begun[^1]}");
        }

        if (episodes.Add(batch, outcomes, failure, isCutShort: end.WhyStopped is not null, end.Seconds) is { } explained)
        {
            _shortest[explained] = name;
            foreach (var id in failure!.Ids)
                _trialOfFailure[id] = (name, begun);
        }

        if (trial is not null)
            episodes.Learn(trial.Conductor);
        return string.Concat(outcomes.Select(outcome => $"\n    {outcome.Episode}: {Describe(outcome)}"))
            + (failure is not null ? $"\n    {begun[^1]}: failed, {Symptoms.FailedPart(end.Verdict).Summary}"
                : outcomes.Count < begun.Length ? $"\n    {begun[^1]}: cut short while it waited for {trial?.Conductor.Awaited}"
                : "");

        static string Describe(EpisodeOutcome outcome) =>
            outcome.WhyNot ?? $"{outcome.Steps.Length} steps in {outcome.ElapsedNs / 1e9:0.0} s";
    }

    private void Record(EpisodeOutcome outcome, string trial)
    {
        var (episode, text) = (outcome.Episode, $"{outcome.Episode}");
        if (outcome.IsUnresolved)
            _unresolved[text] = (trial, _unresolved.GetValueOrDefault(text).Repeats);
        Record(episode, outcome switch
        {
            { IsUnresolved: true } => new TrialOutcome.Unresolved($"{text}: {outcome.WhyNot}"),
            { WhyNot: { } why } => new TrialOutcome.Missed(why),
            _ => new TrialOutcome.Passed(CountsForSubject: !episode.Accidents.IsEmpty),
        });
        if (outcome.WhyNot is null)
        {
            _unresolved.Remove(text);
        }
        else if (_unresolved.TryGetValue(text, out var open) && _unresolved.Values.All(each => each.Repeats < MaxRepeats))
        {
            // Once an episode has stayed unresolved, no repeat of another can change the verdict.
            _unresolved[text] = open with { Repeats = open.Repeats + 1 };
            _repeats.Enqueue(episode);
        }
    }

    /// <summary>Records each completed check only once, so that the ledger of a long search stays small.</summary>
    private void RecordChecks(Episode episode, IEnumerable<TrialOutcome> outcomes) => _entries.AddRange(
        from outcome in outcomes
        where outcome is not TrialOutcome.Checked(var check) || _completed.Add(check)
        select new LedgerEntry(episode.Activity.Id, outcome.WithCommand($"fuzz --episode '{episode}'")));

    private void Record(Episode episode, TrialOutcome outcome) =>
        _entries.Add(new(episode.Activity.Id, outcome) { Trial = _unresolved.ContainsKey($"{episode}") ? $"{episode}" : "" });
}
