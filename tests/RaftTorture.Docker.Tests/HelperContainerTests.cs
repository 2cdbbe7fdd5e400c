using System.Diagnostics;
using Docker.DotNet.Models;
using RaftTorture.Docker.Helper;
using RaftTorture.Docker.Leftovers;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Programs;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Docker.Tests;

/// <summary>Tests the helper container on this machine's engine, where it has rights that this process may lack.</summary>
[FullTier]
public sealed class HelperContainerTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    private readonly string _address = $"198.19.{Random.Shared.Next(100, 255)}.{Random.Shared.Next(100, 255)}";
    private readonly HelperSpec _spec = AgentProcess.InContainer();
    private ContainerEngine _engine = null!;

    private IDictionary<string, IDictionary<string, bool>> Filter => RunLabels.FilterBy($"rafttorture.test={_spec.Name}");

    [OneTimeSetUp]
    public async Task Connect()
    {
        await RequireDocker.AsyncOnLinux();
        Require.Programs("nft", "iptables", "ip", "tc", "ss", "losetup", "mkfs.ext4", "nsenter");
        _engine = await ContainerEngine.ConnectAsync(None);
    }

    [TearDown]
    public async Task RemoveWhatATestLeft()
    {
        await _engine.RemoveContainerAsync(_spec.Name, None);
        await _engine.RemoveVolumeAsync(_spec.Volume, None);
    }

    [OneTimeTearDown]
    public void Disconnect() => _engine?.Dispose();

    [Test]
    public async Task The_agent_can_run_each_tool()
    {
        await using var helper = await HelperContainer.StartAsync(_engine, _spec, None);
        string[][] tools =
        [
            ["nft", "list", "tables"], ["iptables", "-t", "raw", "-S"], ["ip", "link"], ["tc", "qdisc"], ["ss", "-tn"],
            ["losetup", "-a"], ["mkfs.ext4", "-V"], ["nsenter", "--net=/proc/self/ns/net", "ip", "addr"], ["mount", "--version"], ["fallocate", "--version"],
        ];
        foreach (var tool in tools)
        {
            var end = await helper.Kernel.AskAsync(new RunProgram(tool[0], [.. tool[1..]]), None);
            Assert.That(end.Code, Is.Zero, $"{string.Join(' ', tool)}: {end.Error}");
        }
    }

    [Test]
    public async Task The_helper_can_access_the_processes_and_namespaces_of_the_machine()
    {
        using var bystander = Process.Start(new ProcessStartInfo("sleep", ["600"]))!;
        await using var helper = await HelperContainer.StartAsync(_engine, _spec, None);
        Require.That(_engine.IsLocal, "an engine that shares this kernel");
        await helper.Kernel.DemandAsync("nsenter", [$"--net=/proc/{bystander.Id}/ns/net", "ip", "link", "show", "lo"], null, None);
        await helper.Kernel.DemandAsync("cat", [$"/proc/{bystander.Id}/environ"], null, None);
        bystander.Kill();
    }

    [Test]
    public async Task Disposal_undoes_the_faults_and_removes_the_container_and_its_volume()
    {
        var helper = await HelperContainer.StartAsync(_engine, _spec, None);
        await DoomedHelper.CutAsync(helper, _address);
        Assert.That(await RulesAsync(), Does.Contain(_address));
        await helper.DisposeAsync();
        Assert.That(await RulesAsync(), Does.Not.Contain(_address));
        Assert.That(await IsContainerThereAsync(), Is.False);
        Assert.That((await _engine.Api.Volumes.ListAsync(new VolumesListParameters { Filters = Filter })).Volumes, Is.Null.Or.Empty);
    }

    [Test]
    public async Task Killing_the_harness_undoes_the_faults_and_removes_the_container()
    {
        using var harness = await DoomedHelper.StartAsync(_spec, _address);
        Assert.That(await RulesAsync(), Does.Contain(_address));
        harness.Kill();
        await UntilAsync(async () => !(await RulesAsync()).Contains(_address), "the rule is gone");
        await UntilAsync(async () => !await IsContainerThereAsync(), "the container is gone");
    }

    [Test]
    public async Task The_helper_can_create_and_mount_a_loop_device_in_its_volume()
    {
        await using var helper = await HelperContainer.StartAsync(_engine, _spec, None);
        const string image = HelperSpec.Disks + "/disk.img";
        await helper.Kernel.DemandAsync("fallocate", ["-l", "64M", image], null, None);
        await helper.Kernel.DemandAsync("mkfs.ext4", ["-q", "-F", image], null, None);
        var device = (await helper.Kernel.DemandAsync("losetup", ["-f", "--show", image], null, None)).Trim();
        var loop = await helper.Kernel.AskAsync(new RunProgram("mount", [device, "/tmp"]), None);
        await helper.Kernel.AskAsync(new RunProgram("umount", ["/tmp"]), None);
        await helper.Kernel.DemandAsync("losetup", ["-d", device], null, None);
        Assert.That(loop.Code, Is.Zero, loop.Error);
    }

    private async Task<bool> IsContainerThereAsync() =>
        (await _engine.Api.Containers.ListContainersAsync(new ContainersListParameters { All = true, Filters = Filter })).Count > 0;

    /// <summary>Reads the firewall rules without the agent, which proves that they are this machine's.</summary>
    private static async Task<string> RulesAsync()
    {
        Require.Root();
        await using var kernel = new OwnKernel();
        return await kernel.DemandAsync("nft", ["list", "ruleset"], null, None);
    }

    private static async Task UntilAsync(Func<Task<bool>> condition, string what)
    {
        using var late = new CancellationTokenSource(Hang.Limit);
        while (!await condition())
        {
            if (late.IsCancellationRequested)
                Assert.Fail($"not within 20 s: {what}");
            await Task.Delay(20);
        }
    }
}
