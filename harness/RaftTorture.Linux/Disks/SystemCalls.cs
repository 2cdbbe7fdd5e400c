using System.Text;

[assembly: DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]

namespace RaftTorture.Linux.Disks;

/// <summary>Linux system calls that .NET does not offer, mostly for disks.</summary>
internal static class SystemCalls
{
    public const int Busy = 16;
    public const int Invalid = 22;
    public const int NoSpace = 28;

    private const int NoSuchDevice = 6;
    private const int DetachLazily = 2;
    private const int ReadOnly = 0;
    private const int ReadWrite = 2;
    private const int CloseOnExec = 0x80000;
    private const int LockExclusively = 2;
    private const int LockWithoutWaiting = 4;
    private const int StatxBytes = 256;
    private const int MaxPathBytes = 4096;
    private const int LinksAt = 16;
    private const int InodeAt = 32;
    private const int DeviceMajorAt = 136;
    private const int DeviceMinorAt = 140;
    private const int RegularFile = 0x8000;
    private const int DirectoryFile = 0x4000;
    private const int SeekData = 3;

    /// <summary>Opens a directory or a device. .NET cannot open the former, and would lock the latter.</summary>
    /// <exception cref="KernelException">The path cannot be opened.</exception>
    public static SafeFileHandle OpenForReading(string path) => TryOpen(path, ReadOnly) ?? throw Failure($"open {path}");

    /// <summary>
    /// Opens a device. Null if another process has mounted it or is just releasing it, and the kernel refuses for that reason.
    /// </summary>
    /// <exception cref="KernelException">It cannot be opened for another reason.</exception>
    public static SafeFileHandle? TryOpenDevice(string path, bool forWriting) => TryOpen(path, forWriting ? ReadWrite : ReadOnly)
        ?? (Marshal.GetLastPInvokeError() is Busy or NoSuchDevice ? null : throw Failure($"open {path}"));

    /// <summary>Whether a file system or a program holds a block device exclusively. An exclusive open then fails (open(2)).</summary>
    public static bool IsClaimed(string device)
    {
        const int exclusive = 0x80;
        using var handle = TryOpen(device, ReadOnly | exclusive);
        return handle is null && Marshal.GetLastPInvokeError() == Busy;
    }

    /// <summary>Opens a regular file or a directory, and keeps its access time. Null for anything else, or if it is gone.</summary>
    /// <remarks>It must not have O_NONBLOCK, because <see cref="RandomAccess"/> then ignores the offset of a read.</remarks>
    public static SafeFileHandle? TryOpenData(string path)
    {
        const int noAccessTime = 0x40000;
        return TypeOf(path) is RegularFile or DirectoryFile ? TryOpen(path, ReadOnly | noAccessTime) : null;
    }

    /// <summary>False for a device, a pipe or a socket, which .NET takes for files.</summary>
    public static bool IsRegular(string path) => TypeOf(path) == RegularFile;

    /// <summary>Lets the kernel write pages of a file to its disk, without a commit of the journal (sync_file_range(2)).</summary>
    /// <param name="bytes">The length of the range; 0 for everything up to the end.</param>
    public static void WriteBack(SafeFileHandle file, long offset, long bytes)
    {
        const uint writeAndWait = 7;
        if (SyncFileRange(file, offset, bytes, writeAndWait) != 0)
            throw Failure("write back pages of a file");
    }

    /// <summary>Whether a file has no dirty page (cachestat(2)). False if the kernel cannot tell.</summary>
    public static bool IsClean(SafeFileHandle file)
    {
        const int cachestat = 451;
        var pages = new long[5];
        return CacheStatus(cachestat, file, [0, 0], pages, 0) == 0 && pages is [_, 0, 0, ..];
    }

    /// <summary>Sets an extended attribute of a directory, and flushes its whole file system.</summary>
    public static void SetAttributeDurably(string directory, string name, byte[] value)
    {
        using var handle = OpenForReading(directory);
        if (SetAttribute(handle, Text(name), value, value.Length, 0) != 0 || SyncFilesystem(handle) != 0)
            throw Failure($"set the attribute {name} of {directory}");
    }

    /// <returns>Null if the path has no such extended attribute.</returns>
    public static byte[]? ReadAttribute(string path, string name, int maxBytes)
    {
        var value = new byte[maxBytes];
        return GetAttribute(Text(path), Text(name), value, maxBytes) is >= 0 and var length ? value[..(int)length] : null;
    }

    /// <summary>Calls ioctl(2).</summary>
    /// <returns>The result. Below 0 on failure; <see cref="Marshal.GetLastPInvokeError"/> has the error.</returns>
    public static int Control(SafeFileHandle handle, uint request, byte[]? argument = null) => Ioctl(handle, request, argument);

    /// <returns>0, or the error number.</returns>
    public static int MountAt(string source, string target, string filesystem, string options, nuint flags = 0) =>
        Mount(Text(source), Text(target), Text(filesystem), flags, Text(options)) == 0 ? 0 : Marshal.GetLastPInvokeError();

    /// <param name="isLazy">Whether a mount that is in use disappears from its path at once, and ends with its last user.</param>
    /// <returns>0, or the error number.</returns>
    public static int UnmountFrom(string target, bool isLazy = false) =>
        Unmount(Text(target), isLazy ? DetachLazily : 0) == 0 ? 0 : Marshal.GetLastPInvokeError();

    /// <summary>Allocates blocks for a file and extends it.</summary>
    /// <returns>0, or the error number. Blocks allocated before the error are kept.</returns>
    public static int Allocate(SafeFileHandle file, long offset, long bytes) =>
        FileAllocate(file, 0, offset, bytes) == 0 ? 0 : Marshal.GetLastPInvokeError();

    /// <summary>Where the last data of a file end. Only a hole follows, or space that was allocated and never written.</summary>
    /// <returns>The length of the file if its file system cannot tell.</returns>
    public static long EndOfData(SafeFileHandle file)
    {
        const int nextHole = 4;
        var end = 0L;
        while (Seek(file, end, SeekData) is >= 0 and var start && Seek(file, start, nextHole) is >= 0 and var hole)
            end = hole;
        return Marshal.GetLastPInvokeError() == NoSuchDevice ? end : RandomAccess.GetLength(file);
    }

    /// <summary>Where the next data of a file begin, from an offset on; null if only a hole follows.</summary>
    /// <returns>The offset itself if the file system cannot tell.</returns>
    public static long? NextData(SafeFileHandle file, long offset)
    {
        if (Seek(file, offset, SeekData) is >= 0 and var start)
            return start;
        return Marshal.GetLastPInvokeError() == NoSuchDevice ? null : offset;
    }

    /// <summary>Frees the blocks of a range, which then reads as zeros. Does nothing if the file system has no holes.</summary>
    public static void PunchHole(SafeFileHandle file, long offset, long bytes)
    {
        const int punchAndKeepSize = 3;
        _ = FileAllocate(file, punchAndKeepSize, offset, bytes);
    }

    /// <summary>Takes an exclusive lock until the handle is closed (flock(2)).</summary>
    /// <returns>False if another process holds the lock.</returns>
    public static bool TryLock(SafeFileHandle handle) => FileLock(handle, LockExclusively | LockWithoutWaiting) == 0;

    /// <summary>The device on which a path lies.</summary>
    /// <exception cref="KernelException">The path does not exist.</exception>
    public static (int Major, int Minor) DeviceOf(string path)
    {
        const int currentDirectory = -100;
        const int doNotSync = 0x4000; // Does not touch the disk, which may be hung.
        var status = new byte[StatxBytes];
        if (Statx(currentDirectory, Text(path), doNotSync, 0, status) != 0)
            throw Failure($"look at {path}");
        return (BitConverter.ToInt32(status, DeviceMajorAt), BitConverter.ToInt32(status, DeviceMinorAt));
    }

    /// <summary>The device that a file in <c>/dev</c> stands for.</summary>
    public static (int Major, int Minor) DeviceNumberOf(string device)
    {
        const int majorAt = 128, minorAt = 132;
        var status = StatusOf(device) ?? throw Failure($"look at {device}");
        return (BitConverter.ToInt32(status, majorAt), BitConverter.ToInt32(status, minorAt));
    }

    /// <summary>The inode that a name refers to, without following a symbolic link; null if there is none.</summary>
    public static ulong? InodeOf(string path) => StatusOf(path) is { } status ? BitConverter.ToUInt64(status, InodeAt) : null;

    /// <summary>The number of hard links of a file; null if it does not exist.</summary>
    public static uint? LinkCountOf(string path) => StatusOf(path) is { } status ? BitConverter.ToUInt32(status, LinksAt) : null;

    /// <summary>The path without symbolic links, as the kernel names open files and mounts; null if it does not exist.</summary>
    public static string? RealPathOf(string path)
    {
        var real = new byte[MaxPathBytes];
        return RealPath(Text(path), real) != 0 ? Encoding.UTF8.GetString(real, 0, Array.IndexOf(real, (byte)0)) : null;
    }

    /// <summary>
    /// The target of a link; null if it is gone. This avoids .NET's method, which also looks at the target, which may be on a hung disk.
    /// </summary>
    public static string? TargetOf(string link)
    {
        Span<byte> target = stackalloc byte[MaxPathBytes];
        var length = ReadLink(Text(link), ref target[0], target.Length);
        return length > 0 ? Encoding.UTF8.GetString(target[..(int)length]) : null;
    }

    /// <summary>Creates a socket in the network namespace of the calling thread, with the arguments of socket(2).</summary>
    public static Socket OpenSocket(int family, int type, int protocol) =>
        NewSocket(family, type | CloseOnExec, protocol) is >= 0 and var descriptor
            ? new Socket(new SafeSocketHandle(descriptor, ownsHandle: true))
            : throw Failure("create a socket");

    /// <summary>Waits until a descriptor can be read. Unlike .NET's methods, it does not round the time to milliseconds.</summary>
    /// <returns>The events of poll(2); 0 after the timeout.</returns>
    public static int WaitToRead(SafeHandle handle, double ms)
    {
        const short readable = 1;
        var request = new PollRequest((int)handle.DangerousGetHandle(), readable, Seen: 0);
        var time = new TimeSpec((nint)(ms / 1000), (nint)(ms % 1000 * 1e6));
        return Poll(ref request, 1, time, 0) > 0 ? request.Seen : 0;
    }

    public static KernelException Failure(string verb) => Failure(verb, Marshal.GetLastPInvokeError());

    public static KernelException Failure(string verb, int error) => new($"cannot {verb}: {Marshal.GetPInvokeErrorMessage(error)}");

    private static int? TypeOf(string path)
    {
        const int modeAt = 28, typeBits = 0xf000;
        return StatusOf(path) is { } status ? BitConverter.ToUInt16(status, modeAt) & typeBits : null;
    }

    private static byte[]? StatusOf(string path)
    {
        const int currentDirectory = -100;
        const int doNotFollow = 0x100;
        const uint wantsLinksAndInode = 0x4 | 0x100;
        var status = new byte[StatxBytes];
        return Statx(currentDirectory, Text(path), doNotFollow, wantsLinksAndInode, status) == 0 ? status : null;
    }

    private static SafeFileHandle? TryOpen(string path, int how) =>
        Open(Text(path), how | CloseOnExec, 0) is >= 0 and var descriptor ? new SafeFileHandle(descriptor, ownsHandle: true) : null;

    private static byte[] Text(string text) => Encoding.UTF8.GetBytes(text + '\0');

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int Open(byte[] path, int flags, int mode);

    [DllImport("libc", EntryPoint = "sync_file_range", SetLastError = true)]
    private static extern int SyncFileRange(SafeFileHandle file, long offset, long bytes, uint flags);

    [DllImport("libc", EntryPoint = "syncfs", SetLastError = true)]
    private static extern int SyncFilesystem(SafeFileHandle file);

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern nint CacheStatus(nint number, SafeFileHandle file, long[] range, [Out] long[] pages, nint flags);

    [DllImport("libc", EntryPoint = "fsetxattr", SetLastError = true)]
    private static extern int SetAttribute(SafeFileHandle file, byte[] name, byte[] value, nint bytes, int flags);

    [DllImport("libc", EntryPoint = "getxattr")]
    private static extern nint GetAttribute(byte[] path, byte[] name, byte[] value, nint bytes);

    [DllImport("libc", EntryPoint = "realpath")]
    private static extern nint RealPath(byte[] path, byte[] real);

    [DllImport("libc", EntryPoint = "readlink")]
    private static extern nint ReadLink(byte[] path, ref byte target, nint bytes);

    [DllImport("libc", EntryPoint = "lseek64", SetLastError = true)]
    private static extern long Seek(SafeFileHandle file, long offset, int whence);

    [DllImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static extern int FileLock(SafeFileHandle file, int operation);

    [DllImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static extern int Ioctl(SafeFileHandle file, nuint request, byte[]? argument);

    [DllImport("libc", EntryPoint = "mount", SetLastError = true)]
    private static extern int Mount(byte[] source, byte[] target, byte[] filesystem, nuint flags, byte[] options);

    [DllImport("libc", EntryPoint = "umount2", SetLastError = true)]
    private static extern int Unmount(byte[] target, int flags);

    [DllImport("libc", EntryPoint = "fallocate64", SetLastError = true)]
    private static extern int FileAllocate(SafeFileHandle file, int mode, long offset, long bytes);

    [DllImport("libc", EntryPoint = "statx", SetLastError = true)]
    private static extern int Statx(int directory, byte[] path, int flags, uint mask, byte[] status);

    /// <summary>A single <c>pwrite</c>, which may write less than it is given.</summary>
    [DllImport("libc", EntryPoint = "pwrite64", SetLastError = true)]
    public static extern nint WriteAt(SafeFileHandle file, byte[] data, nint bytes, long offset);

    [DllImport("libc", EntryPoint = "unshare", SetLastError = true)]
    public static extern int Unshare(int kinds);

    [DllImport("libc", EntryPoint = "socket", SetLastError = true)]
    private static extern int NewSocket(int family, int type, int protocol);

    [DllImport("libc", EntryPoint = "ppoll")]
    private static extern int Poll(ref PollRequest request, nuint count, in TimeSpec time, nint signals);

    private readonly record struct PollRequest(int Descriptor, short Wanted, short Seen);

    public readonly record struct TimeSpec(nint Seconds, nint Nanoseconds);
}
