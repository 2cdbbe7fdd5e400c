using RaftTorture.Scenarios.Traces;

namespace RaftTorture.Simulation.Traces;

/// <summary>The log of a node, reconstructed from its trace. The hash of an entry replaces its payload.</summary>
internal sealed class TracedLog
{
    private readonly List<Entry> _entries = [];

    public IReadOnlyList<Entry> Entries => _entries;

    /// <summary>The position just before <see cref="Entries"/>.</summary>
    public LogPosition Start { get; private set; } = LogPosition.Start;

    public LogIndex LastIndex => Start.Index + _entries.Count;

    public static Entry Read(TraceEntry entry) => new(
        new LogIndex(entry.Index),
        new Term(entry.Term),
        entry.Kind switch
        {
            "NoOp" => EntryKind.NoOp,
            "Configuration" => EntryKind.Configuration,
            _ => EntryKind.Command,
        },
        System.Text.Encoding.UTF8.GetBytes(entry.Hash ?? ""));

    public void Begin(LogPosition start, IEnumerable<Entry> entries)
    {
        _entries.Clear();
        _entries.AddRange(entries);
        Start = start;
    }

    public void Append(Entry entry)
    {
        if (entry.Index != LastIndex.Next)
            throw new FormatException($"{entry} is appended to a log that ends at {LastIndex}");
        _entries.Add(entry);
    }

    public void CutBehind(LogIndex last)
    {
        if (last < LastIndex && last >= Start.Index)
            _entries.RemoveRange((int)(last.Value - Start.Index.Value), (int)(LastIndex.Value - last.Value));
    }

    public void CompactTo(LogIndex upTo)
    {
        if (upTo <= Start.Index || upTo > LastIndex)
            return;
        var count = (int)(upTo.Value - Start.Index.Value);
        Start = new LogPosition(upTo, _entries[count - 1].Term);
        _entries.RemoveRange(0, count);
    }

    public Entry At(LogIndex index) => _entries[(int)(index.Value - Start.Index.Value) - 1];

    public bool Holds(LogIndex index) => index > Start.Index && index <= LastIndex;
}
