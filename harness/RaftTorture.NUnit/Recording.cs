using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using RaftTorture.Checking.Histories;

namespace RaftTorture.NUnit;

/// <summary>Records concurrent calls on an object, from any number of threads.</summary>
/// <remarks>
/// Call <see cref="Begin(string, string, object)"/> before the operation, and report its end after it. The recorded interval then contains the real one, so
/// that a violation is never a false alarm. Each open call has its own process number. A completed call returns the number for reuse; a call with an unknown
/// result keeps it. Only a <see cref="Client"/> uses the same number for all its calls.
/// </remarks>
public sealed class Recording
{
    private readonly Lock _gate = new();
    private readonly long _start = Stopwatch.GetTimestamp();
    private readonly List<HistoryEvent> _events = [];
    private readonly PriorityQueue<int, int> _idle = new();
    private int _processCount;

    /// <summary>Creates an empty recording. Its clock starts now.</summary>
    public Recording()
    {
    }

    /// <summary>All events so far, in order.</summary>
    public IReadOnlyList<HistoryEvent> Events
    {
        get
        {
            lock (_gate)
                return [.. _events];
        }
    }

    /// <summary>Starts a call.</summary>
    /// <param name="f">The operation, as the model names it: <c>read</c>, <c>write</c>, <c>cas</c>, <c>add</c>, <c>enqueue</c>.</param>
    /// <param name="key">The object, if there are several; else null.</param>
    /// <param name="argument">The argument, see <see cref="ValueOf.Any"/>.</param>
    public RecordedCall Begin(string f, string? key = null, object? argument = null)
    {
        lock (_gate)
        {
            var process = _idle.TryDequeue(out var idle, out _) ? new ProcessId(idle) : NewProcess();
            return Begin(process, f, key, argument, ReleaseProcess);
        }
    }

    /// <summary>Creates a client whose calls are sequential. Use it for objects such as locks, which depend on the caller.</summary>
    public RecordedClient Client() => new(this);

    /// <summary>Runs and records a read. If it throws, its result is unknown.</summary>
    /// <returns>What the read returns. A <c>Task</c> or <c>ValueTask</c> is recorded until it completes: await the returned one.</returns>
    public T Read<T>(string? key, Func<T> read)
    {
        var call = Begin("read", key);
        return call.Run(read, call.Ok);
    }

    /// <summary>Runs and records a write. If it throws, its result is unknown.</summary>
    /// <exception cref="ArgumentException">The action is <c>async void</c>, so its end cannot be observed.</exception>
    public void Write(string? key, object? value, Action write)
    {
        if (write.Method.IsDefined(typeof(AsyncStateMachineAttribute), inherit: false))
            throw new ArgumentException("the write is async void, so its end cannot be recorded: return a Task", nameof(write));
        Write(key, value, () =>
        {
            write();
            return 0;
        });
    }

    /// <summary>Runs and records a write that returns something, as an async lambda does. If it throws, its result is unknown.</summary>
    /// <returns>What the write returns. A <c>Task</c> or <c>ValueTask</c> is recorded until it completes: await the returned one.</returns>
    public T Write<T>(string? key, object? value, Func<T> write) => Begin("write", key, value).Run(write, end: null);

    /// <summary>Runs and records a compare-and-set, which returns whether it succeeded. If it throws, its result is unknown.</summary>
    public bool Cas(string? key, object? expected, object? next, Func<bool> cas) => Cas<bool>(key, expected, next, cas);

    /// <summary>Runs a compare-and-set, and records it until its <c>Task</c> or <c>ValueTask</c> of <c>bool</c> completes.</summary>
    public T Cas<T>(string? key, object? expected, object? next, Func<T> cas)
    {
        var call = Begin("cas", key, new[] { expected, next });
        return call.Run(cas, call.EndCas);
    }

    internal ProcessId NewProcess()
    {
        lock (_gate)
            return new ProcessId(_processCount++);
    }

    /// <param name="ended">Called when the completion was recorded.</param>
    internal RecordedCall Begin(ProcessId process, string f, string? key, object? argument, Action<HistoryEvent> ended)
    {
        lock (_gate)
        {
            var invocation = new HistoryEvent
            {
                Index = _events.Count,
                TimeNs = NowNs,
                Process = process,
                Type = EventType.Invoke,
                F = f,
                Key = key,
                Value = ValueOf.Any(argument),
            };
            _events.Add(invocation);
            return new RecordedCall(this, invocation, ended);
        }
    }

    internal void Complete(HistoryEvent completion, Action<HistoryEvent> ended)
    {
        lock (_gate)
        {
            _events.Add(completion with { Index = _events.Count, TimeNs = NowNs });
            ended(completion);
        }
    }

    private void ReleaseProcess(HistoryEvent completion)
    {
        if (completion.Type != EventType.Info)
            _idle.Enqueue(completion.Process.Number, completion.Process.Number);
    }

    private long NowNs => (long)(Stopwatch.GetElapsedTime(_start).Ticks * (double)TimeSpan.NanosecondsPerTick);
}

/// <summary>
/// A client that makes one call after the other, for objects that depend on the caller: only its holder can release a lock. After a call with an unknown
/// result the client continues under a new process number, because that call may still take effect.
/// </summary>
public sealed class RecordedClient
{
    private readonly Recording _recording;
    private ProcessId _process;

    internal RecordedClient(Recording recording)
    {
        _recording = recording;
        _process = recording.NewProcess();
    }

    /// <summary>Starts a call.</summary>
    /// <param name="f">The operation, as the model names it: <c>acquire</c>, <c>release</c>.</param>
    /// <param name="key">The object, if there are several; else null.</param>
    /// <param name="argument">The argument, see <see cref="ValueOf.Any"/>.</param>
    public RecordedCall Begin(string f, string? key = null, object? argument = null) => _recording.Begin(_process, f, key, argument, Ended);

    private void Ended(HistoryEvent completion)
    {
        if (completion.Type == EventType.Info)
            _process = _recording.NewProcess();
    }
}

/// <summary>Starts recordings. Prefer <c>new Recording()</c>: <c>RaftTorture.Checking.Histories</c> has a <c>History</c> too.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class History
{
    /// <summary>Creates an empty recording. Its clock starts now.</summary>
    public static Recording Record() => new();
}
