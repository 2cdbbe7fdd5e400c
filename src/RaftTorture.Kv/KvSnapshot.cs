using System.Buffers;

namespace RaftTorture.Kv;

/// <summary>The state of the key-value machine at one index. It does not change while the machine goes on.</summary>
/// <remarks>
/// Serialized as a sequence of items, each with its length (varint) before it. Block boundaries are independent of item boundaries.
/// <code>
/// header   version (1 byte) · log time (varint) · sessions (varint) · keys (varint)
/// session  number · ttl · last use · last sequence (varints) · last reply; by ascending number
/// key      key (text) · value (text); by ascending key, ordinal
/// end      state hash (8 bytes)
/// </code>
/// Equal states give equal bytes. The hash at the end detects a state that differs from the one written.
/// </remarks>
public sealed class KvSnapshot
{
    internal const byte Version = 1;

    private readonly long _timeMs;
    private readonly ImmutableSortedDictionary<long, Session> _sessions;
    private readonly ImmutableSortedDictionary<string, KeyTable.Cell> _keys;

    internal KvSnapshot(
        long timeMs, ImmutableSortedDictionary<long, Session> sessions, ImmutableSortedDictionary<string, KeyTable.Cell> keys, ulong stateHash)
    {
        _timeMs = timeMs;
        _sessions = sessions;
        _keys = keys;
        StateHash = stateHash;
    }

    /// <summary>The machine's <see cref="KvMachine.StateHash"/> at that index.</summary>
    public ulong StateHash { get; }

    /// <summary>The serialized state. Blocks are created on demand, so that the caller can write a few and continue later.</summary>
    /// <param name="maxBlockBytes">Size of each block. The last one may be smaller. The caller may keep the blocks.</param>
    /// <param name="maxItemBytes">Maximum size of one item. A reader needs this much memory and may reject larger items.</param>
    /// <exception cref="InvalidOperationException">
    /// Thrown during enumeration: an item is larger than that. The message names it.
    /// </exception>
    public IEnumerable<ReadOnlyMemory<byte>> Blocks(int maxBlockBytes, int maxItemBytes = KvLimits.MaxSnapshotItemBytes)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxBlockBytes, 1);
        return Split(maxBlockBytes, maxItemBytes);
    }

    private IEnumerable<ReadOnlyMemory<byte>> Split(int blockBytes, int maxItemBytes)
    {
        var pending = new ArrayBufferWriter<byte>(); // Starts small, because most snapshots are smaller than a block.
        foreach (var item in Items(maxItemBytes))
        {
            new ByteWriter(pending).Number(item.Length);
            pending.Write(item.Span);
            if (pending.WrittenCount < blockBytes)
                continue;

            var written = pending.WrittenMemory.ToArray().AsMemory();
            pending.ResetWrittenCount();
            for (; written.Length >= blockBytes; written = written[blockBytes..])
                yield return written[..blockBytes];
            pending.Write(written.Span);
        }

        if (pending.WrittenCount > 0)
            yield return pending.WrittenMemory.ToArray();
    }

    /// <summary>The items in order. Each is valid until the next one is requested.</summary>
    private IEnumerable<ReadOnlyMemory<byte>> Items(int maxItemBytes)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var writer = new ByteWriter(buffer);
        WriteHeader(writer);
        yield return buffer.WrittenMemory;
        foreach (var (_, session) in _sessions)
        {
            buffer.ResetWrittenCount();
            WriteSession(session, writer);
            if (buffer.WrittenCount > maxItemBytes)
                throw TooLong($"session {session.Number}", buffer.WrittenCount, maxItemBytes);
            yield return buffer.WrittenMemory;
        }

        foreach (var (key, cell) in _keys)
        {
            buffer.ResetWrittenCount();
            writer.Text(key);
            writer.Text(cell.Value);
            if (buffer.WrittenCount > maxItemBytes)
                throw TooLong($"key {key}", buffer.WrittenCount, maxItemBytes);
            yield return buffer.WrittenMemory;
        }

        buffer.ResetWrittenCount();
        writer.Fixed64((long)StateHash);
        yield return buffer.WrittenMemory;
    }

    private static InvalidOperationException TooLong(string item, int itemBytes, int maxItemBytes) =>
        new($"{item} takes {itemBytes} bytes in a snapshot, at most {maxItemBytes} are allowed: the state machine did not enforce its limits");

    private void WriteHeader(ByteWriter writer)
    {
        writer.Byte(Version);
        writer.Number(_timeMs);
        writer.Number(_sessions.Count);
        writer.Number(_keys.Count);
    }

    private static void WriteSession(Session session, ByteWriter writer)
    {
        writer.Number(session.Number);
        writer.Number(session.TtlMs);
        writer.Number(session.LastUsedMs);
        writer.Number(session.LastSequence);
        ReplyCodec.Write(session.LastReply, writer);
    }
}
