namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Runs the episodes of a failure on the builds that <see cref="Replays"/> asks for, and turns each run into results.</summary>
/// <remarks>It comes before shrinking, which could turn a regression into an old bug with the same symptom.</remarks>
internal sealed class BaselineComparison
{
    /// <summary>Looks for earlier episodes that the failure needs; null for the test of a reproducer. It never shrinks them.</summary>
    private readonly FailureShrinker? _reproduction;

    private ImmutableArray<Episode> _onBaseline, _running;
    private string? _build;

    /// <summary>Whether the faults of the test have taken effect on the baseline at their own steps.</summary>
    private bool _hasSameSteps;

    public BaselineComparison(Reproducer test) => (Test, _onBaseline) = (test, test.ParseEpisodes());

    /// <summary>Compares a failure of the search, whose cluster may have run many episodes before it.</summary>
    public BaselineComparison(EpisodeFailure failure) : this(failure.ToReproducer(failure.Episodes[^1..])) =>
        _reproduction = new(failure, []);

    /// <summary>The test that runs on both builds. Its id is the symptom.</summary>
    public Reproducer Test { get; private set; }

    public BaselineStatus Status { get; private set; } = BaselineStatus.Unconfirmed;

    public bool IsRunning { get; private set; }

    public bool IsDone { get; private set; }

    /// <summary>Whether the next trial runs on the baseline, or the one that is running does.</summary>
    public bool IsOnBaseline { get; private set; }

    private bool IsReproducing => !IsOnBaseline && _reproduction is { IsReproduced: false, IsDone: false };

    private bool HasRunOwnTest => _running.Select(each => $"{each}").SequenceEqual(Test.Episodes);

    /// <summary>Chooses the build of the next trial, or marks the comparison as done if it needs none.</summary>
    /// <param name="isDuplicate">Whether the same bug is compared in another test.</param>
    public void PlanNext(Replays replays, bool isDuplicate)
    {
        Status = replays.Compare(Test.Test, Test.Id).Status;
        _build = replays.NextBuild(Test.Test, Test.Id, isDuplicate);
        (IsOnBaseline, IsDone) = (_build == replays.Baseline, _build is null);
        if (IsReproducing)
            _reproduction!.PlanNext([]);
    }

    /// <summary>Returns the episodes of the next trial.</summary>
    public ImmutableArray<Episode> Begin()
    {
        IsRunning = true;
        if (IsReproducing)
            return _running = _reproduction!.BeginAttempt();
        return _running = IsOnBaseline ? _onBaseline : Test.ParseEpisodes();
    }

    /// <summary>Ends a trial that has shown nothing, because the search is over.</summary>
    public void Cancel()
    {
        IsRunning = false;
        _reproduction?.CancelAttempt();
    }

    /// <param name="failures">The failures of the trial, with any symptom.</param>
    /// <param name="last">The outcome of its last episode; null if the trial failed, or ended earlier.</param>
    public IEnumerable<TestResult> End(IReadOnlyList<EpisodeFailure> failures, EpisodeOutcome? last)
    {
        IsRunning = false;
        var same = failures.FirstOrDefault(failure => Replays.IsSameFailure(failure.Symptom, Test.Id));
        if (IsReproducing)
            _reproduction!.EndAttempt(same, last);

        // A run of other episodes was chosen because it fails, so it is no fair sample. It only replaces the test.
        if (!IsOnBaseline && !HasRunOwnTest)
        {
            if (same is not null)
                (Test, _onBaseline, _hasSameSteps) = (same.ToReproducer(same.Episodes), same.Episodes, false);
            return [];
        }

        if (IsOnBaseline)
            AimAtBaseline(last);
        var failed = (same is null ? failures : [same]).Select(each => new TrialOutcome.Failed(each.Symptom, each.Observed.Harm));
        var whyNoPass = last is null ? "its cluster did not work" : last.WhyNot;
        var results = failures.Count > 0
            ? TestResult.OfReplays(Test, passes: 0, failed, whyNoPass: null)
            : TestResult.OfReplays(Test, passes: whyNoPass is null ? 1 : 0, failures: [], whyNoPass);
        return [.. results.Select(result => result with { Build = _build })];
    }

    /// <summary>Moves a fault that was not triggered to the nearest step, because the baseline may have other steps.</summary>
    /// <remarks>
    /// Steps also vary by chance, and a pass at another step would make an old bug look new. So a move lasts for one trial, and none
    /// follows once the original step has occurred.
    /// </remarks>
    private void AimAtBaseline(EpisodeOutcome? last)
    {
        _hasSameSteps |= HasRunOwnTest && last is { WhyNot: null };
        var moved = !_hasSameSteps && last is { WhyNot: not null } ? _onBaseline[^1].AtNearest(last.Steps) : null;
        _onBaseline = moved is null ? Test.ParseEpisodes() : [.. _onBaseline[..^1], moved];
    }
}
