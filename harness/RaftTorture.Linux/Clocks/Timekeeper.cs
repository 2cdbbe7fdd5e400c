using System.ComponentModel;
using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using RaftTorture.Linux.Programs;
using RaftTorture.Lockstep;
using RaftTorture.Running;

namespace RaftTorture.Linux.Clocks;

/// <summary>The clock and the timers of one process and its children, which move only on request. See <c>timekeeper.c</c>.</summary>
/// <remarks>After the program has ended, requests do nothing.</remarks>
internal sealed class Timekeeper : IDisposable
{
    /// <summary>As in <c>clock.c</c>: the clock creeps at the real time divided by two to this power.</summary>
    private const int SlowdownBits = 8;

    private static readonly EmbeddedProgram Program = new("Clocks.timekeeper.x86-64");
    private static readonly Lazy<string?> Missing = new(Probe);

    private readonly string _name = $"raft-torture-{Guid.NewGuid():n}";
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private Socket? _connection;

    public Timekeeper()
    {
        _listener.Bind(new UnixDomainSocketEndPoint($"\0{_name}"));
        _listener.Listen();
    }

    /// <summary>As in <c>timekeeper.c</c>.</summary>
    private enum Request
    {
        Advance,
        Jump,
        HoldDisk,
        ReleaseDiskCall,
    }

    /// <summary>Why it does not work on this machine, or null if it does.</summary>
    public static string? WhyMissing => Missing.Value;

    public bool HasEnded { get; private set; }

    /// <summary>The name of a disk call that waited at the end of the last request; null if none did.</summary>
    public string? HeldDiskCall { get; private set; }

    /// <summary>The offset with which a clock reads the real time now.</summary>
    public static long OffsetOfNow()
    {
        var ns = (long)(Stopwatch.GetTimestamp() * (1e9 / Stopwatch.Frequency));
        return ns - (ns >> SlowdownBits);
    }

    /// <summary>The command that starts a program under this timekeeper, in the network namespace of this process.</summary>
    /// <param name="offsetNs">From <see cref="OffsetOfNow"/>, plus the time that has passed for earlier processes of the same node.</param>
    public string[] Command(IReadOnlyList<string> command, long offsetNs) =>
        [Program.Path, _name, $"{offsetNs}", ExternalProgram.Locate(command[0]) ?? command[0], .. command.Skip(1)];

    /// <summary>Whether the program has begun to run.</summary>
    public bool TryConnect(TimeSpan timeout = default) =>
        (_connection ??= _listener.Poll(timeout, SelectMode.SelectRead) ? _listener.Accept() : null) is not null;

    /// <summary>Lets time pass, fires the timers on the way, and waits until the program is at rest.</summary>
    /// <param name="processorLimit">The wait ends when the program has used this much processor time without a rest.</param>
    /// <returns>Whether it rests.</returns>
    public bool Advance(long ns, TimeSpan processorLimit) => Ask(Request.Advance, ns, (long)processorLimit.TotalNanoseconds);

    /// <summary>
    /// Moves the clock. Timers that are due fire with the next <see cref="Advance"/>, after the program has come to rest.
    /// </summary>
    public void Jump(long ns) => Ask(Request.Jump, ns);

    /// <summary>Makes disk calls wait, or lets them go on. A thread that waits there is at rest.</summary>
    public void HoldDisk(DiskHold hold) => Ask(Request.HoldDisk, (long)hold);

    /// <summary>Lets the call of <see cref="HeldDiskCall"/> go on.</summary>
    public void ReleaseDiskCall() => Ask(Request.ReleaseDiskCall, 0);

    /// <summary>Ends the program, if it still runs.</summary>
    public void Dispose()
    {
        _connection?.Dispose();
        _listener.Dispose();
    }

    private bool Ask(Request request, long value, long limitNs = 0)
    {
        Span<long> reply = [0, 0];
        if (_connection is null || HasEnded)
            return true;
        _connection.Send(MemoryMarshal.AsBytes<long>([(long)request, value, limitNs]), SocketFlags.None, out _);
        HasEnded = _connection.Receive(MemoryMarshal.AsBytes(reply), SocketFlags.None, out _) <= 0;
        HeldDiskCall = reply[1] == 0 ? null : NameOfCall(reply[1]);
        return HasEnded || reply[0] != 0;
    }

    private static string NameOfCall(long number) => number switch
    {
        26 => "msync",
        74 => "fsync",
        75 => "fdatasync",
        82 or 264 or 316 => "rename",
        87 or 263 => "unlink",
        277 => "sync_file_range",
        _ => "sync",
    };

    /// <summary>Lets a program sleep for an hour.</summary>
    private static string? Probe()
    {
        if (!OperatingSystem.IsLinux() || RuntimeInformation.ProcessArchitecture != Architecture.X64)
            return "clocks can be controlled only on Linux on x86-64";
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
