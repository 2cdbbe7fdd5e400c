using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The membership activities. Each is one stage of a <see cref="Replacement"/>, which the final checks complete.</summary>
/// <remarks>After a fault the operator sends no more requests until the final checks have examined the cluster.</remarks>
internal static class MembershipActivities
{
    /// <summary>The prerequisite of <see cref="Shrink"/> and <see cref="Grow"/>.</summary>
    public const string OneVoter = "a cluster of three that shrinks to one voter and grows again without any fault";

    /// <param name="watchesLeader">Whether the steps are the leader's, which include all its messages to and from the member.</param>
    /// <param name="via">See <see cref="Replacement.Via"/>.</param>
    public static void Remove(EpisodeRun run, Member member, bool watchesLeader = false, Member? via = null)
    {
        var removal = Begin(run, member);
        removal.Via = via;
        var (node, peer) = watchesLeader ? (run.Leader, run.Second) : (run.Second, member == run.Leader ? run.Third : run.Leader);
        RunStage(run, removal, node, peer, "is being removed", () => run.Members.IsKnownTo(removal, run.Second));
    }

    public static void Join(EpisodeRun run)
    {
        var (member, addition) = (run.Third, Begin(run, run.Third));
        run.Members.Reach(addition, Stage.Empty);
        var hasCaughtUp = run.Members.WatchCatchUp(addition, run.Members.AwaitWrite());
        run.Members.Reach(addition, Stage.Adding);
        RunStage(run, addition, member, run.CurrentLeader ?? run.Leader, "is joining the cluster", hasCaughtUp);
    }

    /// <summary>Removes one of the last two voters. The steps are those of the leader, which remains.</summary>
    public static void Shrink(EpisodeRun run)
    {
        var (leader, removal) = BeginLastRemoval(run.Conductor, run.Members, Begin(run, run.Third));
        RunStage(run, removal, leader, removal.Node, "is being removed too", () => run.Members.IsKnownTo(removal, leader));
    }

    /// <summary>Adds a node to a cluster with one voter. The steps are those of that voter.</summary>
    public static void Grow(EpisodeRun run)
    {
        var (c, addition) = (run.Conductor, Begin(run, run.Third));
        run.Members.Reach(BeginLastRemoval(c, run.Members, addition).Removal, Stage.Empty);
        var (leader, member) = (run.Members.AwaitWrite(), addition.Node);
        c.Chains.Extend(leader, [], Chains.Count);
        c.AddToTimeline($"{leader} commits {Chains.Count} writes alone.");
        var hasCaughtUp = run.Members.WatchCatchUp(addition, leader);
        run.Members.Reach(addition, Stage.Adding);
        RunStage(run, addition, leader, member, "is joining the cluster", hasCaughtUp);
    }

    /// <summary>Shrinks and grows a healthy cluster. A system may refuse either.</summary>
    /// <exception cref="SetupFailedException">The system refuses.</exception>
    public static void LearnOneVoter(Conductor c)
    {
        var changes = new MembershipChanges(c) { MustSucceed = false };
        try
        {
            changes.Reach(BeginLastRemoval(c, changes, changes.Require(c.Others(c.Stabilize())[^1])).Removal, Stage.Empty);
            changes.Restore();
            c.Profiler.NoteShrinksToOne(true);
        }
        catch (SetupFailedException failed)
        {
            c.Profiler.NoteShrinksToOne(false);
            SetupFailedException.RequirePrerequisite(false, $"{OneVoter}, but {failed.Message}");
        }

        c.Stabilize();
        c.TryMakeLeader(c.All.First(node => node.WasOnlyVoter));
    }

    public static void Promote(EpisodeRun run)
    {
        var (member, promotion) = (run.Third, Begin(run, run.Third));
        run.Members.Reach(promotion, Stage.Promoting);
        SetupFailedException.RequirePrerequisite(promotion.Stage == Stage.Promoting, "learners, but a new member votes at once");
        var leader = run.Members.AwaitWrite();
        run.Conductor.Elapse(run.Reachable, 2 * LongestTimeout, () => !promotion.IsBehind);
        RunStage(run, promotion, member, leader, "is being promoted", () => run.Members.IsKnownTo(promotion, member));
    }

    /// <summary>Deposes a leader with an unreplicated removal. The member lists are compared before the operator retries.</summary>
    public static void LoseRemoval(EpisodeRun run)
    {
        const int maxAttempts = 40;
        var (c, old, successor, member) = run;
        var removal = Begin(run, member);
        var request = run.Members.Requests.Ask(removal, old);
        while (request is { IsOpen: false, IsOk: false } && removal.Attempts < maxAttempts && old.Leads)
        {
            c.Elapse(c.All, elections: 1);
            request = run.Members.Requests.Ask(removal, old);
        }

        run.Observe(old.Leads && (request.IsOpen || request.IsOk), $"{old} refused to remove {member}{Clients.ErrorOf(request)}");
        c.Clients.Abandon(request);
        c.Network.Lose([old], c.All);
        c.AddToTimeline($"{old} is asked to remove {member}, but that change reaches no other node.");
        LogActivities.CatchUp(run, Chains.Count);
        var leader = run.Members.AwaitWrite();
        c.Elapse(c.All, LongestTimeout, () => old.Applied == leader.Applied && successor.Applied == leader.Applied);
        MemberListCheck.Compare(c, [old, successor]);
    }

    /// <summary>Runs the current stage of a replacement as the activity. The steps are those of <paramref name="node"/>.</summary>
    private static void RunStage(EpisodeRun run, Replacement change, Member node, Member peer, string doing, Func<bool> isDone) =>
        run.RunActivity(node, peer, $"{change.Node} {doing}", isDone, until => run.Members.RequestUntil(change, until));

    private static (Member Leader, Replacement Removal) BeginLastRemoval(Conductor c, MembershipChanges changes, Replacement first)
    {
        changes.Reach(first, Stage.Empty);
        var leader = changes.AwaitWrite();
        var removal = changes.Require(c.Others(leader)[0], leavesOneVoter: true);
        leader.WasOnlyVoter = true;
        return (leader, removal);
    }

    private static Replacement Begin(EpisodeRun run, Member member)
    {
        run.Conductor.Chains.Extend(run.Leader, run.Conductor.Others(run.Leader), run.Start.Lag ?? Chains.Count);
        return run.Members.Require(member);
    }
}
