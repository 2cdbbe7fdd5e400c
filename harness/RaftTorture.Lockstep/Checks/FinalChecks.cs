namespace RaftTorture.Lockstep;

/// <summary>The final checks of a scenario or an episode, in their order.</summary>
/// <remarks>
/// No node restarts and no leader is deposed before the followers have caught up and served a client, because either would hide a
/// stuck follower.
/// </remarks>
internal static class FinalChecks
{
    /// <summary>Heals all faults. Every node must catch up and have the same state. Then the keys are read from each one.</summary>
    /// <param name="isShort">
    /// Whether to read no node twice, and to accept equal digests for a follower that cannot be read. Each majority that includes the
    /// leader must then accept a write instead.
    /// </param>
    /// <param name="trustsDigests">Whether only the leader is read if the digests are equal.</param>
    /// <returns>Null, or what could not be done.</returns>
    /// <exception cref="FindingException">A check has failed.</exception>
    public static string? Run(Conductor c, bool isShort = false, bool trustsDigests = false)
    {
        Heal(c, comparesFirst: !isShort);
        var areEqual = DigestCheck.Compare(c);
        MemberListCheck.Compare(c, c.All);
        c.Links.LimitBuffers(null);
        ClientServiceCheck.Require(c);
        var first = ClusterActions.LeaderAmong(c.All) ?? c.Stabilize();
        if (isShort)
            first = AvailabilityCheck.RequireWithLeader(c, first, c.All);
        else if (c.QuorumProblem is null)
            c.Checks.Complete(AvailabilityCheck.Definition);

        var followers = Voters.Among(c, c.Others(first));
        if (followers.Length < c.All.Length - 1)
            c.Checks.Waive(Waivers.NotElected);

        // The current leader is read twice, because its first responses may come from state that it cached before the scenario.
        Member[] readers = !isShort ? [first, .. followers, first] : areEqual && trustsDigests ? [first] : [first, .. followers];
        var electsOne = !isShort || (!trustsDigests && !c.Abilities.CanTransfer);
        var gap = LeaderReadCheck.Read(c, readers, areDigestsEnough: isShort && areEqual, electsOne);
        c.Checks.Publish(new ClusterEvent.StateVerified());
        return gap;
    }

    /// <param name="comparesFirst">False for an episode, which has compared the replicas before its own last writes.</param>
    private static void Heal(Conductor c, bool comparesFirst)
    {
        c.Record(new LockstepMove(MoveKind.Audit));
        c.AddToTimeline("All traffic is delivered again.");
        var hasHealed = c.HealAll();
        if (comparesFirst || hasHealed)
            BeforeWriteCheck.Compare(c, c.Others());
        CatchUpCheck.Require(c, c.Stabilize());
        if (Voters.AwaitReturn(c))
            c.Stabilize();
        c.Checks.Publish(new ClusterEvent.CaughtUp());
        c.Clients.AbandonAll();
        if (ClusterActions.LeaderAmong(c.All) is null)
            c.Stabilize();
    }
}
