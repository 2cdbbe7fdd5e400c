using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns.Tests;

/// <summary>When a validation runs its operation tests, and what their results mean for its verdict.</summary>
public class ValidationOperationTests : ValidationFixture
{
    [SetUp]
    public void AddOperations() => Campaign = Campaign with
    {
        Methods = [.. Campaign.Methods!, Method.Operations],
        SkippedOperations = new Dictionary<string, string> { ["upgrade"] = "one version", ["downgrade"] = "one version" },
    };

    [Test]
    public void Operations_with_their_own_slot_run_one_at_a_time_and_delay_nothing()
    {
        var schedule = new ValidationSchedule(Campaign, Shard.Whole, [PassedCheck], () => TimeSpan.Zero)
        {
            ExtraSlots = 2,
        };
        var running = new List<CampaignCase>();

        while (schedule.TakeNext(running, limit: 1) is { } next)
            running.Add(next);
        schedule.Add(running[1], new(running[1].Number, Validity.Valid) { Seconds = 200 });

        Assert.That(running.Select(each => each.Method), Is.EqualTo([Method.Fuzz, Method.Operations, Method.Rules]));
        Assert.That(schedule.TakeNext([running[0], running[2]], limit: 1)?.Operation, Is.EqualTo("single-node"));
    }

    [Test]
    public void A_failed_operation_is_compared_with_the_baseline_in_the_slot_of_the_operations()
    {
        Campaign = Campaign with { Baseline = new("1.3", "older") };
        var schedule = new ValidationSchedule(Campaign, Shard.Whole, [PassedCheck], () => TimeSpan.Zero) { ExtraSlots = 2 };
        var (search, next) = (schedule.TakeNext([], limit: 1)!, schedule.TakeNext([PassedCheck.Ran! with { Method = Method.Fuzz }], 1)!);
        var rules = schedule.TakeNext([search, next], limit: 1)!;

        for (; next.Operation is not null; next = schedule.TakeNext([search, rules], limit: 1)!)
            schedule.Add(next, next.Operation == "single-node" ? Found(next, Seen("single-node-wrong-data")) : ScriptedPlayer.Valid(next));

        Assert.That((next.IsOnBaseline, next.Known?.Id), Is.EqualTo((true, "single-node-wrong-data")));
    }

    [TestCase(30, null, Validity.Valid)]
    [TestCase(10, null, Validity.Unknown)]
    [TestCase(10, "operations", Validity.Valid)]
    public async Task An_operation_test_for_which_no_time_is_left_makes_the_verdict_unknown(double minutes, string? gap, Validity validity)
    {
        var gaps = new[] { gap }.OfType<string>().ToDictionary(name => name, _ => "slow");
        Campaign = Campaign with
        {
            BudgetMinutes = minutes,
            Subjects = [.. OperationTest.Names],
            Expected = Expectations.None with { Gaps = gaps },
        };

        var outcome = await PlayAsync(_ => null);

        Assert.That(Played.Skip(1).Take(2).Select(each => each.Method), Is.EqualTo([Method.Rules, Method.Operations]));
        Assert.That(Played.Select(each => each.Operation), Has.None.AnyOf("upgrade", "downgrade"));
        Assert.That(outcome.Validity, Is.EqualTo(validity));
    }

    [TestCase("fuzz", Validity.Unknown)]
    [TestCase("run", Validity.Valid)]
    [TestCase("operations", Validity.Valid)]
    public async Task An_inconclusive_operation_is_repeated_and_then_needs_an_expected_gap(string gap, Validity validity)
    {
        Campaign = Campaign with { Expected = Expectations.None with { Gaps = new Dictionary<string, string> { [gap] = "slow" } } };
        var stalled = new TestResult("graceful-restart", new TrialOutcome.Inconclusive("overloaded"));

        var outcome = await PlayAsync(
            each => each.Operation == "graceful-restart" ? new(each.Number, Validity.Unknown) { Tests = [stalled] } : null);

        Assert.That((outcome.Validity, Played.Count(each => each.Operation == "graceful-restart")), Is.EqualTo((validity, 2)));
    }

    [TestCase("crash-panic-closed-in-append", Validity.Valid)]
    [TestCase("crash-sigsegv", Validity.Invalid)]
    [TestCase("no-restart-hangs", Validity.Invalid)]
    [TestCase("wrong-data", Validity.Invalid)]
    public async Task An_id_expected_for_other_tests_excuses_an_operation_test_only_if_it_is_a_crash_with_a_message(
        string id, Validity validity)
    {
        Campaign = Campaign with { Expected = Expecting(id).Expected };

        var outcome = await PlayAsync(each => each.Operation == "single-node" ? Found(each, Seen($"single-node-{id}")) : null);

        Assert.That((outcome.Validity, outcome.Findings.Count), Is.EqualTo((validity, 1)));
    }
}
