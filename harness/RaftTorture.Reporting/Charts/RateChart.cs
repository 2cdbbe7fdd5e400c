namespace RaftTorture.Reporting.Charts;

/// <summary>The number of operations that ended each second, with a line for each outcome.</summary>
internal static class RateChart
{
    private static readonly Outcome[] Drawn = [Outcome.Info, Outcome.Fail, Outcome.Ok];

    public static Html Render(RunSummary summary, TimeAxis time)
    {
        var buckets = TimeBuckets.Over(summary.EndNs);
        var rates = Drawn.ToDictionary(outcome => outcome, outcome => RatesHz(summary, buckets, outcome));
        var scale = Scale.Linear(rates.Values.Max(rate => rate.Max()));
        var series = Drawn.Select(outcome => Plot.Line($"{outcome}".ToLowerInvariant(), Points(rates[outcome], buckets, time, scale)));
        return Plot.Render(Label(rates), time, scale, summary, Html.Concat(series));
    }

    private static double[] RatesHz(RunSummary summary, TimeBuckets buckets, Outcome outcome)
    {
        var ended = buckets.ByCompletion(summary.Spans.Where(span => span.Outcome == outcome));
        return [.. Enumerable.Range(0, buckets.Count).Select(bucket => ended[bucket].Count() / buckets.WidthSeconds)];
    }

    private static IEnumerable<(int, int)> Points(double[] ratesHz, TimeBuckets buckets, TimeAxis time, Scale scale) =>
        ratesHz.Index().Where(rate => buckets.MiddleNs(rate.Index) >= time.StartNs).Select(rate => (time.X(buckets.MiddleNs(rate.Index)), Plot.Y(scale, rate.Item)));

    private static string Label(Dictionary<Outcome, double[]> rates) =>
        $"Operations per second over time. At most {rates[Outcome.Ok].Max():0} ok, {rates[Outcome.Fail].Max():0} fail and {rates[Outcome.Info].Max():0} info.";
}
