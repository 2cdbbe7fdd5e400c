using System.Net;
using System.Text.Json.Nodes;
using RaftTorture.Linux.Namespaces;
using RaftTorture.Linux.Programs;

namespace RaftTorture.Linux.LinkProbes;

/// <summary>
/// A network with the address of a dead node, on the same bridge. A container's network disappears with the container. Faults apply to addresses, so links of
/// dead nodes can be probed through the substitute.
/// </summary>
/// <remarks>
/// It uses the node's MAC address if the machine still knows it, and announces its own otherwise. It must be removed before the node returns, which must then
/// announce itself: see <see cref="AnnounceAddress"/>. The default route covers networks larger than /24.
/// </remarks>
internal sealed class SubstituteNetwork : IAsyncDisposable
{
    private static readonly TimeSpan ArrivalTimeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    private readonly OwnKernel _programs = new();
    private readonly TemporaryNetNamespace _namespace = new();
    private readonly string _device = $"rts{Guid.NewGuid():n}"[..14];

    private SubstituteNetwork()
    {
    }

    public string Path => _namespace.Path;

    /// <exception cref="KernelException">The network cannot be created, for example because no bridge leads to the address.</exception>
    public static async Task<SubstituteNetwork> MakeAsync(string address, CancellationToken cancellation)
    {
        var substitute = new SubstituteNetwork();
        try
        {
            await substitute.ConnectAsync(address, cancellation);
            return substitute;
        }
        catch
        {
            await substitute.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        // The namespace would remove the interface only some time later, but the address must be free at once.
        await _programs.AskAsync(new RunProgram("ip", ["link", "del", _device]), CancellationToken.None);
        _namespace.Dispose();
    }

    private async Task ConnectAsync(string address, CancellationToken cancellation)
    {
        var route = Json(await _programs.DemandAsync("ip", ["-json", "route", "get", address], null, cancellation));
        var bridge = (string?)route?["dev"] ?? throw new KernelException($"there is no route to {address}");
        var neighbour = Json(await _programs.DemandAsync("ip", ["-json", "neigh", "show", "to", address, "dev", bridge], null, cancellation));
        var hardware = (string?)neighbour?["lladdr"] is { } known ? $"address {known} " : "";
        await _programs.DemandAsync(
            "ip",
            ["-batch", "-"],
            $"link add {_device} type veth peer name eth0 {hardware}netns {_namespace.Path}\nlink set {_device} master {bridge} up\n",
            cancellation);
        await InsideAsync($"addr add {address}/24 dev eth0\nlink set lo up\nlink set eth0 up\nroute add default dev eth0\n", cancellation);
        await AnnounceAsync(IPAddress.Parse(address), IPAddress.Parse((string?)route?["prefsrc"] ?? throw new KernelException($"{bridge} has no address")), cancellation);
    }

    /// <summary>Sends datagrams until the machine receives one. Before that, a failed probe would prove nothing.</summary>
    /// <remarks>Sending triggers an ARP request, from which all neighbours learn the new MAC address.</remarks>
    private async Task AnnounceAsync(IPAddress address, IPAddress machine, CancellationToken cancellation)
    {
        using var receiver = Bind(machine);
        using var sender = NamespaceThread.Do(Path, () => Bind(address));
        for (var start = Stopwatch.GetTimestamp(); receiver.Available == 0; await Task.Delay(PollInterval, cancellation))
        {
            if (Stopwatch.GetElapsedTime(start) > ArrivalTimeout)
                throw new KernelException($"probe packets sent in place of the dead node {address} do not arrive");
            sender.SendTo([0], receiver.LocalEndPoint!);
        }
    }

    private static Socket Bind(IPAddress address)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        socket.Bind(new IPEndPoint(address, 0));
        return socket;
    }

    private Task<string> InsideAsync(string batch, CancellationToken cancellation) =>
        _programs.DemandAsync("nsenter", [$"--net={_namespace.Path}", "ip", "-batch", "-"], batch, cancellation);

    private static JsonNode? Json(string printed) => (JsonNode.Parse(printed.Length == 0 ? "[]" : printed) as JsonArray)?.FirstOrDefault();
}

/// <summary>Tells the neighbours of a started node its MAC address.</summary>
/// <remarks>
/// Otherwise they would send to the address that its predecessor or a <see cref="SubstituteNetwork"/> had, for up to 45 s, unless the node itself contacts
/// somebody. A node that waits to be added to a cluster does not.
/// </remarks>
/// <param name="Namespace">The path of its network namespace.</param>
/// <param name="Neighbour">Any other address of its network. The ARP request for it reaches all neighbours, whether or not it is in use.</param>
internal sealed record AnnounceAddress(string Namespace, string Neighbour) : KernelCommand
{
    private const int DiscardPort = 9;

    protected override void Perform(KernelServices services)
    {
        try
        {
            using var socket = NamespaceThread.Do(Namespace, () => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp));
            socket.SendTo([0], new IPEndPoint(IPAddress.Parse(Neighbour), DiscardPort));
        }
        catch (Exception ended) when (ended is KernelException or SocketException)
        {
            // The node has already exited, and its network is gone.
        }
    }
}
