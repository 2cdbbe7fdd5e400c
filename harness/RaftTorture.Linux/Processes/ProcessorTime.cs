namespace RaftTorture.Linux.Processes;

/// <summary>How much CPU time some threads have used, and how long they were runnable but had to wait for a core.</summary>
internal readonly record struct ProcessorTime(TimeSpan Used, TimeSpan Waited)
{
    /// <summary>Sums the living threads of a process and its descendants. Returns zeros if the kernel keeps no <c>schedstat</c>.</summary>
    public static ProcessorTime Read(int pid) => ProcessTree.Descendants(pid).Prepend(pid).SelectMany(ProcessTree.ThreadsOf)
        .Aggregate(default(ProcessorTime), (sum, thread) => sum + ReadThread(thread));

    public static ProcessorTime operator +(ProcessorTime left, ProcessorTime right) =>
        new(left.Used + right.Used, left.Waited + right.Waited);

    public static ProcessorTime operator -(ProcessorTime left, ProcessorTime right) =>
        new(left.Used - right.Used, left.Waited - right.Waited);

    /// <summary>
    /// Estimates how long a period would have taken on an idle machine. Threads wait at the same time, so the sum of their waits can exceed
    /// the period. The CPU time is therefore a lower bound, which also ends the wait for a process that spins.
    /// </summary>
    public TimeSpan WithoutWaits(TimeSpan elapsed) =>
        TimeSpan.FromTicks(Math.Min(elapsed.Ticks, Math.Max((elapsed - Waited).Ticks, Used.Ticks)));

    private static ProcessorTime ReadThread(string directory) =>
        KernelFiles.ReadText($"{directory}/schedstat").Split(' ') is [var used, var waited, ..] ? new(Parse(used), Parse(waited)) : default;

    private static TimeSpan Parse(string ns) =>
        TimeSpan.FromTicks(long.Parse(ns, CultureInfo.InvariantCulture) / TimeSpan.NanosecondsPerTick);
}
