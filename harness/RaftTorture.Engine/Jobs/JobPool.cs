using System.Diagnostics;
using RaftTorture.Linux.Processes;
using RaftTorture.Scenarios.Operations;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Engine.Jobs;

/// <summary>Runs jobs side by side: as many as were asked for, or as the machine carries, and fewer while it is overloaded.</summary>
/// <remarks>Everything but the jobs themselves happens in one loop, so the callbacks need no locks.</remarks>
/// <param name="jobs">Null to decide by the processor use of the first job of each kind, which runs alone.</param>
/// <param name="report">Receives a line whenever the number changes.</param>
public sealed class JobPool(int? jobs, Action<string> report)
{
    /// <summary>The share of the cores that the runs may use on average. The rest is for their peaks, such as the start of nodes.</summary>
    private const double Utilization = 0.85;

    /// <summary>Runs that only wait still need memory, ports and the disk.</summary>
    private const int MaxJobsPerCore = 4;

    private readonly HashSet<string> _measured = [];
    private int _maxJobs = jobs ?? int.MaxValue;

    /// <summary>The number of reductions so far, and of jobs that were on time since the last change.</summary>
    private int _reductions, _onTime;

    /// <summary>How many jobs may run at once now.</summary>
    public int Limit { get; private set; } = jobs ?? 1;

    internal int Cores { get; init; } = Environment.ProcessorCount;

    internal long MemoryBytes { get; init; } = MachineCapacity.Read().AvailableBytes;

    /// <summary>Starts a measurement. The result returns the mean number of cores that were used since.</summary>
    internal Func<Func<double>> MeasureCores { get; init; } = () =>
    {
        var (watch, before) = (Stopwatch.StartNew(), ProcStat.ReadOwn().ProcessorSeconds);
        return () => (ProcStat.ReadOwn().ProcessorSeconds - before) / watch.Elapsed.TotalSeconds;
    };

    /// <summary>
    /// The pool for real runs. By default only nodes that are processes of this machine run side by side. The use of others cannot be
    /// measured, and Maelstrom's programs share their working directory.
    /// </summary>
    public static JobPool For(string world, int? jobs, Action<string> report) =>
        WorldCatalog.Find(world).HasRemoteHosts && jobs > 1
            ? throw new PlanException($"--jobs {jobs} is not for --world {world}: hosts take one run at a time")
            : new(jobs ?? (OperatingSystem.IsLinux() && WorldCatalog.Find(world).RunsSideBySide ? null : 1), report);

    /// <summary>Runs a job for each item. The next item is taken only when it can start.</summary>
    /// <inheritdoc cref="RunAsync"/>
    public async Task ForEachAsync<TJob, TResult>(
        IEnumerable<TJob> items,
        Func<TJob, Task<(TResult Result, Overload Overload)>> run,
        Action<TJob, TResult> completed,
        Func<TJob, string>? kindOf = null)
        where TJob : class
    {
        using var each = items.GetEnumerator();
        await RunAsync(() => each.MoveNext() ? each.Current : null, run, completed, kindOf);
    }

    /// <param name="next">Returns a job, or null if none should start now. The pool ends when that is so and no job is running.</param>
    /// <param name="run">Runs a job. It is called again if other jobs may have spoilt the result.</param>
    /// <param name="completed">Receives each result that counts.</param>
    /// <param name="kindOf">Jobs of one kind use about as much of the machine; null if all do.</param>
    public async Task RunAsync<TJob, TResult>(
        Func<TJob?> next,
        Func<TJob, Task<(TResult Result, Overload Overload)>> run,
        Action<TJob, TResult> completed,
        Func<TJob, string>? kindOf = null)
        where TJob : class
    {
        var running = new Dictionary<Task<(TResult Result, Overload Overload)>, Running<TJob>>();
        var waiting = new Queue<(TJob Job, bool IsRepeat)>();
        try
        {
            while (StartJobs())
            {
                var task = await Task.WhenAny(running.Keys);
                running.Remove(task, out var ended);
                var (result, overload) = await task;
                Adjust(ended!, overload);
                if (overload == Overload.MayHaveDecided && ended!.HasShared)
                {
                    report($"{ended.Job} did not pass while the machine was overloaded: running it again, alone");
                    waiting.Enqueue((ended.Job, IsRepeat: true));
                    continue;
                }

                completed(ended!.Job, result);
            }
        }
        finally
        {
            await Task.WhenAll(running.Keys.Cast<Task>()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        bool StartJobs()
        {
            while (running.Count < Limit && !running.Values.Any(other => other.RunsAlone))
            {
                if (waiting.Count == 0 && next() is { } fresh)
                    waiting.Enqueue((fresh, IsRepeat: false));
                if (!waiting.TryPeek(out var first))
                    break;
                var kind = kindOf?.Invoke(first.Job) ?? "";
                var isFirst = jobs is null && !_measured.Contains(kind);
                if ((isFirst || first.IsRepeat) && running.Count > 0)
                    break;
                waiting.Dequeue();
                var started = new Running<TJob>(first.Job, kind, _reductions, isFirst || first.IsRepeat, isFirst ? MeasureCores() : null);
                running.Add(run(first.Job), started);
                foreach (var each in running.Values)
                    each.HasShared |= running.Count > 1;
            }

            return running.Count > 0;
        }
    }

    /// <summary>Goes down by a third at an overload, and up again after some jobs without: a burst must not slow a whole night.</summary>
    private void Adjust<TJob>(Running<TJob> ended, Overload overload)
    {
        if (ended.UsedCores is { } used)
            Size(ended.Kind, used());
        if (ended.Reductions < _reductions)
            return; // It began under the old limit, and says nothing about the new one.
        _onTime = overload == Overload.None ? _onTime + 1 : 0;
        if (overload != Overload.None && Limit > 1)
        {
            (Limit, _reductions) = (Math.Max(1, Limit * 2 / 3), _reductions + 1);
            report($"the machine is overloaded, and the harness was late: {Words()} from now on");
        }
        else if (_onTime >= 2 * (Limit + 1) && Limit < _maxJobs)
        {
            (Limit, _onTime) = (Limit + 1, 0);
            report($"the harness is on time again: {Words()}");
        }
    }

    private void Size(string kind, double usedCores)
    {
        var carried = Math.Min(Cores * Math.Min(Utilization / usedCores, MaxJobsPerCore), MemoryBytes / MachineCapacity.BytesPerRun);
        _maxJobs = Math.Clamp((int)carried, 1, _maxJobs);
        Limit = _measured.Count == 0 ? _maxJobs : Math.Min(Limit, _maxJobs);
        _measured.Add(kind);
        report($"the first run{(kind.Length == 0 ? "" : $" of {kind}")} used {usedCores:0.00} of {Cores} cores: {Words()}");
    }

    private string Words() => Limit == 1 ? "one run at a time" : $"{Limit} runs at once";

    /// <param name="Reductions">How often the limit had been reduced when it began.</param>
    /// <param name="UsedCores">Null unless it is measured.</param>
    private sealed record Running<TJob>(TJob Job, string Kind, int Reductions, bool RunsAlone, Func<double>? UsedCores)
    {
        /// <summary>Whether another job ran beside it at any time.</summary>
        public bool HasShared { get; set; }
    }
}

/// <summary>Whether the machine was overloaded during a run.</summary>
public enum Overload
{
    None,

    /// <summary>It was, but the verdict stands: the run was valid, or failed in a way that no slow machine excuses.</summary>
    Harmless,

    /// <summary>It was, and the verdict is unknown, or says only that the cluster was too slow.</summary>
    MayHaveDecided,
}

public static class OverloadExtensions
{
    /// <param name="record">Null if the run left no result.</param>
    public static Overload ToOverload(this RunRecord? record) =>
        record is not { LatePercent: >= StallWait.OverloadedPercent } ? Overload.None
        : record.Verdict.Validity == Validity.Valid || record.Verdict.Parts.Any(IsCertainFailure) ? Overload.Harmless
        : Overload.MayHaveDecided;

    /// <summary>A stall has outlasted the overload in its <see cref="StallWait"/>. These two only measure speed, and cannot wait.</summary>
    private static bool IsCertainFailure(Verdict part) =>
        part is { Validity: Validity.Invalid, Checker: not (AvailabilityVerdict.Name or OperationVerdict.SlowShutdown) };
}
