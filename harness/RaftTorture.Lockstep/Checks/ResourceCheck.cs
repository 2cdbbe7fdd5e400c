using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Lockstep;

/// <summary>Finds a node that exceeds a bound under <c>resources</c> in the target file.</summary>
/// <remarks>It samples before each restart, which would release what a node has leaked, and when the nodes have caught up.</remarks>
internal sealed class ResourceCheck(Conductor c) : IClusterCheck
{
    public static readonly CheckDefinition Definition =
        new(ResourcesVerdict.Name, "whether the nodes stay within their resource bounds", ResourcesVerdict.OverBound)
        {
            Create = c => new ResourceCheck(c),
        };

    public void Observe(ClusterEvent clusterEvent)
    {
        if (clusterEvent is not (ClusterEvent.NodeStopping or ClusterEvent.CaughtUp) || c.Abilities.Bounds.Count == 0)
            return;

        // A scenario may keep hundreds of requests open, and the node needs a socket for each.
        var requests = c.Clients.Unanswered.ToLookup(request => request.Node);
        ResourceSample[] samples =
            [.. c.Cluster.SampleResources().Select(sample => sample with { OpenFiles = sample.OpenFiles - requests[sample.Node].Count() })];
        var verdict = ResourcesVerdict.Check(c.Abilities.Bounds, [.. c.All.Select(node => node.Name)], samples);
        if (verdict?.Validity == Validity.Invalid)
            throw new FindingException(ResourcesVerdict.OverBound, verdict.Summary);
    }
}
