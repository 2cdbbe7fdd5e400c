using System.Collections.Immutable;
using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Triggers;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Tests.Fakes;

namespace RaftTorture.Scenarios.Tests.Faults;

public sealed class TriggerTests
{
    private const long Ms = 1_000_000;

    private static readonly Plan Plan = new() { Seed = 1, Nemesis = [], NemesisIntervalSeconds = 1, TimeLimitSeconds = 60 };

    private static readonly TestCaseData[] ParsedTriggers =
    [
        new("kill primary when leader-elected", "kill", "primary", new Condition.LeaderElected(), 0),
        new("partition when follower-behind 500", "partition", null, new Condition.FollowerBehind(500), 0),
        new("kill primary when message InstallSnapshot 3 after 20ms",
            "kill", "primary", new Condition.MessagePassed("InstallSnapshot", 3), 20),
        new("partition one when snapshot-sent", "partition", "one", new Condition.SnapshotSent(), 0),
        new("  power all   when write-in-flight after 1ms", "power", "all", new Condition.WriteInFlight(), 1),
        new("kill when log-matches stopped after flush", "kill", null, new Condition.LogMatches("stopped after flush"), 0),
        new(@"pause that-node when log-matches before term \d+ after 5ms",
            "pause", "that-node", new Condition.LogMatches(@"before term \d+"), 5),
    ];

    [TestCaseSource(nameof(ParsedTriggers))]
    public void A_trigger_is_parsed_into_family_target_condition_and_delay(
        string text, string family, string? target, Condition condition, int afterMs)
    {
        var trigger = TriggerText.Parse(text);

        Assert.That((trigger.Family.Name, trigger.Target), Is.EqualTo((family, target)));
        Assert.That((trigger.Condition, trigger.AfterMs), Is.EqualTo((condition, afterMs)));
    }

    [TestCase("kill primary", "is not of the form FAMILY [TARGET] when CONDITION [after Nms]: write, for example, kill primary when leader-elected")]
    [TestCase("meteor when leader-elected", "has the unknown fault 'meteor': choose from partition, kill,")]
    [TestCase("kill bridge when leader-elected", "has the unknown target 'bridge': choose from one, minority,")]
    [TestCase("packet one when leader-elected", "has a target, but packet takes none")]
    [TestCase("kill when pigs fly", "has the invalid condition 'pigs fly': choose from leader-elected, "
        + "follower-behind ENTRIES, snapshot-sent, message KIND N, write-in-flight")]
    [TestCase("kill when follower-behind many", "has the invalid condition 'follower-behind many': choose from")]
    [TestCase("kill when message Hello 1", "has the unknown message 'Hello': choose from RequestVote, VoteReply, AppendEntries,")]
    [TestCase("kill when snapshot-sent after lunch", "has the invalid delay 'lunch': write a time up to 600000ms, such as after 5ms")]
    [TestCase("kill that-node when snapshot-sent", "has the unknown target 'that-node': choose from one,")]
    [TestCase("kill when log-matches after 5ms", "has the invalid condition 'log-matches': choose from")]
    public void A_malformed_trigger_is_rejected_with_the_valid_choices(string text, string why) =>
        Assert.That(PlanValidation.Problems(Plan with { Triggers = [text] }).Single(), Does.StartWith($"the trigger '{text}' {why}"));

    [Test]
    public void A_message_trigger_needs_a_world_that_can_read_messages() =>
        Assert.That(
            PlanValidation.Problems(Plan with { World = "netns", Triggers = ["kill when message TimeoutNow 1"] }).Single(),
            Does.Contain("use --world local"));

    [Test]
    public void A_trigger_hits_a_moment_that_random_faults_rarely_hit()
    {
        var triggered = Hits(Plan with { Triggers = ["kill one when leader-elected"] });
        var drawn = Hits(Plan with { Nemesis = ["kill"], NodeTargets = ["one"] });

        Assert.That(triggered, Is.EqualTo(1));
        Assert.That(drawn, Is.LessThan(0.1));
    }

    [Test]
    public void A_trigger_waits_for_its_delay_and_records_what_it_observed()
    {
        var struck = Play(Plan with { Triggers = ["kill n1 when leader-elected after 30ms".Replace("n1", "one")] }).First(each => !each.Fault.IsHeal);

        Assert.That(struck.AtNs, Is.EqualTo(3030 * Ms).Within(3 * Ms));
        Assert.That(struck.Cause!.Evidence(struck.AtNs), Does.StartWith("when leader-elected: n1 in term 1, 30.0 ms before: "));
    }

    [Test]
    public void A_triggered_fault_is_healed_before_the_trigger_waits_again()
    {
        var played = Play(Plan with { Triggers = ["kill one when leader-elected"] });

        Assert.That(played.Select(each => each.Fault.IsHeal), Is.EqualTo(played.Select((_, n) => n % 2 == 1)));
        Assert.That(played, Has.Count.GreaterThan(10));
    }

    [Test]
    public void A_write_answered_during_the_delay_is_no_longer_in_flight()
    {
        var condition = TriggerText.Parse("kill when write-in-flight after 2ms").Condition;
        var seen = new TriggerObservation("write-in-flight", 7);

        Assert.That(condition.IsStill(seen, new ClusterObservations { Writes = [new WriteObserved("k1", "n1", 7)] }));
        Assert.That(condition.IsStill(seen, new ClusterObservations { Writes = [new WriteObserved("k1", "n1", 8)] }), Is.False);
    }

    [Test]
    public void An_observation_that_went_stale_while_the_nemesis_was_busy_is_dropped()
    {
        var trigger = new TriggeredFaults(
            TriggerText.Parse("kill one when leader-elected"), NodeFaults.Kill(["one"]), Plan, new SeededRandom(1));
        var armed = ((Step<Fault>.Pending)trigger.Next(At(0))).Then;

        Assert.That(armed.Next(At(3900 * Ms)), Is.InstanceOf<Step<Fault>.Emit>());
        Assert.That(armed.Next(At(4100 * Ms)), Is.InstanceOf<Step<Fault>.Pending>());

        static Context At(long nowNs) => new(nowNs, 0, [0]) { Cluster = Look(nowNs) };
    }

    [TestCase("follower-behind 500", "follower-behind: n3 by 700 entries")]
    [TestCase("snapshot-sent", "snapshot-sent: n1 to n3")]
    [TestCase("message InstallSnapshot 3", "message: InstallSnapshot number 4")]
    [TestCase("write-in-flight", "write-in-flight: of k7 through n2")]
    public void Each_condition_is_observed_only_once_it_holds(string text, string said)
    {
        var condition = TriggerText.Parse($"kill when {text}").Condition;
        var then = new ClusterObservations { Messages = Passed(2), Lags = [new LagObserved("n3", 499, 0)] };
        var now = new ClusterObservations
        {
            Lags = [new LagObserved("n2", 600, 1), new LagObserved("n3", 700, 1)],
            Snapshots = [new SnapshotObserved("n1", "n3", 1)],
            Messages = Passed(6),
            Writes = [new WriteObserved("k5", "n1", 0), new WriteObserved("k7", "n2", 1)],
        };

        Assert.That(condition.Look(then, then), Is.Null);
        Assert.That(condition.Look(now, then)!.Value.What, Is.EqualTo(said));
    }

    [Test]
    public void A_log_trigger_targets_the_node_that_logged_the_line_and_waits_for_a_new_line()
    {
        var nothing = ClusterObservations.Nothing;
        var logged = nothing with { LogLines = nothing.LogLines.Add("snapshot", new("n3", "a snapshot", 900 * Ms)) };
        var ledger = new Ledger(nowNs => new ClusterView("n1", []) { Observations = nowNs < 900 * Ms ? nothing : logged });

        var played = ledger.Play(NemesisSchedule.Create(Plan with { Triggers = ["kill that-node when log-matches snapshot"] })).Played;

        Assert.That(played.Select(each => each.Fault).OfType<Fault.Kill>().Single().Nodes, Is.EqualTo(new[] { "n3" }));
    }

    [Test]
    public void A_log_trigger_with_a_malformed_pattern_is_refused() =>
        Assert.That(
            PlanValidation.Problems(Plan with { Triggers = ["kill when log-matches ("] }).Single(),
            Does.Contain("not a regular expression"));

    [Test]
    public void A_trigger_that_never_fired_leaves_the_run_unknown()
    {
        var plan = Plan with { Triggers = ["kill when leader-elected"] };
        Receipt[] others = [new(FaultKind.Kill, "kill", "n1", false, true, "gone", 1, 2), new(FaultKind.Kill, "start", "n1", true, true, "back", 3, 4)];

        Assert.That(FaultsVerdict.Of(NemesisCatalog.Kinds(plan), others, RequiredReceipt.Of(plan)).Summary, Does.StartWith("the trigger 'kill when leader-elected' never fired"));
        Receipt[] fired = [others[0] with { Cause = plan.Triggers[0] }, others[1]];
        Assert.That(FaultsVerdict.Of(NemesisCatalog.Kinds(plan), fired, RequiredReceipt.Of(plan)).Validity, Is.EqualTo(Validity.Valid));
    }

    private static ImmutableSortedDictionary<string, MessageObserved> Passed(long count) =>
        ImmutableSortedDictionary<string, MessageObserved>.Empty.Add("InstallSnapshot", new MessageObserved(count, 1));

    /// <summary>The share of kills that happen within 10 ms of an election.</summary>
    private static double Hits(Plan plan)
    {
        var kills = Play(plan).Where(struck => struck.Fault is Fault.Kill).ToList();
        return (double)kills.Count(kill => kill.AtNs % (3000 * Ms) < 10 * Ms) / kills.Count;
    }

    /// <summary>Runs a plan against a cluster that elects a new leader every three seconds.</summary>
    private static List<Applied> Play(Plan plan) => new Ledger(Look).Play(NemesisSchedule.Create(plan)).Played;

    private static ClusterView Look(long nowNs)
    {
        var elections = nowNs / (3000 * Ms);
        var last = elections == 0 ? null : new ElectionObserved("n1", elections, elections * 3000 * Ms);
        return new ClusterView("n1", []) { Observations = new ClusterObservations { Elections = elections, Election = last } };
    }
}
