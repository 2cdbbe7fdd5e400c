using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Lockstep;

/// <summary>
/// Moves a cluster one step at a time. Nothing is delivered and no time passes unless a move says so. It knows sizes, roles and the
/// clients' answers, but never what a message means. This part has the single steps.
/// </summary>
internal sealed partial class Conductor
{
    private const long MsNs = 1_000_000;

    /// <summary>How many ticks a node gets to make a new connection, while time is meant to pass only for another one.</summary>
    private const int ReconnectTicks = 3;

    private readonly ILockstepCluster _cluster;
    private readonly SeededRandom _random;
    private readonly List<Request> _open = [];
    private readonly Dictionary<long, Member> _leaders = [];

    /// <summary>Connections whose bursts stay behind all newer traffic, by the node that sends them.</summary>
    private readonly HashSet<(int Connection, string From)> _parked = [];

    private readonly List<Burst> _trickling = [];
    private int _writes;
    private bool _hasLostConnection, _hasReconnected;

    public Conductor(ILockstepCluster cluster, IEnumerable<string> nodes, long seed)
    {
        _cluster = cluster;
        _random = new SeededRandom(seed).Fork("lockstep");
        All = [.. nodes.Select(name => new Member(name, AskRole))];
    }

    public Member[] All { get; }

    public LockstepAbilities Abilities => _cluster.Abilities;

    /// <summary>The time that one tick lets pass: about a heartbeat.</summary>
    public long TickNs { get; private set; } = 20 * MsNs;

    /// <summary>The time that a node gets after a delivery. Most act at once; some poll their sockets, or collect messages.</summary>
    public long ReactionNs { get; private set; }

    /// <summary>Whether a node reports a new term at once. Some report that of their last applied entry, which proves nothing.</summary>
    public bool HasTerms { get; private set; }

    /// <summary>Whether a connection was ended, and no node has opened any since. Some systems connect only when they start.</summary>
    public bool NeverReconnected => _hasLostConnection && !_hasReconnected;

    /// <summary>The keys that the audit reads.</summary>
    private List<string> Keys { get; } = [];

    private IReadOnlyList<Burst> Held => _cluster.Nodes.Held;

    public Member[] Others(params Member[] nodes) => [.. All.Except(nodes)];

    /// <summary>Adds a sentence about the moves since the last one to the story.</summary>
    public void Say(string sentence) => _cluster.Record(new LockstepMove(MoveKind.Sentence) { Text = sentence });

    /// <summary>The bursts on these links that are not parked, oldest first.</summary>
    public Burst[] Waiting(Member[] senders, Member[] receivers) =>
    [
        .. Held.Where(burst => !_parked.Contains((burst.Connection, burst.From)))
            .Where(burst => senders.Any(node => node.Name == burst.From) && receivers.Any(node => node.Name == burst.To)),
    ];

    /// <returns>The bursts with data that the node has sent because of it.</returns>
    public Burst[] Tick(Member node) => Tick(node, TickNs);

    private Burst[] Tick(Member node, long ns)
    {
        // A byte now and then keeps a timeout of the receiver's socket from ending the connection.
        foreach (var burst in _trickling.Where(burst => burst.To == node.Name && burst.Bytes > 1 && Held.Contains(burst)))
            Release(burst, 1);
        PassTime(node, ns, MoveKind.Tick);
        var sent = Step(() => _cluster.Nodes.Tick(node.Name, ns));
        node.IsReportOld |= node.LastReport.Leads;
        return [.. sent.Where(burst => burst.From == node.Name && burst.Bytes > 0)];
    }

    /// <summary>Releases bursts in their order, and stops in the very step that fulfils the condition.</summary>
    public bool Release(IEnumerable<Burst> bursts, Func<bool>? until = null)
    {
        var receivers = new List<string>();
        foreach (var burst in bursts)
        {
            if (until?.Invoke() is true)
                return true;
            if (ReactionNs > 0 && burst.Bytes > 0)
                receivers.Add(burst.To);
            Release(burst, burst.Bytes);
        }

        foreach (var receiver in receivers.Distinct())
        {
            if (until?.Invoke() is true)
                return true;
            Tick(Named(receiver), ReactionNs);
        }

        return until?.Invoke() is true;
    }

    /// <summary>Releases the first bytes of a burst, unless it has been lost meanwhile.</summary>
    public void Release(Burst burst, int bytes)
    {
        if (!Held.Contains(burst))
            return;
        var (receiver, before) = (Named(burst.To), burst.Bytes);
        receiver.CausalNs = Math.Max(receiver.CausalNs, burst.SentAtNs ?? 0);
        receiver.IsReportOld = true;
        Record(MoveKind.Release, burst, Math.Min(bytes, before));
        Step(() => _cluster.Nodes.Release(burst, bytes));
        receiver.CountReceived(burst.From, before - (Held.Contains(burst) ? burst.Bytes : 0));
    }

    /// <summary>Loses what waits on these links. TCP loses bytes only with their connection, so both nodes see that end.</summary>
    public void Lose(Member[] senders, Member[] receivers)
    {
        foreach (var bursts in Waiting(senders, receivers).GroupBy(burst => burst.Connection))
        {
            var first = bursts.First();
            Record(MoveKind.Lose, first, bursts.Sum(burst => burst.Bytes));
            Cut(first, Named(first.From));
            Cut(first, Named(first.To));
        }
    }

    /// <summary>Keeps what waits on a link behind all newer traffic, while its connections stay open.</summary>
    public Burst[] Park(Member sender, Member receiver)
    {
        var bursts = Waiting([sender], [receiver]);
        foreach (var burst in bursts)
        {
            Record(MoveKind.Park, burst, burst.Bytes);
            if (_parked.Add((burst.Connection, burst.From)) && !burst.IsDatagram)
                _trickling.Add(burst);
        }

        return bursts;
    }

    /// <summary>Parks what waits on a link. The sender sees its connections end, and makes new ones that overtake the old.</summary>
    public Burst[] ParkAndCut(Member sender, Member receiver)
    {
        var bursts = Park(sender, receiver);
        _trickling.RemoveAll(bursts.Contains);
        foreach (var burst in bursts.DistinctBy(burst => burst.Connection))
            Cut(burst, sender);
        receiver.ReconnectTicks = ReconnectTicks;
        return bursts;
    }

    /// <summary>Whether the receiver has not closed the connection of a burst, so that it can still arrive.</summary>
    public bool CanArrive(Burst burst) =>
        Held.Contains(burst) && !Held.Any(end => end.IsEnd && end.Connection == burst.Connection && end.From == burst.To);

    /// <summary>
    /// Ends the scenario unless a parked burst can still arrive. Some systems give up on an answer sooner than an election takes.
    /// </summary>
    public void RequireOpen(Burst? late, string what)
    {
        Require(late is not null, $"there was no {what} that could be delayed");
        if (!CanArrive(late!))
            throw new NotBuiltException($"needs a late {what}, but the node closes its connection before the next term") { IsNeed = true };
    }

    /// <summary>Releases all that was parked.</summary>
    public void Unpark()
    {
        Burst[] late = [.. Held.Where(burst => _parked.Contains((burst.Connection, burst.From)))];
        _parked.Clear();
        _trickling.Clear();
        Release(late);
    }

    public void HoldFlushes(Member node, bool holds)
    {
        _cluster.Record(new LockstepMove(holds ? MoveKind.HoldFlushes : MoveKind.AllowFlushes, node.Name));
        Step(() => _cluster.Nodes.HoldFlushes(node.Name, holds));
    }

    /// <summary>Restarts a node, with a power cut if that is possible. What it has sent is still on its way.</summary>
    public void Restart(Member node)
    {
        var how = Abilities.WhyNoPowerCut is null ? "loses power" : "is killed";
        _cluster.Record(new LockstepMove(MoveKind.Restart, node.Name) { Text = how });
        node.LastReport = node.LastReport with { Leads = false };
        var failure = _cluster.Restart(node.Name, () =>
        {
            PassTime(node, TickNs, MoveKind.Tick);
            _cluster.Nodes.Tick(node.Name, TickNs);
        });
        Say($"{node} {how}, and {(failure is null ? "starts again" : "does not start again")}.");
        Require(failure is null, failure ?? "");
        Step(() => _cluster.Nodes.Tick(node.Name, 0));
        node.IsReportOld = true;
        foreach (var each in All)
            each.ReconnectTicks = ReconnectTicks;
    }

    /// <summary>Sends writes of new keys, and does not wait for answers. The audit reads the first two and the last.</summary>
    /// <param name="bytes">The size of each value; 0 for a short one.</param>
    public Request[] Write(Member node, int count = 1, int bytes = 0, bool isSlow = false)
    {
        Request[] requests =
            [.. Enumerable.Range(0, count).Select(n => Send(node, NewKey(isAudited: n < 2 || n == count - 1), bytes, isSlow))];
        if (!isSlow && requests[0].IsOpen && !Waiting([node], All).Any(burst => burst.Bytes > 0))
            Tick(node); // Some collect entries until their next heartbeat.
        return requests;
    }

    /// <returns>Whether the last byte of a slow write was still waiting.</returns>
    public bool FinishSlowWrite(Request request)
    {
        _cluster.Record(new LockstepMove(MoveKind.Request, request.Node) { Text = $"last byte of {Describe(request.Operation)}" });
        var wasWaiting = false;
        Step(() => wasWaiting = _cluster.FinishSlowRequest());
        return wasWaiting;
    }

    /// <summary>Sends a read. If the node may be a deposed leader, <see cref="CatchUp"/> must come first.</summary>
    public Request Read(Member node, string key) => Send(node, new Operation(Functions.Read, key, Value.Absent), isSlow: false);

    /// <summary>
    /// Gives a node the time that has passed for the others since the scenario began. A leader may read alone while it has a lease, which
    /// is correct if no clock is slower than the others (thesis, section 6.4.1).
    /// </summary>
    /// <param name="isPause">Whether its clock jumps. Otherwise its timers fire on the way.</param>
    /// <returns>The time that it got.</returns>
    public long CatchUp(Member node, bool isPause)
    {
        var lagNs = All.Max(each => each.CausalNs) - node.TickedNs + TickNs;
        if (isPause)
        {
            PassTime(node, lagNs, MoveKind.Jump);
            _cluster.Nodes.Jump(node.Name, lagNs);
        }

        for (var ns = 0L; !isPause && ns < lagNs; ns += TickNs)
            Tick(node);
        return lagNs;
    }

    /// <summary>What a client was told, for a sentence.</summary>
    public static string AnswerOf(Request request) => request.Completion switch
    {
        null => "no answer",
        Completion.Ok { Value: var value } when request.Operation.F == Functions.Read =>
            value is Value.Nil ? "absent" : Shorten($"{value}"),
        Completion.Ok => "ok",
        Completion.Fail => "failed",
        _ => "unknown",
    };

    private static string Shorten(string value) => value.Length > 16 ? $"{value[..12]}…" : value;

    private static string Describe(Operation operation) => $"{operation.F} {operation.Key}";

    private Member Named(string name) => All.First(node => node.Name == name);

    private string NewKey(bool isAudited)
    {
        var key = $"k{_writes + 1}";
        if (isAudited)
            Keys.Add(key);
        return key;
    }

    /// <summary>Every value is unique. A long one is random, so that compression does not hide its size.</summary>
    private Request Send(Member node, string key, int bytes = 0, bool isSlow = false)
    {
        const string letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
        bytes = Math.Min(bytes, (Abilities.MaxValueBytes ?? int.MaxValue) - $"v{_writes + 1}".Length);
        var padding = string.Concat(Enumerable.Range(0, bytes).Select(_ => letters[_random.Below(letters.Length)]));
        return Send(node, new Operation(Functions.Write, key, Value.Of($"v{++_writes}{padding}")), isSlow);
    }

    private Request Send(Member node, Operation operation, bool isSlow)
    {
        if (_open.Count >= Abilities.MaxOpenRequests)
            Abandon(_open[0]);
        _cluster.Record(new LockstepMove(MoveKind.Request, node.Name) { Text = Describe(operation) });
        Request request = null!;
        Step(() => _open.Add(request = _cluster.Send(node.Name, operation, isSlow)));
        return request;
    }

    private void Abandon(Request request)
    {
        if (_open.Remove(request))
            _cluster.Abandon(request);
    }

    private void Cut(Burst burst, Member node)
    {
        node.ReconnectTicks = ReconnectTicks;
        _hasLostConnection |= !burst.IsDatagram;
        Step(() => _cluster.Nodes.Cut(burst.Connection, node.Name));
    }

    private void PassTime(Member node, long ns, MoveKind kind)
    {
        _cluster.Record(new LockstepMove(kind, node.Name) { Amount = ns });
        node.TickedNs += ns;
        node.CausalNs += ns;
    }

    private void Record(MoveKind kind, Burst burst, int bytes) =>
        _cluster.Record(new LockstepMove(kind, burst.From) { To = burst.To, Connection = burst.Connection, Amount = bytes });

    /// <summary>Takes a step, and notes what came of it.</summary>
    /// <returns>The new bursts.</returns>
    private Burst[] Step(Action step)
    {
        step();
        _cluster.AwaitClients();
        foreach (var request in _open.FindAll(request => !request.IsOpen))
        {
            _open.Remove(request);
            var text = $"{Describe(request.Operation)}: {AnswerOf(request)}";
            _cluster.Record(new LockstepMove(MoveKind.Answer, request.Node) { Text = text });
        }

        Burst[] sent = [.. Held.Where(burst => burst.SentAtNs is null)];
        foreach (var burst in sent)
        {
            var sender = Named(burst.From);
            (burst.SentAtNs, sender.IsReportOld) = (sender.CausalNs, true);
            _hasReconnected |= _hasLostConnection && burst.IsOpening;
        }

        return sent;
    }

    /// <summary>A node at rest reports its role and its term of the same moment.</summary>
    /// <exception cref="BrokenElectionException">Another node has led this term.</exception>
    private void AskRole(Member node)
    {
        if (!Abilities.ReportsLeader || _cluster.AskRole(node.Name) is not { } report)
            return;
        if ((report.Leads, report.Term) != (node.LastReport.Leads, node.LastReport.Term))
            _cluster.Record(new LockstepMove(MoveKind.Role, node.Name) { Amount = report.Term, Text = report.Leads ? "leader" : null });
        node.LastReport = report;
        node.HasSentSnapshot |= report.SendsSnapshot;
        if (HasTerms && report.Leads && !_leaders.TryAdd(report.Term, node) && _leaders[report.Term] != node)
            throw new BrokenElectionException($"{_leaders[report.Term]} and {node} both lead term {report.Term}");
    }
}

/// <summary>A node as the conductor knows it. It is asked for its role only when that is needed and may have changed.</summary>
internal sealed class Member(string name, Action<Member> askRole)
{
    private readonly Dictionary<string, long> _received = [];

    public string Name => name;

    public bool Leads => Report.Leads;

    public long Term => Report.Term;

    public long? Applied => Report.Applied;

    /// <summary>If the system reports no roles, the conductor writes here whom it takes for the leader.</summary>
    public RoleReport LastReport { get; set; } = new(Leads: false, Term: 0, Applied: null);

    public bool IsReportOld { get; set; } = true;

    /// <summary>Whether it has reported to be sending a snapshot. Most systems never do.</summary>
    public bool HasSentSnapshot { get; set; }

    /// <summary>How far its clock has moved since the scenario began.</summary>
    public long TickedNs { get; set; }

    /// <summary>The longest chain of ticks, of any nodes, that has led to its state: so much real time must have passed.</summary>
    public long CausalNs { get; set; }

    public int ReconnectTicks { get; set; }

    private RoleReport Report
    {
        get
        {
            if (IsReportOld)
            {
                IsReportOld = false;
                askRole(this);
            }

            return LastReport;
        }
    }

    /// <summary>All bytes that were released to it from another node.</summary>
    public long ReceivedFrom(Member sender) => _received.GetValueOrDefault(sender.Name);

    public void CountReceived(string sender, int bytes) => _received[sender] = _received.GetValueOrDefault(sender) + bytes;

    public override string ToString() => name;
}

/// <summary>What the nodes report about themselves breaks a rule of elections.</summary>
internal sealed class BrokenElectionException(string message) : Exception(message);

/// <summary>A move did not have the effect that the scenario needs. That is no fault of the system.</summary>
internal sealed class NotBuiltException(string message) : Exception(message)
{
    /// <summary>Whether the system, its description or the machine lacks something, so that the rule cannot be tested.</summary>
    public bool IsNeed { get; init; }
}

/// <summary>The cluster does not serve, although all traffic is delivered and time passes for all.</summary>
internal sealed class NoServiceException(string message) : Exception(message);
