using System.Text.RegularExpressions;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns.Tests;

/// <summary>What a validation says about the things that it has not tested.</summary>
public class ValidationAdviceTests : ValidationFixture
{
    [Test]
    public async Task Running_out_of_time_names_a_budget_for_the_suite()
    {
        var outcome = await PlayAsync(each => each.Method == Method.Rules ? Tested(each, Held, Late("old-vote"), Late("majority")) : null);

        Assert.That(outcome.Reservations.Single(), Does.EndWith("the time was up. Set --budget to about 20 minutes, or leave it out"));
    }

    [Test]
    public async Task A_long_reason_at_the_top_of_the_report_keeps_its_beginning_and_its_advice()
    {
        var late = Lockstep.Rule.All.Skip(1).Select(rule => Late(rule.Name));
        var outcome = await PlayAsync(each => each.Method == Method.Rules ? Tested(each, [Held, .. late]) : null);
        var reason = outcome.Reservations.Single();

        var shown = new ValidationNews(outcome, new()).Changes.Single().Text;

        Assert.That(shown, Is.EqualTo($"{reason[..120]}…{reason[^120..]}").And.EndWith(outcome.Coverage.BudgetAdvice()));
    }

    [Test]
    public async Task The_report_of_a_rule_whose_setup_failed_gives_the_failure_instead_of_advising_a_larger_budget()
    {
        var failed = Late("old-vote") with { FailedSetup = "n2 did not win" };

        var outcome = await PlayAsync(each => each.Method == Method.Rules ? Tested(each, Held, failed) : null);

        Assert.That(outcome.Reservations.Single(), Does.EndWith("n2 did not win").And.Not.Contain("budget"));
    }

    [Test]
    public async Task A_report_estimates_only_one_budget()
    {
        var outcome = await PlayAsync(each => each.Method == Method.Rules ? Tested(each, Held, Late("old-vote")) : null);

        var estimates = Regex.Matches(FileOf(outcome, "summary.md"), @"about \d+ minutes").Select(each => each.Value);
        Assert.That(estimates.Distinct(), Has.One.Items);
    }

    [Test]
    public async Task The_forecast_gives_the_budget_if_no_test_has_finished()
    {
        var forecast = new Forecast { Seconds = 30, SecondsPerTest = 20 };

        var outcome = await PlayAsync(each =>
            each.Method == Method.Rules ? Tested(each, Late("old-vote")) with { Forecast = forecast } : null);

        Assert.That(forecast.Minutes, Is.GreaterThan(10));
        Assert.That(outcome.Coverage.BudgetAdvice(), Does.Contain($"about {forecast.Minutes} minutes"));
    }

    [TestCase("first-read", false)]
    [TestCase("old-vote", true)]
    public async Task A_rule_that_stale_reads_rule_out_is_not_said_to_lack_time(string rule, bool lacksTime)
    {
        var outcome = await PlayAsync(each =>
            each.Method == Method.Rules ? Tested(each, Held, Late(rule)) with { Lacks = [Prerequisite.FreshReads.Id] } : null);

        Assert.That(outcome.Untested.Why(Method.Rules, rule)!.Kind, Is.EqualTo(lacksTime ? GapKind.Time : GapKind.Prerequisite));
    }

    [Test]
    public async Task A_blocker_is_listed_first_and_suppresses_the_advice_to_raise_the_budget()
    {
        var hindered = new SubjectStatus("one-vote", Validity.Unknown, "n2 did not win") { Obstacle = "the leader keeps campaigning" };

        var outcome = await PlayAsync(each => each.Method switch
        {
            Method.Rules => Tested(each, hindered, Late("old-vote")),
            Method.Fuzz => Tested(each, Late("catch-up/behind")),
            _ => null,
        });

        var first = outcome.Gaps[0];
        Assert.That((first.Why.Kind, first.Names.Single()), Is.EqualTo((GapKind.Blocker, "one-vote")));
        Assert.That(FileOf(outcome, "summary.md"), Does.Not.Contain("budget"));
    }

    [Test]
    public async Task A_missing_field_is_advised_after_the_fields_that_it_depends_on()
    {
        var outcome = await PlayAsync(each => each.Method != Method.Fuzz ? null
            : Tested(each, Hit) with { Lacks = ["digest", "applied", "leader"] });

        Assert.That(FileOf(outcome, "summary.md"), Does.Match("(?s)Add 'leader'.*Add 'applied'.*Add 'digest'"));
    }

    [Test]
    public async Task The_advice_on_the_budget_and_the_first_finding_are_visible_without_a_click()
    {
        var outcome = await PlayAsync(each => each.Method switch
        {
            Method.Rules => Tested(each, Held, Late("old-vote")),
            Method.Fuzz => Tested(each, Hit) with { Lacks = ["digest", "cas"] },
            Method.Run => Found(each, Seen("lost-write") with { Story = ["n1 loses a write."] }),
            _ => null,
        });

        var unfolded = Regex.Replace(FileOf(outcome, "report.html"), """(?s)<details class="more">(.*?</summary>).*?</details>""", "$1");
        Assert.That(new[] { TerminalOf(outcome), unfolded }, Has.All.Contain("Set --budget to about 20 minutes"));
        Assert.That(unfolded, Does.Contain("n1 loses a write.").And.Contain("Add &#39;digest&#39;"));
    }

    [Test]
    public async Task Only_the_failed_steps_of_target_check_are_shown()
    {
        string[] lines = ["ok     write: fine", "WRONG  digest: it never changes", "       -> hash all keys", "ok     restart: fine"];
        var outcome = await PlayAsync(each => each.Method == Method.Check ? new(each.Number, Validity.Valid) { Output = lines } : null);

        Assert.That(TerminalOf(outcome).ReplaceLineEndings("\n").Split('\n').Intersect(lines), Is.EqualTo(lines[1..3]));
    }

    [Test]
    public async Task The_terminal_and_the_files_give_the_same_reason()
    {
        var outcome = await PlayAsync(Lacking);
        var reason = outcome.WhyNotTested(Method.Rules, "old-vote")!;

        string[] reports = [TerminalOf(outcome), FileOf(outcome, "summary.md"), FileOf(outcome, "junit.xml")];
        Assert.That(reason, Is.EqualTo($"{Prerequisite.Term.Explain(Campaign.Audience)}"));
        Assert.That(reports, Has.All.Contain(reason));
        Assert.That(outcome.WhyNotTested(Method.Rules, Held.Name), Is.Null);
    }

    [TestCase("TargetFile", true, true)]
    [TestCase("BuiltIn", false, true)]
    [TestCase("Code", true, false)]
    public async Task Advice_names_a_target_file_or_a_flag_only_if_the_user_can_have_one(string source, bool hasFile, bool hasFlags)
    {
        Campaign = Campaign with { Audience = new(Enum.Parse<SystemSource>(source)), WhyNoPowerCuts = "no root" };

        var outcome = await PlayAsync(Lacking);

        var text = TerminalOf(outcome) + FileOf(outcome, "results.json");
        Assert.That((text.Contains("target file"), text.Contains(" --")), Is.EqualTo((hasFile, hasFlags)), text);
    }

    [Test]
    public async Task The_terminal_counts_exactly_the_gaps_that_it_leaves_to_the_report()
    {
        var outcome = await PlayAsync(Lacking);

        var section = TerminalOf(outcome).Split("\nNot tested\n")[1].Split($"\n{Terms.Heading}\n")[0];
        var more = int.Parse(Regex.Match(section, @"has (\d+) more").Groups[1].Value);
        Assert.That(Regex.Count(section, "(?m)^  - ") - 1 + more, Is.EqualTo(outcome.Gaps.Count));
    }

    [Test]
    public async Task A_situation_has_the_reason_of_the_run_that_got_furthest_with_it()
    {
        SituationCoverage[] attempts = [new("blackout", 0, 0, [], Coverage.NoTurn), new("blackout", 1, 0, [], "no leader")];

        var outcome = await PlayAsync(each => each.Method == Method.Run ? ScriptedPlayer.Valid(each) with { Coverage = attempts } : null);

        Assert.That(outcome.Situations.Single().WhyNot, Is.EqualTo("no leader"));
        Assert.That(outcome.Gaps.Single(gap => gap.Names.Contains("blackout")).Why.Reason, Is.EqualTo("no leader"));
    }

    [TestCase("members", false)]
    [TestCase("transfer", true)]
    public async Task A_listed_gap_ends_the_advice_to_add_its_command(string gap, bool isAdvised)
    {
        Campaign = Campaign with { Expected = Expectations.None with { Gaps = new Dictionary<string, string> { [gap] = "none" } } };
        var join = new SubjectStatus("members/join", Validity.Unknown, "no command") { IsSkipped = true };
        var forecast = new Forecast { Lacks = [Prerequisite.Members.Id], Untestable = [join.Name] };

        var outcome = await PlayAsync(each => each.Method == Method.Fuzz ? Tested(each, Hit, join) with { Forecast = forecast } : null);

        var advice = outcome.Gaps.Single(each => each.Names.Contains(join.Name)).Why.Advice;
        Assert.That((advice is not null, forecast.BestChange(Campaign) is not null), Is.EqualTo((isAdvised, isAdvised)));
        Assert.That(advice ?? "", Does.Not.Contain("voters"));
    }

    [Test]
    public void Advice_offers_only_gaps_that_exist() => Assert.That(
        Prerequisite.All.Select(each => Regex.Match($"{each.Explain(Campaign.Audience)}", "list '(.*?)'").Groups[1].Value).Except([""]),
        Is.SubsetOf(Obligations.GapNames).And.Exactly(4).Items);

    [Test]
    public async Task A_situation_whose_fault_no_test_had_names_a_nemesis_that_has_it()
    {
        SituationCoverage[] rows = [new("membership", 0, 0, [], Coverage.NoSuchFault)];

        var outcome = await PlayAsync(each => each.Method == Method.Run ? ScriptedPlayer.Valid(each) with { Coverage = rows } : null);

        Assert.That(outcome.Gaps.Single(gap => gap.Names.Contains("membership")).Why.Advice, Does.EndWith(" membership"));
    }

    [Test]
    public async Task The_passed_tests_of_the_methods_add_up_to_those_of_the_summary()
    {
        var outcome = await PlayAsync(Lacking);

        var counts = ValidationText.Tested(outcome.Coverage).Select(each => int.Parse(each.Text.Split(' ')[0])).ToList();
        Assert.That(counts, Has.Count.EqualTo(3).And.All.Positive);
        Assert.That(outcome.Summary, Does.Contain($" {counts.Sum()} tests"));
    }

    [TestCase(false, "lockstep, activity")]
    [TestCase(true, "lockstep, activity, episode, disk 4, digest")]
    public async Task A_result_explains_the_terms_that_it_uses(bool hasMore, string words)
    {
        var seen = Seen("lost") with { Where = $"{Hit.Name}: power-cut at disk 4" };

        var outcome = await PlayAsync(each => hasMore && each.Method == Method.Fuzz
            ? Found(each, seen) with { Subjects = [Hit], Lacks = ["digest"] }
            : null);

        var terms = Terms.UsedIn(new(outcome, new())).ToList();
        Assert.That(string.Join(", ", terms.Select(term => term.Word)), Is.EqualTo(words));
        Assert.That(new[] { TerminalOf(outcome), FileOf(outcome, "report.html") }, Has.All.Contain(terms[0].Meaning));
    }

    private static CaseResult? Lacking(CampaignCase each) => each.Method switch
    {
        Method.Rules => Tested(each, Held, Late("majority"), new("old-vote", Validity.Unknown, "no term") { IsSkipped = true }),
        Method.Fuzz => Tested(each, Hit) with { Lacks = [.. Prerequisite.All.Skip(1).Select(prerequisite => prerequisite.Id)] },
        _ => null,
    };

    private static string TerminalOf(ValidationSummary outcome) => ValidationTerminal.Render(new(outcome, new()), "files");

    private static SubjectStatus Late(string name) => new(name, Validity.Unknown, "the time limit was reached") { IsUnfinished = true };
}
