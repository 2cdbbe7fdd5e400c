namespace RaftTorture.Linux.Processes;

/// <summary>Limits a process to a share of one processor, replacing a previous limit. See <see cref="DutyCycle"/>.</summary>
/// <param name="Percent">1 to 99, of one processor.</param>
internal sealed record LimitProcessor(int Pid, int Percent) : KernelCommand
{
    protected override void Perform(KernelServices services) =>
        services.Get<DutyCycles>().Start(services.Get<RegisteredProcesses>().Demand(Pid), Percent);
}

/// <summary>Removes the CPU limit of a process. Does nothing if the process is gone or has no limit.</summary>
internal sealed record RemoveProcessorLimit(int Pid) : KernelCommand
{
    protected override void Perform(KernelServices services) => services.Get<DutyCycles>().Stop(Pid);
}

/// <summary>The processes with a CPU limit in force. Disposal removes the limits.</summary>
internal sealed class DutyCycles : IDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<int, DutyCycle> _cycles = [];

    /// <exception cref="KernelException">There is no such process, or the percentage is out of range.</exception>
    public void Start(int pid, int percent)
    {
        if (percent is < 1 or > 99)
            throw new KernelException($"a CPU limit must be between 1 and 99 %, not {percent} %");
        var process = ProcessIdentity.Of(pid) ?? throw new KernelException($"there is no process {pid}");
        lock (_gate)
        {
            Stop(pid);
            _cycles[pid] = new DutyCycle(process, percent);
        }
    }

    public void Stop(int pid)
    {
        lock (_gate)
        {
            if (_cycles.Remove(pid, out var cycle))
                cycle.Dispose();
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            foreach (var pid in _cycles.Keys.ToArray())
                Stop(pid);
        }
    }
}

/// <summary>Stops and continues a process ten times a second, so that it gets a fixed share of one processor.</summary>
/// <remarks>
/// The kernel's CPU bandwidth control has the same period and effect, but needs a control group, which not every world or user has. It also leaves mostly idle
/// processes alone. Here an idle process is slow too, as on an overcommitted host.
/// </remarks>
internal sealed class DutyCycle : IDisposable
{
    public const int PeriodMs = 100;

    private readonly ProcessIdentity _process;
    private readonly int _percent;
    private readonly ManualResetEventSlim _isOver = new();
    private readonly Thread _thread;

    /// <param name="process">The process. Another one that reuses its id is not affected.</param>
    /// <param name="percent">1 to 99, of one processor.</param>
    public DutyCycle(ProcessIdentity process, int percent)
    {
        (_process, _percent) = (process, percent);
        // Runs on a dedicated thread. In a busy thread pool the process would stay stopped for too long.
        _thread = new Thread(Run) { IsBackground = true, Name = $"duty cycle of {process.Pid}" };
        _thread.Start();
    }

    public void Dispose()
    {
        _isOver.Set();
        _thread.Join();
        _isOver.Dispose();
    }

    private void Run()
    {
        var usedMs = 0.0;
        try
        {
            while (_process.IsAlive)
            {
                StopLock.Send(Signal.Stop, _process.Pid);
                if (_isOver.Wait(RestMs(usedMs)))
                    break;
                usedMs = Slice();
            }
        }
        finally
        {
            if (_process.IsAlive)
                StopLock.Send(Signal.Continue, _process.Pid);
        }
    }

    /// <summary>Lets the process run for its share of a period.</summary>
    /// <returns>The processor time that it used, milliseconds. Several threads can use more than the slice.</returns>
    private double Slice()
    {
        var before = CpuClock.ReadMs(_process.Pid);
        StopLock.Send(Signal.Continue, _process.Pid);
        var start = Stopwatch.GetTimestamp();
        _isOver.Wait(SliceMs);
        var lasted = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
        // On a busy machine a slice may last too long. The excess counts as used.
        return Math.Max(lasted, (CpuClock.ReadMs(_process.Pid) - before) ?? 0);
    }

    private int SliceMs => Math.Max(1, PeriodMs * _percent / 100);

    /// <summary>The pause that keeps the used time at the configured share of the whole period.</summary>
    private int RestMs(double usedMs) => (int)Math.Round(Math.Max(PeriodMs - SliceMs, (usedMs * 100 / _percent) - SliceMs));
}
