using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.EpisodeTableTests;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Bugs that healing would hide are detected before the heal, and no bug switches off the check that finds it.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class CheckTests
{
    public const string HalfIsolated = "walk/four: isolate second +0, isolate third +0, writes leader +0, heal same +0";

    private const string Silence = "catch-up/behind: silent at message 1", Failover = "failover/unsent";

    private static readonly Plan Three = new() { Seed = 1, LivenessSeconds = 1, Nodes = ["n1", "n2", "n3"] };

    [Test]
    public void A_commit_without_a_majority_is_found_even_if_it_also_occurs_during_calibration()
    {
        var system = Operated.With("C03");
        var rules = new RuleSearch(Three, [Rule.Find("one-vote")!]);

        var (verdict, _, _) = RunEpisodes(system, new SystemProfile(), [Episode.Parse("catch-up/behind")], seed: 2);
        MemoryCluster.Sweep(rules, _ => system, new SystemProfile());

        Assert.That(Ids(verdict), Is.EqualTo(["minority-commit"]));
        Assert.That(rules.Ledger.Failures.Select(failure => failure.Id).Distinct(), Is.EqualTo(["minority-commit"]));
    }

    [TestCase(false, new string[0])]
    [TestCase(true, new[] { "quorum" })]
    public void Two_of_four_may_commit_unless_the_members_can_change(bool hasOperator, string[] abandoned)
    {
        var (verdict, trial, _) = RunEpisodes(Plain.WithHalfCommits() with { HasOperator = hasOperator }, HalfIsolated, Plain);

        Assert.That(Ids(verdict), Is.Empty);
        Assert.That(trial.SkippedChecks.Select(each => each.AbandonedCheck).OfType<string>(), Is.EqualTo(abandoned));
    }

    [TestCase(true, new[] { "stall-after-disk-error" })]
    [TestCase(false, new string[0])]
    public void A_leader_that_keeps_its_role_after_a_disk_error_is_found_before_its_restart(bool wedges, string[] ids)
    {
        var system = Plain with { WedgesAfterDiskError = wedges, HaltsAfterDiskError = true };
        var rules = new RuleSearch(Three, [Rule.Find("durable-entry")!]);

        var (verdict, _, _) = RunEpisodes(system with { HasOperator = true }, "take-snapshot/leader: disk-error at disk 1", Plain);
        MemoryCluster.Sweep(rules, _ => system, Plain.Measure());

        Assert.That(Ids(verdict), Is.EqualTo(ids));
        Assert.That(rules.Ledger.Failures.Select(failure => failure.Id).Distinct(), Is.EqualTo(ids));
    }

    [TestCase(true, new[] { "unanswered-request" })]
    [TestCase(false, new string[0])]
    public void A_request_that_a_deposed_leader_never_answers_causes_a_warning(bool forgets, string[] warnings)
    {
        var (verdict, trial, _) = RunEpisodes(Plain with { ForgetsRequestsWhenDeposed = forgets }, Failover, Plain);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
        Assert.That(Warnings(trial), Is.EqualTo(warnings));
    }

    [TestCase(false, new[] { "dead-connection" })]
    [TestCase(true, new string[0])]
    public void A_follower_stuck_on_a_silent_connection_causes_a_warning_unless_tcp_times_out(bool hasKeepalive, string[] warnings)
    {
        var (verdict, trial, _) = RunEpisodes(Operated with { HasTcpKeepalive = hasKeepalive }, Silence, Operated);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
        Assert.That(Warnings(trial), Is.EqualTo(warnings));
    }

    [TestCase("unanswered-request", Failover)]
    [TestCase("dead-connection", Silence)]
    public void The_target_file_turns_a_warning_into_a_failure(string check, string episode)
    {
        var (verdict, _, _) = RunEpisodes(Operated with { ForgetsRequestsWhenDeposed = true, FailOn = check }, episode, Operated);

        Assert.That(Ids(verdict), Is.EqualTo([check]));
    }

    [Test]
    public void A_search_records_a_warning_once_and_stays_valid()
    {
        var (search, trials) = (new FuzzSearch(Three, new EpisodeSearch(Activity.Select([Failover]), seed: 1)), 0);

        MemoryCluster.Sweep(search, _ => Plain with { ForgetsRequestsWhenDeposed = true }, Plain.Measure(), (_, _) => ++trials == 2);

        var warning = search.Ledger.Entries.Single(entry => entry.Outcome is TrialOutcome.Warned);
        Assert.That((warning.Count, search.Ledger.Decide(requiresPrerequisites: true)), Is.EqualTo((1, Validity.Valid)));
        Assert.That(search.Ledger.Warnings.Single().Command, Is.EqualTo($"fuzz --episode '{Failover} clients=2'"));
    }

    [TestCase(1000, new string[0])]
    [TestCase(1, new[] { "a-node-used-more-than-its-bounds" })]
    public void Resource_bounds_are_checked_before_a_restart_releases_leaked_resources(int bound, string[] ids)
    {
        var (verdict, _, _) = RunEpisodes(Plain with { MaxOpenFiles = bound }, "catch-up/behind: all-power-cut at end", Plain);

        Assert.That(Ids(verdict), Is.EqualTo(ids));
    }

    [Test]
    public void Replicas_that_differ_from_the_start_leave_the_verdict_unknown()
    {
        var (system, search) = (Plain with { DigestHasNodeName = true }, new RuleSearch(Three, [Rule.Find("one-vote")!]));

        MemoryCluster.Sweep(search, _ => system, new SystemProfile());

        Assert.That((search.Ledger.IsDecided("one-vote"), search.Ledger.Decide(requiresPrerequisites: true)),
            Is.EqualTo((true, Validity.Unknown)));
        Assert.That(search.Ledger.AbandonedChecks.Select(each => each.AbandonedCheck), Is.EqualTo(["digests"]));
    }

    [Test]
    public void A_single_episode_whose_check_was_abandoned_is_unknown()
    {
        var (cluster, plan) =
            (new MemoryCluster(Plain with { DigestHasNodeName = true }, 3, seed: 2), Three with { Episodes = [Failover] });

        var verdict = cluster.Run(new EpisodeTrial(plan, cluster, new SystemProfile()) { IsStandalone = true });

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown));
    }

    [TestCase(false, Validity.Unknown)]
    [TestCase(true, Validity.Valid)]
    public void An_abandoned_check_makes_the_verdict_unknown_only_if_it_never_completed(bool hasRun, Validity validity)
    {
        TrialOutcome[] outcomes =
        [
            new TrialOutcome.Passed(), new TrialOutcome.Skipped("", "") { AbandonedCheck = "availability" },
            new TrialOutcome.Checked(hasRun ? "availability" : "digests"),
        ];

        Assert.That(new Ledger(outcomes.Select(each => new TestResult("a", each))).Decide(requiresPrerequisites: true),
            Is.EqualTo(validity));
    }

    [TestCase("digests", "digests-differ")]
    [TestCase("member-lists", "member-lists-differ")]
    [TestCase("exits", "clock-drift")]
    public void A_suspicious_calibration_leaves_the_verdict_unknown_although_another_cluster_passes(string check, string waiver)
    {
        TrialOutcome[] outcomes =
        [
            new TrialOutcome.Skipped("", "") { AbandonedCheck = check, Waiver = waiver },
            new TrialOutcome.Passed(), new TrialOutcome.Checked(check),
        ];

        var ledger = new Ledger(outcomes.Select(each => new TestResult("a", each)));

        Assert.That(ledger.Decide(requiresPrerequisites: true), Is.EqualTo(Validity.Unknown));
    }

    [Test]
    public void Reading_a_status_does_not_throw_and_the_next_action_reports_the_violation()
    {
        var c = new Conductor(new MemoryCluster(Plain with { FallsBackAsCandidate = true }, 3, seed: 2), Three, Plain.Measure());

        var term = ReadStatusWithViolation(c);

        Assert.That(term, Is.EqualTo(c.All.Max(node => node.LastStatus.Term)));
        Assert.That(() => c.Tick(c.All[0]), Throws.TypeOf<FindingException>().With.Message.Contains("went back"));
    }

    [Test]
    public void A_violation_in_the_last_status_of_a_trial_is_reported()
    {
        var cluster = new MemoryCluster(Plain with { FallsBackAsCandidate = true }, 3, seed: 2);

        Assert.That(Ids(cluster.Run(new TrialThatEndsWithStatus(cluster))), Is.EqualTo(["applied-falls"]));
    }

    [Test]
    public void A_cluster_that_sleeps_without_requests_is_not_reported_as_stalled()
    {
        var (verdict, _, _) = RunEpisodes(Plain with { SleepsWithoutRequests = true }, "walk/three: cut-off leader +0", Plain);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
    }

    [TestCase(1000, Validity.Valid)]
    [TestCase(20, Validity.Invalid, Description = "a stall that short is no reason to exit")]
    public void A_node_may_exit_during_a_long_disk_stall(int stallMs, Validity validity)
    {
        var (verdict, _, _) =
            RunEpisodes(Plain with { ExitsAfterDiskStallMs = stallMs }, "catch-up/behind: hang at disk 1, timeouts node +0", Plain);

        Assert.That(verdict.Validity, Is.EqualTo(validity), verdict.Summary);
    }

    [TestCase(true, Validity.Unknown)]
    [TestCase(false, Validity.Invalid)]
    public void An_exit_in_the_calibration_is_a_crash_unless_synchronized_clocks_prevent_it(bool helps, Validity validity)
    {
        var system = Plain with { MaxClockSkewMs = 1000, IgnoresWallClock = !helps };

        var (verdict, _, _) = RunEpisodes(system, new SystemProfile(), [Episode.Parse(Failover)], seed: 2);

        Assert.That(verdict.Validity, Is.EqualTo(validity), verdict.Summary);
    }

    [TestCase(true, Validity.Unknown)]
    [TestCase(false, Validity.Invalid)]
    public void A_stall_with_distant_wall_clocks_is_a_finding_unless_synchronized_clocks_end_it(bool helps, Validity validity)
    {
        var slow = Plain with { Slowdown = 20 };
        var system = slow with { MaxClockSkewMs = 1000, IgnoresSkewedPeers = true, IgnoresWallClock = !helps };

        var (verdict, trial, _) = RunEpisodes(system, "catch-up/behind: timeouts at message 1", slow);

        Assert.That((verdict.Validity, trial.Conductor.WhyInconclusive is null), Is.EqualTo((validity, !helps)), verdict.Summary);
    }

    [Test]
    public void A_transfer_whose_successor_the_system_picks_is_tested_only_if_the_target_file_declares_that([Values] bool saysSo)
    {
        var (verdict, _, _) = RunEpisodes(Operated with { PicksSuccessor = true, ChecksSuccessor = !saysSo }, "transfer/equal", Operated);

        Assert.That(verdict.Validity, Is.EqualTo(saysSo ? Validity.Valid : Validity.Unknown), verdict.Summary);
    }

    /// <summary>Lets a follower become a candidate, which makes its applied index go back, and returns its term.</summary>
    private static long ReadStatusWithViolation(Conductor c)
    {
        c.RunsEpisodes = true;
        var leader = c.Stabilize();
        c.Commit(leader, c.Others(leader), count: 5);
        var follower = c.Others(c.Stabilize())[0];
        for (var tick = 0; tick < c.Profile.Ticks(SystemProfile.LongestTimeout); tick++)
            c.Tick(follower);
        return follower.Term;
    }

    private static IEnumerable<string> Ids(Verdict verdict) => TrialFailure.AllIn(verdict, null).Select(failure => failure.Id);

    private static IEnumerable<string> Warnings(SteppedTrial trial) =>
        trial.CheckOutcomes.OfType<TrialOutcome.Warned>().Select(e => e.Check);

    private sealed class TrialThatEndsWithStatus(MemoryCluster cluster) : SteppedTrial(Three, cluster, Plain.Measure())
    {
        public override string? WhyUntestable() => null;

        protected override void RunScenario() => ReadStatusWithViolation(Conductor);
    }
}
