using RaftTorture.Engine.Artifacts;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Sweeps;
using RaftTorture.Linux.Clocks;
using RaftTorture.Reporting.Exports;
using RaftTorture.Reporting.Terminal;
using RaftTorture.Running;
using Spectre.Console;

namespace RaftTorture.Cli.Progress;

/// <summary>What the terminal and a CI job get at the end of a run or a sweep.</summary>
internal static class RunConclusion
{
    /// <summary>Waits for a result, and prints its summary.</summary>
    /// <returns>What prints a failure and returns the exit code, and the record if there is one.</returns>
    public static async Task<(Func<int> Show, RunRecord? Record)> AwaitAsync(
        Func<Task<TestRunResult>> runAsync, IAnsiConsole console, RunProblems problems, CancellationToken interrupt,
        bool hasDetails = false)
    {
        try
        {
            var (record, directory, startFailure) = await runAsync();
            Summarize(record, directory, hasStarted: startFailure is null, console, problems, hasDetails);
            return (() => startFailure is null ? problems.ExitCodeOf(record.Verdict.Validity) : problems.Report(startFailure), record);
        }
        catch (OperationCanceledException) when (interrupt.IsCancellationRequested)
        {
            problems.Warn("interrupted before the cluster was up");
            return (() => ExitCode.Unknown, null);
        }
        catch (Exception failure)
        {
            return (() => problems.Report(failure), null);
        }
    }

    public static void Summarize(
        RunRecord record, RunDirectory directory, bool hasStarted, IAnsiConsole console, RunProblems problems, bool hasDetails)
    {
        if (hasStarted)
        {
            var findings = FindingFiles.Save(directory, record, problems.Warn) is { } folder ? Shown(folder) : null;
            ConsoleSummary.Write(console, record, Shown(directory.Path), File.Exists(directory.Report), hasDetails, findings);
        }

        CiJobOutput.Summarize(record, problems.Warn);
        CiJobOutput.Annotate(RunTestCases.Of(record), console.Profile.Out.Writer);
    }

    /// <summary>Relative if the path is below the current directory, which is shorter to type.</summary>
    public static string Shown(string path)
    {
        var relative = Path.GetRelativePath(Environment.CurrentDirectory, path);
        return relative.StartsWith("..", StringComparison.Ordinal) ? path : relative;
    }
}

/// <summary>One line, which a terminal redraws. Disposal erases it.</summary>
/// <param name="interval">A log that is no terminal gets a line only so often, and whenever the state changes.</param>
internal sealed class ProgressLine(IAnsiConsole console, TimeSpan interval) : IDisposable
{
    private readonly bool _isLive = console.Profile.Capabilities is { Ansi: true, Interactive: true };
    private long _last = TimeProvider.System.GetTimestamp();
    private string _state = "";

    private string Erase => _isLive ? "\r\e[K" : "";

    public void Show(string line, string state = "")
    {
        if (_isLive)
        {
            console.Profile.Out.Writer.Write($"\r\e[K{line[..Math.Min(line.Length, console.Profile.Width - 1)]}");
        }
        else if (state != _state || TimeProvider.System.GetElapsedTime(_last) > interval)
        {
            console.Profile.Out.Writer.WriteLine(line);
            (_last, _state) = (TimeProvider.System.GetTimestamp(), state);
        }
    }

    /// <summary>Prints lines that stay, above the progress line.</summary>
    public void Print(IEnumerable<string> lines) => console.Profile.Out.Writer.WriteLine(Erase + string.Join('\n', lines));

    public void Dispose() => console.Profile.Out.Writer.Write(Erase);
}

/// <summary>The progress of a sweep in lockstep.</summary>
internal static class SweepProgress
{
    private static readonly TimeSpan LineInterval = TimeSpan.FromSeconds(10);

    /// <summary>Runs the sweep of a plan, or the one trial that it names.</summary>
    /// <param name="jobs">Null for the default.</param>
    public static async Task<TestRunResult> RunAsync(TestRun run, int? jobs, IAnsiConsole console, CancellationToken interrupt)
    {
        var output = console.Profile.Out.Writer;
        run = run with { Observe = Announce };
        if (!Sweep.IsFor(run.Plan))
            return await RunOneAsync(run, interrupt);
        var sweep = Sweep.For(run);
        using var progress = new ProgressLine(console, LineInterval);
        (sweep.Jobs, sweep.Progress) = (jobs, line => progress.Show(line));
        var result = await sweep.RunAsync(interrupt);
        if (result.Record.Verdict.Validity == Validity.Invalid)
            StandaloneFindings.Save(sweep, result, run.Warn);
        return result;

        IRunObserver Announce(RunDirectory directory)
        {
            var subject = run.Plan.IsFuzz ? "testing faults" : "testing rules of Raft";
            output.WriteLine($"{subject} one step at a time, files in {RunConclusion.Shown(directory.Path)}");
            return new NoObserver();
        }
    }

    /// <summary>Runs a single test under the seeded scheduler, or under the kernel's if the nodes do not work under that.</summary>
    private static async Task<TestRunResult> RunOneAsync(TestRun run, CancellationToken interrupt)
    {
        if (run.Plan.Scheduler is not null || !Timekeeper.CanSeed)
            return await run.RunAsync(interrupt);
        var seeded = await (run with { Plan = run.Plan with { Scheduler = Schedulers.Seeded } }).RunAsync(interrupt);
        var (record, hasStarted) = (seeded.Record, seeded.Record.Phases.Any(phase => phase.Phase == Phase.SetUp));
        var hasBegun = record.Moves.Any(move => move.Kind == MoveKind.Scenario);
        var isBroken = hasStarted && !hasBegun && record.Verdict.Validity == Validity.Unknown;
        if (!isBroken || interrupt.IsCancellationRequested || seeded.StoreProblem is not null)
            return seeded;
        run.Warn("the test did not begin under the seeded scheduler, so it runs again under the kernel's, and will not repeat exactly");
        Directory.Delete(seeded.Directory.Path, recursive: true);
        return await (run with { Plan = run.Plan with { Scheduler = Schedulers.Kernel } }).RunAsync(interrupt);
    }
}
