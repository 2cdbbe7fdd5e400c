using System.Net.Sockets;
using RaftTorture.Docker.Leftovers;
using RaftTorture.Docker.Nodes;
using RaftTorture.Systems;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Docker.Tests;

/// <summary>Tests the docker world on this machine's engine, for the case that the containers' addresses cannot be reached.</summary>
[FullTier]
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
    public async Task A_node_keeps_its_published_port_across_restarts()
    {
        Assert.That(_world.Notices, Has.One.Contains("the engine publishes on 127.0.0.1"));
        for (var process = 0; process < 2; process++)
        {
            var node = await _world.LaunchAsync(_world.Endpoints[0], new NodeLaunch(["/bin/sh", "-c"], ["sleep 1000"]), isOtherVersion: false, _log, None);
            Assert.That(await IsPublishedAsync(_world.Endpoints[0]), Is.True);
            var container = await _image.Engine.Api.Containers.InspectContainerAsync(((ContainerProcess)node).Container);
            Assert.That(container.HostConfig!.PortBindings!["7000/tcp"].Single().HostIP, Is.EqualTo("127.0.0.1"),
                "other machines cannot reach it");
        }
    }

    /// <remarks>A launch that waited for the ports would fail with Testcontainers' timeout.</remarks>
    [Test]
    public async Task The_launch_of_a_node_that_exits_at_once_does_not_wait_for_its_ports()
    {
        var process = await _world.LaunchAsync(_world.Endpoints[0], new NodeLaunch(["/bin/sh", "-c"], ["exit 3"]), isOtherVersion: false, _log, None);
        Assert.That(await process.Ended, Is.EqualTo(3));
    }

    /// <summary>
    /// Whether the published port accepts connections. The engine accepts them on the node's behalf, whether the node listens or not.
    /// </summary>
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
