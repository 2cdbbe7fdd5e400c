using System.ComponentModel;

namespace RaftTorture.Linux.Processes;

/// <summary>The signals that the harness sends to processes, by their numbers on Linux. An image may name any other.</summary>
internal enum Signal
{
    /// <summary>SIGKILL: ends the process at once, even if it is stopped.</summary>
    Kill = 9,

    /// <summary>SIGTERM: asks the process to shut down.</summary>
    Terminate = 15,

    /// <summary>SIGSTOP: stops the process.</summary>
    Stop = 19,

    /// <summary>SIGCONT: continues the process.</summary>
    Continue = 18,

    // A target file can name these in place of SIGTERM.
    User1 = 10,
    User2 = 12,
}

internal static class Signals
{
    private const int NoSuchProcess = 3, FirstRealTime = 34, LastRealTime = 64;

    /// <summary>The names of the signals 1 to 31 on Linux.</summary>
    private static readonly string[] Names =
    [
        "HUP", "INT", "QUIT", "ILL", "TRAP", "ABRT", "BUS", "FPE", "KILL", "USR1", "SEGV", "USR2", "PIPE", "ALRM", "TERM", "STKFLT",
        "CHLD", "CONT", "STOP", "TSTP", "TTIN", "TTOU", "URG", "XCPU", "XFSZ", "VTALRM", "PROF", "WINCH", "IO", "PWR", "SYS",
    ];

    extension(Signal signal)
    {
        /// <summary>Whether it asks a process to shut down.</summary>
        public bool IsGraceful => signal is not (Signal.Kill or Signal.Stop or Signal.Continue);

        /// <summary>Whether this process ignores the signal, as a shell's background job ignores SIGINT. Children inherit that.</summary>
        public bool IsIgnored => File.ReadLines("/proc/self/status").Select(line => line.Split('\t'))
            .Any(words => words is ["SigIgn:", var mask] && ((Convert.ToUInt64(mask, 16) >> (signal.Number - 1)) & 1) == 1);

        /// <summary>Sends the signal. Does nothing if the process is gone; the probe that follows will notice.</summary>
        /// <exception cref="PlatformNotSupportedException">Windows supports no signal but Kill.</exception>
        public void SendTo(int pid)
        {
            if (OperatingSystem.IsWindows())
                KillOnWindows(signal, pid);
            else if (Kill(pid, signal.Number) != 0 && Marshal.GetLastPInvokeError() is var error and not NoSuchProcess)
                throw new Win32Exception(error, $"kill({pid}, {signal}) failed");
        }

        /// <summary>The signal's number. Some signals have different numbers on Linux and on the BSDs, including macOS.</summary>
        public int Number => signal switch
        {
            _ when OperatingSystem.IsLinux() => (int)signal,
            Signal.User1 => 30,
            Signal.User2 => 31,
            Signal.Stop => 17,
            Signal.Continue => 19,
            _ => (int)signal,
        };

        /// <summary>Its name on Linux, such as <c>SIGTERM</c>.</summary>
        public string Name => (int)signal <= Names.Length ? $"SIG{Names[(int)signal - 1]}" : $"signal {(int)signal}";
    }

    /// <summary>Parses a stop signal in any form that Docker accepts: <c>SIGINT</c>, <c>int</c>, <c>2</c>, <c>SIGRTMIN+3</c>.</summary>
    /// <exception cref="FormatException">There is no such signal.</exception>
    public static Signal Parse(string text)
    {
        var name = text.ToUpperInvariant() is ['S', 'I', 'G', .. var rest] ? rest : text.ToUpperInvariant();
        var number = name switch
        {
            ['R', 'T', 'M', 'I', 'N', .. var offset] => FirstRealTime + ParseNumber(offset),
            ['R', 'T', 'M', 'A', 'X', .. var offset] => LastRealTime + ParseNumber(offset),
            _ => ParseNumber(name) ?? Array.IndexOf(Names, name) + 1,
        };
        return number is >= 1 and <= LastRealTime ? (Signal)number : throw new FormatException($"'{text}' is not a signal");

        static int? ParseNumber(string digits) =>
            digits == "" ? 0 : int.TryParse(digits, CultureInfo.InvariantCulture, out var parsed) ? parsed : null;
    }

    /// <summary>The id by which <see cref="SendTo"/> reaches the whole process group; the process itself if it leads no group.</summary>
    public static int GroupOf(int pid) => !OperatingSystem.IsWindows() && ProcessGroup(pid) == pid ? -pid : pid;

    [DllImport("libc", EntryPoint = "getpgid")]
    private static extern int ProcessGroup(int pid);

    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static extern int Kill(int pid, int signal);

    private static void KillOnWindows(Signal signal, int pid)
    {
        if (signal != Signal.Kill)
            throw new PlatformNotSupportedException($"Windows has no {signal}");
        try
        {
            using var process = Process.GetProcessById(pid);
            process.Kill();
        }
        catch (ArgumentException)
        {
            // The process is gone already.
        }
    }
}

/// <summary>Sends a signal to a process, and to its whole process group if it leads one. Does nothing if the process is gone.</summary>
/// <remarks>
/// The group matters because a node may be a script that starts a server. A kill reaches all descendants too. In a container only the first
/// process gets the stop signal, as with <c>docker stop</c>.
/// </remarks>
internal sealed record SendSignal(int Pid, Signal Signal) : KernelCommand
{
    /// <summary>Whether the process is the tracer of lockstep. Only its descendants get the signal then.</summary>
    public bool IsTracer { get; init; }

    protected override void Perform(KernelServices services)
    {
        try
        {
            if (!services.Get<RegisteredProcesses>().IsStillThere(Pid))
                return;

            // Descendants are listed first, because they get another parent when theirs dies.
            int[] pids = IsTracer ? [.. ProcessTree.Descendants(Pid)]
                : Signal == Signal.Kill ? [Pid, .. ProcessTree.Descendants(Pid)] : [Pid];
            foreach (var pid in pids)
                StopLock.Send(Signal, Signal.IsGraceful && ProcessTree.IsContainerInit(pid) ? pid : Signals.GroupOf(pid));
        }
        catch (Win32Exception refused)
        {
            throw new KernelException(refused.Message, refused);
        }
    }
}

/// <summary>Serializes all code that stops and continues processes. Code can be patched only while nobody else resumes the process.</summary>
internal static class StopLock
{
    private static readonly SemaphoreSlim Gate = new(1);

    /// <summary>Sends a signal. SIGSTOP and SIGCONT wait until no stopped process is being patched, but other signals need not.</summary>
    /// <remarks>A container stops and continues as a whole, because its init passes neither signal on.</remarks>
    public static void Send(Signal signal, int pid)
    {
        if (signal is Signal.Stop or Signal.Continue)
            Gate.Wait();
        try
        {
            signal.SendTo(pid);
            if (signal is Signal.Stop or Signal.Continue && ProcessTree.IsContainerInit(Math.Abs(pid)))
            {
                foreach (var descendant in ProcessTree.Descendants(Math.Abs(pid)))
                    signal.SendTo(descendant);
            }
        }
        finally
        {
            if (signal is Signal.Stop or Signal.Continue)
                Gate.Release();
        }
    }

    /// <summary>Delays the signals of others until <see cref="Leave"/>. Hold it for milliseconds only.</summary>
    public static Task EnterAsync(CancellationToken cancellation) => Gate.WaitAsync(cancellation);

    public static void Leave() => Gate.Release();
}
