using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Tests.Workloads;

public sealed class StaleReadPromiseTests
{
    [Test]
    public void A_history_without_settled_reads_has_not_tested_for_lost_writes()
    {
        var history = History(Write("a", EventType.Ok), Read(null));

        var verdict = StaleReadPromise.Restate(Check(history), history).UnknownIfUntested();

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown));
    }

    [TestCase(EventType.Ok, Validity.Valid)]
    [TestCase(EventType.Info, Validity.Valid)]
    [TestCase(EventType.Fail, Validity.Invalid)]
    public void An_old_value_is_excused_unless_its_write_failed(EventType outcome, Validity expected) =>
        Assert.That(Check(History(Write("a", outcome), Write("b", EventType.Ok), Read("b"), Read("a"))).Validity, Is.EqualTo(expected));

    [Test]
    public void A_value_that_is_read_before_its_write_is_not_excused() =>
        Assert.That(Check(History(Write("a", EventType.Ok), Read("b"), Write("b", EventType.Ok))).Validity, Is.EqualTo(Validity.Invalid));

    /// <summary>The write of b completes at time 3, and the stale read begins at time 6.</summary>
    [TestCase(3, -9, 1)]
    [TestCase(4, -9, 0)]
    [TestCase(3, 4, 0)]
    public void A_read_is_not_excused_once_a_healthy_node_had_the_limit_to_learn_of_a_write(long limitNs, long healNs, int lasting)
    {
        var history = History(Write("a", EventType.Ok), Write("b", EventType.Ok), Read("b"), Read("a"));

        var kept = StaleReadPromise.FindLasting(history, [(-10, healNs)], limitNs).ToList();

        Assert.That((kept.Count, Check(history, kept).Validity == Validity.Invalid), Is.EqualTo((lasting, lasting > 0)));
    }

    [Test]
    public void A_value_whose_write_may_have_taken_effect_late_is_never_too_old() => Assert.That(
        StaleReadPromise.FindLasting(History(Write("a", EventType.Info), Write("b", EventType.Ok), Read("a")), [], limitNs: 0), Is.Empty);

    [TestCase("b", "a", true, 1)]
    [TestCase("b", null, true, 1)]
    [TestCase("b", "a", false, 0)]
    [TestCase("a", "a", true, 0)]
    [TestCase("a", "b", true, 0)]
    public void Monotonic_reads_never_go_back_for_one_client(string first, string? second, bool isOneClient, int backwards)
    {
        var history = History(Write("a", EventType.Ok), Write("b", EventType.Ok), Read(first), Read(second));
        history = [.. history.Select(e => isOneClient ? e with { Process = new(0) } : e)];

        var kept = StaleReadPromise.FindNonMonotonic(history).ToList();

        Assert.That((kept.Count, Check(history, kept).Validity == Validity.Invalid), Is.EqualTo((backwards, backwards > 0)));
    }

    private static Verdict Check(HistoryEvent[] history, IEnumerable<long>? kept = null) =>
        new LinearizabilityChecker().Check(StaleReadPromise.Excuse(history, kept), CheckLimits.None);

    private static (string F, Value Value, EventType Outcome) Write(string value, EventType outcome) => ("write", Value.Of(value), outcome);

    private static (string F, Value Value, EventType Outcome) Read(string? value) => ("read", Value.Of(value), EventType.Ok);

    private static HistoryEvent[] History(params (string F, Value Value, EventType Outcome)[] calls) =>
    [
        .. from call in calls.Index()
           from type in new[] { EventType.Invoke, call.Item.Outcome }
           let index = (2 * call.Index) + (type == EventType.Invoke ? 0 : 1)
           select new HistoryEvent
           {
               Index = index,
               TimeNs = index,
               Process = new ProcessId(call.Index),
               Type = type,
               F = call.Item.F,
               Key = "k",
               Value = call.Item.Value,
           },
    ];
}
