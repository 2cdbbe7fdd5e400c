using RaftTorture.Linux.Disks;

namespace RaftTorture.Linux.Processes;

/// <summary>The processor time of a process, all threads together, in nanosecond resolution.</summary>
/// <remarks>
/// Uses clock_gettime(2) with the CPU clock of the process. <c>/proc/PID/stat</c> counts in hundredths of a second, which is too coarse for a time slice.
/// </remarks>
internal static class CpuClock
{
    /// <summary>CPUCLOCK_SCHED in the kernel's posix-timers.h: the scheduler's clock of a whole process.</summary>
    private const int SchedulerClock = 2;

    /// <returns>Milliseconds, or null if there is no such process.</returns>
    public static double? ReadMs(int pid) =>
        GetTime((~pid << 3) | SchedulerClock, out var time) == 0 ? (time.Seconds * 1e3) + (time.Nanoseconds / 1e6) : null;

    [DllImport("libc", EntryPoint = "clock_gettime")]
    private static extern int GetTime(int clock, out SystemCalls.TimeSpec time);
}
