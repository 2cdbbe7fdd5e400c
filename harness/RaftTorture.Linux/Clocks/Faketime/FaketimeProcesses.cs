using RaftTorture.Linux.Processes;

namespace RaftTorture.Linux.Clocks.Faketime;

/// <summary>The processes whose clock error comes from libfaketime. Disposal resets their clocks.</summary>
internal sealed class FaketimeProcesses : IAsyncDisposable
{
    /// <summary>USER_HZ, the unit of start times in /proc/PID/stat. It is 100 on every architecture that .NET supports.</summary>
    private const double TicksPerSecond = 100;

    private readonly SemaphoreSlim _gate = new(1);
    private readonly Dictionary<ProcessIdentity, Change> _changed = [];

    /// <summary>Sets the clock error that a process sees the next time it reads the clock. A strobe continues until the next call.</summary>
    /// <exception cref="KernelException">The process is gone, or its files are not accessible.</exception>
    public async Task SetAsync(int pid, string file, FakedTime time)
    {
        await _gate.WaitAsync();
        try
        {
            var process = ProcessIdentity.Of(pid) ?? throw new KernelException($"process {pid} is gone");
            await EndStrobeAsync(process);
            Write(process, file, time with { OffsetMs = time.OffsetMs + time.StrobeDeltaMs });
            var end = new CancellationTokenSource();
            _changed[process] = new Change(file, end, time.StrobePeriodMs > 0 ? StrobeAsync(process, file, time, end.Token) : Task.CompletedTask);
        }
        finally
        {
            _gate.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        using var gate = _gate;
        await SkewedProcesses.ResetAllAsync([.. _changed.Keys], async process =>
        {
            var file = _changed[process].File;
            await EndStrobeAsync(process);
            Write(process, file, new FakedTime());
        });
    }

    private async Task EndStrobeAsync(ProcessIdentity process)
    {
        if (!_changed.Remove(process, out var change))
            return;
        await change.End.CancelAsync();
        await change.Strobe;
        change.End.Dispose();
    }

    private static async Task StrobeAsync(ProcessIdentity process, string file, FakedTime time, CancellationToken end)
    {
        try
        {
            for (var isWrong = false; ; isWrong = !isWrong)
            {
                await Task.Delay(time.StrobePeriodMs, end);
                Write(process, file, isWrong ? time with { OffsetMs = time.OffsetMs + time.StrobeDeltaMs } : time);
            }
        }
        catch (OperationCanceledException)
        {
            // Another clock error was set.
        }
        catch (KernelException)
        {
            // The process died, or its file is gone. The clock probe will see that the strobe has stopped.
        }
    }

    /// <summary>
    /// Writes the control file inside the root directory of the process, which may be a container's. It replaces the file by a rename,
    /// because it may be read at any moment.
    /// </summary>
    private static void Write(ProcessIdentity process, string file, FakedTime time)
    {
        if (!process.IsAlive)
            throw new KernelException($"process {process.Pid} is gone");
        var path = $"/proc/{process.Pid}/root{file}";
        try
        {
            File.WriteAllText($"{path}.next", time.Line(AgeOf(process)));
            File.Move($"{path}.next", path, overwrite: true);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new KernelException($"the control file of libfaketime in process {process.Pid} cannot be written: {refused.Message}", refused);
        }
    }

    private static TimeSpan AgeOf(ProcessIdentity process)
    {
        var uptime = double.Parse(File.ReadAllText("/proc/uptime").Split(' ')[0], CultureInfo.InvariantCulture);
        return TimeSpan.FromSeconds(uptime - long.Parse(process.Started, CultureInfo.InvariantCulture) / TicksPerSecond);
    }

    private sealed record Change(string File, CancellationTokenSource End, Task Strobe);
}
