using System.Diagnostics;
using RaftTorture.Linux.Processes;

namespace RaftTorture.Linux.Clocks;

/// <summary>Keeps all threads of a process stopped while its code is changed. A process that was stopped before remains stopped.</summary>
/// <remarks>
/// Holds the <see cref="StopLock"/> too. Otherwise a CPU fault, which stops and continues the process periodically, would resume it in the middle of the
/// change.
/// </remarks>
internal sealed class StoppedProcess : IDisposable
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(2);

    private readonly int _pid;
    private bool _mustContinue;

    private StoppedProcess(int pid) => _pid = pid;

    /// <summary>Stops the process. Returns when all its threads have stopped.</summary>
    /// <exception cref="KernelException">The process is gone, or does not stop.</exception>
    public static async Task<StoppedProcess> OfAsync(int pid, CancellationToken cancellation)
    {
        await StopLock.EnterAsync(cancellation);
        var stopped = new StoppedProcess(pid);
        try
        {
            await stopped.StopAsync(cancellation);
            return stopped;
        }
        catch
        {
            stopped.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Whether the next instruction of any thread lies inside one of the ranges. The first address does not count, because nothing of the range has run there
    /// yet.
    /// </summary>
    public bool IsAnyInside(IEnumerable<(long From, long To)> ranges)
    {
        var counters = Threads().Select(InstructionPointerOf).ToList();
        return ranges.Any(range => counters.Any(at => at is null || (at > range.From && at < range.To)));
    }

    public void Dispose()
    {
        if (_mustContinue)
            Signal.Continue.SendTo(_pid);
        StopLock.Leave();
    }

    private async Task StopAsync(CancellationToken cancellation)
    {
        if (!(ProcStat.Read(_pid) ?? throw Gone(_pid)).IsStopped)
        {
            Signal.Stop.SendTo(_pid);
            _mustContinue = true;
        }

        var start = Stopwatch.GetTimestamp();
        while (!HasStopped())
        {
            if (Stopwatch.GetElapsedTime(start) > StopTimeout)
                throw new KernelException(
                    $"process {_pid} did not stop within {StopTimeout.TotalSeconds} s: is it frozen, or in the middle of a slow write?");
            await Task.Delay(1, cancellation);
        }
    }

    /// <summary>Whether all threads have stopped and no thread was created during the check. Only a running thread can create another.</summary>
    private bool HasStopped()
    {
        var threads = Threads();
        return threads.All(HasStopped) && Threads().SequenceEqual(threads);
    }

    /// <summary>Whether a thread is stopped (T), traced (t) or dead (Z, X).</summary>
    private bool HasStopped(string thread) =>
        ProcStat.OfThread(_pid, thread) is not { State: not ('T' or 't' or 'Z' or 'X') };

    private string[] Threads() => ProcessTree.ThreadsOf(_pid) is [_, ..] threads
        ? [.. threads.Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal)]
        : throw Gone(_pid);

    /// <summary>The instruction pointer of a thread: the last field of <c>syscall</c> in proc(5). Null if the thread is running, 0 if it is dead.</summary>
    private long? InstructionPointerOf(string thread)
    {
        try
        {
            var said = File.ReadAllText($"/proc/{_pid}/task/{thread}/syscall").Trim();
            return said == "running" ? null : long.Parse(said[(said.LastIndexOf("0x", StringComparison.Ordinal) + 2)..], NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        }
        catch (Exception gone) when (gone is IOException)
        {
            return 0;
        }
        catch (UnauthorizedAccessException refused)
        {
            throw new KernelException($"the threads of process {_pid} cannot be read: it needs the same user, or CAP_SYS_PTRACE", refused);
        }
    }

    private static KernelException Gone(int pid) => new($"process {pid} is gone");
}
