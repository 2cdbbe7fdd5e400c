using System.Net.Sockets;

namespace RaftTorture.Worlds.Local.Network;

/// <summary>A connection of the harness through a link, for measuring what the nodes experience.</summary>
/// <remarks>
/// It uses the same port, accept loop, pumps and shape as the connections of nodes. Only the target differs: the probe has its own, so it works whether or not
/// the receiving node runs, and the node never sees it.
/// </remarks>
internal sealed class LinkProbe : IDisposable
{
    private readonly Socket _sink = Sockets.Listen();
    private readonly Socket _near = Sockets.Create();
    private readonly CancellationTokenSource _end = new();
    private Socket? _far;

    private LinkProbe()
    {
    }

    public static async Task<LinkProbe> OpenAsync(LinkProxy proxy, CancellationToken cancellation)
    {
        var probe = new LinkProbe();
        probe._near.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        proxy.Divert(probe._near.LocalAddress.Port, probe._sink.LocalAddress, probe._end.Token);
        try
        {
            await probe._near.ConnectAsync(proxy.Address, cancellation);
        }
        catch (SocketException)
        {
            // A link that resets connections may do so before the connect completes. The first send will notice.
        }

        return probe;
    }

    /// <summary>Sends bytes and waits until all have arrived, the link is reset, or the time limit is reached.</summary>
    public async Task<ProbeResult> SendAsync(int bytes, TimeSpan patience, CancellationToken cancellation)
    {
        using var limit = cancellation.WithTimeout(patience);
        var start = Stopwatch.GetTimestamp();
        var arrival = PassAsync(bytes, limit.Token);
        var refusal = BreakAsync(limit.Token);
        var first = await Task.WhenAny(arrival, refusal);
        var ms = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
        await limit.CancelAsync();
        await Task.WhenAll(arrival, refusal).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellation.ThrowIfCancellationRequested();
        return first switch
        {
            { IsCanceled: true } => new ProbeResult.Silent(ms),
            { IsCompletedSuccessfully: true } when first == arrival => new ProbeResult.Delivered(ms),
            _ => new ProbeResult.Reset(ms),
        };
    }

    /// <summary>
    /// Sends repeatedly until the given number of deliveries in a row was fast enough, a delivery failed, or time ran out. Returns the last result.
    /// </summary>
    public async Task<ProbeResult> SeekAsync(int bytes, double underMs, int inARow, TimeSpan patience, CancellationToken cancellation)
    {
        var start = Stopwatch.GetTimestamp();
        var fast = 0;
        while (true)
        {
            var seen = await SendAsync(bytes, patience, cancellation);
            fast = seen.Ms < underMs ? fast + 1 : 0;
            if (seen is not ProbeResult.Delivered || fast == inARow || (fast == 0 && Stopwatch.GetElapsedTime(start) > patience))
                return seen;
        }
    }

    public void Dispose()
    {
        if (!_end.IsCancellationRequested)
            _end.Cancel();
        _end.Dispose();
        _near.Dispose();
        _far?.Dispose();
        _sink.Dispose();
    }

    /// <summary>Completes when the link ends the connection. Nothing is ever sent back on it.</summary>
    private async Task BreakAsync(CancellationToken cancellation) =>
        await _near.ReceiveAsync(new byte[1], cancellation);

    private async Task PassAsync(int bytes, CancellationToken cancellation)
    {
        await _near.SendAsync(new byte[bytes], cancellation);
        _far ??= await _sink.AcceptAsync(cancellation);
        var buffer = new byte[bytes];
        for (var got = 0; got < bytes;)
        {
            var read = await _far.ReceiveAsync(buffer.AsMemory(got), cancellation);
            got += read > 0 ? read : throw new SocketException((int)SocketError.ConnectionReset);
        }
    }
}

/// <param name="Ms">The duration of the probe, milliseconds.</param>
internal closed record ProbeResult(double Ms)
{
    /// <summary>The bytes arrived at the other end.</summary>
    public sealed record Delivered(double Ms) : ProbeResult(Ms);

    /// <summary>Nothing arrived before the time limit, and the connection was not refused.</summary>
    public sealed record Silent(double Ms) : ProbeResult(Ms);

    public sealed record Reset(double Ms) : ProbeResult(Ms);

    /// <summary>Summarizes several results, such as <c>12 silent for 100-103 ms, 1 delivered after 0.4 ms</c>.</summary>
    public static string Describe(IReadOnlyCollection<ProbeResult> sightings) =>
        sightings.Count == 0
            ? "nothing was measured"
            : string.Join(", ", sightings.GroupBy(seen => seen.Verb).Select(alike => $"{alike.Count()} {alike.Key} {Range(alike)}"));

    private string Verb => this switch
    {
        Delivered => "delivered after",
        Silent => "silent for",
        Reset => "reset after",
    };

    private static string Range(IEnumerable<ProbeResult> alike)
    {
        var sorted = alike.Select(seen => seen.Ms).Order().ToArray();
        var (least, most) = (Round(sorted[0]), Round(sorted[^1]));
        return least == most ? $"{least} ms" : $"{least}-{most} ms (median {Round(sorted[sorted.Length / 2])})";
    }

    private static string Round(double ms) => ms.ToString(ms < 10 ? "0.0" : "0");
}

/// <summary>A set of probes, one on each link, that send concurrently.</summary>
internal sealed class LinkProbes(LocalNetwork network, (Link Link, LinkProbe Probe)[] probes) : IDisposable
{
    /// <summary>How long to wait for a fast delivery before a link counts as slow.</summary>
    private static readonly TimeSpan SeekTimeout = TimeSpan.FromSeconds(2);

    public static async Task<LinkProbes> OpenAsync(LocalNetwork network, IEnumerable<Link> links, CancellationToken cancellation)
    {
        var opening = links.Select(async link => (link, await LinkProbe.OpenAsync(network[link], cancellation)));
        return new LinkProbes(network, await Task.WhenAll(opening));
    }

    /// <summary>Sends bytes through every link. Returns the results in the order of the links.</summary>
    /// <param name="patienceMs">How long to wait in addition to the delay of the current packet fault, milliseconds.</param>
    public Task<ProbeResult[]> SendAsync(int bytes, int patienceMs, CancellationToken cancellation) =>
        Task.WhenAll(probes.Select(each =>
        {
            var shape = network.ShapeOf(each.Link);
            var patience = TimeSpan.FromMilliseconds(patienceMs + shape.SlowestMs + shape.LineMs(bytes));
            return each.Probe.SendAsync(bytes, patience, cancellation);
        }));

    /// <summary>Waits for fast deliveries on every link. Returns the last result of each, and whether it was fast.</summary>
    /// <param name="underMs">The limit for a fast delivery, in addition to the delay of the current packet fault, milliseconds.</param>
    /// <param name="inARow">How many fast deliveries in a row are required.</param>
    public async Task<(ProbeResult Seen, bool IsFast)[]> SeekAsync(int bytes, double underMs, int inARow, CancellationToken cancellation) =>
        await Task.WhenAll(probes.Select(async each =>
        {
            var shape = network.ShapeOf(each.Link);
            var limitMs = underMs + shape.SlowestMs + shape.LineMs(bytes);
            var seen = await each.Probe.SeekAsync(bytes, limitMs, inARow, SeekTimeout, cancellation);
            return (seen, seen is ProbeResult.Delivered && seen.Ms < limitMs);
        }));

    public void Dispose()
    {
        foreach (var (_, probe) in probes)
            probe.Dispose();
    }
}
