using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Tests.Schemas;
using RaftTorture.Running.Tests.Fakes;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Schedules;
using RaftTorture.TestKit;

namespace RaftTorture.Engine.Tests.Workloads;

/// <summary>
/// Real runs of <c>broker.py</c>. It serves only if its configuration file was written, the token was saved, and the step after each start
/// has unsealed it.
/// </summary>
[Platform("Linux"), FullTier]
public sealed class DescribedWorkloadTests : IDisposable
{
    private static readonly string Broker =
        Path.Combine(SchemaFile.Repository, "tests", "RaftTorture.Engine.Tests", "Workloads", "broker.yaml");

    private static readonly Fault Kill = new Fault.Kill(["n1"]);

    private readonly Store _store = new();

    private static Plan Plan => new()
    {
        Seed = 1,
        System = Broker,
        Nodes = ["n1"],
        Nemesis = ["kill"],
        Concurrency = 3,
        RateHz = 100,
        QuietSeconds = 0,
        TimeLimitSeconds = 0,
        MinOk = 0,
        OperationTimeoutMs = 20_000,
    };

    [SetUp]
    public void NeedPython() => BeyondSdk.Need(() => File.Exists("/usr/bin/python3"), "Python 3", "apt-get install python3");

    public void Dispose() => _store.Dispose();

    [TestCase("queue", "0 lost, 0 unexpected")]
    [TestCase("log", "messages were polled in the order of their logs")]
    [TestCase("watch", "in order and without gaps")]
    [TestCase("lock", "linearizable")]
    [TestCase("set", "")]
    public async Task A_correct_node_is_valid_after_a_restart(string workload, string summary)
    {
        var run = await RunAsync(Plan with { Workload = workload }, Kill);

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Valid), run.Verdict.Summary);
        Assert.That(run.Verdict.Summary, Does.Contain(summary));
    }

    [TestCase("queue", "lose-messages", @"confirmed messages: [1-9]\d* lost")]
    [TestCase("log", "reuse-offsets", @"offset \d+ of log test")]
    [TestCase("watch", "skip-event", "1 missed.* received 3 without 2")]
    [TestCase("lock", "grant-twice", "acquire")]
    public async Task A_planted_bug_is_found(string workload, string bug, string summary)
    {
        var run = await RunAsync(Plan with { Workload = workload, SystemOptions = [$"bug={bug}"], LivenessSeconds = 6 }, Kill);

        Assert.That(run.Verdict.Parts[0].Validity, Is.EqualTo(Validity.Invalid), run.Verdict.Parts[0].Summary);
        Assert.That(run.Verdict.Parts[0].Summary, Does.Match(summary));
    }

    [Test]
    public async Task A_log_that_rejects_the_final_message_fails_the_liveness_check()
    {
        var run = await RunAsync(Plan with { Workload = "log", SystemOptions = ["bug=refuse-sends"], LivenessSeconds = 6 }, Kill);

        var liveness = run.Verdict.Parts.Single(part => part.Checker == "liveness");
        Assert.That(liveness.Validity, Is.EqualTo(Validity.Invalid));
        Assert.That(liveness.Summary, Does.Contain("completed no operation").And.Contain("503"));
    }

    [Test]
    public async Task Unreadable_lock_tokens_make_the_run_unknown_and_the_summary_quotes_the_response()
    {
        var run = await RunAsync(Plan with { Workload = "lock", SystemOptions = ["bug=named-tokens"], LivenessSeconds = 2 }, Kill);

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Unknown), run.Verdict.Summary);
        Assert.That(run.Verdict.Summary, Does.Contain("session-"));
    }

    [Test]
    public async Task A_custom_fault_and_checker_from_the_target_file_are_used_and_survive_a_recheck()
    {
        var plan = Plan with { Workload = "register", Nemesis = ["custom"], SystemOptions = ["checker=invalid"] };

        var run = await RunAsync(plan, new Fault.Custom("seal", ["n1"]));

        Assert.That(run.Plan.CustomFaults, Is.EqualTo(new[] { "seal" }));
        Assert.That(run.Receipts.Select(each => (each.F, each.Confirmed)), Is.EqualTo(new[] { ("seal", true), ("stop-seal", true) }));
        var failed = run.Verdict.Parts.Where(part => part.Validity != Validity.Valid).Select(part => (part.Checker, part.Summary));
        var summary = $"the history has {run.History.Length} lines";
        Assert.That(failed, Is.EqualTo(new[] { ("custom:lines", summary) }));
        Assert.That(_store.CheckAgain().Verdict.Summary, Is.EqualTo(summary));
    }

    [TestCase("watch", "in order and without gaps")]
    [TestCase("lock", "linearizable")]
    public async Task The_watch_and_lock_workloads_pass_on_etcd(string workload, string summary)
    {
        BeyondSdk.Need(() => File.Exists("/usr/bin/etcd"), "etcd", "apt-get install etcd-server");

        var run = await RunAsync(Plan with { System = "etcd", Workload = workload }, Kill);

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Valid), run.Verdict.Summary);
        Assert.That(run.Verdict.Summary, Does.Contain(summary));
    }

    [Test]
    public void An_unknown_custom_fault_is_rejected_with_the_list_of_known_ones() => Assert.That(
        () => RunAsync(Plan with { Nemesis = ["custom"], CustomFaults = ["sael"] }, Kill),
        Throws.TypeOf<PlanException>().With.Message.StartsWith("unknown nemesis 'sael': choose from seal, "));

    /// <summary>However slow the machine is, clients complete 60 operations before the fault, and 60 after its heal.</summary>
    private async Task<RunRecord> RunAsync(Plan plan, Fault fault)
    {
        var healedAt = 0;
        Watcher? watcher = null;
        watcher = new Watcher { OnFault = receipt => healedAt = receipt.IsHeal ? watcher!.CompletedCount : healedAt };
        var run = new TestRun(plan, () => _store.NewDirectory())
        {
            Observe = _ => watcher,
            WritesReport = _ => false,
            CleanupFailed = failure => Assert.Fail(failure.Message),
            Schedule = new RandomSchedule(fault is Fault.Custom custom ? plan with { CustomFaults = [custom.Name] } : plan)
            {
                Faults = new Phases<Fault>(
                [
                    new Until(() => watcher.CompletedCount >= 60),
                    new Limit<Fault>(1, new Always<Fault>(_ => fault)),
                    new Limit<Fault>(1, new Always<Fault>(_ => fault.Heal!)),
                    new Until(() => healedAt > 0 && watcher.CompletedCount >= healedAt + 60),
                ]),
            },
        };
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        return (await run.RunAsync(timeout.Token)).Record;
    }
}
