using System.Collections.Immutable;
using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Explicit;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Schedules;
using RaftTorture.Scenarios.Tests.Fakes;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Tests.Faults;

/// <summary>Explicit faults: their text, their roles, and how a recorded run becomes a scenario.</summary>
public sealed class ScenarioTests
{
    private const long MillisecondNs = 1_000_000;

    private static readonly Plan Default = new() { Seed = 1, World = WorldCatalog.Netns };

    private static IEnumerable<string> Families => FamilyCatalog.All.Select(family => family.Name);

    [Test]
    public void A_shutdown_of_a_scenario_pauses_no_other_node() =>
        Assert.That(((Fault.Shutdown)FaultText.Parse(["shutdown", "n1"])).Stalled.Length, Is.Zero);

    [TestCase("kill n1", "kill", "start")]
    [TestCase("pause n1", "pause", "resume")]
    [TestCase("shutdown n1", Fault.Shutdown.Name, "start")]
    [TestCase("cut-power n1", "cut-power", "restore-power")]
    [TestCase("shrink n1", "shrink", "grow")]
    [TestCase("replace n1", "replace", "grow")]
    [TestCase("bump-clock n1 offset-ms=5", "bump-clock", "reset-clock")]
    [TestCase("strobe-clock n1 delta-ms=5 period-ms=5", "strobe-clock", "reset-clock")]
    [TestCase("drift-clock n1 ppm=5", "drift-clock", "reset-clock")]
    [TestCase("break-disk n1 trouble=full", "fill-disk", "mend-disk")]
    [TestCase("corrupt n1 damage=truncate seed=1", "truncate", "mend-data")]
    [TestCase("starve-cpu n1 percent=5", "starve-cpu", "release-cpu")]
    [TestCase("squeeze-memory n1 percent=95", "squeeze-memory", "release-memory")]
    [TestCase("strike-point n1 strike=kill before flush wal", "kill-at-point", "leave-point")]
    [TestCase("restart-storm n1 times=3 gap-ms=50", "restart-storm", null)]
    public void A_fault_and_its_heal_keep_their_names_in_the_history(string step, string name, string? healName)
    {
        var fault = FaultText.Parse(step.Split(' '));

        Assert.That((fault.F, fault.Heal?.F), Is.EqualTo((name, healName)));
    }

    [Test]
    public void The_losses_of_a_node_have_the_names_that_verdicts_look_for() => Assert.That(
        (new Fault.Wipe("n1").F, new Fault.ChangeAddress("n1").F), Is.EqualTo((Fault.Wipe.Name, Fault.ChangeAddress.Name)));

    [TestCaseSource(nameof(Families))]
    public void Every_generated_fault_is_parsed_back_from_its_text(string name)
    {
        var draw = FamilyCatalog.All.Single(family => family.Name == name).Draw(Default with { HasOtherVersion = true });
        var random = new SeededRandom(1);
        var faults = Enumerable.Range(0, 100).Select(_ => draw(Default.Nodes, new("n2", []) { Primaries = ["n2"] }, ref random));

        Assert.That(faults.OfType<Fault>().ToList(), Is.Not.Empty.And.All.Matches<Fault>(fault =>
        {
            var read = ((ScenarioStep.Inject)ScenarioStep.Parse(FaultText.Write(fault!))).Fault;
            return (read, fault) switch
            {
                (Fault.Partition a, Fault.Partition b) => a.Cut.ToHashSet().SetEquals(b.Cut) && a.Mode == b.Mode,
                (Fault.Packet a, Fault.Packet b) => a.Links.ToHashSet().SetEquals(b.Links) && a with { Links = b.Links } == b,
                _ => read.Description == fault!.Description && FaultText.Write(read) == FaultText.Write(fault),
            };
        }));
    }

    [TestCase("explode leader", "must begin with wait, heal, repeat or a fault, not 'explode': break-disk")]
    [TestCase("kill", "names no node")]
    [TestCase("kill n9", "has the unknown node 'n9': choose from leader, follower")]
    [TestCase("kill leader hard=true", "has the unknown field 'hard': it has none")]
    [TestCase("bump-clock leader", "lacks offset-ms: add offset-ms=a whole number")]
    [TestCase("break-disk leader trouble=wet", "has 'wet' for trouble: write full|slow|hung|failing")]
    [TestCase("packet all delay-ms=-1 jitter-ms=0", "has '-1' for delay-ms: write a whole number from 0")]
    [TestCase("packet all delay-ms=1 jitter-ms=0 loss-percent=150", "has '150' for loss-percent: write a number from 0 to 100")]
    [TestCase("strobe-clock leader delta-ms=5 period-ms=0", "has '0' for period-ms: write a whole number from 1")]
    [TestCase("shrink all", "names several nodes")]
    [TestCase("partition leader>", "has the unknown node ''")]
    [TestCase("wait 5", "has the invalid time '5': write a time")]
    [TestCase("wait for nothing", "is not a valid wait")]
    [TestCase("heal pause", "heals nothing")]
    [TestCase("", "is empty")]
    public void A_wrong_step_is_refused_in_one_line(string step, string why) => Assert.That(
        PlanValidation.Problems(Default with { Scenario = ["kill n1", step] }).Single(), Does.StartWith($"the step '{step}' {why}"));

    [Test]
    public void A_scenario_must_fit_its_plan()
    {
        Assert.That(Problem(Default with { Scenario = ["kill leader"], Nemesis = ["kill"] }), Does.Contain("cannot be combined"));
        Assert.That(Problem(Default with { Scenario = ["repeat", "kill leader"] }), Does.Contain("comes after repeat"));
        Assert.That(Problem(Default with { Scenario = ["cut-power all"], World = "local" }), Does.Contain("not possible in the local"));
        Assert.That(
            NemesisValidation.Unseen(Default with { Scenario = ["kill n1", "pause follower"] }, "mine", tellsLeader: false, _ => true),
            Has.One.Items.And.One.StartsWith("mine does not report its leader, which the step 'pause follower' needs"));

        static string Problem(Plan plan) => PlanValidation.Problems(plan).Single();
    }

    [Test]
    public void The_target_leader1_stays_bound_to_one_node_and_leader_means_the_current_leader()
    {
        var faults = Run("partition leader1", "wait for new leader", "pause leader", "kill leader1", "heal pause", "heal");

        Assert.That(faults.Select(each => $"{each.Fault.F} {each.Fault.Description}"), Is.EqualTo(new[]
        {
            "start-partition listed: n1>n2 n1>n3 n1>n4 n1>n5 n2>n1 n3>n1 n4>n1 n5>n1",
            "pause n2", "kill n1", "resume n2", "stop-partition all links restored", "start n1",
        }));
        Assert.That(faults[1].AtMs, Is.InRange(1000, 1010), "as soon as n2 leads");
    }

    [Test]
    public void Followers_are_different_nodes_that_do_not_lead()
    {
        var faults = Run("pause follower1", "kill follower2 follower3", "pause follower", "heal pause follower1");

        Assert.That(faults.Take(3).SelectMany(each => each.Fault.Holds), Is.EquivalentTo(new[] { "n2", "n3", "n4", "n5" }));
        Assert.That(faults.Skip(3).Select(each => each.Fault), Is.EqualTo(new[] { faults[0].Fault.Heal }));
    }

    [Test]
    public void A_scenario_repeats_until_the_time_limit_and_finishes_its_last_round() => Assert.That(
        string.Join(' ', Run("kill n3", "wait 25s", "repeat").Select(each => each.Fault.F)),
        Is.EqualTo("kill start kill start kill start"));

    [Test]
    public void The_data_of_a_majority_is_never_damaged_and_the_run_is_then_unknown()
    {
        var plan = Default with { Scenario = ["corrupt n1 n2 n3 damage=wipe seed=1"] };

        Assert.That(Run([.. plan.Scenario]), Is.Empty);
        var verdict = FaultsVerdict.Of(NemesisCatalog.Kinds(plan), [], RequiredReceipt.Of(plan));
        Assert.That((verdict.Validity, verdict.Summary[..15]), Is.EqualTo((Validity.Unknown, "step 1 (corrupt")));
    }

    [Test]
    public void Recorded_faults_become_steps_with_the_roles_that_they_hit()
    {
        var (cut, pause, kill) = (Isolate("n4"), new Fault.Pause(["n1"]), new Fault.Kill(["n4", "n5"]));
        var recorded = new RecordedFaults(
            Default.Nodes,
            [At(1000, cut), At(2500, pause), At(3000, pause.Heal), At(3500, cut.Heal), At(20_000, kill), At(21_000, kill.Heal)],
            [new(0, "n4", 1), new(2000 * MillisecondNs, "n1", 2)]);

        Assert.That(Text(0, 1, 2), Is.EqualTo(
            "partition leader1, wait up to 4s for new leader, wait 500ms, pause leader, wait 500ms, heal pause, wait 500ms, "
            + "heal partition, wait 2s, kill leader1 follower, wait 1s, heal kill, wait 1s"));
        Assert.That(Text(2), Is.EqualTo("kill follower1 follower2, wait 1s, heal kill, wait 1s"));
        Assert.That(recorded.Suspects([2600 * MillisecondNs]), Is.EqualTo(new[] { 1, 0 }), "the kill came too late to be a cause");
        Assert.That(
            ScenarioSentence.Of(Default with { Scenario = [.. Text(0).Split(", "), "repeat"] }),
            Is.EqualTo("Cut off the leader, wait for a new leader, wait 1.5s, heal the partition, wait 2s, and repeat that for 60 s."));

        string Text(params int[] kept) => string.Join(", ", recorded.Scenario(kept).Select(step => step.Text));
    }

    [Test]
    public void Without_a_known_leader_recorded_faults_keep_their_nodes()
    {
        var mute = new Fault.Partition("one-way", PartitionShapes.Mute(Default.Nodes, "n3"), CutMode.Requests);

        var steps = new RecordedFaults(Default.Nodes, [At(0, mute), At(0, new Fault.Kill(Default.Nodes))], []).Scenario([0, 1]);

        Assert.That(steps.Select(step => step.Text).Take(2), Is.EqualTo(new[] { "partition n3>others mode=requests", "kill all" }));
    }

    [Test]
    public void Faults_recorded_by_an_earlier_version_cannot_be_turned_into_steps() => Assert.That(
        () => new RecordedFaults(Default.Nodes, [At(0, Isolate("n1")) with { Step = null }], []),
        Throws.TypeOf<PlanException>().With.Message.Contains("run it again"));

    private static Fault.Partition Isolate(string node) => new("one", PartitionShapes.Isolate(Default.Nodes, node));

    private static Receipt At(long ms, Fault fault) =>
        new(fault.Kind, fault.F, fault.Description, fault.IsHeal, Confirmed: true, "seen", ms * MillisecondNs, ms * MillisecondNs)
        {
            HealedBy = fault.Heal?.Description,
            Step = fault.IsHeal ? null : FaultText.Write(fault),
        };

    /// <summary>Runs steps in virtual time. n1 leads for a second, and then n2.</summary>
    private static List<(long AtMs, Fault Fault)> Run(params ImmutableArray<string> steps)
    {
        var plan = Default with { Scenario = steps };
        var script = ScheduleCatalog.Create(plan).Start(WorkloadCatalog.Create(plan, new PlainData(), []), new(ReportsLeader: true)).Faults;
        var (applied, inForce) = (new List<(long, Fault)>(), ImmutableArray<Fault>.Empty);
        for (var nowMs = 0L; nowMs < 200_000; nowMs += 5)
        {
            var view = new ClusterView(nowMs < 1000 ? "n1" : "n2", inForce) { Observations = new() { Elections = nowMs < 1000 ? 1 : 2 } };
            if (script.Next(new Context(nowMs * MillisecondNs, 0, [0]) { Cluster = view }) is not Step<Fault>.Emit { Item: var fault })
                continue;
            applied.Add((nowMs, fault));
            inForce = fault.IsHeal ? inForce.RemoveAll(other => fault.Equals(other.Heal)) : inForce.Add(fault);
        }

        return applied;
    }
}
