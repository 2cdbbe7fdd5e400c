using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.TestKit;
using static RaftTorture.Lockstep.Tests.EpisodeTableTests;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Faults that last and overlap, starting states, and the checks that watch each step of an episode.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class LastingFaultTests
{
    /// <summary>
    /// These episodes cover every lasting and overlapping fault, every setting of a starting state, and every earlier event.
    /// </summary>
    private static readonly string[] Rows =
    [
        "catch-up/behind lag=1 terms=1: hold-in at message 1, timeouts node +3",
        "catch-up/deposed tail=90: hold-out at message 1, power-cut third +4",
        "transfer/equal second=led+restart: hold-both at message 3, hold-third node +20",
        "install-snapshot/behind lag=0 values=5000 buffer=4096: silent at message 1",
        "install-snapshot/large ahead=1 buffer=4096: hang at disk 1, cut-off leader +2",
        "failover/unsent leader=rejoin third=install+snapshot: peer-hang at message 1, requests leader +9",
        "walk/four: hold-both second +30, silent same +30, hang third +0, writes same +0",
        "catch-up/behind: new-leader at message 2",
        "take-snapshot/follower: left-behind at disk 1",
        "transfer/equal: steady-writes at message 1",
    ];

    private static IEnumerable<string> Profile => CorrectForEpisodes.Select(system => system.Name);

    [TestCaseSource(nameof(Profile))]
    [Slow]
    public void No_correct_design_fails_under_lasting_faults(string habit)
    {
        var system = CorrectForEpisodes.Single(each => each.Name == habit) with { HasOperator = true };

        foreach (var episode in Rows)
        {
            var (verdict, trial, _) = RunEpisodes(system, episode);

            Assert.That(verdict.Validity, Is.Not.EqualTo(Validity.Invalid), $"{episode}: {verdict.Summary}");
            Assert.That(trial.WhyInconclusive(new TrialEnd(verdict)), Is.Null, episode);
        }
    }

    [TestCaseSource(nameof(Rows))]
    public void An_episode_is_set_up_and_its_faults_take_effect(string episode)
    {
        var (verdict, _, _) = RunEpisodes(Operated, episode);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
    }

    [Test]
    public void A_follower_gets_a_higher_term_while_the_fourth_node_is_wiped()
    {
        var addsFirst = Operated.Measure() with { AddsBeforeStart = true };
        var episode = Episode.Parse("install-snapshot/behind terms=2 ahead=3: bystander-join at message 1");

        var (verdict, _, _) = RunEpisodes(Operated, addsFirst, [episode], seed: 2);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
    }

    [Test]
    public void Held_bytes_arrive_when_the_link_heals_and_those_of_a_silent_connection_never_do([Values] bool isSilent)
    {
        var c = RunEpisodes(Operated, "catch-up/behind").Trial.Conductor;
        var leader = c.Stabilize();
        var follower = c.Others(leader)[0];
        var received = follower.CountFrom(leader);
        var hasHit = isSilent ? c.Links.Silence(leader, follower) : c.Links.Hold(leader, follower);
        Assert.That(hasHit(), Is.False);

        c.Commit(leader, c.Others(leader));
        Assert.That((hasHit(), received()), Is.EqualTo((true, 0)));
        c.Links.Heal();

        Assert.That(received(), isSilent ? Is.Zero : Is.Positive);
    }

    [Test]
    public void A_new_connection_bypasses_a_silent_connection_but_not_a_held_link([Values] bool isSilent)
    {
        var c = RunEpisodes(Operated, "catch-up/behind").Trial.Conductor;
        var leader = c.Stabilize();
        var follower = c.Others(leader)[0];
        _ = isSilent ? c.Links.Silence(leader, follower) : c.Links.Hold(leader, follower);
        var received = follower.CountFrom(leader);
        c.Commit(leader, c.Others(leader));

        c.Cluster.Nodes.Cut(c.Cluster.Nodes.Held.First(c.Links.Blocks).Connection, leader.Name);
        c.Elapse(c.All, elections: 0.5);

        Assert.That(received(), isSilent ? Is.Positive : Is.Zero);
    }

    [TestCase("hang", false)]
    [TestCase("requests", true)]
    public void A_disk_call_stays_blocked_during_later_actions_only_after_a_hang_fault(string fault, bool commits)
    {
        var (_, _, story) = RunEpisodes(Operated, $"take-snapshot/leader: {fault} at disk 1, writes third +0");

        Assert.That(story.Exists(sentence => sentence.Contains("commits 16 writes")), Is.EqualTo(commits), string.Join('\n', story));
    }

    [Test]
    public void A_hang_fault_is_not_triggered_if_it_blocks_no_call() => Assert.That(
        RunEpisodes(Operated with { HasVisibleFlushes = false }, "walk/three: hang second +0").Verdict.Summary,
        Does.Contain("no action had an observed effect"));

    [TestCase("new-leader", Validity.Invalid)]
    [TestCase("peer-cut-off", Validity.Valid)]
    public void A_voter_that_still_follows_the_old_leader_is_found(string fault, Validity validity) =>
        Assert.That(RunEpisodes(Plain.With("E15"), $"catch-up/behind: {fault} at message 1", Plain).Verdict.Validity, Is.EqualTo(validity));

    [TestCase("left-behind", Validity.Invalid)]
    [TestCase("lost", Validity.Valid)]
    public void A_node_that_is_left_behind_gets_a_snapshot(string fault, Validity validity)
    {
        var system = Operated with { IgnoresSnapshotWithinLog = true };

        Assert.That(RunEpisodes(system, $"catch-up/deposed tail=300: {fault} at message 1", Operated).Verdict.Validity,
            Is.EqualTo(validity));
    }

    [TestCase("hold-in", "left-behind")]
    [TestCase("give-up", "lost")]
    public void A_fault_does_not_count_if_another_has_already_dropped_its_traffic(string first, string second)
    {
        var trial = RunEpisodes(Operated, $"catch-up/behind: {first} at message 1, {second} at message 1").Trial;

        Assert.That(trial.Outcomes.Single().WhyNot, Is.EqualTo($"{second} at message 1 had no observed effect"));
    }

    [Test]
    public void A_node_may_catch_up_under_another_leader()
    {
        var (verdict, _, _) = RunEpisodes(Operated, "catch-up/behind: peer-cut-off at message 1, power-cut at end");

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
    }

    [Test]
    public void Steady_writes_are_sent_before_each_message_and_are_read_back()
    {
        var trial = RunEpisodes(Operated, "catch-up/far-behind: steady-writes at message 1").Trial;

        var messages = trial.Outcomes.Single().Steps.Count(each => each.Step.Kind == StepKind.Message);
        var written = trial.Conductor.Clients.Keys.Count(key => !key.StartsWith("deleted-", StringComparison.Ordinal));
        Assert.That(written, Is.EqualTo(messages).And.GreaterThan(1));
    }

    [Test]
    public void A_majority_that_is_unavailable_while_one_link_is_held_is_found()
    {
        var system = Operated with { IsDeafAfterRefusal = true };

        var (verdict, _, _) = RunEpisodes(system, "catch-up/behind: hold-both at message 1", Operated);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Invalid));
        Assert.That(verdict.Summary, Does.Contain("with all traffic delivered except between"));
        Assert.That(RunEpisodes(system, "catch-up/behind: cut-off at message 1", Operated).Verdict.Validity, Is.EqualTo(Validity.Valid));
    }

    [Test]
    public void Without_PreVote_the_availability_check_under_a_partial_partition_is_skipped() => Assert.That(
        Skipped(Plain, "catch-up/behind: hold-both at message 1"), Is.EqualTo([Waivers.PartialPartition.Id]));

    [TestCase("install-snapshot/deposed", Validity.Valid)]
    [TestCase("install-snapshot/deposed tail=300", Validity.Invalid)]
    public void A_node_that_ignores_a_snapshot_within_its_log_is_found_only_with_a_long_conflicting_tail(
        string episode, Validity validity) =>
        Assert.That(RunEpisodes(Operated with { IgnoresSnapshotWithinLog = true }, episode, Operated).Verdict.Validity,
            Is.EqualTo(validity));

    [TestCase("members/shrink: power-cut at end")]
    [TestCase("members/grow: power-cut at disk 1")]
    public void The_only_voter_accepts_writes_after_its_restart(string episode)
    {
        var (verdict, _, story) = RunEpisodes(Operated with { HasLease = true }, episode);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
        Assert.That(story.SkipWhile(each => !each.Contains("loses power")), Has.Some.Match(@"has voters n\d(,| and)"));
    }

    [Test]
    public void A_node_that_was_the_only_voter_never_loses_its_disk()
    {
        var c = RunEpisodes(Operated, "members/shrink").Trial.Conductor;

        Assert.That(c.All.Where(node => new MembershipChanges(c).Begin(node) is null).Select(node => node.HasJoined), Is.EqualTo([false]));
    }

    [TestCase("C03", "catch-up/behind", "none of its 2 peers")]
    [TestCase("C03", "walk/four", "none of its 3 peers")]
    public void A_write_acknowledged_without_a_majority_is_found_although_it_is_never_lost(string mutant, string episode, string heard)
    {
        var (verdict, _, _) = RunEpisodes(Operated.With(mutant), episode);

        Assert.That(TrialFailure.AllIn(verdict, null).Select(each => each.Id), Is.EqualTo(["minority-commit"]));
        Assert.That(verdict.Summary, Does.Contain(heard));
    }

    [Test]
    public void A_leader_elected_without_a_majority_is_found()
    {
        var (verdict, _, _) =
            RunEpisodes(Plain with { ElectsItselfAfterPowerCut = true }, "walk/three: power-cut second +9, timeouts same +0", Plain);

        Assert.That(TrialFailure.AllIn(verdict, null).Select(each => each.Id), Is.EqualTo(["minority-leader"]));
    }

    [Test]
    public void The_quorum_check_is_abandoned_if_some_nodes_may_have_no_vote()
    {
        var (verdict, trial, _) =
            RunEpisodes(Operated.With("C03"), Operated.Measure() with { MajorityProblem = "any" }, [Episode.Parse("walk/three")], 2);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
        Assert.That(trial.SkippedChecks.Select(each => each.AbandonedCheck), Does.Contain(QuorumCheck.Definition.Id));
    }

    [Test]
    public void A_system_with_smaller_quorums_can_switch_the_quorum_check_off() => Assert.That(
        Skipped(Operated.With("E10") with { ChecksMajority = false }, "walk/four"), Does.Contain(Waivers.QuorumOff.Id));

    [Test]
    public void Without_the_quorum_check_availability_during_a_held_link_is_reported_as_skipped() => Assert.That(
        Skipped(Operated with { ChecksMajority = false }, "catch-up/behind: hold-both at message 1"),
        Does.Contain(Waivers.PartialPartition.Id));

    [Test]
    public void The_checks_that_need_terms_are_reported_as_skipped_if_nodes_report_none() => Assert.That(
        Skipped(Operated with { ChecksOneLeader = false }, "transfer/equal"),
        Does.Contain(Waivers.NoTerms.Id));

    [TestCase("transfer/equal", new[] { "false-transfer" })]
    [TestCase("transfer/equal: lost at message 1", new string[0])]
    public void A_transfer_that_reports_a_false_success_is_found_unless_a_fault_explains_that(string episode, string[] ids)
    {
        var (verdict, _, _) = RunEpisodes(Operated with { LosesTransferToRequests = true }, episode, Operated);

        Assert.That(TrialFailure.AllIn(verdict, null).Select(each => each.Id), Is.EqualTo(ids));
    }

    [Test]
    public void A_transfer_is_not_blamed_if_the_harness_makes_another_follower_time_out()
    {
        var episode = Episode.Parse("failover/idle lag=38 buffer=8730: transfer at message 3, read third +1, requests leader +0");
        var system = Plain with { HasOperator = true };
        var profile = system.Measure();

        var verdicts =
            Enumerable.Range(1, 10).Select(seed => RunEpisodes(system, profile, [episode], (ulong)seed).Verdict.Validity).ToList();

        Assert.That(verdicts, Is.All.EqualTo(Validity.Valid));
    }

    [Test]
    public void A_successor_may_lose_its_election_to_voters_that_refuse_it()
    {
        var system = Plain with { HasOperator = true, QuietAfterStartMs = 300 };
        var (episode, profile) = (Episode.Parse("walk/four second=restart third=restart: transfer fourth +99"), system.Measure());

        // The next timeout decides whether the successor wins after all.
        var plays = Enumerable.Range(1, 10).Select(seed => RunEpisodes(system, profile, [episode], (ulong)seed)).ToList();

        Assert.That(plays.Select(play => play.Verdict.Validity), Is.All.EqualTo(Validity.Valid));
        Assert.That(plays.SelectMany(play => play.Trial.SkippedChecks).Select(each => each.Why), Has.Some.Contains("campaigned and lost"));
        Assert.That(plays.SelectMany(play => play.Story), Has.None.Contains("As a control"));
    }

    [Test]
    public void The_transfer_check_is_skipped_if_the_command_is_asynchronous_or_ignores_the_named_successor()
    {
        var careless = Operated with { LosesTransferToRequests = true, IgnoresSuccessor = true };

        Assert.That(Skipped(careless, "transfer/equal"), Does.Contain(Waivers.SuccessorIgnored.Id));
        Assert.That(Skipped(Operated with { CommandDelayMs = 100 }, "transfer/equal"), Does.Contain(Waivers.TransferIsAsync.Id));
    }

    [Test, Slow]
    public void The_harness_waits_in_real_time_for_a_stall_only_if_it_would_be_a_finding([Values] bool isExcused)
    {
        var cluster = new MemoryCluster(Plain, nodes: 3, seed: 2);
        var c = new Conductor(cluster, new() { Seed = 1, LivenessSeconds = 20, Nodes = ["n1", "n2", "n3"] }, Plain.Measure());
        c.IsSearching = true;

        var wait = () => c.TryAwaitWrite([c.Stabilize()], change: new(IsListed: () => false, Completes: () => isExcused));

        Assert.That(wait, isExcused ? Throws.Nothing : Throws.TypeOf<FindingException>());
        Assert.That(cluster.SleptNs, isExcused ? Is.Zero : Is.Positive);
    }

    [Test]
    public void A_stall_that_ends_when_all_nodes_are_reconnected_is_inconclusive()
    {
        var c = RunEpisodes(Plain, "catch-up/behind").Trial.Conductor;
        (c.IsSearching, c.RunsEpisodes, c.All[0].IsIsolated) = (true, false, true);

        c.TryAwaitWrite(c.All[..2], change: new(IsListed: () => false, Completes: () => c.All[0].IsIsolated = false));

        Assert.That(c.WhyInconclusive, Does.EndWith("they accepted writes once all nodes were reconnected"));
    }

    private static IEnumerable<string?> Skipped(MemorySystem system, string episode) =>
        RunEpisodes(system, episode).Trial.SkippedChecks.Select(each => each.Waiver);
}
