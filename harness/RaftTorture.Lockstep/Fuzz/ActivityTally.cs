namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The faults that one activity can have, and which of them were tried.</summary>
/// <remarks>
/// An episode goes through <see cref="Take"/> when it begins, and <see cref="End"/> after its final checks. It counts only when its whole
/// trial has been checked.
/// </remarks>
/// <param name="earlier">The faults that earlier searches have tried, each as an episode. They come last.</param>
internal sealed class ActivityTally(Activity activity, IReadOnlySet<string> earlier)
{
    /// <summary>How often the suite attempts an activity that has not passed. Random timeouts can spoil any attempt.</summary>
    private const int MaxAttempts = 12;

    /// <summary>The limit for the attempts at a long test, and for the failures of an activity that has not passed.</summary>
    private const int FewAttempts = 4;

    private readonly HashSet<FaultAt> _tried = [];
    private int _countings, _attempts, _passes, _running, _testsWithoutCure;
    private long _spentNs;
    private bool _swapsFollowers;

    /// <summary>The activity's first run without faults; null before that.</summary>
    private EpisodeOutcome? _counted;

    public Activity Activity => activity;

    /// <summary>Whether the verdict needs no test of it. The suite then runs only its tests of known bugs.</summary>
    public bool IsOptional { get; init; }

    /// <summary>The tests of this activity that have found a bug in some Raft.</summary>
    public ImmutableArray<KnownBugTally> KnownBugs { get; init; } = [];

    /// <summary>The result of each of them, by id; null if there is none.</summary>
    public IReadOnlyDictionary<string, KnownBugResult>? KnownBugResults => KnownBugs.IsEmpty ? null
        : KnownBugs.ToDictionary(each => each.Test.Id, each => IsUntestable ? KnownBugResult.NotApplicable : each.Result);

    public ActivityMemory Memory { get; init; } = ActivityMemory.None;

    /// <summary>The steps of its first run without faults; empty before that.</summary>
    public ImmutableArray<SeenStep> Steps => _counted?.Steps ?? [];

    /// <summary>The share of its classes that the last validation covered.</summary>
    public double ShareCoveredLast => Memory.Ages.Values.DefaultIfEmpty().Average(age => age == 1 ? 1 : 0);

    /// <summary>The faults and actions that the activity can have on this system.</summary>
    public ImmutableArray<FuzzFault> Possible { get; private set; } = [];

    /// <summary>Each possible fault at each step that suits it.</summary>
    public ImmutableArray<FaultAt> Faults { get; private set; } = [];

    /// <summary>Those of the <see cref="Faults"/> that were seen to take effect.</summary>
    public IEnumerable<FaultAt> Tried => Faults.Where(_tried.Contains);

    /// <summary>The coverage classes, in the order of their first steps.</summary>
    public ImmutableArray<CoverageClass> Classes { get; private set; } = [];

    /// <summary>The <see cref="FuzzFault.Class"/> of each fault in the episodes that have failed.</summary>
    public ImmutableArray<string> FailedFaults { get; private set; } = [];

    /// <summary>The state of each class, by its key; null if there is none.</summary>
    public IReadOnlyDictionary<string, ClassState>? ClassStates =>
        Classes.IsEmpty ? null : Classes.DistinctBy(each => each.Key).ToDictionary(each => each.Key, each => each.State);

    /// <summary>Why the most recent uncounted episode was not triggered; null if all episodes counted.</summary>
    public string? WhyNot { get; private set; }

    /// <summary>The last blocker seen in a trial in which an episode of this activity did not count; null for none.</summary>
    public string? Blocker { get; private set; }

    public bool IsUntestable { get; private set; }

    /// <inheritdoc cref="EpisodeRun.Summary"/>
    public string? Summary => _counted?.Summary;

    /// <summary>The failed setups since the last one that worked.</summary>
    public SetupFailures SetupFailures { get; } = new();

    /// <summary>Whether it gets no more episodes, because its setup keeps failing with the followers in either order.</summary>
    public bool IsGivenUp => SetupFailures.IsHopeless(approaches: 2);

    /// <summary>The number of episodes that failed, or whose faults took effect.</summary>
    public int Episodes { get; private set; }

    /// <summary>How many of the <see cref="Episodes"/> were random fault sequences.</summary>
    public int Combinations { get; private set; }

    public int Failures { get; private set; }

    /// <summary>How many episodes it was given.</summary>
    public int Turns { get; private set; }

    /// <summary>The time that its episodes have taken, including an estimate for those still running.</summary>
    public long SpentNs => _spentNs + (_running * _spentNs / Math.Max(1, Turns - _running));

    /// <summary>The tests that have passed on a cluster that is still running.</summary>
    public int UncheckedPasses { get; set; }

    /// <summary>Whether the suite still needs a test of it: none has passed, and it has attempts left.</summary>
    public bool IsOwed => !IsOptional && !IsUntestable && !IsGivenUp && _passes + UncheckedPasses == 0
        && _attempts < (activity.TestsScale ? FewAttempts : MaxAttempts)
        && Failures < (activity.TestsScale ? 1 : FewAttempts);

    public bool IsWaiting => _running == 0 && IsOwed;

    /// <summary>Whether the search should count the steps of this optional activity. A failure before that would only repeat.</summary>
    public bool WantsCounting =>
        IsOptional && Steps.IsEmpty && !IsUntestable && _running == 0 && Failures == 0 && _attempts < FewAttempts;

    /// <summary>Whether its part of the suite has not ended, which includes its tests of known bugs.</summary>
    public bool IsUnfinished => IsOwed || (!Steps.IsEmpty && !IsGivenUp && KnownBugs.Any(each => each.IsUnfinished));

    /// <summary>Whether it has failed after large jumps of the clocks, which small steps must confirm.</summary>
    public bool NeedsSmallSteps { get; private set; }

    /// <summary>Whether a node's state can be compared before a restart.</summary>
    public bool ComparesStates => _counted is { ComparesStates: true };

    /// <summary>
    /// Whether the next episode must avoid anything that could repair the node, because every test so far may have hidden damage that way.
    /// This is less urgent if the node's state was compared, but still needed, because a digest may cover only the log.
    /// </summary>
    public bool WantsTestWithoutCure =>
        _testsWithoutCure == 0 && !activity.IsRecovery && Turns >= (_counted is { HasUncheckedRestart: false } ? FewAttempts : 0);

    /// <summary>
    /// Creates the episode that counts the steps. Clients may keep an activity from ending, so the third attempt has none.
    /// </summary>
    /// <param name="lastFault">A fault to inject when the activity is complete, in the first attempt only; null for none.</param>
    public Episode CreateCounting(FuzzFault? lastFault = null)
    {
        var attempt = _countings + Failures;
        var start = attempt < 2 ? StartingState.WithClients(activity) : StartingState.Default;
        if (activity.Rule is not null && attempt > 0)
            start = start.With(StartingState.TrialNumber, $"{attempt}"); // The variants and approaches suit different systems.
        if (activity.OwnCommand is not null && attempt % 2 == 1)
            start = start.With(StartingState.NodeNumber, "1"); // A follower may refuse the command.
        if (activity.TestsScale && !NeedsSmallSteps)
        {
            start = StartingState.Default.With(StartingState.Step, $"{Uptime.SearchStepSeconds}")
                .With(StartingState.Failures, $"{RepeatedFailures.SearchCount}").For(activity);
        }

        return new(activity, lastFault is null || attempt > 0 ? [] : [new(lastFault, StepId.End)]) { CountsSteps = true, Start = start };
    }

    /// <summary>Whether this search or an earlier one has seen a fault hit at its step.</summary>
    public bool WasTried(FaultAt fault) => _tried.Contains(fault) || (earlier.Count > 0 && earlier.Contains($"{activity}: {fault}"));

    /// <summary>Marks the activity as lacking a prerequisite, unless it has already been set up once.</summary>
    public void Exclude(string prerequisite)
    {
        if (Steps.IsEmpty && !IsUntestable)
            (IsUntestable, WhyNot) = (true, prerequisite);
    }

    /// <summary>
    /// Orders the followers of an episode the opposite way from the last failed setup. The episode's text records that for replays.
    /// </summary>
    public Episode WithRoles(Episode episode) =>
        _swapsFollowers ? episode with { Start = episode.Start.With(StartingState.Swap, "1").For(activity) } : episode;

    public void Take(Episode episode)
    {
        (_running, Turns) = (_running + 1, Turns + 1);
        _attempts += episode.KnownBug is null || episode.CountsSteps ? 1 : 0;
        _testsWithoutCure += episode.AvoidsCures ? 1 : 0;
        KnownBugOf(episode)?.IsRunning = true;
        foreach (var each in ClassesOf(episode, episode.Faults))
            each.Turns++;
    }

    /// <param name="outcome">Null if it has failed, or was cut short.</param>
    public void End(Episode episode, EpisodeOutcome? outcome, long elapsedNs, SystemProfile profile)
    {
        (_running, _spentNs) = (_running - 1, _spentNs + elapsedNs);
        if (outcome is not null)
            NoteOutcome(episode, outcome, profile);
        KnownBugOf(episode)?.End(outcome, elapsedNs);
    }

    /// <summary>Counts an episode without a finding.</summary>
    public void Add(EpisodeOutcome outcome)
    {
        WhyNot = IsUntestable ? WhyNot : outcome.WhyNot ?? WhyNot;
        KnownBugOf(outcome.Episode)?.Add(outcome);
        _passes += outcome is { WhyNot: null, Episode.IsTest: true } ? 1 : 0;
        if (outcome.WhyNot is null)
            Count(outcome.Episode, outcome.Hits.Except(outcome.Masked));
        else
            Blocker = outcome.Blocker ?? Blocker;
    }

    /// <summary>Counts an episode that has ended in a finding.</summary>
    /// <param name="hadFault">False if it failed before its first fault, so that it covers nothing.</param>
    public void AddFailure(Episode episode, bool hadFault)
    {
        Count(episode, hadFault ? episode.Faults : []);
        FailedFaults = [.. FailedFaults.Union(hadFault ? episode.Faults.Select(fault => fault.Kind.Class) : [])];
        Failures++;
        KnownBugOf(episode)?.AddFailure();
    }

    private KnownBugTally? KnownBugOf(Episode episode) => KnownBugs.FirstOrDefault(each => each.Test == episode.KnownBug);

    private void NoteOutcome(Episode episode, EpisodeOutcome outcome, SystemProfile profile)
    {
        NoteSetup(episode, outcome);
        NeedsSmallSteps |= outcome.NeedsSmallSteps;
        _testsWithoutCure -= episode.AvoidsCures && outcome.WhyNot is not null ? 1 : 0;
        foreach (var each in ClassesOf(episode, outcome.Masked))
            each.WasMasked = true;
        if (!episode.CountsSteps)
        {
            NoteMisses(episode, outcome);
        }
        else if (outcome.WhyNot is not null)
        {
            _countings++;
            if (outcome.LacksPrerequisite)
                Exclude(outcome.WhyNot);
        }
        else if (Steps.IsEmpty)
        {
            Learn(outcome, profile);
        }
    }

    /// <summary>
    /// Records the faults that were not triggered. Only the first counts as a miss, because earlier faults may have removed the step of a
    /// later one. The test of a known bug needs its own timing, so its misses say nothing about a class or the activity.
    /// </summary>
    private void NoteMisses(Episode episode, EpisodeOutcome outcome)
    {
        var hit = ClassesOf(episode, outcome.WhyNot is null ? outcome.Hits : []).ToHashSet();
        foreach (var (index, each) in ClassesOf(episode, episode.Faults).Index().Where(each => !hit.Contains(each.Item)))
        {
            if (index == 0 && episode.KnownBug is null)
                each.Misses++;
            else
                (each.Turns, each.WasSkipped) = (each.Turns - 1, true);
        }
    }

    private void NoteSetup(Episode episode, EpisodeOutcome outcome)
    {
        if (outcome.WhyNot is null)
            SetupFailures.Clear();
        if (!outcome.IsSetupFailure || outcome.NeedsSmallSteps)
            return;
        _swapsFollowers = !episode.Start.SwapsFollowers;

        // An unusual starting state may be impossible while the others work.
        if (episode.Start.HasDefaultData)
            SetupFailures.Add(outcome.WhyNot!);
    }

    private void Count(Episode episode, IEnumerable<FaultAt> hits)
    {
        Episodes++;
        Combinations += episode is { HasTargets: false, CountsSteps: false, Faults: [_, ..] } ? 1 : 0;
        if (episode.CountsSteps)
            hits = hits.Select(each => each with { Target = Steps.LastOrDefault() });
        _tried.UnionWith(hits.Select(each => each.AtTarget()));
        foreach (var each in ClassesOf(episode, hits))
            (each.IsCovered, each.Turns) = (true, Math.Max(1, each.Turns));
    }

    private IEnumerable<CoverageClass> ClassesOf(Episode episode, IEnumerable<FaultAt> faults) =>
        from fault in faults
        where fault.Target is not null
        let key = (fault.Kind.ClassAt(fault.Target!), fault.Target!.Class)
        let start = episode.Start.Without(StartingState.Swap).Without(StartingState.Crash)
        from each in Classes
        where (each.Fault, each.Step) == key && each.Start.Settings.SequenceEqual(start.Settings)
        select each;

    private void Learn(EpisodeOutcome counting, SystemProfile profile)
    {
        _testsWithoutCure += counting.Episode.HasRestart ? 0 : 1;
        (_counted, IsUntestable) = (counting, false);
        Possible = counting.PossibleFaults;
        Faults =
        [
            .. from seen in activity.IsWalk ? [] : Steps
               from fault in Possible
               where fault.Suits(seen)
               select new FaultAt(fault, seen.Step) { Target = seen },
        ];
        var starts = counting.Episode.Start.Without(StartingState.Swap).AndBoundaries(activity, profile).ToList();
        foreach (var each in KnownBugs)
            each.Plan(starts, Faults);
        Classes =
        [
            .. from start in starts
               from same in Faults.GroupBy(each => (Fault: each.Kind.ClassAt(each.Target!), Step: each.Target!.Class))
               where same.Any(each => each.Kind.MinNodes <= activity.MinNodes)
               select new CoverageClass(same.Key.Fault, same.Key.Step, start, [.. same]),
        ];
        foreach (var each in Classes)
            each.Restore(Memory);
    }
}
