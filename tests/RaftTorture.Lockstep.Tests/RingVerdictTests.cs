using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Lockstep.Tests;

internal sealed class RingVerdictTests
{
    [TestCase("n1", "processes", "", Validity.Unknown)]
    [TestCase("n1", "liveness", "", Validity.Unknown)]
    [TestCase("n1", "linearizable", "", Validity.Invalid)]
    [TestCase(null, "processes", "index out of bounds", Validity.Invalid)]
    [TestCase(null, "logs", "cannot open the store: Function not implemented", Validity.Unknown)]
    public void A_crash_or_a_stall_is_unknown_if_the_node_has_not_done_without_io_uring(
        string? refused, string check, string error, Validity expected)
    {
        var failure = new Verdict(check, Validity.Invalid, "") { NodeFailures = [new("n1", 0) { Error = error }] };

        var parts = RingVerdict.Excuse([failure, RingVerdict.Create(refused, hasFallback: true)!]);

        Assert.That(Verdict.Compose("run", parts).Validity, Is.EqualTo(expected));
    }

    [Test]
    public void A_refusal_without_a_failure_leaves_the_verdict_alone()
    {
        var passed = ProcessesVerdict.Of([]);

        Assert.That(RingVerdict.Excuse([passed, RingVerdict.Create("n1", hasFallback: false)!]), Is.EqualTo([passed]));
    }
}
