using System.Diagnostics;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Linux.Processes;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Campaigns;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Engine.Campaigns;

/// <summary>
/// Runs in real time, one after the other. Each is a <see cref="TestRun"/> in a <c>raft-torture run</c> of its own, so that a crash or
/// leftovers of one run do not affect the others.
/// </summary>
/// <param name="plan">The campaign's plan.</param>
/// <param name="directory">The campaign's directory. The runs are kept below <c>runs</c>.</param>
/// <param name="program">The command that starts <c>raft-torture</c>.</param>
/// <param name="flagsOf">The flags of <c>run</c> that select a system of the plan.</param>
public sealed class RealCases(CampaignPlan plan, CampaignDirectory directory, string[] program, Func<string, string[]> flagsOf)
    : ICaseRunner
{
    public int AtOnce => 1;

    public async Task<CaseResult?> PlayAsync(CampaignCase each, CancellationToken interrupt)
    {
        var name = $"case-{each.Number}";
        string[] arguments = [.. program, .. Arguments(each), "--store", directory.In("runs"), "--name", name];
        var run = await ChildRun.OfAsync(arguments, interrupt);
        if (run.ExitCode == ExitCode.BadArguments)
            throw new PlanException($"{each} cannot be run: {run.Error}");
        var result = ResultOf(each, name, run);
        return interrupt.IsCancellationRequested && result.Validity != Validity.Invalid ? null : result;
    }

    /// <summary>Does nothing: real runs are not repeatable, so nothing would prove that an omitted fault was unnecessary.</summary>
    public Task<ShrunkFailure?> ShrinkAsync(CampaignCase failure, CancellationToken timeIsUp) => Task.FromResult<ShrunkFailure?>(null);

    /// <summary>A run that ended without a verdict, for example because it was killed, left no result. The newest run of that name is then an earlier one.</summary>
    private CaseResult ResultOf(CampaignCase each, string name, ChildRun run)
    {
        if (run.ExitCode is not (ExitCode.Valid or ExitCode.Invalid or ExitCode.Unknown))
            return new CaseResult(each.Number, Validity.Unknown) { IsHarnessFailure = true, Sentence = $"the run ended with exit code {run.ExitCode}: {run.Error}", Seconds = run.Seconds };
        var newest = RunStore.List(directory.In("runs")).First(kept => kept.Name == name).Path;
        return ResultOf(each, RunDirectory.Load(directory.In($"runs/{newest}"))) with { Seconds = run.Seconds, Directory = $"runs/{newest}" };
    }

    private IEnumerable<string> Arguments(CampaignCase each) =>
    [
        "run", "--world", each.World, "--seed", $"{each.Seed}", "--workload", each.Workload!, "--nemesis", each.Nemesis!,
        .. flagsOf(each.System),
        .. each.NodesIn(plan) is { } nodes ? ["--node-count", $"{nodes}"] : Array.Empty<string>(),
        .. plan.RunFlags,
    ];

    private static CaseResult ResultOf(CampaignCase each, RunRecord record) => new(each.Number, record.Verdict.Validity)
    {
        Signature = record.Verdict.Validity == Validity.Invalid ? SignatureOf(record.Verdict) : null,
        Sentence = record.Verdict.Summary,
        Operations = record.History.Count(e => e.Type == EventType.Invoke && !e.Process.IsNemesis),
    };

    /// <summary>The class of the first violation, or the name of the checker if there is no class.</summary>
    private static string SignatureOf(Verdict verdict)
    {
        var part = verdict.Parts.FirstOrDefault(part => part.Validity == Validity.Invalid) ?? verdict;
        return part.Violations().FirstOrDefault() is { Class: not ViolationClass.Unexplained } violation ? $"{part.Checker} {violation.Class}" : part.Checker;
    }
}

/// <summary>This program, run in another process.</summary>
/// <param name="ExitCode">Its exit code.</param>
/// <param name="Error">The last line of its standard error.</param>
/// <param name="Seconds">Its duration.</param>
public sealed record ChildRun(int ExitCode, string Error, double Seconds)
{
    private const string Setpriv = "/usr/bin/setpriv";

    /// <param name="arguments">The command line, with the program.</param>
    /// <param name="interrupt">Asks the process to heal the cluster and to end.</param>
    public static Task<ChildRun> OfAsync(IReadOnlyList<string> arguments, CancellationToken interrupt) =>
        Task.Factory.StartNew(() => Run(StartOf(arguments), interrupt), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Has its own thread: on Linux the child gets a signal when this thread ends, so that it does not outlive a killed campaign.</summary>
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
        return new ChildRun(process.ExitCode, error.TrimEnd().Split('\n')[^1].Trim(), watch.Elapsed.TotalSeconds);
    }

    private static ProcessStartInfo StartOf(IReadOnlyList<string> arguments)
    {
        string[] command = [.. arguments];
        if (OperatingSystem.IsLinux() && File.Exists(Setpriv))
            command = [Setpriv, "--pdeathsig", "TERM", .. command];
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment.Remove("GITHUB_STEP_SUMMARY"); // The campaign writes one summary for all runs, and its own annotations.
        start.Environment.Remove("GITHUB_ACTIONS");
        return start;
    }
}
