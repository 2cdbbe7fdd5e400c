using System.Text.Json;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;
using RaftTorture.TestKit;
using static RaftTorture.Lockstep.Tests.EpisodeTableTests;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Which episodes a search schedules, and which it skips.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class EpisodeOrderTests
{
    private static readonly Plan Three = new() { Seed = 1, LivenessSeconds = 1, Nodes = ["n1", "n2", "n3"] };

    [Test]
    public void The_first_episode_of_an_activity_injects_its_fault_only_at_the_end()
    {
        var given = Give("catch-up", episodes: 3).Take(3).ToList();

        Assert.That(given.Select(episode => episode.Activity), Is.Unique);

        // The first episode is chosen before any cluster has shown that nodes can restart.
        Assert.That(given.Skip(1).Select(episode => episode.Faults.Single().Step), Is.All.EqualTo(StepId.End));
    }

    [Test]
    public void The_search_tries_every_fault_class_once_before_it_repeats_one()
    {
        var given = Give("catch-up", episodes: 20).Take(20).Where(episode => episode.HasTargets).ToList();

        Assert.That(
            from each in given
            let first = each.Faults[0]
            select (each.Activity, $"{each.Start}", first.Kind.ClassAt(first.Target!), first.Target!.Class),
            Is.Unique);
        Assert.That(given.Average(episode => episode.Faults.Length), Is.GreaterThan(2));
    }

    [Test]
    public void A_short_search_of_many_activities_gives_every_kind_of_fault_a_turn()
    {
        const string activities = "catch-up,install-snapshot,take-snapshot,transfer,election,failover";

        var search = Search(Operated, Operated, activities, episodes: 60);

        var kinds = search.Episodes.Tallies.SelectMany(tally => tally.Classes).GroupBy(each => each.Fault).ToList();
        Assert.That(kinds, Has.Count.GreaterThan(10));
        Assert.That(kinds.Where(same => same.All(each => each.IsUntried)).Select(same => same.Key), Is.Empty);
    }

    [Test]
    public void Snapshot_installation_is_tested_with_conflicting_logs_that_end_before_at_and_after_the_snapshot()
    {
        var tails = Give("install-snapshot/deposed", episodes: 60).Where(episode => episode.HasTargets).Select(each => each.Start.Tail);

        Assert.That(tails.Distinct().Order(), Is.EqualTo([5, 19, 28]));
    }

    [Test]
    public void A_search_covers_all_classes_and_then_runs_random_sequences()
    {
        var tally = Search(Operated, Operated, "take-snapshot/follower", episodes: 120).Episodes.Tallies.Single();

        Assert.That(tally.Classes.Where(each => each is { IsCovered: false, IsUnreachable: false }), Is.Empty);
        Assert.That(tally.Classes.Count(each => each.IsCovered), Is.GreaterThan(tally.Classes.Length / 2));
        Assert.That(tally.Combinations, Is.GreaterThan(tally.Episodes / 3));
    }

    [Test]
    public void A_fault_whose_step_is_never_reached_adds_no_coverage()
    {
        var tally = new ActivityTally(Episode.Parse("catch-up/behind").Activity, new HashSet<string>());
        tally.End(tally.CreateCounting(), RunEpisodes(Operated, "catch-up/behind").Trial.Outcomes.Single(), elapsedNs: 1, new());
        var episode = new Episode(tally.Activity, [tally.Faults[0] with { Target = tally.Steps[0] with { Occurrence = 99 } }]);

        var outcome = RunPlanned(episode);
        tally.Add(outcome);

        Assert.That(outcome.WhyNot, Is.Not.Null);
        Assert.That(tally.Classes, Is.Not.Empty.And.All.Property("IsCovered").False);
    }

    [TestCase("catch-up/behind: lost at message 1", 1)]
    [TestCase("catch-up/behind: lost at message 99", 0)]
    public void A_failed_episode_covers_its_class_only_if_it_has_injected_the_fault(string episode, int covered)
    {
        var tally = new ActivityTally(Episode.Parse(episode).Activity, new HashSet<string>());
        var counting = tally.CreateCounting();
        tally.End(counting, RunPlanned(counting), elapsedNs: 1, new());

        tally.AddFailure(
            new(tally.Activity, [tally.Faults[0]]) { Start = counting.Start }, RunEpisodes(Operated, episode).Trial.LastHadFault);

        Assert.That(tally.Classes.Count(each => each.IsCovered), Is.EqualTo(covered));
    }

    [Test]
    public void One_episode_injects_a_crash_at_each_disk_call_of_a_snapshot_installation_and_replays_from_its_text()
    {
        var undisturbed = RunEpisodes(Operated, "install-snapshot/behind").Trial.Outcomes.Single();
        var calls = undisturbed.Steps.Where(seen => seen.Call is not null).ToList();
        var crashes = calls.Select(seen => new FaultAt(FuzzFault.Named("power-cut"), seen.Step) { Target = seen });

        var outcome = RunPlanned(undisturbed.Episode with { Faults = [.. crashes] });
        var replay = RunEpisodes(Operated, $"{outcome.Episode}").Trial.Outcomes.Single();

        Assert.That(calls, Has.Count.GreaterThan(1));
        Assert.That(outcome.Hits.Select(each => each.Target), Is.EquivalentTo(calls));
        Assert.That(replay.Hits.Select(each => each.Step), Is.EqualTo(outcome.Hits.Select(each => each.Step)));
    }

    [Test]
    public void HTTP2_pings_add_no_steps()
    {
        Assert.That(Steps(Operated with { SendsPings = true }), Is.Not.Empty.And.EqualTo(Steps(Operated)));

        static StepId[] Steps(MemorySystem system) =>
            [.. RunEpisodes(system, "catch-up/behind").Trial.Outcomes.Single().Steps.Select(seen => seen.Step)];
    }

    [TestCase("members/grow clients=1", true)]
    [TestCase("members/grow", false)]
    public void The_fsync_of_a_client_write_at_the_only_voter_is_a_step(string episode, bool isStep) => Assert.That(
        RunEpisodes(Operated, episode).Trial.Outcomes.Single().Steps.Any(seen => seen.Context == "a client request"), Is.EqualTo(isStep));

    [Test, Slow]
    public void Every_random_episode_can_be_parsed_from_its_text()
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
    public void A_search_begins_with_faults_that_no_earlier_one_has_tried()
    {
        var activities = Activity.Select(["catch-up"]).ToList();
        var earlier = new EpisodeSearch(activities, seed: 1);
        var first = Pairs(earlier);
        var trend = earlier.Tallies.ToDictionary(tally => tally.Activity.Id, tally => new ActivityMemory
        {
            Ages = tally.Classes.Where(each => each.Start.HasDefaultData)
                .Where(each => each.Instances.Any(fault => first.Contains($"{tally.Activity}: {fault}")))
                .ToDictionary(each => each.Key, _ => 1),
        });

        Assert.That(Pairs(new(activities, seed: 1)), Is.Not.Empty.And.EqualTo(first));
        Assert.That(Pairs(new(activities, seed: 1, first, trend)), Is.Not.Empty.And.None.AnyOf(first));

        static string[] Pairs(EpisodeSearch search) =>
        [
            .. from each in Give(search, 30)
               where each is { HasTargets: true, Start.HasDefaultData: true }
               select $"{each.Activity}: {each.Faults[0]}",
        ];
    }

    [Test]
    public void Only_one_trial_calibrates_membership_changes()
    {
        var search = new EpisodeSearch(Activity.All, seed: 1);

        var first = Enumerable.Range(0, 8).Select(_ => search.Next()!.Episodes.Single()).ToList();

        Assert.That(first.Count(episode => episode.UsedCommands.Contains(Commands.Remove)), Is.EqualTo(1));
    }

    [Test]
    public void No_cluster_starts_for_an_activity_that_is_known_to_lack_a_prerequisite()
    {
        var cluster = new MemoryCluster(MemorySystem.Plain, nodes: 3, seed: 2);
        var profile = MemorySystem.Plain.Measure() with { HasTerms = false, SnapshotEntries = 0 };
        SteppedTrial[] trials =
        [
            new EpisodeTrial(Three with { Episodes = ["transfer/equal", "election/deposed", "install-snapshot/behind"] }, cluster, profile),
            new RuleTrial(Rule.Find("one-vote")!, Three, cluster, profile),
            new RuleTrial(Rule.Find("late-snapshot")!, Three, cluster, profile),
        ];

        Assert.That(trials.Select(trial => trial.WhyUntestable()), Is.All.StartsWith("needs "));
    }

    [Test]
    public void A_later_sweep_reuses_the_calibration_and_retries_what_failed()
    {
        var measured = Operated.Measure();
        var learned = measured with { FailsAfterPowerCut = true, CommandNs = measured.CommandNs.Add("transfer", 5).Add("remove", null) };

        var passed = JsonSerializer.Deserialize<SystemProfile>(JsonSerializer.Serialize(learned.ForNextSweep()))!;

        Assert.That(passed.CommandNs.Keys, Is.EqualTo(["transfer"]));
        Assert.That(passed with { CommandNs = measured.CommandNs }, Is.EqualTo(measured));
    }

    private static EpisodeOutcome RunPlanned(Episode episode)
    {
        var plan = Three with { Episodes = [$"{episode}"] };
        plan = plan with { Nodes = Episode.NodesFor(plan) };
        var cluster = new MemoryCluster(Operated, plan.Nodes.Length, seed: 2);
        var trial = new EpisodeTrial(plan, cluster, Operated.Measure(), episode);
        cluster.Run(trial);
        return trial.Outcomes.Single();
    }

    private static List<Episode> Give(string activity, int episodes, string? slow = null) =>
        Give(new EpisodeSearch(Activity.Select([activity]), seed: 1), episodes, slow);

    /// <summary>
    /// Lists the episodes of a search in which every fault takes effect. Only the episodes without faults are really run.
    /// </summary>
    private static List<Episode> Give(EpisodeSearch search, int episodes, string? slow = null)
    {
        var given = new List<Episode>();
        var c = RunEpisodes(Operated, "install-snapshot/behind second=rejoin: transfer at message 1").Trial.Conductor;
        while (given.Count < episodes && search.Next() is { } batch)
        {
            for (var episode = batch.Episodes[0]; episode is not null; episode = search.Continue(batch, OutcomeOf(episode), c))
                given.Add(episode);
        }

        return given;

        EpisodeOutcome OutcomeOf(Episode episode) => episode.CountsSteps
            ? RunPlanned(episode) with { ElapsedNs = 1 }
            : new(episode, WhyNot: null) { Hits = episode.Faults, ElapsedNs = episode.Activity.Id == slow ? 100_000 : 1 };
    }
}
