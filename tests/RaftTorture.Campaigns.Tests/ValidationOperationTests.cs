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
    public async Task A_failed_operation_is_compared_with_the_baseline_before_the_next_test()
    {
        Campaign = Campaign with { Baseline = new("1.3", "older") };

        await PlayAsync(each => each.Operation == "single-node" ? Found(each, Seen("single-node-wrong-data")) : null);

        var next = Played.SkipWhile(each => each.Operation != "single-node").ElementAt(1);
        Assert.That((next.IsOnBaseline, next.Known?.Id), Is.EqualTo((true, "single-node-wrong-data")));
    }

    [TestCase(2, Validity.Valid)]
    [TestCase(3, Validity.Unknown)]
    public async Task An_operation_whose_cluster_does_not_start_gets_three_attempts(int failures, Validity validity)
    {
        Campaign = Campaign with { RunsToEnd = true, Subjects = [.. OperationTest.Names] };
        var missed = new TestResult("graceful-restart", new TrialOutcome.NotTriggered("no start"));

        var outcome = await PlayAsync(
            each => each.Operation == missed.Subject && failures-- > 0 ? new(each.Number, Validity.Unknown) { Tests = [missed] } : null);

        Assert.That((Played.Count(each => each.Operation == missed.Subject), outcome.Validity), Is.EqualTo((3, validity)));
    }

    [TestCase(30, Validity.Valid)]
    [TestCase(3, Validity.Unknown)]
    public async Task An_operation_test_for_which_no_time_is_left_makes_the_verdict_unknown(double minutes, Validity validity)
    {
        Campaign = Campaign with { BudgetMinutes = minutes, Subjects = [.. OperationTest.Names] };

        var outcome = await PlayAsync(_ => null);

        Assert.That(outcome.Coverage.Operations.Any(each => each.IsUnfinished), Is.EqualTo(validity == Validity.Unknown));
        Assert.That(Played.Select(each => each.Operation), Has.None.AnyOf("upgrade", "downgrade"));
        Assert.That(outcome.Validity, Is.EqualTo(validity));
    }

    [TestCase("fuzz", Validity.Unknown)]
    [TestCase("run", Validity.Valid)]
    [TestCase("operations", Validity.Valid)]
    public async Task An_inconclusive_operation_is_repeated_and_then_needs_an_expected_gap(string gap, Validity validity)
    {
        Campaign = Campaign with { RunsToEnd = true };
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
