using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Schedules;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Simulation.Invariants;
using RaftTorture.Simulation.Networks;
using RaftTorture.Simulation.Nodes;

namespace RaftTorture.Simulation.BlackBox;

/// <summary>
/// Executes the plan of a real run in virtual time, so that fault schedules can be compared in seconds. It has the same load, faults and
/// phases. Like a real run it checks no invariants, and sees only the clients' history, which nodes claim to be leader, and whether a
/// process crashes.
/// </summary>
public sealed class BlackBoxRun
{
    /// <summary>Limits the check of the history. Work is counted, not timed, so that every machine gives the same verdict.</summary>
    private const int MaxCheckWork = 1_000_000;

    private readonly Plan _plan;
    private readonly Workload _workload;
    private readonly ScheduleRun _schedule;
    private readonly SimulatedCluster _cluster;
    private readonly BlackBoxClients _clients;
    private readonly BlackBoxNemesis _nemesis;

    private BlackBoxRun(Plan plan, Workload workload, ReplicaHooks hooks)
    {
        var setup = new NodeSetup
        {
            Founders = [.. plan.Nodes.Select(NodeId.Parse)],
            Configure = config => config with { SnapshotThreshold = plan.SnapshotThreshold, EntriesKept = plan.SnapshotThreshold / 10 },
            Storage = new() { SegmentBytes = 1024 * 1024 },
            Hooks = hooks,
        };
        string[] invariants = [.. Invariant.All().Select(invariant => invariant.Name)];
        var network = NetworkConditions.Calm with { KeepsOrder = true };
        (_plan, _workload) = (plan, workload);
        _schedule = ScheduleCatalog.Create(plan).Start(workload, new ClusterTraits(ReportsLeader: true));
        _cluster = new SimulatedCluster(setup, plan.Nodes.Length, network, new Prng((ulong)plan.Seed), () => "", invariants);
        _clients = new BlackBoxClients(plan, _cluster);
        _nemesis = new BlackBoxNemesis(_cluster, _schedule.PollNs);
    }

    /// <summary>Runs a plan with nodes named n1 to nN. The same arguments always give the same result.</summary>
    /// <param name="hooks">Hooks that change the nodes, such as a mutant.</param>
    /// <returns>The verdict, whose parts have the same names as in a real run, and the history.</returns>
    /// <exception cref="PlanException">The plan has a fault or an operation that is not simulated.</exception>
    public static (Verdict Verdict, IReadOnlyList<HistoryEvent> History) Run(Plan plan, ITestData data, ReplicaHooks hooks)
    {
        plan = NemesisCatalog.WithFamilies(plan, BlackBoxNemesis.Kinds.Contains);
        if (NemesisCatalog.Kinds(plan).Except(BlackBoxNemesis.Kinds).ToArray() is [var kind, ..])
            throw new PlanException($"{kind.Word()} is not simulated: leave it out of --nemesis");
        var run = new BlackBoxRun(plan, WorkloadCatalog.Create(plan, data, Functions.Read, Functions.Write, Functions.Cas), hooks);
        var ending = run.RunPhases();
        var asked = 0;
        var seen = run._workload.Checker.Check(run._clients.History, new CheckLimits(plan.CheckBytes, () => ++asked > MaxCheckWork));
        Verdict?[] parts = [seen.UnknownIfUntested(), ending, run._schedule.Progress()];
        return (Verdict.Compose("run", [.. parts.OfType<Verdict>()]), run._clients.History);
    }

    private Verdict RunPhases()
    {
        try
        {
            _nemesis.Watch();
            if (!Within(() => _cluster.Leader is { Replica.AppliedIndex.Value: > 0 }))
                return new Verdict("start", Validity.Unknown, "no leader was elected");
            return (RunFaults() ?? ReadAll()) is { } complaint
                ? new Verdict(LivenessVerdict.Name, Validity.Invalid, complaint)
                : new Verdict(LivenessVerdict.Name, Validity.Valid, "the cluster recovered");
        }
        catch (NodeCrashException crash)
        {
            return new Verdict(ProcessesVerdict.Name, Validity.Invalid, crash.Message);
        }
        catch (MessageStormException storm)
        {
            return new Verdict(LivenessVerdict.Name, Validity.Invalid, storm.Message);
        }
    }

    /// <returns>What did not happen within the liveness limit; null if the cluster recovered.</returns>
    private string? RunFaults()
    {
        _clients.Run(_schedule.Load);
        _nemesis.Pass((long)(_plan.QuietSeconds * 1000));
        _nemesis.Run(_schedule.Faults);
        _nemesis.HealAll();
        var (healedAt, commit) = (_clients.History.Count, _cluster.Nodes.Max(node => node.Core.CommitIndex));
        var hasRecovered = Within(() => _cluster.Nodes.All(node => node.Replica.AppliedIndex >= commit)
            && _clients.History.Skip(healedAt).Any(e => e.Type == EventType.Ok));
        StopClients();
        return hasRecovered ? null : "the cluster did not recover";
    }

    private string? ReadAll()
    {
        string[] keys = [.. _clients.History.Select(e => e.Key!).Distinct()];
        var exam = _schedule.Exam;
        if (exam is not null)
        {
            WithLoad(exam.ReadReplicas(_plan.Nodes, keys, (_, _, _) => { }));
            WithLoad(exam.CrashAll());
        }

        _clients.Run(_workload.Final(keys, _plan.Concurrency));
        if (!Within(() => _clients.IsIdle))
            return "not every key could be read";
        if (exam is not null)
            WithLoad(exam.ReadReplicas(_plan.Nodes, keys, (_, _, _) => { }));
        return null;
    }

    private void WithLoad(IGenerator<Fault> faults)
    {
        _clients.Run(_schedule.Load);
        _nemesis.Run(faults);
        _nemesis.HealAll();
        StopClients();
    }

    private void StopClients()
    {
        _clients.Run(null);
        while (!_clients.IsIdle)
            _nemesis.Pass(10);
    }

    private bool Within(Func<bool> condition)
    {
        for (var untilMs = _cluster.Timeline.NowMs + (_plan.LivenessSeconds * 1000); _cluster.Timeline.NowMs < untilMs; _nemesis.Pass(50))
        {
            if (condition())
                return true;
        }

        return false;
    }
}
