using RaftTorture.Linux;
using RaftTorture.Linux.Disks;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Faults;

namespace RaftTorture.Worlds.Tests.Worlds;

[Platform("Linux"), FullTier]
public sealed class DiskInjectorTests
{
    private const int DelayMs = 300;

    [TestCase(DiskTrouble.Full, "No space left on device")]
    [TestCase(DiskTrouble.Slow, "ms before the fault, then ")]
    [TestCase(DiskTrouble.Hung, "timed out")]
    [TestCase(DiskTrouble.Failing, "Input/output error")]
    public async Task A_disk_fault_and_its_repair_are_confirmed_by_a_test_write(DiskTrouble trouble, string words)
    {
        await using var rig = await DiskRig.StartAsync();
        var injector = InjectorOf(rig);
        var broken = await ApplyAsync(injector, new Fault.BreakDisk(["n1"], trouble, trouble == DiskTrouble.Slow ? DelayMs : 0));
        var mended = await ApplyAsync(injector, new Fault.MendDisk(["n1"]));
        Assert.That(broken.Confirmed, Is.True, broken.Evidence);
        Assert.That(broken.Evidence, Does.Contain(words));
        Assert.That(mended.Confirmed, Is.True, mended.Evidence);
        await File.WriteAllTextAsync(rig.PathOf("word"), "it can be written again");
    }

    [TestCase(DiskTrouble.Full, typeof(FillDisk))]
    [TestCase(DiskTrouble.Slow, typeof(SlowDisk))]
    [TestCase(DiskTrouble.Hung, typeof(FreezeFilesystem))]
    [TestCase(DiskTrouble.Failing, typeof(FailFilesystem))]
    public async Task A_disk_fault_that_has_no_effect_is_not_confirmed(DiskTrouble trouble, Type lever)
    {
        await using var rig = await DiskRig.StartAsync(lever);
        var effect = await ApplyAsync(InjectorOf(rig), new Fault.BreakDisk(["n1"], trouble, 10 * DelayMs));
        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
    }

    [TestCase(DiskTrouble.Full, typeof(RestoreFreeSpace))]
    [TestCase(DiskTrouble.Hung, typeof(ThawFilesystem))]
    public async Task A_disk_repair_that_has_no_effect_is_not_confirmed(DiskTrouble trouble, Type lever)
    {
        await using var rig = await DiskRig.StartAsync(lever);
        var injector = InjectorOf(rig);
        await ApplyAsync(injector, new Fault.BreakDisk(["n1"], trouble));
        var effect = await ApplyAsync(injector, new Fault.MendDisk(["n1"]));
        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
    }

    [Test]
    public async Task A_full_disk_is_filled_again_if_the_node_frees_blocks()
    {
        await using var rig = await DiskRig.StartAsync();
        await File.WriteAllBytesAsync(rig.PathOf("state"), new byte[1 << 20]);
        var kernel = new DeletingKernel(rig.Kernel, rig.PathOf("state"));

        var effect = await ApplyAsync(new(kernel, rig.Node.Alone, rig.DiskOf, rig), new Fault.BreakDisk(["n1"], DiskTrouble.Full));

        Assert.That((effect.Confirmed, kernel.Fills > 1), Is.EqualTo((true, true)), effect.Evidence);
    }

    [Test]
    public async Task A_failing_disk_loses_nothing_that_was_written_before()
    {
        await using var rig = await DiskRig.StartAsync();
        await File.WriteAllTextAsync(rig.PathOf("log"), "its flush may be in progress");

        await ApplyAsync(InjectorOf(rig), new Fault.BreakDisk(["n1"], DiskTrouble.Failing));
        await ApplyAsync(InjectorOf(rig), new Fault.MendDisk(["n1"]));

        Assert.That(await File.ReadAllTextAsync(rig.PathOf("log")), Is.EqualTo("its flush may be in progress"));
    }

    [Test]
    public async Task A_node_may_exit_during_a_disk_fault_but_not_after_its_repair()
    {
        await using var rig = await DiskRig.StartAsync();
        var injector = InjectorOf(rig);
        await ApplyAsync(injector, new Fault.BreakDisk(["n1"], DiskTrouble.Full));
        Assert.That(rig.Node.Process!.IsEndExpected, Is.True);
        await ApplyAsync(injector, new Fault.MendDisk(["n1"]));
        Assert.That(rig.Node.Process!.IsEndExpected, Is.False);
    }

    private static DiskInjector InjectorOf(DiskRig rig) => new(rig.Kernel, rig.Node.Alone, rig.DiskOf, rig);

    private static async Task<FaultEffect> ApplyAsync(DiskInjector injector, Fault fault)
    {
        var effect = await injector.ApplyAsync(fault, default);
        TestContext.Out.WriteLine(effect.Evidence);
        return effect;
    }

    /// <summary>Deletes a file as soon as the disk is full, as a node does that replaces its state.</summary>
    private sealed class DeletingKernel(IKernel kernel, string path) : IKernel
    {
        public int Fills { get; private set; }

        public async Task<TReply> AskAsync<TReply>(KernelRequest<TReply> request, CancellationToken cancellation)
            where TReply : notnull
        {
            var reply = await kernel.AskAsync(request, cancellation);
            if (request is FillDisk && ++Fills == 1)
                File.Delete(path);
            return reply;
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
