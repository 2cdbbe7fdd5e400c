using System.Collections.Immutable;

namespace RaftTorture.Node;

/// <summary>Tells the operator why a node has no leader, once it has had none for longer than an election takes.</summary>
/// <param name="log">Receives the explanation, once for each period without a leader.</param>
internal sealed class LeaderlessReport(NodeId self, Action<string> log)
{
    private const long ReportAfterMs = 3_000;

    private long? _leaderlessSinceMs;

    /// <summary>Why there is no leader; null while there is one, or while an election may still be in progress.</summary>
    public string? Problem { get; private set; }

    /// <param name="leader">The leader that the node knows.</param>
    /// <param name="connected">The peers that are connected to this node.</param>
    /// <param name="nowMs">The time, in milliseconds.</param>
    public void Update(NodeId? leader, Configuration configuration, IEnumerable<NodeId> connected, long nowMs)
    {
        if (leader is not null)
        {
            (_leaderlessSinceMs, Problem) = (null, null);
            return;
        }

        _leaderlessSinceMs ??= nowMs;
        if (Problem is not null || nowMs - _leaderlessSinceMs < ReportAfterMs)
            return;
        Problem = $"{self} has no leader: {Reason(configuration, [.. connected])}";
        log(Problem);
    }

    private string Reason(Configuration configuration, ImmutableArray<NodeId> connected)
    {
        if (configuration.Find(self) is null)
            return "it is not a member of a cluster: send add-learner for it to the leader";
        var missing = configuration.Voters.Where(voter => voter != self && !connected.Contains(voter)).ToArray();
        return (configuration.Voters.Length - missing.Length) * 2 > configuration.Voters.Length
            ? $"the voters {string.Join(' ', configuration.Voters)} have not elected one; their logs may say why"
            : $"{string.Join(' ', missing)} of the voters {string.Join(' ', configuration.Voters)} are not connected, "
                + "and a majority must be running. "
                + "A copy of one node's data directory does not work alone";
    }
}
