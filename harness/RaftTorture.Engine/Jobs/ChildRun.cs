using System.Diagnostics;
using RaftTorture.Linux.Processes;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Engine.Jobs;

/// <summary>This program, run in another process.</summary>
/// <param name="ExitCode">Its exit code.</param>
/// <param name="Errors">Its standard error.</param>
/// <param name="Seconds">Its duration.</param>
public sealed record ChildRun(int ExitCode, string Errors, double Seconds)
{
    private const string Setpriv = "/usr/bin/setpriv";

    /// <summary>The last line of its standard error.</summary>
    public string Error => Errors.TrimEnd().Split('\n')[^1].Trim();

    /// <summary>What a <c>run</c> has recorded; null if it ended without a verdict, for example because it was killed.</summary>
    public RunRecord? Record { get; private init; }

    /// <summary>Runs a plan. Its directory is removed if the run never began.</summary>
    /// <param name="command">The program, <c>run</c>, and the flags that are not in the plan.</param>
    /// <param name="plan">Null if the flags say everything.</param>
    /// <param name="directory">A new directory for the run.</param>
    /// <param name="interrupt">Asks the process to heal the cluster and to end.</param>
    public static async Task<ChildRun> RunAsync(string[] command, Plan? plan, RunDirectory directory, CancellationToken interrupt)
    {
        if (plan is not null)
            directory.WritePlan(plan);
        string[] where = ["--out", directory.Path, .. plan is null ? [] : (string[])["--plan", directory.Plan]];
        var dashes = command.TakeWhile(word => word != "--").Count();
        var run = await OfAsync([.. command[..dashes], .. where, .. command[dashes..]], interrupt);
        if (!File.Exists(directory.Log))
            Directory.Delete(directory.Path, recursive: true);
        return run with { Record = File.Exists(directory.ResultsFile) ? RunDirectory.Load(directory.Path) : null };
    }

    /// <param name="arguments">The command line, with the program.</param>
    /// <param name="interrupt">Asks the process to heal the cluster and to end.</param>
    public static Task<ChildRun> OfAsync(IReadOnlyList<string> arguments, CancellationToken interrupt) =>
        Task.Factory.StartNew(
            () => Run(StartOf(arguments), interrupt), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>
    /// Has its own thread: on Linux the child gets a signal when this thread ends, so that it does not outlive a killed parent.
    /// </summary>
    private static ChildRun Run(ProcessStartInfo start, CancellationToken interrupt)
    {
        var watch = Stopwatch.StartNew();
        using var process = Process.Start(start)!;
        using var told = interrupt.Register(() =>
        {
            if (!OperatingSystem.IsWindows()) // There Ctrl-C reaches every process of the console.
                Signal.Terminate.SendTo(process.Id);
        });
        process.OutputDataReceived += (_, _) => { }; // The run directory has all of it.
        process.BeginOutputReadLine();
        var error = process.StandardError.ReadToEnd();
        process.WaitForExit();
        return new ChildRun(process.ExitCode, error, watch.Elapsed.TotalSeconds);
    }

    private static ProcessStartInfo StartOf(IReadOnlyList<string> arguments)
    {
        string[] command = [.. arguments];
        if (OperatingSystem.IsLinux() && File.Exists(Setpriv))
            command = [Setpriv, "--pdeathsig", "TERM", .. command];
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment.Remove("GITHUB_STEP_SUMMARY"); // The campaign writes one summary for all runs, and its own annotations.
        start.Environment.Remove("GITHUB_ACTIONS");
        NetnsReexec.Detach(start);
        return start;
    }
}
