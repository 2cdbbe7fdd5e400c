using RaftTorture.Linux.Firewall;
using RaftTorture.Linux.Programs;
using RaftTorture.Scenarios;

namespace RaftTorture.Linux.Packets;

/// <summary>The packet daemon of this run, and the firewall rules that fill its queue.</summary>
internal sealed class PacketQueueService : IAsyncDisposable
{
    /// <summary>Lists the queues in the network namespace of the calling thread. So it must be read on that thread.</summary>
    private const string Readers = "/proc/thread-self/net/netfilter/nfnetlink_queue";

    /// <summary>
    /// How long to wait for the iptables lock. Other programs change rules too, and the legacy iptables fails at once if it is not told to
    /// wait.
    /// </summary>
    private const string LockTimeoutSeconds = "5";

    private readonly OwnKernel _programs = new();
    private readonly SemaphoreSlim _gate = new(1);
    private PacketDaemon? _daemon;

    /// <summary>Null if the nodes are behind a bridge of this machine.</summary>
    public HostRules? Host { get; set; }

    /// <summary>Shapes these directions and no others. Packets that are still held are released at once.</summary>
    /// <returns>How long the change took, milliseconds.</returns>
    /// <exception cref="KernelException">The change failed, and nothing is shaped.</exception>
    public async Task<double> ShapeAsync(ImmutableArray<ShapedPair> pairs, long seed, CancellationToken cancellation)
    {
        await _gate.WaitAsync(cancellation);
        try
        {
            var start = Stopwatch.GetTimestamp();
            await EndAsync();
            if (!pairs.IsEmpty)
                await BeginAsync(pairs, new SeededRandom(seed), cancellation);
            return Stopwatch.GetElapsedTime(start).TotalMilliseconds;
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>What happened to packets since the last change.</summary>
    public PacketCounts Counts => _daemon?.Counts ?? PacketCounts.None;

    /// <summary>Removes the rules of daemons that died without cleanup.</summary>
    /// <returns>How many rule chains were removed.</returns>
    public async Task<int> SweepAsync(CancellationToken cancellation)
    {
        var rules = await _programs.DemandAsync("iptables", ["-t", "raw", "-S"], null, cancellation);
        var orphans = QueueRules.OrphansIn(rules, File.Exists(Readers) ? File.ReadAllText(Readers) : "");
        foreach (var queue in orphans)
            await RestoreAsync(QueueRules.Remove(queue), cancellation);
        return orphans.Count;
    }

    public async ValueTask DisposeAsync()
    {
        await _gate.WaitAsync();
        await EndAsync();
    }

    private async Task BeginAsync(ImmutableArray<ShapedPair> pairs, SeededRandom random, CancellationToken cancellation)
    {
        if (Host is null && BridgeNetfilter.WhyUnavailable() is { } why)
            throw new KernelException(why);
        var daemon = new PacketDaemon(pairs, random);
        try
        {
            await RestoreAsync(QueueRules.Add(daemon.Queue, pairs.Select(each => each.Pair), Host), cancellation);
            _daemon = daemon;
        }
        catch
        {
            daemon.Dispose();
            throw;
        }
    }

    /// <summary>Removes the rules first, so that no more packets arrive, then stops the daemon.</summary>
    private async Task EndAsync()
    {
        if (_daemon is not { } daemon)
            return;
        try
        {
            await RestoreAsync(QueueRules.Remove(daemon.Queue), CancellationToken.None);
        }
        finally
        {
            _daemon = null;
            daemon.Dispose();
        }
    }

    private Task<string> RestoreAsync(string rules, CancellationToken cancellation) =>
        _programs.DemandAsync("iptables-restore", ["-w", LockTimeoutSeconds, "--noflush"], rules, cancellation);
}

/// <summary>The input of <c>iptables-restore --noflush</c> that sends packets to a queue. Each text is a transaction.</summary>
/// <remarks>
/// The rules are in the raw table, before connection tracking. After it, packets that follow the delayed first packet of a flow would be
/// lost. Packets bypass a queue without a reader, so abandoned rules do no harm; <see cref="OrphansIn"/> finds them.
/// </remarks>
internal static class QueueRules
{
    private const string Prefix = "RAFTTORTURE-";

    /// <summary>Sends the packets of these directions to a queue, through a separate chain.</summary>
    public static string Add(ushort queue, IEnumerable<AddressPair> pairs, HostRules? host = null) => Raw(
    [
        $":{Prefix}{queue} - [0:0]",
        .. host is null ? [] : Spare(host).Select(match => $"-A {Prefix}{queue} {match} -j RETURN"),
        .. pairs.Select(pair => $"-A {Prefix}{queue} -s {pair.Source} -d {pair.Target} -j NFQUEUE --queue-num {queue} --queue-bypass"),
        $"-I PREROUTING -j {Prefix}{queue}",
    ]);

    public static string Remove(ushort queue) =>
        Raw($"-D PREROUTING -j {Prefix}{queue}", $"-F {Prefix}{queue}", $"-X {Prefix}{queue}");

    /// <summary>The queues that have rules but no reader.</summary>
    /// <param name="rules">The output of <c>iptables -t raw -S</c>.</param>
    /// <param name="readers">The content of <c>/proc/net/netfilter/nfnetlink_queue</c>: one queue per line, its number first.</param>
    public static IReadOnlyList<ushort> OrphansIn(string rules, string readers)
    {
        var read = Lines(readers).Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[0]).ToHashSet();
        return
        [
            .. Lines(rules).Where(line => line.StartsWith($"-N {Prefix}", StringComparison.Ordinal))
                .Select(line => line[(3 + Prefix.Length)..])
                .Where(queue => !read.Contains(queue))
                .Select(ushort.Parse),
        ];
    }

    /// <summary>
    /// The matches for traffic that is exempt from shaping. They include loopback, because a host sends copies to itself, and those must
    /// not be shaped again.
    /// </summary>
    private static IEnumerable<string> Spare(HostRules host) => host.Spared
        .Select(spared => (Port: spared, Side: spared.IsSource ? 's' : 'd'))
        .Select(each => $"-{each.Side} {each.Port.Address} -p {each.Port.Protocol} --{each.Side}port {each.Port.Port}")
        .Append("-i lo");

    private static string Raw(params IEnumerable<string> rules) => $"*raw\n{string.Join('\n', rules)}\nCOMMIT\n";

    private static string[] Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
