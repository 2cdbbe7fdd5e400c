using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Replica.Storage;
using RaftTorture.Simulation.Clients;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Invariants;
using RaftTorture.Simulation.Nodes;

namespace RaftTorture.Simulation.Runs;

/// <summary>Runs a plan: a safety phase with faults, then a liveness phase without them, and finally a check of the clients' history.</summary>
public sealed partial class SimulatedRun
{
    /// <summary>The timeout for accepting requests again after the faults, and for converging. It spans many election timeouts.</summary>
    private const int RecoveryMs = 15_000;

    /// <summary>The event limit of a run. It is many times what the busiest run of a correct cluster needs.</summary>
    private const long MaxEvents = 3_000_000;

    /// <summary>The interval between two checks of a condition.</summary>
    private const int CheckIntervalMs = 20;

    private readonly RunPlan _plan;
    private readonly Prng _prng;
    private readonly SimulatedCluster _cluster;
    private readonly FaultPlayer _faults;
    private readonly HistoryRecorder _history;
    private readonly Workload _workload;
    private readonly SimulatedClient[] _clients;
    private int _begun;

    /// <summary>Starts the nodes. The caller may watch or disturb <see cref="Cluster"/>, and then calls <see cref="Play"/> once.</summary>
    internal SimulatedRun(RunPlan plan, ReplicaHooks hooks, Coverage? coverage = null)
        : this(plan, SetupOf(plan, hooks) with { Coverage = coverage }, trace: null)
    {
    }

    private SimulatedRun(RunPlan plan, NodeSetup setup, RunTrace? trace)
    {
        _plan = plan;
        _prng = new Prng(plan.Seed ^ 0x5EED);
        _cluster = new SimulatedCluster(setup, plan.Nodes + plan.Spares, plan.Climate, _prng.Split(), DescribePlan, plan.Overlooked, trace);
        _faults = new FaultPlayer(_cluster, plan.DisksToLose);
        _history = new HistoryRecorder(_cluster.Timeline, _cluster.Hash);
        _workload = new Workload(_prng.Split(), plan.Clients, plan.Operations is { } operations ? new Script(operations, plan.Clients.Count) : null);
        _clients = [.. Enumerable.Range(0, plan.Clients.Count).Select(i => new SimulatedClient(i, _cluster, plan.Clients, _workload, _history, _prng.Split()))];
        _clients = [.. _clients, .. Enumerable.Range(plan.Clients.Count, plan.Clients.StoreClients).Select(CreateStoreClient)];
    }

    internal SimulatedCluster Cluster => _cluster;

    /// <summary>Limits the check of the history. Work is counted, not timed, so that every machine gives the same verdict.</summary>
    internal int MaxCheckWork { get; init; } = 100_000;

    /// <summary>Runs a plan to its end or to the first problem. The same arguments always give the same result.</summary>
    /// <param name="hooks">Hooks that change the nodes, such as a mutant; null for correct nodes.</param>
    /// <param name="trace">Records all events, without any influence on them.</param>
    public static RunResult Of(RunPlan plan, ReplicaHooks? hooks = null, RunTrace? trace = null)
    {
        trace?.Open(plan);
        var run = new SimulatedRun(plan, SetupOf(plan, hooks ?? ReplicaHooks.None), trace).Play();
        trace?.Close(run);
        return run;
    }

    /// <summary>Runs a plan, and also returns the limits and rare branches that its nodes reached.</summary>
    public static (RunResult Run, Coverage Coverage) Cover(RunPlan plan, ReplicaHooks hooks)
    {
        var coverage = new Coverage(plan);
        return (new SimulatedRun(plan, hooks, coverage).Play(), coverage);
    }

    internal static RunResult Of(RunPlan plan, Func<NodeSetup, NodeSetup> change) => new SimulatedRun(plan, change(SetupOf(plan, ReplicaHooks.None)), trace: null).Play();

    /// <param name="recovers">Whether the run continues after the fault phase. If not, its history is not checked either.</param>
    internal RunResult Play(bool recovers = true)
    {
        var finding = CatchFindings(() =>
        {
            PlayFaults();
            return recovers ? Recover() : null;
        });
        var verdict = finding is null && recovers ? CheckHistory() : null;
        if (verdict is { Validity: Validity.Invalid })
            finding = new Finding(Layer.Client, verdict.Checker, verdict.Summary, _cluster.Timeline.NowMs);
        var undecided = verdict is { Validity: Validity.Unknown } ? $"the check of the history did not finish: {verdict.Summary}" : null;
        if (finding is { Layer: Layer.Liveness } && !Serves(_plan.Clients) && Serves(new ClientSetup()))
            (finding, undecided) = (null, "clients with these settings are not served even by correct nodes without faults");
        foreach (var node in _cluster.Nodes.Where(node => node.IsUp))
            _cluster.Hash.Add((long)node.Replica.StateHash);
        return new RunResult(
            _plan,
            finding,
            _cluster.Hash.Value,
            _cluster.Timeline.Played,
            _cluster.Timeline.NowMs,
            _history.Events.Count(e => e.Type == EventType.Ok))
        {
            Undecided = undecided,
            History = _history.Events,
            Leaders = _cluster.Leaders,
            Messages = _cluster.Network.Sent,
            Flushes = _cluster.Nodes.Sum(node => node.Flushes),
            Crashes = _cluster.Nodes.SelectMany(node => node.CrashesUs).Distinct().Count(),
        };
    }

    private SimulatedClient CreateStoreClient(int number)
    {
        var store = new StoreCommands(_prng.Split(), _plan.Clients.MaxValueChars);
        var workload = new Workload(_prng.Split(), _plan.Clients, script: null) { Store = store };
        return new SimulatedClient(number, _cluster, _plan.Clients with { Pipelined = 0 }, workload, _history, _prng.Split());
    }

    /// <summary>
    /// Whether correct nodes without faults serve clients with these settings in time. This is the control for a liveness finding.
    /// </summary>
    private bool Serves(ClientSetup clients)
    {
        var control = new SimulatedRun(new RunPlan { Seed = _plan.Seed, Clients = clients, FaultsForMs = 0 }, ReplicaHooks.None);
        control._workload.Alternates = true;
        return control.CatchFindings(() =>
        {
            control.PlayFaults();
            return control.AwaitService();
        }) is null;
    }

    private Finding? CatchFindings(Func<Finding?> play)
    {
        try
        {
            return play();
        }
        catch (InvariantBrokenException broken)
        {
            return new Finding(Layer.Invariant, broken.Invariant, broken.Message, _cluster.Timeline.NowMs);
        }
        catch (StormException storm)
        {
            return new Finding(Layer.Liveness, "Storm", $"{storm.Message}\n{_cluster.Steps}", _cluster.Timeline.NowMs);
        }
        catch (NodeCrashException crash)
        {
            return new Finding(Layer.Crash, crash.InnerException!.GetType().Name, $"{crash.Message}\n{_cluster.Steps}", _cluster.Timeline.NowMs);
        }
    }

    private void PlayFaults()
    {
        foreach (var client in _clients)
            client.Start();
        foreach (var timed in _plan.Faults)
        {
            _cluster.Timeline.AfterMs(timed.AtMs, () =>
            {
                _begun++;
                _faults.Begin(timed.Fault);
            });
        }

        while (_cluster.Timeline.NowMs < _plan.FaultsForMs)
            RunOn(Math.Min(_plan.FaultsForMs, _cluster.Timeline.NowMs + CheckIntervalMs));
    }

    /// <exception cref="StormException">The number of events exceeds the limit.</exception>
    private void RunOn(long untilMs)
    {
        _cluster.Timeline.RunTo(untilMs);
        if (_cluster.Timeline.Played > MaxEvents)
            throw new StormException(
                $"{_cluster.Timeline.Played} events by {untilMs} ms: a node probably repeats a message or step endlessly");
    }

    private Verdict CheckHistory()
    {
        var asked = 0;
        return new LinearizabilityChecker().Check(_history.Events, new CheckLimits(256L * 1024 * 1024, () => ++asked > MaxCheckWork));
    }

    /// <summary>The invariants that a run checks in addition to <see cref="Invariant.All"/>.</summary>
    internal static IEnumerable<Invariant> InvariantsOf(RunPlan plan) =>
    [
        new PromotedHasCaughtUp(plan.MaxEntriesPerAppend),
        new RefusalIsFinal(),
        new RequestsAreAnswered(),
        new BacklogDrains(),
        new DiskIsBounded(plan.SnapshotThreshold, plan.EntriesKept, plan.SegmentBytes),
    ];

    private static NodeSetup SetupOf(RunPlan plan, ReplicaHooks hooks) => new()
    {
        Founders = [.. Enumerable.Range(1, plan.Nodes).Select(number => new NodeId(number))],
        Configure = plan.Configure,
        Storage = new StorageOptions { SegmentBytes = plan.SegmentBytes, SnapshotFlushBytes = 4 * 1024 },
        MinFlushUs = plan.MaxFlushUs / 10,
        MaxFlushUs = plan.MaxFlushUs,
        Plan = plan,
        Invariants = [.. InvariantsOf(plan)],
        Hooks = hooks,
        Points = PointWatch.For(plan.Faults, plan.DisksToLose),
    };

    private string DescribePlan() => $"{_plan}\n{string.Join('\n', _plan.Faults.Take(_begun))}";

    private sealed class StormException(string message) : Exception(message);
}
