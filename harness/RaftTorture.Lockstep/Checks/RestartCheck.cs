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

    private readonly List<StateSample> _samples = [];
    private readonly Dictionary<Member, long?> _sampledAt = [];

    public bool IsPossible => !c.Profile.HasTransientStates && StateSample.CanRead(c);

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

    private StateSample[] Read(Member node)
    {
        var samples = IsPossible ? StateSample.Read(c, node) : [];
        _samples.AddRange(samples);
        return samples;
    }
}
