using System.Net.NetworkInformation;
using System.Net.Sockets;
using DotNet.Testcontainers.Builders;
using RaftTorture.Linux.Sysctls;

namespace RaftTorture.Docker.Networks;

/// <summary>The cluster's network: a bridge, if possible without a route to other networks.</summary>
internal sealed record ClusterNetwork(string Name, Subnet Subnet, NodeReach NodeReach)
{
    private const int MostTries = 64;

    /// <summary>Creates the network with the first free subnet.</summary>
    /// <param name="publishesPorts">Whether the user's container publishes ports, which an internal network does not allow.</param>
    /// <exception cref="ClusterException">No subnet is free.</exception>
    /// <exception cref="DockerApiException">The engine refuses for another reason.</exception>
    public static async Task<ClusterNetwork> CreateAsync(
        ContainerEngine engine, NodeReach nodeReach, bool publishesPorts, RunLabels labels, CancellationToken cancellation)
    {
        var name = $"{labels.Prefix}-net";
        DockerApiException? last = null;
        foreach (var subnet in Subnet.From(Random.Shared.Next(256)).Where(each => !each.IsOnThisMachine).Take(MostTries))
        {
            try
            {
                await new NetworkBuilder().In(engine, labels.All).WithName(name).WithCreateParameterModifier(Complete).Build().CreateAsync(cancellation);
                return new ClusterNetwork(name, subnet, nodeReach);
            }
            catch (DockerApiException taken) when (IsTaken(taken))
            {
                last = taken;
            }

            void Complete(NetworksCreateParameters create)
            {
                create.Internal = !publishesPorts && CanBeInternal(engine, nodeReach);
                create.IPAM = new IPAM { Config = [new IPAMConfig { Subnet = $"{subnet}", Gateway = $"{subnet.Gateway}" }] };
            }
        }

        throw NoSubnet(last);
    }

    public static ClusterException NoSubnet(Exception? last) =>
        new("no subnet of 198.18.0.0/16 is free for the cluster's network: run raft-torture clean, or docker network prune", last);

    /// <summary>Checks that this machine can reach the nodes' addresses. It has an address on the bridge as soon as a node runs.</summary>
    /// <exception cref="ClusterException">The addresses cannot be reached.</exception>
    public void DemandReach(ContainerEngine engine)
    {
        if (NodeReach is NodeReach.Direct && !Subnet.IsOnThisMachine)
            throw new ClusterException($"the containers of the engine at {engine.Endpoint.OriginalString} cannot be reached from here by their addresses: run the harness on the Linux machine that runs the engine");
    }

    /// <remarks>Podman gives the bridge of an internal network no address, so this machine could not reach the nodes. And engines publish no ports of internal networks.</remarks>
    private static bool CanBeInternal(ContainerEngine engine, NodeReach nodeReach) => nodeReach is NodeReach.Direct && !engine.IsPodman;

    /// <summary>
    /// Whether the engine refused a subnet because it is taken. Docker reports that pools overlap, and Podman that the subnet is in use.
    /// </summary>
    private static bool IsTaken(DockerApiException refusal) =>
        refusal.Message.Contains("overlap", StringComparison.OrdinalIgnoreCase) || refusal.Message.Contains("already used", StringComparison.OrdinalIgnoreCase)
        || refusal.Message.Contains("being used", StringComparison.OrdinalIgnoreCase);
}

/// <summary>A /24 subnet from 198.18.0.0/15, which RFC 2544 reserves for benchmarks, so no real network uses it.</summary>
/// <param name="Third">The third byte of <c>198.18.x.0/24</c>.</param>
internal sealed record Subnet(byte Third)
{
    private const int FirstNode = 11;

    /// <summary>The maximum number of nodes in a cluster.</summary>
    public const int Room = 254 - FirstNode;

    /// <summary>The engine's address on the bridge.</summary>
    public IPAddress Gateway => Address(1);

    public IPAddress AddressOf(int node) => Address((byte)(FirstNode + node));

    /// <summary>True if this machine has an address in this subnet.</summary>
    public bool IsOnThisMachine => AddressesOfThisMachine().Any(Contains);

    /// <summary>All subnets, starting at the given index, so that runs that start together try different ones.</summary>
    public static IEnumerable<Subnet> From(int place) => Enumerable.Range(0, 256).Select(step => new Subnet((byte)(place + step)));

    public override string ToString() => $"198.18.{Third}.0/24";

    private IPAddress Address(byte last) => new([198, 18, Third, last]);

    private bool Contains(IPAddress address) => address.GetAddressBytes() is [198, 18, var third, _] && third == Third;

    private static IEnumerable<IPAddress> AddressesOfThisMachine() =>
        from each in NetworkInterface.GetAllNetworkInterfaces()
        from address in each.GetIPProperties().UnicastAddresses
        where address.Address.AddressFamily == AddressFamily.InterNetwork
        select address.Address;
}

/// <summary>
/// Makes TCP connections survive a partition and recover soon after it. TCP doubles its retransmission timeout, so after a partition of a minute it
/// could stay silent for another minute. That would measure the kernel's recovery, not the system's.
/// </summary>
internal static class TcpRetrySettings
{
    private const string LongestPause = "net.ipv4.tcp_rto_max_ms";
    private const string Tries = "net.ipv4.tcp_retries2";

    /// <summary>The settings for a node's network namespace; empty if the kernel has no limit for the timeout, because more retries alone would only prolong the silence.</summary>
    public static async Task<ImmutableSortedDictionary<string, string>> SysctlsAsync(IKernel kernel, CancellationToken cancellation)
    {
        var none = ImmutableSortedDictionary<string, string>.Empty;
        var hasLimit = await kernel.AskAsync(new ReadSysctl(LongestPause), cancellation) != "";
        return hasLimit ? none.Add(LongestPause, "1000").Add(Tries, "100") : none;
    }
}
