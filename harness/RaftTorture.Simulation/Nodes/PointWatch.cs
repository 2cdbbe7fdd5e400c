using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Networks;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Simulation.Nodes;

/// <summary>
/// Watches the nodes' disk operations and messages, each of which is a crash point, and injects faults at the points that the plan names.
/// </summary>
internal sealed class PointWatch
{
    /// <summary>
    /// The delay of the last message of a node that loses its disk, milliseconds. The reply then reaches a node that has forgotten its
    /// request.
    /// </summary>
    private const int LastMessageMs = 100;

    private readonly Dictionary<(SystemCallKind, string), SystemCallPoint> _names = [];
    private readonly HashSet<Fault.StrikePoint> _known = new(ReferenceEqualityComparer.Instance);
    private readonly List<Awaited> _awaited = [];

    /// <summary>The fault to inject after the operation that a node is executing.</summary>
    private Fault.StrikePoint? _after;

    /// <summary>Receives each point before a node passes it; null if points are not recorded.</summary>
    public PointPassing? Passing { get; init; }

    /// <summary>The number of disks that the cluster may lose. Faults that would exceed it are skipped.</summary>
    public int MaxDisksLost { get; init; } = 1;

    /// <returns>Null if none of the faults is injected at a crash point.</returns>
    public static PointWatch? For(ImmutableArray<TimedFault> faults, int maxDisksLost = 1)
    {
        if (!faults.Any(timed => timed.Fault is Fault.StrikePoint))
            return null;
        var watch = new PointWatch { MaxDisksLost = maxDisksLost };
        foreach (var timed in faults.Where(timed => timed.AtMs == 0))
        {
            if (timed.Fault is Fault.StrikePoint strike)
                watch.Await(strike); // Registered now, because the nodes first start before any fault begins.
        }

        return watch;
    }

    /// <summary>Registers a fault, to be injected when its point is reached. Does nothing if the fault was registered before.</summary>
    public void Await(Fault.StrikePoint strike)
    {
        if (_known.Add(strike))
            _awaited.Add(new Awaited(strike));
    }

    /// <summary>Cancels all registered faults.</summary>
    public void Forget() => _awaited.Clear();

    /// <summary>Called just before a node executes a disk operation or sends a message.</summary>
    /// <param name="what">The file, or the kind of the message.</param>
    /// <returns>The extra delay of the message that the node is about to send.</returns>
    /// <exception cref="PointStruckException">The node must crash before the operation.</exception>
    public Lateness Reach(SimulatedNode node, SystemCallKind action, string what)
    {
        _after = null;
        if (_awaited.Count == 0 && Passing is null)
            return default;
        var point = NameOf(action, what);
        node.Tell(Passing, point);
        if (_awaited.Find(awaited => awaited.IsReached(node, point)) is not { } reached)
            return default;
        _awaited.Remove(reached);
        var strike = reached.Strike;
        if (strike.Strike.IsOfMessage)
            return new Lateness(strike.ForMs, strike.Strike.Effect == PointFaultKind.Repeat);
        var losesDisk = strike.Strike.Effect == PointFaultKind.Wipe;
        if (losesDisk && !node.MayLoseDisk(MaxDisksLost))
            return default;
        if (strike.Strike.Effect == PointFaultKind.Lose)
            node.LoseFlushes(strike);
        else if (strike.Strike.IsAfter)
            _after = strike;
        else
            throw new PointStruckException(strike);
        return losesDisk ? new Lateness(LastMessageMs, ArrivesTwice: false) : default;
    }

    /// <summary>Called just after the operation that <see cref="Reach"/> announced.</summary>
    /// <exception cref="PointStruckException">The node must crash after the operation.</exception>
    public void Leave()
    {
        if (_after is not { } strike)
            return;
        _after = null;
        throw new PointStruckException(strike);
    }

    private SystemCallPoint NameOf(SystemCallKind action, string what)
    {
        if (!_names.TryGetValue((action, what), out var point))
            _names.Add((action, what), point = action == SystemCallKind.Send ? new SystemCallPoint(action, what) : SystemCallPoint.Of(action, what));
        return point;
    }

    private sealed class Awaited(Fault.StrikePoint strike)
    {
        private int _passes;

        public Fault.StrikePoint Strike => strike;

        public bool IsReached(SimulatedNode node, SystemCallPoint point) =>
            (strike.Aim.Node is { } aim ? aim == node.Id : node.IsLeader) && point.IsMeantBy(strike.Strike.Point!) && ++_passes == strike.Strike.Number;
    }
}

/// <summary>A node is about to pass a point.</summary>
/// <param name="nowMs">Virtual time.</param>
/// <param name="leader">The leader of the highest term; null if there is none.</param>
internal delegate void PointPassing(NodeId node, SystemCallPoint point, long nowMs, NodeId? leader);

/// <summary>Aborts what a node is doing, because it must crash at a crash point. The node's own code must not catch it.</summary>
internal sealed class PointStruckException(Fault.StrikePoint strike) : Exception($"struck: {strike}")
{
    public Fault.StrikePoint Strike => strike;
}
