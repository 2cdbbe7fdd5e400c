namespace RaftTorture.Lockstep;

/// <summary>Finds two nodes that lead the same term.</summary>
internal sealed class OneLeaderCheck(Conductor c) : IClusterCheck
{
    public static readonly Symptom TwoLeaders = new("second-vote", "Two leaders in one term", Harm.TwoLeaders, RuleOutcome.Elections);

    public static readonly CheckDefinition Definition =
        new("one-leader", "whether a term has two leaders", TwoLeaders) { Create = c => new OneLeaderCheck(c) };

    public void Observe(ClusterEvent clusterEvent)
    {
        if (clusterEvent is ClusterEvent.CaughtUp && !Waivers.NoTerms.AppliesTo(c))
            c.Checks.Complete(Definition);
        if (clusterEvent is ClusterEvent.StatusRead(var node, { Leads: true, Term: var term }, _)
            && c.HasTerms && !node.IsClaimDoubtful && c.Status.LeaderOf(term) is { } earlier && earlier != node)
        {
            var message = $"{earlier} and {node} both lead term {term}";
            throw new FindingException(TwoLeaders, message) { FindDoubt = () => FindDoubt(node, term) };
        }
    }

    /// <summary>
    /// Confirms a second leader, because the role and the term in a status may lag behind each other. The node is isolated, and must keep
    /// its role for two heartbeats, and its term for as long as its role.
    /// </summary>
    private string? FindDoubt(Member node, long term)
    {
        var profile = c.Profile;
        var (heartbeatNs, ledNs) = (Math.Min(profile.HeartbeatNs, profile.ElectionNs / 8), 0L);
        for (; ledNs < SystemProfile.LongestTimeout * profile.ElectionNs && node.ClaimsToLead && node.Term == term; ledNs += heartbeatNs)
            c.Tick(node, heartbeatNs);
        var hasCampaigned = profile.CampaignsAtStepDown && !node.ClaimsToLead && node.Term == term + 1;
        if (ledNs > (2 * heartbeatNs) + profile.StatusLagNs && (node.Term == term || hasCampaigned))
            return null;
        var problem = $"the role or the term in the status of {node} lags, so the leader of a term cannot be determined";
        c.Profiler.NoteUnreliableTerms(problem);
        c.Checks.Waive(Waivers.RoleLags);
        return problem;
    }
}
