using System.Diagnostics;
using System.Text.RegularExpressions;
using RaftTorture.Linux.Processes;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Engine.Jobs;

/// <summary>A <c>raft-torture run</c> in a process of its own, and how that ended.</summary>
public sealed partial record ChildRun(string Errors, double Seconds)
{
    private const string Setpriv = "/usr/bin/setpriv";

    private const int EndedBySigint = 128 + 2, EndedBySigterm = 128 + 15;

    /// <summary>What it has recorded; null if it ended without a verdict, for example because it was killed.</summary>
    public RunRecord? Record { get; private init; }

    /// <summary>
    /// One of <see cref="Engine.ExitCode"/>. A process that was killed, or has crashed, had an internal error. One that was interrupted
    /// before it could handle the signal is unknown, as it would have been a moment later.
    /// </summary>
    public int ExitCode => ProcessExitCode switch
    {
        (>= 0 and <= Engine.ExitCode.Unknown) or Engine.ExitCode.BadArguments => ProcessExitCode,
        EndedBySigint or EndedBySigterm when Record is null => Engine.ExitCode.Unknown,
        _ => Engine.ExitCode.InternalError,
    };

    /// <summary>Whether its plan or its flags were refused. Another attempt would be refused too.</summary>
    public bool IsRefused => ProcessExitCode == Engine.ExitCode.BadArguments;

    /// <summary>
    /// Why it was refused, or the harness failed in it; null if neither happened. A run whose cluster did not start, or could not be taken
    /// down, has a problem and a record.
    /// </summary>
    public string? Problem => IsRefused ? LastError
        : ExitCode == Engine.ExitCode.InternalError || Record is null ? $"the run ended with exit code {ProcessExitCode}: {LastError}"
        : null;

    private int ProcessExitCode { get; init; }

    /// <summary>The last line of its standard error that is not part of a stack trace.</summary>
    public string LastError => Errors.TrimEnd().Split('\n').LastOrDefault(line => !StackFrame().IsMatch(line), "").Trim();

    /// <summary>Runs a plan. Its directory is removed if the run never began.</summary>
    /// <param name="command">The program, <c>run</c>, and the flags that are not in the plan.</param>
    /// <param name="plan">Null if the flags say everything.</param>
    /// <param name="directory">A new directory for the run.</param>
    /// <param name="interrupt">Asks the process to heal the cluster and to end.</param>
    public static async Task<ChildRun> RunAsync(string[] command, Plan? plan, RunDirectory directory, CancellationToken interrupt)
    {
        if (plan is not null)
            new OutputFolder(directory.Path).Write(Path.GetFileName(directory.Plan), PlanYaml.Write(plan));
        string[] where = ["--out", directory.Path, .. plan is null ? [] : (string[])["--plan", directory.Plan]];
        var dashes = command.TakeWhile(word => word != "--").Count();
        var run = await RunAsync([.. command[..dashes], .. where, .. command[dashes..]], interrupt);
        if (!File.Exists(directory.Log))
            Directory.Delete(directory.Path, recursive: true);
        return run with { Record = File.Exists(directory.ResultsFile) ? RunDirectory.Load(directory.Path) : null };
    }

    /// <summary>Runs another command than <c>run</c>. It has no record.</summary>
    public static Task<ChildRun> RunAsync(string[] command, CancellationToken interrupt) => Task.Factory.StartNew(
        () => Run(StartOf(command), interrupt), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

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
        process.BeginOutputReadLine();
        var error = process.StandardError.ReadToEnd();
        process.WaitForExit();
        return new ChildRun(error, watch.Elapsed.TotalSeconds) { ProcessExitCode = process.ExitCode };
    }

    private static ProcessStartInfo StartOf(string[] command)
    {
        if (OperatingSystem.IsLinux() && File.Exists(Setpriv))
            command = [Setpriv, "--pdeathsig", "TERM", .. command];
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment.Remove("GITHUB_STEP_SUMMARY"); // The campaign writes one summary for all runs, and its own annotations.
        start.Environment.Remove("GITHUB_ACTIONS");
        NetnsReexec.Detach(start);
        return start;
    }

    [GeneratedRegex(@"^(raft-torture: )?(   at |\s*--- End of )")]
    private static partial Regex StackFrame();
}
