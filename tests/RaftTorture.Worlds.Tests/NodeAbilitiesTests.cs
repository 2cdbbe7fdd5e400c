using System.Runtime.Versioning;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Systems.Reference;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Local;

namespace RaftTorture.Worlds.Tests;

public sealed class NodeAbilitiesTests
{
    [Test]
    public async Task The_abilities_of_a_node_are_read_from_its_help() =>
        Assert.That(await NodeAbilities.AskAsync(FakeNode.Binary), Is.EqualTo(NodeAbilities.All));

    [Test]
    [Platform("Linux", Reason = "runs a program that every Linux has")]
    public async Task A_program_without_help_has_no_abilities() =>
        Assert.That(await NodeAbilities.AskAsync("/bin/true"), Is.EqualTo(NodeAbilities.None));

    [TestCase(FaultKind.Transfer)]
    [TestCase(FaultKind.Snapshot)]
    [TestCase(FaultKind.Membership)]
    public async Task Administrative_faults_need_an_admin_port(FaultKind kind)
    {
        Assert.That(await WhyUnsupportedAsync(NodeAbilities.None), Does.Contain("--admin-port"));
        Assert.That(await WhyUnsupportedAsync(NodeAbilities.All), Is.Null);

        async Task<string?> WhyUnsupportedAsync(NodeAbilities abilities)
        {
            using var system = new ReferenceSystem(new ReferenceSystemOptions { ClusterId = "", Abilities = abilities });
            return (await LocalWorld.AbilitiesAsync(system, asked: [], default)).WhyUnsupported(kind);
        }
    }

    [Test]
    public async Task A_node_gets_no_flag_that_it_does_not_support()
    {
        await using var world = await World.StartAsync(options => options with { Abilities = NodeAbilities.None, SnapshotThreshold = 5 });
        await Eventually.IsTrue(() => world.LogOf("n1").Contains("runs with"), "its arguments are in its log");
        Assert.That(world.LogOf("n1"), Does.Not.Contain("--admin-port").And.Not.Contain("--snapshot-threshold"));
    }

    [Test]
    public async Task A_snapshot_threshold_given_by_the_user_overrides_that_of_the_harness()
    {
        await using var world = await World.StartAsync(options => options with
        {
            SnapshotThreshold = 5000,
            NodeArguments = ["--snapshot-threshold", "7"],
        });
        await Eventually.IsTrue(() => world.LogOf("n1").Contains("runs with"), "its arguments are in its log");
        Assert.That(world.LogOf("n1"), Does.Contain("--snapshot-threshold 7").And.Contain("--entries-kept 500").And.Not.Contain("5000"));
    }

    [Test]
    [Platform(Exclude = "Win")]
    [UnsupportedOSPlatform("windows")]
    public async Task The_admin_token_file_is_private_and_is_deleted_with_the_cluster()
    {
        await using var world = await World.StartAsync();
        var file = Path.Combine(world.Directory, "admin-token");
        Assert.That(File.GetUnixFileMode(file), Is.EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));
        await world.Cluster.DisposeAsync();
        Assert.That(File.Exists(file), Is.False);
    }
}
