namespace RaftTorture.Lockstep.Fuzz;

/// <summary>
/// Creates trials of episodes, and records their results. Triage comes first, then the replays of known findings, then new episodes.
/// </summary>
/// <remarks>It keeps the files of the shortest trial of each finding, and of the trials that stay inconclusive.</remarks>
/// <param name="addsNodes">False if the cluster has the same nodes whatever the episodes need.</param>
/// <param name="knownIds">The findings that are expected, or were explained elsewhere.</param>
/// <param name="replays">The known findings to replay.</param>
/// <param name="compared">What is known about an older build, with which failures are compared first; null for none.</param>
internal sealed class FuzzSearch(
    Plan plan, EpisodeSearch episodes, bool addsNodes = true, IReadOnlyCollection<string>? knownIds = null,
    IEnumerable<Reproducer>? replays = null, Replays? compared = null)
    : TrialSearch
{
    /// <summary>Makes some episodes include an automatic snapshot, in systems that take the threshold from the plan.</summary>
    public const int SnapshotThreshold = 100;

    /// <summary>One cluster in this many keeps the kernel's scheduler, which also switches threads between system calls.</summary>
    private const int KernelOneIn = 3;

    /// <summary>How many failures may wait for replays, and how many inconclusive trials are kept. Each has files on the disk.</summary>
    private const int MaxBacklog = 24;

    /// <summary>How many trials one logged failure may end early. Nodes may log it all the time, as with a known data race.</summary>
    internal const int MaxEndsOfLoggedFailure = 5;

    /// <summary>The entries that only add to a count. A night has thousands of them, and its ledger is read after each trial.</summary>
    private readonly Dictionary<TestResult, int> _counts = [];

    /// <summary>The other entries. A failure gets its id only when the ledger is read, because later replays decide it.</summary>
    private readonly List<(TestResult Entry, FailureShrinker? Failure)> _entries = [];

    private readonly List<EpisodeReplay> _replays =
        [.. (replays ?? []).GroupBy(each => each.Test).Select(same => new EpisodeReplay([.. same]))];

    /// <summary>It begins with the findings for which this very build was blamed, because only the baseline can excuse them.</summary>
    private readonly List<BaselineComparison> _comparisons =
        [.. (replays ?? []).Where(known => known.IsBlamed && compared?.HasFailed(known) is true).Select(e => new BaselineComparison(e))];

    private readonly Dictionary<string, int> _endsOfLoggedFailures = [];
    private readonly HashSet<string> _stalls = [], _completed = [];

    /// <summary>How many of the compared results are from earlier cases, which have recorded them already.</summary>
    private readonly int _givenResults = compared?.Current.Count ?? 0;

    private Replays? _compared = compared;
    private int _trials, _searches;
    private bool _writesBack;

    public EpisodeSearch Episodes => episodes;

    public InconclusiveEpisodes Inconclusive { get; } = new();

    public Triage Triage { get; } = new(knownIds ?? []) { HasBaseline = compared is not null };

    public override Ledger Ledger => new([
        .. episodes.Tallies.Where(tally => !tally.IsOptional && (tally.IsUntestable || tally.Episodes == 0)).Select(tally => new TestResult(
            tally.Activity.Id,
            tally.IsUntestable ? new TrialOutcome.MissingPrerequisite(tally.WhyNot!) : new TrialOutcome.NotTriggered("it had no trial"))),
        .. _counts.Select(each => each.Key with { Count = each.Value }),
        .. _entries.Select(each => each.Failure is { } failure ? EntryOf(each.Entry, failure) : each.Entry),
    ]);

    public override bool HasFinding => Triage.HasSettledFinding;

    public override IEnumerable<string> KeptTrials =>
        Triage.Kept.Select(finding => finding.Failure.Trial).Union(Inconclusive.Trials.Take(MaxBacklog));

    public override IEnumerable<TestResult> ReplayResults =>
        _replays.SelectMany(replay => replay.Results(Triage)).Concat(_compared?.Current.Skip(_givenResults) ?? []);

    private bool HasBaseline => _compared is not null;

    public Plan PlanOf(IEnumerable<Episode> batch, int? snapshotThreshold = null)
    {
        var keepsLog = batch.All(episode => episode.Activity is { TestsScale: true, NeedsSnapshots: false });
        var own = plan with
        {
            Activities = null,
            Episodes = [.. batch.Select(episode => $"{episode}")],
            SnapshotThreshold = snapshotThreshold ?? Math.Min(plan.SnapshotThreshold, keepsLog ? int.MaxValue : SnapshotThreshold),
            StopAtViolation = false,
        };
        return addsNodes ? own with { Nodes = Episode.NodesFor(own) } : own;
    }

    public override SweepTrial? Next()
    {
        if (NextComparison() is { } comparison)
            return Compare(comparison);
        if (Triage.Next(episodes.HasTime()) is { } failure)
            return Shrink(failure);
        if (_replays.Find(each => !HasBaseline && each.BeginRecording()) is { } recorded)
            return RepeatExactly(recorded);
        if (_replays.Where(each => each.WantsTrial()).MinBy(each => (each.Trials, each.Cost)) is { } replay)
        {
            var (known, moved) = replay.Begin();
            var (threshold, writesBack) = (replay.Known[0].SnapshotThreshold, replay.Known[0].WritesBack);
            return Create("replay", new(known), ended => EndReplay(replay, moved, ended), writesBack, threshold) with
            {
                Scheduler = replay.Known[0].Scheduler,
            };
        }

        if (Inconclusive.TakeRepeat() is { } again)
            return Create("repeat", episodes.Repeat(again), EndSearch, _writesBack);
        if (!MayBeginEpisode() || episodes.Next(HasCostlyStarts) is not { } batch)
            return null;

        // A test of scale ends by real time, so it would not repeat anyway.
        var keepsKernel = ++_searches % KernelOneIn == 0 || batch.Episodes[0].Activity.TestsScale;
        return Create("search", batch, EndSearch, _writesBack) with { Scheduler = keepsKernel ? Schedulers.Kernel : null };
    }

    /// <summary>Only a failure counts. A pass shows nothing, because another build takes other steps with the same seed.</summary>
    private SweepTrial RepeatExactly(EpisodeReplay replay)
    {
        var recording = replay.Known[0].OwnRecording!;
        var batch = new EpisodeBatch([.. (recording.Plan.Episodes ?? []).Select(Episode.Parse)]);
        return Create("recorded", batch, End, recording.Plan.WriteBack, recording: recording);

        void End(EndedTrial ended) => replay.EndRecording(Record(ended.Failures, failure => TriggerOf(replay, failure)));
    }

    /// <summary>Returns the trigger of a failure that is the replay of an explained finding, and otherwise null.</summary>
    private static TriggerEvidence? TriggerOf(EpisodeReplay replay, EpisodeFailure failure) => replay.Known
        .FirstOrDefault(known => (known.IsSaved || known.Trigger is { IsTested: true }) && EpisodeReplay.IsSame(known, failure))?.Trigger;

    /// <summary>Returns the comparison with the baseline that gets the next trial; null if none is waiting.</summary>
    private BaselineComparison? NextComparison()
    {
        // A supposed duplicate that has turned out to be a bug of its own needs the rest of its comparison.
        var ofOwnBugs = Triage.All.Where(each => each is { IsDone: true, IsKnown: false }).Select(each => each.Comparison!);
        var open = _comparisons.Where(each => !each.IsDone).Union(HasBaseline ? ofOwnBugs : []);
        open.Where(each => each is { Status: BaselineStatus.Unconfirmed, IsRunning: false }).ToList().ForEach(PlanNext);
        return _comparisons.Find(each => each is { IsDone: false, IsRunning: false });
    }

    private void PlanNext(BaselineComparison comparison)
    {
        comparison.PlanNext(_compared!, IsDuplicate(comparison));
        if (comparison.IsDone)
            Triage.Update();
    }

    /// <summary>Whether the search has hit a bug again that has its own comparison, as far as experiments have shown.</summary>
    private bool IsDuplicate(BaselineComparison comparison)
    {
        if (replays is not null || Triage.All.FirstOrDefault(each => each.Comparison == comparison) is not { } failure)
            return false;
        return failure.IsKnown || Triage.DoubtAbout(failure) is not null;
    }

    /// <summary>The failures of one test share its comparison, so that no two run it at once.</summary>
    /// <returns>Null without a baseline.</returns>
    private BaselineComparison? ComparisonOf(EpisodeFailure failure)
    {
        if (!HasBaseline)
            return null;
        var comparison = replays is null ? new(failure) : new BaselineComparison(failure.ToReproducer(failure.Episodes));
        var test = comparison.Test.Test;
        if (_comparisons.Find(each => each.Test.Test == test && Replays.IsSameFailure(each.Test.Id, failure.Symptom)) is { } earlier)
            return earlier;
        _comparisons.Add(comparison);
        return comparison;
    }

    private SweepTrial Compare(BaselineComparison comparison)
    {
        var (isOnBaseline, test) = (comparison.IsOnBaseline, comparison.Test);
        var purpose = isOnBaseline ? "baseline" : "again";
        return Create(purpose, new(comparison.Begin()), End, test.WritesBack, test.SnapshotThreshold, isOnBaseline: isOnBaseline) with
        {
            Scheduler = test.Scheduler,
        };

        void End(EndedTrial ended)
        {
            if (ended is { IsCutShort: true, Failures: [] })
                comparison.Cancel();
            else
                _compared = _compared!.With(comparison.End(ended.Failures, ended.Last));
            PlanNext(comparison);
            var isRecorded = Triage.All.Any(each => each.Comparison == comparison);
            if (!isOnBaseline)
                Record(ended.Failures.Where(failure => !isRecorded || !Replays.IsSameFailure(failure.Symptom, test.Id)));
        }
    }

    private SweepTrial Shrink(FailureShrinker failure)
    {
        var (first, attempt) = (failure.First, new EpisodeBatch(failure.BeginAttempt()));
        var trial = Create(
            "shrink", attempt, ended => EndAttempt(failure, ended), first.WritesBack, first.SnapshotThreshold, failure.WantsExt4Defaults);
        return trial with { Scheduler = failure.Scheduler };
    }

    /// <summary>Counts a repeat for the original episode, whose step numbers may differ. It must have injected all the faults.</summary>
    private static EpisodeOutcome AsRepeatOf(Episode episode, EpisodeOutcome repeat) => repeat with
    {
        Episode = episode,
        WhyNot = repeat.WhyNot ?? (repeat.Episode.Faults.Length < episode.Faults.Length ? "not all of its faults had a step" : null),
    };

    private bool MayBeginEpisode()
    {
        var mustStop = plan.StopAtViolation && Triage.All.Any(each => each.IsRegression || !HasBaseline);
        return !mustStop && Triage.UnfinishedCount <= MaxBacklog;
    }

    /// <summary>Whether a trial ends because a node has logged a failure. Otherwise a later episode would be blamed for it.</summary>
    private bool EndsAtLoggedFailure(ILockstepCluster cluster)
    {
        var rare = cluster.LoggedFailures.Where(id => _endsOfLoggedFailures.GetValueOrDefault(id) < MaxEndsOfLoggedFailure).ToList();
        foreach (var id in rare)
            _endsOfLoggedFailures[id] = _endsOfLoggedFailures.GetValueOrDefault(id) + 1;
        return rare is not [];
    }

    private TestResult EntryOf(TestResult entry, FailureShrinker failure)
    {
        if (!HasBaseline && Triage.DoubtAbout(failure) is { } other)
        {
            var why = $"{failure.Failure.Episodes[^1]}: it failed, and the time was up before replays could show whether the cause is";
            return entry with { Outcome = new TrialOutcome.Inconclusive($"{why} {other}"), Trial = failure.First.Trial };
        }

        var failed = new TrialOutcome.Failed(Triage.IdOf(failure), failure.First.Observed.Harm);
        return entry with { Outcome = failed, Test = failure.Comparison?.Test.Test };
    }

    private SweepTrial Create(
        string purpose, EpisodeBatch batch, Action<EndedTrial> record, bool writesBack, int? snapshotThreshold = null,
        bool hasExt4Defaults = false, bool isOnBaseline = false, RunRecording? recording = null)
    {
        var name = $"{purpose}-{++_trials}";
        var own = recording?.ApplyTo(plan) ?? PlanOf(batch.Episodes, snapshotThreshold) with
        {
            Ext4Defaults = plan.Ext4Defaults || hasExt4Defaults,
            WriteBack = plan.WriteBack || writesBack,
        };
        var (stalls, trial) = (_stalls.ToArray(), (EpisodeTrial?)null);
        return new SweepTrial(name, own, CreateTrial, Add)
        {
            CompletePlan = begun => begun with { Episodes = PlanOf(AsRun()).Episodes },
            IsOnBaseline = isOnBaseline,
            Recording = recording,
        };

        ImmutableArray<Episode> AsRun() => trial?.AsRun(batch.Episodes) ?? batch.Episodes;

        SteppedTrial CreateTrial(ILockstepCluster cluster, SystemProfile known)
        {
            trial = new EpisodeTrial(own, cluster, known, batch.Planned) { AskForNext = batch.IsOpen ? AskForNext : null };
            trial.Conductor.KnownStalls = stalls;
            if (!isOnBaseline)
                Enter(() => trial.Conductor.Profiler.Adopt(episodes.Learn(trial.Conductor)));
            return trial;
        }

        Episode? AskForNext(EpisodeOutcome last)
        {
            Episode? next = null;
            Enter(() =>
            {
                var mayGoOn = MayBeginEpisode() && !EndsAtLoggedFailure(trial!.Conductor.Cluster);
                next = episodes.Continue(batch, last, trial!.Conductor, mayGoOn);
                trial.Conductor.KnownStalls = [.. _stalls];
            });
            return next;
        }

        string Add(TrialEnd end)
        {
            var (blocker, begun) = (RuleOutcome.BlockerOf(end.Verdict, end.Result), AsRun()[..Math.Max(1, trial?.Begun ?? 0)]);
            var outcomes = EndedTrial.OutcomesOf(batch, trial, end).ConvertAll(outcome => outcome with { Blocker = blocker });
            EpisodeFailure[] failures =
            [
                .. TrialFailure.AllIn(end.Verdict, begun[^1]).Select(each => new EpisodeFailure(begun, each, name)
                {
                    SnapshotThreshold = own.SnapshotThreshold,
                    WritesBack = own.WriteBack,
                    Recording = end.Recording,
                    Steps = [.. trial?.Steps.Take(begun.Length) ?? []],
                }),
            ];
            RecordChecks(isOnBaseline ? null : trial, begun);
            batch.LastHadFault = trial is { LastHadFault: true };
            var ended = new EndedTrial(name, batch, end, outcomes, failures);
            record(ended);
            if (failures is [_, ..] && !isOnBaseline)
                LearnFrom(failures, begun[^1], end.Verdict);
            if (trial is not null && !isOnBaseline)
                episodes.Learn(trial.Conductor);
            return ended.Describe(begun, trial?.Conductor.Awaited);
        }
    }

    /// <summary>Spares later trials the wait for the same stall, the repeat of this episode, and the same failed restart.</summary>
    private void LearnFrom(EpisodeFailure[] failures, Episode failed, Verdict verdict)
    {
        if (Symptoms.Find(verdict) is { Harm: Harm.Stall } symptom)
            _stalls.Add(symptom.Id);
        Inconclusive.Resolve(failed);
        var faults = failed.Activity.IsFirstStart ? TriggerClass.None : EpisodeTriggers.Of([failed]);
        _writesBack |= failures.Any(failure => Triggers.SuggestsWriteBack(failure.Symptom, faults));
    }

    private void EndSearch(EndedTrial ended)
    {
        var batch = ended.Batch;
        foreach (var outcome in ended.Outcomes)
            Record(batch.IsOpen ? outcome : AsRepeatOf(batch.Episodes[0], outcome), ended.Name);
        Record(ended.Failures);
        episodes.Add(batch, ended.Outcomes, ended.Failures.FirstOrDefault()?.Episodes, ended.IsCutShort, ended.End.Seconds);
    }

    /// <summary>Records a shrinking attempt. A failure with another symptom becomes a separate finding.</summary>
    private void EndAttempt(FailureShrinker finding, EndedTrial ended)
    {
        var same = Array.Find(ended.Failures, failure => failure.Symptom == finding.Symptom);
        episodes.CountEpisodes(ended.Failures.FirstOrDefault()?.Episodes.Length ?? ended.Outcomes.Count);
        if (ended.IsCutShort && same is null)
            finding.CancelAttempt();
        else
            finding.EndAttempt(same, ended.Last);
        Triage.Update();

        foreach (var other in Record(ended.Failures.Where(failure => failure != same)).Where(_ => same is not null))
            other.Companions.Add(finding);
    }

    private void EndReplay(EpisodeReplay replay, StepTest? moved, EndedTrial ended)
    {
        if (moved is not null && ended is { IsCutShort: true, Failures: [] })
            return; // The test stays pending, so the passes do not count without it.
        var findings = Record(ended.Failures, failure => moved is { IsSurvey: true } ? null : TriggerOf(replay, failure));
        replay.End(moved, ended.Outcomes, findings);
        if (moved is not null || ended.Outcomes is not [.., var last] || !(last.IsInconclusive || last.WhyNot is null))
            return;
        TrialOutcome outcome = last.IsInconclusive
            ? new TrialOutcome.Inconclusive($"{last.Episode}: {last.WhyNot}")
            : new TrialOutcome.Passed(CountsForSubject: false);
        _entries.Add((new(Ledger.WholeMethod, outcome) { Trial = replay.Known[0].Id }, null));
    }

    /// <summary>Records the failures of one test.</summary>
    /// <param name="triggerOf">Returns the trigger of a failure that is the replay of an explained finding, and otherwise null.</param>
    private List<FailureShrinker> Record(IEnumerable<EpisodeFailure> failures, Func<EpisodeFailure, TriggerEvidence?>? triggerOf = null)
    {
        var findings = failures.Select(failure => Triage.Add(failure, triggerOf?.Invoke(failure), ComparisonOf(failure))).ToList();
        foreach (var finding in findings)
        {
            finding.Companions.AddRange(findings.Except([finding]));
            var failed = new TrialOutcome.Failed(finding.Symptom, finding.First.Observed.Harm);
            _entries.Add((EntryOf(finding.First.Episodes[^1], failed), finding));
        }

        return findings;
    }

    private void Record(EpisodeOutcome outcome, string trial)
    {
        var episode = outcome.Episode;
        if (outcome.IsInconclusive)
            Inconclusive.Add(episode, trial);
        Record(EntryOf(episode, outcome switch
        {
            { IsInconclusive: true } => new TrialOutcome.Inconclusive($"{episode}: {outcome.WhyNot}"),
            { WhyNot: { } why } => new TrialOutcome.NotTriggered(why),
            _ => new TrialOutcome.Passed(CountsForSubject: episode.IsTest || IsOptional(episode)),
        }));
        if (outcome.WhyNot is null)
            Inconclusive.Resolve(episode);
        Inconclusive.PlanRepeat(episode);
    }

    private void Record(TestResult entry)
    {
        if (entry is { Trial: "", Outcome: TrialOutcome.Passed or TrialOutcome.Skipped })
            _counts[entry] = _counts.GetValueOrDefault(entry) + 1;
        else
            _entries.Add((entry, null));
    }

    /// <summary>Records the outcomes of the checks, however the trial ended, because each warning is given only once.</summary>
    private void RecordChecks(EpisodeTrial? trial, ImmutableArray<Episode> begun)
    {
        foreach (var outcome in trial?.Outcomes ?? [])
            RecordChecks(outcome.Episode, outcome.CheckOutcomes);
        if (trial is not null && trial.Outcomes.Count < begun.Length)
            RecordChecks(begun[^1], trial.Conductor.Checks.Outcomes);
    }

    /// <summary>Records each completed check only once, so that the ledger of a long search stays small.</summary>
    private void RecordChecks(Episode episode, IEnumerable<TrialOutcome> outcomes)
    {
        foreach (var outcome in outcomes.Where(each => each is not TrialOutcome.Checked(var check) || _completed.Add(check)))
            Record(new TestResult(SubjectOf(episode, outcome), outcome.WithCommand($"fuzz --episode '{episode}'")));
    }

    private TestResult EntryOf(Episode episode, TrialOutcome outcome) =>
        new(SubjectOf(episode, outcome), outcome) { Trial = Inconclusive.Contains(episode) ? $"{episode}" : "" };

    /// <summary>
    /// Returns the ledger subject of an episode. A replay or a shrunk failure can have an activity that the search was not asked to test.
    /// </summary>
    /// <remarks>An optional activity becomes a subject only with a result, because an undecided subject is a gap.</remarks>
    private string SubjectOf(Episode episode, TrialOutcome outcome)
    {
        var isResult = outcome is TrialOutcome.Passed or TrialOutcome.Failed or TrialOutcome.Inconclusive;
        var isSubject = episodes.Tallies.Any(tally => tally.Activity == episode.Activity && (isResult || !tally.IsOptional));
        return isSubject ? episode.Activity.Id : Ledger.WholeMethod;
    }

    private bool IsOptional(Episode episode) => episodes.Tallies.Any(tally => tally.IsOptional && tally.Activity == episode.Activity);
}
