using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Lockstep;

/// <summary>
/// Nodes whose traffic is held back and whose clocks are frozen. Each call is a step, and returns when the nodes are idle.
/// </summary>
internal interface ISteppedNodes
{
    /// <summary>The bursts in flight between nodes, oldest first.</summary>
    IReadOnlyList<Burst> Held { get; }

    /// <summary>Whether a node was refused an io_uring, and has gone on without it.</summary>
    bool HasReplacedRing { get; }

    /// <summary>The CPU time of the running nodes and their tracers since they started, and how long they have waited for a core.</summary>
    (TimeSpan Used, TimeSpan Waited) ReadProcessorTime();

    /// <summary>Advances one node's clock, and fires its timers. With 0 it only waits until the node is idle.</summary>
    void Tick(string node, long ns);

    /// <summary>Advances clocks as a process pause would: a node's timers fire only after it has handled its next input.</summary>
    void Jump(IEnumerable<string> nodes, long ns);

    /// <summary>Delivers the first bytes of a burst, and holds the others. A datagram is always delivered whole.</summary>
    /// <returns>Whether they arrived. They do not if the receiver has closed the connection, or does not listen.</returns>
    bool Release(Burst burst, int bytes);

    /// <summary>Delivers whole bursts in one step. Bursts on different connections may be processed in any order.</summary>
    /// <returns>Those that arrived.</returns>
    Burst[] ReleaseAll(IReadOnlyList<Burst> bursts) => [.. bursts.Where(burst => Held.Contains(burst) && Release(burst, burst.Bytes))];

    /// <summary>Closes a connection at one of its ends. The bytes in flight to that node are lost.</summary>
    void Cut(int connection, string node);

    /// <summary>Limits the undelivered bytes that each connection accepts before its sender blocks.</summary>
    /// <param name="bytes">Null restores the default of several megabytes.</param>
    void LimitBuffers(int? bytes);

    /// <summary>Sets which disk calls of a node block. A restart resets this.</summary>
    void HoldDisk(string node, DiskHold hold);

    /// <summary>Returns the disk call in which a node is blocked, or null.</summary>
    DiskCall? HeldDiskCall(string node);

    /// <summary>Lets the <see cref="HeldDiskCall"/> of a node proceed.</summary>
    void ReleaseDiskCall(string node);

    /// <summary>Makes a node's disk fail, or work again. A restart also ends the fault.</summary>
    void FailDisk(string node, DiskFault fault);

    /// <summary>The first call that the last fault has hit; null if it has hit none.</summary>
    DiskCall? FailedDiskCall(string node);

    /// <summary>Whether a step has found that the node's process is gone.</summary>
    bool HasEnded(string node);

    /// <summary>Identifies the process that serves a node's clients. It changes if a supervisor within the node restarts that.</summary>
    long ServerId(string node);

    /// <summary>The ends of open connections between nodes that have TCP keepalive or <c>TCP_USER_TIMEOUT</c>.</summary>
    IReadOnlyList<(int Connection, string Node, string Peer)> FindTcpTimeouts();

    /// <summary>From now on, keeps all wall clocks within <see cref="Supervisor.MaxClockSkewNs"/> of the one that is ahead.</summary>
    void SynchronizeWallClocks();
}

/// <summary>What a <see cref="Conductor"/> acts on: the stepped nodes, their clients and their processes.</summary>
internal interface ILockstepCluster
{
    ISteppedNodes Nodes { get; }

    LockstepAbilities Abilities { get; }

    /// <summary>Real time since the run began.</summary>
    long ElapsedNs { get; }

    /// <summary>The clients' requests and responses so far.</summary>
    IReadOnlyList<HistoryEvent> History { get; }

    /// <summary>Identifies each failure that a node has logged so far. The verdict is computed later, from the whole logs.</summary>
    IEnumerable<string> LoggedFailures { get; }

    /// <summary>Reads a node's status. Returns null if the node does not answer.</summary>
    RoleReport? AskRole(string node);

    /// <summary>Reads a node's member list. Returns null if the node does not answer, or lists no voters.</summary>
    MemberList? AskMembers(string node);

    /// <summary>Records an operation in the history, and returns when the node has received it.</summary>
    /// <param name="isSlow">Whether the request's last byte is held until <see cref="FinishSlowRequest"/>.</param>
    Request Send(string node, Operation operation, bool isSlow);

    /// <summary>Sends operations in one step. The node may process them in any order.</summary>
    Request[] SendAll(string node, IReadOnlyList<Operation> operations);

    /// <summary>Starts an operator command, and returns when the node has received it. It is not part of the history.</summary>
    /// <param name="command">One of <see cref="Commands"/>. Its key is the member that it applies to.</param>
    Request Operate(string node, Operation command);

    /// <returns>Whether a byte was held.</returns>
    bool FinishSlowRequest();

    /// <summary>Waits until the clients have received the responses of the last step.</summary>
    void AwaitClients();

    /// <summary>Ends a request that is still open. Its outcome is unknown.</summary>
    void Abandon(Request request);

    /// <summary>Closes the clients that have no open request, so that later requests open new connections and sessions.</summary>
    void CloseIdleClients();

    /// <summary>Adds a delete with an unknown outcome to the history, without sending it.</summary>
    void RecordPossibleExpiry(string key);

    /// <summary>Adds an event of the harness to the history, with the next index and the current time.</summary>
    void RecordMark(HistoryEvent mark);

    /// <summary>Starts all nodes for the first time, and sets the cluster up.</summary>
    /// <param name="startLast">If not null, it is called to start the last node with <see cref="Start"/>.</param>
    void StartAll(Action? startLast);

    /// <summary>Kills a node, or cuts its power. The messages that it has sent stay in flight.</summary>
    /// <param name="tail">What a power cut leaves of unsynced data; null for a kill.</param>
    NodeStop Stop(string node, PowerTail? tail);

    /// <summary>Starts a node that is down, and waits until it is ready.</summary>
    /// <param name="tick">Advances the node's clock a little, because it may need time to start.</param>
    /// <param name="watch">Null unless the node's disk calls during the start are steps.</param>
    /// <returns>Null, or what went wrong.</returns>
    string? Start(string node, Action tick, StartWatch? watch);

    /// <summary>Whether a node whose restart timed out is still running, and has never become ready.</summary>
    bool IsStarting(string node);

    /// <summary>Waits another start timeout for a node that <see cref="IsStarting"/>.</summary>
    /// <returns>Whether it has become ready.</returns>
    bool AwaitStart(string node, Action tick);

    /// <summary>Lets a node exit without a finding until its next start, as it may after its removal or a disk error.</summary>
    /// <param name="isAllowed">False revokes the permission.</param>
    void AllowExit(string node, bool isAllowed = true);

    /// <summary>Lets a node that is being removed exit. As in a shutdown, a panic or an abort is still a finding.</summary>
    void AllowCleanExit(string node);

    /// <summary>Marks an exit that has just happened as expected, so that it is not a finding.</summary>
    /// <param name="isExcused">False makes it a finding again.</param>
    /// <returns>What happened, with the end of the node's log.</returns>
    string ExcuseExit(string node, bool isExcused = true);

    /// <summary>Samples the resource usage of each running node.</summary>
    IReadOnlyList<ResourceSample> SampleResources();

    /// <summary>Finds the files that each running node has written since <see cref="StartAll"/>.</summary>
    IReadOnlyList<WrittenFiles> FindWrittenFiles();

    /// <summary>The calls by which a node has changed its data so far; empty without the tracer.</summary>
    IEnumerable<LoggedDiskCall> ReadDiskCalls(string node);

    /// <summary>Kills a removed node, and empties its disk.</summary>
    void Wipe(string node);

    /// <summary>Starts a wiped node as one that waits to be added to the cluster.</summary>
    /// <inheritdoc cref="Start" path="/param[@name='tick']|/returns"/>
    string? Join(string node, Action tick);

    /// <summary>Syncs the disks of all nodes, as the kernel's writeback would.</summary>
    void WriteBack();

    /// <summary>Lets real time pass.</summary>
    void Sleep(long ns);

    /// <summary>Asks a node to compact its log, if the system has a way to ask.</summary>
    void TakeSnapshot(string node);

    /// <summary>Returns the hash of each node's state with its log position; empty if the system reports none.</summary>
    IReadOnlyList<(string Node, string Position, string Value)> ReadDigests();

    /// <summary>Reads one node's digest while no traffic is delivered. Returns null if the node does not answer by itself.</summary>
    (string Position, string Value)? AskDigest(string node);

    /// <summary>Reads keys from a node's own state, while no traffic is delivered. The reads are not part of the history.</summary>
    /// <returns>Null if the system has no local reads, or if the node has not answered each of them by itself.</returns>
    IReadOnlyList<Value>? ReadLocally(string node, IReadOnlyList<string> keys);

    /// <summary>Records an action for the report. Throws if the run was interrupted or a node has crashed.</summary>
    void Record(LockstepMove move);
}

/// <summary>The effects of a kill or a power cut.</summary>
/// <param name="Failure">Why the fault could not be confirmed; null if it was.</param>
/// <param name="Losses">A clause for each change of a file that a power cut was seen to lose.</param>
/// <param name="IsTorn">Whether a file has kept only some of its unsynced pages.</param>
internal sealed record NodeStop(string? Failure, IReadOnlyList<string> Losses, bool IsTorn)
{
    /// <summary>The losses as a sentence with a leading space; empty if nothing was lost.</summary>
    public string SentenceOfLosses => Losses is [] ? "" : $" On its disk, {string.Join("; ", Losses)}.";
}

/// <summary>Turns the disk calls of a starting node into steps.</summary>
/// <param name="Hold">Which calls are blocked from the beginning.</param>
/// <param name="PassCalls">Is called repeatedly to release blocked calls. Returning false ends the wait for the start.</param>
internal sealed record StartWatch(DiskHold Hold, Func<bool> PassCalls);

/// <summary>What a system and this machine offer to the scenarios.</summary>
/// <param name="WhyNoRestart">Null if nodes can be killed.</param>
/// <param name="WhyNoPowerCut">Null if a restart can drop unsynced data.</param>
/// <param name="OwnsClocks">False if nodes are only stopped between their steps, while their clocks run on.</param>
/// <param name="MaxOpenRequests">Limits concurrent requests, because a client program needs a process for each.</param>
/// <param name="Voters">Null if all nodes vote.</param>
internal sealed record LockstepAbilities(
    bool ReportsLeader, string? WhyNoRestart, string? WhyNoPowerCut, bool OwnsClocks, int MaxOpenRequests, int? Voters)
{
    /// <summary>Whether each client is a process, which is replaced after an unknown outcome.</summary>
    public bool HasClientProgram { get; init; }

    /// <summary>Whether the nodes run under the seeded scheduler, so that no step may depend on real time.</summary>
    public bool IsSeeded { get; init; }

    /// <summary>Null if values may have any size.</summary>
    public int? MaxValueBytes { get; init; }

    /// <summary>False if the target file switches off <c>one-leader</c>. Reported roles and terms then prove nothing.</summary>
    public bool ChecksOneLeader { get; init; } = true;

    /// <summary>False if the term is known only from the line that a new leader logs.</summary>
    public bool ReportsFollowerTerms { get; init; } = true;

    public bool HasCas { get; init; } = true;

    /// <summary>Whether a compare-and-set can create a key in a single request.</summary>
    public bool CanCreate { get; init; }

    public bool CanDelete { get; init; }

    public bool HasLocalReads { get; init; }

    /// <summary>Whether the target file declares that a resent write is applied only once.</summary>
    public bool DetectsDuplicates { get; init; }

    /// <summary>Whether the target file has this operator command.</summary>
    public bool CanTransfer { get; init; }

    /// <inheritdoc cref="CanTransfer"/>
    public bool CanSnapshot { get; init; }

    /// <inheritdoc cref="CanTransfer"/>
    public bool CanChangeMembers { get; init; }

    /// <summary>Whether a node can get its stop signal, and stays a member then.</summary>
    public bool CanShutDown { get; init; }

    /// <summary>The names of the system's own faults, each with whether it has a heal.</summary>
    public IReadOnlyDictionary<string, bool> OwnCommands { get; init; } = new Dictionary<string, bool>();

    /// <summary>Whether a new member must be added before it starts. Otherwise it starts first.</summary>
    public bool AddsBeforeStart { get; init; }

    /// <summary>Whether <see cref="AddsBeforeStart"/> is only a guess, which the first join has to confirm.</summary>
    public bool IsOrderGuessed { get; init; }

    /// <summary>Whether a new member asks to join when it starts, so that the operator cannot repeat the request.</summary>
    public bool JoinsByItself { get; init; }

    /// <summary>Whether a member asks to leave when it gets a signal, so that the operator cannot repeat the request.</summary>
    public bool LeavesByItself { get; init; }

    /// <summary>Whether there is no command to promote a learner, so that a request for it never reaches a node.</summary>
    public bool PromotesByItself { get; init; }

    /// <summary>False if the target file switches off <c>rising-applied</c>.</summary>
    public bool ChecksApplied { get; init; } = true;

    /// <summary>False if the target file switches off <c>majority</c>.</summary>
    public bool ChecksMajority { get; init; } = true;

    /// <summary>False if the target file switches off <c>named-successor</c>. Any new leader completes a transfer then.</summary>
    public bool ChecksSuccessor { get; init; } = true;

    /// <summary>False if the target file says that a removed member keeps running.</summary>
    public bool RemovedNodesExit { get; init; } = true;

    /// <inheritdoc cref="NodeChecks.SynchronizesWallClocks"/>
    public bool SynchronizesWallClocks { get; init; }

    /// <inheritdoc cref="NodeChecks.AllowsStaleReads"/>
    public bool AllowsStaleReads { get; init; }

    /// <inheritdoc cref="NodeChecks.KeyTtlSeconds"/>
    public int? KeyTtlSeconds { get; init; }

    /// <inheritdoc cref="NodeChecks.MaxClockJumpSeconds"/>
    public int? MaxClockJumpSeconds { get; init; }

    /// <inheritdoc cref="NodeChecks.FailOn"/>
    public IReadOnlyCollection<string> FailOn { get; init; } = [];

    /// <inheritdoc cref="NodeChecks.Bounds"/>
    public IReadOnlyDictionary<string, int> Bounds { get; init; } = new Dictionary<string, int>();

    /// <param name="command">One of <see cref="Commands"/>, or null for none.</param>
    public bool Has(string? command) => command switch
    {
        null => true,
        Commands.Snapshot => CanSnapshot,
        Commands.Transfer => CanTransfer,
        _ => CanChangeMembers,
    };
}

/// <summary>The operator commands that a node can receive.</summary>
internal static class Commands
{
    public const string Transfer = "transfer", Snapshot = "snapshot", Remove = "remove", Add = "add-learner", Promote = "promote";

    /// <summary>Sends the stop signal, and does not wait for the exit.</summary>
    public const string Shutdown = "shutdown";

    /// <summary>These precede the name of one of the system's own faults.</summary>
    public const string Inject = "inject ", Heal = "heal ";
}

/// <summary>The members that a node reports. Each list is sorted.</summary>
/// <param name="Applied">Null if it is not reported.</param>
internal sealed record MemberList(long? Applied, IReadOnlyList<string> Voters, IReadOnlyList<string> Learners)
{
    public bool Has(string node) => Voters.Contains(node) || Learners.Contains(node);

    public override string ToString() =>
        $"voters {string.Join(' ', Voters)}{(Learners.Count == 0 ? "" : $" and learners {string.Join(' ', Learners)}")}";
}

/// <param name="Term">0 if it is not reported.</param>
/// <param name="Applied">Null if it is not reported.</param>
/// <param name="Snapshot">The last index in its latest snapshot; null if it is not reported.</param>
internal sealed record RoleReport(bool Leads, long Term, long? Applied, bool SendsSnapshot = false, long? Snapshot = null);

/// <summary>The bytes that a node wrote to one connection in one step, or one datagram. No test parses them.</summary>
internal abstract class Burst(int connection, string from, string to)
{
    public int Connection => connection;

    public string From => from;

    public string To => to;

    /// <summary>The number of undelivered bytes; 0 if the burst only opens or closes the connection.</summary>
    public abstract int Bytes { get; }

    /// <summary>How many bytes the sender had written to the connection before those that are still held.</summary>
    public long Offset { get; set; }

    /// <summary>Whether the sender has opened the connection with it.</summary>
    public bool IsOpening { get; set; }

    /// <summary>Whether the sender has closed the connection.</summary>
    public bool IsEnd { get; init; }

    public bool IsDatagram { get; init; }

    /// <summary>Whether it contains only HTTP/2 control frames, such as settings, pings and the cancellation of a call.</summary>
    public bool IsControl { get; set; }

    /// <summary>The size of its control frames. They accompany some messages by chance, and must not make those look new.</summary>
    public int ControlBytes { get; set; }

    /// <summary>Whether it may contain part of a request or a reply.</summary>
    public bool HasMessage => Bytes > 0 && !IsControl;

    /// <summary>Whether it has filled a small buffer, so that its sender may still be writing.</summary>
    public bool FillsBuffer { get; set; }

    /// <summary>How far the clocks of its two nodes have advanced, in total, while it was held.</summary>
    public long WaitedNs { get; set; }

    /// <summary>The <see cref="Member.CausalNs"/> of the sender; null until the conductor has seen it.</summary>
    public long? SentAtNs { get; set; }

    public string PeerOf(string node) => node == from ? to : from;
}

/// <summary>An operation that a client has sent to one node.</summary>
internal sealed class Request(string node, Operation operation)
{
    private volatile Completion? _completion;

    public string Node => node;

    public Operation Operation => operation;

    /// <summary>Null while it is open. The client sets it from its own thread.</summary>
    public Completion? Completion
    {
        get => _completion;
        set => _completion = value;
    }

    public bool IsWrite => operation.F is Functions.Write or Functions.Cas;

    public bool IsOpen => Completion is null;

    public bool IsOk => Completion is Completion.Ok;
}
