using System.Collections.Immutable;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Finds out whether the baseline has a failure of the search too, by replaying its test on both builds.</summary>
/// <remarks>
/// It needs no trigger, and comes before shrinking, which could turn a regression into an old bug with the same symptom. Most old bugs fail
/// their first replay on the baseline. Otherwise the failure is reproduced on this build, and that test then runs on both in turn.
/// </remarks>
/// <param name="kind">See <see cref="BaselineResult.Kind"/>.</param>
internal sealed class BaselineComparison(EpisodeFailure first, string kind)
{
    /// <summary>
    /// A failure is a regression if two equal builds would be less likely than this to fail only on one side. A test that always fails then
    /// needs four runs on each.
    /// </summary>
    private const double MaxChance = 0.02;

    private const int MaxRuns = 12, FewRuns = 2;

    /// <summary>It only looks for a test that fails again, and never shrinks that.</summary>
    private readonly FailureShrinker _reproduction = new(first, []);

    private ImmutableArray<Episode> _onBaseline = first.Episodes[^1..];
    private (int Runs, int Passes) _baseline;
    private (int Runs, int Failures) _here;
    private int _lastChances;
    private string? _whyNoPass;
    private BaselineResult? _result;

    public bool IsRunning { get; private set; }

    public bool IsDone => _result is not null;

    public string Symptom => first.Symptom;

    public int? SnapshotThreshold => first.SnapshotThreshold;

    public bool WritesBack => first.WritesBack;

    /// <summary>Whether the next trial runs on the baseline, or the one that is running does.</summary>
    public bool IsOnBaseline => _baseline.Runs == 0 || (_reproduction.IsReproduced ? _baseline.Runs <= _here.Runs : _reproduction.IsDone);

    /// <summary>The result, or what can be said if the search ends now.</summary>
    public BaselineResult Result => _result ?? (_reproduction is { IsReproduced: false, Attempts: >= FewRuns } ? NotReproduced()
        : new(BaselineStatus.Undecided, "the time was up before its replays could show whether the baseline has it", kind));

    /// <summary>Returns the episodes of the next trial.</summary>
    public ImmutableArray<Episode> Begin()
    {
        IsRunning = true;
        if (IsOnBaseline)
            return _reproduction.IsDone && _lastChances++ == 0 ? first.Episodes : _onBaseline;
        if (_reproduction.IsReproduced)
            return _reproduction.Reproducer;
        _reproduction.PlanNext([]);
        return _reproduction.BeginAttempt();
    }

    /// <summary>Ends a trial that has shown nothing, because the search is over.</summary>
    public void Cancel()
    {
        IsRunning = false;
        _reproduction.CancelAttempt();
    }

    /// <param name="failures">The failures of the trial, with any symptom.</param>
    /// <param name="last">The outcome of its last episode; null if the trial failed, or ended earlier.</param>
    /// <param name="hasRegression">Whether another failure with this symptom is a regression, so that the verdict is certain.</param>
    public void End(IReadOnlyList<EpisodeFailure> failures, EpisodeOutcome? last, bool hasRegression)
    {
        IsRunning = false;
        var same = failures.FirstOrDefault(failure => failure.Symptom == Symptom);
        if (IsOnBaseline && same is not null)
            _result = BaselineResult.Open(kind);
        else if (IsOnBaseline)
            EndOnBaseline(failures, last);
        else if (_reproduction.IsReproduced)
            _here = (_here.Runs + 1, _here.Failures + (same is null ? 0 : 1));
        else
            EndReproduction(same, last);
        _result ??= Decide(hasRegression);
    }

    private void EndOnBaseline(IReadOnlyList<EpisodeFailure> failures, EpisodeOutcome? last)
    {
        var hasPassed = last is { WhyNot: null };
        _baseline = (_baseline.Runs + 1, _baseline.Passes + (hasPassed ? 1 : 0));
        if (hasPassed)
            return;
        _whyNoPass = failures is [var other, ..] ? $"it fails there with {other.Symptom}" : last?.WhyNot ?? "its cluster did not work";

        // The baseline may have other messages and fsyncs, so the same fault has another step number there.
        if (last is not null && _onBaseline[^1].AtNearest(last.Steps) is { } moved)
            _onBaseline = [.. _onBaseline[..^1], moved];
    }

    private void EndReproduction(EpisodeFailure? same, EpisodeOutcome? last)
    {
        _reproduction.EndAttempt(same, last);
        if (!_reproduction.IsReproduced)
        {
            _reproduction.PlanNext([]);
            return;
        }

        _here = _reproduction.Repeated;
        if (!_reproduction.Reproducer.Select(each => $"{each}").SequenceEqual([$"{first.Episodes[^1]}"]))
            (_onBaseline, _baseline) = (_reproduction.Reproducer, (0, 0));
    }

    private BaselineResult? Decide(bool hasRegression)
    {
        if (!_reproduction.IsReproduced)
            return _lastChances >= FewRuns ? NotReproduced() : null;
        var counts =
            $"its test failed in {_here.Failures} of {_here.Runs} replays on this build, and passed {_baseline.Passes} on the baseline";
        if (ChanceOfEqualBuilds() < MaxChance)
            return new(BaselineStatus.Regression, counts, kind);
        if (hasRegression && _baseline.Runs >= FewRuns)
            return new(BaselineStatus.Undecided, $"{counts}; a regression has the same symptom", kind);
        if (_baseline is { Passes: 0, Runs: >= MaxRuns / 2 })
            return new(BaselineStatus.Undecided, $"its test cannot pass on the baseline: {_whyNoPass}", kind);

        // A test that keeps failing only here may be a regression, so other tests of the baseline must not excuse it.
        return _here.Runs < MaxRuns ? null
            : new(_here.Failures > 1 ? BaselineStatus.Undecided : BaselineStatus.NotReproduced, counts, kind);
    }

    /// <summary>The chance that all failures fall on this build if both builds fail equally often. This is Fisher's exact test.</summary>
    private double ChanceOfEqualBuilds() => Enumerable.Range(0, _here.Failures)
        .Aggregate(1.0, (chance, n) => chance * (_here.Runs - n) / (_here.Runs + _baseline.Passes - n));

    private BaselineResult NotReproduced() => new(
        BaselineStatus.NotReproduced, $"it did not reproduce in {_reproduction.Attempts} replays on this build, or on the baseline", kind);
}
