using RaftTorture.Scenarios;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Collects what the trials of a search show about each activity. <see cref="EpisodeOrder"/> chooses the episodes.</summary>
/// <remarks>A trial asks for one episode at a time, so that each choice uses what all trials have learned so far.</remarks>
internal sealed class EpisodeSearch
{
    /// <summary>
    /// The most episodes on one cluster. A new cluster costs a few episodes, but a longer trial would take too long to shrink.
    /// </summary>
    private const int EpisodesOfTrial = 3 * EpisodeTrial.EpisodesOfRound;

    /// <summary>One trial in this many has four or five nodes. It has only one round, because few faults need them.</summary>
    private const int LargeOneIn = 5;

    /// <summary>Clusters of more than three nodes are given up after this many failed setups without a success.</summary>
    private const int MaxFailedLargeTrials = 2;

    /// <summary>The trials whose last episode has not ended.</summary>
    private readonly List<EpisodeBatch> _running = [];

    private readonly EpisodeOrder _order;
    private SystemProfile _profile = new();
    private int _trials;

    /// <summary>Null once an episode on more than three nodes has ended.</summary>
    private int? _failedLargeTrials = 0;

    /// <param name="tried">The episodes that earlier searches have tried.</param>
    /// <param name="memory">What is known about each activity, by its id; null for nothing.</param>
    /// <param name="knownBugs">The tests to run first; null for none.</param>
    /// <param name="optional">The activities of which the verdict needs no test, the most promising first; null for none.</param>
    public EpisodeSearch(
        IEnumerable<Activity> activities, long seed, IEnumerable<string>? tried = null,
        IReadOnlyDictionary<string, ActivityMemory>? memory = null, IEnumerable<KnownBugTest>? knownBugs = null,
        IEnumerable<Activity>? optional = null)
    {
        var (earlier, known) = ((tried ?? []).ToHashSet(), (knownBugs ?? []).ToLookup(test => test.Activity));
        Tallies =
        [
            .. from activity in activities.Union(optional ?? [])
               select new ActivityTally(activity, earlier)
               {
                   IsOptional = !activities.Contains(activity),
                   KnownBugs = [.. known[activity].Select(test => new KnownBugTally(test))],
                   Memory = memory?.GetValueOrDefault(activity.Id) ?? ActivityMemory.None,
               },
        ];

        // A resumed search has the seed that it had before, but must not repeat its random sequences.
        var random = new SeededRandom(seed).Fork("episodes");
        var isResumed = memory?.Values.Any(each => each.Classes.Count > 0) is true;
        _order = new EpisodeOrder(Tallies, isResumed ? random.Fork($"after {earlier.Count} faults") : random);
    }

    public ImmutableArray<ActivityTally> Tallies { get; }

    /// <summary>The number of finished episodes, including shrinking attempts and those that were not triggered.</summary>
    public int Episodes { get; private set; }

    /// <summary>Whether the cluster has all nodes from the start, so that any episodes can share a trial.</summary>
    public bool HasFixedSize { get; init; }

    /// <summary>Why nothing that needs more than three nodes is tried; null if such episodes are tried.</summary>
    public string? WhyNoBystander { get; set; }

    /// <summary>Returns whether the search has time for another episode. The suite runs to its end anyway.</summary>
    public Func<bool> HasTime { get; init; } = () => true;

    /// <summary>Null until a trial has had a cluster.</summary>
    public LockstepAbilities? Abilities { get; private set; }

    /// <summary>Begins a trial.</summary>
    /// <returns>Null if nothing is left to test, or can be.</returns>
    public EpisodeBatch? Next(bool hasCostlyStarts = false)
    {
        var isLargeWaiting = Tallies.Any(tally => tally is { IsWaiting: true, Activity.MinNodes: > Episode.NodeCount });
        var isLarge = ++_trials % LargeOneIn == 0 || (_trials > LargeOneIn && _trials % 2 == 1 && isLargeWaiting);
        int?[] large = _trials / LargeOneIn % 2 == 0 ? [5, 4] : [4, 5];
        int?[] sizes = WhyNoBystander is not null ? [3]
            : HasFixedSize ? [null]
            : isLarge ? [.. large, 3] : [3, .. large];

        var slots = sizes.Select(nodes => SlotFor(nodes) with { HasCostlyStarts = hasCostlyStarts });
        var first = _order.ChooseKnownBugTest(NewSlot with { HasCostlyStarts = hasCostlyStarts })
            ?? slots.Select(_order.ChooseOfSuite).FirstOrDefault(episode => episode is not null)
            ?? slots.Select(Search).FirstOrDefault(episode => episode is not null)
            ?? CountAgain();
        return first is null ? null : Give(new([]) { IsOpen = true, Planned = first }, first);
    }

    /// <summary>Begins a trial of only this episode.</summary>
    public EpisodeBatch Repeat(Episode episode) => Give(new([]) { Planned = episode }, episode);

    /// <summary>Ends the last episode of an open trial, and gives it another.</summary>
    /// <returns>Null if the trial is to end.</returns>
    public Episode? Continue(EpisodeBatch batch, EpisodeOutcome last, Conductor c, bool mayGoOn = true)
    {
        c.Profiler.Adopt(Learn(c));
        End(batch, last, last.ElapsedNs);
        var nodes = HasFixedSize && WhyNoBystander is null ? (int?)null : batch.Episodes[0].MinNodes;
        var mayRemove = !c.All.Any(node => node.WasOnlyVoter);
        var slot = SlotFor(nodes) with { IsFirst = false, IsFresh = !c.WasDisturbed, MayRemove = mayRemove };
        var count = batch.Episodes.Length;
        var mayEndEarly = !_profile.Cost.HasCostlyStarts || count > EpisodeTrial.EpisodesOfRound;
        var isRoundOver = count % EpisodeTrial.EpisodesOfRound == 0;
        var isLastRound = count == EpisodesOfTrial || nodes > Episode.NodeCount;

        // These activities end with all the checks of a round, so their cluster can make room for a test of a known bug at once.
        var isChecked = isRoundOver || last.Episode.Activity is { IsFirstStart: true } or { Command: Commands.Remove };
        var makesRoom = mayEndEarly && isChecked && _order.PrefersNewCluster(slot, NewSlot);
        if (!mayGoOn || last.Episode.Activity.TestsScale || (isRoundOver && isLastRound) || makesRoom)
            return null;
        var next = _order.ChooseOfSuite(slot);
        if (next is null && _order.ChooseOfSuite(NewSlot) is null)
            next = Search(slot);
        return next is null ? null : Give(batch, next).Episodes[^1];
    }

    /// <summary>Merges a trial's profile into that of the search, and excludes the activities that lack a prerequisite.</summary>
    /// <returns>The merged profile.</returns>
    public SystemProfile Learn(Conductor c)
    {
        (Abilities, _profile) = (c.Abilities, c.Profile.Merge(_profile, _profile) with { FailsAfterPowerCut = false });
        if (Abilities.Voters <= Episode.NodeCount)
            WhyNoBystander ??= $"'voters' is {Abilities.Voters}";
        foreach (var tally in Tallies)
        {
            if (tally.Activity.WhyUntestable(Abilities, _profile) is { } prerequisite)
                tally.Exclude(prerequisite);
            else if (tally.Activity.MinNodes > Episode.NodeCount && WhyNoBystander is not null)
                tally.Exclude($"needs {tally.Activity.MinNodes} voters, but {WhyNoBystander}");
        }

        return _profile;
    }

    /// <param name="outcomes">The outcomes of the batch's first episodes.</param>
    /// <param name="failed">The episodes that the trial had begun if it has failed; otherwise null.</param>
    /// <param name="isCutShort">Whether the sweep has stopped the trial.</param>
    /// <param name="seconds">How long the trial took.</param>
    public void Add(
        EpisodeBatch batch, IReadOnlyList<EpisodeOutcome> outcomes, ImmutableArray<Episode>? failed, bool isCutShort, double seconds = 0)
    {
        CountEpisodes(failed?.Length ?? outcomes.Count);
        NoteSize(batch, outcomes, isCutShort || failed is not null);
        var passed = failed?.Length - 1 ?? outcomes.Count;

        // The last episode ended the cluster, so it is charged with all the time that the other episodes did not use.
        var restNs = (long)(seconds * 1e9) - outcomes.Take(batch.Episodes.Length - 1).Sum(outcome => outcome.ElapsedNs);
        if (_running.Contains(batch))
            End(batch, passed == batch.Episodes.Length ? outcomes[^1] : null, Math.Max(1, restNs));
        foreach (var tally in batch.Unchecked)
            tally.UncheckedPasses--;
        foreach (var outcome in outcomes.Take(passed))
            TallyOf(outcome.Episode).Add(outcome);
        if (failed is [.., var last])
            TallyOf(last).AddFailure(last, batch.LastHadFault);
    }

    public void CountEpisodes(int count) => Episodes += count;

    /// <summary>The first position in a new trial of any possible size.</summary>
    private EpisodeSlot NewSlot => SlotFor(WhyNoBystander is null ? null : Episode.NodeCount);

    private EpisodeSlot SlotFor(int? nodes) => new(nodes, _profile, Abilities, _running.ConvertAll(batch => batch.Episodes[^1]));

    private Episode? Search(EpisodeSlot slot) => HasTime() ? _order.Search(slot) : null;

    /// <summary>Counts steps that another trial is counting too, because a job without work waits until a trial ends.</summary>
    private Episode? CountAgain() =>
        Tallies.FirstOrDefault(each => each is { IsOwed: true, Steps.IsEmpty: true, Activity.TestsScale: false } && HasTime()) is { } tally
            ? tally.WithRoles(tally.CreateCounting())
            : null;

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
        TallyOf(episode).End(episode, outcome, elapsedNs, _profile);
        if (outcome is { WhyNot: null } && episode.IsTest)
        {
            batch.Unchecked.Add(TallyOf(episode));
            TallyOf(episode).UncheckedPasses++;
        }

        _order.Note(outcome?.Episode ?? episode, hasFailed: outcome is null, elapsedNs);
    }

    /// <summary>Gives up clusters of four nodes if they keep failing to start, because each attempt costs a cluster.</summary>
    private void NoteSize(EpisodeBatch batch, IReadOnlyList<EpisodeOutcome> outcomes, bool isExcused)
    {
        if (HasFixedSize || batch.Episodes[0] is { MinNodes: Episode.NodeCount } or { Activity.Rule: not null } || isExcused)
            return;
        _failedLargeTrials = outcomes.Any(outcome => !outcome.Steps.IsEmpty || outcome.LacksPrerequisite) ? null : _failedLargeTrials + 1;
        if (_failedLargeTrials < MaxFailedLargeTrials || _failedLargeTrials is null)
            return;
        var reason = outcomes is [var first, ..] ? $": {first.WhyNot}" : "";
        WhyNoBystander ??= $"it does not work on {batch.Episodes[0].MinNodes} nodes{reason}";
        foreach (var tally in Tallies.Where(tally => tally.Activity.MinNodes > Episode.NodeCount))
            tally.Exclude($"needs 4 nodes, but {WhyNoBystander}");
    }

    private ActivityTally TallyOf(Episode episode) => Tallies.First(tally => tally.Activity == episode.Activity);
}

/// <summary>The episodes of one trial.</summary>
internal sealed class EpisodeBatch(ImmutableArray<Episode> episodes)
{
    public ImmutableArray<Episode> Episodes { get; set; } = episodes;

    /// <summary>The first episode if the search has planned it; null if the episodes are run from their text.</summary>
    public Episode? Planned { get; init; }

    /// <summary>Whether the last episode got as far as injecting a fault. It is set when the cluster has stopped.</summary>
    public bool LastHadFault { get; set; }

    /// <summary>Whether the trial asks the search for further episodes.</summary>
    public bool IsOpen { get; init; }

    /// <summary>The activity of each test that has passed so far. The checks at the end of the trial can still overrule that.</summary>
    public List<ActivityTally> Unchecked { get; } = [];
}
