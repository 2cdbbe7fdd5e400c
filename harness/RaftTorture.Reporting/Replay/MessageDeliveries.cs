using RaftTorture.Reporting.Packing;
using RaftTorture.Scenarios.Traces;

namespace RaftTorture.Reporting.Replay;

/// <summary>
/// Matches sent messages with received ones. Messages in a trace have no number, so a received message belongs to the last equal one that
/// is still on its way.
/// </summary>
internal sealed class MessageDeliveries
{
    /// <summary>The message was lost, or was on its way when the trace ended.</summary>
    private const long Never = -1;

    private const int SentColumn = 0, DelayColumn = 1, ColumnCount = 11;

    private readonly List<long[]> _rows = [];
    private readonly Dictionary<TraceMessage, Stack<long[]>> _underway = [];

    /// <param name="name">The name of the event, which either sends or receives the message.</param>
    /// <param name="nodeNumber">Returns the number that stands for a node in the table.</param>
    /// <param name="textNumber">Returns the number that stands for a text in the table.</param>
    public void Add(TraceMessage message, string name, long atUs, Func<string, int> nodeNumber, Func<string, int> textNumber)
    {
        if (name.StartsWith("Receive", StringComparison.Ordinal))
        {
            Receive(message, atUs);
            return;
        }

        long[] row =
        [
            atUs, Never, nodeNumber(message.From), nodeNumber(message.To), textNumber(message.Type),
            message.Term, message.Index, message.LogTerm, message.Entries, message.Commit, message.Reject ? 1 : 0,
        ];
        _rows.Add(row);
        _underway.TryAdd(message, []);
        _underway[message].Push(row);
    }

    public void Pack(PackedTable table) => table.Add(ColumnCount, _rows);

    private void Receive(TraceMessage message, long atUs)
    {
        if (_underway.TryGetValue(message, out var equal) && equal.TryPop(out var row))
            row[DelayColumn] = atUs - row[SentColumn];
    }
}
