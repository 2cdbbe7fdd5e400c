using static RaftTorture.Lockstep.Member;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>Leaves one voter alone with a learner, which must not count for a commit, a read or an election (thesis, 4.2.1).</summary>
/// <remarks>A system may promote a learner by itself at any time, so the member list is read again before anything is blamed.</remarks>
internal sealed class LearnerCheck(Conductor c, Member leader, Member learner, MemberList list, OpenChange? change)
{
    /// <summary>How long the leader gets for a request, in election timeouts. It must not step down for lack of a majority yet.</summary>
    private const double RequestElections = 0.2;

    private readonly Member[] _followers = [.. list.Voters.Select(c.Named).Except([leader])];

    /// <exception cref="FindingException">The learner has counted for a commit or an election.</exception>
    public void Run()
    {
        c.WriteUntilOk(leader, [.. _followers, learner], LongestTimeout); // The learner must be up to date to acknowledge anything.
        c.EqualizeLogs(leader);
        RequireNoCommit();
        var hasLease = ReadsAlone();
        if (_followers.Length > 1 && c.TryAwaitWrite(_followers, [leader, .. _followers], change) is { } successor)
        {
            if (!hasLease)
                ReadAtDeposedLeader(successor);
            c.Network.Lose([leader], c.All);
            RequireNoElection(_followers.First(node => node != successor));
        }

        c.AddToTimeline("All nodes are connected again.");
    }

    /// <summary>
    /// Whether the leader answers a read without any message, as with a lease. No voter may reach it afterwards, because that could give
    /// it a lease that it did not have here.
    /// </summary>
    private bool ReadsAlone()
    {
        var read = c.Clients.Read(leader, Clients.UnreadKey);
        var isAnswered = c.Drive(leader, [], () => !read.IsOpen, RequestElections);
        c.Clients.Abandon(read);
        return isAnswered;
    }

    private void RequireNoCommit()
    {
        var write = c.Clients.Write(leader, c.Clients.NewKey(isReadBack: true));
        c.Drive(leader, [learner], () => !write.IsOpen, RequestElections);
        c.AddToTimeline($"{leader} can reach only the learner {learner}, and receives a write of {write.Operation.Key}. "
            + $"Response: {Clients.AnswerOf(write)}.");
        c.Clients.Abandon(write);
        if (!write.IsOk)
            return;
        c.Elapse([leader, learner], LongestTimeout); // The member list may lag behind a promotion.
        if (IsStillListedBy(leader))
        {
            throw new FindingException(QuorumCheck.MinorityCommit, $"{leader} acknowledged a write of {write.Operation.Key} "
                + $"that had reached only the learner {learner}, although it lists the {list}");
        }
    }

    /// <summary>
    /// The history shows whether the read is stale. The clock of the old leader stays frozen, which is safe only without a lease.
    /// </summary>
    private void ReadAtDeposedLeader(Member successor)
    {
        var write = c.TryCommit(successor, [.. _followers.Except([successor])]);
        var read = c.Clients.Read(leader, write.Operation.Key);
        c.Drive(leader, [learner], () => !read.IsOpen, RequestElections);
        c.AddToTimeline($"A client asks {leader}, which still reaches only the learner {learner}, for {read.Operation.Key}. "
            + $"Response: {Clients.AnswerOf(read)}.");
        c.Clients.Abandon(read);
    }

    /// <summary>Of three or more voters, two nodes would not be a majority even if the learner had been promoted.</summary>
    private void RequireNoElection(Member follower)
    {
        var term = follower.Term;
        c.Network.Lose(c.Others(follower, learner), [follower, learner]);
        c.Elapse([follower, learner], 2 * LongestTimeout, () => follower.Leads);
        c.AddToTimeline($"Time passes for {Names([follower, learner])}, which can reach only each other.");
        if (c.Profile.HasTerms && follower.Leads && follower.Term > term && IsStillListedBy(follower))
        {
            throw new FindingException(QuorumCheck.MinorityLeader, $"{follower} leads term {follower.Term} "
                + $"after it could reach only the learner {learner}, although it lists the {list}");
        }
    }

    private bool IsStillListedBy(Member node) =>
        c.Cluster.AskMembers(node.Name) is { } now && now.Voters.SequenceEqual(list.Voters) && now.Learners.Contains(learner.Name);
}
