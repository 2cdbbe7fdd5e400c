using System.Collections.Concurrent;
using RaftTorture.Linux.Disks;
using RaftTorture.Linux.Points;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Linux.Processes;

/// <summary>Begins to watch the descendants of a node that is about to get its stop signal. See <see cref="ShutdownWatch"/>.</summary>
internal sealed record BeginShutdown(int Pid, TimeSpan Timeout) : KernelRequest<EmptyReply>
{
    protected override Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        services.Get<ShutdownWatch>().Begin(Pid, Timeout, cancellation);
        return Task.FromResult(EmptyReply.It);
    }
}

/// <inheritdoc cref="ShutdownWatch.EndAsync"/>
internal sealed record EndShutdown(int Pid, int Code) : KernelRequest<int>
{
    protected override Task<int> PerformAsync(KernelServices services, CancellationToken cancellation) =>
        services.Get<ShutdownWatch>().EndAsync(Pid, Code).WaitAsync(cancellation);
}

internal static class Shutdowns
{
    /// <summary>Asks for <see cref="EndShutdown"/>, unless the kernel is null because no shutdown has begun.</summary>
    public static async Task<int> EndShutdownAsync(this IKernel? kernel, int pid, int code)
    {
        try
        {
            return kernel is null ? code : await kernel.AskAsync(new EndShutdown(pid, code), CancellationToken.None);
        }
        catch (KernelException)
        {
            return NodeExit.UnknownCode;
        }
    }
}

/// <summary>
/// Watches the descendants of nodes during their shutdown. The stop signal ends a start script at once, while its server may need longer,
/// and may crash. Those that remain after the timeout, a cancellation or the disposal are killed.
/// </summary>
internal sealed class ShutdownWatch : IAsyncDisposable
{
    /// <summary>SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV and SIGSYS. Other signals may end any helper.</summary>
    private static readonly int?[] CrashSignals = [4, 5, 6, 7, 8, 11, 31];

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>How long a server may outlive its script, if its shutdown has no timeout.</summary>
    private static readonly TimeSpan OrphanTimeout = TimeSpan.FromSeconds(60);

    private readonly ConcurrentDictionary<int, (Task<int?> End, CancellationTokenSource Deadline, TimeSpan Timeout)> _watches = [];
    private readonly CancellationTokenSource _disposed = new();

    /// <summary>Call it before the signal is sent, because the descendants get another parent when theirs exits.</summary>
    public void Begin(int pid, TimeSpan timeout, CancellationToken cancellation)
    {
        var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _disposed.Token);
        deadline.CancelAfter(timeout);
        _watches[pid] = (WatchAsync(pid, deadline.Token), deadline, timeout);
    }

    /// <summary>Waits for the descendants of a process that has exited with this code, if its shutdown is being watched.</summary>
    /// <returns>The code of a crash among them, <see cref="NodeExit.UnknownCode"/> if a server's end was unseen, or its own.</returns>
    public async Task<int> EndAsync(int pid, int code)
    {
        if (!_watches.TryRemove(pid, out var watch))
            return code;
        using var deadline = watch.Deadline;
        if (watch.Timeout == Timeout.InfiniteTimeSpan)
            deadline.CancelAfter(OrphanTimeout);
        var watched = await watch.End;
        return CrashSignals.Contains(code - 128) ? code : watched ?? code;
    }

    public async ValueTask DisposeAsync()
    {
        await _disposed.CancelAsync();
        await Task.WhenAll(_watches.Values.Select(watch => watch.End));
        _disposed.Dispose();
    }

    private static async Task<int?> WatchAsync(int pid, CancellationToken deadline)
    {
        var children = ProcessTree.Descendants(pid).ToList()
            .ConvertAll(child => (IsServer: IsServerOfScript(child), End: AwaitSignalAsync(child, deadline)));
        var signals = await Task.WhenAll(children.Select(child => child.End));
        if (Array.Find(signals, CrashSignals.Contains) is { } crash)
            return 128 + crash;

        // A container that ends with its script takes the server with it.
        return children.Exists(child => child.IsServer && child.End.Result is null or (int)Signal.Kill) ? NodeExit.UnknownCode : null;
    }

    /// <summary>Whether a process has a socket, and a shell as its parent. Unlike an init, a script may drop its exit code.</summary>
    private static bool IsServerOfScript(int pid) =>
        Path.GetFileName(SystemCalls.TargetOf($"/proc/{ProcStat.Read(pid)?.Parent}/exe")) is [.., 's', 'h'] or "busybox"
        && KernelFiles.ListDescriptors(pid).Any(open => open.Target.StartsWith("socket:", StringComparison.Ordinal));

    /// <returns>The signal that has ended the process, or 0 if it has exited; null if its parent has taken its status unseen.</returns>
    private static async Task<int?> AwaitSignalAsync(int pid, CancellationToken deadline)
    {
        using var process = OtherProcess.Open(pid);
        var started = ProcStat.Read(pid)?.StartTicks;
        while (ProcStat.Read(pid) is { } stat && stat.StartTicks == started)
        {
            // The main thread can be a zombie while other threads still hold the sockets and files of the process.
            if (stat.IsDead && ProcessTree.ThreadsOf(pid).Length <= 1)
                return (ProcStat.Read(pid)?.ExitStatus ?? OtherProcess.ReadExitStatus(process)) & 127;
            if (deadline.IsCancellationRequested)
            {
                Signal.Kill.SendTo(pid);
                return (int)Signal.Kill;
            }

            await Task.Delay(PollInterval, CancellationToken.None);
        }

        return OtherProcess.ReadExitStatus(process) & 127;
    }
}
