using System.Collections.Immutable;
using RaftTorture.Scenarios;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Decides which episodes the next trial gets, and collects what the trials show.</summary>
/// <remarks>
/// Each activity first runs undisturbed, to count its steps; a job with nothing to count gets accidents. Activities and accidents
/// then take turns by their weights, and an activity that is slower than most gets fewer. Some episodes are drawn: walks, and those with
/// several accidents. The episodes of one trial need the same number of nodes.
/// </remarks>
internal sealed class EpisodeSearch
{
    /// <summary>A new cluster costs as much as a few episodes. A longer trial would follow the findings of the others too late.</summary>
    private const int EpisodesOfTrial = 30;

    /// <summary>
    /// While an activity waits to be counted or for its first accident, which may need a new cluster; and on more nodes than most episodes
    /// need. A long trial would get ahead of all others.
    /// </summary>
    private const int EpisodesOfShortTrial = 10;

    /// <summary>The share of the time for shrinking findings, and also that for meeting them again.</summary>
    private const double MaxShareOfKnown = 0.2;

    private const int DrawnOneIn = 5;

    /// <summary>While pairs are left, so many episodes come for each walk.</summary>
    private const int EpisodesOfWalk = 15;

    /// <summary>So many trials on more than three nodes may end before their first episode, while none has got that far.</summary>
    private const int MaxFailedLargeTrials = 2;

    /// <summary>An episode near a failure probably fails too, which costs a cluster. Each failure adds this to its rank.</summary>
    private const double FailurePenalty = 0.1;

    private readonly List<Finding> _findings = [];

    /// <summary>The activity of each walk that was drawn.</summary>
    private readonly List<ActivityTally> _walked = [];

    private SeededRandom _random;
    private int _chosen, _given;

    /// <summary>Null once an episode on more than three nodes has ended.</summary>
    private int? _failedLargeTrials = 0;

    private double _seconds, _shrinkingSeconds, _meetingSeconds;

    /// <param name="tried">The episodes that earlier searches have tried.</param>
    public EpisodeSearch(IEnumerable<Activity> activities, long seed, IEnumerable<string>? tried = null)
    {
        var earlier = (tried ?? []).ToHashSet();
        _random = new SeededRandom(seed).Fork("episodes");
        Tallies = [.. activities.Select(activity => new ActivityTally(activity, _random.Fork(activity.Id), earlier))];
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

    /// <summary>The first trial that changes members replaces one twice, which is slow. The others wait for what it learns.</summary>
    private bool IsLearningMembers => !HasCountedMembers && Tallies.Any(tally => ChangesMembers(tally) && tally.IsCounting);

    private bool HasCountedMembers => Tallies.Any(tally => ChangesMembers(tally) && (!tally.Steps.IsEmpty || tally.IsUntestable));

    private int MaxNodes => WhyNoBystander is null ? int.MaxValue : Episode.NodeCount;

    /// <param name="isEnding">Whether the search is over, so that all findings are shrunk at once, and not one beside it.</param>
    /// <returns>Null if nothing can be tested.</returns>
    public EpisodeBatch? Next(bool isEnding)
    {
        var waiting = _findings.Where(finding => finding is { IsDone: false, IsRunning: false }).MinBy(finding => finding.Attempts);
        var mayShrink = _shrinkingSeconds <= MaxShareOfKnown * _seconds && !_findings.Exists(finding => finding.IsRunning);
        if (waiting is not null && (isEnding || waiting.Attempts == 0 || mayShrink))
            return new(waiting.BeginAttempt(), waiting);
        if (BeginCountings() is [_, ..] countings)
            return new(countings, Shrinks: null);

        var (episodes, nodes) = (new List<Episode>(), (int?)null);
        while (episodes.Count < MaxEpisodes(nodes) && Choose(nodes, isFirst: episodes is []) is { } episode)
        {
            episodes.Add(episode);
            nodes = HasFixedSize ? null : episodes[0].MinNodes;
        }

        // It comes last if it can, because a starting state that is not built may spoil the cluster.
        if (Tallies.FirstOrDefault(each => each.WantsFurtherCounting && each.Activity.MinNodes == (nodes ?? each.Activity.MinNodes))
            is { } uncounted)
            episodes.Insert(uncounted.Activity.IsFirstStart ? 0 : episodes.Count, uncounted.BeginCounting());

        // A job without work would end for good, although steps are still being counted.
        if (episodes.Count == 0)
            episodes.AddRange(Tallies.Where(tally => tally.MayBeCounted).TakeLast(1).Select(tally => new Episode(tally.Activity, [])));
        return episodes.Count == 0 ? null : new([.. episodes], Shrinks: null);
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
        else if (_findings.Exists(known => known.Failure.Cause == failure?.Cause))
            _meetingSeconds += seconds / failure!.Episodes.Length;
        Episodes += failure?.Episodes.Length ?? outcomes.Count;
        if (batch.Shrinks is not { } finding)
        {
            NoteSize(batch, outcomes, isCutShort || failure is not null);
            var passed = failure?.Episodes.Length - 1 ?? outcomes.Count;
            foreach (var outcome in outcomes.Take(passed))
                TallyOf(outcome.Episode).Add(outcome);
            foreach (var episode in batch.Episodes.Skip(failure?.Episodes.Length ?? passed).Reverse())
                TallyOf(episode).Return(episode);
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

    private static bool ChangesMembers(ActivityTally tally) => tally.Activity.Command == Commands.Remove;

    private static long MedianCostNs(List<ActivityTally> tallies) =>
        tallies.Select(tally => tally.CostNs).Order().ElementAtOrDefault((tallies.Count - 1) / 2);

    private int MaxEpisodes(int? nodes) => nodes > Episode.NodeCount || Tallies.Any(IsWaiting) ? EpisodesOfShortTrial : EpisodesOfTrial;

    private bool IsWaiting(ActivityTally tally) =>
        tally.MayBeCounted || (tally is { LacksPair: true, Accidents: [_, ..] } && tally.Activity.MinNodes <= MaxNodes);

    /// <summary>
    /// One trial counts the starting states of an activity, because they need the same measurements. Changes of members are slow, and their
    /// steps are known only when the trial ends: so one of them comes alone, and then a few at a time.
    /// </summary>
    private ImmutableArray<Episode> BeginCountings()
    {
        var wanted = Tallies.Where(tally => tally.WantsCounting && !(ChangesMembers(tally) && IsLearningMembers)).ToList();
        if (wanted.MinBy(tally => (tally.Activity.MinNodes, -tally.Activity.Weight)) is not { } first)
            return [];
        var count = !ChangesMembers(first) ? wanted.Count : HasCountedMembers ? 3 : 1;
        return [.. wanted.Where(tally => first.Activity.Siblings.Contains(tally.Activity)).Take(count).Select(e => e.BeginCounting())];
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
            tally.Add(new EpisodeOutcome(new(tally.Activity, []), $"needs 4 nodes, but {WhyNoBystander}") { IsNeed = true });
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

    /// <param name="nodes">How many it must need; null for any number.</param>
    /// <param name="isFirst">Whether it is the first of its trial.</param>
    private Episode? Choose(int? nodes, bool isFirst)
    {
        var maxNodes = Math.Min(nodes ?? MaxNodes, MaxNodes);
        var counted = Tallies.Where(tally => !tally.Steps.IsEmpty && tally.Activity.MinNodes <= maxNodes).ToList();
        counted.RemoveAll(tally => tally.Activity.IsFirstStart && !isFirst);
        var avoidsFailures = _meetingSeconds > MaxShareOfKnown * _seconds;
        var isLearning = IsLearningMembers;
        var byAccident = counted.SelectMany(each => each.Accidents).Where(each => each.Failures > 0).ToLookup(each => each.Accident);
        var (usualNs, membersNs) = (Math.Max(1, MedianCostNs(counted)), MedianCostNs(counted.FindAll(ChangesMembers)));
        var open =
            from tally in counted
            let lacksPair = tally.LacksPair
            from single in tally.Accidents.Index()
            let needed = Math.Max(tally.Activity.MinNodes, single.Item.Accident.MinNodes)
            where single.Item.HasOpenSteps && needed == (nodes ?? needed) && needed <= MaxNodes
                && !(single.Item.Accident.Command == Commands.Remove && isLearning)
            let failures = (4 * single.Item.Failures) + tally.Failures + byAccident[single.Item.Accident].Sum(each => each.Failures)
            let costNs = Math.Max(tally.CostNs, single.Item.Accident.Command == Commands.Remove ? membersNs : 0)
            let cost = Math.Max(1, (double)costNs / usualNs)
            let isUrgent = lacksPair && needed == tally.Activity.MinNodes
            orderby !isUrgent, !(isUrgent && tally.Activity.IsFirstStart), avoidsFailures ? failures : 0,
                (cost * single.Item.Rank) + (FailurePenalty * failures), single.Index
            select (Tally: tally, Single: single.Item);
        var (next, walks) = (open.FirstOrDefault(), counted.FindAll(tally => tally.Activity.IsWalk && Fits(tally) && !isLearning));

        // An accident completes a start, which leaves no step for a second one.
        var others = counted.FindAll(tally => tally.Activity is { IsWalk: false, IsRecovery: false } && Fits(tally));
        var unwalked = walks.Find(tally => !_walked.Contains(tally));
        var hasPairsLeft = Tallies.Any(tally => tally.Accidents.Any(each => each.HasOpenSteps && each.Accident.MinNodes <= MaxNodes));
        var isWalkDue = hasPairsLeft ? _given >= EpisodesOfWalk * (_walked.Count + 1) && !avoidsFailures : _random.Below(2) == 0;
        _given++;
        if (walks.Count > 0 && (unwalked is not null || isWalkDue || (others.Count == 0 && !hasPairsLeft)))
        {
            _walked.Add(unwalked ?? _random.Pick(walks));
            return _walked[^1].DrawCombination(MaxNodes);
        }

        var mayDraw = others.Count > 0 && !isLearning;
        if (next.Single is not null && (next.Single.Taken is [] || avoidsFailures || !mayDraw || ++_chosen % DrawnOneIn != 0))
            return next.Tally.Take(next.Single, Tallies);
        if (!mayDraw || (next.Single is null && hasPairsLeft))
            return null;
        var drawn = new[] { _random.Pick(others), _random.Pick(others) }.MinBy(each => each.Failures)!;
        return drawn.DrawCombination(HasFixedSize ? MaxNodes : drawn.Activity.MinNodes);

        bool Fits(ActivityTally tally) => tally.Activity.MinNodes == (nodes ?? tally.Activity.MinNodes);
    }
}

/// <summary>The episodes of one trial.</summary>
/// <param name="Shrinks">Null for a trial of the search.</param>
internal sealed record EpisodeBatch(ImmutableArray<Episode> Episodes, Finding? Shrinks);
