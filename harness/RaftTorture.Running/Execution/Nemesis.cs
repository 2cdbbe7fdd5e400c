using System.Collections.Concurrent;
using RaftTorture.Running.Recording;
using RaftTorture.Scenarios.Faults.Explicit;
using RaftTorture.Scenarios.Generators;

namespace RaftTorture.Running.Execution;

/// <summary>
/// Applies the faults of a generator to the cluster, one at a time, and records in a <see cref="Receipt"/> whether each was confirmed. It
/// tracks every fault that still has to be healed.
/// </summary>
/// <remarks>
/// Only the wait for restarted nodes overlaps with other faults, because a node may not become ready until a partition is healed. Its kill
/// or power cut counts as active until then, so that no other fault targets that node.
/// </remarks>
internal sealed class Nemesis(
    ICluster cluster, HistoryRecorder recorder, RunJournal journal, StoppedNodes stopped, ClusterViewBuilder clusterViewBuilder)
{
    /// <summary>The limit for applying a fault. After it the fault counts as unconfirmed.</summary>
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(60);

    /// <summary>How long the schedule waits for restarted nodes. Most are ready by then.</summary>
    private static readonly TimeSpan StartWait = TimeSpan.FromSeconds(3);

    /// <summary>The pause before a node that exited during startup is started again. Its port may have been in use.</summary>
    private static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(1);

    private const int HealRounds = 5;

    /// <summary>
    /// The rounds for a node that does not become ready. There are fewer, because each waits for the full startup timeout.
    /// </summary>
    private const int SlowStartRounds = 2;

    private readonly List<Attempt> _starting = [];

    /// <summary>The heals during which nodes have exited more than once.</summary>
    private readonly HashSet<Fault> _failedTwice = [];

    /// <summary>For each heal, the nodes that exited before they were ready when it was last applied.</summary>
    private readonly Dictionary<Fault, ImmutableArray<NodeExit>> _exitsAtStart = [];

    /// <summary>The heals of faults that were not confirmed. What such a fault did to a node is not known.</summary>
    private readonly HashSet<Fault> _inDoubt = [];
    private ImmutableArray<Fault> _inForce = [];
    private ImmutableArray<FaultKind> _effective = [];
    private volatile ImmutableList<Receipt> _receipts = [];
    private volatile bool _hasFailedStart;
    private bool _hasSlowStart;

    /// <summary>
    /// Decides whether a node that keeps exiting during startup is a finding, which ends the faults. By default it is not.
    /// </summary>
    public Func<NodeExit, bool> IsFinding { get; init; } = _ => false;

    /// <summary>Cancels the heals that wait for nodes, which could otherwise prolong an interrupted run by minutes.</summary>
    public CancellationToken GiveUp { get; init; }

    /// <summary>Whether a node for which <see cref="IsFinding"/> holds has exited in every round of a heal. That ends all faults.</summary>
    public bool HasFailedStart => _hasFailedStart;

    /// <summary>The receipts so far, for other threads.</summary>
    public IReadOnlyList<Receipt> Receipts => _receipts;

    /// <summary>The state of the cluster as the generator sees it, with the faults in force.</summary>
    public ClusterView View => clusterViewBuilder.View(_inForce) with
    {
        Effective = _effective,
        LastReceipt = _receipts.LastOrDefault(),
        HasSlowStart = _hasSlowStart,
    };

    /// <summary>
    /// After <see cref="HealAllAsync"/>: the nodes that exit whenever they are started with the data that a fault has left.
    /// </summary>
    public IEnumerable<NodeExit> FailedStarts => _inForce.Select(fault => fault.Heal!).Except(_inDoubt)
        .Where(heal => !IsGivenUp(heal) || _failedTwice.Contains(heal)).SelectMany(heal => _exitsAtStart.GetValueOrDefault(heal, []));

    /// <summary>Applies faults until the generator is done or <paramref name="stop"/> is cancelled. Faults in force stay in force.</summary>
    public async Task PlayAsync(IGenerator<Fault> generator, CancellationToken stop)
    {
        for (var serial = 0L; !stop.IsCancellationRequested; serial++)
        {
            RecordStarts();

            // A node may need its peers to start, so it is restarted only when no other fault is active.
            if (FailedStarts.Any(IsFinding) && _inForce.All(fault => !_exitsAtStart.GetValueOrDefault(fault.Heal!, []).IsEmpty))
                await HealAllAsync();
            if (HasFailedStart)
                return;
            switch (generator.Next(Now(serial)))
            {
                case Step<Fault>.Emit emit:
                    await ApplyAsync(emit.Item, emit.Cause);
                    generator = emit.Then;
                    break;
                case Step<Fault>.Pending { UntilNs: { } untilNs } pending:
                    await Task.WhenAny([Task.Delay(journal.Clock.Until(untilNs), stop), .. _starting.Select(start => start.Effect)]);
                    generator = pending.Then;
                    break;
                case Step<Fault>.Done:
                    return;
                default:
                    throw new UnreachableException();
            }
        }
    }

    /// <summary>Heals every fault in force, and repeats a heal that was not confirmed. Only <see cref="GiveUp"/> shortens that.</summary>
    /// <remarks>Heals that need a leader come last, because they may need every node.</remarks>
    public async Task HealAllAsync()
    {
        for (var round = 0; round < HealRounds && !_inForce.IsEmpty && !HasFailedStart; round++)
        {
            if (round > 0 && FailedStarts.Any() && !GiveUp.IsCancellationRequested)
                await Task.Delay(RestartDelay);
            foreach (var fault in _inForce.OrderBy(fault => fault.Kind))
            {
                var heal = fault.Heal ?? throw new UnreachableException();
                if (heal.Kind > FaultKind.Power)
                    await AwaitStartsAsync();
                var isHopeless = round >= SlowStartRounds && StartsNodes(heal) && _exitsAtStart.GetValueOrDefault(heal, []).IsEmpty;
                if (!isHopeless && !IsGivenUp(heal))
                    await ApplyAsync(heal);
            }

            await AwaitStartsAsync();
        }

        _hasFailedStart = FailedStarts.Any(IsFinding);
    }

    private Context Now(long serial) => new(journal.Clock.NowNs, serial, [0]) { Cluster = View };

    private async Task ApplyAsync(Fault fault, FaultCause? faultCause = null)
    {
        if (_starting.Exists(start => start.Fault.Equals(fault)))
            return;

        // Added before the attempt: a fault that fails halfway must be healed too.
        if (fault.Heal is not null)
            _inForce = _inForce.Add(fault);
        stopped.Applying(fault);
        var started = recorder.Record(HistoryEventFactory.Fault(fault, fault.Description));
        var attempt = new Attempt(fault, faultCause, started.TimeNs, TryApplyAsync(fault));
        if (StartsNodes(fault) && !await attempt.Effect.EndsWithinAsync(StartWait))
            _starting.Add(attempt);
        else
            Record(attempt, await attempt.Effect);
    }

    private async Task AwaitStartsAsync()
    {
        await Task.WhenAll(_starting.Select(start => start.Effect));
        RecordStarts();
    }

    /// <summary>Records the restarts that have completed in the meantime.</summary>
    private void RecordStarts()
    {
        foreach (var start in _starting.FindAll(start => start.Effect.IsCompleted))
        {
            _starting.Remove(start);
            Record(start, start.Effect.Result);
        }
    }

    private void Record(Attempt attempt, FaultEffect effect)
    {
        var (fault, faultCause, startNs, _) = attempt;
        var evidence = faultCause?.Evidence(startNs) + effect.Evidence;
        if (effect.Confirmed && !fault.IsHeal && !_effective.Contains(fault.Kind))
            _effective = _effective.Add(fault.Kind);
        if (effect.Confirmed)
            _inForce = _inForce.RemoveAll(healed => fault.Equals(healed.Heal));
        else if (fault.Heal is { } heal && effect.ExitsAtStart.IsEmpty) // If a node exited during startup, the fault itself did work.
            _inDoubt.Add(heal);
        if (!effect.ExitsAtStart.IsEmpty && !_exitsAtStart.GetValueOrDefault(fault, []).IsEmpty)
            _failedTwice.Add(fault);
        if (fault.IsHeal && !(IsGivenUp(fault) && effect is { Confirmed: false, ExitsAtStart.IsEmpty: true }))
            _exitsAtStart[fault] = effect.ExitsAtStart;
        var ended = recorder.Record(HistoryEventFactory.Fault(fault, evidence, effect.Confirmed ? null : "unconfirmed"));
        var receipt = effect.ToReceipt(fault, startNs, ended.TimeNs) with
        {
            Evidence = evidence,
            Cause = faultCause?.Name,
            Step = fault.IsHeal ? null : FaultText.Write(fault),
        };
        _hasSlowStart = effect.IsStillStarting;
        _receipts = _receipts.Add(receipt);
        journal.Applied(receipt);
        stopped.Applied(fault, receipt);
    }

    /// <summary>A fault that throws does not end the run. Its receipt is unconfirmed.</summary>
    private async Task<FaultEffect> TryApplyAsync(Fault fault)
    {
        var limit = fault is Fault.RollingRestart rolling ? (TimeLimit + cluster.StopTimeout) * rolling.Nodes.Length
            : fault is Fault.Shutdown ? TimeLimit + cluster.StopTimeout
            : TimeLimit;
        using var deadline = new CancellationTokenSource(limit);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, WaitsForNodes(fault) ? GiveUp : default);
        try
        {
            // On a thread of its own, because a call that touches a hung disk blocks without observing its cancellation token.
            return await Task.Run(() => cluster.ApplyAsync(fault, stop.Token), stop.Token).WaitAsync(deadline.Token);
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested)
        {
            return new FaultEffect(false, $"not applied after {limit.TotalSeconds} s");
        }
        catch (OperationCanceledException) when (IsGivenUp(fault))
        {
            return new FaultEffect(false, "not completed, because the run was interrupted");
        }
        catch (Exception thrown)
        {
            return new FaultEffect(false, thrown.Message);
        }
    }

    private bool IsGivenUp(Fault heal) => GiveUp.IsCancellationRequested && WaitsForNodes(heal);

    private static bool WaitsForNodes(Fault fault) => StartsNodes(fault) || fault is Fault.Grow or Fault.Shutdown or Fault.RollingRestart;

    private static bool StartsNodes(Fault fault) => fault is Fault.Start or Fault.RestorePower;

    /// <summary>A fault or heal that is being applied.</summary>
    private sealed record Attempt(Fault Fault, FaultCause? Cause, long StartNs, Task<FaultEffect> Effect);
}

/// <summary>Collects everything that fault generators may know about the cluster.</summary>
internal sealed class ClusterViewBuilder(ICluster cluster, LeaderWatch leaders, NodeWatch nodes, WritesInFlight writes, RunClock clock)
{
    /// <param name="inForce">Faults whose heal was not yet confirmed.</param>
    public ClusterView View(ImmutableArray<Fault> inForce) => new(leaders.Leader, inForce)
    {
        IsLeaderless = leaders.IsLeaderless,
        Primaries = leaders.Primaries,
        Damaged = cluster.DamagedNodes,
        Down = cluster.DownNodes,
        Observations = leaders.Observations with { Messages = Messages(), Writes = writes.Now, LogLines = nodes.LogLines },
    };

    private ImmutableSortedDictionary<string, MessageObserved> Messages()
    {
        var nowNs = clock.NowNs;
        return cluster.Messages.ToImmutableSortedDictionary(
            seen => seen.Key,
            seen => new MessageObserved(seen.Value.Count, nowNs - (seen.Value.SinceLast.Ticks * TimeSpan.NanosecondsPerTick)),
            StringComparer.Ordinal);
    }
}

/// <summary>Writes that have been sent and not yet answered.</summary>
internal sealed class WritesInFlight
{
    private readonly ConcurrentDictionary<ProcessId, WriteObserved> _open = new();

    public ImmutableArray<WriteObserved> Now => [.. _open.Values];

    public void Began(HistoryEvent invocation)
    {
        if (invocation is { F: not Functions.Read, Key: { } key, Node: { } node })
            _open[invocation.Process] = new WriteObserved(key, node, invocation.TimeNs);
    }

    public void Ended(HistoryEvent invocation) => _open.TryRemove(invocation.Process, out _);
}
