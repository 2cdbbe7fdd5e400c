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
        using var launcher = new ProcessLauncher();

        using var node = await launcher.StartAsync("n1", ["ls", "-l", "/proc/self/fd"], []);

        Assert.That(await node.StandardOutput.ReadToEndAsync(), Does.Contain("pipe:").And.Not.Contain(path));
    }
}
