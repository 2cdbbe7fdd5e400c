using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Worlds.Local.Network;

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
