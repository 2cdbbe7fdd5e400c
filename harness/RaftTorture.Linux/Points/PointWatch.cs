using RaftTorture.Linux.Disks;
using RaftTorture.Linux.Processes;
using RaftTorture.Scenarios.Faults.Points;

namespace RaftTorture.Linux.Points;

/// <summary>Answers the held system calls of one process, on a dedicated thread. This adds a few microseconds to each call.</summary>
/// <param name="listener">The notification descriptor of the process's seccomp filter.</param>
/// <param name="reach">Called with each point before its call is executed. It returns the fault that is due there, if any.</param>
/// <param name="shareWithOthers">Applies a fault to the other nodes that it affects.</param>
internal sealed class PointWatch(
    SafeFileHandle listener, WatchPoints process, Func<string, SystemCallPoint, PendingStrike?> reach, Action<PendingStrike> shareWithOthers) : IDisposable
{
    /// <summary>How long a stalled call is held. It is longer than the election timeout of any known system.</summary>
    private static readonly TimeSpan StallTime = TimeSpan.FromSeconds(2);

    private const short HasCall = 1, HungUp = 16; // POLLIN, POLLHUP
    private const int PollMs = 500;

    private const string Socket = "socket:";
    private const string Deleted = " (deleted)";

    /// <summary>The one point for all messages to peers, because the harness cannot tell message types apart in every system.</summary>
    private static readonly SystemCallPoint ToPeers = new(SystemCallKind.Send, "peers");

    private readonly Dictionary<(SystemCallKind, string), SystemCallPoint> _names = [];
    private readonly Dictionary<string, bool> _sockets = [];
    private string _prefix = process.Directory + "/";
    private volatile bool _isHeld;
    private volatile Flushes _flushes;

    /// <summary>Whether the process has exited. Its id may then belong to another process.</summary>
    public bool IsOver { get; private set; }

    public string Directory => process.Directory;

    /// <remarks>
    /// Asks the kernel to run the answering thread at once, on the caller's processor. Kernels before Linux 6.6 cannot, so calls take
    /// longer there.
    /// </remarks>
    public void Start()
    {
        const uint setFlags = 0x40082104; // SECCOMP_IOCTL_NOTIF_SET_FLAGS
        const nuint wakeSynchronously = 1;
        _ = Control(listener, setFlags, wakeSynchronously);
        new Thread(Listen) { IsBackground = true, Name = $"system calls of {process.Pid}" }.Start();
    }

    /// <summary>Applies to this process a fault that was triggered on any node.</summary>
    public void Share(PointFault strike)
    {
        if (strike.IsLossOfFlushes)
            _flushes = strike.Effect == PointFaultKind.Lose ? Flushes.Fail : Flushes.Wait;
        else if (strike.Effect is PointFaultKind.Kill or PointFaultKind.Power)
            Hold();
    }

    /// <summary>Stops the process. Calls that it made just before are no longer executed, so its files stay as they are.</summary>
    public void Hold()
    {
        _isHeld = true;
        Signal.Stop.SendTo(process.Pid);
    }

    public void Dispose() => IsOver = true;

    /// <summary>
    /// Raises the priority of this thread, which needs root. On busy processors it would otherwise wait to be scheduled, and the node with
    /// it.
    /// </summary>
    private static void RaisePriority()
    {
        const int ofThread = 0, itself = 0, highest = -20; // PRIO_PROCESS, which means threads in Linux.
        _ = SetPriority(ofThread, itself, highest);
    }

    private void Listen()
    {
        RaisePriority();
        using (listener)
        {
            while (!IsOver)
            {
                var events = SystemCalls.WaitToRead(listener, PollMs);
                if ((events & HasCall) != 0 && HeldCall.Next(listener) is { } call)
                    Handle(call);
                else if ((events & HungUp) != 0)
                    IsOver = true;
            }
        }
    }

    private void Handle(HeldCall call)
    {
        try
        {
            if (_isHeld)
                return;
            var points = PointsOf(call);
            var isFlush = call.Watched?.Action == SystemCallKind.Flush || points is [{ Action: SystemCallKind.Flush }, ..];
            if (_flushes != Flushes.Pass && isFlush)
            {
                LoseFlush(call);
                return;
            }

            foreach (var point in points)
            {
                if (reach(Directory, point) is { } order)
                {
                    Strike(order, call, point);
                    return;
                }
            }

            call.Pass();
        }
        catch (Exception)
        {
            call.Pass(); // The process died during the inspection, so its files in /proc can fail in many ways.
        }
    }

    /// <summary>Makes an fsync fail, or leaves it unanswered until the node dies.</summary>
    private void LoseFlush(HeldCall call)
    {
        if (_flushes == Flushes.Fail)
            call.Fail(HeldCall.IoError);
    }

    private void Strike(PendingStrike order, HeldCall call, SystemCallPoint point)
    {
        var isSeen = call.IsSeen();
        var what = $"{call.Watched!.Name} ({point})";
        try
        {
            if (order.Strike.IsAfter && !call.PassAndStop())
            {
                order.WaitForNext(); // The call failed, so the node continues and the fault stays armed.
                return;
            }

            shareWithOthers(order);
            if (order.Strike.Effect == PointFaultKind.Stall)
                _ = StallAsync(order, call, what);
            else
                order.Complete(new PointReached(Directory, $"{what} {Apply(order.Strike, call)}", isSeen));
        }
        catch (KernelException refused)
        {
            call.Pass();
            order.Fail(refused);
        }
    }

    /// <returns>What was done, as the end of a sentence about the call.</returns>
    private string Apply(PointFault strike, HeldCall call)
    {
        if (strike.IsLossOfFlushes)
        {
            Share(strike);
            LoseFlush(call);
            return strike.Effect == PointFaultKind.Lose
                ? "failed with EIO, and so did every later fsync"
                : "never returned, nor did any later fsync";
        }

        switch (strike.Effect)
        {
            case PointFaultKind.Kill or PointFaultKind.Power:
                Hold();
                if (call.ProcessId != process.Pid)
                    Signal.Kill.SendTo(call.ProcessId); // A child of the node would otherwise stay blocked.
                return strike.IsAfter ? "was executed and never returned" : "was never executed";
            case PointFaultKind.Shorten:
                var written = call.WriteHalf();
                call.Return(written);
                return $"wrote only {written} bytes";
            case PointFaultKind.Eio:
                call.Fail(HeldCall.IoError);
                return "failed with EIO";
            case PointFaultKind.Enospc:
                call.Fail(HeldCall.NoSpace);
                return "failed with ENOSPC";
            default:
                throw new UnreachableException($"{strike.Effect}");
        }
    }

    private async Task StallAsync(PendingStrike order, HeldCall call, string what)
    {
        await Task.Delay(StallTime);
        var isSeen = call.IsSeen();
        call.Pass();
        order.Complete(new PointReached(Directory, $"{what} took {StallTime.TotalSeconds} s longer", isSeen));
    }

    /// <returns>None if the call involves neither a file of the node nor a peer. A synchronous write is two points: an fsync, then a
    /// write.</returns>
    private SystemCallPoint[] PointsOf(HeldCall call)
    {
        if (call.Watched is not { Action: var action } || call.Path() is not { } path)
            return [];
        var isWatchedSend = process.WatchesWrites && action is SystemCallKind.Write or SystemCallKind.Send;
        if (path.StartsWith(Socket, StringComparison.Ordinal))
            return isWatchedSend && IsForPeers(call, path) ? [ToPeers] : [];
        if (!IsInDirectory(path) || path.EndsWith(Deleted, StringComparison.Ordinal))
            return [];
        if (action != SystemCallKind.Write)
            return action != SystemCallKind.Create || call.Creates(path) ? [PointOf(action, path)] : [];
        SystemCallPoint[] flush = call.IsDurableWrite() ? [PointOf(SystemCallKind.Flush, path)] : [];
        return process.WatchesWrites ? [.. flush, PointOf(action, path)] : flush;
    }

    /// <summary>
    /// Whether a path is in the data directory. The kernel names files without symbolic links, so the data directory is resolved too. This
    /// is repeated for paths that do not match, because the node may create the directory, or replace it by a link.
    /// </summary>
    private bool IsInDirectory(string path)
    {
        if (path[0] == '/' && !path.StartsWith(_prefix, StringComparison.Ordinal) && SystemCalls.RealPathOf(Directory) is { } real)
            _prefix = real + "/";
        return path.StartsWith(_prefix, StringComparison.Ordinal);
    }

    private SystemCallPoint PointOf(SystemCallKind action, string path) => _names.TryGetValue((action, path), out var known)
        ? known
        : _names[(action, path)] = SystemCallPoint.Of(action, path[_prefix.Length..]);

    private bool IsForPeers(HeldCall call, string socket)
    {
        if (_sockets.TryGetValue(socket, out var known))
            return known;
        return _sockets[socket] = call.Ports().Any(process.PeerPorts.Contains);
    }

    [DllImport("libc", EntryPoint = "ioctl")]
    private static extern int Control(SafeFileHandle listener, nuint request, nuint value);

    [DllImport("libc", EntryPoint = "setpriority")]
    private static extern int SetPriority(int which, int who, int value);

    /// <summary>What happens to all fsyncs from now on.</summary>
    private enum Flushes
    {
        Pass,
        Wait,
        Fail,
    }
}
