using System.Diagnostics;

namespace RaftTorture.Raft;

/// <summary>
/// The Raft protocol of one server, without I/O. <see cref="Step"/> takes one input and returns what the host must do, in order.
/// </summary>
/// <remarks>
/// The core does not wait or read a clock, and its only randomness comes from the seed. The same inputs always give the same effects.
/// </remarks>
public sealed partial class RaftCore
{
    private readonly RaftConfig _config;
    private readonly RaftRules _rules;
    private readonly Prng _prng;
    private readonly RaftLog _log;
    private readonly ConfigurationHistory _configurations;

    private HardState _hardState;
    private bool _isHardStateDirty;
    private LogIndex _persisted;
    private NodeId? _leader;
    private CandidateState? _candidateState;
    private LeaderState? _leaderState;

    /// <summary>The effects of the current step.</summary>
    private readonly List<Effect> _effects = [];

    /// <summary>The id of the sender's disk, while a message is handled.</summary>
    private ulong? _senderDisk;

    /// <summary>Starts or restarts a server from its recovered state.</summary>
    /// <exception cref="ArgumentException">The configuration cannot run. The message lists all problems.</exception>
    public RaftCore(RaftConfig config, RaftRules rules, Recovered recovered)
    {
        var problems = config.Problems();
        if (!problems.IsEmpty)
            throw new ArgumentException(string.Join("; ", problems), nameof(config));
        _config = config;
        _rules = rules;
        _prng = new Prng(config.Seed);
        _log = new RaftLog(recovered.LogStart, recovered.Entries);
        _configurations = new ConfigurationHistory(recovered.Snapshot, recovered.Entries, rules);
        _snapshot = recovered.Snapshot;
        _hardState = rules.Recover(recovered.HardState, recovered.Snapshot);
        _persisted = _log.LastIndex;
        _isReborn = recovered.HardState != HardState.Initial;
        CommitIndex = recovered.Snapshot.LastIndex;
        RaftAssert.Kept(_log.TermAt(CommitIndex) == recovered.Snapshot.LastTerm, $"the recovered log does not hold the snapshot's last entry {CommitIndex}");
    }

    public NodeId Id => _config.Id;

    public Role Role { get; private set; } = Role.Follower;

    public Term Term => _hardState.Term;

    public NodeId? VotedFor => _hardState.VotedFor;

    /// <summary>The leader of this term, as far as this server knows.</summary>
    public NodeId? Leader => _leader;

    public LogIndex CommitIndex { get; private set; }

    public LogIndex LastIndex => _log.LastIndex;

    /// <summary>The position just before <see cref="Entries"/>.</summary>
    public LogPosition LogStart => _log.Start;

    /// <summary>The log after <see cref="LogStart"/>, for observers. It is not a copy and changes with the next step.</summary>
    public IReadOnlyList<Entry> Entries => _log.Entries;

    /// <summary>The latest snapshot, or the initial configuration if there is none.</summary>
    public SnapshotMeta Snapshot => _snapshot;

    /// <summary>The configuration that this server uses, committed or not.</summary>
    public Configuration Configuration => _configurations.Current;

    /// <summary>The replication progress of each follower; empty unless this server leads. Not a copy.</summary>
    public ImmutableArray<Progress> Followers => _leaderState?.Followers ?? [];

    /// <summary>The counters and queues of unfinished work, by name. All are 0 in an idle cluster.</summary>
    public IReadOnlyList<(string Name, long Count)> Backlog =>
    [
        ("uncommitted bytes", _leaderState?.UncommittedBytes ?? 0),
        ("reads that wait for a round of confirmation", _leaderState?.Reads.Waiting.Count ?? 0),
        ("reads that are being confirmed", _leaderState?.Reads.Confirming?.Requests.Length ?? 0),
        ("reads that were forwarded to the leader", _forwardedReads.Count),
        ("leadership transfers", _leaderState?.LeadershipTransfer is null ? 0 : 1),
        ("snapshots that were started", _takingSnapshotAt is null ? 0 : 1),
    ];

    /// <summary>Whether this server leads and has received an acknowledgement from this follower.</summary>
    public bool HasAcknowledged(NodeId peer) => _leaderState?.Find(peer) is { } progress && progress.Match > LogIndex.Zero;

    /// <summary>Handles one input and returns its effects in the order in which the host must execute them.</summary>
    /// <exception cref="BrokenPromiseException">The state contradicts the protocol. The server must stop.</exception>
    public ImmutableArray<Effect> Step(Input input)
    {
        var (before, members) = ((Role, Term, _leader), Configuration);
        _effects.Clear();
        Dispatch(input);
        PersistHardState();
        if (!ReferenceEquals(members, Configuration))
            _effects.Add(new Effect.Configured(Configuration));
        if (before != (Role, Term, _leader))
            _effects.Add(new Effect.RoleChanged(Role, Term, _leader));
        return [.. _effects];
    }

    private void Dispatch(Input input)
    {
        switch (input)
        {
            case Input.Clock clock:
                SetClock(clock.NowMs);
                break;
            case Input.Tick tick:
                OnTick(tick.NowMs);
                break;
            case Input.Receive receive:
                _senderDisk = receive.Disk;
                OnMessage(receive.Message);
                _senderDisk = null;
                break;
            case Input.Propose propose:
                OnPropose(propose.Proposals);
                break;
            case Input.Read read:
                OnRead(read.ReadIds);
                break;
            case Input.Persisted persisted:
                OnPersisted(persisted.LastIndex, persisted.LastTerm);
                break;
            case Input.ChangeMembership change:
                OnChangeMembership(change.ProposalId, change.Change);
                break;
            case Input.TransferLeadership transfer:
                OnTransferLeadership(transfer.RequestId, transfer.Target);
                break;
            case Input.RequestSnapshot:
                TakeSnapshot();
                break;
            case Input.SnapshotTaken taken:
                OnSnapshotTaken(taken.Snapshot);
                break;
            case Input.SnapshotReceived received:
                OnSnapshotReceived(received.Snapshot);
                break;
            case Input.SnapshotSpoiled spoiled:
                OnSnapshotSpoiled(spoiled.Stream);
                break;
            default:
                throw new UnreachableException($"unknown input {input}");
        }
    }

    private void OnMessage(Message message)
    {
        RaftAssert.Kept(message.To == Id, $"{Id} was handed a message for {message.To}");
        if (message.From == Id || IsDisregarded(message))
            return;
        if (_rules.EntersTermOf(message, Term))
            BecomeFollower(message.Term, leader: null);
        switch (message)
        {
            case Message.RequestVote request:
                OnRequestVote(request);
                break;
            case Message.VoteReply reply:
                OnVoteReply(reply);
                break;
            case Message.AppendEntries append:
                OnAppendEntries(append);
                break;
            case Message.AppendReply reply:
                OnAppendReply(reply);
                break;
            case Message.InstallSnapshot piece:
                OnInstallSnapshot(piece);
                break;
            case Message.SnapshotReply reply:
                OnSnapshotReply(reply);
                break;
            case Message.TimeoutNow timeoutNow:
                OnTimeoutNow(timeoutNow);
                break;
            case Message.ReadIndexRequest request:
                OnReadIndexRequest(request);
                break;
            case Message.ReadIndexReply reply:
                OnReadIndexReply(reply);
                break;
            default:
                throw new UnreachableException($"unknown message {message}");
        }
    }

    /// <summary>Becomes a follower in the given term. This is also called whenever a message carries a higher term (section 5.1).</summary>
    private void BecomeFollower(Term term, NodeId? leader)
    {
        if (term > Term || leader != _leader)
            RejectForwardedReads(leader);
        if (_leaderState is { } lost)
            EndLeadership(lost, isDeposed: term > Term, leader);
        if (term > Term)
            SetHardState(new HardState(term, null));
        Role = Role.Follower;
        _leader = leader;
        _candidateState = null;
    }

    private void EndLeadership(LeaderState lost, bool isDeposed, NodeId? successor)
    {
        RejectReads(lost, successor);
        if (lost.LeadershipTransfer is { } leadershipTransfer)
            _effects.Add(new Effect.TransferEnded(leadershipTransfer.RequestId, isDeposed ? null : "this server stepped down before its successor could start an election"));
        _leaderState = null;
        StartElectionTimer();
    }

    /// <summary>Accepts the sender of a message as the leader of the current term, and restarts the election timer.</summary>
    private void FollowLeader(NodeId leader)
    {
        RaftAssert.Kept(Role != Role.Leader, $"{leader} and {Id} both lead term {Term}");
        BecomeFollower(Term, leader);
        _heardFromLeaderMs = NowMs;
        StartElectionTimer();
    }

    private void SetHardState(HardState state)
    {
        RaftAssert.Kept(state.Term >= Term, $"term {Term} would fall to {state.Term}");
        _hardState = state;
        _isHardStateDirty = true;
    }

    private void PersistHardState()
    {
        if (_isHardStateDirty)
            Persist([]);
    }

    private void Persist(ImmutableArray<Entry> entries)
    {
        if (!_isHardStateDirty && entries.IsEmpty)
            return;
        _effects.Add(new Effect.Persist(_isHardStateDirty ? _hardState : null, entries));
        _isHardStateDirty = false;
    }

    /// <summary>Sends a message, after the term and vote that it relies on are persisted.</summary>
    private void Send(Message message)
    {
        PersistHardState();
        _effects.Add(new Effect.Send(message));
    }
}
