using RaftTorture.Scenarios;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Chooses the next episode of the suite, or of the search.</summary>
/// <remarks>
/// Each activity first runs to its end, which counts its steps. The suite has the <see cref="KnownBugTest"/>s, and then one test of each
/// activity. In the search, the activities share the time by how many untried <see cref="CoverageClass"/>es they have. Setup and final
/// checks cost more than a fault, so an episode tries several classes.
/// </remarks>
internal sealed class EpisodeOrder(ImmutableArray<ActivityTally> tallies, SeededRandom random)
{
    /// <summary>The most faults in one episode. More would seldom be reached, and would take too long to shrink.</summary>
    public const int MaxFaults = 12;

    /// <summary>Crashes lose their priority when only this many steps remain, all of which were skipped before.</summary>
    private const int FewSteps = 3;

    /// <summary>A kind of fault comes before the crashes until it has had this many turns in all activities together.</summary>
    private const int FewTurns = 3;

    /// <summary>
    /// One episode in this many is a random fault sequence. The ratio is reversed once an activity's classes are covered.
    /// </summary>
    private const int RandomOneIn = 8;

    /// <summary>
    /// Each activity is weighted as if it had this many more untried classes, so that a short activity gets episodes too.
    /// </summary>
    private const int MinWeight = 4;

    /// <summary>With costly starts, episodes that restart a node get this share of the search. Some bugs show only at a restart.</summary>
    private const double RestartShare = 1.0 / 3;

    /// <summary>The same for episodes that need a snapshot, because the writes that cause one are slow on such nodes too.</summary>
    private const double SnapshotShare = 1.0 / 5;

    /// <summary>The first tests of the optional activities get this share of the search. Later they compete with the others.</summary>
    private const double OptionalShare = 1.0 / 2;

    private static readonly FuzzFault PowerCut = FuzzFault.Named("power-cut");

    /// <summary>The faults that erase what a node remembers or change who leads, on which every scenario depends.</summary>
    private static readonly FuzzFault[] FirstFaults = [PowerCut, FuzzFault.Named("campaign")];

    private readonly Dictionary<FuzzFault, (int Episodes, int Failures)> _results = [];
    private SeededRandom _random = random;

    /// <summary>How often each class of faults and steps was planned, summed over the activities with the same name.</summary>
    private Dictionary<(string Activity, string Fault, string Step), int> _turns = [];

    /// <summary>The pairs of a fault class and a step class that have been planned in any activity.</summary>
    private HashSet<(string Fault, string Step)> _triedPairs = [];

    private long _spentNs, _restartNs, _snapshotNs;
    private int _episodes;

    /// <summary>The time that was spent before the search began; null until then.</summary>
    private long? _suiteNs;

    /// <returns>Null if no test that the suite still owes fits.</returns>
    /// <remarks>The tests of scale are long, so one runs beside the other activities unless starts are costly. The rest follow.</remarks>
    public Episode? ChooseOfSuite(EpisodeSlot slot)
    {
        var runsBeside = !slot.HasCostlyStarts && slot.Running.Count > 0 && !slot.Running.Any(each => each.Activity.TestsScale);
        return ChooseKnownBugTest(slot)
            ?? (runsBeside ? ChooseTestOfScale(slot) : null)
            ?? ChooseActivity(tallies.Where(tally => tally.IsWaiting), slot)
            ?? ChooseTestOfScale(slot);
    }

    /// <returns>Null if no episode fits.</returns>
    public Episode? Search(EpisodeSlot slot)
    {
        var frugal = WithinShares(slot);
        var optionalNs = tallies.Where(tally => tally.IsOptional).Sum(tally => tally.SpentNs);
        var isOptionalDue = optionalNs <= OptionalShare * (_spentNs - (_suiteNs ??= _spentNs));
        var firstTest = ChooseOptional(slot);
        var others = tallies.Where(tally => !tally.IsOptional || firstTest is null);
        return (isOptionalDue ? ChooseOptional(frugal) : null)
            ?? (frugal == slot ? null : ChooseActivity(others, frugal))
            ?? ChooseActivity(others, slot)
            ?? firstTest;
    }

    /// <summary>Chooses a test of a known bug, or counts its steps. With cheap starts, what needs a new cluster comes first.</summary>
    /// <returns>Null if none fits.</returns>
    public Episode? ChooseKnownBugTest(EpisodeSlot slot)
    {
        var usesNewCluster = slot is { Profile.IsMeasured: true, HasCostlyStarts: false };
        var ranked = RankKnownBugTests(slot)
            .OrderByDescending(each => usesNewCluster && slot.Learns(each.Tally.Activity.Command ?? each.Known.Test.Fault?.Command))
            .ThenByDescending(each => usesNewCluster && each.Tally.Activity.IsFirstStart);
        return ranked.FirstOrDefault() is not ({ } tally, var known) ? null
            : tally.WithRoles(tally.Steps.IsEmpty ? CreateCounting(tally, known.Test, slot) : known.Next());
    }

    /// <summary>Whether the cheapest test of a known bug is a first start, or none that is left fits the current cluster.</summary>
    public bool PrefersNewCluster(EpisodeSlot current, EpisodeSlot fresh) =>
        RankKnownBugTests(fresh).FirstOrDefault().Tally is { } cheapest
        && (cheapest.Activity.IsFirstStart || !RankKnownBugTests(current).Any());

    public void Note(Episode episode, bool hasFailed, long elapsedNs)
    {
        (_spentNs, _episodes) = (_spentNs + elapsedNs, _episodes + 1);
        if (episode.Activity.TestsScale)
            return;
        _restartNs += episode.HasRestart || episode.UsedCommands.Contains(Commands.Remove) ? elapsedNs : 0;
        _snapshotNs += episode.NeedsSnapshots ? elapsedNs : 0;
        foreach (var fault in episode.Faults.Select(each => each.Kind).Distinct())
        {
            var (episodes, failures) = _results.GetValueOrDefault(fault);
            _results[fault] = (episodes + 1, failures + (hasFailed ? 1 : 0));
        }
    }

    /// <summary>
    /// Takes the optional activities in their order. It counts the steps of one, and then injects each of the <see cref="FirstFaults"/> at
    /// each kind of event and each node. These get an episode each, because a second fault would change the situation.
    /// </summary>
    private Episode? ChooseOptional(EpisodeSlot slot) => (
        from tally in tallies
        where tally is { IsOptional: true, IsGivenUp: false } && slot.Fits(tally.Activity) && slot.HasSize(tally.Activity.MinNodes)
        let episode = tally.WantsCounting ? CreateCounting(tally, slot) : CreateFirstTest(tally, slot)
        where episode is not null
        select tally.WithRoles(episode)).FirstOrDefault();

    private static Episode? CreateFirstTest(ActivityTally tally, EpisodeSlot slot)
    {
        var tests =
            from kind in FirstFaults.Where(slot.Allows)
            from open in tally.Classes.Where(each => each.IsUntried)
            let faults = open.Instances.Where(each => each.Kind == kind && each.Step.Kind == StepKind.Event)
            where faults.Any()
            select new Episode(tally.Activity, [.. faults.Take(MaxFaults)]) { Start = open.Start };
        return tests.FirstOrDefault();
    }

    private Episode? ChooseTestOfScale(EpisodeSlot slot)
    {
        var due = tallies.Where(tally => tally is { IsWaiting: true, Activity.TestsScale: true })
            .Where(tally => slot.Fits(tally.Activity) && slot.HasSize(tally.Activity.MinNodes)).MinBy(TurnsOfKind);
        return due?.WithRoles(due.CreateCounting());

        int TurnsOfKind(ActivityTally tally) => tallies.Where(each => each.Activity.Name == tally.Activity.Name).Sum(each => each.Turns);
    }

    /// <summary>
    /// Lists the tests of known bugs that fit a slot, by the time that each will have taken after another episode. The cheap ones then end
    /// first, and one with many steps does not hold up the rest.
    /// </summary>
    private IEnumerable<(ActivityTally Tally, KnownBugTally Known)> RankKnownBugTests(EpisodeSlot slot) =>
        from tally in tallies
        where !tally.IsGivenUp && slot.Fits(tally.Activity) && slot.HasSize(tally.Activity.MinNodes)
        where !tally.Steps.IsEmpty || tally.WantsCounting || (tally.IsWaiting && (slot.Profile.IsMeasured || !tally.Activity.IsFirstStart))
        from known in tally.KnownBugs
        where known.WantsEpisode && (known.Test.Fault is not { } fault || slot.Allows(fault))
        orderby known.SpentNs + (tally.Turns > 0 ? tally.SpentNs / tally.Turns : _spentNs / Math.Max(1, _episodes))
        select (tally, known);

    /// <summary>With costly starts, excludes restarts and snapshots while they have used up their shares of the time.</summary>
    private EpisodeSlot WithinShares(EpisodeSlot slot) => !slot.Profile.Cost.HasCostlyStarts ? slot : slot with
    {
        AllowsRestarts = _restartNs <= RestartShare * _spentNs,
        AllowsSnapshots = _snapshotNs < SnapshotShare * _spentNs,
    };

    /// <summary>A test that has no fault before the end of its activity counts the steps too, which saves an episode.</summary>
    private Episode CreateCounting(ActivityTally tally, KnownBugTest test, EpisodeSlot slot)
    {
        var isPossible = test.Fault is not { } fault || (test.IsAt(new(StepId.End)) && slot.Abilities is { } has && fault.IsPossible(has));
        return isPossible && tally.Turns == 0 ? tally.CreateCounting(test.Fault) with { KnownBug = test } : CreateCounting(tally, slot);
    }

    private Episode CreateCounting(ActivityTally tally, EpisodeSlot slot) =>
        tally.CreateCounting(MayCrashWhileCounting(tally.Activity, slot) ? PowerCut : null);

    private Episode? ChooseActivity(IEnumerable<ActivityTally> candidates, EpisodeSlot slot)
    {
        var fitting = candidates.Where(tally => !tally.IsGivenUp && !tally.Activity.TestsScale && slot.Fits(tally.Activity)).ToList();
        if (fitting is [])
            return null;
        _turns = tallies
            .SelectMany(tally => tally.Classes.Where(each => !each.IsUntried).Select(each => (tally.Activity.Name, Class: each)))
            .AggregateBy(each => (each.Name, each.Class.Fault, each.Class.Step), 0, (sum, each) => sum + each.Class.RecentTurns)
            .ToDictionary();
        _triedPairs = [.. _turns.Keys.Select(key => (key.Fault, key.Step))];
        var weights = tallies.Where(tally => !tally.Classes.IsEmpty)
            .ToDictionary(tally => tally, tally => MinWeight + tally.Classes.Sum(each => Novelty(tally, each)));
        var average = weights.Values.DefaultIfEmpty(1).Average();

        // Episodes that need a new cluster come first.
        var ranked =
            from tally in fitting
            orderby tally is { IsWaiting: true, Activity.IsFirstStart: true } && slot.Profile.IsMeasured descending,
                tally.IsWaiting && slot.Learns(tally.Activity.Command) descending,
                tally.SpentNs / weights.GetValueOrDefault(tally, average), tally.ShareCoveredLast
            select tally;
        return ranked.Select(tally => Choose(tally, slot) is { } episode ? tally.WithRoles(episode) : null)
            .FirstOrDefault(episode => episode is not null);
    }

    /// <summary>
    /// Scores a class: 1 if it is untried, and less with each episode from this starting state or a similar one. The score is halved once
    /// any activity has had the same fault at the same kind of step, so that each such pair is tried before one is repeated.
    /// </summary>
    private double Novelty(ActivityTally tally, CoverageClass each) =>
        (_triedPairs.Contains((each.Fault, each.Step)) ? 0.5 : 1) * each.Novelty
        / (1 + _turns.GetValueOrDefault((tally.Activity.Name, each.Fault, each.Step)));

    private Episode? Choose(ActivityTally tally, EpisodeSlot slot)
    {
        var activity = tally.Activity;
        var hasSize = slot.HasSize(activity.MinNodes);
        if (tally.Steps.IsEmpty)
            return hasSize && tally.IsWaiting ? CreateCounting(tally, slot) : null;
        var allowed = tally.Possible.Where(slot.Allows).ToList();
        var possible = allowed.FindAll(each => !IsAvoided(each));

        // Chance must not leave an activity of the suite without a fault.
        if (tally.IsWaiting && !tally.Faults.Any(each => possible.Contains(each.Kind) && slot.HasSize(each.Kind.MinNodes)))
            possible = allowed;
        if (activity.IsWalk)
            return hasSize ? WithStart(activity, Walk.CreateRandom(activity, possible, 6 + _random.Below(10), ref _random), slot) : null;

        var fitting = possible.Where(each => slot.HasSize(Math.Max(activity.MinNodes, each.MinNodes))).Select(e => e.Name).ToHashSet();
        var classes = tally.Classes.Where(each => each.Instances.Any(Fits)).ToList();
        var open = classes.FindAll(each => each is { IsCovered: false, IsUnreachable: false });

        // A fault during a start restarts the node, which leaves no step for a second fault.
        if (classes is [] || (activity.IsRecovery && open is [] && classes.TrueForAll(each => each.Turns >= each.Instances.Count)))
            return null;
        if (tally.WantsTestWithoutCure && open.FindAll(each => each.Instances.Any(FitsWithoutCure)) is [_, ..] uncured)
            return Cover(tally, uncured, FitsWithoutCure, possible);
        var isRandom = !activity.IsRecovery && !tally.IsWaiting && (_random.Below(RandomOneIn) == 0) == (open.Count > 0);
        if (!isRandom)
            return Cover(tally, open is [] ? classes : open, Fits, possible);

        // The first fault of a random sequence waits for a step number, and early numbers vary least.
        var first = _random.Shuffle(_random.Pick(classes).Instances.Where(Fits)).MinBy(each => each.Step.Number)! with { Target = null };
        var episode = WithStart(activity, [first, .. Walk.CreateRandom(activity, possible, 1 + _random.Below(4), ref _random)], slot);
        var start = new StartingState([.. tally.Classes[0].Start.Settings, .. episode.Start.Settings]);
        if (activity.Rule is { } rule)
        {
            start = start.With(StartingState.TrialNumber, $"{_random.Pick(rule.FirstTests)}")
                .With(StartingState.NodeNumber, $"{1 + _random.Below(rule.NodeCount)}");
        }

        return episode with { Start = start };

        bool Fits(FaultAt fault) => fitting.Contains(fault.Kind.Name);

        bool FitsWithoutCure(FaultAt fault) => Fits(fault) && fault.Kind.Cure == Cure.None;
    }

    /// <summary>A membership change and a first start must work without a fault before a failure after one can be blamed.</summary>
    private bool MayCrashWhileCounting(Activity activity, EpisodeSlot slot) =>
        activity is { IsWalk: false, IsFirstStart: false, Command: not Commands.Remove } && !slot.Profile.Cost.HasCostlyStarts
        && slot.Abilities is { } abilities && PowerCut.IsPossible(abilities) && !IsAvoided(PowerCut);

    /// <summary>Skips a fault about as often as its episodes have failed, because each failure costs a new cluster.</summary>
    private bool IsAvoided(FuzzFault fault) =>
        _results.TryGetValue(fault, out var seen) && seen.Failures > 0 && _random.Below(seen.Episodes + 1) < seen.Failures;

    /// <summary>Plans a fault of the least tried class, and then one fault at each later class of steps.</summary>
    private Episode Cover(ActivityTally tally, List<CoverageClass> classes, Func<FaultAt, bool> fits, List<FuzzFault> possible)
    {
        var lead = ChooseLead(tally, classes);
        List<FaultAt> faults = [ChooseInstance(tally, lead, fits)];
        var (first, nodes) = (faults[0].Kind, Math.Max(tally.Activity.MinNodes, faults[0].Kind.MinNodes));
        var avoidsCures = first.Cure < Cure.Restart && (tally.WantsTestWithoutCure || lead is { WasMasked: true, IsCovered: false });

        // No later fault may repair the damage of one whose class is still to be covered.
        var maxCure = lead.IsCovered && !avoidsCures ? Cure.NewState : first.Cure;
        var laterSteps = tally.Classes.Where(each => each.Start == lead.Start && !tally.Activity.IsRecovery).GroupBy(each => each.Step)
            .SkipWhile(same => same.Key != lead.Step).Skip(1).ToList();
        foreach (var step in laterSteps.TakeWhile(_ => faults.Count < MaxFaults && !faults[^1].Kind.ComesLast))
        {
            var next = _random.Shuffle(step.Where(each => !each.IsUnreachable && each.Instances.Any(CanFollow)))
                .MaxBy(each => (each.IsUntried && each.Fault == lead.Fault, Novelty(tally, each)));
            if (next is null)
                continue;
            faults.Add(ChooseInstance(tally, next, CanFollow));
            maxCure = next.IsCovered ? maxCure : faults[^1].Kind.Cure;
        }

        var start = avoidsCures && tally.Activity.EndsWithRestart ? lead.Start.WithWorstCrash(CrashLimit.None) : lead.Start;
        return new(tally.Activity, [.. faults]) { Start = start, AvoidsCures = avoidsCures };

        bool CanFollow(FaultAt fault) => fault.Kind is { HitsWrites: false } kind && kind.MinNodes <= nodes
            && (kind.Prepare is null || kind.Prepare == first.Prepare) && possible.Contains(kind)
            && (kind.Cure <= maxCure || (fault.Step == StepId.End && tally.ComparesStates && !avoidsCures));
    }

    /// <summary>Chooses the class of the first fault. An early step leaves the most steps for further faults.</summary>
    private CoverageClass ChooseLead(ActivityTally tally, List<CoverageClass> classes)
    {
        var early = classes.FindAll(each => tally.Activity.IsRecovery || each.Instances[0].Step != StepId.End);
        var groups = _random.Shuffle((early is [] ? classes : early).GroupBy(each => (each.Fault, each.Start)));

        // Every kind of fault gets a few turns early, because a short search would otherwise end within the crashes.
        var turns = _turns.AggregateBy(each => each.Key.Fault, 0, (sum, each) => sum + each.Value).ToDictionary();
        var rare = groups.Where(same => turns.GetValueOrDefault(same.Key.Fault) < FewTurns).SelectMany(same => same);
        if (!tally.IsWaiting && rare.Where(each => each.IsUntried).MaxBy(each => Novelty(tally, each)) is { } overdue)
            return overdue;

        // An activity starts over after a crash. So crashes come next, because one episode covers them at all its steps.
        var crashes = groups.Where(same => same.Key.Fault == FuzzFault.CrashClass)
            .Select(same => same.Where(each => each.IsUntried).ToList())
            .FirstOrDefault(open => open.Exists(each => !each.WasSkipped) || open.Count > FewSteps);

        // Among equally new classes, a kind of fault that the activity has never had comes first.
        var tried = _turns.Keys.Where(key => key.Activity == tally.Activity.Name).Select(key => key.Fault).ToHashSet();
        return crashes?[0] ?? groups.SelectMany(same => same).MaxBy(each => (Novelty(tally, each), !tried.Contains(each.Fault)))!;
    }

    /// <summary>Prefers an untried fault. The first large message of an activity mostly carries its snapshot or its entries.</summary>
    private FaultAt ChooseInstance(ActivityTally tally, CoverageClass each, Func<FaultAt, bool> fits) =>
        _random.Shuffle(each.Instances.Where(fits)).MinBy(fault =>
            (tally.WasTried(fault), each.Misses > 0 || fault.Target!.IsLarge ? fault.Target!.Occurrence : 0))!;

    private Episode WithStart(Activity activity, FaultAt[] faults, EpisodeSlot slot)
    {
        var pasts = EarlierEvent.All.Where(past => slot.Abilities is { } has && past.IsPossible(has) && slot.Allows(past.Command))
            .Where(past => slot.AllowsRestarts || !past.Restarts)
            .Where(past => !past.NeedsSnapshots || slot is { AllowsSnapshots: true, Profile.SnapshotEntries: > 0 });
        return new(activity, [.. faults]) { Start = StartingState.CreateRandom(activity, slot.Profile.HasTerms, [.. pasts], ref _random) };
    }
}
