using RaftTorture.Mutants;
using RaftTorture.Replica;
using RaftTorture.Simulation.Invariants;
using RaftTorture.Simulation.ModelChecking;
using RaftTorture.TestKit;

namespace RaftTorture.Simulation.Tests.ModelChecking;

/// <summary>Searches that leave nothing out.</summary>
public sealed class ExplorerTests
{
    private static readonly ModelBounds Tiny = new() { Name = "tiny", Terms = 2 };

    /// <remarks>Another number is no mistake by itself: it says that nodes can be in more states than before, or in fewer.</remarks>
    [Test]
    public void Sound_nodes_break_nothing_in_any_story_of_two_terms()
    {
        var explorer = Search(Tiny, ReplicaHooks.None);
        Assert.That(explorer.Found, Is.Null);
        Assert.That((explorer.IsExhausted, explorer.States), Is.EqualTo((true, 28_340)));
    }

    [TestCaseSource(nameof(Kills))]
    [Slow]
    public void A_deep_mistake_is_found_by_its_shortest_story(Mutant mutant, string world, string invariant, int moves)
    {
        var found = Search(ModelBoundsCatalog.All.Single(each => each.Name == world), mutant.Hooks).Found;
        Assert.That(found, Is.Not.Null);
        Assert.That((found!.Invariant, found.Moves.Count), Is.EqualTo((invariant, moves)), string.Join('\n', found.Moves));
    }

    [Test]
    public void A_story_tells_what_happens_and_who_is_different_since()
    {
        var found = Search(Tiny, VotesForEverybody.Mutant.Hooks).Found!;
        Assert.That(found.What, Is.EqualTo("n1 and n3 both lead term 1"));
        Assert.That(found.Moves, Is.EqualTo(new[]
        {
            "n1 campaigns [with n2]: n1 leads term 1, n2 follows in term 1",
            "n3 campaigns [with n1]: n1 follows in term 1, n3 leads term 1",
        }));
    }

    [Test]
    public void A_search_that_is_cut_off_does_not_say_that_it_has_seen_all()
    {
        var explorer = new Explorer(Tiny, ReplicaHooks.None);
        explorer.Deepen(() => false);
        Assert.That(explorer.Deepen(() => true), Is.False);
        Assert.That((explorer.IsExhausted, explorer.Found), Is.EqualTo((false, (Counterexample?)null)));
    }

    private static IEnumerable<TestCaseData> Kills()
    {
        TestCaseData[] quickestFirst =
        [
            Kill(CountsAnswers.Mutant, "votes", nameof(ElectionSafety), 4),
            Kill(TruncatesOnOverlap.Mutant, "late", "Promise", 4),
            Kill(ChangesTwoAtOnce.Mutant, "removals", nameof(LeaderCompleteness), 5),
            Kill(CountsOldEntries.Mutant, "figure8", nameof(LeaderCompleteness), 6),
            Kill(ConfirmsNewerReads.Mutant, "reads", nameof(FreshRead), 6),
            Kill(ReconfiguresBeforeCommitting.Mutant, "erratum", nameof(LeaderCompleteness), 5),
        ];
        return quickestFirst.SlowAfter(3);
    }

    private static TestCaseData Kill(Mutant mutant, string world, string invariant, int moves) =>
        new TestCaseData(mutant, world, invariant, moves).SetArgDisplayNames(mutant.Id, world);

    private static Explorer Search(ModelBounds world, ReplicaHooks hooks)
    {
        var explorer = new Explorer(world, hooks);
        while (explorer.Deepen(() => false))
        {
        }

        return explorer;
    }
}
