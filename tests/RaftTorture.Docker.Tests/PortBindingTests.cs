using System.Globalization;
using DotNet.Testcontainers.Builders;
using RaftTorture.Docker.Leftovers;
using RaftTorture.Docker.Nodes;
using RaftTorture.Linux;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Running.Clusters;
using RaftTorture.Systems;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Docker.Tests;

/// <summary>Tests nodes in user-defined containers, with the port bindings that are common with Testcontainers.</summary>
[FullTier]
public sealed class PortBindingTests
{
    private const int Port = 7000;

    private static readonly CancellationToken None = CancellationToken.None;

    private TinyImage _image = null!;
    private TemporaryDirectory _directory = null!;
    private NodeLog _log = null!;

    [OneTimeSetUp]
    public async Task Import()
    {
        await RequireDocker.AsyncOnLinux();
        _directory = new TemporaryDirectory();
        _log = new NodeLog(Path.Combine(_directory.Path, "node.log"));
        _image = await TinyImage.ImportAsync();
    }

    [OneTimeTearDown]
    public async Task Remove()
    {
        _log?.Dispose();
        _directory?.Dispose();
        if (_image is not null)
            await _image.DisposeAsync();
    }

    [Test]
    public async Task The_first_node_gets_the_fixed_host_port_at_every_start_and_the_others_get_random_ones()
    {
        var hostPort = FreePorts.Take();
        await using var world = await PrepareAsync(new OwnKernel(), container => container.WithPortBinding(hostPort, Port));

        var (second, first, restarted) = (await HostPortAsync(world, 1), await HostPortAsync(world, 0), await HostPortAsync(world, 0));

        Assert.That((first, restarted), Is.EqualTo((hostPort, hostPort)));
        Assert.That(second, Is.Positive.And.Not.EqualTo(hostPort));
    }

    [TestCase("7000")]
    [TestCase("7000/tcp")]
    public async Task A_port_that_the_harness_publishes_replaces_the_binding_of_the_user(string port)
    {
        await using var world = await PrepareAsync(new DistantKernel(), container => container.WithPortBinding(port, true));

        Assert.That(await HostPortAsync(world, 0), Is.EqualTo(world.Endpoints[0].Published!.Ports[Port]));
    }

    [Test]
    public async Task A_node_that_exits_at_once_has_an_exit_code_although_its_ports_are_never_published()
    {
        await using var world = await PrepareAsync(new OwnKernel(), container => container.WithPortBinding(Port, true));

        Assert.That(await (await LaunchAsync(world, 0, "exit 3")).Ended, Is.EqualTo(3));
    }

    [Test]
    public async Task The_error_for_an_unmet_wait_strategy_names_the_node()
    {
        var never = Wait.ForUnixContainer().UntilMessageIsLogged("ready", wait => wait.WithTimeout(TimeSpan.FromMilliseconds(100)));
        await using var world = await PrepareAsync(new OwnKernel(), container => container.WithWaitStrategy(never));

        await Assert.ThatAsync(
            () => LaunchAsync(world, 0, "sleep 1000"),
            Throws.TypeOf<ClusterException>().With.Message.StartsWith("node n1 ").And.Message.Contains("wait strategy"));
    }

    private async Task<DockerWorld> PrepareAsync(IKernel kernel, Func<ContainerBuilder, ContainerBuilder> describe)
    {
        var options = new DockerWorldOptions
        {
            RunDirectory = _directory.Path,
            Image = _image.Name,
            Nodes = ["n1", "n2"],
            ServedPorts = [Port],
            Template = describe(new ContainerBuilder(_image.Name)),
        };
        var world = new DockerWorld(await ContainerEngine.ConnectAsync(None), kernel, RunLabels.OfOwn($"test-{Guid.NewGuid():n}"), options);
        await world.PrepareAsync(None);
        return world;
    }

    private async Task<ContainerProcess> LaunchAsync(DockerWorld world, int node, string script) =>
        (ContainerProcess)await world.LaunchAsync(
            world.Endpoints[node], new NodeLaunch(["/bin/sh", "-c"], [script]), isOtherVersion: false, _log, None);

    /// <summary>Starts a node, and asks the engine where it has published its port.</summary>
    private async Task<int> HostPortAsync(DockerWorld world, int node)
    {
        var process = await LaunchAsync(world, node, "sleep 1000");
        var container = await _image.Engine.Api.Containers.InspectContainerAsync(process.Container);
        return int.Parse(container.NetworkSettings!.Ports![$"{Port}/tcp"][0].HostPort, CultureInfo.InvariantCulture);
    }
}
