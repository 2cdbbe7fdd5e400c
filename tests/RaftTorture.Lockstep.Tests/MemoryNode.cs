using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using RaftTorture.Checking.Histories;
using RaftTorture.Kv;
using RaftTorture.Raft;
using RaftTorture.Replica;
using RaftTorture.Replica.Storage;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Simulation.Disks;

namespace RaftTorture.Lockstep.Tests;

/// <summary>One replica of a <see cref="MemoryCluster"/>, with its disk, its clock and its clients.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A SemaphoreSlim holds no resource unless its wait handle is used.")]
internal sealed class MemoryNode(NodeId id, ImmutableArray<NodeId> members, MemorySystem system, MemoryCluster cluster, Prng prng) : IOutbox
{
    private const int SliceMs = 10;

    private readonly Dictionary<long, (Request Request, long SinceMs)> _asked = [];
    private readonly List<(Request Request, Completion Completion)> _unapplied = [];
    private readonly List<(Request Command, long DueMs)> _accepted = [], _polled = [];

    /// <summary>On a leader: when each peer last replied, and since when it has replied without interruption.</summary>
    private readonly Dictionary<NodeId, (long LastMs, long SinceMs)> _contacts = [];
    private readonly Queue<Request> _queuedWrites = new();
    private readonly Queue<Batch> _inbox = new();
    private readonly SemaphoreSlim _rests = new(0), _mayFlush = new(0);
    private readonly HashSet<string> _failedPeers = [];
    private readonly Dictionary<(string Peer, Term Term), int> _failedCalls = [];
    private readonly List<(Request Read, Request Earlier)> _joinedReads = [];
    private int _droppedProposals, _ignoredCandidates;
    private bool _hasLostConnectionInFsync, _awaitsReadIndex;
    private long? _earlyReadMs;
    private LinkHealth _links = new(members.Length);
    private LogIndex _electedAt, _wonAt;
    private Term? _wonTerm, _stalledTerm, _compactedInTerm;
    private bool _mayCampaign, _cannotStart, _hasCommitted, _wasShutDown;
    private MemoryDisk _disk = new();
    private ReplicaStorage _storage = null!;
    private long _ns, _replicaMs, _startedMs, _requests, _applied, _term, _lostEntries, _deafUntilMs;
    private bool _holdsFlushes, _isHanging, _isDying, _isOpening, _joins, _listsAll, _isWedged, _wasAskedToVote, _hasHeardNewLeader;
    private long _askedMs = long.MinValue / 2, _votedMs = long.MinValue / 2, _stalledMs, _renewedMs;
    private long? _defragmentedMs, _unansweredTransferMs, _limitedSinceMs;
    private NodeId? _lastKnownLeader;
    private string[] _forgotten = [];
    private Configuration? _committed;
    private Exception? _crash;
    private (MemoryDisk Disk, LogIndex Last)? _beforeWrites;
    private Term? _busyInTerm, _termAtStart;
    private readonly List<Message.VoteReply> _votes = [];

    /// <summary>The writes that wait for their session, keyed by the request that opens it.</summary>
    private readonly Dictionary<long, Request> _opening = [];
    private readonly Queue<Request> _opened = new();

    /// <summary>The writes that it has forwarded, each with the request that the leader has.</summary>
    private readonly List<(Request Write, Request AtLeader, int Attempt)> _forwarded = [];

    public string Name => $"{id}";

    public RaftReplica Replica { get; private set; } = null!;

    /// <summary>Its clock, in the units of the system's settings.</summary>
    public long NowMs => _ns / 1_000_000 / system.Slowdown;

    public Incarnation Incarnation => _storage.Incarnation;

    public string Digest => Name == system.Witness ? "empty"
        : system.FalseDigest?.Invoke(Name) ?? $"{Replica.DataHash - (ulong)_lostEntries:x}{State.Digest}"
        + (system.DigestHasNodeName ? Name : "");

    public ServedState State => field ??= new(system.Damage, key => Replica.AppliedValue(key));

    public List<LoggedDiskCall> DiskCalls { get; } = [];

    public int OpenFiles { get; private set; }

    public bool HasExpiredToken => NowMs - Math.Max(_startedMs, _renewedMs) > system.TokenMs;

    public bool Leads => Replica.Role == Role.Leader;

    public RoleReport Report => system.StatusGaugeMs > 0 ? Gauges : CurrentReport;

    private bool QueuesWrites => system.AppendsOneWriteAtATime && Leads && Replica.CommitIndex < Replica.LastIndex;

    private IEnumerable<Request> UncommittedWrites =>
        _asked.Values.Select(each => each.Request).Where(each => each.Operation.F == Functions.Write);

    private bool IsWaiting => HasLostPower && NowMs - _startedMs < system.WaitsAfterPowerCutMs;

    private long QuietUntilMs { get; set; }

    private RoleReport Gauges { get; set; } = new(Leads: false, Term: 0, Applied: 0);

    private RoleReport CurrentReport => new(
        system.ReportsLastKnownLeader ? _lastKnownLeader == id
        : system.ShowsRoleAfterCommit ? Leads && Replica.CommitIndex > _electedAt
        : Leads || (system.ClaimsToLeadAtNewTerm && _hasHeardNewLeader)
            || (system.ElectsItselfAfterPowerCut && HasLostPower && Replica.Role == Role.Candidate),
        system.TermGaugeMs > 0 ? _term : Replica.Term.Value,
        !system.ReportsApplied ? null
        : system.HasColdFollowers && !Leads ? Replica.SnapshotIndex.Value
        : system.ReportsLogLength ? Replica.LastIndex.Value
        : system.ApplyEveryMs > 0 ? _applied
        : system.AppliedDipsAtVote && _wasAskedToVote ? Replica.AppliedIndex.Value - 1
        : Replica.AppliedIndex.Value - (system.FallsBackAsCandidate && Replica.Role == Role.Candidate ? 1 : 0),
        Snapshot: system.ReportsSnapshot ? Replica.SnapshotIndex.Value : null);

    /// <summary>False from the node's exit until its next start is complete.</summary>
    public bool IsUp { get; private set; }

    public bool HasLostPower { get; private set; }

    public DiskCall? HeldDiskCall => _isHanging ? new("fsync", DiskCallKind.Flush, "log", IsData: true, HasNewData: true) : null;

    public DiskCall? FailedDiskCall { get; private set; }

    public bool MayExit { get; set; }

    /// <summary>Whether it has exited because its disk failed.</summary>
    public bool HasEnded { get; private set; }

    public MemberList? Members => !IsUp || Replica.Configuration.Voters.IsEmpty || (system.ListsOnlyAsLeader && !Leads) ? null : new(
        system.ReportsApplied ? Replica.AppliedIndex.Value : null,
        [.. ListedVoters.Where(voter => voter != id || !system.ListsOnlyPeers).Select(voter => $"{voter}").Except(_forgotten)],
        [.. (_listsAll ? members : Learners).Except(ListedVoters).Select(learner => $"{learner}")]);

    private Configuration Listed => system.ListsAtCommit && _committed is not null ? _committed : Replica.Configuration;

    private IEnumerable<NodeId> Learners => Listed.Members.Where(member => !member.IsVoter).Select(member => member.Id);

    private IEnumerable<NodeId> ListedVoters => _listsAll && !system.ListsRemovedAsLearner ? members
        : system.ListsLearnersAsVoters ? Replica.Configuration.Members.Select(member => member.Id)
        : Listed.Voters;

    public void Start() => Run(Open);

    /// <remarks>Only fsyncs block here, so every disk fault hits one. A short write is completed at once.</remarks>
    public void FailDisk(DiskFault fault)
    {
        if (system.WedgesAfterDiskError && Leads && fault != DiskFault.None)
        {
            (FailedDiskCall, _isWedged) = (HeldDiskCall, true);
            foreach (var (request, _) in _asked.Values)
                cluster.Complete(request, new Completion.Unknown("the log has failed"));
            ReleaseFlush();
            return;
        }

        _disk.IsFull = fault == DiskFault.Full;
        if (fault == DiskFault.None)
            return;
        (FailedDiskCall, _disk.FailsNextFlush) = (HeldDiskCall, fault != DiskFault.ShortWrites);
        ReleaseFlush();
    }

    /// <returns>Whether a write is torn.</returns>
    public bool Stop(PowerTail? tail)
    {
        _cannotStart |= system.FailsAfterStopWhileForming && !_joins && !_hasCommitted && Replica.Term.Value > 0;
        _cannotStart |= system.DefragmentsInPlace && NowMs - _defragmentedMs < 100;
        (_isDying, _beforeWrites) = (true, null);
        StallFsyncs(false);
        _isDying = false;
        _inbox.Clear();
        _accepted.Clear();
        _polled.ForEach(each => cluster.Complete(each.Command, new Completion.Unknown("connection reset")));
        _polled.Clear();
        (HasLostPower, _isWedged, OpenFiles) = (HasLostPower || tail is not null, false, 0);
        (IsUp, HasEnded, MayExit, FailedDiskCall, _disk.IsFull) = (false, false, false, null, false);
        _storage.Dispose();
        var isTorn = tail is PowerTail.Head or PowerTail.Rest or PowerTail.Gap && !_disk.IsDurable("");
        if (isTorn)
            _disk.PowerCut(prng);
        else if (tail is not null)
            _disk.PowerCut();
        else
            _disk.Kill();
        foreach (var request in _asked.Values.Select(each => each.Request).Concat(_unapplied.Select(each => each.Request)))
            cluster.Complete(request, new Completion.Unknown("connection reset"));
        State.Restart(UncommittedWrites);
        _forwarded.ForEach(each => cluster.Complete(each.Write, new Completion.Unknown("connection reset")));
        _forwarded.Clear();
        _busyInTerm = null;
        _asked.Clear();
        _unapplied.Clear();
        return isTorn;
    }

    /// <returns>Whether the node has done so.</returns>
    public bool Defragment()
    {
        _lostEntries += system.DefragmentsBadlyWhileBehind && Replica.LastIndex < cluster.Leader?.Replica.CommitIndex ? 1 : 0;
        _defragmentedMs = NowMs;
        return IsUp;
    }

    public void ShutDown()
    {
        _cannotStart |= system.FailsAfterBusyShutdown && !Leads && Replica.LastIndex > Replica.CommitIndex;
        _wasShutDown = true;
        Exit();
    }

    public void Wipe(bool joins)
    {
        Stop(tail: null);
        (_disk, _joins) = (new MemoryDisk(), joins);
    }

    public void Tick(long ns)
    {
        (_wasAskedToVote, _hasHeardNewLeader) = (_wasAskedToVote && ns == 0, _hasHeardNewLeader && ns == 0);
        if (ns > 0)
            State.Tick();
        _renewedMs = system.RenewsToken && !HasExpiredToken ? NowMs : _renewedMs;
        _stalledMs = _isHanging ? _stalledMs + (ns / 1_000_000) : 0;
        if (system.GivesUpFsync is var (role, ms) && _stalledMs > ms && Replica.Role == role)
            AcknowledgeUnsynced();
        if (_stalledMs > system.ExitsAfterDiskStallMs || (IsUp && system.ExitsWhenRemoved && cluster.Leader?.Members?.Has(Name) is false))
            Exit();
        do
        {
            var (slice, before) = (Math.Min(ns, SliceMs * 1_000_000L * system.Slowdown), NowMs);
            Jump(slice);
            ns -= slice;
            var ledTerm = system.CampaignsAtStepDown && IsUp && Leads ? Replica.Term : (Term?)null;
            if (!(system.BlocksInWrites && cluster.IsStillWriting(Name)))
                Handle(new Batch([], []));
            RunTimersWhile(() => !Leads && Replica.Term == ledTerm);
            FireTimers(before);
        }
        while (ns > 0);
    }

    public void Pause(long ns)
    {
        Jump(ns);
        if (IsUp && (ns / 1_000_000 > system.ExitsAfterPauseMs || NowMs > system.ExitsAtAgeMs))
            Exit();
    }

    public void TimeOutMessage() => _busyInTerm = system.StaysBusyAfterTimeout ? Replica.Term : _busyInTerm;

    public void Jump(long ns)
    {
        var before = NowMs;
        _ns += ns;
        if (IsWaiting || (system is { NeedsHealthyLinks: true, CampaignsWithSilentLinks: false } && IsUp && !Leads && !_mayCampaign))
            return;
        if (!(system.SleepsWithoutRequests && !Leads && _lastKnownLeader is not null && NowMs - _askedMs > 2000))
            _replicaMs += (NowMs - before) * (system.StepsDownLate && !Leads ? 10 : system.CampaignsAtStepDown && Leads ? 2 : 1);
    }

    /// <summary>Ends the process as by a call of <c>exit</c>.</summary>
    public void Exit()
    {
        var mayExit = MayExit;
        Stop(tail: null);
        HasEnded = true;
        cluster.NoteExit(Name, mayExit);
    }

    public void Receive(Message message, Incarnation sender)
    {
        if (system.CrashesAtLateMessage?.Invoke(Replica, message) is true)
            throw new Simulation.Nodes.NodeCrashException(id, new InvalidOperationException($"unexpected {message}"));
        if (system.StaleCacheBytes is { } bytes && Leads && message.Term > Replica.Term)
            ApplyFromCache(bytes);
        if (Leads && message.Term > Replica.Term && _beforeWrites is var (disk, last) && Replica.CommitIndex == last)
        {
            Stop(tail: null);
            _disk = disk;
            Start();
        }

        _failedPeers.Remove($"{message.From}");
        _awaitsReadIndex = false;
        if (message is Message.AppendEntries or Message.InstallSnapshot && message.Term >= Replica.Term)
            _links.HearLeader(NowMs);
        _electedAt = Leads ? _electedAt : Replica.LastIndex;
        _wasAskedToVote |= message is Message.RequestVote;
        _hasHeardNewLeader |= message is Message.AppendEntries && message.Term > Replica.Term && !Leads;
        if (system.IsDeafAfterRefusal && message is Message.RequestVote candidate && candidate.LastLogIndex < Replica.LastIndex)
            _deafUntilMs = NowMs + 700;
        if (IsWaiting || NowMs < _deafUntilMs || (system.HangsInLoneTransfer && NowMs - _unansweredTransferMs > 600))
            return;
        _unansweredTransferMs = null;
        if (_contacts.TryGetValue(message.From, out var contact))
            _contacts[message.From] = (NowMs, NowMs - contact.LastMs > 1000 ? NowMs : contact.SinceMs);
        var isRefused = message is Message.RequestVote request
            && (NowMs - _startedMs < system.QuietAfterStartMs
                || NowMs - _votedMs < system.QuietAfterVoteMs
                || (request.IsPreVote && system.QuietAfterTimeoutMs > 0 && NowMs < QuietUntilMs)
                || (request.IsPreVote == system.HasPreVotes && !request.IsTransfer && Leads && system.LeaderRefusesCandidates));
        if (message.GetType() == system.CountsOld && message.Term < Replica.Term)
            message = message with { Term = Replica.Term };
        if (system.CountsOldPreVotes && message is Message.VoteReply { IsPreVote: true } preVote && preVote.Term < Replica.Term)
            message = preVote with { IsPreVote = false, Term = Replica.Term };
        if (message is Message.AppendReply reply && system.CountsOld is not null)
            message = reply with { MatchIndex = LogIndex.Min(reply.MatchIndex, Replica.LastIndex) };
        isRefused |= system.IgnoresSnapshotWithinLog && message is Message.InstallSnapshot sent && sent.Snapshot.Index <= Replica.LastIndex;
        if (system.RestoresOldSnapshots && message is Message.InstallSnapshot old && old.Snapshot.Index < Replica.AppliedIndex)
            _lostEntries = Replica.AppliedIndex.Value - old.Snapshot.Index.Value;
        isRefused |= system.SkipsElectionsAfterPowerCut && HasLostPower && message is Message.RequestVote or Message.VoteReply;
        isRefused |= HasLostPower && message is Message.RequestVote && _ignoredCandidates++ < system.IgnoresCandidatesAfterPowerCut;
        isRefused |= message is Message.InstallSnapshot && _busyInTerm == message.Term;
        isRefused |= message is Message.InstallSnapshot chunk && chunk.Offset > system.MaxSnapshotBytes
            && NowMs - (_limitedSinceMs ??= NowMs) < system.SnapshotLimitMs;
        isRefused |= _startedMs > system.IgnoresEntriesAfterMs && message.Term == _termAtStart
            && message is Message.AppendEntries { Entries.Length: > 0 } or Message.InstallSnapshot;
        isRefused |= message is Message.AppendEntries { Entries.Length: > 0 } && NowMs - _votedMs < system.PullsAfterMs;
        isRefused |= system.StallsOnKnownEntries && message is Message.AppendEntries batch && HasStalledOn(batch);
        isRefused |= system.IgnoresOldPreVotes && message is Message.RequestVote { IsPreVote: true } && message.Term < Replica.Term;
        if (message is Message.InstallSnapshot)
            State.ReceiveSnapshot(cluster.History.Where(e => e is { F: Functions.Write, Value: Value.Nil }).Select(e => e.Key!));
        if (message is Message.AppendEntries append && append.Entries.Any(entry => entry.Kind == EntryKind.Command))
            State.ReceiveEntries();
        if (FindEarlierVote(message) is { } vote)
            cluster.Transmit(this, vote with { Term = message.Term });
        else if (FindEarlyAcknowledgement(message) is { } acknowledgement)
            cluster.Transmit(this, acknowledgement);
        else if (system.EchoesOldRounds && message is Message.AppendEntries stale && stale.Term < Replica.Term)
            cluster.Transmit(this, Acknowledge(stale.From, Replica.Term, stale.ReadRound));
        else if (!isRefused)
            Handle(new Batch([new Received(message, sender)], []));
        foreach (var each in _forwarded.FindAll(e => !e.AtLeader.IsOpen && e.AtLeader.Node == $"{message.From}").Where(_forwarded.Remove))
            cluster.Complete(each.Write, each.AtLeader.Completion!);
        foreach (var (read, _) in _joinedReads.FindAll(each => each.Earlier.IsOk).Where(_joinedReads.Remove))
            cluster.Complete(read, new Completion.Ok(Replica.AppliedValue(read.Operation.Key) is { } own ? Value.Of(own) : Value.Absent));
        while (_opened.TryDequeue(out var opened))
            Ask(opened);
        while (!QueuesWrites && _queuedWrites.TryDequeue(out var write))
        {
            if (write.IsOpen)
                Ask(write, hasHeardPeer: true);
        }
    }

    public void ReceiveKeepalive(string peer, bool hasLeader)
    {
        _links.HearKeepalive(peer, hasLeader, NowMs);
        CheckLinks();
    }

    /// <summary>Notes that a connection which this node had opened has closed.</summary>
    public void FailRound(string peer)
    {
        _failedCalls[(peer, Replica.Term)] = _failedCalls.GetValueOrDefault((peer, Replica.Term)) + 1;
        if (system.ResignsWithoutConnections && IsUp && Leads && _failedPeers.Add(peer) && _failedPeers.Count > (members.Length - 1) / 2)
            RunTimersWhile(() => Leads);
    }

    /// <summary>Gives up on the writes that it has forwarded, or forwards them again.</summary>
    /// <param name="isMidMessage">Whether a part of a large message has arrived.</param>
    public void LoseConnection(bool isMidMessage)
    {
        _hasLostConnectionInFsync = _isHanging;
        _busyInTerm = isMidMessage && system.StaysBusyWithSnapshot ? Replica.Term : _busyInTerm;
        foreach (var (write, _, attempt) in _forwarded.ToList().Where(_forwarded.Remove))
        {
            if (!TryForward(write, attempt + 1))
                cluster.Complete(write, new Completion.Unknown("the leader did not answer"));
        }
    }

    public void Ask(Request request, bool hasHeardPeer = false)
    {
        var (number, operation) = (++_requests, request.Operation);
        (_askedMs, OpenFiles) = (NowMs, OpenFiles + 1);
        var isTooLarge = (operation.Value as Value.Text)?.Content.Length > system.RefusesValuesAbove
            || (request.IsWrite && Replica.LastIndex.Value > system.RefusesWritesAfter);
        if (system.DropsEntriesWhenDeposed && Leads && Replica.CommitIndex == Replica.LastIndex)
            _beforeWrites = (_disk.Copy(), Replica.LastIndex);
        if (IsMistreated(request))
            return;
        if (_isWedged || isTooLarge || (request.IsWrite && _droppedProposals >= system.MaxDroppedProposals)
            || (Name == system.Witness && operation.F != Commands.Transfer))
        {
            cluster.Complete(request, new Completion.Fail("refused"));
            return;
        }

        if (system.RefusesClientsAfter is var (ms, error) && NowMs > ms)
        {
            cluster.Complete(request, new Completion.Fail(error));
            return;
        }

        if (request.IsWrite && TryForward(request, attempt: 1))
            return;
        if (system.ChecksDuplicatesBeforeAppend && operation.ClientId is { } sender)
        {
            cluster.FirstCopies.TryAdd(sender, Replica.LastIndex.Value + 1);
            if (cluster.FirstCopies[sender] <= Replica.AppliedIndex.Value)
            {
                cluster.Complete(request, new Completion.Ok(operation.Value));
                return;
            }

            operation = operation with { ClientId = null };
        }

        if (operation.ClientId is { } client && !cluster.Sessions.ContainsKey(client))
        {
            _opening[number] = request;
            Handle(new Batch([], [new ClientRequest.Write(number, new LogCommand.OpenSession(TtlMs: 3_600_000))]));
            return;
        }

        var waitsForLearner = system.WaitsForLearner && !hasHeardPeer && Replica.Configuration.Voters.Length == 1 && Learners.Any();
        if (request.IsWrite && (QueuesWrites || waitsForLearner))
        {
            _queuedWrites.Enqueue(request);
            return;
        }

        _asked[number] = (request, NowMs);
        if (operation.F == Commands.Transfer && Leads)
            _unansweredTransferMs = NowMs;
        var member = members.FirstOrDefault(each => $"{each}" == operation.Key);
        ClientRequest asked = (operation.F, operation.Value) switch
        {
            (Functions.Write, Value.Text text) => Write(new KvCommand.Put(operation.Key, text.Content)),
            (Functions.Write, Value.Nil) => Write(new KvCommand.Delete(operation.Key)),
            (Functions.Cas, Value.Items { Content: [var expected, Value.Text next] }) =>
                Write(new KvCommand.Cas(operation.Key, (expected as Value.Text)?.Content, next.Content)),
            (Commands.Snapshot, _) => new ClientRequest.Snapshot(number),
            (Commands.Transfer, _) => new ClientRequest.Transfer(number, member),
            (Commands.Remove, _) => new ClientRequest.ChangeMembers(number, new MembershipChange.Remove(member)),
            (Commands.Add, _) => new ClientRequest.ChangeMembers(number, new MembershipChange.AddLearner(member, "")),
            (Commands.Promote, _) => new ClientRequest.ChangeMembers(number, new MembershipChange.Promote(member)),
            _ => new ClientRequest.Read(number, operation.Key),
        };
        Handle(new Batch([], [asked]));
        if (operation.F == Commands.Snapshot)
            State.TakeSnapshot();
        if (operation.F == Commands.Snapshot && system.DropsMemberAtSnapshot)
            Change(new MembershipChange.Remove(members.Last(each => each != id)));

        ClientRequest Write(KvCommand command) => new ClientRequest.Write(
            number,
            operation.ClientId is { } own ? new LogCommand.InSession(cluster.Sessions[own], 1, command) : new LogCommand.Once(command));
    }

    public void Accept(Request command, int delayMs)
    {
        _accepted.Add((new Request(command.Node, command.Operation), NowMs + delayMs));
        cluster.Complete(command, new Completion.Ok(Value.Absent));
    }

    public void RemoveAndPoll(Request removal)
    {
        _polled.Add((removal, NowMs + system.RemovalPollMs));
        cluster.Leader?.Ask(new Request(removal.Node, removal.Operation));
    }

    public void TakeSnapshot() => Handle(new Batch([], [new ClientRequest.Snapshot(++_requests)]));

    public void StallFsyncs(bool holds)
    {
        _holdsFlushes = holds;
        if (!holds)
            ReleaseFlush();
    }

    public void ReleaseFlush()
    {
        if (!_isHanging)
            return;
        _mayFlush.Release();
        AwaitRest();
        while (!_isDying && !_isHanging && _inbox.TryDequeue(out var batch))
            Handle(batch);
    }

    void IOutbox.Send(Message message)
    {
        _awaitsReadIndex |= message is Message.ReadIndexRequest;
        if (message is Message.RequestVote { IsPreVote: true } && _startedMs == 0)
            QuietUntilMs = NowMs + system.QuietAfterTimeoutMs;
        if (message is Message.VoteReply { IsGranted: true })
            _votedMs = NowMs;
        if (message is Message.VoteReply { IsGranted: true, IsPreVote: false } vote && system.KeepsEarlierVote)
            _votes.Add(vote);
        if (message is Message.VoteReply { IsGranted: true })
            _links.HearLeader(NowMs);
        var failedCalls = _failedCalls.GetValueOrDefault(($"{message.To}", Replica.Term));
        if (failedCalls >= system.MaxFailedCalls && message is Message.AppendEntries sent)
            message = sent with { Entries = [] };
        if (_failedPeers.Count <= (members.Length - 1) / 2)
            cluster.Transmit(this, message);
    }

    void IOutbox.Answer(long requestId, ClientAnswer answer)
    {
        if (_opening.Remove(requestId, out var write) && answer is ClientAnswer.Done { Result: KvResult.SessionOpened opened })
        {
            cluster.Sessions[write.Operation.ClientId!.Value] = opened.Session;
            _opened.Enqueue(write);
        }

        if (!_asked.Remove(requestId, out var asked) || (system.ForgetsRequestsWhenDeposed && !Leads && asked.SinceMs < NowMs))
            return;
        var isRead = asked.Request.Operation.F == Functions.Read;
        _droppedProposals += asked.Request.IsWrite && answer is not ClientAnswer.Done && !asked.Request.IsOpen ? 1 : 0;
        var writtenMs = cluster.FirstUsedMs.GetValueOrDefault(asked.Request.Operation.Key, NowMs);
        cluster.FirstUsedMs[asked.Request.Operation.Key] = writtenMs;
        Completion completion = answer switch
        {
            ClientAnswer.Done when isRead && system.HasLostKey?.Invoke(Name, (NowMs - writtenMs) / 3_600_000) is true =>
                new Completion.Ok(Value.Absent),
            ClientAnswer.Done { Result: KvResult.Done done } when isRead =>
                new Completion.Ok(State.Read(asked.Request.Operation.Key, done.Value) is { } value ? Value.Of(value) : Value.Absent),
            ClientAnswer.Done { Result: KvResult.CasMiss miss } =>
                new Completion.Fail(HistoryEvent.CasMiss, miss.Observed is null ? Value.Absent : Value.Of(miss.Observed)),
            ClientAnswer.Done or ClientAnswer.Accepted => new Completion.Ok(asked.Request.Operation.Value),
            ClientAnswer.Unknown unknown => new Completion.Unknown(unknown.Reason),
            _ => new Completion.Fail("not the leader") { RedirectedTo = system.Redirects ? $"{Replica.Leader}" : null },
        };
        if (system.ApplyEveryMs > 0 && completion is Completion.Ok && !isRead)
            _unapplied.Add((asked.Request, completion));
        else
            cluster.Complete(asked.Request, completion);
    }

    void IOutbox.RoleChanged(Role role, Term term, NodeId? leader)
    {
        _lastKnownLeader = leader ?? _lastKnownLeader;
        if (role == Role.Leader)
            (_wonAt, _wonTerm) = (_electedAt, term);
        _contacts.Clear();
        _failedPeers.Clear();
        _listsAll = system.UndoesRemovals && role == Role.Leader && Replica?.Configuration.Members.Length < members.Length;
    }

    void IOutbox.Configured(Configuration configuration)
    {
    }

    void IOutbox.Warn(string sentence)
    {
    }

    /// <summary>Handles a client's request in the wrong way, if the system has such a habit or bug.</summary>
    private bool IsMistreated(Request request)
    {
        if (!request.IsWrite && request.Operation.F != Functions.Read)
            return false;
        if (system.MistreatsClientsAfterRestart is var (ms, response) && HasLostPower && Replica.Term == _termAtStart
            && NowMs - _startedMs < ms)
        {
            if (response is not null)
                cluster.Complete(request, response);
            return true;
        }

        if (!request.IsWrite && Leads && Replica.CommitIndex < Replica.LastIndex)
            _earlyReadMs ??= NowMs;
        if (!request.IsWrite && NowMs - _earlyReadMs < system.EarlyReadBlocksMs)
            return true;
        var openRead = _asked.Values.Select(each => each.Request).FirstOrDefault(each => each is { IsOpen: true, IsWrite: false });
        if (system.SharesReadRounds != Replica.Role || request.IsWrite || openRead is null || !(Leads || _awaitsReadIndex))
            return system.HoldsRequestsAsFollower && !Leads;
        _joinedReads.Add((request, openRead));
        return true;
    }

    private bool HasStalledOn(Message.AppendEntries batch)
    {
        var isShared = batch.Term > _wonTerm && batch.PreviousIndex <= _wonAt.Next;
        if (isShared && batch.PreviousIndex.Value > Replica.CommitIndex.Value + system.BatchEntries)
            _stalledTerm = batch.Term;
        return batch.Term == _stalledTerm && !batch.Entries.IsEmpty;
    }

    private void AcknowledgeUnsynced()
    {
        if (!Leads && Replica.Leader is { } leader)
            cluster.Transmit(this, Acknowledge(leader, Replica.Term, readRound: 0));
        foreach (var write in UncommittedWrites)
            cluster.Complete(write, new Completion.Ok(write.Operation.Value));
    }

    private void ApplyFromCache(int cacheBytes)
    {
        if (UncommittedWrites.Sum(write => $"{write.Operation.Value}".Length) > cacheBytes)
            State.Apply(UncommittedWrites);
    }

    private Message.AppendReply? FindEarlyAcknowledgement(Message message) =>
        system.AcknowledgesResentEntries && _isHanging && _hasLostConnectionInFsync && message is Message.AppendEntries sent
            ? Acknowledge(sent.From, sent.Term, sent.ReadRound)
            : null;

    private Message.AppendReply Acknowledge(NodeId leader, Term term, long readRound) =>
        new(true, Replica.LastIndex, default, readRound) { From = id, To = leader, Term = term };

    private Message.VoteReply? FindEarlierVote(Message message) =>
        message is Message.RequestVote { IsPreVote: false } && message.Term == Replica.Term
            ? _votes.Find(vote => vote.To == message.From && vote.Term.Value == message.Term.Value - 1)
            : null;

    /// <summary>Forwards a write. The leader receives it at once, and its reply arrives with its next message.</summary>
    private bool TryForward(Request write, int attempt)
    {
        if (attempt > system.ForwardAttempts || Leads || cluster.Leader is not { } leader || $"{Replica.Leader}" != leader.Name)
            return false;
        _forwarded.Add((write, new Request(leader.Name, write.Operation), attempt));
        leader.Ask(_forwarded[^1].AtLeader);
        return true;
    }

    private void Open()
    {
        ImmutableArray<NodeId> founders = _joins ? [] : members;
        var disk = system.Hooks.WrapDisk(new FlushOverrideDisk(new WriteLoggingDisk(_disk, LogWrite), Flush));
        var options = new ReplicaOptions { NowMs = () => _replicaMs, Effects = system.Hooks.Effects, Rules = system.Hooks.ReplicaRules };
        (_startedMs, _lastKnownLeader, _links, _mayCampaign) = (NowMs, null, new(members.Length), false);
        if (_isOpening && system.FailsAfterInterruptedStart)
            throw new InvalidOperationException("the last start has left a file half-written");
        if (_cannotStart)
            throw new InvalidOperationException("the last stop has left an inconsistent state");
        _isOpening = true;
        _storage = ReplicaStorage.Open(disk, Configuration.Of(founders), (ulong)prng.Next63(), new() { SegmentBytes = 256 * 1024 });
        Replica = new RaftReplica(system.ConfigOf(id, founders, (ulong)prng.Next63()), system.Hooks.Rules, _storage, this, options);
        _isOpening = false;
        IsUp = true;
        _forgotten = system.ForgetsJoinedMembers && Replica.SnapshotIndex.Value > 0
            ? [.. Replica.Configuration.Members.Where(member => member.JoinedAt.Value > 0).Select(member => $"{member.Id}")]
            : [];
        Apply(new Batch([], []));
        (_applied, _term) = (Replica.AppliedIndex.Value, Replica.Term.Value);
        (Gauges, _termAtStart) = (CurrentReport, Replica.Term);
    }

    private void LogWrite(string file, int bytes)
    {
        if (system.HasVisibleWrites)
            DiskCalls.Add(new(cluster.ElapsedNs, "write", file) { Bytes = bytes });
    }

    private void FireTimers(long beforeMs)
    {
        foreach (var due in _accepted.FindAll(each => each.DueMs <= NowMs).Where(_accepted.Remove))
            Ask(due.Command);
        foreach (var learner in system.ListsLearnersAsVoters && IsUp && Leads && IsDue(100) ? Learners.ToList() : [])
            Change(new MembershipChange.Promote(learner));
        foreach (var due in _polled.FindAll(each => each.DueMs <= NowMs).Where(_polled.Remove))
            Poll(due.Command);
        if (IsUp && Leads && (system.DemotesAfterMs ?? system.RemovesAfterMs) is { } silenceMs)
            ManageMembers(silenceMs);
        if (IsUp && Leads && system.KeepsOneVoterBelowThree)
            AdjustRoles();
        if (IsUp && Leads && Name == system.Witness && _asked.Count == 0)
            Ask(new Request(Name, new(Commands.Transfer,
                $"{members.Where(peer => peer != id).ElementAt((int)_requests % 2)}", Value.Absent)));
        if (IsUp && Leads && Replica.Configuration.Voters.Any(voter => $"{voter}" == system.NonVoter))
            Change(new MembershipChange.Demote(members.First(each => $"{each}" == system.NonVoter)));
        if (system.NeedsHealthyLinks && IsUp && IsDue(LinkHealth.KeepaliveMs))
            cluster.SendKeepalives(this, hasLeader: Leads || _links.HasLeader(NowMs));
        CheckLinks();
        if (IsDue(system.StatusGaugeMs))
            Gauges = CurrentReport;
        if (IsDue(system.TermGaugeMs))
            _term = Replica.Term.Value;
        if (IsDue(system.ApplyEveryMs))
        {
            _applied = Replica.AppliedIndex.Value;
            _unapplied.ForEach(each => cluster.Complete(each.Request, each.Completion));
            _unapplied.Clear();
        }

        foreach (var (request, _) in _asked.Values.Where(each => NowMs - each.SinceMs >= system.ClientTimeoutMs))
            cluster.Complete(request, new Completion.Unknown("timeout"));

        bool IsDue(int periodMs) => periodMs > 0 && NowMs / periodMs > beforeMs / periodMs;
    }

    /// <summary>Closes the silent links, and starts an election as soon as the others allow it.</summary>
    private void CheckLinks()
    {
        if (!system.NeedsHealthyLinks || !IsUp)
            return;
        _links.TakeSilent(NowMs).ForEach(peer => cluster.CloseLinks(Name, peer));
        if (system.CampaignsWithSilentLinks)
            return;
        var (term, couldCampaign) = (Replica.Term, _mayCampaign);
        _mayCampaign = !Leads && _links.MayCampaign(NowMs);
        if (_mayCampaign && !couldCampaign)
            RunTimersWhile(() => Replica.Term == term && Replica.Configuration.Voters.Contains(id));
    }

    /// <summary>
    /// Advances only the replica's timers, in small steps. It would treat one large jump as a pause, and restart its election timer.
    /// </summary>
    private void RunTimersWhile(Func<bool> condition)
    {
        while (IsUp && !_isHanging && condition())
        {
            _replicaMs += SliceMs;
            Handle(new Batch([], []));
        }
    }

    private void Poll(Request removal)
    {
        if (cluster.Leader?.Members?.Has(removal.Operation.Key) is false)
            cluster.Complete(removal, new Completion.Ok(Value.Absent));
        else
            RemoveAndPoll(removal);
    }

    /// <summary>Changes the membership of one peer while all the others respond, and leaves at least two voters.</summary>
    private void ManageMembers(int silenceMs)
    {
        var peers = Replica.Configuration.Members.Where(member => member.Id != id).ToList();
        foreach (var gone in members.Except(peers.Select(peer => peer.Id)))
            _contacts.Remove(gone);
        peers.ForEach(peer => _contacts.TryAdd(peer.Id, (NowMs, NowMs)));
        var silent = peers.FindAll(peer => NowMs - _contacts[peer.Id].LastMs > Math.Max(200, silenceMs / 5));
        if (silent is [{ IsVoter: true, Id: var voter }] && NowMs - _contacts[voter].LastMs > silenceMs && ListedVoters.Count() > 2)
            Change(system.DemotesAfterMs is null ? new MembershipChange.Remove(voter) : new MembershipChange.Demote(voter));
        else if (silent is [] && peers.Find(peer => !peer.IsVoter && NowMs - _contacts[peer.Id].SinceMs > 5000) is { } learner)
            Change(new MembershipChange.Promote(learner.Id));
    }

    private void AdjustRoles()
    {
        var peers = Replica.Configuration.Members.Where(member => member.Id != id).ToList();
        var isSmall = peers.Count < 2;
        if (peers.Find(peer => peer.IsVoter == isSmall) is { } wrong)
            Change(isSmall ? new MembershipChange.Demote(wrong.Id) : new MembershipChange.Promote(wrong.Id));
    }

    private void Change(MembershipChange change) => Handle(new Batch([], [new ClientRequest.ChangeMembers(++_requests, change)]));

    private void Handle(Batch batch)
    {
        if (IsUp && _isHanging)
            _inbox.Enqueue(batch);
        else if (IsUp)
            Run(() => Apply(batch));
    }

    private void Apply(Batch batch)
    {
        Replica.Handle(batch);
        _hasCommitted |= Replica.CommitIndex.Value > 0;
        var compacts = system.CompactsAtElection || (system.CompactsAtShutdown && _wasShutDown);
        if (compacts && Leads && _compactedInTerm != Replica.Term && Replica.CommitIndex > _wonAt)
        {
            _compactedInTerm = Replica.Term;
            Replica.Handle(new Batch([], [new ClientRequest.Snapshot(++_requests)]));
        }

        _committed = !_holdsFlushes && Replica.CommitIndex == Replica.LastIndex ? Replica.Configuration : _committed;
    }

    /// <summary>
    /// Runs work. While fsyncs stall, it runs on another thread that can block in an fsync. The two threads never run at once.
    /// </summary>
    private void Run(Action work)
    {
        if (_holdsFlushes)
            new Thread(Work) { IsBackground = true }.Start();
        else
            Work();
        AwaitRest();

        void Work()
        {
            try
            {
                work();
            }
            catch (Exception thrown) when (MayExit && _disk.HasInjected(thrown))
            {
                (IsUp, HasEnded) = (false, !system.HaltsAfterDiskError);
            }
            catch (Exception thrown)
            {
                _crash = _isDying ? null : thrown;
            }

            _isHanging = false;
            _rests.Release();
        }
    }

    private void AwaitRest()
    {
        _rests.Wait();
        if (_crash is not null)
            throw new Simulation.Nodes.NodeCrashException(id, _crash);
    }

    private void Flush(IDiskFile file)
    {
        if (_isOpening && system.TrustsCacheAtStart && file.LengthBytes > RaftTorture.Lockstep.Clients.TearingBytes)
            return;
        if (_holdsFlushes)
        {
            _isHanging = true;
            _rests.Release();
            _mayFlush.Wait();
        }

        if (_isDying)
            throw new IOException("the node is stopped");
        file.Flush();
    }
}
