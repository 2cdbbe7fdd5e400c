using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.EpisodeTableTests;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Large states, slow links, long uptime and leaks. Each bug has a correct design nearby.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class ScaleTests
{
    private const int MinuteMs = 60_000;

    private static readonly MemorySystem Limited = Operated with { MaxSnapshotBytes = 4 << 20 },
        Impatient = Operated with { MessageTimeoutMs = 1000 },
        Expiring = Operated with { TokenMs = 180 * MinuteMs },
        Renewing = Operated with { TokenMs = 5 * MinuteMs, RenewsToken = true };

    private static IEnumerable<string> Activities => Activity.All.Where(each => each.TestsScale).Select(each => each.Id);

    [TestCaseSource(nameof(Activities))]
    public void A_correct_system_passes_without_a_warning(string activity) =>
        Assert.That(Run(Operated, activity), Is.EqualTo((Validity.Valid, "")));

    [TestCase("large-state/snapshot", Validity.Invalid)]
    [TestCase("large-state/join-snapshot", Validity.Invalid)]
    [TestCase("large-state/snapshot mib=3", Validity.Valid)]
    [TestCase("large-state/log", Validity.Valid)]
    [TestCase("install-snapshot/large", Validity.Valid)]
    public void A_limit_on_the_size_of_a_snapshot_is_found_only_with_a_large_one(string episode, Validity validity) =>
        Assert.That(Run(Limited, episode).Validity, Is.EqualTo(validity));

    [TestCase("snapshot", 15, null, Validity.Valid, "wasted-transfer")]
    [TestCase("snapshot", 40, null, Validity.Valid, "slow-recovery wasted-transfer")]
    [TestCase("snapshot", 120, null, Validity.Invalid, "")]
    [TestCase("snapshot", 40, 20, Validity.Invalid, "")]
    [TestCase("snapshot", 200, 240, Validity.Valid, "wasted-transfer")]
    [TestCase("join-snapshot", 15, null, Validity.Valid, "wasted-transfer")]
    [TestCase("join-snapshot", 40, 20, Validity.Invalid, "")]
    public void A_transfer_that_keeps_repeating_is_a_stall_only_after_the_liveness_limit(
        string activity, int seconds, int? limit, Validity validity, string warnings)
    {
        var plan = new Plan { Seed = 1, Episodes = [$"large-state/{activity} mib=1"] };
        plan = (limit is null ? plan : plan with { LivenessSeconds = limit.Value }) with { Nodes = Episode.NodesFor(plan) };
        var cluster = new MemoryCluster(Operated with { MaxSnapshotBytes = 0, SnapshotLimitMs = seconds * 1000 }, plan.Nodes.Length, 2);
        var trial = new EpisodeTrial(plan, cluster, Operated.Measure());

        var verdict = cluster.Run(trial);

        Assert.That((verdict.Validity, Warnings(trial.CheckOutcomes)), Is.EqualTo((validity, warnings)), verdict.Summary);
    }

    [TestCase("install-snapshot/large")]
    [TestCase("install-snapshot/behind values=60000")]
    public void An_activity_stops_waiting_for_a_snapshot_that_keeps_repeating(string episode)
    {
        var (verdict, trial, _) = RunEpisodes(Operated with { MaxSnapshotBytes = 50_000 }, episode);

        var elections = trial.Conductor.All.Max(node => node.TickedNs) / trial.Conductor.Profile.ElectionNs;
        Assert.That(verdict.Validity, Is.EqualTo(Validity.Invalid));
        Assert.That(elections, Is.LessThan(100), "The wait without a limit on copies takes 300.");
    }

    [Test]
    public void Values_are_made_smaller_until_the_leader_accepts_them() =>
        Assert.That(Run(Operated with { RefusesValuesAbove = 20_000 }, "large-state/log"), Is.EqualTo((Validity.Valid, "")));

    [Test]
    public void A_cluster_that_refuses_all_writes_at_its_quota_is_not_blamed()
    {
        var (verdict, trial, _) = RunEpisodes(Operated with { RefusesWritesAfter = 100 }, "large-state/log", Operated);

        Assert.That((verdict.Validity, trial.Outcomes.Single().LacksPrerequisite), Is.EqualTo((Validity.Unknown, true)));
    }

    [TestCase(3, "")]
    [TestCase(6, "wasted-transfer")]
    public void A_catch_up_that_sends_the_state_many_times_is_a_warning(int copies, string warning)
    {
        var c = RunEpisodes(Operated, "catch-up/behind").Trial.Conductor;
        var check = new TransferWasteCheck(c, c.All[1], stateBytes: 1000);

        c.All[1].CountReceived(c.All[0].Name, copies * 1000);
        check.End();

        Assert.That(Warnings(c.Checks.Outcomes), Is.EqualTo(warning));
    }

    [Test]
    public void A_transfer_that_times_out_on_a_slow_link_is_a_warning_unless_the_target_file_fails_on_it()
    {
        Assert.That(Run(Impatient, "slow-link/snapshot"), Is.EqualTo((Validity.Valid, "slow-transfer")));
        Assert.That(Run(Impatient with { FailOn = "slow-transfer" }, "slow-link/snapshot").Validity, Is.EqualTo(Validity.Invalid));
    }

    [TestCase("slow-link/snapshot", Validity.Invalid)]
    [TestCase("install-snapshot/large: half-delivered at message 1", Validity.Valid)]
    public void A_follower_that_stays_behind_after_the_link_is_fast_again_is_a_finding(string episode, Validity validity) =>
        Assert.That(Run(Impatient with { StaysBusyAfterTimeout = true }, episode).Validity, Is.EqualTo(validity));

    [Test]
    public void A_slow_disk_is_not_tested_if_the_node_makes_no_fsync() =>
        Assert.That(Run(Operated with { HasVisibleFlushes = false }, "slow-link/disk").Validity, Is.EqualTo(Validity.Unknown));

    [TestCase("uptime/idle", Validity.Invalid, "")]
    [TestCase("uptime/follower-down", Validity.Invalid, "")]
    [TestCase("uptime/idle step=1800", Validity.Unknown, "clock-jump")]
    [TestCase("uptime/overflow", Validity.Unknown, "clock-jump")]
    public void A_token_that_expires_is_a_finding_only_after_small_steps(string episode, Validity validity, string abandoned) =>
        Assert.That(Run(Expiring, episode), Is.EqualTo((validity, abandoned)));

    [TestCase("uptime/overflow", 86_400, Validity.Invalid)]
    [TestCase("uptime/idle step=1800", 1800, Validity.Invalid)]
    [TestCase("uptime/idle step=1800", 60, Validity.Valid)]
    public void The_target_file_says_which_jumps_a_renewed_token_must_survive(string episode, int seconds, Validity validity) =>
        Assert.That(Run(Renewing with { MaxClockJumpSeconds = seconds }, episode), Is.EqualTo((validity, "")));

    [TestCase(null, Validity.Unknown)]
    [TestCase(60, Validity.Valid)]
    public void A_search_of_a_system_that_needs_small_jumps_passes_only_if_the_target_file_says_so(int? seconds, Validity validity)
    {
        var search = Search(Renewing with { MaxClockJumpSeconds = seconds }, Operated, "uptime/overflow,uptime/elections", 2);

        Assert.That(search.Ledger.Decide(requiresPrerequisites: false), Is.EqualTo(validity));
    }

    [TestCase("uptime/overflow", 25 * 24)]
    [TestCase("uptime/idle step=1800", 12)]
    public void A_crash_after_equal_jumps_were_survived_is_a_finding(string episode, int hours) =>
        Assert.That(Run(Operated with { ExitsAtAgeMs = hours * 60L * MinuteMs }, episode), Is.EqualTo((Validity.Invalid, "")));

    [Test]
    public void Small_steps_do_not_clear_an_exit_after_a_large_jump()
    {
        var ledger = Search(Operated with { ExitsAfterPauseMs = 10 * MinuteMs }, Operated, "uptime/idle", 5).Ledger;

        Assert.That(ledger.Decide(requiresPrerequisites: false), Is.EqualTo(Validity.Unknown));
        Assert.That(ledger.AbandonedChecks.Select(each => each.AbandonedCheck), Is.EqualTo(["clock-jump"]));
    }

    [TestCase("503 no quorum in term 403")]
    [TestCase("500 entry 401 was not applied")]
    public void A_number_in_an_error_does_not_excuse_a_stall(string error) =>
        Assert.That(Run(Operated with { RefusesClientsAfter = (180 * MinuteMs, error) }, "uptime/idle").Validity,
            Is.EqualTo(Validity.Invalid));

    [Test]
    public void An_expired_token_between_nodes_is_a_finding_although_clients_see_an_authentication_error() =>
        Assert.That(Run(Expiring with { RefusesClientsAfter = (180 * MinuteMs, "503 n2 is unauthorized") }, "uptime/idle").Validity,
            Is.EqualTo(Validity.Invalid));

    [TestCase("401 the token has expired")]
    [TestCase("rpc error: code = Unauthenticated")]
    public void An_expired_token_of_the_clients_abandons_the_check_so_that_the_search_does_not_pass(string error)
    {
        var system = Operated with { RefusesClientsAfter = (180 * MinuteMs, error) };

        var ledger = Search(system, Operated, "uptime/idle,uptime/elections", 2).Ledger;

        Assert.That(ledger.AbandonedChecks.Select(each => each.AbandonedCheck), Is.EqualTo(["clock-jump"]));
        Assert.That(ledger.Decide(requiresPrerequisites: false), Is.EqualTo(Validity.Unknown));
    }

    [Test]
    public void A_search_confirms_a_failure_after_large_steps_with_small_ones()
    {
        var (expiring, renewing) = (Search(Expiring, Operated, "uptime/idle", 5), Search(Renewing, Operated, "uptime/idle", 5));

        var finding = expiring.Triage.Findings.Single();
        Assert.That((finding.Trigger.Classes, finding.Trigger.IsTested), Is.EqualTo((TriggerClass.LongUptime, true)));
        Assert.That(renewing.Ledger.Decide(requiresPrerequisites: true), Is.EqualTo(Validity.Valid));
        Assert.That(renewing.Ledger.Warnings, Is.Empty);
    }

    [Test]
    public void A_node_that_does_not_survive_the_first_jump_is_not_blamed()
    {
        Assert.That(Run(Operated with { ExitsAfterPauseMs = 30_000 }, "uptime/idle"), Is.EqualTo((Validity.Unknown, "clock-jump")));
        Assert.That(Run(Renewing with { TokenMs = 30_000 }, "uptime/idle"), Is.EqualTo((Validity.Unknown, "clock-jump")));
    }

    [TestCase("uptime/idle")]
    [TestCase("uptime/overflow")]
    public void Client_sessions_may_expire(string episode) =>
        Assert.That(Run(Operated with { SessionMs = 60 * MinuteMs }, episode), Is.EqualTo((Validity.Valid, "")));

    [TestCase("uptime/idle step=1800")]
    [TestCase("uptime/follower-down step=1800")]
    [TestCase("uptime/overflow")]
    public void A_power_cut_after_ageing_does_not_lose_the_files_of_the_first_start(string episode) =>
        Assert.That(Run(Operated with { LosesFirstStartFile = true }, episode), Is.EqualTo((Validity.Valid, "")));

    [Test]
    public void A_stall_quotes_the_response_to_the_refused_write() => Assert.That(
        RunEpisodes(Operated with { RefusesClientsAfter = (180 * MinuteMs, "410 gone") }, "uptime/idle", Operated).Verdict.Summary,
        Does.Contain("410 gone"));

    [TestCase(5, "uptime/follower-down")]
    [TestCase(30_000, "uptime/follower-down")]
    [TestCase(30_000, "uptime/follower-down step=1800")]
    public void A_long_reconnect_backoff_is_only_a_slow_recovery(int minutes, string episode)
    {
        var system = Operated with { MaxRedialMs = minutes * MinuteMs, HasPreVotes = true, LeaderRefusesCandidates = true };

        Assert.That(Run(system, episode), Is.EqualTo((Validity.Valid, "slow-recovery")));
    }

    [Test]
    public void A_follower_that_hears_the_leader_and_stays_behind_gets_no_excuse_from_a_backoff()
    {
        var system = Operated with { IgnoresEntriesAfterMs = 180 * MinuteMs, HasPreVotes = true, LeaderRefusesCandidates = true };

        Assert.That(Run(system, "uptime/follower-down"), Is.EqualTo((Validity.Invalid, "")));
    }

    [TestCase(null, 60 * MinuteMs, "The cluster has removed n")]
    [TestCase(60 * MinuteMs, null, " is cut off, and ")]
    public void The_test_goes_on_after_the_cluster_has_dropped_the_dead_voter(int? demotesMs, int? removesMs, string sentence)
    {
        var system = MemorySystem.Plain with { HasOperator = true, DemotesAfterMs = demotesMs, RemovesAfterMs = removesMs };

        var (verdict, trial, story) = RunEpisodes(system, "uptime/follower-down");

        Assert.That((verdict.Validity, Warnings(trial.CheckOutcomes)), Is.EqualTo((Validity.Valid, "")), verdict.Summary);
        Assert.That(story, Has.Some.Contains(sentence));
    }

    [TestCase("all", 24, null, Validity.Unknown, "expired-keys")]
    [TestCase("all", 24, 24, Validity.Valid, "")]
    [TestCase("all", 24, 48, Validity.Invalid, "")]
    [TestCase("all", 6, 24, Validity.Invalid, "")]
    [TestCase("n1", 24, null, Validity.Invalid, "")]
    [TestCase("n2", 24, null, Validity.Invalid, "")]
    [TestCase("n3", 24, 24, Validity.Invalid, "")]
    public void Keys_may_vanish_on_all_nodes_but_not_before_their_ttl(
        string nodes, int hours, int? ttlHours, Validity validity, string warning)
    {
        var system = Operated with
        {
            HasLostKey = (node, age) => (nodes == "all" || nodes == node) && age >= hours,
            KeyTtlSeconds = ttlHours * 3600,
        };

        Assert.That(Run(system, "uptime/idle"), Is.EqualTo((validity, warning)));
    }

    [Test]
    public void Vanished_keys_are_a_finding_if_the_target_file_fails_on_them() => Assert.That(
        Run(Operated with { HasLostKey = (_, hours) => hours >= 24, FailOn = "expired-keys" }, "uptime/idle step=1800").Validity,
        Is.EqualTo(Validity.Invalid));

    [TestCase("slow-link/snapshot")]
    [TestCase("large-state/snapshot mib=1")]
    public void One_copy_of_a_preallocated_snapshot_is_neither_slow_nor_wasted(string episode) =>
        Assert.That(Run(Operated with { SnapshotPaddingBytes = 8 << 20 }, episode), Is.EqualTo((Validity.Valid, "")));

    [TestCase("files", "leak")]
    [TestCase("a pool of 50", "")]
    [TestCase("a pool of 200", "")]
    [TestCase("memory that is freed in part", "")]
    [TestCase("threads", "leak")]
    [TestCase("memory", "leak")]
    [TestCase("garbage", "")]
    [TestCase("files until a timeout", "")]
    [TestCase("nothing measured", "")]
    public void What_grows_with_every_election_and_is_never_freed_is_a_leak(string growth, string warning)
    {
        var sampledMs = new Dictionary<string, long>();
        var system = Operated with { Usage = node => Usage(node.Name, (int)node.Replica.Term.Value, HasJustAged(node)) };

        Assert.That(Run(system, "uptime/elections"), Is.EqualTo((Validity.Valid, warning)));

        bool HasJustAged(MemoryNode node)
        {
            var hasAged = node.NowMs - sampledMs.GetValueOrDefault(node.Name) > 3 * MinuteMs;
            sampledMs[node.Name] = node.NowMs;
            return hasAged;
        }

        ResourceSample Usage(string node, int term, bool isOld) => growth switch
        {
            "files" => new(0, node, null, null, 20 + term),
            "threads" => new(0, node, null, null, null) { Threads = 20 + term },
            "memory" => new(0, node, (50L + term) << 20, null, null),
            "a pool of 50" => new(0, node, null, null, null) { Threads = Math.Min(2 * term, 50) },
            "a pool of 200" => new(0, node, null, null, Math.Min(2 * term, 200)),
            "memory that is freed in part" => new(0, node, (isOld ? 190L : 100 + Math.Min(term * 3 / 4, 160)) << 20, null, null),
            "garbage" => new(0, node, (50L + (term % 30)) << 20, null, null),
            "files until a timeout" => new(0, node, null, null, isOld ? 20 : 20 + term),
            _ => new(0, node, null, null, null),
        };
    }

    [TestCase(100_000, "leak")]
    [TestCase(100, "")]
    public void A_leader_that_leaks_while_a_follower_is_down_gets_a_warning(int maxFiles, string warning)
    {
        var system = MemorySystem.Plain with
        {
            Usage = node => new(0, node.Name, null, null, node.Leads ? Math.Min(maxFiles, (int)(node.NowMs / (30 * MinuteMs))) : 0),
        };

        Assert.That(Warnings(RunEpisodes(system, "uptime/follower-down step=1800").Trial.CheckOutcomes), Is.EqualTo(warning));
    }

    [Test]
    public void The_suite_begins_its_tests_of_scale_with_one_of_each_kind()
    {
        var search = new EpisodeSearch(Activity.All.Where(activity => activity.TestsScale), seed: 1);

        var first = Enumerable.Range(0, 3).Select(_ => search.Next()!.Episodes[0].Activity.Name);

        Assert.That(first, Is.EqualTo(["uptime", "large-state", "slow-link"]));
    }

    [TestCase("uptime/idle: power-cut at end")]
    [TestCase("large-state/log", "catch-up/behind")]
    public void An_episode_of_scale_is_refused_with_faults_that_it_cannot_have_or_on_a_shared_cluster(params string[] episodes) =>
        Assert.That(Episode.Problems(new Plan { Seed = 1, Nodes = ["n1", "n2", "n3"], Episodes = [.. episodes] }), Has.One.Items);

    [Test]
    public void One_test_of_scale_runs_beside_the_other_activities_unless_starts_are_costly([Values] bool isCostly)
    {
        var search = new EpisodeSearch(Activity.Select(["catch-up", "election", "uptime"]), seed: 1);

        var running = Enumerable.Range(0, 3).Select(_ => search.Next(isCostly)!.Episodes[0].Activity.TestsScale);

        Assert.That(running, Is.EqualTo([false, !isCostly, false]));
    }

    private static string Warnings(IEnumerable<TrialOutcome> outcomes) =>
        string.Join(' ', outcomes.OfType<TrialOutcome.Warned>().Select(each => each.Check).Distinct());

    /// <returns>The verdict, with the ids of the warnings and of the checks that stay abandoned.</returns>
    private static (Validity Validity, string Warnings) Run(MemorySystem system, string episode)
    {
        var (verdict, trial, story) = RunEpisodes(system, episode, Operated);
        TestContext.Out.WriteLine($"{verdict.Summary}\n{string.Join('\n', story.TakeLast(8))}");
        var abandoned = trial.SkippedChecks.Select(each => each.AbandonedCheck).Intersect(["clock-jump", "expired-keys"]);
        return (verdict.Validity, Warnings(trial.CheckOutcomes) + string.Join(' ', abandoned));
    }
}
