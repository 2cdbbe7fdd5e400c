using RaftTorture.Running.Recording;

namespace RaftTorture.Running.Execution;

/// <summary>Checks the history of a run that has not ended.</summary>
internal sealed class HistorySoFar(Plan plan, Workload workload, HistoryRecorder recorder, bool allowsStaleReads)
{
    public bool AllowsStaleReads => allowsStaleReads;

    /// <summary>Whether a history that ends at any moment can be checked. A queue's or a log's needs its final reads.</summary>
    public bool CanBeChecked => workload is { Model: not null, Drain: null, SettleSeconds: 0 };

    /// <summary>Checks all recorded events, without the stale reads that the system allows.</summary>
    /// <param name="limit">After this time the verdict is unknown.</param>
    public Verdict Check(TimeSpan limit)
    {
        var history = recorder.Snapshot();
        return Check(allowsStaleReads ? StaleReadPromise.Excuse(history) : history, limit);
    }

    /// <summary>Checks these events as they are.</summary>
    public Verdict Check(IReadOnlyList<HistoryEvent> history, TimeSpan limit)
    {
        var watch = Stopwatch.StartNew();
        return workload.Checker.Check(history, new(plan.CheckBytes, () => watch.Elapsed > limit));
    }
}
