using static RaftTorture.Lockstep.Member;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>Finds a connected majority of the voters that does not accept writes.</summary>
internal static class AvailabilityCheck
{
    public static readonly Symptom NoLeader =
        new("no-election", "No leader is elected", Harm.Stall, LivenessVerdict.Name, "no leader")
        {
            MayFollowLostConnection = true,
        };

    public static readonly Symptom StuckLeader =
        new("stuck-leader", "Leader stops accepting writes", Harm.Stall, LivenessVerdict.Name, "a leader does not serve")
        {
            MayFollowLostConnection = true,
        };

    public static readonly CheckDefinition Definition = new("availability", "whether each majority accepts writes", NoLeader, StuckLeader);

    /// <summary>Advances the nodes of a majority, isolated from the rest, until one of them acknowledges a write.</summary>
    /// <returns>The node that acknowledged it.</returns>
    /// <exception cref="FindingException">No write succeeds.</exception>
    /// <exception cref="SetupFailedException">The system has changed its voters, so these nodes are not a majority.</exception>
    public static Member AwaitWrite(this Conductor c, params Member[] majority) => c.TryAwaitWrite(majority)
        ?? throw new SetupFailedException($"{Names(majority)} are not a majority, because the system has made one of them a non-voter")
        {
            IsWaived = true,
        };

    /// <summary>Like <see cref="AwaitWrite"/>, but returns null if the nodes are no longer a majority.</summary>
    /// <param name="voters">The voters of which they should be a majority; null for all nodes.</param>
    /// <param name="change">A pending membership change, or null.</param>
    /// <param name="isRepeat">Whether an earlier wait has stalled, and no membership change explained it.</param>
    public static Member? TryAwaitWrite(
        this Conductor c, Member[] majority, Member[]? voters = null, OpenChange? change = null, bool isRepeat = false)
    {
        c.Awaited = $"{Names(majority)} to accept requests";

        // A membership change can explain a stall, but looking for one reconnects all nodes, which may end a real stall. So the slow wait
        // in real time comes first, unless such a change is likely.
        var expectsChange = c.IsSearching && !isRepeat && (change is not null || (c.Profile.DropsVoters && MayHaveUnlistedChange()));
        var deadline = new Deadline(c) { WaitsInRealTime = !expectsChange };
        var write = new ProbeWrite(c, deadline);
        var which = voters is [_] ? "is the only voter" : $"are a majority{(voters is null ? "" : $" of the voters {Names(voters)}")}";
        try
        {
            while (!write.IsOkAt(majority))
            {
                if (change?.IsListed() is true || (deadline.HasPassedElection && HasLostMajority()))
                    return GiveUp();
                deadline.Tick(majority, () =>
                    $"no write succeeded{Clients.ErrorOf(write.LastFailed)} at {Names(majority)}, which {which}");
            }

            deadline.End();
            if (c is { IsCalibrated: true, QuorumProblem: null })
                c.Checks.Complete(Definition);
            return write.Node;
        }
        catch (FindingException stall) when (stall.IsUnavailability)
        {
            // A change takes effect once it is in a node's log, but may be listed only when it is committed. Reconnecting lets it commit.
            var wasLinkHeld = c.Links.AreKept;
            c.Links.AreKept = false;
            c.Links.Heal();
            if (change?.Completes() is true)
                return GiveUp();
            if (wasLinkHeld ? c.Elapse(c.All, 4 * LongestTimeout, () => Voters.Among(c, c.All).Length < c.All.Length)
                : MayHaveUnlistedChange() && c.Elapse(c.All, 4 * LongestTimeout, HasLostMajority))
            {
                c.Profiler.NoteDropsVoters();
                return GiveUp();
            }

            if (!expectsChange || c.KnownStalls.Contains(stall.Symptom.Id))
                throw;
            var leader = c.TryAwaitWrite(majority, voters, change, isRepeat: true);
            c.WhyInconclusive ??= leader is null ? null : $"{stall.Message}; they accepted writes once all nodes were reconnected";
            return leader;
        }

        Member? GiveUp()
        {
            c.Checks.Waive(Waivers.VotersChanging);
            return null;
        }

        bool HasLostMajority() => Voters.HasLostMajority(c, majority, voters ?? c.All);

        bool MayHaveUnlistedChange() => majority.Any(node => node.MayBeDropped) && c.Others().Except(majority).Any()
            && majority.Any(node => c.Cluster.AskMembers(node.Name) is not null);
    }

    /// <summary>Requires the leader to commit with minimal majorities that cover every follower, while the rest are isolated.</summary>
    /// <param name="voters">The expected voters. Those that the system has demoted or removed by itself are skipped.</param>
    /// <param name="change">A pending membership change, or null.</param>
    /// <returns>The leader afterwards.</returns>
    /// <exception cref="FindingException">A majority does not accept a write.</exception>
    public static Member RequireWithLeader(Conductor c, Member leader, Member[] voters, OpenChange? change = null)
    {
        voters = Voters.Among(c, voters);
        Member[] followers = [.. voters.Except([leader])];
        foreach (var first in Enumerable.Range(0, followers.Length > 1 ? followers.Length : 0))
            Require(c, [leader, .. followers.Concat(followers).Skip(first).Take(voters.Length / 2)], voters, change);
        c.Deliver(voters);
        return ClusterActions.LeaderAmong(voters) ?? leader;
    }

    /// <summary>Requires the followers to elect a new leader and accept a write. Then reconnects the old leader.</summary>
    /// <inheritdoc cref="RequireWithLeader"/>
    public static Member RequireWithoutLeader(Conductor c, Member leader, Member[] voters, OpenChange? change = null)
    {
        (var before, voters) = (voters.Length, Voters.Among(c, voters));
        if (voters.Length > 2)
            Require(c, [.. voters.Except([leader]).Take((voters.Length / 2) + 1)], voters, change);
        else if (before > 2)
            c.Checks.Waive(Waivers.VotersChanging);
        c.Elapse(voters, LongestTimeout, () => voters.Count(node => node.Leads) == 1 && ClusterActions.LeaderAmong(voters) is not null);
        return ClusterActions.LeaderAmong(voters) ?? leader;
    }

    /// <summary>
    /// Requires a write while the link between two nodes stays blocked. Without PreVote and CheckQuorum its two ends can depose each other
    /// forever (thesis, sections 6.2 and 9.6), so in such a system one end is isolated.
    /// </summary>
    public static void RequireBesideBlockedLink(Conductor c, Member[] ends)
    {
        var needsAll = QuorumCheck.IsOn(c) && c.Profile is { HasPreVotes: true, StepDownNs: not null, DropsVoters: false };
        if (!needsAll)
            c.Checks.Waive(Waivers.PartialPartition);
        if (!QuorumCheck.IsOn(c))
            return;
        c.Links.AreKept = true;
        if (c.HealAll())
            c.AddToTimeline($"All faults are healed, except on the link between {Names(ends)}.");
        var nodes = needsAll ? c.All : c.Others(ends.MinBy(node => (node.Leads, node.Term))!);
        if (c.TryAwaitWrite(nodes) is { } leader)
            c.AddToTimeline($"Time passes for {Names(nodes)}, and {leader} acknowledges a write.");
        c.Links.AreKept = false;
    }

    /// <summary>Requires these voters alone to commit a write, unless calibration never saw a quorum of exactly a majority.</summary>
    public static void Require(Conductor c, Member[] majority, Member[] voters, OpenChange? change)
    {
        if (!c.Profile.IsNeverWhole)
            c.TryAwaitWrite(majority, voters, change);
    }
}

/// <summary>A membership change that was requested, and may take effect at any time.</summary>
/// <param name="IsListed">Returns whether the nodes list the change.</param>
/// <param name="Completes">Reconnects all members, waits for a write, and returns whether the change is then listed.</param>
internal sealed record OpenChange(Func<bool> IsListed, Func<bool> Completes);
