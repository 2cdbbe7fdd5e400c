using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.EpisodeTableTests;

namespace RaftTorture.Lockstep.Tests;

/// <summary>A search begins with the tests that have found a bug in some Raft, and counts their results.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class KnownBugTests
{
    private static readonly Plan Three = new() { Seed = 1, LivenessSeconds = 1, Nodes = ["n1", "n2", "n3"] };

    [Test]
    public void Each_test_can_be_injected_and_each_source_is_a_heading_of_the_findings()
    {
        var anchors =
            from page in (string[])["findings.md", "older-findings.md"]
            from line in File.ReadLines(PathOf($"../../docs/findings/{page}"))
            where line.StartsWith('#')
            select $"{page}#{Regex.Replace(line.TrimStart('#', ' ').ToLowerInvariant(), "[^a-z0-9 -]", "").Replace(' ', '-')}";
        var rows = File.ReadLines(PathOf("../../harness/RaftTorture.Lockstep/Fuzz/known-bugs.tsv")).Where(row => row is [not '#', ..]);

        Assert.That(rows.Select(row => row.Split('\t')[2]), Is.Not.Empty.And.All.Matches<string>(anchors.Contains));
        Assert.That(KnownBugTest.All.Where(test => test.Fault?.Suits(test.Activity) is false).Select(test => test.Id), Is.Empty);
    }

    [Test]
    public void A_correct_system_passes_every_test_that_applies_to_it_early_in_the_search()
    {
        var search = Run(Operated, Activity.Any, search => !Results(search).ContainsValue(KnownBugResult.Unfinished), episodes: 200);

        var others = Results(search).Where(each => each.Value != KnownBugResult.Passed).Select(each => (each.Key, each.Value));
        Assert.That(others, Is.EqualTo([("forward/lost-reply", KnownBugResult.NotApplicable)]));
    }

    [Test]
    public void A_failed_first_start_is_found_by_its_known_test_within_a_few_episodes()
    {
        const string activities = "recovery/first-start,install-snapshot,catch-up,election,failover,members,walk,uptime";

        var search = Run(Operated with { FailsAfterInterruptedStart = true }, activities, search => search.Triage.All.Count > 0, 40);

        Assert.That(Results(search).Where(each => each.Value == KnownBugResult.Failed).Select(each => each.Key),
            Has.One.StartWith("recovery/first-start"));
    }

    [Test]
    public void A_test_whose_kind_of_step_the_system_lacks_does_not_count_as_passed()
    {
        var search = Run(Operated with { HasVisibleFlushes = false }, "read", _ => false, episodes: 10);

        Assert.That(Results(search).Values, Is.EqualTo([KnownBugResult.NotApplicable]));
    }

    [Test]
    public void The_suite_runs_the_scenario_of_a_rule_only_for_a_known_test_and_at_the_node_that_it_names()
    {
        var episodes = new EpisodeSearch([], seed: 1, knownBugs: KnownBugTest.All, optional: Activity.OfRules) { HasTime = () => false };
        var search = new FuzzSearch(Three, episodes);

        MemoryCluster.Sweep(search, _ => Operated, Operated.Measure(), (_, _) => episodes.Episodes > 20);

        var covered =
            from tally in episodes.Tallies
            from each in tally.Classes
            where each.IsCovered && each.Step != "end"
            select (tally.Activity.Id, each.Start.Node, each.Step);
        Assert.That(covered, Is.EquivalentTo([("rule/first-read", 3, "read"), ("rule/deposed-read", 3, "election")]));
        Assert.That(Results(search).Values, Is.EqualTo([KnownBugResult.Passed, KnownBugResult.Passed]));
    }

    [TestCase("up-to-date", "rule/up-to-date")]
    [TestCase("up-to-date-stall", "rule/up-to-date")]
    [TestCase("wrong-data-after-restart")]
    public void A_broken_rule_takes_only_its_own_scenario_out_of_the_search(string finding, params string[] omitted) => Assert.That(
        Activity.All.Concat(Activity.OfRules).Where(each => each.WouldRepeat([finding])).Select(each => each.Id), Is.EqualTo(omitted));

    [Test]
    public void Without_time_to_search_the_suite_runs_to_its_end_and_no_further()
    {
        var episodes = new EpisodeSearch(Activity.Select(["failover", "read", "catch-up"]), seed: 1, knownBugs: KnownBugTest.All)
        {
            HasTime = () => false,
        };
        var search = new FuzzSearch(new Plan { Seed = 1, LivenessSeconds = 1, Nodes = ["n1", "n2", "n3"] }, episodes);

        MemoryCluster.Sweep(search, _ => Operated, Operated.Measure(), (_, _) => episodes.Episodes > 100);

        Assert.That((search.Next(), search.Ledger.Decide(requiresPrerequisites: false)), Is.EqualTo(((SweepTrial?)null, Validity.Valid)));
        Assert.That(Results(search).Values, Is.Not.Empty.And.None.EqualTo(KnownBugResult.Unfinished));
        Assert.That(episodes.Tallies.Where(tally => tally.IsUnfinished), Is.Empty);
    }

    [TestCase(true)]
    [TestCase(false)]
    public void An_activity_is_still_owed_if_only_its_known_tests_have_missed(bool isKnownBug)
    {
        var counted = RunEpisodes(Operated, "failover/unsent clients=2").Trial.Outcomes.Single();
        var tally = new ActivityTally(counted.Episode.Activity, new HashSet<string>());
        var counting = tally.CreateCounting();
        tally.Take(counting);
        tally.End(counting, counted with { Episode = counting }, elapsedNs: 1, Operated.Measure());
        var missed = new Episode(tally.Activity, [tally.Faults[0]])
        {
            Start = counting.Start,
            KnownBug = isKnownBug ? KnownBugTest.All[0] : null,
        };

        for (var attempt = 0; attempt < 12; attempt++)
        {
            tally.Take(missed);
            tally.End(missed, new(missed, WhyNot: "the step did not come"), elapsedNs: 1, Operated.Measure());
        }

        Assert.That((tally.IsWaiting, tally.Classes.Sum(each => each.Misses)), Is.EqualTo((isKnownBug, isKnownBug ? 0 : 12)));
    }

    [Test]
    public void The_episode_that_counts_the_steps_is_also_a_test_without_a_fault()
    {
        var test = KnownBugTest.Parse("election/higher-term");
        var search = new FuzzSearch(Three, new EpisodeSearch([test.Activity], seed: 1, knownBugs: [test]));
        var batch = search.Episodes.Next()!;
        var counted = RunEpisodes(Operated, $"{batch.Episodes[0]}").Trial.Outcomes.Single() with { Episode = batch.Episodes[0] };

        search.Episodes.Add(batch, [counted], failed: null, isCutShort: false);

        Assert.That(Results(search).Values, Is.EqualTo([KnownBugResult.Passed]));
    }

    [TestCase(true)]
    [TestCase(false)]
    public void A_fault_without_an_effect_is_tried_again_only_if_it_had_no_step(bool hadSteps)
    {
        var test = KnownBugTest.All.Single(each => each.Id == "failover/unsent: snapshot-power-cut at message");
        var steps = RunEpisodes(Operated, "failover/unsent clients=2").Trial.Outcomes.Single().Steps;
        var tally = new KnownBugTally(test);
        tally.Plan([StartingState.Default], steps.Select(seen => new FaultAt(test.Fault!, seen.Step) { Target = seen }));
        var episode = tally.Next();

        tally.End(new(episode, WhyNot: "no effect") { Injected = hadSteps ? episode.Faults : [] }, elapsedNs: 1);

        Assert.That((episode.Faults.Length > 1, tally.WantsEpisode), Is.EqualTo((true, !hadSteps)));
    }

    private static Dictionary<string, KnownBugResult> Results(FuzzSearch search) =>
        search.Episodes.Tallies.Select(tally => tally.KnownBugResults).Where(each => each is not null).SelectMany(each => each!)
            .ToDictionary();

    private static FuzzSearch Run(MemorySystem system, string activity, Predicate<FuzzSearch> isDone, int episodes)
    {
        var search = new FuzzSearch(Three, new EpisodeSearch(Activity.Select(activity.Split(',')), seed: 1, knownBugs: KnownBugTest.All));
        MemoryCluster.Sweep(
            search, _ => system, Operated.Measure(), (_, _) => isDone(search) || search.Episodes.Episodes >= episodes);
        return search;
    }

    private static string PathOf(string file, [CallerFilePath] string here = "") => Path.Combine(Path.GetDirectoryName(here)!, file);
}
