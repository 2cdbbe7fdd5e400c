using System.Text.Json;
using System.Xml.Linq;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Methods;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Scenarios.Plans;
using RaftTorture.TestKit;
using static RaftTorture.Lockstep.TrialOutcome;

namespace RaftTorture.Campaigns.Tests;

/// <summary>Tests that no result of a test is lost on the way to the exit code of a validation, or to its trend.</summary>
public class ValidationVerdictTests : ValidationFixture
{
    private static readonly string[] Ids = ["durable-vote", "own-vote", "lost-write", "stuck-leader", "crash-in-install"];

    /// <summary>A valid validation with random expectations is run again, with one more test in one attempt of a random case.</summary>
    [Test]
    public async Task One_more_failed_or_inconclusive_test_leaves_the_verdict_valid_only_if_its_own_id_is_expected()
    {
        var verdicts = new HashSet<Validity>();
        for (var number = 0; number < TestSize.Cases(quick: 300, full: 3000); number++)
        {
            var random = new Random((int)(TestSize.Seed(1) % 1000) * 3000 + number);
            string[] listed = [.. Ids.Where(_ => random.Next(3) == 0)];
            var known = listed.Where(_ => random.Next(2) == 0).Select(id => Draw(id, random)).ToArray();
            (Campaign, Played) = (Expecting(listed), []);
            Assert.That((await PlayAsync(each => Passing(each, known), $"before-{number}")).Validity, Is.EqualTo(Validity.Valid));
            var target = Played.Where(each => each.Method != Method.Check).ElementAt(random.Next(Played.Count - 1));
            var (failure, ending) = (random.Next(3) == 0 ? null : Draw(Ids[random.Next(Ids.Length)], random), random.Next(3));
            Played = [];

            var outcome = await PlayAsync(Play, $"after-{number}");

            var isLost = ending == 1 && !Played.Exists(each => each.RetryOf == target.Number);
            var wanted = failure is not null && !listed.Contains(failure.Id) ? Validity.Invalid
                : failure is null || isLost ? Validity.Unknown
                : Validity.Valid;
            Assert.That(outcome.Validity, Is.EqualTo(wanted), $"case {number}: {failure?.Id} in {target}");
            Assert.That(failure is null || outcome.Findings.Any(finding => finding.Id == failure.Id), $"case {number}");
            verdicts.Add(outcome.Validity);

            // The first attempt has the extra test, and ends normally, with a harness failure, or interrupted. A repeat does not decide
            // that test.
            CaseResult? Play(CampaignCase each)
            {
                if (each.Number != target.Number)
                    return Passing(each, known);
                var result = Passing(each, failure is null ? known : [.. known, failure with { Directory = "added" }])!;
                TestResult[] added = failure is null ? [new(SubjectOf(each), new Inconclusive("no answer")) { Trial = "added" }] : [];
                return result with { IsHarnessFailure = ending == 1, IsInterrupted = ending == 2, Tests = [.. result.Tests, .. added] };
            }
        }

        Assert.That(verdicts, Is.EquivalentTo(Enum.GetValues<Validity>()));

        static Occurrence Draw(string id, Random random) =>
            Seen(id) with { Harm = (Harm)random.Next(5), Directory = $"run-{random.Next(3)}" };
    }

    [Test]
    public async Task Data_loss_in_the_test_of_an_expected_rule_is_reported_in_every_file()
    {
        Campaign = Expecting("durable-vote");
        var lost = Seen("diverged-since-restart") with { Harm = Harm.WrongData, Directory = "durable-vote" };

        var outcome = await PlayAsync(each => Passing(each, each.Method == Method.Rules ? [Broken("durable-vote", "a")] : [lost]));

        Assert.That(outcome.Validity, Is.EqualTo(Validity.Invalid));
        var failed = XDocument.Parse(FileOf(outcome, "junit.xml")).Descendants("failure").Single().Parent!;
        Assert.That(failed.Attribute("name")!.Value, Is.EqualTo(lost.Id));
        Assert.That(FileOf(outcome, "results.sarif"), Does.Contain($"\"ruleId\": \"{lost.Id}\""));
        Assert.That(FileOf(outcome, "report.html"), Does.Contain($"<small>{lost.Id}, "));
        var first = JsonElement.Parse(FileOf(outcome, "results.json")).GetProperty("mistakes")[0];
        Assert.That($"{first.GetProperty("signature")}", Is.EqualTo(lost.Id));
    }

    [Test]
    public async Task A_test_that_an_expected_crash_blocks_is_undecided_until_it_is_listed_as_a_gap()
    {
        var findings = new Dictionary<string, string> { ["crash"] = "ticket #7: \"soon\"" };
        Campaign = Campaign with { Expected = Expectations.None with { Findings = findings } };

        var outcome = await PlayAsync(Play);

        Assert.That(outcome.Reservations.Single(), Does.Contain("durable-entry"));
        Assert.That(outcome.Gaps.Select(gap => gap.Title), Does.Contain("Fix crash"));
        Assert.That(FileOf(outcome, "summary.md"), Does.Contain(
            """
            expected:
              findings:
                crash: "ticket #7: \"soon\""
              gaps:
                durable-entry: blocked by crash
            """));
        Campaign = Campaign with { Expected = ExpectedSection.Propose(outcome) };
        Assert.That((await PlayAsync(Play, "second")).Validity, Is.EqualTo(Validity.Valid));

        static CaseResult? Play(CampaignCase each) => each.Method != Method.Rules ? null
            : With(each, [Seen("crash")], new(Held.Name, new Passed()), new("durable-entry", new Failed("crash", Harm.NodeEnds)));
    }

    [Test]
    public async Task A_method_that_passed_no_test_is_unknown_even_if_all_its_failures_are_expected()
    {
        Campaign = Expecting("crash");
        Campaign = Campaign with { Expected = Campaign.Expected! with { Gaps = new Dictionary<string, string> { ["one-vote"] = "" } } };
        var crash = new TestResult("one-vote", new Failed("crash", Harm.NodeEnds));

        var outcome = await PlayAsync(each => each.Method == Method.Rules ? With(each, [Seen("crash")], crash) : null);

        Assert.That(outcome.Reservations.Single(), Does.StartWith("rules passed no test"));
    }

    [Test]
    public async Task A_method_that_is_listed_as_a_gap_need_not_pass()
    {
        Campaign = Campaign with { Expected = Expectations.None with { Gaps = new Dictionary<string, string> { ["fuzz"] = "no time" } } };

        var outcome = await PlayAsync(
            each => each.Method == Method.Fuzz ? With(each, [], new TestResult(Hit.Name, new NotTriggered("no time"))) : null);

        Assert.That(outcome.Validity, Is.EqualTo(Validity.Valid));
        Assert.That(ExpectedSection.Notes(outcome), Is.EqualTo(["fuzz was not tested: no time"]));
    }

    [TestCase("stale-read", false)]
    [TestCase("no-restart-empty-id", true)]
    public async Task A_failed_real_time_test_may_lead_to_a_write_back(string id, bool writesBack)
    {
        var seen = Seen(id) with { Trigger = new(TriggerClass.PowerCut, IsTested: false) };

        await PlayAsync(each => each is { Method: Method.Run, Seed: 1 } ? Found(each, seen) : null);

        var runs = Played.Where(each => each.Method == Method.Run).Take(2);
        Assert.That(runs.Select(each => each.WritesBack), Is.EqualTo([false, writesBack]));
    }

    [TestCase("valid", Validity.Valid)]
    [TestCase("stalls", Validity.Invalid)]
    [TestCase("misses", Validity.Unknown)]
    public async Task A_stall_on_an_overloaded_machine_is_rerun_alone_before_the_budget_ends(string repeat, Validity validity)
    {
        var outcome = await PlayAsync(each => each switch
        {
            { IsRepeat: true } => repeat == "misses" ? LateRun(each, "faults", Validity.Unknown) : LateRun(each, "liveness", validity),
            { Method: Method.Run, Seed: 1 } => LateRun(each, "availability", Validity.Invalid),
            _ => null,
        });

        Assert.That((Played[^1].IsRepeat, Played[^1].Seed, outcome.Validity), Is.EqualTo((true, 1, validity)));

        static CaseResult LateRun(CampaignCase each, string checker, Validity validity)
        {
            var verdict = Verdict.Compose("run", [new(checker, validity, "n3 did not catch up")]);
            var record = new RunRecord(new() { Seed = 1 }, [], [], [], [], verdict, [new(RunRecord.Lateness, "20")]);
            return MethodRun.ResultOf(each, record, validity == Validity.Invalid ? [Seen("stall") with { Harm = Harm.Stall }] : [], false);
        }
    }

    [Test]
    public async Task A_full_disk_ends_a_validation_at_once_and_it_can_resume()
    {
        await PlayAsync(each => each.Method == Method.Run ? new(each.Number, Validity.Unknown) { Trouble = "the disk is full" } : null);
        var before = Played.ConvertAll(each => each.Method);
        Played.Clear();

        var resumed = await PlayAsync(_ => null);

        Assert.That(before, Is.EqualTo([Method.Check, Method.Rules, Method.Run]));
        Assert.That((Played[0].Method, resumed.Validity), Is.EqualTo((Method.Check, Validity.Valid)));
    }

    [Test]
    public async Task A_skipped_check_is_reported_with_the_number_of_tests()
    {
        var skipped = new TestResult(Hit.Name, new Skipped("whether each majority serves", "the voters changed")) { Count = 9 };

        var outcome = await PlayAsync(each =>
            each is { Method: Method.Fuzz, Seed: 1 } ? With(each, [], new(Hit.Name, new Passed()), skipped) : null);

        Assert.That(outcome.Validity, Is.EqualTo(Validity.Valid));
        Assert.That(
            FileOf(outcome, "summary.md"),
            Does.Contain("whether each majority serves, in 9 tests: the voters changed"));
    }

    [TestCase(Validity.Unknown)]
    [TestCase(Validity.Unknown, "rules")]
    [TestCase(Validity.Valid, "rules", "fuzz")]
    public async Task A_validation_without_lockstep_is_unknown_unless_the_gaps_list_it(Validity validity, params string[] gaps)
    {
        Campaign = Campaign with { Expected = Expectations.None with { Gaps = gaps.ToDictionary(gap => gap, _ => "no namespaces") } };

        var outcome = await PlayAsync(each => each.Method is Method.Rules or Method.Fuzz ? MethodRun.LeftOut(each, "needs Linux") : null);

        Assert.That(outcome.Validity, Is.EqualTo(validity));
    }

    [TestCase(false, false, Validity.Unknown)]
    [TestCase(true, false, Validity.Valid)]
    [TestCase(false, true, Validity.Valid)]
    public async Task An_abandoned_check_makes_the_verdict_unknown_unless_another_method_completes_it_or_it_is_an_expected_gap(
        bool completesInRules, bool isGap, Validity validity)
    {
        string[] gaps = isGap ? ["digests"] : [];
        Campaign = Campaign with { Expected = Expectations.None with { Gaps = gaps.ToDictionary(gap => gap, _ => "per node") } };
        var abandoned = new TestResult(Hit.Name, new Skipped("whether digests agree", "they differ") { AbandonedCheck = "digests" });

        var outcome = await PlayAsync(each => each.Method switch
        {
            Method.Fuzz => With(each, [], new(Hit.Name, new Passed()), abandoned),
            Method.Rules when completesInRules => With(each, [], new(Held.Name, new Passed()), new(Held.Name, new Checked("digests"))),
            _ => null,
        });

        Assert.That(outcome.Validity, Is.EqualTo(validity));
    }

    [Test]
    public async Task A_warning_is_reported_and_leaves_the_verdict_valid()
    {
        var warning = new TestResult(Hit.Name, new Warned("dead-connection", "n2 stayed at index 7"));

        var outcome = await PlayAsync(each => each.Method == Method.Fuzz ? With(each, [], new(Hit.Name, new Passed()), warning) : null);

        Assert.That(outcome.Validity, Is.EqualTo(Validity.Valid));
        Assert.That(FileOf(outcome, "summary.md"), Does.Contain("n2 stayed at index 7"));
    }

    [TestCase("a a a a", "NotTried 0, NotTried 0, NotTried 0, NotTried 0")]
    [TestCase("a b", "NotTried 0, Gone 10")]
    public async Task A_finding_that_fails_in_3_of_10_runs_is_gone_after_ten_passed_replays_on_one_other_build(string builds, string stages)
    {
        var rare = Seen("lost-write") with { Rate = new(3, 10) };
        await NightAsync("a", each => each is { Method: Method.Run, Seed: 1 } ? Passing(each, [rare]) : null);

        var lives = new List<FindingLife>();
        foreach (var build in builds.Split(' '))
            lives.Add(await NightAsync(build, _ => null));

        Assert.That(string.Join(", ", lives.Select(life => $"{life.Stage} {life.Passed}")), Is.EqualTo(stages));
    }

    private static string SubjectOf(CampaignCase each) =>
        each.Method switch { Method.Rules => Held.Name, Method.Fuzz => Hit.Name, _ => Ledger.WholeMethod };

    /// <summary>Returns a result with one passed test, and these failures in other tests; null for <c>target check</c>.</summary>
    private static CaseResult? Passing(CampaignCase each, Occurrence[] failures) => each.Method == Method.Check ? null : With(
        each, failures,
        [new(SubjectOf(each), new Passed()), .. failures.Select(e => new TestResult(SubjectOf(each), new Failed(e.Id, e.Harm)))]);

    /// <returns>The only finding in the trend after this validation.</returns>
    private async Task<FindingLife> NightAsync(string build, Func<CampaignCase, CaseResult?> play)
    {
        Campaign = Continue(PlanOf(null), build);
        return Record(await PlayAsync(play, $"from-{Campaign.FirstSeed}")).Findings.Single();
    }
}
