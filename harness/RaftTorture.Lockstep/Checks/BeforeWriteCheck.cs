using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>Compares the replicas before the next write, because a follower may notice a gap in its state then, and repair it.</summary>
internal static class BeforeWriteCheck
{
    /// <summary>How long a difference must last, because a correct node may expose a half-installed snapshot.</summary>
    private const double LastingElections = 4 * LongestTimeout;

    /// <summary>Runs some nodes without writes, and compares those that reach the same position in the log.</summary>
    /// <exception cref="FindingException">Their digests differ.</exception>
    public static void Compare(Conductor c, Member[] nodes)
    {
        if (!StateSample.CanRead(c))
            return;
        c.Awaited = "the followers to catch up without a write";
        var isWatched = c.Profile is { IsAppliedComparable: true, AppliedLags: false };
        c.Elapse(nodes, isWatched ? LongestTimeout : 0.5, isWatched ? HaveCaughtUp : null);
        if (FindDifference(c, nodes) is [])
            return;
        c.Elapse(nodes, LastingElections);
        if (FindDifference(c, nodes) is not [var first, ..] differing)
            return;

        var values = string.Join(", ", differing.Select(each => $"{each.Node} has {each.Value}"));
        c.AddToTimeline($"Time passes without a write, and the {first.Name} of the nodes still differs.");
        if (first.Key is not { } key)
            throw DigestCheck.CreateFinding(c, first.Position, values);

        // A local read may be stale, so each node has to answer as the leader, and the history decides.
        foreach (var node in differing.Select(each => each.Node).OrderBy(node => !node.Leads).ToList())
        {
            if (c.TryElect(node, [.. nodes.Except([node])]))
                c.TryRead(node, [.. nodes.Except([node])], key);
        }

        bool HaveCaughtUp() => ClusterActions.LeaderAmong(nodes) is { } leader && !nodes.Any(node => node.Applied < leader.Applied);
    }

    /// <summary>Lets one node apply what it has received. Only if the replicas then differ does it deliver any traffic.</summary>
    /// <inheritdoc cref="Compare" path="/exception"/>
    public static void CompareIfSuspect(Conductor c, Member node, Member[] nodes)
    {
        c.AwaitApplier(node);
        if (StateSample.CanRead(c) && FindDifference(c, nodes) is not [])
            Compare(c, nodes);
    }

    /// <returns>The samples of one position that disagree; empty if there are none.</returns>
    private static StateSample[] FindDifference(Conductor c, Member[] nodes) =>
        nodes.Where(node => node.IsPresent).SelectMany(node => StateSample.Read(c, node)).GroupBy(each => (each.Position, each.Key))
            .FirstOrDefault(same => same.DistinctBy(each => each.Value).Count() > 1)?.ToArray() ?? [];
}

/// <summary>A part of a node's own state at one position in the log.</summary>
/// <param name="Key">The key that was read; null for the digest.</param>
internal sealed record StateSample(Member Node, string Position, string? Key, string Value)
{
    public string Name => Key is null ? "digest" : $"value of {Key}";

    public static bool CanRead(Conductor c) =>
        c.Profile.HasDigests || (c.Abilities.HasLocalReads && c.Profile is { IsAppliedComparable: true, AppliedOnlyRises: true });

    /// <summary>Reads a node's digest, or else its keys. It delivers no message, and lets no time pass.</summary>
    /// <returns>Empty if the node cannot be asked, or may have any state.</returns>
    public static StateSample[] Read(Conductor c, Member node)
    {
        var hasNoState = c.Profile.NonLeaders.Contains(node.Name) || c.Profile.Witnesses.Contains(node.Name);
        var isBusy = c.Processes.HasExited(node) || c.Cluster.Nodes.HeldDiskCall(node.Name) is not null;
        if (node.IsLeaving || node.IsBeingReplaced || node.HasDiskFailed || hasNoState || isBusy)
            return [];
        if (c.Profile.HasDigests)
            return c.Cluster.AskDigest(node.Name) is var (position, digest) ? [new(node, position, Key: null, digest)] : [];

        string[] keys = [.. c.Chains.Keys, .. c.Clients.Keys];
        return c.Cluster.AskRole(node.Name)?.Applied is > 0 and var applied && c.Cluster.ReadLocally(node.Name, keys) is { } values
            ? [.. keys.Zip(values, (key, value) => new StateSample(node, $"{applied}", key, $"{value}"))]
            : [];
    }
}
