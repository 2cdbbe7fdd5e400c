using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.EpisodeTableTests;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>A bug that a test triggers must be seen: no later fault repairs it, and the clients' operations reveal it.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class HiddenDamageTests
{
    private const string InstallAndCrash = "install-snapshot/behind clients=2: power-cut at end";

    private static readonly MemorySystem Opaque = Operated with { HasDigests = false };

    [Test]
    public void A_damaged_state_is_found_before_a_restart_repairs_it(
        [Values(InstallAndCrash, "catch-up/behind second=install+restart", "take-snapshot/follower")] string episode,
        [Values] bool hasDigests)
    {
        var correct = hasDigests ? Operated : Opaque with { LocalRead = value => value };
        var damage = Episode.Parse(episode).Activity.EndsWithRestart ? StateDamage.DropsKeyAtOwnSnapshot : StateDamage.DropsKeyAtInstall;

        var (buggy, control) = (RunEpisodes(correct with { Damage = damage }, episode, correct), RunEpisodes(correct, episode));

        Assert.That((buggy.Verdict.Validity, buggy.Trial.Conductor.Processes.Crashes), Is.EqualTo((Validity.Invalid, TriggerClass.None)));
        Assert.That((control.Verdict.Validity, control.Trial.Outcomes[0].HasUncheckedRestart), Is.EqualTo((Validity.Valid, false)));
    }

    [Test]
    public void A_briefly_differing_state_passes_and_the_node_is_still_restarted()
    {
        var (verdict, trial, _) = RunEpisodes(Operated with { Damage = StateDamage.RestoresLate }, InstallAndCrash, Operated);

        Assert.That((verdict.Validity, trial.Conductor.Processes.Crashes), Is.EqualTo((Validity.Valid, TriggerClass.PowerCut)));
    }

    [Test]
    public void The_comparison_before_a_restart_does_not_change_the_steps()
    {
        var (compared, opaque) = (RunEpisodes(Operated, InstallAndCrash), RunEpisodes(Opaque, InstallAndCrash));

        Assert.That(compared.Trial.Outcomes[0].Steps, Is.Not.Empty.And.EqualTo(opaque.Trial.Outcomes[0].Steps));
        Assert.That(opaque.Trial.Outcomes[0].HasUncheckedRestart, Is.True);
    }

    [TestCase("install-snapshot/behind", StateDamage.DropsKeyAtInstall)]
    [TestCase("take-snapshot/follower", StateDamage.DropsKeyAtOwnSnapshot)]
    public void Without_digests_the_second_episode_of_an_activity_finds_damage_that_a_restart_would_repair(
        string activity, StateDamage damage)
    {
        var search = Search(Opaque with { Damage = damage }, Opaque, activity, episodes: 2);

        Assert.That(search.Triage.Findings[0].First.Episodes, Has.Length.AtMost(2));
        Assert.That(search.Triage.Findings[0].Trigger.Classes & Triggers.Crashes, Is.EqualTo(TriggerClass.None));
    }

    [TestCase("lost at message 1, power-cut at message 2", true, "lost")]
    [TestCase("lost at message 1, timeouts at message 2", true, "lost")]
    [TestCase("lost at message 1, power-cut at end", false, "lost")]
    [TestCase("lost at message 1, power-cut at end", true, "")]
    [TestCase("power-cut at message 1, lost at message 2", false, "")]
    public void A_fault_counts_as_masked_if_a_later_fault_may_repair_its_damage_before_any_check(
        string faults, bool hasDigests, string masked)
    {
        var outcome = RunEpisodes(hasDigests ? Operated : Opaque, $"install-snapshot/behind: {faults}").Trial.Outcomes.Single();

        Assert.That((outcome.Hits.Length, string.Concat(outcome.Masked.Select(each => each.Kind))), Is.EqualTo((2, masked)));
    }

    [Test]
    public void A_fault_whose_damage_a_later_fault_may_hide_adds_no_coverage([Values] bool isMasked)
    {
        var tally = new ActivityTally(Activity.Select(["catch-up/behind"]).Single(), new HashSet<string>());
        var counting = tally.CreateCounting();
        tally.End(counting, RunEpisodes(Operated, $"{counting}").Trial.Outcomes.Single(), elapsedNs: 1, Operated.Measure());
        var episode = new Episode(tally.Activity, [tally.Faults[0]]) { Start = counting.Start };

        tally.Add(new(episode, WhyNot: null) { Hits = episode.Faults, Masked = isMasked ? episode.Faults : [] });

        Assert.That(tally.Classes.Count(each => each.IsCovered), Is.EqualTo(isMasked ? 0 : 1));
    }

    [Test]
    public void The_search_finds_a_stuck_follower_that_a_new_term_would_repair()
    {
        var search = Search(Operated with { StaysBusyWithSnapshot = true }, Operated, "install-snapshot/behind", episodes: 30);

        Assert.That(search.Triage.Findings.Select(each => each.Symptom), Is.EqualTo([CatchUpCheck.StuckFollower.Id]));
    }

    [Test]
    public void A_node_that_applied_uncommitted_writes_is_found_in_any_read_order([Range(1, 6)] int seed)
    {
        var episode = Episode.Parse("catch-up/deposed: power-cut at message 1");

        var trial = RunEpisodes(Opaque with { Damage = StateDamage.AppliesUncommitted }, Opaque.Measure(), [episode], (ulong)seed);

        Assert.That(Symptoms.FailedPart(trial.Verdict).Checker, Is.EqualTo("linearizable"), trial.Verdict.Summary);
    }

    [Test]
    public void A_deleted_key_that_survives_a_snapshot_installation_is_found()
    {
        var (verdict, _, _) = RunEpisodes(Opaque with { Damage = StateDamage.MergesSnapshot }, "install-snapshot/behind", Opaque);

        Assert.That(verdict.Violations().Select(each => each.FirstImpossible.Key), Is.Not.Empty.And.All.StartsWith("deleted-"));
    }

    [TestCase("forward/lost-reply", false, 2, Validity.Invalid)]
    [TestCase("forward/lost-reply", true, 2, Validity.Invalid)]
    [TestCase("forward/lost-reply", true, 1, Validity.Valid)]
    [TestCase("forward/lost-leader", true, 1, Validity.Valid)]
    [TestCase("forward/lost-reply", true, 0, Validity.Unknown)]
    [TestCase("walk/three: requests second +0, lost second +20", true, 2, Validity.Invalid)]
    [TestCase("walk/three: requests second +0, lost second +20", true, 1, Validity.Valid)]
    public void A_write_that_a_follower_forwards_twice_is_found(string episode, bool hasCas, int attempts, Validity expected)
    {
        var (verdict, _, _) = RunEpisodes(Operated with { ForwardAttempts = attempts, HasCas = hasCas }, episode, Operated);

        Assert.That(verdict.Validity, Is.EqualTo(expected), verdict.Summary);
    }

    [Test]
    public void A_read_before_the_first_commit_of_a_term_is_checked() =>
        Assert.That(RunEpisodes(Operated.With("Q03"), "read/new-leader", Operated).Verdict.Violations(), Is.Not.Empty);

    [Test]
    public void A_sole_voter_that_waits_for_its_learner_to_commit_is_reported_as_stuck() => Assert.That(
        Symptoms.Find(RunEpisodes(Operated with { WaitsForLearner = true }, "members/grow", Operated).Verdict),
        Is.EqualTo(AvailabilityCheck.StuckLeader));

    [Test]
    public void A_node_must_answer_a_pre_vote_from_two_terms_behind() => Assert.That(
        Symptoms.Find(RunEpisodes(Operated with { IgnoresOldPreVotes = true }, "election/higher-term", Operated).Verdict),
        Is.EqualTo(AvailabilityCheck.NoLeader));

    [Test]
    public void A_vote_from_the_previous_term_must_not_count([Values("one-vote", "own-vote")] string rule, [Values] bool hasPreVotes)
    {
        var system = hasPreVotes ? Operated : Plain;
        var search = new RuleSearch(new Plan { Seed = 1, LivenessSeconds = 1 }, [Rule.Find(rule)!]);

        MemoryCluster.Sweep(search, _ => system with { KeepsEarlierVote = true }, system.Measure());

        Assert.That(search.Failures.Select(each => (each.Failure.Id, each.Number)), Is.EqualTo([(rule, Rule.TrialsPerRange)]));
    }

    [Test]
    public void A_resent_write_counts_as_tested_only_if_it_gets_a_response([Values] bool isLost)
    {
        var cluster = new MemoryCluster(Plain with { LosesResentRequests = isLost }, nodes: 3, seed: 2);
        var trial = new RuleTrial(Rule.Find("retried-write")!, new Plan { Seed = 1, Nodes = ["n1", "n2", "n3"] }, cluster, Plain.Measure());

        Assert.That(cluster.Run(trial).Validity, Is.EqualTo(isLost ? Validity.Unknown : Validity.Valid));
    }

    [TestCase(0, true, Validity.Invalid, Description = "both copies are in one batch")]
    [TestCase(0, false, Validity.Valid, Description = "that needs a compare-and-set")]
    [TestCase(1, false, Validity.Invalid, Description = "a restarted leader has not applied the first copy")]
    public void A_leader_that_knows_only_applied_writes_as_duplicates_is_found(int number, bool hasCas, Validity validity)
    {
        var system = Plain with { HasCas = hasCas };
        var cluster = new MemoryCluster(system with { ChecksDuplicatesBeforeAppend = true }, nodes: 3, seed: 2);
        var plan = new Plan { Seed = 1, Nodes = ["n1", "n2", "n3"], Trial = number };

        var verdict = cluster.Run(new RuleTrial(Rule.Find("retried-write")!, plan, cluster, system.Measure()));

        Assert.That(verdict.Validity, Is.EqualTo(validity), verdict.Summary);
    }

    [Test]
    public void Nothing_is_resent_unless_the_target_file_declares_duplicate_detection()
    {
        var cluster = new MemoryCluster(Plain with { DetectsDuplicates = false }, nodes: 3, seed: 2);
        var trial = new RuleTrial(Rule.Find("retried-write")!, new Plan { Seed = 1, Nodes = ["n1", "n2", "n3"] }, cluster, Plain.Measure());

        cluster.Run(trial);

        Assert.That((trial.Result!.IsUntestable, cluster.History.Count), Is.EqualTo((true, 0)));
    }
}
