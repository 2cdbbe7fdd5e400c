namespace RaftTorture.Lockstep;

/// <summary>Finds a client request that is still unanswered long after its node has caught up.</summary>
/// <remarks>
/// A deposed leader that forgets its pending proposals causes this. Raft does not require an answer, but clients wait for one.
/// </remarks>
internal sealed class UnansweredRequestCheck(Conductor c) : IClusterCheck
{
    public static readonly CheckDefinition Definition = CheckDefinition.Optional(
        "unanswered-request", "whether every request gets an answer",
        "A node never answered a request, although it had caught up") with
    {
        Create = c => new UnansweredRequestCheck(c),
    };

    public void Observe(ClusterEvent clusterEvent)
    {
        if (clusterEvent is not ClusterEvent.CaughtUp || !c.Abilities.OwnsClocks || !c.Checks.IsWanted(Definition))
            return;
        var requests = c.Clients.Unanswered.Where(request => c.Named(request.Node).Membership == Membership.Voter).ToList();
        if (requests is [])
            return;
        c.Awaited = "the responses to pending requests";
        c.Elapse(c.All, (double)c.StallLimitNs / c.Profile.ElectionNs, () => !requests.Exists(request => request.IsOpen));
        if (requests.Find(request => request.IsOpen) is { Operation: var operation } open)
        {
            c.Checks.Report(Definition, $"a {operation.F} of {operation.Key} at {open.Node} was still unanswered "
                + $"{c.StallLimitNs / 1e9:0} s after {open.Node} had caught up, with all traffic delivered");
        }
    }
}
