using RaftTorture.Cli.Simulations.Plans;
using RaftTorture.Mutants;
using RaftTorture.Replica;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Simulation.Points;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Cli.Tests;

/// <summary>Tests the plan file of a simulated run.</summary>
public class RecordedRunTests
{
    private static readonly Mutant Broken = MutantCatalog.All.Single(mutant => mutant.Id == "D01");

    [Test]
    public void A_written_plan_is_read_back_with_every_setting_fault_and_operation([Range(1, 40)] int seed)
    {
        var plan = SwarmPlanGenerator.Of((ulong)seed);
        var written = RecordedRunYaml.Write(new RunResult(plan, null, 7, 0, 0, 0), Broken);
        var read = RecordedRunYaml.Parse(written, "plan.yaml");

        Assert.That(read.Plan.ToString(), Is.EqualTo(plan.ToString()));
        Assert.That(read.Plan.Faults.Select(fault => fault.ToString()), Is.EqualTo(plan.Faults.Select(fault => fault.ToString())));
        Assert.That((read.Mutant, read.Hash), Is.EqualTo((Broken, (ulong?)7)));
        Assert.That(RecordedRunYaml.Write(new RunResult(read.Plan, null, 7, 0, 0, 0), Broken), Is.EqualTo(written));
    }

    [Test]
    public void A_plan_file_alone_reproduces_the_run_with_the_same_hash()
    {
        var drawn = SimulatedRun.Of(SwarmPlanGenerator.Of(3), Broken.Hooks);
        var written = SimulatedRun.Of(drawn.WithOperations(), Broken.Hooks);
        var read = RecordedRunYaml.Parse(RecordedRunYaml.Write(written, Broken), "plan.yaml");

        Assert.That(SimulatedRun.Of(read.Plan, read.Hooks).Hash, Is.EqualTo(read.Hash).And.EqualTo(drawn.Hash));
    }

    [TestCase(PointFaultKind.Power, "strike: power (before|after) [^,]+ 2, with: n[0-9], for-ms: 400}")]
    [TestCase(PointFaultKind.Wipe, "strike: wipe after send [^,]+ 2, with: n[0-9], for-ms: 400}")]
    [TestCase(PointFaultKind.Late, "strike: late before send [^,]+ 2, for-ms: 60}")]
    public void A_fault_at_a_point_is_written_as_text_and_read_back(PointFaultKind kind, string words)
    {
        var strikes = PointStrike.Of(PointRecording.Of(PointScene.StepByStep, 1, ReplicaHooks.None));
        var run = new RunResult(strikes.First(strike => strike.Fault.Strike is { Number: 2, Effect: var effect } && effect == kind).Plan(), null, 7, 0, 0, 0);
        var written = RecordedRunYaml.Write(run, mutant: null);

        Assert.That(written, Does.Match($"fault: strike-point, aim: n[0-9], {words}"));
        Assert.That(RecordedRunYaml.Write(run with { Plan = RecordedRunYaml.Parse(written, "plan.yaml").Plan }, mutant: null), Is.EqualTo(written));
    }

    [Test]
    public void An_edited_plan_is_not_compared_with_the_recorded_hash()
    {
        var written = RecordedRunYaml.Write(new RunResult(new RunPlan { Seed = 1 }, null, 7, 0, 0, 0), mutant: null);

        Assert.That(RecordedRunYaml.Parse($"# a remark\n{written}", "plan.yaml").Hash, Is.EqualTo(7));
        Assert.That(RecordedRunYaml.Parse(written.Replace("nodes: 3", "nodes: 5", StringComparison.Ordinal), "plan.yaml").Hash, Is.Null);
    }

    [TestCase("", "line 1: there must be a name and a value on each line")]
    [TestCase("nodes: 3", "line 1: seed is missing")]
    [TestCase("seed: 1\nnods: 3", "line 2: unknown field 'nods': did you mean nodes?")]
    [TestCase("seed: 1\nnodes: many", "line 2: nodes: must be a whole number up to 2147483647, not many")]
    [TestCase("seed: 1\nnodes: 0", "line 2: there must be 1 to 9 nodes")]
    [TestCase("seed: 1\nanimal: unicorn", "line 2: unknown mutant 'unicorn'")]
    [TestCase("seed: 1\nmutant: C01\nanimal: C02", "line 2: mutant and animal mean the same and differ")]
    [TestCase("seed: 1\nfaults:\n- {at-ms: 5, fault: kil, aim: n1, for-ms: 9}", "line 3: unknown fault 'kil': did you mean kill?")]
    [TestCase("seed: 1\nfaults:\n- {at-ms: 5, fault: kill, aim: n1}", "line 3: for-ms is missing")]
    [TestCase("seed: 1\nfaults:\n- {at-ms: 5, fault: kill, aim: me, for-ms: 9}", "line 3: aim: 'me' is not a node id")]
    [TestCase("seed: 1\nfaults:\n- {at-ms: 5, fault: kill, aim: n4, for-ms: 9}", "line 3: there is no n4 among 3 nodes and 0 spares")]
    [TestCase("seed: 1\nfaults:\n- {at-ms: 9000, fault: blackout, for-ms: 9}",
        "line 3: at-ms must be at least 0 and less than faults-for-ms (8000)")]
    [TestCase("seed: 1\nread-mode: guess", "line 2: read-mode: must be one of read-index, lease, not guess")]
    [TestCase("seed: 1\noperations:\n- {at-us: 1, client: 9, operation: read, key: x}", "line 3: client must be 0 to 3; got 9")]
    [TestCase("seed: 1\nfaults:\n- {at-ms: 5, fault: strike-point, aim: n1, strike: flush, for-ms: 9}",
        "line 3: strike: 'flush' is not a fault at a point: write, for example, power before flush /log-* 2")]
    [TestCase("seed: 1\nfaults:\n- {at-ms: 5, fault: strike-point, aim: n1, strike: kill before read log, for-ms: 9}",
        "line 3: strike: 'kill before read log' has the invalid point 'read log'")]
    [TestCase("seed: 1\nfaults:\n- {at-ms: 5, fault: strike-point, aim: n1, strike: kill before flush log during start, for-ms: 9}",
        "line 3: strike: 'kill before flush log during start' must have only kill,")]
    [TestCase("seed: 1\nfaults:\n- {at-ms: 5, fault: strike-point, aim: n1, strike: eio before flush log, for-ms: 9}",
        "line 3: strike: 'eio before flush log' has the unknown fault 'eio': choose from kill, power, lose, wipe, repeat, late")]
    [TestCase("seed: 1\nfaults:\n- {at-ms: 5, fault: strike-point, aim: n1, strike: late before flush log, for-ms: 9}",
        "line 3: strike: 'late before flush log' applies only to messages")]
    [TestCase("seed: 1\nfaults:\n- {at-ms: 5, fault: strike-point, aim: n1, strike: repeat after send VoteReply, for-ms: 9}",
        "line 3: strike: 'repeat after send VoteReply' cannot affect a message after it was sent: write before")]
    [TestCase("seed: 1\nfaults:\n- {at-ms: 5, fault: strike-point, aim: n1, strike: kill before flush log, with: n7, for-ms: 9}", "line 3: there is no n7")]
    [TestCase("seed: [", "line 1: ")]
    public void An_invalid_plan_is_reported_with_file_line_and_reason(string yaml, string complaint) =>
        Assert.That(() => RecordedRunYaml.Parse(yaml, "plan.yaml"), Throws.InstanceOf<PlanException>().With.Message.StartsWith($"plan.yaml, {complaint}"));
}
