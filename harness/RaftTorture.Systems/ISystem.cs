using RaftTorture.Checking.Checkers.Logs;
using RaftTorture.Scenarios.Faults.Triggers;

namespace RaftTorture.Systems;

/// <summary>
/// A system under test: how to start a node, how to tell that it is ready, and how to connect clients. Each system has its own file, and most members have
/// defaults. The cluster disposes the system if it is disposable.
/// </summary>
/// <remarks>Worlds know systems only through this interface. Systems know worlds only as addresses of nodes.</remarks>
public interface ISystem
{
    string Name { get; }

    /// <summary>The port on which nodes communicate with each other, the same on each node's address.</summary>
    int PeerPort { get; }

    /// <summary>The ports that the harness and its clients connect to. Peers may use others.</summary>
    ImmutableArray<int> ServedPorts { get; }

    /// <summary>
    /// The operations that clients support, as named in <see cref="Functions"/>. A workload that needs others is rejected before anything starts.
    /// </summary>
    ImmutableArray<string> Operations => [Functions.Read, Functions.Write, Functions.Cas];

    /// <summary>The image for containers, in worlds that use them.</summary>
    SystemImage Image => SystemImage.OfProgram;

    /// <summary>Whether nodes report their leader and progress. If false, <see cref="ObserveAsync"/> is never called.</summary>
    bool TellsStatus => true;

    /// <summary>Whether the status comes from the nodes' logs, so that it outlasts their processes.</summary>
    internal bool LogsStatus => false;

    /// <summary>Whether its clients make unary gRPC calls, so that a request ends with its HTTP/2 stream.</summary>
    internal bool MakesGrpcCalls => false;

    /// <summary>Whether members know each other by host name, so that a node may change its address.</summary>
    internal bool UsesHostNames => false;

    /// <inheritdoc cref="ICluster.ReportsFollowerTerms"/>
    internal bool ReportsFollowerTerms => true;

    /// <inheritdoc cref="ICluster.IsCreatedByCommand"/>
    internal bool IsCreatedByCommand => false;

    /// <summary>Whether the harness may send operations of its own to find out who leads.</summary>
    internal bool MayInferLeader => false;

    /// <summary>Called before each process of a node is launched.</summary>
    internal void Starting(string node)
    {
    }

    /// <summary>Called with each line that a node logs, from any thread.</summary>
    internal void Logged(string node, string line)
    {
    }

    /// <summary>Whether nodes report their clock. Without that, clock faults could not be confirmed.</summary>
    bool TellsClock => false;

    /// <summary>
    /// Whether <see cref="IsReadyAsync"/> needs a response from the node itself. A mere TCP connection is accepted by the kernel even if
    /// the process is paused.
    /// </summary>
    bool AnswersWhenReady => true;

    /// <summary>The time limit for a node to become ready, and for the cluster to serve clients.</summary>
    TimeSpan ReadyPatience => TimeSpan.FromSeconds(20);

    /// <summary>Whether each node starts only when the previous one is ready.</summary>
    bool StartsInOrder => false;

    /// <summary>Whether acknowledged writes should survive a crash of all nodes. If false, the harness never kills nodes.</summary>
    bool IsDurable => true;

    /// <summary>Whether it acknowledges writes before their fsync by design. The harness then kills nodes, but cuts no power.</summary>
    internal bool DelaysFsync => false;

    /// <summary>
    /// The files that the fault <c>corruption</c> may damage, as globs relative to a node's data directory: <c>*</c> and <c>?</c> match
    /// within a name, <c>**</c> across directories. Without any, the fault is refused.
    /// </summary>
    ImmutableArray<string> DataFiles => [];

    /// <summary>
    /// Whether nodes can share one address: <see cref="LaunchOf"/> and the clients then use the ports and peers of <see cref="NodeEndpoint.Shared"/>. Only such
    /// systems run as plain processes on every operating system.
    /// </summary>
    bool CanShareAddress => false;

    /// <summary>Whether nodes that write relative paths write into the directory of the harness.</summary>
    bool MayLeaveFiles => false;

    /// <summary>The number of voters, if the other nodes are standbys; null if all nodes vote.</summary>
    int? Voters => null;

    /// <summary>The size of the largest value that may be written; null for no limit.</summary>
    internal int? MaxValueBytes => null;

    /// <summary>Whether nodes can be read locally. If false, <see cref="OpenLocalClient"/> is never called.</summary>
    bool HasLocalReads => false;

    /// <summary>Whether every node has a digest. If so, an unreadable digest makes the comparison of replicas inconclusive.</summary>
    internal bool HasDigests => false;

    /// <summary>The hash of the node's state, or null if it reports none, or not in time.</summary>
    Task<StateDigest?> ReadDigestAsync(NodeEndpoint endpoint, CancellationToken cancellation) => Task.FromResult<StateDigest?>(null);

    /// <summary>Creates a client whose reads the node answers from its own state, without asking others.</summary>
    IClient OpenLocalClient(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all) => throw new NotSupportedException();

    /// <summary>Whether a trigger can see its condition in this system.</summary>
    bool Shows(Condition condition) => condition is Condition.WriteInFlight || (condition.IsToldByNodes && TellsStatus);

    /// <summary>Prepares the cluster after its first start, for example by joining a member or creating a bucket.</summary>
    /// <param name="node">The node that has become ready; null when all are.</param>
    /// <exception cref="ClusterException">It does not succeed. The message has the reason.</exception>
    Task SetUpAsync(NodeEndpoint? node, IReadOnlyList<NodeEndpoint> all, CancellationToken cancellation) => Task.CompletedTask;

    /// <summary>Prepares a node that was started again and has become ready, for example by unsealing it.</summary>
    /// <exception cref="ClusterException">It does not succeed. The message has the reason.</exception>
    Task AfterRestartAsync(NodeEndpoint node, IReadOnlyList<NodeEndpoint> all, CancellationToken cancellation) => Task.CompletedTask;

    /// <summary>The faults that only this system has.</summary>
    internal ImmutableArray<CustomFault> Faults => [];

    /// <summary>Those that lockstep runs. It calls no probe.</summary>
    internal ImmutableArray<CustomFault> LockstepFaults => Faults;

    /// <summary>Whether a compare-and-set can expect an absent key.</summary>
    internal bool CasCreatesKeys => true;

    /// <summary>Like <see cref="OpenClient"/>, but where possible the client follows no redirects and never retries.</summary>
    internal IClient OpenDirectClient(ProcessId process, string node, IReadOnlyList<NodeEndpoint> all) => OpenClient(process, node, all);

    /// <summary>Like <see cref="ObserveAsync"/>, for a system that has a more exact status that is too costly for polling.</summary>
    internal Task<NodeStatus?> ObserveAtRestAsync(NodeEndpoint endpoint, CancellationToken cancellation) =>
        ObserveAsync(endpoint, cancellation);

    /// <summary>The command line of a node. It is the same at every start.</summary>
    /// <param name="all">The initial members of the cluster, including this node.</param>
    /// <param name="joins">Whether the node joins an existing cluster and waits to be added.</param>
    NodeLaunch LaunchOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all, bool joins = false);

    /// <summary>Whether the node is up. This must not require a quorum, because nodes also start during partitions.</summary>
    Task<bool> IsReadyAsync(NodeEndpoint endpoint, CancellationToken cancellation);

    /// <summary>Where <see cref="IsReadyAsync"/> asks, for messages: <c>host:port</c>, perhaps with a path.</summary>
    string ReadyAddressOf(NodeEndpoint endpoint) => endpoint.Published?.Host ?? $"{endpoint.Address}";

    /// <summary>The status that the node reports, or null if there is no answer in time.</summary>
    Task<NodeStatus?> ObserveAsync(NodeEndpoint endpoint, CancellationToken cancellation) => Task.FromResult<NodeStatus?>(null);

    /// <summary>What was wrong with the last answer to <see cref="ObserveAsync"/>. Null if there was none, or nothing is known.</summary>
    string? WhyNoStatus(NodeEndpoint endpoint) => null;

    /// <summary>A message with the timeout if the node's last status request timed out; otherwise null.</summary>
    internal string? WhyStatusIsLate(NodeEndpoint endpoint) => null;

    /// <inheritdoc cref="ICluster.UnreadableFields"/>
    internal IReadOnlyList<string> UnreadableFields => [];

    /// <inheritdoc cref="ICluster.IgnoredAnswers"/>
    internal IReadOnlyList<string> IgnoredAnswers => [];

    /// <inheritdoc cref="ICluster.ProposeDescriptionAsync"/>
    internal Task<DescriptionProposal> ProposeDescriptionAsync(
        ICluster cluster, IReadOnlyList<NodeEndpoint> all, CancellationToken cancellation) => throw new NotSupportedException();

    /// <summary>What the user should know about the system's description so far, one line each.</summary>
    internal IReadOnlyList<string> Notices => [];

    /// <inheritdoc cref="SpaceShortage.Refusal"/>
    internal string? NoSpaceRefusal => null;

    /// <summary>The committed log that the node reports, or the reason why it is unavailable. Null if the system does not expose its log.</summary>
    Task<CommittedLog?> ReadLogAsync(NodeEndpoint endpoint, CancellationToken cancellation) => Task.FromResult<CommittedLog?>(null);

    /// <summary>The wall clock as read inside the node's process, in UTC. Null if the node does not report it.</summary>
    Task<DateTimeOffset?> ReadClockAsync(NodeEndpoint endpoint, CancellationToken cancellation) => Task.FromResult<DateTimeOffset?>(null);

    /// <summary>The monotonic clock as read inside the node's process, with an arbitrary origin. Null if the node does not report it.</summary>
    Task<TimeSpan?> ReadMonotonicAsync(NodeEndpoint endpoint, CancellationToken cancellation) => Task.FromResult<TimeSpan?>(null);

    /// <summary>
    /// Creates a client for one process. It should stay with its node, because only the clients of a partitioned leader can observe stale
    /// reads.
    /// </summary>
    /// <param name="node">The node to contact first.</param>
    IClient OpenClient(ProcessId process, string node, IReadOnlyList<NodeEndpoint> all);
}

/// <summary>How the containers of a system are created.</summary>
/// <param name="Name">The name of an existing image; null to build one from programs installed on this machine.</param>
public sealed record SystemImage(string? Name = null)
{
    /// <summary>An image with the program from <see cref="ISystem.LaunchOf"/> and its libraries.</summary>
    public static readonly SystemImage OfProgram = new();

    /// <summary>What a built image needs besides the program: files and directories of this machine, copied to the same paths, and programs by name.</summary>
    public ImmutableArray<string> Needs { get; init; } = [];

    internal Described.ContainerSettings Settings { get; init; } = new();

    /// <summary>The directory of the target file, whose files the command of a node may name; null if there is no such file.</summary>
    internal string? Here { get; init; }
}
