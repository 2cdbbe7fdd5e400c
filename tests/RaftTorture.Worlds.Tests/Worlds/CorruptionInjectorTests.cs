using RaftTorture.Linux.Disks;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Systems;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Faults;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Tests.Worlds;

[Platform("Linux"), FullTier]
public sealed class CorruptionInjectorTests
{
    [Test]
    public async Task The_evidence_of_a_corruption_has_the_damage_and_the_outcome_of_the_restart()
    {
        await using var rig = await DiskRig.StartAsync();
        await File.WriteAllBytesAsync(rig.PathOf("log"), new byte[1000]);
        var effect = await ApplyAsync(rig, nodes: 3, new Fault.Corrupt(["n1"], DataDamage.BitFlip, Seed: 5));
        Assert.That(effect.Confirmed, Is.True, effect.Evidence);
        Assert.That(effect.Evidence, Does.Contain("was flipped").And.Contain("after a restart it was ready in"));
    }

    [Test]
    public async Task The_evidence_quotes_the_log_of_a_node_that_rejects_its_damaged_data()
    {
        await using var rig = await DiskRig.StartAsync();
        await File.WriteAllTextAsync(rig.PathOf(FakeNode.Cheese), "of the first sort");
        foreach (var other in Directory.GetFiles(rig.Disk.DataDirectory).Where(file => Path.GetFileName(file) != FakeNode.Cheese))
            File.Delete(other);
        var effect = await ApplyAsync(rig, nodes: 3, new Fault.Corrupt(["n1"], DataDamage.Truncate, Seed: 6));
        Assert.That(effect.Confirmed, Is.True, effect.Evidence);
        Assert.That(effect.Evidence, Does.Contain("it failed to restart").And.Contain("the disk is made of cheese"));
    }

    [Test]
    public async Task A_wiped_disk_is_empty()
    {
        await using var rig = await DiskRig.StartAsync();
        await File.WriteAllTextAsync(rig.PathOf("log"), "gone soon");
        var effect = await ApplyAsync(rig, nodes: 3, new Fault.Corrupt(["n1"], DataDamage.Wipe, Seed: 7));
        Assert.That(effect.Confirmed, Is.True, effect.Evidence);
        Assert.That(File.Exists(rig.PathOf("log")), Is.False);
    }

    [Test]
    public async Task A_wipe_that_has_no_effect_is_not_confirmed()
    {
        await using var rig = await DiskRig.StartAsync(typeof(FormatDisk));
        await File.WriteAllTextAsync(rig.PathOf("log"), "still there");
        var effect = await ApplyAsync(rig, nodes: 3, new Fault.Corrupt(["n1"], DataDamage.Wipe, Seed: 8));
        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
    }

    [Test]
    public async Task A_corruption_that_would_leave_no_intact_majority_is_refused()
    {
        await using var rig = await DiskRig.StartAsync();
        await File.WriteAllTextAsync(rig.PathOf("log"), "left alone");
        var effect = await ApplyAsync(rig, nodes: 2, new Fault.Corrupt(["n1"], DataDamage.Wipe, Seed: 9));
        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
        Assert.That(await File.ReadAllTextAsync(rig.PathOf("log")), Is.EqualTo("left alone"));
    }

    [TestCase(DataDamage.Wipe, true)]
    [TestCase(DataDamage.BitFlip, false)]
    public async Task A_running_node_counts_as_repaired_only_if_no_undetected_damage_remains_on_its_disk(DataDamage damage, bool isMended)
    {
        await using var rig = await DiskRig.StartAsync();
        await File.WriteAllBytesAsync(rig.PathOf("log"), new byte[1000]);
        var injector = InjectorOf(rig, nodes: 3);
        await injector.ApplyAsync(new Fault.Corrupt(["n1"], damage, Seed: 10), default);
        var mended = await injector.ApplyAsync(new Fault.MendData(["n1"]), default);
        Assert.That(mended.Confirmed, Is.EqualTo(isMended), mended.Evidence); // a fake node cannot be replaced
        Assert.That((rig.Node.Process!.HasServed, rig.Node.Process.IsEndExpected), Is.EqualTo((true, !isMended)));
    }

    [TestCase("log", false)]
    [TestCase("absent", true)]
    public async Task After_damage_to_named_files_no_other_node_may_be_damaged(string glob, bool isOtherTried)
    {
        await using var rig = await DiskRig.StartAsync();
        await File.WriteAllTextAsync(rig.PathOf("log"), "some entries");
        var injector = InjectorOf(rig, nodes: 3, glob);
        var first = await injector.ApplyAsync(new Fault.Corrupt(["n1"], DataDamage.BitFlip, Seed: 11), default);
        var healed = await injector.ApplyAsync(new Fault.MendData(["n1"]), default);
        var second = await injector.ApplyAsync(new Fault.Corrupt(["n2"], DataDamage.BitFlip, Seed: 12), default);
        Assert.That((first.Confirmed, healed.Confirmed), Is.EqualTo((!isOtherTried, true)), $"{first.Evidence}; {healed.Evidence}");
        Assert.That(second.Evidence, Does.Contain(isOtherTried ? Fault.Corrupt.NoData : "nothing was done"));
    }

    private static CorruptionInjector InjectorOf(DiskRig rig, int nodes, params string[] files)
    {
        var all = Enumerable.Range(1, nodes).ToDictionary(number => $"n{number}", INode (_) => rig.Node);
        var membership = new MemberChanger(all, MembershipBehavior.Usual);
        var replacement = new MembershipInjector(all, rig.DiskOf, rig, membership);
        return new CorruptionInjector(rig.Kernel, all, rig.DiskOf, rig, replacement) { Files = [.. files] };
    }

    /// <summary>Applies a fault to a cluster in which the one real node stands for all nodes.</summary>
    private static async Task<FaultEffect> ApplyAsync(DiskRig rig, int nodes, Fault fault)
    {
        var effect = await InjectorOf(rig, nodes).ApplyAsync(fault, default);
        TestContext.Out.WriteLine(effect.Evidence);
        return effect;
    }
}
