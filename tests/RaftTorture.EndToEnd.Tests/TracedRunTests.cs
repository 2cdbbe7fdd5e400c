using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>
/// A run also checks the traces that its nodes write. Correct nodes pass, and for broken ones the violated guarantee is named.
/// </summary>
[Platform("Linux", Reason = "looks for processes in /proc"), FullTier]
[Parallelizable]
public class TracedRunTests
{
    [OneTimeSetUp]
    public void TakeTimeOnlyInCi() => BeyondSdk.SkipUnlessOn("a few minutes");

    private static readonly string[] Flags =
    [
        "--node-arg=--trace", "--node-arg={data}/trace.ndjson", "--node-count", "3", "--no-report",
        "--nemesis", "kill,partition", "--nemesis-interval", "1", "--time-limit", "8",
    ];

    [Test]
    public async Task The_traces_of_the_reference_node_pass_all_checks()
    {
        using var run = TortureRun.Start([.. Flags, "--seed", "7"]);
        var (_, output, error) = await run.EndAsync();

        Assert.That(run.Part("traces"), Is.EqualTo("valid"), output + error);
        var answer = await Invocation.OfAsync("trace", "check", run.RunDirectory);
        Assert.That(answer.ExitCode, Is.Zero, answer.Output + answer.Error);
        Assert.That(answer.Output, Does.Match(@"election safety +✓ holds +\d+").And.Contain("of 3 nodes"));
    }

    /// <summary>These worlds copy the nodes' files into the run directory only when the cluster is taken down.</summary>
    [TestCase("netns")]
    [TestCase("docker", Category = "Smoke")]
    [UsesDockerEngine]
    public async Task Traces_on_disks_that_lose_power_are_checked_completely(string world)
    {
        Need.LoopDisks();
        if (world == "docker")
            Need.Engine();
        using var run = TortureRun.Start(
            "--world", world, "--trace", "--node-count", "3", "--rate", "50", "--no-report", "--seed", "1",
            "--nemesis", "power", "--nemesis-interval", "0.5", "--time-limit", "2");
        var (_, output, error) = await run.EndAsync();

        Assert.That(run.Part("faults"), Is.EqualTo("valid"), output + error);
        Assert.That(run.Part("traces"), Is.EqualTo("valid"), output + error);
    }

    /// <summary>The mutant continues in an earlier term after a kill. Clients need luck to see that, but its trace shows it.</summary>
    [Test]
    public async Task The_traces_of_a_broken_node_are_invalid()
    {
        using var run = TortureRun.StartBroken("E02", [.. Flags, "--seed", "7"]);
        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Invalid), output + error);
        Assert.That(run.Part("traces"), Is.EqualTo("invalid"), output + error);
    }
}
