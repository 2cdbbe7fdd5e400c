using RaftTorture.Campaigns;
using RaftTorture.Cli.Campaigns;
using RaftTorture.Cli.Commands;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.Testing;

namespace RaftTorture.Cli.Tests;

/// <summary>Every way of starting a run uses the same defaults.</summary>
public sealed class DefaultsTests
{
    private const string Strongest = "mixed, paced, 40 clients";

    private DirectoryInfo _folder = null!;

    [SetUp]
    public void CreateFolder() => _folder = Directory.CreateTempSubdirectory("raft-torture-defaults-");

    [TearDown]
    public void DeleteFolder() => _folder.Delete(recursive: true);

    [Test]
    public void Flags_files_campaigns_and_unit_tests_get_the_same_workload_schedule_and_clients()
    {
        var campaign = Campaign("systems: [tiny-raft]").Plan;
        var first = CampaignCase.Of(campaign)[0];
        using var system = new ProgramSystem("sh")
        {
            Read = (_, _, _) => Task.FromResult<string?>(null),
            Write = (_, _, _, _) => Task.CompletedTask,
        };

        Plan[] plans =
        [
            RunCommand.Resolve([]).Plan,
            RunCommand.Resolve(["--key-count", "10", "--nemesis-interval", "5"]).Plan,
            FromFile("").Plan,
            FromFile("system: tiny-raft").Plan,
            RunCommand.Resolve([.. first.Flags(), "--system", first.System, "--node-count", $"{first.Nodes}"]).Plan,
            Torture.Completed(new Plan { Seed = 1 }, new TortureTest(system)),
        ];

        Assert.That(plans.Select(Describe), Has.All.EqualTo(Strongest));
        Assert.That(plans.SelectMany(plan => PlanValidation.Problems(plan)), Is.Empty);
    }

    [Test]
    public void A_unit_test_gets_the_liveness_limit_of_its_target_file()
    {
        var file = Path.Combine(_folder.FullName, "slow.yaml");
        File.WriteAllText(file, "command: [sh]\nclient: [sh]\nports: {client: 7001, peer: 7002}\nliveness-seconds: 77\n");
        using var system = new ProgramSystem { TargetFile = file };

        Assert.That(Torture.Completed(new Plan { Seed = 1 }, new TortureTest(system)).LivenessSeconds, Is.EqualTo(77));
    }

    [TestCase(45)]
    [TestCase(20, "--liveness-limit", "20")]
    public void The_liveness_limit_of_the_target_file_applies_unless_the_flag_is_given(int seconds, params string[] flags)
    {
        var target = Path.Combine(_folder.FullName, "slow.yaml");
        File.WriteAllText(target, """
            command: [sh, "{ip}:{port.client}", "{peers}", "{data}"]
            ports: {client: 8000, peer: 8001}
            read: {request: "GET /{key}", answers: [{status: 200, then: ok, value: body}, {status: 404, then: absent}]}
            write: {request: "PUT /{key}", body: "{value}", answers: [{status: 200, then: ok}]}
            liveness-seconds: 45
            """);

        Assert.That(RunCommand.Resolve(["--system", target, .. flags]).Plan.LivenessSeconds, Is.EqualTo(seconds));
    }

    [TestCase("quick")]
    [TestCase("nightly")]
    public void The_general_purpose_built_in_plans_use_the_paced_schedule(string name) =>
        Assert.That(RunCommand.Resolve(["--plan", name]).Plan is { Nemesis: ["paced", ..], Workload: "mixed", Concurrency: 40 });

    [TestCase("nemesis-interval-seconds: 2", "mixed, partition,kill,pause, 5 clients", "because of a nemesis interval")]
    [TestCase("nodes: [a, b]", "mixed, partition,kill,pause, 2 clients", "because of fewer than 3 nodes")]
    [TestCase("availability: 0.5", "mixed, partition,kill,pause, 5 clients", "because of an availability")]
    [TestCase("key-count: 1", "register, paced, 40 clients", "name the workload mixed")]
    public void A_setting_that_makes_the_run_weaker_is_reported_once(string yaml, string resolved, string note)
    {
        var run = FromFile(yaml);

        Assert.That(Describe(run.Plan), Is.EqualTo(resolved));
        Assert.That(run.Notes.Single(), Does.Contain(note));
        Assert.That(ResolvedPlan.Resolve(run.Plan, PlanOrigin.Code).Notes, Is.Empty);
    }

    [TestCase("")]
    [TestCase("{nemesis: [kill], nemesis-interval-seconds: 2}")]
    [TestCase("{workload: register, key-count: 1}")]
    public void An_explicit_workload_or_nemesis_gives_no_notice(string yaml) => Assert.That(FromFile(yaml).Notes, Is.Empty);

    [TestCase("", "local")]
    [TestCase("system: tiny-raft", "netns")]
    [TestCase("{system: tiny-raft, nemesis: [partition]}", "netns")]
    [TestCase("{system: tiny-raft, nemesis: [power]}", "netns")]
    [TestCase("{system: tiny-raft, nemesis: [kill, pause]}", "local")]
    [TestCase("{system: tiny-raft, world: local}", "local")]
    public void A_plan_file_gets_another_world_if_the_local_one_lacks_its_faults(string yaml, string world) =>
        Assert.That(FromFile(yaml).Plan.World, Is.EqualTo(world));

    [TestCase("--concurrency 2n", "a b c", 6, 0)]
    [TestCase("--nodes a,b", "a b", 2, 1)]
    [TestCase("--plan quick", "a b c", 24, 1)]
    public void A_compose_file_decides_the_world_and_the_nodes(string flags, string nodes, int clients, int notes)
    {
        var target = Write("{compose: {file: c.yaml, nodes: [a, b, c]}, data: /data, ports: {client: 1}, client: [sh]}");

        var run = RunCommand.Resolve(["--system", target, .. flags.Split(' ')]);

        Assert.That((run.Plan.World, string.Join(' ', run.Plan.Nodes), run.Plan.Concurrency), Is.EqualTo(("docker", nodes, clients)));
        Assert.That(run.Notes, Has.Length.EqualTo(notes));
    }

    [TestCase("seeds: 1", "sim; mixed; paced")]
    [TestCase("{systems: [reference], controls: [D01]}", "sim; mixed; paced")]
    [TestCase("systems: [reference, tiny-raft]", "netns; mixed; paced")]
    [TestCase("{worlds: [local], run-flags: [--nemesis-interval=2, --no-report]}", "local; mixed; partition,kill,pause")]
    [TestCase("{worlds: [local], nemeses: [kill], run-flags: [--key-count=1]}", "local; register; kill")]
    [TestCase("{worlds: [local], run-flags: [--seed=1, --nemesis=pause]}", "local; mixed; pause")]
    [TestCase("{worlds: [local, maelstrom], systems: [tiny-raft]}", "local maelstrom; ; ")]
    public void A_campaign_takes_the_defaults_of_its_runs(string yaml, string resolved)
    {
        var plan = Campaign(yaml).Plan;

        Assert.That(
            string.Join("; ", new[] { plan.Worlds, plan.Workloads, plan.Nemeses }.Select(names => string.Join(' ', names))),
            Is.EqualTo(resolved));
    }

    [Test]
    public void A_campaign_reports_a_weaker_schedule_once() => Assert.That(
        Campaign("{systems: [etcd, tiny-raft], run-flags: [--db-node-targets=one]}").Notes.Single(),
        Does.Contain("because of fault targets"));

    [Test]
    public void A_shrunk_plan_states_its_world_and_workload_because_their_defaults_could_differ()
    {
        var plan = new Plan { Seed = 1, System = "tiny-raft", World = "local", Workload = "register", Scenario = ["kill n1"] };

        Assert.That(PlanYaml.WriteShort(plan), Does.Contain("world: local").And.Contain("workload: register"));
    }

    private static string Describe(Plan plan) => $"{plan.Workload}, {string.Join(',', plan.Nemesis)}, {plan.Concurrency} clients";

    private ResolvedPlan FromFile(string yaml) => RunCommand.Resolve(["--plan", Write(yaml)]);

    private (CampaignPlan Plan, IReadOnlyList<string> Notes) Campaign(string yaml) =>
        CampaignDefaults.Resolve(CampaignYaml.Load(Write(yaml)));

    private string Write(string yaml)
    {
        var path = Path.Combine(_folder.FullName, "plan.yaml");
        File.WriteAllText(path, yaml);
        return path;
    }
}
