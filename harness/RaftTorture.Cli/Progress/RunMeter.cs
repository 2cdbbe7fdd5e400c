using System.Collections.Concurrent;
using System.Collections.Immutable;
using RaftTorture.Checking.Histories;
using RaftTorture.Reporting.Charts;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Running;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Cli.Progress;

/// <summary>Counts the events of a run. A view can read the counts at any time.</summary>
public sealed class RunMeter(Plan plan, TimeProvider time) : IRunObserver
{
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly long _start = time.GetTimestamp();
    private readonly Queue<(long Timestamp, long LatencyNs)> _recent = new();
    private readonly List<Receipt> _receipts = [];
    private readonly Dictionary<EventType, long> _counts = new() { [EventType.Ok] = 0, [EventType.Fail] = 0, [EventType.Info] = 0 };
    private readonly ConcurrentQueue<string> _notices = [];
    private (Phase Phase, long Timestamp)? _phase;
    private LeaderSeen? _leader;

    public void PhaseStarted(PhaseStarted phase)
    {
        lock (_gate)
            _phase = (phase.Phase, time.GetTimestamp());
    }

    public void OperationCompleted(EventType type, string f, long latencyNs)
    {
        lock (_gate)
        {
            _counts[type]++;
            _recent.Enqueue((time.GetTimestamp(), latencyNs));
            ForgetOld();
        }
    }

    public void FaultApplied(Receipt receipt)
    {
        lock (_gate)
            _receipts.Add(receipt);
    }

    public void LeaderChanged(LeaderSeen leader)
    {
        lock (_gate)
            _leader = leader;
    }

    public void Notice(string line) => _notices.Enqueue(line);

    public MeterReading Read()
    {
        lock (_gate)
        {
            ForgetOld();
            var latencies = new Quantiles(_recent.Select(operation => operation.LatencyNs));
            return new MeterReading(
                _phase?.Phase,
                time.GetElapsedTime(_start),
                Remaining(),
                _counts[EventType.Ok],
                _counts[EventType.Fail],
                _counts[EventType.Info],
                _recent.Count,
                latencies.IsEmpty ? null : latencies.At(0.5),
                latencies.IsEmpty ? null : latencies.At(0.99),
                [.. InForce()],
                _leader);
        }
    }

    /// <summary>The messages for the user since the last call.</summary>
    public IEnumerable<string> TakeNotices()
    {
        while (_notices.TryDequeue(out var notice))
            yield return notice;
    }

    private void ForgetOld()
    {
        while (_recent.TryPeek(out var oldest) && time.GetElapsedTime(oldest.Timestamp) > Window)
            _recent.Dequeue();
    }

    private TimeSpan? Remaining()
    {
        double? lengthSeconds = _phase?.Phase switch
        {
            Phase.Quiet => plan.QuietSeconds + plan.TimeLimitSeconds,
            Phase.Faults => plan.TimeLimitSeconds,
            _ => null,
        };
        if (lengthSeconds is null)
            return null;
        var left = TimeSpan.FromSeconds(lengthSeconds.Value) - time.GetElapsedTime(_phase!.Value.Timestamp);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    private IEnumerable<string> InForce() => FaultPeriod.From(_receipts, long.MaxValue)
        .Where(fault => fault.EndNs == long.MaxValue)
        .Select(fault => $"{fault.Kind.Word()} {fault.ShortDescription}");
}

/// <summary>The state of a run at one moment.</summary>
/// <param name="Phase">Null before the first phase.</param>
/// <param name="Remaining">Time until the faults end; null in phases without a fixed length.</param>
/// <param name="OperationsPerSecond">Operations that completed in the last second.</param>
/// <param name="P50Ns">Median latency in the last second, in nanoseconds; null if nothing completed.</param>
/// <param name="P99Ns">99th percentile of the same.</param>
/// <param name="FaultsInForce">A short description of each active fault.</param>
public sealed record MeterReading(
    Phase? Phase,
    TimeSpan Elapsed,
    TimeSpan? Remaining,
    long Ok,
    long Fail,
    long Info,
    int OperationsPerSecond,
    long? P50Ns,
    long? P99Ns,
    ImmutableArray<string> FaultsInForce,
    LeaderSeen? Leader);
