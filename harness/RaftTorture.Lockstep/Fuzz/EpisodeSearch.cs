using System.Collections.Immutable;
using RaftTorture.Scenarios;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Keeps what the trials of a search show, and decides what each is for. <see cref="EpisodeOrder"/> chooses episodes.</summary>
/// <remarks>A trial asks for each episode when the last has ended, so that it goes on from all that any trial has learned.</remarks>
internal sealed class EpisodeSearch
{
    /// <summary>A new cluster costs as much as a few episodes. A failure of a longer trial would take too long to shrink.</summary>
    private const int EpisodesOfTrial = 3 * EpisodeTrial.EpisodesOfRound;

    /// <summary>One trial in so many has four nodes. It has only one round, because few accidents need them.</summary>
    private const int LargeOneIn = 5;

    /// <summary>The share of the time for shrinking findings.</summary>
    private const double MaxShareOfShrinking = 0.2;

    /// <summary>So many trials on more than three nodes may end before their first episode, while none has got that far.</summary>
    private const int MaxFailedLargeTrials = 2;

    private readonly List<Finding> _findings = [];

    /// <summary>The trials whose last episode has not ended.</summary>
    private readonly List<EpisodeBatch> _running = [];

    private readonly EpisodeOrder _order;
    private Habits _habits = new();
    private int _trials;

    /// <summary>Null once an episode on more than three nodes has ended.</summary>
    private int? _failedLargeTrials = 0;

    private double _seconds, _shrinkingSeconds;

    /// <param name="tried">The episodes that earlier searches have tried.</param>
    public EpisodeSearch(IEnumerable<Activity> activities, long seed, IEnumerable<string>? tried = null)
    {
        var earlier = (tried ?? []).ToHashSet();
        Tallies = [.. activities.Select(activity => new ActivityTally(activity, earlier))];
        _order = new EpisodeOrder(Tallies, new SeededRandom(seed).Fork("episodes"));
    }

    public ImmutableArray<ActivityTally> Tallies { get; }

    /// <summary>One for each cause.</summary>
    public IReadOnlyList<Finding> Findings => _findings;

    /// <summary>All that have ended, also those of shrinking and those that missed.</summary>
    public int Episodes { get; private set; }

    /// <summary>Whether an earlier search has explained a failure already, so that it is not shrunk again.</summary>
    public Predicate<EpisodeFailure> IsKnown { get; init; } = _ => false;

    /// <summary>Whether the cluster has all nodes from the start, so that any episodes can share a trial.</summary>
    public bool HasFixedSize { get; init; }

    /// <summary>Why nothing is tried that needs more than three nodes; null if it is.</summary>
    public string? WhyNoBystander { get; set; }

    /// <summary>Null until a trial has had a cluster.</summary>
    public LockstepAbilities? Abilities { get; private set; }

    /// <summary>Begins a trial.</summary>
    /// <param name="isEnding">Whether the search is over, so that all findings are shrunk at once, and not one beside it.</param>
    /// <param name="elapsedShare">The share of the time limit that has passed.</param>
    /// <returns>Null if nothing can be tested.</returns>
    public EpisodeBatch? Next(bool isEnding, double elapsedShare = 0)
    {
        var waiting = _findings.Where(finding => finding is { IsDone: false, IsRunning: false }).MinBy(finding => finding.Attempts);
        var mayShrink = _shrinkingSeconds <= MaxShareOfShrinking * _seconds && !_findings.Exists(finding => finding.IsRunning);
        if (waiting is not null && (isEnding || waiting.Attempts == 0 || mayShrink))
            return new(waiting.BeginAttempt()) { Shrinks = waiting };

        var isLargeWaiting = Tallies.Any(tally => tally is { IsWaiting: true, Activity.MinNodes: > Episode.NodeCount });
        var isLarge = ++_trials % LargeOneIn == 0 || (_trials > LargeOneIn && _trials % 2 == 1 && isLargeWaiting);
        int?[] sizes = WhyNoBystander is not null ? [3] : HasFixedSize ? [null] : isLarge ? [4, 3] : [3, 4];

        // A job without work would end for good, although steps are still being counted.
        var first = sizes.Select(nodes => _order.Choose(SlotFor(nodes, elapsedShare))).FirstOrDefault(episode => episode is not null)
            ?? Tallies.Where(tally => tally.MayBeCounted).Select(tally => new Episode(tally.Activity, [])).FirstOrDefault();
        return first is not null ? Give(new([]) { IsOpen = true }, first)
            : waiting is null ? null
            : new(waiting.BeginAttempt()) { Shrinks = waiting };
    }

    /// <summary>Begins a trial of only this episode.</summary>
    public EpisodeBatch Repeat(Episode episode) => Give(new([]), episode);

    /// <summary>Ends the last episode of an open trial, and gives it another.</summary>
    /// <returns>Null if the trial is to end.</returns>
    public Episode? Continue(EpisodeBatch batch, EpisodeOutcome last, Conductor c, double elapsedShare)
    {
        End(batch, last, last.ElapsedNs);
        c.Habits = Learn(c);
        var nodes = HasFixedSize && WhyNoBystander is null ? (int?)null : batch.Episodes[0].MinNodes;
        var mayRemove = !c.All.Any(node => node.WasOnlyVoter);
        var slot = SlotFor(nodes, elapsedShare) with { IsFirst = false, IsFresh = !c.WasDisturbed, MayRemove = mayRemove };
        var count = batch.Episodes.Length;
        var mustEnd = count % EpisodeTrial.EpisodesOfRound == 0
            && (count == EpisodesOfTrial || nodes > Episode.NodeCount || Tallies.Any(WaitsForCluster));
        return !mustEnd && _order.Choose(slot) is { } next ? Give(batch, next).Episodes[^1] : null;

        bool WaitsForCluster(ActivityTally tally) => tally is { IsWaiting: true, Activity: var activity }
            && (activity.IsFirstStart || !slot.HasSize(activity.MinNodes) || !slot.CanUse(activity.Command));
    }

    /// <summary>Takes what a trial knows of the system. An activity that needs something that is missing gets no episode.</summary>
    /// <returns>What all trials know.</returns>
    public Habits Learn(Conductor c)
    {
        (Abilities, _habits) = (c.Abilities, c.Habits.Merge(_habits, _habits) with { FailsAfterPowerCut = false });
        if (Abilities.Voters <= Episode.NodeCount)
            WhyNoBystander ??= $"'voters' is {Abilities.Voters}";
        foreach (var tally in Tallies)
        {
            if (tally.Activity.WhyUntestable(Abilities, _habits) is { } need)
                tally.Exclude(need);
            else if (tally.Activity.MinNodes > Episode.NodeCount && WhyNoBystander is not null)
                tally.Exclude($"needs {tally.Activity.MinNodes} voters, but {WhyNoBystander}");
        }

        return _habits;
    }

    /// <param name="outcomes">Of the first episodes of the batch.</param>
    /// <param name="failure">Null if the trial has no finding.</param>
    /// <param name="isCutShort">Whether the sweep has stopped the trial.</param>
    /// <param name="seconds">How long the trial took.</param>
    /// <returns>The finding that this trial now explains best; null if there is none.</returns>
    public Finding? Add(
        EpisodeBatch batch, IReadOnlyList<EpisodeOutcome> outcomes, EpisodeFailure? failure, bool isCutShort, double seconds = 0)
    {
        _seconds += seconds;
        if (batch.Shrinks is not null)
            _shrinkingSeconds += seconds;
        Episodes += failure?.Episodes.Length ?? outcomes.Count;
        if (batch.Shrinks is not { } finding)
        {
            NoteSize(batch, outcomes, isCutShort || failure is not null);
            var passed = failure?.Episodes.Length - 1 ?? outcomes.Count;

            // The last episode has cost the cluster, so it is charged with all the time that the others have not taken.
            var restNs = (long)(seconds * 1e9) - outcomes.Take(batch.Episodes.Length - 1).Sum(outcome => outcome.ElapsedNs);
            if (_running.Contains(batch))
                End(batch, passed == batch.Episodes.Length ? outcomes[^1] : null, Math.Max(1, restNs));
            foreach (var outcome in outcomes.Take(passed))
                TallyOf(outcome.Episode).Add(outcome);
            if (failure is null)
                return null;
            TallyOf(failure.Episodes[^1]).AddFailure(failure.Episodes[^1]);
            return Note(failure);
        }

        if (isCutShort && failure is null)
            finding.Stop();
        else if (finding.EndAttempt(failure))
            return MergeOrKeep(finding);
        return failure is null ? null : Note(failure);
    }

    private EpisodeSlot SlotFor(int? nodes, double elapsedShare) =>
        new(nodes, _habits, Abilities, _running.ConvertAll(batch => batch.Episodes[^1]), elapsedShare);

    private EpisodeBatch Give(EpisodeBatch batch, Episode episode)
    {
        batch.Episodes = batch.Episodes.Add(episode);
        TallyOf(episode).Take(episode);
        _running.Add(batch);
        return batch;
    }

    /// <inheritdoc cref="ActivityTally.End"/>
    private void End(EpisodeBatch batch, EpisodeOutcome? outcome, long elapsedNs)
    {
        var episode = batch.Episodes[^1];
        _running.Remove(batch);
        TallyOf(episode).End(episode, outcome, elapsedNs);
        _order.Note(episode, hasFailed: outcome is null);
    }

    /// <summary>A system may not run on four nodes. Each further attempt would cost a cluster.</summary>
    private void NoteSize(EpisodeBatch batch, IReadOnlyList<EpisodeOutcome> outcomes, bool isExcused)
    {
        if (HasFixedSize || batch.Episodes[0].MinNodes == Episode.NodeCount || isExcused)
            return;
        _failedLargeTrials = outcomes.Any(outcome => !outcome.Steps.IsEmpty || outcome.IsNeed) ? null : _failedLargeTrials + 1;
        if (_failedLargeTrials < MaxFailedLargeTrials || _failedLargeTrials is null)
            return;
        var reason = outcomes is [var first, ..] ? $": {first.WhyNot}" : "";
        WhyNoBystander ??= $"it does not work on {batch.Episodes[0].MinNodes} nodes{reason}";
        foreach (var tally in Tallies.Where(tally => tally.Activity.MinNodes > Episode.NodeCount))
            tally.Exclude($"needs 4 nodes, but {WhyNoBystander}");
    }

    private ActivityTally TallyOf(Episode episode) => Tallies.First(tally => tally.Activity == episode.Activity);

    private Finding? Note(EpisodeFailure failure)
    {
        if (_findings.Find(finding => finding.Failure.Cause == failure.Cause) is { } known)
        {
            known.Sightings.Add(failure.Episodes[^1]);
            return null;
        }

        _findings.Add(new Finding(failure));
        if (IsKnown(failure))
            _findings[^1].Stop();
        return _findings[^1];
    }

    /// <summary>Shrinking can show that a finding has the cause of another one.</summary>
    private Finding? MergeOrKeep(Finding finding)
    {
        if (_findings.Find(other => other != finding && other.Failure.Cause == finding.Failure.Cause) is not { } same)
            return finding;
        same.Sightings.AddRange(finding.Sightings);
        _findings.Remove(finding);
        return null;
    }
}

/// <summary>The episodes of one trial.</summary>
internal sealed class EpisodeBatch(ImmutableArray<Episode> episodes)
{
    public ImmutableArray<Episode> Episodes { get; set; } = episodes;

    /// <summary>Whether the trial asks for further ones.</summary>
    public bool IsOpen { get; init; }

    /// <summary>Null for a trial of the search.</summary>
    public Finding? Shrinks { get; init; }
}
