using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using static RaftTorture.Lockstep.Tests.EpisodeTableTests;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Bugs that are one event away from an ordinary episode. Each test has that episode and the correct node beside it.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class ReachTests
{
    [Test]
    public void Only_a_conflict_after_shared_uncommitted_entries_shows_a_follower_that_stalls_on_them()
    {
        var correct = MemorySystem.Plain with { BatchEntries = 10 };

        AssertOnlyShownBy(
            "catch-up/deposed shared=40 terms=1", "catch-up/deposed terms=1", correct with { StallsOnKnownEntries = true }, correct);
    }

    [Test]
    public void A_state_that_the_next_write_repairs_is_found_before_that_write([Values] bool hasDigests)
    {
        var correct = Operated with { HasDigests = hasDigests, LocalRead = value => value };

        AssertOnlyShownBy(
            "install-snapshot/behind lag=0", "catch-up/behind", correct with { Damage = StateDamage.DropsKeyUntilWrite }, correct);
    }

    [Test]
    public void A_state_that_is_wrong_only_for_a_moment_or_cannot_be_read_is_not_blamed([Values] bool isReadable)
    {
        var damage = isReadable ? StateDamage.RestoresLate : StateDamage.DropsKeyUntilWrite;

        var (verdict, _, _) = RunEpisodes(Operated with { Damage = damage, HasDigests = isReadable }, "install-snapshot/behind lag=0");

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
    }

    [Test]
    public void Only_a_graceful_stop_within_an_activity_shows_a_bug_in_the_shutdown() => AssertOnlyShownBy(
        "failover/unsent: shutdown at disk 2",
        "failover/unsent: power-cut at disk 2, shutdown at end",
        Operated with { FailsAfterBusyShutdown = true },
        Operated);

    [Test]
    public void A_shutdown_is_not_tested_without_a_stop_signal()
    {
        var (verdict, trial, _) = RunEpisodes(MemorySystem.Plain, "catch-up/behind: shutdown at message 1");

        Assert.That((verdict.Validity, trial.Outcomes), Is.EqualTo((Validity.Unknown, Array.Empty<EpisodeOutcome>())));
    }

    [Test]
    public void Only_a_crash_while_the_cluster_forms_shows_a_node_that_cannot_start_after_one() => AssertOnlyShownBy(
        "recovery/forming: power-cut at message 2",
        "recovery/first-start: power-cut at end",
        MemorySystem.Plain with { FailsAfterStopWhileForming = true },
        MemorySystem.Plain);

    [Test]
    public void A_snapshot_that_only_a_shutdown_or_an_election_causes_is_installed([Values] bool isAtShutdown)
    {
        var correct = MemorySystem.Plain with
        {
            HasSnapshots = false,
            CompactsAtShutdown = isAtShutdown,
            CompactsAtElection = !isAtShutdown,
        };

        AssertOnlyShownBy(
            "install-snapshot/behind", "catch-up/far-behind", correct with { Damage = StateDamage.DropsKeyAtInstall }, correct);
    }

    [Test]
    public void Only_an_own_command_during_a_catch_up_shows_a_bug_in_it([Values] bool hasHeal)
    {
        var correct = Operated with { OwnCommand = ("defragment", hasHeal) };

        AssertOnlyShownBy(
            "catch-up/behind: command/defragment at message 1",
            "catch-up/behind: command/defragment at end",
            correct with { DefragmentsBadlyWhileBehind = true },
            correct);
    }

    [Test]
    public void The_search_finds_a_crash_during_an_own_command([Values] bool hasHeal)
    {
        var correct = Operated with { OwnCommand = ("defragment", hasHeal) };

        var finding = Search(correct with { DefragmentsInPlace = true }, correct, "command/defragment", episodes: 20).Triage.Findings[0];

        Assert.That(EpisodeTriggers.Of(finding.Failure.Episodes), Is.EqualTo(TriggerClass.OwnCommand | TriggerClass.Restart));
        Assert.That(Search(correct, correct, "command/defragment", episodes: 20).Ledger.Decide(true), Is.EqualTo(Validity.Valid));
    }

    [TestCase("catch-up/behind: command/seal at message 1", Commands.Inject + "seal")]
    [TestCase("catch-up/behind: command/seal at message 1", Commands.Heal + "seal")]
    [TestCase("catch-up/behind: command/other at message 1", null)]
    [TestCase("command/seal", Commands.Inject + "seal")]
    [TestCase("command/seal", Commands.Heal + "seal")]
    [TestCase("command/other", null)]
    public void An_own_command_that_fails_or_cannot_run_does_not_pass(string episode, string? refused)
    {
        var (verdict, _, _) = RunEpisodes(Operated with { OwnCommand = ("seal", HasHeal: true), RefusesCommand = refused }, episode);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown), verdict.Summary);
    }

    private static void AssertOnlyShownBy(string episode, string neighbour, MemorySystem faulty, MemorySystem correct)
    {
        Verdict[] verdicts =
        [
            RunEpisodes(faulty, episode, correct).Verdict,
            RunEpisodes(faulty, neighbour, correct).Verdict,
            RunEpisodes(correct, episode).Verdict,
        ];

        var summaries = string.Join('\n', verdicts.Select(each => each.Summary));
        Assert.That(verdicts.Select(each => each.Validity), Is.EqualTo([Validity.Invalid, Validity.Valid, Validity.Valid]), summaries);
    }
}
