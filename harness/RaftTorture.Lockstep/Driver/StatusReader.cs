namespace RaftTorture.Lockstep;

/// <summary>Reads the role and term of nodes, and remembers the leader of each term.</summary>
internal sealed class StatusReader(Conductor c)
{
    private readonly Dictionary<long, Member> _leaders = [];

    /// <summary>The clock of each node when it last reported its status.</summary>
    private readonly Dictionary<Member, long> _answeredAtNs = [];

    /// <summary>The first node that was seen to lead a term; null for none.</summary>
    public Member? LeaderOf(long term) => _leaders.GetValueOrDefault(term);

    /// <summary>
    /// Trusts the doubtful claim of a node that has acknowledged a write, unless it could have forwarded that to a rival.
    /// </summary>
    public void ConfirmClaim(Member node)
    {
        if (node.IsClaimDoubtful && node.ClaimsToLead && (_leaders.TryAdd(node.Term, node) || _leaders[node.Term] == node))
            node.IsClaimDoubtful = false;
    }

    public void Refresh(Member node)
    {
        var isDown = node.IsStopping || (node.HasDiskFailed && c.Cluster.Nodes.HasEnded(node.Name));
        if (isDown)
            node.LastStatus = node.LastStatus with { Leads = false };
        if (!c.Abilities.ReportsLeader || node.IsWiped || isDown || c.IsBootstrapping)
            return;
        var report = c.StatusLag.Ask(node);
        node.HasAnsweredStatus = report is not null;
        if (report is null)
        {
            ForgetRole(node);
            return;
        }

        _answeredAtNs[node] = node.ClockNs;
        var last = node.LastStatus;
        if ((report.Leads, report.Term) != (last.Leads, last.Term))
            c.Cluster.Record(new LockstepMove(MoveKind.Role, node.Name) { Amount = report.Term, Text = report.Leads ? "leader" : null });
        node.IsClaimDoubtful = report.Leads && last.Leads && (node.IsClaimDoubtful || (c.HasTerms && report.Term != last.Term));
        node.LastStatus = report;
        node.HasSentSnapshot |= report.SendsSnapshot;
        var isNewLeader = report.Leads && !node.IsClaimDoubtful && c.HasTerms && _leaders.TryAdd(report.Term, node);
        c.Checks.PublishDeferred(new ClusterEvent.StatusRead(node, report, isNewLeader));
    }

    /// <summary>
    /// Stops treating a node that reports no status as the leader. It keeps its role for one election timeout, and while the harness stalls
    /// its disk, because a status request may only be waiting for a lock.
    /// </summary>
    private void ForgetRole(Member node)
    {
        if (node.ClockNs - _answeredAtNs.GetValueOrDefault(node) > c.Profile.ElectionNs && c.Cluster.Nodes.HeldDiskCall(node.Name) is null)
            node.LastStatus = node.LastStatus with { Leads = false };
    }
}
