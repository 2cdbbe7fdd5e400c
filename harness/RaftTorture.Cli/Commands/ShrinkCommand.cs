using System.CommandLine;
using RaftTorture.Cli.Help;
using RaftTorture.Cli.Simulations;
using RaftTorture.Cli.Simulations.Plans;
using RaftTorture.Simulation.Runs;
using RaftTorture.Simulation.Shrinking;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture shrink</c>: finds the smallest simulated run with the same finding, prints it, and writes a plan that repeats it.</summary>
public static class ShrinkCommand
{
    public static Command Create()
    {
        var run = new SimulatedRunArgument();
        var target = new Option<string?>("--out") { HelpName = "FILE", Description = "The plan file to write. Default: shrunk-SEED.yaml, or shrunk-SEED-MUTANT.yaml." };
        var command = new DocumentedCommand("shrink", "Remove everything from a simulated run that its finding does not need, and write a plan that repeats the rest.")
        {
            new Example("raft-torture shrink 1 --mutant C01", "Shrinks the run of seed 1 with a mutant that commits too early."),
        };
        run.AddTo(command);
        command.Add("Options", target);
        command.SetAction((parsed, _) =>
        {
            var recorded = run.Read(parsed);
            var path = parsed.GetValue(target) ?? $"shrunk-{recorded.FileName}.yaml";
            return Task.FromResult(Shrink(recorded, path, parsed.InvocationConfiguration.Output, parsed.InvocationConfiguration.Error));
        });
        return command;
    }

    private static int Shrink(RecordedRun recorded, string path, TextWriter output, TextWriter error)
    {
        var failing = SimulatedRun.Of(recorded.Plan, recorded.Hooks);
        var difference = recorded.WhyAnother(failing);
        if (difference is not null)
            Failure.Say(difference, error);
        if (failing.Finding is not { } finding)
        {
            output.WriteLine($"this run has no finding, so there is nothing to shrink: {recorded.Title}");
            if (failing.Problem is { } unknown)
                output.WriteLine(unknown);
            return difference is null ? ExitCode.Of(failing.Validity) : ExitCode.Unknown;
        }

        output.WriteLine($"{finding.Signature} at {finding.AtMs} ms, with {RunSize.Of(failing)}");
        using var interrupt = new Interrupt("Stopping, with the smallest run so far. Press Ctrl-C again to quit at once.");
        var (progress, told) = (new Throttle(output, TimeSpan.FromSeconds(2)), RunSize.Of(failing));
        var smallest = Shrinker.Shrink(failing, recorded.Hooks, ParallelFirst.Until(interrupt.Token), smaller =>
        {
            if (RunSize.Of(smaller) is var size && size != told) // A simpler setting does not make the run smaller.
                progress.Tell(() => $"  {told = size}");
        });
        output.WriteLine($"{(interrupt.Token.IsCancellationRequested ? "interrupted, smallest run so far" : "smallest run")}: {RunSize.Of(smallest)}");
        File.WriteAllText(path, RecordedRunYaml.Write(smallest, recorded.Mutant));
        output.WriteLine();
        foreach (var line in RunNarrative.Of(smallest))
            output.WriteLine(line);
        if (FindingCause.Of(smallest, recorded.Hooks, ParallelFirst.Until(interrupt.Token)) is { } cause)
            output.WriteLine(cause.Sentence);
        output.WriteLine();
        output.WriteLine($"repeat: {OwnProgram.Name} replay {path}");
        return ExitCode.Invalid;
    }
}
