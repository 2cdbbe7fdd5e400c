namespace RaftTorture.Reporting.Charts;

/// <summary>Quantiles by nearest rank, so that each is the latency of a real operation.</summary>
public sealed class Quantiles(IEnumerable<long> values)
{
    private readonly long[] _sorted = [.. values.Order()];

    /// <summary>Those of the latencies of the operations that were ok.</summary>
    public static Quantiles OfOk(IEnumerable<OperationSpan> spans) =>
        new(spans.Where(span => span.Outcome == Outcome.Ok).Select(span => span.LatencyNs!.Value));

    public bool IsEmpty => _sorted.Length == 0;

    /// <param name="quantile">Above 0, at most 1.</param>
    public long At(double quantile) => _sorted[Math.Max(0, (int)Math.Ceiling(quantile * _sorted.Length) - 1)];
}
