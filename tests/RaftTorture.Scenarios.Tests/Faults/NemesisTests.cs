using System.Collections.Immutable;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Tests.Fakes;

namespace RaftTorture.Scenarios.Tests.Faults;

public sealed class NemesisTests
{
    private static readonly ImmutableArray<string> Nodes = ["n1", "n2", "n3", "n4", "n5"];
    private static readonly Plan Plan = new() { Seed = 3, Nemesis = ["all"], TimeLimitSeconds = 600 };

    [Test]
    public void The_same_seed_gives_the_same_faults_and_another_gives_others()
    {
        var schedule = Play(Plan);

        Assert.That(Play(Plan), Is.EqualTo(schedule));
        Assert.That(Play(Plan with { Seed = 4 }), Is.Not.EqualTo(schedule));
    }

    [Test]
    public void Each_fault_is_healed_before_the_next_of_its_family_and_families_overlap()
    {
        var faults = new Playback<Fault>().Take(NemesisSchedule.Create(Plan), 1000).Select(played => played.Item).ToList();

        foreach (var family in faults.GroupBy(fault => fault.Kind))
            Assert.That(family.Select(fault => fault.IsHeal), Is.EqualTo(family.Select((_, i) => !family.Key.IsMomentary() && i % 2 == 1)));
        Assert.That(faults.Zip(faults.Skip(1)), Has.Some.Matches<(Fault, Fault)>(pair => pair.Item1.Heal is not null && pair.Item2.Heal is not null));
    }

    [Test]
    public void A_family_acts_about_once_an_interval_until_the_time_limit()
    {
        var played = new Playback<Fault>().Take(NemesisSchedule.Create(Plan with { Nemesis = ["kill"] }), 1000);

        Assert.That(played, Has.Count.InRange(100, 140));
        Assert.That(played[^1].AtNs, Is.InRange(580e9, 600e9));
    }

    [Test]
    public void Every_partition_shape_is_generated_and_cuts_a_link()
    {
        var partitions = Draw(PartitionFaultGenerator.Among(isOfPackets: false, PartitionFaultGenerator.Shapes), new ClusterView("n2", [])).Cast<Fault.Partition>().ToList();

        Assert.That(partitions.Select(fault => fault.Shape).Distinct(), Is.EquivalentTo(
            new[] { "one", "halves", "majority", "majorities-ring", "bridge", "one-way", "primary" }));
        Assert.That(partitions, Has.None.Matches<Fault.Partition>(fault => fault!.Cut.IsEmpty));
    }

    [Test]
    public void The_primary_shape_isolates_the_leader_and_needs_a_known_one()
    {
        var known = Draw(PartitionFaultGenerator.Among(isOfPackets: false, PartitionFaultGenerator.Shapes), new ClusterView("n2", [])).Cast<Fault.Partition>().Where(fault => fault.Shape == "primary");
        var unknown = Draw(PartitionFaultGenerator.Among(isOfPackets: false, PartitionFaultGenerator.Shapes), ClusterView.Nothing).Cast<Fault.Partition>();

        Assert.That(known.SelectMany(fault => fault.Cut), Has.All.Matches<Link>(link => link.From == "n2" || link.To == "n2"));
        Assert.That(unknown, Has.None.Matches<Fault.Partition>(fault => fault!.Shape == "primary"));
    }

    [Test]
    public void A_one_way_partition_is_never_a_reset()
    {
        var partitions = Draw(PartitionFaultGenerator.Among(isOfPackets: false, PartitionFaultGenerator.Shapes), ClusterView.Nothing).Cast<Fault.Partition>().ToList();

        Assert.That(partitions.Where(fault => fault.Mode == CutMode.Reset), Is.Not.Empty);
        Assert.That(partitions.Where(fault => fault.Shape == "one-way"),
            Has.All.Matches<Fault.Partition>(fault => fault!.Mode == CutMode.Blackhole));
    }

    [Test]
    public void Kills_hit_from_one_node_to_all_and_pauses_at_most_a_majority()
    {
        var kills = Draw(NodeFaults.Kill(NodeTargets.Choices), ClusterView.Nothing)
            .Cast<Fault.Kill>().Select(fault => fault.Nodes.Length).Distinct();
        var pauses = Draw(NodeFaults.Pause(NodeFaults.PauseTargets), ClusterView.Nothing)
            .Cast<Fault.Pause>().Select(fault => fault.Nodes.Length).Distinct();

        Assert.That(kills, Is.EquivalentTo(new[] { 1, 2, 3, 5 }));
        Assert.That(pauses, Is.EquivalentTo(new[] { 1, 2, 3 }));
    }

    [Test]
    public void A_pause_never_hits_both_nodes_of_a_two_node_cluster()
    {
        var pause = NodeFaults.Pause(["majority"]);
        var random = new SeededRandom(1);

        Assert.That(((Fault.Pause)pause(["n1", "n2"], ClusterView.Nothing, ref random)!).Nodes, Has.Length.EqualTo(1));
    }

    [Test]
    public void A_paused_or_killed_node_is_not_killed_again()
    {
        var held = new ClusterView("n1", [new Fault.Pause(["n1", "n2"]), new Fault.Kill(["n3"])]);
        var struck = Draw(NodeFaults.Kill(NodeTargets.Choices), held).Cast<Fault.Kill>().SelectMany(fault => fault.Nodes).Distinct();

        Assert.That(struck, Is.EquivalentTo(new[] { "n4", "n5" }));
    }

    [Test]
    public void A_family_waits_while_every_node_is_under_another_fault()
    {
        var cycle = new FaultCycle(Nodes, NodeFaults.Kill(NodeTargets.Choices), new SeededRandom(1));
        var context = new Context(0, 0, [0]) { Cluster = new ClusterView(null, [new Fault.Pause(Nodes)]) };

        Assert.That(cycle.Next(context), Is.InstanceOf<Step<Fault>.Pending>());
    }

    [Test]
    public void The_first_partition_isolates_the_leader_if_the_plan_allows_it([Range(1, 20)] int seed)
    {
        var plan = new Plan { Seed = seed, Nemesis = ["partition"] };

        Assert.That(First(plan).Shape, Is.EqualTo("primary"));
        Assert.That(First(plan with { PartitionTargets = ["one"] }).Shape, Is.EqualTo("one"));

        static Fault.Partition First(Plan plan) => (Fault.Partition)new Playback<Fault>().Take(NemesisSchedule.Create(plan), 1, new ClusterView("n2", []))[0].Item;
    }

    [Test]
    public void The_first_partition_is_healed_when_another_node_leads_or_after_ten_seconds()
    {
        var cycle = new FaultCycle(Nodes, PartitionFaultGenerator.Among(isOfPackets: false, ["halves"]), new SeededRandom(1))
        {
            Opening = PartitionFaultGenerator.Among(isOfPackets: false, ["primary"]),
        };
        var cut = (Step<Fault>.Emit)cycle.Next(At(0, "n2"));

        Assert.That(cut.Then.Next(At(9, "n2")), Is.InstanceOf<Step<Fault>.Pending>());
        Assert.That(((Step<Fault>.Emit)cut.Then.Next(At(11, "n2"))).Item, Is.EqualTo(cut.Item.Heal));
        var healed = (Step<Fault>.Emit)cut.Then.Next(At(1, "n4"));
        Assert.That(healed.Item, Is.EqualTo(cut.Item.Heal));
        Assert.That(((Fault.Partition)((Step<Fault>.Emit)healed.Then.Next(At(2, "n4"))).Item).Shape, Is.EqualTo("halves"));

        static Context At(long second, string leader) => new(second * 1_000_000_000, 0, [0]) { Cluster = new ClusterView(leader, []) };
    }

    [Test]
    public void A_packet_fault_affects_all_links_or_those_of_one_node()
    {
        var counts = Draw(PacketFaultGenerator.Among(PacketFaultGenerator.BehaviorsOfStreams), ClusterView.Nothing).Cast<Fault.Packet>().Select(fault => fault.Links.Length).Distinct();

        Assert.That(counts, Is.EquivalentTo(new[] { 20, 8 }));
    }

    [Test]
    public void Leadership_is_transferred_to_a_running_follower_or_to_the_choice_of_the_leader()
    {
        var view = new ClusterView("n1", [new Fault.Kill(["n2"]), new Fault.Shrink("n3")]);
        var successors = Draw(OperatorFaults.Transfer, view).Cast<Fault.Transfer>().Select(fault => fault.To).Distinct();

        Assert.That(successors, Is.EquivalentTo(new[] { null, "n4", "n5" }));
    }

    [Test]
    public void Snapshots_are_requested_from_one_or_more_running_members()
    {
        var view = new ClusterView("n1", [new Fault.Kill(["n2"]), new Fault.Shrink("n3")]);
        var drawn = Draw(NodeFaults.Snapshot(NodeTargets.Choices), view).Cast<Fault.TakeSnapshot>().ToList();

        Assert.That(drawn.SelectMany(fault => fault.Nodes).Distinct(), Is.EquivalentTo(new[] { "n1", "n4", "n5" }));
        Assert.That(drawn.Select(fault => fault.Nodes.Length).Distinct(), Is.EquivalentTo(new[] { 1, 3 }));
    }

    [Test]
    public void Any_member_may_be_removed_and_the_leader_most_often()
    {
        var counts = Draw(Removals, new ClusterView("n2", [])).Cast<Fault.Shrink>().CountBy(fault => fault.Node).ToDictionary();

        Assert.That(counts.Keys, Is.EquivalentTo(Nodes));
        Assert.That(counts["n2"], Is.GreaterThan(counts["n1"] * 2));
    }

    [Test]
    public void A_removed_member_is_added_back_before_the_next_removal_but_not_while_paused()
    {
        var gone = new Fault.Shrink("n3");

        Assert.That(Draw(Removals, new ClusterView("n1", [gone])).Distinct(), Is.EqualTo(new[] { new Fault.Grow("n3") }));
        Assert.That(Draw(Removals, new ClusterView("n1", [gone, new Fault.Pause(["n3"])])), Is.Empty);
    }

    [Test]
    public void No_admin_request_is_sent_without_a_healthy_majority()
    {
        var view = new ClusterView("n1", [new Fault.Kill(["n3", "n4"]), new Fault.Pause(["n5"])]);

        Assert.That(Draw(OperatorFaults.Transfer, view), Is.Empty);
        Assert.That(Draw(Removals, view), Is.Empty);
    }

    [Test]
    public void No_admin_request_is_sent_without_a_leader()
    {
        var view = new ClusterView("n1", []) { IsLeaderless = true };
        var back = new FaultCycle(Nodes, (_, _, ref _) => new Fault.Shrink("n3"), new SeededRandom(1)).Next(new Context(0, 0, [0])) as Step<Fault>.Emit;

        Assert.That(Draw(OperatorFaults.Transfer, view), Is.Empty);
        Assert.That(Draw(Removals, view), Is.Empty);
        Assert.That(Draw(Removals, view with { InForce = [new Fault.Shrink("n3")] }), Is.Empty);
        Assert.That(back!.Then.Next(new Context(0, 0, [0]) { Cluster = view }), Is.InstanceOf<Step<Fault>.Pending>());
        Assert.That(back.Then.Next(new Context(0, 0, [0])), Is.InstanceOf<Step<Fault>.Emit>());
    }

    [Test]
    public void A_cluster_whose_leader_was_just_stopped_is_leaderless()
    {
        Assert.That(new ClusterView("n1", [new Fault.CutPower(["n1"])]).IsLeaderless);
        Assert.That(new ClusterView("n1", [new Fault.StarveCpu(["n1"], 5), new Fault.Kill(["n2"])]).IsLeaderless, Is.False);
    }

    [Test]
    public void A_member_is_removed_only_if_the_others_can_commit_without_it()
    {
        var view = new ClusterView("n1", [new Fault.Kill(["n4", "n5"])]);

        Assert.That(Draw(Removals, view), Is.Empty);
        Assert.That(Draw(Removals, view with { InForce = [new Fault.Kill(["n5"])] }), Is.Not.Empty);
    }

    [Test]
    public void A_member_that_is_down_is_added_again_when_it_runs()
    {
        var left = new FaultCycle(Nodes, (_, _, ref _) => new Fault.Shrink("n3"), new SeededRandom(1)).Next(new Context(0, 0, [0])) as Step<Fault>.Emit;
        var down = new Context(0, 0, [0]) { Cluster = new ClusterView("n1", [new Fault.Shrink("n3"), new Fault.CutPower(["n3"])]) };

        Assert.That(left!.Then.Next(down), Is.InstanceOf<Step<Fault>.Pending>());
        Assert.That(left.Then.Next(down with { Cluster = new ClusterView("n1", [new Fault.Shrink("n3")]) }), Is.InstanceOf<Step<Fault>.Emit>());
    }

    [Test]
    public void Every_fault_has_a_heal_unless_it_is_a_heal_or_momentary()
    {
        var faults = new Playback<Fault>().Take(NemesisSchedule.Create(Plan), 1000).Select(played => played.Item).ToList();

        Assert.That(faults.Where(fault => fault.Heal is null), Has.All.Matches<Fault>(fault => fault!.IsHeal != fault.Kind.IsMomentary()));
        Assert.That(faults.Where(fault => fault.Heal is not null),
            Has.All.Matches<Fault>(fault => fault!.Heal!.IsHeal && fault.Heal.Kind == fault.Kind));
    }

    [TestCase("none", new FaultKind[0])]
    [TestCase("all", new[] { FaultKind.Partition, FaultKind.Kill, FaultKind.Pause, FaultKind.Packet, FaultKind.Transfer, FaultKind.Snapshot, FaultKind.Membership })]
    [TestCase("pause", new[] { FaultKind.Pause })]
    public void Nemesis_names_select_fault_families(string name, FaultKind[] kinds) =>
        Assert.That(NemesisCatalog.Kinds(Plan with { Nemesis = [name] }), Is.EqualTo(kinds));

    /// <summary>Crash points were added after users had recorded seeds, and would change the schedule of those seeds.</summary>
    [TestCase("netns")]
    [TestCase("docker")]
    public void The_nemesis_all_selects_every_family_of_the_world_except_points(string world) =>
        Assert.That(
            NemesisCatalog.Kinds(Plan with { World = world }), Is.EquivalentTo(FaultKindExtensions.BuiltIn.Except([FaultKind.Point])));

    [Test]
    public void An_unknown_nemesis_is_rejected_with_the_valid_names()
    {
        var refusal = Assert.Throws<PlanException>(() => NemesisCatalog.Kinds(Plan with { Nemesis = ["kill", "meteor"] }));

        Assert.That(refusal.Message, Is.EqualTo("unknown nemesis 'meteor': choose from paced, partition, kill, "
            + "pause, packet, clock, power, disk, corruption, cpu, memory, restart, transfer, snapshot, membership, "
            + "point, pause-kill, partition-kill, custom, none, all"));
    }

    private static List<string> Play(Plan plan) =>
        [.. new Playback<Fault>().Take(NemesisSchedule.Create(plan), 200).Select(played => $"{played.AtNs} {played.Item.F} {played.Item.Description}")];

    private static DrawFault Removals => OperatorFaults.Membership(mayStay: true, mayReplace: false, OperatorFaults.MembershipTargets);

    /// <summary>The faults of 400 attempts. An impossible one, such as a fault of the leader while there is none, is left out.</summary>
    private static List<Fault> Draw(DrawFault draw, ClusterView cluster)
    {
        var random = new SeededRandom(9);
        return [.. Enumerable.Range(0, 400).Select(_ => draw(Nodes, cluster, ref random)).OfType<Fault>()];
    }
}
