using System.Collections.Immutable;
using System.Diagnostics;
using System.Text.Json;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Files;
using RaftTorture.Running.Recording;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Lockstep;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Running.Lockstep;

/// <summary>Runs a <see cref="RuleTrial"/> against a stepped cluster, on a thread of its own, and records what happens.</summary>
internal sealed class LockstepRunner : ILockstepCluster, IDisposable
{
    /// <summary>While nodes start, their time passes in ticks of this size: about ten times as fast as real time, at most.</summary>
    private const long StartTickNs = 20_000_000;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    /// <summary>A restarted node gets time only if it is still not ready after this long, because time may start an election.</summary>
    private static readonly TimeSpan RestartWithoutTime = TimeSpan.FromMilliseconds(400);

    private readonly ICluster _cluster;
    private readonly ISteppedWorld _world;
    private readonly HistoryRecorder _recorder;
    private readonly RunJournal _journal;
    private readonly LockstepClients _clients;
    private readonly CancellationToken _interrupt;
    private readonly List<NodeExit> _failedStarts = [];
    private string? _restarting;

    private LockstepRunner(ICluster cluster, HistoryRecorder recorder, RunJournal journal, CancellationToken interrupt)
    {
        (_cluster, _world, _recorder, _journal, _interrupt) = (cluster, cluster.Steps!, recorder, journal, interrupt);
        _clients = new LockstepClients(cluster, _world, recorder, journal);
        Abilities = new LockstepAbilities(
            cluster.TellsStatus, cluster.WhyUnsupported(FaultKind.Kill), cluster.WhyUnsupported(FaultKind.Power), _world.OwnsClocks,
            MaxOpenRequests: 300, cluster.Voters)
        {
            MaxValueBytes = cluster.MaxValueBytes,
        };
    }

    public ISteppedNodes Nodes => _world;

    public LockstepAbilities Abilities { get; private set; }

    public long ElapsedNs => _journal.Clock.NowNs;

    /// <param name="cluster">Not yet started. The caller disposes it.</param>
    /// <exception cref="ClusterException">The cluster does not start.</exception>
    public static async Task<RunEvidence> RunAsync(Plan plan, Rule rule, ICluster cluster, RunJournal journal, CancellationToken interrupt)
    {
        await using var recorder = new HistoryRecorder(journal.Directory.History, journal.Clock);
        var witnessed = await Task.Factory.StartNew(
            () =>
            {
                using var runner = new LockstepRunner(cluster, recorder, journal, interrupt);
                return runner.Run(plan, rule);
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await recorder.DisposeAsync();
        var lines = journal.Moves.Select(move => $"{JsonSerializer.Serialize(move, RunJson.Line)}\n");
        journal.Directory.TryWrite(journal.Directory.Moves, lines);
        return new RunEvidence(recorder.Snapshot(), [.. journal.Receipts], witnessed, []);
    }

    public RoleReport? AskRole(string node)
    {
        if (_clients.AskStatus(node) is not { } status)
            return null;
        if (status.IsLeader && _journal.Leaders.LastOrDefault() is var last && (last is null || status.Term > last.Term))
            _journal.Leads(new LeaderSeen(ElapsedNs, node, status.Term));
        var applied = status.AppliedIndex == long.MaxValue ? (long?)null : status.AppliedIndex;
        return new RoleReport(status.IsLeader, status.Term, applied, SendsSnapshot: !status.SnapshotTo.IsEmpty);
    }

    public Request Send(string node, Operation operation, bool isSlow) => _clients.Send(node, operation, isSlow);

    public bool FinishSlowRequest() => _world.FinishSlowRequest();

    public void AwaitClients() => _world.AwaitClients(LockstepClients.AnswerTimeout);

    public void Abandon(Request request) => _clients.Abandon(request);

    public string? Restart(string node, Action tick)
    {
        Fault end = Abilities.WhyNoPowerCut is null ? new Fault.CutPower([node]) : new Fault.Kill([node]);
        var polls = 0;
        _restarting = node;
        _world.Detach(node);
        var effect = Apply(end, _ => { });
        if (effect.Confirmed)
        {
            effect = Apply(end.Heal!, elapsed =>
            {
                _world.Tick(node, 0);
                _world.FindPorts(node);
                if (elapsed > RestartWithoutTime && ++polls % 16 == 0)
                    tick();
            });
        }

        _failedStarts.AddRange(effect.ExitsAtStart);
        _restarting = null;
        return effect.Confirmed ? null : effect.Evidence;
    }

    public void TakeSnapshot(string node)
    {
        if (_cluster.WhyUnsupported(FaultKind.Snapshot) is null)
            Apply(new Fault.TakeSnapshot([node]), _ => { });
    }

    public void Record(LockstepMove move)
    {
        _journal.Moves.Add(move with { TimeNs = ElapsedNs });
        if (move.Kind is MoveKind.Scenario or MoveKind.Audit)
            _journal.Enter(move.Kind == MoveKind.Scenario ? Phase.Faults : Phase.FinalReads);
        if (_restarting is null && (_interrupt.IsCancellationRequested || HasNodeEnded))
            throw new OperationCanceledException();
    }

    public void Dispose() => _clients.Dispose();

    private bool HasNodeEnded => _cluster.Nodes.Any(_world.HasEnded) || _cluster.UnexpectedExits.Count > 0;

    private Verdict[] Run(Plan plan, Rule rule)
    {
        if (rule.WhyUntestable(Abilities) is { } missing)
            return [RuleTrial.Untestable(missing)];
        RuleTrial? trial = null;
        try
        {
            Start();
            _journal.Enter(Phase.Quiet);
            trial = new RuleTrial(rule, plan, this);
            trial.Run();
        }
        catch (OperationCanceledException) when (_interrupt.IsCancellationRequested || HasNodeEnded)
        {
            // The exit is known only when the node's output has been read.
            SpinWait.SpinUntil(() => !HasNodeEnded || _cluster.UnexpectedExits.Count + _failedStarts.Count > 0, TimeSpan.FromSeconds(10));
        }

        var processes = ProcessesVerdict.Of([.. _cluster.UnexpectedExits, .. _failedStarts], _journal.Clock.StartNs);
        return [.. trial?.Verdicts(_world.ClockMethod) ?? [], processes];
    }

    /// <summary>
    /// The cluster starts as in other worlds. Meanwhile all traffic is delivered, and time passes whenever the nodes rest.
    /// </summary>
    private void Start()
    {
        _journal.Enter(Phase.SetUp);
        _cluster.LogTo(_journal.Log);
        Await(Task.Run(() => _cluster.StartAsync(_interrupt), _interrupt), _ =>
        {
            foreach (var node in _cluster.Nodes)
            {
                _world.Tick(node, StartTickNs);
                _world.FindPorts(node);
            }

            for (var round = 0; round < 4; round++)
            {
                foreach (var burst in _world.Held.ToArray().Where(_world.Held.Contains))
                    _world.Release(burst, burst.Bytes);
            }
        });
        _journal.NoticeNew(_cluster.Notices);

        // Each open request of a client program is a process.
        var client = _cluster.OpenDirectClient(new ProcessId(0), _cluster.Nodes[0]);
        Abilities = client is IClientProgram ? Abilities with { MaxOpenRequests = 8 } : Abilities;
        client.DisposeAsync().AsTask().GetAwaiter().GetResult();
    }

    private FaultEffect Apply(Fault fault, Action<TimeSpan> meanwhile)
    {
        var started = _recorder.Record(position => HistoryEventFactory.Fault(position, fault, fault.Description));
        var applying = Task.Run(() => _cluster.ApplyAsync(fault, _interrupt), _interrupt);
        Await(applying, meanwhile);
        var effect = applying.Result;
        var ended = _recorder.Record(position =>
            HistoryEventFactory.Fault(position, fault, effect.Evidence, effect.Confirmed ? null : "unconfirmed"));
        var receipt = new Receipt(
            fault.Kind, fault.F, fault.Description, fault.IsHeal, effect.Confirmed, effect.Evidence, started.TimeNs, ended.TimeNs);
        _journal.Applied(receipt with { HealedBy = fault.Heal?.Description });
        return effect;
    }

    /// <summary>Waits for work of other threads that talks to the nodes, such as the test whether they are ready.</summary>
    /// <param name="meanwhile">Called again and again, with the real time that has passed outside of its own calls.</param>
    private void Await(Task task, Action<TimeSpan> meanwhile)
    {
        var waited = new Stopwatch();
        while (!task.IsCompleted)
        {
            meanwhile(waited.Elapsed);
            var before = waited.Elapsed;
            waited.Start();
            while (!task.IsCompleted && waited.Elapsed - before < PollInterval)
                _world.Serve(PollInterval);
            waited.Stop();
        }

        _world.AwaitClients(TimeSpan.Zero);
        task.GetAwaiter().GetResult();
    }
}

/// <summary>The schedule of one trial of a rule.</summary>
internal sealed class LockstepSchedule(Plan plan, Rule rule) : IDrivingSchedule
{
    /// <summary>None is required: a rule that lacks one is not tested.</summary>
    public ImmutableArray<FaultKind> Kinds => [];

    public string Description => $"the scenario of {rule.Name}, trial {plan.Trial}";

    /// <summary>The scenario itself has acted on each receipt, and ends at a restart that was not confirmed.</summary>
    public Verdict? Judge(IReadOnlyList<Receipt> receipts) => null;

    public Task<RunEvidence> RunAsync(ICluster cluster, Workload workload, RunJournal journal, CancellationToken interrupt) =>
        LockstepRunner.RunAsync(plan, rule, cluster, journal, interrupt);
}
