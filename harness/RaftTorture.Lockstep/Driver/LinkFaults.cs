namespace RaftTorture.Lockstep;

/// <summary>Tracks lasting network faults: held links, silent connections and small buffers. None closes a connection.</summary>
internal sealed class LinkFaults(Conductor c)
{
    /// <summary>Linux gives a new connection more than this, so no system is blamed for what it does with less.</summary>
    public const int OrdinaryBufferBytes = 64 * 1024;

    private readonly HashSet<(string From, string To)> _held = [];

    /// <summary>For each direction, the number of the newest silent connection. Later connections have higher numbers, and work.</summary>
    private readonly Dictionary<(string From, string To), int> _silent = [];

    private readonly Dictionary<(string From, string To), long> _blockedBytes = [];
    private int _newestConnection = -1;

    public bool HasAny => _held.Count + _silent.Count > 0;

    /// <summary>Whether some connections are silent, and every new connection works.</summary>
    public bool AreOnlySilent => _silent.Count > 0 && _held.Count == 0;

    /// <summary>The nodes at the ends of the links that are held or silent.</summary>
    public Member[] Ends => [.. c.All.Where(node => _held.Concat(_silent.Keys).Any(link => IsAt(link, node)))];

    /// <summary>Whether <see cref="Heal"/> does nothing, because the cluster must accept writes with these faults.</summary>
    public bool AreKept { get; set; }

    /// <summary>How many bytes a connection accepts before its sender blocks; null for the default of several megabytes.</summary>
    public int? BufferBytes { get; private set; }

    public bool Blocks(Burst burst) => HasAny && (_held.Contains((burst.From, burst.To)) || IsSilent(burst));

    /// <summary>Holds all traffic from one node to another, even on new connections. It arrives when the link heals.</summary>
    /// <returns>A confirmation that says whether any bytes were held.</returns>
    public FaultConfirmation Hold(Member sender, Member receiver) => Begin(sender, receiver, link => _held.Add(link));

    /// <summary>Makes the open connections deliver nothing more in this direction. New ones work, even if the link was held.</summary>
    /// <inheritdoc cref="Hold"/>
    public FaultConfirmation Silence(Member sender, Member receiver) => Begin(sender, receiver, link =>
    {
        _held.Remove(link);
        _silent[link] = _newestConnection;
    });

    /// <summary>Closes the silent connections, and delivers the traffic of the held links.</summary>
    /// <returns>Whether there was a fault to heal.</returns>
    public bool Heal()
    {
        if (!HasAny || AreKept)
            return false;
        var blocked = c.Cluster.Nodes.Held.Where(Blocks).ToLookup(IsSilent);
        _held.Clear();
        _silent.Clear();
        c.Network.Lose([.. blocked[true]]);
        foreach (var burst in blocked[false])
            c.Network.Release(burst, burst.Bytes);
        return true;
    }

    /// <summary>Closes each silent connection for the nodes that have set TCP keepalive or <c>TCP_USER_TIMEOUT</c> on it.</summary>
    /// <remarks>Normally the kernel would close them. It cannot here, because the proxy acknowledges every packet.</remarks>
    public void FireTcpTimeouts()
    {
        var silent = c.Cluster.Nodes.FindTcpTimeouts().Where(end => end.Connection <= _silent.GetValueOrDefault((end.Node, end.Peer), -1));
        foreach (var link in silent.ToLookup(end => (end.Node, end.Peer), end => end.Connection))
        {
            foreach (var connection in link)
                c.Step(() => c.Cluster.Nodes.Cut(connection, link.Key.Node));
            c.AddToTimeline(
                $"A TCP timeout on {link.Key.Node} closes {link.Count()} of its unresponsive connections to {link.Key.Peer}.");
        }
    }

    /// <summary>Forgets the faults of a node whose traffic is lost.</summary>
    public void Forget(Member node)
    {
        _held.RemoveWhere(link => IsAt(link, node));
        foreach (var link in _silent.Keys.Where(link => IsAt(link, node)).ToList())
            _silent.Remove(link);
    }

    /// <inheritdoc cref="ISteppedNodes.LimitBuffers"/>
    public void LimitBuffers(int? bytes)
    {
        if (bytes != BufferBytes)
            c.Step(() => c.Cluster.Nodes.LimitBuffers(BufferBytes = bytes));
    }

    /// <summary>Called for each burst that a node sends.</summary>
    public void NoteSent(Burst burst)
    {
        _newestConnection = Math.Max(_newestConnection, burst.Connection);
        if (!Blocks(burst))
            return;
        _blockedBytes[(burst.From, burst.To)] = _blockedBytes.GetValueOrDefault((burst.From, burst.To)) + burst.Bytes;
        c.Network.Record(MoveKind.Park, burst, burst.Bytes);
    }

    private static bool IsAt((string From, string To) link, Member node) => link.From == node.Name || link.To == node.Name;

    private bool IsSilent(Burst burst) => burst.Connection <= _silent.GetValueOrDefault((burst.From, burst.To), -1);

    private FaultConfirmation Begin(Member sender, Member receiver, Action<(string From, string To)> add)
    {
        var link = (sender.Name, receiver.Name);
        var (waiting, before) = (c.Network.Waiting([sender], [receiver]), _blockedBytes.GetValueOrDefault(link));
        add(link);
        foreach (var burst in waiting)
            NoteSent(burst);
        return () => _blockedBytes.GetValueOrDefault(link) > before;
    }
}

/// <summary>Returns whether a fault took effect. It is called after the final checks, because some effects show only then.</summary>
internal delegate bool FaultConfirmation();
