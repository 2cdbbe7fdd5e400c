using System.Collections.Concurrent;
using System.Collections.Immutable;
using RaftTorture.Raft;
using RaftTorture.Replica;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Lockstep.Tests;

/// <summary>The reference replica, with switches for the behaviours of real systems and for bugs.</summary>
internal sealed record MemorySystem(string Name)
{
    /// <summary>Figure 2 of the paper, with no-op entries and snapshots.</summary>
    public static readonly MemorySystem Plain = new("plain");

    /// <summary>Like a small store on etcd's library, with PreVote and CheckQuorum, and a stream to each peer.</summary>
    public static readonly MemorySystem LateToRedial = new("pre-votes, and connections whose end shows only in writes")
    {
        HasPreVotes = true,
        StepsDown = true,
        HasOneWayConnections = true,
        MessagesLostAfterEnd = 2,
    };

    /// <summary>Like DotNext. Its design prevents some situations, so it is not among the <see cref="Correct"/> designs.</summary>
    public static readonly MemorySystem QuickToResign = new("a leader that resigns after one failed round")
    {
        HasPreVotes = true,
        StepsDown = true,
        ResignsWithoutConnections = true,
        ShowsRoleAfterCommit = true,
    };

    /// <summary>Like Tarantool. Its design also prevents some situations.</summary>
    public static readonly MemorySystem WithKeepalives = new("campaigns only with healthy links") { NeedsHealthyLinks = true };

    /// <summary>The designs that implement Raft correctly.</summary>
    public static readonly ImmutableArray<MemorySystem> Correct =
    [
        Plain,
        new("small batches") { BatchEntries = 10 },
        new("no no-op entry") { HasNoOp = false },
        new("an applier on a timer") { ApplyEveryMs = 120 },
        new("no vote after a start") { QuietAfterStartMs = 300 },
        new("pre-votes") { HasPreVotes = true, StepsDown = true },
        new("pre-votes and a late step-down") { HasPreVotes = true, StepsDown = true, StepsDownLate = true },
        new("pre-votes and no step-down") { HasPreVotes = true, LeaderRefusesCandidates = true },
        new("a leader that ignores candidates") { LeaderRefusesCandidates = true },
        new("back-off") { MaxRedialMs = 200 },
        new("a connection for each direction") { HasOneWayConnections = true },
        new("one connection for each peer") { ClosesOldConnections = true },
        LateToRedial,
        new("a lease") { HasPreVotes = true, StepsDown = true, HasLease = true },
        new("impatient clients") { ClientTimeoutMs = 50 },
        new("timeouts of many seconds") { Slowdown = 30 },
    ];

    /// <summary>Correct designs that differ only in operator commands, or in the final checks of an episode.</summary>
    public static readonly ImmutableArray<MemorySystem> CorrectForEpisodes =
    [
        .. Correct,
        new("a leader that does not remove itself") { RefusesOwnRemoval = true },
        new("a node must run before it is added") { AddsOnlyRunningNodes = true },
        new("commands that happen seconds later") { CommandDelayMs = 3000 },
        new("a new member that is a voter at once") { ListsLearnersAsVoters = true },
        new("a removal that the leader completes later") { RemovalDelayMs = 100 },
        new("a removal that is refused for a while") { RefusedRemovals = 4 },
        new("a removal that is repeated until it is answered") { RemovalPollMs = 1000 },
        new("a silent voter is demoted") { DemotesAfterMs = 1000 },
        new("a silent voter is removed") { RemovesAfterMs = 1000 },
        new("no timer fires while a write to a peer blocks") { BlocksInWrites = true },
        new("followers that forward writes") { ForwardAttempts = 1 },
        new("at least two voters") { MinVoters = 2 },
        new("a transfer that only makes the leader step down") { IgnoresSuccessor = true },
        new("the length of the log as the applied index") { ReportsLogLength = true, HasDigests = false },
    ];

    private static readonly ConcurrentDictionary<MemorySystem, SystemProfile> Measured = new();

    public int BatchEntries { get; init; } = 100;

    public int BatchBytes { get; init; } = 1 << 20;

    public bool HasNoOp { get; init; } = true;

    /// <summary>Responses to writes and the applied index are updated by a timer with this period; 0 for no timer.</summary>
    public int ApplyEveryMs { get; init; }

    public int QuietAfterStartMs { get; init; }

    /// <summary>After a power cut, a node ignores its peers and starts no election for this long.</summary>
    public int WaitsAfterPowerCutMs { get; init; }

    /// <summary>How many vote requests a node ignores after a power cut, as NATS does until it has restarted the stream's group.</summary>
    public int IgnoresCandidatesAfterPowerCut { get; init; }

    /// <summary>A node ignores candidates for this long after it has granted a vote.</summary>
    public int QuietAfterVoteMs { get; init; }

    /// <summary>A leader soon notices that it has lost its majority, and starts an election at once.</summary>
    public bool CampaignsAtStepDown { get; init; }

    /// <summary>A leader steps down as soon as a majority of its connections have closed since they last carried a reply.</summary>
    public bool ResignsWithoutConnections { get; init; }

    /// <summary>The status says "leader" only once the node has committed an entry of its term.</summary>
    public bool ShowsRoleAfterCommit { get; init; }

    /// <summary>See <see cref="LinkHealth"/>.</summary>
    public bool NeedsHealthyLinks { get; init; }

    /// <summary>The CPU time that a node reports for its start.</summary>
    public double StartSeconds { get; init; }

    /// <summary>A leader queues writes while it has uncommitted entries.</summary>
    public bool AppendsOneWriteAtATime { get; init; }

    /// <summary>A deposed leader discards its writes if it has committed none of them.</summary>
    public bool DropsEntriesWhenDeposed { get; init; }

    /// <summary>A node gives its status only while it knows a leader.</summary>
    public bool HasNoStatusWithoutLeader { get; init; }

    /// <summary>Like <see cref="HasNoStatusWithoutLeader"/>, but only for a node that has lost power, as in etcd.</summary>
    public bool HasNoStatusAfterPowerCut { get; init; }

    /// <summary>What a node returns for a local read, given the value that it has applied; null if it has no local reads.</summary>
    public Func<string?, string?>? LocalRead { get; init; }

    /// <summary>Whether its target file has <c>stale-reads</c>.</summary>
    public bool AllowsStaleReads { get; init; }

    public bool HasPreVotes { get; init; }

    /// <summary>A node that has not been restarted grants no pre-vote for this long after each of its own timeouts.</summary>
    public int QuietAfterTimeoutMs { get; init; }

    /// <summary>Enables CheckQuorum, which also makes a follower ignore candidates while it hears a leader.</summary>
    public bool StepsDown { get; init; }

    /// <summary>A leader without a majority steps down only after ten election timeouts.</summary>
    public bool StepsDownLate { get; init; }

    /// <summary>A leader ignores PreVote requests, or RequestVote if the system has no PreVote.</summary>
    public bool LeaderRefusesCandidates { get; init; }

    /// <summary>The backoff before a new connection doubles up to this; 0 for no backoff.</summary>
    public int MaxRedialMs { get; init; }

    /// <summary>Each node sends only on connections that it opened. Otherwise a reply uses the connection of its request.</summary>
    public bool HasOneWayConnections { get; init; }

    public bool ClosesOldConnections { get; init; }

    /// <summary>A node writes this many messages to a closed connection before it opens a new one.</summary>
    public int MessagesLostAfterEnd { get; init; }

    public bool HasLease { get; init; }

    /// <summary>A node tells a client "unknown" after this time; null for never.</summary>
    public int? ClientTimeoutMs { get; init; }

    /// <summary>Multiplies all of the system's timeouts and intervals.</summary>
    public int Slowdown { get; init; } = 1;

    /// <summary>The status says "leader" until the node knows another one.</summary>
    public bool ReportsLastKnownLeader { get; init; }

    /// <summary>The term in the status is refreshed only by a timer with this period; 0 for no delay.</summary>
    public int TermGaugeMs { get; init; }

    /// <summary>The whole status is refreshed only by a timer with this period; 0 for no delay.</summary>
    public int StatusGaugeMs { get; init; }

    public bool ReportsRoles { get; init; } = true;

    public bool ReportsApplied { get; init; } = true;

    public bool ChecksOneLeader { get; init; } = true;

    public bool ChecksMajority { get; init; } = true;

    public bool CanCutPower { get; init; } = true;

    public bool OwnsClocks { get; init; } = true;

    public bool HasSnapshots { get; init; } = true;

    public bool HasDigests { get; init; } = true;

    /// <summary>What every node reports in place of a working digest, given its name; null if it works.</summary>
    public Func<string, string>? FalseDigest { get; init; }

    /// <summary>Whether the harness can block an fsync. It cannot block one that goes through io_submit.</summary>
    public bool HasVisibleFlushes { get; init; } = true;

    /// <summary>A new member does not start if the cluster lacks one of the other nodes.</summary>
    public bool JoinsOnlyWithAllMembers { get; init; }

    /// <summary>A node that <see cref="NeedsHealthyLinks"/> only closes silent links, and campaigns without them.</summary>
    public bool CampaignsWithSilentLinks { get; init; }

    /// <summary>A new member does not start unless every running node lists it.</summary>
    public bool JoinsOnlyIfListedByAll { get; init; }

    /// <summary>A node whose disk has failed keeps running, but does nothing until it is restarted. Otherwise it exits.</summary>
    public bool HaltsAfterDiskError { get; init; }

    /// <summary>The size of the handshake that starts each new connection, as with TLS.</summary>
    public int GreetingBytes { get; init; }

    /// <summary>Whether pings like those of HTTP/2 precede each burst, with a varying number more inside it.</summary>
    public bool SendsPings { get; init; }

    /// <summary>
    /// Whether the operator can ask for snapshots, transfers and membership changes. Rules then use them in their final checks.
    /// </summary>
    public bool HasOperator { get; init; }

    public bool HasCas { get; init; } = true;

    public int? MaxValueBytes { get; init; }

    public bool RefusesOwnRemoval { get; init; }

    /// <summary>A new member must start before it is added, although the target file suggests the opposite order.</summary>
    public bool AddsOnlyRunningNodes { get; init; }

    /// <summary>A snapshot or a transfer is accepted at once, but happens this much later; 0 for no delay.</summary>
    public int CommandDelayMs { get; init; }

    /// <summary>The removal of a member is accepted at once, but happens this much later; 0 for no delay.</summary>
    public int RemovalDelayMs { get; init; }

    /// <summary>A node refuses this many requests for a removal before it accepts one.</summary>
    public int RefusedRemovals { get; init; }

    /// <summary>
    /// Learners are listed as voters, and the leader promotes them by itself. A listed voter therefore counts only after the others have
    /// committed a write.
    /// </summary>
    public bool ListsLearnersAsVoters { get; init; }

    /// <summary>After a snapshot or a transfer, the node refuses another of the same kind for this long.</summary>
    public int CommandPauseMs { get; init; }

    /// <summary>
    /// A node polls at this interval whether a member has been removed. It then responds to the request, or else asks the leader again.
    /// </summary>
    public int RemovalPollMs { get; init; }

    /// <summary>A follower accepts entries from a leader only this long after it has voted for it, as if it pulled them.</summary>
    public int PullsAfterMs { get; init; }

    /// <summary>A leader demotes a voter that is silent for this long, and promotes it again once it has replied for 5 s.</summary>
    public int? DemotesAfterMs { get; init; }

    /// <summary>A node lists a membership change only when it knows that its whole log is committed.</summary>
    public bool ListsAtCommit { get; init; }

    /// <summary>A node leaves itself out of its list of voters.</summary>
    public bool ListsOnlyPeers { get; init; }

    /// <summary>A node lists no members unless it leads.</summary>
    public bool ListsOnlyAsLeader { get; init; }

    /// <summary>A leader removes a member that is silent for this long.</summary>
    public int? RemovesAfterMs { get; init; }

    public bool BlocksInWrites { get; init; }

    /// <summary>Below three members, a leader demotes all other voters. With three it promotes them again.</summary>
    public bool KeepsOneVoterBelowThree { get; init; }

    /// <summary>A removal that would leave fewer voters than this is refused.</summary>
    public int MinVoters { get; init; } = 1;

    /// <summary>One in three transfers goes to another node than the one that was named.</summary>
    public bool IgnoresSuccessor { get; init; }

    public bool ReportsLogLength { get; init; }

    /// <summary>This node holds no state and refuses clients. If it is elected, it transfers the leadership at once.</summary>
    public string? Witness { get; init; }

    /// <summary>The leader makes this node a learner.</summary>
    public string? NonVoter { get; init; }

    /// <summary>The field <c>voters</c> of a target file.</summary>
    public int? Voters { get; init; }

    /// <summary>
    /// A follower that knows a leader stops its election timer, unless it has had a client request in the last two seconds.
    /// </summary>
    public bool SleepsWithoutRequests { get; init; }

    public int? ExitsAfterDiskStallMs { get; init; }

    public bool ExitsWhenRemoved { get; init; }

    /// <summary>A node exits on a message from a peer whose wall clock is more than this far ahead.</summary>
    public int? MaxClockSkewMs { get; init; }

    /// <summary>Beyond <see cref="MaxClockSkewMs"/> a node ignores the message, as if a certificate were not valid yet.</summary>
    public bool IgnoresSkewedPeers { get; init; }
    /// <summary>A transfer goes to another node than the one that was named.</summary>
    public bool PicksSuccessor { get; init; }

    public bool ChecksSuccessor { get; init; } = true;

    /// <summary>A supervisor replaces the server process of each candidate.</summary>
    public bool RestartsAsCandidate { get; init; }

    /// <summary>From a request for its vote until its next tick, the status of a node has an applied index that is one too low.</summary>
    public bool AppliedDipsAtVote { get; init; }

    /// <summary>From the first entries of a new leader until its next tick, the status of a follower says that it leads.</summary>
    public bool ClaimsToLeadAtNewTerm { get; init; }

    public bool DigestHasNodeName { get; init; }

    public bool HasTcpKeepalive { get; init; }

    /// <summary>A bound under <c>resources</c>. A node has a file open for each request since its start.</summary>
    public int? MaxOpenFiles { get; init; }

    /// <summary>An entry of <c>fail-on</c>.</summary>
    public string? FailOn { get; init; }

    public bool DetectsDuplicates { get; init; } = true;

    /// <summary>A bug: only the leader looks for a duplicate, before it appends, and only among the entries that it has applied.</summary>
    public bool ChecksDuplicatesBeforeAppend { get; init; }

    /// <summary>Whether a resent request is lost before it reaches the node.</summary>
    public bool LosesResentRequests { get; init; }

    /// <summary>How often a follower forwards a write. A second attempt after a lost reply is a bug.</summary>
    public int ForwardAttempts { get; init; }

    /// <summary>How the state that a node serves differs from its replica's, until it restarts.</summary>
    public StateDamage Damage { get; init; }

    public ReplicaHooks Hooks { get; init; } = ReplicaHooks.None;

    /// <summary>
    /// A bug that the replica's hooks cannot express: a node treats replies of this type from an earlier term as current.
    /// </summary>
    public Type? CountsOld { get; init; }

    /// <summary>A bug: a write that a leader began to read is acknowledged without a commit after it has stepped down.</summary>
    public bool TrustsRoleAtFirstByte { get; init; }

    /// <summary>A bug: a node ignores a snapshot that ends within its log, without comparing the terms.</summary>
    public bool IgnoresSnapshotWithinLog { get; init; }

    /// <summary>A bug: a snapshot that is older than what a node has applied replaces its state, as its digest then shows.</summary>
    public bool RestoresOldSnapshots { get; init; }

    /// <summary>A bug: a node exits at every start after a power cut.</summary>
    public bool FailsAfterPowerCut { get; init; }

    /// <summary>A bug: a node runs after a power cut, and never becomes ready.</summary>
    public bool HangsAfterPowerCut { get; init; }

    /// <summary>A bug: a node exits at every start once a start was cut short.</summary>
    public bool FailsAfterInterruptedStart { get; init; }

    /// <summary>A bug: a node does not fsync the log that it reads at its start.</summary>
    public bool TrustsCacheAtStart { get; init; }

    /// <summary>Not a bug: after a power cut, a node becomes ready only when it hears its peers.</summary>
    public bool StartsOnlyWithPeers { get; init; }

    /// <summary>A bug: a node that starts from a snapshot lists only the initial members of the cluster.</summary>
    public bool ForgetsJoinedMembers { get; init; }

    /// <summary>A bug: once any node has lost power, all refuse this one of <see cref="Commands"/> forever.</summary>
    public string? RefusesAfterPowerCut { get; init; }

    /// <summary>A bug: a node that has lost power takes no part in elections.</summary>
    public bool SkipsElectionsAfterPowerCut { get; init; }

    /// <summary>
    /// A bug: a leader that is asked to transfer leadership, and hears nobody for an election timeout, ignores all further messages.
    /// </summary>
    public bool HangsInLoneTransfer { get; init; }

    /// <summary>A bug: a candidate reports an applied index that is one too low.</summary>
    public bool FallsBackAsCandidate { get; init; }

    /// <summary>A bug: a leader that is elected while a node is removed lists that node again.</summary>
    public bool UndoesRemovals { get; init; }

    /// <summary>A bug: a leader that is asked for a snapshot removes a member, although that member is reachable.</summary>
    public bool DropsMemberAtSnapshot { get; init; }

    /// <summary>A bug: a node that has lost power needs no vote to call itself the leader.</summary>
    public bool ElectsItselfAfterPowerCut { get; init; }

    /// <summary>A bug: with a request open, a transfer goes to another node, and reports success.</summary>
    public bool LosesTransferToRequests { get; init; }

    /// <summary>
    /// A bug: a node ignores all messages for an election timeout after a RequestVote from a candidate with a shorter log.
    /// </summary>
    public bool IsDeafAfterRefusal { get; init; }

    /// <summary>A bug: after a disk error a leader refuses all requests, and keeps sending heartbeats.</summary>
    public bool WedgesAfterDiskError { get; init; }

    /// <summary>A bug: a leader that steps down never answers its open requests.</summary>
    public bool ForgetsRequestsWhenDeposed { get; init; }

    /// <summary>A bug: <see cref="MaxClockSkewMs"/> compares monotonic clocks, which nobody can synchronize.</summary>
    public bool IgnoresWallClock { get; init; }

    /// <summary>A bug: a node also grants its vote to the candidate that had it in the previous term.</summary>
    public bool KeepsEarlierVote { get; init; }

    /// <summary>A bug: the only voter appends a write only when it hears from its learner.</summary>
    public bool WaitsForLearner { get; init; }

    /// <summary>A bug: after a snapshot transfer broke off, a node ignores snapshots until it restarts or the term changes.</summary>
    public bool StaysBusyWithSnapshot { get; init; }

    /// <summary>A bug: a node ignores a PreVote request from an earlier term, so the sender never learns the current one.</summary>
    public bool IgnoresOldPreVotes { get; init; }

    /// <summary>A bug: a deposed leader ignores entries that match its log more than a batch beyond its commit index.</summary>
    public bool StallsOnKnownEntries { get; init; }

    /// <summary>A bug: a node rejects a request from an earlier term with its own term, but with the read round of that request.</summary>
    public bool EchoesOldRounds { get; init; }

    /// <summary>A bug: a follower that shuts down with uncommitted entries cannot start again.</summary>
    public bool FailsAfterBusyShutdown { get; init; }

    /// <summary>A bug: a founding node cannot start again if it stops in a term before it has ever committed an entry.</summary>
    public bool FailsAfterStopWhileForming { get; init; }

    /// <summary>An entry of <c>faults</c>, which rewrites the files of a node; null for none.</summary>
    public (string Name, bool HasHeal)? OwnCommand { get; init; }

    /// <summary>The injection or the heal of the <see cref="OwnCommand"/>, if that always fails.</summary>
    public string? RefusesCommand { get; init; }

    /// <summary>A bug: the <see cref="OwnCommand"/> damages the state of a follower that is behind its leader.</summary>
    public bool DefragmentsBadlyWhileBehind { get; init; }

    /// <summary>A bug: a node cannot start again if it stops within 100 ms of the <see cref="OwnCommand"/>.</summary>
    public bool DefragmentsInPlace { get; init; }

    /// <summary>A bug: a node ignores the part of a snapshot beyond this size.</summary>
    public int? MaxSnapshotBytes { get; init; }

    /// <summary>That limit ends this long after the node first applied it.</summary>
    public long SnapshotLimitMs { get; init; } = long.MaxValue;

    /// <summary>A node refuses a value of more bytes, although its target file names no limit.</summary>
    public int? RefusesValuesAbove { get; init; }

    /// <summary>A node refuses all writes once its log has this many entries, as if it had a quota.</summary>
    public int? RefusesWritesAfter { get; init; }

    /// <summary>A connection is closed if a message has arrived only in part after this time.</summary>
    public int? MessageTimeoutMs { get; init; }

    /// <summary>A bug: after <see cref="MessageTimeoutMs"/>, a node ignores snapshots until it restarts or the term changes.</summary>
    public bool StaysBusyAfterTimeout { get; init; }

    /// <summary>The messages of a node are ignored once its token is this old. Without <see cref="RenewsToken"/> that is a bug.</summary>
    public int? TokenMs { get; init; }

    /// <summary>The error with which a node refuses all requests of clients once its clock has reached this time.</summary>
    public (int Ms, string Error)? RefusesClientsAfter { get; init; }

    /// <summary>The clients' session ends after this long without a request. Only new clients are served then.</summary>
    public int? SessionMs { get; init; }

    /// <summary>Whether a read finds a key absent, given the node and how many hours ago the key was first written.</summary>
    public Func<string, long, bool>? HasLostKey { get; init; }

    /// <summary>The field <c>key-ttl-seconds</c> of a target file.</summary>
    public int? KeyTtlSeconds { get; init; }

    /// <summary>The field <c>max-clock-jump-seconds</c> of a target file.</summary>
    public int? MaxClockJumpSeconds { get; init; }

    /// <summary>Whether the nodes ask for io_uring, and do without it.</summary>
    public bool FallsBackFromRing { get; init; }

    public WrittenFiles WrittenFiles { get; init; } = new(HasData: true, []);

    /// <summary>A snapshot takes this many more bytes on the wire, as a preallocated file does.</summary>
    public int SnapshotPaddingBytes { get; init; }

    /// <summary>An entry takes this many more bytes on the wire, as if it were a page.</summary>
    public int EntryPaddingBytes { get; init; }

    /// <summary>A node takes a snapshot by itself after this many entries; 0 for never.</summary>
    public int SnapshotThreshold { get; init; }

    /// <summary>A leader has a compacted log only if it has been shut down.</summary>
    public bool CompactsAtShutdown { get; init; }

    /// <summary>A node takes a snapshot when it becomes the leader.</summary>
    public bool CompactsAtElection { get; init; }

    public int EntriesKept { get; init; } = 5;

    public bool ReportsSnapshot { get; init; } = true;

    /// <summary>Whether the harness sees the writes to the disk. It does not see those to a memory-mapped file.</summary>
    public bool HasVisibleWrites { get; init; } = true;

    /// <summary>A bug: a node that has restarted after this time ignores entries, but not heartbeats, until the term changes.</summary>
    public int? IgnoresEntriesAfterMs { get; init; }

    /// <summary>A new member asks to join when it starts.</summary>
    public bool JoinsByItself { get; init; }

    /// <summary>The target file removes a member by a signal.</summary>
    public bool LeavesByItself { get; init; }

    /// <summary>With <see cref="UndoesRemovals"/>: the node is listed as a learner, as if the leader had added it from gossip.</summary>
    public bool ListsRemovedAsLearner { get; init; }

    /// <summary>A node renews its token at each tick, unless it has expired.</summary>
    public bool RenewsToken { get; init; }

    /// <summary>A watchdog ends a node whose clock jumps by more than this.</summary>
    public int? ExitsAfterPauseMs { get; init; }

    /// <summary>A bug: a counter overflows, and ends a node whose clock jumps past this age.</summary>
    public long? ExitsAtAgeMs { get; init; }

    /// <summary>A follower never responds to a client.</summary>
    public bool HoldsRequestsAsFollower { get; init; }

    /// <summary>A follower names the leader when it refuses a request.</summary>
    public bool Redirects { get; init; }

    /// <summary>For this long after a restart, or until the term changes, a node responds to clients as given; null for never.</summary>
    public (long Ms, Completion? Response)? MistreatsClientsAfterRestart { get; init; }

    /// <summary>A bug: a node that <see cref="JoinsByItself"/> does not ask again when it restarts.</summary>
    public bool ForgetsToJoin { get; init; }

    /// <summary>The request of a node that <see cref="JoinsByItself"/> is lost if a fault has happened before its first start.</summary>
    public bool LosesJoinAfterFault { get; init; }

    /// <summary>A bug: a follower that is told to remove a member crashes.</summary>
    public bool CrashesAtRemovalAsFollower { get; init; }

    /// <summary>A bug: during an fsync, a follower acknowledges the entries in its memory if a new connection asks.</summary>
    public bool AcknowledgesResentEntries { get; init; }

    /// <summary>A bug: a node acknowledges the entries in its memory once their fsync has stalled for this long, in this role.</summary>
    public (Role Role, int Ms)? GivesUpFsync { get; init; }

    public bool HasFollowerReads { get; init; }

    /// <summary>For how long a leader drops all reads, from the first one that it gets while it has uncommitted entries.</summary>
    public int EarlyReadBlocksMs { get; init; }

    /// <summary>A bug: a read that arrives while another is open succeeds with that one, at a node in this role.</summary>
    public Role? SharesReadRounds { get; init; }

    /// <summary>A bug: a deposed leader applies its replaced writes if they had more bytes than its cache of entries.</summary>
    public int? StaleCacheBytes { get; init; }

    /// <summary>A bug: a node crashes at a message for which this returns true.</summary>
    public Func<RaftReplica, Message, bool>? CrashesAtLateMessage { get; init; }

    /// <summary>A bug: a candidate takes a pre-vote from an earlier election for a vote.</summary>
    public bool CountsOldPreVotes { get; init; }

    /// <summary>Only the leader runs the state machine all the time. A follower's applied index is that of its snapshot.</summary>
    public bool HasColdFollowers { get; init; }

    /// <summary>A bug: after this many lost connections to a peer in one term, a leader sends it only heartbeats.</summary>
    public int? MaxFailedCalls { get; init; }

    /// <summary>A bug: after this many writes with an unknown outcome, a node refuses all writes.</summary>
    public int? MaxDroppedProposals { get; init; }

    /// <summary>A bug: a node cannot start after a power cut, unless its disk was synced after its first start.</summary>
    public bool LosesFirstStartFile { get; init; }

    /// <summary>The time limit ends the trial when a node's clock has reached this time.</summary>
    public long? TimeIsUpAtMs { get; init; }

    /// <summary>The failures that the nodes log in every test.</summary>
    public IReadOnlyList<string> LoggedFailures { get; init; } = [];

    /// <summary>What a node uses; null for nothing.</summary>
    public Func<MemoryNode, ResourceSample>? Usage { get; init; }

    public MemorySystem With(string mutant) => this with { Hooks = MutantCatalog.Find(mutant)!.Hooks };

    /// <summary>For clusters of four: two nodes commit, and three elect.</summary>
    public MemorySystem WithHalfCommits() => this with { Hooks = new() { Rules = new FlexibleQuorums() } };

    /// <summary>Returns the profile that the first trial of a sweep would measure.</summary>
    public SystemProfile Measure() => Measured.GetOrAdd(this, _ =>
    {
        var plan = new Plan { Seed = 1, Nodes = ["n1", "n2", "n3"], LivenessSeconds = 1 };
        var conductor = new Conductor(new MemoryCluster(this, 3, seed: 1), plan, new SystemProfile());
        Calibration.Measure(conductor);
        return conductor.Profile;
    });

    public RaftConfig ConfigOf(NodeId id, ImmutableArray<NodeId> members, ulong seed) => new()
    {
        Id = id,
        Members = members,
        Seed = seed,
        ElectionTimeoutMinMs = StepsDownLate ? 3000 : 300, // The clock of a node that does not lead then runs ten times as fast.
        ElectionTimeoutMaxMs = StepsDownLate ? 6000 : 600,
        MaxEntriesPerAppend = BatchEntries,
        MaxBytesPerAppend = BatchBytes,
        NoOpOnElection = HasNoOp,
        PreVote = HasPreVotes,
        CheckQuorum = StepsDown,
        ReadMode = HasLease ? ReadMode.Lease : ReadMode.ReadIndex,
        FollowerReads = HasFollowerReads,
        SnapshotThreshold = SnapshotThreshold,
        EntriesKept = EntriesKept,
    };

    public override string ToString() => Name;
}

file sealed class FlexibleQuorums : RaftRules
{
    public override bool IsQuorum(int count, int members) => 2 * count >= members;

    public override int CountVotes(IEnumerable<NodeId> granted) => base.CountVotes(granted) - 1;
}
