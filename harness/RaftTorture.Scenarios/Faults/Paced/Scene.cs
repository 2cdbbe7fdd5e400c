namespace RaftTorture.Scenarios.Faults.Paced;

/// <summary>
/// What a paced schedule has observed of its cluster from outside: who is the leader, who is down, and how long an election takes.
/// </summary>
internal sealed partial class Scene(Plan plan, PacedLoad load, ClusterTraits traits)
{
    /// <summary>The duration that is assumed until an election has been measured.</summary>
    public const long AssumedElectionNs = SecondNs;

    private const long SecondNs = 1_000_000_000, MillisecondNs = 1_000_000;

    /// <summary>
    /// The minimum duration of an election. Applying and confirming a fault takes about this long, so a faster pace gains nothing.
    /// </summary>
    private const long MinElectionNs = 100 * MillisecondNs;

    /// <summary>About how long a fault is active before it is confirmed.</summary>
    private const long ProbeNs = 150 * MillisecondNs;

    private const long DefaultPollNs = 100 * MillisecondNs;

    private readonly ImmutableArray<FaultKind> _kinds = NemesisCatalog.Kinds(plan).RemoveRange(traits.MissingKinds);
    private readonly List<long> _electionsNs = [];
    private readonly List<Attempt> _attempts = [];
    private readonly HashSet<string> _electedInSituation = [];
    private SeededRandom _random;
    private string _situation = "";
    private long _situationNs, _faultNs, _pollNs = DefaultPollNs;
    private bool _isApplying, _mayBeBuilt;

    /// <summary>When a fault took the leader away; null if it has a successor, or if other faults have spoiled the measurement.</summary>
    private long? _deposedNs;

    public Plan Plan => plan;

    public PacedLoad Load => load;

    public bool ReportsLeader => traits.ReportsLeader;

    public ClusterTraits Traits => traits;

    public long NowNs { get; private set; }

    public ClusterView View { get; private set; } = ClusterView.Nothing;

    /// <summary>The time from the loss of a leader to its successor: the second shortest of the last nine.</summary>
    /// <remarks>
    /// Split votes, other faults and a busy machine only make elections longer. The shortest may have been under way already.
    /// If the leader is not known, the median is taken, because many of the lost nodes were followers.
    /// </remarks>
    public long ElectionNs { get; private set; } = AssumedElectionNs;

    /// <summary>How often the nodes should be asked who leads. Read by another thread.</summary>
    public long PollNs => Volatile.Read(ref _pollNs);

    /// <summary>A fault that keeps a node down during several situations; null if there is none.</summary>
    public Fault? Absence { get; set; }

    /// <summary>The nodes that no fault keeps down or paused.</summary>
    public ImmutableArray<string> Up => NodeTargets.Available(plan.Nodes, View);

    /// <summary>The number of nodes that certainly make a quorum, whichever of them are voters.</summary>
    public int Quorum => plan.Nodes.Length - ((Math.Min(traits.Voters ?? int.MaxValue, plan.Nodes.Length) - 1) / 2);

    /// <summary>How many more nodes the cluster can lose.</summary>
    public int Spare => Up.Length - Quorum;

    /// <summary>The situations that have begun, in order.</summary>
    public IReadOnlyList<Attempt> Attempts => _attempts;

    private long LimitNs => (long)(plan.LivenessSeconds * SecondNs);

    public bool Has(FaultKind kind) => _kinds.Contains(kind);

    public void Update(Context context)
    {
        _stalledNs += context.NowNs - NowNs > StallNs ? context.NowNs - NowNs : 0;
        (NowNs, View) = (context.NowNs, context.Cluster);
        if (View.Observations.Election is { } latest && latest.AtNs > _situationNs)
            _electedInSituation.Add(latest.Node);

        // A busy machine may take seconds to apply a fault, but the probes after it take a fixed time.
        if (_isApplying)
        {
            var inForceNs = Math.Max(_faultNs, NowNs - ProbeNs);
            (_isApplying, _faultNs, _deposedNs) = (false, inForceNs, _deposedNs == _faultNs ? inForceNs : _deposedNs);
        }

        if (_deposedNs is { } deposedNs && View.Observations.Election is { } election && election.AtNs > deposedNs)
        {
            _deposedNs = null;
            RecordElection(election.AtNs - deposedNs);
        }
    }

    /// <summary>Begins a situation. Each has its own random stream, so that it does not depend on the outcome of earlier ones.</summary>
    public void Begin(string situation, SeededRandom random) => (_situation, _situationNs, _random) = (situation, NowNs, random);

    /// <summary>Begins a situation that counts for the run's <see cref="Coverage"/>.</summary>
    public void Begin(Situation situation, SeededRandom random)
    {
        Begin(situation.Name, random);
        _attempts.Add(new(situation.Name, NowNs, BuiltNs: null));
        _electedInSituation.Clear();
        _mayBeBuilt = situation.Leader == LeaderNeed.None || LeaderAmong(Up) is not null;
    }

    /// <summary>Notes that the situation has reached its decisive state, if the condition holds.</summary>
    public void MarkBuilt(bool condition = true)
    {
        if (condition && _mayBeBuilt)
            _attempts[^1] = _attempts[^1] with { BuiltNs = NowNs };
    }

    /// <summary>Whether a node other than these has acknowledged a write that began after the last fault.</summary>
    public bool WasServedWithout(params ImmutableArray<string> away) => load.WasServed(Up.RemoveRange(away), _faultNs);

    /// <summary>How often the run has had this situation, this time included.</summary>
    public int TimesBegun => _attempts.Count(attempt => attempt.Situation == _situation);

    public bool HasLed(string node) => _electedInSituation.Contains(node);

    /// <returns>The cause to record with the fault.</returns>
    public FaultCause Applying(Fault fault)
    {
        NoteGrace(fault);
        (_faultNs, _isApplying) = (NowNs, true);
        var isUndisturbed = View.InForce.All(other => other.Kind != FaultKind.Packet);
        var isRemoval = isUndisturbed && fault is Fault.Partition or Fault.Pause;
        var deposes = isRemoval && LeaderAmong(Up) is { } leader
            && (fault.Holds.Contains(leader) || (fault as Fault.Partition)?.Cut.Count(link => link.From == leader) >= Quorum - 1);

        // A paused leader may also get cut off. That election is still measured, so that a split vote in the first one does not set the
        // pace of the whole run.
        var isSameElection = isRemoval && _deposedNs is not null;
        if (!isSameElection)
            _deposedNs = deposes ? NowNs : null;
        return new FaultCause(_situation);
    }

    /// <summary>Cancels all instructions to the load, because a script may end in the middle of a situation.</summary>
    public void EndScript()
    {
        (load.Burst, load.Audit, load.IsPaused) = (null, null, IsLoadOver);
        (load.Probed, load.Reserved) = ([], []);
        Volatile.Write(ref _pollNs, DefaultPollNs);
    }

    /// <summary>Whether the workload has ended for good, so that only read-backs follow.</summary>
    public bool IsLoadOver { get; set; }

    /// <summary>The node among these that leads now; null if none does, or if the system does not report.</summary>
    /// <remarks>A deposed leader may still claim to lead. Terms tell it from its successor, if the system reports them.</remarks>
    public string? LeaderAmong(IEnumerable<string> nodes) => nodes
        .Where(node => View.Primaries.Contains(node) && !NodeTargets.IsHeld(node, View))
        .FirstOrDefault(node => View.Observations.Election is not { Term: > 0 } || (node == View.Leader && !View.IsLeaderless));

    /// <summary>The leader; or any node, if it is not known.</summary>
    public string Leader() => LeaderAmong(Up) ?? Pick(Up);

    /// <summary>Picks the given number of random nodes that are up, except the given ones.</summary>
    public ImmutableArray<string> Others(int count, params ImmutableArray<string> except) =>
        [.. _random.Shuffle(Up.RemoveRange(except)).Take(count)];

    /// <summary>The node, and perhaps others, as many as the cluster can spare.</summary>
    public ImmutableArray<string> MinorityWith(string node) => [node, .. Others(Below(Math.Max(1, Spare)), node)];

    public int Below(int bound) => _random.Below(bound);

    public bool OneIn(int count) => Below(count) == 0;

    public string[] Shuffle(ImmutableArray<string> nodes) => _random.Shuffle(nodes);

    public T Pick<T>(IReadOnlyList<T> items) => _random.Pick(items);

    /// <summary>Picks a random fault of a family; null if none is possible now.</summary>
    /// <param name="targets">Its targets or shapes, as far as the family has them.</param>
    public Fault? Draw(FaultKind kind, params ImmutableArray<string> targets) =>
        Draw(FamilyCatalog.All.First(family => family.Kind == kind), targets);

    /// <inheritdoc cref="Draw(FaultKind, ImmutableArray{string})"/>
    public Fault? Draw(FaultFamily family, params ImmutableArray<string> targets)
    {
        // A rate limit is used only on request, because a slow link would take many elections to deliver what has queued up.
        var behaviors = plan.PacketBehaviors.IsEmpty ? PacketFaultGenerator.BehaviorsIn(plan.World).Remove("rate") : plan.PacketBehaviors;
        return family.Among(plan with { PacketBehaviors = behaviors }, AllowedChoices.Of(targets, family.Targets))(
            plan.Nodes, View, ref _random);
    }

    private long Elections(double count) => (long)(count * ElectionNs);

    private void RecordElection(long electionNs)
    {
        _electionsNs.Add(electionNs);
        long[] latest = [.. _electionsNs.TakeLast(9).Order()];
        var rank = !ReportsLeader ? latest.Length / 2 : latest.Length > 3 ? 1 : 0;
        load.ElectionNs = ElectionNs = Math.Max(MinElectionNs, latest[rank]);
    }
}

/// <summary>The properties of a system that a paced schedule needs.</summary>
/// <param name="ReportsLeader">Whether nodes report who leads.</param>
/// <param name="Voters">How many of the nodes vote; null if all do.</param>
public sealed record ClusterTraits(bool ReportsLeader, int? Voters = null)
{
    /// <summary>Whether its nodes can be paused, also if the plan has no pauses.</summary>
    public bool CanPause { get; init; }

    /// <summary>Whether the leader is only inferred from responses. Faults then target it, but no time limit is shortened.</summary>
    public bool IsLeaderInferred { get; init; }

    /// <summary>Whether a command creates the cluster once, instead of its first node.</summary>
    internal bool IsCreatedByCommand { get; init; }

    /// <summary>The faults that an operation test would use, but that the machine or the system lacks.</summary>
    internal ImmutableArray<FaultKind> MissingKinds { get; init; } = [];

    /// <summary>The nodes that vote but store no state.</summary>
    internal ImmutableArray<string> Witnesses { get; init; } = [];
}
