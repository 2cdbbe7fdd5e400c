using RaftTorture.EndToEnd.Tests.Machine;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>Kills the harness with SIGKILL during a partition, while a clock is wrong and disks are mounted.</summary>
[Platform("Linux"), FullTier]
[UsesDockerEngine]
[NonParallelizable] // Another run would clean up what this one must not leave behind.
public sealed class KilledHarnessTests
{
    private static readonly string[] Faults = ["--nemesis", "partition,clock,power", "--nemesis-interval", "2", "--node-count", "3", "--time-limit", "120"];

    [Test]
    public async Task A_killed_netns_run_leaves_nothing_behind()
    {
        Need.LoopDisks();
        using var run = await StartWithFaultsAsync("netns");
        await run.KillAsync();
        await Remains.GoneAsync(run);
    }

    [Test]
    public async Task Clean_removes_everything_that_a_killed_docker_run_left()
    {
        Need.Engine();
        using var run = await StartWithFaultsAsync("docker");
        var tables = await Remains.TablesAsync();
        Assert.That(tables, Is.Not.Empty, "the partition is a table of rules");
        await run.KillAsync();
        var clean = await Invocation.OfAsync("clean");
        Assert.That(clean.Output, Does.Contain("of the dead run"), clean.Error);
        await Remains.GoneAsync(run);
        await Remains.GoneFromEngineAsync(run);
        await Remains.TablesGoneAsync(tables);
    }

    [Test, Slow]
    public async Task The_next_run_removes_what_a_killed_docker_run_left_and_reports_it()
    {
        Need.Engine();
        using var run = await StartWithFaultsAsync("docker");
        await run.KillAsync();
        using var next = TortureRun.Start("--world", "docker", "--nemesis", "none", "--node-count", "3", "--time-limit", "1", "--no-report");
        var (_, output, error) = await next.EndAsync();
        Assert.That(output, Does.Contain("of the dead run"), error);
        await Remains.GoneAsync(run);
        await Remains.GoneFromEngineAsync(run);
    }

    private static async Task<TortureRun> StartWithFaultsAsync(string world)
    {
        var run = TortureRun.Start(["--world", world, .. Faults]);
        try
        {
            // With power cuts, each node has its own disk.
            await run.UntilAsync(
                () => run.IsInForce("partition") && run.IsInForce("clock") && Remains.LoopDisks(run).Count == 3,
                "a partition with a wrong clock and mounted disks");
            return run;
        }
        catch
        {
            run.Dispose();
            throw;
        }
    }
}
