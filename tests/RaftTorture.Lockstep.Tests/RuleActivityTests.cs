using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Raft;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.EpisodeTableTests;

namespace RaftTorture.Lockstep.Tests;

/// <summary>The scenario of each rule is an activity of the search, and takes faults at each of its nodes.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class RuleActivityTests
{
    private static readonly Plan Three = new() { Seed = 1, LivenessSeconds = 1, Nodes = ["n1", "n2", "n3"], StopAtViolation = true };
    private static readonly MemorySystem Leased = MemorySystem.Correct.Single(system => system.HasLease);
    private static readonly MemorySystem Forgetful = Leased with { Hooks = new() { Rules = new ForgetsLease() } };

    private static IEnumerable<string> Ids => Activity.OfRules.Select(activity => activity.Id);

    [TestCaseSource(nameof(Ids))]
    public void A_scenario_has_events_and_survives_a_restart_at_its_last_one(string id)
    {
        var system = MemorySystem.Plain with { HasOperator = true };
        var last = RunEpisodes(system, id).Trial.Outcomes.Single().Steps.Last(seen => seen.Event is not null);

        var (verdict, _, _) = RunEpisodes(system, $"{id} node=3: power-cut at {last.Step}");

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
    }

    [Test]
    public void The_search_finds_a_voter_that_forgets_the_lease_of_its_leader_in_a_restart()
    {
        var search = Run(Forgetful, Leased, hasTime: true, episodes: 80);

        var episode = search.Triage.Findings.Single().Failure.Episodes.Single();
        Assert.That((episode.Activity.Id, episode.Faults.Single().Kind.Restarts), Is.EqualTo(("rule/deposed-read", true)));
        Assert.That(RunEpisodes(Leased, $"{episode}").Verdict.Validity, Is.EqualTo(Validity.Valid));
        Assert.That(RunEpisodes(Forgetful, "rule/deposed-read", Leased).Verdict.Validity, Is.EqualTo(Validity.Valid));
    }

    [Test]
    public void A_leader_that_a_fault_has_deposed_gets_no_read_while_its_clock_is_behind()
    {
        var (verdict, _, _) = RunEpisodes(Leased, "rule/deposed-read node=1: cut-off at event 1");

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
    }

    [Test]
    public void The_suite_runs_no_scenario_and_is_valid_without_one()
    {
        var search = Run(Forgetful, Leased, hasTime: false, episodes: 80);

        Assert.That(search.Episodes.Tallies.Where(tally => tally.IsOptional).Select(tally => tally.Turns), Is.Not.Empty.And.All.Zero);
        Assert.That(search.Ledger.Decide(requiresPrerequisites: true), Is.EqualTo(Validity.Valid));
    }

    [Test]
    public void A_scenario_that_was_not_set_up_does_not_pass_and_leaves_the_cluster_healthy()
    {
        var (verdict, trial, _) = RunEpisodes(MemorySystem.Plain, "rule/deposed-read trial=1800");

        Assert.That((verdict.Validity, trial.Outcomes.Single().LacksPrerequisite), Is.EqualTo((Validity.Unknown, true)));
    }

    [Test]
    public void Only_a_scenario_has_events() => Assert.That(Episode.WhyInvalid("catch-up/behind: power-cut at event 1"), Is.Not.Null);

    private static FuzzSearch Run(MemorySystem system, MemorySystem measured, bool hasTime, int episodes)
    {
        var order = new EpisodeSearch(Activity.Select(["catch-up/behind"]), seed: 1, optional: Activity.OfRules)
        {
            HasTime = () => hasTime,
        };
        var search = new FuzzSearch(Three, order);
        MemoryCluster.Sweep(search, _ => system, measured.Measure(), (_, _) => IsOver());
        return search;

        bool IsOver() => search.Triage.All.Count == 0 ? order.Episodes >= episodes : search.HasFinding;
    }

    private sealed class ForgetsLease : RaftRules
    {
        public override bool MaySupportLease(bool isRestarted, ReadMode readMode) => false;
    }
}
