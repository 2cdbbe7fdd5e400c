using RaftTorture.Linux.Processes;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Systems;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Faults;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Tests.Worlds;

/// <summary>
/// Tests the replacement of a node that has lost its disk, in clusters that execute the membership changes, only acknowledge them, or
/// refuse them.
/// </summary>
[Parallelizable(ParallelScope.All)]
public sealed class ReplacementTests
{
    [Test]
    public async Task A_replaced_node_restarts_with_an_empty_disk_and_joins_the_cluster()
    {
        await using var story = await WorldStory.StartAsync();
        var (before, data) = (story.Cluster.Node("n3").Process!.Pid, DataOf(story, "n3"));
        await File.WriteAllTextAsync(data, "lost");
        var evidence = await story.ApplyAsync(new Fault.Replace("n3"));
        Assert.That(evidence, Does.Contain("n3 is not a member according to").And.Contain("its disk was emptied").And.Contain("n3 is a voter according to"));
        Assert.That((File.Exists(data), story.Cluster.Node("n3").Process!.Pid == before), Is.EqualTo((false, false)));
        Assert.That(LastStartOf(story, "n3"), Does.Contain("--join"));
        await story.ApplyAsync(new Fault.Replace("n3").Heal!);
    }

    [Test, Platform("Linux")]
    public async Task A_process_gets_the_signal_to_leave_only_once()
    {
        await using var story = await WorldStory.StartAsync();
        var (twice, once) = (story.Cluster.Node("n2"), story.Cluster.Node("n3"));

        await twice.LeaveAsync(Signals.Parse("SIGWINCH"), isTraced: false, default);
        await twice.LeaveAsync(Signal.Kill, isTraced: false, default);
        await once.LeaveAsync(Signal.Terminate, isTraced: false, default);

        await once.Process!.Ended.WaitAsync(Hang.Limit);
        Assert.That(await twice.IsHealthyAsync(default), Is.True);
        Assert.That(story.Cluster.UnexpectedExits, Is.Empty);
    }

    [Test]
    public async Task The_leader_can_be_replaced()
    {
        await using var story = await WorldStory.StartAsync();
        Assert.That(await story.ApplyAsync(new Fault.Replace("n1")), Does.Contain("n1 is a voter according to"));
    }

    [TestCase(FakeOperator.IsIdle, ": ok")]
    [TestCase(FakeOperator.Refuses, "refused, not today")]
    [Slow]
    public async Task A_node_whose_removal_is_not_confirmed_keeps_its_process_and_its_disk(string manner, string told)
    {
        await using var story = await StartAsync(manner);
        var (before, data) = (story.Cluster.Node("n3").Process!.Pid, DataOf(story, "n3"));
        await File.WriteAllTextAsync(data, "kept");
        var effect = await story.Cluster.ApplyAsync(new Fault.Replace("n3"), CancellationToken.None);
        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
        Assert.That(effect.Evidence, Does.Contain(told));
        Assert.That((File.Exists(data), story.Cluster.Node("n3").Process!.Pid), Is.EqualTo((true, before)));
    }

    [Test, Slow]
    public async Task A_replacement_is_not_confirmed_if_the_node_does_not_catch_up()
    {
        await using var story = await StartAsync(FakeState.Lags, "n3");
        var effect = await story.Cluster.ApplyAsync(new Fault.Replace("n3"), CancellationToken.None);
        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
        Assert.That(effect.Evidence, Does.Contain("its disk was emptied").And.Contain("not confirmed within"));
    }

    [Test]
    public async Task A_replacement_that_failed_with_the_node_down_starts_again_at_the_heal()
    {
        await using var story = await WorldStory.StartAsync();
        var starter = new FailingOnce(story.Cluster);
        var injector = InjectorOf(story, starter);
        Assert.That(() => injector.ApplyAsync(new Fault.Replace("n2"), CancellationToken.None), Throws.TypeOf<ClusterException>());
        Assert.That(story.Cluster.Node("n2").Process is { IsAlive: true }, Is.False);
        var back = await injector.ApplyAsync(new Fault.Grow("n2"), CancellationToken.None);
        Assert.That(back.Confirmed, Is.True, back.Evidence);
        Assert.That(back.Evidence, Does.Contain("n2 is not a member according to").And.Contain("its disk was emptied"));
        Assert.That(LastStartOf(story, "n2"), Does.Contain("--join"));
    }

    private static async Task<WorldStory> StartAsync(params string[] arguments)
    {
        var story = new WorldStory(arguments: [.. arguments]);
        await story.Cluster.StartAsync(CancellationToken.None);
        return story;
    }

    private static MembershipInjector InjectorOf(WorldStory story, IStarter starter)
    {
        var nodes = story.World.Endpoints.ToDictionary(endpoint => endpoint.Node, endpoint => (INode)story.Cluster.Node(endpoint.Node));
        var membership = new MemberChanger(nodes, MembershipBehavior.Usual);
        return new MembershipInjector(nodes, story.World.DiskOf, starter, membership);
    }

    private static string DataOf(WorldStory story, string node) => Path.Combine(story.Cluster.Node(node).Endpoint.DataDirectory, "log");

    private static string LastStartOf(WorldStory story, string node) =>
        story.LogOf(node).Split('\n').Last(line => line.StartsWith("fake node", StringComparison.Ordinal));

    /// <summary>The first start fails.</summary>
    private sealed class FailingOnce(IStarter starter) : IStarter
    {
        private bool _hasFailed;

        public Task LaunchAsync(INode node, StartHow how, CancellationToken cancellation)
        {
            if (_hasFailed)
                return starter.LaunchAsync(node, how, cancellation);
            _hasFailed = true;
            throw new ClusterException("not now");
        }

        public Task<TimeSpan> BecomeReadyAsync(INode node, CancellationToken cancellation) => starter.BecomeReadyAsync(node, cancellation);
    }
}
