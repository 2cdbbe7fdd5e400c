using System.Collections.Immutable;
using Docker.DotNet.Models;
using RaftTorture.Docker.Leftovers;
using RaftTorture.Docker.Nodes;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Clocks.Faketime;
using RaftTorture.Linux.Memory;
using RaftTorture.Linux.Processes;
using RaftTorture.Systems;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Docker.Tests;

/// <summary>Tests the docker world on this machine's engine, with shell scripts as nodes.</summary>
[FullTier]
public sealed class DockerWorldTests
{
    private const string Sleeps = "echo up; sleep 1000 & wait";

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private static readonly CancellationToken None = CancellationToken.None;

    private TinyImage _image = null!;
    private TemporaryDirectory _directory = null!;
    private DockerWorld _world = null!;
    private RunLabels _labels = null!;
    private NodeLog _log = null!;

    private string LogText => string.Join('\n', File.ReadAllLines(Path.Combine(_directory.Path, "node.log")));

    [OneTimeSetUp]
    public async Task Import()
    {
        await RequireDocker.AsyncOnLinux();
        _image = await TinyImage.ImportAsync();
    }

    [OneTimeTearDown]
    public async Task RemoveImage()
    {
        if (_image is not null)
            await _image.DisposeAsync();
    }

    [SetUp]
    public async Task Prepare()
    {
        _directory = new TemporaryDirectory();
        _log = new NodeLog(Path.Combine(_directory.Path, "node.log"));
        _labels = RunLabels.OfOwn($"test-{Guid.NewGuid():n}");
        _world = await PrepareAsync(faketime: null);
    }

    [TearDown]
    public async Task Dismantle()
    {
        await _world.DisposeAsync();
        _log.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task A_node_keeps_its_address_across_a_restart_although_another_node_started_in_between()
    {
        var first = await LaunchAsync(0, Sleeps);
        await KillAsync(first);
        var other = await LaunchAsync(1, Sleeps);
        var second = await LaunchAsync(0, Sleeps);
        Assert.That(await AddressOf(second), Is.EqualTo(_world.Endpoints[0].Address.ToString()));
        Assert.That(await AddressOf(other), Is.EqualTo(_world.Endpoints[1].Address.ToString()));
        Assert.That(second.Pid, Is.Not.EqualTo(first.Pid));
    }

    [Test]
    public async Task A_container_exits_with_the_code_of_its_process_and_its_output_is_logged()
    {
        var process = await LaunchAsync(0, "echo one; echo two >&2; exit 7");
        Assert.That(await process.Ended, Is.EqualTo(7));
        Assert.That(LogText, Does.Contain("one").And.Contain("two").And.Contain("ended with code 7"));
    }

    [Test]
    public async Task A_container_that_is_killed_by_its_pid_exits_with_code_137()
    {
        Require.Root();
        var process = await LaunchAsync(0, Sleeps);
        await _world.Kernel.AskAsync(new SendSignal(process.Pid, Signal.Kill), None);
        Assert.That(await process.Ended, Is.EqualTo(128 + 9));
        Assert.That(process.IsAlive, Is.False);
    }

    [Test]
    public async Task Data_survives_a_restart_and_is_copied_to_the_run_directory_at_the_end()
    {
        Require.Root();
        var first = await LaunchAsync(0, "echo kept > /var/lib/raft/kept; echo moved > /var/lib/raft/data/file");
        await first.Ended;
        var second = await LaunchAsync(0, "read kept < /var/lib/raft/kept; echo \"found $kept\"; sleep 1000");
        await Eventually.IsTrue(() => LogText.Contains("found kept"), "the second process sees what the first wrote");
        Assert.That(File.ReadAllText($"{await _world.DiskOf(_world.Endpoints[0]).OpenAsync(None)}/file"), Is.EqualTo("moved\n"));
        Assert.That(File.ReadAllText($"{second.DataPath}/file"), Is.EqualTo("moved\n"));
        await _world.DisposeAsync();
        Assert.That(File.ReadAllText(Path.Combine(_directory.Path, "nodes", "n1", "data", "file")), Is.EqualTo("moved\n"));
        Assert.That(_world.Notices, Is.Empty);
    }

    [Test]
    public async Task A_wiped_disk_is_empty()
    {
        Require.Root();
        var first = await LaunchAsync(0, "echo old > /var/lib/raft/data/old");
        await first.Ended;
        await _world.DiskOf(_world.Endpoints[0]).WipeAsync(None);
        var second = await LaunchAsync(0, "test -e /var/lib/raft/data/old && exit 3; exit 4");
        Assert.That(await second.Ended, Is.EqualTo(4));
    }

    [Test]
    public async Task A_node_gets_the_environment_of_its_launch()
    {
        var launch = new NodeLaunch(["/bin/sh", "-c"], ["echo $TOKEN; exit 0"])
        {
            Environment = ImmutableSortedDictionary<string, string>.Empty.Add("TOKEN", "secret"),
        };
        var process = await _world.LaunchAsync(_world.Endpoints[0], launch, isOtherVersion: false, _log, None);
        Assert.That(await process.Ended, Is.Zero);
        Assert.That(LogText, Does.Contain("secret"));
    }

    [Test]
    public async Task A_memory_limit_is_reported_back_and_kills_a_container_that_exceeds_it()
    {
        var process = await LaunchAsync(0, "while ! test -e /var/lib/raft/go; do sleep 0.05; done; x=1234567890; while true; do x=$x$x; done");
        Assert.That(await LimitAsync(32 << 20), Is.EqualTo(32 << 20));
        Assert.That(await LimitAsync(null), Is.Null);
        Assert.That(await LimitAsync(16 << 20), Is.EqualTo(16 << 20));
        await ExecuteAsync(process, ": > /var/lib/raft/go");
        Assert.That(await process.Ended, Is.EqualTo(128 + 9));
        Assert.That(LogText, Does.Contain("out of memory"));

        async Task<long?> LimitAsync(long? bytes)
        {
            await _world.LimitMemoryAsync("n1", process, bytes, None);
            return (await _world.Kernel.AskAsync(new LookAtMemory(process.Pid), None)).LimitBytes;
        }
    }

    [Test]
    public async Task A_failed_start_names_the_node_and_its_program_and_leaves_nothing_behind()
    {
        var failure = await Assert.ThrowsAsync<Running.Clusters.ClusterException>(
            () => _world.LaunchAsync(_world.Endpoints[0], new NodeLaunch(["/none"], []), isOtherVersion: false, _log, None))!;
        Assert.That(failure?.Message, Does.Contain("node n1").And.Contain("/none"));
        await _world.DisposeAsync();
        Assert.That(await LeftAsync(), Is.EqualTo((0, 0, 0)));
    }

    [Test]
    public async Task Nothing_is_left_in_the_engine_after_the_world_is_disposed()
    {
        await LaunchAsync(0, Sleeps);
        await LaunchAsync(1, "exit 1");
        Assert.That(await LeftAsync(), Is.EqualTo((2, 1, 2)));
        await _world.DisposeAsync();
        Assert.That(await LeftAsync(), Is.EqualTo((0, 0, 0)));
    }

    [Test]
    public async Task The_clock_in_a_container_is_skewed_by_the_libfaketime_that_was_copied_into_it()
    {
        Require.Root();
        Require.Faketime();
        await _world.DisposeAsync();
        _world = await PrepareAsync(FaketimeLibrary.Installed.Path);
        var process = await LaunchAsync(0, "while true; do date +at:%s; sleep 0.05; done");
        await Eventually.IsTrue(() => Told().Any(at => at < DateTimeOffset.UtcNow + Hour), "the true time");
        await _world.Kernel.AskAsync(new SetFaketime(process.Pid, _world.FaketimeOf("n1")!.File, new FakedTime(2 * Hour.TotalMilliseconds)), None);
        await Eventually.IsTrue(() => Told().Any(at => at > DateTimeOffset.UtcNow + Hour), "a wrong time");
        Assert.That(await _world.Kernel.AskAsync(new CheckLibraryLoaded(process.Pid, _world.FaketimeOf("n1")!.Library), None), Is.True);
    }

    /// <summary>The times that nodes have logged.</summary>
    private IEnumerable<DateTimeOffset> Told() =>
        LogText.Split('\n').Where(line => line.Contains("at:")).Select(line => DateTimeOffset.FromUnixTimeSeconds(long.Parse(line[(line.IndexOf("at:", StringComparison.Ordinal) + 3)..])));

    private async Task<DockerWorld> PrepareAsync(string? faketime)
    {
        var options = new DockerWorldOptions { RunDirectory = _directory.Path, Image = _image.Name, Nodes = ["n1", "n2"], Faketime = faketime };
        var world = new DockerWorld(await ContainerEngine.ConnectAsync(None), new OwnKernel(), _labels, options);
        await world.PrepareAsync(None);
        return world;
    }

    private async Task<(int Containers, int Networks, int Volumes)> LeftAsync()
    {
        var left = await DockerLeftovers.AllOfAsync(_image.Engine, _labels, None);
        return (left.Containers.Count, left.Networks.Count, left.Volumes.Count);
    }

    private Task<INodeProcess> LaunchAsync(int node, string script) =>
        _world.LaunchAsync(_world.Endpoints[node], new NodeLaunch(["/bin/sh", "-c"], [script]), isOtherVersion: false, _log, None);

    private async Task KillAsync(INodeProcess process)
    {
        await _image.Engine.Api.Containers.KillContainerAsync(((ContainerProcess)process).Container, new ContainerKillParameters { Signal = "KILL" });
        await process.Ended;
    }

    private async Task ExecuteAsync(INodeProcess process, string script)
    {
        var api = _image.Engine.Api.Exec;
        var exec = await api.CreateContainerExecAsync(((ContainerProcess)process).Container, new ContainerExecCreateParameters { Cmd = ["/bin/sh", "-c", script], AttachStdout = true });
        using var output = await api.StartContainerExecAsync(exec.ID, new ContainerExecStartParameters());
        await output.ReadOutputToEndAsync(None);
    }

    private async Task<string?> AddressOf(INodeProcess process)
    {
        var details = await _image.Engine.Api.Containers.InspectContainerAsync(((ContainerProcess)process).Container);
        return details.NetworkSettings!.Networks!.Values.Single().IPAddress;
    }
}
