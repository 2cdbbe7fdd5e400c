using static RaftTorture.Lockstep.Clients;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>Advances the nodes during a wait for progress, until its <see cref="StallCheck"/> reports a failure.</summary>
internal sealed class Deadline(Conductor c)
{
    /// <summary>After this many election timeouts, faults that an episode has left in effect are healed.</summary>
    private const double HealAfterElections = 2 * LongestTimeout;

    private readonly StallCheck _stall = new(c);
    private long _healedAtNs, _wroteToAllNs;

    /// <summary>The last writes that were sent to every node.</summary>
    private Request[] _writesToAll = [];

    public long TickedNs { get; private set; }

    /// <summary>Whether the last tick has completed another election timeout. Expensive queries are made only then.</summary>
    public bool HasPassedElection { get; private set; }

    /// <summary>The symptom to report; null if the wait is for a write.</summary>
    public Symptom? Symptom { get; init; }

    /// <summary>False skips the wait in real time, for a caller that will not report the stall.</summary>
    public bool WaitsInRealTime { get; init; } = true;

    /// <summary>The limit on the nodes' clocks is at least this.</summary>
    public long MinLimitNs { get; init; }

    /// <summary>Ticks each node in turn. Its messages are delivered before the next node's tick, to avoid split votes.</summary>
    /// <param name="until">Ends the round early.</param>
    /// <exception cref="FindingException">The limit is reached.</exception>
    public void Tick(Member[] nodes, Func<string> whatFailed, Func<bool>? until = null)
    {
        var (profile, sinceHealNs) = (c.Profile, TickedNs - _healedAtNs);
        if (c.RunsEpisodes && sinceHealNs > HealAfterElections * profile.ElectionNs && HealAll(nodes))
            _healedAtNs = TickedNs;
        if (HasPassedElection)
            Voters.Refresh(c);
        if (TickedNs - _wroteToAllNs > HealAfterElections * profile.ElectionNs && Symptom is null)
            WriteToAll(nodes);
        _stall.Check(this, sinceHealNs, nodes, whatFailed);

        var ns = NeedsShortTicks(nodes) ? profile.TickNs / 5 : profile.TickAfter(TickedNs);
        HasPassedElection = (TickedNs + ns) / profile.ElectionNs > TickedNs / profile.ElectionNs;
        TickedNs += ns;
        foreach (var node in nodes)
        {
            if (c.Tick(node, ns).Length > 0 && c.Exchange(node, nodes, until, rounds: 2))
                return;
        }
    }

    /// <summary>Takes the place of <see cref="Tick"/> for a caller that advances all nodes itself.</summary>
    /// <param name="tickedNs">How long the wait has lasted on the nodes' clocks.</param>
    /// <exception cref="FindingException">The limit is reached.</exception>
    public void Check(long tickedNs, Func<string> whatFailed)
    {
        if (tickedNs <= TickedNs)
            return;
        TickedNs = tickedNs;
        _stall.Check(this, tickedNs, c.All, whatFailed);
    }

    /// <summary>Ends a wait that has succeeded, with a warning if it took longer than the default liveness limit.</summary>
    /// <exception cref="FindingException">The target file lists that warning under <c>fail-on</c>.</exception>
    public void End() => _stall.End(TickedNs - _healedAtNs);

    /// <summary>The node that has acknowledged one of the writes to all nodes since the last call; null if none has.</summary>
    public Member? TakeAcknowledged()
    {
        if (Array.Find(_writesToAll, write => write.IsOk) is not { } acknowledged)
            return null;
        c.Clients.Abandon(_writesToAll);
        _writesToAll = [];
        return c.Named(acknowledged.Node);
    }

    /// <summary>
    /// A system may have a timer that is shorter than a tick, such as a candidate's retry. It gets short ticks for a while before it is
    /// blamed. With a leader they come only late, because most such waits are for a backoff that ends by itself.
    /// </summary>
    private bool NeedsShortTicks(Member[] nodes)
    {
        var elections = c.Profile.IsMeasured ? TickedNs / c.Profile.ElectionNs : 0;
        var (isEarly, isLate) = (elections is >= 4 and < 8, elections is >= 11 and < 15);
        if (!nodes.Any(node => node.LastStatus.Leads))
            return isEarly || isLate;

        // A leader may refuse a command for this long by design.
        return isLate && Symptom != CommandCheck.StuckCommand;
    }

    /// <summary>Sends a write to every node, because an idle Raft group may stop its timers until a request wakes it.</summary>
    /// <remarks>New clients send them, because the sessions of the old ones may have expired.</remarks>
    private void WriteToAll(Member[] nodes)
    {
        c.Clients.Abandon(_writesToAll);
        c.Cluster.CloseIdleClients();
        (_wroteToAllNs, _writesToAll) =
            (TickedNs, [.. nodes.Where(node => node.IsPresent).Select(node => c.Clients.Write(node, UnreadKey))]);
    }

    /// <summary>Heals all faults and enlarges small buffers, without limit if a sender could block on an isolated peer.</summary>
    /// <returns>Whether anything has changed.</returns>
    private bool HealAll(Member[] nodes)
    {
        var wasHeld = c.HealAll();
        if (wasHeld)
            c.AddToTimeline("All traffic is delivered again.");
        int? bytes = c.Links.HasAny || c.Others(nodes).Length > 0 ? null : LinkFaults.OrdinaryBufferBytes;
        if (c.Links.BufferBytes is null || c.Links.BufferBytes >= bytes)
            return wasHeld;
        c.Links.LimitBuffers(bytes);
        c.AddToTimeline($"From now on each connection accepts {(bytes is null ? "megabytes" : $"{bytes:N0} bytes")}.");
        return true;
    }
}

/// <summary>Keeps one write open at the leader, or at one node after the other if leaders are not known.</summary>
internal sealed class ProbeWrite(Conductor c, Deadline deadline)
{
    private Request? _write;
    private Member? _forwardedTo;
    private long _sentAtNs;
    private int _attempts;

    public Request? LastFailed { get; private set; }

    /// <summary>The node of the last write, or the leader if another node may have forwarded the one that succeeded.</summary>
    public Member Node => _forwardedTo ?? c.Named(_write!.Node);

    /// <summary>Delivers the traffic of these nodes, and returns whether a write has succeeded. Call it once per tick.</summary>
    public bool IsOkAt(Member[] nodes)
    {
        c.Deliver(nodes);
        if (_write is not { IsOk: true } && Target(nodes) is { } target && !IsWaitingAt(target))
        {
            c.Checks.ThrowDeferredFinding();
            if (_write is not null)
                c.Clients.Abandon(LastFailed = _write);
            (_write, _sentAtNs) = (c.Clients.Write(target, UnreadKey), target.TickedNs);
            _attempts++;
            c.Deliver(nodes);
        }

        if (_write is { IsOk: true })
            c.Status.ConfirmClaim(Node);
        else if (deadline.TakeAcknowledged() is { } node)
            _forwardedTo = (c.Abilities.ReportsLeader ? LeaderAmong(nodes) : null) ?? node;
        return _write is { IsOk: true } || _forwardedTo is not null;
    }

    private Member? Target(Member[] nodes) => c.Abilities.ReportsLeader
        ? LeaderAmong(nodes) ?? InTurn([.. nodes.Where(node => node.ClaimsToLead && node.IsClaimDoubtful)])
        : InTurn(nodes);

    /// <summary>Finds the leader. A node behind a blocked link is ignored, because the leader may never learn its later term.</summary>
    private Member? LeaderAmong(Member[] nodes) =>
        c.Links.AreKept ? nodes.Where(node => node.Leads).MaxBy(node => node.Term) : ClusterActions.LeaderAmong(nodes);

    private Member? InTurn(Member[] nodes) => nodes.Length == 0 ? null : nodes[_attempts % nodes.Length];

    private bool IsWaitingAt(Member target) => _write switch
    {
        null => false,
        { IsOpen: true } => Node.TickedNs - _sentAtNs < LongestTimeout * c.Profile.ElectionNs
            && (target == Node || !c.Abilities.ReportsLeader || !target.Leads),
        _ => target == Node && Node.TickedNs - _sentAtNs < c.Clients.RetryDelayNs(_write, _attempts),
    };
}
