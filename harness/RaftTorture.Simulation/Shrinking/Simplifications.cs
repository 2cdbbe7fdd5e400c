using RaftTorture.Simulation.Runs;

namespace RaftTorture.Simulation.Shrinking;

/// <summary>Generates slightly simpler plans, the largest changes first. <see cref="DeltaDebugging"/> removes faults and operations.</summary>
internal static class Simplifications
{
    /// <summary>Resets all settings to their defaults, then each one separately.</summary>
    public static IEnumerable<RunPlan> OfSettings(RunPlan plan)
    {
        PlanSetting[] changed = [.. PlanSetting.All.Where(setting => setting.IsUnusual(plan))];
        if (changed.Length > 1)
            yield return changed.Aggregate(plan, (simpler, setting) => setting.Reset(simpler));
        foreach (var setting in changed)
            yield return setting.Reset(plan);
    }

    /// <summary>Removes one server. At least one founder stays.</summary>
    public static IEnumerable<RunPlan> OfServers(RunPlan plan)
    {
        for (var number = plan.Nodes + plan.Spares; number > (plan.Nodes > 1 ? 0 : 1); number--)
            yield return WithoutServer(plan, number);
    }

    /// <summary>Removes a server and its faults. Servers with higher numbers are renumbered to close the gap.</summary>
    private static RunPlan WithoutServer(RunPlan plan, int gone)
    {
        var faults = plan.Faults.Select(timed => timed.WithNodes(Moved)).OfType<TimedFault>();
        plan = gone <= plan.Nodes ? plan with { Nodes = plan.Nodes - 1 } : plan with { Spares = plan.Spares - 1 };
        return plan with { Faults = [.. faults] };

        NodeId? Moved(NodeId node) => node.Value == gone ? null : new NodeId(node.Value > gone ? node.Value - 1 : node.Value);
    }

    /// <summary>Reduces the number of clients. The others take over their operations.</summary>
    public static IEnumerable<RunPlan> OfClients(RunPlan plan)
    {
        foreach (var count in Less(plan.Clients.Count, 1))
        {
            yield return plan with
            {
                Clients = plan.Clients with { Count = count },
                Operations = plan.Operations is { } operations ? [.. operations.Select(each => each with { Client = each.Client % count })] : null,
            };
        }
    }

    /// <summary>Shortens one fault.</summary>
    public static IEnumerable<RunPlan> OfLengths(RunPlan plan)
    {
        for (var i = 0; i < plan.Faults.Length; i++)
        {
            var timed = plan.Faults[i];
            foreach (var forMs in Less(timed.Fault.ForMs, 10))
                yield return plan with { Faults = plan.Faults.SetItem(i, timed with { Fault = timed.Fault with { ForMs = forMs } }) };
        }
    }

    /// <summary>Shortens one gap between events.</summary>
    public static IEnumerable<RunPlan> OfPauses(RunPlan plan)
    {
        long[] timesUs = [0, .. plan.Faults.Select(fault => fault.AtMs * 1000L).Concat(plan.Operations?.Select(each => each.AtUs) ?? []).Distinct().Order()];
        for (var i = 1; i < timesUs.Length; i++)
        {
            var pauseMs = (int)((timesUs[i] - timesUs[i - 1]) / 1000);
            foreach (var shorterMs in Less(pauseMs, 50))
                yield return Sooner(plan, timesUs[i], pauseMs - shorterMs);
        }
    }

    /// <summary>Shortens the fault phase.</summary>
    public static IEnumerable<RunPlan> OfPhases(RunPlan plan) => Less(plan.FaultsForMs, 10).Select(plan.Until);

    private static RunPlan Sooner(RunPlan plan, long sinceUs, int byMs) => plan with
    {
        FaultsForMs = plan.FaultsForMs - byMs,
        Faults = [.. plan.Faults.Select(fault => fault.AtMs * 1000L >= sinceUs ? fault with { AtMs = fault.AtMs - byMs } : fault)],
        Operations = plan.Operations is { } operations
            ? [.. operations.Select(each => each.AtUs >= sinceUs ? each with { AtUs = each.AtUs - (byMs * 1000L) } : each)]
            : null,
    };

    /// <summary>
    /// Smaller values to try: a quarter, a half, rounded down to two digits, and one less in the second digit. For 1483 these are 370, 741,
    /// 1400 and 1383.
    /// </summary>
    private static IEnumerable<int> Less(int number, int least)
    {
        var step = 1;
        while (step * 100 <= number)
            step *= 10;
        return new[] { number / 4, number / 2, number - (number % step), number - step }.Where(less => less >= least && less < number).Distinct();
    }
}
