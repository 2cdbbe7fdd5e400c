namespace RaftTorture.Checking.Objects.Streams;

/// <summary>A poll of a log or a watch, whatever its outcome.</summary>
/// <param name="From">The offset or revision that it asked for.</param>
/// <param name="Last">The highest one that it returned; null if it returned nothing.</param>
internal sealed record StreamRead(Call Call, long From, long? Last);

/// <summary>Checks shared by logs and watches. In both, changes get positions, and readers on every node follow them.</summary>
internal static class StreamReads
{
    /// <summary>Finds a node whose readers never reached the last change, so that its delivery of the final changes is untested.</summary>
    /// <param name="reads">In order of invocation.</param>
    /// <param name="changes">The acknowledged changes.</param>
    /// <param name="unit">The name of a position in the message: offset or revision.</param>
    /// <returns>A sentence; null if there is no such node.</returns>
    /// <remarks>
    /// A final reader polls until it has the last change, so if it succeeds, its last read returns something. Two kinds of read are
    /// ignored: one that its process retried on another node, which was merely refused, and one that ended before the last change, which
    /// was not final.
    /// </remarks>
    public static string? FindStuckNode(IReadOnlyList<StreamRead> reads, IReadOnlyList<(Call Call, long Position)> changes, string unit)
    {
        var lastChange = changes.Max(change => (long?)change.Call.Completion!.Index);
        var lastOfProcess = reads.GroupBy(read => read.Call.Process).ToDictionary(same => same.Key, same => same.Last());
        foreach (var node in reads.Where(read => read.Call.Invocation.Node is not null).GroupBy(read => read.Call.Invocation.Node))
        {
            var last = node.Last();
            if (last.Last is not null || lastOfProcess[last.Call.Process] != last || last.Call.Completion?.Index < lastChange)
                continue;
            var end = changes.Where(change => change.Call.CompletedAt < last.Call.InvokedAt).Max(change => (long?)change.Position);
            if (end >= last.From && !node.Any(read => read.Last >= end))
            {
                var answer = last.Call.Completion?.Error is { } error ? $"ended with: {error}" : "returned nothing";
                return $"no reader on {node.Key} reached {unit} {end}: the last {last.Call.F}, from {last.From}, {answer}";
            }
        }

        return null;
    }
}
