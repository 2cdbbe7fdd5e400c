using System.Net.Sockets;
using RaftTorture.Docker.Leftovers;
using RaftTorture.Docker.Nodes;
using RaftTorture.Systems;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Docker.Tests;

/// <summary>The world of containers where their addresses cannot be reached, on the engine of this machine.</summary>
public sealed class PublishedWorldTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    private TinyImage _image = null!;
    private TemporaryDirectory _directory = null!;
    private NodeLog _log = null!;
    private DockerWorld _world = null!;

    [SetUp]
    public async Task Prepare()
    {
        await RequireDocker.AsyncOnLinux();
        _image = await TinyImage.ImportAsync();
        _directory = new TemporaryDirectory();
        _log = new NodeLog(Path.Combine(_directory.Path, "node.log"));
        var options = new DockerWorldOptions { RunDirectory = _directory.Path, Image = _image.Name, Nodes = ["n1"], ServedPorts = [7000] };
        _world = new DockerWorld(await ContainerEngine.ConnectAsync(None), new DistantKernel(), RunLabels.OfOwn($"test-{Guid.NewGuid():n}"), options);
        await _world.PrepareAsync(None);
    }

    [TearDown]
    public async Task Dismantle()
    {
        if (_world is null)
            return;
        await _world.DisposeAsync();
        _log.Dispose();
        _directory.Dispose();
        await _image.DisposeAsync();
    }

    [Test]
    public async Task A_node_is_reached_by_the_same_port_of_the_engines_machine_in_all_its_lives()
    {
        Assert.That(_world.Notices, Has.One.Contains("the engine publishes on 127.0.0.1"));
        for (var process = 0; process < 2; process++)
        {
            var node = await _world.LaunchAsync(_world.Endpoints[0], new NodeLaunch(["/bin/sh", "-c"], ["sleep 1000"]), isOtherVersion: false, _log, None);
            Assert.That(await IsPublishedAsync(_world.Endpoints[0]), Is.True);
            var container = await _image.Engine.Api.Containers.InspectContainerAsync(((ContainerProcess)node).Container);
            Assert.That(container.HostConfig!.PortBindings["7000/tcp"].Single().HostIP, Is.EqualTo("127.0.0.1"), "nobody else reaches it");
        }
    }

    /// <remarks>A launch that waited for the ports would end with the timeout of Testcontainers, as an exception.</remarks>
    [Test]
    public async Task A_node_that_ends_at_once_is_not_waited_for_though_its_ports_are_never_published()
    {
        var process = await _world.LaunchAsync(_world.Endpoints[0], new NodeLaunch(["/bin/sh", "-c"], ["exit 3"]), isOtherVersion: false, _log, None);
        Assert.That(await process.Ended, Is.EqualTo(3));
    }

    /// <summary>The engine takes the connection on the node's behalf, whether the node listens or not.</summary>
    private static async Task<bool> IsPublishedAsync(NodeEndpoint endpoint)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(endpoint.Published!.Host, endpoint.Published.Ports[7000]);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
