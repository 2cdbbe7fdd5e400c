using RaftTorture.Checking.Checkers;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Tests.Fakes;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Schedules;
using RaftTorture.TestKit;

namespace RaftTorture.Engine.Tests;

/// <summary>Nodes that are stopped and started again, on a schedule that each test gives.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class StoppedNodeTests : IDisposable
{
    private static readonly Fault Pause = new Fault.Pause(["n1"]);
    private static readonly Fault Kill = new Fault.Kill(["n1"]);
    private static readonly Fault Partition = new Fault.Partition("one", [new Link("n1", "n2")]);

    private readonly Store _store = new();

    public void Dispose() => _store.Dispose();

    [TestCase("pause")]
    [TestCase("kill")]
    public async Task A_pause_or_kill_is_unconfirmed_if_the_node_keeps_responding(string nemesis)
    {
        var run = await RunWhileServedAsync(nemesis, answeredBy: node => node);

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(run.Verdict.Summary, Does.StartWith($"{nemesis} (n1) was not confirmed: n1 kept running"));
        Assert.That(_store.CheckAgain().Verdict.Summary, Is.EqualTo(run.Verdict.Summary));
    }

    [TestCase("n2")]
    [TestCase(null)]
    public async Task Clients_of_a_paused_node_may_be_served_by_others(string? answeredBy)
    {
        var run = await RunWhileServedAsync("pause", _ => answeredBy);

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Valid), run.Verdict.Summary);
    }

    [Test, Slow]
    public async Task A_restart_that_waits_for_a_partition_to_heal_does_not_block_that_heal()
    {
        var healed = new TaskCompletionSource();
        var cluster = new MemoryCluster
        {
            Applying = (fault, timeout) => fault switch
            {
                Fault.Start => healed.Task.WaitAsync(timeout),
                Fault.HealPartition => Task.FromResult(healed.TrySetResult()),
                _ => Task.CompletedTask,
            },
        };

        var run = await RunAsync(["partition", "kill"], cluster, Script(Partition, Kill, Kill.Heal!, Partition.Heal!));

        Assert.That(run.Receipts.Select(receipt => receipt.F), Is.EqualTo(new[] { "start-partition", "kill", "stop-partition", "start" }));
        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Valid), run.Verdict.Summary);
    }

    [Test]
    public async Task A_start_that_fails_is_repeated_after_the_faults()
    {
        var starts = 0;
        var cluster = new MemoryCluster { ThrowOn = fault => fault is Fault.Start && ++starts == 1 };

        var run = await RunAsync(["kill"], cluster, Script(Kill, Kill.Heal!));

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Valid), run.Verdict.Summary);
        Assert.That(
            run.Verdict.Parts.Single(part => part.Checker == FaultsVerdict.Name).Summary, Does.EndWith("1 heal had to be repeated"));
    }

    [Test]
    public async Task A_node_that_never_becomes_ready_gets_two_start_attempts_and_leaves_the_run_unknown()
    {
        var cluster = new MemoryCluster { ThrowOn = fault => fault is Fault.Start };

        var run = await RunAsync(["kill"], cluster, Script(Kill));

        Assert.That(run.Receipts.Select(receipt => receipt.F), Is.EqualTo(new[] { "kill", "start", "start" }));
        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Unknown));
    }

    [TestCase(false, Validity.Invalid)]
    [TestCase(true, Validity.Unknown)]
    [Slow]
    public async Task A_node_that_exits_at_every_start_is_a_finding_unless_it_was_removed(bool isRemoved, Validity expected)
    {
        var cluster = new MemoryCluster { ExitsAtStart = true, ThrowOn = fault => fault is Fault.Grow };

        var run = await RunAsync(["kill"], cluster, isRemoved ? Script(Kill, new Fault.Shrink("n1")) : Script(Kill));

        Assert.That(run.Verdict.Validity, Is.EqualTo(expected), run.Verdict.Summary);
    }

    /// <summary>The fault lasts until a client of its node has been served three times, so that one operation lies wholly inside.</summary>
    private Task<RunRecord> RunWhileServedAsync(string nemesis, Func<string, string?> answeredBy)
    {
        var (served, isStopped) = (0, false);
        var cluster = new MemoryCluster
        {
            AnsweredBy = answeredBy,
            Before = (node, _, _) => Task.FromResult(isStopped && node == "n1" ? Interlocked.Increment(ref served) : 0),
        };
        var faults = new Phases<Fault>([Script(nemesis == "pause" ? Pause : Kill), new Until(() => (isStopped = true) && served >= 3)]);
        return RunAsync([nemesis], cluster, faults);
    }

    private async Task<RunRecord> RunAsync(string[] nemesis, ICluster cluster, IGenerator<Fault> faults)
    {
        var plan = Store.Quick with { Nemesis = [.. nemesis], RateHz = 500 };
        var run = _store.TestRunOf(plan, cluster) with { Schedule = new RandomSchedule(plan) { Faults = faults } };
        return (await run.RunAsync(CancellationToken.None)).Record;
    }

    private static Phases<Fault> Script(params Fault[] faults) =>
        new([.. faults.Select(fault => new Limit<Fault>(1, new Always<Fault>(_ => fault)))]);
}
