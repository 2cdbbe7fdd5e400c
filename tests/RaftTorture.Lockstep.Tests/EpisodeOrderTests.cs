using System.Text.Json;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;
using RaftTorture.TestKit;
using static RaftTorture.Lockstep.Tests.EpisodeTableTests;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Which episodes a search gives out, and what it spares itself.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class EpisodeOrderTests
{
    private static readonly Plan Three = new() { Seed = 1, LivenessSeconds = 1, Nodes = ["n1", "n2", "n3"] };

    [Test]
    public void An_activity_has_its_first_accident_before_the_next_is_counted()
    {
        var given = Give("catch-up", episodes: 6).Take(6).ToList();

        Assert.That(given.Select(episode => episode.Accidents.Length), Is.EqualTo([0, 1, 0, 1, 0, 1]));
        Assert.That(given.CountBy(episode => episode.Activity).Select(each => each.Value), Is.EqualTo([2, 2, 2]));
    }

    [Test]
    public void Different_single_accidents_come_first_and_then_most_episodes_have_several()
    {
        var given = Give("catch-up", episodes: 300).Where(episode => !episode.Accidents.IsEmpty).ToList();

        Assert.That(given.Take(25).Select(episode => episode.Accidents.Single().Accident), Is.Unique);
        Assert.That(given.Count(episode => episode.Accidents.Length > 1), Is.InRange(given.Count / 2, given.Count * 3 / 4));
        Assert.That(given.Select(episode => episode.Start.Tail).Distinct().Count(), Is.GreaterThan(10));
    }

    [Test, Slow]
    public void Every_drawn_episode_is_read_from_its_text()
    {
        var texts = Give(Activity.Any, episodes: 3000).ConvertAll(episode => $"{episode}");

        Assert.That(texts.Select(text => $"{Episode.Parse(text)}"), Is.EqualTo(texts));
    }

    [Test]
    public void A_slow_activity_gets_fewer_episodes()
    {
        var given = Give("catch-up", episodes: 90, slow: "catch-up/deposed");

        Assert.That(given.Count(episode => episode.Activity.Id == "catch-up/deposed"), Is.EqualTo(2));
    }

    [Test]
    public void A_search_skips_the_pairs_that_an_earlier_one_has_tried()
    {
        var first = Pairs(tried: []);

        Assert.That(Pairs(tried: []), Is.Not.Empty.And.EqualTo(first));
        Assert.That(Pairs(tried: first), Is.Not.Empty.And.None.AnyOf(first));

        static string[] Pairs(string[] tried) => [.. Give("catch-up", 30, tried).Where(each => each.IsPair).Select(each => $"{each}")];
    }

    [Test]
    public void Only_one_trial_learns_how_members_are_changed()
    {
        var search = new EpisodeSearch(Activity.All, seed: 1);

        var first = Enumerable.Range(0, 8).Select(_ => search.Next()!.Episodes.Single()).ToList();

        Assert.That(first.Count(episode => episode.UsedCommands.Contains(Commands.Remove)), Is.EqualTo(1));
    }

    [Test]
    public void No_cluster_starts_for_what_is_known_to_be_missing()
    {
        var cluster = new MemoryCluster(MemorySystem.Plain, nodes: 3, seed: 2);
        var habits = MemorySystem.Plain.Measure() with { HasTerms = false, SnapshotEntries = 0 };
        SteppedTrial[] trials =
        [
            new EpisodeTrial(Three with { Episodes = ["transfer/equal", "election/deposed", "install-snapshot/behind"] }, cluster, habits),
            new RuleTrial(Rule.Find("one-vote")!, Three, cluster, habits),
            new RuleTrial(Rule.Find("late-snapshot")!, Three, cluster, habits),
        ];

        Assert.That(trials.Select(trial => trial.WhyUntestable()), Is.All.StartsWith("needs "));
    }

    [Test]
    public void A_later_sweep_gets_the_measurements_and_tries_again_what_has_failed()
    {
        var measured = Operated.Measure();
        var learned = measured with { FailsAfterPowerCut = true, CommandNs = measured.CommandNs.Add("transfer", 5).Add("remove", null) };

        var passed = JsonSerializer.Deserialize<Habits>(JsonSerializer.Serialize(learned.ForNextSweep()))!;

        Assert.That(passed.CommandNs.Keys, Is.EqualTo(["transfer"]));
        Assert.That(passed with { CommandNs = measured.CommandNs }, Is.EqualTo(measured));
    }

    /// <summary>The episodes of a search in which every accident hits. Only the undisturbed ones are run.</summary>
    private static List<Episode> Give(string activity, int episodes, string[]? tried = null, string? slow = null)
    {
        var (search, given) = (new EpisodeSearch(Activity.Select([activity]), seed: 1, tried), new List<Episode>());
        var c = Play(Operated, "install-snapshot/behind second=rejoin: transfer at message 1").Trial.Conductor;
        while (given.Count < episodes && search.Next() is { } batch)
        {
            for (var episode = batch.Episodes[0]; episode is not null; episode = search.Continue(batch, OutcomeOf(episode), c, 0))
                given.Add(episode);
        }

        return given;

        EpisodeOutcome OutcomeOf(Episode episode) => episode.Accidents.IsEmpty
            ? Play(Operated, $"{episode}").Trial.Outcomes.Single()
            : new(episode, WhyNot: null) { ElapsedNs = episode.Activity.Id == slow ? 1000 : 1 };
    }
}
