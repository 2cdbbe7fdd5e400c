namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Runs the scenario of a rule as an activity. After a fault its own evidence is void, and the general checks decide.</summary>
internal static class RuleActivity
{
    public static void Run(EpisodeRun run)
    {
        var (c, rule) = (run.Conductor, run.Activity.Rule!);
        if (rule.NeedsSnapshots)
            LogActivities.LearnSnapshotEntries(run);
        var scenario = new RuleRun(c, new(rule, run.Start.Trial), run.Nodes) { IsDisturbed = () => run.IsDisturbed };
        var node = run.Nodes[(run.Start.Node - 1) % rule.NodeCount];
        var profile = c.Profile;
        try
        {
            run.RunScenario(node, node == run.Leader ? run.Second : run.Leader, () => Build(run, scenario));
        }
        finally
        {
            c.Profiler.Adopt(profile); // A scenario infers behaviours from what it sees, and a fault may have caused that.
        }
    }

    /// <summary>Advances the clock of each leader that may be deposed. A fault may have frozen it, which would extend its lease.</summary>
    public static void CatchUpDeposed(Conductor c)
    {
        foreach (var leader in c.Others().Where(node => node.ClaimsToLead))
        {
            var mayBeDeposed = !c.HasTerms || c.Others().Any(node => node.Term > leader.Term);
            if (mayBeDeposed && c.All.Any(node => node.CausalNs > leader.TickedNs))
                c.CatchUpClock(leader, isPause: false);
        }
    }

    private static void Build(EpisodeRun run, RuleRun scenario)
    {
        var (c, failure) = (run.Conductor, (SetupFailedException?)null);
        try
        {
            if (scenario.Run() is { IsSetUp: false } result && !run.IsDisturbed && run.Start.WorstCrash == CrashLimit.Any)
                failure = new(result.Summary) { LacksPrerequisite = result.IsUntestable };
        }
        catch (SetupFailedException failed) when (!run.States.HasCancelledRestart && !run.SkipsFinalChecks)
        {
            if (run.IsDisturbed)
                c.AddToTimeline($"The scenario ends here: {failed.Message}.");
            else
                failure = failed;
        }

        // A scenario that has ended early may not have restarted a node whose disk it made fail.
        foreach (var node in c.All.Where(node => node.HasDiskFailed))
            c.Processes.Restart(node);
        if (failure is not null)
            throw failure;
    }
}
