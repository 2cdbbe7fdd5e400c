using System.Collections.Immutable;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Engine.Jobs;
using RaftTorture.Engine.Points;
using RaftTorture.Engine.Verdicts;
using RaftTorture.Running;
using RaftTorture.Running.Files;
using RaftTorture.Running.Tests.Fakes;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Schedules;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems;
using RaftTorture.TestKit;

namespace RaftTorture.Engine.Tests;

/// <summary>A run that has tested nothing is not valid, and a verdict says what was not tested.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class UntestedRunTests : IDisposable
{
    private readonly Store _store = new();

    public void Dispose() => _store.Dispose();

    [Test, Slow]
    public async Task A_plan_that_names_no_nemesis_has_the_default_faults()
    {
        var cluster = new MemoryCluster();
        await _store.RunAsync(
            new Plan { Seed = 1, RateHz = 5000, QuietSeconds = 0, TimeLimitSeconds = 1, NemesisIntervalSeconds = 0.05 }, cluster);

        Assert.That(
            cluster.Applied.Select(fault => fault.Kind).Distinct(),
            Is.EquivalentTo(new[] { FaultKind.Partition, FaultKind.Kill, FaultKind.Pause }));
    }

    [TestCase("write", Validity.Unknown, "nothing was tested: 2 changes were acknowledged")]
    [TestCase("read", Validity.Valid, "the history is linearizable")]
    public void A_valid_run_needs_a_read_of_at_least_one_key(string last, Validity validity, string summary)
    {
        var write = new HistoryEvent { Index = 0, TimeNs = 0, Process = new ProcessId(1), Type = EventType.Invoke, F = "write", Key = "a" };
        HistoryEvent[] invocations = [write with { Value = Value.Of(7) }, write with { F = last, Key = "b" }];
        var history = invocations.SelectMany(e => new[] { e, e with { Type = EventType.Ok } }).Select((e, i) => e with { Index = i });
        var evidence = new RunEvidence([.. history], [], [new Verdict(LivenessVerdict.Name, Validity.Valid, "recovered")], []);

        var verdict = RunVerdict.Decide(
            Store.Quick, new RandomSchedule(Store.Quick), new LinearizabilityChecker(), evidence, _store.NewDirectory());

        Assert.That(verdict.Validity, Is.EqualTo(validity));
        Assert.That(verdict.Summary, Does.StartWith(summary));
    }

    [Test]
    public async Task The_verdict_of_a_plan_without_faults_says_so()
    {
        var run = await _store.RunAsync(Store.Quick with { Nemesis = [] }, new MemoryCluster());

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Valid), run.Verdict.Summary);
        Assert.That(run.Verdict.Summary, Does.EndWith("; no fault was injected"));
    }

    [Test]
    public async Task Traces_that_were_asked_for_and_not_written_leave_the_run_unknown()
    {
        var run = await _store.RunAsync(Store.Quick with { NodeArguments = [.. NodeArgument.Trace] }, new MemoryCluster());

        Assert.That(run.Verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(run.Verdict.Summary, Is.EqualTo("there is no trace.ndjson in the data directory of n1, n2, n3, n4, n5"));
        Assert.That(_store.CheckAgain().Verdict.Summary, Is.EqualTo(run.Verdict.Summary));
    }

    [Test, Slow]
    public async Task Nodes_that_never_report_their_status_are_not_said_to_have_caught_up()
    {
        var run = await _store.RunAsync(Store.Quick with { LivenessSeconds = 2 }, new MemoryCluster { StatusThrows = true });

        Assert.That(run.Verdict.Parts.Single(part => part.Checker == "liveness").Summary, Does.Not.Contain("caught up"));
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task A_crash_point_sweep_that_finds_no_points_is_unknown(bool onlyLists)
    {
        var (validity, output) = await SweepAsync(new MemoryCluster(), onlyLists);

        Assert.That(validity, Is.EqualTo(Validity.Unknown));
        Assert.That(output, Does.Contain("? unknown: no point was seen").And.Not.Contain("0 of 0"));
    }

    [TestCase(SystemCallKind.Rename, Validity.Unknown)]
    [TestCase(SystemCallKind.Flush, Validity.Valid)]
    public async Task A_crash_point_sweep_is_valid_only_if_nodes_fsync_under_load(SystemCallKind action, Validity expected)
    {
        var passes = 0;
        ImmutableArray<PointCount> Passed() => [new PointCount(new SystemCallPoint(action, "/log"), Math.Min(passes++, 1))];

        var (validity, output) = await SweepAsync(new MemoryCluster { Points = Passed }, onlyLists: false);

        Assert.That(validity, Is.EqualTo(expected), output);
        Assert.That(output, Does.Contain("1 of 1 crash tests: 0 invalid, 0 unknown"));
        Assert.That(output.Contains("no fsync was seen under load"), Is.EqualTo(expected == Validity.Unknown));
    }

    [Test]
    public async Task A_crash_point_sweep_that_runs_out_of_budget_is_valid_only_with_the_minimum_coverage()
    {
        var passes = 0;
        ImmutableArray<PointCount> Passed() => passes++ == 0 ? []
            : [new(new SystemCallPoint(SystemCallKind.Flush, "/log"), 1), new(new SystemCallPoint(SystemCallKind.Flush, "/vote"), 1)];
        await SweepAsync(new MemoryCluster { Points = Passed }, onlyLists: false);
        var journal = Directory.GetFiles(_store.Root, "strikes.jsonl", SearchOption.AllDirectories).Single();
        File.WriteAllLines(journal, File.ReadAllLines(journal).Take(1));

        var strict = await SweepAsync(new MemoryCluster(), onlyLists: false, budgetHours: 0, minCoverage: 51);
        var lenient = await SweepAsync(new MemoryCluster(), onlyLists: false, budgetHours: 0, minCoverage: 50);

        Assert.That((strict.Validity, lenient.Validity), Is.EqualTo((Validity.Unknown, Validity.Valid)), lenient.Output);
        Assert.That(lenient.Output, Does.Contain("1 of 2 crash tests: 0 invalid, 0 unknown; not all were run: 50 % covered"));
    }

    [Test]
    public void The_results_of_crash_points_are_not_resumed_after_the_program_has_changed()
    {
        var (program, folder) = (Path.Combine(_store.Root, "node"), Path.Combine(_store.Root, Store.Quick.Name));
        var system = new SystemFactory("own", _ => throw new InvalidOperationException("no cluster is started")) { Files = _ => [program] };
        var run = new TestRun(Store.Quick, () => RunDirectory.At(folder)) { System = system, CleanupFailed = _ => { } };
        SweepsAfterOpening("first build");
        Directory.Move(Directory.GetDirectories(folder).Single(), Path.Combine(folder, "20200101T000000Z"));

        Assert.That((SweepsAfterOpening("first build"), SweepsAfterOpening("second build")), Is.EqualTo((1, 2)));

        int SweepsAfterOpening(string build)
        {
            File.WriteAllText(program, build);
            PointSweep.InStore(_store.Root, run, TextWriter.Null);
            return Directory.GetDirectories(folder).Length;
        }
    }

    private async Task<(Validity Validity, string Output)> SweepAsync(
        MemoryCluster cluster, bool onlyLists, int budgetHours = 1, int minCoverage = 100)
    {
        using var output = new StringWriter();
        var sweep = PointSweep.InStore(_store.Root, _store.TestRunOf(Store.Quick, cluster), output);
        var options = new PointSweepOptions(TimeSpan.FromHours(budgetHours), new JobPool(1, output.WriteLine), Program: [])
        {
            OnlyLists = onlyLists,
            MinCoveragePercent = minCoverage,
        };
        var validity = await sweep.PlayAsync(options, CancellationToken.None);
        return (validity, output.ToString());
    }
}
