namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Turns a <see cref="KnownBugTest"/> into episodes for one system, with its fault at each class of steps that fits.</summary>
/// <remarks>As in <see cref="ActivityTally"/>, an episode counts only when its whole trial has been checked.</remarks>
internal sealed class KnownBugTally(KnownBugTest test)
{
    /// <summary>The episodes that are still to run, each with at most one fault; null until the steps are counted.</summary>
    private List<Episode>? _open;

    /// <summary>The episodes that were not triggered once. Steps vary a little, so each gets a second attempt.</summary>
    private readonly HashSet<Episode> _missed = [];

    private int _unchecked;
    private bool _hasPassed, _hasFailed, _isInconclusive;

    public KnownBugTest Test => test;

    public bool IsRunning { get; set; }

    public long SpentNs { get; private set; }

    public bool WantsEpisode => !_hasFailed && _open is not [] && !IsRunning;

    public bool IsUnfinished => !_hasFailed && (_open is not [] || _unchecked > 0);

    public KnownBugResult Result =>
        _hasFailed ? KnownBugResult.Failed
        : IsUnfinished || _isInconclusive ? KnownBugResult.Unfinished
        : _hasPassed ? KnownBugResult.Passed
        : KnownBugResult.NotApplicable;

    public void AddFailure() => _hasFailed = true;

    /// <param name="starts">The starting states of the activity, the default one first.</param>
    /// <param name="faults">Each possible fault at each step of the activity.</param>
    public void Plan(IReadOnlyList<StartingState> starts, IEnumerable<FaultAt> faults) => _open = test.Fault is null
        ? [.. starts.Select(start => new Episode(test.Activity, []) { Start = start, KnownBug = test })]
        :
        [
            .. faults.Where(each => each.Kind == test.Fault && test.IsAt(each.Target!)).DistinctBy(each => each.Target!.Class)
                .Select(fault => new Episode(test.Activity, [fault]) { Start = starts.First(IsNamedByTest), KnownBug = test }),
        ];

    /// <summary>Returns the next episode. If the activity goes on after the fault, one episode has it at all remaining steps.</summary>
    public Episode Next() => test is { Activity.IsRecovery: false, Fault: { HitsWrites: false, ComesLast: false } }
        ? _open![0] with { Faults = [.. _open.SelectMany(each => each.Faults).Take(EpisodeOrder.MaxFaults)] }
        : _open![0];

    /// <param name="outcome">Null if the episode has failed, or was cut short.</param>
    public void End(EpisodeOutcome? outcome, long elapsedNs)
    {
        (IsRunning, SpentNs) = (false, SpentNs + elapsedNs);
        if (outcome is null)
            return;
        _unchecked++;
        if (_open is not [var first, ..])
            return;
        var hits = outcome.Hits.Select(each => each.Target).ToList();
        if (outcome is { Episode.CountsSteps: true, WhyNot: null })
            _open.Remove(first);
        _open.RemoveAll(each => outcome.WhyNot is null && (each.Faults is [var fault] ? hits.Contains(fault.Target) : each == first));

        // These had their steps in an undisturbed activity, so another attempt would have no effect either.
        _open.RemoveAll(each => hits is [] && each.Faults is [var fault] && outcome.Injected.Any(tried => tried.Target == fault.Target));
        if (_open.Contains(first) && !_missed.Add(first))
            _open.Remove(first);
    }

    /// <summary>Counts an episode without a finding.</summary>
    public void Add(EpisodeOutcome outcome)
    {
        _unchecked = Math.Max(0, _unchecked - 1);
        _hasPassed |= outcome.WhyNot is null;
        _isInconclusive = outcome.IsInconclusive || (_isInconclusive && outcome.WhyNot is not null);
    }

    private bool IsNamedByTest(StartingState start) => test.Start.Settings.All(start.Settings.Contains);
}
