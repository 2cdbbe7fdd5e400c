using System.Diagnostics;
using RaftTorture.Checking.Histories;
using RaftTorture.Linux.Processes;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Local;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Tests;

[Parallelizable(ParallelScope.All)]
public sealed class LocalWorldTests
{
    [Test]
    public async Task A_started_cluster_has_all_nodes_and_a_leader()
    {
        await using var world = await World.StartAsync();
        var seen = await world.Cluster.ObserveAsync(CancellationToken.None);
        Assert.That(seen.Select(status => (status.Node, status.IsLeader)), Is.EqualTo(new[] { ("n1", true), ("n2", false), ("n3", false) }));
        Assert.That(world.Cluster.UnexpectedExits, Is.Empty);
    }

    [Test]
    [Platform("Linux", Reason = "the session is read from /proc")]
    public async Task A_node_leads_its_own_process_group_so_that_Ctrl_C_does_not_reach_it()
    {
        await using var world = await World.StartAsync(options => options with { Nodes = 1 });
        var pid = world.Cluster.Node("n1").Process!.Pid;
        var group = File.ReadAllText($"/proc/{pid}/stat").Split(") ")[^1].Split(' ')[2];
        Assert.That(group, Is.EqualTo($"{pid}"));
    }

    [Test]
    public async Task A_node_killed_by_Ctrl_C_during_its_start_is_restarted_and_not_reported()
    {
        await using var world = await World.StartAsync(options => options with { Nodes = 1 });
        await ApplyAsync(world, new Fault.Kill(["n1"]));
        File.WriteAllText(Path.Combine(world.Directory, "nodes", "n1", "data", FakeNode.Interrupted), "");

        Assert.That(await ApplyAsync(world, new Fault.Start(["n1"])), Does.Contain("ready after"));
        Assert.That(world.LogOf("n1"), Does.Contain("ended with code 130"));
        Assert.That(world.Cluster.UnexpectedExits, Is.Empty);
    }

    [Test]
    public async Task Log_lines_are_excused_while_an_exit_is_expected_and_during_a_failed_start()
    {
        await using var world = await World.StartAsync(options => options with { Nodes = 1 });
        var node = (WorldNode)world.Cluster.Node("n1");
        await Eventually.IsTrue(() => node.Log.Count > 0, "its first line is read");
        node.Process!.IsEndExpected = true;
        node.Log.Write("panic: no space left");
        await ApplyAsync(world, new Fault.Kill(["n1"]));
        world.BreakNode("n1");
        await world.Cluster.ApplyAsync(new Fault.Start(["n1"]), default);
        await world.Cluster.DisposeAsync();

        var lines = NodeLog.Read(Path.Combine(world.Directory, "nodes", "n1", "node.log"), "n1", startNs: 0);
        Assert.That(lines.Select(line => line.IsExcused), Is.EqualTo(new[] { false, true, true, true }));
    }

    [Test]
    public async Task A_killed_node_reports_no_status_and_restarts_on_its_ports_as_a_new_process()
    {
        await using var world = await World.StartAsync();
        var killed = await ApplyAsync(world, new Fault.Kill(["n2"]));
        Assert.That(await ObservedAsync(world), Is.EqualTo(new[] { "n1", "n3" }));
        var started = await ApplyAsync(world, new Fault.Start(["n2"]));
        Assert.That(await ObservedAsync(world), Is.EqualTo(new[] { "n1", "n2", "n3" }));
        Assert.That(Pids(killed), Is.Not.EqualTo(Pids(started)));
        Assert.That(world.LogOf("n2"), Does.Contain("ended with code 137"));
        Assert.That(world.Cluster.UnexpectedExits, Is.Empty);
    }

    [Test]
    public async Task Faults_overlap_and_each_heal_leaves_the_others_in_force()
    {
        await using var world = await World.StartAsync();
        await ApplyAsync(world, new Fault.Partition("one", [new("n1", "n2"), new("n2", "n1")]));
        await ApplyAsync(world, new Fault.Packet([new("n1", "n2"), new("n1", "n3")], 20, 5));
        await ApplyAsync(world, new Fault.Kill(["n2"]));
        await ApplyAsync(world, new Fault.HealPartition());
        await ApplyAsync(world, new Fault.Start(["n2"]));
        await ApplyAsync(world, new Fault.HealPacket());
    }

    [Test]
    public async Task A_packet_fault_on_partitioned_links_is_not_confirmed_and_changes_nothing()
    {
        await using var world = await World.StartAsync();
        await ApplyAsync(world, new Fault.Partition("mute", [new("n1", "n2"), new("n1", "n3")]));
        var effect = await world.Cluster.ApplyAsync(new Fault.Packet([new("n1", "n2")], 50, 0), default);
        Assert.That((effect.Confirmed, effect.Evidence), Is.EqualTo((false, "a partition cuts all 1 links: the fault could not be confirmed, so nothing was done")));
        await ApplyAsync(world, new Fault.HealPartition());
        await ApplyAsync(world, new Fault.HealPacket());
    }

    [Test]
    public async Task One_partition_replaces_another()
    {
        await using var world = await World.StartAsync();
        await ApplyAsync(world, new Fault.Partition("first", [new("n1", "n2"), new("n1", "n3")]));
        await ApplyAsync(world, new Fault.Partition("second", [new("n1", "n3"), new("n2", "n3")]));
        await ApplyAsync(world, new Fault.Packet([new("n1", "n2")], 10, 0));
    }

    [Test]
    [Platform(Exclude = "Win")]
    public async Task A_paused_node_can_be_killed_and_a_dead_node_accepts_kill_pause_and_resume()
    {
        await using var world = await World.StartAsync();
        await ApplyAsync(world, new Fault.Pause(["n3"]));
        await ApplyAsync(world, new Fault.Kill(["n3"]));
        Assert.That(await ApplyAsync(world, new Fault.Kill(["n3"])), Does.Contain("already down"));
        Assert.That(await ApplyAsync(world, new Fault.Pause(["n3"])), Does.Contain("was down"));
        Assert.That(await ApplyAsync(world, new Fault.Resume(["n3"])), Does.Contain("was down"));
        await ApplyAsync(world, new Fault.Start(["n3"]));
    }

    [Test]
    public async Task An_unexpected_exit_is_reported_with_the_last_log_lines()
    {
        await using var world = await World.StartAsync();
        var evidence = await ApplyAsync(world, new Fault.Start(["n2"]));
        Signal.Kill.SendTo(Pids(evidence).Single());
        await Eventually.IsTrue(() => world.Cluster.UnexpectedExits.Count == 1, "the exit is noticed");
        Assert.That(world.Cluster.UnexpectedExits[0].Sentence,
            Does.Contain("n2").And.Contain("exited unexpectedly").And.Contain("fake node n2 runs"));
    }

    [Test]
    [Platform(Exclude = "Win")]
    public async Task A_node_that_stops_answering_and_then_exits_is_restarted()
    {
        await using var world = await World.StartAsync();
        var pid = Pids(await ApplyAsync(world, new Fault.Start(["n2"]))).Single();
        Process.Start("kill", ["-STOP", $"{pid}"]).WaitForExit();
        await Eventually.IsTrue(() => ProcessReading.Of(pid) is not { IsStopped: false }, "the node is stopped, all its threads");
        var started = ApplyAsync(world, new Fault.Start(["n2"]));
        await Task.Delay(300); // The harness probes the node meanwhile, which cannot be observed.
        Signal.Kill.SendTo(pid);
        Assert.That(await started, Does.Contain("ready after"));
    }

    [Test]
    [Platform(Exclude = "Win")]
    public async Task A_node_that_exits_by_itself_just_before_it_is_killed_is_reported()
    {
        var endsFirst = FaultActuators.Real with { Signal = static (pid, _) => Process.Start("kill", ["-TERM", $"{pid}"]).WaitForExit() };
        await using var world = await World.StartAsync(options => options with { FaultActuators = endsFirst });
        Assert.That(await ApplyAsync(world, new Fault.Kill(["n2"])), Does.Contain("code 143"));
        await Eventually.IsTrue(() => world.Cluster.UnexpectedExits.Count == 1, "the exit is noticed");
        Assert.That(world.Cluster.UnexpectedExits[0].Sentence, Does.Contain("n2").And.Contain("code 143"));
    }

    [Test]
    [Platform("Linux", Reason = "it has /dev/full")]
    public async Task A_node_whose_log_cannot_be_written_keeps_running_and_the_loss_is_reported()
    {
        await using var world = await World.CreateAsync(options =>
        {
            var node = Directory.CreateDirectory(Path.Combine(options.Directory, "nodes", "n2")).FullName;
            File.CreateSymbolicLink(Path.Combine(node, "node.log"), "/dev/full");
            return options;
        });
        await world.Cluster.StartAsync(CancellationToken.None);
        Assert.That(await ApplyAsync(world, new Fault.Start(["n2"])), Does.Contain("already up"));
        await ApplyAsync(world, new Fault.Kill(["n2"]));
        Assert.That(world.Cluster.Notices, Has.One.Contains("n2: its log is incomplete"));
        Assert.That(world.Cluster.UnexpectedExits, Is.Empty);
    }

    [Test]
    public async Task A_write_to_a_dead_cluster_fails_or_has_an_unknown_outcome()
    {
        await using var world = await World.StartAsync();
        await ApplyAsync(world, new Fault.Kill(["n1", "n2", "n3"]));
        await using var client = world.Cluster.OpenClient(new ProcessId(0), "n1");
        using var deadline = new CancellationTokenSource(TimeSpan.FromMilliseconds(200));
        var completion = await client.InvokeAsync(new Operation(Functions.Write, "k", Value.Of(1)), deadline.Token);
        Assert.That(completion, Is.InstanceOf<Completion.Fail>().Or.InstanceOf<Completion.Unknown>());
    }

    [Test]
    public async Task A_fault_on_an_unknown_node_or_link_is_rejected()
    {
        await using var world = await World.StartAsync();
        Assert.That(() => ApplyAsync(world, new Fault.Kill(["n9"])), Throws.ArgumentException.With.Message.Contains("n9"));
        Assert.That(() => ApplyAsync(world, new Fault.Partition("one", [new("n1", "n9")])), Throws.ArgumentException.With.Message.Contains("n1>n9"));
    }

    [Test]
    public async Task A_disposed_cluster_leaves_no_process_and_no_entry_in_the_registry()
    {
        await using var world = await World.StartAsync();
        var pids = Pids(await ApplyAsync(world, new Fault.Start(["n1", "n2", "n3"])));
        if (!OperatingSystem.IsWindows())
            await ApplyAsync(world, new Fault.Pause(["n1"]));
        await world.Cluster.DisposeAsync();
        Assert.That(pids.Select(ProcessIdentity.Of), Has.All.Null.And.Exactly(3).Items);
        Assert.That(Directory.Exists(World.RegistryIn(world.Directory)), Is.False);
    }

    private static IEnumerable<int> Pids(string evidence) =>
        evidence.Split("pid ").Skip(1).Select(rest => int.Parse(rest.Split(')')[0]));

    /// <summary>Applies a fault that must be confirmed.</summary>
    private static async Task<string> ApplyAsync(World world, Fault fault)
    {
        var effect = await world.Cluster.ApplyAsync(fault, CancellationToken.None);
        Assert.That(effect.Confirmed, $"{fault.F}: {effect.Evidence}");
        return effect.Evidence;
    }

    private static async Task<IEnumerable<string>> ObservedAsync(World world) =>
        (await world.Cluster.ObserveAsync(CancellationToken.None)).Select(status => status.Node);
}
