using System.Collections.Concurrent;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Faults.Paced;

/// <summary>
/// The load of a paced run. It runs the workload at the plan's rate, and lets the schedule pause it and add bursts, probes and read-backs
/// (<see cref="Audit"/>). It tells the schedule when each node last accepted a write.
/// </summary>
/// <remarks>
/// Unlike other generators, it is mutable. The load and the schedule run on different threads, and each shared field has one writer.
/// </remarks>
internal sealed class PacedLoad(Plan plan, Workload workload) : IGenerator<Operation>
{
    /// <summary>How often the load checks for new instructions from the schedule.</summary>
    private const long PollNs = 10_000_000;

    private const long AuditBackoffNs = 20_000_000;

    private readonly NodeClients[] _nodes = [.. plan.Nodes.Select(node => new NodeClients(node))];
    private readonly (long AtNs, Audit? For)[] _sent = new (long, Audit?)[plan.Concurrency];
    private readonly List<(string Key, long SentNs, Completion Completion)> _writes = [];
    private readonly List<(string Key, long SentNs)> _chains = [];
    private IGenerator<Operation> _load = workload.AtRateOf(plan);
    private volatile bool _isPaused;
    private volatile Burst? _burst;
    private volatile Audit? _audit;
    private volatile string[] _probed = [], _reserved = [];

    /// <summary>The last acknowledged write to a key that is written once.</summary>
    private volatile Acknowledged? _latest;

    /// <summary>Whether a client has switched to another node, because its own refused a request.</summary>
    private volatile bool _hasMoved;
    private long _electionNs = Scene.AssumedElectionNs;
    private long _nowNs;

    /// <summary>
    /// Whether the workload has writes. For a built-in one that is known from the start, because its first reads may end before any write.
    /// </summary>
    private bool _hasWrites = !plan.HasOwnWorkload;

    /// <summary>Whether the workload is paused. Bursts and read-backs continue.</summary>
    public bool IsPaused { set => _isPaused = value; }

    /// <summary>Writes to send at once; null for none.</summary>
    public Burst? Burst { set => _burst = value; }

    /// <summary>Reads to send at once; null for none.</summary>
    public Audit? Audit { set => _audit = value; }

    /// <summary>
    /// Nodes that get repeated reads of the latest key, even while they refuse them. A request is then arriving or waiting at the first
    /// moment at which a node responds.
    /// </summary>
    public ImmutableArray<string> Probed { set => _probed = [.. value]; }

    /// <summary>Nodes whose clients are kept free for a burst, if the workload has bursts.</summary>
    public ImmutableArray<string> Reserved { set => _reserved = workload.WriteOnce is null ? [] : [.. value]; }

    /// <summary>Whether the key that bursts and probes read was written after a moment, or the workload has no such keys.</summary>
    public bool IsLatestKeyAfter(long sinceNs) => workload.WriteOnce is null || _latest?.SentNs > sinceNs;

    public long ElectionNs { set => Volatile.Write(ref _electionNs, value); }

    /// <summary>Whether one of the nodes has acknowledged a write that began after the given time.</summary>
    public bool WasServed(IEnumerable<string> nodes, long sinceNs) => Of(nodes).Any(node => Volatile.Read(ref node.ServedNs) > sinceNs);

    /// <summary>Whether any node has acknowledged a write that a client of this node began after the given time.</summary>
    public bool WasClientServed(string home, long sinceNs) => Of([home]).Any(node => Volatile.Read(ref node.ClientServedNs) > sinceNs);

    /// <summary>Returns the error that one of the nodes gave for a write that began after the given time; null if none did.</summary>
    /// <remarks>If followers refuse writes, all the nodes must have failed, because one that was not asked may be the leader.</remarks>
    public string? WhyRefused(IEnumerable<string> nodes, long sinceNs)
    {
        string?[] errors = [.. Of(nodes).Select(node => node.Refusal).Select(refusal => refusal?.SentNs > sinceNs ? refusal.Error : null)];
        return _hasMoved && errors.Contains(null) ? null : errors.FirstOrDefault(error => error is not null);
    }

    public Step<Operation> Next(Context context)
    {
        _nowNs = context.NowNs;
        var step = NextOfBurst(context) ?? NextOfAudit(context) ?? NextOfProbe(context) ?? NextOfWorkload(context);
        if (step is Step<Operation>.Emit emit)
        {
            var node = NodeOf(emit.Worker);
            _sent[emit.Worker].AtNs = context.NowNs;
            if (node.Prober != emit.Worker) // Probes must not starve the workload, because only its writes show progress.
                (node.SentNs, node.Unanswered) = (context.NowNs, node.Unanswered + 1);
            return emit with { Then = this };
        }

        return new Step<Operation>.Pending((step as Step<Operation>.Pending)?.Earlier(_nowNs + PollNs) ?? _nowNs + PollNs, this);
    }

    public IGenerator<Operation> Observe(Outcome<Operation> outcome)
    {
        var (node, (sentNs, audit)) = (NodeOf(outcome.Worker), _sent[outcome.Worker]);
        _sent[outcome.Worker].For = null;
        var asked = Array.Find(_nodes, each => each.Name == outcome.SentTo) ?? node;
        _hasMoved |= asked != node;
        node.Prober = node.Prober == outcome.Worker ? null : node.Prober;
        if (outcome.Completion is not Completion.Unknown)
            node.Unanswered = 0;
        if (audit is not null)
        {
            audit.Saw(outcome, node.Name);
            node.AuditNs = outcome.Completion is Completion.Ok ? node.AuditNs : _nowNs + AuditBackoffNs;
            return this;
        }

        var isWriteOnce = outcome.Item.F == Functions.Write && MixedWorkload.IsWrittenOnce(outcome.Item.Key);
        if (isWriteOnce)
            _writes.Add((outcome.Item.Key, sentNs, outcome.Completion));
        if (isWriteOnce && outcome.Completion is Completion.Ok)
            _latest = new(outcome.Item.Key, sentNs);
        if (MixedWorkload.IsChain(outcome.Item.Key))
        {
            _chains.RemoveAll(chain => chain.Key == outcome.Item.Key);
            _chains.Add((outcome.Item.Key, sentNs));
        }

        // Only writes count as progress, because a cluster that still answers reads may commit nothing. A user's workload may have no
        // writes.
        _hasWrites |= outcome.Item.IsWrite;
        if (workload.Commits is null ? outcome.Item.IsWrite || !_hasWrites : outcome.Item.F == workload.Commits)
        {
            asked.Saw(outcome.Completion, sentNs);
            if (outcome.Completion is Completion.Ok)
                Volatile.Write(ref node.ClientServedNs, Math.Max(node.ClientServedNs, sentNs));
        }

        _load = _load.Observe(outcome);
        return this;
    }

    /// <summary>
    /// Lists the keys that are most likely to reveal a bug. First come the chains used since the given time, because each depends on many
    /// entries. Then come the write-once keys since that time, starting with those nearest to an unsuccessful write. Replicas diverge and
    /// writes get lost where leaders change, and that is also where writes fail.
    /// </summary>
    /// <remarks>Call it only on the thread of the load, or while no load runs.</remarks>
    public IEnumerable<string> KeysByRisk(long sinceNs)
    {
        const int unknownRank = 4;
        var writes = _writes[(_writes.FindLastIndex(write => write.SentNs < sinceNs - (plan.OperationTimeoutMs * 1_000_000L)) + 1)..];
        writes = [.. writes.Where(write => write.SentNs >= sinceNs).OrderBy(write => write.SentNs)];
        var distances = new int[writes.Count];
        for (int i = 0, distance = writes.Count; i < writes.Count; i++)
            distances[i] = distance = writes[i].Completion is Completion.Ok ? distance + 1 : 0;
        for (var i = writes.Count - 2; i >= 0; i--)
            distances[i] = Math.Min(distances[i], distances[i + 1] + 1);
        var once = writes.Index()
            .Where(write => write.Item.Completion is not Completion.Fail)
            .OrderBy(write => write.Item.Completion is Completion.Ok ? distances[write.Index] : unknownRank)
            .Select(write => write.Item.Key);
        return _chains.Where(chain => chain.SentNs >= sinceNs).Select(chain => chain.Key).Reverse().Union(once);
    }

    private Step<Operation>? NextOfBurst(Context context)
    {
        if (_burst is not { Left: > 0 } burst || workload.WriteOnce is null || context.NowNs < burst.NextNs)
            return null;

        // Each node keeps two clients, for the reads that show whether it answers from a stale state.
        var kept = burst.IsDirect ? 0 : 2;
        var workers = context.Free.Where(worker => burst.Nodes.Contains(NodeOf(worker).Name) && FreeOf(NodeOf(worker), context) > kept);
        if (workers.Take(1).ToArray() is not [var first])
        {
            burst.Left = burst.IsSustained ? burst.Left : 0;
            return null;
        }

        (burst.Left, burst.NextNs) = (burst.Left - 1, context.NowNs + burst.IntervalNs);
        var read = burst.HasReads && burst.Left % 2 == 1 ? _latest : null;
        var operation = read is null ? workload.WriteOnce(context.Serial) with { StaysHome = burst.IsDirect } : ReadOf(read);
        return new Step<Operation>.Emit(operation, first, this);
    }

    /// <summary>
    /// Sends the next probe. While a node does not respond, its probes are spread over an election. Two clients stay free for the workload.
    /// </summary>
    private Step<Operation>? NextOfProbe(Context context)
    {
        if (_probed is not [_, ..] probed || _latest is not { } latest)
            return null;
        var intervalNs = Math.Max(PollNs, (long)(2e9 / plan.RateHz));
        foreach (var node in Of(probed))
        {
            var (spare, idleNs) = (FreeOf(node, context) - 2, context.NowNs - node.ProbedNs);
            if (spare <= 0 || idleNs < (node.Prober is null ? intervalNs : Volatile.Read(ref _electionNs) / spare))
                continue;
            (node.Prober, node.ProbedNs) = (context.Free.First(worker => NodeOf(worker) == node), context.NowNs);
            return new Step<Operation>.Emit(ReadOf(latest), node.Prober.Value, this);
        }

        return null;
    }

    private Operation ReadOf(Acknowledged write) => workload.Read(write.Key) with { StaysHome = true };

    private Step<Operation>? NextOfAudit(Context context)
    {
        if (_audit is not { } audit)
            return null;
        var keys = audit.Unread ??= audit.Begin([.. KeysByRisk(audit.SinceNs).Union(audit.OtherKeys)]);
        var workers = context.Free.Where(worker => audit.Reaches(NodeOf(worker).Name) && NodeOf(worker).AuditNs <= context.NowNs);
        if (keys.Count == 0 || workers.Take(1).ToArray() is not [var first])
            return null;
        _sent[first].For = audit;
        return new Step<Operation>.Emit(workload.Read(keys.Dequeue()), first, this);
    }

    private Step<Operation>? NextOfWorkload(Context context)
    {
        int[] workers = _isPaused ? [] : [.. context.Free.Where(worker => !IsSpared(NodeOf(worker), context))];
        if (workers.Length == 0)
            return null;
        var step = _load.Next(context with { Free = workers });
        _load = (step as Step<Operation>.Emit)?.Then ?? (step as Step<Operation>.Pending)?.Then ?? _load;
        return step;
    }

    /// <summary>
    /// Whether to hold back the free clients of a node that has stopped responding, so that their requests are spread over the next
    /// elections. Otherwise all of them would hang in requests to the old leader until their timeout, and the new leader would have no
    /// clients.
    /// </summary>
    private bool IsSpared(NodeClients node, Context context) =>
        _reserved.Contains(node.Name)
        || (node.Unanswered > 1 && context.NowNs - node.SentNs < Volatile.Read(ref _electionNs) / FreeOf(node, context));

    private int FreeOf(NodeClients node, Context context) => context.Free.Count(worker => NodeOf(worker) == node);

    private NodeClients NodeOf(int worker) => _nodes[worker % _nodes.Length];

    private IEnumerable<NodeClients> Of(IEnumerable<string> names) => _nodes.Where(node => names.Contains(node.Name));

    /// <summary>The state of the clients that connect to one node.</summary>
    private sealed class NodeClients(string name)
    {
        /// <summary>
        /// The start of the latest write that the node acknowledged, and of the latest successful write by one of its clients.
        /// </summary>
        public long ServedNs = -1, ClientServedNs = -1;

        public volatile Refusal? Refusal;

        public string Name => name;

        public long SentNs { get; set; }

        /// <summary>The number of operations since the last response.</summary>
        public int Unanswered { get; set; }

        /// <summary>When the next read of a read-back may be sent.</summary>
        public long AuditNs { get; set; }

        /// <summary>The client of the last probe, until that has ended.</summary>
        public int? Prober { get; set; }

        public long ProbedNs { get; set; }

        public void Saw(Completion completion, long sentNs)
        {
            if (completion is Completion.Ok)
                Volatile.Write(ref ServedNs, Math.Max(ServedNs, sentNs));
            else if ((completion is Completion.Unknown || completion.IsRefusal) && sentNs > (Refusal?.SentNs ?? -1))
                Refusal = new(sentNs, (completion as Completion.Fail)?.Error ?? ((Completion.Unknown)completion).Error);
        }
    }

    private sealed record Refusal(long SentNs, string Error);

    private sealed record Acknowledged(string Key, long SentNs);
}

/// <summary>Writes that the clients of some nodes send in addition to the workload, as far as they are free.</summary>
internal sealed class Burst(ImmutableArray<string> nodes, int count)
{
    public ImmutableArray<string> Nodes => nodes;

    public int Left { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = count;

    /// <summary>Whether it waits for clients to be free again. Otherwise it ends when all are busy.</summary>
    public bool IsSustained { get; init; }

    /// <summary>Whether every other operation is a read of the latest key.</summary>
    public bool HasReads { get; init; }

    /// <summary>Whether it uses all clients of its nodes, and sends to these nodes even if they have refused earlier writes.</summary>
    public bool IsDirect { get; init; }

    /// <summary>The time between two operations.</summary>
    public long IntervalNs { get; init; }

    /// <summary>When the next operation may be sent. Only the load uses it.</summary>
    public long NextNs { get; set; }
}

/// <summary>
/// A read-back of many keys, as fast as the node responds. The reads are part of the history, so its checker checks them.
/// </summary>
/// <param name="node">The node whose responses count; null for any.</param>
/// <param name="sinceNs">Keys that were written once since then are read first.</param>
/// <param name="otherKeys">Read after those.</param>
internal sealed class Audit(string? node, long sinceNs, IReadOnlyList<string> otherKeys)
{
    private readonly List<string> _answeredElsewhere = [];
    private readonly ConcurrentDictionary<string, Value> _values = new();
    private volatile int _total = -1, _read;

    public long SinceNs => sinceNs;

    public IReadOnlyList<string> OtherKeys => otherKeys;

    public Queue<string>? Unread { get; set; }

    /// <summary>The number of keys; -1 until the load has begun with them.</summary>
    public int Total => _total;

    /// <summary>The number of keys that the node has answered.</summary>
    public int Read => _read;

    public bool IsComplete => _read == _total;

    /// <summary>Whether the two read-backs have seen different values for some key.</summary>
    public bool DiffersFrom(Audit other) => _values.Any(each => other._values.TryGetValue(each.Key, out var value) && value != each.Value);

    public Queue<string> Begin(string[] keys)
    {
        _total = keys.Length;
        return new(keys);
    }

    /// <summary>Whether the clients of a node may reach the node that is being read, because they follow redirects.</summary>
    public bool Reaches(string home) => home == node || !_answeredElsewhere.Contains(home);

    /// <param name="home">The node that the client connects to.</param>
    public void Saw(Outcome<Operation> read, string home)
    {
        var key = read.Item.F == Functions.Txn ? MicroOperation.In(read.Item.Value)[0].Key : read.Item.Key;
        if (read.Completion is Completion.Ok ok && (node is null || (read.AnsweredBy ?? read.SentTo ?? home) == node))
        {
            _values[key] = ok.Value;
            _read++;
            return;
        }

        if (read.Completion is Completion.Ok && !_answeredElsewhere.Contains(home))
            _answeredElsewhere.Add(home);
        Unread!.Enqueue(key);
    }
}
