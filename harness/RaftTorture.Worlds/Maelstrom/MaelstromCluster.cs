using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios;
using RaftTorture.Scenarios.Masking;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Worlds.Faults;
using RaftTorture.Worlds.Network;

namespace RaftTorture.Worlds.Maelstrom;

/// <summary>
/// The <c>maelstrom</c> world: programs in any language that speak Maelstrom's protocol on standard input and output. The harness is their network.
/// </summary>
public sealed class MaelstromCluster : ICluster
{
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly MaelstromSetup _setup;
    private readonly MessageNetwork _network;
    private readonly NetworkInjector _networkFaults;
    private readonly KillInjector _kills;
    private readonly IRpcs _rpcs;
    private readonly ProtocolMistakes _mistakes = new();
    private readonly ImmutableSortedDictionary<string, MaelstromNode> _nodes;
    private readonly ConcurrentQueue<string> _notices = new();
    private readonly ConcurrentQueue<NodeExit> _unexpectedExits = new();
    private readonly ConcurrentBag<Task> _watches = [];
    private bool _isDisposed;

    /// <summary>Creates directories and the network. Starts no process.</summary>
    internal MaelstromCluster(MaelstromSetup setup)
    {
        _setup = setup;
        var plan = setup.Plan;
        _rpcs = RpcCatalog.Of(plan.Workload);
        var random = new SeededRandom(plan.Seed).Fork("messages");
        _network = new MessageNetwork(Latency.Of(plan), random)
        {
            Sent = LoggerFor(MessageLogKinds.Sent, "send"),
            Received = LoggerFor(MessageLogKinds.Received, "recv"),
        };
        Services.Connect(_network, random.Fork("services"));
        _nodes = plan.Nodes.ToImmutableSortedDictionary(
            id => id, id => new MaelstromNode(id, setup, _network, _rpcs, _mistakes), StringComparer.Ordinal);
        _networkFaults = new NetworkInjector(
            _network, KernelNetwork.LinksBetween(plan.Nodes), static (network, faults) => network.Faults = faults);
        _kills = new KillInjector(async (node, cancellation) => await StartNodeAsync((MaelstromNode)node, cancellation));
    }

    public IReadOnlyList<string> Nodes => _setup.Plan.Nodes;

    public ImmutableArray<string> Operations => _rpcs.Operations;

    public bool TellsStatus => false;

    public IReadOnlyList<string> Notices =>
        [.. _notices, .. _mistakes.Sentences, .. _nodes.Values.Where(node => node.Unfinished is not null).Select(node => $"node {node.Id} {node.Unfinished}")];

    public IReadOnlyList<NodeExit> UnexpectedExits => [.. _unexpectedExits];

    public string? WhyUnsupported(FaultKind kind) => WhyNot(kind);

    /// <exception cref="PlanException">The plan names no program.</exception>
    /// <exception cref="ClusterException">The program is missing.</exception>
    public static PreparedWorld Open(Plan plan)
    {
        if (plan.System == Plan.ReferenceSystem)
            throw new PlanException("the maelstrom world runs programs that speak Maelstrom's protocol: name one with --bin");
        var isName = Path.GetFileName(plan.System) == plan.System;
        if (!isName && !File.Exists(plan.System))
            throw new ClusterException($"program {plan.System} is missing: check --bin");
        string[] command = [File.Exists(plan.System) ? Path.GetFullPath(plan.System) : plan.System, .. plan.NodeArguments];
        var shown = string.Join(' ', Secrets.Known.Show(command));
        return new PreparedWorld(shown, WhyNot, (runDirectory, runId) => new MaelstromCluster(new(plan, command, runDirectory, runId)));
    }

    /// <inheritdoc cref="ICluster.WhyUnsupported"/>
    public static string? WhyNot(FaultKind kind) => FindLack(kind) is { } lack ? $"{lack.Words}: {lack.Remedy}" : null;

    /// <returns>Null if this world can inject that kind of fault.</returns>
    public static Ability? FindLack(FaultKind kind) => kind switch
    {
        FaultKind.Pause when OperatingSystem.IsWindows() =>
            Ability.Missing("Windows cannot pause a process (SIGSTOP is POSIX)", WorldCatalog.AdviceToOmit("pause")),
        FaultKind.Partition or FaultKind.Packet or FaultKind.Kill or FaultKind.Pause => null,
        _ => Ability.Missing("the maelstrom world does not support it", WorldCatalog.AdviceToOmit()),
    };

    /// <inheritdoc/>
    public async Task StartAsync(CancellationToken cancellation)
    {
        foreach (var sentence in _setup.RunRegistry.End())
            _notices.Enqueue(sentence);
        await Task.WhenAll(_nodes.Values.Select(node => StartNodeAsync(node, cancellation)));
        if (_setup.Plan.RateHz > 0) // A rate of 0 is for programs that do not serve clients yet.
            await AwaitServiceAsync(cancellation);
    }

    public IClient OpenClient(ProcessId process, string node) =>
        _rpcs.ClientOf(new RpcClient(new MessageClient(_network, _mistakes), _nodes[node], _rpcs, _mistakes));

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">The fault names a node that the cluster does not have.</exception>
    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.Kill kill => KillInjector.KillAsync(_nodes.Named(kill.Nodes), cancellation),
        Fault.Start start => _kills.StartAsync(_nodes.Named(start.Nodes), cancellation),
        Fault.Pause pause => PauseInjector.PauseAsync(_nodes.Named(pause.Nodes), cancellation),
        Fault.Resume resume => PauseInjector.ResumeAsync(_nodes.Named(resume.Nodes), cancellation),
        _ when WhyNot(fault.Kind) is { } why => Task.FromResult(new FaultEffect(false, why)),
        _ => _networkFaults.ApplyAsync(fault, cancellation),
    };

    /// <summary>Always empty, because the protocol does not report the leader.</summary>
    public Task<IReadOnlyList<NodeStatus>> ObserveAsync(CancellationToken cancellation) => Task.FromResult<IReadOnlyList<NodeStatus>>([]);

    void ICluster.WatchLogs(Action<string, string> logged)
    {
        foreach (var node in _nodes.Values)
            node.Logged = logged;
    }

    Task<IReadOnlyList<ResourceSample>> ICluster.SampleResourcesAsync(long nowNs, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<ResourceSample>>([.. _nodes.Values.Select(node => node.Sample(nowNs)).OfType<ResourceSample>()]);

    Verdict? ICluster.SummarizeNetwork(int operations) => _network.Summarize(operations);

    /// <summary>Kills all nodes, including paused ones, and unregisters the run. Can be called twice, and after a failed start.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
            return;
        _isDisposed = true;
        await Task.WhenAll(_nodes.Values.Select(node => node.EndAsync()));
        await Task.WhenAll(_watches);
        await _network.DisposeAsync();
        foreach (var node in _nodes.Values)
            node.Dispose();
        _setup.RunRegistry.Unregister(_setup.RunId);
    }

    private async Task<TimeSpan> StartNodeAsync(MaelstromNode node, CancellationToken cancellation)
    {
        var process = node.Launch();
        _setup.RunRegistry.Register(_setup.RunId, _nodes.Values.Select(each => each.Identity).OfType<ProcessIdentity>());
        _watches.Add(WatchAsync(node, process));
        return await node.InitializeAsync(process, cancellation);
    }

    private async Task WatchAsync(MaelstromNode node, NodeProcess process)
    {
        var code = await process.Ended;
        if (process.IsSurprise(code))
        {
            var sentence = $"node {node.Id} (pid {process.Pid}) exited unexpectedly with code {code}; {node.Log.Tail}";
            _unexpectedExits.Enqueue(new NodeExit(node.Id, code, sentence) { Log = node.Log.LastLines, Crash = node.Log.FindCrash(code) });
        }
    }

    /// <summary>Sends the probe operation to one node after the other until one answers, and throws after the timeout.</summary>
    private async Task AwaitServiceAsync(CancellationToken cancellation)
    {
        var start = Stopwatch.GetTimestamp();
        Completion? last = null;
        for (var attempt = 0; Stopwatch.GetElapsedTime(start) < _setup.ReadyTimeout; attempt++)
        {
            await using var client = OpenClient(new ProcessId(0), Nodes[attempt % Nodes.Count]);
            using var timeout = cancellation.WithTimeout(AttemptTimeout);
            last = await client.InvokeAsync(_rpcs.Probe, timeout.Token);
            if (last is Completion.Ok)
                return;
            await Task.Delay(Pause, cancellation);
        }

        var error = (last as Completion.Fail)?.Error ?? (last as Completion.Unknown)?.Error;
        throw new ClusterException(
            $"all nodes are up, but none answered a client's {_rpcs.Probe.F} within {_setup.ReadyTimeout.TotalSeconds} s: "
            + string.Join("; ", [error, .. Notices, _nodes.Values.First().Log.Tail]));
    }

    private Action<Message> LoggerFor(string what, string word) =>
        _setup.Plan.Logged.Contains(what) ? message => Console.Error.WriteLine($"{word} {message.Line}") : _ => { };
}

/// <summary>What a <see cref="MaelstromCluster"/> is created from.</summary>
/// <param name="Command">The program of every node, and its arguments. As with Maelstrom, it starts in the harness's directory.</param>
/// <param name="RunDirectory">Each node gets <c>nodes/ID/data</c> and <c>nodes/ID/node.log</c> here.</param>
internal sealed record MaelstromSetup(Plan Plan, IReadOnlyList<string> Command, string RunDirectory, string RunId)
{
    /// <summary>The time limit for a node to answer <c>init</c>, and for the cluster to serve a client.</summary>
    public TimeSpan ReadyTimeout { get; init; } = TimeSpan.FromSeconds(15);

    public Action<int, Signal> Signal { get; init; } = static (pid, signal) => signal.SendTo(Signals.GroupOf(pid));

    public RunRegistry RunRegistry { get; init; } = RunRegistry.OfThisMachine;
}
