using RaftTorture.Kv.Api;
using RaftTorture.Replica.Storage;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Simulation.Disks;
using RaftTorture.Simulation.Invariants;
using RaftTorture.Simulation.Runs;
using RaftTorture.Simulation.Time;

namespace RaftTorture.Simulation.Nodes;

/// <summary>The production replica with simulated surroundings: disk, clock, inbox, and the loop that passes batches to it.</summary>
internal sealed partial class SimulatedNode : IOutbox
{
    /// <summary>The processing time of a batch without its flushes.</summary>
    private const int BatchUs = 20;

    private readonly SimulatedCluster _cluster;
    private readonly Prng _prng;
    private readonly DurabilityModel _durability;
    private readonly Dictionary<long, (ClientRequest Request, Action<ClientAnswer?> Answered)> _asked = [];
    private readonly List<long> _deathsUs = [];

    /// <summary>Lets the replica read its clock.</summary>
    private readonly OneShotTimer _tick;

    /// <summary>Fires when the replica is free to handle what arrived meanwhile.</summary>
    private readonly OneShotTimer _free;

    // Created once, because it is used for every event.
    private readonly Action _handleBatch;

    private Inbox _inbox = new();
    private Inbox _handling = new();
    private ReplicaStorage? _storage;
    private RaftReplica? _replica;
    private NodeObserver? _watch;

    /// <summary>The local time of the node while it handles a batch. Every flush advances it.</summary>
    private long _cursorUs;
    private long _busyUntilUs;

    public SimulatedNode(NodeId id, SimulatedCluster cluster, Prng prng, DurabilityModel durability, NodeClock clock)
    {
        (Id, _cluster, _prng, _durability, Clock) = (id, cluster, prng, durability, clock);
        (_tick, _free) = (new OneShotTimer(cluster.Timeline, Look), new OneShotTimer(cluster.Timeline, Look));
        _handleBatch = () => Replica.Handle(_handling.Batch);
        (MinFlushUs, MaxFlushUs) = (cluster.Setup.MinFlushUs, cluster.Setup.MaxFlushUs);
    }

    public NodeId Id { get; }

    public MemoryDisk Disk { get; private set; } = new();

    /// <summary>The number of the disk, which increases with each wipe.</summary>
    public int DiskNumber { get; private set; }

    public NodeClock Clock { get; }

    /// <summary>The number of starts so far.</summary>
    public int Life { get; private set; }

    public Incarnation Incarnation { get; private set; }

    public bool IsUp => _replica is not null;

    /// <summary>Whether the process is paused. Messages wait.</summary>
    public bool IsPaused { get; private set; }

    public bool WasWiped => DiskNumber > 0;

    public RaftReplica Replica => _replica ?? throw new InvalidOperationException($"{Id} is down");

    /// <summary>The state of the protocol, not a copy.</summary>
    public RaftCore Core => _watch?.Core ?? throw new InvalidOperationException($"{Id} is down");

    public bool IsLeader => _replica is { Role: Role.Leader };

    public DurableStateView Storage => _durability.Storage;

    /// <summary>The requests that it has received since its start and not answered, oldest first.</summary>
    public IEnumerable<ClientRequest> Unanswered => _asked.OrderBy(asked => asked.Key).Select(asked => asked.Value.Request);

    /// <summary>How much it has stored of the snapshot that it is receiving, bytes; 0 if there is none.</summary>
    public long SnapshotBytesReceived => _watch?.SnapshotBytesReceived ?? 0;

    /// <summary>The number of flushes so far.</summary>
    public long Flushes { get; private set; }

    public int MinFlushUs { get; set; }

    public int MaxFlushUs { get; set; }

    /// <summary>Receives the node's warnings to operators.</summary>
    public Action<string> Warned { get; set; } = static _ => { };

    /// <summary>Whether the process of the node's nth start was still running at the given time.</summary>
    public bool WasAlive(int life, long atUs) => life > _deathsUs.Count || atUs <= _deathsUs[life - 1];

    /// <summary>The true time at which its clock will show a given time, milliseconds.</summary>
    public long TrueMsAt(long clockMs) => Clock.TrueMsAt(clockMs + Clock.ReadMs(_cursorUs) - NowMs, _cursorUs);

    /// <summary>The time as the replica sees it, milliseconds.</summary>
    private long NowMs => _cluster.Setup.Hooks.Clock(Clock.ReadMs(_cursorUs));

    public void Receive(Received received)
    {
        if (_inbox.Messages.Count >= _cluster.MaxInboxMessages)
        {
            _cluster.Setup.Coverage?.Reach(CoverageGoal.InboxMessages);
            return;
        }

        _inbox.Messages.Add(received);
        HandleWhenFree();
    }

    /// <remarks>The event is handled in a separate simulator event, because it may arrive while another node is starting.</remarks>
    public void Greet(Greeted greeted)
    {
        _inbox.Greetings.Add(greeted);
        Wake();
    }

    /// <summary>Sends a request.</summary>
    /// <param name="request">Creates the request for the given id.</param>
    /// <param name="answered">Receives the answer, or null if the node dies first.</param>
    public void Ask(Func<long, ClientRequest> request, Action<ClientAnswer?> answered) => Ask(request(_cluster.NextRequestId()), answered);

    /// <inheritdoc cref="Ask(Func{long, ClientRequest}, Action{ClientAnswer?})"/>
    public void Ask(KvCall call, Action<ClientAnswer?> answered) => Ask(RequestOf(call, _cluster.NextRequestId()), answered);

    void IOutbox.Send(Message message)
    {
        var late = _cluster.Setup.Points?.Reach(this, SystemCallKind.Send, message.GetType().Name) ?? default;
        _cluster.Send(message, this, _cursorUs, late);
        _cluster.Setup.Points?.Leave();
    }

    void IOutbox.Answer(long requestId, ClientAnswer answer)
    {
        _cluster.Setup.Points?.Reach(this, SystemCallKind.Send, ToClient);
        Answer(requestId, answer);
        _cluster.Setup.Points?.Leave();
    }

    void IOutbox.RoleChanged(Role role, Term term, NodeId? leader) => _cluster.RoleChanged(this);

    void IOutbox.Configured(Configuration configuration) => _joinedAt = configuration.Find(Id)?.JoinedAt ?? _joinedAt;

    void IOutbox.Warn(string sentence) => Warned(sentence);

    private void Answer(long requestId, ClientAnswer answer)
    {
        if (!_asked.Remove(requestId, out var asked))
            return;
        if (answer is ClientAnswer.Done { Result: var result })
            _watch!.Answered(asked.Request, result, Replica.AppliedIndex);
        else if (answer is ClientAnswer.NotLeader or ClientAnswer.Refused)
            _watch!.Refused(asked.Request);

        _cluster.Timeline.At(_cursorUs, GiveAnswer, new PendingAnswer(this, Life, _cursorUs, answer, asked.Answered));
    }

    private static readonly Action<object> GiveAnswer = static pending => ((PendingAnswer)pending).Arrive();

    /// <summary>
    /// A reply that leaves the node at its local time within the batch. If the node crashes before then, the client gets no reply.
    /// </summary>
    private sealed class PendingAnswer(SimulatedNode node, int life, long answeredUs, ClientAnswer answer, Action<ClientAnswer?> answered)
    {
        public void Arrive() => answered(node.WasAlive(life, answeredUs) ? answer : null);
    }

    private ClientRequest RequestOf(KvCall call, long id) => call switch
    {
        KvCall.Read read => new ClientRequest.Read(id, read.Key),
        KvCall.Write write => new ClientRequest.Write(id, write.Command),
        KvCall.Open => new ClientRequest.Write(id, new Kv.LogCommand.OpenSession(_cluster.Setup.Plan.SessionTtlMs)),
        _ => throw new ArgumentException($"{call} cannot be converted to a request", nameof(call)),
    };

    private void Ask(ClientRequest request, Action<ClientAnswer?> answered)
    {
        if (_inbox.Requests.Count >= _cluster.Setup.Plan.MaxInboxRequests)
        {
            _cluster.Setup.Coverage?.Reach(CoverageGoal.InboxRequests);
            _cluster.Timeline.After(0, () => answered(new ClientAnswer.Refused("the node is overloaded")));
            return;
        }

        if (request is ClientRequest.Read)
        {
            foreach (var invariant in _cluster.InvariantMonitor.OfQuestions)
                invariant.OnReadAsked(request.Id);
        }
        _asked.Add(request.Id, (request, answered));
        _inbox.Requests.Add(request);
        HandleWhenFree();
    }

    private void Wake()
    {
        if (IsUp && !IsPaused)
            _free.Set(_busyUntilUs);
    }

    private void HandleWhenFree()
    {
        if (_cluster.Timeline.NowUs < _busyUntilUs)
            Wake();
        else
            Look();
    }

    /// <summary>Handles what has arrived, and reads the clock.</summary>
    public void Look()
    {
        if (IsUp && !IsPaused)
            Handle();
    }

    private void Handle()
    {
        _cursorUs = _cluster.Timeline.NowUs + BatchUs;
        (_inbox, _handling) = (_handling, _inbox);
        _free.Stop();
        Guarded(_handleBatch);
        _handling.Clear();
        if (IsUp)
            _cluster.Setup.Coverage?.Handled(Replica, _storage!);

        _busyUntilUs = _cursorUs;
        if (IsUp && _cluster.Setup.TickUs > 0)
            _tick.Set(_busyUntilUs + _cluster.Setup.TickUs);
    }

    private void TakeTimeToFlush(IDiskFile file)
    {
        Flushes++;
        _cursorUs += _prng.Between(MinFlushUs, Math.Max(MinFlushUs, MaxFlushUs));
        file.Flush();
    }

    /// <summary>
    /// Runs the node's code. An injected disk fault crashes the process, but messages that it has sent are still delivered. Any other
    /// exception is a finding, including any other <see cref="IOException"/>.
    /// </summary>
    private void Guarded(Action action)
    {
        try
        {
            action();
        }
        catch (IOException failure) when (Disk.HasInjected(failure))
        {
            StopAfterDiskFailure();
        }
        catch (PointStruckException struck)
        {
            DieAt(struck.Strike);
        }
        catch (Exception e) when (e is not Invariants.InvariantBrokenException)
        {
            throw new NodeCrashException(Id, e);
        }
    }
}

/// <summary>
/// The messages and requests that a node has received but not handled. Each node has two: one is filled while the other is handled.
/// </summary>
internal sealed class Inbox
{
    public List<Received> Messages { get; } = [];

    public List<ClientRequest> Requests { get; } = [];

    public List<Greeted> Greetings { get; } = [];

    /// <summary>The same lists, as the replica takes them.</summary>
    public Batch Batch => field ??= new Batch(Messages, Requests) { Greetings = Greetings };

    public void Clear()
    {
        Messages.Clear();
        Requests.Clear();
        Greetings.Clear();
    }
}

/// <summary>A node crashed or could not start, because it found a contradiction in its own state or threw an exception.</summary>
internal sealed class NodeCrashException(NodeId node, Exception cause)
    : Exception($"{node}: {cause.GetType().Name}: {cause.Message}", cause);
