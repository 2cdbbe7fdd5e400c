namespace RaftTorture.Scenarios.Plans;

/// <summary>The values of <see cref="Plan.Scheduler"/>.</summary>
internal static class Schedulers
{
    /// <summary>One thread of a node runs at a time, and the seed decides their order and all random bytes.</summary>
    public const string Seeded = "seeded";

    public const string Kernel = "kernel";
}

/// <summary>What the nodes of a cluster depend on under the seeded scheduler, besides their build.</summary>
/// <param name="UnixSeconds">Their wall clock at the start.</param>
internal sealed record ClusterSeed(long Number, long UnixSeconds);
