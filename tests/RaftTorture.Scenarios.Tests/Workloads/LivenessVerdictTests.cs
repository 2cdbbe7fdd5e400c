using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Tests.Workloads;

public sealed class LivenessVerdictTests
{
    [TestCase(128 + 9, Validity.Unknown)]
    [TestCase(-1, Validity.Unknown)]
    [TestCase(128 + 6, Validity.Invalid)]
    public void A_node_that_was_killed_from_outside_is_not_required_to_recover(int code, Validity expected)
    {
        var verdict = LivenessVerdict.Of(10, isHealed: true, ["n2"], [], [], exits: new NodeExit("n2", code, "node n2 ended"));

        Assert.That(verdict.Validity, Is.EqualTo(expected), verdict.Summary);
    }

    [TestCase(128 + 9, Validity.Unknown)]
    [TestCase(-1, Validity.Unknown)]
    [TestCase(128 + 6, Validity.Invalid)]
    [TestCase(3, Validity.Invalid)]
    public void An_exit_with_an_external_or_unknown_cause_is_not_a_crash(int code, Validity expected) =>
        Assert.That(ProcessesVerdict.Of([new NodeExit("n2", code, "node n2 ended")]).Validity, Is.EqualTo(expected));

    [TestCase("Interrupted system call", Validity.Unknown)]
    [TestCase("Bad file descriptor", Validity.Invalid)]
    public void A_crash_that_crash_points_may_have_caused_is_no_finding_but_wrong_data_is(string error, Validity expected)
    {
        var crash = ProcessesVerdict.Of([new NodeExit("n1", 1, "n1 exited") { Crash = new($"fsync: {error}") }]);
        Verdict[] parts = [crash, new(LivenessVerdict.Name, Validity.Invalid, ""), new("linearizable", Validity.Invalid, "")];

        var validities = InterruptedCalls.Excuse(parts).Select(part => part.Validity);

        Assert.That(validities, Is.EqualTo([expected, expected, Validity.Invalid]));
    }

    [Test]
    public void A_node_that_exits_with_0_gets_advice_about_a_supervisor()
    {
        var verdict = ProcessesVerdict.Of([new NodeExit("n2", 0, "node n2 ended")]);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(verdict.Summary, Does.Contain("supervisor").And.Not.Contain("another program"));
    }

    [Test]
    public void A_recovered_cluster_is_valid_even_if_a_node_was_killed_from_outside() =>
        Assert.That(LivenessVerdict.Of(10, isHealed: true, [], [], [], exits: new NodeExit("n2", 137, "killed")).Validity,
            Is.EqualTo(Validity.Valid));

    [Test]
    public void A_liveness_failure_quotes_the_last_client_error()
    {
        var stuck = LivenessVerdict.Of(10, isHealed: true, [], ["n1", "n2"], []);
        Assert.That(LivenessVerdict.WithError(stuck, "stream not found").Summary, Is.EqualTo("clients of n1, n2 completed no operation within 10 s of the last heal; the last error was: stream not found"));
        Assert.That(LivenessVerdict.WithError(stuck, null), Is.EqualTo(stuck));
        Assert.That(LivenessVerdict.WithError(stuck, new string('x', 300)).Summary, Does.EndWith("xxx..."));
    }
}
