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

    private static Verdict Check(HistoryEvent[] history) =>
        new LinearizabilityChecker().Check(StaleReadPromise.Excuse(history), CheckLimits.None);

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
