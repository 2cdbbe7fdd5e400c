namespace RaftTorture.Systems.Described;

/// <summary>
/// The patterns of the log lines in which a node becomes leader and steps down. Their group <c>term</c> captures the term.
/// </summary>
/// <param name="Until">Null if a node counts as the leader until another one logs that it is.</param>
internal sealed record LeaderLines(Regex Leads, Regex? Until);

/// <summary>The roles of the running nodes, as far as their logs have shown them.</summary>
internal sealed class LoggedLeader(LeaderLines lines)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, NodeStatus> _nodes = [];

    /// <summary>The term that the current process of each node has logged.</summary>
    private readonly Dictionary<string, long> _processTerms = [];

    /// <summary>
    /// The lowest term that a restarted follower's log may report in place of the term from before the restart. A node may log an initial
    /// term of 0 or 1 before it has read its disk. Term 1 becomes credible once a node has fallen back to it and won an election.
    /// </summary>
    private long _minCredibleTerm = 2;

    /// <summary>Null before the node's first start.</summary>
    public NodeStatus? StatusOf(string node)
    {
        lock (_gate)
        {
            var (status, term) = (_nodes.GetValueOrDefault(node), _processTerms.GetValueOrDefault(node));
            return status is not null && term >= _minCredibleTerm ? status with { Term = term } : status;
        }
    }

    /// <summary>
    /// Records a start. The node becomes a follower but keeps its last term, so that a silent log does not look like a lost term.
    /// </summary>
    public void Starting(string node)
    {
        lock (_gate)
        {
            _nodes[node] = new NodeStatus(node, StatusOf(node)?.Term ?? 0, IsLeader: false, CommitIndex: 1, AppliedIndex: long.MaxValue);
            _processTerms[node] = 0;
        }
    }

    /// <param name="monitor">Records whether a leader's term could be parsed.</param>
    public void Logged(string node, string line, DescriptionMonitor? monitor = null)
    {
        var leads = lines.Leads.Match(line);
        if ((leads.Success ? leads : lines.Until?.Match(line)) is not { Success: true } match)
            return;
        lock (_gate)
        {
            foreach (var other in leads.Success && lines.Until is null ? _nodes.Values.ToArray() : [])
                _nodes[other.Node] = other with { IsLeader = false };
            if (StatusOf(node) is not { } status)
                return;
            var said = ReportedNumber.Parse(match.Groups["term"].Value);
            var term = Math.Max(0, said ?? 0);
            if (leads.Success && match.Groups.ContainsKey("term"))
                monitor?.Record("the group 'term' of 'log-line'", node, said is not null, isRequired: true, () => line);
            if (leads.Success && term == 1 && status.Term > 1)
                _minCredibleTerm = 1;
            _processTerms[node] = leads.Success ? term : Math.Max(term, _processTerms[node]);
            _nodes[node] = status with { IsLeader = leads.Success, Term = leads.Success ? term : Math.Max(term, status.Term) };
        }
    }
}
