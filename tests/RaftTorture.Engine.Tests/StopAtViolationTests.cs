using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Engine.Methods;
using RaftTorture.Engine.Verdicts;
using RaftTorture.Lockstep;
using RaftTorture.Running;
using RaftTorture.Running.Files;
using RaftTorture.Running.Tests.Fakes;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Schedules;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.TestKit;

namespace RaftTorture.Engine.Tests;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class StopAtViolationTests : IDisposable
{
    /// <summary>A plan with limits far above the duration of any test, so a run that ends must have been stopped.</summary>
    private static readonly Plan Long =
        Store.Quick with { StopAtViolation = true, TimeLimitSeconds = 3600, LivenessSeconds = 3600, OperationTimeoutMs = 50 };

    private readonly Store _store = new();

    public void Dispose() => _store.Dispose();

    [TestCase("register")]
    [TestCase("append")]
    [TestCase("set")]
    public async Task A_run_ends_at_the_first_violation_and_says_so(string workload)
    {
        var watcher = new Watcher();
        var run = await _store.RunAsync(Long with { Workload = workload }, new MemoryCluster { StaleNode = "n4" }, watcher);

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Invalid), run.Verdict.Summary);
        Assert.That(run.Verdict.Summary, Does.Match("^(lost .*; first violation: )?key "));
        Assert.That(run.Verdict.Facts[0].Value, Does.Match("^at the first violation, [0-9.]+ s after the start$"));
        Assert.That(run.Verdict.Parts[0].Validity, Is.EqualTo(Validity.Invalid), "the check of the whole history finds it too");
        Assert.That(run.Phases.Select(phase => phase.Phase), Does.Not.Contain(Phase.Liveness).And.Not.Contain(Phase.FinalReads));
        Assert.That(watcher.Notices, Has.One.StartsWith("stopped at the first violation: key "));
    }

    [Test]
    public async Task A_stopped_run_reads_every_key_again_and_a_wrong_one_through_every_node()
    {
        var run = await _store.RunAsync(Long, new MemoryCluster { StaleNode = "n4" });

        var lastWrite = run.History.Last(e => e is { Type: EventType.Invoke, F: not "read" });
        var readers = run.History.Where(e => e.Type == EventType.Ok && e.F == "read" && e.Index > lastWrite.Index)
            .ToLookup(e => e.Key, e => e.Node);
        Assert.That(readers.Select(key => key.Key), Is.EquivalentTo(run.History.Select(e => e.Key).Distinct()));
        Assert.That(readers[run.Verdict.Violations().First().FirstImpossible.Key].Distinct(), Is.EquivalentTo(run.Plan.Nodes));
    }

    [Test]
    public async Task A_workload_without_a_streaming_checker_stops_too()
    {
        var cluster = new MemoryCluster { Intercept = (_, _) => new Completion.Ok(Value.Of(-7)) };

        var run = await _store.RunAsync(Long with { Workload = "counter", RateHz = 50 }, cluster);

        Assert.That((run.Verdict.Validity, run.Verdict.Facts[0].Key), Is.EqualTo((Validity.Invalid, "stopped")));
    }

    [Test]
    public void A_real_time_test_of_a_validation_stops_unless_its_finding_may_be_open_on_the_baseline([Values] bool hasBaseline)
    {
        var subject = new ValidationSubject(new Plan { Seed = 1 }, null, plan => ResolvedPlan.Resolve(plan, PlanOrigin.Code).Plan);
        var campaign = Validation.Create("night", Plan.ReferenceSystem, "local", minutes: 10, [Method.Run]);
        var test = new CampaignCase(0, "local", Plan.ReferenceSystem, null, null, 1) { Method = Method.Run, TimeLimitSeconds = 60 };

        var plan = subject.PlanOf(test, campaign with { Baseline = hasBaseline ? new("1.3", "older") : null });

        Assert.That(plan.StopAtViolation, Is.EqualTo(!hasBaseline));
    }

    [Test]
    public async Task A_node_that_crashes_stops_the_run()
    {
        var watcher = new Watcher();
        var run = await _store.RunAsync(Long, new MemoryCluster { UnexpectedExits = [new NodeExit("n2", 134, "n2 ended by itself with code 134")] }, watcher);

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Invalid), run.Verdict.Summary);
        Assert.That(watcher.Notices, Has.One.EqualTo("stopped at the first violation: n2 ended by itself with code 134"));
    }

    [Test, Slow]
    public async Task A_node_that_cannot_start_ends_the_run()
    {
        var (watcher, cluster) = (new Watcher(), new MemoryCluster { ExitsAtStart = true });
        var plan = Long with { Scenario = ["kill n2", "heal", "wait 3000s"], RateHz = 50 };

        var run = await (_store.TestRunOf(plan, cluster) with { Observe = _ => watcher }).RunAsync(CancellationToken.None);

        Assert.That(run.Record.Verdict.Validity, Is.EqualTo(Validity.Invalid), run.Record.Verdict.Summary);
        Assert.That(watcher.Notices, Has.One.EqualTo("stopped at the first violation: n2 exits"));
        Assert.That(cluster.Applied.OfType<Fault.Start>().Count(), Is.EqualTo(6), "the step, and the rounds of one heal");
    }

    [Test]
    public void A_logged_failure_is_detected_line_by_line_unless_it_is_ignored_or_excused()
    {
        var check = LogsVerdict.CreateStreaming(new NodeChecks { Ignore = ["on purpose"] });
        const string rust = "thread 'raft' panicked at src/log.rs:7:9:";
        string[] lines = ["elected", "panic: on purpose", rust, "connection refused", rust, "index out of bounds"];

        Assert.That(lines.Select(text => check(new("n1", 1, 0, text)) is not null), Is.EqualTo(lines.Select(text => text == lines[^1])));
        Assert.That(check(new("n1", 1, 0, "panic: disk", IsExcused: true)), Is.Null);
    }

    [Test]
    public async Task A_stopped_run_completes_all_its_operations_before_the_check()
    {
        var run = await _store.RunAsync(Long, new MemoryCluster { StaleNode = "n4" });

        var healNs = run.Phases.Single(phase => phase.Phase == Phase.Check).TimeNs;
        Assert.That(run.History.Where(e => e.TimeNs > healNs), Is.Empty);
        Assert.That(run.History.Count(e => e.Type == EventType.Invoke), Is.EqualTo(run.History.Count(e => e.Type != EventType.Invoke)));
    }

    [Test]
    public async Task A_stopped_run_heals_its_active_faults()
    {
        var isBroken = false;
        var cluster = new MemoryCluster
        {
            StaleNode = "n4",
            Before = (node, _, deadline) => Task.Delay(node != "n4" || Volatile.Read(ref isBroken) ? 0 : Timeout.Infinite, deadline),
        };
        var watcher = new Watcher { OnFault = _ => Volatile.Write(ref isBroken, true) };
        var run = await _store.RunAsync(Long with { Nemesis = ["partition"] }, cluster, watcher);

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Invalid), run.Verdict.Summary);
        Assert.That(cluster.Applied, Is.Not.Empty);
        Assert.That(cluster.Applied[^1].IsHeal, Is.True);
    }

    [Test]
    public async Task A_run_without_a_violation_goes_through_all_phases()
    {
        var run = await _store.RunAsync(Store.Quick with { StopAtViolation = true, OperationsPerKey = 20 }, new MemoryCluster());

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Valid), run.Verdict.Summary);
        Assert.That(run.Phases.Select(phase => phase.Phase), Is.EqualTo(Enum.GetValues<Phase>()));
    }

    [Test]
    public async Task Checking_a_stopped_run_again_gives_the_same_summary()
    {
        var run = await _store.RunAsync(Long, new MemoryCluster { StaleNode = "n4" });

        Assert.That(_store.CheckAgain().Verdict.Summary, Is.EqualTo(run.Verdict.Summary));
    }

    [Test]
    public void A_streaming_violation_that_the_full_check_does_not_confirm_gives_unknown()
    {
        HistoryEvent[] evidence = [new() { Index = 0, TimeNs = 0, Process = new ProcessId(1), Type = EventType.Invoke, F = "read" }];
        var found = new Verdict("streaming", Validity.Invalid, "key k: something") { Evidence = evidence };
        var verdict = RunVerdict.Decide(
            Store.Quick, new RandomSchedule(Store.Quick), new LinearizabilityChecker(),
            new RunEvidence([.. evidence], [], [found], []), _store.NewDirectory());

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(verdict.Summary, Does.Contain("has a bug"));
    }
}
