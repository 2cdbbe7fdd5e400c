using RaftTorture.Checking.Checkers;
using RaftTorture.Raft;
using RaftTorture.Scenarios.Plans;
using RaftTorture.TestKit;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>
/// Tests every rule against every correct design: the rule passes without a bug, and never passes with the bug that it targets.
/// </summary>
[Parallelizable(ParallelScope.All)]
internal sealed class RuleTableTests
{
    /// <summary>For each rule, how to plant its bug in a system.</summary>
    private static readonly (string Rule, string Bug, Func<MemorySystem, MemorySystem> Plant)[] Bugs =
    [
        Mutant("one-vote", "E04"),
        Mutant("durable-vote", "E01"),
        Mutant("durable-vote", "D07"),
        Mutant("own-vote", "E01"),
        Mutant("durable-term", "E02"),
        ("old-vote", "old votes count", system => system with { CountsOld = typeof(Message.VoteReply) }),
        Mutant("up-to-date", "E06"),
        Mutant("up-to-date", "E07a"),
        Mutant("majority", "E10"),
        Mutant("old-leader", "E15"),
        Mutant("previous-entry", "R01"),
        Mutant("late-request", "R03"),
        Mutant("follower-commit", "R08"),
        Mutant("figure-8", "C01"),
        ("old-reply", "old replies count", system => system with { CountsOld = typeof(Message.AppendReply) }),
        Mutant("durable-entry", "D01"),
        Mutant("durable-entry", "D07"),
        Mutant("first-read", "Q03"),
        Mutant("deposed-read", "Q01"),
        Mutant("read-quorum", "Q05"),
        Mutant("deposed-answer", "K07"),
        Mutant("deposed-answer", "C12"),
        ("deposed-append", "the role is checked too early", system => system with { TrustsRoleAtFirstByte = true }),
        Mutant("retried-write", "K01"),
        ("late-snapshot", "an old snapshot is restored", system => system with { RestoresOldSnapshots = true }),
        ("snapshot-conflict", "a longer log is kept", system => system with { IgnoresSnapshotWithinLog = true }),
    ];

    /// <summary>The rules that cannot be tested on a design, because it prevents their situation.</summary>
    private static readonly (string Rule, string Habit)[] NotTested =
    [
        ("late-request", "one connection for each peer"),
        ("late-snapshot", "one connection for each peer"),
    ];

    private static IEnumerable<TestCaseData> EachRule => Rule.All.Select(rule => new TestCaseData(rule.Name));

    private static IEnumerable<TestCaseData> EachBug => Bugs.Select(bug => new TestCaseData(bug.Rule, bug.Bug));

    [TestCaseSource(nameof(EachRule))]
    [Slow, Smoke]
    public void A_rule_passes_on_every_correct_design_that_allows_its_situation(string rule)
    {
        var unexpected =
            from system in Correct
            let outcome = Test(rule, system)
            let isExpected = NotTested.Contains((rule, system.Name)) ? outcome.State < RuleState.Held : outcome.State == RuleState.Held
            where !isExpected
            select $"{system}: {outcome}";

        Assert.That(string.Join('\n', unexpected), Is.Empty);
    }

    [Test]
    public void Calibration_detects_only_the_leaders_that_really_ignore_candidates() => Assert.That(
        Correct.Where(system => system.Measure().LeaderIgnoresCandidates).Select(system => system.Name),
        Is.EqualTo(new[] { "a leader that ignores candidates" }));

    [TestCaseSource(nameof(EachBug))]
    [Slow, Smoke]
    public void A_mutant_fails_its_rule_on_plain_Raft_and_passes_it_on_no_other_Raft_design(string rule, string bug)
    {
        var plant = Bugs.Single(each => (each.Rule, each.Bug) == (rule, bug)).Plant;

        var outcomes = WithoutAssertions(() => Correct.Select(each => (System: each, Outcome: Test(rule, plant(each), each))).ToList());

        var plain = outcomes.Single(each => each.System == Plain).Outcome;
        Assert.That(plain.State, Is.EqualTo(RuleState.Broken), $"{plain}");
        Assert.That(string.Join('\n', outcomes.Where(each => each.Outcome.State == RuleState.Held)), Is.Empty);
    }

    /// <summary>
    /// Mutants related to a rule that its scenario does not expose. If a change exposes one, move it to the table of bugs.
    /// </summary>
    [TestCase("old-leader", "E13", Description = "it harms only availability, and the voter refuses the entry")]
    [TestCase("retried-write", "S04", Description = "a node without the session refuses the retry, which is allowed")]
    [TestCase("late-snapshot", "S01", Description = "it needs chunks that arrive twice, and TCP repeats nothing")]
    public void A_known_undetected_mutant_still_passes_its_rule(string rule, string mutant) =>
        AssertOutcome(Test(rule, Plain.With(mutant), Plain), RuleState.Held, "");

    [Test]
    public void Answering_clients_by_log_index_is_not_blamed_on_the_old_leader_rule() =>
        Assert.That(Test("old-leader", Plain.With("C12"), Plain).State, Is.EqualTo(RuleState.Held));

    [Test]
    public void Keeping_conflicting_entries_is_not_blamed_on_the_deposed_answer_rule() =>
        Assert.That(Test("deposed-answer", Plain.With("R01"), Plain).State, Is.Not.EqualTo(RuleState.Broken));

    [Test]
    public void The_durable_entry_rule_is_untestable_unless_an_fsync_was_seen_to_stall() =>
        AssertOutcome(Test("durable-entry", Plain with { HasVisibleFlushes = false }), RuleState.Untestable, "needs an fsync");

    [TestCase("durable-vote")]
    [TestCase("durable-entry")]
    public void A_node_may_stop_working_after_a_failed_fsync(string rule) =>
        AssertOutcome(Test(rule, Plain with { HaltsAfterDiskError = true }), RuleState.Held, "failed fsync");

    [Test]
    public void The_durable_vote_rule_passes_with_a_skipped_check_if_no_fsync_can_be_made_to_fail()
    {
        var system = Plain with { HasVisibleFlushes = false };
        var search = new RuleSearch(new Plan { Seed = 1, LivenessSeconds = 1 }, [Rule.Find("durable-vote")!]);

        MemoryCluster.Sweep(search, _ => system, system.Measure());

        Assert.That(search.Tallies[0].Outcome, Has.Property("State").EqualTo(RuleState.Held).And.Property("Why").Not.Contains("failed"));
        Assert.That(search.Ledger.SkippedChecks().Select(each => each.Check.Waiver), Does.Contain(Waivers.DiskFaultMissed.Id));
    }

    [Test]
    public void A_voter_that_has_forgotten_its_term_does_not_pass_by_ignoring_the_request()
    {
        var (rule, sound) = (Rule.Find("durable-vote")!, Plain with { IgnoresCandidatesAfterPowerCut = 1 });

        var states = WithoutAssertions(() => StatesOf(rule, sound.With("E02"), sound));

        Assert.That(states, Has.None.EqualTo(RuleState.Held).And.Some.EqualTo(RuleState.NotTested));
        Assert.That(StatesOf(rule, sound, sound).Max(), Is.EqualTo(RuleState.Held));
    }

    [Test]
    public void A_voter_that_gives_no_status_after_its_restart_can_pass()
    {
        var silent = Plain with { HasNoStatusAfterPowerCut = true };

        Assert.That(StatesOf(Rule.Find("durable-vote")!, silent, Plain), Is.All.EqualTo(RuleState.Held));
    }

    [Test]
    public void A_connection_handshake_is_not_mistaken_for_the_delayed_AppendEntries()
    {
        var greets = Plain with { GreetingBytes = 1500 };

        Assert.That(Test("late-request", greets).State, Is.EqualTo(RuleState.Held));
        Assert.That(Test("late-request", greets.With("R03"), greets).HasCrashed, Is.True);
        AssertOutcome(Test("late-request", greets with { MaxValueBytes = 1000 }), RuleState.Untestable, "needs values of");
    }

    [TestCase("", "it does not change with each write")]
    [TestCase("{0}", "it does not change with each write")]
    public void A_broken_digest_causes_no_finding_and_does_not_replace_the_reads_on_followers(string digest, string problem)
    {
        var system = Plain with { FalseDigest = node => digest.Replace("{0}", node, StringComparison.Ordinal) };

        Assert.That(system.Measure().DigestProblem, Is.EqualTo(problem));
        Assert.That(Test("previous-entry", system).State, Is.EqualTo(RuleState.Held));
        Assert.That(Test("previous-entry", system.With("R01"), system).State, Is.EqualTo(RuleState.Broken));
    }

    [Test]
    public void Every_rule_has_a_bug_in_the_table() =>
        Assert.That(Bugs.Select(bug => bug.Rule).Distinct(), Is.EqualTo(Rule.All.Select(rule => rule.Name)));

    [Test]
    public void A_failure_that_does_not_need_the_decisive_action_is_not_blamed_on_the_rule()
    {
        var outcome = Test("durable-vote", Plain.With("E04"));

        Assert.That(outcome.State, Is.EqualTo(RuleState.FailedEarlier));
        Assert.That(outcome.Why, Does.StartWith("it also fails without the restart: ").And.Contain("both lead term"));
    }

    [Test]
    public void A_voter_that_requires_both_a_later_term_and_a_longer_log_is_found_by_a_failed_election()
    {
        var outcome = Test("up-to-date", Plain.With("E07b"));

        Assert.That(outcome, Has.Property("State").EqualTo(RuleState.Broken).And.Property("Why").Contains("no write succeeded"));
    }

    [Test]
    public void Conflicting_entries_left_on_disk_after_a_snapshot_are_found_at_the_restart() =>
        AssertOutcome(Test("snapshot-conflict", Plain.With("S03")), RuleState.FailedEarlier, "without the conflicting entries, a node");

    [Test]
    public void A_mutant_is_found_from_the_client_history_if_nodes_report_neither_digests_nor_roles()
    {
        var outcome = Test("previous-entry", Plain.With("R01") with { HasDigests = false, ReportsRoles = false });

        Assert.That(outcome.State, Is.EqualTo(RuleState.Broken), outcome.Why);
    }

    [Test, Slow]
    public void A_status_that_lags_or_names_the_last_known_leader_causes_no_false_violation()
    {
        MemorySystem[] systems =
        [
            new("last known leader") { ReportsLastKnownLeader = true },
            new("last known leader, who steps down") { ReportsLastKnownLeader = true, HasPreVotes = true, StepsDown = true },
            new("a late term") { TermGaugeMs = 70 },
            new("a late status") { StatusGaugeMs = 100 },
            new("a status that is too slow to wait for") { StatusGaugeMs = 500 },
        ];

        var outcomes = systems.SelectMany(system => Rule.All.Select(rule => (system, rule.Name, Test(rule.Name, system).State))).ToList();

        Assert.That(outcomes.Where(each => each.State > RuleState.Held), Is.Empty);
        Assert.That(outcomes.Where(each => each.Name == "previous-entry").Select(each => each.State), Is.All.EqualTo(RuleState.Held));
    }

    [TestCase("deposed-read", "needs a pause")]
    [TestCase("durable-entry", "needs a stalled fsync")]
    public void An_action_that_the_machine_cannot_take_leaves_its_rule_not_tested(string rule, string why) =>
        AssertOutcome(Test(rule, Plain with { OwnsClocks = false }), RuleState.Untestable, why);

    [Test]
    public void Catching_up_on_small_values_is_not_mistaken_for_a_snapshot() => AssertOutcome(
        Test("snapshot-conflict", Plain with { HasSnapshots = false, MaxValueBytes = 64 }), RuleState.Untestable, "needs snapshots");

    [TestCase(10, 1000, true)]
    [TestCase(140, 1000, false, Description = "it has applied the entries, and taken a snapshot of its own")]
    [TestCase(10, 150_000, false, Description = "the entries have come in one burst")]
    public void After_a_large_catch_up_a_snapshot_is_inferred_only_from_a_jump_of_the_snapshot_index(
        long appliedBefore, int lastBytes, bool isSnapshot)
    {
        var c = new Conductor(new MemoryCluster(Plain, 3, seed: 1), new Plan { Seed = 1, Nodes = ["n1", "n2", "n3"] }, Plain.Measure());
        var leader = new Member("n1", _ => { }) { LastStatus = new(Leads: true, Term: 1, Applied: 160, Snapshot: 160) };
        var behind = new Member("n2", _ => { }) { LastStatus = new(Leads: false, Term: 1, Applied: 10, Snapshot: 0) };
        var lag = Lag.Begin(c, leader, [], behind, count: 150, bytes: 1000);

        Step(bytes: 900_000, appliedBefore, snapshot: 0);
        Step(lastBytes, applied: 160, snapshot: 160);

        Assert.That(lag.IsSnapshot, Is.EqualTo(isSnapshot));

        void Step(int bytes, long applied, long snapshot)
        {
            behind.CountReceived(leader.Name, bytes);
            behind.LastStatus = behind.LastStatus with { Applied = applied, Snapshot = snapshot };
            lag.WatchStep();
        }
    }

    [Test]
    public void The_voting_rules_obey_the_status_checks_of_the_target_file() =>
        AssertOutcome(Test("one-vote", Plain.With("E04") with { ChecksOneLeader = false }), RuleState.Untestable, "'one-leader'");

    [Test]
    public void A_failed_restart_after_a_power_cut_is_blamed_on_no_rule_and_later_trials_use_kills()
    {
        var verdicts = new List<Verdict>();

        var outcome = Test(Rule.Find("durable-vote")!, Plain with { FailsAfterPowerCut = true }, new SystemProfile(), verdicts.Add);

        var failed = verdicts.Select(each => each.Validity == Validity.Invalid && TrialResult.Read(each) is { HasFailedRestart: true });
        Assert.That(failed.Take(3), Is.EqualTo([true, true, false]));
        AssertOutcome(outcome, RuleState.Untestable, "nodes do not restart after one");
    }

    [TestCase(false, true, "the test could not confirm that it happened")]
    [TestCase(true, false, "the control test could not confirm")]
    [TestCase(true, null, "or ran no control experiment")]
    [TestCase(null, true, "or ran no control experiment")]
    public void A_rule_passes_only_if_its_situation_was_observed_and_its_control_test_succeeded(bool? isSeen, bool? succeeds, string why)
    {
        var rule = new Rule("own", "", "") { Scenario = Claim };

        AssertOutcome(Test(rule, Plain, new SystemProfile(), _ => { }), RuleState.NotTested, why);

        void Claim(RuleRun trial)
        {
            if (isSeen is { } seen)
                trial.Observe(seen, "it happened");
            if (succeeds is { } success)
                trial.Control(success, "it works");
        }
    }

    [TestCase(0, RuleState.Held)]
    [TestCase(5000, RuleState.Untestable, Description = "every request is large enough to have the new entries")]
    public void Follower_commit_passes_only_if_a_request_was_seen_to_lack_the_new_entries(int padding, RuleState state) =>
        Assert.That(Test("follower-commit", Plain with { ReportsApplied = false, EntryPaddingBytes = padding }).State, Is.EqualTo(state));

    [Test]
    public void Figure_8_is_tested_on_a_leader_that_drops_its_entries_when_it_is_deposed()
    {
        var system = Plain with { DropsEntriesWhenDeposed = true };

        var outcomes = WithoutAssertions(() => (Test("figure-8", system).State, Test("figure-8", system.With("C01"), system).State));

        Assert.That(outcomes, Is.EqualTo((RuleState.Held, RuleState.Broken)));
    }

    [Test]
    public void A_snapshot_rule_is_tested_on_a_system_that_compacts_only_when_it_shuts_down()
    {
        var system = Plain with { HasSnapshots = false, CompactsAtShutdown = true };

        AssertOutcome(Test("snapshot-conflict", system), RuleState.Held, "");
        Assert.That(Test("snapshot-conflict", system with { IgnoresSnapshotWithinLog = true }, system).State, Is.EqualTo(RuleState.Broken));
    }

    [Test]
    public void A_rule_does_not_pass_while_one_of_its_cases_was_not_set_up()
    {
        var tally = new RuleTally(Rule.Find("up-to-date")!);
        while (tally.Next(repeatsPasses: false) is var (choice, _))
        {
            tally.Begin(choice);
            tally.Add(choice, choice.Number % 2 == 0 ? new(RuleState.Held, "seen") : new(RuleState.NotTested, "n2 did not win"));
        }

        AssertOutcome(
            tally.Outcome!, RuleState.NotTested, "n2 did not win (case: a longer but older log). These cases passed: a shorter log");
    }

    [TestCase("one-vote", RuleState.Broken)]
    [TestCase("durable-vote", RuleState.Broken)]
    [TestCase("old-vote", RuleState.Broken)]
    [TestCase("old-reply", RuleState.NotTested, Description = "the bug commits only a no-op entry, which no client can see")]
    public void With_voter_leases_and_one_write_at_a_time_correct_nodes_pass_a_rule_and_its_mutant_does_not(string rule, RuleState withBug)
    {
        var system = Plain with { StepsDown = true, CampaignsAtStepDown = true, QuietAfterVoteMs = 300, AppendsOneWriteAtATime = true };
        var broken = Bugs.First(each => each.Rule == rule).Plant(system);

        var outcomes = WithoutAssertions(() => (Correct: Test(rule, system), Broken: Test(rule, broken, system)));

        Assert.That((outcomes.Correct.State, outcomes.Broken.State), Is.EqualTo((RuleState.Held, withBug)), $"{outcomes}");
        Assert.That(system.Measure().CampaignsAtStepDown);
    }

    [TestCaseSource(nameof(EachBug))]
    [Slow, Smoke]
    public void A_mutant_fails_its_rule_on_a_reused_cluster_with_local_reads_and_leadership_transfers(string name, string bug)
    {
        var (rule, system) = (Rule.Find(name)!, Plain with { HasOperator = true, LocalRead = value => value });
        system = system with { HasDigests = name == "late-snapshot" }; // The planted bug of that rule changes only the digest.
        var broken = Bugs.Single(each => (each.Rule, each.Bug) == (name, bug)).Plant(system);
        var earlier = Rule.All.Where(each => each != rule && each.CanShareClusterWith(rule)).Take(2);
        var search = new RuleSearch(new Plan { Seed = 1, LivenessSeconds = 1 }, [.. earlier, rule]);

        var outcome = WithoutAssertions(() =>
        {
            MemoryCluster.Sweep(search, _ => broken, system.Measure());
            return search.OutcomeOf(search.Tallies[^1])!;
        });

        Assert.That(outcome.State, Is.EqualTo(RuleState.Broken), outcome.Why);
    }

    [TestCase("plain", "heartbeat 50 ms")]
    [TestCase("timeouts of many seconds", "heartbeat 15")]
    [TestCase("pre-votes and a late step-down", "steps down after 6")]
    public void Calibration_measures_the_timing_of_a_system(string name, string times) =>
        Assert.That(Correct.Single(system => system.Name == name).Measure().Times, Does.Contain(times));

    [Test]
    public void The_voting_rules_are_tested_although_the_status_lags_by_100_ms(
        [Values("one-vote", "durable-vote", "own-vote", "old-vote")] string rule, [Values] bool hasPreVotes)
    {
        var system = Plain with { StatusGaugeMs = 100, HasPreVotes = hasPreVotes, StepsDown = hasPreVotes };
        var broken = Bugs.First(each => each.Rule == rule).Plant(system);

        var outcomes = WithoutAssertions(() => (Sound: Test(rule, system), Broken: Test(rule, broken, system)));

        Assert.That(system.Measure().TermProblem, Does.StartWith("the status lags"));
        Assert.That((outcomes.Sound.State, outcomes.Broken.State), Is.EqualTo((RuleState.Held, RuleState.Broken)), $"{outcomes}");
    }

    [Test]
    public void An_HTTP2_handshake_is_delivered_before_its_connection_is_cut_and_is_not_counted_as_a_message()
    {
        var cluster = new MemoryCluster(Plain with { GreetingBytes = 33 }, 3, seed: 1);
        var c = new Conductor(cluster, new Plan { Seed = 1, Nodes = ["n1", "n2", "n3"] }, Plain.Measure());
        var (candidate, voter) = (c.All[0], c.All[1]);
        c.TimeOut(candidate);
        var handshake = c.Network.Waiting([candidate], [voter])[0];
        handshake.IsControl = true;

        c.Network.Lose([candidate], [voter]);

        Assert.That(handshake.Bytes, Is.Zero);
        Assert.That(voter.ReceivedFrom(candidate), Is.Zero);
        Assert.That(voter.Term, Is.LessThan(candidate.Term));
    }

    [Test]
    public void A_status_that_is_too_slow_to_wait_for_is_measured_and_blocks_the_voting_rules()
    {
        var system = Plain with { StatusGaugeMs = 500 };

        var profile = system.Measure();

        Assert.That(profile.SlowStatusNs, Is.InRange(profile.ElectionNs / 2, 550 * SystemProfile.MsNs));
        Assert.That(Test("one-vote", system).State, Is.EqualTo(RuleState.Untestable));
    }

    [TestCase(4_000, RuleState.Held)]
    [TestCase(15_000, RuleState.FailedEarlier)]
    public void The_control_of_first_read_waits_a_while_for_a_leader_whose_early_read_blocks_later_ones(int blocksMs, RuleState state) =>
        Assert.That(Test("first-read", Plain with { EarlyReadBlocksMs = blocksMs }).State, Is.EqualTo(state));

    [Test]
    public void A_slow_status_hides_no_bug_just_after_a_change_of_leader(
        [Values("first-read", "durable-term", "old-leader", "follower-commit", "deposed-append")] string rule)
    {
        var system = Plain with { StatusGaugeMs = 500 };
        var broken = Bugs.First(each => each.Rule == rule).Plant(system);

        var outcomes = WithoutAssertions(() => (Sound: Test(rule, system), Broken: Test(rule, broken, system)));

        Assert.That((outcomes.Sound.State, outcomes.Broken.State), Is.EqualTo((RuleState.Held, RuleState.Broken)), $"{outcomes}");
    }

    [Test, Slow]
    public void Waiting_for_a_lagging_status_neither_hides_a_wrong_vote_nor_causes_a_false_alarm(
        [Values("one-vote", "durable-vote", "old-vote")] string name, [Values(40, 100, 150)] int gaugeMs)
    {
        var (rule, sound) = (Rule.Find(name)!, Plain with { StatusGaugeMs = gaugeMs });
        var broken = Bugs.First(each => each.Rule == name).Plant(sound);

        var states = WithoutAssertions(() => StatesOf(rule, broken, sound));

        Assert.That(states, Has.None.EqualTo(RuleState.Held).And.Some.EqualTo(RuleState.Broken));
        Assert.That(StatesOf(rule, sound, sound).Max(), Is.EqualTo(RuleState.Held));
    }

    [TestCase(0, RuleState.NotTested, "did not become a candidate")]
    [TestCase(2, RuleState.Held, "did not win")]
    public void A_later_attempt_sets_up_an_election_although_nodes_refuse_pre_votes_just_after_their_timeout(
        int attempt, RuleState best, string why)
    {
        var system = LateToRedial with { QuietAfterTimeoutMs = 200 };
        var (rule, profile) = (Rule.Find("durable-vote")!, system.Measure() with { PreVotesKeepTerm = false });
        var plan = new Plan { Seed = 1, Nodes = ["n1", "n2", "n3"], LivenessSeconds = 1, Trial = attempt * rule.Variants };

        var outcomes = Enumerable.Range(0, 10).Select(seed => new MemoryCluster(system, 3, (ulong)seed))
            .Select(cluster => RuleOutcome.From(cluster.Run(new RuleTrial(rule, plan, cluster, profile)), rule)).ToList();

        Assert.That(outcomes.Max(each => each.State), Is.EqualTo(best), string.Join('\n', outcomes));
        Assert.That(outcomes.Select(each => each.Why), Has.Some.Contains(why));
    }

    [Test]
    public void A_stale_term_is_reported_with_the_terms_that_the_nodes_gave() => Assert.That(
        Test("one-vote", Plain with { TermGaugeMs = 700 }).Why, Does.Match(@"is not the current term: when n\d .* n\d reported \d"));

    [Test]
    public void Calibration_of_a_correct_system_reports_no_problem_with_terms_leaders_or_the_majority() => Assert.That(
        Correct.Select(system => system.Measure()).SelectMany(each => new[] { each.TermProblem, each.LeaderProblem, each.MajorityProblem }),
        Is.All.Null);

    [Test]
    public void A_quorum_smaller_than_a_majority_is_reported_as_the_blocker_of_every_test()
    {
        var verdicts = new List<Verdict>();

        WithoutAssertions(() => Test(Rule.Find("one-vote")!, Plain.With("C03"), new SystemProfile(), verdicts.Add));

        Assert.That(verdicts.Select(RuleOutcome.BlockerOf), Is.Not.Empty.And.All.Match("^the majority is too small: .* 1 of 3 nodes$"));
    }

    [Test]
    public void The_id_of_a_finding_is_final_only_after_the_baseline_test_has_run()
    {
        var (search, seen) = (new RuleSearch(new Plan { Seed = 1, LivenessSeconds = 1 }, [Rule.Find("durable-vote")!]), new List<string>());

        MemoryCluster.Sweep(search, _ => Plain.With("E04"), Plain.Measure(), (_, _) =>
        {
            seen.AddRange(search.Failures.Select(each => $"{each.Failure.Id}{(search.IsSettled(each) ? "" : "?")}"));
            return false;
        });

        Assert.That(seen.Distinct(), Is.EqualTo(["durable-vote?", search.Failures.Single().Failure.Id]));
    }

    [TestCase("first-read", "Q03")]
    [TestCase("deposed-read", "Q01")]
    [TestCase("read-quorum", "Q05")]
    public void A_rule_about_fresh_reads_is_not_tested_if_reads_may_be_stale(string rule, string bug) =>
        Assert.That(Test(rule, Plain.With(bug) with { AllowsStaleReads = true }, Plain).State, Is.EqualTo(RuleState.Untestable));

    [TestCase("durable-entry", "D01")]
    [TestCase("previous-entry", "R01")]
    public void A_rule_about_data_is_still_decided_if_reads_may_be_stale(string rule, string bug)
    {
        var correct = Plain with { AllowsStaleReads = true, HasDigests = false };

        Assert.That(Test(rule, correct).State, Is.EqualTo(RuleState.Held));
        Assert.That(WithoutAssertions(() => Test(rule, correct.With(bug), correct)).State, Is.EqualTo(RuleState.Broken));
    }

    /// <summary>
    /// Switches off the replica's own assertions, which would stop it before the harness can see the symptom of some bugs.
    /// </summary>
    private static T WithoutAssertions<T>(Func<T> run)
    {
        RaftAssert.IsOff.Value = true;
        try
        {
            return run();
        }
        finally
        {
            RaftAssert.IsOff.Value = false;
        }
    }

    private static void AssertOutcome(RuleOutcome outcome, RuleState state, string why) =>
        Assert.That(outcome, Has.Property("State").EqualTo(state).And.Property("Why").Contains(why));

    private static (string, string, Func<MemorySystem, MemorySystem>) Mutant(string rule, string id) =>
        (rule, id, system => system.With(id));

    /// <param name="measured">The same system without its bug, whose profile is known; null to measure this one.</param>
    private static RuleOutcome Test(string rule, MemorySystem system, MemorySystem? measured = null) =>
        Test(Rule.Find(rule)!, system, (measured ?? system).Measure(), _ => { });

    /// <summary>Runs the trials of a sweep, until the rule has passed or needs no more trials.</summary>
    private static RuleOutcome Test(Rule rule, MemorySystem system, SystemProfile profile, Action<Verdict> ended)
    {
        var search = new RuleSearch(new Plan { Seed = 1, LivenessSeconds = 1 }, [rule]);
        MemoryCluster.Sweep(search, _ => system, profile, (_, verdict) =>
        {
            ended(verdict);
            return false;
        });
        var outcome = search.Tallies[0].Outcome!;
        Assert.That(search.Ledger.IsDecided(rule.Name), Is.EqualTo(outcome.State is RuleState.Held or RuleState.Broken), $"{outcome}");
        return outcome;
    }

    /// <summary>The results of 30 attempts at a rule's first case, with the calibration of the sound system.</summary>
    private static List<RuleState> StatesOf(Rule rule, MemorySystem system, MemorySystem sound) =>
    [
        .. from seed in Enumerable.Range(0, 30)
           let cluster = new MemoryCluster(system, 3, (ulong)seed)
           let plan = new Plan { Seed = 1, Nodes = ["n1", "n2", "n3"], LivenessSeconds = 1, Trial = seed * rule.Variants }
           select RuleOutcome.From(cluster.Run(new RuleTrial(rule, plan, cluster, sound.Measure())), rule).State,
    ];
}
