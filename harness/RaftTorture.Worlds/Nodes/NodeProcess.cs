namespace RaftTorture.Worlds.Nodes;

/// <summary>One run of a node as a process.</summary>
internal sealed class NodeProcess : INodeProcess
{
    /// <summary>How long the children of a node that has failed may go on writing to its log.</summary>
    private static readonly TimeSpan LastOutputTimeout = TimeSpan.FromMilliseconds(500);

    private readonly Process _process;
    private volatile IKernel? _shutdownKernel;

    /// <param name="process">A started process with all three standard streams redirected.</param>
    /// <param name="listenAsync">Reads its standard output instead of the log; null to log it.</param>
    public NodeProcess(Process process, NodeLog log, string dataPath, Func<StreamReader, Task>? listenAsync = null)
    {
        _process = process;
        DataPath = dataPath;
        Pid = process.Id;
        Identity = ProcessIdentity.Of(Pid);
        Ended = EndAsync(log, listenAsync ?? log.CopyAsync);
    }

    public int Pid { get; }

    public string DataPath { get; }

    public string NetworkNamespace { get; init; } = "/proc/self/ns/net";

    public bool IsPidItsOwn { get; init; } = true;

    /// <summary>Its identity for the run registry; null if it exited immediately.</summary>
    public ProcessIdentity? Identity { get; }

    public Task<int> Ended { get; }

    public bool IsAlive => !Ended.IsCompleted;

    /// <summary>On Windows the code that <see cref="Process.Kill()"/> sets.</summary>
    public int KilledCode => OperatingSystem.IsWindows() ? -1 : 128 + 9;

    public bool HasServed { get; set; }

    public bool IsEndExpected { get; set; }

    public bool IsPaused { get; set; }

    /// <summary>
    /// Whether the process exited unexpectedly: it had been ready or it crashed, and the harness did not kill it. A process that exits
    /// before it is ready, such as a node that refuses a damaged log, is reported as a failed start instead. A process may also exit by
    /// itself just before a kill, which the exit code shows.
    /// </summary>
    public bool IsSurprise(int code) => (HasServed || NodeExit.IsCrash(code)) && (!IsEndExpected || code != KilledCode);

    public ProcessorTime ReadProcessorTime() => OperatingSystem.IsLinux() ? ProcessorTime.Read(Pid) : default;

    public void AwaitDescendants(IKernel kernel) => _shutdownKernel = kernel;

    /// <summary>Awaits a step of the launch. If that fails, the process is killed, because the caller never gets its handle.</summary>
    public async Task KillIfFailsAsync(Task step)
    {
        try
        {
            await step;
        }
        catch
        {
            Signal.Kill.SendTo(Pid);
            throw;
        }
    }

    private async Task<int> EndAsync(NodeLog log, Func<StreamReader, Task> listenAsync)
    {
        var output = Task.WhenAll(listenAsync(_process.StandardOutput), log.CopyAsync(_process.StandardError));
        await _process.WaitForExitAsync();
        var code = await _shutdownKernel.EndShutdownAsync(Pid, _process.ExitCode);

        // A child that outlives a failed node keeps its output open, and would hide its exit. So its group is killed, as in a container.
        if (code != 0 && !OperatingSystem.IsWindows() && !await output.EndsWithinAsync(LastOutputTimeout))
            Signal.Kill.SendTo(-Pid);
        await output;
        Identity?.RemoveDiagnosticFiles();
        log.Write($"{NodeLog.EndOf}{Pid} ended with code {code}");
        _process.Dispose();
        return code;
    }
}
