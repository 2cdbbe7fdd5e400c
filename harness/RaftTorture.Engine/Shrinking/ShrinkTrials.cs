using System.Security.Cryptography;
using System.Text;
using RaftTorture.Engine.Jobs;
using RaftTorture.Engine.Verdicts;

namespace RaftTorture.Engine.Shrinking;

/// <summary>Runs plans to see whether they show a failure, and keeps a journal of the outcomes, so that shrinking can resume.</summary>
/// <param name="directory">Keeps the journal, and the runs that were invalid.</param>
/// <param name="jobs">Decides how many runs are parallel.</param>
/// <param name="runAsync">Runs a plan. Its result is null if it was interrupted.</param>
public sealed class ShrinkTrials(
    string directory, JobPool jobs, Func<Trial, CancellationToken, Task<(TrialResult? Result, Overload Overload)>> runAsync)
{
    private const string Folder = "shrink";

    private readonly string _journal = Path.Combine(directory, "trials.jsonl");
    private List<TrialResult>? _results;

    /// <summary>Runs each plan in a child process, with its files in the failed run's directory.</summary>
    /// <param name="failed">The run whose failure is looked for.</param>
    /// <param name="program">The command that starts <c>raft-torture</c>.</param>
    /// <param name="jobs">Decides how many runs are parallel.</param>
    public ShrinkTrials(RunRecord failed, string runDirectory, string[] program, JobPool jobs)
        : this(Path.Combine(runDirectory, Folder), jobs, (trial, stop) => RunChildAsync(trial, failed, runDirectory, program, stop))
    {
    }

    /// <summary>All results so far, also those from before an interruption.</summary>
    public IReadOnlyList<TrialResult> Results => _results ??= [.. JsonLines.Read<TrialResult>(_journal, notice: null)];

    /// <summary>Estimates how long this many more runs take, from the duration of the last ones.</summary>
    public TimeSpan Estimate(int runs) => TimeSpan.FromSeconds(
        Math.Ceiling((double)runs / jobs.Limit) * Results.TakeLast(4).Select(result => result.Seconds).DefaultIfEmpty().Average());

    /// <summary>Whether each run of a plan showed the failure, in the order in which they ended.</summary>
    public bool[] OutcomesOf(string key) => [.. Results.Where(result => result.Key == key).Select(result => result.HasFailed)];

    /// <summary>Runs trials for as long as there are any.</summary>
    /// <param name="next">Gets the trials that are running. Returns one more, or null if none should start now.</param>
    /// <param name="completed">Called after each result.</param>
    /// <param name="interrupt">Ends the running trials. They do not count.</param>
    /// <exception cref="PlanException">A plan cannot run here.</exception>
    public async Task RunAsync(Func<IReadOnlyList<Trial>, Trial?> next, Action<Trial> completed, CancellationToken interrupt)
    {
        _ = Results;
        Directory.CreateDirectory(directory);
        using var journal = JsonLines.Continue<TrialResult>(_journal);
        var running = new List<Trial>();
        await jobs.RunAsync(Start, trial => runAsync(trial, interrupt), Record, trial => SystemName.Parse(trial.Plan.System).Name);

        Trial? Start()
        {
            var trial = interrupt.IsCancellationRequested ? null : next(running);
            if (trial is not null)
                running.Add(trial);
            return trial;
        }

        void Record(Trial trial, TrialResult? result)
        {
            running.Remove(trial);
            if (result is null)
                return;
            journal.Append(result);
            _results!.Add(result);
            completed(trial);
        }
    }

    private static async Task<(TrialResult?, Overload)> RunChildAsync(
        Trial trial, RunRecord failed, string runDirectory, string[] program, CancellationToken interrupt)
    {
        var files = RunDirectory.CreateNext(Path.Combine(runDirectory, Folder), trial.IsMeasurement ? "measured" : "tried");
        string[] command = [.. program, "run", .. failed.ProgramFlags, .. trial.IsMeasurement ? [] : (string[])["--no-report"]];
        var run = await ChildRun.RunAsync(command, trial.Plan, files, interrupt);
        if (run is { Problem: null, Record.Verdict.Validity: not Validity.Invalid })
            Directory.Delete(files.Path, recursive: true);
        if (interrupt.IsCancellationRequested)
            return (null, Overload.None);
        if (run.Record is not { } record)
            throw new PlanException($"the run cannot be repeated here: {run.Problem}");
        var hasFailed = RunVerdict.Shows(record.Verdict, RunVerdict.SignatureOf(failed.Verdict));
        return (new TrialResult(trial.Key, hasFailed, run.Seconds), record.ToOverload());
    }
}

/// <summary>One run of a plan.</summary>
/// <param name="IsMeasurement">
/// Whether it measures the failure rate of a result. The runs that selected the plan would overstate it.
/// </param>
public sealed record Trial(Plan Plan, bool IsMeasurement)
{
    /// <summary>Identifies the plan in the journal. It stays if the trial is copied with another seed.</summary>
    public string Key { get; } = Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes($"{IsMeasurement}{PlanYaml.WriteChanged(Plan, "seed", "concurrency", "nemesis")}"))[..8]);

    public override string ToString() => $"seed {Plan.Seed}";
}

/// <summary>One line of the journal.</summary>
/// <param name="Key">See <see cref="Trial.Key"/>.</param>
/// <param name="HasFailed">Whether the run showed the failure that is being shrunk.</param>
public sealed record TrialResult(string Key, bool HasFailed, double Seconds);
