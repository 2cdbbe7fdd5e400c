using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Raft;
using RaftTorture.Replica;
using RaftTorture.Scenarios.Plans;
using RaftTorture.TestKit;
using static RaftTorture.Lockstep.Tests.EpisodeTableTests;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Bugs that need a message of one leadership transfer, election or membership change during the next.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class LateMessageTests
{
    private static readonly Dictionary<string, Func<RaftReplica, Message, bool>> Bugs = new()
    {
        ["transfer/equal"] = (node, message) => message is Message.TimeoutNow && node.Role == Role.Candidate && IsOld(message, node),
        ["election/higher-term"] = (node, message) =>
            message is Message.RequestVote { IsPreVote: false } && node is { Role: Role.Follower, Leader: null } && IsOld(message, node),
        ["members/remove"] = (node, message) =>
            message is Message.AppendEntries append && append.CommitIndex < node.CommitIndex
            && append.Entries.Any(entry => entry.Kind == EntryKind.Configuration && IsAddingAfter(entry, node)),
    };

    private static IEnumerable<string> Activities => Bugs.Keys;

    [TestCaseSource(nameof(Activities))]
    public void Only_a_message_that_arrives_during_the_next_one_shows_the_bug(string activity)
    {
        var faulty = Operated with { CrashesAtLateMessage = Bugs[activity] };

        Assert.That(Run(faulty, "delayed"), Has.None.EqualTo(Validity.Invalid));
        Assert.That(Run(faulty, "late"), Has.Some.EqualTo(Validity.Invalid));
        Assert.That(Run(Operated, "late"), Has.None.EqualTo(Validity.Invalid).And.Some.EqualTo(Validity.Valid));

        List<Validity> Run(MemorySystem system, string fault) => AtEachMessage(system, activity, fault).ConvertAll(each => each.Validity);
    }

    /// <remarks>A reply on the connection of its request is lost as soon as the next request finds that connection closed.</remarks>
    [Test]
    public void A_pre_vote_from_an_earlier_election_must_not_count_as_a_vote([Values] bool counts)
    {
        var system = Operated with { HasOneWayConnections = true, CountsOldPreVotes = counts };

        var failed = AtEachMessage(system, "election/deposed", "late").FindAll(verdict => verdict.Validity == Validity.Invalid);

        Assert.That(failed.Select(Symptoms.Find).Distinct(), Is.EqualTo(counts ? [QuorumCheck.MinorityLeader] : Array.Empty<Symptom>()));
    }

    [TestCase("late-restart")]
    [TestCase("late-term")]
    public void The_reply_to_a_request_from_an_earlier_term_must_not_confirm_a_read(string fault)
    {
        const string activity = "catch-up/behind clients=20";
        var correct = MemorySystem.Plain with { HasOneWayConnections = true };
        var faulty = correct with { EchoesOldRounds = true };

        Assert.That(Run(faulty, fault), Has.Some.EqualTo(Validity.Invalid));
        Assert.That(Run(faulty, "delayed"), Has.None.EqualTo(Validity.Invalid));
        Assert.That(Run(correct, fault), Has.None.EqualTo(Validity.Invalid).And.Some.EqualTo(Validity.Valid));

        List<Validity> Run(MemorySystem system, string each) => AtEachMessage(system, activity, each).ConvertAll(one => one.Validity);
    }

    [TestCase("transfer/equal: late at message 1")]
    [TestCase("catch-up/behind: late-term at message 1")]
    public void The_fault_is_not_triggered_if_the_receiver_has_closed_the_old_connection(string episode)
    {
        var (verdict, trial, _) = RunEpisodes(Operated with { MessageTimeoutMs = 1 }, episode, Operated);

        Assert.That((verdict.Validity, trial.Outcomes.Single().Hits.Length), Is.EqualTo((Validity.Unknown, 0)));
    }

    private static bool IsOld(Message message, RaftReplica node) => message.Term.Value < node.Term.Value - 1;

    private static bool IsAddingAfter(Entry entry, RaftReplica node) =>
        node.Configuration.Members.Any(member => member.JoinedAt > entry.Index && member.JoinedAt > node.CommitIndex);

    private static List<Verdict> AtEachMessage(MemorySystem system, string activity, string fault)
    {
        var (_, plain, _) = RunEpisodes(system with { CrashesAtLateMessage = null }, activity);
        return
        [
            .. from seen in plain.Outcomes.Single().Steps
               where seen.Step.Kind == StepKind.Message
               let episode = Episode.Parse($"{activity}: {fault} at {seen.Step}")
               select RunEpisodes(system, plain.Conductor.Profile, [episode], seed: 2).Verdict,
        ];
    }

    [TestCase("small batches", "members/deposed clients=2 lag=2: late at message 3, read second +28, half-delivered third +2", 1)]
    [TestCase(
        "plain",
        "members/remove clients=2 lag=1 values=1633 buffer=8171: "
        + "late at message 3, left-behind leader +3, half-delivered node +2, timeouts third +28",
        3)]
    public void A_membership_change_continues_at_a_leader_that_was_re_elected_unnoticed(string design, string episode, int seed)
    {
        var system = MemorySystem.CorrectForEpisodes.Single(each => each.Name == design) with { HasOperator = true };
        var profile = RunEpisodes(system, "members/remove").Trial.Conductor.Profile;

        var (verdict, _, story) = RunEpisodes(system, profile, [Episode.Parse(episode)], (ulong)seed);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), string.Join('\n', [.. story, verdict.Summary]));
    }

    [Test]
    public async Task The_wait_for_a_step_down_ends_if_the_leader_is_isolated_and_its_clock_stands_still()
    {
        var c = RunEpisodes(Operated, "transfer/equal").Trial.Conductor;
        var leader = ClusterActions.LeaderAmong(c.All)!;
        var beforeNs = leader.TickedNs;
        leader.IsIsolated = true;

        await Task.Run(() => c.StepDown(leader)).WaitAsync(Hang.Limit);

        Assert.That(leader.TickedNs, Is.EqualTo(beforeNs));
    }

    [Test]
    public async Task An_election_with_keepalives_ends_if_the_candidate_is_isolated_and_its_clock_stands_still()
    {
        var c = RunEpisodes(MemorySystem.WithKeepalives, "catch-up/behind").Trial.Conductor;
        var followers = c.Others(c.Stabilize());
        followers[0].IsIsolated = true;

        var isElected = await Task.Run(() => c.TryElect(followers[0], [followers[1]])).WaitAsync(Hang.Limit);

        Assert.That((c.Profile.NeedsKeepalives, isElected), Is.EqualTo((true, false)));
    }
}
