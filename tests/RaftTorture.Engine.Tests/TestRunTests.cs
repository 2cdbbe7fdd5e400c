using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Files;
using RaftTorture.Running.TestData;
using RaftTorture.Running.Tests.Fakes;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.TestKit;

namespace RaftTorture.Engine.Tests;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class TestRunTests : IDisposable
{
    private static IEnumerable<TestCaseData> Families =>
        FamilyCatalog.All.Select(family => new TestCaseData(family).SetArgDisplayNames(family.Name));

    private readonly Store _store = new();

    public void Dispose() => _store.Dispose();

    [TestCase("register")]
    [TestCase("append")]
    [TestCase("set")]
    public async Task A_correct_cluster_is_valid(string workload)
    {
        var run = await _store.RunAsync(Store.Quick with { Workload = workload, Nemesis = ["all"] }, new MemoryCluster());

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Valid), run.Verdict.Summary);
        Assert.That(run.Verdict.Parts.Select(part => part.Checker), Is.SupersetOf(new[] { "stats", "faults", "liveness" }));
        Assert.That(run.History.Count(e => e.Type == EventType.Ok), Is.GreaterThan(500));
        Assert.That(run.Phases.Select(phase => phase.Phase), Is.EqualTo(Enum.GetValues<Phase>()));
    }

    [Test]
    public async Task A_cluster_that_serves_stale_reads_is_found_invalid()
    {
        var run = await _store.RunAsync(Store.Quick, new MemoryCluster { StaleNode = "n4" });

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Invalid), run.Verdict.Summary);
        Assert.That(run.Verdict.Parts[0].Validity, Is.EqualTo(Validity.Invalid));
    }

    [TestCaseSource(nameof(Families))]
    [Slow]
    public async Task A_fault_family_without_effect_leaves_the_run_unknown_and_is_named_in_the_summary(FaultFamily family)
    {
        var plan = Store.Quick with { World = "netns", Nemesis = [family.Name] };
        var run = await _store.RunAsync(plan, new MemoryCluster { IgnoresFaults = true });

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(run.Verdict.Summary, Does.StartWith($"{run.Receipts[0].F} (").Or.StartWith($"{run.Receipts[1].F} (").Or.StartWith($"no {family.Name} was confirmed"));
        Assert.That(run.Verdict.Summary, Does.Contain("nothing changed"));
    }

    [Test, Slow]
    public async Task A_trigger_fires_while_its_condition_holds_and_is_recorded_as_the_cause_of_the_fault()
    {
        var cluster = new MemoryCluster { Before = (_, _, deadline) => Task.Delay(5, deadline) };
        var plan = Store.Quick with { Nemesis = [], Triggers = ["kill one when write-in-flight"] };
        var run = await _store.RunAsync(plan, cluster);

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Valid), run.Verdict.Summary);
        Assert.That(run.Receipts[0], Has.Property("F").EqualTo("kill").And.Property("Cause").EqualTo(plan.Triggers[0]));
        Assert.That(run.Receipts[0].Evidence, Does.Match("^when write-in-flight: of .+ through n[1-5], [0-9.]+ ms before: seen$"));
    }

    [Test]
    public async Task A_trigger_that_never_fires_leaves_the_run_unknown()
    {
        var cluster = new MemoryCluster { Passed = { ["TimeoutNow"] = 7 } };
        var run = await _store.RunAsync(Store.Quick with { Nemesis = ["kill"], Triggers = ["kill one when message TimeoutNow 1"] }, cluster);

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(run.Verdict.Summary, Does.StartWith("the trigger 'kill one when message TimeoutNow 1' never fired"));
    }

    [TestCase("pause-kill")]
    [TestCase("partition-kill")]
    [Slow]
    public async Task A_fault_sequence_whose_new_leader_never_appears_leaves_the_run_unknown(string sequence)
    {
        var run = await _store.RunAsync(Store.Quick with { Nemesis = [sequence] }, new MemoryCluster());

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(run.Verdict.Summary, Does.StartWith($"the fault sequence {sequence} was never completed"));
    }

    [Test]
    public async Task An_unsupported_fault_is_rejected_before_the_cluster_starts()
    {
        var cluster = new MemoryCluster { Unsupported = FaultKind.Pause };

        var refusal = await Assert.ThrowsAsync<PlanException>(
            () => _store.RunAsync(Store.Quick with { Nemesis = ["kill", "pause"] }, cluster));

        Assert.That(refusal.Message, Is.EqualTo("the local world cannot inject pause faults here: this machine cannot; use another"));
        Assert.That(cluster.IsStarted, Is.False);
    }

    [Test]
    public async Task A_failed_cleanup_is_reported_and_does_not_hide_the_verdict()
    {
        var (failure, reported) = (new ClusterException("it is stuck"), new List<Exception>());
        var run = _store.TestRunOf(Store.Quick, new MemoryCluster { StaleNode = "n4", CleanupFailure = failure });

        var result = await (run with { CleanupFailed = reported.Add }).RunAsync(CancellationToken.None);

        Assert.That(reported, Is.EqualTo(new[] { failure }));
        Assert.That(RunDirectory.Load(result.Directory.Path).Verdict.Validity, Is.EqualTo(Validity.Invalid));
    }

    [Test]
    public async Task A_failed_cleanup_does_not_hide_a_failed_start()
    {
        var cluster =
            new MemoryCluster { StartFailure = new ClusterException("no leader"), CleanupFailure = new ClusterException("it is stuck") };

        var result = await (_store.TestRunOf(Store.Quick, cluster) with { CleanupFailed = _ => { } }).RunAsync(CancellationToken.None);

        Assert.That(result.StartFailure, Is.SameAs(cluster.StartFailure));
        Assert.That((result.Record.Verdict.Validity, result.Record.Verdict.Summary), Is.EqualTo((Validity.Unknown, "no leader")));
    }

    [Test]
    public async Task A_custom_workload_replaces_the_workload_of_the_plan()
    {
        var workload = WorkloadCatalog.Create(Store.Quick with { Workload = "append" }, new NumberedTestData());
        var run = _store.TestRunOf(Store.Quick, new MemoryCluster()) with { Workload = workload };

        var result = await run.RunAsync(CancellationToken.None);

        Assert.That(result.Record.History.Select(e => e.F).Distinct(), Is.EquivalentTo(new[] { Functions.Read, Functions.Append }));
        Assert.That(result.Record.Verdict.Parts[0].Checker, Is.EqualTo(workload.Checker.Name));
    }

    [Test, Slow]
    public async Task Every_fault_is_healed_before_the_run_ends()
    {
        var cluster = new MemoryCluster();
        await _store.RunAsync(Store.Quick with { Nemesis = ["all"], TimeLimitSeconds = 1 }, cluster);

        foreach (var family in cluster.Applied.GroupBy(fault => fault.Kind))
            Assert.That(family.Select(fault => fault.IsHeal), Is.EqualTo(family.Select((_, i) => !family.Key.IsMomentary() && i % 2 == 1)), family.Key.ToString());
        Assert.That(cluster.Applied.GroupBy(fault => fault.Kind).Count(), Is.EqualTo(7));
    }

    [Test]
    public async Task An_unconfirmed_membership_heal_is_retried_at_the_end_until_the_member_is_added_back()
    {
        var attempts = 0;
        var cluster = new MemoryCluster { ThrowOn = fault => fault is Fault.Grow && ++attempts <= 2 };
        var run = await _store.RunAsync(Store.Quick with { Nemesis = ["membership", "kill"], TimeLimitSeconds = 0.3, NemesisIntervalSeconds = 0.1 }, cluster);

        Assert.That(cluster.Applied.OfType<Fault.Shrink>().Count(), Is.Positive);
        Assert.That(run.Receipts.Last(receipt => receipt.Kind == FaultKind.Membership), Has.Property("F").EqualTo("grow").And.Property("Confirmed").True);
        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Valid), run.Verdict.Summary);
    }

    [Test]
    public async Task A_node_that_could_not_be_brought_back_into_the_cluster_need_not_catch_up_and_the_run_is_unknown()
    {
        var cluster = new MemoryCluster { ThrowOn = fault => fault is Fault.Grow, HidesRemovedNodes = true };
        var run = await _store.RunAsync(Store.Quick with { Nemesis = ["membership"], LivenessSeconds = 2 }, cluster);

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(run.Verdict.Summary, Does.StartWith("a membership was not confirmed as healed: no such process"));
        Assert.That(run.Verdict.Parts.Single(part => part.Checker == "liveness").Validity, Is.EqualTo(Validity.Valid));
    }

    [Test]
    public async Task A_fault_that_throws_is_unconfirmed_but_still_healed()
    {
        var cluster = new MemoryCluster { ThrowOn = fault => fault is Fault.Kill };
        var run = await _store.RunAsync(Store.Quick with { Nemesis = ["kill"] }, cluster);

        Assert.That(run.Receipts[0].Confirmed, Is.False);
        Assert.That(run.Receipts[0].Evidence, Is.EqualTo("no such process"));
        Assert.That(run.Receipts[1].F, Is.EqualTo("start"));
    }

    [Test]
    public async Task An_interrupt_heals_and_still_leaves_a_verdict_and_every_file()
    {
        using var interrupt = new CancellationTokenSource();
        var watcher = new Watcher { OnFault = _ => interrupt.Cancel() };
        var plan = Store.Quick with { TimeLimitSeconds = 600, Nemesis = ["partition"] };
        var run = await _store.RunAsync(plan, new MemoryCluster(), watcher, interrupt.Token);

        Assert.That(run.Receipts.Select(receipt => receipt.F), Is.EqualTo(new[] { "start-partition", "stop-partition" }));
        Assert.That(run.Verdict.Summary, Does.StartWith("interrupted"));
        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(run.Verdict.Facts, Has.Member(new KeyValuePair<string, string>("interrupted", "yes")));
        var loaded = RunDirectory.Load(Path.Combine(_store.Root, "latest"));
        Assert.That(loaded.Verdict.Validity, Is.EqualTo(run.Verdict.Validity));
        Assert.That(loaded.History, Is.EqualTo(run.History));
    }

    [TestCase(1, Validity.Unknown)]
    [TestCase(2, Validity.Invalid)]
    [Slow]
    public async Task An_interrupted_run_stops_restarting_a_node_and_blames_it_only_after_two_exits(int exits, Validity expected)
    {
        using var interrupt = new CancellationTokenSource();
        var starts = 0;
        var cluster = new MemoryCluster
        {
            ExitsAtStart = true,
            Applying = (fault, stop) => Task.Delay(fault is Fault.Start && ++starts > exits ? Timeout.Infinite : 0, stop),
        };
        var plan = Store.Quick with { TimeLimitSeconds = 60, Scenario = ["kill n2", "wait 50s"] };
        var test = _store.TestRunOf(plan, cluster) with { Observe = _ => new Watcher { OnFault = _ => interrupt.Cancel() } };

        var run = (await test.RunAsync(interrupt.Token)).Record;

        Assert.That((starts, run.Verdict.Validity), Is.EqualTo((exits + 1, expected)));
        Assert.That(run.Receipts[^1].Evidence, Does.Contain("interrupted"));
    }

    [Test, Slow]
    public async Task A_node_whose_clients_always_time_out_fails_the_liveness_check()
    {
        var cluster = new MemoryCluster { Before = (node, _, deadline) => node == "n3" ? Task.Delay(Timeout.Infinite, deadline) : Task.CompletedTask };
        var run = await _store.RunAsync(Store.Quick with { LivenessSeconds = 3, OperationTimeoutMs = 50 }, cluster);

        var liveness = run.Verdict.Parts.Single(part => part.Checker == "liveness");
        Assert.That(liveness.Validity, Is.EqualTo(Validity.Invalid));
        Assert.That(
            liveness.Summary, Is.EqualTo("clients of n3 completed no operation within 3 s of the last heal; the last error was: timeout"));
    }

    [TestCase(Phase.Liveness, Validity.Unknown)]
    [TestCase(Phase.FinalReads, Validity.Invalid)]
    public async Task An_interrupted_run_is_invalid_if_a_stall_had_already_lasted_for_the_liveness_limit(
        Phase interrupted, Validity validity)
    {
        using var interrupt = new CancellationTokenSource();
        var watcher = new Watcher { OnPhase = InterruptAt };

        var run = await _store.RunAsync(
            Store.Quick with { LivenessSeconds = 0.5 }, new MemoryCluster { LostNodes = ["n4"] }, watcher, interrupt.Token);

        Assert.That(run.Verdict.Validity, Is.EqualTo(validity), run.Verdict.Summary);

        void InterruptAt(Phase phase)
        {
            if (phase == interrupted)
                interrupt.Cancel();
        }
    }

    [Test, Slow]
    public async Task A_node_that_never_reports_its_status_fails_the_liveness_check_although_clients_succeed()
    {
        var run = await _store.RunAsync(Store.Quick with { LivenessSeconds = 0.5 }, new MemoryCluster { LostNodes = ["n4"] });

        var liveness = run.Verdict.Parts.Single(part => part.Checker == "liveness");
        Assert.That(liveness.Validity, Is.EqualTo(Validity.Invalid));
        Assert.That(
            liveness.Summary, Is.EqualTo("n4 did not catch up within 0.5 s of the last heal; n4 answered no request for its status"));
    }

    [TestCase(70, Validity.Invalid, TestName = "A_node_that_crashes_is_a_finding")]
    [TestCase(137, Validity.Unknown, TestName = "A_node_that_somebody_else_killed_makes_the_run_unknown")]
    public async Task A_node_that_exits_without_a_fault_makes_the_run_invalid_or_unknown(int code, Validity validity)
    {
        var run = await _store.RunAsync(Store.Quick, new MemoryCluster { UnexpectedExits = [new NodeExit("n1", code, "n1 ended by itself")] });

        Assert.That(run.Verdict.Validity, Is.EqualTo(validity));
        Assert.That(run.Verdict.Summary, Does.StartWith("n1 ended by itself"));
    }

    [Test]
    public async Task Every_key_is_read_back_at_the_end()
    {
        var run = await _store.RunAsync(Store.Quick with { OperationsPerKey = 20 }, new MemoryCluster());

        var keys = run.History.Select(e => e.Key).OfType<string>().ToHashSet();
        var finalReadsNs = run.Phases.Single(phase => phase.Phase == Phase.FinalReads).TimeNs;
        var readBack = run.History.Where(e => e.TimeNs >= finalReadsNs && e.Type == EventType.Ok).GroupBy(e => e.Key!).ToList();
        Assert.That(keys, Has.Count.GreaterThan(20));
        Assert.That(readBack.Select(key => key.Key), Is.EquivalentTo(keys));
        Assert.That(readBack, Has.All.Matches<IGrouping<string, HistoryEvent>>(key => key!.Select(e => e.Node).Distinct().Count() == 3));
    }

    [Test]
    public async Task The_leader_of_the_highest_term_is_recorded_once()
    {
        var run = await _store.RunAsync(Store.Quick, new MemoryCluster());

        Assert.That(run.Leaders.Select(leader => (leader.Node, leader.Term)), Is.EqualTo(new[] { ("n2", 3L) }));
        Assert.That(run.Claims.Single().Nodes, Is.EqualTo(new[] { "n2", "n3" }), "the old leader still claims to lead");
    }

    [Test, Slow]
    public async Task Failing_leader_polls_give_one_notice_and_leave_the_run_valid()
    {
        var watcher = new Watcher();
        var run = await _store.RunAsync(Store.Quick with { LivenessSeconds = 2 }, new MemoryCluster { StatusThrows = true }, watcher);

        Assert.That(watcher.Notices, Is.EqualTo(new[] { "the leader cannot be determined: no answer" }));
        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Valid), run.Verdict.Summary);
    }

    [Test, Slow]
    public async Task A_leader_poll_that_fails_during_shutdown_gives_no_notice_and_leaves_the_run_valid()
    {
        var watcher = new Watcher();
        var cluster = new MemoryCluster { StatusThrows = true, Observing = end => Task.WhenAny(Task.Delay(Timeout.Infinite, end)) };
        var run = await _store.RunAsync(Store.Quick with { LivenessSeconds = 2 }, cluster, watcher);

        Assert.That(watcher.Notices, Is.Empty);
        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Valid), run.Verdict.Summary);
    }

    [TestCase(null, 0, null)]
    [TestCase(5, 0, false)]
    [TestCase(5, 1, true)]
    public async Task A_run_records_whether_the_status_showed_a_new_snapshot(int? first, int rise, bool? hasSnapshots)
    {
        long? index = first;
        var cluster = new MemoryCluster { StatusOf = node => new(node, 3, node == "n2", 7, 7) { SnapshotIndex = index += rise } };

        var run = await _store.RunAsync(Store.Quick, cluster);

        var count = run.Environment.FirstOrDefault(entry => entry.Key == "snapshots seen").Value;
        Assert.That(count is null ? (bool?)null : count != "0", Is.EqualTo(hasSnapshots));
    }

    [Test]
    public async Task The_observer_is_notified_of_every_operation()
    {
        var watcher = new Watcher();
        var run = await _store.RunAsync(Store.Quick, new MemoryCluster(), watcher);

        Assert.That(watcher.CompletedCount, Is.EqualTo(run.History.Count(e => e.Type == EventType.Invoke)));
    }

    [Test]
    public async Task An_interrupt_while_the_cluster_starts_still_leaves_a_verdict()
    {
        using var interrupt = new CancellationTokenSource();
        await interrupt.CancelAsync();
        var run = await _store.RunAsync(Store.Quick, new MemoryCluster(), interrupt: interrupt.Token);

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(run.History, Is.Empty);
    }
}
