using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using RaftTorture.Linux.Points;
using RaftTorture.Linux.Programs;
using RaftTorture.Lockstep;
using RaftTorture.Running;

namespace RaftTorture.Linux.Clocks;

/// <summary>
/// Controls the clock and the timers of one process and its children, which advance only on request. See <c>timekeeper.c</c>.
/// </summary>
/// <remarks>After the program has exited, requests do nothing.</remarks>
internal sealed class Timekeeper : IDisposable
{
    /// <summary>The clock creeps forward at real time divided by 2 to this power. It must match <c>clock.c</c>.</summary>
    private const int SlowdownBits = 8;

    /// <summary>How far the readings of a seeded clock can be ahead of it, with a margin. It must exceed that of <c>clock.c</c>.</summary>
    public const long MaxAheadNs = 33_000_000;

    /// <summary>The layout of a reply, which must match <c>timekeeper.h</c>: its state, three counts, a name, and two disk calls.</summary>
    private const int NameBytes = 16, PathBytes = 1024, HeaderBytes = (4 * sizeof(long)) + NameBytes;
    private const int CallBytes = (4 * sizeof(long)) + NameBytes + PathBytes;

    private static readonly EmbeddedProgram Program = EmbeddedProgram.ForThisProcessor("Clocks.timekeeper");
    private static readonly Lazy<string?> Missing = new(Probe);

    private readonly string _name = $"raft-torture-{Guid.NewGuid():n}";
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly string _data, _callLog, _fileLog;
    private Socket? _connection;
    private long _wallShiftNs;

    /// <param name="data">The directory in which disk calls may fail, as the program sees it and without links; empty for none.</param>
    /// <param name="callLog">The file to which the calls in that directory are appended, as <c>calllog.c</c> says; empty for none.</param>
    /// <param name="fileLog">The file that lists what the program executes or reads, as <c>filelog.c</c> says; empty for none.</param>
    public Timekeeper(string data = "", string callLog = "", string fileLog = "")
    {
        (_data, _callLog, _fileLog) = (data.TrimEnd('/'), callLog, fileLog);
        _listener.Bind(new UnixDomainSocketEndPoint($"\0{_name}"));
        _listener.Listen();
    }

    /// <summary>The values must match <c>timekeeper.c</c>.</summary>
    private enum Request
    {
        Advance,
        Jump,
        HoldDisk,
        ReleaseDiskCall,
        FailDisk,
        MoveWallClock,
        Park,
        HandOver,
    }

    /// <inheritdoc cref="Request"/>
    private enum State
    {
        Busy,
        AtRest,
        Ended,
    }

    /// <summary>Why it does not work on this machine, or null if it does.</summary>
    public static string? WhyMissing => Missing.Value;

    /// <summary>Whether this machine has the seeded scheduler.</summary>
    public static bool CanSeed => WhyMissing is null && RuntimeInformation.ProcessArchitecture == Architecture.X64;

    /// <summary>Decides the order of the program's threads and its random bytes; null to leave them to the kernel.</summary>
    public ulong? Seed { get; init; }

    /// <summary>With a <see cref="Seed"/>: the wall clock minus the monotonic one.</summary>
    public long WallOffsetNs { get; init; }

    /// <summary>Whether <see cref="HandOver"/> works. Every system call of the program stops then, which is slower.</summary>
    public bool IsDebuggable { get; init; }

    public bool HasEnded { get; private set; }

    /// <summary>How many sockets had begun to listen at the end of the last request.</summary>
    public long Listens { get; private set; }

    /// <summary>How often the program was refused an io_uring.</summary>
    public long RefusedRings { get; private set; }

    /// <summary>How many of those it has done without: it went on to write its data or to listen, and then became idle.</summary>
    public long ReplacedRings { get; private set; }

    /// <summary>The name of a child process whose clocks cannot be held, such as a 32-bit program; null if there was none.</summary>
    public string? Unpatched { get; private set; }

    /// <summary>The disk call that was held at the end of the last request; null if there was none.</summary>
    public DiskCall? HeldDiskCall { get; private set; }

    /// <summary>The first call that failed because of the last <see cref="FailDisk"/>; null if none has.</summary>
    public DiskCall? FailedDiskCall { get; private set; }

    /// <summary>The offset that makes a traced clock read the real time at this moment.</summary>
    public static long OffsetOfNow()
    {
        var ns = (long)(Stopwatch.GetTimestamp() * (1e9 / Stopwatch.Frequency));
        return ns - (ns >> SlowdownBits);
    }

    /// <summary>The table of <c>outside.c</c>, which the tracers of one node keep beside their call log.</summary>
    public static string OutsideTableOf(string callLog) => $"{callLog}.outside";

    /// <summary>The files outside a node's data that one of its processes has written, and that a later one has read.</summary>
    public static IEnumerable<string> FindRereadFiles(string callLog)
    {
        const int idBytes = 2 * sizeof(long);
        var table = File.Exists(OutsideTableOf(callLog)) ? File.ReadAllBytes(OutsideTableOf(callLog)) : [];
        var entries = table.Chunk(idBytes + PathBytes).Take(table.Length / (idBytes + PathBytes)); // The last may be half written.
        return entries.Select(entry => ReadText(entry.AsSpan(idBytes))).Where(path => path != "");
    }

    /// <summary>The command that starts a program under this timekeeper, in the network namespace of this process.</summary>
    /// <param name="offsetNs">From <see cref="OffsetOfNow"/>, plus the time that has passed for earlier processes of the same node.</param>
    /// <param name="hold">Which disk calls are held from the start.</param>
    public string[] Command(IReadOnlyList<string> command, long offsetNs, DiskHold hold = DiskHold.None) =>
    [
        Program.Path, _name, $"{offsetNs}", $"{(int)hold}", _data, _callLog, _fileLog,
        $"{Seed}", $"{WallOffsetNs}", IsDebuggable ? "1" : "0",
        ExternalProgram.Locate(command[0]) ?? command[0], .. command.Skip(1),
    ];

    /// <summary>Whether the program has begun to run.</summary>
    public bool TryConnect(TimeSpan timeout = default) =>
        (_connection ??= _listener.Poll(timeout, SelectMode.SelectRead) ? _listener.Accept() : null) is not null;

    /// <summary>Advances the clock, fires the timers that become due, and waits until the program is idle.</summary>
    /// <param name="processorLimit">The wait ends when the program has used this much processor time without becoming idle.</param>
    /// <returns>Whether it is idle.</returns>
    public bool Advance(long ns, TimeSpan processorLimit) => Ask(Request.Advance, ns, (long)processorLimit.TotalNanoseconds);

    /// <summary>Moves the clock. Timers that are due fire with the next <see cref="Advance"/>, after the program has become idle.</summary>
    public void Jump(long ns) => Ask(Request.Jump, ns);

    /// <summary>Stops the threads that are running, until the next <see cref="Advance"/>.</summary>
    public void ParkBusyThreads() => Ask(Request.Park, 0);

    /// <summary>Stops tracing the program, so that a debugger can attach. Only its clock stays under control.</summary>
    public void HandOver() => Ask(Request.HandOver, 0);

    /// <summary>Shifts the wall clock by this total offset. The monotonic clock is unaffected.</summary>
    public void ShiftWallClock(long ns)
    {
        if (ns != _wallShiftNs)
            Ask(Request.MoveWallClock, ns - _wallShiftNs);
        _wallShiftNs = ns;
    }

    /// <summary>Holds disk calls, or stops holding them. A thread whose call is held counts as idle.</summary>
    public void HoldDisk(DiskHold hold) => Ask(Request.HoldDisk, (long)hold);

    /// <summary>Releases the <see cref="HeldDiskCall"/>.</summary>
    public void ReleaseDiskCall() => Ask(Request.ReleaseDiskCall, 0);

    /// <summary>Makes the call of <see cref="HeldDiskCall"/> or later ones fail, or lets them work again.</summary>
    public void FailDisk(DiskFault fault)
    {
        FailedDiskCall = fault == DiskFault.None ? FailedDiskCall : fault == DiskFault.IoError ? HeldDiskCall : null;
        Ask(Request.FailDisk, (long)fault);
    }

    /// <summary>Kills the program, if it is still running.</summary>
    public void Dispose()
    {
        _connection?.Dispose();
        _listener.Dispose();
    }

    private bool Ask(Request request, long value, long limitNs = 0)
    {
        if (_connection is null || HasEnded)
            return true;
        _connection.Send(MemoryMarshal.AsBytes<long>([(long)request, value, limitNs]), SocketFlags.None, out _);
        Span<byte> reply = stackalloc byte[HeaderBytes + (2 * CallBytes)];
        if (_connection.Receive(reply, SocketFlags.None, out _) != reply.Length)
        {
            (HasEnded, HeldDiskCall) = (true, null);
            return true;
        }

        var numbers = MemoryMarshal.Cast<byte, long>(reply);
        var state = (State)numbers[0];
        HasEnded = state == State.Ended;
        (Listens, RefusedRings) = (numbers[1], numbers[2]);
        if (state == State.AtRest)
            ReplacedRings = numbers[3];
        Unpatched = ReadText(reply[(HeaderBytes - NameBytes)..]) is not "" and var name ? name : null;
        HeldDiskCall = HasEnded ? null : ReadCall(reply.Slice(HeaderBytes, CallBytes));
        FailedDiskCall ??= ReadCall(reply[^CallBytes..]);
        return state != State.Busy;
    }

    /// <summary>Reads a <c>struct disk_call</c>.</summary>
    private DiskCall? ReadCall(ReadOnlySpan<byte> bytes)
    {
        if (MemoryMarshal.Cast<byte, long>(bytes) is not [not 0 and var code, var thread, var address, var followsWrite, ..])
            return null;
        var name = ReadText(bytes[^(NameBytes + PathBytes)..]);
        var (kind, isMapped) = ((DiskCallKind)code, name == "msync");
        var path = isMapped ? FindMappedPath((int)thread, address) : ReadText(bytes[^PathBytes..]);
        var isData = _data is not "" && $"{path}/".StartsWith($"{_data}/", StringComparison.Ordinal);
        var hasNewData = followsWrite != 0 || isMapped || kind is DiskCallKind.SyncWrite or DiskCallKind.Write;
        return new(name, kind, isData ? Path.GetRelativePath(_data, path) : path, isData, hasNewData);
    }

    private static string FindMappedPath(int thread, long address)
    {
        try
        {
            return HeldCall.PathMappedAt(thread, (ulong)address) ?? "";
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    private static string ReadText(ReadOnlySpan<byte> bytes) => Encoding.UTF8.GetString(bytes[..bytes.IndexOf((byte)0)]);

    /// <summary>Tests the tracer by advancing the clock of a program that sleeps for an hour. Returns the error, or null.</summary>
    private static string? Probe()
    {
        if (!OperatingSystem.IsLinux() || RuntimeInformation.ProcessArchitecture is not (Architecture.X64 or Architecture.Arm64))
            return "the tracer needs Linux on x86-64 or arm64";
        try
        {
            using var keeper = new Timekeeper();
            var command = keeper.Command(["sleep", "3600"], OffsetOfNow());
            using var process = Process.Start(new ProcessStartInfo(command[0], command[1..]) { RedirectStandardError = true })!;
            while (!process.HasExited && !keeper.TryConnect(TimeSpan.FromMilliseconds(20)))
                continue;
            keeper.Advance(3601_000_000_000, TimeSpan.FromSeconds(1));
            if (!process.WaitForExit(TimeSpan.FromSeconds(10)))
                process.Kill();
            var error = process.StandardError.ReadToEnd().Trim();
            process.WaitForExit();
            return process.ExitCode == 0 ? null : error is "" ? "a timer did not fire on request" : error;
        }
        catch (Exception refused) when (refused is Win32Exception or KernelException)
        {
            return refused.Message;
        }
    }
}
