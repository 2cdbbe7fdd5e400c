using RaftTorture.Replica.Wire;
using RaftTorture.Simulation.Invariants;
using RaftTorture.Simulation.Networks;
using RaftTorture.Simulation.Nodes;
using RaftTorture.Simulation.Runs;
using RaftTorture.Simulation.Time;

namespace RaftTorture.Simulation;

/// <summary>
/// A cluster of production replicas on one thread, with a simulated network, disks and clocks. All invariants are checked while it runs.
/// </summary>
internal sealed class SimulatedCluster
{
    private readonly SimulatedNode[] _nodes;
    private readonly List<ElectionWon> _leaders = [];

    /// <summary>For each sender and receiver, how often each had been started when the sender last connected.</summary>
    private readonly (int FromLife, int ToLife)[,] _connections;
    private long _requests;

    /// <param name="nodes">The number of nodes, spare ones included.</param>
    /// <param name="climate">The network conditions without faults.</param>
    /// <param name="story">The first line of the description when an invariant is violated.</param>
    /// <param name="overlooked">The names of disabled invariants.</param>
    /// <param name="trace">Records all events; null for no trace.</param>
    public SimulatedCluster(
        NodeSetup setup, int nodes, NetworkConditions climate, Prng prng, Func<string> story, IReadOnlyList<string>? overlooked = null, RunTrace? trace = null)
    {
        (Setup, MaxInboxMessages) = (setup, setup.Plan.MaxInboxMessages);
        Trace = trace is null ? null : new WorldTrace(trace, this);
        Steps = new StepLog(() => Timeline.NowUs, story);
        _connections = new (int, int)[nodes + 1, nodes + 1];
        Network = new SimulatedNetwork(Timeline, prng.Split(), nodes, Deliver) { Climate = climate };
        DurabilityModel[] durabilityModels = [.. Enumerable.Range(1, nodes).Select(number => new DurabilityModel(new NodeId(number), FoundingOf(new NodeId(number))))];
        Disks = [.. durabilityModels.Select(durability => durability.Storage)];
        InvariantMonitor = new([.. Invariant.All().Concat(setup.Invariants).Where(each => overlooked?.Contains(each.Name) != true)]);
        foreach (var invariant in InvariantMonitor.All)
            (invariant.Now, invariant.Story) = (() => Timeline.NowMs, Steps.ToString);
        var drift = setup.Plan.ClockDriftPermille;
        SimulatedNode NodeOn(DurabilityModel disk) => new(disk.Storage.Owner, this, prng.Split(), disk, ClockOf(prng, drift));
        _nodes = [.. durabilityModels.Select(NodeOn)];
        foreach (var node in _nodes)
            node.Start();
    }

    public NodeSetup Setup { get; }

    public Timeline Timeline { get; } = new();

    public SimulatedNetwork Network { get; }

    public InvariantMonitor InvariantMonitor { get; }

    /// <summary>The durable state of all nodes, in order of id.</summary>
    public IReadOnlyList<DurableStateView> Disks { get; }

    public StepLog Steps { get; }

    public RunHash Hash { get; } = new();

    /// <summary>
    /// The current inbox limit, at first <see cref="RunPlan.MaxInboxMessages"/>. It is lifted when the faults end, because dropping
    /// messages is a fault.
    /// </summary>
    public int MaxInboxMessages { get; set; }

    /// <summary>Records the cluster's events; null if tracing is off.</summary>
    public WorldTrace? Trace { get; }

    /// <summary>Called for each message that arrives, with its send time in microseconds. Returning false drops the message.</summary>
    public Func<long, Message, bool> Lets { get; set; } = static (_, _) => true;

    /// <summary>
    /// Called for each client request that arrives, with the node, the client's number, the function and the key. Returning false drops the
    /// request.
    /// </summary>
    public Func<NodeId, int, string, string, bool> LetsRequest { get; set; } = static (_, _, _, _) => true;

    /// <summary>Called after each step of a node, with its new state, its previous role and term, the input and the effects.</summary>
    public Action<NodeView, Role, Term, Input, ImmutableArray<Effect>>? Stepped { get; set; }

    /// <summary>Called for each node that stops.</summary>
    public Action<NodeId>? Stopped { get; set; }

    /// <summary>A node has started or changed its role.</summary>
    public event Action<SimulatedNode>? Changed;

    /// <summary>A node is about to write entries that replace others in its log.</summary>
    public event Action<SimulatedNode>? Repairing;

    /// <summary>All nodes in order of id, members or not.</summary>
    public IReadOnlyList<SimulatedNode> Nodes => _nodes;

    /// <summary>The leader of the highest term. Other nodes may not know it yet.</summary>
    public SimulatedNode? Leader => _nodes.Where(node => node.IsLeader).MaxBy(node => node.Replica.Term);

    /// <summary>All leaders, in order of time.</summary>
    public IReadOnlyList<ElectionWon> Leaders => _leaders;

    public SimulatedNode this[NodeId id] => _nodes[id.Value - 1];

    /// <summary>The links between some nodes and all others, in both directions.</summary>
    public IEnumerable<(NodeId From, NodeId To)> Border(IReadOnlyCollection<NodeId> side) =>
        from inside in side
        from outside in _nodes.Select(node => node.Id).Except(side)
        from link in new[] { (inside, outside), (outside, inside) }
        select link;

    public long NextRequestId() => ++_requests;

    public void Send(Message message, SimulatedNode sender, long departsUs, Lateness late) => Network.Send(message, sender, this[message.To], departsUs, late);

    /// <summary>A node has started. It connects to all nodes that it can reach.</summary>
    public void Started(SimulatedNode node)
    {
        Note(node, node.Life);
        Trace?.Look();
        Connect(node);
        Changed?.Invoke(node);
    }

    /// <summary>Connects every pair of nodes that can reach each other.</summary>
    public void ConnectAll()
    {
        foreach (var node in _nodes.Where(node => node.IsUp))
            Connect(node);
    }

    /// <summary>A node has stopped. Its peers see their connections close.</summary>
    public void HungUp(SimulatedNode gone)
    {
        Note(gone, -gone.Life);
        Stopped?.Invoke(gone.Id);
        Trace?.Died(gone, Timeline.NowUs);
        Trace?.Look();
        foreach (var peer in _nodes.Where(peer => peer.IsUp && Connection(gone, peer) == (gone.Life, peer.Life)))
        {
            Connection(gone, peer) = default;
            peer.Greet(new Greeted(gone.Id, gone.Incarnation) { IsGone = true });
        }
    }

    public void RoleChanged(SimulatedNode node)
    {
        Note(node, 1_000_000 + (long)node.Replica.Role);
        if (node.IsLeader)
            _leaders.Add(new ElectionWon(Timeline.NowMs, node.Id, node.Replica.Term));
        Changed?.Invoke(node);
    }

    public void Repairs(SimulatedNode node) => Repairing?.Invoke(node);

    private static NodeClock ClockOf(Prng prng, int driftPermille) =>
        new(prng.Between(0, 1_000_000), (int)prng.Between(1000 - driftPermille, 1000 + driftPermille));

    private Configuration FoundingOf(NodeId id) => Setup.Founders.Contains(id) ? Configuration.Of(Setup.Founders) : Configuration.Empty;

    private void Deliver(InFlightMessage message)
    {
        var (sender, receiver) = (this[message.From], this[message.To]);
        if (!receiver.IsUp || receiver.DiskNumber != message.ToDisk || !sender.WasAlive(message.Life, message.DepartsUs))
            return;
        Hash.Add(Timeline.NowUs);
        Hash.Add(message.Bytes);
        Trace?.Arrived(message);
        if (message.Life == sender.Life && sender.IsUp)
            Greet(sender, receiver);
        var decoded = MessageCodec.Decode(message.Bytes);
        if (Lets(message.DepartsUs, decoded))
            receiver.Receive(new Received(decoded, message.Incarnation));
    }

    private void Connect(SimulatedNode node)
    {
        foreach (var peer in _nodes)
        {
            if (peer == node || !peer.IsUp || Network.IsCut(node.Id, peer.Id) || Network.IsCut(peer.Id, node.Id))
                continue;
            Greet(node, peer);
            Greet(peer, node);
        }
    }

    private void Greet(SimulatedNode from, SimulatedNode to)
    {
        if (Connection(from, to) == (from.Life, to.Life))
            return;
        Connection(from, to) = (from.Life, to.Life);
        to.Greet(new Greeted(from.Id, from.Incarnation));
    }

    private ref (int FromLife, int ToLife) Connection(SimulatedNode from, SimulatedNode to) => ref _connections[from.Id.Value, to.Id.Value];

    private void Note(SimulatedNode node, long what)
    {
        Hash.Add(Timeline.NowUs);
        Hash.Add(node.Id.Value);
        Hash.Add(what);
    }
}
