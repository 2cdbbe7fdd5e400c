using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios;

namespace RaftTorture.Lockstep;

/// <summary>The clients of a <see cref="Conductor"/>. A request is open until it gets a response or is abandoned.</summary>
internal sealed class Clients(Conductor conductor, long seed)
{
    /// <summary>The value size that distinguishes a burst with entries from a heartbeat.</summary>
    public const int LargeBytes = 1000;

    /// <summary>A value of this size spans three file pages even when compressed, so its write can be torn in every way.</summary>
    public const int TearingBytes = 12_000;

    /// <summary>The key of writes that only probe whether the cluster is available.</summary>
    public const string UnreadKey = "unread";

    private readonly List<Request> _open = [];
    private Request? _incomplete;
    private SeededRandom _random = new SeededRandom(seed).Fork("lockstep");

    /// <summary>How many writes were sent.</summary>
    public int Writes { get; private set; }

    /// <summary>The reads and writes that a node has received in full, and has not answered.</summary>
    public IEnumerable<Request> Unanswered =>
        _open.Where(request => request.IsOpen && request != _incomplete && (request.IsWrite || request.Operation.F == Functions.Read));

    /// <summary>The last operator command; null before the first.</summary>
    public Request? LastCommand { get; private set; }

    /// <summary>The request that got the last response, if that was an error; otherwise null.</summary>
    public Request? LastFailed { get; private set; }

    /// <summary>A clause that quotes the response to <see cref="LastFailed"/>, or nothing.</summary>
    public string LastError => LastFailed is { } request
        ? $"; the last response was an error from {request.Node} for a {request.Operation.F}{ErrorOf(request)}"
        : "";

    /// <summary>The keys that the final checks read.</summary>
    public List<string> Keys { get; } = [];

    /// <summary>The value size that also distinguishes a burst with one entry from the handshake of a new connection.</summary>
    public int MarkedBytes => Math.Max(LargeBytes, 2 * conductor.Profile.GreetingBytes);

    /// <summary>Whether the system accepts values of about <see cref="MarkedBytes"/>.</summary>
    public bool CanMarkEntries => WireBytes(1, MarkedBytes) > conductor.Profile.GreetingBytes;

    private ILockstepCluster Cluster => conductor.Cluster;

    /// <summary>Describes the response to a request, for the timeline.</summary>
    public static string AnswerOf(Request request) => request.Completion switch
    {
        null => "no answer",
        Completion.Ok { Value: var value } when request.Operation.F == Functions.Read =>
            value is Value.Nil ? "absent" : Shorten($"{value}"),
        Completion.Ok => "ok",
        Completion.Fail => "failed",
        _ => "unknown",
    };

    /// <summary>The error of a request in parentheses, or nothing.</summary>
    public static string ErrorOf(Request? request) => ErrorText(request) is { } error ? $" ({error})" : "";

    /// <summary>The error of a request; null if it has none.</summary>
    public static string? ErrorText(Request? request) => request?.Completion switch
    {
        Completion.Fail fail => fail.Error,
        Completion.Unknown unknown => unknown.Error,
        _ => null,
    };

    /// <summary>Caps a value size at the system's limit.</summary>
    public int ValueBytes(int wanted) => Math.Min(wanted, Cluster.Abilities.MaxValueBytes ?? int.MaxValue);

    /// <summary>A lower bound for the size of these values in a message. Random letters cannot be compressed below it.</summary>
    public long WireBytes(int count, int bytes) => 7L * count * ValueBytes(bytes) / 10;

    public string NewKey(bool isReadBack)
    {
        var key = $"k{Writes + 1}";
        if (isReadBack)
            Keys.Add(key);
        return key;
    }

    /// <summary>Creates a unique value. A long one is random, so that compression does not hide its size.</summary>
    /// <param name="bytes">The size of the value; 0 for a short one.</param>
    public Value NewValue(int bytes, string prefix = "v")
    {
        const string letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
        var start = $"{prefix}{++Writes}";
        var padding = new char[Math.Max(0, ValueBytes(bytes) - start.Length)];
        for (var n = 0; n < padding.Length; n++)
            padding[n] = letters[_random.Below(letters.Length)];
        return Value.Of(start + new string(padding));
    }

    /// <param name="bytes">The size of the value; 0 for a short one.</param>
    /// <param name="isSlow">Whether the request's last byte is held until <see cref="FinishSlowWrite"/>.</param>
    public Request Write(Member node, string key, int bytes = 0, bool isSlow = false) =>
        Send(node, new Operation(Functions.Write, key, NewValue(bytes)), isSlow);

    /// <summary>Writes a new key during a fault. It prefers a compare-and-set, which is rejected if it is applied a second time.</summary>
    public Request Create(Member node, string key) => !Cluster.Abilities.CanCreate ? Write(node, key)
        : Send(node, new Operation(Functions.Cas, key, Value.Cas(Value.Absent, NewValue(0))), isSlow: false);

    /// <summary>Sends operations in one step, which is much faster than one after the other. They may take effect in any order.</summary>
    public Request[] SendAll(Member node, params Operation[] operations) =>
        Open(node, operations, () => Cluster.SendAll(node.Name, operations));

    /// <summary>Starts an operator command. Like a client request, it stays open until the node responds.</summary>
    /// <param name="command">One of <see cref="Commands"/>.</param>
    public Request Operate(Member node, string command, Member member)
    {
        var operation = new Operation(command, member.Name, Value.Absent);
        node.IsStatusStale = true;
        var request = LastCommand = Open(node, [operation], () => [Cluster.Operate(node.Name, operation)])[0];
        conductor.Checks.Publish(new ClusterEvent.CommandSent(request, node, member));
        return request;
    }

    /// <returns>Whether the last byte of the slow write was still held.</returns>
    public bool FinishSlowWrite(Request request)
    {
        Cluster.Record(new LockstepMove(MoveKind.Request, request.Node) { Text = $"last byte of {Describe(request.Operation)}" });
        (var wasWaiting, _incomplete) = (false, null);
        conductor.Step(() => wasWaiting = Cluster.FinishSlowRequest());
        return wasWaiting;
    }

    /// <summary>Sends a read. If the node may be a deposed leader, its clock must first catch up with the others.</summary>
    public Request Read(Member node, string key)
    {
        conductor.Watcher?.BeforeEvent(ScenarioEvent.Read);
        return Send(node, new Operation(Functions.Read, key, Value.Absent), isSlow: false);
    }

    public void Abandon(params IEnumerable<Request> requests)
    {
        foreach (var request in requests.ToList().Where(_open.Remove))
            Cluster.Abandon(request);
    }

    /// <summary>
    /// How long to wait on the node's clock before a probe is sent again. After an unknown outcome that starts another client program,
    /// which costs as much as dozens of steps, so the wait grows with the attempts.
    /// </summary>
    public long RetryDelayNs(Request probe, int attempts) => conductor.Abilities.HasClientProgram && probe.Completion is Completion.Unknown
        ? Math.Min((attempts - 1) * conductor.Profile.TickNs, conductor.Profile.ElectionNs / 2)
        : 0;

    public void AbandonAll() => Abandon(_open);

    /// <summary>Records the responses that the last step has caused.</summary>
    public void TakeAnswers()
    {
        Cluster.AwaitClients();
        foreach (var request in _open.FindAll(request => !request.IsOpen))
        {
            _open.Remove(request);
            LastFailed = request is { IsOk: true } or { Completion: Completion.Fail { Error: HistoryEvent.CasMiss } } ? null : request;
            var (operation, result) = (request.Operation, AnswerOf(request));
            Cluster.Record(new LockstepMove(MoveKind.Answer, request.Node)
            {
                Text = $"{Describe(operation)}: {result}",
                Operation = operation.Name,
                Key = operation.Key,
                Result = result,
            });
            conductor.Checks.Publish(new ClusterEvent.RequestAnswered(request));
        }
    }

    private static string Shorten(string value) => value.Length > 16 ? $"{value[..12]}…" : value;

    private static string Describe(Operation operation) => $"{(operation.IsResent ? "resent " : "")}{operation.Name} {operation.Key}";

    private Request Send(Member node, Operation operation, bool isSlow)
    {
        var request = Open(node, [operation], () => [Cluster.Send(node.Name, operation, isSlow)])[0];
        _incomplete = isSlow ? request : _incomplete;
        return request;
    }

    private Request[] Open(Member node, Operation[] operations, Func<Request[]> send)
    {
        Abandon(_open.Take(_open.Count + operations.Length - Cluster.Abilities.MaxOpenRequests));
        foreach (var operation in operations)
            Cluster.Record(new LockstepMove(MoveKind.Request, node.Name) { Text = Describe(operation) });
        Request[] requests = [];
        conductor.Step(() =>
        {
            _open.AddRange(requests = send());
            foreach (var request in requests)
                conductor.Checks.Publish(new ClusterEvent.RequestSent(request));
        });
        return requests;
    }
}
