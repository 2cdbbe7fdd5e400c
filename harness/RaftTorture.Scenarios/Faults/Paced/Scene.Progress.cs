using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Faults.Paced;

/// <content>
/// Liveness during faults. Raft promises progress while a majority is up and connected, and the other nodes cannot disturb it (sections 2
/// and 5.6). Nothing is required during any other fault, such as a one-way partition, a slow link or a wrong clock.
/// </content>
internal sealed partial class Scene
{
    /// <summary>
    /// The bound on recovery is this many elections, or half as many of the slowest failovers. Raft may need several rounds, and a node
    /// that has just returned must catch up.
    /// </summary>
    private const int BoundElections = 10;

    /// <summary>Added to the bound, for what does not depend on the system: TCP's retransmissions, and a busy machine.</summary>
    private const long BoundMarginNs = 5 * SecondNs;

    /// <summary>
    /// A gap between two polls of the schedule that counts as a stall. It is polled every few milliseconds, so after such a gap the nodes
    /// may not have run either.
    /// </summary>
    private const long StallNs = 100 * MillisecondNs;

    private readonly List<(Fault Fault, long SinceNs)> _applied = [];

    /// <summary>When each node was last started again.</summary>
    private readonly Dictionary<string, long> _startedNs = [];

    /// <summary>
    /// Until when nodes may still back off from peers that were away, and until when a restarted node may take to recover.
    /// </summary>
    private long _backoffEndNs, _recoveryEndNs;

    /// <summary>How often a healthy majority accepted a write, and how often the other nodes were down or cut off at that time.</summary>
    private int _serviceChecks, _checksDuringFaults;
    private long _slowestNs;

    /// <summary>The longest time from the loss of a leader until its successor accepted a write; 0 before the first failover.</summary>
    private long _failoverNs;
    private Verdict? _outage;

    /// <summary>For how long the schedule itself did not get to run.</summary>
    private long _stalledNs;

    /// <summary>
    /// Whether the schedule is waiting for a write to succeed. The time limit of the run does not end that wait, because a cluster that
    /// stalls near the end would then pass.
    /// </summary>
    public bool IsAwaitingService { get; private set; }

    /// <summary>Whether a failover has been measured.</summary>
    public bool HasFailover => _failoverNs > 0;

    /// <summary>Whether a healthy majority has failed to accept writes.</summary>
    public bool HasOutage => _outage is not null;

    /// <summary>Whether writes succeeded whenever that was required; null if that was never required during a fault.</summary>
    public Verdict? Progress => (_outage, _serviceChecks) switch
    {
        _ when Has(FaultKind.Corruption) => null,
        ({ } outage, _) => outage,
        (_, 0) => new(
            LivenessVerdict.ProgressName, Validity.Unknown, "no healthy majority was seen to accept requests: increase the time limit"),
        _ when _checksDuringFaults == 0 => null,
        _ => new(
            LivenessVerdict.ProgressName,
            Validity.Valid,
            $"a healthy majority accepted requests within {Seconds(_slowestNs)} in all {_serviceChecks} checks, "
            + $"{_checksDuringFaults} of them during faults")
        {
            Facts = _electionsNs.Count == 0 ? [] : [new("election", $"{ElectionNs / MillisecondNs} ms"), new("bound", Seconds(BoundNs))],
        },
    };

    /// <summary>
    /// The time within which a write must succeed. It is longer without a known leader, because the removed node may have been a follower,
    /// so that no election was measured.
    /// </summary>
    private long BoundNs => Math.Max(
        !ReportsLeader || traits.IsLeaderInferred ? 2 * LimitNs : _failoverNs == 0 ? LimitNs : 0,
        _failoverNs == 0 ? 0 : BoundMarginNs + (BoundElections * Math.Max(ElectionNs, _failoverNs / 2)));

    /// <summary>Waits until a write succeeds. If a healthy majority accepts none within the bound, that is a finding.</summary>
    public Move AwaitService() => new Move.Call(AwaitServiceMoves());

    /// <summary>Runs a wait, and repeats it while the stall lasts and overload may explain that.</summary>
    /// <param name="round">Creates the wait of a round when that begins.</param>
    public IEnumerable<Move> Outlast(StallWait wait, Func<bool> hasEnded, Func<Move> round)
    {
        long sinceNs;
        do
        {
            (sinceNs, _stalledNs) = (NowNs, 0);
            yield return round();
        }
        while (!hasEnded() && wait.EndRound(_stalledNs, NowNs - sinceNs));
    }

    private static string Seconds(long ns) => string.Create(null, $"{ns / 1e9:0.0} s");

    /// <summary>
    /// Records the grace periods that extend the bound. TCP and most systems double the time between attempts, so a peer that was away for
    /// some time may be retried only after as much time again. The time that a node needs after its start is independent of elections.
    /// </summary>
    private void NoteGrace(Fault fault)
    {
        foreach (var (_, sinceNs) in _applied.Where(earlier => earlier.Fault.Kind == fault.Kind))
            _backoffEndNs = Math.Max(_backoffEndNs, NowNs + (NowNs - sinceNs));
        if (fault.IsHeal && fault.Kind is not (FaultKind.Partition or FaultKind.Pause or FaultKind.Packet or FaultKind.Clock))
        {
            _recoveryEndNs = NowNs + LimitNs;
            foreach (var node in _applied.Where(earlier => fault.Equals(earlier.Fault.Heal)).SelectMany(earlier => earlier.Fault.Holds))
                _startedNs[node] = NowNs;
        }

        _applied.RemoveAll(earlier => fault.Equals(earlier.Fault.Heal));
        if (fault.Heal is not null)
            _applied.Add((fault, NowNs));
    }

    private IEnumerable<Move> AwaitServiceMoves()
    {
        var sinceNs = NowNs;
        if (HealthyMajority() is not { IsEmpty: false } majority || HasOutage)
        {
            yield return new Move.Wait(() => load.WasServed(Connected(), sinceNs), SecondNs + Elections(6));
            yield break;
        }

        IsAwaitingService = true;
        var (wait, dueNs) = (new StallWait(), 0L);
        yield return new Move.Call(Outlast(wait, () => load.WasServed(majority, sinceNs), Round));
        IsAwaitingService = false;
        if (load.WasServed(majority, sinceNs) && wait.IsInDoubt)
        {
            _outage = wait.Excuse(new(LivenessVerdict.ProgressName, Validity.Valid, ""));
        }
        else if (load.WasServed(majority, sinceNs))
        {
            (_serviceChecks, _slowestNs) = (_serviceChecks + 1, Math.Max(_slowestNs, NowNs - sinceNs));
            _checksDuringFaults += majority.Length < plan.Nodes.Length ? 1 : 0;
        }
        else if (load.WhyRefused(majority, dueNs) is { } error)
        {
            _outage = wait.Excuse(new(LivenessVerdict.ProgressName, Validity.Invalid, Outage(majority, sinceNs, error)));
        }

        // Only an operation that began after the bound proves an outage. Without one, the harness itself may have been too slow.
        Move Round()
        {
            dueNs = Math.Max(Math.Max(NowNs, _backoffEndNs) + BoundNs, _recoveryEndNs);
            var limitNs = dueNs - NowNs + BoundNs + (plan.OperationTimeoutMs * MillisecondNs);
            return new Move.Wait(() => load.WasServed(majority, sinceNs) || load.WhyRefused(majority, dueNs) is not null, limitNs);
        }
    }

    private string Outage(ImmutableArray<string> majority, long sinceNs, string error)
    {
        var others = plan.Nodes.RemoveRange(majority);
        var who = others.IsEmpty ? "all nodes were up and connected"
            : $"{string.Join(", ", majority)} were up and connected, and {string.Join(", ", others)} down or cut off";
        var pace = _failoverNs == 0 ? "longer than the liveness limit" : $"while the slowest failover had taken {Seconds(_failoverNs)}";
        var hint = others.Length > 1 && traits.Voters is null ? " (if not all nodes vote, set 'voters' in the target file)" : "";
        return $"no client was served from {Seconds(sinceNs)} on for {Seconds(NowNs - sinceNs)}, {pace}, although {who}{hint}; "
            + $"the last error was: {LivenessVerdict.Shortened(error)}";
    }

    /// <summary>The nodes that are up and reach a quorum.</summary>
    private IEnumerable<string> Connected() => Up.Where(node => Up.Count(other => !IsCut(node, other)) >= Quorum);

    /// <summary>
    /// A quorum whose nodes are up, reach each other, and are cut off from all others that are up; empty if there is none.
    /// </summary>
    private ImmutableArray<string> HealthyMajority()
    {
        // A node with damaged files may stay down although its fault has ended.
        if (Has(FaultKind.Corruption) || View.InForce.Any(fault => fault is not (Fault.Kill or Fault.Shutdown or Fault.CutPower
            or Fault.Pause or Fault.Partition { Mode: not CutMode.Requests })))
        {
            return [];
        }

        ImmutableArray<string> side = [.. Connected()];
        var isApart = side.All(a => Up.All(b => side.Contains(b) ? !IsCut(a, b) : IsCut(a, b) && IsCut(b, a)));

        // A node may need all its peers to start: dqlite waits 5 s for each connection to one that is cut off, several times in a row.
        var hasStarted = side.Length == plan.Nodes.Length
            || side.All(node => !_startedNs.TryGetValue(node, out var sinceNs) || load.WasClientServed(node, sinceNs));
        return side.Length >= Quorum && isApart && hasStarted ? side : [];
    }

    private bool IsCut(string from, string to) =>
        View.InForce.OfType<Fault.Partition>().LastOrDefault()?.Cut.Contains(new(from, to)) ?? false;
}
