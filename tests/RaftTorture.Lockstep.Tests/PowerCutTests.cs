using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.EpisodeTableTests;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Durability passes only if a power cut has hit data that the nodes wrote.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class PowerCutTests
{
    private static readonly Dictionary<string, MemorySystem> Systems = new()
    {
        ["no root"] = Plain with { CanCutPower = false },
        ["data elsewhere"] = Plain with { WrittenFiles = new(HasData: false, ["/shared/raft.log"]) },
        ["vote elsewhere"] = Plain with { WrittenFiles = new(HasData: true, []) { Reread = ["/shared/vote.txt"] } },
    };

    [Test]
    public void A_rule_about_durability_is_not_tested_and_one_gap_accepts_that(
        [Values("no root", "data elsewhere", "vote elsewhere")] string system,
        [Values("durable-vote", "durable-term", "durable-entry")] string rule)
    {
        var ledger = Sweep(Systems[system], rule, "one-vote");

        Assert.That((ledger.IsDecided(rule), ledger.HasCompleted(PowerCutVerdict.Name)), Is.EqualTo((false, false)));
        Assert.That(ledger.Decide(requiresPrerequisites: false), Is.EqualTo(Validity.Unknown));
        Assert.That(ledger.AbandonedChecks.Select(each => each.AbandonedCheck), Is.EqualTo([PowerCutVerdict.Name]));
    }

    [Test]
    public void A_power_cut_that_hits_the_data_completes_the_check()
    {
        var ledger = Sweep(Plain, "durable-term");

        Assert.That((ledger.Decide(requiresPrerequisites: true), ledger.HasCompleted("power-cuts")), Is.EqualTo((Validity.Valid, true)));
    }

    [Test]
    public void A_kill_still_finds_a_vote_that_is_never_written() =>
        Assert.That(Sweep(Systems["no root"].With("E01"), "durable-vote").Failures.Select(each => each.Id), Does.Contain("durable-vote"));

    [Test]
    public void The_result_names_where_the_nodes_wrote() =>
        Assert.That(Sweep(Systems["data elsewhere"], "durable-term").AbandonedChecks.Single().Why, Does.Contain("/shared/raft.log"));

    [TestCase("catch-up/behind: power-cut at end", true, false)]
    [TestCase("catch-up/behind crash=kill: power-cut at end", false, false)]
    [TestCase("catch-up/behind", false, false)]
    [TestCase("recovery/torn", true, true)]
    public void An_episode_abandons_the_check_if_it_asks_for_a_power_cut(string episode, bool isAbandoned, bool isUntested)
    {
        foreach (var trial in Systems.Values.Select(system => RunEpisodes(system, episode, Plain).Trial))
        {
            Assert.That(trial.SkippedChecks.Any(each => each.AbandonedCheck == PowerCutVerdict.Name), Is.EqualTo(isAbandoned));
            Assert.That(trial.Outcomes.Single().LacksPrerequisite, Is.EqualTo(isUntested));
        }
    }

    [TestCase(true, null, false)]
    [TestCase(true, "/var/log/server.log", false)]
    [TestCase(true, "/var/wal/0001.wal", true)]
    [TestCase(true, "/var/lib/raft.log", true)]
    [TestCase(true, "/var/lib/000017.log", true)]
    [TestCase(false, "/var/lib/n1.log", true)]
    [TestCase(false, null, true)]
    public void A_power_cut_misses_unless_the_nodes_write_only_debug_logs_elsewhere(bool hasData, string? elsewhere, bool misses)
    {
        WrittenFiles[] nodes = [new(hasData, elsewhere is null ? [] : [elsewhere]), new(HasData: false, [])];

        Assert.That(PowerCutVerdict.WhyMissed(nodes), misses ? Does.Contain(elsewhere ?? "{data}") : Is.Null);
    }

    private static Ledger Sweep(MemorySystem system, params string[] rules)
    {
        var plan = new Plan { Seed = 1, LivenessSeconds = 1, Nodes = ["n1", "n2", "n3"] };
        var search = new RuleSearch(plan, [.. rules.Select(rule => Rule.Find(rule)!)]);
        MemoryCluster.Sweep(search, _ => system, Plain.Measure());
        return search.Ledger;
    }
}
