using System.Collections.Immutable;
using RaftTorture.Scenarios;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The pairs of a step and an accident of one activity, and which of them were tried.</summary>
/// <param name="earlier">The episodes that earlier searches have tried. They are left out.</param>
internal sealed class ActivityTally(Activity activity, SeededRandom random, IReadOnlySet<string> earlier)
{
    /// <summary>Nodes draw their own timeouts, so a failure to build a starting state is not final.</summary>
    private const int MaxCountings = 4;

    /// <summary>After those, it gets further attempts beside the search, up to so many.</summary>
    private const int MaxCountingsWithTime = 30;

    private const int MaxUrgentPairs = 4;

    private readonly List<long> _elapsedNs = [];
    private SeededRandom _random = random;
    private int _countings, _misses;
    private ImmutableArray<Accident> _moves = [];
    private Dictionary<StepId, SeenStep> _seen = [];
    private StepId _largest;

    public Activity Activity => activity;

    /// <summary>Those of its first undisturbed run; empty before that.</summary>
    public ImmutableArray<StepId> Steps { get; private set; } = [];

    /// <summary>One for each accident that is possible at one of its steps.</summary>
    public ImmutableArray<AccidentTally> Accidents { get; private set; } = [];

    /// <summary>Why its last episode was not tried; null if none has failed to.</summary>
    public string? WhyNot { get; private set; }

    public bool IsUntestable { get; private set; }

    /// <summary>Its episodes that were seen to hit, and those that have failed.</summary>
    public int Episodes { get; private set; }

    /// <summary>Those of them that were drawn: walks, or episodes with several accidents.</summary>
    public int Combinations { get; private set; }

    public int Failures { get; private set; }

    public bool FailsUndisturbed { get; private set; }

    /// <summary>The median time of its episodes; 0 before the first. The mean would include what the first has had to learn.</summary>
    public long CostNs => _elapsedNs is [] ? 0 : _elapsedNs[(_elapsedNs.Count - 1) / 2];

    /// <summary>Whether none of its pairs has hit or is running, and only a few have missed.</summary>
    public bool LacksPair => _misses < MaxUrgentPairs && Accidents.Sum(each => each.Taken.Count - each.Earlier) == _misses;

    /// <summary>Whether an accident of this search was seen to hit it.</summary>
    public bool HasHit => Combinations > 0 || Accidents.Any(each => each.Tried.Count > 0);

    /// <summary>The episodes of the pairs that were seen to hit.</summary>
    public IEnumerable<Episode> TriedPairs =>
        Accidents.SelectMany(each => each.Tried.Select(step => new Episode(activity, [new(each.Accident, step)])));

    /// <summary>Whether a trial has been given its undisturbed run, and has not ended.</summary>
    public bool IsCounting { get; private set; }

    public bool WantsCounting => !IsCounting && MayBeCounted;

    public bool MayBeCounted => IsUncounted && _countings < MaxCountings;

    public bool WantsFurtherCounting => IsUncounted && !IsCounting && _countings is >= MaxCountings and < MaxCountingsWithTime;

    private bool IsUncounted => Steps.IsEmpty && !IsUntestable && Failures < 2;

    public Episode BeginCounting()
    {
        IsCounting = true;
        return new(activity, []);
    }

    /// <summary>
    /// Chooses the step for an accident. One that hits a disk call or a burst begins with the first or the largest. Otherwise those steps
    /// come first that are like none at which it was tried in any starting state, and of these the one that all accidents have had least.
    /// Disk calls, and messages that follow a change, get more turns than the rest.
    /// </summary>
    /// <param name="all">The tallies of the search.</param>
    public Episode Take(AccidentTally single, IEnumerable<ActivityTally> all)
    {
        var signs = (from tally in all.Where(each => each.Activity.Name == activity.Name)
                     from same in tally.Accidents.Where(each => each.Accident == single.Accident)
                     from taken in same.Taken
                     select tally.SignOf(taken)).ToHashSet();
        var step = single.Taken is [] && (single.Accident.NeedsBurst || single.Open[0].Kind == StepKind.Disk || activity.IsRecovery)
            ? single.Open[0]
            : single.Open.MinBy(open => (signs.Contains(SignOf(open)), Turns(open) / Weight(open)));
        single.Take(step);
        return new(activity, [new(single.Accident, step)]);

        double Turns(StepId open) => 1 + Accidents.Count(each => each.Taken.Contains(open));

        int Weight(StepId open) => open.Kind == StepKind.Disk ? 6 : open == _largest || _seen[open].FollowsChange ? 3 : 1;
    }

    /// <summary>Takes back an episode that no trial has begun.</summary>
    public void Return(Episode episode)
    {
        IsCounting &= !episode.Accidents.IsEmpty;
        SingleOf(episode)?.Return(episode.Accidents[0].Step);
    }

    public void Add(EpisodeOutcome outcome)
    {
        var episode = outcome.Episode;
        WhyNot = IsUntestable ? WhyNot : outcome.WhyNot ?? WhyNot;
        if (episode.Accidents.IsEmpty)
        {
            (IsCounting, _countings) = (false, _countings + 1);
            IsUntestable |= outcome.IsNeed && Steps.IsEmpty;
            if (outcome.WhyNot is null && Steps.IsEmpty)
                Learn(outcome);
        }

        if (outcome.ElapsedNs > 0)
            _elapsedNs.Insert(_elapsedNs.Count(ns => ns < outcome.ElapsedNs), outcome.ElapsedNs);
        if (outcome.WhyNot is null)
        {
            Count(episode);
        }
        else if (SingleOf(episode) is { } single)
        {
            single.Miss(episode.Accidents[0].Step);
            _misses++;
        }

        // Only an accident of this search passes the activity, and earlier ones may have left it only the pairs that miss.
        if (!HasHit && (_misses > 1 || !Accidents.Any(each => each.HasOpenSteps && each.Accident.MinNodes <= activity.MinNodes)))
        {
            foreach (var accident in Accidents)
                accident.ReopenEarlier();
        }
    }

    /// <summary>Counts an episode that has ended in a finding.</summary>
    public void AddFailure(Episode episode)
    {
        Count(episode);
        Failures++;
        IsCounting &= !episode.Accidents.IsEmpty;
        FailsUndisturbed |= episode.Accidents.IsEmpty;
        SingleOf(episode)?.Failures += 1;
    }

    /// <summary>Draws a walk, or else two or three accidents at different steps.</summary>
    /// <param name="maxNodes">How many nodes they may need.</param>
    public Episode DrawCombination(int maxNodes)
    {
        if (activity.IsWalk)
            return Walk.Draw(activity, _moves, ref _random);
        var accidents = new List<AccidentAt>();
        var wanted = _random.Below(4) == 0 ? 3 : 2;
        foreach (var step in _random.Shuffle(Steps).TakeWhile(_ => accidents.Count < wanted))
        {
            if (Accidents.Where(each => each.Accident.Suits(_seen[step]) && each.Accident.MinNodes <= maxNodes).ToList()
                is [_, ..] possible)
                accidents.Add(new(_random.Pick(possible).Accident, step));
        }

        return new(activity, [.. accidents.OrderBy(each => Steps.IndexOf(each.Step))]);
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
        episode.Accidents is [var only] ? Accidents.FirstOrDefault(each => each.Accident == only.Accident) : null;

    /// <summary>The starting states of one activity share most of their steps, but number their messages differently.</summary>
    private SeenStep SignOf(StepId step) =>
        step.Kind == StepKind.Message ? _seen[step] with { Step = default, Bytes = _seen[step].Bytes / 8 } : new(step);

    /// <summary>The first disk call and the largest burst are where the activity does its work. The seed orders the other steps.</summary>
    private void Learn(EpisodeOutcome undisturbed)
    {
        (Steps, _moves) = ([.. undisturbed.Steps.Select(each => each.Step)], undisturbed.Accidents);
        if (activity.IsWalk)
            return;
        (_seen, _largest) = (undisturbed.Steps.ToDictionary(each => each.Step), undisturbed.Steps.MaxBy(each => each.Bytes)!.Step);
        StepId[] first = [Steps.FirstOrDefault(step => step.Kind == StepKind.Disk), _largest];
        if (activity.IsRecovery)
            first = [StepId.End, .. first]; // Only then does the node rely on what it has read or written at its start.
        var siblings = activity.Siblings;
        Accidents =
        [
            .. from accident in undisturbed.Accidents
               let steps = first.Intersect(Steps).Union(_random.Shuffle(Steps)).Where(step => accident.Suits(_seen[step])).ToList()
               where steps.Count > 0
               let turn = (Accident.All.IndexOf(accident) + siblings.Length - siblings.IndexOf(activity)) % siblings.Length
               select new AccidentTally(accident, steps, step => earlier.Contains($"{new Episode(activity, [new(accident, step)])}"))
               {
                   Weight = activity.Weight * accident.Weight,
                   Offset = (turn + 0.5) / siblings.Length,
               },
        ];
    }
}

/// <summary>The steps of one activity at which one accident is to be tried.</summary>
/// <param name="isDone">Whether an earlier search has tried a step.</param>
internal sealed class AccidentTally(Accident accident, List<StepId> steps, Predicate<StepId> isDone)
{
    private readonly List<StepId> _open = steps.FindAll(step => !isDone(step)), _taken = steps.FindAll(isDone);
    private readonly HashSet<StepId> _missed = [];

    public Accident Accident => accident;

    public int Pairs => steps.Count;

    /// <summary>How many of them are left out, because earlier searches have tried them.</summary>
    public int Earlier { get; private set; } = steps.FindAll(isDone).Count;

    public IReadOnlyList<StepId> Open => _open;

    /// <summary>Those that were given to trials, also by earlier searches.</summary>
    public IReadOnlyList<StepId> Taken => _taken;

    /// <summary>Where it was seen to hit.</summary>
    public HashSet<StepId> Tried { get; } = [];

    public int Failures { get; set; }

    public bool HasOpenSteps => _open.Count > 0;

    public required int Weight { get; init; }

    /// <summary>Between 0 and 1. It differs among the starting states, so that they begin with different accidents.</summary>
    public required double Offset { get; init; }

    /// <summary>The lowest one of a search is next.</summary>
    public double Rank => (_taken.Count + Offset) / Weight;

    public void Take(StepId step)
    {
        _open.Remove(step);
        _taken.Add(step);
    }

    public void Return(StepId step)
    {
        _open.Insert(0, step);
        _taken.Remove(step);
    }

    public void ReopenEarlier()
    {
        _open.InsertRange(0, _taken.Take(Earlier));
        _taken.RemoveRange(0, Earlier);
        Earlier = 0;
    }

    /// <summary>The steps of an activity vary a little, so a pair that has missed gets a second attempt.</summary>
    public void Miss(StepId step)
    {
        if (_missed.Add(step))
            _open.Add(step);
    }
}
