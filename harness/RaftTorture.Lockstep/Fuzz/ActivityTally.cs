using System.Collections.Immutable;
using RaftTorture.Scenarios;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The pairs of a step and an accident of one activity, and which of them were tried.</summary>
/// <param name="earlier">The episodes that earlier searches have tried. They are left out.</param>
internal sealed class ActivityTally(Activity activity, SeededRandom random, IReadOnlySet<string> earlier)
{
    /// <summary>Nodes draw their own timeouts, so a failure to build a starting state is not final.</summary>
    private const int MaxCountings = 4;

    private SeededRandom _random = random;
    private int _countings;
    private bool _isCounting;
    private ImmutableArray<Accident> _moves = [];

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

    /// <summary>The episodes of the pairs that were seen to hit.</summary>
    public IEnumerable<Episode> TriedPairs =>
        Accidents.SelectMany(each => each.Tried.Select(step => new Episode(activity, [new(each.Accident, step)])));

    public bool WantsCounting => !_isCounting && MayBeCounted;

    public bool MayBeCounted => Steps.IsEmpty && !IsUntestable && _countings < MaxCountings && Failures < 2;

    public Episode BeginCounting()
    {
        _isCounting = true;
        return new(activity, []);
    }

    /// <summary>Takes back an episode that no trial has begun.</summary>
    public void Return(Episode episode)
    {
        _isCounting &= !episode.Accidents.IsEmpty;
        SingleOf(episode)?.Return(episode.Accidents[0].Step);
    }

    public void Add(EpisodeOutcome outcome)
    {
        var episode = outcome.Episode;
        WhyNot = IsUntestable ? WhyNot : outcome.WhyNot ?? WhyNot;
        if (episode.Accidents.IsEmpty)
        {
            (_isCounting, _countings) = (false, _countings + 1);
            IsUntestable |= outcome.IsNeed && Steps.IsEmpty;
            if (outcome.WhyNot is null && Steps.IsEmpty)
                Learn(outcome);
        }

        if (outcome.WhyNot is null)
            Count(episode);
        else
            SingleOf(episode)?.Miss(episode.Accidents[0].Step);
    }

    /// <summary>Counts an episode that has ended in a finding.</summary>
    public void AddFailure(Episode episode)
    {
        Count(episode);
        Failures++;
        _isCounting &= !episode.Accidents.IsEmpty;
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
            if (Accidents.Where(each => each.Accident.Steps.HasFlag(step.Kind) && each.Accident.MinNodes <= maxNodes).ToList()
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

    /// <summary>
    /// Each accident begins where the activity does its work: at the first disk call, or else at the largest burst. The seed orders the
    /// other steps, and disk calls come before messages.
    /// </summary>
    private void Learn(EpisodeOutcome undisturbed)
    {
        (Steps, _moves) = ([.. undisturbed.Steps.Select(each => each.Step)], undisturbed.Accidents);
        if (activity.IsWalk)
            return;
        var bytes = undisturbed.Steps.ToDictionary(each => each.Step, each => each.Bytes);
        StepId[] first = [new(StepKind.Disk, 1), undisturbed.Steps.MaxBy(each => each.Bytes).Step];
        Accidents =
        [
            .. from accident in undisturbed.Accidents
               let steps = first.Intersect(Steps).Take(accident.Steps.HasFlag(StepKind.Disk) ? 1 : 2)
                   .Union(_random.Shuffle(Steps).OrderBy(step => step.Kind == StepKind.Message))
                   .Where(step => accident.Steps.HasFlag(step.Kind)).ToList()
               where steps.Count > 0
               select new AccidentTally(accident, steps, step => earlier.Contains($"{new Episode(activity, [new(accident, step)])}"))
               {
                   // The starting states of one activity share most of their steps, but number their messages differently.
                   SignOf = step => $"{activity.Name} {accident} {(step.Kind == StepKind.Message ? $"{bytes[step] / 8} bytes" : step)}",
               },
        ];
    }
}

/// <summary>The steps of one activity at which one accident is to be tried.</summary>
/// <param name="isDone">Whether an earlier search has tried a step.</param>
internal sealed class AccidentTally(Accident accident, List<StepId> steps, Predicate<StepId> isDone)
{
    private readonly List<StepId> _open = steps.FindAll(step => !isDone(step));
    private readonly HashSet<StepId> _missed = [];
    private int _taken = steps.FindAll(isDone).Count;

    public Accident Accident => accident;

    public int Pairs => steps.Count;

    /// <summary>How many of them earlier searches have tried.</summary>
    public int Earlier { get; } = steps.FindAll(isDone).Count;

    /// <summary>Equal for pairs in which the same probably happens.</summary>
    public Func<StepId, string> SignOf { get; init; } = step => $"{step}";

    /// <summary>Where it was seen to hit.</summary>
    public HashSet<StepId> Tried { get; } = [];

    public int Failures { get; set; }

    public bool HasOpenSteps => _open.Count > 0;

    /// <summary>The share of its steps that were given to trials.</summary>
    public double Progress => (double)_taken / steps.Count;

    /// <summary>After the first step, those come first that are like none which was taken before, in any activity.</summary>
    /// <param name="signs">Of the pairs that were taken. It adds this one's.</param>
    public AccidentAt Take(HashSet<string> signs)
    {
        var index = _taken == 0 ? 0 : Math.Max(0, _open.FindIndex(step => !signs.Contains(SignOf(step))));
        var step = _open[index];
        _open.RemoveAt(index);
        signs.Add(SignOf(step));
        _taken++;
        return new(accident, step);
    }

    public void Return(StepId step)
    {
        _open.Insert(0, step);
        _taken--;
    }

    /// <summary>The steps of an activity vary a little, so a pair that has missed gets a second attempt.</summary>
    public void Miss(StepId step)
    {
        if (_missed.Add(step))
            _open.Add(step);
    }
}
