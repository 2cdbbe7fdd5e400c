using RaftTorture.Kv.Api;
using RaftTorture.Linux.Disks;
using RaftTorture.Running.Files;
using RaftTorture.Running.Lockstep;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Worlds;

/// <summary>A node with its endpoint, its log, the way it was last started, and its current process. The object stays the same across restarts.</summary>
internal sealed class WorldNode : INode, IDisposable
{
    private const int BrokenPipeCode = 128 + 13;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(5);

    private readonly ISystem _system;
    private readonly IReadOnlyList<NodeEndpoint> _all;
    private readonly IKernel _kernel;
    private volatile INodeProcess? _lastAnswering, _leaving;

    /// <param name="all">The initial members of the cluster, including this node.</param>
    public WorldNode(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all, ISystem system, IKernel kernel, string logDirectory)
    {
        (Endpoint, _all, _system, _kernel) = (endpoint, all, system, kernel);
        Directory.CreateDirectory(logDirectory);
        Log = new NodeLog(Path.Combine(logDirectory, "node.log"))
        {
            Echo = line => Logged?.Invoke(Id, line),
            IsExcused = line => How.IsDamaged || (IsLeaving && !LogsVerdict.IsPanic(line))
                || (Process is { IsAlive: true, IsEndExpected: true } && !(Process == Stopped.Process && LogsVerdict.IsPanic(line))),
        };
    }

    /// <summary>Receives the node's id and each line that it logs.</summary>
    public Action<string, string>? Logged { get; init; }

    public NodeEndpoint Endpoint { get; }

    public string Id => Endpoint.Node;

    public NodeLog Log { get; }

    public INodeProcess? Process { get; private set; }

    /// <summary>How to start the node. All values are set.</summary>
    public StartHow How { get; private set; } = new(Joins: false, IsOtherVersion: false);

    /// <summary>Whether its process runs, and may exit because it is being removed.</summary>
    public bool IsLeaving => _leaving is { IsAlive: true };

    /// <summary>The command of its first start; null before that.</summary>
    public NodeLaunch? FirstLaunch { get; set; }

    public bool RunsOtherVersion => How.IsOtherVersion is true;

    public bool IsRunning => Process is { IsAlive: true, IsPaused: false };

    /// <exception cref="InvalidOperationException">The system accepts no administrative requests.</exception>
    public INodeApi Api => Operated.ApiOf(Endpoint, _all);

    /// <inheritdoc cref="Api"/>
    public IAdminApi Admin => Operated.AdminOf(Endpoint, _all);

    public INodeProcess? LastReady { get; private set; }

    private IOperatedSystem Operated =>
        _system as IOperatedSystem ?? throw new InvalidOperationException($"{_system.Name} has no operator");

    /// <summary>The process to which the harness sent SIGKILL. Any exit other than by that signal is unexpected.</summary>
    private INodeProcess? Killed { get; set; }

    /// <summary>The healthy process that the harness has asked to shut down. It may exit and log errors, but it must not crash.</summary>
    private (INodeProcess? Process, Signal Signal) Stopped { get; set; }

    public Task<bool> IsHealthyAsync(CancellationToken cancellation) => _system.IsReadyAsync(Endpoint, cancellation);

    public void Remember(StartHow how) =>
        How = new StartHow(how.Joins ?? How.Joins, how.IsOtherVersion ?? How.IsOtherVersion, how.IsDamaged || How.IsDamaged);

    public void AllowCleanExit() => _leaving = Process;

    public void Begin(INodeProcess process)
    {
        process.IsEndExpected |= How.IsDamaged;
        Process = process;
    }

    /// <summary>Waits until the current process is ready.</summary>
    /// <returns>The time since the call.</returns>
    /// <exception cref="ClusterException">The process exited, was not ready in time, or another process answers.</exception>
    public async Task<TimeSpan> BecomeReadyAsync(TimeSpan patience, CancellationToken cancellation)
    {
        var process = Process ?? throw new ClusterException($"node {Id} was never launched");
        var (start, before) = (StepClock.Now, process.ReadProcessorTime());
        while (process.IsAlive && HasTimeLeft(StepClock.Now - start))
        {
            if (await IsHealthyAsync(cancellation))
            {
                await VerifyOwnPidAsync(process, cancellation);
                await process.FindServerAsync(_kernel, Endpoint.ListenPortOf(_system.PeerPort), cancellation);
                (process.HasServed, LastReady) = (true, process);
                return StepClock.Now - start;
            }

            await StepClock.DelayAsync(PollInterval, cancellation);
        }

        var why = process.IsAlive
            ? $"did not serve on {_system.ReadyAddressOf(Endpoint)} within {patience.TotalSeconds} s; {Log.ShortTail}"
            : $"ended with code {await process.Ended} before it was ready; {Log.Tail}";
        throw new ClusterException($"node {Id} {why}")
        {
            HasNodeEnded = !process.IsAlive,
            IsStillStarting = process.IsAlive,
            Log = Log.LastLines,
            Crash = process.IsAlive ? null : Log.FindCrash(await process.Ended),
        };

        // The time in which the node waited for a core does not count, because a busy machine is not the node's fault.
        bool HasTimeLeft(TimeSpan elapsed) => elapsed < patience
            || (!StepClock.IsInUse && (process.ReadProcessorTime() - before).WithoutWaits(elapsed) < patience);
    }

    public async Task SendAsync(Signal signal, CancellationToken cancellation)
    {
        if (Process is not { IsAlive: true } process)
            return;
        if (signal == Signal.Kill && !process.IsEndExpected)
            Killed = process;
        if (signal.IsGraceful && !process.IsEndExpected)
            Stopped = (process, signal);
        process.IsEndExpected |= signal == Signal.Kill || signal.IsGraceful;
        process.IsPaused = signal == Signal.Stop;
        await _kernel.AskAsync(new SendSignal(process.Pid, signal), cancellation);
    }

    public async Task<AdminReply> LeaveAsync(Signal signal, bool isTraced, CancellationToken cancellation)
    {
        if (Process is not { IsAlive: true } process)
            return new AdminReply.Refused($"{Id} is down, and cannot get {signal.Name}");
        if (Stopped.Process == process)
            return new AdminReply.Ok();
        (Stopped, process.IsEndExpected) = ((process, signal), true);
        await _kernel.AskAsync(new BeginShutdown(process.Pid, Timeout.InfiniteTimeSpan), CancellationToken.None);
        process.AwaitDescendants(_kernel);
        await _kernel.AskAsync(new SendSignal(process.Pid, signal) { IsTracer = isTraced }, cancellation);
        return new AdminReply.Ok();
    }

    /// <summary>Records whether the node answers a status query, which shows that it has served since its start.</summary>
    public async Task<NodeStatus?> WatchStatusAsync(Task<NodeStatus?> asking)
    {
        var process = Process;
        var status = await asking;
        if (status is not null)
            _lastAnswering = process;
        return status;
    }

    /// <summary>Whether a restarted process has answered no status query, unlike an earlier one. An open port proves no start.</summary>
    public bool NeverServedAgain(INodeProcess process) => _lastAnswering is { } last && last != process;

    public async Task<bool?> IsStoppedAsync(CancellationToken cancellation) =>
        Process is { } process ? (await _kernel.AskAsync(new LookAtProcess(process.ServerPid), cancellation)).IsStopped : null;

    /// <summary>Whether the node runs and waits for its standard input; false if its machine does not answer.</summary>
    public async Task<bool> WaitsForInputAsync(CancellationToken cancellation) =>
        Process is { IsAlive: true } process && await _kernel.TryAskAsync(new LookAtInput(process.Pid), cancellation);

    /// <summary>Measures the node's current resource usage; null if it is down, or if its machine does not answer.</summary>
    public async Task<ResourceSample?> SampleAsync(long nowNs, bool isTraced, CancellationToken cancellation)
    {
        if (Process is not { IsAlive: true } process)
            return null;
        var usage = await _kernel.TryAskAsync(new MeasureUsage(process.Pid, process.DataPath) { IsTracer = isTraced }, cancellation);
        return usage?.ToSample(nowNs, Id);
    }

    /// <summary>Finds the files that the node has written lately; null if it is down, or if they cannot be read.</summary>
    /// <param name="callLog">Null unless the node runs under the tracer.</param>
    public async Task<WrittenFiles?> FindWrittenFilesAsync(TimeSpan within, string? callLog, CancellationToken cancellation)
    {
        if (Process is not { IsAlive: true } process)
            return null;
        var request = new FindWrittenFiles(process.Pid, process.DataPath, RunDirectory.TraceName, within) { CallLog = callLog };
        return await _kernel.TryAskAsync(request, cancellation);
    }

    /// <summary>
    /// Whether a process exited unexpectedly: it had been ready or it crashed, and the harness did not stop it. A process may exit by
    /// itself just before a kill, which the exit code shows. After a fault that may crash a correct node, such as a failing disk, only
    /// SIGSEGV is unexpected.
    /// </summary>
    public bool IsSurprise(INodeProcess process, int code) => code == MemoryErrors.SegfaultCode || HasCrashedInShutdown(process, code)
        || (((process.HasServed && process != _leaving) || NodeExit.IsCrash(code))
            && (!process.IsEndExpected || (ReferenceEquals(process, Killed) && code != process.KilledCode)));

    /// <summary>
    /// Kills the current process, paused or not, and waits for it to exit. If that takes too long, the world's cleanup must kill it.
    /// </summary>
    public async Task EndAsync()
    {
        if (Process is not { } process)
            return;
        try
        {
            await SendAsync(Signal.Kill, CancellationToken.None);
            await process.Ended.WaitAsync(ExitTimeout);
        }
        catch (Exception deaf) when (deaf is KernelException or TimeoutException)
        {
            // A failure must not prevent the cleanup of the other nodes.
        }
    }

    /// <summary>Releases its log. The process must have exited.</summary>
    public void Dispose() => Log.Dispose();

    /// <summary>
    /// Whether the process crashed during a requested shutdown. Dying of the stop signal does not count. Nor does SIGPIPE, because the stop
    /// signal also kills a reader such as <c>tee</c>.
    /// </summary>
    private bool HasCrashedInShutdown(INodeProcess process, int code) =>
        process == Stopped.Process && NodeExit.IsCrash(code) && code != 128 + Stopped.Signal.Number && code != BrokenPipeCode;

    /// <summary>Checks that the started process is the node, and not a script that runs it.</summary>
    private async Task VerifyOwnPidAsync(INodeProcess process, CancellationToken cancellation)
    {
        if (process.IsPidItsOwn && _system is IOperatedSystem && await Api.StatusAsync(cancellation) is { Pid: > 0 and var pid } && pid != process.Pid)
        {
            throw new ClusterException(
                $"node {Id} answers as pid {pid} but was started as pid {process.Pid}, so a fault would miss it: "
                + $"let the script `exec` the node; {Log.ShortTail}");
        }
    }
}
