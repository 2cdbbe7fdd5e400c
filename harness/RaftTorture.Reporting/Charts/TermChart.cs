using RaftTorture.Campaigns;

namespace RaftTorture.Reporting.Charts;

/// <summary>The term over time, with a step for each term that had a leader. Its slope shows how frequent elections were.</summary>
internal static class TermChart
{
    private const long NsPerMinute = 60_000_000_000;

    public static Html Render(RunSummary summary, TimeAxis time)
    {
        var leaders = summary.Record.Leaders;
        if (leaders.IsEmpty)
            return Html.Empty; // The label says so.
        var scale = Scale.Linear(leaders.Max(leader => leader.Term));
        var line = Html.Of($"""<path class="line term" d="{Steps(summary, time, scale)}"/>""");
        return Plot.Render(Label(summary), time, scale, summary, line);
    }

    /// <summary>The elections as a sentence. A term without a known leader counts too, because a node campaigned in it.</summary>
    public static string Label(RunSummary summary)
    {
        var leaders = summary.Record.Leaders;
        if (leaders.IsEmpty)
            return "No leader was seen.";
        var elections = leaders[^1].Term - leaders[0].Term;
        var perMinute = elections / Math.Max(1e-9, (double)(summary.EndNs - leaders[0].TimeNs) / NsPerMinute);
        var changes = summary.LeaderChanges == 1 ? "once" : $"{summary.LeaderChanges} times";
        return $"Terms {leaders[0].Term} to {leaders[^1].Term}: {English.Count(elections, "election")} after the first leader, "
            + $"{perMinute:0.#} per minute on average, at most {MostInAMinute(leaders)} in one minute. The leader changed {changes}.";
    }

    private static string Steps(RunSummary summary, TimeAxis time, Scale scale)
    {
        var leaders = summary.Record.Leaders;
        var path = new StringBuilder($"M{time.X(leaders[0].TimeNs)} {Plot.Y(scale, leaders[0].Term)}");
        foreach (var leader in leaders.Skip(1))
            path.Append('H').Append(time.X(leader.TimeNs)).Append('V').Append(Plot.Y(scale, leader.Term));
        return path.Append('H').Append(TimeAxis.Width).ToString();
    }

    private static long MostInAMinute(IReadOnlyList<LeaderSeen> leaders)
    {
        var most = 0L;
        for (int first = 0, last = 1; last < leaders.Count; last++)
        {
            while (leaders[last].TimeNs - leaders[first + 1].TimeNs > NsPerMinute)
                first++;
            most = Math.Max(most, leaders[last].Term - leaders[first].Term);
        }

        return most;
    }
}
