namespace RaftTorture.Lockstep;

/// <summary>Owns the <see cref="SystemProfile"/> of one cluster. Calibration measures it, and tests add what they observe.</summary>
/// <remarks>Each observation also needs a line in <see cref="SystemProfile.Merge"/>, or other clusters will not learn of it.</remarks>
internal sealed class Profiler(SystemProfile known)
{
    public SystemProfile Profile { get; private set; } = known;

    /// <summary>Whether the cluster has accepted writes, and its timing is known.</summary>
    public bool IsCalibrated { get; private set; }

    /// <summary>Records measurements. They are final after calibration, because they decide which checks run.</summary>
    public void Calibrate(SystemProfile measured) =>
        Profile = IsCalibrated ? throw new InvalidOperationException("the calibration has ended") : measured;

    public void EndCalibration() => IsCalibrated = true;

    /// <summary>Adopts a profile that merges this cluster's observations with those of the other clusters of a search.</summary>
    public void Adopt(SystemProfile merged) => Profile = merged;

    public void NoteUnreliableTerms(string why) => Profile = Profile with { HasTerms = false, StatusLagNs = 0, TermProblem = why };

    public void NoteAppliedIndexDips() => Profile = Profile with { AppliedOnlyRises = false };

    public void NoteTransientStates() => Profile = Profile with { HasTransientStates = true };

    public void NoteShowsRoleAfterCommit() => Profile = Profile with { ShowsRoleAfterCommit = true };

    public void NoteVotersNeedTime() => Profile = Profile with { VotersNeedTime = true };

    public void NoteVoterWait(long ns) => Profile = Profile with { VoterWaitNs = ns };

    public void NotePreVotesKeepTerm(bool keepTerm) => Profile = Profile with { PreVotesKeepTerm = keepTerm };

    public void NoteOwnTerms() => Profile = Profile with { HasOwnTerms = true };

    public void NoteFollowersForward(bool forward) => Profile = Profile with { FollowersForward = forward };

    public void NoteAppendsOneWriteAtATime() => Profile = Profile with { AppendsOneWriteAtATime = true };

    public void NoteDropsEntriesWhenDeposed() => Profile = Profile with { DropsEntriesWhenDeposed = true };

    public void NoteSnapshotEntries(int count) => Profile = Profile with { SnapshotEntries = count };

    public void NoteSnapshotsNeedRestart() => Profile = Profile with { SnapshotsNeedRestart = true };

    public void NoteSnapshotBytes(long bytes) => Profile = Profile with { SnapshotBytes = bytes };

    public void NoteCatchUpCost(CatchUpCost cost) => Profile = Profile with { CatchUpCost = cost };

    public void NoteCatchUp(long ns) => Profile = Profile with { CatchUpNs = Math.Max(Profile.CatchUpNs, ns) };

    public void NoteFailsAfterPowerCut() => Profile = Profile with { FailsAfterPowerCut = true };

    public void NoteCommand(string command, long? ns) => Profile = Profile with { CommandNs = Profile.CommandNs.SetItem(command, ns) };

    public void NoteAddsBeforeStart(bool addsFirst) => Profile = Profile with { AddsBeforeStart = addsFirst };

    public void NoteListsCommittedRemovals(bool lists) => Profile = Profile with { ListsCommittedRemovals = lists };

    public void NoteDropsVoters() => Profile = Profile with { DropsVoters = true };

    public void NoteShrinksToOne(bool shrinks) => Profile = Profile with { ShrinksToOne = shrinks };

    public void NoteStall(string symptom) => Profile = Profile with { Stalls = Profile.Stalls.Add(symptom) };

    public void NoteWarning(string check) => Profile = Profile with { Warnings = Profile.Warnings.Add(check) };
}
