using RaftTorture.Kv;
using RaftTorture.Replica.Storage;

namespace RaftTorture.Replica;

/// <summary>
/// A Raft server: connects the protocol core with storage, state machine and network. It executes the core's effects in order. It is
/// single-threaded, and the host passes one <see cref="Batch"/> after another.
/// </summary>
public sealed partial class RaftReplica
{
    private readonly RaftCore _core;
    private readonly ReplicaStorage _storage;
    private readonly IOutbox _outbox;
    private readonly ReplicaOptions _options;
    private readonly PendingRequests _pending;

    /// <summary>Inputs that resulted from effects. They are handled after the effects before them.</summary>
    private readonly Queue<Input> _inputs = new();

    /// <summary>Effects that wait for the flush of this batch, because something before them was written.</summary>
    private readonly Queue<Effect> _waitingForFlush = new();

    private KvMachine _machine;

    /// <summary>Whether there are writes that are not flushed yet.</summary>
    private bool _isDirty;

    private LogPosition? _lastWritten;

    /// <summary>Starts from the state on disk, as a follower or as a server that waits to be added.</summary>
    /// <exception cref="CorruptSnapshotException">The snapshot is damaged. The message says what to do.</exception>
    /// <exception cref="ArgumentException">The configuration cannot run.</exception>
    public RaftReplica(RaftConfig config, RaftRules rules, ReplicaStorage storage, IOutbox outbox, ReplicaOptions options)
    {
        _storage = storage;
        _outbox = outbox;
        _options = options;
        _pending = new PendingRequests(options.Rules);
        _chunkBytes = config.SnapshotChunkBytes;
        _core = new RaftCore(config, rules, storage.Recovered);
        _machine = MachineOf(storage.Recovered.Snapshot);
        AppliedIndex = storage.Recovered.Snapshot.LastIndex;
        SetLogClock(_machine.TimeMs, isOwn: false);
        _outbox.Configured(_core.Configuration);
        foreach (var observer in _options.Observers)
            observer.Started(_core, storage.Recovered, StateHash);
    }

    public Role Role => _core.Role;

    public Term Term => _core.Term;

    public NodeId? Leader => _core.Leader;

    public LogIndex CommitIndex => _core.CommitIndex;

    public LogIndex AppliedIndex { get; private set; }

    public LogIndex LastIndex => _core.LastIndex;

    public LogIndex FirstIndex => _core.LogStart.Index.Next;

    /// <summary>The last index that the latest snapshot covers; 0 if there is none.</summary>
    public LogIndex SnapshotIndex => _core.Snapshot.LastIndex;

    /// <inheritdoc cref="RaftCore.SnapshotTo"/>
    public ImmutableArray<NodeId> SnapshotTo => _core.SnapshotTo;

    public Configuration Configuration => _core.Configuration;

    /// <summary>The peers that are connected to this replica. Not a copy.</summary>
    public IReadOnlyCollection<NodeId> ConnectedPeers => _connectedPeers.Keys;

    /// <summary>The number of flushes. Many commands can share one.</summary>
    public long Flushes { get; private set; }

    /// <summary>Whether a snapshot is partly written. The next batch continues it.</summary>
    public bool IsWritingSnapshot => _snapshotInProgress is not null;

    /// <inheritdoc cref="RaftCore.Backlog"/>
    public IReadOnlyList<(string Name, long Count)> Backlog =>
    [
        .. _core.Backlog,
        ("pending commands", _pending.Proposals),
        ("pending reads", _pending.Reads),
        ("requests for a snapshot", _snapshotRequests.Count),
        ("effects that wait for an fsync", _waitingForFlush.Count),
    ];

    /// <summary>A hash of the state machine. It is equal on all replicas that have applied the same index.</summary>
    public ulong StateHash => _machine.StateHash;

    /// <inheritdoc cref="KvMachine.DataHash"/>
    public ulong DataHash => _machine.DataHash;

    /// <summary>The value of a key as far as this replica has applied the log, which may be stale; null if the key is absent.</summary>
    public string? AppliedValue(string key) => _machine.Read(key);

    /// <summary>
    /// Handles a batch. On return, everything that could be done is done, and everything that must be durable is flushed.
    /// </summary>
    public void Handle(Batch batch)
    {
        if (batch.Messages.Count + batch.Requests.Count > 0)
            Step(new Input.Clock(_options.NowMs()));
        for (var i = 0; i < batch.Greetings.Count; i++) // A for loop avoids allocating an enumerator per batch.
            OnPeerEvent(batch.Greetings[i]);
        for (var i = 0; i < batch.Messages.Count; i++)
            HandleMessage(batch.Messages[i]);
        HandleRequests(batch.Requests);
        Step(new Input.Tick(_options.NowMs())); // After the messages, so that a heartbeat that has already arrived prevents an election.
        FlushAll();
        WriteOwnSnapshot();
        FlushAll();
    }

    private void HandleMessage(Received received)
    {
        if (_options.Rules.IsForThisDisk(received.Message.ToDisk, _storage.Incarnation) && IsFromKnownDisk(received))
            Step(new Input.Receive(received.Message) { Disk = received.Incarnation.Value });
    }

    /// <summary>Passes an input to the core, and then all inputs that result from its effects.</summary>
    private void Step(Input input)
    {
        for (var next = input; next is not null; _inputs.TryDequeue(out next))
        {
            var effects = _options.Effects(_core.Step(next));
            foreach (var observer in _options.Observers)
                observer.Stepped(next, effects, _core);
            foreach (var effect in effects)
                Process(effect);
        }
    }

    private void StepAll()
    {
        if (_inputs.TryDequeue(out var next))
            Step(next);
    }

    /// <summary>
    /// Log writes are executed immediately, so that one flush covers the whole batch. Other effects wait until the writes before them are
    /// flushed.
    /// </summary>
    private void Process(Effect effect)
    {
        switch (effect)
        {
            case Effect.Persist persist:
                Write(persist);
                break;
            case Effect.InstallSnapshot install:
                StartLogBehind(install);
                ExecuteAfterFlush(install);
                break;
            case Effect.Configured configured:
                RecordDisksOfNewMembers(configured.Configuration);
                ExecuteAfterFlush(configured);
                break;
            default:
                ExecuteAfterFlush(effect);
                break;
        }
    }

    private void ExecuteAfterFlush(Effect effect)
    {
        if (_isDirty)
            _waitingForFlush.Enqueue(effect);
        else
            Execute(effect);
    }

    private void Write(Effect.Persist persist)
    {
        _storage.Log.Write(persist.HardState, persist.Entries.AsSpan());
        _isDirty = true;
        if (!persist.Entries.IsEmpty)
            _lastWritten = new LogPosition(persist.Entries[^1].Index, persist.Entries[^1].Term);
    }

    /// <summary>Flushes until nothing is left to flush, because effects that waited for a flush may write again.</summary>
    private void FlushAll()
    {
        StepAll();
        while (_isDirty)
            Flush();
    }

    /// <summary>Flushes the batch, executes the effects that waited for it, and tells the core what is now on disk.</summary>
    private void Flush()
    {
        _storage.Log.Flush();
        foreach (var observer in _options.Observers)
            observer.Flushed();
        _isDirty = false;
        Flushes++;
        while (!_isDirty && _waitingForFlush.TryDequeue(out var effect))
            Execute(effect);
        if (_lastWritten is { } last)
        {
            _lastWritten = null;
            _inputs.Enqueue(new Input.Persisted(last.Index, last.Term));
        }

        StepAll();
    }

    private void Execute(Effect effect)
    {
        switch (effect)
        {
            case Effect.Send send:
                Send(send.Message);
                break;
            case Effect.Apply apply:
                Apply(apply.Entries);
                break;
            case Effect.AcceptProposal accept:
                _pending.AddProposal(accept.Index, accept.Term, accept.ProposalId);
                break;
            case Effect.RejectProposal reject:
                _outbox.Answer(reject.ProposalId, reject.Reason is { } reason ? new ClientAnswer.Refused(reason) : new ClientAnswer.NotLeader(reject.Leader));
                break;
            case Effect.AnswerRead answer:
                AnswerRead(answer);
                break;
            case Effect.RejectRead reject:
                _pending.TakeRead(reject.ReadId);
                _outbox.Answer(reject.ReadId, new ClientAnswer.NotLeader(reject.Leader));
                break;
            case Effect.RoleChanged changed:
                OnRoleChanged(changed);
                break;
            case Effect.Configured configured:
                _outbox.Configured(configured.Configuration);
                break;
            case Effect.TransferEnded ended:
                _outbox.Answer(ended.RequestId, ended.Problem is { } problem ? new ClientAnswer.Refused(problem) : new ClientAnswer.Accepted());
                break;
            case Effect.DataLost lost:
                _outbox.Warn($"{lost.Follower} had acknowledged the entries up to {lost.Acknowledged}, "
                    + $"but its log now ends at {lost.Held}: "
                    + "an old copy of its data directory was restored, or its disk loses fsynced data");
                break;
            default:
                ExecuteOnSnapshots(effect);
                break;
        }
    }

    private void Send(Message message)
    {
        foreach (var observer in _options.Observers)
            observer.Sent(message);
        _outbox.Send(message);
    }

    private void OnRoleChanged(Effect.RoleChanged changed)
    {
        if (changed.Role != Role.Leader)
            AnswerPendingAsUnknown();
        _outbox.RoleChanged(changed.Role, changed.Term, changed.Leader);
    }
}
