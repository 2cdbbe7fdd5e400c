using RaftTorture.Worlds.Netns;

namespace RaftTorture.Engine.Methods;

/// <summary>Finds what a system and this machine lack for the tests in lockstep.</summary>
internal static class MissingPrerequisites
{
    /// <summary>Lists them in the order in which to supply them.</summary>
    /// <param name="has">The abilities of a cluster of the plan.</param>
    /// <param name="system">Null for the reference system.</param>
    public static IEnumerable<Prerequisite> Find(LockstepAbilities has, SystemProfile profile, Plan plan, SystemFactory? system)
    {
        var (isDescribed, restarts) = (system?.Title is not null, has.WhyNoRestart is null);
        var lacksTerms = profile is { IsMeasured: true, HasTerms: false, TermProblem: null };

        // The clusters of rules are not all prepared for power cuts, and never for membership changes.
        var lacksDisks = plan.IsFuzz && restarts && has.WhyNoPowerCut is not null;
        (Prerequisite Prerequisite, bool IsMissing)[] all =
        [
            (Prerequisite.Leader, !has.ReportsLeader),
            (Prerequisite.Root, restarts && NetnsReexec.IsWithoutRoot),
            (Prerequisite.Data, lacksDisks && !NetnsReexec.IsWithoutRoot && system is { NeedsImages: true }),
            (Prerequisite.WorkingDigest, isDescribed && profile.DigestProblem is not null),
            (Prerequisite.Digest, isDescribed && profile is { IsMeasured: true, HasDigests: false, DigestProblem: null }),
            (Prerequisite.Term, has.ReportsLeader && has.ChecksOneLeader && lacksTerms),
            (Prerequisite.Applied, profile.LacksApplied),
            (Prerequisite.Members, plan.IsFuzz && !has.CanChangeMembers && system?.ComposeNodes is null),
            (Prerequisite.Threshold, profile.SnapshotEntries == 0),
            (Prerequisite.Snapshot, !has.CanSnapshot),
            (Prerequisite.Transfer, !has.CanTransfer),
            (Prerequisite.Cas, !has.HasCas),
            (Prerequisite.Delete, isDescribed && !has.CanDelete),
            (Prerequisite.Duplicates, !has.DetectsDuplicates),
            (Prerequisite.Rivals, profile.HasOwnTerms),
            (Prerequisite.FreshReads, has.AllowsStaleReads),
        ];
        return Prerequisite.All.Intersect(all.Where(each => each.IsMissing).Select(each => each.Prerequisite));
    }
}
