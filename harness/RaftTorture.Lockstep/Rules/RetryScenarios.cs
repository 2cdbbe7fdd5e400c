using RaftTorture.Checking.Histories;
using static RaftTorture.Lockstep.Clients;
using static RaftTorture.Lockstep.SetupFailedException;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>The scenario that tests client sessions (section 8). No other test resends a request.</summary>
internal static class RetryScenarios
{
    /// <summary>The ids of its clients begin far above those of the ordinary clients.</summary>
    private const int FirstClientId = 500_000_000;

    /// <summary>
    /// A write is committed and overwritten. Its client then resends it to a new leader, which knows of it only from its log, its disk or
    /// a snapshot. If the leader applies it again, the overwritten value returns.
    /// </summary>
    /// <remarks>
    /// Further retries arrive before the first copy is applied. They can show a violation, but the rule passes without them, because a
    /// correct leader may refuse them or hold them back.
    /// </remarks>
    public static void RetriedWrite(RuleRun trial)
    {
        var (c, _, successor, _) = trial;
        var writes = trial.Variant<Func<RuleRun, Operation[]>>(Replicate, Restart, InstallSnapshot)(trial);
        c.Stabilize();
        Require(c.TryMakeLeader(successor, mayTransfer: false), $"{successor} did not become the leader");
        c.AddToTimeline($"{successor} is elected{c.ForTerm(successor)}.");

        trial.BeginTest();
        foreach (var write in trial.TakesDecisiveAction ? writes : [])
        {
            var request = Send(c, successor, c.Others(successor), write with { IsResent = true });
            var answer = AnswerOf(request);
            c.AddToTimeline($"The first client sends its write of {write.Key} again, to {successor}. Response: {answer}.");

            // Without a definite response, the request may never have reached the state machine.
            trial.Observe(
                successor.Leads && request.Completion is Completion.Ok or Completion.Fail,
                $"the leader {successor} received the write of {write.Key} again (response: {answer})");
            c.TryRead(successor, c.Others(successor), write.Key);
        }

        trial.Control(Send(c, successor, c.Others(successor), NewWrite(c)).IsOk, "it accepts a write with a new id");
        if (trial.Variant(false, true, false))
            ResendBeforeFirstCommit(trial, successor, writes[^1]);
        else if (c.Abilities.HasCas)
            ResendInOneBatch(trial, successor);
    }

    /// <summary>A restarted leader has the first copy in its log, and applies it only when it commits an entry of its own term.</summary>
    private static void ResendBeforeFirstCommit(RuleRun trial, Member leader, Operation write)
    {
        var (c, followers) = (trial.Conductor, trial.Conductor.Others(leader));
        trial.Restart(leader);
        if (!c.TryElect(leader, followers))
            return;
        c.AddToTimeline($"{leader} is elected again{c.ForTerm(leader)}.");
        if (trial.TakesDecisiveAction)
        {
            var answer = AnswerOf(Send(c, leader, followers, write with { IsResent = true }));
            c.AddToTimeline($"The write of {write.Key} is resent to {leader} before the next round of replication. Response: {answer}.");
        }

        c.TryRead(leader, followers, write.Key);
    }

    /// <summary>Sends a write, a compare-and-set of its value, and its retry, before the leader can commit any of them.</summary>
    /// <remarks>The requests are concurrent, so only a compare-and-set proves that the first copy was applied and overwritten.</remarks>
    private static void ResendInOneBatch(RuleRun trial, Member leader)
    {
        var (c, followers) = (trial.Conductor, trial.Conductor.Others(leader));
        var write = NewWrite(c);
        var first = c.Clients.SendAll(leader, write);
        var requests = c.Clients.SendAll(leader, new Operation(Functions.Cas, write.Key, Value.Cas(write.Value, c.Clients.NewValue(0))));

        // A client gives up before it retries. If the write was refused, the retry would be its first copy, which the history lacks.
        c.Clients.Abandon(first);
        var isResent = trial.TakesDecisiveAction && first[0].Completion is not Completion.Fail;
        requests = isResent ? [.. requests, .. c.Clients.SendAll(leader, write with { IsResent = true })] : requests;
        c.Drive(leader, followers, () => !requests.Any(request => request.IsOpen));
        c.Clients.Abandon(requests);
        c.AddToTimeline($"{leader} receives a write of {write.Key} and a compare-and-set that overwrites it"
            + $"{(isResent ? ", and then the same write again" : "")}, before it replicates any of them.");
        c.TryRead(leader, followers, write.Key);
    }

    private static Operation[] Replicate(RuleRun trial) => [CommitAndOverwrite(trial.Conductor, trial.Nodes[0], trial.Nodes[1..])];

    /// <summary>Restarts the successor with one write in its snapshot, if it takes one on request, and another in its log.</summary>
    private static Operation[] Restart(RuleRun trial)
    {
        var (c, _, successor, _) = trial;
        var compacted = Replicate(trial);
        c.Stabilize();
        Fuzz.LogActivities.TryCompact(c, successor, c.Others(successor));
        var logged = Replicate(trial);
        c.Stabilize();
        trial.Restart(successor);
        return [.. compacted, .. logged];
    }

    private static Operation[] InstallSnapshot(RuleRun trial)
    {
        var (c, leader, successor, third) = trial;
        var count = SnapshotScenarios.PrepareLag(trial);
        var write = CommitAndOverwrite(c, leader, [third]);
        SnapshotScenarios.CatchUp(trial, Lag.Build(c, leader, [third], successor, count), third);
        return [write];
    }

    private static Operation CommitAndOverwrite(Conductor c, Member leader, Member[] followers)
    {
        var write = NewWrite(c);
        foreach (var each in (Operation[])[write, new(Functions.Write, write.Key, c.Clients.NewValue(0))])
        {
            var request = Send(c, leader, followers, each);
            Require(request.IsOk, $"{leader} did not commit a write with {Member.Names(followers)}{ErrorOf(request)}");
        }

        c.AddToTimeline($"{leader} commits a write of {write.Key} with {Member.Names(followers)}, and another client overwrites it.");
        return write;
    }

    private static Operation NewWrite(Conductor c) =>
        new(Functions.Write, c.Clients.NewKey(isReadBack: true), c.Clients.NewValue(0)) { ClientId = FirstClientId + c.Clients.Writes };

    private static Request Send(Conductor c, Member leader, Member[] followers, Operation write)
    {
        var request = c.Clients.SendAll(leader, write)[0];
        c.Drive(leader, followers, () => !request.IsOpen, LongestTimeout);
        c.Clients.Abandon(request);
        return request;
    }
}
