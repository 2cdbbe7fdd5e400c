using static RaftTorture.Lockstep.Clients;
using static RaftTorture.Lockstep.SetupFailedException;

namespace RaftTorture.Lockstep;

/// <summary>The scenarios that test InstallSnapshot.</summary>
internal static class SnapshotScenarios
{
    /// <summary>This many keys with large values make a snapshot larger than a request with one entry.</summary>
    private const int LargeKeys = 4;

    /// <summary>Enough large writes to recognize the snapshot of a node that takes one on request and retains few entries.</summary>
    private const int WritesBeforeCommand = 40;

    /// <summary>A delayed snapshot reaches a follower that has a newer one, and has acknowledged committed entries after it.</summary>
    public static void LateSnapshot(RuleRun trial)
    {
        var (c, leader, follower, third) = trial;
        var bytes = c.Clients.MarkedBytes;
        RequirePrerequisite(c.Clients.ValueBytes(bytes) == bytes, $"values of {bytes} bytes, to distinguish a snapshot from a heartbeat");
        var leastBytes = c.Clients.WireBytes(LargeKeys - 1, bytes) + c.Clients.WireBytes(1, LargeBytes);
        var count = PrepareLag(trial);
        for (var key = 1; key < LargeKeys; key++)
            c.CommitMany(leader, [follower, third], 1, bytes);
        c.EqualizeLogs(leader);
        var lag = Lag.Build(c, leader, [third], follower, count);
        var late = NextLarge();
        Require(late is not null, $"{leader} sent {follower} nothing large enough to be a snapshot");
        c.AddToTimeline($"{leader} begins to bring {follower} up to date. Those messages are delayed.");
        c.Network.ParkAndCut(leader, follower);

        // The leader retries. If the retry is a snapshot whose first burst has a similar size, the delayed burst is a snapshot too.
        // Entries may come before the retry, so a burst that is too large for those after the snapshot also counts.
        var (lateBytes, nextBytes) = (late!.Bytes, NextLarge()?.Bytes);
        CatchUp(trial, lag, third);
        var isResent = IsSimilar(nextBytes) || (IsSimilar(lag.LargestBurst) && lag.LargestBurst > lag.ReplicatedBytes / 2);
        Require(isResent, $"the delayed {lateBytes} bytes did not look like the snapshot");
        c.FillLog(leader, [follower], lag.Count);
        c.Commit(leader, [follower]);
        LogScenarios.ReleaseLate(trial, late, "snapshot");

        bool IsSimilar(int? size) => size is not null && Math.Abs(lateBytes - size.Value) <= lateBytes / 4;

        Burst? NextLarge() => c.Drive(leader, [follower], () => Large() is not null, 10) ? Large() : null;

        Burst? Large() => c.Network.Waiting([leader], [follower]).FirstOrDefault(burst => burst.Bytes >= leastBytes);
    }

    /// <summary>A deposed leader gets a snapshot that ends within its own entries, or after them.</summary>
    public static void SnapshotConflict(RuleRun trial)
    {
        var (c, old, successor, voter) = trial;
        var count = PrepareLag(trial);
        LogScenarios.WriteConflict(trial, old, count < 1000 ? count + 10 : 8); // Each pending write may occupy a thread.
        c.Elect(successor, voter);
        var lag = Lag.Build(c, successor, [voter], old, count);
        trial.BeginTest();
        CatchUp(trial, lag, voter);
        if (trial.Variant(false, true) && c.Abilities.WhyNoRestart is null)
        {
            c.CommitWithRepair(successor, old);
            trial.Restart(old); // What is left of its entries may be only on its disk.
        }

        trial.Control(c.CommitWithRepair(successor, old), $"{successor} commits with {old} alone");
    }

    /// <summary>Measures a catch-up from the log, unless that is known. It must come before any conflict or lag is set up.</summary>
    /// <returns>How many writes are known or guessed to cause a snapshot. Later attempts use more.</returns>
    public static int PrepareLag(RuleRun trial)
    {
        var (c, leader, _, _) = trial;
        RequirePrerequisite(c.Profile.SnapshotEntries != 0, Lag.NoSnapshots);
        CatchUpCost.Learn(c, leader);
        if (c.Profile.SnapshotEntries is { } known)
            return Math.Min(known * (1 + trial.Attempt), Lag.ManyWrites);
        if (c.Profile.SnapshotsNeedRestart)
            return Lag.FewWrites;
        int[] guesses = c.Abilities.CanSnapshot ? [WritesBeforeCommand, Lag.FewWrites] : [Lag.FewWrites];
        return trial.Attempt < guesses.Length ? guesses[trial.Attempt] : Lag.ManyWrites;
    }

    /// <summary>Lets the lagging node catch up, and requires that it does so from a snapshot.</summary>
    public static void CatchUp(RuleRun trial, Lag lag, Member follower)
    {
        var (c, leader, behind) = (trial.Conductor, lag.Leader, lag.Behind);
        var applied = leader.Applied;
        c.Drive(leader, [behind, follower], IsDone, applied is null ? 3 : 10);
        var hasCaughtUp = applied is null ? c.TryCommit(leader, [behind]).IsOk : behind.Applied >= applied;
        var evidence = lag.FindEvidence();
        if (evidence is null)
            trial.CancelTest();
        Require(hasCaughtUp, $"{behind} did not catch up");
        Require(leader.Leads || !c.Profile.SnapshotsNeedRestart, $"{leader} did not become the leader again after its restart");
        if (c.Profile.SnapshotEntries is null && (evidence is not null || c.Profile.SnapshotsNeedRestart))
            c.Profiler.NoteSnapshotEntries(evidence is null ? 0 : lag.Count);
        else if (c.Profile.SnapshotEntries is null && lag.Count == Lag.ManyWrites)
            c.Profiler.NoteSnapshotsNeedRestart();
        RequirePrerequisite(c.Profile.SnapshotEntries != 0, Lag.NoSnapshots);
        Require(evidence is not null, $"{lag.Count} writes caused no visible snapshot");
        c.AddToTimeline($"{behind} catches up by installing a snapshot.");
        trial.Observe(true, $"{behind} installed a snapshot ({evidence})");

        bool IsDone()
        {
            if (c.Profile.ApplyNs == 0)
                lag.WatchStep();
            lag.WatchProgress();
            return leader.Leads && behind.Applied >= applied;
        }
    }
}
