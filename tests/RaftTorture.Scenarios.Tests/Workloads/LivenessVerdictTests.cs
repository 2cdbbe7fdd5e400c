using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Tests.Workloads;

public sealed class LivenessVerdictTests
{
    [TestCase(128 + 9, Validity.Unknown)]
    [TestCase(-1, Validity.Unknown)]
    [TestCase(128 + 6, Validity.Invalid)]
    public void A_node_that_somebody_else_ended_cannot_be_asked_to_come_back(int code, Validity expected)
    {
        var verdict = LivenessVerdict.Of(10, isHealed: true, ["n2"], [], [], new NodeExit("n2", code, "node n2 ended"));

        Assert.That(verdict.Validity, Is.EqualTo(expected), verdict.Summary);
    }

    [TestCase(128 + 9, Validity.Unknown)]
    [TestCase(-1, Validity.Unknown)]
    [TestCase(128 + 6, Validity.Invalid)]
    [TestCase(3, Validity.Invalid)]
    public void An_end_of_which_nobody_can_tell_is_no_crash(int code, Validity expected) =>
        Assert.That(ProcessesVerdict.Of([new NodeExit("n2", code, "node n2 ended")]).Validity, Is.EqualTo(expected));

    [Test]
    public void A_node_that_exits_with_0_gets_the_advice_of_a_supervisor()
    {
        var verdict = ProcessesVerdict.Of([new NodeExit("n2", 0, "node n2 ended")]);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(verdict.Summary, Does.Contain("supervisor").And.Not.Contain("another program"));
    }

    [Test]
    public void What_came_back_came_back_whoever_was_killed() =>
        Assert.That(LivenessVerdict.Of(10, isHealed: true, [], [], [], new NodeExit("n2", 137, "killed")).Validity, Is.EqualTo(Validity.Valid));

    [Test]
    public void Clients_that_are_not_served_say_what_they_were_told()
    {
        var stuck = LivenessVerdict.Of(10, isHealed: true, [], ["n1", "n2"], []);
        Assert.That(LivenessVerdict.WithError(stuck, "stream not found").Summary, Is.EqualTo("clients of n1, n2 completed no operation within 10 s of the last heal; the last error was: stream not found"));
        Assert.That(LivenessVerdict.WithError(stuck, null), Is.EqualTo(stuck));
        Assert.That(LivenessVerdict.WithError(stuck, new string('x', 300)).Summary, Does.EndWith("xxx..."));
    }
}
