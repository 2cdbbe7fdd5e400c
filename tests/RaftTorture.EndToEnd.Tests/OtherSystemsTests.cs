namespace RaftTorture.EndToEnd.Tests;

/// <summary>Systems of others, tortured and judged: one that loses what it acknowledged, and one that does not.</summary>
[Platform("Linux", Reason = "each node needs an address of its own")]
[NonParallelizable] // Sentinels and JVMs have fixed times to find each other.
public sealed class OtherSystemsTests
{
    /// <remarks>
    /// The partition comes once the sentinels know each other, and lasts to the end if need be: they elect another master, and two of them serve their clients,
    /// each without the other's writes.
    /// </remarks>
    [Test]
    public async Task Redis_with_two_masters_is_invalid()
    {
        Need.Namespaces();
        Need.Program("redis-server");
        using var run = TortureRun.Start(
            "--system", "redis", "--node-count", "3", "--nemesis", "none", "--trigger", "partition primary when write-in-flight", "--nemesis-interval", "60",
            "--initial-quiet-period", "5", "--time-limit", "20", "--stop-at-violation", "--rate", "100", "--seed", "1");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Invalid), output + error);
        Assert.That(run.Part("linearizable"), Is.EqualTo("invalid"));
    }

    /// <remarks>A leader that is dead answers nobody, also not from what it had: that is all that a sync before each read does not promise.</remarks>
    [Test]
    public async Task Zookeeper_that_syncs_before_it_reads_is_valid()
    {
        Need.File("/usr/share/java/zookeeper.jar");
        using var run = TortureRun.Start(
            "--system", "zookeeper", "--world", "local", "--node-count", "3", "--nemesis", "kill", "--db-node-targets", "primary", "--nemesis-interval", "2",
            "--initial-quiet-period", "0", "--time-limit", "6", "--rate", "100", "--seed", "1");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
        Assert.That(run.Lines("history.jsonl").Count(line => line.GetProperty("type").GetString() == "ok"), Is.Positive);
    }
}
