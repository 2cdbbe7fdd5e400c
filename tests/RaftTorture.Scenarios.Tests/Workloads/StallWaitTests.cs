using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Tests.Workloads;

public sealed class StallWaitTests
{
    [TestCase(Validity.Invalid, 9)]
    [TestCase(Validity.Invalid, 90, 0)]
    [TestCase(Validity.Invalid, 25, 25, 25)]
    [TestCase(Validity.Unknown, 30, 30, 30)]
    public void A_stall_is_a_finding_if_it_outlasts_the_overload(Validity expected, params int[] latePercents)
    {
        var wait = new StallWait();

        var goesOn = latePercents.Select(percent => wait.EndRound(percent, 100)).ToList();

        Assert.That(goesOn.IndexOf(false), Is.EqualTo(latePercents.Length - 1));
        Assert.That(wait.Excuse(new(LivenessVerdict.Name, Validity.Invalid, "n3 is behind")).Validity, Is.EqualTo(expected));
    }

    [TestCase(false, Validity.Valid)]
    [TestCase(true, Validity.Unknown)]
    public void A_recovery_passes_only_within_the_first_round(bool isLate, Validity expected)
    {
        var wait = new StallWait();

        _ = isLate && wait.EndRound(50, 100);

        Assert.That(wait.Excuse(new(LivenessVerdict.Name, Validity.Valid, "recovered")).Validity, Is.EqualTo(expected));
    }
}
