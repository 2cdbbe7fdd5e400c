namespace RaftTorture.Running.Execution;

/// <summary>
/// Chooses the node for each operation, so that systems in which only the leader accepts requests can be tested (Raft, section 8). Every
/// client has a home node. While that node refuses requests, most operations go to the known leader, or else to the other nodes in turn.
/// </summary>
/// <remarks>
/// A refused operation is not sent again: the next one is a new operation with a new value. A repetition would hide a write that was
/// refused and still took effect. Reads and writes are routed separately, because a follower may serve reads and refuse writes.
/// </remarks>
/// <param name="leaderFor">
/// Returns the leader for the clients of a node, or null. A node that claims to lead keeps its clients, so a second leader gets requests.
/// </param>
/// <param name="staysHome">Whether every client uses only its home node, whatever that answers.</param>
internal sealed class ClientRouter(IReadOnlyList<string> nodes, Func<string, string?> leaderFor, bool staysHome = false)
{
    /// <summary>A node that refuses requests still gets one in this many from its clients, because it may begin to accept them.</summary>
    private const int HomeOneIn = 3;

    /// <summary>
    /// How often every node must accept a read or a write, with no refusal in between, to show that followers accept those too.
    /// </summary>
    private const int RoundsWithoutRefusal = 2;

    /// <summary>A node that has not answered for this long gets no clients of other nodes, or all would hang in requests to it.</summary>
    private const long SilenceNs = 500_000_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, NodeState> _nodes = nodes.ToDictionary(node => node, _ => new NodeState());
    private readonly Rounds _readRounds = new(nodes.Count), _writeRounds = new(nodes.Count);
    private int _searches;
    private long _nextSearchNs;

    /// <summary>
    /// Whether clients send their reads, or their writes, only to their home nodes for the rest of the run. That begins once every node has
    /// accepted them, directly or by a redirect. A later refusal is caused by a fault, and the node must recover from it.
    /// </summary>
    public bool StaysHome(bool isWrite) => staysHome || RoundsOf(isWrite).AreComplete;

    /// <summary>The node for the next operation of a client.</summary>
    /// <param name="startNs">
    /// How long the client needs to connect to another node. Attempts at other nodes are at least that far apart.
    /// </param>
    public string Choose(string home, bool isWrite, long nowNs, long startNs = 0)
    {
        if (StaysHome(isWrite))
            return home;
        lock (_gate)
        {
            var own = _nodes[home].For(isWrite);
            if (!own.Refuses || ++own.Turns % HomeOneIn == 0)
                return home;
            string[] answering = [.. nodes.Where(node => !_nodes[node].IsSilent(nowNs))];

            // A node may claim to lead but refuse requests, just after its election or once deposed. It then gets only half of these.
            if (leaderFor(home) is { } reported && answering.Contains(reported)
                && (!_nodes[reported].For(isWrite).Refuses || own.Turns % HomeOneIn == 1))
            {
                return reported;
            }

            if (answering.Where(node => ServedNs(node) is not null).MaxBy(ServedNs) is { } serving)
                return serving;
            string[] others = [.. answering.Where(node => node != home)];
            if (others.Length == 0 || nowNs < _nextSearchNs)
                return home;
            _nextSearchNs = nowNs + startNs;
            return others[_searches++ % others.Length];
        }

        long? ServedNs(string node) => _nodes[node].For(isWrite).ServedNs;
    }

    /// <summary>Called before an operation is sent.</summary>
    public void Sending(string node, long nowNs)
    {
        lock (_gate)
            _nodes[node].WaitingSinceNs ??= nowNs;
    }

    /// <summary>Called when an operation has ended.</summary>
    public void Saw(CompletedOperation operation)
    {
        var (node, completion) = (operation.Invocation.Node!, operation.Completion);
        var isRefusal = completion.IsRefusal && !operation.IsTimedOut;
        lock (_gate)
        {
            _nodes[node].WaitingSinceNs = null;
            var state = _nodes[node].For(operation.IsWrite);
            state.ServedNs = completion is Completion.Unknown || completion.IsRefusal ? null : operation.Completed.TimeNs;
            state.Refuses = isRefusal || (state.Refuses && state.ServedNs is null);
            if (isRefusal)
                RoundsOf(operation.IsWrite).Restart();
            else if (completion is Completion.Ok)
                RoundsOf(operation.IsWrite).Add(node);
        }
    }

    private Rounds RoundsOf(bool isWrite) => isWrite ? _writeRounds : _readRounds;

    /// <summary>Counts how often every node has served one kind of operation since the last refusal.</summary>
    private sealed class Rounds(int nodes)
    {
        private readonly HashSet<string> _served = [];
        private volatile bool _areComplete;
        private int _count;

        public bool AreComplete => _areComplete;

        public void Restart()
        {
            _count = 0;
            _served.Clear();
        }

        public void Add(string node)
        {
            if (!_served.Add(node) || _served.Count < nodes)
                return;
            _areComplete |= ++_count >= RoundsWithoutRefusal;
            _served.Clear();
        }
    }

    private sealed class NodeState
    {
        private readonly Service _reads = new(), _writes = new();

        /// <summary>When the first operation since the last completion was sent; null if none was sent.</summary>
        public long? WaitingSinceNs { get; set; }

        public Service For(bool isWrite) => isWrite ? _writes : _reads;

        public bool IsSilent(long nowNs) => nowNs - WaitingSinceNs > SilenceNs;
    }

    /// <summary>How a node has answered reads, or writes.</summary>
    private sealed class Service
    {
        /// <summary>Whether its last definite answer was a refusal.</summary>
        public bool Refuses { get; set; }

        /// <summary>When it completed the last operation; null if that was refused or had an unknown outcome.</summary>
        public long? ServedNs { get; set; }

        /// <summary>How many operations its own clients have started while it was refusing requests.</summary>
        public int Turns { get; set; }
    }
}
