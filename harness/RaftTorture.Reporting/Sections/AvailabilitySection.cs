using RaftTorture.Campaigns;
using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Sections;

/// <summary>Shows how soon requests succeeded again after each fault, and the intervals in which none did.</summary>
internal static class AvailabilitySection
{
    private const int MostOutages = 20;

    public static Html Render(RunSummary summary)
    {
        var (recoveries, outages) = Availability.Of(summary.Spans, summary.Faults);
        return Section("availability", "Availability", Outages(outages, summary.Faults), Recoveries(recoveries));
    }

    private static Html Outages(IReadOnlyList<Outage> outages, IReadOnlyList<FaultPeriod> faults)
    {
        var least = Duration.Of(Availability.LeastOutageNs);
        if (outages.Count == 0)
            return Paragraph($"At least one operation succeeded in every {least}.");
        var sum = $"{Duration.Of(outages.Sum(outage => outage.EndNs - outage.StartNs))} in {English.Count(outages.Count, "outage")}";
        var rows = from outage in outages.Take(MostOutages)
                   let active = faults.Where(fault => fault.StartNs < outage.EndNs && fault.EndNs > outage.StartNs).Select(Named)
                   select Row(Duration.Moment(outage.StartNs), Duration.Of(outage.EndNs - outage.StartNs), active.Any() ? active : "none");
        return Stack(
            Html.Of($"<h3>Outages <small>no ok operation for {least} or more; {sum}, longest first</small></h3>"),
            Scrolling("Outages", Table(null, ["start", "duration", "active faults"], rows)));
    }

    private static Html Recoveries(IReadOnlyList<Recovery> recoveries)
    {
        var rows = recoveries.Select(each => Row(
            Named(each.Fault), Duration.Moment(each.Fault.StartNs), Duration.Of(each.Fault.EndNs - each.Fault.StartNs),
            Time(each.SinceStartNs), Time(each.SinceHealNs)));
        const string meaning = "time to the first ok operation that was sent after a fault began, and after it ended";
        var table = Table("times", ["fault", "start", "duration", "after its start", "after its end"], rows);
        return recoveries.Count == 0
            ? Html.Empty
            : Html.Of($"<h3>Recovery <small>{meaning}</small></h3>{Scrolling("Recovery from each fault", table)}");
    }

    private static string Time(long? lengthNs) => lengthNs is { } known ? Duration.Of(known) : "never";

    private static Html Named(FaultPeriod fault)
    {
        var name = fault.Kind.Word();
        return Html.Of(
            $"""<span class="named"><span class="key fault {name}"></span>{name} {VisibleText.Of(fault.ShortDescription, 60)}</span> """);
    }
}
