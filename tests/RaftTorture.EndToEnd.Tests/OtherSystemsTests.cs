using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>Tests third-party systems: one that loses acknowledged writes, and one that does not.</summary>
[Platform("Linux", Reason = "each node needs an address of its own"), FullTier]
[NonParallelizable] // Sentinels and JVMs have fixed times to find each other.
public sealed class OtherSystemsTests
{
    /// <remarks>
    /// The partition starts once the sentinels know each other, and lasts to the end if necessary. They elect another master, and both
    /// masters then accept writes that the other does not have.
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

    /// <remarks>
    /// A sync before each read fails only if a deposed leader still responds. A killed leader never does, so kills are safe.
    /// </remarks>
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
