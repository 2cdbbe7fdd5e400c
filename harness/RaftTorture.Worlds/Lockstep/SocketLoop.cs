using System.Net.Sockets;
using RaftTorture.Linux;
using RaftTorture.Linux.Ports;
using RaftTorture.Linux.Processes;

namespace RaftTorture.Worlds.Lockstep;

/// <summary>
/// The event loop for the sockets of a stepped cluster. One thread handles them, and only when it calls <see cref="Poll"/>.
/// </summary>
internal sealed class SocketLoop : IDisposable
{
    /// <summary>A full backlog drops the SYN. The longer timeout allows for its retransmission after a second.</summary>
    private const int ConnectTimeoutMs = 2000, FullBacklogTimeoutMs = 5;

    /// <summary>The addresses at which the last connection has timed out.</summary>
    private readonly HashSet<IPEndPoint> _fullBacklogs = [];

    private readonly HashSet<Socket> _listeners = [];
    private readonly Dictionary<Socket, Action?> _readers = [];
    private readonly Dictionary<Socket, Action> _writers = [];
    private readonly ConcurrentQueue<Action> _posted = new();
    private readonly Epoll _epoll = new();
    private readonly Socket _bell = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp) { Blocking = false };
    private int _pollingThread;
    public SocketLoop()
    {
        _bell.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _bell.Connect(_bell.LocalEndPoint!);
        Watch(_bell, () => _bell.Receive(Buffer, SocketFlags.None, out _));
    }

    public byte[] Buffer { get; } = new byte[1 << 18];

    /// <summary>The nodes that may have work, because one of their sockets was read, written or closed.</summary>
    public HashSet<string> Woken { get; } = [];

    /// <summary>Calls the action whenever the socket can be read, until it is closed.</summary>
    public void Watch(Socket socket, Action? read)
    {
        _readers[socket] = read;
        Update(socket);
    }

    /// <summary>Calls the action once, when the socket can be written.</summary>
    public void AwaitSpace(Socket socket, Action write)
    {
        _writers[socket] = write;
        Update(socket);
    }

    public void StopReading(Socket socket) => Watch(socket, null);

    public void Close(Socket socket)
    {
        _readers.Remove(socket);
        _writers.Remove(socket);
        Update(socket);
        // A child process has a copy of each socket between fork and exec, so only a shutdown reliably frees the address.
        if (_listeners.Remove(socket))
            socket.Shutdown(SocketShutdown.Both);
        socket.Dispose();
    }

    /// <summary>Listens on a new socket.</summary>
    /// <exception cref="KernelException">The address is taken, so its traffic would reach someone else.</exception>
    public Socket Listen(Socket socket, IPEndPoint address, Action<Socket> accepted)
    {
        try
        {
            socket.Bind(address);
            socket.Listen(1024);
        }
        catch (SocketException failed)
        {
            socket.Dispose();
            throw new KernelException($"the harness cannot listen on {address}: {failed.Message}");
        }

        _listeners.Add(socket);
        Watch(socket, () => accepted(socket.Accept()));
        return socket;
    }

    /// <summary>
    /// Connects to a node. If the node listens but accepts nothing, for example until it has a leader, only the first attempt waits long.
    /// </summary>
    /// <returns>Null if it does not listen there, or if its backlog stays full.</returns>
    public Socket? Connect(Socket socket, IPAddress from, IPEndPoint to)
    {
        try
        {
            socket.SendTimeout = _fullBacklogs.Remove(to) ? FullBacklogTimeoutMs : ConnectTimeoutMs;
            socket.Bind(new IPEndPoint(from, 0));
            socket.Connect(to);
            return socket;
        }
        catch (SocketException failed)
        {
            if (failed.SocketErrorCode == SocketError.TimedOut)
                _fullBacklogs.Add(to);
            socket.Dispose();
            return null;
        }
    }

    /// <summary>Runs an action in the next <see cref="Poll"/>. It may be called from any thread.</summary>
    public void Post(Action action)
    {
        _posted.Enqueue(action);
        Wake();
    }

    /// <summary>Ends a wait in <see cref="Poll"/>. It may be called from any thread.</summary>
    public void Wake()
    {
        if (Environment.CurrentManagedThreadId == _pollingThread)
            return;
        lock (_bell)
        {
            if (!_bell.SafeHandle.IsClosed)
                _bell.Send([0], SocketFlags.None, out _);
        }
    }

    /// <summary>Runs the posted actions, and the handlers of the sockets that are ready.</summary>
    /// <returns>Whether there were any.</returns>
    public bool Poll(TimeSpan timeout = default)
    {
        if (_pollingThread == 0)
            BatchScheduling.Use();
        _pollingThread = Environment.CurrentManagedThreadId;
        var hadPosts = RunPosted();
        var ready = _epoll.Wait(hadPosts ? TimeSpan.Zero : timeout);
        foreach (var (socket, canRead, canWrite) in ready)
        {
            if (canWrite && _writers.Remove(socket, out var write))
            {
                Update(socket);
                write();
            }

            if (canRead)
                _readers.GetValueOrDefault(socket)?.Invoke();
        }

        return RunPosted() || hadPosts || ready.Length > 0;
    }

    public void Dispose()
    {
        lock (_bell)
        {
            foreach (var socket in _readers.Keys.ToList())
                Close(socket);
        }

        _epoll.Dispose();
    }

    private bool RunPosted()
    {
        var hasRun = false;
        for (; _posted.TryDequeue(out var action); hasRun = true)
            action();
        return hasRun;
    }

    private void Update(Socket socket) => _epoll.Set(socket, _readers.GetValueOrDefault(socket) is not null, _writers.ContainsKey(socket));
}
