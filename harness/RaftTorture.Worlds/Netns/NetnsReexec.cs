using System.Globalization;
using System.IO.Pipes;
using System.Reflection;
using System.Runtime.InteropServices;

namespace RaftTorture.Worlds.Netns;

/// <summary>
/// Moves the harness into new namespaces by restarting this program inside them with the same arguments. There it is the first process of a PID namespace. When
/// it ends, even by SIGKILL, the kernel ends all processes that it started.
/// </summary>
/// <remarks>A running .NET process cannot enter a user namespace, because it has several threads. A new process is required.</remarks>
public static class NetnsReexec
{
    /// <summary>
    /// The environment variable that holds the name of the original network namespace. Comparing names detects a variable that was set by
    /// hand or inherited by another process.
    /// </summary>
    private const string Marker = "RAFTTORTURE_NETNS_OUTSIDE";

    private const string OwnerVariable = "RAFTTORTURE_NETNS_OWNER";

    private const string OwnNetwork = "/proc/self/ns/net";

    /// <summary>The environment variables that only the harness needs.</summary>
    internal static string[] Variables => [Marker, OwnerVariable, NetnsOuterProcess.ReadyPipe];

    /// <summary>Whether this process already runs in the new namespaces.</summary>
    public static bool IsInside => Environment.GetEnvironmentVariable(Marker) is { } outside && outside != NetworkName();

    /// <summary>
    /// Identifies the outer process whose exit kills this one, as <c>PID namespace:id:start time</c>. Null if this process is not inside.
    /// </summary>
    public static string? Owner => IsInside ? Environment.GetEnvironmentVariable(OwnerVariable) : null;

    /// <summary>Whether a user other than root created the namespaces. They then have only that one user, and no loop devices.</summary>
    public static bool IsWithoutRoot => File.ReadAllText("/proc/self/uid_map").Trim().EndsWith(" 1", StringComparison.Ordinal);

    public static string PidNamespace => string.Concat((new FileInfo("/proc/self/ns/pid").LinkTarget ?? "").Where(char.IsAsciiDigit));

    /// <summary>Restarts the program in new namespaces and exits with its exit code. Returns only if the process is already inside.</summary>
    /// <remarks>Only raft-torture may call it, because a test host cannot safely be started again with its own arguments.</remarks>
    /// <exception cref="ClusterException">Namespaces are not available. The message says what is missing and how to install or enable it.</exception>
    public static void Enter()
    {
        if (IsInside)
            return;
        var command = OwnCommand();
        var (ability, arguments) = new NetnsAbility().Probe();
        if (!ability.Works)
            throw new ClusterException($"the netns world is not available: {ability.Words}; {ability.Remedy}");
        Environment.Exit(NetnsOuterProcess.Run(CreateStart([.. arguments, .. command])));
    }

    /// <summary>Reports to the outer process that this one handles termination signals from now on. Does nothing outside.</summary>
    public static void AcceptSignals()
    {
        if (!IsInside || Environment.GetEnvironmentVariable(NetnsOuterProcess.ReadyPipe) is not { } handle)
            return;
        Environment.SetEnvironmentVariable(NetnsOuterProcess.ReadyPipe, null);
        using var pipe = new AnonymousPipeClientStream(PipeDirection.Out, handle);
        pipe.WriteByte(1);
    }

    /// <summary>
    /// Sets the environment variables by which a process that is started in new namespaces knows that it <see cref="IsInside"/>. If this
    /// process is killed, the new one and everything inside dies too.
    /// </summary>
    public static void Mark(ProcessStartInfo start)
    {
        if (OperatingSystem.IsLinux())
            start.KillOnParentExit = true;
        start.Environment[Marker] = NetworkName();
        start.Environment[OwnerVariable] = $"{PidNamespace}:{Environment.ProcessId}:{ProcessIdentity.Own.Started}";
    }

    /// <summary>Makes a child harness create its own namespaces, even if this process is already inside some.</summary>
    public static void Detach(ProcessStartInfo start) => start.Environment.Remove(Marker);

    private static string? NetworkName() => File.ResolveLinkTarget(OwnNetwork, returnFinalTarget: false)?.Name;

    /// <summary>The command that started this program: <c>dotnet</c> with its assembly, or its own executable.</summary>
    private static string[] OwnCommand()
    {
        var assembly = Assembly.GetEntryAssembly();
        if (assembly?.GetName().Name != "raft-torture" || Environment.ProcessPath is not { } path)
            throw new ClusterException("the netns world can only be entered by raft-torture itself: run it as a program of its own");
        var isHost = Path.GetFileNameWithoutExtension(path) == "dotnet";
        return [path, .. isHost ? [assembly.Location] : Array.Empty<string>(), .. Environment.GetCommandLineArgs().Skip(1)];
    }

    private static ProcessStartInfo CreateStart(IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo("unshare", arguments);
        Mark(start);

        // Turn off the runtime's diagnostic sockets, which would remain if the harness is killed. Diagnostic tools cannot find a process in
        // another PID namespace anyway.
        start.Environment.TryAdd("DOTNET_EnableDiagnostics_IPC", "0");
        start.Environment.TryAdd("DOTNET_EnableDiagnostics_Debugger", "0");
        return start;
    }
}

/// <summary>The outer harness process. It forwards signals to the harness inside the namespaces, and exits with its exit code.</summary>
/// <remarks>
/// It cannot simply exec <c>unshare</c>, which blocks termination signals and does not forward them. A shell does not help either: its background processes
/// ignore Ctrl-C or lose access to the terminal.
/// </remarks>
internal static class NetnsOuterProcess
{
    /// <summary>The variable with the pipe on which the inner harness reports that it handles signals.</summary>
    public const string ReadyPipe = "RAFTTORTURE_NETNS_READY";

    /// <summary>The exit code of an interrupted run: unknown.</summary>
    private const int Interrupted = 2;

    /// <summary>Starts the inner harness and waits for it to exit.</summary>
    /// <param name="start">The command, which must end up as <c>unshare</c>.</param>
    /// <returns>Its exit code; 128 + n if signal n ended it.</returns>
    /// <remarks>
    /// The first process of a PID namespace ignores signals for which it has no handler yet. An early signal therefore kills it instead,
    /// which is safe because it has not created anything yet.
    /// </remarks>
    public static int Run(ProcessStartInfo start)
    {
        using var pipe = new AnonymousPipeServerStream(PipeDirection.In, HandleInheritability.Inheritable);
        start.Environment[ReadyPipe] = pipe.GetClientHandleAsString();
        var started = new TaskCompletionSource<Process>();
        var ready = Task.Factory.StartNew(pipe.ReadByte, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        var isKilled = false;
        PosixSignalRegistration[] signals = [.. TerminationSignals.Select(each => PosixSignalRegistration.Create(each, signal =>
        {
            signal.Cancel = true;
            if (ready.IsCompleted)
            {
                Forward(started.Task.Result.Id);
                return;
            }

            Volatile.Write(ref isKilled, true);
            started.Task.Result.Kill(entireProcessTree: true);
        }))];
        var unshare = Process.Start(start)!;
        started.SetResult(unshare);
        pipe.DisposeLocalCopyOfClientHandle();
        unshare.WaitForExit();
        foreach (var signal in signals)
            signal.Dispose();
        if (!Volatile.Read(ref isKilled))
            return unshare.ExitCode;
        Console.Error.WriteLine("raft-torture: interrupted before the cluster was up");
        return Interrupted;
    }

    private static PosixSignal[] TerminationSignals => [PosixSignal.SIGTERM, PosixSignal.SIGINT, PosixSignal.SIGHUP];

    /// <summary>
    /// Forwards any termination signal as SIGTERM, because the harness treats them all alike. After Ctrl-C the inner harness also gets the
    /// terminal's own signal, and counts two in quick succession as one.
    /// </summary>
    private static void Forward(int unshare)
    {
        foreach (var inside in ChildrenOf(unshare))
            Signal.Terminate.SendTo(inside);
    }

    /// <summary>Finds child processes by scanning /proc, because not every kernel lists the children of a process.</summary>
    private static IEnumerable<int> ChildrenOf(int parent) =>
        KernelFiles.ListProcesses().Where(pid => ProcStat.Read(pid)?.Parent == parent);
}
