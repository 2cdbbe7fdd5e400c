using RaftTorture.Cli.Simulations.Plans;
using RaftTorture.Engine.Artifacts;
using RaftTorture.Reporting.Replay;
using RaftTorture.Scenarios.Traces;
using RaftTorture.Simulation.Lessons;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Cli.Commands;

/// <summary>
/// <c>raft-torture replay</c>: repeats a simulated run exactly and prints it, or writes a page that animates a recorded run.
/// </summary>
internal static class ReplayCommand
{
    private const string Lessons = "secret-lives";

    public static Command Create()
    {
        var run = new SimulatedRunArgument(orRecorded: true);
        var trace = new Flag<string?>(
            "--trace", "FILE", "Write the events of all nodes to a file, in the format of docs/histories/trace-format.md.");
        var page = new Flag<string?>(
            "--out", "FILE", "Write an HTML page that animates the run. Default: replay.html for recordings and lessons, otherwise none.");
        var scenario = new Flag<string?>("--scenario", "NAME", $"Give {Lessons} instead of a run to write a page of lessons on Raft.")
        { Choices = [Lessons] };
        var command = new DocumentedCommand("replay",
            "Repeat a simulated run exactly and print its events, or write an HTML page that animates a recorded run.")
        {
            new Example("raft-torture replay 42", "Repeats the simulated run of seed 42."),
            new Example("raft-torture replay store/latest --out replay.html",
                "Writes a page that animates the last run, if its nodes wrote traces (`run --trace`)."),
            new Example($"raft-torture replay --scenario {Lessons} --out lessons.html", "Writes a page of lessons on Raft."),
        };
        run.AddTo(command);
        command.Add("Options", trace, page, scenario);
        command.Validators.Add(result =>
        {
            if (result.GetValue(run.Name) is null == result.GetValue(scenario) is null)
                result.AddError($"give one thing to replay: a seed, a plan file, a run directory, a trace, or --scenario {Lessons}");
        });
        command.Working = "replaying";
        command.SetAction(parsed => parsed.GetValue(run.Name) switch
        {
            null => Save("The secret lives of a Raft cluster", parsed.GetValue(page), parsed.Output, AllLessons()),
            var path when Traces.AreAt(path) => Save(Traces.At(path), parsed.GetValue(page), parsed.Output),
            _ => Replay(run.Read(parsed), parsed.GetValue(trace), parsed.GetValue(page), parsed.Output, parsed.Error),
        });
        return command;
    }

    private static (string Name, ReplayData Data)[] AllLessons() =>
        [.. LessonCatalog.All.Select(lesson => (lesson.Title, ReplayData.Of(lesson.Play().Select(line => TraceLine.Parse(line)))))];

    private static int Save((string Name, ReplayData Data) recording, string? page, TextWriter output) => Save(recording.Name, page, output, recording);

    private static int Save(string title, string? page, TextWriter output, params IReadOnlyList<(string Name, ReplayData Data)> recordings)
    {
        var path = Path.GetFullPath(page ?? "replay.html");
        OutputFile.Page.Demand(path);
        OutputFile.Page.Write(path, ReplayPage.Render(title, recordings));
        output.WriteLine(path);
        return ExitCode.Valid;
    }

    private static int Replay(RecordedRun recorded, string? path, string? page, TextWriter output, TextWriter error)
    {
        if (page is not null)
            OutputFile.Page.Demand(page);
        if (path is not null)
            OutputFile.SimulatedTrace.Demand(path);
        using var file = path is null ? null : new FileStream(path, FileMode.Create);
        var trace = file is null && page is null ? null : new RunTrace();
        var run = SimulatedRun.Of(recorded.Plan, recorded.Hooks, trace);
        output.WriteLines([recorded.Title, .. RunNarrative.Of(run), $"hash {run.Hash:x16}"]);
        foreach (var line in trace?.Lines ?? [])
            file?.Write(line);
        if (page is not null)
            Save((recorded.Title, ReplayData.Of(trace!.Lines.Select(line => TraceLine.Parse(line)))), page, output);
        if (recorded.WhyAnother(run) is not { } why)
            return ExitCode.Of(run.Validity);
        Failure.Say(why, error);
        return ExitCode.Unknown;
    }
}
