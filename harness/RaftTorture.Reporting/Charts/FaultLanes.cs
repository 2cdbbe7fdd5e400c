using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Reporting.Charts;

/// <summary>Lanes for fault families, leaders and violations. They label the charts below, and need no colours to be read.</summary>
internal static class FaultLanes
{
    public static Html Render(RunSummary summary, TimeAxis time) => Html.Of(
        $"""
        <div class="lanes">
        {Enum.GetValues<FaultKind>().Select(kind => FaultLane(kind, summary, time))}{LeaderLane(summary, time)}
        {RivalsLane(summary, time)}{ViolationLane(summary, time)}
        </div>

        """);

    private static Html FaultLane(FaultKind kind, RunSummary summary, TimeAxis time)
    {
        var faults = summary.Faults.Where(fault => fault.Kind == kind).ToList();
        return faults.Count == 0 ? Html.Empty : Lane(kind.Word(), faults.Select(fault => Bar(fault, time)));
    }

    private static Html LeaderLane(RunSummary summary, TimeAxis time)
    {
        var reigns = summary.Record.Leaders.Select((leader, n) =>
            Reign(leader, n + 1 < summary.Record.Leaders.Length ? summary.Record.Leaders[n + 1].TimeNs : summary.EndNs, time));
        return summary.Record.Leaders.IsEmpty ? Html.Empty : Lane("leader", reigns);
    }

    /// <summary>
    /// The times in which several nodes claimed to lead. That is correct if their terms differ, and the label then says so.
    /// </summary>
    private static Html RivalsLane(RunSummary summary, TimeAxis time)
    {
        var (claims, parts) = (summary.Record.Claims, summary.Record.Verdict.Parts);
        var doTermsDiffer = summary.Record.Statuses.Any(status => status.Term > 0)
            && parts.Any(part => part is { Checker: StatusVerdict.Name, Validity: Validity.Valid });
        var claim = doTermsDiffer ? "claim to lead, each in another term" : "claim to lead";
        long[] ends = [.. claims.Skip(1).Select(next => next.TimeNs), summary.EndNs];
        var bars = claims.Zip(ends, (now, endNs) => (now.Nodes, now.TimeNs, endNs))
            .Where(period => period.Nodes.Length > 1)
            .Select(period => Mark("rivals", period.TimeNs, period.endNs, $"{FaultWords.Listed([.. period.Nodes])} {claim}", time))
            .ToArray();
        return bars.Length == 0 ? Html.Empty : Lane(doTermsDiffer ? "old leader" : "2 leaders", bars);
    }

    /// <summary>The moment of the headline, and the first violation of each other key.</summary>
    private static Html ViolationLane(RunSummary summary, TimeAxis time)
    {
        var verdict = summary.Record.Verdict;
        if (ViolationContext.PlaceOf(verdict) is not var (atNs, _))
            return Html.Empty;
        var moments = verdict.Violations().Select(violation => violation.FirstImpossible.TimeNs).Prepend(atNs).DistinctBy(time.X);
        return Lane("violation", moments.Select(ns => Mark("wrong", ns, ns, "violation", time)));
    }

    private static Html Mark(string cssClass, long startNs, long endNs, string title, TimeAxis time) => Html.Of(
        $"""<span class="{cssClass}" style="{Place(startNs, endNs, time)}" title="{title} at {Duration.Moment(startNs)}"></span>""");

    private static Html Lane(string name, IEnumerable<Html> bars) =>
        Html.Of($"""<div class="lane"><b>{name}</b><div>{bars}</div></div>""");

    private static Html Bar(FaultPeriod fault, TimeAxis time) => Html.Of(
        $"""<span class="fault {fault.Kind.Word()}" style="{Place(fault.StartNs, fault.EndNs, time)}" title="{Title(fault)}"></span>""");

    private static Html Reign(LeaderSeen leader, long endNs, TimeAxis time) => Html.Of(
        $"""<span class="reign" style="{Place(leader.TimeNs, endNs, time)}" title="{leader.Node} leads term {leader.Term} from {Duration.Moment(leader.TimeNs)}">{leader.Node}</span>""");

    private static string Title(FaultPeriod fault) =>
        $"{fault.Name}: {Duration.Moment(fault.StartNs)} to {Duration.Moment(fault.EndNs)}";

    private static Html Place(long startNs, long endNs, TimeAxis time) =>
        Html.Of($"left:{Percent(time.X(startNs)):0.##}%;width:{Percent(time.X(endNs) - time.X(startNs)):0.##}%");

    private static double Percent(int x) => 100.0 * x / TimeAxis.Width;
}
