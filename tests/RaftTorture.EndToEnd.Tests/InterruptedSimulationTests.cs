using System.Collections.Concurrent;
using System.Diagnostics;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>Interrupting a command that makes many runs loses none of its results so far.</summary>
[Platform("Linux")]
[Parallelizable]
public sealed class InterruptedSimulationTests
{
    [TestCase("sim --test-count 1000000", "0 of ", "interrupted: ")]
    [SlowCase("mutants --mutant E01 --enough 100000 --time-limit 100000", "| E01 | ", "interrupted: ")] // It finishes its round.
    [SlowCase("mutants shrink", "mutants were found within 200 seeds", "interrupted: ")]
    [TestCase(
        "explore --world figure8 --terms 9 --time-limit 100000", " states, depth ", "not searched completely, no invariant broke so far")]
    [SlowCase("points --world local", "start: ", "interrupted before there was a result")]
    [Slow]
    public async Task An_interrupted_command_prints_its_results_so_far(string command, string result, string end)
    {
        var store = Directory.CreateTempSubdirectory("raft-torture-interrupted-");
        var lines = new ConcurrentQueue<string>();
        var begun = new TaskCompletionSource();
        using var process = new Process
        {
            StartInfo = new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "raft-torture.dll"), .. command.Split(' ')])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                Environment = { ["RAFTTORTURE_STORE"] = store.FullName },
            },
        };
        process.OutputDataReceived += Take;
        process.ErrorDataReceived += Take;
        process.Start();
        try
        {
            process.BeginOutputReadLine();
            process.BeginErrorReadLine();
            await begun.Task.WaitAsync(Hang.Limit); // Once it prints anything, its signal handlers are installed.
            Signals.Send(process.Id, Signals.Terminate);
            await process.WaitForExitAsync().WaitAsync(Hang.Limit);
        }
        finally
        {
            process.Kill();
            store.Delete(recursive: true);
        }

        Assert.That(process.ExitCode, Is.EqualTo(ExitCode.Unknown), string.Join('\n', lines));
        Assert.That(lines, Has.Some.Contains(result).And.Some.Contains(end));

        void Take(object sender, DataReceivedEventArgs line)
        {
            if (line.Data is null)
                return;
            lines.Enqueue(line.Data);
            begun.TrySetResult();
        }
    }
}
