using System.Text.Json;
using System.Xml.Linq;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Methods;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns.Tests;

/// <summary>
/// Tests the cases and the report of a validation. <see cref="ValidationVerdictTests"/> tests what decides its exit code.
/// </summary>
public class ValidationTests : ValidationFixture
{
    [Test]
    public async Task A_validation_of_a_correct_system_runs_each_method_within_the_budget_and_is_valid()
    {
        var outcome = await PlayAsync(_ => null);

        Assert.That(Played.Select(each => each.Method).Distinct(), Is.EqualTo([Method.Check, Method.Rules, Method.Run, Method.Fuzz]));
        Assert.That(Played.Sum(each => each.Method == Method.Check ? 0 : each.TimeLimitSeconds), Is.InRange(350, 510));
        Assert.That(outcome.Validity, Is.EqualTo(Validity.Valid));
        Assert.That(outcome.Summary, Does.Match(
            @"^no finding; 1 rule and \d tests passed$"));
    }

    [Test]
    public async Task A_long_validation_uses_new_seeds_and_all_cluster_sizes()
    {
        Campaign = PlanOf(240);

        await PlayAsync(_ => null);

        var runs = Played.FindAll(each => each.Method == Method.Run);
        Assert.That(runs.Select(each => each.Seed), Is.Unique);
        Assert.That(runs.Select(each => each.Nodes).Distinct(), Is.EquivalentTo([3, 4, 5]));
        Assert.That(Played.Count(each => each.Method == Method.Fuzz), Is.EqualTo(1));
    }

    [Test]
    public async Task An_id_that_three_methods_hit_is_one_finding_with_the_shortest_lockstep_timeline()
    {
        string[][] stories = [[], ["a", "b", "c"], ["d", "e"], ["f"]];

        var outcome = await PlayAsync(
            each => each.Method == Method.Check ? null : Found(each, Seen("crash") with { Story = stories[(int)each.Method!] }));

        Assert.That(outcome.Findings.Single().Example.Story, Is.EqualTo(["d", "e"]));
        Assert.That(FileOf(outcome, "report.html"), Does.Contain("seen by rules, fuzz, run"));
    }

    [Test]
    public async Task The_worst_finding_comes_first_whichever_was_hit_first()
    {
        var outcome = await PlayAsync(each => each.Method switch
        {
            Method.Rules => Found(each, Seen("stall") with { Harm = Harm.Stall }, Seen("crash") with { Harm = Harm.NodeEnds }),
            Method.Fuzz => Found(each, Seen("leaders") with { Harm = Harm.TwoLeaders }),
            Method.Run => Found(each, Seen("crash") with { Harm = Harm.NodeEnds }, Seen("lost") with { Harm = Harm.WrongData }),
            _ => null,
        });

        Assert.That(outcome.Findings.Select(finding => finding.Id), Is.EqualTo(["lost", "leaders", "crash", "stall"]));
    }

    [Test]
    public async Task Every_occurrence_is_in_exactly_one_finding([Range(1, 20)] int seed)
    {
        var (random, given) = (new Random(seed), new List<string>());

        var outcome = await PlayAsync(each => Found(each, [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => Draw())]));

        var shown = outcome.Findings.SelectMany(finding => finding.Occurrences);
        Assert.That(shown.Select(run => run.Seen.Where), Is.EquivalentTo(given));

        Occurrence Draw()
        {
            given.Add($"place {given.Count}");
            return Seen($"cause-{random.Next(5)}") with { Where = given[^1], Directory = $"run-{random.Next(8)}" };
        }
    }

    [Test]
    public async Task A_finding_of_target_check_does_not_end_the_validation()
    {
        var outcome = await PlayAsync(each => each.Method == Method.Check ? Found(each, Seen("follower-read")) : null);

        Assert.That(Played.Select(each => each.Method).Distinct(), Is.EqualTo([Method.Check, Method.Rules, Method.Run, Method.Fuzz]));
        Assert.That((outcome.Validity, outcome.Findings.Single().Id), Is.EqualTo((Validity.Invalid, "follower-read")));
    }

    [TestCase(1, Validity.Valid)]
    [TestCase(int.MaxValue, Validity.Unknown)]
    public async Task A_case_is_retried_once_after_a_harness_failure(int failures, Validity expected)
    {
        var outcome = await PlayAsync(each => each.Method == Method.Rules && failures-- > 0
            ? new(each.Number, Validity.Unknown) { IsHarnessFailure = true, Sentence = "its process failed" }
            : null);

        Assert.That(Played.Count(each => each.RetryOf == Played[1].Number), Is.EqualTo(1));
        Assert.That(outcome.Validity, Is.EqualTo(expected));
    }

    [Test]
    public async Task Nodes_that_do_not_start_in_lockstep_make_the_verdict_unknown()
    {
        var outcome = await PlayAsync(each =>
            each.Method is Method.Rules or Method.Fuzz ? MethodRun.LeftOut(each, "no node starts", isUnusable: true) : null);

        Assert.That(outcome.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(outcome.Reservations, Has.Some.StartsWith("rules could not run: no node starts"));
    }

    [Test]
    public async Task The_search_is_told_the_findings_of_the_rules()
    {
        await PlayAsync(each => each.Method == Method.Rules ? Found(each, Broken("durable-vote", "a")) : null);

        Assert.That(Played.Single(each => each.IsSearch).Explained, Is.EqualTo(["durable-vote"]));
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task The_next_validation_skips_tried_faults_until_all_have_been_tried(bool hasClassesLeft)
    {
        string[] pairs = ["lost at message 12", "lost at repeat 1", "power-cut at disk 2", "power-cut at end"];
        string[] tried = [.. pairs.Select(pair => $"{Hit.Name}: {pair}")];
        var item = Hit with { Tried = tried, Coverage = new(Covered: hasClassesLeft ? 1 : 20, NotTriggered: 0, All: 20) };
        var first = await PlayAsync(each => each.Method == Method.Fuzz ? Tested(each, item) : null);
        Record(first);
        (Campaign, Played) = (Continue(Campaign), []);

        await PlayAsync(_ => null, "second");

        Assert.That(Played.First(each => each.Method == Method.Fuzz).Tried, Is.EqualTo(hasClassesLeft ? tried : []));
    }

    [Test]
    public async Task Real_time_tests_rotate_through_the_workloads_and_faults_of_the_target_file()
    {
        Campaign = PlanOf(240) with { Loads = [new(null, "paced,membership"), new("txn-append", null)] };

        await PlayAsync(_ => null);

        Assert.That(
            Played.Where(each => each.Method == Method.Run).Take(3).Select(each => new RunLoad(each.Workload, each.Nemesis)),
            Is.EqualTo(Campaign.Loads.Prepend(new(null, null))));
    }

    [Test]
    public async Task The_next_validation_defers_tried_situations()
    {
        SituationCoverage[] situations = [new("deposed leader", 1, 1, [], null), new("longer old log", 0, 0, [], Coverage.NoTurn)];
        Record(await PlayAsync(each => each.Method == Method.Run ? ScriptedPlayer.Valid(each) with { Coverage = [.. situations] } : null));
        (Campaign, Played) = (Continue(Campaign), []);

        await PlayAsync(_ => null, "second");

        Assert.That(Played.First(each => each.Method == Method.Run).Tried, Is.EqualTo(["deposed leader"]));
    }

    [TestCase("durable-vote", Validity.Valid)]
    [TestCase("figure-8", Validity.Invalid)]
    public async Task An_expected_finding_is_shown_and_only_another_one_decides_the_verdict(string second, Validity validity)
    {
        Campaign = Expecting("durable-vote");

        var outcome = await PlayAsync(each => each.Method switch
        {
            Method.Rules => Found(each, Broken("durable-vote", "a")),
            Method.Run => Found(each, Broken(second, "b")),
            _ => null,
        });

        Assert.That((outcome.Validity, outcome.Findings[^1].Id), Is.EqualTo((validity, "durable-vote")));
        Assert.That(FileOf(outcome, "summary.md"), Does.Contain("expected: ticket 7"));
        var failures = XDocument.Parse(FileOf(outcome, "junit.xml")).Descendants("failure");
        Assert.That(failures.Count(), Is.EqualTo(validity == Validity.Valid ? 0 : 1));
    }

    [TestCase(Validity.Unknown, "figure-8 was not tested: pre-votes")]
    [TestCase(Validity.Valid, "figure-8 was tested: remove it from the expected gaps")]
    public async Task An_expected_gap_keeps_the_verdict_valid_and_obsolete_entries_are_reported(Validity rule, string note)
    {
        Campaign = Campaign with
        {
            Expected = new(
                new Dictionary<string, string> { ["one-vote"] = "ticket 7" },
                new Dictionary<string, string> { ["figure-8"] = "pre-votes" }),
        };

        var outcome = await PlayAsync(each => each.Method == Method.Rules ? Tested(each, Held, new("figure-8", rule, "")) : null);

        Assert.That(outcome.Validity, Is.EqualTo(Validity.Valid));
        Assert.That(
            ExpectedSection.Notes(outcome),
            Is.EqualTo(["one-vote no longer reproduces: remove it from the expected findings", note]));
    }

    [Test]
    public async Task After_a_failed_target_check_nothing_is_tested_and_the_verdict_is_unknown()
    {
        var outcome = await PlayAsync(each => new(each.Number, Validity.Unknown) { Sentence = "no node starts" });

        Assert.That(Played.Select(each => each.Method), Is.EqualTo([Method.Check]));
        Assert.That(
            (outcome.Validity, outcome.Reservations.Single()),
            Is.EqualTo((Validity.Unknown, "target check failed: no node starts")));
    }

    [TestCase("kill", true)]
    [TestCase("clock", false)]
    public async Task A_validation_without_any_clock_fault_says_so(string family, bool saysSo)
    {
        var had = new RunConditions([family], []);

        var outcome = await PlayAsync(each => each.Method == Method.Run ? ScriptedPlayer.Valid(each) with { Conditions = had } : null);

        Assert.That((outcome.Validity, outcome.Summary.Contains("clock faults")), Is.EqualTo((Validity.Valid, saysSo)));
    }

    [Test]
    public async Task A_method_that_cannot_run_is_tried_once_and_named()
    {
        var outcome = await PlayAsync(each => each.Method == Method.Fuzz ? MethodRun.LeftOut(each, "needs 3 nodes") : null);

        Assert.That(Played.Count(each => each.Method == Method.Fuzz), Is.EqualTo(1));
        Assert.That((outcome.Validity, outcome.Gaps[0].Title), Is.EqualTo((Validity.Valid, "needs 3 nodes")));
        Assert.That(outcome.Summary, Does.EndWith("not tested: fuzz"));
    }

    [Test]
    public async Task Stopping_at_the_first_finding_is_listed_as_the_first_coverage_gap()
    {
        Campaign = Campaign with { RunFlags = [Validation.StopFlag] };

        var outcome = await PlayAsync(each => each.Method == Method.Rules ? Found(each, Broken("durable-vote", "a")) : null);

        Assert.That(Played.Select(each => each.Method), Is.EqualTo([Method.Check, Method.Rules]));
        Assert.That(outcome.Gaps[0].Title, Is.EqualTo("Leave out --stop-at-violation"));
    }

    [Test]
    public async Task Without_any_method_that_can_run_the_verdict_is_unknown()
    {
        var outcome = await PlayAsync(each => each.Method == Method.Check ? null : MethodRun.LeftOut(each, "no"));

        Assert.That(outcome.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(outcome.Reservations.Select(reason => reason.Split(' ')[0]), Is.EqualTo(["rules", "fuzz"]));
    }

    [TestCase(true, Validity.Valid)]
    [TestCase(false, Validity.Unknown)]
    public async Task An_undecided_rule_is_tried_again_alone_and_decides_the_verdict(bool holdsThen, Validity expected)
    {
        Campaign = PlanOf(60);

        var outcome = await PlayAsync(each => each.Method != Method.Rules ? null : Tested(
            each, Held, new("figure-8", holdsThen && each.Rules is not null ? Validity.Valid : Validity.Unknown, "the time was up")));

        var again = Played.Where(each => each.Method == Method.Rules).ElementAt(1);
        Assert.That(again.Rules, Is.EqualTo(["figure-8"]));
        Assert.That(outcome.Validity, Is.EqualTo(expected));
    }

    [Test]
    public async Task Runs_that_are_all_undecided_make_the_verdict_unknown()
    {
        Campaign = PlanOf(null) with { IsQuick = true };

        var outcome = await PlayAsync(
            each => each.Method == Method.Run ? new(each.Number, Validity.Unknown) { Sentence = "no kill" } : null);

        Assert.That(
            (outcome.Validity, outcome.Reservations.Single()),
            Is.EqualTo((Validity.Unknown, "run passed no test in 3 attempts: no kill")));
    }

    [Test]
    public async Task Each_missing_prerequisite_is_listed_with_its_tests_and_root_comes_first()
    {
        var outcome = await PlayAsync(each => each.Method switch
        {
            Method.Rules => Tested(each, Held, Needs("durable-entry"), Needs("old-reply")),
            Method.Fuzz => Tested(each, Hit, Needs("transfer/equal"), Needs("transfer/behind")) with { Lacks = ["transfer", "root"] },
            _ => null,
        });

        Assert.That(outcome.Validity, Is.EqualTo(Validity.Valid));
        Assert.That(
            outcome.Gaps.Where(gap => gap.Names.Count > 0).Select(gap => $"{gap.Title}: {string.Join(' ', gap.Names)}"),
            Is.EqualTo([
                "Run as root: durable-entry", $"{Prerequisite.Transfer.Explain(Campaign.Audience).Advice}: transfer/equal transfer/behind",
                "needs more: old-reply",
            ]));

        static SubjectStatus Needs(string name) => new(name, Validity.Unknown, "needs more") { IsSkipped = true };
    }

    [Test]
    public async Task A_case_that_was_interrupted_after_a_finding_runs_again_and_keeps_it()
    {
        using var interrupt = new CancellationTokenSource();
        await PlayAsync(each => each.Method == Method.Rules ? Interrupted(each) : null, interrupt: interrupt.Token);
        Played.Clear();

        var outcome = await PlayAsync(_ => null);

        Assert.That(Played.Where(each => each.Known is null).Select(each => each.Method), Does.Contain(Method.Rules));
        Assert.That(outcome.Summary, Does.StartWith("1 finding; 1 rule and"));

        CaseResult Interrupted(CampaignCase each)
        {
            interrupt.Cancel();
            return Found(each, Broken("durable-vote", "a")) with { IsInterrupted = true };
        }
    }

    [TestCase(Validity.Invalid, FindingTrend.Ongoing)]
    [TestCase(Validity.Valid, FindingTrend.Gone)]
    [TestCase(Validity.Unknown, FindingTrend.NotTried)]
    public async Task The_next_validation_has_new_seeds_and_replays_findings_first(Validity replay, FindingTrend expected)
    {
        var always = Broken("durable-vote", "a") with { Rate = new(20, 20) };
        var first = await PlayAsync(each => each.Method == Method.Rules ? Found(each, always) : null);
        Record(first);
        var seeds = Played.ConvertAll(each => each.Seed);
        (Campaign, Played) = (Continue(Campaign), []);

        var second = await PlayAsync(
            each => each.Known is null ? null
                : replay == Validity.Invalid ? Found(each, Broken("durable-vote", "a"))
                : Replayed(each, passes: replay == Validity.Valid ? 1 : 0),
            "second");

        Assert.That(Played[1].Known!.RuleName, Is.EqualTo("durable-vote"));
        Assert.That(Played.Where(each => each.Known is null).Select(each => each.Seed), Has.All.GreaterThan(seeds.Max()));
        var nights = Record(second);
        Assert.That(nights.Findings.Single().Stage, Is.EqualTo(expected));
    }

    [Test]
    public async Task Stopping_at_the_first_finding_still_replays_every_known_finding()
    {
        var first = await PlayAsync(
            each => each.Method == Method.Rules ? Found(each, Broken("durable-vote", "a"), Broken("deposed-read", "b")) : null);
        Record(first);
        (Campaign, Played) = (Continue(Campaign with { RunFlags = [Validation.StopFlag] }), []);

        var second = await PlayAsync(each =>
            each.Known is null ? null : Found(each, [.. each.Replays.Select(known => Broken(known.RuleName!, "a"))]), "second");

        var nights = Record(second);
        Assert.That(nights.Findings.Select(life => life.Stage), Is.EqualTo([FindingTrend.Ongoing, FindingTrend.Ongoing]));
        Assert.That(Played.Where(each => each.Known is null).Select(each => each.Method), Is.EqualTo([Method.Check]));
    }

    [Test]
    public async Task Shards_each_run_target_check_and_share_no_other_case()
    {
        foreach (var index in new[] { 1, 2 })
        {
            var part = await PlayAsync(_ => null, $"part-{index}", new Shard(index, 2));
            File.WriteAllText(Path.Combine(Folder.FullName, $"part-{index}", "results.json"), FileOf(part, "results.json"));
        }

        var merged = ShardMerger.Merge([.. Folder.GetDirectories().Select(part => part.FullName)], Folder.FullName, Assert.Fail);

        Assert.That(Played.Count(each => each.Method == Method.Check), Is.EqualTo(2));
        Assert.That(Played.Select(each => (each.Method, each.Seed)), Is.Unique);
        Assert.That(merged.Validity, Is.EqualTo(Validity.Valid));
    }

    [Test]
    public async Task Text_from_a_node_is_escaped_in_the_page_and_the_summary()
    {
        var outcome = await PlayAsync(each => each.Method == Method.Rules ? Found(each, Broken("majority", "<script>\e[2J")) : null);

        Assert.That(FileOf(outcome, "report.html"), Does.Contain("&lt;script&gt;").And.Not.Contain("<script>"));
        Assert.That(FileOf(outcome, "summary.md").Any(letter => letter == '\e'), Is.False);
    }

    [Test]
    [Platform("Linux", Reason = "a shell stands in for the program")]
    public async Task A_shrunk_plan_is_replayed_with_the_current_node_flags()
    {
        var plan = new CampaignPlan { RunFlags = ["--time-limit=30", "--node-arg", "--rate", "--nemesis", "kill", "--node-arg=cured"] };
        var directory = CampaignDirectory.At(Folder.FullName, new(plan, "", Shard.Whole));
        var seen = Path.Combine(Folder.FullName, "seen");
        string[] program = ["sh", "-c", """echo "$@" > "$0"; for last; do :; done; cat "$last" >> "$0" """, seen];
        const string shrunk = "seed: 1\nnode-arguments: [broken]\nscenario: [kill leader]";
        var known = new Reproducer("stale read", 1) { Plan = shrunk };

        await new RealCases(plan, directory, program, _ => [], new(1, _ => { }))
            .PlayAsync(new(0, "local", "my.yaml", null, null, 1) { Replays = [known] }, CancellationToken.None);

        Assert.That(File.ReadAllText(seen), Does.StartWith("run --node-arg --rate --node-arg=cured --out"));
        Assert.That(File.ReadAllText(seen), Does.Contain("kill leader").And.Not.Contain("broken"));
    }

    [Test]
    public async Task A_case_whose_process_leaves_no_result_is_a_harness_failure([Values(null, "it was killed")] string? problem)
    {
        var directory = CampaignDirectory.At(Folder.FullName, new(Campaign, "", Shard.Whole));
        var subject = new ValidationSubject(new Plan { Seed = 1 }, system: null, plan => plan);
        var cases = new ValidationCases(subject, directory, (_, _, _) => Task.FromResult(problem));

        var result = await cases.RunAsync(
            new(0, "local", "reference", null, null, 1) { Method = Method.Run, TimeLimitSeconds = 5 }, CancellationToken.None);

        Assert.That(
            (result.Validity, result.IsHarnessFailure, result.Sentence),
            Is.EqualTo((Validity.Unknown, true, problem ?? "it left no result")));
    }

    [Test]
    public async Task A_sweep_can_tell_whether_a_real_time_test_runs_beside_it()
    {
        var directory = CampaignDirectory.At(Folder.FullName, new(Campaign, "", Shard.Whole));
        var subject = new ValidationSubject(new Plan { Seed = 1 }, system: null, plan => plan) { WhyNoLockstep = null };
        var (runEnd, seen) = (new TaskCompletionSource<string?>(), new List<bool>());
        var cases = new ValidationCases(subject, directory, StartAsync);
        var rules = PassedCheck.Ran! with { Number = 1, Method = Method.Rules };

        var run = cases.RunAsync(rules with { Number = 0, Method = Method.Run, TimeLimitSeconds = 5 }, CancellationToken.None);
        await cases.RunAsync(rules, CancellationToken.None);
        runEnd.SetResult(null);
        await run;
        await cases.RunAsync(rules with { Number = 2 }, CancellationToken.None);

        Assert.That(seen, Is.EqualTo([true, false]));

        Task<string?> StartAsync(Plan plan, RunDirectory files, CancellationToken interrupt)
        {
            var request = JsonSerializer.Deserialize<MethodRequest>(File.ReadAllText($"{files.Path}/method.json"), RunJson.Line)!;
            if (!request.Case.IsSweep)
                return runEnd.Task;
            seen.Add(File.Exists(request.RealTimeMark));
            return Task.FromResult<string?>(null);
        }
    }

    [Test]
    public void A_real_time_test_that_cannot_start_leaves_its_room_to_the_sweeps()
    {
        var directory = CampaignDirectory.At(Folder.FullName, new(Campaign, "", Shard.Whole));
        var subject = new ValidationSubject(new Plan { Seed = 1 }, system: null, plan => plan) { WhyNoLockstep = null };
        var cases = new ValidationCases(subject, directory, (_, _, _) => throw new IOException("no process"));
        var run = PassedCheck.Ran! with { Method = Method.Run, TimeLimitSeconds = 5 };

        Assert.That(() => cases.RunAsync(run, CancellationToken.None), Throws.TypeOf<IOException>());

        Assert.That(Directory.GetFiles(directory.In("runs")), Is.Empty);
    }

    [Test]
    public async Task A_case_that_is_ended_before_it_has_a_result_is_no_failed_process()
    {
        var directory = CampaignDirectory.At(Folder.FullName, new(Campaign, "", Shard.Whole));
        var subject = new ValidationSubject(new Plan { Seed = 1 }, system: null, plan => plan) { WhyNoLockstep = null };
        var cases = new ValidationCases(subject, directory, (_, _, _) => Task.FromResult<string?>("its process failed: interrupted"));

        var result = await cases.RunAsync(PassedCheck.Ran! with { Method = Method.Rules }, new CancellationToken(canceled: true));

        Assert.That((result.IsInterrupted, result.IsHarnessFailure), Is.EqualTo((true, false)));
    }

    [Test]
    public async Task The_values_of_options_that_were_not_selected_are_listed_as_not_tested()
    {
        var file = Path.Combine(Folder.FullName, "my.yaml");
        File.WriteAllText(
            file, "command: [raft, '{option:reads=log|lease|stale}', '{option:sync=on|off}']\nports: {client: 80}\nclient: [my-client]");
        var plan = new Plan { Seed = 1, System = file, SystemOptions = ["sync=off"] };
        var subject = new ValidationSubject(plan, Systems.SystemCatalog.Of(plan), each => each);
        Campaign = Campaign with { UntestedOptions = subject.CreateCampaign("my.yaml", 10).UntestedOptions };

        var outcome = await PlayAsync(_ => null);

        Assert.That(outcome.Validity, Is.EqualTo(Validity.Valid));
        Assert.That(outcome.Gaps.Select(gap => gap.Gain), Does.Contain("reads=lease, reads=stale, sync=on"));
    }

    [Test]
    public async Task A_failed_step_of_target_check_lets_the_other_methods_run_but_makes_the_verdict_unknown()
    {
        var outcome = await PlayAsync(each => each.Method != Method.Check ? null
            : With(each, [], new TestResult(Ledger.WholeMethod, new TrialOutcome.Inconclusive("large value: no answer"))));

        Assert.That(Played.Select(each => each.Method), Does.Contain(Method.Run));
        Assert.That(outcome.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(outcome.Reservations.Single(), Does.Contain("large value: no answer"));
    }
}
