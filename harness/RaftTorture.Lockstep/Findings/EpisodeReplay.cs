namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Replays the episodes that some known findings share, until they fail or have passed often enough.</summary>
/// <remarks>A change of the system can add or remove messages and fsyncs, so a <see cref="StepSearch"/> must pass too.</remarks>
internal sealed class EpisodeReplay
{
    /// <summary>How often a fault that was not triggered is retried. Steps vary a little with the nodes' random timeouts.</summary>
    private const int MaxMisses = 4;

    private readonly StepSearch _steps;
    private readonly List<FailureShrinker> _failures = [];
    private readonly int _wanted;
    private ImmutableArray<Episode> _episodes;
    private int _passed, _missed, _running;
    private string? _whyNot, _whyNoPowerCut;

    /// <summary>
    /// The first test at other steps in which every fault fired. It replaces the original if the faults never fire at their recorded steps.
    /// </summary>
    private ImmutableArray<Episode>? _firing;
    private bool _hasShifted, _hasBegunRecording, _isRecordingRunning;

    /// <param name="known">Findings that have the same episodes.</param>
    public EpisodeReplay(IReadOnlyList<Reproducer> known)
    {
        (Known, _episodes, _wanted) = (known, known[0].ParseEpisodes(), known.Max(each => each.WantedPasses));
        _steps = new(_episodes, known.All(each => each.Steps.SequenceEqual(known[0].Steps)) ? known[0].Steps : [], _wanted);
    }

    public IReadOnlyList<Reproducer> Known { get; }

    public int Trials { get; private set; }

    /// <summary>The number of episodes that must pass to show that the findings are fixed.</summary>
    public int Cost => (_wanted + _steps.Waiting) * _episodes.Length;

    private bool HasFailed => _failures.Count > 0;

    /// <summary>Whether a failure has the symptom of a known finding.</summary>
    public static bool IsSame(Reproducer known, EpisodeFailure failure) => Replays.IsSameFailure(known.Id, failure.Symptom);

    public bool WantsTrial()
    {
        var wantsPass = _missed < MaxMisses + _passed && _passed + _running < _wanted;
        return !HasFailed && !_isRecordingRunning && (_steps.Waiting > 0 || wantsPass);
    }

    /// <summary>Returns whether the recorded run is due. It comes first and alone, because on its own build it fails again.</summary>
    public bool BeginRecording()
    {
        if (_hasBegunRecording || Known[0].OwnRecording is null)
            return false;
        return _hasBegunRecording = _isRecordingRunning = true;
    }

    public void EndRecording(IEnumerable<FailureShrinker> failures)
    {
        _isRecordingRunning = false;
        _failures.AddRange(failures);
    }

    /// <returns>The episodes to run, and their test if they belong to the <see cref="StepSearch"/>.</returns>
    public (ImmutableArray<Episode> Episodes, StepTest? Moved) Begin()
    {
        // No pass counts until the other steps have been tried. They therefore run early, in case time runs out before the last repeat.
        var moved = Trials++ > 0 && _steps.Waiting > 0 ? _steps.Begin() : null;
        _running += moved is null ? 1 : 0;
        return (moved?.Episodes ?? _episodes, moved);
    }

    /// <param name="outcomes">The outcomes of the episodes that ended without a failure.</param>
    public void End(StepTest? moved, IReadOnlyList<EpisodeOutcome> outcomes, IReadOnlyList<FailureShrinker> failures)
    {
        var isMoved = moved is not null;
        if (moved is null)
            _running--;
        else
            _steps.End(moved, outcomes, failures.Select(finding => finding.Symptom).FirstOrDefault());

        // A survey lacks a fault of the reproducer, so its failure is another bug, whatever the symptom.
        if (moved is not { IsSurvey: true })
            _failures.AddRange(failures.Where(finding => !isMoved || Known.Any(known => IsSame(known, finding.First))));
        _whyNoPowerCut ??= PowerCutCheck.WhyMissed(outcomes.SelectMany(outcome => outcome.CheckOutcomes));
        if (failures.Count > 0)
            return;
        var hasPassed = outcomes.Count == _episodes.Length && outcomes.All(outcome => outcome.WhyNot is null);
        if (isMoved && hasPassed)
            _firing ??= [.. outcomes.Select(outcome => outcome.Episode)];
        else if (hasPassed)
            _passed++;
        else if (!isMoved)
            NoteNotTriggered(outcomes);

        // The step number may still exist but now be a different call, at which the fault has no effect.
        if (_passed == 0 && _missed >= MaxMisses && !_hasShifted && _firing is { } shifted)
            (_episodes, _missed, _hasShifted) = (shifted, 0, true);
    }

    /// <summary>Returns what the replays have shown. Passes show a fix only when the other possible steps have been tried too.</summary>
    public IEnumerable<TestResult> Results(Triage triage)
    {
        var failures = _failures
            .Select(finding => new TrialOutcome.Failed(triage.DoubtAbout(finding) ?? triage.IdOf(finding), finding.First.Observed.Harm));
        var whyIncomplete = _passed > 0 && !HasFailed ? _steps.WhyIncomplete : null;
        var whyNot = (Known[0].NeedsPowerCut ? _whyNoPowerCut : null) ?? whyIncomplete;
        return TestResult.OfReplays(Known[0], whyNot is null ? _passed : 0, failures.DistinctBy(each => each.Id), whyNot ?? _whyNot);
    }

    private void NoteNotTriggered(IReadOnlyList<EpisodeOutcome> outcomes)
    {
        (_missed, _whyNot) = (_missed + 1, outcomes.Select(outcome => outcome.WhyNot).OfType<string>().FirstOrDefault() ?? _whyNot);
        if (_passed == 0 && !_hasShifted && outcomes.Count == _episodes.Length)
            _episodes = [.. outcomes.Select(outcome => outcome.Episode.AtNearest(outcome.Steps) ?? outcome.Episode)];
    }
}
