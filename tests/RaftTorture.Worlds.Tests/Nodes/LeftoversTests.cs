using RaftTorture.Linux.Processes;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Tests.Nodes;

public sealed class LeftoversTests
{
    [Test]
    [Platform("Linux", Reason = "on other systems the nodes of a killed harness notice that only through a pipe")]
    public async Task Killing_the_harness_kills_its_nodes()
    {
        using var directory = new TemporaryDirectory();
        using var harness = await DoomedHarness.StartAsync(directory.Path);
        var nodes = RegisteredIn(directory);
        Assert.That(nodes, Has.Count.EqualTo(3).And.All.Matches<ProcessIdentity>(node => node!.IsAlive));
        harness.Kill();
        await Eventually.IsTrue(() => !nodes.Any(node => node.IsAlive), "all nodes are gone");

        await harness.WaitForExitAsync(); // Its nodes die before it has exited.
        In(directory).End();
        Assert.That(nodes.SelectMany(DiagnosticFilesOf), Is.Empty);
    }

    /// <summary>
    /// The test kills the nodes itself, because a node that watches its parent may see its input close first and remove its own files.
    /// </summary>
    [Test]
    [Platform("Linux", Reason = "the names of the files have the start time from /proc")]
    public async Task The_diagnostic_files_of_killed_nodes_are_removed_with_their_dead_run()
    {
        using var directory = new TemporaryDirectory();
        using var harness = await DoomedHarness.StartAsync(directory.Path, FakeNode.IgnoresParent);
        var nodes = RegisteredIn(directory);
        harness.Kill();
        await harness.WaitForExitAsync();
        foreach (var node in nodes)
            Signal.Kill.SendTo(node.Pid);
        await Eventually.IsTrue(() => !nodes.Any(node => node.IsAlive), "all nodes are gone");

        Assert.That(nodes.SelectMany(DiagnosticFilesOf), Has.Exactly(9).Items, "the killed ones left them");
        In(directory).End();
        Assert.That(nodes.SelectMany(DiagnosticFilesOf), Is.Empty);
    }

    [Test]
    public async Task Nodes_that_outlive_their_harness_are_killed_and_reported_by_the_next_one()
    {
        using var directory = new TemporaryDirectory();
        using var harness = await DoomedHarness.StartAsync(directory.Path, FakeNode.IgnoresParent);
        var nodes = RegisteredIn(directory);
        harness.Kill();
        await harness.WaitForExitAsync();
        Assert.That(nodes, Has.Count.EqualTo(3).And.All.Matches<ProcessIdentity>(node => node!.IsAlive));

        await using var next = await World.StartAsync(options => options with { RunRegistry = In(directory) });
        Assert.That(next.Cluster.Notices, Has.One.Contains("found 3 node processes of the dead run"));
        await Eventually.IsTrue(() => !nodes.Any(node => node.IsAlive), "all leftovers are gone");
        Assert.That(In(directory).Read().Where(run => !run.Harness.IsAlive), Is.Empty);
    }

    [Test]
    public void A_run_whose_harness_is_alive_is_not_cleaned_up()
    {
        using var directory = new TemporaryDirectory();
        var registry = In(directory);
        registry.Register("mine", [ProcessIdentity.Own]);
        Assert.That(registry.End(), Is.Empty);
        Assert.That(Directory.GetFiles(World.RegistryIn(directory.Path)), Has.Length.EqualTo(1));
    }

    [Test]
    public void A_process_that_reuses_the_pid_of_a_dead_one_is_not_mistaken_for_it()
    {
        using var directory = new TemporaryDirectory();
        var registry = In(directory);
        registry.Register("old", [ProcessIdentity.Own with { Started = "long ago" }]);
        var file = Directory.GetFiles(World.RegistryIn(directory.Path)).Single();
        File.WriteAllText(file, File.ReadAllText(file).Replace(ProcessIdentity.Own.Started, "long ago"));
        Assert.That(registry.Read().Single(run => !run.Harness.IsAlive).Nodes.Where(node => node.IsAlive), Is.Empty);
        Assert.That(registry.End(), Is.Empty);
        Assert.That(Directory.Exists(World.RegistryIn(directory.Path)), Is.False);
    }

    [Test]
    public void An_unreadable_registry_file_is_ignored()
    {
        using var directory = new TemporaryDirectory();
        var registry = In(directory);
        registry.Register("torn", []);
        File.WriteAllText(Directory.GetFiles(World.RegistryIn(directory.Path)).Single(), "{\"RunId\":");
        Assert.That(registry.End(), Is.Empty);
    }

    [Test]
    [Platform(Exclude = "Win")]
    public void A_registry_that_others_can_write_to_is_not_trusted()
    {
        using var directory = new TemporaryDirectory();
        var registry = In(directory);
        registry.Register("old", [ProcessIdentity.Own]);
        var path = World.RegistryIn(directory.Path);
        Assert.That(registry.Read(), Has.Count.EqualTo(1));
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, File.GetUnixFileMode(path) | UnixFileMode.OtherWrite);
        Assert.That(registry.Read(), Is.Empty);
        Assert.That(registry.End(), Has.One.Contains("is writable by others"));
    }

    private static RunRegistry In(TemporaryDirectory directory) => new(World.RegistryIn(directory.Path));

    private static string[] DiagnosticFilesOf(ProcessIdentity process) => Directory.GetFileSystemEntries(Path.GetTempPath(), $"*-{process.Pid}-{process.Started}-*");

    /// <summary>The nodes that a running harness has registered.</summary>
    private static IReadOnlyList<ProcessIdentity> RegisteredIn(TemporaryDirectory directory) => In(directory).Read().Single().Nodes;
}
