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
