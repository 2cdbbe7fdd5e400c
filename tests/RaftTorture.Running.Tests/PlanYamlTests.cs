using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Running.Tests;

public sealed class PlanYamlTests
{
    [Test]
    public void A_plan_is_unchanged_after_writing_and_parsing()
    {
        var plan = new Plan { Seed = -5, Name = "other", Nodes = ["a", "b"], Nemesis = [], RateHz = 12.5, CheckBytes = 7 };
        var read = PlanYaml.Parse(PlanYaml.Write(plan));

        foreach (var field in typeof(Plan).GetProperties())
            Assert.That(ValueOf(field.GetValue(read)), Is.EqualTo(ValueOf(field.GetValue(plan))), field.Name);
        Assert.That(read.Nodes, Is.EqualTo(plan.Nodes));
        Assert.That(read.Nemesis, Is.Empty);
        Assert.That(PlanYaml.Parse("seed: 3"), Is.EqualTo(new Plan { Seed = 3 }).Using<Plan>((a, b) => a.Seed == b.Seed && a.RateHz == b.RateHz));

        static object? ValueOf(object? value) => value is IEnumerable<string> list ? list.ToArray() : value;
    }

    [Test]
    public void A_file_that_names_no_workload_or_nemesis_has_the_defaults_of_any_plan()
    {
        var plan = PlanYaml.Parse("seed: 3");

        Assert.That((plan.Workload, string.Join(',', plan.Nemesis), plan.Concurrency), Is.EqualTo(("mixed", "paced", 40)));
    }

    /// <summary>YAML names are derived from C# names, so a rename would break the files that users keep and write by hand.</summary>
    [Test]
    public void A_plan_that_the_first_version_wrote_is_still_the_same_plan()
    {
        var read = PlanYaml.Parse("""
            name: all-fields
            seed: 1
            world: docker
            system: etcd
            system-options: [reads=serializable]
            nodes: [a, b, c]
            node-arguments: [--heartbeat-ms, '20']
            snapshot-threshold: 2
            concurrency: 3
            time-limit-seconds: 4.5
            rate-hz: 5.5
            workload: append
            consistency: serializable
            nemesis: [kill, packet]
            partition-targets: [bridge]
            node-targets: [minority]
            packet-behaviors: [loss]
            clock-faults: [drift]
            clock-method: vdso
            power-tails: [torn]
            disk-faults: [full]
            corruptions: [wipe]
            has-other-version: true
            nemesis-interval-seconds: 6.5
            nemesis-stable-period-seconds: 7.5
            triggers: [kill when leader-elected]
            quiet-seconds: 8.5
            liveness-seconds: 9.5
            operation-timeout-ms: 10
            key-count: 11
            operations-per-key: 12
            stop-at-violation: true
            check-seconds: 13.5
            check-bytes: 14
            latency-ms: 15.5
            latency-dist: uniform
            logged: [stderr]
            """);

        Assert.That(PlanYaml.Write(read), Is.EqualTo(PlanYaml.Write(new Plan
        {
            Name = "all-fields",
            Seed = 1,
            World = "docker",
            System = "etcd",
            SystemOptions = ["reads=serializable"],
            Nodes = ["a", "b", "c"],
            NodeArguments = ["--heartbeat-ms", "20"],
            SnapshotThreshold = 2,
            Concurrency = 3,
            TimeLimitSeconds = 4.5,
            RateHz = 5.5,
            Workload = "append",
            Consistency = "serializable",
            Nemesis = ["kill", "packet"],
            PartitionTargets = ["bridge"],
            NodeTargets = ["minority"],
            PacketBehaviors = ["loss"],
            ClockFaults = ["drift"],
            ClockMethod = "vdso",
            PowerTails = ["torn"],
            DiskFaults = ["full"],
            Corruptions = ["wipe"],
            HasOtherVersion = true,
            NemesisIntervalSeconds = 6.5,
            NemesisStablePeriodSeconds = 7.5,
            Triggers = ["kill when leader-elected"],
            QuietSeconds = 8.5,
            LivenessSeconds = 9.5,
            OperationTimeoutMs = 10,
            KeyCount = 11,
            OperationsPerKey = 12,
            StopAtViolation = true,
            CheckSeconds = 13.5,
            CheckBytes = 14,
            LatencyMs = 15.5,
            LatencyDist = "uniform",
            Logged = ["stderr"],
        })));
    }

    [TestCase("", false)]
    [TestCase("liveness-seconds: 20", true)]
    public void A_lockstep_plan_has_a_liveness_limit_only_if_one_was_given(string limit, bool isWritten)
    {
        var plan = PlanYaml.Parse($"seed: 1\nworld: lockstep\n{limit}");

        string[] texts = [PlanYaml.Write(plan), PlanYaml.WriteShort(plan)];

        Assert.That(texts.Select(text => text.Contains("liveness-seconds", StringComparison.Ordinal)), Is.All.EqualTo(isWritten));
    }

    [TestCase("", "plan, line 1: there must be a name and a value on each line, such as seed: 1")]
    [TestCase("# nothing yet", "plan, line 1: there must be a name and a value on each line, such as seed: 1")]
    [TestCase("register", "plan, line 1: there must be a name and a value on each line, such as seed: 1")]
    [TestCase("name: x", "plan, line 1: seed is missing: add one, such as seed: 1")]
    [TestCase("seed: x", "plan, line 1: seed: must be a whole number, not x")]
    [TestCase("seed:", "plan, line 1: seed: must be a whole number")]
    [TestCase("seed: 1.5", "plan, line 1: seed: must be a whole number, not 1.5")]
    [TestCase("seed: [1]", "plan, line 1: seed must be one value")]
    [TestCase("seed: 1\nrate-hz: fast", "plan, line 2: rate-hz: must be a number, such as 1.5, not fast")]
    [TestCase("seed: 1\nrate-hz: 1,5", "plan, line 2: rate-hz: must be a number, such as 1.5, not 1,5")]
    [TestCase("seed: 1\nconcurrency: 9999999999", "plan, line 2: concurrency: must be a whole number up to 2147483647, not 9999999999")]
    [TestCase("seed: 1\nname: [a]", "plan, line 2: name must be one value")]
    [TestCase("seed: 1\nname:", "plan, line 2: name must be a string")]
    [TestCase("seed: 1\n\nnemesis: kill", "plan, line 3: nemesis must be a list: write [kill]")]
    [TestCase("seed: 1\nnemesis: {kill: yes}", "plan, line 2: nemesis must be a list: write [one, two]")]
    [TestCase("seed: 1\nnemesis: [[kill]]", "plan, line 2: an item of nemesis is a list itself")]
    [TestCase("seed: 1\nscenario:\n- kill: leader",
        "plan, line 3: an item of scenario is a mapping, not a text: leave out its colon, or put it in quotes")]
    [TestCase("seed: 1\nratehz: 3", "plan, line 2: unknown field 'ratehz': did you mean rate-hz?")]
    [TestCase("seed: 1\nspeed: 3", "plan, line 2: unknown field 'speed': did you mean seed?")]
    public void An_invalid_plan_is_rejected_with_the_line_and_the_expected_value(string yaml, string message) =>
        Assert.That(() => PlanYaml.Parse(yaml), Throws.TypeOf<PlanException>().With.Message.EqualTo(message));

    /// <summary>YAML 1.1 reads a number with a leading 0 as octal, which no user intends.</summary>
    [TestCase("0415", 415)]
    [TestCase("-7", -7)]
    [TestCase("1_000", 1000)]
    [TestCase("0x1F", 31)]
    public void A_number_is_decimal_unless_it_begins_with_0x(string text, long seed) =>
        Assert.That(PlanYaml.Parse($"seed: {text}").Seed, Is.EqualTo(seed));

    [TestCase("seed: 1\nnodes: [a, b\nnemesis: [kill]\n", 3, "nemesis: [kill]")]
    [TestCase("seed: 1\nnodes: {a: b\n", 2, "nodes: {a: b")]
    [TestCase("name:\u00A0a\nseed: 12", 2, "name:<U+00A0>a. The line is: seed: 12")]
    [TestCase("seed: 1\nname:\u00A0a", 2, "name:<U+00A0>a")]
    [TestCase("seed: 1\nnodes: [a,\u00A0b]", 2, "nodes: [a,<U+00A0>b]")]
    [TestCase("seed: 1\nnodes:\n\u00A0\u00A0- a\n", 3, "<U+00A0><U+00A0>- a")]
    [TestCase("seed: 1\nnodes:\n  -\u00A0a\n", 3, "  -<U+00A0>a")]
    [TestCase("# a\u00A0b\nseed: 1\u202F# why", 2, "seed: 1<U+202F># why")]
    [TestCase("seed: 1\nname: a\nnodes:\n\t- a\n", 4, "<U+0009>- a")]
    [TestCase("seed: 1\r\nname: a\r\n\r\n\tworld: local\r\n", 4, "<U+0009>world: local")]
    [TestCase("seed: 1\nname: \"C:\\data\"\n", 2, "name: \"C:\\data\"")]
    [TestCase("seed: 1\nname: \"\\U99999999\"\n", 2, "name: \"\\U99999999\"")]
    [TestCase("seed: 1\nname:\n\tpath: a\n", 3, "<U+0009>path: a")]
    [TestCase("seed: 1\nname: @home\n", 2, "name: @home")]
    [TestCase("seed: 1\nname: a: b\nworld: local\n", 2, "name: a: b")]
    [TestCase("```yaml\nseed: 1\n```\n", 1, "```yaml")]
    [TestCase("seed: 1\n```\n", 2, "```")]
    public void A_syntax_error_is_reported_with_the_number_and_the_text_of_its_line(string yaml, int line, string text) => Assert.That(
        () => PlanYaml.Parse(yaml, "p.yaml"),
        Throws.TypeOf<PlanException>().With.Message.StartsWith($"p.yaml, line {line}: ").And.Message.EndsWith($": {text}"));

    [TestCase("")]
    [TestCase("null")]
    [TestCase("~")]
    [TestCase("\u00A0a:\u00A0b\u00A0")]
    [TestCase(" a: b  #c, [d] {e} 'f' \"g\"\t\\n\nh\r\n ")]
    [TestCase("--long=aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb  ccccccccccccccccccccccccccccccccccccccccc ddddd")]
    public void Any_text_is_unchanged_after_writing_and_parsing(string argument) =>
        Assert.That(PlanYaml.Parse(PlanYaml.Write(new Plan { Seed = 1, NodeArguments = [argument], Name = $"x{argument}" })), Has.Property("Name").EqualTo($"x{argument}").And.Property("NodeArguments").EqualTo(new[] { argument }));

    [TestCase("True", ExpectedResult = true)]
    [TestCase("TRUE", ExpectedResult = true)]
    [TestCase("False", ExpectedResult = false)]
    [TestCase("FALSE", ExpectedResult = false)]
    public bool Booleans_have_the_spellings_of_yaml(string text) => PlanYaml.Parse($"seed: 1\nstop-at-violation: {text}").StopAtViolation;

    [Test]
    public void Aliases_and_harmless_tabs_and_spaces_are_read()
    {
        var plan = PlanYaml.Parse("seed:\t7\t# a\u00A0comment\nname: a\u00A0b\nnodes: &all [a, b]\nnode-arguments: *all");

        Assert.That((plan.Seed, plan.Name), Is.EqualTo((7, "a\u00A0b")));
        Assert.That(plan.NodeArguments, Is.EqualTo(new[] { "a", "b" }));
    }

    private static TestCaseData[] PastLimits =>
    [
        new($"a: {new string('[', 100_000)}", "limit of 64") { TestName = "Deep_brackets_are_refused" },
        new($"a:\n{string.Concat(Enumerable.Repeat("- ", 100_000))}x", "limit of 64") { TestName = "Deep_dashes_are_refused" },
        new(Aliases(100, 1), "limit of 64") { TestName = "Deep_aliases_are_refused" },
        new($"{Aliases(12, 9)}? *a12\n: 1", "limit of 1,000,000") { TestName = "An_alias_that_grows_exponentially_is_refused" },
    ];

    [TestCaseSource(nameof(PastLimits))]
    public void A_file_beyond_a_limit_is_rejected_with_that_limit(string yaml, string limit) =>
        Assert.That(() => PlanYaml.Parse(yaml), Throws.TypeOf<PlanException>().With.Message.Contains(limit));

    [Test]
    public void A_file_past_the_limit_of_size_is_refused()
    {
        var path = Path.GetTempFileName();
        File.WriteAllText(path, new string('\n', (4 << 20) + 1));

        var refusal = Assert.Throws<PlanException>(() => YamlFile.Read(path));
        File.Delete(path);

        Assert.That(refusal.Message, Does.EndWith("is larger than the limit of 4 MiB"));
    }

    /// <summary>Builds nested lists, each of which has several aliases of the previous one.</summary>
    private static string Aliases(int levels, int copies) => "a0: &a0 x\n" + string.Concat(
        Enumerable.Range(1, levels).Select(n => $"a{n}: &a{n} [{string.Join(", ", Enumerable.Repeat($"*a{n - 1}", copies))}]\n"));

    [Test]
    public void An_unknown_field_without_a_similar_name_is_rejected_with_the_list_of_fields() =>
        Assert.That(
            () => PlanYaml.Parse("seed: 1\nweather: fair"),
            Throws.TypeOf<PlanException>().With.Message.StartsWith("plan, line 2: unknown field 'weather': choose one of name, seed, world, system, "));

    [TestCase("{name: &a 'x', nodes: [*a], seed: 1}")]
    [TestCase("{name: &a x, nodes: [*a], seed: 1}")]
    [TestCase("{seed: 1, nodes: [&a \"x\"], name: &b x}")]
    [TestCase("{&key name: &a !!str x, nodes: [*a], seed: 1}")]
    public void A_scalar_in_a_flow_mapping_may_have_an_anchor(string yaml) =>
        Assert.That(PlanYaml.Parse(yaml), Has.Property("Name").EqualTo("x").And.Property("Nodes").EqualTo(new[] { "x" }));

    [TestCase("seed: [1", "plan, line 1: ")]
    [TestCase("seed: 1\n---\nseed: 2", "plan, line 3: a second document begins here")]
    [TestCase("seed: 1\nseed: 2", "plan, line 2: ")]
    [TestCase("seed: 1\nname: \"a\nworld: local\n", "plan, line 3: ")]
    [TestCase("Here it is.\n\n```yaml\nseed: 1\n```\n", "plan, line 4: ")]
    [TestCase("{seed: &a '1' name: b}", "plan, line 1: ")]
    [TestCase("seed: 1\nnodes: &all [a, *all]", "plan, line 2: the alias *all needs a complete &all before it")]
    [TestCase("seed: 1\n? [a]\n: 1", "plan, line 2: the name of a field must be a string")]
    public void Invalid_yaml_is_rejected_with_a_one_line_message_that_gives_the_line(string yaml, string message)
    {
        var refusal = Assert.Throws<PlanException>(() => PlanYaml.Parse(yaml));

        Assert.That(refusal.Message, Does.StartWith(message).And.Not.Contain("\n"));
    }
}
