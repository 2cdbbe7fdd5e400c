using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;
using NUnit.Framework.Internal.Commands;
using RaftTorture.TestKit;

namespace RaftTorture.Architecture.Tests;

/// <summary>Which of a thousand nightly cases run, for each of the two attributes.</summary>
[TestFixture(true), TestFixture(false), NonParallelizable]
public sealed class NightlySampleTests(bool isMethodMarked)
{
    private const string All = "RAFTTORTURE_NIGHTLY", Sample = "RAFTTORTURE_NIGHTLY_SAMPLE";
    private const int Cases = 1000;

    private readonly (string Name, string? Value)[] _before =
        [.. new[] { All, Sample }.Select(name => (name, Environment.GetEnvironmentVariable(name)))];

    [TearDown]
    public void RestoreVariables() => Array.ForEach(_before, variable => Environment.SetEnvironmentVariable(variable.Name, variable.Value));

    [Test]
    public void A_commit_draws_a_tenth_and_always_the_same()
    {
        var drawn = Running(commit: "ec39e7e8");

        Assert.That(drawn, Has.Length.InRange(70, 130));
        Assert.That(drawn.Take(3), Is.EqualTo([7, 10, 15]), "a hash that differs between processes cannot be repeated");
    }

    [Test]
    public void Each_case_is_drawn_by_some_commit() =>
        Assert.That(Enumerable.Range(0, 100).SelectMany(commit => Running($"{commit}")).Distinct().Count(), Is.EqualTo(Cases));

    [Test]
    public void None_runs_without_a_commit_and_all_run_in_the_night()
    {
        Assert.That(Running(commit: null), Is.Empty);
        Assert.That(Running(commit: "ec39e7e8", isNight: true), Has.Length.EqualTo(Cases));
    }

    private int[] Running(string? commit, bool isNight = false)
    {
        Environment.SetEnvironmentVariable(All, isNight ? "1" : null);
        Environment.SetEnvironmentVariable(Sample, commit);
        var method = new MethodWrapper(typeof(Example), nameof(Example.Case));
        return [.. Enumerable.Range(0, Cases).Where(number => isMethodMarked
            ? new NightlyAttribute().Wrap(new EmptyTestCommand(Build(new TestCaseAttribute(number)))) is not SkipCommand
            : Build(new NightlyCaseAttribute(number)).RunState == RunState.Runnable)];

        TestMethod Build(ITestBuilder attribute) => attribute.BuildFrom(method, suite: null).Single();
    }

    private static class Example
    {
        public static void Case(int number) => _ = number;
    }
}
