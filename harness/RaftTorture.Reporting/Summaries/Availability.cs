namespace RaftTorture.Reporting.Summaries;

/// <summary>How soon requests succeeded after each fault, and when none did. Times are in nanoseconds.</summary>
/// <param name="Recoveries">One for each fault, in the order of time.</param>
/// <param name="Outages">Intervals without an ok operation, longest first.</param>
public sealed record Availability(IReadOnlyList<Recovery> Recoveries, IReadOnlyList<Outage> Outages)
{
    /// <summary>The shortest gap between two ok operations that is reported.</summary>
    public const long LeastOutageNs = 500_000_000;

    public static Availability Of(IReadOnlyList<OperationSpan> spans, IReadOnlyList<FaultPeriod> faults)
    {
        var ok = spans.Where(span => span.Outcome == Outcome.Ok).ToList(); // In the order in which they were sent.
        var sentNs = ok.ConvertAll(span => span.Invoke.TimeNs);

        // For each operation, the earliest end among it and those that were sent later.
        var firstEndNs = ok.ConvertAll(span => span.Completion!.TimeNs);
        for (var i = ok.Count - 2; i >= 0; i--)
            firstEndNs[i] = Math.Min(firstEndNs[i], firstEndNs[i + 1]);
        return new Availability(
            [.. faults.Select(fault => new Recovery(fault, ServedAfter(fault.StartNs), ServedAfter(fault.EndNs)))],
            [.. OutagesIn(spans).OrderByDescending(outage => outage.EndNs - outage.StartNs)]);

        long? ServedAfter(long momentNs)
        {
            var place = sentNs.BinarySearch(momentNs);
            var first = place < 0 ? ~place : place;
            return first < ok.Count ? firstEndNs[first] - momentNs : null;
        }
    }

    /// <summary>
    /// Finds outages only between the first invocation and the last completion, because without requests nothing can succeed.
    /// </summary>
    private static IEnumerable<Outage> OutagesIn(IReadOnlyList<OperationSpan> spans)
    {
        if (spans.Count == 0)
            yield break;
        var ends = spans.Where(span => span.Completion is not null).Select(span => span.Completion!.TimeNs).DefaultIfEmpty(spans[^1].Invoke.TimeNs);
        var lastNs = spans[0].Invoke.TimeNs;
        foreach (var okNs in spans.Where(span => span.Outcome == Outcome.Ok).Select(span => span.Completion!.TimeNs).Order().Append(ends.Max()))
        {
            if (okNs - lastNs >= LeastOutageNs)
                yield return new Outage(lastNs, okNs);
            lastNs = okNs;
        }
    }
}

/// <summary>How soon requests succeeded again after a fault.</summary>
/// <param name="SinceStartNs">From the start of the fault to the end of the first ok operation that was sent after it; null if there was none.</param>
/// <param name="SinceHealNs">The same from the end of the fault.</param>
public sealed record Recovery(FaultPeriod Fault, long? SinceStartNs, long? SinceHealNs);

/// <summary>An interval in which no operation succeeded.</summary>
public sealed record Outage(long StartNs, long EndNs);
