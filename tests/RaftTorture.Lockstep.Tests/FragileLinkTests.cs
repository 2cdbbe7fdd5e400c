using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>
/// Rules can be tested on leaders that step down after one failed heartbeat round, and on nodes that campaign only with healthy links.
/// </summary>
[Parallelizable(ParallelScope.All)]
internal sealed class FragileLinkTests
{
    [Test]
    public void Calibration_detects_immediate_step_down_late_role_reports_and_keepalives_without_false_positives()
    {
        MemorySystem[] systems = [.. Correct, QuickToResign, WithKeepalives, WithKeepalives with { CampaignsWithSilentLinks = true }];

        Assert.That(systems.Where(each => each.Measure().StepsDownAtOnce), Is.EqualTo([QuickToResign]));
        Assert.That(systems.Where(each => each.Measure().ShowsRoleAfterCommit), Is.EqualTo([QuickToResign]));
        Assert.That(systems.Where(each => each.Measure().NeedsKeepalives), Is.EqualTo([WithKeepalives]));
    }

    [TestCase("one-vote", "E04")]
    [TestCase("durable-term", "E02")]
    [TestCase("first-read", "Q03")]
    [TestCase("deposed-answer", "K07")]
    [TestCase("deposed-answer", "C12")]
    public void A_leader_that_steps_down_at_once_passes_a_rule_and_its_mutant_fails_it(string rule, string mutant)
    {
        var profile = QuickToResign.Measure();

        var (correct, broken) = (Test(rule, QuickToResign, profile), Test(rule, QuickToResign.With(mutant), profile));

        Assert.That((correct.State, broken.State), Is.EqualTo((RuleState.Held, RuleState.Broken)), $"{correct}\n{broken}");
    }

    [TestCase("previous-entry", "R01")]
    [TestCase("first-read", "Q03")]
    [TestCase("deposed-read", "Q01")]
    [TestCase("durable-entry", "D01")]
    public void Nodes_that_need_keepalives_pass_a_rule_and_their_mutant_fails_it(string rule, string mutant)
    {
        var profile = WithKeepalives.Measure();

        var (correct, broken) = (Test(rule, WithKeepalives, profile), Test(rule, WithKeepalives.With(mutant), profile));

        Assert.That((correct.State, broken.State), Is.EqualTo((RuleState.Held, RuleState.Broken)), $"{correct}\n{broken}");
    }

    [Test]
    public void Fewer_rules_pass_if_calibration_misses_immediate_step_down_and_keepalives([Values] bool needsKeepalives)
    {
        var system = needsKeepalives ? WithKeepalives : QuickToResign;
        var unaware = system.Measure() with { StepsDownAtOnce = false, NeedsKeepalives = false };

        Assert.That(CountPassed(unaware), Is.LessThan(CountPassed(system.Measure())));

        int CountPassed(SystemProfile profile) => Rule.All.Count(rule => Test(rule.Name, system, profile).State == RuleState.Held);
    }

    [Test]
    public void No_rule_fails_on_a_correct_system_with_fragile_links([Values] bool needsKeepalives)
    {
        var system = needsKeepalives ? WithKeepalives : QuickToResign;

        var outcomes = Rule.All.Select(rule => (rule.Name, Outcome: Test(rule.Name, system, system.Measure()))).ToList();

        Assert.That(outcomes.Where(each => each.Outcome is { State: > RuleState.Held } or { HasCrashed: true }), Is.Empty);
    }

    private static RuleOutcome Test(string rule, MemorySystem system, SystemProfile profile)
    {
        var search = new RuleSearch(new Plan { Seed = 1, LivenessSeconds = 1 }, [Rule.Find(rule)!]);
        MemoryCluster.Sweep(search, _ => system, profile);
        return search.Tallies[0].Outcome!;
    }
}
