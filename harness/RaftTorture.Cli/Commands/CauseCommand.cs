using RaftTorture.Cli.Simulations;
using RaftTorture.Cli.Simulations.Plans;
using RaftTorture.Engine.Artifacts;
using RaftTorture.Replica;
using RaftTorture.Reporting.Replay;
using RaftTorture.Running;
using RaftTorture.Scenarios.Traces;
using RaftTorture.Simulation.Runs;
using RaftTorture.Simulation.Shrinking;

namespace RaftTorture.Cli.Commands;

/// <summary>
/// <c>raft-torture cause</c>: finds the event that made a simulated run's failure inevitable, and writes a page that replays the run from
/// there.
/// </summary>
internal static class CauseCommand
{
    /// <summary>
    /// The time for shrinking. It is part of <see cref="Limit"/>, so that the command takes under 30 seconds. A run that is not fully
    /// shrunk just leaves more events to try.
    /// </summary>
    private static readonly TimeSpan ShrinkLimit = TimeSpan.FromSeconds(11);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(21);
    private static readonly TimeSpan FaultlessLimit = TimeSpan.FromSeconds(5);

    public static Command Create()
    {
        var run = new SimulatedRunArgument();
        var page = new Flag<string?>(
            "--out", "FILE", "The HTML page that plays the run from this event. Default: cause-SEED.html, or cause-SEED-MUTANT.html.");
        var command = new DocumentedCommand(
            "cause", "Find the event that made a simulated run fail: a message, an election or a fault. "
                + "A run given by its seed is shrunk first; a plan file is used as it is.")
        {
            new Example("raft-torture cause 1 --mutant C01", "Names the event that made the finding of seed 1 inevitable."),
            new Example("raft-torture cause shrunk-1-C01.yaml", "Does the same for a run that `shrink` or a campaign has written."),
        };
        run.AddTo(command);
        command.Add("Options", page);
        command.SetAction(parsed =>
        {
            var recorded = run.Read(parsed);
            var path = parsed.GetValue(page) ?? $"cause-{recorded.FileName}.html";
            return Explain(recorded, Path.GetFullPath(path), parsed.InvocationConfiguration);
        });
        return command;
    }

    private static int Explain(RecordedRun recorded, string path, InvocationConfiguration console)
    {
        var (failing, exitCode) = recorded.Reproduce("and so no cause", console.Output, console.Error);
        if (failing is null)
            return exitCode;

        OutputFile.Page.Demand(path);
        using var interrupt = new Interrupt("Stopping.");
        (failing, var cause, var isOutOfTime) = Search(failing, recorded.Hooks, isShrunk: !recorded.IsSeed, new Throttle(console.Error, TimeSpan.FromSeconds(2)), interrupt.Token);
        console.Output.WriteLine($"{recorded.Title}; {RunSize.Of(failing)}");
        string[] headline = [$"{failing.Finding!.AtMs} ms: {failing.Finding.Sentence}", cause?.Sentence ?? WithoutCause(failing, recorded, isOutOfTime, interrupt.Token)];
        console.Output.WriteLines(headline);
        var trace = new RunTrace();
        SimulatedRun.Of(failing.Plan, recorded.Hooks, trace);
        if (cause is not null)
            trace.Explain(cause.Event.AtUs, $"From here on the finding is inevitable: {cause.Event.Words}.");
        var replayData = ReplayData.Of(trace.Lines.Select(line => TraceLine.Parse(line)), startNs: 0);
        var story = new ReplayStory(cause?.Event.AtUs ?? (failing.Finding.AtMs * 1_000), headline, [.. RunNarrative.Of(failing)]);
        OutputFile.Page.Write(path, ReplayPage.Render(recorded.Title, story, (recorded.Title, replayData)));
        console.Output.WriteLine($"see it happen: {path}");
        return ExitCode.Invalid;
    }

    private static string WithoutCause(RunResult failing, RecordedRun recorded, bool isOutOfTime, CancellationToken interrupt)
    {
        using var limit = interrupt.WithTimeout(FaultlessLimit);
        var advice = isOutOfTime && recorded.IsSeed ? ": shrink the run first, and give the plan file" : "";
        return $"{(isOutOfTime ? "no cause was found in time" : "no single event decides")}{advice}; {FindingCause.Faultless(failing, recorded.Hooks, ParallelFirst.Until(limit.Token))}";
    }

    /// <summary>Shrinks a run, because a smaller one has fewer events to try, and finds its cause.</summary>
    /// <param name="failing">A run with a finding.</param>
    /// <param name="isShrunk">Whether the run is already shrunk, so that it is used as it is.</param>
    /// <returns>The run that was searched; its cause, or null if no single event is decisive; and whether the search timed out.</returns>
    internal static (RunResult Run, FindingCause? Cause, bool IsOutOfTime) Search(RunResult failing, ReplicaHooks hooks, bool isShrunk, Throttle progress, CancellationToken interrupt)
    {
        using var limit = interrupt.WithTimeout(Limit);
        using var shrinkLimit = interrupt.WithTimeout(ShrinkLimit);
        var run = isShrunk ? failing : Shrinker.Shrink(failing, hooks, ParallelFirst.Until(shrinkLimit.Token), smaller => progress.Tell(() => $"shrinking: {RunSize.Of(smaller)}"));
        var cause = FindingCause.Of(run, hooks, ParallelFirst.Until(limit.Token));
        return (run, cause, limit.IsCancellationRequested);
    }
}
