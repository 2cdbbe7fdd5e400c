using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Reporting.Terminal;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Operations;
using RaftTorture.Scenarios.Plans;
using Spectre.Console;

namespace RaftTorture.Reporting.Tests;

public class ConsoleSummaryTests
{
    [TestCase(Validity.Valid, "Everything looks good!")]
    [TestCase(Validity.Invalid, "Analysis invalid!")]
    [TestCase(Validity.Unknown, "Unknown: why.")]
    public void The_last_line_of_the_summary_states_the_verdict_in_fixed_words(Validity validity, string lastLine)
    {
        var run = SyntheticRun.Of(operations: 50) with { Verdict = new Verdict("all", validity, "why") };

        Assert.That(Written(run).TrimEnd().Split('\n')[^1], Is.EqualTo(lastLine));
    }

    [Test]
    public void An_interrupted_run_says_so_in_its_last_line()
    {
        var verdict = new Verdict("run", Validity.Unknown, "why") { Facts = [new("interrupted", "yes")] };

        Assert.That(Written(SyntheticRun.Of(operations: 50) with { Verdict = verdict }).TrimEnd(),
            Does.EndWith("\nUnknown: the run was interrupted."));
    }

    [Test]
    public void A_check_that_could_not_run_is_listed_with_its_reason()
    {
        var verdict = Scenarios.Plans.SkippedChecks.Add(new Verdict("run", Validity.Valid, "why"), [("logs", "no node logged anything")]);

        var run = SyntheticRun.Of(operations: 50) with { Verdict = verdict };

        Assert.That(Written(run), Does.Match("not tested .*'logs'"));
        Assert.That(Written(run, hasDetails: true), Does.Match("logs +not run +no node logged anything"));
    }

    [Test]
    public void The_command_and_the_paths_stand_on_one_line_each_however_narrow_the_terminal()
    {
        var run = SyntheticRun.Of(seed: 99, operations: 50);

        var lines = Written(run, width: 40).Split('\n');

        Assert.That(lines, Has.One.Contains("--seed 99 --workload register --nemesis partition,kill,pause --time-limit 60"));
        Assert.That(lines, Has.One.Contains(Path.Combine("store", "some-rather-long-name", "20260101T000000.000Z", "report.html")));
    }

    [Test]
    public void The_summary_counts_unconfirmed_faults_and_heals()
    {
        var run = SyntheticRun.Of(operations: 50);

        var written = Written(run with { Receipts = run.Receipts.SetItem(0, run.Receipts[0] with { Confirmed = false }) }, width: 200);

        Assert.That(written, Does.Contain($"1 of {run.Receipts.Length} faults and heals were not confirmed"));
    }

    [Test]
    public void The_summary_names_the_node_of_a_wrong_response_even_without_a_counterexample()
    {
        var answer = new HistoryEvent { Index = 4, TimeNs = 6_000_000_000, Process = new ProcessId(4), Type = EventType.Ok, F = "poll", Value = Value.Of(7), Node = "n1" };
        var verdict = new Verdict("kafka", Validity.Invalid, "offset 0 has two messages") { Evidence = [answer] };

        Assert.That(Written(SyntheticRun.Of(operations: 50) with { Verdict = verdict }), Does.Contain("came through n1, the leader."));
    }

    [Test]
    public void Checks_that_passed_share_a_line_and_others_have_their_own()
    {
        Verdict[] parts =
        [
            new("a", Validity.Valid, "fine"), new("b", Validity.Unknown, "late"), new("c", Validity.Invalid, "bad"),
            new("d", Validity.Valid, "fine"),
        ];

        var written = Written(SyntheticRun.Of(operations: 50) with { Verdict = Verdict.Compose("run", parts) });

        Assert.That(written, Does.Match(@"passed +a, d *\n").And.Match(@"b +\? unknown +late").And.Contain("bad").And.Not.Contain("fine"));
    }

    [Test]
    public void A_valid_run_fits_one_screen_however_much_it_has_not_tested()
    {
        var run = SyntheticRun.Of(operations: 50) with
        {
            Coverage = [.. Enumerable.Range(0, 40).Select(n => new SituationCoverage($"situation {n}", 0, 0, [], $"reason {n}"))],
        };

        Assert.That(Written(run, width: 100).Split('\n'), Has.Length.LessThan(20));
        Assert.That(Written(run, width: 100, hasDetails: true).Split('\n'), Has.Length.GreaterThan(40));
    }

    [TestCase(Validity.Valid, "")]
    [TestCase(Validity.Unknown, " 1 operator command .*;")]
    public void Only_confirmed_faults_are_counted(Validity validity, string commands)
    {
        var kill = new Receipt(FaultKind.Kill, "kill", "n1", IsHeal: false, Confirmed: true, "seen", 0, 1);
        Receipt[] receipts = [kill, kill, kill with { IsHeal = true }, kill with { Kind = FaultKind.Clock, Confirmed = false }];
        var refused = kill with { Kind = FaultKind.Transfer, Confirmed = false };

        var verdict = Verdict.Compose("run", [new("a", validity, "seen")]);

        var written = Written(SyntheticRun.Of(operations: 50) with { Receipts = [.. receipts, refused], Verdict = verdict });

        Assert.That(written, Does.Match($"faults +2 crashes;{commands} 1 of 5 "));
    }

    [Test]
    public void A_run_with_a_warning_does_not_end_with_the_line_of_a_clean_run()
    {
        var warning = new Verdict(OperationVerdict.SlowShutdown, Validity.Valid, "warning: n2 was killed")
        {
            Facts = [new("warning", OperationVerdict.SlowShutdown)],
        };
        var verdict = Verdict.Compose("run", [new("a", Validity.Valid, "fine"), warning]);

        var written = Written(SyntheticRun.Of(operations: 50) with { Verdict = verdict });

        Assert.That(written, Does.Contain("n2 was killed").And.Match(@"passed +a *\n").And.Not.Contain("Everything looks good!"));
        Assert.That(written.TrimEnd().Split('\n')[^1], Does.Contain(OperationVerdict.SlowShutdown));
    }

    [Test]
    public void A_report_that_was_not_written_is_not_named() =>
        Assert.That(Written(SyntheticRun.Of(operations: 50), hasReport: false), Does.Contain("history.jsonl").And.Not.Contain("report.html"));

    [Test]
    public void Terminal_control_codes_and_markup_in_a_value_are_printed_as_plain_text()
    {
        var run = SyntheticRun.Of(operations: 50) with { Verdict = new Verdict("all", Validity.Invalid, "read \u001b[2J[red]x[/]") };

        Assert.That(Written(run), Does.Contain("\\u001b[2J[red]x[/]").And.Not.Contain('\u001b'));
    }

    private static string Written(RunRecord run, int width = 120, bool hasReport = true, bool hasDetails = false)
    {
        var writer = new StringWriter { NewLine = "\n" };
        var console = AnsiConsole.Create(new() { Ansi = AnsiSupport.No, ColorSystem = ColorSystemSupport.NoColors, Out = new AnsiConsoleOutput(writer) });
        console.Profile.Width = width;
        ConsoleSummary.Write(console, run, Path.Combine("store", "some-rather-long-name", "20260101T000000.000Z"), hasReport, hasDetails);
        return writer.ToString();
    }
}
