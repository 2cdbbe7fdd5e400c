namespace RaftTorture.Lockstep.Fuzz;

/// <summary>
/// Tries the faults of a reproducer at every step that could correspond to the original step after the system has changed.
/// </summary>
/// <remarks>
/// For each fault in turn, a survey runs the episodes without that fault and lists the current steps. If exactly one of them fits the
/// recorded description, the fault is tried there and at the neighbouring steps. Otherwise it is tried at every message, or at every disk
/// call.
/// </remarks>
internal sealed class StepSearch
{
    /// <summary>A step number that no activity reaches. A fault there keeps its setup, and lets the activity run to its end.</summary>
    private const int NeverReached = 99;

    /// <summary>With more faults than this, only one at a time leaves its most likely step, because the combinations multiply.</summary>
    private const int MaxCombinedFaults = 2;

    /// <summary>A longer reproducer was not shrunk, so only the faults of its last episode are moved.</summary>
    private const int MaxEpisodes = 4;

    private const int NeighbourDistance = 2, MaxSetupAttempts = 3;

    /// <summary>
    /// This many passes clear a finding that always fails. A finding that needs more passes gets several tests at each step.
    /// </summary>
    private const int PassesIfReliable = 3;

    private readonly Queue<StepTest> _waiting = new();
    private readonly HashSet<string> _planned;
    private readonly (int Episode, int Fault, string? Description)[] _faults;
    private readonly int _passes;
    private int _running;
    private string? _whyUntested;

    /// <param name="descriptions">What <see cref="Describe"/> returned when the episodes failed; empty if that was not recorded.</param>
    /// <param name="passes">How many replays must pass before the finding counts as fixed.</param>
    public StepSearch(ImmutableArray<Episode> episodes, IReadOnlyList<string> descriptions, int passes)
    {
        (_planned, _passes) = ([string.Join(';', episodes)], passes);
        _faults =
        [
            .. NumberedFaults(episodes).Select((each, n) => (each.Episode, each.Fault, descriptions.ElementAtOrDefault(n)))
                .Where(each => episodes.Length <= MaxEpisodes || each.Episode == episodes.Length - 1),
        ];
        Plan(new(episodes));
    }

    public int Waiting => _waiting.Count;

    /// <summary>Why passing replays do not show a fix yet; null once every possible step has passed.</summary>
    public string? WhyIncomplete =>
        _whyUntested ?? (_waiting.Count + _running > 0 ? "the time was up before its faults were tried at every possible step" : null);

    /// <summary>Describes the numbered step of each fault, as in <c>rename snap.#.tmp</c>; null if no fault has one.</summary>
    /// <param name="steps">The steps that each episode has reached.</param>
    public static string[]? Describe(ImmutableArray<Episode> episodes, IEnumerable<IReadOnlyList<SeenStep>> steps)
    {
        string[] descriptions =
        [
            .. from each in NumberedFaults(episodes)
               let seen = steps.ElementAtOrDefault(each.Episode) ?? []
               let own = seen.FirstOrDefault(step => step.Step == episodes[each.Episode].Faults[each.Fault].Step)
               let earlier = seen.TakeWhile(step => step != own).Count(step => step.Action == own?.Action)
               select own is null ? "unknown" : earlier == 0 ? own.Action : $"{own.Action} (number {earlier + 1})",
        ];
        return descriptions is [] ? null : descriptions;
    }

    /// <summary>The indexes of the faults whose steps have a number.</summary>
    public static IEnumerable<(int Episode, int Fault)> NumberedFaults(IEnumerable<Episode> episodes) =>
        from episode in episodes.Index()
        from fault in episode.Item.Faults.Index()
        where fault.Item.Step.Kind is StepKind.Message or StepKind.Disk
        select (episode.Index, fault.Index);

    public StepTest Begin()
    {
        _running++;
        return _waiting.Dequeue();
    }

    /// <param name="outcomes">The outcomes of the episodes that ended without a failure.</param>
    /// <param name="failure">The symptom of the test's failure; null if it has not failed.</param>
    public void End(StepTest test, IReadOnlyList<EpisodeOutcome> outcomes, string? failure)
    {
        _running--;
        var name = test.IsSurvey ? $"{test.Episodes[^1].Activity} without the fault" : $"'{test.Episodes[^1]}'";
        var isComplete = outcomes.Count == test.Episodes.Length && outcomes.All(each => each.WhyNot is null || each.WasChecked);
        if (failure is not null)
            _whyUntested ??= test.IsNeighbour ? null : $"{name} failed with {failure}, which may hide this bug";
        else if (isComplete && test.IsSurvey)
            PlaceNextFault(test, outcomes[^1].Steps);
        else if (!isComplete && test.Attempt < MaxSetupAttempts)
            _waiting.Enqueue(test with { Attempt = test.Attempt + 1 });
        else if (!isComplete && !test.IsNeighbour)
            _whyUntested ??= $"{name} had no result: {outcomes.LastOrDefault(e => e.WhyNot is not null)?.WhyNot ?? "it did not start"}";
    }

    private void PlaceNextFault(StepTest survey, ImmutableArray<SeenStep> seen)
    {
        var (episode, index, description) = _faults[survey.Placed];
        var faults = survey.Reproducer[episode].Faults;
        var (fault, previous) = (faults[index], faults[..index].LastOrDefault(each => each.Role is null));
        var previousIndex = seen.Select(each => (StepId?)each.Step).ToList().IndexOf(previous?.Step);
        var steps = seen.Skip(previousIndex + 1).Where(each => each.Step.Kind == fault.Step.Kind && fault.Kind.Suits(each)).ToList();
        var match = steps.FindAll(each => each.Action == description) is [var only] ? only : null;
        var likeliest = match?.Step ?? fault.Step;

        var next = survey with { Placed = survey.Placed + 1, Attempt = 1 };
        Plan(next with { Reproducer = Move(survey.Reproducer, episode, index, likeliest) });
        var candidates = match is null ? steps : steps.Where((_, n) => Math.Abs(n - steps.IndexOf(match)) <= NeighbourDistance);
        var otherSteps = candidates.Select(each => each.Step).Except([likeliest]);
        var movesLaterFaults = match is null && _faults.Length <= MaxCombinedFaults;
        foreach (var step in otherSteps.OrderBy(step => Math.Abs(step.Number - likeliest.Number)))
        {
            Plan(next with
            {
                Reproducer = Move(survey.Reproducer, episode, index, step),
                Placed = movesLaterFaults ? next.Placed : _faults.Length,
                IsLikeliest = false,
                IsNeighbour = match is not null,
            });
        }
    }

    /// <summary>Queues the survey for the next fault, or the test itself once all faults have their steps.</summary>
    private void Plan(StepTest test)
    {
        if (test.Placed < _faults.Length)
        {
            var (episode, index, _) = _faults[test.Placed];
            var last = test.Reproducer[episode];
            var unreached = last.Faults[index] with { Step = last.Faults[index].Step with { Number = NeverReached } };
            var survey = last with { Faults = [.. last.Faults[..index], unreached] };
            _waiting.Enqueue(test with { Survey = [.. test.Reproducer[..episode], survey] });
        }
        else if (_planned.Add(string.Join(';', test.Reproducer)))
        {
            var repeats = test.IsLikeliest ? _passes : test.IsNeighbour ? 1 : Math.Max(1, _passes / PassesIfReliable);
            for (var repeat = 0; repeat < repeats; repeat++)
                _waiting.Enqueue(test with { Survey = null });
        }
    }

    /// <summary>Moves a fault to a step. Later faults at steps of the same series keep their distance from it.</summary>
    private static ImmutableArray<Episode> Move(ImmutableArray<Episode> episodes, int episode, int index, StepId step)
    {
        var faults = episodes[episode].Faults;
        var old = faults[index].Step;
        var moved = faults.Select((fault, n) => n == index ? fault with { Step = step }
            : n > index && IsInSeries(fault.Step) && IsInSeries(step) && fault.Step.Number >= old.Number
                ? fault with { Step = step with { Number = step.Number + fault.Step.Number - old.Number } }
            : fault);
        return episodes.SetItem(episode, episodes[episode] with { Faults = [.. moved] });

        bool IsInSeries(StepId other) => other with { Number = old.Number } == old;
    }
}

/// <summary>One test of a <see cref="StepSearch"/>.</summary>
/// <param name="Reproducer">The episodes, with the faults at the steps that have been chosen so far.</param>
internal sealed record StepTest(ImmutableArray<Episode> Reproducer)
{
    /// <summary>How many faults have been assigned a step.</summary>
    public int Placed { get; init; }

    /// <summary>The episodes to run in order to list the steps for the next fault; null once every fault has a step.</summary>
    public ImmutableArray<Episode>? Survey { get; init; }

    public bool IsSurvey => Survey is not null;

    public ImmutableArray<Episode> Episodes => Survey ?? Reproducer;

    /// <summary>Whether each fault is at the step that fits its description, or else at its original number.</summary>
    public bool IsLikeliest { get; init; } = true;

    /// <summary>
    /// Whether a fault is next to the step that fits. Such a test can expose an incomplete fix, but is not required to prove a fix.
    /// </summary>
    public bool IsNeighbour { get; init; }

    public int Attempt { get; init; } = 1;
}
