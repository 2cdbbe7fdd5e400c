using System.Net;
using RaftTorture.Linux.Processes;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.WorldKit;

/// <summary>A node without a real process. The test decides when and how its processes exit, and whether they answer.</summary>
internal sealed class PaperNode : INode, IStarter
{
    private int _processes;

    public PaperNode() => Begin();

    public string Id => "n1";

    public NodeEndpoint Endpoint { get; } = new("n1", IPAddress.Loopback, "/data");

    public PaperProcess Process { get; private set; } = null!;

    INodeProcess? INode.Process => Process;

    /// <summary>Called with each new process and its number. The initial process is number 1.</summary>
    public Action<int, PaperProcess> OnLaunch { get; set; } = (_, _) => { };

    public Func<bool> Serves { get; set; } = () => true;

    /// <summary>Whether it answers even when it is dead, as if another process had its address.</summary>
    public bool IsGhost { get; set; }

    /// <summary>Whether a kill makes the process exit at once. Otherwise the test decides when it exits.</summary>
    public bool EndsAtOnce { get; init; } = true;

    public bool IsRunning => Process is { IsAlive: true, IsPaused: false };

    public INodeApi Api => throw new NotSupportedException();

    public IAdminApi Admin => throw new NotSupportedException();

    public IReadOnlyDictionary<string, INode> Alone => new Dictionary<string, INode> { [Id] = this };

    public Task<bool> IsHealthyAsync(CancellationToken cancellation) => Task.FromResult((Process.IsAlive || IsGhost) && Serves());

    /// <summary>The signals that it was sent, in order.</summary>
    public List<Signal> Received { get; } = [];

    public Task SendAsync(Signal signal, CancellationToken cancellation)
    {
        Received.Add(signal);
        if (signal == Signal.Kill && EndsAtOnce)
            Process.End(128 + 9);
        return Task.CompletedTask;
    }

    public Task<bool?> IsStoppedAsync(CancellationToken cancellation) => Task.FromResult<bool?>(false);

    public Task LaunchAsync(INode node, StartHow how, CancellationToken cancellation)
    {
        Begin();
        return Task.CompletedTask;
    }

    public Task<TimeSpan> BecomeReadyAsync(INode node, CancellationToken cancellation)
    {
        if (!Process.IsAlive || !Serves())
            throw new ClusterException("n1 did not serve");
        Process.HasServed = true;
        return Task.FromResult(TimeSpan.Zero);
    }

    private void Begin()
    {
        Process = new PaperProcess(1_000_000_000 + ++_processes);
        OnLaunch(_processes, Process);
    }
}

/// <summary>A fake process that exits when a test says so.</summary>
internal sealed class PaperProcess(int pid) : INodeProcess
{
    private readonly TaskCompletionSource<int> _end = new();

    public int Pid => pid;

    public bool IsAlive => !Ended.IsCompleted;

    public Task<int> Ended => _end.Task;

    public bool HasServed { get; set; }

    public bool IsEndExpected { get; set; }

    public bool IsPaused { get; set; }

    public string NetworkNamespace => "/proc/self/ns/net";

    public string DataPath => "/data";

    public OperationSettings? StopSettings { get; set; }

    public void End(int code) => _end.TrySetResult(code);

    public void EndIf(bool isIt, int code)
    {
        if (isIt)
            End(code);
    }
}
