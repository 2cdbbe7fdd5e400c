using RaftTorture.Lockstep.Fuzz;

namespace RaftTorture.Lockstep;

/// <summary>The trial that shows which rules and activities can run on a system: a calibration, and then a few episodes.</summary>
internal static class ForecastTrial
{
    /// <summary>The power cut comes last, because a node that does not restart ends the trial.</summary>
    private static readonly ImmutableArray<string> Episodes =
        ["forward/lost-reply", "install-snapshot/behind", "catch-up/behind: power-cut at end"];

    /// <summary>The first files of a node are synced, because some systems do not restart without them. The search reports that.</summary>
    public static Plan PlanFrom(Plan search) => search with
    {
        Activities = null,
        Episodes = Episodes,
        SnapshotThreshold = Math.Min(search.SnapshotThreshold, FuzzSearch.SnapshotThreshold),
        WriteBack = true,
    };

    /// <summary>The test that runs twice to show whether a system repeats exactly. It has clients, an election and a restart.</summary>
    public static Plan PlanOfReplayCheck(Plan sweep) => PlanFrom(sweep) with
    {
        Rules = null,
        Episodes = Episodes[^1..],
        Nodes = sweep.IsFuzz ? sweep.Nodes : [.. sweep.Nodes.Take(Episode.NodeCount)],
        StopAtViolation = false,
    };

    /// <summary>A system on which no activity can run gets the test of a rule without prerequisites.</summary>
    public static SteppedTrial Create(Plan plan, ILockstepCluster cluster, SystemProfile known)
    {
        var episodes = new EpisodeTrial(plan, cluster, known);
        var rule = Rule.All.First(rule => rule.Prerequisites == RulePrerequisites.None);
        return episodes.WhyUntestable() is null ? episodes : new RuleTrial(rule, plan, cluster, known);
    }

    /// <summary>Lists the rules and activities that lack a prerequisite.</summary>
    /// <param name="nodes">The size of every cluster; null if each test chooses it.</param>
    public static IEnumerable<string> FindUntestable(SteppedTrial trial, int? nodes)
    {
        var c = trial.Conductor;
        var lacksPowerCuts = WhyNoPowerCut(c) is not null;
        var maxNodes = Math.Min(nodes ?? int.MaxValue, c.Abilities.Voters ?? int.MaxValue);
        var outcomes = (trial as EpisodeTrial)?.Outcomes ?? [];
        var ruledOut = outcomes.Where(each => each is { LacksPrerequisite: true, Episode.Faults: [] }).Select(e => e.Episode.Activity.Name);
        var rules = Rule.All.Where(rule => (rule.WhyUntestable(c.Abilities) ?? rule.WhyUntestable(c.Profile)) is not null
            || rule.NodeCount != (nodes ?? rule.NodeCount)
            || (lacksPowerCuts && rule.RestartsNodes));
        var activities = Activity.All.Where(activity => activity.WhyUntestable(c.Abilities, c.Profile) is not null
            || activity.MinNodes > maxNodes
            || ruledOut.Contains(activity.Name)
            || (lacksPowerCuts && activity.Trigger == TriggerClass.TornWrite));
        return rules.Select(rule => rule.Name).Concat(activities.Select(activity => activity.Id));
    }

    /// <summary>Says what the trial has shown, in one sentence for each experiment.</summary>
    public static IEnumerable<string> Describe(SteppedTrial trial)
    {
        var c = trial.Conductor;
        foreach (var blocker in trial.Result?.Blockers ?? [])
            yield return $"This may block tests: {blocker}";
        if (!c.IsCalibrated)
        {
            yield return "The nodes start in lockstep, but were too slow to be measured. Less may run than this says, and take longer";
            yield break;
        }

        yield return $"Lockstep works. The nodes time out {c.Profile.ElectionNs / 1e9:0.0#} s after they lose their leader";
        yield return WhyNoPowerCut(c) is { } why ? $"Power cuts do not work: {WorldCatalog.WithoutAdviceToOmit(why)}"
            : c.Processes.HasHitData ? "A power cut hit a node's data"
            : "No power cut was tried";
        yield return c.Profile.SnapshotEntries switch
        {
            null => "It is not known yet whether followers install snapshots",
            0 => "No follower was seen to install a snapshot",
            var writes => $"A follower installed a snapshot after it had missed {writes:N0} writes",
        };
    }

    /// <inheritdoc cref="SystemProfile.ReplayProblem"/>
    public static string DescribeReplay(string problem) => problem == ""
        ? "One test took the same steps twice, so failures can replay exactly"
        : $"Failures will not replay exactly, and the kernel schedules the nodes' threads, because {problem}";

    private static string? WhyNoPowerCut(Conductor c) => c.Abilities.WhyNoPowerCut ?? c.Processes.WhyPowerCutsMissed;
}
