using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Tests.Fakes;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Tests.Workloads;

/// <summary>Calls of clients of one log, with the verdict on them.</summary>
public sealed class KafkaWorkloadTests
{
    private const string Log = "7";

    [TestCase("all 2 messages were polled in the order of their logs", "1 send 10@0", "1 send 20@1", "2 poll 10@0 20@1")]
    [TestCase("all 2 messages were polled in the order of their logs", "1 send 10@0", "1 send 20@5", "2 poll 10@0", "2 poll 20@5", "2 assign", "2 poll 10@0")]
    [TestCase("process 2 polled 30 from log 7, which nobody sent", "1 send 10@0", "2 poll 30@0")]
    [TestCase("offset 0 of log 7 has 10 in a send of process 1, and 20 in a send of process 3", "1 send 10@0", "3 send 20@0")]
    [TestCase("message 10 of log 7 has offset 0 in a send of process 1, and 1 in a poll of process 2", "1 send 10@0", "2 poll 10@1")]
    [TestCase("log 7 lost 10: process 1 sent it to offset 0, and nobody polled it, although process 2 polled later messages", "1 send 10@0", "1 send 20@1", "2 poll 20@1")]
    [TestCase("process 2 got offset 0 of log 7 from a poll after offset 1", "1 send 10@0", "1 send 20@1", "2 poll 10@0 20@1", "2 poll 10@0")]
    [TestCase("process 1 got offset 0 of log 7 from a send after offset 1", "1 send 10@1", "1 send 20@0")]
    [TestCase("process 2 polled offset 2 of log 7 after offset 0, and skipped 1, where there is a message", "1 send 10@0", "1 send 20@1", "1 send 30@2", "3 poll 20@1", "2 poll 10@0 30@2")]
    public void Every_log_has_one_order_that_consumers_see_without_gaps(string expected, params string[] calls)
    {
        var verdict = WorkloadCatalog.Create(new Plan { Seed = 3, Workload = "kafka" }, new PlainData()).Checker.Check([.. calls.SelectMany(Events)], CheckLimits.None);
        Assert.That(verdict.Summary, Is.EqualTo(expected));
        Assert.That(verdict.Validity, Is.EqualTo(expected.StartsWith("all", StringComparison.Ordinal) ? Validity.Valid : Validity.Invalid));
    }

    /// <param name="call">The process, what it does, and the messages with their offsets.</param>
    private static HistoryEvent[] Events(string call, int number)
    {
        var words = call.Split(' ');
        Value[] messages = [.. words.Skip(2).Select(word => Value.Of(word.Split('@').Reverse().Select(part => Value.Of(long.Parse(part)))))];
        var invocation = new HistoryEvent { Index = 2 * number, TimeNs = number, Process = new ProcessId(words[0][0] - '0'), Type = EventType.Invoke, F = words[1], Value = Value.Absent };
        var result = Value.Absent;
        if (words[1] == Functions.Send)
            (invocation, result) = (invocation with { Key = Log, Value = ((Value.Items)messages[0]).Content[1] }, messages[0]);
        else if (words[1] == Functions.Poll)
            result = Value.Of([Value.Of([Value.Of(Log), Value.Of(messages)])]);
        return [invocation, invocation with { Index = (2 * number) + 1, Type = EventType.Ok, Value = result }];
    }
}
