namespace RaftTorture.Lockstep;

/// <summary>Delivers, delays and drops the traffic between nodes. A parked burst is delayed until it is unparked.</summary>
internal sealed class PeerNetwork(Conductor c)
{
    /// <summary>How many ticks a node gets to reconnect while an action gives time only to another node.</summary>
    public const int ReconnectTicks = 3;

    /// <summary>The parked connections, each with its sender. Newer traffic on other connections overtakes their bursts.</summary>
    private readonly HashSet<(int Connection, string From)> _parked = [];

    /// <summary>One burst of each connection that only its sender has seen close.</summary>
    private readonly List<Burst> _halfOpen = [];

    private readonly List<Burst> _trickling = [];
    private bool _hasLostConnection, _hasReconnected;

    public bool HasParked => _parked.Count + _halfOpen.Count > 0;

    /// <summary>Whether a connection was closed, and no node has opened one since. Some systems connect only at startup.</summary>
    public bool NeverReconnected => _hasLostConnection && !_hasReconnected;

    public IReadOnlyList<Burst> Held => c.Cluster.Nodes.Held;

    /// <summary>Returns the deliverable bursts on these links, oldest first: not parked, not blocked, and of no isolated node.</summary>
    public Burst[] Waiting(Member[] senders, Member[] receivers) =>
    [
        .. Held.Where(burst => !IsParked(burst) && !c.Links.Blocks(burst))
            .Where(burst => senders.Any(node => node.Name == burst.From && !node.IsIsolated))
            .Where(burst => receivers.Any(node => node.Name == burst.To && !node.IsIsolated)),
    ];

    /// <summary>Delivers bursts in order, and stops in the step that meets the condition.</summary>
    public bool Release(IEnumerable<Burst> bursts, Func<bool>? until = null)
    {
        if (!c.DeliversOneByOne && until is null && c.Watcher is null && c.Links.BufferBytes is null)
        {
            ReleaseTogether([.. bursts.Where(Held.Contains)]);
            return false;
        }

        var receivers = new List<string>();
        foreach (var burst in bursts)
        {
            if (IsMet())
                return true;
            if (c.Watcher is not null && IsFree(burst))
                c.Watcher.BeforeDelivery(burst);
            if (c.Watcher is not null && !IsFree(burst))
                continue;
            if (c.Profile.ReactionNs > 0 && burst.Bytes > 0)
                receivers.Add(burst.To);
            ReleaseWithRest(burst);
        }

        foreach (var receiver in receivers.Distinct())
        {
            if (IsMet())
                return true;
            c.Tick(c.Named(receiver), c.Profile.ReactionNs);
        }

        return IsMet();

        bool IsMet()
        {
            var isMet = until?.Invoke() is true;
            c.Checks.ThrowDeferredFinding();
            return isMet;
        }
    }

    /// <summary>Delivers the first bytes of a burst, unless it has been lost meanwhile.</summary>
    /// <returns>The number of bytes that arrived.</returns>
    public int Release(Burst burst, int bytes)
    {
        if (!Held.Contains(burst))
            return 0;
        var (receiver, before, hasArrived) = (c.Named(burst.To), burst.Bytes, false);
        NoteArrival(burst);
        Record(MoveKind.Release, burst, Math.Min(bytes, before));
        c.Checks.Publish(new ClusterEvent.Delivered(burst));
        c.Step(() => hasArrived = c.Cluster.Nodes.Release(burst, bytes));
        var arrived = hasArrived ? before - (Held.Contains(burst) ? burst.Bytes : 0) : 0;
        receiver.CountReceived(burst.From, burst.IsControl ? 0 : arrived);
        if (arrived > 0 && !burst.IsControl)
            c.StatusLag.NoteEvent(receiver);
        return arrived;
    }

    /// <summary>Drops the bursts on these links. TCP loses bytes only with their connection, so both nodes see it close.</summary>
    public void Lose(Member[] senders, Member[] receivers)
    {
        foreach (var opening in Waiting(senders, receivers).Where(burst => burst is { IsOpening: true, IsControl: true }))
            CompleteHandshake(opening);
        Lose(Waiting(senders, receivers));
    }

    /// <summary>
    /// Keeps the bursts on these links from arriving, without deposing the leader. They are dropped, or parked if a closed connection would
    /// make the leader step down.
    /// </summary>
    public void Withhold(Member sender, Member[] receivers)
    {
        if (!c.Profile.StepsDownAtOnce)
            Lose([sender], receivers);
        foreach (var receiver in c.Profile.StepsDownAtOnce ? receivers : [])
            Park(sender, receiver);
    }

    /// <summary>Drops bursts, and closes their connections.</summary>
    public void Lose(Burst[] lost)
    {
        foreach (var bursts in lost.GroupBy(burst => burst.Connection))
        {
            var first = bursts.First();
            foreach (var sent in bursts.Where(burst => burst == first || burst.Bytes > 0).GroupBy(burst => burst.From))
                Record(MoveKind.Lose, sent.First(), sent.Sum(burst => burst.Bytes));
            Cut(first, c.Named(first.From));
            Cut(first, c.Named(first.To));
        }
    }

    /// <summary>Delays the bursts on a link until <see cref="Unpark"/>. Their connections stay open.</summary>
    public Burst[] Park(Member sender, Member receiver)
    {
        var bursts = Waiting([sender], [receiver]);
        foreach (var burst in bursts)
        {
            Record(MoveKind.Park, burst, burst.Bytes);
            if (_parked.Add((burst.Connection, burst.From)) && !burst.IsDatagram)
                _trickling.Add(burst);
        }

        return bursts;
    }

    /// <summary>Parks the bursts on a link, and closes their connections at the sender. Its new connections overtake them.</summary>
    /// <param name="trickles">Whether to <see cref="Trickle"/> them, so that the receiver keeps waiting for them.</param>
    public Burst[] ParkAndCut(Member sender, Member receiver, bool trickles = false)
    {
        var bursts = Park(sender, receiver);
        _trickling.RemoveAll(burst => !trickles && bursts.Contains(burst));
        foreach (var burst in bursts.DistinctBy(burst => burst.Connection))
        {
            Cut(burst, sender);
            _halfOpen.Add(burst);
        }

        receiver.ReconnectTicks = ReconnectTicks;
        return bursts;
    }

    /// <summary>Delivers the parked bursts.</summary>
    /// <param name="link">Null for those of all links.</param>
    /// <returns>The bursts with data that have arrived at a receiver that still had their connection open.</returns>
    public Burst[] Unpark((string From, string To)? link = null)
    {
        c.Watcher?.BeforeEvent(ScenarioEvent.Delivery);
        Burst[] arrived = [.. TakeParked(link).Where(burst => Release(burst, burst.Bytes) > 0)];
        foreach (var receiver in arrived.Select(burst => burst.To).Distinct().Where(_ => c.Profile.ReactionNs > 0))
            c.Tick(c.Named(receiver), c.Profile.ReactionNs);
        return arrived;
    }

    public void LoseParked() => Lose(TakeParked());

    /// <summary>
    /// Closes the connections of <see cref="ParkAndCut"/> at their receivers too, as TCP does after the last bytes. A node that keeps one
    /// connection per peer would otherwise refuse all new ones.
    /// </summary>
    public void CloseHalfOpen()
    {
        foreach (var burst in _halfOpen)
            Cut(burst, c.Named(burst.To));
        _halfOpen.Clear();
    }

    /// <summary>Delivers one byte of each burst that is parked for a node, so that no read timeout closes its connection.</summary>
    public void Trickle(Member receiver)
    {
        foreach (var burst in _trickling.Where(burst => burst.To == receiver.Name && burst.Bytes > 1 && Held.Contains(burst)))
            Release(burst, 1);
    }

    /// <summary>Timestamps and returns the bursts that nodes have sent since the last call.</summary>
    public Burst[] CollectSent()
    {
        Burst[] sent = [.. Held.Where(burst => burst.SentAtNs is null)];
        foreach (var burst in sent)
        {
            var sender = c.Named(burst.From);
            (burst.SentAtNs, sender.IsStatusStale) = (sender.CausalNs, true);
            _hasReconnected |= _hasLostConnection && burst.IsOpening;
            c.Links.NoteSent(burst);
        }

        return sent;
    }

    public void Record(MoveKind kind, Burst burst, int bytes) => c.Record(
        new LockstepMove(kind, burst.From) { To = burst.To, Connection = burst.Connection, Offset = burst.Offset, Amount = bytes });

    /// <summary>
    /// Delivers the HTTP/2 handshake of a connection that is about to be cut, and none of its messages. gRPC redials at once if it loses an
    /// established connection. After a failed handshake it backs off for a second or more, which outlasts most scenarios.
    /// </summary>
    private void CompleteHandshake(Burst opening)
    {
        Release(opening, opening.Bytes);
        var reply = Held.FirstOrDefault(burst => burst.Connection == opening.Connection && burst.From == opening.To);
        if (reply is { IsControl: true } && IsFree(reply))
            Release(reply, reply.Bytes);
    }

    /// <summary>
    /// Delivers a burst and whatever its sender could not fit into the buffer, because a small buffer is not a slow link.
    /// </summary>
    private void ReleaseWithRest(Burst burst)
    {
        const int maxParts = 1000;
        for (var part = 0; Release(burst, burst.Bytes) > 0 && burst.FillsBuffer && part < maxParts; part++)
        {
            var next = Held.FirstOrDefault(each => (each.Connection, each.From) == (burst.Connection, burst.From));
            if (next is null || !IsFree(next))
                return;
            burst = next;
        }
    }

    private void ReleaseTogether(Burst[] bursts)
    {
        if (bursts.Length == 0)
            return;
        var bytes = bursts.ToDictionary(burst => burst, burst => burst.Bytes);
        foreach (var burst in bursts)
        {
            NoteArrival(burst);
            Record(MoveKind.Release, burst, burst.Bytes);
            c.Checks.Publish(new ClusterEvent.Delivered(burst));
        }

        Burst[] arrived = [];
        c.Step(() => arrived = c.Cluster.Nodes.ReleaseAll(bursts));
        foreach (var burst in arrived.Where(burst => !burst.IsControl))
            c.Named(burst.To).CountReceived(burst.From, bytes[burst]);
        foreach (var receiver in bursts.Where(burst => c.Profile.ReactionNs > 0 && bytes[burst] > 0).Select(burst => burst.To).Distinct())
            c.Tick(c.Named(receiver), c.Profile.ReactionNs);
    }

    /// <summary>The end of a connection tells nothing about its sender's clock, because the network may close one at any time.</summary>
    private void NoteArrival(Burst burst)
    {
        var receiver = c.Named(burst.To);
        receiver.IsStatusStale = true;
        if (burst.Bytes > 0 || !burst.IsEnd)
            receiver.CausalNs = Math.Max(receiver.CausalNs, burst.SentAtNs ?? 0);
    }

    private bool IsParked(Burst burst) => _parked.Contains((burst.Connection, burst.From));

    private bool IsFree(Burst burst) => Held.Contains(burst) && !IsParked(burst) && !c.Links.Blocks(burst);

    private Burst[] TakeParked((string From, string To)? link = null)
    {
        Burst[] late = [.. Held.Where(burst => IsParked(burst) && (link is null || link == (burst.From, burst.To)))];
        _parked.RemoveWhere(each => link is null || late.Any(burst => each == (burst.Connection, burst.From)));
        _trickling.RemoveAll(burst => !IsParked(burst));
        return late;
    }

    private void Cut(Burst burst, Member node)
    {
        node.ReconnectTicks = ReconnectTicks;
        node.LoseContact(burst.PeerOf(node.Name));
        c.Checks.Publish(new ClusterEvent.Disrupted());
        _hasLostConnection |= !burst.IsDatagram;
        c.Step(() => c.Cluster.Nodes.Cut(burst.Connection, node.Name));
    }
}
