using System.Collections.Immutable;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Scenarios.Tests.Faults;

/// <summary>Tests the generators of clock, disk, memory, CPU, restart and network faults.</summary>
public sealed class MachineFaultTests
{
    private static readonly ImmutableArray<string> Nodes = ["n1", "n2", "n3", "n4", "n5"];
    private static readonly ClusterView Calm = new("n1", []) { Primaries = ["n1", "n4"] };

    [Test]
    public void Clocks_jump_from_ten_milliseconds_to_minutes_both_ways()
    {
        var jumps = Draw<Fault.BumpClock>(ClockFaultGenerator.Among(["bump"], ["one"])).Select(fault => fault.OffsetMs).ToList();

        Assert.That(jumps.Select(Math.Abs).Min(), Is.EqualTo(11));
        Assert.That(jumps.Select(Math.Abs).Max(), Is.EqualTo(287_626));
        Assert.That(jumps.Count(jump => jump < 0), Is.InRange(100, 300));
    }

    [Test]
    public void Clock_strobes_and_drifts_stay_within_the_measurable_range()
    {
        var strobes = Draw<Fault.StrobeClock>(ClockFaultGenerator.Among(["strobe"], ["one"])).ToList();
        var drifts = Draw<Fault.DriftClock>(ClockFaultGenerator.Among(["drift"], ["one"])).ToList();

        Assert.That(strobes.Select(fault => Math.Abs(fault.DeltaMs)), Has.All.InRange(4, 8192));
        Assert.That(strobes.Select(fault => fault.PeriodMs), Has.All.InRange(1, 1024));
        Assert.That(drifts.Select(fault => Math.Abs(fault.Ppm)), Has.All.InRange(50_000, 1_000_000));
        Assert.That(drifts.Select(fault => fault.IsMonotonicToo).Distinct().Count(), Is.EqualTo(2));
    }

    [Test]
    public void Clock_faults_may_overlap_but_skip_nodes_that_are_down()
    {
        var view = new ClusterView("n1", [new Fault.BumpClock(["n1"], 100), new Fault.Kill(["n2"])]);
        var struck = Draw<Fault.BumpClock>(ClockFaultGenerator.Among(["bump"], NodeTargets.Choices), view).SelectMany(fault => fault.Nodes).Distinct();

        Assert.That(struck, Is.EquivalentTo(new[] { "n1", "n3", "n4", "n5" }));
    }

    [Test]
    public void A_clock_is_reset_only_when_its_node_is_not_paused()
    {
        var wrong = new FaultCycle(Nodes, (_, _, ref _) => new Fault.BumpClock(["n1"], 100), new SeededRandom(1)).Next(new Context(0, 0, [0])) as Step<Fault>.Emit;
        var paused = Calm with { InForce = [new Fault.Pause(["n1", "n2"])] };

        Assert.That(wrong!.Then.Next(new Context(0, 0, [0]) { Cluster = paused }), Is.InstanceOf<Step<Fault>.Pending>());
        Assert.That(wrong.Then.Next(new Context(0, 0, [0]) { Cluster = Calm with { InForce = [new Fault.Pause(["n2"])] } }), Is.InstanceOf<Step<Fault>.Emit>());
        Assert.That(FaultKind.Clock, Is.GreaterThan(FaultKind.Pause), "at the end too");
    }

    [Test]
    public void Power_cuts_mostly_lose_writes_and_sometimes_tear_them()
    {
        var tails = Draw<Fault.CutPower>(NodeFaults.Power(NodeFaults.PowerTails, ["one"])).CountBy(fault => fault.Tail).ToDictionary();

        Assert.That(tails[PowerTail.Lost], Is.GreaterThan(tails[PowerTail.Torn] * 2));
        Assert.That(Draw<Fault.CutPower>(NodeFaults.Power(["torn"], ["one"])), Has.All.Property("Tail").EqualTo(PowerTail.Torn));
    }

    [Test]
    public void All_disk_faults_are_generated_and_only_slow_disks_have_a_delay()
    {
        var broken = Draw<Fault.BreakDisk>(NodeFaults.Disk(NodeFaults.DiskTroubles, ["one"])).ToList();

        Assert.That(broken.Select(fault => fault.Trouble).Distinct(), Is.EquivalentTo(Enum.GetValues<DiskTrouble>()));
        Assert.That(broken.Where(fault => fault.Trouble == DiskTrouble.Slow).Select(fault => fault.DelayMs), Has.All.InRange(50, 500));
        Assert.That(broken.Where(fault => fault.Trouble != DiskTrouble.Slow).Select(fault => fault.DelayMs), Has.All.Zero);
    }

    [TestCase(0, new[] { 1, 2 })]
    [TestCase(1, new[] { 1 })]
    [TestCase(2, new int[0])]
    public void At_most_a_strict_minority_is_damaged_or_unavailable(int away, int[] counts)
    {
        var view = Calm with { InForce = [new Fault.Pause([.. Nodes.Take(away)])] };
        var damaged = Draw<Fault.Corrupt>(CorruptionFaultGenerator.Among(CorruptionFaultGenerator.Damages, CorruptionFaultGenerator.Choices), view);

        Assert.That(damaged.Select(fault => fault.Nodes.Length).Distinct(), Is.EquivalentTo(counts));
    }

    [TestCase(new[] { "n2" }, 5)]
    [TestCase(new[] { "n2", "n4" }, 2)]
    public void Corruption_of_an_external_system_hits_the_same_minority_of_nodes_for_the_whole_run(string[] before, int candidates)
    {
        var draw = CorruptionFaultGenerator.For(new Plan { System = "etcd", Seed = 1 }, CorruptionFaultGenerator.Choices);

        var faults = Draw<Fault.Corrupt>(draw, Calm with { Damaged = [.. before] });

        Assert.That(faults.Select(fault => fault.Nodes.Union(before).Count()), Has.All.AtMost(2));
        Assert.That(faults.SelectMany(fault => fault.Nodes).Distinct().Count(), Is.EqualTo(candidates));
        Assert.That(faults.Select(fault => fault.Damage).Distinct(), Is.EquivalentTo(new[] { DataDamage.BitFlip, DataDamage.Truncate }));
    }

    [Test]
    public void A_node_that_stays_damaged_is_spared_other_faults() => Assert.That(
        Draw<Fault.Kill>(NodeFaults.Kill(["all"]), Calm with { Damaged = ["n2"] })[0].Nodes, Is.EquivalentTo(Nodes.Remove("n2")));

    [Test]
    public void A_removed_member_counts_towards_the_damaged_minority()
    {
        var view = Calm with { InForce = [new Fault.Replace("n3"), new Fault.Kill(["n2"])] };

        Assert.That(Draw<Fault>(CorruptionFaultGenerator.Among(CorruptionFaultGenerator.Damages, CorruptionFaultGenerator.Choices), view), Is.Empty);
    }

    [Test]
    public void An_unrecovered_node_is_repaired_before_another_is_damaged()
    {
        var open = new Fault.Corrupt(["n2"], DataDamage.Wipe, 1);
        var draw = CorruptionFaultGenerator.Among(CorruptionFaultGenerator.Damages, CorruptionFaultGenerator.Choices);

        Assert.That(Draw<Fault>(draw, Calm with { InForce = [open] }).Distinct(), Is.EqualTo(new[] { open.Heal }));
        Assert.That(Draw<Fault>(draw, Calm with { InForce = [open], IsLeaderless = true }), Is.Empty);
    }

    [Test]
    public void A_node_that_starts_under_a_CPU_limit_gets_at_least_ten_percent()
    {
        var starved = Draw<Fault.StarveCpu>(NodeFaults.Cpu(["one"])).ToList();

        Assert.That(starved.Where(fault => fault.FromStart).Select(fault => fault.Percent).Min(), Is.EqualTo(10));
        Assert.That(starved.Select(fault => fault.Percent).Min(), Is.EqualTo(1));
        Assert.That(starved.Select(fault => fault.Percent).Max(), Is.EqualTo(30));
    }

    [Test]
    public void Memory_is_squeezed_to_about_what_is_used() =>
        Assert.That(Draw<Fault.SqueezeMemory>(NodeFaults.Memory(["one"])).Select(fault => fault.Percent), Has.All.InRange(90, 110));

    [Test]
    public void Restart_storms_are_quick_and_rolling_restarts_cover_all_running_nodes()
    {
        var view = Calm with { InForce = [new Fault.Pause(["n5"])] };
        var storms = Draw<Fault.RestartStorm>(OperatorFaults.Restart(hasOtherVersion: false, NodeTargets.Choices)).ToList();
        var rolling = Draw<Fault.RollingRestart>(OperatorFaults.Restart(hasOtherVersion: false, NodeTargets.Choices), view).ToList();

        Assert.That(storms.Select(fault => (fault.Times, fault.GapMs)), Has.All.Matches<(int Times, int GapMs)>(life => life is { Times: >= 3 and <= 8, GapMs: >= 50 and <= 500 }));
        Assert.That(rolling, Has.All.Matches<Fault.RollingRestart>(fault => fault!.Nodes.Order().SequenceEqual(["n1", "n2", "n3", "n4"])));
    }

    [TestCase(false, new[] { "rolling-restart" })]
    [TestCase(true, new[] { "rolling-restart", "upgrade", "downgrade" })]
    public void Upgrades_and_downgrades_need_a_second_version(bool hasOther, string[] names) =>
        Assert.That(Draw<Fault.RollingRestart>(OperatorFaults.Restart(hasOther, ["one"])).Select(fault => fault.F).Distinct(),
            Is.EquivalentTo(names));

    [Test]
    public void Packet_faults_combine_all_behaviours()
    {
        var packets = Draw<Fault.Packet>(PacketFaultGenerator.Among(PacketFaultGenerator.Behaviors)).ToList();

        Assert.That(packets.Count(fault => fault.LossPercent == 20 && fault.DuplicatePercent == 20 && fault.CorruptPercent == 20), Is.Positive);
        Assert.That(packets.Where(fault => fault.ReorderPercent > 0), Has.All.Property("DelayMs").Positive);
        Assert.That(packets.Count(fault => fault is { DelayMs: 0, BytesPerSecond: 125_000 }), Is.Positive);
    }

    [Test]
    public void Packet_faults_need_a_link_that_is_not_partitioned()
    {
        var isolated = new Fault.Partition("one", PartitionShapes.Isolate([.. Nodes], "n1"));
        var all = new Fault.Partition("each for itself", [.. Nodes.SelectMany(node => PartitionShapes.Isolate([.. Nodes], node)).Distinct()]);
        var draw = PacketFaultGenerator.Among(PacketFaultGenerator.Behaviors);

        var packets = Draw<Fault.Packet>(draw, Calm with { InForce = [isolated] });
        Assert.That(packets, Has.Count.Positive.And.All.Matches<Fault.Packet>(packet => packet!.Links.Except(isolated.Cut).Any()));
        Assert.That(Draw<Fault.Packet>(draw, Calm with { InForce = [all] }), Is.Empty);
        Assert.That(Draw<Fault.Packet>(draw, Calm with { InForce = [all with { Mode = CutMode.Requests }] }), Is.Not.Empty);
    }

    [Test]
    public void Packets_are_healed_once_a_partition_lets_a_probe_through()
    {
        var packet = new Fault.Packet([new("n1", "n2")], 50, 10);
        var slow = new FaultCycle(Nodes, (_, _, ref _) => packet, new SeededRandom(1)).Next(new Context(0, 0, [0])) as Step<Fault>.Emit;
        var parted = Calm with { InForce = [packet, new Fault.Partition("one", packet.Links)] };

        Assert.That(slow!.Then.Next(new Context(0, 0, [0]) { Cluster = parted }), Is.InstanceOf<Step<Fault>.Pending>());
        Assert.That(slow.Then.Next(new Context(0, 0, [0]) { Cluster = Calm with { InForce = [packet] } }), Is.InstanceOf<Step<Fault>.Emit>());
        Assert.That(FaultKind.Packet, Is.GreaterThan(FaultKind.Partition), "at the end too");
    }

    [Test]
    public void There_is_one_partition_at_a_time() =>
        Assert.That(Draw<Fault>(PartitionFaultGenerator.Among(isOfPackets: true, PartitionFaultGenerator.Shapes), Calm with { InForce = [new Fault.Partition("one", [new("n1", "n2")])] }), Is.Empty);

    [Test]
    public void A_one_way_packet_partition_drops_packets_or_requests_and_never_resets()
    {
        var cuts = Draw<Fault.Partition>(PartitionFaultGenerator.Among(isOfPackets: true, PartitionFaultGenerator.Shapes)).ToList();

        Assert.That(cuts.Where(fault => fault.Mode == CutMode.Requests).Select(fault => fault.Shape).Distinct(), Is.EqualTo(new[] { "one-way" }));
        Assert.That(cuts, Has.None.Property("Mode").EqualTo(CutMode.Reset));
    }

    [Test]
    public void The_primaries_target_selects_all_nodes_that_claim_to_lead()
    {
        var killed = Draw<Fault.Kill>(NodeFaults.Kill(["primaries"])).First();

        Assert.That(killed.Nodes, Is.EquivalentTo(new[] { "n1", "n4" }));
    }

    [Test]
    public void A_member_is_replaced_half_the_time_and_only_if_the_cluster_tolerates_a_lost_disk()
    {
        var gone = Calm with { InForce = [new Fault.Kill(["n2", "n3"])] };
        var draw = OperatorFaults.Membership(mayStay: true, mayReplace: true, OperatorFaults.MembershipTargets);

        Assert.That(Draw<Fault.Replace>(draw), Has.Count.InRange(120, 280));
        Assert.That(Draw<Fault.Replace>(draw, gone), Is.Empty);
        Assert.That(Draw<Fault>(draw, Calm with { InForce = [new Fault.Replace("n3")] }).Distinct(), Is.EqualTo(new[] { new Fault.Grow("n3") }));
    }

    [Test]
    public void A_system_whose_members_exit_when_removed_gets_replacements_and_no_plain_removals()
    {
        var gone = Calm with { InForce = [new Fault.Kill(["n2", "n3"])] };
        var draw = OperatorFaults.Membership(mayStay: false, mayReplace: true, OperatorFaults.MembershipTargets);

        Assert.That(Draw<Fault>(draw), Is.Not.Empty.And.All.InstanceOf<Fault.Replace>());
        Assert.That(Draw<Fault>(draw, gone), Is.Empty);
    }

    private static List<T> Draw<T>(DrawFault draw, ClusterView? view = null)
        where T : Fault
    {
        var random = new SeededRandom(9);
        return [.. Enumerable.Range(0, 400).Select(_ => draw(Nodes, view ?? Calm, ref random)).OfType<T>()];
    }
}
