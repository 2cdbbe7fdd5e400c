namespace RaftTorture.Lockstep.Fuzz;

/// <summary>A failure of a trial, which is a sequence of fuzz episodes on one cluster.</summary>
/// <param name="Episodes">The episodes that had begun. The last one failed, unless only the check of the whole history did.</param>
internal sealed record EpisodeFailure(ImmutableArray<Episode> Episodes, TrialFailure Observed, string Trial)
{
    /// <summary>Equal for two trials that fail in the same way.</summary>
    public string Symptom => Observed.Id;

    /// <summary>The snapshot threshold of the trial, which its replays need too.</summary>
    public int? SnapshotThreshold { get; init; }

    /// <inheritdoc cref="Scenarios.Plans.Plan.WriteBack"/>
    public bool WritesBack { get; init; }

    /// <summary>The steps that each of the episodes has reached.</summary>
    public IReadOnlyList<IReadOnlyList<SeenStep>> Steps { get; init; } = [];

    /// <inheritdoc cref="TrialEnd.Recording"/>
    public RunRecording? Recording { get; init; }

    /// <summary>Creates the reproducer that runs these episodes with the settings of its trial.</summary>
    public Reproducer ToReproducer(IEnumerable<Episode> episodes) => new(Symptom, Seed: 1)
    {
        Method = Method.Fuzz,
        Episodes = [.. episodes.Select(episode => $"{episode}")],
        SnapshotThreshold = SnapshotThreshold,
        WritesBack = WritesBack,
        Recording = Recording,
    };
}

/// <summary>Finds the trigger of one failure by replaying, shrinking and weakening it, each time on a new cluster.</summary>
/// <remarks>
/// The trigger is the set of event classes that the failure needs, such as a restart and a leader change (<see cref="TriggerClass"/>).
/// Shrinking leaves out episodes, faults and settings. Weakening removes one class, or replaces it by a milder one, as a power cut by a
/// restart. If the weaker test passes, the failure needs that class.
/// </remarks>
/// <param name="passes">How often each list of episodes has passed on a new cluster. All shrinkers of a search share it.</param>
internal sealed class FailureShrinker(EpisodeFailure first, Dictionary<string, int> passes)
{
    /// <summary>How often the shortest episodes are run, to say how reliably they fail.</summary>
    private const int Repeats = 3;

    /// <summary>Longer lists of episodes are not repeated, and only this many have their faults removed one by one.</summary>
    private const int FewEpisodes = 4;

    /// <summary>After this many attempts the trigger stays untested, so that a rare failure does not starve the search.</summary>
    private const int MaxAttempts = 40;

    private readonly Dictionary<string, (int Runs, int Failures)> _attempts = [];

    /// <summary>The changes that have made the failure go away. Shrinking does not try them again after another change.</summary>
    private readonly HashSet<string> _needed = [];

    /// <summary>Maps episodes whose faults were not triggered to copies with the faults at the nearest steps.</summary>
    private readonly Dictionary<string, ImmutableArray<Episode>> _moved = [];

    private readonly Ext4Replays _ext4 = new();
    private Candidate? _next;
    private TriggerEvidence? _known;

    /// <summary>The failure as the search first hit it.</summary>
    public EpisodeFailure First { get; } = first;

    /// <summary>The shortest and weakest form of the failure so far.</summary>
    public EpisodeFailure Failure { get; private set; } = first;

    public string Symptom => First.Symptom;

    /// <summary>Whether the failure is a crash whose id is just its symptom. All other ids include the trigger.</summary>
    public bool IsNamedCrash { get; init; }

    /// <summary>Null unless the search has a baseline. Shrinking waits for its result.</summary>
    public BaselineComparison? Comparison { get; init; }

    public bool IsRegression => Comparison is { Status: BaselineStatus.Regression };

    /// <summary>The other failures of the test that failed.</summary>
    public List<FailureShrinker> Companions { get; } = [];

    /// <summary>Whether the failure has reproduced on a new cluster.</summary>
    public bool IsReproduced { get; private set; }

    /// <summary>The episodes to replay. If the failure never reproduced, that is only the episode in which it occurred.</summary>
    public ImmutableArray<Episode> Reproducer => IsReproduced ? Failure.Episodes : Failure.Episodes[^1..];

    /// <summary>Whether each attempt runs many episodes.</summary>
    public bool HasLongTest => Reproducer.Length > FewEpisodes;

    public int Attempts => _attempts.Values.Sum(each => each.Runs);

    /// <summary>How often the <see cref="Reproducer"/> was run on a new cluster, and how often it failed in the same way.</summary>
    public (int Runs, int Failures) Repeated => _attempts.GetValueOrDefault(KeyOf(Reproducer));

    public bool IsRunning { get; private set; }

    public bool IsDone { get; private set; }

    /// <summary>Whether the failure turned out to be a duplicate of a known finding.</summary>
    public bool IsKnown => _known is not null;

    public TriggerEvidence Trigger => _known ?? new(Classes, IsDone && IsReproduced && Attempts < MaxAttempts && NeedsItsPast)
    {
        PassingTests =
        [
            .. from single in Classes.Each()
               let weaker = Without(single)
               where IsReproduced && weaker is not null && HasPassed(weaker)
               select new PassingTest(single, string.Join("; ", weaker.Episodes)),
        ],
        WithExt4Defaults = _ext4.Result,
    };

    /// <summary>
    /// The scheduler under which it has failed, because a race may need that one. It is null for the first attempt after a failure under
    /// the kernel's, so that the failure can get a recording.
    /// </summary>
    public string? Scheduler => Failure.Recording is not null ? Schedulers.Seeded
        : Attempts > 0 ? Schedulers.Kernel
        : null;

    /// <summary>Whether the attempt that <see cref="PlanNext"/> has chosen needs disks with ext4's default mount options.</summary>
    public bool WantsExt4Defaults => _next is { HasExt4Defaults: true };

    private TriggerClass Classes => EpisodeTriggers.Of(Reproducer);

    /// <summary>Whether each class that only earlier episodes have is shown to be needed, as far as a control can show that.</summary>
    private bool NeedsItsPast =>
        (Classes & ~EpisodeTriggers.Of(Reproducer[^1..])).Each().Select(Without).OfType<Candidate>().All(HasPassed);

    /// <summary>Attributes the failure to a known trigger, which ends the experiments.</summary>
    public void AssignTo(TriggerEvidence known) => (_known, IsDone) = (known, true);

    /// <summary>Whether the failing test contains this trigger, so that it may be a duplicate of a finding with it.</summary>
    public bool Contains(TriggerClass trigger) => Classes.WithImplied().HasFlag(trigger);

    /// <summary>Chooses the next attempt, or marks the failure as done if it needs none.</summary>
    /// <param name="known">The triggers of the known findings with its symptom.</param>
    public void PlanNext(IReadOnlyList<TriggerClass> known)
    {
        if (IsRunning || IsDone)
            return;
        if (known.Where(IsExplainedBy).Take(1).ToList() is [var explanation])
        {
            AssignTo(new(explanation, IsTested: true));
            return;
        }

        // Switching to the simplest activity would trigger a known bug in the log catch-up, which would hide this bug.
        var avoidsCatchUp = known.Contains(TriggerClass.LogCatchUp) && !Reproducer[^1].Activity.IsCatchUp;
        var shrinking = Smaller().Where(each => !_needed.Contains(each.Change)).Concat(Weaker())
            .Where(each => !avoidsCatchUp || EpisodeTriggers.Of(each.Episodes) != TriggerClass.LogCatchUp);
        var wanted = known.SelectMany(TestsOf).Where(IsUntried)
            .Concat(IsReproduced ? shrinking.Where(IsUntried).Concat(Confirmations()) : Reproductions());
        _next = Attempts < MaxAttempts ? wanted.FirstOrDefault() : null;
        if (_next is null && IsReproduced && Failure.Episodes.Length <= FewEpisodes && Contains(TriggerClass.PowerCut) && _ext4.IsWanted)
            _next = new(Failure.Episodes, "") { HasExt4Defaults = true };
        IsDone = _next is null;
    }

    /// <summary>The episodes of the attempt that <see cref="PlanNext"/> has chosen.</summary>
    public ImmutableArray<Episode> BeginAttempt()
    {
        IsRunning = true;
        return _next!.Episodes;
    }

    /// <summary>Ends an attempt that has shown nothing, because the search is over.</summary>
    public void CancelAttempt() => IsRunning = false;

    /// <param name="same">Null unless the attempt has failed with the same symptom.</param>
    /// <param name="last">The outcome of the attempt's last episode; null if the attempt failed in any way, or ended earlier.</param>
    public void EndAttempt(EpisodeFailure? same, EpisodeOutcome? last)
    {
        IsRunning = false;
        if (WantsExt4Defaults)
        {
            _ext4.Add(same is not null ? true : last is { WhyNot: null } ? false : null);
            return;
        }

        var (episodes, change) = _next!;
        var key = KeyOf(same?.Episodes ?? episodes);
        var (runs, failures) = _attempts.GetValueOrDefault(key);
        _attempts[key] = (runs + 1, failures + (same is null ? 0 : 1));
        if (same is not null)
        {
            (Failure, IsReproduced) = (same, true);
            return;
        }

        var aimed = last switch
        {
            null => null,
            { WhyNot: null } => AtSameCalls(episodes[^1], last.Steps),
            _ => episodes[^1].AtNearest(last.Steps),
        };
        if (last is { WhyNot: null } && aimed is not null && aimed.Faults.SequenceEqual(episodes[^1].Faults))
            passes[key] = passes.GetValueOrDefault(key) + 1;
        else if (aimed is not null && !_moved.Values.Any(moved => KeyOf(moved) == key))
            _moved[key] = [.. episodes[..^1], aimed];
        if (!_moved.ContainsKey(key))
            _needed.Add(change);
    }

    private static string KeyOf(ImmutableArray<Episode> episodes) => string.Join(';', episodes);

    /// <summary>
    /// Aims the faults of a control at the calls that they hit in the failure. A weaker crash or another past can shift the numbers of
    /// the steps, and a pass at another step shows nothing.
    /// </summary>
    /// <param name="seen">The steps that the control has reached.</param>
    /// <returns>Null if it lacks such a step. A control with another activity or other settings stays as it is.</returns>
    private Episode? AtSameCalls(Episode control, ImmutableArray<SeenStep> seen)
    {
        var failed = Failure.Episodes[^1];
        var (before, faults) = (Failure.Steps.ElementAtOrDefault(Failure.Episodes.Length - 1) ?? [], control.Faults);
        var isSameTest = control.Activity == failed.Activity && Settings(control).SequenceEqual(Settings(failed));
        if (!isSameTest || faults.Length != failed.Faults.Length)
            return control;
        foreach (var (_, index) in StepSearch.NumberedFaults([failed]))
        {
            if (before.FirstOrDefault(step => step.Step == failed.Faults[index].Step) is not { } hit)
                continue;
            var earlier = before.TakeWhile(step => step != hit).Count(step => step.Action == hit.Action);
            if (seen.Where(step => step.Action == hit.Action).ElementAtOrDefault(earlier) is { } same)
                faults = faults.SetItem(index, faults[index] with { Step = same.Step });
            else
                return null;
        }

        return control with { Faults = faults };

        static IEnumerable<(string, string)> Settings(Episode episode) => episode.Start.Without(StartingState.Crash).Settings;
    }

    private Candidate Create(ImmutableArray<Episode> episodes, string change) =>
        new(_moved.GetValueOrDefault(KeyOf(episodes), episodes), change);

    private int RunsOf(ImmutableArray<Episode> episodes) => _attempts.GetValueOrDefault(KeyOf(episodes)).Runs;

    private bool HasPassed(Candidate each) => passes.ContainsKey(KeyOf(each.Episodes));

    private bool IsUntried(Candidate each) => RunsOf(each.Episodes) == 0 && !HasPassed(each);

    private Candidate? Without(TriggerClass single) =>
        EpisodeTriggers.Without(Reproducer, single) is { } weaker ? Create(weaker, $"{single}") : null;

    /// <summary>
    /// Whether the failure can be tested without a known trigger. A log catch-up cannot be removed, so only shrinking can arrive at that
    /// trigger.
    /// </summary>
    private bool CanTestWithout(TriggerClass known) => known > TriggerClass.LogCatchUp && Classes.HasFlag(known);

    /// <summary>Whether the failure has exactly a known trigger, or passes without the classes of that trigger.</summary>
    private bool IsExplainedBy(TriggerClass known) =>
        known == Classes || (CanTestWithout(known) && !TestsOf(known).Any(IsUntried) && TestsOf(known).Any(HasPassed));

    /// <summary>
    /// Returns the tests that each lack one class of a known trigger. If the failure has a stronger form of a class, that is weakened
    /// first.
    /// </summary>
    private IEnumerable<Candidate> TestsOf(TriggerClass known)
    {
        var classes = CanTestWithout(known) ? known.Each()
            : Contains(known) ? Classes.Each().Where(single => (single.WithImplied() & known & ~Classes) != 0)
            : [];
        return classes.Select(Without).OfType<Candidate>();
    }

    /// <summary>Tries the last episode alone, twice because timeouts are random, and then with more and more earlier episodes.</summary>
    private IEnumerable<Candidate> Reproductions()
    {
        var all = Failure.Episodes;
        var runsAlone = all.Length == 1 ? Repeats : 2;
        for (var length = 1; length < 2 * all.Length; length *= 2)
        {
            var last = all[^Math.Min(length, all.Length)..];
            if (RunsOf(last) < (length == 1 ? runsAlone : 1))
                yield return new(last, "");
            foreach (var single in SingleFaults(last).Where(each => length == 1 && IsUntried(each)))
                yield return single;
        }
    }

    /// <summary>Tries each fault of the last episode alone, latest first, at the step number that it has without the others.</summary>
    private IEnumerable<Candidate> SingleFaults(ImmutableArray<Episode> episodes) =>
        from fault in episodes[^1] is { HasTargets: true, Faults: [_, _, ..] faults } ? faults.Reverse() : []
        let alone = fault.AtTarget()
        select Create([.. episodes[..^1], (episodes[^1] with { Faults = [alone] }).Normalize()], $"all but {alone}");

    /// <summary>Leaves out earlier episodes, then faults, then settings of the starting state. Large parts go first.</summary>
    private IEnumerable<Candidate> Smaller()
    {
        var all = Failure.Episodes;
        for (var size = all.Length / 2; size > 0; size /= 2)
        {
            for (var end = all.Length - 1; end > 0; end -= size)
            {
                var start = Math.Max(0, end - size);
                yield return Create(all.RemoveRange(start, end - start), KeyOf(all[start..end]));
            }
        }

        foreach (var single in SingleFaults(all))
            yield return single;
        foreach (var (index, episode) in all.Index().Reverse().Take(FewEpisodes))
        {
            var faults = episode.Faults;
            foreach (var size in new[] { faults.Length / 3, 1 }.Where(size => size > 0).Distinct())
            {
                for (var start = faults.Length - size; start >= 0; start -= size)
                {
                    var change = string.Join(',', faults[start..(start + size)]);
                    yield return With(index, episode with { Faults = faults.RemoveRange(start, size) }, change);
                }
            }

            foreach (var (name, _) in episode.Start.Settings.Where(setting => setting.Name != StartingState.Crash).Reverse())
                yield return With(index, episode with { Start = episode.Start.Without(name) }, name);
        }

        Candidate With(int index, Episode smaller, string change) =>
            Create(all.SetItem(index, smaller.Normalize()), $"{smaller.Activity}: {change}");
    }

    /// <summary>Weakens each class. A restart or a leader change also ends connections, so a lost message is tried in its place.</summary>
    private IEnumerable<Candidate> Weaker()
    {
        foreach (var weaker in Classes.Each().Select(Without).OfType<Candidate>())
            yield return weaker;
        if (Classes.WithImplied().HasFlag(TriggerClass.PowerCut) || Failure.Episodes is not [.. var earlier, var last])
            yield break;
        foreach (var fault in last.Faults.Where(each => each.Step.Kind == StepKind.Message))
        {
            var lost = last with { Faults = last.Faults.Replace(fault, fault with { Kind = FuzzFault.Named("lost") }) };
            if (EpisodeTriggers.Of(fault) is not (TriggerClass.None or TriggerClass.NetworkFault))
                yield return Create([.. earlier, lost.Normalize()], "");
        }
    }

    /// <summary>Measures the failure rate, and repeats each weaker test because it may have passed by chance.</summary>
    private IEnumerable<Candidate> Confirmations()
    {
        if (Failure.Episodes.Length > FewEpisodes)
            yield break;
        if (Repeated.Runs < Repeats)
            yield return new(Failure.Episodes, "");
        var wanted = Repeated.Failures < Repeated.Runs ? Repeats : Repeats - 1;
        foreach (var weaker in Classes.Each().Select(Without).OfType<Candidate>())
        {
            if (passes.TryGetValue(KeyOf(weaker.Episodes), out var passed) && passed < wanted && RunsOf(weaker.Episodes) < wanted)
                yield return weaker;
        }
    }

    /// <param name="Change">Names what was left out.</param>
    private sealed record Candidate(ImmutableArray<Episode> Episodes, string Change)
    {
        public bool HasExt4Defaults { get; init; }
    }
}
