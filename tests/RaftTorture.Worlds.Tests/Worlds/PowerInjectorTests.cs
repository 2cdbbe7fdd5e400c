using System.Diagnostics;
using RaftTorture.Linux;
using RaftTorture.Linux.Disks;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Faults;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Worlds.Tests.Worlds;

[Platform("Linux")]
public sealed class PowerInjectorTests
{
    [FullTier]
    [TestCase(PowerTail.Lost)]
    [TestCase(PowerTail.Torn)]
    public async Task A_power_cut_kills_the_node_and_loses_its_unsynced_data(PowerTail tail)
    {
        await using var rig = await DiskRig.StartAsync();
        await File.WriteAllTextAsync(rig.PathOf("unflushed"), "acknowledged too early");
        var effect = await ApplyAsync(rig, new Fault.CutPower(["n1"], tail));
        Assert.That(effect.Confirmed, Is.True, effect.Evidence);
        Assert.That(effect.Evidence, Does.Contain("lost 4096 unsynced bytes").And.Contain("kept 512 fsynced"));
        Assert.That(rig.Node.Process!.IsAlive, Is.False);
        Assert.That(File.Exists(rig.PathOf("unflushed")) ? await File.ReadAllTextAsync(rig.PathOf("unflushed")) : "", Is.Empty);
    }

    [Test, FullTier]
    public async Task A_power_cut_is_confirmed_although_another_namespace_has_a_copy_of_the_mount()
    {
        await using var rig = await DiskRig.StartAsync();
        var start = new ProcessStartInfo("unshare", ["--mount", "sh", "-c", "echo copied; cat"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using var other = Process.Start(start)!;
        await other.StandardOutput.ReadLineAsync();

        var effect = await ApplyAsync(rig, new Fault.CutPower(["n1"]));

        other.StandardInput.Close();
        Assert.That(effect.Confirmed, Is.True, effect.Evidence);
    }

    [Test, FullTier]
    public async Task A_node_is_killed_before_its_disk_is_shut_down_so_it_cannot_acknowledge_a_lost_fsync()
    {
        await using var rig = await DiskRig.StartAsync();
        var kernel = new ShutdownWatcher(rig.Kernel, () => rig.Node.Process!.Ended.WaitAsync(Hang.Limit));

        var effect = await new PowerInjector(kernel, rig.Node.Alone, rig.DiskOf, rig).ApplyAsync(new Fault.CutPower(["n1"]), default);

        Assert.That(effect.Confirmed, Is.True, effect.Evidence);
    }

    [Test, FullTier]
    public async Task A_node_restarts_when_the_power_is_restored()
    {
        await using var rig = await DiskRig.StartAsync();
        await ApplyAsync(rig, new Fault.CutPower(["n1"]));
        var effect = await ApplyAsync(rig, new Fault.RestorePower(["n1"]));
        Assert.That(effect.Confirmed, Is.True, effect.Evidence);
        Assert.That(rig.Node.Process!.IsAlive, Is.True);
    }

    [Test, FullTier]
    public async Task A_power_cut_that_loses_the_fsynced_marker_file_is_not_confirmed()
    {
        await using var rig = await DiskRig.StartAsync();
        var kernel = new ShutdownWatcher(rig.Kernel, () => rig.Kernel.AskAsync(new MarkDisk(rig.Disk.DataDirectory), default));

        var effect = await new PowerInjector(kernel, rig.Node.Alone, rig.DiskOf, rig).ApplyAsync(new Fault.CutPower(["n1"]), default);

        Assert.That(effect, Has.Property("Confirmed").False.And.Property("Evidence").Contains("the fsynced marker file is lost"));
    }

    [Test, FullTier]
    public async Task A_power_cut_that_loses_nothing_is_not_confirmed()
    {
        await using var rig = await DiskRig.StartAsync(typeof(ShutDownFilesystem));
        var effect = await ApplyAsync(rig, new Fault.CutPower(["n1"]));
        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
        Assert.That(effect.Evidence, Does.Contain("marker file survived: power was not cut"));
    }

    [Test]
    public async Task The_power_of_a_plain_directory_cannot_be_cut()
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new LazyKernel();
        var injector = new PowerInjector(kernel, node.Alone, endpoint => new PlainDisk(endpoint.DataDirectory), node);
        var effect = await injector.ApplyAsync(new Fault.CutPower(["n1"]), default);
        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
        Assert.That(effect.Evidence, Does.Contain("no file system of their own"));
    }

    private static async Task<FaultEffect> ApplyAsync(DiskRig rig, Fault fault)
    {
        var effect = await new PowerInjector(rig.Kernel, rig.Node.Alone, rig.DiskOf, rig).ApplyAsync(fault, default);
        TestContext.Out.WriteLine(effect.Evidence);
        return effect;
    }

    /// <summary>Waits for something before each shutdown of a file system.</summary>
    private sealed class ShutdownWatcher(IKernel kernel, Func<Task> beforeAsync) : IKernel
    {
        public async Task<TReply> AskAsync<TReply>(KernelRequest<TReply> request, CancellationToken cancellation)
            where TReply : notnull
        {
            if (request is ShutDownFilesystem)
                await beforeAsync();
            return await kernel.AskAsync(request, cancellation);
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
