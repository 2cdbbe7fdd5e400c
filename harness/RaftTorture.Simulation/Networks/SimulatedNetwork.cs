using System.Buffers;
using RaftTorture.Replica.Storage;
using RaftTorture.Replica.Wire;
using RaftTorture.Simulation.Nodes;
using RaftTorture.Simulation.Time;

namespace RaftTorture.Simulation.Networks;

/// <summary>Delivers messages under the current conditions. Each direction of a link can be cut or delayed separately.</summary>
internal sealed class SimulatedNetwork
{
    private const int MaxRecent = 64;

    /// <summary>
    /// One in this many old messages is kept longer, because messages of earlier terms are the most dangerous ones to replay.
    /// </summary>
    private const int KeepOneIn = 50;

    private readonly Timeline _timeline;
    private readonly Action<object> _arrive;
    private readonly int[,] _cuts;
    private readonly long[,] _heldUntilUs;
    private readonly long[,] _lastArrivalUs;
    private readonly long[,] _addedDelayUs;
    private readonly Queue<InFlightMessage> _recent = [];
    private readonly Queue<InFlightMessage> _old = [];
    private Prng _prng;
    private long _forgotten;

    /// <param name="timeline">Virtual time.</param>
    /// <param name="prng">Decides delays and losses.</param>
    /// <param name="deliver">Receives each message that arrives.</param>
    public SimulatedNetwork(Timeline timeline, Prng prng, int nodes, Action<InFlightMessage> deliver)
    {
        (_timeline, _prng) = (timeline, prng);
        _cuts = new int[nodes + 1, nodes + 1];
        _heldUntilUs = new long[nodes + 1, nodes + 1];
        _lastArrivalUs = new long[nodes + 1, nodes + 1];
        _addedDelayUs = new long[nodes + 1, nodes + 1];
        _arrive = arriving =>
        {
            var inFlight = (InFlightMessage)arriving;
            if (!IsCut(inFlight.From, inFlight.To)) // A cut also drops messages on their way, as a failed switch does.
                deliver(inFlight);
            inFlight.Arrivals--;
        };
    }

    /// <summary>The conditions without faults.</summary>
    public required NetworkConditions Climate { get; set; }

    /// <summary>The conditions of the active faults. The last one counts.</summary>
    public List<NetworkConditions> Storms { get; } = [];

    public List<(MessageKind Kind, int DropPermille)> Filters { get; } = [];

    public NetworkConditions NetworkConditions => Storms.Count > 0 ? Storms[^1] : Climate;

    /// <summary>The number of messages so far.</summary>
    public long Sent { get; private set; }

    public void Send(Message message, SimulatedNode sender, SimulatedNode receiver, long departsUs, Lateness late = default)
    {
        Sent++;
        var inFlight = TakeOldest() is { Arrivals: 0 } forgotten ? forgotten : new InFlightMessage();
        inFlight.Hold(message, sender, receiver, departsUs);
        _recent.Enqueue(inFlight);
        if (IsFiltered(message) || _prng.Permille(NetworkConditions.DropPermille))
            return;
        if (late.Ms > 0)
            Schedule(inFlight, departsUs + (late.Ms * 1000L));
        if (late.Ms == 0 || late.ArrivesTwice)
            Schedule(inFlight, departsUs);
        if (_prng.Permille(NetworkConditions.DuplicatePermille))
            Schedule(inFlight, departsUs);
    }

    /// <summary>Delivers some old messages again, recent and older ones.</summary>
    public void Replay(int count)
    {
        InFlightMessage[] old = [.. _old.Concat(_recent).Where(inFlight => inFlight.DepartsUs <= _timeline.NowUs)];
        for (var i = 0; i < count && old.Length > 0; i++)
            Schedule(_prng.Pick(old), _timeline.NowUs);
    }

    public bool IsCut(NodeId from, NodeId to) => _cuts[from.Value, to.Value] > 0;

    /// <summary>Cuts one direction of a link. Cuts are counted: two cuts need two calls of <see cref="Mend"/>.</summary>
    public void Cut(NodeId from, NodeId to) => _cuts[from.Value, to.Value]++;

    public void Mend(NodeId from, NodeId to) => _cuts[from.Value, to.Value]--;

    /// <summary>Holds back messages in one direction until the given time. Then all of them arrive at once.</summary>
    public void Clog(NodeId from, NodeId to, long untilUs) => _heldUntilUs[from.Value, to.Value] = Math.Max(untilUs, _heldUntilUs[from.Value, to.Value]);

    /// <summary>Sets an extra delay for all messages that are sent in one direction from now on. It replaces any earlier one.</summary>
    public void Slow(NodeId from, NodeId to, long delayUs) => _addedDelayUs[from.Value, to.Value] = delayUs;

    /// <summary>Reseeds the random delays and losses of all messages that are sent from now on.</summary>
    public void ChangeDelays(ulong seed) => _prng = new Prng(seed);

    /// <returns>A message that can be reused; null if none is free.</returns>
    private InFlightMessage? TakeOldest()
    {
        if (_recent.Count < MaxRecent)
            return null;
        var oldest = _recent.Dequeue();
        if (_forgotten++ % KeepOneIn != 0)
            return oldest;
        _old.Enqueue(oldest);
        return _old.Count > MaxRecent ? _old.Dequeue() : null;
    }

    private bool IsFiltered(Message message)
    {
        if (Filters.Count == 0)
            return false;
        var kind = MessageKinds.Of(message);
        foreach (var filter in Filters)
        {
            if (filter.Kind == kind && _prng.Permille(filter.DropPermille))
                return true;
        }

        return false;
    }

    private void Schedule(InFlightMessage inFlight, long fromUs)
    {
        var (from, to) = (inFlight.From.Value, inFlight.To.Value);
        var arrivalUs = Math.Max(fromUs + DelayUs() + _addedDelayUs[from, to], _heldUntilUs[from, to]);
        if (NetworkConditions.KeepsOrder)
            arrivalUs = Math.Max(arrivalUs, _lastArrivalUs[from, to]);
        _lastArrivalUs[from, to] = arrivalUs;
        inFlight.Arrivals++;
        _timeline.At(arrivalUs, _arrive, inFlight);
    }

    private long DelayUs() => _prng.Permille(NetworkConditions.StragglerPermille)
        ? _prng.Between(NetworkConditions.MaxDelayUs, Math.Max(NetworkConditions.MaxDelayUs, NetworkConditions.StragglerUs))
        : _prng.Between(NetworkConditions.MinDelayUs, NetworkConditions.MaxDelayUs);
}

/// <summary>An extra delay of one message, on top of the network's own.</summary>
/// <param name="Ms">The delay, milliseconds; 0 for none.</param>
/// <param name="ArrivesTwice">Whether a second copy arrives without the delay.</param>
internal readonly record struct Lateness(int Ms, bool ArrivesTwice);

/// <summary>An encoded message on its way. Objects are reused, because there are many messages.</summary>
internal sealed class InFlightMessage
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    public NodeId From { get; private set; }

    /// <summary>The number of the sender's starts when it sent the message.</summary>
    public int Life { get; private set; }

    /// <summary>The incarnation of the sender's disk.</summary>
    public Incarnation Incarnation { get; private set; }

    public NodeId To { get; private set; }

    /// <summary>The number of the receiver's disk. The message is dropped if the receiver has a new disk when it arrives.</summary>
    public int ToDisk { get; private set; }

    /// <summary>When it is sent, true time. If the sender dies before, the message is never sent.</summary>
    public long DepartsUs { get; private set; }

    /// <summary>The encoded message.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes.WrittenSpan;

    /// <summary>How many deliveries are pending: none if it was lost, several if it was duplicated.</summary>
    public int Arrivals { get; set; }

    public void Hold(Message message, SimulatedNode sender, SimulatedNode receiver, long departsUs)
    {
        (From, Life, Incarnation) = (message.From, sender.Life, sender.Incarnation);
        (To, ToDisk) = (message.To, receiver.DiskNumber);
        DepartsUs = departsUs;
        _bytes.ResetWrittenCount();
        MessageCodec.Encode(message, _bytes);
    }
}
