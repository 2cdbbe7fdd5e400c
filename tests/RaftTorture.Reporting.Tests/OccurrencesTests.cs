using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Tests;

public class OccurrencesTests
{
    [Test]
    public void Crashes_do_not_hide_lost_data_or_two_leaders_of_the_same_run()
    {
        var run = new ScriptedRun().Exit("n3", at: 2)
            .Leads("n1", term: 1, from: 0, until: 50).Leads("n1", term: 5, from: 60).Leads("n2", term: 5, from: 61, until: 63)
            .Write("n1", "k", 1, at: 10).Read("n1", "k", 1, at: 11).Read("n1", "k", null, at: 20);

        var occurrences = Occurrences.FromRun(run.Diagnosed(), "seed 1", "run");

        Assert.That(occurrences.Select(seen => seen.Harm), Is.EquivalentTo([Harm.WrongData, Harm.TwoLeaders, Harm.NodeEnds]));
        Assert.That(occurrences.Count(seen => !seen.IsSecondary), Is.EqualTo(1));
        Assert.That(occurrences.Single(seen => seen.Harm == Harm.WrongData).Story[^1], Does.Contain("key k"));
    }

    [Test]
    public void An_outage_and_a_stale_read_in_one_run_are_separate_failures_named_after_their_symptoms()
    {
        var run = new ScriptedRun().Leads("n1", term: 1, from: 0)
            .Write("n1", "k", 1, at: 10).Write("n1", "k", 2, at: 11).Read("n2", "k", 1, at: 12)
            .With(new("liveness", Validity.Invalid, "n3 did not catch up; the last error was: out of order"));

        var occurrences = Occurrences.FromRun(run.Diagnosed(), "seed 1", "run");

        Assert.That(occurrences.Select(seen => seen.Id), Is.EqualTo(["stale-read", "the-cluster-did-not-recover"]));
        Assert.That(
            occurrences.Select(seen => seen.Story[^1].Contains("out of order", StringComparison.Ordinal)), Is.EqualTo([false, true]));
        Assert.That(
            occurrences.Select(seen => seen.Story[^1].Contains("--liveness-limit", StringComparison.Ordinal)), Is.EqualTo([false, true]));
    }

    [Test]
    public void The_title_omits_the_likely_cause_and_the_timeline_shows_the_lost_pages_and_the_snapshot()
    {
        var run = new ScriptedRun().Leads("n1", term: 1, from: 0, until: 11).Leads("n2", term: 2, from: 13)
            .Fault(FaultKind.Snapshot, "n2", from: 5, until: 5).Write("n1", "k", 1, at: 10)
            .Fault(FaultKind.Power, "n1 n2 n3", from: 11, until: 12).Read("n2", "k", null, at: 14).Recorded();
        run = run with
        {
            Receipts = [.. run.Receipts.Select(e => e.Kind == FaultKind.Power ? e with { Losses = ["'wal' lost 2 pages"] } : e)],
        };

        var seen = Occurrences.FromRun(run, "seed 1", "run").Single();

        Assert.That(
            (seen.Title, seen.Cause.Id, seen.Guess), Is.EqualTo(("Stale read in a real-time test", "missing-flush", seen.Cause.Sentence)));
        Assert.That(seen.Story, Has.One.Contains("'wal' lost 2 pages").And.One.Contains("n2 was asked for a snapshot"));
    }

    [Test]
    public void Replicas_that_differ_in_a_key_get_the_timeline_of_its_last_write()
    {
        var run = new ScriptedRun().Leads("n1", term: 1, from: 1).Isolated("n1", 5, 9).Isolated("n2", 20, 25)
            .Write("n1", "k", 1, at: 2).Write("n1", "k", 2, at: 6, took: 1, ScriptedRun.Timeout).Write("n1", "other", 3, at: 21)
            .With(new(RuleOutcome.Replicas, Validity.Invalid, "n1 differs") { Facts = [new(RuleOutcome.DifferingKey, "k")] });

        var story = Occurrences.FromRun(run.Diagnosed(), "seed 1", "run").Single().Story;

        Assert.That(story.SkipLast(2).Select(line => line.Split(' ')[1]), Is.EqualTo(["1.000", "5.000", "7.000"]));
    }

    [TestCase(5, false)]
    [TestCase(110, true)]
    public void The_trigger_of_a_rule_failure_includes_a_snapshot_installation_only_after_many_writes(int writes, bool mayContain) =>
        Assert.That(InRule(writes, isBroken: false).Trigger!.Classes.HasFlag(TriggerClass.SnapshotInstall), Is.EqualTo(mayContain));

    [Test]
    public void A_crash_is_named_by_its_error_on_whichever_node_and_at_whatever_time()
    {
        var causes = new[] { ("n1", 2), ("n3", 50) }.Select(crash =>
            Occurrences.FromRun(new ScriptedRun().Write("n2", "k", 1, at: 1).Exit(crash.Item1, crash.Item2).Diagnosed(), "", "").Single()
                .Cause);

        Assert.That(
            causes.Select(cause => (cause.Id, cause.Sentence)),
            Is.All.EqualTo(("crash-panic-no-such-entry", "A node exited unexpectedly: panic: no such entry")));
    }

    [TestCase(TriggerClass.Restart, true, false)]
    [TestCase(TriggerClass.Restart | TriggerClass.LogConflict, true, false)]
    [TestCase(TriggerClass.PowerCut, true, true)]
    [TestCase(TriggerClass.Restart, false, true)]
    public void A_title_names_a_restart_as_the_trigger_unless_the_failure_is_a_failed_restart(
        TriggerClass trigger, bool isAtStart, bool namesIt)
    {
        var trial = new ScriptedRun().Write("n2", "k", 1, at: 1).Exit("n1", at: 2).Diagnosed();
        var exits = ProcessesVerdict.Of([new NodeExit("n1", 2, "n1 exited") { IsAtStart = isAtStart }]);
        var failure = TrialFailure.AllIn(trial.Verdict with { Parts = [exits] }, episode: null).Single();

        var title = FindingTitle.Of(trial, failure, new(trigger, IsTested: true), "");

        Assert.That(title.Contains(trigger == TriggerClass.PowerCut ? "a power cut" : "a restart"), Is.EqualTo(namesIt), title);
        Assert.That(title.Contains("a log conflict"), Is.EqualTo(trigger.HasFlag(TriggerClass.LogConflict)), title);
    }

    [TestCase(TriggerClass.PowerCut, "kill -9")]
    [TestCase(TriggerClass.DiskError, "a power cut")]
    [TestCase(TriggerClass.SnapshotInstall, "ordinary log replication")]
    public void A_title_clears_a_weaker_event_only_in_the_test_that_passed(TriggerClass trigger, string weaker)
    {
        var trial = new ScriptedRun().Write("n2", "k", 1, at: 1).Diagnosed();
        var failure = TrialFailure.AllIn(Verdict.Compose("run", [new("liveness", Validity.Invalid, "n3 is behind")]), episode: null)[0];
        var evidence = new TriggerEvidence(trigger, IsTested: true);

        var title = FindingTitle.Of(trial, failure, evidence with { PassingTests = [new(trigger, "catch-up/behind")] }, "");

        Assert.That(title, Is.EqualTo($"{FindingTitle.Of(trial, failure, evidence, "")} (the same test passes with {weaker})"));
    }

    [TestCase("(the trigger is not known yet)")]
    [TestCase("(this test needs a snapshot and a power cut; shrinking is not finished)", TriggerClass.PowerCut, TriggerClass.Snapshot)]
    public void The_title_says_what_is_known_of_the_trigger_while_shrinking_is_unfinished(
        string ending, params TriggerClass[] passesWithout)
    {
        var trial = new ScriptedRun().Write("n2", "k", 1, at: 1).Diagnosed();
        var failure = TrialFailure.AllIn(Verdict.Compose("run", [new("liveness", Validity.Invalid, "n3 is behind")]), episode: null)[0];
        var trigger = new TriggerEvidence(TriggerClass.Snapshot | TriggerClass.PowerCut | TriggerClass.NetworkFault, IsTested: false)
        {
            PassingTests = [.. passesWithout.Select(each => new PassingTest(each, "catch-up/behind"))],
        };

        Assert.That(Occurrences.FromEpisodes(trial, failure, trigger, Occurrence.At("", "", "")).Title, Does.EndWith(ending));
    }

    [TestCase("WARNING: DATA RACE", 2)]
    [TestCase("panic: while closing", 1)]
    public void A_crash_includes_its_last_log_lines_but_not_a_data_race(string line, int findings)
    {
        NodeFailure[] seen = [new("n1", 2) { ExitCode = 2, Error = "panic: bad index" }, new("n1", 1) { Log = [line], Error = line }];

        var run = Verdict.Compose("run", [new("nodes", Validity.Invalid, "n1 failed") { NodeFailures = seen }]);

        Assert.That(TrialFailure.CrashesIn(run).Count(), Is.EqualTo(findings));
    }

    [Test]
    public void A_failed_start_that_logs_its_error_long_before_it_exits_has_one_id()
    {
        var exit = new NodeFailure("n1", 9_000_000_000, IsAtStart: true) { ExitCode = 2, Error = "panic: bad log" };
        var logged = new NodeFailure("n1", 1) { Log = ["panic: bad log"], Error = "panic: bad log" };

        var run = Verdict.Compose("run", [new("nodes", Validity.Invalid, "n1 failed") { NodeFailures = [logged, exit] }]);

        Assert.That(TrialFailure.CrashesIn(run), Is.EqualTo([exit]));
    }

    private static Occurrence InRule(int writes, bool isBroken)
    {
        var trial = Enumerable.Range(1, writes).Aggregate(new ScriptedRun(), (run, n) => run.Write("n1", "k", n, at: n / 10.0))
            .Read("n1", "k", null, at: 20).Recorded();
        var failure = new RuleFailure(Rule.Find("figure-8")!, "", TrialFailure.AllIn(trial.Verdict, episode: null).First(), isBroken);
        return Occurrences.FromRule(trial, failure, trigger: null, Occurrence.At("", "", ""));
    }
}
