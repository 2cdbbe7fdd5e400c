using RaftTorture.Checking.Checkers;
using RaftTorture.Linux.Packets;
using RaftTorture.Scenarios;

namespace RaftTorture.Worlds.Maelstrom;

/// <summary>The network of nodes that communicate through pipes. It forwards every message, and applies delays, losses, duplicates and partitions.</summary>
/// <remarks>
/// Messages are lost only by faults, or if the receiver is gone. Unless the latency is constant, messages can overtake each other, as in Maelstrom.
/// </remarks>
internal sealed class MessageNetwork : IAsyncDisposable
{
    /// <summary>The name of the verdict that holds the message counts. Maelstrom's results use the same name.</summary>
    public const string VerdictName = "net";

    private readonly Lock _gate = new();
    private readonly PriorityQueue<Parcel, (double DueMs, long Serial)> _underWay = new();
    private readonly ConcurrentDictionary<string, Action<Message>?> _receivers = new();
    private readonly ConcurrentDictionary<string, bool> _clients = new();
    private readonly Dictionary<Link, PacketShaper> _shapers = [];
    private readonly SemaphoreSlim _posted = new(0);
    private readonly CancellationTokenSource _end = new();
    private readonly Latency _latency;
    private readonly SeededRandom _seed;
    private readonly Task _delivery;
    private SeededRandom _random;
    private long _serial;
    private long _heldBack;
    private long _clientMessages;
    private long _serverMessages;
    private volatile NetworkFaults _faults = NetworkFaults.None;

    /// <param name="latency">The latency of messages between nodes and services, in addition to faults.</param>
    public MessageNetwork(Latency latency, SeededRandom random)
    {
        (_latency, _seed, _random) = (latency, random, random.Fork("latency"));
        _delivery = DeliverAsync();
    }

    public Action<Message> Sent { get; init; } = _ => { };

    public Action<Message> Received { get; init; } = _ => { };

    /// <summary>The number of node messages that partitions have dropped. Excludes probes.</summary>
    public long HeldBack => Interlocked.Read(ref _heldBack);

    /// <summary>The faults in force. Changes apply at once.</summary>
    public NetworkFaults Faults
    {
        get => _faults;
        set
        {
            lock (_gate)
            {
                _faults = value;
                _shapers.Clear();
                foreach (var link in value.Packet?.Links ?? [])
                    _shapers[link] = new PacketShaper(PacketShape.Of(value.Packet!), _seed.Fork($"{link}"));
            }
        }
    }

    /// <summary>Registers the receiver for an address. The callback must not block.</summary>
    public void Connect(string address, Action<Message> receive) => _receivers[address] = receive;

    /// <summary>Registers a client. As in Maelstrom, its messages have no latency, because latency would hide anomalies.</summary>
    public void ConnectClient(string address, Action<Message> receive)
    {
        _clients[address] = true;
        Connect(address, receive);
    }

    /// <summary>
    /// Drops all further messages to this address. The address stays known, because a late reply to it is not a protocol error.
    /// </summary>
    public void Disconnect(string address) => _receivers[address] = null;

    /// <summary>Whether there is such an address, or was one earlier.</summary>
    public bool Knows(string address) => _receivers.ContainsKey(address);

    /// <param name="via">The node that sends it, if it forwards the message of another; otherwise null.</param>
    public void Send(Message message, string? via = null)
    {
        Sent(message);
        var link = new Link(via ?? message.Src, message.Dest);
        var isOfClient = _clients.ContainsKey(via ?? message.Src) || _clients.ContainsKey(message.Dest);
        Interlocked.Increment(ref isOfClient ? ref _clientMessages : ref _serverMessages);
        var parcel = new Parcel(link, message.InReplyTo is not null, message.Line.Length, () => PassToReceiver(message), IsProbe: false);
        Post(parcel, isOfClient ? Latency.None : _latency);
    }

    /// <summary>Counts the messages that were sent, delivered or not, as Maelstrom does. Services count as servers.</summary>
    public Verdict Summarize(int operations)
    {
        var (clients, servers) = (Interlocked.Read(ref _clientMessages), Interlocked.Read(ref _serverMessages));
        var summary = $"{servers:N0} messages between servers, and {clients:N0} of clients";
        KeyValuePair<string, string>[] counts = [new("servers msg count", $"{servers}"), new("clients msg count", $"{clients}")];
        if (operations == 0)
            return new Verdict(VerdictName, Validity.Valid, summary) { Facts = counts };
        var (ofServers, ofAll) = ($"{(double)servers / operations:F2}", $"{(double)(servers + clients) / operations:F2}");
        return new Verdict(VerdictName, Validity.Valid, $"{ofServers} messages per operation between servers, {ofAll} with clients")
        {
            Facts = [new("servers msgs per op", ofServers), new("all msgs per op", ofAll), .. counts],
        };
    }

    /// <summary>
    /// Sends a probe over a link without involving its nodes. The plan's latency does not apply, because it is not a fault.
    /// </summary>
    /// <param name="arrived">Called each time a copy arrives.</param>
    public void Probe(Link link, bool isAnswer, int bytes, Action arrived) =>
        Post(new Parcel(link, isAnswer, bytes, arrived, IsProbe: true), Latency.None);

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _delivery;
        _posted.Dispose();
        _end.Dispose();
    }

    private static double NowMs => Stopwatch.GetElapsedTime(0).TotalMilliseconds;

    private void Post(Parcel parcel, Latency latency)
    {
        lock (_gate)
        {
            var verdict = _shapers.TryGetValue(parcel.Link, out var shaper) ? shaper.Next(parcel.Bytes, NowMs) : new ShapingDecision(false, NowMs, false, null);
            for (var copy = 0; !verdict.IsLost && copy < (verdict.IsDuplicated ? 2 : 1); copy++)
                _underWay.Enqueue(parcel, (verdict.DueMs + latency.DrawMs(ref _random), _serial++));
        }

        if (_posted.CurrentCount == 0)
            _posted.Release();
    }

    private async Task DeliverAsync()
    {
        await Task.Yield();
        while (!_end.IsCancellationRequested)
        {
            while (TakeDue() is { } parcel)
                Deliver(parcel);
            await ((Task)_posted.WaitAsync(UntilNext(), _end.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Parcel? TakeDue()
    {
        lock (_gate)
            return _underWay.TryPeek(out _, out var next) && next.DueMs <= NowMs ? _underWay.Dequeue() : null;
    }

    /// <summary>The time until the next delivery, rounded up to whole milliseconds so that the loop does not spin.</summary>
    private TimeSpan UntilNext()
    {
        lock (_gate)
            return _underWay.TryPeek(out _, out var next) ? TimeSpan.FromMilliseconds(Math.Max(0, Math.Ceiling(next.DueMs - NowMs))) : Timeout.InfiniteTimeSpan;
    }

    /// <summary>
    /// Delivers a message unless its link is cut. Partitions apply at the time of delivery, so messages that are already on their way are
    /// dropped too.
    /// </summary>
    private void Deliver(Parcel parcel)
    {
        if (!_faults.Holds(parcel.Link, parcel.IsAnswer))
            parcel.Arrived();
        else if (!parcel.IsProbe)
            Interlocked.Increment(ref _heldBack);
    }

    private void PassToReceiver(Message message)
    {
        if (_receivers.GetValueOrDefault(message.Dest) is not { } receive)
            return;
        Received(message);
        receive(message);
    }

    private sealed record Parcel(Link Link, bool IsAnswer, int Bytes, Action Arrived, bool IsProbe);
}

/// <summary>The faults of the network between nodes. Traffic of clients is never affected, so a node that is cut off still serves them.</summary>
internal sealed record NetworkFaults(Fault.Partition? Partition = null, Fault.Packet? Packet = null)
{
    public static readonly NetworkFaults None = new();

    /// <summary>Whether a message is dropped by the partition.</summary>
    /// <param name="isAnswer">Whether the message is a reply, which passes a partition that cuts only requests.</param>
    public bool Holds(Link link, bool isAnswer) =>
        Partition is { } partition && partition.Cut.Contains(link) && !(isAnswer && partition.Mode == CutMode.Requests);

    /// <summary>Whether the partition drops both requests and replies.</summary>
    public bool Silences(Link link) => Holds(link, isAnswer: true);
}
