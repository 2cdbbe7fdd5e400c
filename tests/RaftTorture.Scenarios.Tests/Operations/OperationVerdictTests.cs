using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Explicit;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Operations;

namespace RaftTorture.Scenarios.Tests.Operations;

public class OperationVerdictTests
{
    private static readonly Verdict Consistent = new("linearizable", Validity.Valid, "");
    private static readonly Verdict Passed = new(OperationVerdict.Name, Validity.Valid, "");
    private static readonly Verdict Stuck = OperationVerdict.NoCatchUp.ToVerdict("n3 is behind");
    private static readonly Verdict Refused = Stuck with { Facts = [.. Stuck.Facts, OperationVerdict.Refusal] };

    [Test]
    public void Only_the_wiped_or_moved_node_may_refuse_to_run([Values("empty-disk", "new-address")] string operation)
    {
        Assert.That(Decide(operation, failsOn: false, Consistent, Refused), Is.EqualTo((Validity.Valid, operation)));
        Assert.That(Decide(operation, failsOn: true, Consistent, Refused), Is.EqualTo((Validity.Invalid, "")));
        Assert.That(Decide(operation, failsOn: false, Consistent, Stuck), Is.EqualTo((Validity.Invalid, "")));
        Assert.That(Decide(operation, failsOn: false, Consistent, CrashOf("n1"), Passed), Is.EqualTo((Validity.Invalid, "")));
    }

    [Test]
    public void A_second_cluster_is_a_finding() => Assert.That(
        Decide("empty-disk", failsOn: false, Consistent, OperationVerdict.OwnCluster.ToVerdict("")), Is.EqualTo((Validity.Invalid, "")));

    [TestCase("n3", 134, 11, true)]
    [TestCase("n3", 134, 9, false)]
    [TestCase("n3", 139, 11, false)]
    [TestCase("n1", 134, 11, false)]
    public void Only_an_exit_of_the_wiped_node_after_its_wipe_is_a_refusal(string node, int code, long ns, bool isRefusal)
    {
        var exit = new NodeExit(node, code, "") { ClockNs = 100 + ns };

        Assert.That(OperationVerdict.IsRefusal(exit, startNs: 100, [ReceiptOf(new Fault.Wipe("n3"))]), Is.EqualTo(isRefusal));
    }

    [Test]
    public void The_panic_of_a_wiped_node_does_not_hide_that_of_an_intact_one()
    {
        LogLine[] lines = [new("n1", 1, 12, "panic: out of range"), new("n3", 1, 11, "panic: out of range")];

        var verdict = LogsVerdict.Check(new(), OperationVerdict.ExcuseRefusals(lines, [ReceiptOf(new Fault.Wipe("n3"))]));

        Assert.That(verdict!.NodeFailures!.Select(failure => failure.Node), Is.EqualTo(["n1"]));
    }

    [Test]
    public void Wrong_data_after_an_address_change_fails_in_addition_to_the_warning() => Assert.That(
        Decide("new-address", failsOn: false, Consistent with { Validity = Validity.Invalid }, Refused),
        Is.EqualTo((Validity.Invalid, "new-address")));

    [Test]
    public void A_script_that_gave_up_does_not_pass() => Assert.That(
        Decide("empty-disk", failsOn: false, Consistent, Passed with { Validity = Validity.Unknown }), Is.EqualTo((Validity.Unknown, "")));

    [TestCase("single-node", Validity.Unknown)]
    [TestCase("empty-disk", Validity.Invalid)]
    public void A_crash_before_the_first_fault_is_excused_only_in_a_single_node_cluster(string operation, Validity validity)
    {
        Verdict[] parts = [Consistent, CrashOf("n1")];

        var kept = OperationVerdict.Excuse(new() { Seed = 1, Operation = operation }, parts, receipts: [], new());

        Assert.That(kept.Max(part => part.Validity), Is.EqualTo(validity));
    }

    [Test]
    public void A_shutdown_causes_a_warning_only_if_the_node_had_to_be_killed_after_its_stop_signal()
    {
        var clean = ReceiptOf(new Fault.Shutdown(["n3"]));
        var late = clean with { Killed = ["n3"] };

        Assert.That(OperationVerdict.CheckShutdowns([clean], new()), Is.Null);
        Assert.That(Summarize([OperationVerdict.CheckShutdowns([late], new())!]), Is.EqualTo((Validity.Valid, "slow-shutdown")));
        Assert.That(OperationVerdict.CheckShutdowns([late], new() { FailOn = ["slow-shutdown"] })!.Validity, Is.EqualTo(Validity.Invalid));
    }

    [TestCase(null, "n3 did not exit within 10 s of SIGTERM,")]
    [TestCase("3 s of SIGINT", "n3 did not exit within 3 s of SIGINT,")]
    public void The_warning_about_a_slow_shutdown_names_the_limit_that_applied(string? limit, string expected)
    {
        var late = ReceiptOf(new Fault.Shutdown(["n3"])) with { Killed = ["n3"], StopLimits = limit is null ? null : [limit] };

        Assert.That(OperationVerdict.CheckShutdowns([late], new())!.Warning, Does.StartWith(expected));
    }

    [Test]
    public void A_scenario_can_shut_a_node_down_but_cannot_wipe_or_move_it() =>
        Assert.That(FaultText.Names.Intersect(["shutdown", "wipe", "change-address"]), Is.EqualTo(["shutdown"]));

    private static Verdict CrashOf(string node) => ProcessesVerdict.Of([new NodeExit(node, 134, "aborted")]);

    private static Receipt ReceiptOf(Fault fault) => RecordedFaults.CreateReceipt(fault, confirmed: true, "", 10, 11);

    private static (Validity, string) Decide(string operation, bool failsOn, params Verdict[] parts)
    {
        var fault = ReceiptOf(operation == "empty-disk" ? new Fault.Wipe("n3") : new Fault.ChangeAddress("n3"));
        var checks = new NodeChecks { FailOn = failsOn ? [operation] : [] };
        return Summarize(OperationVerdict.Excuse(new() { Seed = 1, Operation = operation }, parts, [fault], checks));
    }

    private static (Validity, string) Summarize(IReadOnlyList<Verdict> parts)
    {
        var run = Verdict.Compose("run", parts);
        return (run.Validity, string.Join(' ', OperationVerdict.WarningsOf(run).Select(warning => warning.Id)));
    }
}
