using System.Diagnostics;
using RaftTorture.Linux.Processes;

namespace RaftTorture.Linux.Clocks;

/// <summary>The processes whose clocks were changed through their vDSO. Disposal resets them.</summary>
internal sealed class SkewedProcesses : IAsyncDisposable
{
    private readonly SemaphoreSlim _gate = new(1);
    private readonly HashSet<ProcessIdentity> _changed = [];

    /// <summary>Changes the clock error of a process, and patches the process first if necessary.</summary>
    /// <param name="change">Receives the previous error, already ended, and returns the new one.</param>
    /// <param name="cancellation">Cancels the call, as long as nothing has changed.</param>
    /// <exception cref="KernelException">The process is gone, or cannot be patched here.</exception>
    public async Task<ClockSkew> SetAsync(int pid, Func<ClockSkewParameters, ClockSkewParameters> change, CancellationToken cancellation)
    {
        await _gate.WaitAsync(cancellation);
        try
        {
            var identity = ProcessIdentity.Of(pid) ?? throw new KernelException($"process {pid} is gone");
            using var patch = await PatchedVdso.MakeAsync(pid, cancellation);
            _changed.Add(identity);
            return await ChangeAsync(pid, patch, change, cancellation);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Corrects the clocks of a process. A process that was never patched stays as it is.</summary>
    /// <exception cref="KernelException">The process is gone.</exception>
    public async Task<ClockSkew> ResetAsync(int pid, CancellationToken cancellation)
    {
        await _gate.WaitAsync(cancellation);
        try
        {
            using var patch = PatchedVdso.Find(pid);
            return patch is null ? ClockSkew.Unpatched : await ChangeAsync(pid, patch, static ended => ended, cancellation);
        }
        finally
        {
            _gate.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        using (_gate)
            await ResetAllAsync(_changed.Where(process => process.IsAlive), process => ResetAsync(process.Pid, CancellationToken.None));
    }

    /// <summary>Corrects the clock of each process. A failure does not count if the process dies: its clock error ends with it.</summary>
    public static async Task ResetAllAsync(IEnumerable<ProcessIdentity> processes, Func<ProcessIdentity, Task> resetAsync)
    {
        var problems = new List<Exception>();
        foreach (var process in processes)
        {
            try
            {
                await resetAsync(process);
            }
            catch (KernelException problem)
            {
                if (!await process.DiesSoonAsync())
                    problems.Add(problem);
            }
        }

        if (problems.Count > 0)
            throw new AggregateException("some clocks could not be corrected", problems);
    }

    /// <remarks>The process is stopped while the rate of its monotonic clock changes. Otherwise a thread could see the clock go back.</remarks>
    private static async Task<ClockSkew> ChangeAsync(int pid, PatchedVdso patch, Func<ClockSkewParameters, ClockSkewParameters> change, CancellationToken cancellation)
    {
        var error = patch.Error;
        var isSteady = error.MonotonicPpm == 0 && change(error).MonotonicPpm == 0;
        using var stopped = isSteady ? null : await StoppedProcess.OfAsync(pid, cancellation);
        patch.Set(change(error.EndedAt(MonotonicClock.NowNs)));
        return ClockSkew.Of(patch.Error);
    }
}

/// <summary>The machine's CLOCK_MONOTONIC.</summary>
internal static class MonotonicClock
{
    public static long NowNs => (long)(Stopwatch.GetTimestamp() * (1e9 / Stopwatch.Frequency));
}
