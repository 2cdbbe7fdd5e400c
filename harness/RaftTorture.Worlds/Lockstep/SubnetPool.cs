using RaftTorture.Linux;

namespace RaftTorture.Worlds.Lockstep;

/// <summary>Leases /24 subnets of the benchmark range (RFC 2544) to the clusters that run side by side in one process.</summary>
/// <remarks>A returned subnet is reused last, so that a late client of the old cluster is unlikely to reach a new one.</remarks>
internal sealed class SubnetPool
{
    public const int Size = 256;

    private readonly ConcurrentQueue<string> _free = new(Enumerable.Range(1, Size).Select(number => $"198.19.{number % Size}"));
    private readonly HashSet<string> _seeded = [];

    /// <returns>The first three bytes of its addresses, such as <c>198.19.7</c>.</returns>
    /// <exception cref="KernelException">All subnets are leased.</exception>
    public string Lease() =>
        _free.TryDequeue(out var subnet) ? subnet : throw new KernelException($"all {Size} subnets for clusters are in use");

    /// <summary>Waits for the subnet that belongs to a seed, because nodes derive their ids from their addresses.</summary>
    public string Lease(long seed)
    {
        var subnet = $"198.18.{(ulong)seed % Size}";
        lock (_seeded)
        {
            while (!_seeded.Add(subnet))
                Monitor.Wait(_seeded);
        }

        return subnet;
    }

    /// <summary>Ends a lease. The cluster must have closed its sockets.</summary>
    public void Return(string subnet)
    {
        lock (_seeded)
        {
            if (_seeded.Remove(subnet))
                Monitor.PulseAll(_seeded);
            else
                _free.Enqueue(subnet);
        }
    }
}
