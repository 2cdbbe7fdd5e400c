using RaftTorture.Cli.Progress;
using RaftTorture.EndToEnd.Tests.Machine;
using RaftTorture.Scenarios.Plans;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

[Platform("Linux"), FullTier]
[UsesDockerEngine]
public sealed class InterruptedSetUpTests
{
    [Test]
    public async Task An_interrupt_before_the_cluster_is_up_prints_one_line_and_leaves_no_run()
    {
        Need.Engine();
        var store = Path.Combine(Path.GetTempPath(), $"raft-torture-{Guid.NewGuid():n}");
        using var output = new StringWriter();
        using var error = new StringWriter();
        var problems = new RunProblems(error);
        var run = problems.TestRunOf(new Plan { Seed = 1, World = "docker" }, store);
        var interrupt = new CancellationToken(canceled: true);
        var (show, _) = await RunConclusion.AwaitAsync(() => run.RunAsync(interrupt), Terminal.Open(output), problems, interrupt);
        Assert.That(show(), Is.EqualTo(ExitCode.Unknown));
        Assert.That(error.ToString(), Is.EqualTo($"raft-torture: interrupted before the cluster was up{Environment.NewLine}"));
        Assert.That(Directory.Exists(store), Is.False);
    }
}
