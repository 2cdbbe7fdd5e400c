using System.Collections.Concurrent;
using System.Net;
using RaftTorture.Linux.Firewall;
using RaftTorture.Linux.Namespaces;

namespace RaftTorture.Linux.LinkProbes;

/// <summary>The networks from which probes are sent: those of the nodes, and substitutes for those of dead nodes.</summary>
internal sealed class NodeNetworks : IAsyncDisposable
{
    private const int MaxTries = 3;

    private readonly Dictionary<string, string> _paths = [];
    private readonly Dictionary<string, IPAddress> _addresses = [];
    private readonly List<SubstituteNetwork> _substitutes = [];
    private readonly List<string> _absent = [];
    private readonly ConcurrentBag<Socket> _sockets = [];

    private NodeNetworks()
    {
    }

    /// <summary>The nodes whose network was found or substituted, with their addresses.</summary>
    public IReadOnlyDictionary<string, IPAddress> Addresses => _addresses;

    /// <summary>The nodes that are on this machine, so that sockets can be opened in their networks.</summary>
    public IEnumerable<string> Local => _paths.Keys;

    /// <summary>The nodes without a network or a substitute.</summary>
    public ImmutableArray<string> Absent => [.. _absent];

    /// <summary>
    /// Calls a function with the networks of nodes. A node that exits meanwhile takes its network with it; the call is then repeated with a
    /// substitute.
    /// </summary>
    /// <exception cref="KernelException">A network disappeared in every attempt.</exception>
    public static async Task<T> UseAsync<T>(IReadOnlyList<ProbedNode> nodes, Func<NodeNetworks, Task<T>> useAsync, CancellationToken cancellation)
    {
        for (var tries = 1; ; tries++)
        {
            await using var networks = new NodeNetworks();
            foreach (var node in nodes)
                await networks.AddAsync(node, cancellation);
            try
            {
                return await useAsync(networks);
            }
            catch (Exception gone) when (gone is KernelException or SocketException && tries < MaxTries)
            {
                // Try again.
            }
            catch (SocketException gone)
            {
                throw new KernelException($"a node's network disappeared while it was probed: {gone.Message}", gone);
            }
        }
    }

    /// <summary>Creates a socket in the network of a node, bound to its address. It is closed with these networks.</summary>
    /// <exception cref="KernelException">The network is gone.</exception>
    /// <exception cref="SocketException">The network does not have this address. It may belong to another process that reused the id of a dead one.</exception>
    public Socket Open(string node, SocketType type) => Bind(_paths[node], _addresses[node], type);

    public async ValueTask DisposeAsync()
    {
        foreach (var socket in _sockets)
            socket.Dispose();
        foreach (var substitute in _substitutes)
            await substitute.DisposeAsync();
    }

    private async Task AddAsync(ProbedNode node, CancellationToken cancellation)
    {
        var address = IPAddress.Parse(node.Address);
        try
        {
            if (node.EchoPort is null)
                _paths[node.Node] = Exists(node.Namespace, address) ? node.Namespace : await SubstituteAsync(node, cancellation);
            _addresses[node.Node] = address;
        }
        catch (KernelException)
        {
            _absent.Add(node.Node);
        }
    }

    private async Task<string> SubstituteAsync(ProbedNode node, CancellationToken cancellation)
    {
        var substitute = await SubstituteNetwork.MakeAsync(node.Address, cancellation);
        _substitutes.Add(substitute);
        return substitute.Path;
    }

    private bool Exists(string path, IPAddress address)
    {
        try
        {
            Bind(path, address, SocketType.Dgram).Dispose();
            return true;
        }
        catch (Exception gone) when (gone is KernelException or SocketException)
        {
            return false;
        }
    }

    private Socket Bind(string path, IPAddress address, SocketType type)
    {
        var socket = NamespaceThread.Do(path, () => new Socket(AddressFamily.InterNetwork, type, ProtocolType.Unspecified));
        _sockets.Add(socket);
        socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.TypeOfService, FirewallText.ProbeDscp << 2);
        socket.Bind(new IPEndPoint(address, 0));
        return socket;
    }
}
