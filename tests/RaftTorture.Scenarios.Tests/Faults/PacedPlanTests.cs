using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Schedules;
using RaftTorture.Scenarios.Tests.Fakes;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Tests.Faults;

public sealed class PacedPlanTests
{
    private static readonly Plan Default = new() { Seed = 1 };

    private static IEnumerable<Plan> PlansForFamilies =>
    [
        Default with { NemesisIntervalSeconds = 4 },
        Default with { NemesisStablePeriodSeconds = 10 },
        Default with { NodeTargets = ["primary"] },
        Default with { PartitionTargets = ["halves"] },
        Default with { Triggers = ["kill when leader-elected"] },
        Default with { Availability = 0.5 },
        Default with { Nodes = ["a", "b"] },
    ];

    [Test]
    public void A_new_plan_uses_the_paced_schedule_and_the_mixed_workload() =>
        Assert.That((Default.Nemesis.Single(), Default.Workload, Default.Concurrency), Is.EqualTo(("paced", "mixed", 40)));

    [TestCaseSource(nameof(PlansForFamilies))]
    public void A_setting_of_the_random_schedule_selects_that_schedule(Plan plan) =>
        Assert.That((string.Join(',', plan.Nemesis), plan.Concurrency), Is.EqualTo(("partition,kill,pause", plan.Nodes.Length)));

    [Test]
    public void A_key_count_selects_the_register_workload() =>
        Assert.That((Default with { KeyCount = 1 }).Workload, Is.EqualTo("register"));

    [TestCase("paced,kill", "register", 3)]
    [TestCase("partition,kill", "mixed", 3)]
    [TestCase("partition,kill", "register", null)]
    public void A_plan_that_depends_on_the_revision_records_the_latest(string nemesis, string workload, int? revision) =>
        Assert.That((Default with { Nemesis = [.. nemesis.Split(',')], Workload = workload }).Revision, Is.EqualTo(revision));

    [TestCase("paced", true)]
    [TestCase("all", false)]
    public void Only_paced_plans_get_clock_faults_in_the_local_world(string nemesis, bool hasClock) =>
        Assert.That(NemesisCatalog.Kinds(Default with { Nemesis = [nemesis] }).Contains(FaultKind.Clock), Is.EqualTo(hasClock));

    [Test]
    public void A_revision_of_a_later_version_is_refused() =>
        Assert.That(PlanValidation.Problems(Default with { Revision = 99 }).Single(), Does.StartWith("unknown revision 99"));

    [Test]
    public void A_setting_that_would_be_ignored_is_refused() => Assert.That(
        PlanValidation.Problems(Default with { Nemesis = ["paced"], NemesisIntervalSeconds = 1 }).Single(),
        Does.StartWith("the nemesis paced cannot be combined with a nemesis interval"));

    [Test]
    public void The_plan_of_a_run_names_the_families_that_were_available()
    {
        var plan =
            NemesisCatalog.WithFamilies(Default with { World = WorldCatalog.Netns }, kind => kind is FaultKind.Kill or FaultKind.Power);

        Assert.That(plan.Nemesis, Is.EqualTo(new[] { "paced", "kill", "power" }));
        Assert.That(NemesisCatalog.WithFamilies(plan, _ => true).Nemesis, Is.EqualTo(plan.Nemesis));
    }

    [TestCase("blackout", true, Validity.Valid, "1 fault was confirmed and healed; fault kinds not injected: pause")]
    [TestCase("blackout", false, Validity.Unknown, "kill (n1) was not confirmed: seen")]
    [TestCase(ReplicaExam.Examination, true, Validity.Unknown, "no fault was injected: increase the time limit")]
    public void Some_fault_must_take_effect_before_the_replicas_are_read(string cause, bool isConfirmed, Validity validity, string summary)
    {
        var kill = new Receipt(FaultKind.Kill, "kill", "n1", IsHeal: false, isConfirmed, "seen", 0, 1) { Cause = cause };

        var verdict = FaultsVerdict.CheckPaced([FaultKind.Kill, FaultKind.Pause], [kill, kill with { IsHeal = true, Cause = null }]);

        Assert.That((verdict.Validity, verdict.Summary), Is.EqualTo((validity, summary)));
    }

    [TestCase(true, Validity.Valid)]
    [TestCase(false, Validity.Unknown)]
    public void A_link_that_still_looks_slow_may_be_healed_again(bool isConfirmedLater, Validity validity)
    {
        var heal = new Receipt(FaultKind.Packet, "stop-packet", "all", IsHeal: true, Confirmed: false, "slow", 2, 3) { Cause = "packet" };
        var fault = heal with { F = "start-packet", IsHeal = false, Confirmed = true, StartNs = 0 };

        var verdict = FaultsVerdict.CheckPaced([FaultKind.Packet], [fault, heal, heal with { Confirmed = isConfirmedLater, StartNs = 4 }]);

        Assert.That(verdict.Validity, Is.EqualTo(validity));
    }

    [Test]
    public void A_campaign_varies_the_size_of_paced_clusters_unless_its_flags_give_one()
    {
        var plan = new CampaignPlan { Worlds = ["local"], Seeds = 3, Nemeses = ["paced", "kill"] };

        Assert.That(CampaignCase.Of(plan).Select(each => each.Nodes), Is.EqualTo(new int?[] { 5, null, 3, null, 4, null }));
        Assert.That(CampaignCase.Of(plan with { RunFlags = ["--node-count=3"] })[0].Nodes, Is.Null);
    }

    /// <summary>Every operation times out. Until a given time, the schedule is asked only twice a second.</summary>
    [TestCase(0, Validity.Invalid)]
    [TestCase(20_000, Validity.Invalid)]
    [TestCase(int.MaxValue, Validity.Unknown)]
    public void An_outage_is_a_finding_unless_the_harness_itself_was_stalled_to_its_end(int lateMs, Validity validity)
    {
        var paced = ScheduleCatalog.Create(Default).Start(WorkloadCatalog.Create(Default, new PlainData()), new(ReportsLeader: true));
        var faults = paced.Faults;
        for (var ms = 10; paced.Progress()?.Summary.Contains("no client was served") != true && ms < 300_000; ms += ms < lateMs ? 500 : 10)
        {
            var context = new Context(ms * 1_000_000L, ms, [0]);
            if (paced.Load.Next(context) is Step<Operation>.Emit sent)
                paced.Load.Observe(new(sent.Worker, sent.Item, new Completion.Unknown("timeout")));
            faults.Next(context);
        }

        Assert.That(paced.Progress()!.Summary, Does.Contain("no client was served"));
        Assert.That(paced.Progress()!.Validity, Is.EqualTo(validity));
    }
}
