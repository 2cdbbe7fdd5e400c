using System.Buffers.Binary;
using System.Net;
using System.Text;
using RaftTorture.Linux.Clocks;
using RaftTorture.Linux.Disks;
using RaftTorture.Linux.Processes;
using RaftTorture.Scenarios.Faults.Points;

namespace RaftTorture.Linux.Points;

/// <summary>A system call of a watched process that waits in the kernel for an answer (seccomp_unotify(2)).</summary>
internal sealed class HeldCall
{
    public const int IoError = 5, NoSpace = 28;

    private const uint Receive = 0xc0502100, Send = 0xc0182101; // SECCOMP_IOCTL_NOTIF_RECV and _SEND.
    private const int NotificationBytes = 80, AnswerBytes = 24;
    private const uint Continue = 1;
    private const int MaxPathBytes = 4096;
    private const int WorkingDirectory = -100; // AT_FDCWD

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);

    private readonly SafeFileHandle _listener;
    private readonly ulong _id;
    private readonly ulong[] _arguments = new ulong[6];

    private HeldCall(SafeFileHandle listener, ReadOnlySpan<byte> notification)
    {
        _listener = listener;
        _id = BinaryPrimitives.ReadUInt64LittleEndian(notification);
        Thread = BinaryPrimitives.ReadInt32LittleEndian(notification[8..]);
        Number = BinaryPrimitives.ReadInt32LittleEndian(notification[16..]);
        Watched = WatchedSystemCall.All.FirstOrDefault(call => call.Number == Number);
        for (var n = 0; n < _arguments.Length; n++)
            _arguments[n] = BinaryPrimitives.ReadUInt64LittleEndian(notification[(32 + (sizeof(ulong) * n))..]);
    }

    /// <summary>The id of the thread that made the call.</summary>
    public int Thread { get; }

    public int Number { get; }

    public WatchedSystemCall? Watched { get; }

    /// <returns>The next call; null if its process has died meanwhile.</returns>
    public static HeldCall? Next(SafeFileHandle listener)
    {
        var notification = new byte[NotificationBytes]; // The kernel demands zeros.
        return SystemCalls.Control(listener, Receive, notification) == 0 ? new HeldCall(listener, notification) : null;
    }

    /// <summary>Lets the kernel execute the call.</summary>
    /// <returns>False if its process has died meanwhile.</returns>
    public bool Pass() => Answer(0, 0, Continue);

    /// <summary>Makes the call fail without executing it.</summary>
    /// <inheritdoc cref="Pass"/>
    public bool Fail(int error) => Answer(0, -error, 0);

    /// <summary>Makes the call return a result without executing it.</summary>
    /// <inheritdoc cref="Pass"/>
    public bool Return(long result) => Answer(result, 0, 0);

    /// <summary>Whether the kernel says that the thread is inside this call.</summary>
    public bool IsSeen() => KernelFiles.ReadText($"/proc/{Thread}/syscall").StartsWith($"{Number} ", StringComparison.Ordinal);

    /// <summary>
    /// The full path of the file that the call acts on, with no symbolic link among its directories; null if it has none.
    /// </summary>
    public string? Path() => Watched is not { } call ? null : call.File switch
    {
        FileArgumentKind.Path => PathAt(call.At, call.HasDirectory),
        FileArgumentKind.Descriptor => PathOf((int)_arguments[call.At]),
        FileArgumentKind.ControlBlock => PathOfControlBlock(_arguments[call.At]),
        _ => PathMappedAt(Thread, _arguments[call.At]),
    };

    /// <summary>Whether a write returns only when its data is durable, by a flag of the call or of its descriptor.</summary>
    public bool IsDurableWrite()
    {
        const int ofCall = 2 | 4; // RWF_DSYNC | RWF_SYNC
        const int ofDescriptor = 0x1000; // O_DSYNC, which O_SYNC includes.
        if (Watched is not { Action: SystemCallKind.Write } call)
            return false;
        if (call.Name == "pwritev2" && (_arguments[5] & ofCall) != 0)
            return true;
        return (Convert.ToInt32(FieldOf($"/proc/{Thread}/fdinfo/{(int)_arguments[0]}", "flags:"), fromBase: 8) & ofDescriptor) != 0;
    }

    /// <summary>Whether a call of the kind <see cref="SystemCallKind.Create"/> asks for a file that does not exist yet.</summary>
    public bool Creates(string path)
    {
        if (System.IO.Path.Exists(path))
            return false;
        if (Watched!.Name != "openat2")
            return true;
        using var memory = new ProcessMemory(Thread); // Its flags are first in struct open_how, where the filter cannot read them.
        return (BitConverter.ToInt64(memory.Read((long)_arguments[2], sizeof(long))) & WatchedSystemCall.Create) != 0;
    }

    /// <summary>The ports at both ends of the socket that the call writes to; none if it has no ports.</summary>
    public IEnumerable<int> Ports()
    {
        using var socket = new Socket(new SafeSocketHandle(OtherProcess.CopyDescriptor(ProcessId, (int)_arguments[0]), ownsHandle: true));
        return new[] { socket.LocalEndPoint, socket.RemoteEndPoint }.OfType<IPEndPoint>().Select(end => end.Port).ToArray();
    }

    /// <summary>Lets the kernel execute the call, and stops the process before the thread returns to user space.</summary>
    /// <returns>False if the call failed to change the name that it was given. The process then continues, with the kernel's
    /// error.</returns>
    /// <exception cref="KernelException">The thread could not be stopped there. The process continues.</exception>
    /// <remarks>
    /// A signal that is sent to one thread stays pending while the call is held and while it runs, and takes effect on the way back from
    /// the kernel. Only a debugger could read the call's result, so a failure is recognised by the file that the name refers to.
    /// </remarks>
    public bool PassAndStop()
    {
        var process = ProcessId;
        var name = Watched!.File == FileArgumentKind.Path ? Path() : null;
        var before = name is null ? null : SystemCalls.InodeOf(name);
        OtherProcess.StopThread(process, Thread);

        // The signal wakes the thread, which then waits in state D. Some kernels drop an answer that arrives before that.
        var isCarriedOut = AwaitState("DTt") == 'D' && Pass();
        if (!isCarriedOut || AwaitState("Tt") is null)
        {
            Signal.Continue.SendTo(process);
            throw new KernelException(isCarriedOut
                ? $"the node did not stop after {Watched.Name}: it exited, or the call took more than {StopTimeout.TotalSeconds} s"
                : $"the node could not be held until {Watched.Name} had run: 'after' needs Linux 5.19 or newer");
        }

        if (name is null || (Watched.Action == SystemCallKind.Truncate ? before is not null : SystemCalls.InodeOf(name) != before))
            return true;
        Signal.Continue.SendTo(process);
        return false;
    }

    /// <summary>Writes the first half of the data on behalf of the process, to simulate a short write.</summary>
    /// <returns>The number of bytes written, to be returned to the process.</returns>
    /// <exception cref="KernelException">The call is not a write of at least two bytes, or the write fails.</exception>
    public long WriteHalf()
    {
        if (Watched is not { Name: "write" or "pwrite64" } || _arguments[2] < 2)
            throw new KernelException($"{Watched?.Name} of {_arguments[2]} bytes cannot be shortened");
        using var file = OtherProcess.TakeDescriptor(ProcessId, (int)_arguments[0]);
        using var memory = new ProcessMemory(Thread);
        var half = memory.Read((long)_arguments[1], (int)(_arguments[2] / 2));
        var written = Watched.Name == "write"
            ? Write(file, half, half.Length)
            : SystemCalls.WriteAt(file, half, half.Length, (long)_arguments[3]);
        return written >= 0 ? written : throw SystemCalls.Failure($"write to {Path()}");
    }

    public int ProcessId => int.Parse(FieldOf($"/proc/{Thread}/status", "Tgid:"), CultureInfo.InvariantCulture);

    private static string FieldOf(string file, string name) =>
        File.ReadLines(file).First(line => line.StartsWith(name, StringComparison.Ordinal))[name.Length..].Trim();

    /// <summary>Waits until the thread is in one of the states of proc(5).</summary>
    /// <returns>That state; null if the thread ended or the time ran out.</returns>
    private char? AwaitState(string states)
    {
        ProcStat? thread = null;
        SpinWait.SpinUntil(() => (thread = ProcStat.OfThread(Thread, $"{Thread}")) is not { IsDead: false } || IsThere(), StopTimeout);
        return IsThere() ? thread!.State : null;

        bool IsThere() => thread is not null && states.Contains(thread.State);
    }

    private string? PathOf(int descriptor) => SystemCalls.TargetOf($"/proc/{Thread}/fd/{descriptor}");

    /// <summary>
    /// Resolves a path argument. Its last component is not followed, because the call creates, renames or deletes a link itself.
    /// </summary>
    private string? PathAt(int argument, bool hasDirectory)
    {
        if (Text(_arguments[argument])?.TrimEnd('/') is not { Length: > 0 } path)
            return null;
        var directory = hasDirectory ? (int)_arguments[argument - 1] : WorkingDirectory;
        var start = directory == WorkingDirectory ? $"/proc/{Thread}/cwd" : $"/proc/{Thread}/fd/{directory}";
        var full = System.IO.Path.Combine(start, path);
        var slash = full.LastIndexOf('/') + 1;
        return SystemCalls.RealPathOf(full[..slash]) is { } parent ? System.IO.Path.Combine(parent, full[slash..]) : null;
    }

    internal static string? PathMappedAt(int thread, ulong address)
    {
        // Such as 7f0c4d9ff000-7f0c4da00000 r--s 00000000 fe:00 131 /data/db
        foreach (var line in File.ReadLines($"/proc/{thread}/maps"))
        {
            var (dash, end) = (line.IndexOf('-'), line.IndexOf(' '));
            if (address < Hex(line[(dash + 1)..end]) && address >= Hex(line[..dash]))
                return line.IndexOf('/') is var path and >= 0 ? line[path..] : null;
        }

        return null;
    }

    private string? PathOfControlBlock(ulong list)
    {
        const int descriptorAt = 20; // In struct iocb.
        using var memory = new ProcessMemory(Thread);
        var block = BitConverter.ToInt64(memory.Read((long)list, sizeof(long)));
        return PathOf(BitConverter.ToInt32(memory.Read(block + descriptorAt, sizeof(int))));
    }

    private string? Text(ulong address)
    {
        using var memory = File.OpenHandle($"/proc/{Thread}/mem", FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        var bytes = new byte[MaxPathBytes];
        var read = RandomAccess.Read(memory, bytes, (long)address);
        return Array.IndexOf(bytes, (byte)0, 0, read) is var end and >= 0 ? Encoding.UTF8.GetString(bytes, 0, end) : null;
    }

    private static ulong Hex(string digits) => ulong.Parse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);

    private bool Answer(long result, int error, uint flags)
    {
        var answer = new byte[AnswerBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(answer, _id);
        BinaryPrimitives.WriteInt64LittleEndian(answer.AsSpan(8), result);
        BinaryPrimitives.WriteInt32LittleEndian(answer.AsSpan(16), error);
        BinaryPrimitives.WriteUInt32LittleEndian(answer.AsSpan(20), flags);
        return SystemCalls.Control(_listener, Send, answer) == 0;
    }

    [DllImport("libc", EntryPoint = "write", SetLastError = true)]
    private static extern nint Write(SafeFileHandle file, byte[] data, nint bytes);
}

/// <summary>System calls on other processes for which not every C library has a function. The numbers are those of x86-64.</summary>
internal static class OtherProcess
{
    private const int SignalThread = 234, OpenProcess = 434, GetDescriptor = 438;
    private const int StopSignal = 19;

    /// <summary>Sends SIGSTOP to one thread (tgkill(2)). The others stop only when that one handles it.</summary>
    /// <exception cref="KernelException">The thread is gone, or may not be accessed.</exception>
    public static void StopThread(int pid, int thread) =>
        Checked(SystemCall(SignalThread, pid, thread, StopSignal), $"stop thread {thread}");

    /// <summary>Takes a copy of a descriptor (pidfd_getfd(2)). Both share the position in the file.</summary>
    /// <exception cref="KernelException">The process or its descriptor is gone, or may not be accessed.</exception>
    public static SafeFileHandle TakeDescriptor(int pid, int descriptor) => new(CopyDescriptor(pid, descriptor), ownsHandle: true);

    /// <summary>Like <see cref="TakeDescriptor"/>, but returns a raw descriptor that the caller must close.</summary>
    /// <inheritdoc cref="TakeDescriptor"/>
    public static nint CopyDescriptor(int pid, int descriptor)
    {
        using var process = Open(pid) ?? throw SystemCalls.Failure($"open process {pid}");
        var copy = SystemCall(GetDescriptor, process.DangerousGetHandle(), descriptor, 0);
        return Checked(copy, $"take descriptor {descriptor} of process {pid}");
    }

    /// <summary>Opens a process on any processor (pidfd_open(2)). Returns null if that fails.</summary>
    public static SafeFileHandle? Open(int pid) => SystemCall(OpenProcess, pid, 0, 0) is >= 0 and var file ? new(file, true) : null;

    /// <summary>The status that the parent of a process got from wait(2); null until then, and before Linux 6.15.</summary>
    public static int? ReadExitStatus(SafeFileHandle? process)
    {
        const uint getInfo = 0xc040ff0b;
        const int infoBytes = 64, exitBit = 8, exitOffset = 60;
        var info = new byte[infoBytes];
        info[0] = exitBit;
        var isKnown = process is not null && SystemCalls.Control(process, getInfo, info) == 0 && (info[0] & exitBit) != 0;
        return isKnown ? BitConverter.ToInt32(info, exitOffset) : null;
    }

    private static nint Checked(nint descriptor, string verb) => descriptor >= 0 ? descriptor : throw SystemCalls.Failure(verb);

    [DllImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static extern nint SystemCall(nint number, nint first, nint second, nint third);
}
