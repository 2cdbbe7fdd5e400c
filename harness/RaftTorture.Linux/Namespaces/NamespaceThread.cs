using RaftTorture.Linux.Disks;

namespace RaftTorture.Linux.Namespaces;

/// <summary>Runs code inside a network namespace, on a dedicated thread. A pool thread would keep the namespace.</summary>
/// <remarks>A socket stays in the namespace in which it was created, whichever thread uses it. The same holds for a process started there.</remarks>
internal static class NamespaceThread
{
    private const int NewNetwork = 0x40000000;

    /// <summary>Runs a function in the namespace at a path, such as <c>/proc/42/ns/net</c>.</summary>
    /// <exception cref="KernelException">There is no such namespace, or it cannot be entered.</exception>
    public static TResult Do<TResult>(string path, Func<TResult> work) => OnNewThread(() =>
    {
        using var space = SystemCalls.OpenForReading(path);
        Enter(space);
        return work();
    });

    /// <summary>Creates a namespace like <see cref="Unshare()"/>, which exists as long as the handle is open.</summary>
    /// <exception cref="KernelException">The namespace cannot be created.</exception>
    public static SafeFileHandle Create() => OnNewThread(() => SystemCalls.OpenForReading(Unshare()));

    /// <summary>Moves the calling thread into a new namespace that contains only a loopback interface, which is down.</summary>
    /// <returns>The path of the namespace. Valid as long as the thread lives.</returns>
    public static string Unshare()
    {
        if (SystemCalls.Unshare(NewNetwork) != 0)
            throw SystemCalls.Failure("create a network namespace");
        return $"/proc/{Environment.ProcessId}/task/{ThreadId()}/ns/net";
    }

    /// <summary>
    /// Creates a socket in a namespace. The calling thread enters the namespace only for the system call, which is quick.
    /// </summary>
    /// <exception cref="KernelException">The namespace cannot be entered, or there are too many open files.</exception>
    public static Socket CreateSocket(SafeFileHandle space, SocketType type, int family, int protocol)
    {
        using var home = SystemCalls.OpenForReading("/proc/thread-self/ns/net");
        Enter(space);
        try
        {
            return SystemCalls.OpenSocket(family, type == SocketType.Stream ? 1 : 2, protocol);
        }
        finally
        {
            Enter(home);
        }
    }

    private static TResult OnNewThread<TResult>(Func<TResult> work)
    {
        var done = new TaskCompletionSource<TResult>();
        var thread = new Thread(() =>
        {
            try
            {
                done.SetResult(work());
            }
            catch (Exception problem)
            {
                done.SetException(problem);
            }
        })
        { IsBackground = true, Name = "network namespace" };
        thread.Start();
        thread.Join();
        return done.Task.GetAwaiter().GetResult();
    }

    private static void Enter(SafeFileHandle space)
    {
        if (SetNamespace(space, NewNetwork) != 0)
            throw SystemCalls.Failure("enter a network namespace");
    }

    [DllImport("libc", EntryPoint = "setns", SetLastError = true)]
    private static extern int SetNamespace(SafeFileHandle space, int kind);

    [DllImport("libc", EntryPoint = "gettid")]
    private static extern int ThreadId();
}

/// <summary>A new network namespace that exists until it is disposed. Only a file descriptor of this process holds it, so it cannot outlive the process.</summary>
/// <exception cref="KernelException">The namespace cannot be created.</exception>
internal sealed class TemporaryNetNamespace : IDisposable
{
    private readonly SafeFileHandle _handle = NamespaceThread.Create();

    /// <summary>The path for <c>nsenter --net=</c> and <c>ip link ... netns</c>.</summary>
    public string Path => $"/proc/{Environment.ProcessId}/fd/{_handle.DangerousGetHandle()}";

    /// <inheritdoc cref="NamespaceThread.CreateSocket"/>
    /// <param name="family">As in socket(2); IPv4 by default.</param>
    public Socket CreateSocket(SocketType type, int family = 2, int protocol = 0) =>
        NamespaceThread.CreateSocket(_handle, type, family, protocol);

    public void Dispose() => _handle.Dispose();
}
