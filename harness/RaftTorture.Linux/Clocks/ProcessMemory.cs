using System.Diagnostics;
using RaftTorture.Linux.Disks;
using RaftTorture.Linux.Processes;
using RaftTorture.Linux.Programs;

namespace RaftTorture.Linux.Clocks;

/// <summary>The memory of another process, through <c>/proc/PID/mem</c>. Writes also reach pages that are read-only for the process itself.</summary>
internal sealed class ProcessMemory : IDisposable
{
    private static readonly EmbeddedProgram Writer = new("Clocks.writer.x86-64");

    private readonly int _pid;
    private readonly SafeFileHandle _file;

    /// <exception cref="KernelException">The process is gone, or its memory is not accessible.</exception>
    public ProcessMemory(int pid)
    {
        _pid = pid;
        _file = Try("opened", () => File.OpenHandle($"/proc/{pid}/mem", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite));
    }

    public byte[] Read(long address, int count)
    {
        var bytes = new byte[count];
        var read = Try("read", () => RandomAccess.Read(_file, bytes, address));
        return read == count ? bytes : throw new KernelException($"only {read} of {count} bytes of process {_pid} could be read");
    }

    /// <remarks>
    /// This calls the system directly. After an exit or an exec each write takes 0 bytes, and <see cref="RandomAccess"/> would retry for
    /// ever.
    /// </remarks>
    public void Write(long address, byte[] bytes)
    {
        var written = SystemCalls.WriteAt(_file, bytes, bytes.Length, address);
        if (written < 0)
            WriteAsTracer(address, bytes);
        else if (written != bytes.Length)
            throw new KernelException($"only {written} of {bytes.Length} bytes of process {_pid} could be written");
    }

    /// <summary>Writes through <c>writer.c</c>, because from Linux 7.1 only a tracer may write to read-only pages.</summary>
    public void WriteAsTracer(long address, byte[] bytes)
    {
        var wasStopped = ProcStat.Read(_pid) is { IsStopped: true };
        string[] arguments = [$"{_pid:x}", $"{address:x}", Convert.ToHexStringLower(bytes)];
        var error = Process.Run(new ProcessStartInfo(Writer.Path, arguments) { StandardInputHandle = _file }).ExitCode;
        if (error != 0)
        {
            throw new KernelException(
                $"the memory of process {_pid} cannot be written: {Marshal.GetPInvokeErrorMessage(error)} "
                + "(it exited, has another tracer, or the kernel forbids it with PROC_MEM_NO_FORCE or kernel.yama.ptrace_scope)");
        }

        // A paused process wakes for a moment when its tracer leaves. The next change would take it for running, and resume it.
        if (wasStopped)
            SpinWait.SpinUntil(() => ProcStat.Read(_pid) is not { State: 'R' or 't' }, TimeSpan.FromSeconds(1));
    }

    /// <summary>The address and size of its vDSO.</summary>
    /// <exception cref="KernelException">The process is gone, or has no vDSO.</exception>
    public (long Address, int Bytes) FindVdso()
    {
        var line = Try("mapped", () => File.ReadLines($"/proc/{_pid}/maps").FirstOrDefault(line => line.EndsWith("[vdso]", StringComparison.Ordinal)))
            ?? throw new KernelException($"process {_pid} has no vDSO");
        var range = line[..line.IndexOf(' ')].Split('-').Select(end => long.Parse(end, NumberStyles.HexNumber, CultureInfo.InvariantCulture)).ToArray();
        return (range[0], (int)(range[1] - range[0]));
    }

    public void Dispose() => _file.Dispose();

    private T Try<T>(string what, Func<T> attempt)
    {
        try
        {
            return attempt();
        }
        catch (Exception gone) when (gone is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new KernelException($"process {_pid} is gone", gone);
        }
        catch (UnauthorizedAccessException refused)
        {
            throw new KernelException(
                $"the memory of process {_pid} may not be {what}: it needs the same user, or CAP_SYS_PTRACE and kernel.yama.ptrace_scope below 2", refused);
        }
        catch (IOException refused)
        {
            throw new KernelException($"the memory of process {_pid} cannot be {what}: {refused.Message}", refused);
        }
    }
}
