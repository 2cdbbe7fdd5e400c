using System.Collections.Immutable;
using RaftTorture.Scenarios;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Chooses the next episode of a search.</summary>
/// <remarks>
/// The activity that has had the least time is next. Its first turn counts its steps. Then it gets single accidents, and later mostly
/// drawn episodes. No activity and no accident has a weight.
/// </remarks>
internal sealed class EpisodeOrder(ImmutableArray<ActivityTally> tallies, SeededRandom random)
{
    /// <summary>An activity gets only single accidents until it has had each of them, or this share of the time has passed.</summary>
    private const double SingleShare = 1.0 / 3;

    /// <summary>After that, one turn in so many goes to a single accident, so that all of them are tried in the end.</summary>
    private const int SingleOneIn = 4;

    /// <summary>How often an accident was given alone: in the activities of a name, and at a class of their steps.</summary>
    private readonly Dictionary<(Accident Accident, string Activity, string? StepClass), int> _turns = [];

    private readonly Dictionary<Accident, (int Episodes, int Failures)> _results = [];
    private SeededRandom _random = random;

    /// <returns>Null if no episode fits.</returns>
    public Episode? Choose(EpisodeSlot slot)
    {
        // Some things need a new cluster, and the verdict waits for one accident in each activity.
        var ranked =
            from tally in tallies
            where slot.Fits(tally.Activity)
            orderby tally is { IsWaiting: true, Activity.IsFirstStart: true } && slot.Habits.IsMeasured descending,
                tally.IsWaiting && slot.Learns(tally.Activity.Command) descending,
                tally.IsWaiting descending, tally.SpentNs, tally.Steps.IsEmpty
            select tally;
        return ranked.Select(tally => Choose(tally, slot)).FirstOrDefault(episode => episode is not null);
    }

    /// <summary>Notes how an episode has ended.</summary>
    public void Note(Episode episode, bool hasFailed)
    {
        foreach (var accident in episode.Accidents.Select(each => each.Accident).Distinct())
        {
            var (episodes, failures) = _results.GetValueOrDefault(accident);
            _results[accident] = (episodes + 1, failures + (hasFailed ? 1 : 0));
        }
    }

    private Episode? Choose(ActivityTally tally, EpisodeSlot slot)
    {
        var activity = tally.Activity;
        var hasSize = slot.HasSize(activity.MinNodes);
        if (tally.Steps.IsEmpty)
            return hasSize && tally.WantsCounting ? new(activity, []) : null;
        var possible = tally.Possible.Where(each => slot.Allows(each.Command) && !IsAvoided(each)).ToList();
        if (activity.IsWalk)
            return hasSize ? WithStart(activity, Walk.Draw(activity, possible, 6 + _random.Below(10), ref _random), slot) : null;

        var fitting = tally.Accidents.Where(each => possible.Contains(each.Accident))
            .Where(each => slot.HasSize(Math.Max(activity.MinNodes, each.Accident.MinNodes))).ToList();

        // An accident completes a start, which leaves no step for a second one.
        var wantsSingle = activity.IsRecovery || tally.IsWaiting || (tally.Turns + 1) % SingleOneIn == 0
            || (slot.ElapsedShare < SingleShare && fitting.Exists(each => each.HasOpenSteps && TurnsOf(each, activity) == 0));
        return wantsSingle && fitting.FindAll(each => each.HasOpenSteps) is [_, ..] open ? ChooseSingle(tally, open, slot)
            : fitting is [] || activity.IsRecovery ? null
            : WithStart(activity, DrawSeveral(tally, fitting, possible), slot);
    }

    /// <summary>A failure costs a cluster. So an accident is left out about as often as its episodes have failed.</summary>
    private bool IsAvoided(Accident accident) =>
        _results.TryGetValue(accident, out var seen) && seen.Failures > 0 && _random.Below(seen.Episodes + 1) < seen.Failures;

    /// <summary>The accident that the activity has had least from any start, at the class of steps that it has had least.</summary>
    private Episode ChooseSingle(ActivityTally tally, List<AccidentTally> open, EpisodeSlot slot)
    {
        var activity = tally.Activity;

        // The verdict waits for a first hit, and those that need large values or a removed node often miss.
        var single = _random.Shuffle(open).MinBy(each =>
            (tally.IsWaiting && each.Accident.Prepare is not null, !slot.Learns(each.Accident.Command), TurnsOf(each, activity)))!;

        // An activity does its work at its first disk call and in its largest burst. A recovery relies on its files only at its end.
        var step = TurnsOf(single, activity) == 0 && (single.Accident.NeedsBurst || single.Accident.Steps.HasFlag(StepKind.Disk))
            ? single.Open.MaxBy(each => (activity.IsRecovery && each.Step == StepId.End, each.Call is not null, each.Bytes))!
            : _random.Shuffle(single.Open).MinBy(each => TurnsOf(single, activity, each.Class))!;
        foreach (var stepClass in new[] { null, step.Class })
            _turns[(single.Accident, activity.Name, stepClass)] = TurnsOf(single, activity, stepClass) + 1;
        return new(activity, [new(single.Accident, step.Step)]);
    }

    private int TurnsOf(AccidentTally single, Activity activity, string? stepClass = null) =>
        _turns.GetValueOrDefault((single.Accident, activity.Name, stepClass));

    /// <summary>Draws an accident at a step. Moves follow it, or one time in four an accident at another step.</summary>
    private AccidentAt[] DrawSeveral(ActivityTally tally, List<AccidentTally> fitting, List<Accident> possible)
    {
        var first = DrawAtStep(fitting);
        return _random.Below(4) == 0 && DrawAtStep(fitting) is var second && second.Step != first.Step
            ? [.. new[] { first, second }.OrderBy(each => tally.Steps.IndexOf(each.Step))]
            : [first, .. Walk.Draw(tally.Activity, possible, 1 + _random.Below(4), ref _random)];
    }

    private AccidentAt DrawAtStep(List<AccidentTally> accidents)
    {
        var drawn = _random.Pick(accidents);
        return new(drawn.Accident, _random.Pick(drawn.Steps).Step);
    }

    private Episode WithStart(Activity activity, AccidentAt[] accidents, EpisodeSlot slot)
    {
        var pasts = Past.All.Where(past => past.IsPossible(slot.Abilities!) && slot.Allows(past.Command))
            .Where(past => !past.NeedsSnapshots || slot.Habits.SnapshotEntries > 0);
        return new(activity, [.. accidents]) { Start = StartingState.Draw(activity, slot.Habits.HasTerms, [.. pasts], ref _random) };
    }
}

/// <summary>The place in a trial for which an episode is chosen.</summary>
/// <param name="Nodes">How many the episode must need, so that it is repeated on as many; null for any number.</param>
/// <param name="Abilities">Null until a trial has had a cluster.</param>
/// <param name="Running">The episodes of the other trials.</param>
/// <param name="ElapsedShare">The share of the time limit that has passed.</param>
internal sealed record EpisodeSlot(
    int? Nodes, Habits Habits, LockstepAbilities? Abilities, IReadOnlyList<Episode> Running, double ElapsedShare)
{
    public bool IsFirst { get; init; } = true;

    /// <summary>Whether no accident has happened to the cluster.</summary>
    public bool IsFresh { get; init; } = true;

    /// <summary>False once a node <see cref="Member.WasOnlyVoter"/>.</summary>
    public bool MayRemove { get; init; } = true;

    public bool HasSize(int needed) => needed == (Nodes ?? needed);

    /// <summary>Whether an activity can run here now. What one trial is learning, the others wait for.</summary>
    public bool Fits(Activity activity) => (IsFirst || !activity.IsFirstStart)
        && (Abilities is null || activity.WhyUntestable(Abilities, Habits) is null)
        && (CanUse(activity.Command) || MayLearn(activity.Command!))
        && !(IsUnknown(activity) && Running.Any(other => other.Activity.Name == activity.Name && IsUnknown(other.Activity)));

    /// <summary>Whether an accident or a past may use a command.</summary>
    public bool Allows(string? command) => CanUse(command) || Learns(command);

    /// <summary>Whether an episode with this command would be the first to try it. That needs a cluster that has had no accident.</summary>
    public bool Learns(string? command) => command is not null && !Habits.CommandNs.ContainsKey(command) && MayLearn(command);

    /// <summary>Whether a command was tried before. A change of members must also have worked, or it would spoil the cluster.</summary>
    public bool CanUse(string? command) => command is null
        || (Habits.CommandNs.TryGetValue(command, out var ns) && (command != Commands.Remove || (ns is not null && MayRemove)));

    private bool MayLearn(string command) => IsFresh && MayRemove && !Running.Any(other => other.UsedCommands.Contains(command));

    private bool IsUnknown(Activity activity) =>
        activity.HasOneVoter ? Habits.ShrinksToOne is null : activity.Name == "install-snapshot" && Habits.SnapshotEntries is null;
}
