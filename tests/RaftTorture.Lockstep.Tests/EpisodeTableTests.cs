using System.Collections.Immutable;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;
using RaftTorture.TestKit;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Episodes and their search in memory: no correct design fails, and each of the final checks finds a bug.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class EpisodeTableTests
{
    internal static readonly MemorySystem Operated = Correct.Single(system => system.Name == "pre-votes") with { HasOperator = true };

    private static IEnumerable<TestCaseData> EachHabit => CorrectForEpisodes.Select(system => new TestCaseData(system.Name));

    private static IEnumerable<TestCaseData> FirstHabitQuick => EachHabit.SlowAfter(quick: 1);

    private static IEnumerable<TestCaseData> EachAccident =>
        FuzzFault.All.Where(fault => fault.Steps != StepKind.Move).Select(fault => new TestCaseData(fault.Name));

    [TestCase("lost", @"^The \d+ bytes from n\d to n\d are lost with their connection\.$")]
    [TestCase("delayed", @"^The \d+ bytes from (n\d) to n\d are delayed, and \1 sees the connection close\.$")]
    [TestCase("half-delivered", @"^Only \d+ of the \d+ bytes from n\d to n\d arrive before their connection closes\.$")]
    public void The_timeline_of_a_random_fault_sequence_names_the_bytes_that_a_fault_hits(string fault, string sentence) =>
        Assert.That(RunEpisodes(Operated, $"walk/three: {fault} second +3").Story[1], Does.Match(sentence));

    [TestCaseSource(nameof(FirstHabitQuick))]
    public void Every_activity_is_set_up_and_passes_on_each_correct_design(string habit) => AssertNoFailure(habit, episodes: 140);

    [TestCaseSource(nameof(EachHabit)), Slow, Category("Soundness")]
    public void No_single_fault_and_no_fault_sequence_fails_on_a_correct_design(string habit) => AssertNoFailure(habit, episodes: 2000);

    [TestCaseSource(nameof(EachHabit)), Slow, Category("Soundness")]
    public void No_fault_in_the_scenario_of_a_rule_fails_on_a_correct_design(string habit)
    {
        var system = CorrectForEpisodes.Single(each => each.Name == habit) with { HasOperator = true };

        var search = Search(system, system, "rule", episodes: 300);

        Assert.That(search.Episodes.Tallies.Sum(tally => tally.Episodes), Is.GreaterThan(100));
        Assert.That(search.Triage.Findings.Select(each => $"{each.Failure.Episodes[^1]}: {each.Failure.Symptom}"), Is.Empty);
    }

    [Test]
    public void No_fault_takes_a_second_node_while_the_scenario_of_a_rule_has_failed_the_disk_of_one()
    {
        var system = CorrectForEpisodes.Single(each => each.ReportsLogLength) with { HasOperator = true };

        var (verdict, _, _) = RunEpisodes(system, "rule/durable-entry trial=3: cut-off at message 3");

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown), verdict.Summary);
    }

    [Test]
    public void A_transfer_may_fail_when_the_scenario_of_a_rule_elects_another_node()
    {
        var system = CorrectForEpisodes.Single(each => each.Name == "one connection for each peer") with { HasOperator = true };

        var (verdict, _, _) = RunEpisodes(system, "rule/deposed-append node=3: transfer at event 2");

        Assert.That(verdict.Validity, Is.Not.EqualTo(Validity.Invalid), verdict.Summary);
    }

    [Test]
    public void A_node_that_exits_with_a_term_that_it_could_not_persist_does_not_hide_the_leader()
    {
        var system = CorrectForEpisodes.Single(each => each.Name == "impatient clients") with { HasOperator = true };

        var (verdict, _, _) = RunEpisodes(system, "transfer/equal clients=2: disk-error at disk 3");

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
    }

    [Test]
    public void A_cluster_may_remove_an_unreachable_node_before_the_operator_asks_for_it()
    {
        var system = CorrectForEpisodes.Single(each => each.Name == "a silent voter is removed") with { HasOperator = true };
        const string faults = "all-power-cut at disk 1, hold-both third +3, isolate same +6, lost third +5";

        var (_, trial, _) = RunEpisodes(system, system.Measure(), [Episode.Parse($"members/leader-removes clients=2: {faults}")], seed: 1);

        Assert.That(trial.Conductor.WhyInconclusive, Is.Null);
        Assert.That(trial.SkippedChecks.Select(each => each.Waiver), Does.Contain(Waivers.CommandBlocked.Id));
    }

    [Test]
    public void No_node_is_wiped_after_the_cluster_has_dropped_another_voter()
    {
        var system = CorrectForEpisodes.Single(each => each.Name == "a silent voter is removed") with { HasOperator = true };
        var episode = Episode.Parse("members/via-follower clients=2 lag=29 values=244: left-behind at disk 1, writes node +38");
        var profile = RunEpisodes(system, "members/remove").Trial.Conductor.Profile;

        var (verdict, trial, _) = RunEpisodes(system, profile, [episode], seed: 1);

        Assert.That(verdict.Validity, Is.Not.EqualTo(Validity.Invalid), verdict.Summary);
        Assert.That(trial.SkippedChecks.Select(each => each.Waiver), Does.Contain(Waivers.CommandBlocked.Id));
    }

    [Test]
    public void Half_delivered_traffic_does_not_overtake_earlier_bytes_of_its_connection()
    {
        const string walk = "walk/three: read leader +0, requests leader +0, writes third +0, half-delivered third +3";

        var (verdict, _, story) = RunEpisodes(Operated, walk); // MemoryCluster.Release asserts the order.

        Assert.That(story, Has.Some.Contains("arrive before their connection closes"));
        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
    }

    [Test, Slow]
    public void A_deposed_leader_drops_its_uncommitted_removal_before_availability_is_checked()
    {
        var system = Plain with { HasOperator = true };
        var walk = Episode.Parse("walk/three: isolate leader +8, remove second +9, timeouts third +3, read leader +3");
        var profile = RunEpisodes(system, "members/remove").Trial.Conductor.Profile;

        // Whether an election among nodes with different members takes too long depends on their timeouts.
        var trials = Enumerable.Range(1, 200).Select(seed => RunEpisodes(system, profile, [walk], (ulong)seed)).ToList();

        Assert.That(trials.Where(each => each.Verdict.Validity != Validity.Valid).Select(each => each.Verdict.Summary), Is.Empty);
        Assert.That(trials.Select(each => each.Story), Is.All.Some.Contains("n1 n2 n3. A write is tried with each majority"));
    }

    [TestCaseSource(nameof(EachAccident))]
    public void A_fault_takes_effect_and_appears_in_the_timeline(string fault)
    {
        var step = FuzzFault.All.Single(each => each.Name == fault).Steps.HasFlag(StepKind.Message) ? "message 1" : "disk 1";

        var (verdict, trial, story) = RunEpisodes(Operated, $"install-snapshot/behind: {fault} at {step}");

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), trial.Outcomes.SingleOrDefault()?.WhyNot ?? verdict.Summary);
        var after = story.SkipWhile(sentence => !sentence.Contains($"'{step}'", StringComparison.Ordinal)).Skip(1);
        Assert.That(after.First(), Does.Not.StartWith("All traffic"));
    }

    [Test]
    public void A_node_may_exit_or_stop_working_when_its_disk_fails(
        [Values("catch-up/behind", "take-snapshot/leader", "recovery/first-start", "recovery/torn")] string activity,
        [Values("disk-error", "disk-full")] string fault, [Values] bool halts)
    {
        var (verdict, _, story) = RunEpisodes(Operated with { HaltsAfterDiskError = halts }, $"{activity}: {fault} at disk 1", Operated);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
        Assert.That(story, Has.Some.Contains("calls fsync on 'log'").And.Some.EndsWith(halts ? " keeps running." : " exits."));
    }

    [TestCase("recovery/first-start")]
    [TestCase("recovery/torn")]
    public void A_node_that_does_not_survive_a_crash_during_its_start_is_found(string activity)
    {
        var finding =
            Search(Operated with { FailsAfterInterruptedStart = true }, Operated, activity, episodes: 20).Triage.Findings.Single();

        Assert.That($"{finding.Failure.Episodes.Single()}", Does.Match($@"^{activity} crash=kill: \S+ at disk \d+$"));
        Assert.That(finding.Repeated, Is.EqualTo((3, 3)));
    }

    [Test]
    public void A_node_that_acknowledges_unsynced_data_is_found_by_the_first_fault()
    {
        var finding = Search(Operated with { TrustsCacheAtStart = true }, Operated, "recovery/killed", episodes: 2).Triage.Findings[0];

        Assert.That($"{finding.First.Episodes[^1]}", Does.Match("^recovery/killed: power-cut(-lost)? at end$"));
    }

    [Test]
    public void A_node_that_hangs_after_its_first_start_is_blamed_only_if_other_clusters_have_worked()
    {
        var (system, episode) = (Plain with { HangsAfterPowerCut = true }, Episode.Parse("recovery/first-start: power-cut at disk 1"));

        var (verdict, trial, _) = RunEpisodes(system, new SystemProfile(), [episode], seed: 2);

        Assert.That(trial.WhyInconclusive(new TrialEnd(verdict)), Is.Not.Null);
        Assert.That(RunEpisodes(system, Plain.Measure(), [episode], seed: 2).Verdict.Validity, Is.EqualTo(Validity.Invalid));
    }

    [Test]
    public void An_activity_without_disk_steps_is_reported_as_a_gap()
    {
        var blind = Plain with { HasVisibleFlushes = false };

        Assert.That(Skipped(blind), Is.EquivalentTo([Waivers.DiskFaultMissed.Id]));
        Assert.That(Skipped(Plain), Is.Empty);

        static IEnumerable<string?> Skipped(MemorySystem system) =>
            RunEpisodes(system, "catch-up/behind").Trial.SkippedChecks.Select(each => each.Waiver);
    }

    [Test]
    public void A_torn_write_is_not_tested_if_power_cuts_are_unavailable() => Assert.That(
        RunEpisodes(Plain with { CanCutPower = false }, "catch-up/behind: torn-head at disk 1").Verdict.Summary,
        Does.StartWith("needs a power cut"));

    [Test]
    public void The_receiver_of_delayed_bytes_sees_their_connection_close_before_the_final_checks()
    {
        var (verdict, trial, _) = RunEpisodes(Operated with { HasOneWayConnections = true }, "catch-up/behind: delayed at message 1");

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
        Assert.That(((MemoryCluster)trial.Conductor.Cluster).HalfOpenConnections, Is.Zero);
    }

    [TestCase("catch-up/behind: lost at message 39", "the activity had no message 39")]
    [TestCase("election/deposed: writes at message 1", "writes at message 1 had no observed effect")]
    public void An_episode_whose_fault_had_no_effect_is_not_valid(string episode, string why)
    {
        var (verdict, trial, _) = RunEpisodes(Operated, episode);

        Assert.That((verdict.Validity, trial.Outcomes.Single().WhyNot), Is.EqualTo((Validity.Unknown, why)));
    }

    [TestCase("transfer", "needs 'transfer' under 'operator'")]
    [TestCase("take-snapshot", "needs 'snapshot' under 'operator'")]
    [TestCase("members", "needs 'remove' and 'add' under 'operator'")]
    [TestCase("install-snapshot", "needs snapshots")]
    public void An_activity_names_its_missing_prerequisite(string activity, string prerequisite)
    {
        var search = Search(Plain with { HasSnapshots = false }, Plain with { HasSnapshots = false }, activity, episodes: 20);

        Assert.That(search.Episodes.Tallies, Is.All.Property("IsUntestable").True.And.All.Property("WhyNot").StartsWith(prerequisite));
        Assert.That(search.Episodes.Next(), Is.Null);
    }

    [TestCase("M05", "members/deposed", "lost-members")]
    [TestCase("R11", "catch-up/behind", TrialFailure.WrongData)]
    [TestCase("D02", "take-snapshot/follower", "crash-exit-code-1")]
    [TestCase("Q06", "failover/unsent", TrialFailure.WrongData)]
    public void The_search_finds_a_mutant_and_its_shrunk_finding_reproduces(string mutant, string episode, string symptom)
    {
        var activities = string.Join(',', Activity.All.Where(each => !each.TestsScale));
        var finding = Search(Operated.With(mutant), Operated, activities, episodes: 200).Triage.Findings.First(each => each.IsDone);

        Assert.That(($"{finding.Failure.Episodes[^1]}", finding.Failure.Symptom), Is.EqualTo((episode, symptom)));
        Assert.That(finding.Repeated.Failures, Is.Positive);
    }

    [Test]
    public void The_search_finds_a_snapshot_that_is_not_resent_after_a_restart()
    {
        var finding = Search(Operated.With("S13"), Operated, "install-snapshot", episodes: 200).Triage.Findings.First(each => each.IsDone);

        Assert.That((finding.Failure.Episodes[^1].HasRestart, finding.Repeated.Failures), Is.EqualTo((true, 3)));
    }

    [Test]
    public void Followers_that_apply_their_entries_late_pass([Values("catch-up/behind", "failover/idle")] string episode)
    {
        var (verdict, trial, _) = RunEpisodes(Plain with { HasColdFollowers = true }, episode);

        Assert.That((verdict.Validity, trial.Conductor.Profile.AppliedLags), Is.EqualTo((Validity.Valid, true)), verdict.Summary);
    }

    [Test]
    public void A_setup_waits_for_a_follower_that_turns_to_a_new_leader_on_its_own_timer()
    {
        var (verdict, _, _) = RunEpisodes(Plain with { PullsAfterMs = 50 }, "catch-up/deposed", Plain);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
    }

    [Test]
    public void A_new_leader_without_a_no_op_entry_may_delay_reads_until_it_has_committed_a_write()
    {
        var system = CorrectForEpisodes.Single(each => each.Name == "no no-op entry") with { HasOperator = true };
        var episode = Episode.Parse(
            "transfer/equal clients=2 lag=0: transfer at repeat 2, silent third +34, requests node +1, silent leader +4");

        var (verdict, _, _) = RunEpisodes(system, system.Measure(), [episode], seed: 46);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
    }

    /// <summary>If the node that forgets is the leader, the change never appears in its list.</summary>
    [TestCase("members/join: snapshot-power-cut at end", "lost-members")]
    [TestCase("members/grow crash=kill: snapshot-power-cut at message 3", "stuck-command")]
    public void A_node_that_forgets_members_in_its_snapshot_is_found(string episode, string symptom)
    {
        var (verdict, _, _) = RunEpisodes(Operated with { ForgetsJoinedMembers = true }, episode, Operated);

        Assert.That(Symptoms.Find(verdict)?.Id, Is.EqualTo(symptom), verdict.Summary);
    }

    [TestCase(Commands.Transfer, "transfer/equal: power-cut at message 1")]
    [TestCase(Commands.Snapshot, "take-snapshot/follower: power-cut at end")]
    [TestCase(Commands.Add, "members/remove: power-cut at message 1")]
    [TestCase(Commands.Promote, "members/remove: power-cut at message 1")]
    public void A_command_that_never_works_after_a_fault_is_a_finding(string command, string episode)
    {
        var (verdict, _, _) = RunEpisodes(Operated with { RefusesAfterPowerCut = command }, episode, Operated);

        Assert.That((verdict.Validity, Symptoms.Find(verdict)), Is.EqualTo((Validity.Invalid, CommandCheck.StuckCommand)), verdict.Summary);
        Assert.That(verdict.Summary, Does.Contain("(refused)").And.Contain("before the faults"));
    }


    [Test]
    public void Followers_that_cannot_elect_a_leader_are_found_although_the_whole_cluster_is_available()
    {
        var (verdict, _, _) =
            RunEpisodes(Operated with { SkipsElectionsAfterPowerCut = true }, "catch-up/behind: power-cut at end", Operated);

        Assert.That(Symptoms.Find(verdict), Is.EqualTo(AvailabilityCheck.NoLeader));
        Assert.That(verdict.Summary, Does.Contain("which are a majority"));
    }

    [TestCase("transfer/equal", Validity.Valid)]
    [TestCase("transfer/no-majority", Validity.Invalid)]
    public void A_leader_that_hangs_in_a_transfer_without_a_majority_is_found(string episode, Validity validity) =>
        Assert.That(RunEpisodes(Operated with { HangsInLoneTransfer = true }, episode, Operated).Verdict.Validity, Is.EqualTo(validity));

    [Test]
    public void A_transfer_without_a_majority_is_not_tested_if_the_command_never_works()
    {
        var (verdict, trial, _) = RunEpisodes(Operated with { CommandDelayMs = 3_600_000 }, "transfer/no-majority", Operated);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown), verdict.Summary);
        Assert.That(trial.Outcomes.Single().WhyNot, Does.StartWith("needs a 'transfer' that works"));
    }

    [Test]
    public void Heartbeats_are_not_steps_while_the_leader_refuses_a_removal()
    {
        var (verdict, _, story) = RunEpisodes(Operated with { RefusedRemovals = 4 }, "members/remove: lost at message 1", Operated);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
        var after = story.SkipWhile(sentence => !sentence.Contains("'message 1'", StringComparison.Ordinal));
        Assert.That(after.First(sentence => sentence.Contains("has voters")), Does.Not.Contain("n1 n2 n3"));
    }

    [Test]
    public void The_timeline_shows_each_membership_request_once_however_often_it_is_refused()
    {
        var (_, _, story) = RunEpisodes(Operated with { RefusedRemovals = 4 }, "members/join", Operated);

        // Before the episode, the harness replaces a node twice to see that membership changes work.
        string[] replacement = ["remove", "add", "promote"];
        var commands = story.SelectMany(sentence => sentence.Split(' ')).Where(replacement.Contains);
        Assert.That(commands, Is.EqualTo([.. replacement, .. replacement, .. replacement]));
    }

    [Test]
    public void A_committed_removal_that_the_next_leader_undoes_is_found()
    {
        var (verdict, _, _) = RunEpisodes(Operated with { UndoesRemovals = true }, "members/remove-fourth", Operated);

        Assert.That(Symptoms.Find(verdict), Is.EqualTo(MemberListCheck.Disagreement), verdict.Summary);
    }

    [TestCase(true, true, false)]
    [TestCase(true, false, true)]
    [TestCase(false, true, true)]
    public void Only_a_system_that_adds_members_by_itself_may_list_a_removed_node_again_and_only_as_a_learner(
        bool joinsByItself, bool isLearner, bool isFinding)
    {
        var system = Operated with { UndoesRemovals = true, JoinsByItself = joinsByItself, ListsRemovedAsLearner = isLearner };

        var (verdict, trial, _) = RunEpisodes(system, "members/remove-fourth", Operated);

        Assert.That(verdict.Validity == Validity.Invalid, Is.EqualTo(isFinding), verdict.Summary);
        Assert.That(trial.SkippedChecks.Any(each => each.Waiver == Waivers.ChangeMayBeUndone.Id), Is.EqualTo(!isFinding));
    }

    [Test]
    public void A_removal_by_a_signal_cannot_be_repeated_and_may_therefore_fail_after_a_fault([Values] bool isSignal)
    {
        var system = Operated with { RefusesAfterPowerCut = Commands.Remove, LeavesByItself = isSignal };

        var (verdict, _, _) = RunEpisodes(system, "walk/four: power-cut second +40, remove third +40", Operated);

        Assert.That(verdict.Validity, Is.EqualTo(isSignal ? Validity.Unknown : Validity.Invalid), verdict.Summary);
    }

    [Test]
    public void An_applied_index_that_goes_back_is_found_unless_it_is_the_length_of_the_log()
    {
        var system = Plain with { FallsBackAsCandidate = true };
        var lengths = Plain with { ReportsLogLength = true, HasDigests = false };

        var trial = RunEpisodes(system, "catch-up/behind: timeouts at message 1", Plain);
        Assert.That(Symptoms.Find(trial.Verdict), Is.EqualTo(AppliedIndexCheck.Decrease));
        Assert.That(lengths.Measure().AppliedOnlyRises, Is.False);
        Assert.That(RunEpisodes(lengths, "catch-up/deposed").Verdict.Validity, Is.EqualTo(Validity.Valid));
    }

    [Test]
    public void A_random_fault_sequence_runs_from_its_text_and_is_shrunk_if_it_fails()
    {
        var search = Search(Operated with { SkipsElectionsAfterPowerCut = true }, Operated, "walk/three", episodes: 60);

        var finding = search.Triage.Findings.First(each => each.IsDone);
        var shrunk = finding.Failure.Episodes.Single();
        Assert.That(finding.First.Episodes[^1].Faults, Has.Length.GreaterThan(5));
        Assert.That($"{shrunk}", Does.Match(@"^walk/three: (all-)?power-cut \w+ \+\d+$"));
        Assert.That($"{Episode.Parse($"{shrunk}")}", Is.EqualTo($"{shrunk}"));
    }

    [TestCase("install-snapshot/deposed: lost at message 1")]
    [TestCase("election/higher-term: power-cut at message 1")]
    [TestCase("failover/unsent: requests at disk 1")]
    [TestCase("members/remove-leader: peer-cut-off at message 1")]
    public void An_episode_passes_on_five_nodes(string episode)
    {
        var plan = new Plan { Seed = 1, LivenessSeconds = 1, Episodes = [episode], Nodes = ["n1", "n2", "n3", "n4", "n5"] };
        var cluster = new MemoryCluster(Operated, 5, seed: 2);

        var verdict = cluster.Run(new EpisodeTrial(plan, cluster, Operated.Measure()));

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
    }

    [Test]
    public void Without_digests_a_skipped_entry_is_detected_by_a_chain_of_cas_operations()
    {
        var (verdict, _, _) = RunEpisodes(Operated.With("R11") with { HasDigests = false }, "catch-up/far-behind", Operated);

        var failed = Symptoms.FailedPart(verdict);
        Assert.That(failed, Has.Property("Checker").EqualTo("linearizable").And.Property("Summary").Contains("chain"));
    }

    [Test]
    public void Without_an_applied_index_a_stuck_follower_is_found_and_a_correct_one_passes()
    {
        const string episode = "install-snapshot/large: power-cut at disk 1";
        var blind = Operated with { ReportsApplied = false, HasDigests = false };

        Assert.That(RunEpisodes(blind, episode).Verdict.Validity, Is.EqualTo(Validity.Valid));
        Assert.That(RunEpisodes(blind.With("S13"), episode, blind).Story, Has.None.Contains("reads the keys"));
        Assert.That(RunEpisodes(blind.With("S13"), episode, blind).Verdict.Validity, Is.EqualTo(Validity.Invalid));
    }

    [TestCase("members/join")]
    [TestCase("members/grow")]
    [TestCase("members/deposed")]
    [TestCase("large-state/join-snapshot mib=1")]
    public void Membership_changes_need_no_applied_index(string episode)
    {
        var (verdict, trial, _) = RunEpisodes(Operated with { ReportsApplied = false }, episode);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
        Assert.That(trial.Outcomes.Single().Steps.Select(each => each.Step.Kind), Does.Contain(StepKind.Disk).And.Contain(StepKind.End));
    }

    [Test]
    public void Without_an_applied_index_a_wrong_member_list_is_found()
    {
        var blind = Operated with { ReportsApplied = false };

        var (verdict, _, _) = RunEpisodes(blind with { ForgetsJoinedMembers = true }, "take-snapshot/follower third=rejoin", blind);

        Assert.That(Symptoms.Find(verdict), Is.EqualTo(MemberListCheck.Disagreement), verdict.Summary);
    }

    [Test]
    public void Without_an_applied_index_the_member_list_of_a_node_that_is_only_behind_is_not_blamed()
    {
        var c = RunEpisodes(Operated with { ReportsApplied = false }, "catch-up/behind").Trial.Conductor;
        var leader = c.Stabilize();
        var behind = c.Others(leader)[0];

        behind.IsIsolated = true;
        c.Clients.Operate(leader, Commands.Remove, behind);

        Assert.That(MemberListCheck.FindDifference(c, c.All), Is.Null);
        Assert.That(c.Cluster.AskMembers(behind.Name)!.Voters, Has.Count.GreaterThan(c.Cluster.AskMembers(leader.Name)!.Voters.Count));
    }

    [Test]
    public void The_wait_for_a_write_times_out_although_each_tick_sends_another()
    {
        var profile = Plain.Measure();
        var cluster = new MemoryCluster(Plain, Episode.NodeCount, seed: 2);
        var plan = new Plan { Seed = 1, LivenessSeconds = 1, Nodes = ["n1", "n2", "n3"] };
        var c = new Conductor(cluster, plan, profile with { HeartbeatNs = 2 * profile.TickNs });
        var deadline = new Deadline(c);

        Assert.That(WriteAndTick, Throws.TypeOf<FindingException>());

        void WriteAndTick()
        {
            for (var tick = 0; tick < profile.Ticks(elections: 100); tick++)
            {
                c.Clients.Abandon(c.Clients.Write(c.All[0], "k"));
                deadline.Tick([c.All[0]], () => "no write succeeded");
            }
        }
    }

    [Test]
    public void A_node_may_refuse_to_join_while_another_node_is_removed()
    {
        const string walk = "walk/four: remove third +40, remove fourth +40";

        var (verdict, trial, _) = RunEpisodes(Operated with { JoinsOnlyWithAllMembers = true }, walk, Operated);

        Assert.That((verdict.Validity, trial.WhyInconclusive(new TrialEnd(verdict))), Is.EqualTo((Validity.Unknown, (string?)null)));
        Assert.That(trial.SkippedChecks.Select(each => each.Why), Has.One.Contains("its peer list may name a removed node"));
    }

    [Test]
    public void A_new_member_that_asks_a_node_with_an_outdated_member_list_is_started_again()
    {
        var system = Operated with { JoinsOnlyIfListedByAll = true, ListsAtCommit = true };
        var profile = Operated.Measure() with { AddsBeforeStart = true };

        var (verdict, _, _) = RunEpisodes(system, profile, [Episode.Parse("members/join: power-cut at end")], seed: 2);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
    }

    [Test]
    public void The_acknowledgement_of_an_entry_is_a_step_although_it_looks_like_a_heartbeat_reply()
    {
        var steps = RunEpisodes(Operated, "transfer/behind").Trial.Outcomes.Single().Steps;
        var repeat = steps.First(each => each.Step.IsRepeat);

        var (verdict, _, story) = RunEpisodes(Operated, $"transfer/behind: peer-cut-off at {repeat.Step}");

        Assert.That(steps.TakeWhile(each => each != repeat), Has.Some.Property("Bytes").EqualTo(repeat.Bytes));
        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
        Assert.That(story, Has.Some.Contains("'repeat 1'"));
    }

    [TestCase(true, "n1")]
    [TestCase(false, null)]
    public void No_leader_is_recognised_while_another_node_has_a_later_term_unless_that_node_is_being_removed(
        bool isLeaving, string? leader)
    {
        Member[] nodes =
        [
            new("n1", _ => { }) { LastStatus = new(Leads: true, Term: 6, Applied: null) },
            new("n2", _ => { }) { LastStatus = new(Leads: false, Term: 7, Applied: null), IsLeaving = isLeaving },
        ];

        Assert.That(ClusterActions.LeaderAmong(nodes)?.Name, Is.EqualTo(leader));
    }

    private static void AssertNoFailure(string habit, int episodes)
    {
        var system = CorrectForEpisodes.Single(each => each.Name == habit) with { HasOperator = true };

        var search = Search(system, system, Activity.Any, episodes);

        Assert.That(search.Ledger.Entries.Select(entry => entry.Outcome).OfType<TrialOutcome.Inconclusive>(), Is.Empty);
        Assert.That(search.Ledger.AbandonedChecks, Is.Empty);
        Assert.That(search.Triage.Findings.Select(each => $"{each.Failure.Episodes[^1]}: {each.Failure.Symptom}"), Is.Empty);
        var unbuilt = search.Episodes.Tallies.Where(tally => tally is { Steps.IsEmpty: true, IsOptional: false }).ToList();
        string[] lacking = system.ListsLearnersAsVoters ? ["members/promote"]
            : system.MinVoters > 1 ? ["members/shrink", "members/grow"]
            : system.RemovesAfterMs is not null ? ["large-state/snapshot"] : [];
        lacking = system.ForwardAttempts == 0 ? ["forward/lost-reply", "forward/lost-leader", .. lacking] : lacking;
        Assert.That(unbuilt.Select(each => each.Activity.Id), Is.EqualTo(lacking), string.Join('\n', unbuilt.Select(each => each.WhyNot)));
        Assert.That(unbuilt, Is.All.Property("IsUntestable").True);
    }

    internal static (Verdict Verdict, EpisodeTrial Trial, List<string> Story) RunEpisodes(
        MemorySystem system, string episode, MemorySystem? measured = null) =>
        RunEpisodes(system, (measured ?? system).Measure(), [Episode.Parse(episode)], seed: 2);

    internal static (Verdict Verdict, EpisodeTrial Trial, List<string> Story) RunEpisodes(
        MemorySystem system, SystemProfile profile, ImmutableArray<Episode> episodes, ulong seed)
    {
        var plan = new Plan { Seed = 1, LivenessSeconds = 1, Episodes = [.. episodes.Select(episode => $"{episode}")] };
        plan = plan with { Nodes = Episode.NodesFor(plan) };
        var cluster = new MemoryCluster(system, plan.Nodes.Length, seed);
        var trial = new EpisodeTrial(plan, cluster, profile);
        return (cluster.Run(trial), trial, cluster.Story);
    }

    /// <summary>Runs the trials of a sweep, until a finding is shrunk or this many episodes have ended.</summary>
    /// <param name="measured">The same system without its bug.</param>
    internal static FuzzSearch Search(MemorySystem system, MemorySystem measured, string activity, int episodes)
    {
        var plan = new Plan { Seed = 1, LivenessSeconds = 1, Nodes = ["n1", "n2", "n3"], StopAtViolation = true };
        var optional = activity == Activity.Any ? Activity.OfRules : [];
        var order = new EpisodeSearch(Activity.Select(activity.Split(',')), seed: 1, optional: optional);
        var (search, trials) = (new FuzzSearch(plan, order), 0);
        MemoryCluster.Sweep(search, _ => system, measured.Measure(), (_, _) =>
        {
            Assert.That(++trials, Is.LessThan(episodes + 50), "the trials end without episodes");
            return search.Triage.All.Count == 0 ? search.Episodes.Episodes >= episodes : search.HasFinding;
        });
        return search;
    }
}
