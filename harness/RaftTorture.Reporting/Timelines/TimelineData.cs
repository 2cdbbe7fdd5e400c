using System.Runtime.InteropServices;
using RaftTorture.Checking.Histories;
using RaftTorture.Reporting.Packing;

namespace RaftTorture.Reporting.Timelines;

/// <summary>The data of the timeline as columns for <c>operations.js</c>. Times are in microseconds; texts are indexes in the table.</summary>
internal static class TimelineData
{
    private const long NsPerUs = 1_000;

    /// <summary>Values are cut, because appended lists grow with each read.</summary>
    private const int LongestValue = 120;

    private const int MostViolations = 1_000;

    public static Html Render(RunSummary summary, string id)
    {
        var table = new PackedTable(LongestValue);
        var workers = Math.Max(1, summary.Record.Plan.Concurrency);
        table.Add([summary.EndNs / NsPerUs, workers]);
        AddOperations(table, summary.Spans, workers);
        table.Add(4, [.. summary.Faults.Select(fault => new[]
        {
            table.PositionOf(fault.Kind.Word()), table.PositionOf(fault.Name), fault.StartNs / NsPerUs, fault.EndNs / NsPerUs,
        })]);
        table.Add([.. summary.Record.Leaders.Select(leader => leader.TimeNs / NsPerUs)]);
        table.Add(2, [.. Marks(summary)]);
        return table.Render(id);
    }

    /// <summary>Returns the table row of each operation in a violation, with 1 if it is the impossible one and otherwise 0.</summary>
    private static IEnumerable<long[]> Marks(RunSummary summary)
    {
        var rows = summary.Record.Verdict.Violations().Take(MostViolations).SelectMany(CoreRow.Of)
            .GroupBy(row => row.Invocation.Index).ToDictionary(rows => rows.Key, rows => rows.Any(row => row.Part == OperationRole.Impossible));
        var verdict = summary.Record.Verdict;
        if (ViolationContext.InHeadline(verdict) is null && WrongAnswer.Of(verdict) is { } wrong)
        {
            foreach (var e in WrongAnswer.EvidenceOf(verdict))
                rows.TryAdd(e.Index, false);
            rows[wrong.Asked.Index] = true;
        }

        for (var i = 0; i < summary.Spans.Count && rows.Count > 0; i++)
        {
            var (invoke, completion) = summary.Spans[i];
            if (rows.Remove(invoke.Index, out var isImpossible)
                || (completion is not null && rows.Remove(completion.Index, out isImpossible)))
                yield return [i, isImpossible ? 1 : 0];
        }
    }

    /// <remarks>
    /// After an unknown result, a client continues as a new process with its number + concurrency. So the remainder identifies the client, whose operations
    /// never overlap and fit in one row.
    /// </remarks>
    private static void AddOperations(PackedTable table, IReadOnlyList<OperationSpan> spans, int workers)
    {
        var positions = new Dictionary<Value, int>();
        table.AddColumns(
            spans,
            span => span.Invoke.Index,
            span => span.Completion is { } completion ? completion.Index - span.Invoke.Index : 0,
            span => span.Invoke.Process.Number % workers,
            span => span.Invoke.Process.Number,
            span => span.Invoke.TimeNs / NsPerUs,
            span => span.LatencyNs is { } latencyNs ? latencyNs / NsPerUs : -1,
            span => (int)span.Outcome,
            span => table.PositionOf(span.Invoke.F),
            span => table.PositionOf(span.Invoke.Key),
            span => PositionOf(Argument(span.Invoke)),
            span => PositionOf(Result(span)),
            span => table.PositionOf(span.Completion?.Error),
            span => table.PositionOf((span.Completion ?? span.Invoke).Node));

        // Most values occur in several operations, so they are cached. Long lists are not, because comparing them is slower than writing
        // them.
        int PositionOf(Value? value)
        {
            if (value is null or Value.Items)
                return table.PositionOf(value is Value.Items list ? Beginning(list) : null);
            ref var position = ref CollectionsMarshal.GetValueRefOrAddDefault(positions, value, out var isKnown);
            return isKnown ? position : position = table.PositionOf(value.ToString());
        }
    }

    private static Value? Argument(HistoryEvent invoke) => invoke.Value is Value.Nil ? null : invoke.Value;

    /// <summary>As much of a list as can be shown: each element has at least one character and a space.</summary>
    private static string Beginning(Value.Items list) =>
        (list.Content.Length <= LongestValue ? list : new Value.Items(list.Content[..LongestValue])).ToString();

    /// <summary>The part of the result that is not in the request.</summary>
    private static Value? Result(OperationSpan span) => span.Completion switch
    {
        { Observed: { } observed } => observed,
        { Type: EventType.Ok } completion when !OperationWords.SaysNothing(span.Invoke, completion) => completion.Value,
        _ => null,
    };
}
