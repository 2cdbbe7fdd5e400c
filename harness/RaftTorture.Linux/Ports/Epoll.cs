using RaftTorture.Linux.Disks;

namespace RaftTorture.Linux.Ports;

/// <summary>Waits until one of many sockets is ready, by epoll(7). Unlike <c>Socket.Select</c>, it spends no time on idle ones.</summary>
/// <remarks>It is not thread-safe. A socket must be removed before it is closed.</remarks>
internal sealed class Epoll : IDisposable
{
    private const int In = 1, Out = 4, ErrorOrHangUp = 8 | 16, Add = 1, Delete = 2, Modify = 3;
    private const int CloseOnExec = 0x80000, Interrupted = 4, MaxEvents = 1024;

    /// <summary>The index of the data in an <c>epoll_event</c>, counted in integers. The struct is packed only on x86-64.</summary>
    private static readonly int DataAt = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 1 : 2;

    private static readonly int EventLength = DataAt + 2;

    private readonly SafeFileHandle _handle =
        Create(CloseOnExec) is >= 0 and var created ? new(created, ownsHandle: true) : throw SystemCalls.Failure("create an epoll");

    private readonly Dictionary<int, (Socket Socket, int Events)> _watched = [];
    private readonly int[] _ready = new int[MaxEvents * EventLength];

    /// <summary>Sets which events of a socket to wait for. With neither, the socket is removed.</summary>
    /// <exception cref="KernelException">The kernel refuses.</exception>
    public void Set(Socket socket, bool reads, bool writes)
    {
        var (file, events) = ((int)socket.SafeHandle.DangerousGetHandle(), (reads ? In : 0) | (writes ? Out : 0));
        var before = _watched.GetValueOrDefault(file).Events;
        if (socket.SafeHandle.IsClosed || events == before)
            return;
        var wanted = new int[EventLength];
        (wanted[0], wanted[DataAt]) = (events, file);
        if (Control(_handle, before == 0 ? Add : events == 0 ? Delete : Modify, file, wanted) != 0)
            throw SystemCalls.Failure("watch a socket");
        if (events == 0)
            _watched.Remove(file);
        else
            _watched[file] = (socket, events);
    }

    /// <returns>The sockets that are ready; none after the timeout. One with an error can be both read and written.</returns>
    /// <inheritdoc cref="Set" path="/exception"/>
    public (Socket Socket, bool CanRead, bool CanWrite)[] Wait(TimeSpan timeout)
    {
        int count;
        while ((count = Wait(_handle, _ready, MaxEvents, (int)timeout.TotalMilliseconds)) < 0)
        {
            if (Marshal.GetLastPInvokeError() != Interrupted)
                throw SystemCalls.Failure("wait for sockets");
        }

        var ready = new (Socket, bool, bool)[count];
        for (var n = 0; n < count; n++)
        {
            var (events, file) = (_ready[n * EventLength], _ready[(n * EventLength) + DataAt]);
            ready[n] = (_watched[file].Socket, (events & (In | ErrorOrHangUp)) != 0, (events & (Out | ErrorOrHangUp)) != 0);
        }

        return ready;
    }

    public void Dispose() => _handle.Dispose();

    [DllImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    private static extern int Create(int flags);

    [DllImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    private static extern int Control(SafeFileHandle epoll, int operation, int file, int[] wanted);

    [DllImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    private static extern int Wait(SafeFileHandle epoll, [Out] int[] ready, int maxEvents, int timeoutMs);
}
