using RaftTorture.Protobuf;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Systems.Described;

/// <summary>The content of a target file: how to start a node, how to tell that it is ready, and how to read and write.</summary>
/// <remarks><c>skeleton.yaml</c> explains the fields; <see cref="TargetYaml"/> parses them.</remarks>
internal sealed record TargetFile
{
    /// <summary>The names of the ports for peers and for clients.</summary>
    public const string PeerPort = "peer";

    /// <inheritdoc cref="PeerPort"/>
    public const string ClientPort = "client";

    public required string Name { get; init; }

    /// <summary>The directory that contains the file, or its counterpart in the <see cref="Checkout"/>.</summary>
    public required string Here { get; init; }

    /// <summary>The second checkout in which its paths lie; null for its own.</summary>
    public Checkout? Checkout { get; init; }

    /// <summary>The program and its arguments. If empty, <see cref="Arguments"/> go to the entry point of the image.</summary>
    public ImmutableArray<Argument> Command { get; init; } = [];

    public ImmutableArray<Argument> Arguments { get; init; } = [];

    /// <inheritdoc cref="Installation.Hint"/>
    public string? Install { get; init; }

    /// <inheritdoc cref="Installation.VersionCommand"/>
    public ImmutableArray<Argument> VersionCommand { get; init; } = [];

    /// <summary>Additional arguments for all nodes except the first.</summary>
    public ImmutableArray<Argument> Join { get; init; } = [];

    /// <summary>The directory in which nodes start; null for that of the harness, where a node may find the files of earlier runs.</summary>
    public TextTemplate? Directory { get; init; }

    /// <summary>How <c>{peer}</c>, <c>{peers}</c> and <c>{others}</c> denote a node.</summary>
    public TextTemplate Peer { get; init; } = "{ip}:{port.peer}";

    /// <summary>What stands between the nodes in <c>{peers}</c> and <c>{others}</c>.</summary>
    public string PeerSeparator { get; init; } = ",";

    /// <inheritdoc cref="ISystem.MaxValueBytes"/>
    public int? MaxValueBytes { get; init; }

    public ImmutableSortedDictionary<string, TextTemplate> Environment { get; init; } = ImmutableSortedDictionary<string, TextTemplate>.Empty;

    /// <summary>By name.</summary>
    public required ImmutableSortedDictionary<string, int> Ports { get; init; }

    /// <summary>The schemas of gRPC calls; null if the file names none.</summary>
    public ProtoFiles? Proto { get; init; }

    /// <summary>All requests of the file that are gRPC calls.</summary>
    public ImmutableArray<OperationForm> GrpcRequests { get; init; } = [];

    public string? Image { get; init; }

    public ContainerSettings Containers { get; init; } = new();

    /// <summary>Files that a generated image needs besides the program.</summary>
    public ImmutableArray<string> Files { get; init; } = [];

    /// <inheritdoc cref="NodeLaunch.HasEmptyInput"/>
    public bool HasEmptyInput { get; init; }

    /// <summary>Whether each node starts only when the previous one is ready.</summary>
    public bool StartsInOrder { get; init; }

    /// <summary>A command for each node, which must succeed once that node is ready; empty for none.</summary>
    public ImmutableArray<Argument> ForEachStarted { get; init; } = [];

    /// <summary>A command that must succeed once all nodes are ready; empty for none.</summary>
    public ImmutableArray<Argument> OnceStarted { get; init; } = [];

    /// <summary>A command that must succeed once the first node is ready, before the others; empty for none.</summary>
    public ImmutableArray<Argument> FirstStarted { get; init; } = [];

    /// <summary>A command that must succeed whenever a node is ready after a restart; empty for none.</summary>
    public ImmutableArray<Argument> Restarted { get; init; } = [];

    /// <summary>Where the output of these commands has the values of <c>{saved.NAME}</c>, by name.</summary>
    public ImmutableSortedDictionary<string, Extraction> Saved { get; init; } = ImmutableSortedDictionary<string, Extraction>.Empty;

    /// <summary>The files that are written to <c>{config}</c> before each start of a node, by name.</summary>
    public ImmutableSortedDictionary<string, TextTemplate> ConfigFiles { get; init; } =
        ImmutableSortedDictionary<string, TextTemplate>.Empty;

    /// <summary>Whether some text needs <c>{shared}</c> or <c>{config}</c>.</summary>
    public bool UsesSharedDirectory { get; init; }

    /// <summary>The run that the placeholders are filled for.</summary>
    public RunWords Run { get; init; } = new();

    public ImmutableArray<FaultCommands> Faults { get; init; } = [];

    /// <summary>Programs that check the history, by name.</summary>
    public ImmutableSortedDictionary<string, ImmutableArray<Argument>> Checkers { get; init; } =
        ImmutableSortedDictionary<string, ImmutableArray<Argument>>.Empty;

    /// <summary>The findings and gaps that do not count for the verdict of a validation; null for none.</summary>
    public Expectations? Expected { get; init; }

    /// <summary>Probable mistakes that do not prevent a run. Each is one line and includes its location.</summary>
    public ImmutableArray<string> Warnings { get; init; } = [];

    /// <summary>Whether acknowledged writes survive a crash of all nodes.</summary>
    public bool IsDurable { get; init; } = true;

    /// <inheritdoc cref="ISystem.DelaysFsync"/>
    public bool DelaysFsync { get; init; }

    /// <inheritdoc cref="ISystem.DataFiles"/>
    public ImmutableArray<string> DataFiles { get; init; } = [];

    public required ReadyForm Ready { get; init; }

    public LeaderForm? Leader { get; init; }

    /// <summary>The log lines that say who leads, instead of <see cref="Leader"/>.</summary>
    public LeaderLines? LeaderLines { get; init; }

    /// <summary>The fields that the file leaves to the client program, as in <c>leader: client</c>.</summary>
    public ImmutableArray<string> ClientFields { get; init; } = [];

    /// <summary>The first missing field that <c>target check</c> can find by experiment, with its line; null if none is missing.</summary>
    public string? WhyIncomplete { get; init; }

    /// <summary>Whether the system applies a resent write only once (Raft, section 8).</summary>
    public bool DetectsDuplicates { get; init; }

    /// <summary>How to read a node's wall clock; null if that is not possible.</summary>
    public ClockReadingForm? Clock { get; init; }

    /// <summary>The admin commands, by the names in <see cref="OperatorCommands"/>.</summary>
    public ImmutableDictionary<string, OperatorCommand> Operator { get; init; } = ImmutableDictionary<string, OperatorCommand>.Empty;

    /// <inheritdoc cref="OperatorCommands.RemovedMembersRun"/>
    public bool RemovedMembersRun { get; init; }

    /// <inheritdoc cref="ISystem.Voters"/>
    public int? Voters { get; init; }

    /// <summary>How nodes report a hash of their state; null if they do not.</summary>
    public DigestForm? Digest { get; init; }

    /// <summary>How to read a key from the state of one node; null if that is not possible.</summary>
    public OperationForm? LocalRead { get; init; }

    public CommittedLogForm? Log { get; init; }

    /// <inheritdoc cref="SystemFactory.Trace"/>
    public string? Trace { get; init; }

    /// <summary>The patterns for the nodes' logs, and the bounds on their resources.</summary>
    public NodeChecks Checks { get; init; } = new();

    /// <inheritdoc cref="SystemFactory.LivenessSeconds"/>
    public int? LivenessSeconds { get; init; }

    /// <inheritdoc cref="SystemFactory.DiskSizeMib"/>
    public int DiskSizeMib { get; init; } = SystemFactory.DefaultDiskSizeMib;

    /// <summary>A program that acts as a client, by <see cref="ClientProgramProtocol"/>; empty for none.</summary>
    public ImmutableArray<Argument> Client { get; init; } = [];

    /// <summary>Whether the client program performs the operations. If they are requests, it may still report the status.</summary>
    public bool ClientPerformsOperations => !Client.IsEmpty && Operations.IsEmpty && WorkloadOperations.All(each => each.Form is null);

    /// <summary>The keys on which a compare-and-set is possible.</summary>
    public CasKeySupport CasKeys { get; init; }

    /// <summary>By the names in <see cref="Functions"/>.</summary>
    public ImmutableSortedDictionary<string, OperationForm> Operations { get; init; } = ImmutableSortedDictionary<string, OperationForm>.Empty;

    /// <summary>The workload-specific operations, each with its request, or with null if the client program performs it.</summary>
    public ImmutableArray<(OperationSyntax Syntax, OperationForm? Form)> WorkloadOperations { get; init; } = [];

    /// <summary>Whether the client program has reads and writes of registers.</summary>
    public bool ClientHasRegisters { get; init; } = true;

    /// <summary>Whether a field is one of <see cref="ClientFields"/>.</summary>
    public bool ClientHas(string field) => ClientFields.Contains(field);

    /// <summary>Specializes the file for one run. The requests of the run's workload replace the register requests.</summary>
    public TargetFile For(RunWords run) => this with
    {
        Run = run,
        Operations = Operations.SetItems(WorkloadOperations
            .Where(each => each.Syntax.Workload == run.Workload && each.Form is not null)
            .Select(each => KeyValuePair.Create(each.Syntax.F, each.Form!))),
    };
}

/// <summary>The keys on which a system can do a compare-and-set.</summary>
internal enum CasKeySupport
{
    All,

    /// <summary>Only keys that have a value, so a compare-and-set cannot create a key.</summary>
    Existing,

    None,
}

internal static class CasKeySupportExtensions
{
    /// <summary>Whether the operation is a compare-and-set that expects an absent key, and the system does not support that.</summary>
    public static bool Excludes(this CasKeySupport keys, Operation operation) =>
        keys == CasKeySupport.Existing && operation is { F: Functions.Cas, Value: Value.Items { Content: [Value.Nil, _] } };
}

/// <summary>An argument of a command line, or several that are repeated for every other node, with <c>{peer}</c> standing for that node.</summary>
internal sealed record Argument(ImmutableArray<TextTemplate> Words, bool IsForEachOther);

/// <summary>How to tell that a node is ready: it accepts connections on a port or, if there is a path, answers it with 200.</summary>
/// <param name="Within">The time limit.</param>
internal sealed record ReadyForm(int Port, TextTemplate? Path, TimeSpan Within)
{
    public static readonly TimeSpan UsualPatience = TimeSpan.FromSeconds(20);
}

/// <summary>How to find the leader.</summary>
/// <param name="Request">Asks a node for its status. It has no rules.</param>
/// <param name="When">Matches the answer of a leader.</param>
/// <param name="Term">Where the answer has the term; null if nowhere.</param>
/// <param name="Applied">Where the answer has the applied index; null if nowhere.</param>
internal sealed record LeaderForm(OperationForm Request, Condition When, Extraction? Term, Extraction? Applied)
{
    /// <summary>Where the answer has the last index of the latest snapshot; null if nowhere.</summary>
    public Extraction? Snapshot { get; init; }

    /// <summary>Where the answer lists the voting members; null if nowhere.</summary>
    public Extraction? Voters { get; init; }

    /// <summary>Where the answer lists the members that do not vote yet; null if nowhere.</summary>
    public Extraction? Learners { get; init; }

    /// <summary>Whether this is the answer of a leader.</summary>
    /// <param name="words">The values of the placeholders for the node that answered.</param>
    public bool IsLeader(HttpOutcome.Answered answer, IReadOnlyDictionary<string, string> words) =>
        (When with { Is = When.Is is { } text ? new TextTemplate(text).Fill(words) : null }).Fits(answer);
}

/// <summary>How to read a hash of the state of a node, together with the index up to which it has applied the log.</summary>
internal sealed record DigestForm(OperationForm Request, Extraction Value, Extraction Applied);

/// <summary>How to read the wall clock of a node.</summary>
/// <param name="Time">Where the answer has the time; null for its Date header.</param>
internal sealed record ClockReadingForm(int Port, TextTemplate Path, Extraction? Time)
{
    private const decimal MaxSeconds = 1e11m;

    /// <summary>The time in an answer; null if there is none.</summary>
    public DateTimeOffset? Read(HttpOutcome.Answered answer) =>
        Time is null ? answer.Date : Time.From(answer) is { } text ? Parse(text) : null;

    /// <summary>Parses ISO 8601, or a number of seconds, milliseconds, microseconds or nanoseconds since 1970. The magnitude tells which.</summary>
    internal static DateTimeOffset? Parse(string text)
    {
        if (!decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var since))
            return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null;
        while (since >= MaxSeconds)
            since /= 1000;
        return since < 0 ? null : DateTimeOffset.UnixEpoch.AddTicks((long)(since * TimeSpan.TicksPerSecond));
    }
}

/// <summary>How to send an operation over HTTP or gRPC, and how to interpret the answers.</summary>
/// <param name="Method">Such as <c>PUT</c>.</param>
/// <param name="Path">The path, including the query; or the gRPC method.</param>
/// <param name="Headers">By name.</param>
/// <param name="Body">Null for none.</param>
/// <param name="Answers">Tried in order. If no rule matches, the outcome is unknown, or a failure for reads.</param>
internal sealed record OperationForm(
    HttpMethod Method, int Port, TextTemplate Path, ImmutableSortedDictionary<string, TextTemplate> Headers, TextTemplate? Body, ImmutableArray<AnswerRule> Answers)
{
    private const string ContentType = "Content-Type";

    /// <summary>Null for plain HTTP.</summary>
    public GrpcCall? Grpc { get; init; }

    /// <summary>Null for the operations of registers and transactions.</summary>
    public OperationSyntax? Syntax { get; init; }

    /// <summary>Where an answer names the node that really gave it; null if that is the one that was asked.</summary>
    public Extraction? AnsweredBy { get; init; }

    /// <summary>Whether the request has a placeholder, in any encoding.</summary>
    public bool Uses(string word) => Headers.Values.Append(Path).Append(Body).Any(template => template?.Uses(word) == true);

    /// <summary>Sends the request at most once.</summary>
    /// <param name="words">The values of the placeholders.</param>
    public Task<HttpOutcome> SendAsync(
        SingleSendHttp http, NodeEndpoint node, IReadOnlyDictionary<string, string> words, CancellationToken deadline) =>
        Grpc?.SendAsync(GrpcClientFor(node, words), words, deadline) ?? http.SendAsync(RequestTo(node.ReachOf(Port), words), deadline);

    /// <summary>Sends a request that has no effect, such as that for a status.</summary>
    /// <returns>Null if there is no answer in time.</returns>
    public Task<HttpOutcome.Answered?> AskAsync(
        NodeQuestions questions, NodeEndpoint node, IReadOnlyDictionary<string, string> words, CancellationToken cancellation) =>
        Grpc is null
            ? questions.SendAsync(RequestTo(node.ReachOf(Port), words), cancellation)
            : questions.AskAsync(soon => Grpc.SendAsync(GrpcClientFor(node, words), words, soon), cancellation);

    public SingleSendGrpc GrpcClientFor(NodeEndpoint node, IReadOnlyDictionary<string, string> words) =>
        new(node.ReachOf(Port), Headers.ToDictionary(header => header.Key, header => header.Value.Fill(words)));

    /// <param name="authority">The address of the node, <c>host:port</c>.</param>
    /// <param name="words">The values of the placeholders.</param>
    private HttpRequestMessage RequestTo(string authority, IReadOnlyDictionary<string, string> words)
    {
        var request = new HttpRequestMessage(Method, $"http://{authority}{Path.Fill(words)}");
        if (Body is not null)
            request.Content = new ByteArrayContent(Encoding.UTF8.GetBytes(Body.Fill(words)));
        foreach (var (name, value) in Headers)
        {
            if (name.Equals(ContentType, StringComparison.OrdinalIgnoreCase))
                request.Content?.Headers.TryAddWithoutValidation(name, value.Fill(words));
            else
                request.Headers.TryAddWithoutValidation(name, value.Fill(words));
        }

        return request;
    }
}
