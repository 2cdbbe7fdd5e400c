namespace RaftTorture.Lockstep;

/// <summary>Finds an applied index that goes back while its process runs.</summary>
internal sealed class AppliedIndexCheck(Conductor c) : IClusterCheck
{
    public static readonly Symptom Decrease =
        new("applied-falls", "Applied index goes backwards", Harm.WrongData, RuleOutcome.Replicas, "an applied index goes back");

    public static readonly CheckDefinition Definition =
        new("rising-applied", "whether the applied index decreases", Decrease) { Create = c => new AppliedIndexCheck(c) };

    /// <summary>For each node, the highest index that it has reported, and the server process that reported it.</summary>
    private readonly Dictionary<Member, (long Index, long ServerId)> _highest = [];

    private bool IsOn => c.RunsEpisodes && c.Profile.AppliedOnlyRises;

    public void Observe(ClusterEvent clusterEvent)
    {
        switch (clusterEvent)
        {
            case ClusterEvent.NodeStarted(var node):
                _highest.Remove(node);
                break;

            // A node may report any index while it installs a snapshot or leaves the cluster.
            case ClusterEvent.StatusRead({ IsLeaving: false } node, { Applied: > 0 and var applied }, _) when IsOn:
                Check(node, applied);
                break;
            case ClusterEvent.CaughtUp when IsOn:
                c.Checks.Complete(Definition);
                foreach (var (node, _) in _highest.Where(each => each.Value.ServerId != ServerOf(each.Key)).ToList())
                    _highest.Remove(node);
                break;
        }
    }

    private void Check(Member node, long applied)
    {
        var highest = _highest.TryGetValue(node, out var known) ? known : (Index: applied, ServerId: ServerOf(node));
        if (applied >= highest.Index)
        {
            _highest[node] = highest with { Index = applied };
        }
        else if (node.HasDiskFailed || c.HasRunOwnCommand || ServerOf(node) != highest.ServerId)
        {
            _highest.Remove(node);
            c.Checks.Waive(Waivers.AppliedReset);
        }
        else if (c.Cluster.Nodes.HeldDiskCall(node.Name) is null) // Otherwise it is compared again when the call has returned.
        {
            var message = $"the applied index of {node} went back from {highest.Index} to {applied} while it ran";
            throw new FindingException(Decrease, message) { FindDoubt = () => FindDoubt(node, highest.Index) };
        }
    }

    private long ServerOf(Member node) => c.Cluster.Nodes.ServerId(node.Name);

    /// <summary>Gives the isolated node two heartbeat intervals to finish its work. Returns null if its index is still lower.</summary>
    private string? FindDoubt(Member node, long before)
    {
        node.IsIsolated = false;
        c.Step(() => c.Cluster.Nodes.HoldDisk(node.Name, DiskHold.None));
        c.Tick(node, c.Profile.HeartbeatNs);
        c.Tick(node, c.Profile.HeartbeatNs);
        if (c.Cluster.AskRole(node.Name)?.Applied is > 0 and var applied && applied < before)
            return null;
        c.Profiler.NoteAppliedIndexDips();
        c.Checks.Waive(Waivers.AppliedDips);
        return $"the applied index in the status of {node} dips for a moment, so a real decrease cannot be detected";
    }
}
