using RaftTorture.Linux;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Memory;
using RaftTorture.Linux.Processes;
using RaftTorture.Scenarios.Faults;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Faults;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Tests.Worlds;

/// <summary>Uses real control groups, which only root may create.</summary>
[FullTier]
public sealed class MemoryInjectorTests
{
    [SetUp]
    public void NeedRoot() => Require.Root();

    [Test]
    public async Task A_memory_limit_and_its_release_are_confirmed_by_the_kernel()
    {
        await using var kernel = new OwnKernel();
        await using var node = await LoneNode.StartAsync();
        var group = await kernel.AskAsync(new JoinMemoryGroup(node.Process!.Pid, "squeezed"), CancellationToken.None);
        using var over = new CancellationTokenSource();
        var asking = AskOnAsync(node, over.Token);
        await Eventually.IsTrue(() => MemoryHierarchy.Find()!.GroupOf(node.Process.Pid)!.Look().UsedBytes > 4 << 20, "it has taken some memory");
        var injector = new MemoryInjector(new MemoryWorld(kernel), node.Alone, node);
        var squeezed = await injector.ApplyAsync(new Fault.SqueezeMemory([node.Id], 110), CancellationToken.None);
        Assert.That(node.Process.IsEndExpected, Is.True, "a crash under the limit is not a finding");
        var released = await injector.ApplyAsync(new Fault.ReleaseMemory([node.Id]), CancellationToken.None);
        await over.CancelAsync();
        await asking;
        TestContext.Out.WriteLine($"{squeezed.Evidence}\n{released.Evidence}");
        Assert.That((squeezed.Confirmed, released.Confirmed), Is.EqualTo((true, true)), $"{squeezed.Evidence} / {released.Evidence}");
        await node.DisposeAsync();
        await kernel.DisposeAsync();
        Assert.That(Directory.Exists(group.Group), Is.False, "the group is removed when the kernel is disposed");
    }

    [Test]
    public async Task A_memory_limit_far_below_the_usage_is_confirmed()
    {
        await using var kernel = new OwnKernel();
        await using var node = await LoneNode.StartAsync();
        await kernel.AskAsync(new JoinMemoryGroup(node.Process!.Pid, "full"), CancellationToken.None);
        using var over = new CancellationTokenSource();
        var asking = AskOnAsync(node, over.Token);
        await Eventually.IsTrue(() => MemoryHierarchy.Find()!.GroupOf(node.Process.Pid)!.Look().UsedBytes > 4 << 20, "it has taken some memory");
        await over.CancelAsync();
        await asking;
        var effect =
            await new MemoryInjector(new MemoryWorld(kernel), node.Alone, node).ApplyAsync(new Fault.SqueezeMemory([node.Id], 10), default);
        TestContext.Out.WriteLine(effect.Evidence);
        Assert.That(effect.Confirmed, Is.True, effect.Evidence);
    }

    [Test]
    public async Task A_memory_limit_that_has_no_effect_is_not_confirmed()
    {
        await using var kernel = new OwnKernel();
        await using var node = await LoneNode.StartAsync();
        var injector = new MemoryInjector(new MemoryWorld(kernel, isIdle: true), node.Alone, node);
        var effect = await injector.ApplyAsync(new Fault.SqueezeMemory([node.Id], 110), CancellationToken.None);
        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
    }

    [Test]
    public async Task A_release_that_does_nothing_is_not_confirmed()
    {
        await using var kernel = new OwnKernel();
        await using var node = await LoneNode.StartAsync();
        await kernel.AskAsync(new JoinMemoryGroup(node.Process!.Pid, "kept"), CancellationToken.None);
        await kernel.AskAsync(new LimitMemory(node.Process.Pid, 1 << 30), CancellationToken.None);
        var injector = new MemoryInjector(new MemoryWorld(kernel, isIdle: true), node.Alone, node);
        var effect = await injector.ApplyAsync(new Fault.ReleaseMemory([node.Id]), CancellationToken.None);
        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
    }

    [Test]
    public async Task A_node_that_is_killed_while_its_limit_is_removed_is_restarted()
    {
        await using var kernel = new OwnKernel();
        await using var node = await LoneNode.StartAsync();
        var killed = node.Process!.Pid;
        var world = new MemoryWorld(kernel, refuseToLift: process => Signal.Kill.SendTo(process.Pid));
        var effect =
            await new MemoryInjector(world, node.Alone, node).ApplyAsync(new Fault.ReleaseMemory([node.Id]), CancellationToken.None);
        Assert.That((effect.Confirmed, node.Process.IsAlive, node.Process.Pid == killed), Is.EqualTo((true, true, false)), effect.Evidence);
        Assert.That(effect.Evidence, Does.Contain("was down (ended with code 137)"));
    }

    [Test]
    public async Task A_failure_to_remove_the_limit_of_a_running_node_is_an_error()
    {
        await using var kernel = new OwnKernel();
        await using var node = await LoneNode.StartAsync();
        var injector = new MemoryInjector(new MemoryWorld(kernel, refuseToLift: _ => { }), node.Alone, node);
        Assert.That(() => injector.ApplyAsync(new Fault.ReleaseMemory([node.Id]), CancellationToken.None), Throws.TypeOf<KernelException>());
    }

    [Test]
    public async Task The_probe_finds_that_memory_faults_are_available_and_leaves_no_cgroup()
    {
        await using var kernel = new OwnKernel();
        var ability = await kernel.AskAsync(new TryLimitingMemory(), CancellationToken.None);
        Assert.That(ability.Works, Is.True, ability.Words);
        Assert.That(MemoryHierarchy.Find() is { } hierarchy ? Directory.GetDirectories(hierarchy.Root, $"{MemoryGroup.Prefix}trial*") : ["none"], Is.Empty);
    }

    /// <summary>Keeps the node busy, because an idle node needs no memory.</summary>
    private static async Task AskOnAsync(LoneNode node, CancellationToken over)
    {
        while (!over.IsCancellationRequested)
            await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => node.Api.IsHealthyAsync(CancellationToken.None)));
    }
}
