using RaftTorture.Linux;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Processes;
using RaftTorture.Scenarios.Faults;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Faults;

namespace RaftTorture.Worlds.Tests.Worlds;

[Platform("Linux")]
public sealed class CpuInjectorTests
{
    [TestCase(5)]
    [TestCase(30)]
    [Slow]
    public async Task A_CPU_limit_and_its_release_are_confirmed_by_process_samples_and_response_times(int percent)
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new OwnKernel();
        var injector = Injector(kernel, node);
        var starved = await injector.ApplyAsync(new Fault.StarveCpu([node.Id], percent), CancellationToken.None);
        var released = await injector.ApplyAsync(new Fault.ReleaseCpu([node.Id]), CancellationToken.None);
        TestContext.Out.WriteLine($"{starved.Evidence}\n{released.Evidence}");
        Assert.That((starved.Confirmed, released.Confirmed), Is.EqualTo((true, true)), $"{starved.Evidence} / {released.Evidence}");
    }

    [Test, Slow]
    public async Task A_brief_stall_before_the_fault_does_not_hide_its_effect()
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new OwnKernel();
        await node.SendAsync(Signal.Stop, CancellationToken.None);

        var starving = Injector(kernel, node).ApplyAsync(new Fault.StarveCpu([node.Id], 30), CancellationToken.None);
        await Task.Delay(400);
        await node.SendAsync(Signal.Continue, CancellationToken.None);

        var effect = await starving;
        Assert.That(effect.Confirmed, effect.Evidence);
    }

    /// <remarks>Response times prove nothing here, because the kernel accepts connections at once even for a stopped process.</remarks>
    [Test]
    public async Task A_CPU_limit_is_confirmed_by_process_samples_alone_if_only_the_port_is_probed()
    {
        await using var node = await LoneNode.StartAsync();
        node.AnswersWhenReady = false;
        await using var kernel = new OwnKernel();
        var effect = await Injector(kernel, node).ApplyAsync(new Fault.StarveCpu([node.Id], 10), CancellationToken.None);
        Assert.That(effect.Confirmed, effect.Evidence);
    }

    [Test]
    public async Task A_CPU_limit_that_has_no_effect_is_not_confirmed()
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new LazyKernel(typeof(LimitProcessor));
        var effect = await Injector(kernel, node).ApplyAsync(new Fault.StarveCpu([node.Id], 10), CancellationToken.None);
        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
    }

    [Test, Slow]
    public async Task A_release_that_does_nothing_is_not_confirmed()
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new LazyKernel(typeof(RemoveProcessorLimit));
        var injector = Injector(kernel, node);
        await injector.ApplyAsync(new Fault.StarveCpu([node.Id], 10), CancellationToken.None);
        var effect = await injector.ApplyAsync(new Fault.ReleaseCpu([node.Id]), CancellationToken.None);
        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
    }

    [Test]
    public async Task A_paused_node_does_not_confirm_a_CPU_limit()
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new LazyKernel(typeof(LimitProcessor));
        await node.SendAsync(Signal.Stop, CancellationToken.None);
        var effect = await Injector(kernel, node).ApplyAsync(new Fault.StarveCpu([node.Id], 10), CancellationToken.None);
        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
    }

    [Test]
    public async Task A_slow_start_restarts_the_node_under_a_CPU_limit_and_is_confirmed()
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new OwnKernel();
        var injector = Injector(kernel, node);
        var before = node.Process!.Pid;
        var slow = await injector.ApplyAsync(new Fault.StarveCpu([node.Id], 25, FromStart: true), CancellationToken.None);
        var released = await injector.ApplyAsync(new Fault.ReleaseCpu([node.Id]), CancellationToken.None);
        TestContext.Out.WriteLine($"{slow.Evidence}\n{released.Evidence}");
        Assert.That((slow.Confirmed, released.Confirmed), Is.EqualTo((true, true)), $"{slow.Evidence} / {released.Evidence}");
        Assert.That(node.Process!.Pid, Is.Not.EqualTo(before));
    }

    [Test]
    public async Task Disposing_the_kernel_removes_all_CPU_limits()
    {
        await using var node = await LoneNode.StartAsync();
        var kernel = new OwnKernel();
        await kernel.AskAsync(new LimitProcessor(node.Process!.Pid, 1), CancellationToken.None);
        await Eventually.IsTrue(() => ProcStat.Read(node.Process.Pid) is { IsStopped: true }, "it is stopped");
        await kernel.DisposeAsync();
        await using var other = new OwnKernel();
        var watch = await other.AskAsync(new SampleProcess(node.Process.Pid, 300), CancellationToken.None);
        Assert.That(watch.Stopped, Is.Zero);
    }

    [Test]
    public async Task The_probe_finds_that_CPU_faults_are_available()
    {
        await using var kernel = new OwnKernel();
        Assert.That(await kernel.AskAsync(new TryStopping(), CancellationToken.None),
            Is.EqualTo(new Ability(true, "SIGSTOP and SIGCONT, ten times a second")));
    }

    private static CpuInjector Injector(IKernel kernel, LoneNode node) => new(kernel, node.Alone, node, node);
}
