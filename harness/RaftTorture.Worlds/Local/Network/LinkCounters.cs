namespace RaftTorture.Worlds.Local.Network;

/// <summary>Traffic counters for one direction of a link. Thread-safe; values may be slightly out of date.</summary>
public sealed class LinkCounters
{
    private long _offeredBytes;
    private long _deliveredBytes;
    private long _connections;

    /// <summary>Bytes that the link has received from the sender.</summary>
    public long OfferedBytes => Volatile.Read(ref _offeredBytes);

    /// <summary>Bytes that the link has delivered to the receiver.</summary>
    public long DeliveredBytes => Volatile.Read(ref _deliveredBytes);

    /// <summary>Bytes received from the sender but not delivered: still held, or lost with their connection.</summary>
    public long HeldBytes => OfferedBytes - DeliveredBytes;

    public long Connections => Volatile.Read(ref _connections);

    internal void Connected() => Interlocked.Increment(ref _connections);

    internal void Offered(int bytes) => Interlocked.Add(ref _offeredBytes, bytes);

    internal void Delivered(int bytes) => Interlocked.Add(ref _deliveredBytes, bytes);
}
