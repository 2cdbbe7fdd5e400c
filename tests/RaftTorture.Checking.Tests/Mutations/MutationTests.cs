using RaftTorture.Checking.Core;

namespace RaftTorture.Checking.Tests.Mutations;

/// <summary>The tester tested: whichever rule of an engine is broken, its fuzz notices.</summary>
internal sealed class MutationTests
{
    private static IEnumerable<Mutation> All => [.. SearchMutations.All, .. UniqueValueMutations.All, .. GenericMutations.All, .. PolynomialMutations.All];

    /// <summary>Needs no compiler, so every run notices a mutation that a change of the sources has outdated.</summary>
    [Test]
    public void Every_rule_stands_in_its_file_exactly_once()
    {
        var files = CompiledJudge.Sources.ToLookup(file => Path.GetFileNameWithoutExtension(file.Path), file => file.Text);

        Assert.That(All.Where(mutation => files[mutation.File].Single().AsSpan().Count(mutation.Rule) != 1), Is.Empty);
    }

    [TestCaseSource(nameof(All)), Slow]
    public void A_broken_rule_is_noticed(Mutation mutation)
    {
        var run = CompiledJudge.With(mutation);
        Assert.That(() => run(mutation.Engine), Throws.Exception);
    }

    [Test, Slow]
    public void Without_a_broken_rule_there_is_nothing_to_notice([Values("unique values", "queue")] string engine)
    {
        var run = CompiledJudge.With(new Mutation(engine, nameof(Deadline), "ItemsPerLook = 4096", "ItemsPerLook = 4095"));
        Assert.That(() => run(engine), Throws.Nothing);
    }
}
