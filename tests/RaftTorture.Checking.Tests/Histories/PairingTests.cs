using RaftTorture.Checking.Histories;

namespace RaftTorture.Checking.Tests.Histories;

internal sealed class PairingTests
{
    [Test]
    public void Calls_are_returned_in_order_of_invocation_with_their_completions()
    {
        var calls = Pairing.Pair(Story.Of("""
            1 invoke write k 7
            2 invoke read k
            2 ok null
            1 ok
            """));
        Assert.That(calls.Select(call => (call.F, call.InvokedAt, call.CompletedAt)), Is.EqualTo([("write", 0, 3), ("read", 1, 2)]));
    }

    [Test]
    public void An_info_completion_and_a_missing_completion_are_both_unknown()
    {
        var calls = Pairing.Pair(Story.Of("""
            1 invoke write k 7
            1 info
            2 invoke write k 8
            """));
        Assert.That(calls, Has.All.Matches<Call>(call => call!.IsUnknown && call.CompletedAt == Call.Never));
    }

    [Test]
    public void Nemesis_events_are_left_out()
    {
        var start = Story.Of("1 invoke kill n1")[0] with { Process = ProcessId.Nemesis };
        Assert.That(Pairing.Pair([start, start with { Index = 1, Type = EventType.Info }, start with { Index = 2 }]), Is.Empty);
    }
}
