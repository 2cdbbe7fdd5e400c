using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Scenarios.Tests.Faults;

/// <summary>n1 leads. One partition is confirmed at 10 ns, and healed at 20 ns.</summary>
public class PartitionVerdictTests
{
    private const string Isolated = "12 13 21 31";

    [TestCase(Isolated, 0, Validity.Unknown)]
    [TestCase(Isolated, 1, null)]
    [TestCase(Isolated, null, null)]
    [TestCase("23 32", 0, null)]
    public void A_partition_that_must_touch_the_leader_must_stop_a_packet(string links, int? stopped, Validity? expected) =>
        Assert.That(Check(links, stopped, (1, 2)), Is.EqualTo(expected));

    [TestCase(Isolated, 12, 13, Validity.Unknown)]
    [TestCase(Isolated, 9, 13, null)]
    [TestCase(Isolated, 12, 21, null)]
    [TestCase("12 21", 12, 13, null)]
    [TestCase("12 13", 12, 13, null)]
    public void An_isolated_leader_must_not_acknowledge_a_write(string links, int invoked, int acknowledged, Validity? expected) =>
        Assert.That(Check(links, stopped: 5, (invoked, acknowledged)), Is.EqualTo(expected));

    [Test]
    public void A_client_may_have_found_the_new_leader_by_itself() =>
        Assert.That(Check(Isolated, stopped: 5, (12, 13), new StatusSpan("n2", 2, IsLeader: true, 22, 30)), Is.Null);

    private static Validity? Check(string links, long? stopped, (long Invoked, long Acknowledged) write, params StatusSpan[] others)
    {
        var cut = new Receipt(FaultKind.Partition, "", "", IsHeal: false, Confirmed: true, "", 8, 10)
        {
            Links = [.. links.Split(' ').Select(link => new Link($"n{link[0]}", $"n{link[1]}"))],
        };
        var heal = cut with { IsHeal = true, StartNs = 20, EndNs = 21, StoppedPackets = stopped };
        var invoke = new HistoryEvent { Index = 0, TimeNs = write.Invoked, Process = new(0), Type = EventType.Invoke, F = "write" };
        HistoryEvent[] history = [invoke, invoke with { TimeNs = write.Acknowledged, Type = EventType.Ok, Node = "n1" }];
        StatusSpan[] statuses = [new("n1", 1, IsLeader: true, 0, 30), .. others];
        return PartitionVerdict.Check(["n1", "n2", "n3"], [cut, heal], statuses, history, new NodeChecks())?.Validity;
    }
}
