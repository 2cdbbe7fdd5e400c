namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Tries membership changes without faults, because only a change that has worked is required to work after one.</summary>
internal static class MembershipCalibration
{
    /// <summary>Replaces a follower twice in a cluster that nothing has disturbed, to learn whether and how that works.</summary>
    /// <exception cref="SetupFailedException">A replacement fails.</exception>
    public static void Learn(Conductor c)
    {
        var (changes, node) = (new MembershipChanges(c), c.Others(c.Stabilize())[^1]);
        c.Profiler.NoteCommand(Commands.Remove, null);
        for (var round = 0; round < 2; round++)
        {
            var replacement = changes.Begin(node)!;
            if (round == 0)
                LearnListing(c, changes, replacement);
            changes.Reach(replacement, Stage.Done);
            c.Stabilize();
        }

        c.Profiler.NoteCommand(Commands.Remove, changes.NowNs / 2);
    }

    /// <summary>
    /// Learns whether a leader lists a removal only once it is committed. If so, the applied index has already risen when the removal is
    /// first listed, and rises no further.
    /// </summary>
    private static void LearnListing(Conductor c, MembershipChanges changes, Replacement replacement)
    {
        var leader = c.Stabilize();
        var (before, shown) = (leader.Applied, (MemberList?)null);
        changes.RequestUntil(replacement, () =>
        {
            shown = c.Cluster.AskMembers(leader.Name) is { } list && replacement.IsShownBy(list) ? list : null;
            return shown is not null;
        });
        c.Elapse(c.Others(replacement.Node), elections: 1);
        var isAtCommit = c.Profile.AppliedOnlyRises && leader.Leads && !replacement.WasRefused
            && shown?.Applied > before && shown.Applied == leader.Applied;
        c.Profiler.NoteListsCommittedRemovals(isAtCommit);
        SetupFailedException.Require(shown is not null || !leader.Leads, replacement.Failure);
    }
}
