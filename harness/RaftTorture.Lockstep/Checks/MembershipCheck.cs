using RaftTorture.Lockstep.Fuzz;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>Checks a cluster during membership changes: committed changes must last, and every majority must accept writes.</summary>
internal sealed class MembershipCheck(Conductor c, MembershipChanges changes)
{
    /// <summary>Checks the current configuration, without requesting any further change.</summary>
    /// <param name="isolatesLearner">Whether to run the <see cref="LearnerCheck"/> too, which takes several elections.</param>
    /// <exception cref="FindingException">A committed change is lost, or a majority accepts no write.</exception>
    public void Run(bool isolatesLearner = false)
    {
        RequireKept();
        foreach (var each in changes.Open.Where(each => each.Stage == Stage.Removing).ToList())
            changes.TryAdvance(each);
        AwaitAgreedVoters();
        var leader = changes.Leader ?? changes.AwaitWrite();
        if (c.Cluster.AskMembers(leader.Name) is not { } list)
            return;
        Member[] voters = [.. list.Voters.Select(c.Named)];

        // A new voter may need a healthy cluster to finish starting, so no tested majority relies on it yet.
        var isJoining = changes.Open.Any(each => each.Stage != Stage.Removing && voters.Contains(each.Node));
        if (isJoining || !voters.Contains(leader) || voters.Any(voter => voter.IsLeaving && c.Cluster.AskRole(voter.Name) is null))
        {
            c.Checks.Waive(Waivers.VotersChanging);
            return;
        }

        c.AddToTimeline($"The configuration on {leader} has {list}. A write is tried with each majority of the voters.");

        // A system may complete a change by itself, long after the request.
        var change = changes.Open.Any(each => each.Stage != Stage.Empty || each.Attempts > 0) ? new OpenChange(IsListed, Completes) : null;

        // One or two voters have no smaller majority to try, but they must not depend on a learner.
        if (voters.Length <= 2 && list.Learners.Count > 0 && changes.Open.All(each => each.Stage != Stage.Removing))
            AvailabilityCheck.Require(c, voters, voters, change);
        leader = AvailabilityCheck.RequireWithLeader(c, leader, voters, change);
        leader = AvailabilityCheck.RequireWithoutLeader(c, leader, voters, change);
        AvailabilityCheck.RequireWithLeader(c, leader, voters, change);
        leader = RequireKept();
        var learner = list.Learners.Select(c.Named).FirstOrDefault(node => node.IsPresent);
        var isUnchanged = c.Cluster.AskMembers(leader.Name)?.Voters.SequenceEqual(list.Voters) is true;
        if (isolatesLearner && learner is not null && voters.Length > 1 && isUnchanged && QuorumCheck.IsOn(c))
        {
            new LearnerCheck(c, leader, learner, list, change).Run();
            RequireKept();
        }

        bool Completes() => c.Cluster.AskMembers(changes.AwaitWrite().Name)?.Voters.SequenceEqual(list.Voters) is not true;

        bool IsListed() => voters.Any(voter =>
            (voter.Leads || voter.IsLeaving) && c.Cluster.AskMembers(voter.Name) is var own
            && (own is null ? c.Cluster.AskRole(voter.Name) is null : voter.Leads && !own.Voters.SequenceEqual(list.Voters)));
    }

    /// <summary>Waits for a write, and requires its leader to list every change that is known to be committed.</summary>
    /// <returns>That leader.</returns>
    /// <exception cref="FindingException">A change is still missing after the status has had time to catch up.</exception>
    public Member RequireKept()
    {
        for (var attempt = 0; ; attempt++)
        {
            var leader = changes.AwaitWrite();
            if (c.Cluster.AskMembers(leader.Name) is not { } list
                || changes.Replacements.FirstOrDefault(each => each.IsContradictedBy(list)) is not { } lost)
                return leader;

            // A lost removal restores a voter. A learner was added anew, as by a leader that still knows the node from gossip.
            var isAddedAgain = c.Abilities.JoinsByItself && lost.Stage <= Stage.Empty && list.Learners.Contains(lost.Node.Name);
            if ((isAddedAgain ? $"the system adds members by itself, and {lost.Node} is a new learner" : lost.WhyMayBeUndone) is { } why)
                throw changes.GiveUp(Waivers.ChangeMayBeUndone, why, $"{leader} lists the {list}, which may be right: {why}");
            if (attempt > 2 * LongestTimeout)
            {
                var message = $"{lost.Evidence}, but {leader} lists the {list}, and acknowledges writes";
                throw new FindingException(MemberListCheck.Disagreement, message);
            }

            c.Elapse(changes.ActiveNodes, elections: 1);
        }
    }

    /// <summary>
    /// Gives the voters time to get the leader's list. A deposed leader may still have an uncommitted removal. It then campaigns without
    /// asking the removed node, and stays a term ahead of it: a correct Raft may need many timeouts for an election among these two.
    /// </summary>
    private void AwaitAgreedVoters()
    {
        for (var waited = 0; waited < 4 * LongestTimeout && !AreAgreed(); waited++)
            c.Elapse(changes.ActiveNodes, elections: 1);

        bool AreAgreed() => changes.Leader is { } leader
            && (c.Cluster.AskMembers(leader.Name) is not { } list
                || list.Voters.All(voter => c.Cluster.AskMembers(voter)?.Voters.SequenceEqual(list.Voters) is not false));
    }
}
