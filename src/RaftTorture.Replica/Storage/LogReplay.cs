using System.Diagnostics;

namespace RaftTorture.Replica.Storage;

/// <summary>Applies the records of a log in the order in which they were written.</summary>
/// <remarks>Every method throws <see cref="FormatException"/> if records contradict each other.</remarks>
internal sealed class LogReplay
{
    private readonly List<Entry> _entries = [];
    private LogPosition? _start;

    /// <summary>
    /// Whether an entry at or before the first checkpoint was replaced. The term of the entry before it is then unknown, because its
    /// segment was deleted.
    /// </summary>
    private bool _isStartTermLost;

    public HardState HardState { get; private set; } = HardState.Initial;

    public Configuration? Founding { get; private set; }

    public DiskBindingTable DiskBindings { get; } = new();

    /// <summary>Entries up to this index are not in these segments. A snapshot must cover them.</summary>
    private LogIndex Covered { get; set; }

    /// <summary>The position just before <see cref="Entries"/>.</summary>
    public LogPosition Start => _start ?? throw new FormatException("log: it does not begin with a checkpoint");

    /// <summary>The entries after <see cref="Start"/>, without gaps.</summary>
    public IReadOnlyList<Entry> Entries => _entries;

    public LogPosition Last => _entries.Count == 0 ? Start : new LogPosition(_entries[^1].Index, _entries[^1].Term);

    public bool Holds(LogPosition position) =>
        position == Start
        || (position.Index > Start.Index && position.Index <= Last.Index
            && _entries[(int)(position.Index.Value - Start.Index.Value - 1)].Term == position.Term);

    public void Add(ReadOnlySpan<byte> records)
    {
        while (!records.IsEmpty)
            Add(LogRecord.Read(LogBatch.TakeRecord(ref records)));
    }

    /// <summary>If the term before the first entry is unknown, drops entries that the snapshot covers anyway.</summary>
    public void Finish()
    {
        if (!_isStartTermLost)
            return;
        var covered = (int)(Covered.Value - Start.Index.Value);
        if (covered > _entries.Count)
            throw new FormatException($"log: it ends at {Last.Index}, and entries up to {Covered} were committed");
        BeginBehind(new LogPosition(Covered, _entries[covered - 1].Term), _entries[covered..]);
    }

    private void Add(LogRecord record)
    {
        switch (record)
        {
            case LogRecord.Checkpoint checkpoint when _start is null:
                BeginBehind(checkpoint.Last, []);
                break;
            case LogRecord.Checkpoint checkpoint:
                if (checkpoint.Last != Last)
                    throw new FormatException($"log: it ends at {Last.Index}, but ended at {checkpoint.Last.Index} when this segment was begun");
                break;
            case LogRecord.Start start:
                BeginBehind(start.Position, []);
                break;
            case LogRecord.State state:
                HardState = state.HardState;
                break;
            case LogRecord.Append append:
                Add(append.Entry);
                break;
            case LogRecord.DiskBound bound:
                DiskBindings.Set(bound.DiskBinding);
                break;
            case LogRecord.Founding founding:
                Founding = founding.Configuration;
                break;
            default:
                throw new UnreachableException($"{record}");
        }
    }

    private void Add(Entry entry)
    {
        if (entry.Index.Value < 1 || entry.Index > Last.Index.Next)
            throw new FormatException($"entry {entry} cannot follow a log that ends at {Last.Index}");
        if (entry.Index <= Start.Index)
        {
            _entries.Clear();
            _start = new LogPosition(entry.Index.Previous, Term.Zero);
            _isStartTermLost = true;
        }

        var kept = (int)(entry.Index.Value - Start.Index.Value - 1);
        _entries.RemoveRange(kept, _entries.Count - kept);
        _entries.Add(entry);
    }

    private void BeginBehind(LogPosition start, List<Entry> entries)
    {
        _start = start;
        _isStartTermLost = false;
        Covered = start.Index;
        _entries.Clear();
        _entries.AddRange(entries);
    }
}
