using RaftTorture.Linux.Clocks;
using RaftTorture.Reporting.Markup;
using RaftTorture.Running.Lockstep;

namespace RaftTorture.Engine.Sweeps;

/// <summary>Runs one trial under the scheduler that fits it, and hands its result to the search.</summary>
public abstract partial class Sweep
{
    /// <summary>A shorter sweep without a failure does not find out whether the system repeats exactly, which takes two clusters.</summary>
    private static readonly TimeSpan ShortSweep = TimeSpan.FromSeconds(15);

    /// <summary>The baseline is calibrated too, because it may have other timeouts.</summary>
    private SystemProfile _baselineProfile = new();

    private Task? _replayCheck;

    private async Task RunAsync(SweepTrial trial, Func<string?> whyStopped, CancellationToken stop)
    {
        var scheduler = await ChooseSchedulerAsync(trial, stop);
        var seed = scheduler == Schedulers.Seeded ? trial.Plan.ClusterSeed ?? ExactReplay.NewSeed() : null;
        var plan = trial.Plan with { Scheduler = scheduler, ClusterSeed = seed };
        var known = trial.IsOnBaseline ? _baselineProfile.ForComparisonWith(Profile) : Profile.ForComparisonWith(TestedProfile);
        SteppedTrial? stepped = null;
        var run = Template with
        {
            Plan = trial.IsOnBaseline ? plan with { System = Baseline!.Plan.System } : plan,
            System = trial.IsOnBaseline ? Baseline!.System : Template.System,
            CreateDirectory = () => RunDirectory.At(Path.Combine(_directory.Value.Path, FolderOf(trial.Name))),
            Observe = _ => new NoObserver(),
            WritesReport = validity => validity == Validity.Invalid && !trial.IsOnBaseline && Template.WritesReport(validity),
            Warn = _trials == 0 && !known.IsMeasured ? Template.Warn : _ => { },
            Schedule = new LockstepSchedule(trial.Name, CreateTrial)
            {
                Started = ClusterStarted ?? (() => ReportState(known.IsMeasured ? "running its first tests" : "calibrating")),
                Learned = learned => Learn(trial, known, learned),
                CompletePlan = trial.CompletePlan,
            },
        };
        var result = await _admission.RunAsync(() => run.RunAsync(stop), TimedOutAtStart, Delete, stop);
        ClusterEnded?.Invoke(result.Directory.Path, trial.IsOnBaseline);
        if (Case is not null && result.Record.Verdict.Validity != Validity.Invalid)
            NodeData.Delete(result.Directory.Path, Template.Warn);
        lock (_gate)
        {
            _storeProblem ??= result.StoreProblem;
            _abilities ??= trial.IsOnBaseline ? null : stepped?.Conductor.Abilities;
            var isRecorded = seed is not null && stepped is not null && result.Record.Verdict.Validity == Validity.Invalid;
            var recording = isRecorded ? RunRecording.Create(result.Record.Plan, seed!, stepped!, result.Record.Moves) : null;
            End(trial, result, new TrialEnd(result.Record.Verdict, whyStopped(), result.Record.Phases[^1].TimeNs / 1e9)
            {
                Result = result.StoreProblem is null ? stepped?.Result : null,
                Recording = recording is null ? null : _recordings.Add(trial, recording),
            });
        }

        SteppedTrial CreateTrial(ILockstepCluster cluster)
        {
            stepped = trial.Create(cluster, trial.Recording?.Inputs[0].Profile ?? known);
            stepped.Recording = trial.Recording;
            return stepped;
        }

        bool TimedOutAtStart(TestRunResult attempt) =>
            Jobs is null && attempt.StartFailure is { IsStillStarting: true } && stepped is not { Conductor.HasBegunScenario: true };
    }

    /// <summary>Adds a trial's measurements to the profile of its build. The replay of a recording has those of an earlier run.</summary>
    private void Learn(SweepTrial trial, SystemProfile before, SystemProfile learned)
    {
        if (trial.Recording is not null)
            return;
        lock (_gate)
        {
            if (trial.IsOnBaseline)
            {
                _baselineProfile = _baselineProfile.Merge(before, learned);
                return;
            }

            Profile = Profile.Merge(before, learned);
            Search.HasCostlyStarts = Profile.Cost.HasCostlyStarts;
        }

        if (learned.IsMeasured && _measured.TrySetResult())
            ReportState("running its first tests");
    }

    /// <summary>Records a trial, wakes the idle jobs, and deletes the trials that explain nothing now. It needs the lock.</summary>
    private void End(SweepTrial trial, TestRunResult result, TrialEnd end)
    {
        if (result.Record.Phases.Any(phase => phase.Phase == Phase.SetUp) && trial is { IsOnBaseline: false, Recording: null })
        {
            _first = _first is not null && Facts(_first).Any() ? _first : result;
            if (!Profile.IsMeasured)
                _failedMeasurements += result.StartFailure is null ? 1 : 2;
        }

        var outcome = RuleOutcome.From(end.Verdict, end.Result, rule: null);
        _whyUnmeasured = Profile.IsMeasured ? null : RuleOutcome.WithBlocker(outcome.Why, outcome.Blocker);
        var description = trial.Add(end);
        _kept[trial.Name] = result;
        _running--;
        Interlocked.Exchange(ref _trialEnded, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        foreach (var name in _kept.Keys.Except(Search.KeptTrials).ToList())
        {
            Delete(_kept[name]);
            _kept.Remove(name);
            _recordings.Remove(name);
        }

        ReportTrial($"{trial.Name} after {end.Seconds:0.0} s: {description}");
    }

    private void ReportTrial(string text)
    {
        var lines = text.Split('\n').Select(each => VisibleText.Of(each)); // They may quote a node.
        var entry = $"{_watch.Elapsed.TotalSeconds,10:F3} s  {string.Join('\n', lines)}\n";
        _directory.Value.Try(_directory.Value.Log, () => File.AppendAllText(_directory.Value.Log, entry));
        Changed?.Invoke(Tally, Result);
        Progress($"{_watch.Elapsed.TotalSeconds:0} s, cluster {++_trials}: {Tally.Full}");
    }

    private static void Delete(TestRunResult trial) => Directory.Delete(trial.Directory.Path, recursive: true);

    /// <summary>Replays the recording of each finding once, so that the finding can say whether it replays exactly.</summary>
    /// <param name="isAtEnd">Before the end, only findings whose trial can no longer be replaced by a shorter one are due.</param>
    private async Task MeasureRecordingsAsync(bool isAtEnd, CancellationToken stop)
    {
        while (Case is not { IsComparison: true } && TakeUnmeasured() is { } trial)
            await _recordings.MeasureAsync(trial, new ExactReplay(Template, _directory.Value.Path), stop);

        string? TakeUnmeasured()
        {
            lock (_gate)
            {
                if (stop.IsCancellationRequested || !_recordings.HasUnmeasured)
                    return null;
                var settled = SettledIds.ToList();
                var due = Failures.DistinctBy(seen => seen.Id).Where(seen => isAtEnd || settled.Contains(seen.Id));
                return due.Select(TrialRecordings.TrialOf).FirstOrDefault(_recordings.TryBeginMeasuring);
            }
        }
    }

    /// <summary>
    /// Chooses the scheduler of a trial. The first that could have the seeded one checks it. The others go on meanwhile, unless there is a
    /// failure that needs a recording.
    /// </summary>
    private async Task<string> ChooseSchedulerAsync(SweepTrial trial, CancellationToken stop)
    {
        if ((trial.Plan.Scheduler ?? trial.Scheduler) is { } chosen)
            return Timekeeper.CanSeed ? chosen : Schedulers.Kernel;
        Task? check = null;
        lock (_gate)
        {
            var isOpen = Profile is { IsMeasured: true, ReplayProblem: null } && !Plan.StopAtViolation;
            if (isOpen && (Search.Ledger.Failures.Any() || (_replayCheck is null && _watch.Elapsed > ShortSweep)))
                check = _replayCheck ??= Task.Run(CheckAsync, CancellationToken.None);
        }

        await (check ?? Task.CompletedTask);
        return Profile.ReplayProblem == "" ? Schedulers.Seeded : Schedulers.Kernel;

        async Task CheckAsync()
        {
            var problem = await new ExactReplay(Template, _directory.Value.Path).FindObstacleAsync(Profile, stop);
            if (!stop.IsCancellationRequested)
                Enter(() => Profile = Profile with { ReplayProblem = problem });
        }
    }
}
