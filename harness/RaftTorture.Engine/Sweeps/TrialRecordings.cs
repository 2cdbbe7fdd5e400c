using System.Collections.Concurrent;

namespace RaftTorture.Engine.Sweeps;

/// <summary>The recordings of a sweep's kept trials that have failed under the seeded scheduler, by the names of the trials.</summary>
internal sealed class TrialRecordings
{
    private readonly ConcurrentDictionary<string, RunRecording> _recordings = [];
    private readonly ConcurrentDictionary<string, bool> _unmeasured = [];

    public bool HasUnmeasured => !_unmeasured.IsEmpty;

    public static string TrialOf(Occurrence seen) => Path.GetFileName(seen.Directory);

    /// <summary>A trial that has repeated an earlier recording needs no further replay to show that it is exact.</summary>
    public RunRecording Add(SweepTrial trial, RunRecording recording)
    {
        if (recording.Steps == trial.Recording?.Steps)
            return _recordings[trial.Name] = recording with { IsExact = true };
        _unmeasured[trial.Name] = true;
        return _recordings[trial.Name] = recording;
    }

    public void Remove(string trial)
    {
        _recordings.TryRemove(trial, out _);
        _unmeasured.TryRemove(trial, out _);
    }

    /// <summary>Gives the reproducer of a failure the recording of its trial, or none.</summary>
    public Occurrence AddTo(Occurrence seen)
    {
        var (test, recording) = (seen.Reproducer!, _recordings.GetValueOrDefault(TrialOf(seen)));
        return seen with { Reproducer = test with { Recording = recording is null ? null : recording with { Test = test.Test } } };
    }

    /// <returns>False if the trial has no recording, or if its replay has begun already.</returns>
    public bool TryBeginMeasuring(string trial) => _unmeasured.TryRemove(trial, out _);

    public async Task MeasureAsync(string trial, ExactReplay replay, CancellationToken stop)
    {
        try
        {
            if (_recordings.TryGetValue(trial, out var recording))
                _recordings.TryUpdate(trial, await replay.MeasureAsync(recording, stop), recording);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The finding says that the time was up before its replay.
        }
    }
}
