using System.Text.Json;
using RaftTorture.Checking.Checkers;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Explicit;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Running.Tests;

public class OlderRunsTests
{
    [TestCase(FaultKind.Kill, "n1 n3", "n1 n3")]
    [TestCase(FaultKind.Power, "n1 n3, tail lost", "n1 n3")]
    [TestCase(FaultKind.Clock, "+50 ppm, the monotonic clock too, on n1 n3", "n1 n3")]
    [TestCase(FaultKind.Cpu, "n1 n3 at 5 %", "n1 n3")]
    [TestCase(FaultKind.Memory, "n1 to 50 % of what they use", "n1")]
    [TestCase(FaultKind.Point, "kill before flush wal: first of n1 n3", "n1 n3")]
    [TestCase(FaultKind.Transfer, "to n2", "n2")]
    [TestCase(FaultKind.Transfer, "to anybody", "")]
    [TestCase(FaultKind.Partition, "all links restored", "")]
    [TestCase(FaultKind.Packet, "delay 5 ms ± 1 ms on 4 links", "")]
    public void An_old_receipt_gets_its_nodes_from_its_description(FaultKind kind, string description, string nodes) =>
        Assert.That(string.Join(' ', OlderRuns.AddFields(Older(kind, description)).Nodes!), Is.EqualTo(nodes));

    [Test]
    public void An_old_partition_receipt_gets_its_shape_and_links_from_its_description()
    {
        var receipt = OlderRuns.AddFields(Older(FaultKind.Partition, "only n1 can win: n1>n2 n3>n1"));

        Assert.That(receipt.Shape, Is.EqualTo("only n1 can win"));
        Assert.That(receipt.Links, Is.EqualTo(new Link[] { new("n1", "n2"), new("n3", "n1") }));
    }

    [Test]
    public void An_old_power_cut_gets_its_lost_changes_from_its_evidence()
    {
        const string evidence = "n1: the rename of 'a' to 'b' was not fsynced; a write to 'wal' is torn: page 1 of 2 is lost; cycle 9 ms";

        var receipt = OlderRuns.AddFields(Older(FaultKind.Power, "n1") with { Nodes = ["n1"], Evidence = evidence });

        LostChange[] lost = [new(FileChange.Rename, "a", "b") { Node = "n1" }, new(FileChange.Write, "wal") { Node = "n1" }];
        Assert.That(Stored(receipt).LostChanges, Is.EqualTo(lost));
    }

    [TestCase("read k1: 7", "read", "k1", "7")]
    [TestCase("resent write k2: failed: no leader", "write", "k2", "failed: no leader")]
    public void An_old_response_gets_its_operation_key_and_result_from_its_text(string text, string operation, string key, string result)
    {
        var move = OlderRuns.AddFields(new LockstepMove(MoveKind.Answer, "n1") { Text = text });

        Assert.That((move.Operation, move.Key, move.Result), Is.EqualTo((operation, key, result)));
    }

    [Test]
    public void An_old_verdict_gets_the_failed_node_and_time_from_its_first_fact()
    {
        var run = OlderRuns.AddFields(Verdict.Compose("run",
        [
            new("processes", Validity.Invalid, "n2 does not start again with its data: panic") { Facts = [new("n2 ended", "8.500 s")] },
            new("logs", Validity.Invalid, "n3 logged a failure") { Facts = [new("n3", "2.250 s, in line 7 of nodes/n3/node.log: panic")] },
            new("linearizable", Validity.Invalid, "lost") { Facts = [new("raw answer", "503 not ready")] },
        ]));

        Assert.That(ProcessesVerdict.FirstCrash(run), Is.EqualTo(("n2", 8_500_000_000)));
        Assert.That(LogsVerdict.FirstMatch(run), Is.EqualTo(("n3", 2_250_000_000)));
        Assert.That(JsonSerializer.Serialize(run, RunJson.Line), Does.Contain("\"isAtStart\":true").And.Contain("\"answerStatus\":503"));
    }

    [Test]
    public void Recorded_fields_take_precedence_over_the_text()
    {
        var cut = new Fault.Partition("one", [new("n1", "n2")]);
        var receipt = RecordedFaults.CreateReceipt(cut, true, "", 0, 1) with { Description = "other: n3>n4" };
        var verdict = Verdict.Compose("run", [ProcessesVerdict.Of([new NodeExit("n2", 2, "") { ClockNs = 7 }]) with { Facts = [] }]);

        Assert.That(OlderRuns.AddFields(Stored(receipt)).Links, Is.EqualTo(new Link[] { new("n1", "n2") }));
        Assert.That(ProcessesVerdict.FirstCrash(OlderRuns.AddFields(Stored(verdict))), Is.EqualTo(("n2", 7L)));
    }

    private static Receipt Older(FaultKind kind, string description) => new(kind, "", description, false, true, "", 0, 1);

    private static T Stored<T>(T value) => JsonSerializer.Deserialize<T>(JsonSerializer.Serialize(value, RunJson.Line), RunJson.Line)!;
}
