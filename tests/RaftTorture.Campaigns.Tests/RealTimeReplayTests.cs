using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Methods;
using RaftTorture.Lockstep;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns.Tests;

/// <summary>A real-time replay that passes shows a fix only if it had what the failure needed.</summary>
public class RealTimeReplayTests : ValidationFixture
{
    private const string SingleNode = "operation: single-node", Graceful = "operation: graceful-restart", Upgrade = "operation: upgrade",
        Paced = "nemesis: [paced, kill]", PacedWithClocks = "nemesis: [paced, kill, clock]";

    private static readonly Dictionary<string, Receipt> Receipts = new()
    {
        ["kill"] = Confirmed(FaultKind.Kill, "kill"),
        ["cut"] = Confirmed(FaultKind.Power, "cut-power"),
        ["stop"] = Confirmed(FaultKind.Kill, "shutdown"),
        ["slow-stop"] = Confirmed(FaultKind.Kill, "shutdown") with { Killed = ["n1"] },
        ["upgrade"] = Confirmed(FaultKind.Restart, "upgrade"),
        ["slow-upgrade"] = Confirmed(FaultKind.Restart, "upgrade") with { Killed = ["n1"] },
        ["snapshot"] = Confirmed(FaultKind.Snapshot, "snapshot"),
        ["refused-snapshot"] = Confirmed(FaultKind.Snapshot, "snapshot") with { Confirmed = false },
    };

    [TestCase(SingleNode, "kill cut", null)]
    [TestCase(SingleNode, "kill", "a power cut")]
    [TestCase(Graceful, "stop", null)]
    [TestCase(Graceful, "stop slow-stop", "a completed shutdown")]
    [TestCase(Graceful, "refused-snapshot stop", "a snapshot")]
    [TestCase(Upgrade, "upgrade", null)]
    [TestCase(Upgrade, "upgrade 2", null)]
    [TestCase(Upgrade, "upgrade 0", "a snapshot")]
    [TestCase(Upgrade, "slow-upgrade", "a completed shutdown")]
    [TestCase(Paced, "kill", null)]
    public async Task A_reproducer_without_needs_requires_what_its_test_attempts(string plan, string replay, string? lacking) =>
        AssertLacks(await RetestAsync(Saved($"plan: {{{plan}, world: netns, seed: 1}}"), RunOf(plan, replay)), lacking);

    [TestCase("nemesis: [paced, kill], workload: register", RetestStatus.NotTriggered)]
    [TestCase("nemesis: [paced, kill], revision: 2", RetestStatus.NotTriggered)]
    [TestCase("nemesis: [kill], workload: mixed", RetestStatus.NotTriggered)]
    [TestCase("nemesis: [kill], workload: mixed, revision: 2", RetestStatus.Fixed)]
    [TestCase("nemesis: [paced, kill], workload: register, revision: 3", RetestStatus.Fixed)]
    [TestCase("nemesis: [kill], workload: register", RetestStatus.Fixed)]
    public async Task A_pass_shows_no_fix_if_the_plan_had_another_schedule(string plan, RetestStatus status)
    {
        var result = await RetestAsync(Saved($"plan: {{{plan}, world: netns, seed: 1}}"), RunOf(plan, "kill"));

        Assert.That(result.Status, Is.EqualTo(status));
    }

    [TestCase("run: {}", "kill", "a power cut")]
    [TestCase("run: {}", "kill cut", null)]
    [TestCase("run: {}\nneeds: []", "kill", null)]
    [TestCase("run: {nemesis: 'paced,kill'}", "kill", null)]
    [TestCase("run: {}\ntrigger: [restart]", "kill", null)]
    [TestCase("run: {}\ntrigger: [snapshot]", "kill cut", "a snapshot")]
    public async Task A_paced_run_needs_a_power_cut_unless_its_reproducer_says_otherwise(string yaml, string replay, string? lacking) =>
        AssertLacks(await RetestAsync(Saved(yaml), RunOf(Paced, replay)), lacking);

    [TestCase(SingleNode, "kill cut", SingleNode, "kill", "a power cut")]
    [TestCase(SingleNode, "kill", SingleNode, "kill", null)]
    [TestCase(Graceful, "stop", Graceful, "slow-stop", "a completed shutdown")]
    [TestCase(Graceful, "slow-stop", Graceful, "slow-stop", null)]
    [TestCase(Graceful, "snapshot stop", Graceful, "stop", "a snapshot")]
    [TestCase(Paced, "kill 3", Paced, "kill 0", "a snapshot")]
    [TestCase(Paced, "kill 3", Paced, "kill 1", null)]
    [TestCase(PacedWithClocks, "kill", Paced, "kill", "clock faults")]
    public async Task A_new_finding_needs_what_its_run_had(string plan, string failing, string replayPlan, string replay, string? lacking)
    {
        var found = await PlayAsync(each => each is { Method: Method.Run, Seed: 1 }
            ? MethodRun.ResultOf(each, RunOf(plan, failing, Validity.Invalid), [Seen("lost-write")], isCutShort: false)
            : null);
        var saved = ReproducerYaml.Write(found.ReproducerOf(found.Findings.Single(each => each.Id == "lost-write")));

        AssertLacks(await RetestAsync(ReproducerYaml.Parse(saved, "a.yaml", Campaign), RunOf(replayPlan, replay)), lacking);
    }

    [TestCase(TriggerClass.Restart, null)]
    [TestCase(TriggerClass.TornWrite, "a power cut")]
    public async Task A_finding_in_an_earlier_trend_needs_a_power_cut_if_its_run_had_one(TriggerClass had, string? lacking) =>
        AssertLacks(await RetestAsync(Saved("run: {}") with { Trigger = new(had, IsTested: false) }, RunOf(Paced, "kill")), lacking);

    [TestCase("kill cut", 1)]
    [TestCase("kill", 0)]
    public void A_campaign_counts_only_the_replays_that_had_what_the_failure_needed(string replay, int runs)
    {
        var known = new Reproducer("lost-write", 1) { World = "netns", System = "my.yaml", Needs = ["power"] };
        var plan = Campaign with { Methods = null, Known = [known] };
        var result = RealCases.ResultOf(CampaignCase.Of(plan)[0], RunOf(Paced, replay), ".");

        Assert.That(new ReplayCount(
            CampaignSummary.Of(plan, Shard.Whole, new([result], [], [])).ResultsFor([known]), null, known.Id).Runs, Is.EqualTo(runs));
    }

    private static void AssertLacks(RetestResult result, string? lacking)
    {
        Assert.That(result.Status, Is.EqualTo(lacking is null ? RetestStatus.Fixed : RetestStatus.NotTriggered));
        Assert.That(result.Evidence, Does.Contain(lacking is null ? "It passed" : $"it may need {lacking}"));
    }

    private static Receipt Confirmed(FaultKind kind, string name) => new(kind, name, "n1", false, true, "", 0, 1) { Nodes = ["n1"] };

    /// <param name="events">Keys of <see cref="Receipts"/>, and the number of snapshots if the status reports them.</param>
    private static RunRecord RunOf(string plan, string events, Validity validity = Validity.Valid)
    {
        var words = events.Split(' ').ToLookup(Receipts.ContainsKey);
        return new(
            PlanYaml.Parse($"{{{plan}, world: netns, seed: 1}}"), [], [.. words[true].Select(word => Receipts[word])], [], [],
            Verdict.Compose("run", [new("linearizable", validity, "seen")]),
            [.. words[false].Select(count => KeyValuePair.Create(RunRecord.Snapshots, count))]);
    }

    private Reproducer Saved(string yaml) => ReproducerYaml.Parse($"id: lost-write\n{yaml}\nreproduced: 9 of 10", "a.yaml", Campaign);

    private async Task<RetestResult> RetestAsync(Reproducer known, RunRecord replay)
    {
        Campaign = Retest.Create(Campaign with { RunsToEnd = true }, [known], areNamed: true);
        return (await PlayAsync(each => MethodRun.ResultOf(each, replay, [], isCutShort: false), "retest")).Retests.Single();
    }
}
