using System.Net;
using RaftTorture.Checking.Checkers;
using RaftTorture.Reporting.Exports;
using RaftTorture.Reporting.Incidents;
using RaftTorture.Reporting.Page;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Reporting.Terminal;
using RaftTorture.Reporting.Violations;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using Spectre.Console;

namespace RaftTorture.Reporting.Tests;

public class IncidentTests
{
    [TestCase(LivenessVerdict.Name, "The last fault had ended at 9.000 s")]
    [TestCase("traces", "The check 'traces' does not say when")]
    public void Only_a_failed_recovery_has_the_last_fault_in_its_timeline(string checker, string start) => Assert.That(
        new ScriptedRun().Isolated("n1", 5, 9).With(new(checker, Validity.Invalid, "broken")).Diagnosed().Incidents[0].Story[0],
        Does.StartWith(start));

    [Test]
    public void The_timeline_has_the_faults_the_leaders_the_write_and_the_wrong_response_in_order()
    {
        var incident = DeposedRead().Diagnosed().Incidents.Single();

        Assert.That(incident.Situation, Is.EqualTo("deposed leader"));
        Assert.That(incident.Story, Is.EqualTo(new[]
        {
            "At 1.000 s, n1 was seen to lead in term 1.",
            "At 5.000 s, n1 was cut off from n2 and n3, for 4 s.",
            "At 6.000 s, n2 was seen to lead in term 2.",
            "At 7.010 s, n2 acknowledged a write of key <x> with the value 1.",
            "At 8.010 s, n1, still the leader of term 1, answered a read of key <x> with null.",
        }));
    }

    [Test]
    public void The_timeline_says_who_led_when_a_fault_began()
    {
        var run = new ScriptedRun { Nodes = ["n1", "n2", "n3", "n4", "n5"] }.Leads("n1", 1, 1, 5.5).CutOff(["n1", "n3"], 5, 9)
            .Leads("n2", 2, 6).Write("n2", "x", 1, 7).Read("n3", "x", null, 8);

        Assert.That(run.Diagnosed().Incidents.Single().Story[0], Does.Contain("n1").And.Contain("term 1"));
    }

    [Test]
    public void The_timeline_has_an_earlier_heal_and_the_value_that_a_rejected_cas_saw()
    {
        var run = new ScriptedRun().Leads("n1", 1, 1).Write("n1", "x", 1, 2).Write("n1", "x", 2, 4.5).Fault(FaultKind.Kill, "n2", 5, 6)
            .Miss("n2", "x", 2, 3, 6.5, saw: 1);

        Assert.That(run.Diagnosed().Incidents[0].Story.TakeLast(2), Is.EqualTo(new[]
        {
            "At 6.000 s, n2 was started again.",
            "At 6.510 s, n2, a follower, rejected a compare-and-set of key x, because the value was 1.",
        }));
    }

    [Test]
    public void The_rules_that_a_situation_tests_are_listed_only_if_no_likely_cause_is_known()
    {
        var run = DeposedRead().Diagnosed();

        Assert.That(Terminal(run), Does.Contain("In the situation 'deposed leader':"));
        Assert.That(Terminal(run with { Incidents = [run.Incidents[0] with { Cause = null }] }), Does.Contain("', which tests "));
    }

    [Test]
    public void A_value_that_detects_replayed_entries_is_explained_if_the_timeline_shows_it()
    {
        var run = DeposedRead().Diagnosed();
        var withDecoy = run with { Incidents = [run.Incidents[0] with { Story = ["n1 answered a read with \"7-red-decoy\"."] }] };

        Assert.That(Terminal(run), Does.Not.Contain("detects replayed entries"));
        Assert.That(new[] { Terminal(withDecoy), HtmlReport.Render(withDecoy) }, Has.All.Contains("detects replayed entries"));
    }

    [Test]
    public void Writes_that_were_lost_together_are_one_incident_however_late_they_are_read()
    {
        var run = new ScriptedRun().Leads("n1", 1, 1, 5).Fault(FaultKind.Power, "n1 n2 n3", 5, 6).Leads("n2", 2, 7);
        for (var n = 0; n < 5; n++)
            run.Write("n1", $"k{n}", n, 4 + (n / 10.0)).Read("n2", $"k{n}", null, 9 + (10 * n));
        run.Write("n2", "sound", 7, 30).Write("n2", "late", 8, 40).Read("n3", "late", null, 40.1);

        var incidents = run.Diagnosed().Incidents;

        Assert.That(incidents.Select(incident => incident.Keys.Length), Is.EqualTo(new[] { 5, 1 }));
        Assert.That(incidents[0].Size, Does.StartWith("5 of 7 keys: "));
        Assert.That(HtmlReport.Render(run.Diagnosed()), Does.Contain("<b>5 others</b>").And.Contain("1 later incident"));
    }

    [Test]
    public void A_panic_comes_before_the_outage_and_the_violations_that_follow_it()
    {
        var run = DeposedRead().With(new(LivenessVerdict.ProgressName, Validity.Invalid, "no client was served")).Exit("n3", 3).Diagnosed();

        Assert.That(run.Incidents[0].Title, Is.EqualTo("n3 ended by itself with code 2"));
        Assert.That($"{Headline.Create(run)}", Is.EqualTo("n3 ended by itself with code 2; it logged: panic: no such entry"));
        Assert.That(ViolationContext.PlaceOf(run), Is.EqualTo((3_000_000_000, "n3")));
    }

    [Test]
    public void Another_checker_that_fails_in_the_incident_is_named_with_its_reason() => Assert.That(
        DeposedRead().Exit("n3", 8.5).Diagnosed().Incidents[0].Size,
        Does.EndWith(" Also invalid (processes): n3 ended by itself with code 2."));

    [Test]
    public void The_page_and_the_terminal_show_the_timeline_the_number_of_affected_keys_an_example_and_the_cause_in_order()
    {
        var run = DeposedRead().Diagnosed();
        var page = HtmlReport.Render(run);
        string[] parts = ["n1 was cut off", "1 of 1 keys", "had been written", "A deposed leader answered"];

        Assert.That(page, Does.Not.Contain("<x>"));
        foreach (var text in new[] { WebUtility.HtmlDecode(page), Terminal(run) })
            Assert.That(parts.Select(part => text.IndexOf(part, StringComparison.Ordinal)), Is.Ordered.And.All.Positive);
        Assert.That(RunMarkdown.Render(run), Does.Contain("**Likely cause:** A deposed leader"));
    }

    [Test]
    public void The_likely_cause_of_a_stored_run_without_statuses_comes_from_its_recorded_leaders()
    {
        LeaderClaims[] claims = [new(1_000_000_000, ["n1"]), new(6_000_000_000, ["n1", "n2"]), new(9_000_000_000, ["n2"])];

        var run = Diagnosis.Add(DeposedRead().Recorded() with { Statuses = [], Claims = [.. claims] });

        Assert.That(run.Incidents.Single().Cause!.Id, Is.EqualTo("deposed-read"));
        Assert.That(ViolationContext.Of(RunSummary.Of(run)), Does.Contain("n1 (term 1) and n2 (term 2) both claimed to lead"));
    }

    [Test]
    public void Nothing_is_said_of_leaders_if_the_nodes_do_not_report_them()
    {
        var stuck = new Verdict(LivenessVerdict.Name, Validity.Invalid, "no write succeeded");
        var run = new ScriptedRun().Write("n1", "x", 1, 1).Isolated("n1", 2, 3).With(stuck).Diagnosed();

        Assert.That(Terminal(run), Does.Contain("not reported by the nodes").And.Not.Contain("No leader was ever seen"));
    }

    [Test]
    public void A_valid_run_has_no_incident_and_says_what_it_tested()
    {
        var run = Valid(FaultKind.Kill);

        Assert.That(run.Incidents, Is.Empty);
        foreach (var text in new[] { HtmlReport.Render(run), Terminal(run), RunMarkdown.Render(run) })
            Assert.That(text, Does.Contain("set up 1 of 2 situations").And.Contain("durable-entry").And.Contain("run it as root"));
        Assert.That(VerdictWords.LastLine(run), Is.EqualTo("Everything looks good!"));
    }

    [Test]
    public void A_paced_run_without_a_kill_does_not_say_that_everything_looks_good() =>
        Assert.That(Terminal(Valid(FaultKind.Pause)), Does.Contain("no node was killed").And.Not.Contain("Everything looks good"));

    private static RunRecord Valid(FaultKind kind) =>
        new ScriptedRun().Write("n1", "x", 1, 1).Fault(kind, "n1", 2, 3).Fault(FaultKind.Kill, "n1 n2 n3", 95, 96).Diagnosed() with
        {
            Coverage = [new("blackout", 2, 2, ["durable-entry"], null), new("clock jump", 0, 0, [], "run it as root")],
        };

    private static ScriptedRun DeposedRead() => new ScriptedRun()
        .Leads("n1", 1, 1, 9).Isolated("n1", 5, 9).Leads("n2", 2, 6).Write("n2", "<x>", 1, 7).Read("n1", "<x>", null, 8);

    private static string Terminal(RunRecord run)
    {
        var output = new StringWriter();
        var console = AnsiConsole.Create(new() { Ansi = AnsiSupport.No, Out = new AnsiConsoleOutput(output) });
        console.Profile.Width = 200;
        ConsoleSummary.Write(console, run, "store/latest", hasDetails: true);
        return output.ToString();
    }
}
