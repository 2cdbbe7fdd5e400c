using RaftTorture.Checking.Checkers;
using RaftTorture.Reporting.Incidents;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Reporting.Tests;

public class LikelyCauseTests
{
    private static readonly Verdict Outage = new(LivenessVerdict.ProgressName, Validity.Invalid, "no client was served");

    [Test]
    public void Two_leaders_in_a_term_mean_a_second_vote() => Assert.That(CauseOf(TwoLeaders()), Is.EqualTo("second-vote"));

    [Test]
    public void Two_leaders_in_a_term_after_a_restart_mean_a_forgotten_vote() =>
        Assert.That(CauseOf(TwoLeaders().Fault(FaultKind.Kill, "n3", 2, 3)), Is.EqualTo("forgotten-vote"));

    [Test]
    public void Two_leaders_in_a_term_after_the_first_restarted_mean_that_the_first_forgot_its_own_vote()
    {
        var cause = TwoLeaders().Fault(FaultKind.Kill, "n1", 2, 3).Diagnosed().Incidents[0].Cause!;

        Assert.That(cause.Evidence, Is.EqualTo("n1 and n2 both led term 4. Only n1 restarted before n2 won."));
        Assert.That(cause.Command, Does.EndWith("--rule own-vote"));
    }

    [Test]
    public void A_node_that_wins_a_term_that_it_had_reached_before_its_restart_forgot_the_term() => Assert.That(
        CauseOf(TwoLeaders().Reports("n2", 4, 1, 2).Fault(FaultKind.Kill, "n2", 2, 3)), Is.EqualTo("forgotten-term"));

    [Test]
    public void A_restart_counts_from_the_first_attempt_to_start() => Assert.That(
        CauseOf(TwoLeaders().Fault(FaultKind.Kill, "n3", 2, 7).FailedHeal(FaultKind.Kill, "n3", 3)), Is.EqualTo("forgotten-vote"));

    [TestCase("fail-disk", FaultKind.Kill, "ignored-disk-error")]
    [TestCase("fail-disk", FaultKind.Power, "missing-flush")]
    [TestCase("slow-disk", FaultKind.Kill, "lost-in-restart")]
    public void A_write_missing_after_a_disk_fault_and_a_crash_gets_a_cause_that_depends_on_both_faults(
        string f, FaultKind crash, string cause) => Assert.That(
        CauseOf(Failover().Fault(FaultKind.Disk, "n2", 3, 4.5, f: f).Fault(crash, "n2", 5, 5.5).Read("n2", "x", null, 8)),
        Is.EqualTo(cause));

    [TestCase(9, "kept-conflict")]
    [TestCase(12, null)]
    public void A_minority_write_seen_on_a_node_that_has_since_been_a_follower_means_it_kept_a_conflicting_entry(
        double heal, string? cause) => Assert.That(
        CauseOf(Deposed(until: heal).Write("n1", "x", 1, 5.5, error: ScriptedRun.Timeout).Read("n2", "x", 1, 6.2)
            .Write("n2", "x", 7, 6.5).Leads("n1", 3, 12).Miss("n1", "x", 7, 8, 14, saw: 1)),
        Is.EqualTo(cause));

    [Test]
    public void A_term_that_falls_after_a_kill_was_forgotten() => Assert.That(
        CauseOf(new ScriptedRun().Reports("n1", 5, 1, 9, isLeader: true).Fault(FaultKind.Kill, "n1 n2 n3", 9, 10)
            .Reports("n1", 1, 11, 20).Leads("n2", 1, 11)),
        Is.EqualTo("forgotten-term"));

    [Test]
    public void A_stale_read_from_an_isolated_leader_means_that_a_deposed_leader_served_it() => Assert.That(
        CauseOf(Deposed(until: 9).Write("n2", "x", 1, 7).Read("n1", "x", null, 8)), Is.EqualTo("deposed-read"));

    [Test]
    public void A_stale_read_from_a_new_leader_that_soon_has_the_write_means_that_it_read_too_early() => Assert.That(
        CauseOf(Failover().Read("n2", "x", null, 6.01).Read("n2", "x", 1, 6.2)), Is.EqualTo("early-read"));

    [Test]
    public void Without_a_later_read_an_early_read_cannot_be_distinguished_from_a_lost_write() =>
        Assert.That(CauseOf(Failover().Read("n2", "x", null, 6.01)), Is.Null);

    [Test]
    public void A_stale_read_from_a_follower_means_that_it_read_its_local_state() => Assert.That(
        CauseOf(new ScriptedRun().Leads("n1", 1, 1).Write("n1", "x", 1, 5).Read("n2", "x", null, 5.02)), Is.EqualTo("follower-read"));

    [Test]
    public void A_stale_read_from_a_follower_has_no_cause_while_two_nodes_claim_to_lead() =>
        Assert.That(
            CauseOf(new ScriptedRun().Leads("n1", 1, 1, 9).Leads("n2", 2, 6).Write("n2", "x", 1, 7).Read("n3", "x", null, 8)), Is.Null);

    [TestCase(FaultKind.Power, "missing-flush")]
    [TestCase(FaultKind.Kill, "lost-in-restart")]
    public void The_last_write_before_a_crash_of_all_nodes_was_not_durable(FaultKind kind, string cause) => Assert.That(
        CauseOf(Failover().Fault(kind, "n1 n2 n3", 5, 5.5).Read("n2", "x", null, 8)), Is.EqualTo(cause));

    [TestCase(7.0, "missing-flush")]
    [TestCase(null, null)]
    public void The_only_node_of_a_cluster_is_no_follower_before_a_poll_has_seen_it_lead(double? seenAgain, string? cause)
    {
        var run = new ScriptedRun { Nodes = ["n1"] }.Leads("n1", 1, 1, 5).Write("n1", "x", 1, 4.9).Fault(FaultKind.Power, "n1", 5, 5.5)
            .Read("n1", "x", null, 5.6).Read("n1", "x", null, 9);

        Assert.That(CauseOf(seenAgain is { } at ? run.Leads("n1", 2, at) : run), Is.EqualTo(cause));
    }

    [Test]
    public void A_write_missing_on_a_new_leader_that_was_isolated_means_that_a_stale_log_won_the_election() =>
        Assert.That(CauseOf(Failover().Isolated("n2", 3, 5.9).Read("n2", "x", null, 8)), Is.EqualTo("old-log-elected"));

    [Test]
    public void A_write_missing_after_both_an_isolation_and_a_power_cut_names_the_durability_and_the_election_rule()
    {
        var run = Failover().Isolated("n2", 3, 5.9).Fault(FaultKind.Power, "n3", 5, 5.5).Read("n2", "x", null, 8);

        var cause = run.Diagnosed().Incidents[0].Cause!;

        Assert.That(cause.Id, Is.EqualTo("lost-or-old-log"));
        Assert.That(cause.Command, Does.EndWith("--rule durable-entry,up-to-date"));
    }

    [TestCase(7.5, "old-log-elected")]
    [TestCase(6.99, null)]
    public void Voters_are_not_blamed_if_a_deposed_leader_may_have_overwritten_their_logs(double heal, string? cause) => Assert.That(
        CauseOf(new ScriptedRun().Reports("n1", 1, 1, 7.6, isLeader: true).Isolated("n1", 5, heal).Leads("n2", 2, 6, 7.6)
            .Write("n2", "x", 1, 7).Leads("n1", 3, 7.7).Read("n1", "x", null, 10)),
        Is.EqualTo(cause));

    [Test]
    public void A_crash_just_after_an_isolated_node_is_elected_means_that_a_stale_log_won_the_election() =>
        Assert.That(CauseOf(Failover().Isolated("n2", 3, 5.9).Exit("n3", 6.1)), Is.EqualTo("old-log-elected"));

    [Test]
    public void A_crash_without_other_evidence_has_no_likely_cause() => Assert.That(CauseOf(Failover().Exit("n3", 6.1)), Is.Null);

    [Test]
    public void A_leader_that_lacks_a_write_but_has_a_later_one_has_diverged_even_after_a_power_cut() => Assert.That(
        CauseOf(Failover().Write("n1", "y", 2, 4.1).Fault(FaultKind.Power, "n1 n2 n3", 5, 5.5)
            .Read("n2", "x", null, 8).Read("n2", "y", 2, 8)),
        Is.EqualTo("diverged-replica"));

    [Test]
    public void A_write_that_another_node_still_has_was_not_lost_in_the_power_cut() => Assert.That(
        CauseOf(new ScriptedRun().Leads("n1", 1, 1, 5).Write("n1", "x", 1, 4).Fault(FaultKind.Power, "n1 n2 n3", 5, 5.5)
            .Leads("n2", 2, 6, 9).Read("n2", "x", null, 8).Leads("n3", 3, 10).Read("n3", "x", 1, 12)),
        Is.EqualTo("diverged-replica"));

    [Test]
    public void A_crash_while_a_restarted_node_stays_in_an_old_term_means_a_forgotten_term() => Assert.That(
        CauseOf(new ScriptedRun().Reports("n1", 5, 1, 9).Leads("n2", 5, 1, 9).Fault(FaultKind.Kill, "n1 n2 n3", 9, 10)
            .Reports("n1", 1, 11, 20).Exit("n3", 11)),
        Is.EqualTo("forgotten-term"));

    [Test]
    public void A_deposed_leader_that_lacks_a_write_of_its_successor_kept_a_conflicting_entry() => Assert.That(
        CauseOf(Deposed(until: 9).Write("n2", "x", 1, 7).Write("n2", "y", 2, 10).Leads("n1", 3, 12)
            .Read("n1", "x", null, 14).Read("n1", "y", 2, 14)),
        Is.EqualTo("kept-conflict"));

    [Test]
    public void A_write_that_a_cut_off_leader_acknowledged_had_no_majority() =>
        Assert.That(CauseOf(Deposed(until: 9).Write("n1", "x", 1, 5.5).Read("n2", "x", null, 8)), Is.EqualTo("minority-commit"));

    [TestCase(null, "minority-commit")]
    [TestCase(3, null)]
    public void Two_of_five_nodes_may_be_a_majority_if_only_three_vote(int? voters, string? cause) => Assert.That(
        CauseOf(new ScriptedRun { Nodes = ["n1", "n2", "n3", "n4", "n5"], Voters = voters }.Leads("n1", 1, 1, 9).CutOff(["n1", "n3"], 5, 9)
            .Write("n1", "x", 1, 5.5).Leads("n2", 2, 6).Read("n2", "x", null, 8)),
        Is.EqualTo(cause));

    [TestCase("n3", "cut-off-read")]
    [TestCase("n4", "follower-read")]
    public void A_follower_that_reaches_a_former_leader_may_have_forwarded_its_read(string reader, string cause) => Assert.That(
        CauseOf(new ScriptedRun { Nodes = ["n1", "n2", "n3", "n4", "n5"] }.Leads("n1", 1, 1, 5.5).CutOff(["n1", "n3"], 5, 9)
            .Leads("n2", 2, 6).Write("n2", "x", 1, 7).Read(reader, "x", null, 8)),
        Is.EqualTo(cause));

    [Test]
    public void A_stale_follower_read_does_not_prove_that_a_minority_write_was_lost() => Assert.That(
        CauseOf(Deposed(until: 9).Write("n1", "x", 1, 5.1).Read("n3", "x", null, 5.2)), Is.EqualTo("follower-read"));

    [Test]
    public void A_lost_write_that_a_leader_acknowledged_as_it_stepped_down_is_blamed_on_the_deposed_leader() => Assert.That(
        CauseOf(Deposed(until: 9).Write("n1", "x", 1, 5.5, took: 3.55).Read("n2", "x", null, 10)), Is.EqualTo("deposed-answer"));

    [Test]
    public void The_value_of_another_key_means_that_responses_are_mismatched() =>
        Assert.That(CauseOf(Failover().Read("n1", "y", 1, 4.5)), Is.EqualTo("mismatched-answer"));

    [Test]
    public void A_rejected_cas_that_took_effect_after_a_later_write_was_applied_twice() => Assert.That(
        CauseOf(Failover().Miss("n1", "x", 2, 3, 4.2).Write("n1", "x", 2, 4.4).Read("n2", "x", 3, 8)), Is.EqualTo("applied-twice"));

    [Test]
    public void The_timeline_of_an_entry_that_was_applied_twice_has_the_responsible_restart()
    {
        var run = new ScriptedRun().Leads("n1", 1, 1, 7).Miss("n1", "x", 2, 3, 4.2).Write("n1", "x", 2, 4.4)
            .Fault(FaultKind.Kill, "n2", 5, 5.5).Leads("n2", 2, 8).Fault(FaultKind.Kill, "n3", 10, 11).Read("n2", "x", 3, 20);

        var incident = run.Diagnosed().Incidents[0];

        Assert.That(incident.Cause!.Id, Is.EqualTo("applied-twice"));
        Assert.That(incident.Story, Has.One.Contains("n2 was down").And.One.Contains("n2 was started again"));
    }

    [Test]
    public void A_cas_that_only_one_node_rejected_means_that_a_replica_has_diverged() => Assert.That(
        CauseOf(Failover().Write("n1", "x", 2, 4.2).Miss("n1", "x", 1, 3, 4.4).Read("n2", "x", 3, 8)), Is.EqualTo("diverged-replica"));

    [Test]
    public void A_read_of_a_value_that_was_never_written_has_no_likely_cause() =>
        Assert.That(CauseOf(Failover().Read("n1", "y", 99, 4.5)), Is.Null);

    [Test]
    public void A_failed_write_that_was_read_is_shown_with_its_raw_response()
    {
        var cause = Failover().Write("n1", "y", 2, 4.5, error: "503 no leader").Read("n2", "y", 2, 8).Diagnosed().Incidents[0].Cause!;

        Assert.That(
            (cause.Id, cause.Evidence.EndsWith("503 no leader", StringComparison.Ordinal)), Is.EqualTo(("failed-write-applied", true)));
    }

    [TestCase(503, "error-as-absent")]
    [TestCase(5, null)]
    public void The_target_file_is_blamed_only_if_a_server_error_was_read_as_an_absent_key(int status, string? cause)
    {
        var run = Failover().Read("n2", "x", null, 8).Recorded();
        var keys = run.Verdict.Parts[0];
        var key = keys.Parts[0] with { Facts = [new(Diagnosis.RawAnswerFact, $"{status} not ready")], AnswerStatus = status };

        var incidents = Diagnosis.Add(run with { Verdict = Verdict.Compose("run", [keys with { Parts = [key] }]) }).Incidents;

        Assert.That(incidents[0].Cause?.Id, Is.EqualTo(cause));
    }

    [Test]
    public void A_node_that_does_not_start_after_a_power_cut_cannot_read_its_data() => Assert.That(
        CauseOf(Failover().Fault(FaultKind.Power, "n3", 7, 8).Exit("n3", 8, isAtStart: true)), Is.EqualTo("unreadable-data"));

    [Test]
    public void An_outage_while_a_leader_exists_means_that_replication_is_stuck() =>
        Assert.That(CauseOf(Failover().With(Outage)), Is.EqualTo("stuck-replication"));

    [TestCase("n3", "The other nodes accepted writes after the last heal, but n3 had applied 7 of 90 entries.")]
    [TestCase("n2", null)]
    public void A_lagging_follower_is_diagnosed_as_stuck_only_if_it_reports_its_applied_index(string answering, string? evidence)
    {
        var applied = new Dictionary<string, long> { [answering] = 7 };
        var liveness = LivenessVerdict.WithLags(LivenessVerdict.Of(20, isHealed: true, ["n3"], [], []), ["n3"], applied, 90);

        Assert.That(Failover().With(liveness).Diagnosed().Incidents[0].Cause?.Evidence, Is.EqualTo(evidence));
    }

    [Test]
    public void An_outage_after_a_leadership_transfer_request_has_no_likely_cause() =>
        Assert.That(CauseOf(Failover().Fault(FaultKind.Transfer, "", 5.5, 8).With(Outage)), Is.Null);

    [TestCase(30, "no-election")]
    [TestCase(2, null)]
    public void An_outage_without_a_leader_is_a_failed_election_if_terms_rise(int term, string? cause) => Assert.That(
        CauseOf(new ScriptedRun().Leads("n1", 1, 1, 5).Write("n1", "x", 1, 4).Reports("n2", term, 60, 61).With(Outage)), Is.EqualTo(cause));

    [Test]
    public void A_cause_has_the_text_of_its_rule_and_the_command_that_tests_it()
    {
        var cause = TwoLeaders().Diagnosed().Incidents[0].Cause!;

        Assert.That(cause.Rule, Is.EqualTo("A node votes at most once per term (§5.2)."));
        Assert.That(cause.Command, Does.EndWith(" rules --seed 1 --system my-raft.yaml --rule one-vote"));
    }

    private static ScriptedRun TwoLeaders() => new ScriptedRun().Leads("n1", 4, 1, 8).Leads("n2", 4, 5, 8);

    /// <summary>n1 acknowledges x = 1 at 4 s, and n2 leads from 6 s on.</summary>
    private static ScriptedRun Failover() => new ScriptedRun().Leads("n1", 1, 1, 5).Write("n1", "x", 1, 4).Leads("n2", 2, 6);

    /// <summary>n1 is cut off at 5 s, and claims to lead until the heal. n2 leads from 6 s to 11 s.</summary>
    private static ScriptedRun Deposed(double until) =>
        new ScriptedRun().Leads("n1", 1, 1, until).Isolated("n1", 5, until).Leads("n2", 2, 6, 11.5);

    private static string? CauseOf(ScriptedRun run) => run.Diagnosed().Incidents[0].Cause?.Id;
}
