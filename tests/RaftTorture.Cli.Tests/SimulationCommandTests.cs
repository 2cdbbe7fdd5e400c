using System.Text.RegularExpressions;
using RaftTorture.Mutants;
using RaftTorture.TestKit;

namespace RaftTorture.Cli.Tests;

/// <summary>Simulated runs at the command line.</summary>
public class SimulationCommandTests
{
    [Test]
    public async Task A_seed_prints_its_plan_on_request_and_gives_the_same_hash_twice()
    {
        var brief = await Invocation.OfAsync("sim", "--seed", "5");
        var first = await Invocation.OfAsync("sim", "--seed", "5", "--verbose");
        var second = await Invocation.OfAsync("sim", "--seed", "5", "--verbose");

        Assert.That(first.ExitCode, Is.EqualTo(ExitCode.Valid), first.Output);
        Assert.That(brief.Output, Does.StartWith($"seed 5: no finding{Environment.NewLine}hash "));
        Assert.That(first.Output, Does.Match("^seed 5: [0-9]+ nodes?(;| and)").And.Contain("no finding"));
        Assert.That(first.Output, Does.Match("hash [0-9a-f]{16}").And.EqualTo(second.Output));
    }

    [Test]
    public async Task A_mutant_is_found_and_the_command_that_shrinks_it_is_printed()
    {
        var answer = await Invocation.OfAsync("sim", "--test-count", "4", "--mutant", "D01");

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Invalid));
        Assert.That(answer.Output, Does.Contain("seed 2: Invariant").And.Contain("4 of 4 runs have a finding").And.Contain("raft-torture shrink 1 --mutant D01").And.Contain("raft-torture cause 1 --mutant D01"));
    }

    [Test]
    public async Task A_guided_search_writes_a_plan_that_repeats_its_finding()
    {
        var answer = await Invocation.OfAsync("sim", "--explore-new", "--test-count", "4", "--mutant", "D01");

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Invalid), answer.Output);
        Assert.That(answer.Output, Does.Contain("states of the protocol"));
        var path = Regex.Match(answer.Output, "raft-torture replay (found-[0-9]+-D01.yaml)").Groups[1].Value;
        var replayed = await Invocation.OfAsync("replay", path);
        File.Delete(path);
        Assert.That((replayed.ExitCode, replayed.Error), Is.EqualTo((ExitCode.Invalid, "")), "the hash is the same");
        Assert.That(replayed.Output, Does.Contain("ms  Invariant"));
    }

    [Test]
    public async Task Faults_at_points_print_the_commands_that_reproduce_their_findings()
    {
        var answer = await Invocation.OfAsync("sim", "--points", "--test-count", "20", "--mutant", "D07");

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Invalid), answer.Output);
        var command = Regex.Match(answer.Output, "raft-torture replay ([0-9]+@[0-9a-f]{16}) --strike '(.*)' --mutant D07").Groups;
        var replayed = await Invocation.OfAsync("replay", command[1].Value, "--strike", command[2].Value, "--mutant", "D07");
        Assert.That((replayed.ExitCode, replayed.Error), Is.EqualTo((ExitCode.Invalid, "")), "the hash is the same");
    }

    [Test]
    public async Task Correct_nodes_survive_faults_at_points()
    {
        var answer = await Invocation.OfAsync("sim", "--points", "--test-count", "20", "--verbose");

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Valid), answer.Output);
        Assert.That(answer.Output, Does.Match(@"(?m)^start +\d+ +\d+ +0$").And.Contain("flush /log-*").And.Contain("0 of 20 strikes have a finding"));
    }

    [Test]
    public async Task The_mutants_points_command_compares_crash_points_with_random_runs_for_each_mutant()
    {
        var answer = await Invocation.OfAsync("mutants", "points", "--mutant", "D01", "D02", "--enough", "2");

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Valid), answer.Output);
        Assert.That(answer.Output, Does.Contain("| D01 | 0 | 0 | 0 |").And.Match(@"\| D02 \| [0-9.]+ \| [0-9.]+ \| [0-9.]+ \|"));
    }

    [Test]
    public async Task The_kill_matrix_shows_the_first_run_that_found_a_mutant_and_an_unbiased_rate()
    {
        var answer = await Invocation.OfAsync("mutants", "--mutant", "D01", "--enough", "2");

        Assert.That(answer.Output, Does.Match(@"\| D01 \| \d+ of 10 \| 100 % \|.*\| seed 1: Invariant \w+ \|"));
    }

    [Test, Slow]
    public async Task A_guided_run_that_the_kill_matrix_reports_is_reproduced_by_sim_with_that_test_count()
    {
        var matrix = await Invocation.OfAsync("mutants", "--mutant", "R07", "--enough", "1");
        var first = Regex.Match(matrix.Output, @"\| run (\d+): (Invariant \w+) \|");
        Assert.That(first.Success, Is.True, matrix.Output);

        var search = await Invocation.OfAsync("sim", "--explore-new", "--test-count", first.Groups[1].Value, "--mutant", "R07");
        File.Delete(Regex.Match(search.Output, "found-[0-9]+-R07.yaml").Value);
        Assert.That(search.Output, Does.StartWith($"run {first.Groups[1].Value}: {first.Groups[2].Value}"));
    }

    [Test]
    public async Task The_kill_matrix_has_no_guided_runs_with_the_random_only_flag()
    {
        var answer = await Invocation.OfAsync("mutants", "--mutant", "D01", "--random-only", "--test-count", "2");

        Assert.That(answer.Output, Does.Match(@"\| D01 \| 2 of 2 \| 100 % \| 0 of 0 \|").And.Contain("0 false alarms in 2 runs"));
    }

    [Test, Slow]
    public async Task The_kill_matrix_has_a_line_for_each_mutant_and_one_for_correct_nodes()
    {
        var answer = await Invocation.OfAsync("mutants", "--test-count", "1");

        Assert.That(answer.Output, Does.Contain("| none | 0 of 1 |"));
        Assert.That(MutantCatalog.All.Select(mutant => $"| {mutant.Id} |").Where(line => !answer.Output.Contains(line, StringComparison.Ordinal)), Is.Empty);
    }

    [Test, Slow]
    public async Task A_mutant_that_was_found_often_enough_is_not_run_again()
    {
        var answer = await Invocation.OfAsync("mutants", "--mutant", "D01", "--enough", "3");

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Valid), answer.Output);
        Assert.That(answer.Output, Does.Contain("| none | 0 of 10 |").And.Match(@"\| D01 \| \d+ of 10 \|"));
        Assert.That(answer.Output, Does.Contain("Found 1 of 1 non-equivalent mutants, with 0 false alarms in 20 runs"));
    }

    [TestCase("sim --test-count 0", "--test-count 0 runs nothing")]
    [TestCase("sim --mutant unicorn", "unicorn")]
    [TestCase("sim --points --explore-new", "give one of them")]
    [TestCase("replay 1 --strike nonsense", "seed 1 has no strike 'nonsense'")]
    [TestCase("sim --test-count 2000000000", "above the limit of 10000000")]
    [TestCase("mutants --test-count 0", "--test-count 0 runs nothing")]
    [TestCase("mutants --enough 0", "--enough 0 finds nothing")]
    public async Task Bad_arguments_are_reported(string line, string complaint)
    {
        var answer = await Invocation.OfAsync(line.Split(' '));

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.BadArguments));
        Assert.That(answer.Error, Does.Contain(complaint));
    }

    [TestCase("--test-count", "2")]
    [TestCase("--explore-new", "--verbose")]
    public async Task Coverage_lists_what_the_runs_reached_and_what_they_never_did(string flag, string next)
    {
        var answer = await Invocation.OfAsync("sim", "--coverage", flag, next);

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Valid));
        Assert.That(answer.Output, Does.Match(@"\n +[12]  limit: ").And.Contain("never  a follower has lost acknowledged entries"));
    }
}
