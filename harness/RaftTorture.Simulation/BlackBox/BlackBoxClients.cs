using System.Diagnostics;
using RaftTorture.Checking.Histories;
using RaftTorture.Kv;
using RaftTorture.Kv.Api;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Simulation.Nodes;
using RaftTorture.Simulation.Time;
using Operation = RaftTorture.Scenarios.Workloads.Operation;

namespace RaftTorture.Simulation.BlackBox;

/// <summary>
/// Runs a generator of operations in virtual time. The clients behave like those of a target file: each starts at its own node, follows
/// redirects, has no session and never retries.
/// </summary>
internal sealed class BlackBoxClients
{
    private const int MaxRedirects = 3, HopUs = 500;

    private readonly Plan _plan;
    private readonly SimulatedCluster _cluster;
    private readonly OneShotTimer _timer;
    private readonly List<int> _free;
    private readonly int[] _processes;
    private IGenerator<Operation>? _generator;
    private long _serial;

    public BlackBoxClients(Plan plan, SimulatedCluster cluster)
    {
        (_plan, _cluster, _timer) = (plan, cluster, new OneShotTimer(cluster.Timeline, Advance));
        _processes = [.. Enumerable.Range(0, plan.Concurrency)];
        _free = [.. _processes];
    }

    public List<HistoryEvent> History { get; } = [];

    /// <summary>Whether the generator has finished or was stopped, and no operation is in progress.</summary>
    public bool IsIdle => _generator is null && _free.Count == _plan.Concurrency;

    /// <param name="generator">The source of operations; null to start no more.</param>
    public void Run(IGenerator<Operation>? generator)
    {
        _generator = generator;
        Advance();
    }

    private void Advance()
    {
        while (_generator is not null && _free.Count > 0)
        {
            var step = _generator.Next(new Context(_cluster.Timeline.NowUs * 1000, _serial, _free));
            _generator = (step as Step<Operation>.Emit)?.Then ?? (step as Step<Operation>.Pending)?.Then;
            if (step is Step<Operation>.Pending { UntilNs: { } untilNs })
                _timer.Set((untilNs + 999) / 1000);
            if (step is not Step<Operation>.Emit emit)
                return;
            _serial++;
            _free.Remove(emit.Worker);
            Begin(emit.Worker, emit.Item);
        }
    }

    private void Begin(int worker, Operation operation)
    {
        var (home, isOpen) = (_cluster.Nodes[worker % _cluster.Nodes.Count], true);
        var invocation = Record(new HistoryEvent
        {
            Index = 0,
            TimeNs = 0,
            Process = new ProcessId(_processes[worker]),
            Type = EventType.Invoke,
            F = operation.F,
            Key = operation.Key,
            Value = operation.Value,
            Node = $"{home.Id}",
        });
        _cluster.Timeline.AfterMs(_plan.OperationTimeoutMs, () => End(new Completion.Unknown("timeout"), home));
        Send(home, MaxRedirects);

        void Send(SimulatedNode node, int redirects) => _cluster.Timeline.After(HopUs, () =>
        {
            if (!node.IsUp)
                End(new Completion.Fail("connection refused"), node);
            else
                node.Ask(CallOf(operation), answer => _cluster.Timeline.After(HopUs, () => Answered(answer, node, redirects)));
        });

        void Answered(ClientAnswer? answer, SimulatedNode node, int redirects)
        {
            if (answer is ClientAnswer.NotLeader { Leader: { } leader } && redirects > 0 && isOpen)
                Send(_cluster[leader], redirects - 1);
            else
                End(CompletionOf(answer), node);
        }

        void End(Completion completion, SimulatedNode node)
        {
            if (!isOpen)
                return;
            isOpen = false;
            Record(completion.EventOf(invocation with { Node = $"{node.Id}" }));
            _processes[worker] += completion is Completion.Unknown ? _plan.Concurrency : 0;
            _free.Add(worker);
            Run(_generator?.Observe(new Outcome<Operation>(worker, operation, completion) { AnsweredBy = $"{node.Id}" }));
        }
    }

    private HistoryEvent Record(HistoryEvent e)
    {
        History.Add(e with { Index = History.Count, TimeNs = _cluster.Timeline.NowUs * 1000 });
        return History[^1];
    }

    private static KvCall CallOf(Operation operation) => operation switch
    {
        { F: Functions.Read } => new KvCall.Read(operation.Key),
        { F: Functions.Write } => new KvCall.Write(new LogCommand.Once(new KvCommand.Put(operation.Key, $"{operation.Value}"))),
        { Value: Value.Items { Content: [var expected, var next] } } => new KvCall.Write(
            new LogCommand.Once(new KvCommand.Cas(operation.Key, expected is Value.Nil ? null : $"{expected}", $"{next}"))),
        _ => throw new UnreachableException($"{operation}"),
    };

    private static Completion CompletionOf(ClientAnswer? answer) => answer switch
    {
        ClientAnswer.Done { Result: KvResult.Done done } => new Completion.Ok(Value.Of(done.Value)),
        ClientAnswer.Done { Result: KvResult.CasMiss miss } => new Completion.Fail(HistoryEvent.CasMiss, Value.Of(miss.Observed)),
        ClientAnswer.NotLeader or ClientAnswer.Refused => new Completion.Fail("not the leader, or overloaded"),
        _ => new Completion.Unknown(answer is null ? "connection reset" : "outcome unknown"),
    };
}
