using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Raft;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.DismissedBugTests;
using static RaftTorture.Lockstep.Tests.EpisodeTableTests;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Bugs that need a learner, a command at a follower, an open request or fsync, large entries, or many failures.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class OpenRequestTests
{
    [TestCase("members/join", true)]
    [TestCase("members/join", false)]
    [TestCase("members/join-fourth", false)]
    public void A_learner_does_not_count_for_a_commit(string episode, bool counts)
    {
        var (verdict, _, story) = RunEpisodes(counts ? Operated.With("C06") : Operated, episode, Operated);

        Assert.That(IdOf(verdict), Is.EqualTo(counts ? "minority-commit" : null));
        Assert.That(story, Has.One.Contains("can reach only the learner"));
    }

    [TestCase("members/remove", Validity.Valid)]
    [TestCase("members/via-follower", Validity.Invalid)]
    [TestCase("members/leader-via-follower", Validity.Invalid)]
    public void A_follower_is_asked_to_remove_a_member(string episode, Validity validity) =>
        Assert.That(RunEpisodes(Operated with { CrashesAtRemovalAsFollower = true }, episode).Verdict.Validity, Is.EqualTo(validity));

    [Test]
    public void A_follower_must_not_acknowledge_a_resent_entry_during_its_fsync([Values] bool acknowledges) => Assert.That(
        Failures("durable-entry", Plain with { AcknowledgesResentEntries = acknowledges }).Select(each => each.Trial).Distinct(),
        Is.EqualTo(acknowledges ? [Rule.TrialsPerRange] : Array.Empty<int>()));

    [Test]
    public void A_read_must_not_join_the_round_of_an_earlier_read([Values] bool joins) => Assert.That(
        Failures("deposed-read", Plain with { SharesReadRounds = joins ? Role.Leader : null }),
        Is.EqualTo(joins ? [("deposed-read", Rule.TrialsPerRange)] : Array.Empty<(string, int)>()));

    [Test]
    public void A_read_at_a_follower_must_not_share_the_reply_to_an_earlier_read([Values] bool joins)
    {
        var system = Plain with { HasFollowerReads = true, SharesReadRounds = joins ? Role.Follower : null };

        var failures = Failures("deposed-read", system);

        Assert.That(failures, Is.EqualTo(joins ? [("stale-read", 3 * Rule.TrialsPerRange)] : Array.Empty<(string, int)>()));
    }

    [TestCase(Role.Follower, 2 * Rule.TrialsPerRange)]
    [TestCase(Role.Leader, 3 * Rule.TrialsPerRange)]
    public void A_node_must_not_give_up_waiting_for_its_fsync(Role role, int trial) => Assert.That(
        Failures("durable-entry", Plain with { GivesUpFsync = (role, 60_000) }).Select(each => each.Trial).Distinct(), Is.EqualTo([trial]));

    [Test]
    public void A_node_may_exit_during_a_long_stall_of_its_fsync() =>
        Assert.That(Failures("durable-entry", Plain with { ExitsAfterDiskStallMs = 20_000 }), Is.Empty);

    [TestCase("hang", false)]
    [TestCase("long-hang", true)]
    public void A_long_stall_in_an_episode_outlasts_a_watchdog(string fault, bool exits)
    {
        var system = Operated with { ExitsAfterDiskStallMs = 60_000 };

        var (verdict, trial, _) = RunEpisodes(system, $"catch-up/behind: {fault} at disk 1", Operated);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
        Assert.That(trial.SkippedChecks.Any(each => each.Waiver == Waivers.ExitAfterDiskFault.Id), Is.EqualTo(exits));
    }

    [Test]
    public void A_rule_replaces_conflicting_entries_that_exceed_a_cache([Values] bool isStale) => Assert.That(
        Failures("previous-entry", Plain with { StaleCacheBytes = isStale ? 200_000 : null }).Distinct(),
        Is.EqualTo(isStale ? [("previous-entry", Rule.TrialsPerRange)] : Array.Empty<(string, int)>()));

    [TestCase("catch-up/deposed values=12000", true, Validity.Valid)]
    [TestCase("catch-up/deposed tail-values=12000", true, Validity.Invalid)]
    [TestCase("catch-up/deposed tail=20 tail-values=12000", false, Validity.Valid)]
    [TestCase("election/deposed tail-values=60000", true, Validity.Invalid)]
    public void An_episode_can_have_large_conflicting_entries(string episode, bool isStale, Validity validity) => Assert.That(
        RunEpisodes(Operated with { StaleCacheBytes = isStale ? 16_384 : null }, episode, Operated).Verdict.Validity, Is.EqualTo(validity));

    [Test]
    public void A_search_tries_large_conflicting_entries_and_names_them_in_the_trigger()
    {
        var search = Search(Operated with { StaleCacheBytes = 16_384 }, Operated, "catch-up/deposed", episodes: 20);

        Assert.That(search.Triage.Findings[0].Trigger.Classes, Is.EqualTo(TriggerClass.LogConflict | TriggerClass.LargeWrites));
    }

    [TestCase("uptime/follower-down", "stuck-replication")]
    [TestCase("uptime/elections", "stuck-leader")]
    public void A_search_fills_a_window_or_a_quota_of_2048_which_the_default_count_does_not(string activity, string id)
    {
        var system = Operated with { MaxFailedCalls = 2048, MaxDroppedProposals = 2048 };

        var finding = Search(system, Operated, activity, episodes: 1).Triage.Findings.Single();

        Assert.That((finding.Symptom, finding.Repeated), Is.EqualTo((id, (3, 3))));
        Assert.That(finding.Reproducer.Single().Start.FailureCount, Is.InRange(2048, RepeatedFailures.SearchCount));
        Assert.That(RunEpisodes(Operated, $"{finding.Reproducer.Single()}").Verdict.Validity, Is.EqualTo(Validity.Valid));
    }

    [TestCase(256, "stuck-replication")]
    [TestCase(100_000, null)]
    public void A_follower_catches_up_after_hundreds_of_failed_calls(int maxFailedCalls, string? id) => Assert.That(
        IdOf(RunEpisodes(Operated with { MaxFailedCalls = maxFailedCalls }, "uptime/follower-down step=1800", Operated).Verdict),
        Is.EqualTo(id));

    [TestCase(512, "stuck-leader")]
    [TestCase(100_000, null)]
    public void A_node_accepts_writes_after_hundreds_of_dropped_proposals(int maxDropped, string? id) => Assert.That(
        IdOf(RunEpisodes(Operated with { MaxDroppedProposals = maxDropped }, "uptime/elections", Operated).Verdict), Is.EqualTo(id));

    private static IEnumerable<(string Id, int Trial)> Failures(string rule, MemorySystem system)
    {
        var search = new RuleSearch(new Plan { Seed = 1, LivenessSeconds = 1 }, [Rule.Find(rule)!]);
        MemoryCluster.Sweep(search, _ => system, Plain.Measure());
        Assert.That(search.Ledger.IsDecided(rule) || search.Failures.Any(), Is.True);
        return search.Failures.Select(each => (each.Failure.Id, each.Number));
    }
}
