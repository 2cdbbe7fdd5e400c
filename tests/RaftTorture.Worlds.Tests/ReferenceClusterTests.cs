using RaftTorture.Checking.Histories;
using RaftTorture.Linux.Points;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems;
using RaftTorture.Systems.Reference;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Local;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Tests;

/// <summary>Tests the local world with the real reference node.</summary>
public sealed class ReferenceClusterTests
{
    private NodeAbilities _abilities = NodeAbilities.None;

    [OneTimeSetUp]
    public async Task Ask() => _abilities = await NodeAbilities.AskAsync(NodeBinary.Locate());

    [Test, Slow]
    public async Task An_acknowledged_write_survives_a_crash_of_all_nodes()
    {
        await using var world = await World.StartAsync(Real);
        await InvokeAsync(world, Functions.Write, Value.Of(1));
        await ApplyAsync(world, new Fault.Kill(["n1", "n2", "n3"]));
        await ApplyAsync(world, new Fault.Start(["n1", "n2", "n3"]));
        Assert.That(await InvokeAsync(world, Functions.Read, Value.Absent), Is.EqualTo(new Completion.Ok(Value.Of(1))));
    }

    [Test]
    [Platform("Linux", Reason = "seccomp")]
    [Slow]
    public async Task A_node_that_crashes_before_an_fsync_in_an_election_or_a_restart_loses_nothing()
    {
        BeyondSdk.NeedMachine(WatchedProgram.WhyMissing is null, "x86-64");
        await using var world = await World.StartAsync(options => Real(options) with { StrikesPoints = true });
        await InvokeAsync(world, Functions.Write, Value.Of(1));
        foreach (var step in new[] { ClusterActivity.Election, ClusterActivity.Restart })
        {
            var strike = new Fault.StrikePoint(["n1", "n2", "n3"], new PointFault(PointFaultKind.Kill, new SystemCallPoint(SystemCallKind.Flush, "/log-*")) { Step = step });
            await ApplyAsync(world, strike);
            await ApplyAsync(world, strike.Heal);
        }

        Assert.That(await InvokeAsync(world, Functions.Read, Value.Absent), Is.EqualTo(new Completion.Ok(Value.Of(1))));
        Assert.That(world.Cluster.UnexpectedExits, Is.Empty);
    }

    [Test]
    [Platform("Linux", Reason = "seccomp")]
    [Slow]
    public async Task A_point_fault_can_crash_all_nodes_again_after_the_affected_node_has_recovered()
    {
        BeyondSdk.NeedMachine(WatchedProgram.WhyMissing is null, "x86-64");
        await using var world = await World.StartAsync(options => Real(options) with { StrikesPoints = true });
        await InvokeAsync(world, Functions.Write, Value.Of(1));
        Assert.That(PointFault.Parse("kill before flush /log-* during restart and all later".Split(' '), out var point, out _), Is.Null);
        var strike = new Fault.StrikePoint(["n1", "n2", "n3"], point!);
        await ApplyAsync(world, strike);
        var healed = await world.Cluster.ApplyAsync(strike.Heal, CancellationToken.None);

        Assert.That(healed.Confirmed, healed.Evidence);
        Assert.That(healed.Evidence.Split("ended with code"), Has.Length.EqualTo(1 + 3), healed.Evidence);
        Assert.That(await InvokeAsync(world, Functions.Read, Value.Absent), Is.EqualTo(new Completion.Ok(Value.Of(1))));
        Assert.That(world.Cluster.UnexpectedExits, Is.Empty);
    }

    /// <summary>.NET ignores a failed fsync, so the node must make the system call itself.</summary>
    [Test]
    [Platform("Linux", Reason = "seccomp")]
    [Slow]
    public async Task A_node_whose_fsync_fails_exits_with_the_reason()
    {
        BeyondSdk.NeedMachine(WatchedProgram.WhyMissing is null, "x86-64");
        await using var world = await World.StartAsync(options => Real(options) with { StrikesPoints = true });
        var strike = new Fault.StrikePoint(["n1"], new PointFault(PointFaultKind.Eio, new SystemCallPoint(SystemCallKind.Flush, "/log-*")));
        var striking = ApplyAsync(world, strike);
        await InvokeAsync(world, Functions.Write, Value.Of(1));
        await striking;
        await Eventually.IsTrue(() => world.LogOf("n1").Contains("cannot flush a file: Input/output error"), "the node logs why it exits");
        await ApplyAsync(world, strike.Heal);
    }

    [Test, Slow]
    public async Task A_partitioned_leader_is_replaced_by_the_remaining_majority()
    {
        await using var world = await World.StartAsync(Real);
        var leader = (await world.Cluster.ObserveAsync(CancellationToken.None)).First(status => status.IsLeader);
        var others = world.Cluster.Nodes.Where(node => node != leader.Node);
        await ApplyAsync(world, new Fault.Partition("primary", [.. others.SelectMany(Both)]));
        await InvokeAsync(world, Functions.Write, Value.Of(2));
        var next = (await world.Cluster.ObserveAsync(CancellationToken.None)).MaxBy(status => status.Term)!;
        Assert.That(next.Term, Is.GreaterThan(leader.Term));
        await ApplyAsync(world, new Fault.HealPartition());
        Assert.That(await InvokeAsync(world, Functions.Read, Value.Absent), Is.EqualTo(new Completion.Ok(Value.Of(2))));

        Link[] Both(string other) => [new(leader.Node, other), new(other, leader.Node)];
    }

    [Test, Platform("Linux")]
    public async Task A_node_outlives_the_thread_that_asked_for_its_start()
    {
        await using var world = await World.StartAsync(options => Real(options) with { Nodes = 1 });
        var node = world.Cluster.Node("n1");
        await ApplyAsync(world, new Fault.Kill(["n1"]));

        var thread = await Task.Factory.StartNew(Start, TaskCreationOptions.LongRunning);
        await Eventually.IsTrue(() => !Directory.Exists($"/proc/{thread}"), "the thread has ended");

        Assert.That(await node.IsHealthyAsync(CancellationToken.None), Is.True);

        string? Start()
        {
            world.Cluster.StartAsync(node, StartHow.Again, CancellationToken.None).GetAwaiter().GetResult();
            return new FileInfo("/proc/thread-self").LinkTarget;
        }
    }

    [Test]
    public async Task A_list_is_read_back_as_it_was_appended()
    {
        await using var world = await World.StartAsync(options => Real(options) with { ValueShape = ValueShape.List });
        foreach (var element in new[] { Value.Of(1), Value.Of("two"), Value.Of(3) })
            await InvokeAsync(world, Functions.Append, element);
        var read = await InvokeAsync(world, Functions.Read, Value.Absent);
        Assert.That(read, Is.EqualTo(new Completion.Ok(Value.Of([Value.Of(1), Value.Of("two"), Value.Of(3)]))));
    }

    private LocalSetup Real(LocalSetup options) => options with { NodeBinary = NodeBinary.Locate(), Abilities = _abilities };

    private static async Task ApplyAsync(World world, Fault fault)
    {
        var effect = await world.Cluster.ApplyAsync(fault, CancellationToken.None);
        Assert.That(effect.Confirmed, effect.Evidence);
    }

    /// <summary>Performs an operation that must succeed, by a client of its own.</summary>
    private static async Task<Completion> InvokeAsync(World world, string f, Value value)
    {
        await using var client = world.Cluster.OpenClient(new ProcessId(0), "n1");
        using var deadline = new CancellationTokenSource(Hang.Limit);
        var completion = await client.InvokeAsync(new Operation(f, "k", value), deadline.Token);
        Assert.That(completion, Is.InstanceOf<Completion.Ok>());
        return completion;
    }
}
