using RaftTorture.Cli.Simulations;
using RaftTorture.Cli.Simulations.Plans;
using RaftTorture.Engine.Artifacts;
using RaftTorture.Engine.Jobs;
using RaftTorture.Engine.Shrinking;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Simulation.Runs;
using RaftTorture.Simulation.Shrinking;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture shrink</c>: finds the smallest real or simulated run with the same finding, and writes its plan.</summary>
internal static class ShrinkCommand
{
    public static Command Create()
    {
        var run = new SimulatedRunArgument();
        run.Name.HelpName = "SEED|PLAN-FILE|RUN-DIRECTORY";
        run.Name.Description += " You can also give the directory of a real run.";
        var target = new Flag<string?>(
            "--out", "FILE",
            "The plan file to write. Default: shrunk-SEED.yaml, shrunk-SEED-MUTANT.yaml, or shrunk.yaml in a run directory.");
        var budget = CommonOptions.Budget(
            "The total time limit in minutes. Run the same command again to resume.", RunShrinker.DefaultBudget.TotalMinutes);
        var jobs = CommonOptions.Jobs();
        var command = new DocumentedCommand(
            "shrink", "Shrink a failing run to what its finding needs, and write a plan that reproduces it.")
        {
            new Example("raft-torture shrink store/latest", "Replays fewer and fewer faults of the last run, for up to 15 minutes."),
            new Example("raft-torture shrink 1 --mutant C01", "Shrinks the simulated run of seed 1 with a mutant that commits too early."),
        };
        run.AddTo(command);
        command.Add("Options", target);
        command.Add("Real runs", budget, jobs);
        command.SetAction(async parsed =>
        {
            var (output, error) = (parsed.Output, parsed.Error);
            if (parsed.GetValue(run.Name) is { } folder && !ulong.TryParse(folder, out _) && Directory.Exists(folder))
            {
                if (run.HasOptions(parsed))
                    throw new PlanException("--mutant and --strike are for simulated runs: a run directory has its own plan");
                return await ShrinkAsync(folder, parsed.GetValue(target), parsed.Minutes(budget), parsed.GetValue(jobs), output, error);
            }

            var recorded = run.Read(parsed);
            return Shrink(recorded, parsed.GetValue(target) ?? DefaultPathOf(recorded), output, error);
        });
        return command;
    }

    private static async Task<int> ShrinkAsync(string folder, string? path, TimeSpan budget, int? jobs, TextWriter output, TextWriter error)
    {
        // A link such as store/latest may lead to another run before this ends.
        folder = Directory.ResolveLinkTarget(Path.TrimEndingDirectorySeparator(folder), returnFinalTarget: true)?.FullName ?? folder;
        var failed = RunDirectory.Load(folder, notice => Failure.Say(notice, error));
        if (failed.Verdict.Validity != Validity.Invalid)
        {
            output.WriteLine(VisibleText.Of($"this run has no finding, so there is nothing to shrink: {failed.Verdict.Summary}"));
            return ExitCode.Of(failed.Verdict.Validity);
        }

        if (failed.Plan.Traits().IsStepped)
            throw new PlanException("`rules` and `fuzz` runs cannot be shrunk: their report has the shortest timeline of each finding");
        if (failed.Plan.Operation is { } operation)
            throw new PlanException($"the {operation} test is a fixed script, so it cannot be shrunk: its report has the whole timeline");
        if (path is null)
            new OutputFolder(folder).DemandOurs([ArtifactWriter.ShrunkPlan]);
        else
            OutputFile.Plan.Demand(path);
        var trials = new ShrinkTrials(failed, folder, OwnProgram.Command(), JobPool.For(failed.Plan.World, jobs, error.WriteLine));
        var shrinker = new RunShrinker(failed, trials, error.WriteLine);
        output.WriteLine(VisibleText.Of(failed.Verdict.Summary));
        if (trials.Results.Count > 0)
            error.WriteLine($"resumed after {trials.Results.Count} runs");
        using var interrupt = new Interrupt("Stopping. Run the same command again to resume.");
        if (await shrinker.ShrinkAsync(budget, interrupt.Token) is not { } shrunk)
        {
            output.WriteLine($"not shrunk: in {trials.Results.Count} runs, no replay of its faults failed twice"
                + (shrinker.IsCutShort ? "; run the same command again to resume" : ""));
            return ExitCode.Unknown;
        }

        var isInRun = path is null;
        path ??= Path.Combine(folder, ArtifactWriter.ShrunkPlan);
        OutputFile.Plan.Write(path, shrunk.Yaml);
        if (isInRun)
            ArtifactWriter.AddShrunkPlan(RunDirectory.Open(folder), failed, shrunk.Yaml, notice => Failure.Say(notice, error));
        var rate = shrunk.Rate.Runs == 0 ? "how often it fails was not measured" : $"{shrunk.Rate} new runs failed in the same way";
        output.WriteLine($"\nshrunk to {shrunk.Size}; {rate}{(shrinker.IsCutShort ? "; run the same command again to resume" : "")}");
        output.WriteLine(VisibleText.Of(shrunk.Sentence));
        string[] arguments = [.. failed.ProgramFlags, "--plan", path];
        output.WriteLine($"\nrepeat: {OwnProgram.Name} run {string.Join(' ', arguments.Select(RepeatCommand.Quoted))}");
        return ExitCode.Invalid;
    }

    /// <summary>People edit a shrunk plan and shrink it again, and the result then has the name of their plan.</summary>
    private static string DefaultPathOf(RecordedRun recorded)
    {
        var path = $"shrunk-{recorded.FileName}.yaml";
        OutputFile.Plan.Demand(path);
        return File.Exists(path) && RecordedRunYaml.Parse(YamlFile.Read(path), path).Hash is null
            ? throw new PlanException($"{path} was edited, so it is not replaced: name the file to write with --out")
            : path;
    }

    private static int Shrink(RecordedRun recorded, string path, TextWriter output, TextWriter error)
    {
        var (failing, exitCode) = recorded.Reproduce("so there is nothing to shrink", output, error);
        if (failing?.Finding is not { } finding)
            return exitCode;

        OutputFile.Plan.Demand(path);
        output.WriteLine($"{finding.Signature} at {finding.AtMs} ms, with {RunSize.Of(failing)}");
        using var interrupt = new Interrupt("Stopping, with the smallest run so far.");
        var (progress, told) = (new Throttle(output, TimeSpan.FromSeconds(2)), RunSize.Of(failing));
        var smallest = Shrinker.Shrink(failing, recorded.Hooks, ParallelFirst.Until(interrupt.Token), smaller =>
        {
            if (RunSize.Of(smaller) is var size && size != told) // A simpler setting does not make the run smaller.
                progress.Tell(() => $"  {told = size}");
        });
        output.WriteLine($"{(interrupt.Token.IsCancellationRequested ? "interrupted, smallest run so far" : "smallest run")}: {RunSize.Of(smallest)}");
        OutputFile.Plan.Write(path, RecordedRunYaml.Write(smallest, recorded.Mutant));
        output.WriteLines(["", .. RunNarrative.Of(smallest)]);
        if (FindingCause.Of(smallest, recorded.Hooks, ParallelFirst.Until(interrupt.Token)) is { } cause)
            output.WriteLine(cause.Sentence);
        output.WriteLines("", $"repeat: {OwnProgram.Name} replay {path}");
        return ExitCode.Invalid;
    }
}
