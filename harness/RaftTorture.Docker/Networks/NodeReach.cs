using System.Net.Sockets;
using RaftTorture.Linux.Ports;

namespace RaftTorture.Docker.Networks;

/// <summary>How the harness connects to nodes in containers.</summary>
internal closed record NodeReach
{
    /// <summary>The harness connects to the nodes' own addresses, because it is in the network of the engine's machine.</summary>
    internal sealed record Direct : NodeReach;

    /// <summary>
    /// The harness connects through published ports, because the engine is on another or a virtual machine, or the harness is in its own
    /// network namespace.
    /// </summary>
    /// <param name="Host">The address of the engine's machine. The ports are published on no other, because nodes have no TLS.</param>
    internal sealed record Published(string Host) : NodeReach
    {
        public string Notice => $"the nodes are reached by ports that the engine publishes on {Host}: their own addresses cannot be reached from here";
    }

    /// <param name="kernel">The engine's machine.</param>
    public static async Task<NodeReach> FindAsync(Uri engine, IKernel kernel, CancellationToken cancellation) =>
        await kernel.AskAsync(new WhichNetwork(), cancellation) == NetworkIdentity.Own()
            ? new Direct()
            : new Published($"{await AddressOfAsync(engine, cancellation)}");

    /// <summary>An engine in a virtual machine with a local socket also publishes ports locally.</summary>
    private static async Task<IPAddress> AddressOfAsync(Uri engine, CancellationToken cancellation)
    {
        if (EngineEndpoint.IsLocal(engine) || engine.IsLoopback)
            return IPAddress.Loopback;
        var addresses = await Dns.GetHostAddressesAsync(engine.IdnHost, cancellation);
        return addresses.OrderBy(address => address.AddressFamily != AddressFamily.InterNetwork).First();
    }

    /// <summary>Finds fixed published ports for each node; null for nodes that are reached by their address.</summary>
    /// <param name="kernel">The kernel of the engine's machine.</param>
    /// <param name="nodes">How many nodes there are.</param>
    /// <param name="ports">The ports that each node serves.</param>
    /// <exception cref="KernelException">Not enough ports are free.</exception>
    public async Task<IReadOnlyList<PublishedPorts?>> ReserveAsync(IKernel kernel, int nodes, ImmutableArray<int> ports, CancellationToken cancellation)
    {
        if (this is not Published { Host: var host })
            return new PublishedPorts?[nodes];
        var free = await kernel.AskAsync(new FindFreePorts(nodes * ports.Length, Random.Shared.Next(ushort.MaxValue)), cancellation);
        return [.. free.Chunk(ports.Length).Select(chunk => new PublishedPorts(host, ports.Zip(chunk).ToImmutableSortedDictionary(pair => pair.First, pair => pair.Second)))];
    }
}
