namespace RaftTorture.Lockstep;

/// <summary>Reads a status that a timer refreshes: a node whose role may have changed gets time until its status shows that.</summary>
/// <remarks>
/// That time brings the node's election timeout closer, and fires timers in the middle of other moves. So only the rules of votes use it,
/// which cannot do without terms.
/// </remarks>
internal sealed class StatusLag(Conductor c)
{
    /// <summary>The clock of each node when its role or term may last have changed unseen.</summary>
    private readonly Dictionary<Member, long> _changedAtNs = [];

    private long _limitNs;

    public bool IsAwaited => _limitNs > 0;

    /// <summary>Whether that was so in a scenario.</summary>
    public bool WasAwaited { get; private set; }

    /// <summary>The longest time after which a status has shown a change.</summary>
    public long LongestNs { get; private set; }

    public long StepNs => c.Habits.ElectionNs / 32;

    /// <summary>Makes moves in which each status is awaited for up to so long; 0 for not at all.</summary>
    public void During(long limitNs, Action moves)
    {
        (_limitNs, WasAwaited) = (limitNs, limitNs > 0 && c.HasBegunScenario);
        try
        {
            moves();
        }
        finally
        {
            _limitNs = 0;
            _changedAtNs.Clear();
        }
    }

    /// <summary>Notes that a node has got a message, or may have timed out.</summary>
    public void NoteEvent(Member node)
    {
        if (IsAwaited)
            _changedAtNs[node] = node.ClockNs;
    }

    /// <returns>Null if the node does not answer.</returns>
    public RoleReport? Ask(Member node)
    {
        var (last, report) = (node.LastReport, c.Cluster.AskRole(node.Name));
        if (!_changedAtNs.TryGetValue(node, out var sinceNs))
            return report;
        var hasSent = false;
        while (IsUnchanged() && node.IsPresent && node.ClockNs - sinceNs < _limitNs)
        {
            hasSent |= c.Tick(node, StepNs).Length > 0;
            report = c.Cluster.AskRole(node.Name);

            // A follower that has sent something may have timed out during the wait.
            if (report is not null && !IsUnchanged() && (report.Leads || !hasSent))
                LongestNs = Math.Max(LongestNs, node.ClockNs - sinceNs);
        }

        _changedAtNs.Remove(node);
        node.IsReportOld = false;
        return report;

        bool IsUnchanged() => report is not null && (report.Leads, report.Term) == (last.Leads, last.Term);
    }
}
