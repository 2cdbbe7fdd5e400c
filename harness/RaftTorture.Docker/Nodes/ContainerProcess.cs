using System.Diagnostics;
using RaftTorture.Docker.Disks;
using RaftTorture.Linux.Processes;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Docker.Nodes;

/// <summary>A node in its container, from the start to the end.</summary>
internal sealed class ContainerProcess : INodeProcess
{
    /// <summary>The logging driver of all containers of a run. Every engine can read its logs back.</summary>
    public const string LogDriver = "json-file";

    /// <summary>
    /// Stands for the process id if the process exited at once. No process has this id, so signals reach nobody (0 would be the harness's
    /// own group).
    /// </summary>
    private const int NoPid = int.MaxValue;

    private static readonly TimeSpan LastOutputTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxEngineOutage = TimeSpan.FromSeconds(30);

    private readonly ContainerEngine _engine;
    private readonly NodeLog _log;
    private readonly MultiplexedStream? _output;
    private volatile IKernel? _shutdownKernel;

    /// <param name="container">The id of the started container.</param>
    /// <param name="pid">Its main process on the engine's machine; 0 if that has exited.</param>
    /// <param name="forgotten">When cancelled, it completes <see cref="Ended"/> even if the container still runs.</param>
    /// <param name="output">Its output since the start, which this disposes; null to read the engine's log.</param>
    public ContainerProcess(
        ContainerEngine engine, string container, long pid, NodeLog log, MultiplexedStream? output, CancellationToken forgotten)
    {
        (_engine, Container, _log, _output) = (engine, container, log, output);
        ServerPid = Pid = pid == 0 ? NoPid : (int)pid;
        Ended = EndAsync(forgotten);
    }

    public string Container { get; }

    public int Pid { get; }

    public int ServerPid { get; private set; }

    public DataLayout Data { get; init; } = DataLayout.Default;

    public string? ImageId { get; init; }

    public OperationSettings? StopSettings { get; init; }

    public bool IsPidItsOwn => false;

    public Task<int> Ended { get; }

    /// <summary>Whether the engine reported an OOM kill; null while the container runs.</summary>
    public bool? RanOutOfMemory { get; private set; }

    public bool IsAlive => !Ended.IsCompleted;

    public bool HasServed { get; set; }

    public bool IsEndExpected { get; set; }

    public bool IsPaused { get; set; }

    public string NetworkNamespace => $"/proc/{Pid}/ns/net";

    public string DataPath => $"/proc/{Pid}/root{Data.Path}";

    /// <summary>
    /// Reads how <c>docker stop</c> would stop a container. A negative timeout means none. A timeout of 0 becomes a second, in which the
    /// node can exit.
    /// </summary>
    public static OperationSettings ReadStopSettings(ContainerConfig? config, ContainerEngine engine) => new()
    {
        GivenStopSignal = config?.StopSignal is "" ? null : config?.StopSignal,
        GivenStopTimeoutSeconds = (int?)config?.StopTimeout?.TotalSeconds switch
        {
            < 0 or > OperationSettings.MaxStopTimeoutSeconds => OperationSettings.MaxStopTimeoutSeconds,
            0 => engine.ReportsUnsetTimeoutAsZero ? null : 1,
            var seconds => seconds,
        },
    };

    public async Task FindServerAsync(IKernel kernel, int port, CancellationToken cancellation) =>
        ServerPid = await kernel.AskAsync(new FindServer(Pid, port), cancellation);

    public void AwaitDescendants(IKernel kernel) => _shutdownKernel = kernel;

    private async Task<int> EndAsync(CancellationToken forgotten)
    {
        using var stopReading = CancellationTokenSource.CreateLinkedTokenSource(forgotten);
        var listening = ListenAsync(stopReading.Token);
        var code = await WaitAsync(forgotten);
        code = await _shutdownKernel.EndShutdownAsync(Pid, code);
        stopReading.CancelAfter(LastOutputTimeout);
        await listening;
        _log.Write($"-- container {Container[..12]} ended with code {code}{(RanOutOfMemory == true ? ", out of memory" : "")}");
        return code;
    }

    private async Task ListenAsync(CancellationToken cancellation)
    {
        try
        {
            var all = new ContainerLogsParameters { Follow = true, ShowStdout = true, ShowStderr = true };
            using var output = _output ?? await _engine.Api.Containers.GetContainerLogsAsync(Container, all, cancellation);
            await using var lines = new LineSplitter(_log.Write);
            await using var errors = new LineSplitter(_log.Write);
            await output.CopyOutputToAsync(lines, lines, errors, cancellation);
        }
        catch (Exception lost) when (lost.IsOfEngine())
        {
            _log.Write($"-- the rest of the log of container {Container[..12]} was lost: {lost.InOneLine()}");
        }
        catch (OperationCanceledException)
        {
            // The engine kept the log open after the exit. Everything that it sent has been written.
        }
    }

    /// <summary>Waits for the container to exit. It retries if the engine is briefly unavailable, for example during its restart.</summary>
    private async Task<int> WaitAsync(CancellationToken forgotten)
    {
        long? lost = null;
        while (!forgotten.IsCancellationRequested && (lost is not { } since || Stopwatch.GetElapsedTime(since) < MaxEngineOutage))
        {
            try
            {
                var end = await _engine.Api.Containers.WaitContainerAsync(Container, forgotten);
                RanOutOfMemory = await IsKnownToLackMemoryAsync(forgotten);
                return (int)end.StatusCode;
            }
            catch (DockerContainerNotFoundException)
            {
                return NodeExit.UnknownCode;
            }
            catch (EngineException) when (_engine.Watchdog.Lost.IsCancellationRequested)
            {
                // The node may still be running, so it must not be reported as exited.
                await Task.Delay(Timeout.Infinite, forgotten).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (Exception lostSight) when (lostSight.IsOfEngine())
            {
                lost ??= Stopwatch.GetTimestamp();
                await Task.Delay(RetryInterval, forgotten).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (OperationCanceledException)
            {
            }
        }

        return NodeExit.UnknownCode;
    }

    /// <summary>
    /// Whether the engine reports an OOM kill. False if the container is already removed, which does not affect the exit code.
    /// </summary>
    private async Task<bool> IsKnownToLackMemoryAsync(CancellationToken forgotten)
    {
        try
        {
            return (await _engine.Api.Containers.InspectContainerAsync(Container, forgotten)).State!.OOMKilled;
        }
        catch (Exception gone) when (gone.IsOfEngine() || gone is OperationCanceledException)
        {
            return false;
        }
    }
}
