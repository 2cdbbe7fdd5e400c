using RaftTorture.Linux.Processes;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Faults;

namespace RaftTorture.Worlds.Tests.Faults;

[Parallelizable(ParallelScope.All)]
public sealed class ShutdownInjectorTests
{
    [TestCase(null, null, 15, "SIGTERM")]
    [TestCase(null, "SIGINT", 2, "SIGINT")]
    [TestCase(null, "quit", 3, "SIGQUIT")]
    [TestCase(null, "28", 28, "SIGWINCH")]
    [TestCase(null, "SIGRTMIN+3", 37, "signal 37")]
    [TestCase("SIGTERM", "SIGINT", 15, "SIGTERM")]
    public async Task A_container_names_the_stop_signal_and_the_timeout_unless_the_target_file_does(
        string? ofFile, string? ofContainer, int number, string name)
    {
        var node = new PaperNode();
        node.Process.StopSettings = new() { GivenStopSignal = ofContainer, StopTimeoutSeconds = 1 };
        await using var kernel = new ScriptedKernel(request => request is LookAtProcess ? new ProcessReading(true, false) : null);

        var effect = await new ShutdownInjector(kernel, new() { GivenStopSignal = ofFile }).StopAsync(node, CancellationToken.None);

        Assert.That(node.Received, Is.EqualTo([(Signal)number, Signal.Kill]));
        Assert.That(effect.Killed, Is.EqualTo([("n1", $"1 s of {name}")]));
    }
}
