using System.Collections.Immutable;
using RaftTorture.Linux.Firewall;
using RaftTorture.Linux.LinkProbes;
using RaftTorture.Linux.Packets;
using RaftTorture.Linux.Programs;
using RaftTorture.Linux.Sysctls;
using RaftTorture.Scenarios.Faults;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests;

/// <summary>Tests the packet queue on a real bridge, with probes that are independent of it. Bounds are six standard deviations.</summary>
[FullTier]
public sealed class PacketQueueTests
{
    private const int Count = 400;

    private static readonly Link There = new("n1", "n2");
    private static readonly Link Back = new("n2", "n1");
    private static readonly PacketShape Open = new(0, 0, null, 0, 0, 0, 0, 0);

    [Test]
    public async Task A_delay_holds_every_packet_of_its_direction_and_no_other()
    {
        var (there, back) = await MeasureAsync(Open with { DelayMs = 80 });
        Assert.That((there.Received, there.Reordered), Is.EqualTo((Count, 0)));
        Assert.That(there.LeastMs, Is.GreaterThanOrEqualTo(80));
        Assert.That(back.LeastMs, Is.LessThan(40));
    }

    [Test]
    public async Task Jitter_stays_within_its_bounds_and_keeps_the_order()
    {
        var (there, _) = await MeasureAsync(Open with { DelayMs = 60, JitterMs = 20 });
        Assert.That((there.Received, there.Reordered), Is.EqualTo((Count, 0)));
        Assert.That(there.LeastMs, Is.InRange(40, 75));
    }

    [Test]
    public async Task The_requested_share_of_packets_is_lost()
    {
        var (there, back) = await MeasureAsync(Open with { LossPercent = 20 });
        Assert.That(there.Lost, Is.InRange(32, 128));
        Assert.That(back.Lost, Is.Zero);
    }

    [Test]
    public async Task The_requested_share_of_packets_is_duplicated()
    {
        var (there, _) = await MeasureAsync(Open with { DuplicatePercent = 20 });
        Assert.That((there.Received, there.Lost), Is.EqualTo((Count, 0)));
        Assert.That(there.Duplicated, Is.InRange(32, 128));
    }

    [Test]
    public async Task The_requested_share_of_packets_overtakes_the_delayed_ones()
    {
        var (there, _) = await MeasureAsync(Open with { DelayMs = 30, ReorderPercent = 20 });
        Assert.That(there.Received, Is.EqualTo(Count));
        Assert.That(there.DelaysMs.Count(ms => ms < 25), Is.InRange(32, 128));
        Assert.That(there.Reordered, Is.Positive);
    }

    [Test]
    public async Task The_requested_share_of_packets_is_corrupted()
    {
        var (there, _) = await MeasureAsync(Open with { CorruptPercent = 20 });
        Assert.That(there.Corrupt, Is.InRange(32, 128));
        Assert.That(there.Lost, Is.Zero);
    }

    [Test]
    public async Task A_link_is_no_faster_than_its_rate_limit()
    {
        var (there, _) = await MeasureAsync(Open with { BytesPerSecond = 100_000 }, new ProbeTrain(50, 0, 972, 1500));
        Assert.That(there.Received, Is.EqualTo(50));
        // Either measure may be too short on a busy machine: the span if the first packet is seen late, and the delay if the last one is
        // sent late.
        Assert.That(Math.Max(there.SpanMs, there.MostMs), Is.GreaterThanOrEqualTo(485), "49 packets of 1000 bytes");
    }

    [Test]
    public async Task Ending_a_fault_releases_held_packets_and_a_new_fault_can_follow()
    {
        await using var network = await BridgeNetwork.MakeAsync(2);
        await ShapeAsync(network, Open with { DelayMs = 600_000 });
        var probes = network.ProbeAsync([There], new ProbeTrain(5, 0, 64, 20_000, Enough: 5));
        while ((await network.Kernel.AskAsync(new CountPackets(), default)).Seen < 5)
            await Task.Yield();
        var took = await ShapeAsync(network, null);
        Assert.That((await probes).Total.Received, Is.EqualTo(5));
        TestContext.Out.WriteLine($"ended in {took:0} ms");
        await ShapeAsync(network, Open with { LossPercent = 100 });
        Assert.That((await network.ProbeAsync([There], new ProbeTrain(5, 0, 64, 100))).Total.Received, Is.Zero);
    }

    [Test]
    public async Task A_cut_link_also_drops_packets_that_were_held_or_duplicated()
    {
        await using var network = await BridgeNetwork.MakeAsync(2);
        await ShapeAsync(network, Open with { DelayMs = 600_000, DuplicatePercent = 100 });
        var probes = network.ProbeAsync([There], new ProbeTrain(5, 0, 64, 2000));
        while ((await network.Kernel.AskAsync(new CountPackets(), default)).Seen < 5)
            await Task.Yield();
        await network.Kernel.AskAsync(new ApplyCuts(Cuts.None with { Packets = [PairOf(network, There)] }), default);
        await ShapeAsync(network, null);
        Assert.That((await probes).Total, Has.Property("Received").Zero.And.Property("Duplicated").Zero);
        Assert.That((await network.Kernel.AskAsync(new ReadFirewall(), default)).DroppedPackets, Is.EqualTo(10), "5 packets and 5 copies");
    }

    [Test]
    public async Task Only_the_rules_of_a_killed_harness_are_removed_by_a_sweep()
    {
        await using var network = await BridgeNetwork.MakeAsync(2);
        await network.Kernel.DemandAsync("iptables-restore", ["--noflush"], QueueRules.Add(6, [PairOf(network, There)]), default);
        await ShapeAsync(network, Open with { LossPercent = 100 });
        Assert.That(await network.Kernel.AskAsync(new SweepPacketRules(), default), Is.EqualTo(1));
        Assert.That((await network.ProbeAsync([There], new ProbeTrain(5, 0, 64, 100))).Total.Received, Is.Zero);
        await ShapeAsync(network, null);
        Assert.That(await network.Kernel.DemandAsync("iptables", ["-t", "raw", "-S"], null, default), Does.Not.Contain("RAFTTORTURE"));
    }

    [Test]
    public async Task The_probe_finds_that_packet_faults_work_and_leaves_no_rule()
    {
        await using var network = await BridgeNetwork.MakeAsync(1);
        var ability = await network.Kernel.AskAsync(new TryPackets(), default);
        Assert.That(ability.Works, Is.True, ability.Words);
        Assert.That(await network.Kernel.DemandAsync("iptables", ["-t", "raw", "-S"], null, default), Does.Not.Contain("RAFTTORTURE"));
    }

    [Test]
    public async Task Filtering_is_enabled_for_the_bridge_of_the_run_without_changing_the_setting_of_the_machine()
    {
        const string setting = "net.bridge.bridge-nf-call-iptables";
        await using var network = await BridgeNetwork.MakeAsync(2);
        await network.Kernel.DemandAsync("tee", [$"/proc/sys/{setting.Replace('.', '/')}"], "0", default);
        await network.Kernel.AskAsync(new TryFirewall(), default);
        await ShapeAsync(network, Open with { LossPercent = 100 });
        Assert.That((await network.ProbeAsync([There], new ProbeTrain(500, 10, 64, 5000, Enough: 1))).Total.Received, Is.Positive);

        await network.Kernel.AskAsync(new FilterBridge(network.AddressOf("n1")), default);

        Assert.That((await network.ProbeAsync([There], new ProbeTrain(5, 0, 64, 100))).Total.Received, Is.Zero);
        Assert.That(await network.Kernel.AskAsync(new ReadSysctl(setting), default), Is.EqualTo("0"));
    }

    private static async Task<(Arrivals There, Arrivals Back)> MeasureAsync(PacketShape shape, ProbeTrain? train = null)
    {
        await using var network = await BridgeNetwork.MakeAsync(2);
        var took = await ShapeAsync(network, shape);
        var seen = await network.ProbeAsync([There, Back], train ?? new ProbeTrain(Count, GapMs: 1, Bytes: 200, PatienceMs: 500));
        TestContext.Out.WriteLine($"in force after {took:0} ms; there: {seen.Links[0].Arrivals}; back: {seen.Links[1].Arrivals}");
        return (seen.Links[0].Arrivals, seen.Links[1].Arrivals);
    }

    private static async Task<double> ShapeAsync(BridgeNetwork network, PacketShape? shape)
    {
        Require.Programs("iptables", "iptables-restore");
        ImmutableArray<ShapedPair> pairs = shape is null ? [] : [new ShapedPair(PairOf(network, There), shape)];
        return await network.Kernel.AskAsync(new ShapePackets(pairs, Seed: 1), default);
    }

    private static AddressPair PairOf(BridgeNetwork network, Link link) => new(network.AddressOf(link.From), network.AddressOf(link.To));
}
