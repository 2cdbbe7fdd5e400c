using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>The seeded scheduler, recordings and <c>retest --pause-at</c> with real processes.</summary>
public class ExactReplayTests : SweepFixture
{
    private const string Append = "            self.append(index, [[term, command]])\n";

    /// <summary>The leader logs outside its lock, so two requests can get the same index.</summary>
    private static readonly (string, string) Race = (Append, """
                    self.changed.release()
                    with open(os.devnull, "w") as log:
                        log.write(f"appending {index}")
                    self.changed.acquire()

        """ + Append);

    [SetUp]
    public static void NeedSeededScheduler() => Assume.That(System.Runtime.Intrinsics.X86.X86Base.X64.IsSupported);

    [Test, Smoke]
    public async Task A_test_takes_the_same_steps_in_another_store_and_on_one_CPU_but_not_with_another_seed()
    {
        string[] flags = [TinyRaft(), "--episode", "catch-up/behind: power-cut at end"];

        string[][] steps = await Task.WhenAll(
            StepsAsync([], flags), StepsAsync(["taskset", "--cpu-list", "0"], flags), StepsAsync([], [.. flags, "--seed", "2"]));

        Assert.That(steps[1], Is.EqualTo(steps[0]).And.Length.GreaterThan(100));
        Assert.That(steps[2], Is.Not.EqualTo(steps[0]));
    }

    [Test, FullTier, Slow, UsesAllCores]
    public async Task A_race_between_two_threads_is_found_and_replays_ten_times_of_ten()
    {
        var system = TinyRaft(Race);
        using var search = TortureRun.StartFuzz([], system, "--activity", "catch-up", "--scheduler", "seeded", "--stop-at-violation");
        Assert.That((await search.EndAsync()).ExitCode, Is.EqualTo(ExitCode.Invalid));
        var found = search.Lines("replays.jsonl")[0];

        for (var replay = 0; replay < 10; replay++)
        {
            using var retest = search.StartRetestHere(system, found.GetProperty("id").GetString()!, "--pause-at", "failure");
            retest.Process.StandardInput.WriteLine("continue");

            Assert.That((await retest.EndAsync()).ExitCode, Is.EqualTo(ExitCode.Invalid), $"replay {replay}");
        }
    }

    [Test, FullTier, Slow]
    public async Task A_node_that_reads_the_real_time_gets_the_kernels_scheduler()
    {
        const string realTimeout = "os.stat('/proc/self/fdinfo/0').st_mtime_ns % 300_000_001 / 1e9 + ELECTION[0]";
        var system = TinyRaft(("random.uniform(*ELECTION)", realTimeout), ("self.reads == \"local\"", "self.role == \"leader\""));
        using var run = TortureRun.StartRules([], system, "--rule", "first-read");

        Assert.That((await run.EndAsync()).ExitCode, Is.EqualTo(ExitCode.Invalid));
        Assert.That(run.Lines("replays.jsonl").Select(each => each.TryGetProperty("recording", out _)), Is.Not.Empty.And.All.False);
        Assert.That(run.Results().GetProperty("verdict").GetProperty("facts").EnumerateArray().Select(Key), Does.Contain("replay"));

        static string? Key(JsonElement fact) => fact.GetProperty("key").GetString();
    }

    [Test, FullTier, Slow]
    public async Task Gdb_hits_a_breakpoint_in_a_paused_node_of_dqlite_and_a_kill_leaves_nothing_behind()
    {
        Need.LoopDisks();
        Need.Program("dqlite-demo");
        Need.Program("gdb");
        using var run = TortureRun.StartRetest("dqlite", "no-restart-error-start", "--pause-at", "2");
        await run.UntilAsync(() => run.OutputSoFar.Contains("'quit'"), "the pause");
        var leader = Regex.Match(run.OutputSoFar, @"1\. (n\d) leads").Groups[1].Value;
        run.Process.StandardInput.WriteLine($"debug {leader}");
        await run.UntilAsync(() => run.OutputSoFar.Contains("dlv attach"), "the command for gdb");

        var command = Regex.Match(run.OutputSoFar, "nsenter .* gdb .*").Value;
        var lines = new ConcurrentQueue<string>();
        var script = $"exec {command} --batch -ex 'break write' -ex 'echo ready\\n' -ex continue -ex 'shell sleep 600'";
        using var gdb = Process.Start(new ProcessStartInfo("sh", ["-c", script]) { RedirectStandardOutput = true })!;
        gdb.OutputDataReceived += (_, line) => lines.Enqueue(line.Data ?? "");
        gdb.BeginOutputReadLine();
        await run.UntilAsync(() => lines.Contains("ready"), "the breakpoint");
        run.Process.StandardInput.WriteLine("continue");
        await run.UntilAsync(() => lines.Any(line => line.Contains("hit Breakpoint 1")), "the hit");
        Assert.That(TortureRun.ProcessesWith("dqlite-demo", run.Store), Is.Not.Empty);
        await run.KillAsync();

        Assert.That(gdb.WaitForExit(Hang.Limit));
        Assert.That(() => TortureRun.ProcessesWith(run.Store), Is.Empty.After((int)Hang.Limit.TotalMilliseconds, 50));
    }

    private static async Task<string[]> StepsAsync(string[] under, string[] flags)
    {
        using var run = TortureRun.StartFuzz(under, flags);
        var (exitCode, output, error) = await run.EndAsync();
        Assert.That(exitCode, Is.Not.EqualTo(ExitCode.Invalid), output + error);
        string[] fields = ["kind", "node", "to", "amount", "text", "result"];
        return [.. run.Lines("moves.jsonl").Select(move => string.Join(' ', move.EnumerateObject().Where(e => fields.Contains(e.Name))))];
    }
}
