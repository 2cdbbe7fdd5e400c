using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>A failed setup is retried with another approach, and neither retries nor shrinking can use up the time.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class SetupTests
{
    private static readonly Plan Three = new() { Seed = 1, Nodes = ["n1", "n2", "n3"], LivenessSeconds = 1 };

    [Test]
    public void A_rule_stops_when_each_order_of_followers_has_failed_twice_for_the_same_cause()
    {
        var attempts = FailSetups(new RuleTally(Rule.Find("first-read")!), attempt => $"n{attempt} did not win term {10 * attempt}");

        Assert.That(attempts, Is.EqualTo(4));
    }

    [Test]
    public void Setups_that_fail_for_different_causes_get_more_attempts()
    {
        var attempts = FailSetups(new RuleTally(Rule.Find("first-read")!), attempt => $"cause {(char)('a' + attempt)}");

        Assert.That(attempts, Is.EqualTo(12));
    }

    [Test]
    public void One_test_is_enough_to_find_that_all_cases_lack_a_prerequisite()
    {
        var search = new RuleSearch(Three, [Rule.Find("own-vote")!]);

        MemoryCluster.Sweep(search, _ => Plain, Plain.Measure() with { HasTerms = false });

        Assert.That((search.Tallies[0].Trials, search.Tallies[0].Outcome!.State), Is.EqualTo((1, RuleState.Untestable)));
    }

    [Test]
    public void Without_snapshots_one_test_marks_both_snapshot_rules_untestable()
    {
        var search = new RuleSearch(Three, [.. Rule.All.Where(rule => rule.NeedsSnapshots)]);

        MemoryCluster.Sweep(search, _ => Plain, Plain.Measure() with { SnapshotEntries = 0 });

        Assert.That(search.Tallies.Select(tally => tally.Outcome!.State), Is.All.EqualTo(RuleState.Untestable));
        Assert.That(search.Tallies.Select(tally => tally.Trials), Is.EqualTo([1, 0]));
    }

    [Test]
    public void An_activity_swaps_its_followers_after_each_failed_setup_and_then_gives_up()
    {
        var (search, swaps) = (new EpisodeSearch(Activity.Select(["catch-up/behind"]), seed: 1), new List<bool>());

        while (swaps.Count < 10 && search.Next() is { Episodes: [var episode] } batch)
        {
            swaps.Add(Episode.Parse($"{episode}").Start.SwapsFollowers);
            search.Add(batch, [new(episode, "n1 did not commit 8 writes") { IsSetupFailure = true }], failed: null, isCutShort: false);
        }

        Assert.That(swaps, Is.EqualTo([false, true, false, true]));
    }

    [Test]
    public void The_swap_setting_makes_the_other_follower_lag()
    {
        var (usual, swapped) = (Run("catch-up/behind: power-cut at end"), Run("catch-up/behind swap=1: power-cut at end"));

        Assert.That(swapped.Cluster.PowerCuts.Single(), Is.Not.EqualTo(usual.Cluster.PowerCuts.Single()));
    }

    [Test]
    public void A_snapshot_episode_writes_more_entries_if_its_stored_text_has_a_tail_and_no_entry_count()
    {
        var (few, stored) = (Run("install-snapshot/deposed tail=19 entries=16"), Run("install-snapshot/deposed tail=19"));

        Assert.That(few.Trial.Conductor.Profile.SnapshotEntries, Is.EqualTo(16));
        Assert.That(stored.Trial.Conductor.Clients.Writes - few.Trial.Conductor.Clients.Writes, Is.GreaterThanOrEqualTo(60 - 16));
    }

    [Test]
    public void A_leader_that_stops_reporting_its_status_no_longer_counts_as_the_leader()
    {
        var system = Plain with { StepsDown = true };
        var c = new Conductor(new MemoryCluster(system with { HasNoStatusWithoutLeader = true }, 3, seed: 1), Three, system.Measure());
        var leader = c.Stabilize();

        c.Elapse([leader], elections: 10);

        Assert.That(leader.Leads, Is.False);
    }

    /// <returns>The number of attempts.</returns>
    private static int FailSetups(RuleTally tally, Func<int, string> why)
    {
        while (tally.Next(repeatsPasses: false) is var (choice, _))
        {
            tally.Begin(choice);
            tally.Add(choice, new(RuleState.NotTested, why(choice.Number)));
        }

        return tally.Trials;
    }

    private static (MemoryCluster Cluster, EpisodeTrial Trial) Run(string episode)
    {
        var system = Plain with { HasOperator = true };
        var cluster = new MemoryCluster(system, 3, seed: 1);
        var trial = new EpisodeTrial(Three with { Episodes = [episode] }, cluster, system.Measure());
        Assert.That(cluster.Run(trial).Validity, Is.EqualTo(Checking.Checkers.Validity.Valid));
        return (cluster, trial);
    }
}
