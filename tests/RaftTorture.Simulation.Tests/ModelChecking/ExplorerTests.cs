using RaftTorture.Mutants;
using RaftTorture.Replica;
using RaftTorture.Simulation.Invariants;
using RaftTorture.Simulation.ModelChecking;
using RaftTorture.TestKit;

namespace RaftTorture.Simulation.Tests.ModelChecking;

/// <summary>Tests the exhaustive model checker.</summary>
public sealed class ExplorerTests
{
    private static readonly ModelBounds Tiny = new() { Name = "tiny", Terms = 2 };

    /// <remarks>A different count is not an error by itself. It only means that nodes now have more or fewer reachable states.</remarks>
    [Test]
    public void Correct_nodes_violate_no_invariant_in_any_execution_of_two_terms()
    {
        var explorer = Search(Tiny, ReplicaHooks.None);
        Assert.That(explorer.Found, Is.Null);
        Assert.That((explorer.IsExhausted, explorer.States), Is.EqualTo((true, 28_340)));
    }

    [TestCaseSource(nameof(Kills))]
    [Slow]
    public void A_deep_bug_is_found_with_its_shortest_counterexample(Mutant mutant, string world, string invariant, int moves)
    {
        var found = Search(ModelBoundsCatalog.All.Single(each => each.Name == world), mutant.Hooks).Found;
        Assert.That(found, Is.Not.Null);
        Assert.That((found!.Invariant, found.Moves.Count), Is.EqualTo((invariant, moves)), string.Join('\n', found.Moves));
    }

    [Test]
    public void A_counterexample_describes_each_step_and_its_state_changes()
    {
        var found = Search(Tiny, Mutant.Of<VotesForEverybody>().Hooks).Found!;
        Assert.That(found.What, Is.EqualTo("n1 and n3 both lead term 1"));
        Assert.That(found.Moves, Is.EqualTo(new[]
        {
            "n1 starts an election [with n2]: n1 leads term 1, n2 follows in term 1",
            "n3 starts an election [with n1]: n1 follows in term 1, n3 leads term 1",
        }));
    }

    [Test]
    public void An_interrupted_search_is_not_reported_as_exhaustive()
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
            Kill(Mutant.Of<CountsAnswers>(), "votes", nameof(ElectionSafety), 4),
            Kill(Mutant.Of<TruncatesOnOverlap>(), "late", "Promise", 4),
            Kill(Mutant.Of<ChangesTwoAtOnce>(), "removals", nameof(LeaderCompleteness), 5),
            Kill(Mutant.Of<CountsOldEntries>(), "figure8", nameof(LeaderCompleteness), 6),
            Kill(Mutant.Of<ConfirmsNewerReads>(), "reads", nameof(FreshRead), 6),
            Kill(Mutant.Of<ReconfiguresBeforeCommitting>(), "erratum", nameof(LeaderCompleteness), 5),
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
