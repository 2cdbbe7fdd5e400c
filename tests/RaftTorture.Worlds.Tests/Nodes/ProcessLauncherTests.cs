using RaftTorture.WorldKit;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Tests.Nodes;

[Platform("Linux")]
public sealed class ProcessLauncherTests
{
    [Test]
    public async Task A_node_does_not_inherit_a_file_that_the_harness_has_inherited()
    {
        var path = Path.GetTempFileName();
        using var inherited = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.Inheritable, FileOptions.DeleteOnClose);

        using var node = ProcessLauncher.Start("n1", ["ls", "-l", "/proc/self/fd"], [], null, isTied: true);

        Assert.That(await node.StandardOutput.ReadToEndAsync(), Does.Contain("pipe:").And.Not.Contain(path));
    }

    [Test]
    public async Task A_tied_node_outlives_the_thread_that_started_it()
    {
        var (node, thread) = await Task.Factory.StartNew(
            () => (ProcessLauncher.Start("n1", ["cat"], [], null, isTied: true), new FileInfo("/proc/thread-self").LinkTarget),
            TaskCreationOptions.LongRunning);
        await Eventually.IsTrue(() => !Directory.Exists($"/proc/{thread}"), "the thread has ended");

        node.StandardInput.Close();

        Assert.That((await node.WaitForExitStatusAsync()).ExitCode, Is.Zero);
    }
}
