using RaftTorture.Reporting.Charts;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Reporting.Sections;

/// <summary>Charts of faults, rate, latency, term and resources with one time axis.</summary>
internal static class ChartsSection
{
    public static Html Render(RunSummary summary, IReadOnlyList<ResourceSample> resources)
    {
        var time = new TimeAxis(summary.LoadStartNs, summary.EndNs);
        var latency = LatencyChart.Label(summary);
        return Html.Of(
            $"""
            <section id="charts">
              <h2>Charts</h2>
              {FaultLanes.Render(summary, time)}
              <h3>Rate <small>completed operations per second</small></h3>
              <p class="legend"><span class="key ok"></span>ok <span class="key fail dashed"></span>fail
              <span class="key info dotted"></span>info
              {Marks(summary)}</p>
              {RateChart.Render(summary, time)}
              <h3>Latency <small>from request to answer, logarithmic scale</small></h3>
              <p class="legend"><span class="key ok dot"></span>ok <span class="key fail dot square"></span>fail <span class="key info dot square"></span>info <span class="key p50"></span>median ok <span class="key p95 dotted"></span>95th <span class="key p99 dashed"></span>99th percentile ok</p>
              {LatencyChart.Render(summary, time, latency)}
              <p>{latency}</p>
              {(summary.HasRun ? Terms(summary, time) : Html.Empty)}
              {ResourceCharts.Render(summary, time, resources)}
            </section>

            """);
    }

    /// <summary>The legend of what all charts have behind their data.</summary>
    private static Html Marks(RunSummary summary) => Html.Concat(
    [
        ViolationContext.PlaceOf(summary.Record) is null ? Html.Empty : Html.Of($"""<span class="key wrong"></span>violation """),
        summary.HasRun ? Html.Of($"""<span class="key leader"></span>new leader; shaded: active faults""") : Html.Empty,
    ]);

    private static Html Terms(RunSummary summary, TimeAxis time) => Html.Of(
        $"""
        <h3>Term <small>of the leader</small></h3>
        {TermChart.Render(summary, time)}
        <p>{TermChart.Label(summary)}</p>
        """);
}
