using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>Tests a node that does not fsync (D01). No kill can reveal that, but a power cut of all nodes does.</summary>
[Platform("Linux", Reason = "power cuts take loop devices"), FullTier]
[Parallelizable]
public class PowerCutTests
{
    private static readonly string[] Cluster =
        ["--world", "netns", "--nodes", "n1,n2,n3", "--nemesis-interval", "3", "--concurrency", "3n", "--time-limit", "12", "--seed", "31"];

    private static readonly string[] PowerCuts = [.. Cluster, "--nemesis", "power", "--db-node-targets", "all", "--power-tails", "lost"];

    private static readonly string[] Kills = [.. Cluster, "--nemesis", "kill", "--db-node-targets", "all"];

    [SetUp]
    public void NeedsRoot() => Need.LoopDisks();

    /// <remarks>All nodes lose everything that was ever written, so the next reads miss acknowledged writes.</remarks>
    [Test, Smoke]
    public async Task A_node_that_does_not_fsync_is_found_by_a_power_cut()
    {
        using var run = TortureRun.StartBroken("D01", PowerCuts);

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(1), output + error);
        Assert.That(run.Part("linearizable"), Is.EqualTo("invalid"));
        Assert.That(Evidence(run, "cut-power"), Has.All.Contains("lost 4096 unsynced bytes").And.All.Contains("kept 512 fsynced"));
    }

    [Test, Slow]
    public async Task A_node_that_does_not_fsync_survives_every_kill()
    {
        using var run = TortureRun.StartBroken("D01", Kills);

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
    }

    [Test, Smoke]
    public async Task A_node_that_fsyncs_survives_every_power_cut()
    {
        using var run = TortureRun.Start(PowerCuts);

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
        Assert.That(Evidence(run, "cut-power"), Is.Not.Empty.And.All.Contains("lost 4096 unsynced bytes"));
    }

    private static string[] Evidence(TortureRun run, string f) =>
        [.. run.Lines("faults.jsonl").Where(line => line.GetProperty("f").GetString() == f).Select(line => line.GetProperty("evidence").GetString()!)];
}
