using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.DismissedBugTests;
using static RaftTorture.Lockstep.Tests.EpisodeTableTests;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Bugs that need a learner, a command at a follower, a request that is still open, or hundreds of failures.</summary>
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
        Failures("deposed-read", Plain with { SharesReadRounds = joins }),
        Is.EqualTo(joins ? [("deposed-read", Rule.TrialsPerRange)] : Array.Empty<(string, int)>()));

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
