using System.Diagnostics;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Running.Tests.Fakes;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems;

namespace RaftTorture.Engine.Tests;

/// <summary>Runs of a system that promises only that its reads become fresh once it is healthy and idle.</summary>
public sealed class StaleReadTests
{
    private static readonly Plan Promised = Store.Quick with
    {
        System = "etcd",
        SystemOptions = ["reads=serializable"],
        Workload = "register",
        RateHz = 1000,
    };

    [TestCase("reads=serializable", Validity.Valid)]
    [TestCase("reads=linearizable", Validity.Invalid)]
    public async Task Reads_that_are_stale_until_after_the_load_pass_only_with_the_promise(string option, Validity expected)
    {
        using var store = new Store();
        var sinceFinalReads = new Stopwatch();
        var cluster = Lagging(() => sinceFinalReads.ElapsedMilliseconds < 300 ? Value.Absent : null);
        var watcher = new Watcher { OnPhase = phase => (phase == Phase.FinalReads ? sinceFinalReads : null)?.Start() };

        var run = await store.RunAsync(Promised with { SystemOptions = [option] }, cluster, watcher);

        Assert.That((run.Verdict.Validity, store.CheckAgain().Verdict.Validity), Is.EqualTo((expected, expected)), run.Verdict.Summary);
    }

    [Test]
    public async Task A_node_that_stays_behind_for_the_liveness_limit_has_lost_a_write()
    {
        using var store = new Store();

        var run = await store.RunAsync(Promised with { LivenessSeconds = 2 }, Lagging(() => Value.Absent));

        var classes = run.Verdict.Violations().Select(each => each.Class);
        Assert.That(classes, Has.Member(ViolationClass.LostWrite).And.No.Member(ViolationClass.StaleRead));
        Assert.That(store.CheckAgain().Verdict.Summary, Is.EqualTo(run.Verdict.Summary));
    }

    [Test]
    public async Task A_node_that_stays_behind_in_a_healthy_cluster_is_a_finding_even_if_it_recovers_later()
    {
        using var store = new Store();
        var isCured = false;
        var watcher = new Watcher { OnPhase = phase => isCured |= phase == Phase.Heal };
        var plan = Promised with { LivenessSeconds = 2, QuietSeconds = 3, RateHz = 200 };

        await store.RunAsync(plan, Lagging(() => isCured ? null : Value.Absent), watcher);

        Assert.That(store.CheckAgain().Verdict.Violations().Select(each => each.Class), Has.Member(ViolationClass.LostWrite));
    }

    [Test]
    public async Task One_read_of_a_value_that_nobody_wrote_is_a_finding_and_stops_the_run()
    {
        using var store = new Store();
        var reads = 0;
        var cluster = Lagging(() => Interlocked.Increment(ref reads) == 5 ? Value.Of("garbage") : null);

        var run = await store.RunAsync(Promised with { StopAtViolation = true, TimeLimitSeconds = 3600 }, cluster);

        Assert.That(run.Verdict.Violations().Single().Class, Is.EqualTo(ViolationClass.GarbageRead));
    }

    [TestCase("tiny-raft/tiny-raft.yaml", true)]
    [TestCase("etcd", false)]
    public async Task A_finding_of_only_stale_reads_names_the_field_if_the_system_has_a_target_file(string system, bool isNamed)
    {
        using var store = new Store();
        var reads = 0;
        var cluster = Lagging(() => Interlocked.Increment(ref reads) == 20 ? Value.Absent : null);
        var plan = Promised with { System = Shipped(system), SystemOptions = [], KeyCount = 1, OperationsPerKey = 100_000 };

        var run = await store.RunAsync(plan, cluster);

        Assert.That((run.Verdict.Validity, run.Verdict.Summary.Contains("stale-reads")), Is.EqualTo((Validity.Invalid, isNamed)));
    }

    [TestCase("consul.yaml", "reads=consistent", false)]
    [TestCase("consul.yaml", "reads=stale", true)]
    [TestCase("rqlite/rqlite.yaml", "reads=weak", true)]
    [TestCase("nats/nats.yaml", "reads=confirmed", false)]
    [TestCase("dqlite.yaml", "reads=stale", true)]
    [TestCase("vault.yaml", "reads=fresh", false)]
    [TestCase("zookeeper", "reads=local", true)]
    public void The_promise_of_a_shipped_system_follows_its_option(string system, string option, bool expected)
    {
        var plan = new Plan { Seed = 1, System = Shipped(system), SystemOptions = [option] };

        Assert.That(SystemCatalog.Find(plan)!.Checks(plan).AllowsStaleReads, Is.EqualTo(expected));
    }

    private static string Shipped(string system) =>
        Path.HasExtension(system) ? Path.Combine(Schemas.SchemaFile.Repository, "harness", "targets", system) : system;

    /// <param name="answer">What n4 returns for a read; null for the current value.</param>
    private static MemoryCluster Lagging(Func<Value?> answer) => new()
    {
        Intercept = (node, operation) =>
            node == "n4" && operation.F == Functions.Read && answer() is { } value ? new Completion.Ok(value) : null,
    };
}
