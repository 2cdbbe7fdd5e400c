using RaftTorture.Docker.Leftovers;
using RaftTorture.Docker.Networks;
using RaftTorture.WorldKit;

namespace RaftTorture.Docker.Tests.Networks;

/// <summary>Tests the request that creates a cluster's network.</summary>
public sealed class ClusterNetworkTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [TestCase("Engine", false, true)]
    [TestCase("Engine", true, false)]
    [TestCase("Podman Engine", false, false)]
    public async Task The_network_is_internal_unless_the_nodes_would_then_be_unreachable(
        string component, bool isPublished, bool isInternal)
    {
        await using var fake = new FakeEngine(line => FakeEngine.Json(line == "GET /version"
            ? $$"""{"ApiVersion":"1.41","MinAPIVersion":"1.12","Components":[{"Name":"{{component}}"}]}"""
            : """{"Id":"1"}"""));
        using var engine = await ContainerEngine.ConnectAsync(fake.Address, null, None);
        NodeReach nodeReach = isPublished ? new NodeReach.Published("build") : new NodeReach.Direct();
        await ClusterNetwork.CreateAsync(engine, nodeReach, publishesPorts: false, RunLabels.OfOwn("test"), None);
        Assert.That(fake.Requests.Single(each => each.Line.EndsWith("/networks/create", StringComparison.Ordinal)).Body, Does.Contain($"\"Internal\":{(isInternal ? "true" : "false")}"));
    }
}
