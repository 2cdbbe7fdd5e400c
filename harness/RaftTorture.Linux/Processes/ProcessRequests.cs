namespace RaftTorture.Linux.Processes;

internal sealed record LookAtProcess(int Pid) : KernelQuery<ProcessReading>
{
    protected override ProcessReading Answer(KernelServices services) => ProcessReading.Of(Pid);
}

/// <summary>The state of a process at one moment.</summary>
/// <param name="IsAlive">False if there is no such process or it is a zombie.</param>
/// <param name="IsStopped">Whether all its threads are stopped; null if the machine does not run Linux and cannot tell.</param>
internal sealed record ProcessReading(bool IsAlive, bool? IsStopped)
{
    public static ProcessReading Of(int pid) => ProcStat.Read(pid) is { IsDead: false }
        ? new ProcessReading(true, AreAllStopped(pid))
        : new ProcessReading(false, OperatingSystem.IsLinux() ? false : null);

    /// <summary>
    /// Whether all threads are stopped. A signal stops them one by one, so the first may be stopped while others still run.
    /// </summary>
    public static bool AreAllStopped(int pid)
    {
        var threads = ProcessTree.ThreadsOf(pid);
        var states = threads.Select(thread => ProcStat.OfThread(pid, Path.GetFileName(thread)));
        return threads.Length > 0 && states.All(state => state is null or { IsStopped: true } or { IsDead: true });
    }
}

/// <summary>Observes a process for a while: its processor usage, and how often it is stopped.</summary>
/// <param name="WindowMs">How long, milliseconds.</param>
internal sealed record SampleProcess(int Pid, int WindowMs) : KernelRequest<ProcessSamples>
{
    /// <summary>
    /// The time between samples. It is a prime number of milliseconds, so that samples do not synchronize with a CPU fault's period of 100
    /// ms.
    /// </summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(7);

    protected override async Task<ProcessSamples> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        var start = Stopwatch.GetTimestamp();
        var before = CpuClock.ReadMs(Pid) ?? throw Gone();
        var (looks, stopped) = (0, 0);
        for (; Stopwatch.GetElapsedTime(start).TotalMilliseconds < WindowMs; looks++)
        {
            stopped += ProcStat.Read(Pid) is { IsStopped: true } ? 1 : 0;
            await Task.Delay(Pause, cancellation);
        }

        var used = (CpuClock.ReadMs(Pid) ?? throw Gone()) - before;
        return new ProcessSamples(Stopwatch.GetElapsedTime(start).TotalMilliseconds, used, looks, stopped);
    }

    private KernelException Gone() => new($"there is no process {Pid}");
}

/// <param name="ElapsedMs">How long it was observed, milliseconds.</param>
/// <param name="CpuMs">The processor time that it used, milliseconds.</param>
/// <param name="Stopped">In how many samples it was stopped.</param>
internal sealed record ProcessSamples(double ElapsedMs, double CpuMs, int Looks, int Stopped)
{
    /// <summary>Percent of one processor. Several threads can exceed 100.</summary>
    public double CpuPercent => ElapsedMs > 0 ? 100 * CpuMs / ElapsedMs : 0;

    public double StoppedPercent => Looks > 0 ? 100.0 * Stopped / Looks : 0;
}
