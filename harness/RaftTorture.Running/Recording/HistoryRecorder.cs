using System.Buffers;

namespace RaftTorture.Running.Recording;

/// <summary>Orders the events of all clients, keeps them for the checkers, and writes each to <c>history.jsonl</c> at once.</summary>
/// <remarks>
/// An event is serialised under the lock that orders it, but written by a thread of its own. A stall of the file system, on which the nodes may also
/// fsync, must not stall the clients, or the harness would measure itself. If the harness is killed, only the events that arrived during the current
/// write are lost.
/// </remarks>
public sealed class HistoryRecorder : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly RunClock _clock;
    private readonly Action<HistoryEvent>? _recorded;
    private readonly FileStream _file;

    /// <summary>A <see cref="SemaphoreSlim"/> would spin after each event, and take the processor from the nodes.</summary>
    private readonly Semaphore _hasWork = new(0, int.MaxValue);

    private readonly Task _writing;
    private readonly List<HistoryEvent> _events = [];
    private ArrayBufferWriter<byte> _incoming = new(1 << 16);
    private ArrayBufferWriter<byte> _outgoing = new(1 << 16);
    private bool _isClosed;
    private Exception? _failure;

    /// <param name="path">The file to create.</param>
    /// <param name="recorded">Called with every event, in order, under the recorder's lock. Must be quick and must not throw.</param>
    /// <exception cref="IOException">The file exists already, or cannot be created.</exception>
    public HistoryRecorder(string path, RunClock clock, Action<HistoryEvent>? recorded = null)
        : this(new FileStream(path, FileMode.CreateNew, FileAccess.Write, FileShare.Read, bufferSize: 0), clock, recorded)
    {
    }

    /// <param name="file">Unbuffered. The recorder closes it.</param>
    internal HistoryRecorder(FileStream file, RunClock clock, Action<HistoryEvent>? recorded = null)
    {
        _clock = clock;
        _recorded = recorded;
        _file = file;
        _writing = Task.Factory.StartNew(WriteAll, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Records an event with the next index and the current time, which never decreases.</summary>
    /// <exception cref="UnwrittenHistoryException">
    /// An earlier event could not be written. The run cannot continue, because its history would be incomplete.
    /// </exception>
    public HistoryEvent Record(HistoryEvent e)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            if (_failure is not null)
                throw new UnwrittenHistoryException(_failure);
            e = e with { Index = _events.Count, TimeNs = _clock.NowNs };
            _events.Add(e);
            Enqueue(e);
            _recorded?.Invoke(e);
            return e;
        }
    }

    /// <summary>All events so far, in order.</summary>
    public ImmutableArray<HistoryEvent> Snapshot()
    {
        lock (_gate)
            return [.. _events];
    }

    /// <summary>Writes the remaining events, flushes them to the disk, and closes the file.</summary>
    /// <exception cref="UnwrittenHistoryException">The file cannot be written.</exception>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            if (_isClosed)
                return;
            _isClosed = true;
            _hasWork.Release();
        }

        await _writing;
        await _file.DisposeAsync();
        _hasWork.Dispose();
        if (_failure is not null)
            throw new UnwrittenHistoryException(_failure);
    }

    private void Enqueue(HistoryEvent e)
    {
        if (_incoming.WrittenCount == 0)
            _hasWork.Release();
        HistoryJson.WriteLine(_incoming, e);
    }

    private void WriteAll()
    {
        try
        {
            while (Swap())
            {
                _file.Write(_outgoing.WrittenSpan);
                _outgoing.ResetWrittenCount();
            }

            _file.Flush(flushToDisk: true);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            lock (_gate)
                _failure = failure;
        }
    }

    /// <summary>Waits for events and takes them. False when the recorder is closed and empty.</summary>
    private bool Swap()
    {
        _hasWork.WaitOne();
        lock (_gate)
        {
            (_incoming, _outgoing) = (_outgoing, _incoming);
            return _outgoing.WrittenCount > 0;
        }
    }
}

/// <summary>The history file cannot be written any more, for example because the disk is full. It holds a prefix of the events.</summary>
public sealed class UnwrittenHistoryException(Exception cause) : IOException($"the history cannot be written: {cause.Message}", cause);

/// <summary>Converts operations and faults to history events, whose index and time the recorder sets.</summary>
internal static class HistoryEventFactory
{
    public static HistoryEvent Invocation(ProcessId process, string node, Operation operation) => new()
    {
        Index = 0,
        TimeNs = 0,
        Process = process,
        Type = EventType.Invoke,
        F = operation.F,
        Key = operation.Key == Operation.NoKey ? null : operation.Key,
        Value = operation.Value,
        Node = node,
    };

    /// <summary>
    /// Creates an event of the nemesis. Both events of a fault have the type info: the first describes the fault, and the second what was
    /// measured.
    /// </summary>
    public static HistoryEvent Fault(Scenarios.Faults.Fault fault, string says, string? error = null) => new()
    {
        Index = 0,
        TimeNs = 0,
        Process = ProcessId.Nemesis,
        Type = EventType.Info,
        F = fault.F,
        Value = Value.Of(says),
        Error = error,
    };
}
