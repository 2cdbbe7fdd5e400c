using System.Runtime.InteropServices;

namespace RaftTorture.Raft;

/// <summary>The in-memory log: consecutive entries after <see cref="Start"/>, whose terms never decrease.</summary>
internal sealed class RaftLog
{
    private readonly List<Entry> _entries = [];

    /// <summary>
    /// For each entry, the total payload bytes up to and including it. The sum may start at an entry that was compacted away.
    /// </summary>
    private readonly List<long> _endBytes = [];
    private long _startBytes;

    public RaftLog(LogPosition start, IEnumerable<Entry> recovered)
    {
        Start = start;
        Entries = _entries.AsReadOnly();
        foreach (var entry in recovered)
            Append(entry);
    }

    public IReadOnlyList<Entry> Entries { get; }

    /// <summary>The position just before the first entry: the last compacted entry, or index 0.</summary>
    public LogPosition Start { get; private set; }

    public LogIndex LastIndex => Start.Index + _entries.Count;

    public Term LastTerm => _entries.Count == 0 ? Start.Term : _entries[^1].Term;

    /// <summary>
    /// The term at an index; null after the last entry and before <see cref="Start"/>, where entries were compacted away.
    /// </summary>
    public Term? TermAt(LogIndex index) =>
        index == Start.Index ? Start.Term
        : index < Start.Index || index > LastIndex ? null
        : this[index].Term;

    public Entry this[LogIndex index] => _entries[Offset(index)];

    /// <summary>Entries from an index on, limited by count and payload bytes. At least one entry, whatever its size.</summary>
    public ImmutableArray<Entry> From(LogIndex first, int max, long maxPayloadBytes)
    {
        var available = Math.Min(max, LastIndex.Value - first.Value + 1);
        var count = 0;
        for (var payloadBytes = 0L; count < available; count++)
        {
            payloadBytes += this[first + count].Payload.Length;
            if (payloadBytes > maxPayloadBytes && count > 0)
                break;
        }

        return Slice(first, count);
    }

    /// <summary>Entries after <paramref name="after"/>, up to and including <paramref name="last"/>.</summary>
    public ImmutableArray<Entry> Between(LogIndex after, LogIndex last) => Slice(after.Next, (int)(last.Value - after.Value));

    /// <summary>Payload bytes of the entries after <paramref name="after"/>, up to and including <paramref name="last"/>.</summary>
    public long BytesBetween(LogIndex after, LogIndex last) => BytesUpTo(last) - BytesUpTo(after);

    public void Append(Entry entry)
    {
        RaftAssert.Kept(entry.Index == LastIndex.Next, $"entry {entry} does not follow {LastIndex}");
        RaftAssert.Kept(entry.Term >= LastTerm, $"entry {entry} has a lower term than the one before, {LastTerm}");
        _entries.Add(entry);
        _endBytes.Add(BytesUpTo(entry.Index.Previous) + entry.Payload.Length);
    }

    /// <summary>Removes the entry at an index and all later ones.</summary>
    public void TruncateFrom(LogIndex first)
    {
        var kept = Offset(first);
        _entries.RemoveRange(kept, _entries.Count - kept);
        _endBytes.RemoveRange(kept, _endBytes.Count - kept);
    }

    /// <summary>Discards the entries up to and including an index.</summary>
    public void CompactTo(LogIndex upTo)
    {
        if (upTo <= Start.Index)
            return;
        var position = new LogPosition(upTo, this[upTo].Term);
        _startBytes = BytesUpTo(upTo);
        _entries.RemoveRange(0, Offset(upTo) + 1);
        _endBytes.RemoveRange(0, Offset(upTo) + 1);
        Start = position;
    }

    /// <summary>Discards all entries. The next entry follows this position.</summary>
    public void StartBehind(LogPosition position)
    {
        _entries.Clear();
        _endBytes.Clear();
        Start = position;
    }

    /// <summary>The index before the first entry of the term at <paramref name="index"/>.</summary>
    public LogIndex BeforeTermAt(LogIndex index)
    {
        var term = this[index].Term;
        var (low, high) = (0, Offset(index)); // Terms never decrease, so a binary search finds the first entry of this term.
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_entries[middle].Term < term)
                low = middle + 1;
            else
                high = middle;
        }

        return Start.Index + low;
    }

    private ImmutableArray<Entry> Slice(LogIndex first, int count) =>
        count <= 0 ? [] : [.. CollectionsMarshal.AsSpan(_entries).Slice(Offset(first), count)];

    private long BytesUpTo(LogIndex index) => index <= Start.Index ? _startBytes : _endBytes[Offset(index)];

    private int Offset(LogIndex index) => (int)(index.Value - Start.Index.Value - 1);
}
