using System.CommandLine;
using RaftTorture.Cli.Commands;
using RaftTorture.Cli.Help;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Cli.Tests;

public class PlanArgumentParserTests
{
    [Test]
    public void Without_flags_five_nodes_get_the_paced_schedule_for_a_minute()
    {
        var plan = Read();

        Assert.That(plan.Nodes, Is.EqualTo(new[] { "n1", "n2", "n3", "n4", "n5" }));
        Assert.That(plan.Nemesis, Is.EqualTo(new[] { "paced" }));
        Assert.That((plan.Seed, plan.TimeLimitSeconds, plan.Concurrency, plan.Workload), Is.EqualTo((Drawn, 60d, 40, "mixed")));
        Assert.That(plan.Name, Is.EqualTo("reference-register"), "scripts know this folder");
    }

    [Test]
    public void A_mutant_is_part_of_the_plan_and_of_the_command_that_repeats_it()
    {
        var plan = Read("--mutant", "q02", "--node-arg=--heartbeat-ms", "--node-arg=20", "--trace");

        Assert.That(MutantArgument.Find(PlanYaml.Parse(PlanYaml.Write(plan))), Is.EqualTo("Q02"));
        Assert.That(RepeatCommand.For(plan, "rt"), Does.EndWith(" --mutant Q02").And.Not.Contain("--node-arg=--mutant"));
        Assert.That(MutantArgument.Set(plan, "D01").NodeArguments, Has.One.EqualTo("--mutant").And.No.Member("Q02"));
    }

    [Test]
    public void Node_arguments_replace_those_of_a_plan_file_but_not_its_mutant()
    {
        var file = Path.GetTempFileName();
        File.WriteAllText(file, "node-arguments: [--old, --mutant, Q02]");

        var (kept, replaced) = (Read("--plan", file, "--node-arg=--new"), Read("--plan", file, "--node-arg=--mutant", "--node-arg=D01"));

        File.Delete(file);
        Assert.That(kept.NodeArguments, Is.EqualTo(new[] { "--new", "--mutant", "Q02" }));
        Assert.That(replaced.NodeArguments, Is.EqualTo(new[] { "--mutant", "D01" }));
    }

    [Test]
    public void Node_arguments_keep_the_trace_of_a_plan_file() => Assert.That(
        ReadWith("node-arguments: [--old, --trace, '{data}/trace.ndjson']", "--node-arg=--new").NodeArguments,
        Is.EqualTo(new[] { "--new", "--trace", "{data}/trace.ndjson" }));

    [Test]
    public void An_empty_node_argument_is_kept() => Assert.That(
        CommandLine.Parse(["run", "--node-arg=--prefix", "--node-arg=", "--node-arg=a=", "--node-arg="]).GetValue<string[]>("--node-arg"),
        Is.EqualTo(new[] { "--prefix", "", "a=", "" }));

    [TestCase("shop", "shop-lock")]
    [TestCase("My shop/2", "My-shop-2-lock")]
    public void A_target_file_gives_a_run_its_name_and_its_first_workload(string name, string expected)
    {
        var file = $"{Path.Combine(Path.GetTempPath(), Path.GetRandomFileName())}.yaml";
        const string request = "{request: GET /, answers: {status: 200, then: ok}}";
        File.WriteAllText(file, $$"""
            name: {{name}}
            command: [node]
            ports: {client: 1}
            workloads:
              lock: {acquire: {{request}}, release: {{request}}, read: {{request}} }
            """);

        var plan = Read("--system", file);

        File.Delete(file);
        Assert.That((plan.Name, plan.Workload), Is.EqualTo((expected, "lock")));
    }

    [Test]
    public void Steps_replace_the_nemesis_and_appear_in_the_command_that_repeats_the_run()
    {
        var plan = Read("--step", "kill leader", "--step", "wait 1s");

        Assert.That((plan.Nemesis.Length, plan.Concurrency), Is.EqualTo((0, 40)));
        Assert.That(PlanYaml.Write(Read([.. RepeatCommand.Arguments(plan)])), Is.EqualTo(PlanYaml.Write(plan)));
    }

    [TestCase("--mutant X99", "mutants list")]
    [TestCase("--mutant Q02 --system etcd", "is for the reference system")]
    public void A_mutant_that_cannot_run_is_refused(string line, string reason) =>
        Assert.That(() => Read(line.Split(' ')), Throws.TypeOf<PlanException>().With.Message.Contains(reason));

    [Test]
    public void Too_many_nodes_are_refused_with_the_limit() =>
        Assert.That(() => Read("--node-count", "2000000000"), Throws.TypeOf<PlanException>().With.Message.Contains("at most 1000,"));

    [Test]
    public void A_shipped_plan_is_found_by_its_name() =>
        Assert.That(Read("--plan", "quick") is { Name: "quick", TimeLimitSeconds: 20 });

    [Test]
    public void The_limits_of_the_checkers_have_flags() =>
        Assert.That(Read("--check-time-limit", "5", "--check-memory", "1000") is { CheckSeconds: 5, CheckBytes: 1000 });

    [TestCase("--concurrency 2n --node-count 3", 6)]
    [TestCase("--concurrency 7", 7)]
    [TestCase("--nodes a,b,c", 24)]
    [TestCase("--nodes a,b,c --nemesis kill", 3)]
    [TestCase("--nodes a,b,c --nemesis-interval 4", 3)]
    [TestCase("-n a -n b", 2)]
    public void Concurrency_may_be_a_multiple_of_the_nodes(string line, int concurrency) =>
        Assert.That(Read(line.Split(' ')).Concurrency, Is.EqualTo(concurrency));

    [TestCase("--node-count 2", "n1 n2")]
    [TestCase("--node-count 2 --bin sh", "n0 n1")]
    [TestCase("--bin sh", "n1 n2 n3 n4 n5")]
    public void Maelstrom_nodes_are_numbered_from_n0_and_others_from_n1(string line, string names) =>
        Assert.That(string.Join(' ', Read(line.Split(' ')).Nodes), Is.EqualTo(names));

    [Test]
    public void The_nemesis_none_selects_no_faults() => Assert.That(Read("--nemesis", "none").Nemesis, Is.Empty);

    [TestCase("--node-count 1", "kill pause")]
    [TestCase("--node-count 1 --bin sh", "pause")]
    [TestCase("--bin sh", "partition pause")]
    [TestCase("--bin sh --availability total", "partition")]
    [TestCase("--bin sh --availability 0.5", "partition pause")]
    public void The_default_nemesis_has_only_the_faults_that_the_plan_allows(string line, string nemesis) =>
        Assert.That(string.Join(' ', Read(line.Split(' ')).Nemesis), Is.EqualTo(nemesis));

    [TestCase("test --bin sh", "", 5, 10, 0, 1000, 200)]
    [TestCase("test --bin sh -w kafka \u2013-nemesis partition --time-limit 12", "partition", 5, 3, 0, 5000, 16)]
    [TestCase("test --bin sh -w kafka -r 9 --nemesis-interval 4 --timeout 7 --max-writes-per-key 8", "", 9, 4, 0, 7, 8)]
    [TestCase("run --bin sh", "partition pause", 200, 5, 2, 3000, 200)]
    [TestCase("test", "paced", 200, 5, 2, 3000, 200)]
    public void Maelstrom_defaults_apply_only_to_the_test_command_with_a_program(
        string line, string nemesis, double rate, double interval, double quiet, int timeoutMs, int perKey)
    {
        var flags = new PlanArgumentParser();
        var command = new DocumentedCommand("run", "") { Aliases = { "test" } };
        flags.AddTo(command);

        var plan = flags.Read(new RootCommand { command }.Parse(line), () => Drawn).Plan;

        Assert.That(string.Join(' ', plan.Nemesis), Is.EqualTo(nemesis));
        Assert.That((plan.RateHz, plan.NemesisIntervalSeconds, plan.QuietSeconds), Is.EqualTo((rate, interval, quiet)));
        Assert.That((plan.OperationTimeoutMs, plan.OperationsPerKey), Is.EqualTo((timeoutMs, perKey)));
        Assert.That(PlanYaml.Write(Read([.. RepeatCommand.Arguments(plan)])), Is.EqualTo(PlanYaml.Write(plan)));
    }

    [Test]
    public void A_flag_overrides_one_field_of_a_plan_file_and_keeps_the_rest()
    {
        var file = Path.GetTempFileName();
        File.WriteAllText(file, PlanYaml.Write(new Plan { Seed = 5, RateHz = 77, Concurrency = 9 }));

        var plan = Read("--plan", file, "--rate", "11");
        File.Delete(file);

        Assert.That((plan.Seed, plan.RateHz, plan.Concurrency), Is.EqualTo((5L, 11d, 9)));
    }

    [Test]
    public void Fields_that_a_plan_file_omits_get_their_defaults()
    {
        var plan = ReadWith("nodes: [a, b, c]\ntime-limit-seconds: 3");

        Assert.That((plan.Seed, plan.Concurrency, plan.TimeLimitSeconds), Is.EqualTo((Drawn, 24, 3d)));
        Assert.That(plan.Nemesis, Is.EqualTo(new[] { "paced" }));
        Assert.That(ReadWith("nodes: [a, b, c]", "--seed", "8").Seed, Is.EqualTo(8));
        Assert.That(ReadWith("nemesis: []\nseed: 3").Nemesis, Is.Empty);
    }

    [Test]
    public void Arguments_after_dashes_override_those_of_a_plan_file()
    {
        const string yaml = "world: maelstrom\nsystem: ./raft.py\nnode-arguments: [--slow]";

        Assert.That(ReadWith(yaml).NodeArguments, Is.EqualTo(new[] { "--slow" }));
        Assert.That(ReadWith(yaml, "--", "--fast").NodeArguments, Is.EqualTo(new[] { "--fast" }));
    }

    private static Plan ReadWith(string yaml, params string[] arguments)
    {
        var file = Path.GetTempFileName();
        File.WriteAllText(file, yaml);
        var plan = Read(["--plan", file, .. arguments]);
        File.Delete(file);
        return plan;
    }

    [TestCaseSource(nameof(Plans))]
    public void The_command_that_repeats_a_plan_gives_that_plan(Plan plan) =>
        Assert.That(PlanYaml.Write(Read([.. RepeatCommand.Arguments(plan)])), Is.EqualTo(PlanYaml.Write(plan)));

    private static IEnumerable<Plan> Plans =>
    [
        new() { Seed = 1 },
        new() { Seed = -3, Workload = "set", Consistency = "snapshot-isolation", Name = "set at night", Nemesis = ["kill", "packet"], TimeLimitSeconds = 7.5 },
        new() { Seed = long.MaxValue, Nodes = ["a", "b", "c"], Concurrency = 12, RateHz = 0.5, NemesisIntervalSeconds = 1.25 },
        new() { Seed = 4, PartitionTargets = ["primary", "bridge"], NodeTargets = ["one"], NodeArguments = ["--heartbeat-ms", "20"], SnapshotThreshold = 0 },
        new() { Seed = 5, World = "docker", ClockFaults = ["drift"], ClockMethod = "faketime", PowerTails = ["torn"], DiskFaults = ["full", "hung"], Corruptions = ["wipe"], PacketBehaviors = ["loss"] },
        new() { Seed = 8, World = "maelstrom", System = "./raft.py", Name = "raft-register", Nemesis = ["pause"], LatencyMs = 2.5, LatencyDist = "uniform", Logged = ["net-recv"], NodeArguments = ["--slow"] },
        new() { Seed = 7, World = "maelstrom", System = "sh", Workload = "broadcast", Topology = "line", ReadsPerElement = 9 },
        new() { Seed = 9, World = "local", System = "etcd", Name = "etcd-register" },
        new() { Seed = 10, World = "netns", System = "etcd", Name = "etcd-register" },
        new() { Seed = 6, NemesisStablePeriodSeconds = 12.5, Triggers = ["kill primary when leader-elected", "pause when follower-behind 9 after 3ms"] },
        new() { Seed = 2, QuietSeconds = 0, LivenessSeconds = 3, OperationTimeoutMs = 50, KeyCount = 2, OperationsPerKey = 9, CheckSeconds = 1, CheckBytes = 4096, StopAtViolation = true },
        new() { Seed = 3, Workload = "txn-append", Name = "reference-txn-append", Availability = 0.75, MaxTransactionLength = 9 },
        new() { Seed = 3, Workload = "txn-append", Consistency = "read-atomic", MinOk = 2.5 },
    ];

    private const long Drawn = 4711;

    internal static Plan Read(params string[] arguments)
    {
        var flags = new PlanArgumentParser();
        var command = new DocumentedCommand("run", "");
        flags.AddTo(command);
        var parsed = command.Parse(arguments);
        Assert.That(parsed.Errors, Is.Empty);
        return flags.Read(parsed, () => Drawn).Plan;
    }
}
