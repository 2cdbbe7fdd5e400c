using System.Diagnostics;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>Tests the command line of the mutant node.</summary>
[Parallelizable]
public class MutantNodeTests
{
    [TestCase("X99", "unknown mutant X99")]
    [TestCase(null, "no mutant was given")]
    public async Task A_missing_or_unknown_mutant_is_rejected_with_a_list_of_the_mutants(string? mutant, string complaint)
    {
        var (exitCode, error) = await RunAsync(mutant is null ? [] : ["--mutant", mutant]);

        Assert.That(exitCode, Is.EqualTo(254));
        Assert.That(error.TrimEnd(), Does.StartWith(complaint).And.Contains("E01 ").And.Not.Contains('\n'));
    }

    [Test]
    public async Task The_other_arguments_are_passed_to_the_node()
    {
        var (exitCode, error) = await RunAsync(["--mutant", "D01", "--id", "n1", "--no-such-option"]);

        Assert.That(exitCode, Is.EqualTo(2));
        Assert.That(error, Does.Contain("--no-such-option: unknown option").And.Not.Contain("--id"));
    }

    [Test]
    public async Task The_mutant_can_be_chosen_by_an_environment_variable()
    {
        var (exitCode, error) = await RunAsync(["--no-such-option"], ("RAFTTORTURE_MUTANT", "D01"));

        Assert.That(exitCode, Is.EqualTo(2));
        Assert.That(error, Does.Contain("--no-such-option: unknown option"));
    }

    private static async Task<(int ExitCode, string Error)> RunAsync(string[] arguments, params (string Name, string Value)[] variables)
    {
        var start = new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "RaftTorture.MutantNode.dll"), .. arguments]);
        (start.RedirectStandardOutput, start.RedirectStandardError) = (true, true);
        foreach (var (name, value) in variables)
            start.Environment[name] = value;
        var result = await Process.RunAndCaptureTextAsync(start);
        return (result.ExitStatus.ExitCode, result.StandardError);
    }
}
