using RaftTorture.Scenarios.Workloads;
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
    public static void RetriedWrite(RuleTrial trial)
    {
        var (c, _, successor, _) = trial;
        var writes = trial.Variant<Func<RuleTrial, Operation[]>>(Replicate, Restart, InstallSnapshot)(trial);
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
    }

    private static Operation[] Replicate(RuleTrial trial) => [CommitAndOverwrite(trial.Conductor, trial.Nodes[0], trial.Nodes[1..])];

    /// <summary>Restarts the successor with one write in its snapshot, if it takes one on request, and another in its log.</summary>
    private static Operation[] Restart(RuleTrial trial)
    {
        var (c, _, successor, _) = trial;
        var compacted = Replicate(trial);
        c.Stabilize();
        Fuzz.LogActivities.TryCompact(c, successor, c.Others(successor));
        var logged = Replicate(trial);
        c.Stabilize();
        c.Processes.Restart(successor);
        return [.. compacted, .. logged];
    }

    private static Operation[] InstallSnapshot(RuleTrial trial)
    {
        var (c, leader, successor, third) = trial;
        var count = Lag.CountFor(c, trial.Attempt);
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
