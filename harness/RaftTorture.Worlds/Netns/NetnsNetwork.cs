using System.Globalization;
using RaftTorture.Linux.Namespaces;
using RaftTorture.Linux.Programs;

namespace RaftTorture.Worlds.Netns;

/// <summary>A network namespace for each node, and what connects them.</summary>
internal interface INodeNetwork : IDisposable
{
    /// <summary>The variables that <see cref="Wrap"/> sets, as <c>NAME=value</c>, for a node that inherits none.</summary>
    IEnumerable<string> Environment => [];

    IPAddress AddressOf(int index);

    /// <summary>The path of a node's namespace.</summary>
    string NamespaceOf(string node);

    /// <summary>The path under which a node is told to find its data directory.</summary>
    string DataPathOf(int index, string directory) => directory;

    /// <summary>Wraps a node's command in whatever this network needs to start it.</summary>
    string[] Wrap(string node, DataPaths data, string[] command) => command;

    void Started(string node, int pid)
    {
    }

    /// <exception cref="KernelException">The network cannot be created.</exception>
    Task MakeAsync(CancellationToken cancellation);

    /// <summary>Removes what would outlast the namespaces, which disappear with their last process.</summary>
    /// <exception cref="KernelException">A complete network could not be removed.</exception>
    Task RemoveAsync() => Task.CompletedTask;
}

/// <summary>A bridge in the current network namespace, and a namespace connected to it for each node.</summary>
/// <remarks>
/// The addresses are from the range for benchmark tests (RFC 2544). No other network is reachable from here, so concurrent runs can use the same addresses.
/// </remarks>
internal sealed class NetnsNetwork(IKernel kernel, IReadOnlyList<string> nodes) : INodeNetwork
{
    /// <summary>Limited by the addresses in the subnet.</summary>
    public const int MostNodes = 254 - FirstAddress + 1;

    private const string Bridge = "rt-br0";
    private const string Subnet = "198.18.100";
    private const int FirstAddress = 11;

    private static readonly IPAddress BridgeAddress = IPAddress.Parse($"{Subnet}.1");

    private readonly Dictionary<string, TemporaryNetNamespace> _namespaces = [];
    private readonly Dictionary<int, IPAddress> _changedAddresses = [];
    private bool _isWhole;

    public IPAddress AddressOf(int index) =>
        _changedAddresses.GetValueOrDefault(index) ?? IPAddress.Parse($"{Subnet}.{FirstAddress + index}");

    public string NamespaceOf(string node) => _namespaces[node].Path;

    public async Task MakeAsync(CancellationToken cancellation)
    {
        foreach (var node in nodes)
            _namespaces[node] = new TemporaryNetNamespace();
        await IpAsync("ip", [], [.. BridgeLines(), .. nodes.SelectMany(LinkLines)], cancellation);
        await Task.WhenAll(nodes.Select((node, index) => IpInAsync(node, NodeLines(index), cancellation)));
        _isWhole = true;
    }

    /// <summary>Replaces the address of a node by an unused one below those of the nodes. The old one becomes unreachable.</summary>
    public async Task<IPAddress> ChangeAddressAsync(int index, CancellationToken cancellation)
    {
        var old = AddressOf(index);
        var fresh = _changedAddresses[index] = Enumerable.Range(2, FirstAddress - 2).Select(host => IPAddress.Parse($"{Subnet}.{host}"))
            .First(address => !_changedAddresses.ContainsValue(address));
        await IpAsync("ip", [], Neighbours(Bridge), cancellation);
        await Task.WhenAll(nodes.Select((node, each) =>
            IpInAsync(node, each == index ? [$"addr del {old}/24 dev eth0", .. NodeLines(index)] : Neighbours("eth0"), cancellation)));
        return fresh;

        string[] Neighbours(string device) => [$"neigh del {old} dev {device}", StaticArp.Entry(device, fresh)];
    }

    public async Task RemoveAsync()
    {
        var lines = nodes.Select((_, index) => $"link del {PortOf(index)}").Append($"link del {Bridge}");
        var end = await kernel.AskAsync(new RunProgram("ip", ["-force", "-batch", "-"], Joined(lines)), CancellationToken.None);
        if (end.Code != 0 && _isWhole)
            throw new KernelException($"the network could not be removed: {end.Error}");
    }

    public void Dispose()
    {
        foreach (var one in _namespaces.Values)
            one.Dispose();
        _namespaces.Clear();
    }

    private static string[] BridgeLines() =>
    [
        "link set lo up",
        $"link add {Bridge} address {StaticArp.MacOf(BridgeAddress)} type bridge",
        $"addr add {BridgeAddress}/24 dev {Bridge}",
        $"link set {Bridge} up",
    ];

    private IEnumerable<string> LinkLines(string node, int index) =>
    [
        $"link add {PortOf(index)} type veth peer name eth0 netns {NamespaceOf(node)}",
        $"link set {PortOf(index)} master {Bridge} up",
        StaticArp.Entry(Bridge, AddressOf(index)),
    ];

    private string[] NodeLines(int index) =>
    [
        "link set lo up",
        $"addr add {AddressOf(index)}/24 dev eth0",
        $"link set eth0 address {StaticArp.MacOf(AddressOf(index))} up",
        StaticArp.Entry("eth0", BridgeAddress),
        .. Enumerable.Range(0, nodes.Count).Where(peer => peer != index).Select(peer => StaticArp.Entry("eth0", AddressOf(peer))),
    ];

    private static string PortOf(int index) => string.Create(CultureInfo.InvariantCulture, $"rt-v{index + 1}");

    private Task<string> IpInAsync(string node, string[] lines, CancellationToken cancellation) =>
        IpAsync("nsenter", [$"--net={NamespaceOf(node)}", "ip"], lines, cancellation);

    private Task<string> IpAsync(string program, string[] before, IReadOnlyList<string> lines, CancellationToken cancellation) =>
        kernel.DemandAsync(program, [.. before, "-batch", "-"], Joined(lines), cancellation);

    private static string Joined(IEnumerable<string> lines) => string.Join('\n', lines) + "\n";
}

/// <summary>The data directory of a node, without symbolic links.</summary>
/// <param name="Here">The path as the harness sees it.</param>
/// <param name="ForNode">The path as the node sees it, which differs in an image; empty if the image has no data directory.</param>
internal readonly record struct DataPaths(string Here, string ForNode);
