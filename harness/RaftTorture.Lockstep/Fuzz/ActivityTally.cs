using System.Collections.Immutable;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The pairs of a step and an accident of one activity, and which of them were tried.</summary>
/// <remarks>An episode is taken, and ended when its audit is over. It counts only when its whole trial has been checked.</remarks>
/// <param name="earlier">The episodes that earlier searches have tried. They are left out.</param>
internal sealed class ActivityTally(Activity activity, IReadOnlySet<string> earlier)
{
    /// <summary>Nodes draw their own timeouts. So its steps are counted, and its first accident is tried, so often before others.</summary>
    private const int UrgentAttempts = 4;

    /// <summary>After those, a starting state that is not built gets further attempts in its turns, up to so many.</summary>
    private const int MaxCountings = 30;

    private int _countings, _misses, _hits, _running;
    private long _spentNs;

    public Activity Activity => activity;

    /// <summary>Those of its first undisturbed run; empty before that.</summary>
    public ImmutableArray<StepId> Steps { get; private set; } = [];

    /// <summary>The accidents and moves that it can have on this system.</summary>
    public ImmutableArray<Accident> Possible { get; private set; } = [];

    /// <summary>One for each accident that is possible at one of its steps.</summary>
    public ImmutableArray<AccidentTally> Accidents { get; private set; } = [];

    /// <summary>Why its last episode was not tried; null if none has failed to.</summary>
    public string? WhyNot { get; private set; }

    /// <summary>The last obstacle in a trial in which one of its episodes was not tried; null for none.</summary>
    public string? Obstacle { get; private set; }

    public bool IsUntestable { get; private set; }

    /// <summary>Its episodes that were seen to hit, and those that have failed.</summary>
    public int Episodes { get; private set; }

    /// <summary>Those of them that were drawn: walks, or episodes with several accidents.</summary>
    public int Combinations { get; private set; }

    public int Failures { get; private set; }

    /// <summary>How many episodes with accidents it was given.</summary>
    public int Turns { get; private set; }

    /// <summary>The time of its episodes, with a guess for those that run. The one that has counted its steps is left out.</summary>
    public long SpentNs => _spentNs + (_running * _spentNs / Math.Max(1, Turns - _running));

    /// <summary>The episodes of the pairs that were seen to hit.</summary>
    public IEnumerable<Episode> TriedPairs =>
        Accidents.SelectMany(each => each.Tried.Select(step => new Episode(activity, [new(each.Accident, step)])));

    /// <summary>Whether it lacks its steps or its first accident, none of its episodes runs, and only a few have missed.</summary>
    public bool IsWaiting => _running == 0 && (Steps.IsEmpty ? MayBeCounted : _hits == 0 && _misses + Failures < UrgentAttempts);

    public bool MayBeCounted => IsUncounted && _countings < UrgentAttempts;

    public bool WantsCounting => IsUncounted && _running == 0 && _countings < MaxCountings;

    private bool IsUncounted => Steps.IsEmpty && !IsUntestable && Failures < 2;

    /// <summary>Notes what it needs, unless it has been built.</summary>
    public void Exclude(string need)
    {
        if (Steps.IsEmpty && !IsUntestable)
            (IsUntestable, WhyNot) = (true, need);
    }

    public void Take(Episode episode)
    {
        _running++;
        Turns += episode.Accidents.IsEmpty ? 0 : 1;
        SingleOf(episode)?.Take(episode.Accidents[0].Step);
    }

    /// <param name="outcome">Null if it has failed, or was cut short.</param>
    public void End(Episode episode, EpisodeOutcome? outcome, long elapsedNs)
    {
        _running--;
        if (episode.Accidents.IsEmpty && outcome is { WhyNot: null })
        {
            if (Steps.IsEmpty)
                Learn(outcome);
            return;
        }

        _spentNs += elapsedNs;
        if (outcome is { WhyNot: null })
            _hits++;
        else if (outcome is not null)
            Miss(outcome);
    }

    /// <summary>Counts an episode without a finding.</summary>
    public void Add(EpisodeOutcome outcome)
    {
        WhyNot = IsUntestable ? WhyNot : outcome.WhyNot ?? WhyNot;
        if (outcome.WhyNot is null)
            Count(outcome.Episode);
        else
            Obstacle = outcome.Obstacle ?? Obstacle;
    }

    /// <summary>Counts an episode that has ended in a finding.</summary>
    public void AddFailure(Episode episode)
    {
        Count(episode);
        Failures++;
    }

    private void Miss(EpisodeOutcome outcome)
    {
        if (outcome.Episode.Accidents is [var first, ..])
        {
            SingleOf(outcome.Episode)?.Miss(first.Step);
            _misses++;
            ReopenIfStuck();
            return;
        }

        _countings++;
        if (outcome.IsNeed)
            Exclude(outcome.WhyNot!);
    }

    private void Count(Episode episode)
    {
        Episodes++;
        if (SingleOf(episode) is { } single)
            single.Tried.Add(episode.Accidents[0].Step);
        else if (!episode.Accidents.IsEmpty)
            Combinations++;
    }

    private AccidentTally? SingleOf(Episode episode) =>
        episode.IsPair ? Accidents.FirstOrDefault(each => each.Accident == episode.Accidents[0].Accident) : null;

    private void Learn(EpisodeOutcome undisturbed)
    {
        (Steps, Possible, IsUntestable) = ([.. undisturbed.Steps.Select(each => each.Step)], undisturbed.Accidents, false);
        Accidents =
        [
            .. from accident in activity.IsWalk ? [] : Possible
               let steps = undisturbed.Steps.Where(accident.Suits).ToList()
               where steps.Count > 0
               select new AccidentTally(accident, steps, seen => WasTried(new(activity, [new(accident, seen.Step)]))),
        ];
        ReopenIfStuck();

        bool WasTried(Episode pair) => earlier.Contains($"{pair}");
    }

    /// <summary>Only an accident of this search passes the activity, and earlier ones may have left it only the pairs that miss.</summary>
    private void ReopenIfStuck()
    {
        if (_hits > 0 || (_misses < 2 && Accidents.Any(each => each.HasOpenSteps && each.Accident.MinNodes <= activity.MinNodes)))
            return;
        foreach (var accident in Accidents)
            accident.ReopenEarlier();
    }
}

/// <summary>The steps of one activity at which one accident is to be tried.</summary>
/// <param name="isDone">Whether an earlier search has tried a step.</param>
internal sealed class AccidentTally(Accident accident, List<SeenStep> steps, Predicate<SeenStep> isDone)
{
    private readonly List<SeenStep> _open = steps.FindAll(step => !isDone(step)), _earlier = steps.FindAll(isDone);
    private readonly HashSet<StepId> _missed = [];

    public Accident Accident => accident;

    public IReadOnlyList<SeenStep> Steps => steps;

    public int Pairs => steps.Count;

    /// <summary>How many of them are left out, because earlier searches have tried them.</summary>
    public int Earlier => _earlier.Count;

    public IReadOnlyList<SeenStep> Open => _open;

    /// <summary>Where it was seen to hit.</summary>
    public HashSet<StepId> Tried { get; } = [];

    public bool HasOpenSteps => _open.Count > 0;

    public void Take(StepId step) => _open.RemoveAll(each => each.Step == step);

    public void ReopenEarlier()
    {
        _open.AddRange(_earlier);
        _earlier.Clear();
    }

    /// <summary>The steps of an activity vary a little, so a pair that has missed gets a second attempt.</summary>
    public void Miss(StepId step)
    {
        if (_missed.Add(step))
            _open.AddRange(steps.Where(each => each.Step == step));
    }
}
