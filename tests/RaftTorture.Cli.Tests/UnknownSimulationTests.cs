using RaftTorture.Checking.Checkers;
using RaftTorture.Cli.Campaigns;
using RaftTorture.Cli.Commands;
using RaftTorture.Cli.Simulations;
using RaftTorture.Mutants;
using RaftTorture.Replica;
using RaftTorture.Simulation.Guided;
using RaftTorture.Simulation.Points;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Cli.Tests;

/// <summary>What the simulator's commands say when a history could not be decided, or when nothing was run.</summary>
public class UnknownSimulationTests
{
    private const string Why = "the check of the history did not finish: out of memory";

    private static readonly RunResult Valid = SimulatedRun.Of(new RunPlan { Seed = 7, FaultsForMs = 200 });
    private static readonly RunResult Unknown = Valid with { Undecided = Why };
    private static readonly RunResult Failing = Valid with { Finding = new Finding(Layer.Client, "linearizable", "a stale read", 100) };

    [TestCase(false)]
    [TestCase(true)]
    public void An_undecided_seed_is_unknown(bool isVerbose)
    {
        var (exitCode, output) = Printed(output => SimCommand.Report(Unknown, mutant: null, isVerbose, output));

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown));
        Assert.That(output, Does.Contain($"unknown, {Why}").And.Not.Contain("no finding"));
    }

    [Test]
    public void One_undecided_seed_makes_a_sweep_unknown_but_does_not_hide_a_finding()
    {
        var (exitCode, output) = Sweep(Valid, Unknown);

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown));
        Assert.That(output, Does.Contain($"seed 7: unknown, {Why}").And.Contain("0 of 2 runs have a finding, 1 unknown"));
        Assert.That(Sweep(Unknown, Failing).ExitCode, Is.EqualTo(ExitCode.Invalid));
        Assert.That(Sweep(Valid, Valid).ExitCode, Is.EqualTo(ExitCode.Valid));
    }

    [Test]
    public void A_sweep_of_no_seeds_is_unknown() => Assert.That(Sweep().ExitCode, Is.EqualTo(ExitCode.Unknown));

    [Test]
    public void A_guided_search_writes_the_plan_of_its_first_undecided_run()
    {
        var result = new GuidedResult(3, new GuidedSearch(1));
        foreach (var run in new[] { Valid, Unknown, Unknown })
            result.Add(run);

        var (exitCode, output) = Printed(output => SimCommand.Report(result, mutant: null, output));

        Assert.That(new FileInfo("unknown-7.yaml"), Does.Exist);
        File.Delete("unknown-7.yaml");
        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown));
        Assert.That(output, Does.StartWith($"run 2: unknown, {Why}").And.Not.Contain("shrink"));
        Assert.That(output, Does.Contain("0 of them different, 2 unknown"));
    }

    [Test]
    public void An_undecided_fault_at_a_point_is_unknown_and_can_be_reproduced()
    {
        var strike = PointStrike.Of(PointRecording.Of(PointScene.StepByStep, 1, ReplicaHooks.None))[0];

        var (exitCode, output) = Strikes(StrikeResult.Of(strike, Valid), StrikeResult.Of(strike, Unknown));

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown));
        Assert.That(output, Does.Contain(Why).And.Contain($"--strike '{strike.Text}'"));
        Assert.That(output, Does.Contain("0 of 2 strikes have a finding, 1 unknown"));
    }

    [Test]
    public void A_crash_point_sweep_that_injects_no_fault_is_unknown() => Assert.That(Strikes().ExitCode, Is.EqualTo(ExitCode.Unknown));

    [Test]
    public void An_undecided_case_of_a_campaign_is_unknown_and_not_a_bug()
    {
        var result = SimulatedCases.ResultOf(0, Unknown);

        Assert.That((result.Validity, result.Signature, result.Sentence), Is.EqualTo((Validity.Unknown, (string?)null, Why)));
    }

    [Test]
    public void An_undecided_run_does_not_kill_a_mutant()
    {
        var (exitCode, output) = Matrix(correct: Valid, mutant: Unknown);

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown));
        Assert.That(output, Does.Contain("Found 0 of 1 non-equivalent"));
        Assert.That(output, Does.Contain("D01: the history of 1 of 1 runs could not be decided"));
    }

    [Test]
    public void The_mutant_matrix_exits_with_unknown_if_a_run_of_correct_nodes_is_undecided()
    {
        Assert.That(Matrix(correct: Unknown, mutant: Failing).ExitCode, Is.EqualTo(ExitCode.Unknown));
        Assert.That(Matrix(correct: Valid, mutant: Failing).ExitCode, Is.EqualTo(ExitCode.Valid));
        Assert.That(Matrix(correct: Valid, mutant: Valid).ExitCode, Is.EqualTo(ExitCode.Invalid));
    }

    [TestCase("replay")]
    [TestCase("shrink")]
    [TestCase("cause")]
    public async Task A_plan_in_which_no_operation_can_succeed_is_unknown(string command)
    {
        var plan = Path.Combine(Path.GetTempPath(), $"raft-torture-{Guid.NewGuid():n}.yaml");
        File.WriteAllText(plan, "seed: 1\nfaults-for-ms: 100\nclients: {loss-permille: 1000}");

        var answer = await Invocation.OfAsync(command, plan);

        File.Delete(plan);
        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Unknown), answer.Output + answer.Error);
        Assert.That(answer.Output, Does.Contain("unknown, clients with these settings are not served"));
    }

    [TestCase("shrink")]
    [TestCase("cause")]
    [TestCase("points")]
    public async Task A_mutant_command_that_tested_no_mutant_is_unknown(string command)
    {
        var equivalent = MutantCatalog.All.First(mutant => mutant.Equivalent is not null);

        var answer = await Invocation.OfAsync("mutants", command, "--mutant", equivalent.Id, "--test-count", "1");

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Unknown), answer.Output + answer.Error);
    }

    [Test]
    public async Task Shrinking_mutants_with_no_seeds_is_refused()
    {
        var answer = await Invocation.OfAsync("mutants", "shrink", "--test-count", "0");

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.BadArguments));
        Assert.That(answer.Error, Does.Contain("--test-count 0 runs nothing"));
    }

    [Test]
    public async Task A_model_in_which_no_step_was_taken_is_unknown() =>
        Assert.That((await Invocation.OfAsync("explore", "--world", "votes", "--depth", "0")).ExitCode, Is.EqualTo(ExitCode.Unknown));

    private static (int ExitCode, string Output) Sweep(params RunResult[] runs) =>
        Printed(output => SimCommand.Report([.. runs.Select(SeedResult.Of)], runs.Length, mutant: null, output));

    private static (int ExitCode, string Output) Strikes(params StrikeResult[] results) =>
        Printed(output => new StrikeReport(1, mutant: null, output).WriteResult(results, results.Length, results.Length, isVerbose: false));

    private static (int ExitCode, string Output) Matrix(RunResult correct, RunResult mutant)
    {
        KillRow[] rows =
        [
            new KillRow(null, [SeedResult.Of(correct)], [], Enough: 1),
            new KillRow(MutantCatalog.Find("D01"), [SeedResult.Of(mutant)], [], Enough: 1),
        ];
        return Printed(output => MutantsCommand.Report(rows, new KillLimits(1, 1, TimeSpan.MaxValue), isInterrupted: false, output));
    }

    private static (int ExitCode, string Output) Printed(Func<TextWriter, int> report)
    {
        using var output = new StringWriter();
        return (report(output), output.ToString());
    }
}
