using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Worlds.Tests.Netns;

[Platform("Linux", Reason = "network namespaces need Linux"), FullTier]
public sealed class EtcdInNetnsTests
{
    [Test]
    public async Task Unmodified_etcd_runs_in_network_namespaces_and_all_its_faults_are_confirmed()
    {
        Require.Programs("etcd", "nft");
        Require.That(new NetnsAbility().Probe().Ability.Works, "namespaces");
        using var directory = new TemporaryDirectory();
        var said = await EtcdHarness.RunToEndAsync(directory.Path);
        TestContext.Out.WriteLine(said);
        Assert.That(said, Does.Contain("started after"));
        foreach (var done in new[] { "start-partition", "stop-partition", "pause", "resume", "kill", "start", "snapshot", "transfer-leadership", "replace" })
            Assert.That(said, Does.Contain($"{done} confirmed: "));
        Assert.That(said, Does.Match("read on n.: Ok { Value = 2 }").And.Match("write on n.: Ok { Value = 3 }").And.Contain("unexpected exits: 0"));
        Assert.That(said, Does.Not.Contain("unconfirmed"));
    }
}
