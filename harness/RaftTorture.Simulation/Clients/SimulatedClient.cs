using System.Diagnostics;
using RaftTorture.Checking.Histories;
using RaftTorture.Client;
using RaftTorture.Kv;
using RaftTorture.Kv.Api;
using RaftTorture.Simulation.Nodes;
using RaftTorture.Simulation.Time;

namespace RaftTorture.Simulation.Clients;

/// <summary>A simulated client. It runs the production <see cref="ClientSession"/> over the simulated network.</summary>
internal sealed class SimulatedClient
{
    private static readonly KvClientOptions Options = KvClientOptions.Default with { AttemptTimeout = TimeSpan.FromMilliseconds(800) };

    /// <summary>
    /// All clients together send on average at most one pipelined command in this many microseconds. A cluster with slow disks could not
    /// store more, and would not catch up in time after the faults.
    /// </summary>
    private const int PipelineIntervalUs = 20_000;

    private readonly int _number;
    private readonly SimulatedCluster _cluster;
    private readonly ClientSetup _setup;
    private readonly Workload _workload;
    private readonly HistoryRecorder _history;
    private readonly Prng _prng;
    private readonly ClientSession _session;

    /// <summary>Fires when the current attempt times out.</summary>
    private readonly OneShotTimer _attemptTimer;
    private ClientCommand? _open;
    private Attempt? _attempt;
    private int _process;
    private int _inSession;
    private long _deadlineUs;

    /// <param name="number">From 0; also its first process number.</param>
    public SimulatedClient(int number, SimulatedCluster cluster, ClientSetup setup, Workload workload, HistoryRecorder history, Prng prng)
    {
        (_number, _process, _cluster, _setup, _workload, _history, _prng) = (number, number, cluster, setup, workload, history, prng);
        string[] nodes = [.. cluster.Nodes.Select(node => node.Id.ToString())]; // Includes spares, which may be added and become leader.
        _session = new ClientSession(nodes, prng.Pick(nodes), (ulong)prng.Next63(), Options);
        _attemptTimer = new OneShotTimer(cluster.Timeline, () => End(_attempt!, new AttemptResult.NoAnswer("no answer in time")));
    }

    /// <summary>When true, it starts no further command.</summary>
    public bool IsStopping { get; set; }

    public bool IsIdle => _open is null;

    public void Start()
    {
        ScheduleNext();
        if (_setup.Pipelined > 0)
            SendPipelined();
    }

    private void ScheduleNext()
    {
        var readyUs = _cluster.Timeline.NowUs + _prng.Between(0, 2L * _setup.ThinkUs);
        _cluster.Timeline.At(_workload.DueUs(_number) ?? readyUs, Begin);
    }

    private void Begin()
    {
        if (IsStopping)
            return;
        _deadlineUs = _cluster.Timeline.NowUs + (_setup.PatienceMs * 1000L);
        if (_setup.SessionCommands > 0 && _inSession++ == _setup.SessionCommands)
        {
            (_inSession, _open) = (0, ClientCommand.EndOfSession);
            Take(_session.BeginClose());
            return;
        }

        _open = _workload.Next(_number);
        if (_open is null)
        {
            ScheduleNext();
            return;
        }

        if (_open.IsRecorded)
            _history.Add(EventType.Invoke, _open, _process, _open.Argument);
        Take(_session.Begin(_open.Command));
    }

    /// <summary>
    /// Until the faults end, sends bursts of commands to any node that believes it is leader, without waiting for replies. The commands
    /// have no session, because a session allows only one at a time.
    /// </summary>
    private void SendPipelined() => _cluster.Timeline.After(
        _prng.Between(1, 2L * Math.Max(_setup.ThinkUs, _setup.Count * _setup.Pipelined * PipelineIntervalUs)), () =>
    {
        if (_workload.Alternates)
            return;
        SimulatedNode[] leaders = [.. _cluster.Nodes.Where(node => node.IsLeader)];
        for (var i = 0; i < _setup.Pipelined && leaders.Length > 0; i++)
            _prng.Pick(leaders).Ask(new KvCall.Write(new LogCommand.Once(_workload.DrawOther())), static _ => { });
        SendPipelined();
    });

    private void Take(SessionStep step)
    {
        switch (step)
        {
            case SessionStep.End end:
                End(_open!, end.Outcome);
                break;
            case var _ when _cluster.Timeline.NowUs >= _deadlineUs:
                Take(_session.Advance(new AttemptResult.DeadlinePassed()));
                break;
            case SessionStep.Send send:
                Send(_cluster[NodeId.Parse(send.Node)]);
                break;
            case SessionStep.Wait wait:
                _cluster.Timeline.After((long)wait.Duration.TotalMicroseconds, () => Take(_session.Advance(new AttemptResult.Waited())));
                break;
            default:
                throw new UnreachableException($"unknown step {step}");
        }
    }

    private void Send(SimulatedNode node)
    {
        _attempt = new Attempt(this, node, _session.Request.Interpret());
        _attemptTimer.Set(_cluster.Timeline.NowUs + (Options.AttemptTimeout.Ticks / TimeSpan.TicksPerMicrosecond));
        _attempt.Leave();
    }

    /// <summary>Completes an attempt. Only its first result counts.</summary>
    private void End(Attempt attempt, AttemptResult result)
    {
        if (attempt != _attempt)
            return;
        _attempt = null;
        _attemptTimer.Stop();
        Take(_session.Advance(result));
    }

    /// <summary>Sends the attempt over the network, which may lose it.</summary>
    private void Carry(Attempt attempt, Action<object> arrive)
    {
        if (!_prng.Permille(_setup.LossPermille))
            _cluster.Timeline.At(_cluster.Timeline.NowUs + DelayUs(), arrive, attempt);
    }

    private long DelayUs() => _prng.Between(100, 1_000);

    private void End(ClientCommand command, KvOutcome outcome)
    {
        Record(command, outcome);
        _open = null;
        ScheduleNext();
    }

    private void Record(ClientCommand command, KvOutcome outcome)
    {
        switch (outcome)
        {
            case var _ when !command.IsRecorded:
                break;
            case KvOutcome.Done { Result: KvResult.CasMiss miss }:
                _history.Add(EventType.Fail, command, _process, command.Argument, HistoryEvent.CasMiss, Value.Of(miss.Observed));
                _workload.Saw(command.Key, Value.Of(miss.Observed));
                break;
            case KvOutcome.Done { Result: KvResult.Done done }:
                var value = command.Command is KvCommand.Get ? Value.Of(done.Value) : command.Argument;
                _history.Add(EventType.Ok, command, _process, value);
                _workload.Saw(command.Key, value is Value.Items items ? items.Content[1] : value);
                break;
            case KvOutcome.Failed failed:
                _history.Add(EventType.Fail, command, _process, command.Argument, failed.Reason);
                break;
            case KvOutcome.Unknown unknown:
                _history.Add(EventType.Info, command, _process, command.Argument, unknown.Reason);
                _process += _setup.Count; // Jepsen's rule: after an unknown outcome the client continues as a new process.
                break;
            default:
                throw new UnreachableException($"unknown outcome {outcome}");
        }
    }

    /// <summary>
    /// A request on its way to a node, and then its result on the way back. One object serves both, because there are many attempts.
    /// </summary>
    private sealed class Attempt(SimulatedClient client, SimulatedNode node, KvCall call)
    {
        private static readonly Action<object> Arrive = static attempt => ((Attempt)attempt).Ask();
        private static readonly Action<object> Return = static attempt => ((Attempt)attempt).End();

        private AttemptResult? _result;

        public void Leave() => client.Carry(this, Arrive);

        private void Ask()
        {
            if (client._open is { } command && !client._cluster.LetsRequest(node.Id, client._number, command.F, command.Key))
                return;
            if (node.IsUp)
                node.Ask(call, Answer);
            else
                SendBack(new AttemptResult.NotSent("connection refused"));
        }

        private void Answer(ClientAnswer? answer) =>
            SendBack(answer is null ? new AttemptResult.NoAnswer("connection reset") : new AttemptResult.Replied(answer.ToReply(Nowhere)));

        private void SendBack(AttemptResult result)
        {
            _result = result;
            client.Carry(this, Return);
        }

        private void End() => client.End(this, _result!);

        private static string? Nowhere(NodeId node) => null;
    }
}
