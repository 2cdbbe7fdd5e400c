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
        var schedule = new ValidationSchedule(Campaign, Shard.Whole, [new(0, Validity.Valid)], () => TimeSpan.Zero)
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
    public async Task With_one_job_operation_tests_stop_after_their_share_of_the_time_and_the_rest_are_listed_as_untested()
    {
        var outcome = await PlayAsync(_ => null);

        Assert.That(Played[1].Method, Is.EqualTo(Method.Rules));
        Assert.That(Played.Skip(2).Take(3).Select(each => each.Operation), Is.EqualTo(["graceful-restart", "single-node", null]));
        Assert.That(outcome.Gaps.Where(gap => gap.IsOfOperations).Select(gap => string.Join(' ', gap.Names)),
            Is.EqualTo(["upgrade downgrade", "empty-disk new-address"]));
        Assert.That(outcome.Validity, Is.EqualTo(Validity.Valid));
    }

    [TestCase("fuzz", Validity.Unknown)]
    [TestCase("run", Validity.Valid)]
    [TestCase("operations", Validity.Valid)]
    public async Task An_inconclusive_operation_is_repeated_and_then_needs_an_expected_gap(string gap, Validity validity)
    {
        Campaign = Campaign with { Expected = Expectations.None with { Gaps = new Dictionary<string, string> { [gap] = "slow" } } };
        var stalled = new MethodResult { Ledger = [new("graceful-restart", new TrialOutcome.Inconclusive("overloaded"))] };

        var outcome = await PlayAsync(
            each => each.Operation == "graceful-restart" ? new(each.Number, Validity.Unknown) { Details = stalled } : null);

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

    [Test]
    public void A_validation_that_began_without_operations_resumes_with_the_same_case_numbers()
    {
        var begun = new CampaignIdentity(PlanOf(10), "", Shard.Whole);

        Assert.That(begun.DifferenceFrom(begun with { Plan = Campaign }), Is.Null);
        Assert.That(CampaignCase.Of(Campaign).Where(each => each.Operation is null), Is.EqualTo(CampaignCase.Of(begun.Plan)));
    }
}
