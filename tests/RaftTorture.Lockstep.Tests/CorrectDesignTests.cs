using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;
using RaftTorture.TestKit;

namespace RaftTorture.Lockstep.Tests;

/// <summary>
/// Correct systems that change their own members, rate-limit commands, or respond or reconnect late are tested without false alarms.
/// </summary>
[Parallelizable(ParallelScope.All)]
internal sealed class CorrectDesignTests
{
    private const string LongSilence = "walk/three: isolate second +99, writes leader +99, heal same +0";

    private static readonly MemorySystem Operated = MemorySystem.Plain with { HasOperator = true };

    /// <summary>The seed of the nodes' random timeouts.</summary>
    private static IEnumerable<ulong> Seeds => Enumerable.Range(1, 20).Select(seed => (ulong)seed);

    [Test]
    public void A_demoted_node_gets_time_to_become_a_voter_before_availability_is_checked()
    {
        var (verdict, trial, story) = Run(Operated with { DemotesAfterMs = 1000 }, LongSilence, LongSilence);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
        Assert.That(trial.Outcomes, Has.Count.EqualTo(2), string.Join('\n', story));
    }

    [Test]
    public void A_removed_voter_need_not_catch_up_and_its_cluster_gets_no_further_episode()
    {
        var (verdict, trial, _) = Run(Operated with { RemovesAfterMs = 1000 }, LongSilence, LongSilence);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
        Assert.That(trial.Conductor.All.Select(node => node.Membership), Has.One.EqualTo(Membership.Removed));
        Assert.That(trial.SkippedChecks.Select(each => each.Waiver), Does.Contain(Waivers.NotElected.Id));
        Assert.That(trial.Outcomes, Has.Count.EqualTo(1));
    }

    [TestCase(false)]
    [TestCase(true, Description = "nobody lists the change while the two wait")]
    public void A_voter_and_a_demoted_node_need_not_accept_writes_without_the_leader(bool listsAtCommit)
    {
        var system = Operated with { DemotesAfterMs = 1000, ListsAtCommit = listsAtCommit };
        var cluster = new MemoryCluster(system, nodes: 3, seed: 2);
        var c = new Conductor(cluster, new Plan { Seed = 1, LivenessSeconds = 1, Nodes = ["n1", "n2", "n3"] }, Operated.Measure());
        Calibration.AwaitAllMembers(c);
        var leader = c.Stabilize();
        var followers = c.Others(leader);
        c.Elapse([leader, followers[0]], elections: 5, () => cluster.VotersInLog(followers[0].Name) == 2);

        Assert.That(c.TryAwaitWrite(followers), Is.Null);
        Assert.That(c.Checks.Outcomes.OfType<TrialOutcome.Skipped>().Select(each => each.Waiver), Is.EqualTo([Waivers.VotersChanging.Id]));
    }

    [Test]
    public void Two_of_five_nodes_may_commit_after_two_unreachable_voters_were_removed([Values] bool listsOnlyAsLeader)
    {
        var cluster = new MemoryCluster(Operated with { RemovesAfterMs = 1000, ListsOnlyAsLeader = listsOnlyAsLeader }, nodes: 5, seed: 2);
        var plan = new Plan { Seed = 1, LivenessSeconds = 1, Nodes = ["n1", "n2", "n3", "n4", "n5"] };
        var c = new Conductor(cluster, plan, Operated.Measure());
        Calibration.AwaitAllMembers(c);
        var leader = c.Stabilize();
        var followers = c.Others(leader);
        c.Profiler.EndCalibration();
        c.RunsEpisodes = true;
        c.Elapse([leader, .. followers[..3]], elections: 10, () => cluster.VotersInLog(followers[0].Name) == 4);
        c.Elapse([leader, .. followers[..2]], elections: 10, () => cluster.VotersInLog(followers[0].Name) == 3);

        Assert.That(c.TryCommit(leader, [followers[0]]).IsOk, Is.True);
    }

    [TestCase(3, null)]
    [TestCase(null, "minority-commit")]
    public void A_leader_may_become_the_only_voter_after_a_removal_only_if_the_system_picks_its_voters(int? voters, string? symptom)
    {
        var system = Operated with { KeepsOneVoterBelowThree = true, Voters = voters };

        var (verdict, _, story) = EpisodeTableTests.RunEpisodes(system, "walk/three: remove third +40, writes leader +9", Operated);

        var found = verdict.Validity == Validity.Valid ? null : Symptoms.Find(verdict)?.Id ?? verdict.Summary;
        Assert.That(found, Is.EqualTo(symptom), string.Join('\n', [.. story, verdict.Summary]));
    }

    [Test]
    public void A_node_of_a_cluster_with_too_few_members_may_be_demoted_although_no_first_member_list_was_seen() =>
        Assert.That(new Member("n1", _ => { }) { WasInSmallCluster = true, BeganAsVoter = false }.MayBeDropped, Is.True);

    [Test]
    public void A_removed_node_that_deposes_each_leader_is_not_awaited([Values(6, 9, 20)] int seed)
    {
        var cluster = new MemoryCluster(Operated with { RemovesAfterMs = 1000 }, nodes: 3, (ulong)seed);
        var c = new Conductor(cluster, new Plan { Seed = 1, LivenessSeconds = 1, Nodes = ["n1", "n2", "n3"] }, Operated.Measure());
        Calibration.AwaitAllMembers(c);
        var leader = c.Stabilize();
        var (follower, removed) = (c.Others(leader)[0], c.Others(leader)[1]);
        c.Profiler.EndCalibration();
        c.Elapse([leader, follower], elections: 10);
        c.Network.Lose([leader], [removed]);

        c.Stabilize();

        Assert.That(removed.Membership, Is.EqualTo(Membership.Removed));
    }

    [Test]
    public void No_node_counts_as_removed_if_the_member_list_never_contained_all_nodes()
    {
        var system = Operated with { ListsOnlyPeers = true };

        var (verdict, trial, _) = Run(system, system.Measure(), ["walk/three: timeouts leader +0, timeouts second +99", LongSilence]);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
        Assert.That(trial.Outcomes, Has.Count.EqualTo(2));
        Assert.That(trial.Conductor.All.Select(node => node.Membership), Is.All.EqualTo(Membership.Voter));
    }

    [Test]
    public void Removing_a_reachable_member_is_a_finding()
    {
        var (verdict, _, _) = Run(Operated with { DropsMemberAtSnapshot = true }, Learned(Commands.Snapshot), ["take-snapshot/leader"]);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Invalid), verdict.Summary);
    }

    [TestCase(Commands.Snapshot, "catch-up/behind: snapshot at message 1")]
    [TestCase(Commands.Transfer, "catch-up/behind: transfer at message 1")]
    public void A_rate_limited_operator_command_need_not_succeed_again_after_a_fault(string command, string episode)
    {
        var (verdict, trial, _) = Run(Operated with { CommandPauseMs = 300_000 }, episode);

        Assert.That(verdict.Validity, Is.Not.EqualTo(Validity.Invalid), verdict.Summary);
        Assert.That(trial.Conductor.Profile.CommandNs[command], Is.Null);
    }

    [Test]
    public void A_node_is_added_again_only_after_its_removal_got_a_response()
    {
        var (verdict, trial, _) = Run(Operated with { RemovalPollMs = 1000 }, "members/remove-fourth");

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
        Assert.That(trial.Conductor.All.SelectMany(node => node.UnansweredCommands), Is.Empty);
    }

    [Test, Slow]
    public void The_late_effect_of_an_unanswered_removal_is_not_a_finding()
    {
        // The leader polls again at about the time when the operator stops waiting and adds the node.
        var systems = Enumerable.Range(0, 30).Select(step => Operated with { RemovalPollMs = 11_000 + (100 * step) });

        var trials = systems.Select(system => Run(system, Learned(Commands.Remove), ["members/remove-fourth"])).ToList();

        Assert.That(trials.Where(each => each.Verdict.Validity == Validity.Invalid).Select(each => each.Verdict.Summary), Is.Empty);
        Assert.That(trials.Select(each => each.Verdict.Validity), Has.Some.EqualTo(Validity.Unknown), "no removal came late");
    }

    [TestCase("durable-vote")]
    [TestCase("own-vote")]
    [TestCase("majority")]
    [TestCase("read-quorum")]
    public void Elections_are_set_up_at_the_first_attempt_although_nodes_reconnect_slowly(string rule)
    {
        var trials = Seeds.Select(seed => RunRule(MemorySystem.LateToRedial, Rule.Find(rule)!, 0, seed));

        Assert.That(trials.Where(outcome => outcome.State != RuleState.Held).Select(outcome => outcome.Why), Is.Empty);
    }

    [Test, Slow]
    public void The_higher_term_election_episode_is_set_up_and_passes_although_nodes_reconnect_slowly()
    {
        var system = MemorySystem.LateToRedial;

        var trials = Seeds.Select(seed => Run(system, system.Measure(), ["election/higher-term"], seed).Verdict);

        Assert.That(trials.Where(verdict => verdict.Validity != Validity.Valid).Select(verdict => verdict.Summary), Is.Empty);
    }

    private static RuleOutcome RunRule(MemorySystem system, Rule rule, int number, ulong seed)
    {
        var plan = new Plan { Seed = 1, LivenessSeconds = 1, Trial = number };
        plan = plan with { Nodes = [.. Enumerable.Range(1, rule.NodeCount).Select(n => $"n{n}")] };
        var cluster = new MemoryCluster(system, rule.NodeCount, seed);
        return RuleOutcome.From(cluster.Run(new RuleTrial(rule, plan, cluster, system.Measure())), rule);
    }

    /// <summary>The profile of a sweep in which the command has worked before.</summary>
    private static SystemProfile Learned(string command) =>
        Operated.Measure() with { CommandNs = Operated.Measure().CommandNs.Add(command, SystemProfile.MsNs) };

    private static (Verdict Verdict, EpisodeTrial Trial, List<string> Story) Run(MemorySystem system, params string[] episodes) =>
        Run(system, Operated.Measure(), episodes);

    private static (Verdict Verdict, EpisodeTrial Trial, List<string> Story) Run(
        MemorySystem system, SystemProfile profile, string[] episodes, ulong seed = 2)
    {
        var plan = new Plan { Seed = 1, LivenessSeconds = 1, Episodes = [.. episodes] };
        plan = plan with { Nodes = Episode.NodesFor(plan) };
        var cluster = new MemoryCluster(system, plan.Nodes.Length, seed);
        var trial = new EpisodeTrial(plan, cluster, profile);
        return (cluster.Run(trial), trial, cluster.Story);
    }
}
