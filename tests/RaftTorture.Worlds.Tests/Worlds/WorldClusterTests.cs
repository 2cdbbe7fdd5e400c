using System.Diagnostics;
using RaftTorture.Linux.Processes;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Tests.Worlds;

[Platform("Linux", Reason = "elsewhere loopback has one address")]
[Parallelizable(ParallelScope.All)]
public sealed class WorldClusterTests
{
    [Test]
    public async Task A_started_cluster_has_all_nodes_a_leader_and_the_notices_of_its_world()
    {
        await using var story = await WorldStory.StartAsync();
        var seen = await story.Cluster.ObserveAsync(CancellationToken.None);
        Assert.That(seen.Select(status => (status.Node, status.IsLeader)), Is.EqualTo(new[] { ("n1", true), ("n2", false), ("n3", false) }));
        Assert.That(story.Cluster.Notices, Is.EqualTo(new[] { "the world says something" }));
    }

    [Test]
    public async Task With_two_versions_every_second_node_runs_the_other_one_also_after_a_restart()
    {
        await using var story = new WorldStory(otherVersion: "--other");
        await story.Cluster.StartAsync(CancellationToken.None);
        Assert.That(story.World.Lives.Select(IsOther), Is.EquivalentTo(new[] { false, true, false }));

        await story.ApplyAsync(new Fault.Kill(["n2"]));
        await story.ApplyAsync(new Fault.Start(["n2"]));

        Assert.That(IsOther(story.World.Lives[^1]));
        Assert.That(story.World.Versions, Has.None.True, "the world need not know of versions");

        static bool IsOther(INodeProcess process) =>
            process.IsAlive && File.ReadAllText($"/proc/{process.Pid}/cmdline").Contains("--other");
    }

    [Test]
    public async Task A_killed_node_restarts_as_a_new_process_and_no_exit_is_reported()
    {
        await using var story = await WorldStory.StartAsync();
        await story.ApplyAsync(new Fault.Pause(["n3"]));
        Assert.That(await story.ApplyAsync(new Fault.Kill(["n2", "n3"])), Does.Contain("ended with code 137"));
        await story.ApplyAsync(new Fault.Start(["n2", "n3"]));
        Assert.That(story.World.Lives.Select(process => process.Pid), Is.Unique.And.Exactly(5).Items);
        Assert.That(await story.Cluster.ObserveAsync(CancellationToken.None), Has.Count.EqualTo(3));
        Assert.That(story.LogOf("n2"), Does.Contain("ended with code 137"));
        Assert.That(story.Cluster.UnexpectedExits, Is.Empty);
    }

    [Test]
    public async Task Administrative_faults_are_confirmed_on_nodes_with_their_own_addresses()
    {
        await using var story = await WorldStory.StartAsync();
        await story.ApplyAsync(new Fault.Transfer("n2"));
        await story.ApplyAsync(new Fault.Shrink("n3"));
        await story.ApplyAsync(new Fault.Grow("n3"));
        await story.ApplyAsync(new Fault.TakeSnapshot(["n1", "n2", "n3"]));
    }

    [Test]
    public async Task An_unexpected_exit_is_reported_with_the_last_log_lines()
    {
        await using var story = await WorldStory.StartAsync();
        Signal.Kill.SendTo(story.World.Lives[1].Pid);
        await Eventually.IsTrue(() => story.Cluster.UnexpectedExits.Count == 1, "the exit is noticed");
        Assert.That(story.Cluster.UnexpectedExits[0].Sentence, Does.Contain("unexpectedly with code 137").And.Contain("fake node n"));
    }

    [Test]
    public async Task An_expected_exit_is_not_reported_whatever_its_code()
    {
        await using var story = await WorldStory.StartAsync();
        story.World.Lives[1].IsEndExpected = true;
        Process.Start("kill", ["-TERM", $"{story.World.Lives[1].Pid}"]).WaitForExit();
        Assert.That(await story.World.Lives[1].Ended, Is.EqualTo(128 + 15));
        await story.Cluster.DisposeAsync();
        Assert.That(story.Cluster.UnexpectedExits, Is.Empty);
    }

    [Test]
    public async Task A_segmentation_fault_is_reported_even_if_the_node_may_exit()
    {
        await using var story = await WorldStory.StartAsync();
        story.World.Lives[1].IsEndExpected = true;

        // The .NET runtime handles the first SIGSEGV by removing its handler.
        for (var sent = 0; sent < 50 && !story.World.Lives[1].Ended.Wait(100); sent++)
            Process.Start("kill", ["-SEGV", $"{story.World.Lives[1].Pid}"]).WaitForExit();
        await Eventually.IsTrue(() => story.Cluster.UnexpectedExits.Count == 1, "the exit is noticed");
        Assert.That(story.Cluster.UnexpectedExits[0].Code, Is.EqualTo(128 + 11));
    }

    [Test]
    public async Task A_node_that_exits_by_itself_just_before_a_kill_is_reported()
    {
        var kernel = new NumbKernel();
        await using var story = await WorldStory.StartAsync(kernel: kernel);
        var killing = story.Cluster.ApplyAsync(new Fault.Kill(["n2"]), CancellationToken.None);
        Process.Start("kill", ["-TERM", $"{PidOf(story, "n2")}"]).WaitForExit();
        Assert.That((await killing).Evidence, Does.Contain("code 143"));
        await Eventually.IsTrue(() => story.Cluster.UnexpectedExits.Count == 1, "the exit is noticed");
        kernel.IsNumb = false;
    }

    [Test]
    public async Task A_failed_cleanup_step_is_reported_and_does_not_prevent_the_others()
    {
        await using var story = new WorldStory(kernel: new StuckKernel());
        Assert.That(
            async () => await story.Cluster.DisposeAsync(),
            Throws.TypeOf<ClusterException>().With.Message.EqualTo("cleanup failed: the agent is gone"));
        Assert.That(story.HasToken, Is.False, "a secret is left");
    }

    [Test, Slow]
    public async Task Signals_that_do_nothing_are_not_confirmed()
    {
        var kernel = new NumbKernel();
        await using var story = await WorldStory.StartAsync(kernel: kernel);
        foreach (var fault in new Fault[] { new Fault.Kill(["n2"]), new Fault.Pause(["n3"]) })
            Assert.That(await story.Cluster.ApplyAsync(fault, CancellationToken.None), Has.Property("Confirmed").False);
        kernel.IsNumb = false;
    }

    [Test]
    public async Task Start_options_also_apply_to_later_starts_of_the_node()
    {
        await using var story = await WorldStory.StartAsync(nodes: 1);
        foreach (var how in new[] { new StartHow(Joins: true, IsOtherVersion: true), StartHow.Again, new StartHow(Joins: false) })
        {
            await story.ApplyAsync(new Fault.Kill(["n1"]));
            await story.Cluster.LaunchAsync(story.Cluster.Node("n1"), how, CancellationToken.None);
            await story.Cluster.BecomeReadyAsync(story.Cluster.Node("n1"), CancellationToken.None);
        }

        Assert.That(story.World.Versions, Is.EqualTo(new[] { false, true, true, true }));
        var starts = story.LogOf("n1").Split('\n').Where(line => line.StartsWith("fake node", StringComparison.Ordinal)).Select(line => line.Contains("--join"));
        Assert.That(starts, Is.EqualTo(new[] { false, true, true, false }));
    }

    [Test]
    public async Task A_node_that_is_up_is_not_started_a_second_time()
    {
        await using var story = await WorldStory.StartAsync(nodes: 1);
        Assert.That(
            () => story.Cluster.LaunchAsync(story.Cluster.Node("n1"), StartHow.Again, CancellationToken.None),
            Throws.TypeOf<ClusterException>().With.Message.Contains("up already"));
    }

    [Test]
    public async Task A_node_that_exits_at_once_is_reported_with_its_exit_code_and_last_log_lines()
    {
        await using var story = new WorldStory();
        story.BreakNode("n2");
        Assert.That(
            () => story.Cluster.StartAsync(CancellationToken.None),
            Throws.TypeOf<ClusterException>().With.Message.Contains("n2").And.Message.Contains("code 3").And.Message.Contains("made of cheese"));
    }

    [Test, Slow]
    public async Task The_start_fails_if_no_leader_is_elected()
    {
        await using var story = new WorldStory(nodes: 1, patience: TimeSpan.FromSeconds(4), arguments: [FakeNode.Follows]);
        Assert.That(() => story.Cluster.StartAsync(CancellationToken.None), Throws.TypeOf<ClusterException>().With.Message.Contains("no leader after 4 s"));
    }

    [Test]
    public async Task An_unavailable_fault_family_is_refused_with_a_reason()
    {
        await using var story = await WorldStory.StartAsync(nodes: 1);
        Assert.That(story.Cluster.WhyUnsupported(FaultKind.Kill), Is.Null);
        Assert.That(story.Cluster.WhyUnsupported(FaultKind.Power), Does.Contain("--nemesis"));
        Assert.That(await story.Cluster.ApplyAsync(new Fault.CutPower(["n1"]), CancellationToken.None), Has.Property("Confirmed").False);
    }

    [Test]
    public async Task Disposal_kills_all_nodes_including_paused_ones_and_disposes_the_world()
    {
        await using var story = await WorldStory.StartAsync();
        await story.ApplyAsync(new Fault.Pause(["n1"]));
        await story.Cluster.DisposeAsync();
        Assert.That(story.World.Lives.Select(process => ProcessIdentity.Of(process.Pid)), Has.All.Null.And.Exactly(3).Items);
        Assert.That(story.World.IsDisposed);
        Assert.That(story.Cluster.UnexpectedExits, Is.Empty);
    }

    private static int PidOf(WorldStory story, string node) => story.Cluster.Node(node).Process!.Pid;
}
