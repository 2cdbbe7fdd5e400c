namespace RaftTorture.Cli.Tests;

/// <summary>Tests <c>raft-torture explore</c>, which model-checks small clusters.</summary>
public class ExploreCommandTests
{
    [Test]
    public async Task A_violation_is_printed_with_the_steps_that_lead_to_it()
    {
        var answer = await Invocation.OfAsync("explore", "--world", "votes", "--mutant", "E09");

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Invalid));
        Assert.That(answer.Output, Does.Contain("ElectionSafety: n1 and n3 both lead term 1").And.Contain("   1. n1 starts an election"));
    }

    [TestCase("--nodes 2", ExitCode.Valid, "searched completely, no invariant broke")]
    [TestCase("--depth 2", ExitCode.Unknown, "not searched completely, no invariant broke so far")]
    [TestCase("--time-limit 0", ExitCode.Unknown, "not searched completely, no invariant broke so far")]
    public async Task The_output_says_whether_the_model_was_searched_completely(string flags, int exitCode, string words)
    {
        var answer = await Invocation.OfAsync(["explore", "--world", "votes", .. flags.Split(' ')]);

        Assert.That(answer.ExitCode, Is.EqualTo(exitCode));
        Assert.That(answer.Output, Does.Contain(words).And.Match("[0-9]+ states, depth [0-9]+"));
    }

    [TestCase("explore --mutant unicorn", "unicorn")]
    [TestCase("explore --world narnia", "narnia")]
    [TestCase("explore --nodes 7", "--nodes 7 is not between 1 and 6")]
    public async Task Bad_arguments_are_reported(string line, string complaint)
    {
        var answer = await Invocation.OfAsync(line.Split(' '));

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.BadArguments));
        Assert.That(answer.Error, Does.Contain(complaint));
    }
}
