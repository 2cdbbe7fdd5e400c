namespace RaftTorture.Lockstep;

/// <summary>Compares a node's state with the others before a restart, which would reload it from disk and so hide the damage.</summary>
/// <remarks>
/// It delivers no message and lets no time pass, so step numbers stay the same. The leader is usually ahead by then, so its state is
/// sampled at each index that it passes. A difference only cancels the restart, and the final checks decide, because a correct node may
/// expose a half-installed snapshot.
/// </remarks>
internal sealed class RestartCheck(Conductor c)
{
    public static readonly CheckDefinition Definition = new("state-before-restart", "the state of a node before its restart");

    private const string Digest = "digest";

    private readonly List<Sample> _samples = [];
    private readonly Dictionary<Member, long?> _sampledAt = [];

    public bool IsPossible => !c.Profile.HasTransientStates
        && (c.Profile.HasDigests || (c.Abilities.HasLocalReads && c.Profile is { IsAppliedComparable: true, AppliedOnlyRises: true }));

    public bool HasCancelledRestart { get; private set; }

    /// <summary>Records the state of a node, unless it has reported no new applied index since the last time.</summary>
    public void Record(Member node)
    {
        if (_sampledAt.TryGetValue(node, out var applied) && applied == node.LastStatus.Applied)
            return;
        _sampledAt[node] = node.LastStatus.Applied;
        Read(node);
    }

    /// <returns>Whether another node was seen with the same state at the same position.</returns>
    /// <exception cref="SetupFailedException">The states differ, so the test must go on to its final checks.</exception>
    public bool Compare(Member node)
    {
        var own = Read(node);
        var pairs =
            from sample in own
            from other in _samples
            where other.Node != node && (other.Position, other.Name) == (sample.Position, sample.Name)
            select (other.Node, other.Position, other.Name, IsEqual: other.Value == sample.Value);
        foreach (var peer in c.Others(node).OrderBy(peer => !peer.LastStatus.Leads).TakeWhile(_ => own is not [] && !pairs.Any()))
            Read(peer);
        if (pairs.Where(pair => !pair.IsEqual).ToList() is not [var first, ..])
            return pairs.Any();

        (HasCancelledRestart, c.Watcher) = (true, null);
        foreach (var each in c.Others().Where(each => !c.Disks.IsStalled(each)))
            c.Step(() => c.Cluster.Nodes.HoldDisk(each.Name, DiskHold.None));
        throw new SetupFailedException(
            $"{node} is not restarted, because its {first.Name} differs from that of {first.Node} at position {first.Position}");
    }

    /// <returns>Empty if the node cannot be asked, or may have any state.</returns>
    private Sample[] Read(Member node)
    {
        if (!IsPossible || node.IsLeaving || node.IsBeingReplaced || node.HasDiskFailed || c.Profile.NonLeaders.Contains(node.Name)
            || c.Processes.HasExited(node) || c.Cluster.Nodes.HeldDiskCall(node.Name) is not null)
            return [];
        Sample[] samples = !c.Profile.HasDigests ? ReadKeys(node)
            : c.Cluster.AskDigest(node.Name) is var (position, value) ? [new(node, position, Digest, value)]
            : [];
        _samples.AddRange(samples);
        return samples;
    }

    private Sample[] ReadKeys(Member node)
    {
        string[] keys = [.. c.Chains.Keys, .. c.Clients.Keys];
        return c.Cluster.AskRole(node.Name)?.Applied is > 0 and var applied && c.Cluster.ReadLocally(node.Name, keys) is { } values
            ? [.. keys.Zip(values, (key, value) => new Sample(node, $"{applied}", $"value of {key}", $"{value}"))]
            : [];
    }

    /// <param name="Name">What was read: the digest, or the value of a key.</param>
    private sealed record Sample(Member Node, string Position, string Name, string Value);
}
