using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Core;
using RaftTorture.Checking.Tests.Mutations;

namespace RaftTorture.Checking.Tests.Core;

/// <summary>
/// Every part of a check respects the time limit. These tests use no real clock: they tell the limits when time has run out.
/// </summary>
internal sealed class DeadlineTests
{
    private const string OutOfTime = "the time limit was reached";

    private static readonly Lazy<Func<string, int, Dictionary<string, int>>> LooksByPart = new(CompiledJudge.WithoutInlining);

    [Test]
    public void The_verdict_is_unknown_or_correct_wherever_the_time_limit_is_reached(
        [Values(
            "unique", "unique, blind", "unique, stale", "few values", "few values, unknown", "few values, stale",
            "kv", "queue", "unordered-queue", "counter", "counter, different amounts", "mutex", "set", "append-list")] string name)
    {
        var history = LongHistories.Of(name, operations: 4_000);
        var (whole, looks) = Check(history, lastLook: int.MaxValue);
        var unknown = 0;
        var stride = Math.Max(1, looks / TestSize.Cases(quick: 15, full: int.MaxValue));
        for (var last = 1; last <= looks; last += stride)
        {
            var (verdict, _) = Check(history, last);
            var isOutOfTime = verdict.Validity == Validity.Unknown && verdict.Summary.Contains(OutOfTime, StringComparison.Ordinal);
            Assert.That(isOutOfTime || verdict.Validity == whole.Validity, Is.True, () => $"look {last} of {looks}: {verdict.Summary}");
            unknown += isOutOfTime ? 1 : 0;
        }

        TestContext.Out.WriteLine($"{whole.Validity} after {looks} looks at the clock; out of time at {unknown} of them");
        Assert.That(unknown, Is.GreaterThan(0));
    }

    /// <summary>
    /// Each part of a check counts the items that it processes, so it checks the clock once per <see cref="Deadline.ItemsPerLook"/> items,
    /// however long the history is.
    /// </summary>
    [FullTier]
    [TestCase("unique", "Pairing", "KeyCalls", "RegisterHistory", "RegisterColumns", "EffectiveOperations", "Chains", "Zones", "RadixSort")]
    [TestCase("unique", "UniqueValueRegister", "LinearizationVerifier", "Linearization")]
    [TestCase("unique, blind", "CasFailurePlacement", "RadixSort")]
    [TestCase("few values", "BitmaskSearch", "LinearizationVerifier")]
    [TestCase("few values, many clients", "SearchEvents", "ConfigurationLayout", "CandidateOperations", "LinearizationBuilder", "RadixSort", "DepthFirstSearch", "LinearizationVerifier")]
    [TestCase("queue", "Pairing", "KeyCalls", "ModelHistory", "QueueValues", "EmptyQueueTimes", "FifoOrderSearch", "FifoLinearization", "LinearizationVerifier", "Linearization")]
    [TestCase("unordered-queue", "QueueValues", "EmptyQueueTimes", "UnorderedQueueDecision", "LinearizationVerifier")]
    [TestCase("counter", "CounterBounds", "EqualAdditions", "LinearizationVerifier")]
    [TestCase("mutex", "LockHolds", "LockDecision", "LinearizationVerifier")]
    [TestCase("unique, stale", "FirstImpossible", "CounterExample", "RegisterOmissionRules", "RegisterExplanationContext")]
    [TestCase("kv, one key", "ModelHistory", "OperationClasses", "CandidateSets", "ModelSearch`2", "LinearizationVerifier")]
    public void Every_part_of_a_check_polls_the_time_limit_often_enough(string name, params string[] parts)
    {
        BeyondSdk.SkipUnlessOn("minutes of processor time");
        const int Looks = 10;
        var looksOf = LooksByPart.Value(name, 3 * Looks * Deadline.ItemsPerLook);
        var tooFew = parts.Where(part => looksOf.GetValueOrDefault(part) < Looks).Select(part => $"{part}: {looksOf.GetValueOrDefault(part)}");
        Assert.That(tooFew, Is.Empty);
    }

    [Test]
    public void An_expired_deadline_throws_on_every_further_item()
    {
        var deadline = new Deadline(() => true);
        for (var i = 1; i < Deadline.ItemsPerLook; i++)
            deadline.Tick();
        Assert.That(deadline.Tick, Throws.TypeOf<DeadlineException>());
        Assert.That(deadline.Tick, Throws.TypeOf<DeadlineException>());
    }

    [Test]
    public void A_history_that_was_not_read_in_time_is_reported_as_unproven()
    {
        var history = LongHistories.Of("unique", 6_000);
        var verdict = history.Checker.Check(history.Events, CheckLimits.None with { IsExpired = () => true });
        Assert.That(
            verdict.Summary,
            Is.EqualTo($"not decided, the time limit was reached while {history.Events.Count:N0} events were read; nothing is proven"));
    }

    private static (Verdict Verdict, int Looks) Check(LongHistory history, int lastLook)
    {
        var looks = 0;
        var verdict = history.Checker.Check(history.Events, CheckLimits.None with { IsExpired = () => ++looks >= lastLook });
        return (verdict, looks);
    }
}
