using System.Buffers;
using System.Collections.Immutable;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Models;
using RaftTorture.Raft;
using RaftTorture.Replica.Wire;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Simulation.Nodes;

namespace RaftTorture.Lockstep.Tests;

/// <summary>
/// Runs production replicas in memory behind the lockstep interface, with TCP-like connections. A seed reproduces a trial.
/// </summary>
internal sealed class MemoryCluster : ILockstepCluster, ISteppedNodes
{
    private readonly MemorySystem _system;
    private readonly Dictionary<string, MemoryNode> _nodes;
    private readonly List<MemoryBurst> _held = [];
    private readonly List<Connection> _connections = [];
    private readonly Dictionary<(string Node, string Peer), Link> _links = [];
    private readonly List<HistoryEvent> _history = [];
    private readonly Dictionary<Request, HistoryEvent> _invocations = [];
    private readonly Dictionary<(string Node, string Command), long> _pauseEndsMs = [];
    private readonly List<string> _exits = [];
    private (Request Request, bool WasLeader)? _slow;
    private string? _crash, _starting;
    private long? _sessionUsedMs;
    private int _step, _removals, _transfers;
    private int? _bufferBytes;
    private bool _hasCutPower, _areWallClocksSynchronized;

    public MemoryCluster(MemorySystem system, int nodes, ulong seed)
    {
        ImmutableArray<NodeId> members = [.. Enumerable.Range(1, nodes).Select(number => new NodeId(number))];
        var prng = new Prng(seed);
        _system = system;
        _nodes = members.ToDictionary(id => $"{id}", id => new MemoryNode(id, members, system, this, prng.Split()));
        foreach (var node in _nodes.Values)
            node.Start();
    }

    public ISteppedNodes Nodes => this;

    public MemoryNode? Leader => _nodes.Values.Where(node => node.IsUp && node.Leads).MaxBy(node => node.Replica.Term);

    public IReadOnlyList<Burst> Held => _held;

    public int HalfOpenConnections => _connections.Count(connection => connection.ClosedBy.Count == 1);

    private bool IsTimeUp => _system.TimeIsUpAtMs is { } ms && _nodes.Values.Any(node => node.NowMs > ms);

    public LockstepAbilities Abilities => field ??=
        new(_system.ReportsRoles, WhyNoRestart: null, _system.CanCutPower ? null : "that needs root",
            _system.OwnsClocks, 300, _system.Voters)
        {
            MaxValueBytes = _system.MaxValueBytes,
            ChecksOneLeader = _system.ChecksOneLeader,
            ChecksMajority = _system.ChecksMajority,
            ChecksSuccessor = _system.ChecksSuccessor,
            AllowsStaleReads = _system.AllowsStaleReads,
            KeyTtlSeconds = _system.KeyTtlSeconds,
            MaxClockJumpSeconds = _system.MaxClockJumpSeconds,
            FailOn = _system.FailOn is { } check ? [check] : [],
            Bounds = _system.MaxOpenFiles is { } max ? new Dictionary<string, int> { ["open-files"] = max } : [],
            HasCas = _system.HasCas,
            CanCreate = _system.HasCas,
            CanDelete = true,
            DetectsDuplicates = _system.DetectsDuplicates,
            HasLocalReads = _system.LocalRead is not null,
            CanSnapshot = _system.HasOperator,
            CanTransfer = _system.HasOperator,
            CanChangeMembers = _system.HasOperator,
            CanShutDown = _system.HasOperator || _system.CompactsAtShutdown,
            OwnCommands = _system.OwnCommand is var (name, hasHeal) ? new Dictionary<string, bool> { [name] = hasHeal } : [],
            JoinsByItself = _system.JoinsByItself,
            LeavesByItself = _system.LeavesByItself,
            AddsBeforeStart = _system.AddsOnlyRunningNodes,
            IsOrderGuessed = _system.AddsOnlyRunningNodes,
        };

    /// <summary>Each step counts as a millisecond.</summary>
    public long ElapsedNs => _step * 1_000_000L;

    public IReadOnlyList<HistoryEvent> History => _history;

    public IEnumerable<string> LoggedFailures => _system.LoggedFailures;

    /// <summary>The nodes that have lost power.</summary>
    public IEnumerable<string> PowerCuts => _nodes.Values.Where(node => node.HasLostPower).Select(node => node.Name);

    /// <summary>The session of each client that may resend its write.</summary>
    public Dictionary<int, long> Sessions { get; } = [];

    /// <summary>For a system without sessions, the log index of each such client's write.</summary>
    public Dictionary<int, long> FirstCopies { get; } = [];

    /// <summary>When a node first answered a request for each key.</summary>
    public Dictionary<string, long> FirstUsedMs { get; } = [];

    public bool WritesBack { get; set; }

    public long SleptNs { get; private set; }

    public List<string> Story { get; } = [];

    /// <summary>Gives a search its trials one after the other, each on a new cluster, as a sweep does.</summary>
    /// <param name="systemOf">The system of the n-th trial, from 0.</param>
    /// <param name="isOver">
    /// Called with each trial when it has ended, and returns whether to stop; null to run until the search has no more.
    /// </param>
    public static void Sweep(
        TrialSearch search, Func<int, MemorySystem> systemOf, SystemProfile profile, Func<SweepTrial, Verdict, bool>? isOver = null)
    {
        search.HasCostlyStarts = profile.Cost.HasCostlyStarts;
        for (var number = 0; search.Next() is { } next; number++)
        {
            var cluster = new MemoryCluster(systemOf(number), next.Plan.Nodes.Length, (ulong)number + 2)
            {
                WritesBack = next.Plan.WriteBack,
            };
            var trial = next.Create(cluster, profile);
            var verdict = cluster.Run(trial);
            profile = profile.Merge(profile, trial.Conductor.Profile);
            search.HasCostlyStarts = profile.Cost.HasCostlyStarts;
            next.Add(new TrialEnd(verdict, Seconds: cluster.ElapsedNs / 1e9) { Result = trial.Result });
            if (isOver?.Invoke(next, verdict) is true)
                return;
        }
    }

    /// <summary>Runs a trial, and checks it in the same way as a run with real processes.</summary>
    public Verdict Run(SteppedTrial trial)
    {
        if (trial.WhyUntestable() is { } missing)
            return Verdict.Compose("run", [trial.Skip(missing)]);
        try
        {
            trial.Run();
        }
        catch (NodeCrashException crash)
        {
            _crash = crash.Message;
        }
        catch (OperationCanceledException) when (_exits is [var node, ..])
        {
            _crash = $"{node} exited";
        }
        catch (OperationCanceledException) when (IsTimeUp)
        {
            // The trial says what it was waiting for.
        }

        var promised = _system.AllowsStaleReads ? StaleReadPromise.Excuse(_history) : _history;
        var history = ModelCatalog.Create("register").Check(promised, CheckLimits.None).UnknownIfUntested();
        var isAtStart = _system.FailsAfterPowerCut || _system.LosesFirstStartFile;
        var processes = ProcessesVerdict.Of(_crash is null ? [] : [new NodeExit("", Code: 1, _crash) { IsAtStart = isAtStart }]);
        return Verdict.Compose("run", [history, .. trial.Finish("in memory"), processes]);
    }

    public (TimeSpan Used, TimeSpan Waited) ReadProcessorTime() => (TimeSpan.FromSeconds(_nodes.Count * _system.StartSeconds), default);

    public void Tick(string node, long ns) => Step(() => _nodes[node].Tick(ns));

    public void Jump(IEnumerable<string> nodes, long ns) => nodes.ToList().ForEach(node => _nodes[node].Pause(ns));

    /// <remarks>A replica has one thread, so no fsync can overtake another.</remarks>
    public void HoldDisk(string node, DiskHold hold)
    {
        var holds = hold == DiskHold.WaitingCalls ? HeldDiskCall(node) is not null : hold != DiskHold.None;
        Step(() => _nodes[node].StallFsyncs(holds && _system.OwnsClocks && _system.HasVisibleFlushes));
    }

    public DiskCall? HeldDiskCall(string node) => _nodes[node].HeldDiskCall;

    public void FailDisk(string node, DiskFault fault) => Step(() => _nodes[node].FailDisk(fault));

    public DiskCall? FailedDiskCall(string node) => _nodes[node].FailedDiskCall;

    public bool HasReplacedRing => _system.FallsBackFromRing;

    public bool HasEnded(string node) => _nodes[node].HasEnded;

    public long ServerId(string node) => _system.RestartsAsCandidate ? _nodes[node].Replica.Term.Value : 0;

    public IReadOnlyList<(int Connection, string Node, string Peer)> FindTcpTimeouts() =>
    [
        .. from connection in _connections
           where _system.HasTcpKeepalive && !connection.ClosedBy.Contains(connection.Opener)
           select (connection.Id, connection.Opener, connection.Peer),
    ];

    public void SynchronizeWallClocks() => _areWallClocksSynchronized = !_system.IgnoresWallClock;

    public IReadOnlyList<ResourceSample> SampleResources() =>
        [.. _nodes.Values.Select(node => _system.Usage?.Invoke(node)
            ?? new ResourceSample(ElapsedNs, node.Name, null, null, _system.MaxOpenFiles is null ? 0 : node.OpenFiles))];

    public void NoteExit(string node, bool isAllowed)
    {
        CloseAll(node);
        if (!isAllowed)
            _exits.Add(node);
    }

    public string ExcuseExit(string node, bool isExcused = true)
    {
        if (isExcused)
            _exits.Remove(node);
        else
            _exits.Add(node);
        return $"{node} exited";
    }

    public void ReleaseDiskCall(string node) => Step(_nodes[node].ReleaseFlush);

    /// <remarks>Fails the test if the burst overtakes another of its connection: a correct system may rely on the order of TCP.</remarks>
    public bool Release(Burst burst, int bytes)
    {
        var (held, connection) = ((MemoryBurst)burst, _connections[burst.Connection]);
        if (_held.First(each => (each.Connection, each.From) == (burst.Connection, burst.From)) != held)
            Assert.Fail($"Bytes from {burst.From} to {burst.To} overtake earlier ones after: {string.Join(' ', Story.TakeLast(5))}");
        var messages = held.Take(bytes);
        if (held.Bytes == 0)
            _held.Remove(held);
        _step++;
        if (connection.ClosedBy.Contains(burst.To) || burst.IsEnd || !_nodes[burst.To].IsUp)
        {
            Cut(burst.Connection, burst.IsEnd ? burst.To : burst.From);
            return false;
        }

        if (!_areWallClocksSynchronized && _nodes[burst.From].NowMs - _nodes[burst.To].NowMs > _system.MaxClockSkewMs)
        {
            if (!_system.IgnoresSkewedPeers)
                _nodes[burst.To].Exit();
            return false;
        }

        if (held.Bytes > 0 && burst.WaitedNs / 2_000_000 > _system.MessageTimeoutMs)
        {
            Cut(burst.Connection, burst.From);
            Cut(burst.Connection, burst.To);
            _nodes[burst.To].TimeOutMessage();
            return false;
        }

        if (_nodes[burst.From].HasExpiredToken)
            return true;
        if (connection.Opener == burst.From)
            Accept(connection, LinkOf(burst.To, burst.From), burst.To);
        LinkOf(burst.To, burst.From).WaitMs = 0;
        foreach (var message in messages)
            _nodes[burst.To].Receive(message, _nodes[burst.From].Incarnation);
        if (held is { SenderHasLeader: { } hasLeader, Bytes: 0 })
            _nodes[burst.To].ReceiveKeepalive(burst.From, hasLeader);
        return true;
    }

    public void Cut(int connection, string node)
    {
        var lost = _held.FindAll(burst => burst.Connection == connection && burst.To == node);
        _held.RemoveAll(lost.Contains);
        var cut = _connections[connection];
        var wasInUse = cut.Opener == node && !cut.ClosedBy.Contains(node);
        Close(cut, node);
        if (wasInUse)
            _nodes[node].FailRound(cut.Peer);
        _nodes[node].LoseConnection(lost.Exists(burst => burst.Taken > Clients.LargeBytes / 2));
    }

    public void LimitBuffers(int? bytes) => _bufferBytes = bytes;

    /// <summary>Whether a node has more undelivered bytes on one connection than its buffer holds.</summary>
    public bool IsStillWriting(string node) =>
        _held.Where(burst => burst.From == node).GroupBy(burst => burst.Connection)
            .Any(same => same.Sum(each => each.Bytes) > _bufferBytes);

    public RoleReport? AskRole(string node)
    {
        var needsLeader = _system.HasNoStatusWithoutLeader || (_system.HasNoStatusAfterPowerCut && _nodes[node].HasLostPower);
        return _nodes[node].IsUp && !(needsLeader && _nodes[node].Replica.Leader is null) ? _nodes[node].Report : null;
    }

    public IReadOnlyList<Value>? ReadLocally(string node, IReadOnlyList<string> keys) => _system.LocalRead is not { } read ? null
        : [.. keys.Select(key => read(_nodes[node].State.Read(key, _nodes[node].Replica.AppliedValue(key))))
            .Select(value => value is null ? Value.Absent : Value.Of(value))];

    public (string Position, string Value)? AskDigest(string node) =>
        _nodes[node].IsUp ? ($"{_nodes[node].Replica.AppliedIndex}", _nodes[node].Digest) : null;

    public MemberList? AskMembers(string node) => _nodes[node].Members;

    /// <summary>The number of voters in a node's real configuration, regardless of what it reports.</summary>
    public int VotersInLog(string node) => _nodes[node].Replica.Configuration.Voters.Length;

    public Request[] SendAll(string node, IReadOnlyList<Operation> operations) => [.. operations.Select(each => Send(node, each, false))];

    public Request Operate(string node, Operation command)
    {
        if (command.F == Commands.Inject + _system.OwnCommand?.Name || command.F == Commands.Heal + _system.OwnCommand?.Name)
        {
            var isDone = command.F != _system.RefusesCommand && _nodes[node].Defragment();
            return new Request(node, command) { Completion = isDone ? new Completion.Ok(Value.Absent) : new Completion.Unknown("refused") };
        }

        if (command.F == Commands.Shutdown)
        {
            Step(_nodes[node].ShutDown);
            return new Request(node, command) { Completion = new Completion.Ok(Value.Absent) };
        }

        if (command.F == Commands.Transfer && GoesAstray())
            command = command with { Key = _nodes.Keys.Except([node, command.Key]).First() };
        if (command.F == Commands.Remove && _system.CrashesAtRemovalAsFollower && !_nodes[node].Leads)
            _nodes[node].Exit();
        var request = new Request(node, command);
        var isRefused = (command.F == _system.RefusesAfterPowerCut && _nodes.Values.Any(each => each.HasLostPower)) || command.F switch
        {
            Commands.Remove when _system.MinVoters > 1 && VotersInLog(node) <= _system.MinVoters => true,
            Commands.Remove => (_system.RefusesOwnRemoval && command.Key == node) || ++_removals % (_system.RefusedRemovals + 1) != 0,
            Commands.Add => _system.AddsOnlyRunningNodes && !_nodes[command.Key].IsUp,
            Commands.Snapshot or Commands.Transfer => _nodes[node].NowMs < _pauseEndsMs.GetValueOrDefault((node, command.F)),
            _ => false,
        };
        if (!isRefused)
            _pauseEndsMs[(node, command.F)] = _nodes[node].NowMs + _system.CommandPauseMs;
        if (isRefused)
            Complete(request, new Completion.Unknown("refused"));
        else if (command.F is Commands.Snapshot or Commands.Transfer && _system.CommandDelayMs > 0)
            _nodes[node].Accept(request, _system.CommandDelayMs);
        else if (command.F == Commands.Remove && _system.RemovalDelayMs > 0)
            _nodes[node].Accept(request, _system.RemovalDelayMs);
        else if (command.F == Commands.Remove && _system.RemovalPollMs > 0)
            Step(() => _nodes[node].RemoveAndPoll(request));
        else
            Step(() => _nodes[node].Ask(request));
        return request;
    }

    public Request Send(string node, Operation operation, bool isSlow)
    {
        var request = new Request(node, operation);
        if (!operation.IsResent)
            Invoke(request);
        var hasSession = !(_nodes[node].NowMs - _sessionUsedMs > _system.SessionMs);
        _sessionUsedMs = hasSession ? _nodes[node].NowMs : _sessionUsedMs;
        if (!hasSession)
            Complete(request, new Completion.Fail("the session has expired"));
        else if (isSlow)
            _slow = (request, _nodes[node].Leads);
        else if (!operation.IsResent || !_system.LosesResentRequests)
            Step(() => _nodes[node].Ask(request));
        return request;
    }

    public bool FinishSlowRequest()
    {
        if (_slow is not var (request, wasLeader))
            return false;
        _slow = null;
        if (_system.TrustsRoleAtFirstByte && wasLeader && !_nodes[request.Node].Leads)
            Complete(request, new Completion.Ok(request.Operation.Value));
        else
            Step(() => _nodes[request.Node].Ask(request));
        return true;
    }

    public void AwaitClients()
    {
    }

    public void Abandon(Request request) => Complete(request, new Completion.Unknown("no answer"));

    public void CloseIdleClients() => _sessionUsedMs = null;

    public void RecordMark(HistoryEvent mark) => _history.Add(mark with { Index = _history.Count, TimeNs = ElapsedNs });

    public void RecordPossibleExpiry(string key)
    {
        var request = new Request(_nodes.Keys.First(), Operation.Delete(key));
        Invoke(request);
        Abandon(request);
    }

    /// <remarks>
    /// The nodes are already running, but their clocks have not advanced. The last node can therefore start over with an empty disk.
    /// </remarks>
    public void StartAll(Action? startLast)
    {
        if (startLast is null)
            return;
        _nodes.Values.Last().Wipe(joins: false);
        startLast();
    }

    public NodeStop Stop(string node, PowerTail? tail)
    {
        _hasCutPower = tail is not null;
        var isTorn = _nodes[node].Stop(tail);
        CloseAll(node);
        return new(Failure: null, [], isTorn);
    }

    public void WriteBack() => WritesBack = true;

    public string? Start(string node, Action tick, StartWatch? watch)
    {
        if (_hasCutPower && (_system.FailsAfterPowerCut || (_system.LosesFirstStartFile && !WritesBack)))
            return _crash = $"{node} does not start again: its id is empty";
        if (_hasCutPower && (_system.HangsAfterPowerCut || _system.StartsOnlyWithPeers))
            return $"{_starting = node} did not serve within 20 s";
        try
        {
            HoldDisk(node, watch?.Hold ?? DiskHold.None);
            _nodes[node].Start();
            watch?.PassCalls();
            if (_system.JoinsByItself && !_system.ForgetsToJoin)
                AskToJoin(node);
            return null;
        }
        catch (NodeCrashException crash)
        {
            return _crash = crash.Message;
        }
    }

    public bool IsStarting(string node) => _starting == node;

    public bool AwaitStart(string node, Action tick)
    {
        if (_system.HangsAfterPowerCut)
            return false;
        _starting = null;
        Step(_nodes[node].Start);
        tick();
        return true;
    }

    public void AllowExit(string node, bool isAllowed = true) => _nodes[node].MayExit = isAllowed;

    public void AllowCleanExit(string node) => AllowExit(node);

    public IReadOnlyList<WrittenFiles> FindWrittenFiles() => [_system.WrittenFiles];

    public IEnumerable<LoggedDiskCall> ReadDiskCalls(string node) => DiskCallsOf(node);

    public List<LoggedDiskCall> DiskCallsOf(string node) => _nodes[node].DiskCalls;

    public void Wipe(string node)
    {
        _nodes[node].Wipe(joins: true);
        CloseAll(node);
    }

    public string? Join(string node, Action tick)
    {
        if (_system.JoinsOnlyWithAllMembers && _nodes.Keys.Any(other => other != node && Leader?.Members?.Has(other) is false))
            return "member count is unequal";
        if (_system.JoinsOnlyIfListedByAll && _nodes.Values.Any(other => other.Members?.Has(node) is false))
            return "the cluster does not know this member";
        Step(_nodes[node].Start);
        if (_system.JoinsByItself && !(_system.LosesJoinAfterFault && PowerCuts.Any()))
            AskToJoin(node);
        return null;
    }

    public void Sleep(long ns) => (_step, SleptNs) = (_step + (int)(ns / 1_000_000), SleptNs + ns);

    public void TakeSnapshot(string node)
    {
        if (_system.HasSnapshots)
            Step(_nodes[node].TakeSnapshot);
    }

    public IReadOnlyList<(string Node, string Position, string Value)> ReadDigests() => _system.HasDigests
        ? [.. _nodes.Values.Where(node => node.IsUp).Select(node => (node.Name, $"{node.Replica.AppliedIndex}", node.Digest))]
        : [];

    /// <summary>The actions so far; null if they are not kept.</summary>
    public List<LockstepMove>? Moves { get; init; }

    public void Record(LockstepMove move)
    {
        Moves?.Add(move);
        if (move.Kind == MoveKind.Sentence)
            Story.Add(move.Text!);
        if (_exits.Count > 0 || IsTimeUp)
            throw new OperationCanceledException();
    }

    public void Complete(Request request, Completion completion)
    {
        if (_invocations.Remove(request, out var invocation))
            _history.Add(completion.EventOf(invocation with { Index = _history.Count, TimeNs = ElapsedNs }));
        request.Completion ??= completion;
    }

    /// <summary>Holds a message. It is dropped if its connection has ended, or may not be opened yet.</summary>
    public void Transmit(MemoryNode sender, Message message)
    {
        var (from, to) = (sender.Name, $"{message.To}");
        var link = LinkOf(from, to);
        var isReply = message is Message.VoteReply or Message.AppendReply or Message.SnapshotReply && !_system.HasOneWayConnections;
        if (!isReply && link.Outgoing is null && link.MessagesToLose-- > 0)
            return;
        var isOpening = !isReply && link.Outgoing is null && sender.NowMs >= link.RedialAtMs;
        if (isOpening)
            _connections.Add(link.Outgoing = new Connection(_connections.Count, from, to));
        if ((isReply ? link.Incoming : link.Outgoing) is not { } connection || connection.ClosedBy.Contains(from))
            return;
        if (isOpening && _system.GreetingBytes > 0)
            _held.Add(new MemoryBurst(connection.Id, from, to, step: -1, _system.GreetingBytes) { IsOpening = true });
        var burst = _held.FindLast(each => each.Connection == connection.Id && each.From == from);
        if (burst?.Step != _step && _system.SendsPings)
        {
            const int pingBytes = 17;
            var within = _step % 5 * pingBytes;
            _held.Add(new MemoryBurst(connection.Id, from, to, step: -1, pingBytes) { IsControl = true, IsOpening = isOpening });
            _held.Add(burst = new MemoryBurst(connection.Id, from, to, _step, within) { ControlBytes = within });
        }

        if (burst?.Step != _step)
            _held.Add(burst = new MemoryBurst(connection.Id, from, to, _step) { IsOpening = isOpening && _system.GreetingBytes == 0 });
        var output = new ArrayBufferWriter<byte>();
        MessageCodec.Encode(message, output);
        var bytes = output.WrittenCount + (message is Message.InstallSnapshot { Offset: 0 } ? _system.SnapshotPaddingBytes : 0);
        bytes += _system.EntryPaddingBytes * (message is Message.AppendEntries append ? append.Entries.Length : 0);
        for (; bytes > _bufferBytes; bytes -= _bufferBytes.Value)
        {
            burst.Add(null, _bufferBytes.Value);
            burst.FillsBuffer = true;
            _held.Add(burst = new MemoryBurst(connection.Id, from, to, _step));
        }

        burst.Add(output.WrittenSpan.ToArray(), bytes);
    }

    public void SendKeepalives(MemoryNode sender, bool hasLeader)
    {
        foreach (var peer in _nodes.Keys.Where(peer => peer != sender.Name))
        {
            var link = LinkOf(sender.Name, peer);
            var isOpening = link.Outgoing is null;
            if (isOpening)
                _connections.Add(link.Outgoing = new Connection(_connections.Count, sender.Name, peer));
            _held.Add(new MemoryBurst(link.Outgoing!.Id, sender.Name, peer, step: -1, greeting: 13)
            {
                IsOpening = isOpening,
                SenderHasLeader = hasLeader,
            });
        }
    }

    /// <summary>Closes the connection on which a node has stopped hearing a peer.</summary>
    public void CloseLinks(string node, string peer)
    {
        if (LinkOf(node, peer).Incoming is not { ClosedBy.Count: 0 } connection)
            return;
        _held.Add(new MemoryBurst(connection.Id, node, peer, step: 0) { IsEnd = true });
        Close(connection, node);
    }

    private void AskToJoin(string node)
    {
        if (Leader is { } leader && leader.Members?.Has(node) is false)
            Operate(leader.Name, new(Commands.Add, node, Value.Absent));
    }

    private void Invoke(Request request) => _history.Add(_invocations[request] = new HistoryEvent
    {
        Index = _history.Count,
        TimeNs = ElapsedNs,
        Process = new ProcessId(_history.Count),
        Type = EventType.Invoke,
        F = request.Operation.F,
        Key = request.Operation.Key,
        Value = request.Operation.Value,
        Node = request.Node,
    });

    private bool GoesAstray() => _system.PicksSuccessor
        || (_system.IgnoresSuccessor && ++_transfers % 3 == 0) || (_system.LosesTransferToRequests && _invocations.Count > 0);

    private void Step(Action action)
    {
        _step++;
        action();
    }

    private Link LinkOf(string node, string peer) =>
        _links.TryGetValue((node, peer), out var link) ? link : _links[(node, peer)] = new Link();

    private void Accept(Connection connection, Link link, string node)
    {
        if (_system.ClosesOldConnections && !connection.IsAccepted && link.Incoming is { } old)
            Close(old, node);
        (link.Incoming, connection.IsAccepted) = (connection, true);
    }

    private void CloseAll(string node)
    {
        foreach (var connection in _connections.Where(each => each.Opener == node || (each.Peer == node && each.IsAccepted)))
        {
            var peer = connection.Opener == node ? connection.Peer : connection.Opener;
            if (connection.ClosedBy.Count == 0)
                _held.Add(new MemoryBurst(connection.Id, node, peer, step: 0) { IsEnd = true });
            Close(connection, node);
        }

        foreach (var peer in _nodes.Keys)
            LinkOf(node, peer).MessagesToLose = 0;
    }

    private void Close(Connection connection, string node)
    {
        var link = LinkOf(connection.Opener, connection.Peer);
        if (!connection.ClosedBy.Add(node) || node != connection.Opener || link.Outgoing != connection)
            return;
        link.MessagesToLose = _system.MessagesLostAfterEnd;
        link.WaitMs = Math.Min(Math.Max(50, 2 * link.WaitMs), _system.MaxRedialMs);
        (link.Outgoing, link.RedialAtMs) = (null, _nodes[node].NowMs + link.WaitMs);
    }

    /// <summary>What a node knows of one peer.</summary>
    private sealed class Link
    {
        public Connection? Outgoing { get; set; }

        /// <summary>The connection on which the peer's last request arrived.</summary>
        public Connection? Incoming { get; set; }

        public long WaitMs { get; set; }

        public long RedialAtMs { get; set; }

        public int MessagesToLose { get; set; }
    }

    private sealed record Connection(int Id, string Opener, string Peer)
    {
        public HashSet<string> ClosedBy { get; } = [];

        public bool IsAccepted { get; set; }
    }

    private sealed class MemoryBurst(int connection, string from, string to, int step, int greeting = 0) : Burst(connection, from, to)
    {
        private readonly Queue<(byte[] Encoded, int End)> _messages = new();
        private int _written = greeting, _taken;

        public int Step => step;

        public int Taken => _taken;

        /// <summary>Null unless it is a keepalive.</summary>
        public bool? SenderHasLeader { get; init; }

        public override int Bytes => _written - _taken;

        /// <param name="encoded">The message that these bytes complete; null for none.</param>
        public void Add(byte[]? encoded, int bytes)
        {
            _written += bytes;
            if (encoded is not null)
                _messages.Enqueue((encoded, _written));
        }

        /// <returns>The messages that these bytes complete.</returns>
        public List<Message> Take(int bytes)
        {
            _taken += Math.Min(bytes, Bytes);
            var complete = new List<Message>();
            while (_messages.TryPeek(out var next) && next.End <= _taken)
                complete.Add(MessageCodec.Decode(_messages.Dequeue().Encoded));
            return complete;
        }
    }
}
