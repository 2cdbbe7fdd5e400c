using System.Text.Json;
using System.Text.Json.Nodes;

namespace RaftTorture.Linux.Firewall;

/// <summary>Replaces all blocked links.</summary>
internal sealed record ApplyCuts(Cuts Cuts) : KernelRequest<FirewallState>
{
    protected override Task<FirewallState> PerformAsync(KernelServices services, CancellationToken cancellation) =>
        services.Get<FirewallService>().ApplyAsync(Cuts, cancellation);
}

/// <summary>Reads what the firewall blocks, and its packet counters.</summary>
internal sealed record ReadFirewall : KernelRequest<FirewallState>
{
    protected override Task<FirewallState> PerformAsync(KernelServices services, CancellationToken cancellation) =>
        services.Get<FirewallService>().ReadAsync(cancellation);
}

/// <summary>Creates a firewall to test whether that is possible, and removes it.</summary>
internal sealed record TryFirewall : KernelTrial
{
    protected override async Task<string> TryAsync(KernelServices services, CancellationToken cancellation)
    {
        await using var firewall = new FirewallService { Host = services.Get<FirewallService>().Host };
        await firewall.ReadAsync(cancellation);
        return firewall.Host is null ? "nftables, one table of family bridge" : "nftables, on the input of each host";
    }

    protected override string RemedyFor(string failure) =>
        "apt-get install nftables, on Linux 5.12 or later with CONFIG_NF_TABLES_BRIDGE, as root or in a user namespace";
}

/// <summary>All blocked links. The whole partition is one value, so that it starts and ends atomically.</summary>
/// <param name="Packets">Directions in which every packet is dropped.</param>
/// <param name="Requests">Directions in which packets to the peer port are dropped. Replies to requests from the other side still pass.</param>
/// <param name="Resets">Directions in which TCP connections are reset.</param>
/// <param name="PeerPort">The port on which nodes accept requests of their peers.</param>
internal sealed record Cuts(
    ImmutableArray<AddressPair> Packets, ImmutableArray<AddressPair> Requests, ImmutableArray<AddressPair> Resets, int PeerPort)
{
    public static readonly Cuts None = new([], [], [], 0);

    /// <summary>The peer ports that differ from <see cref="PeerPort"/>, by address.</summary>
    public ImmutableSortedDictionary<string, int> OtherPeerPorts { get; init; } = ImmutableSortedDictionary<string, int>.Empty;

    /// <summary>The number of elements in the firewall's sets. A reset direction is in two sets: one resets, the other drops duplicated packets.</summary>
    public int Elements => Packets.Distinct().Count() + Requests.Distinct().Count() + (2 * Resets.Distinct().Count());
}

/// <summary>The rules of a machine that is itself a node, not the bridge between nodes. They act on what it receives.</summary>
/// <param name="Spared">Traffic between the machines that is exempt from all faults.</param>
internal sealed record HostRules(ImmutableArray<SparedPort> Spared);

/// <summary>Packets from or to a port of a machine.</summary>
/// <param name="Protocol"><c>tcp</c> or <c>udp</c>.</param>
/// <param name="IsSource">Whether the packets come from that port, or else go to it.</param>
internal sealed record SparedPort(string Address, string Protocol, int Port, bool IsSource);

/// <summary>One direction between two nodes, as a pair of IPv4 addresses.</summary>
internal readonly record struct AddressPair(string Source, string Target)
{
    public override string ToString() => $"{Source} > {Target}";
}

/// <summary>The state of the firewall as the kernel reports it.</summary>
/// <param name="Elements">Pairs of addresses in all sets.</param>
/// <param name="DroppedPackets">Packets dropped since the firewall was created.</param>
/// <param name="StoppedPackets">Packets other than probes that were dropped or reset since then.</param>
internal sealed record FirewallState(int Elements, long DroppedPackets, long StoppedPackets)
{
    /// <summary>How long the change took, milliseconds; 0 if the state was only read.</summary>
    public double TookMs { get; init; }

    /// <summary>Parses the sets and chains that <c>nft -j</c> printed.</summary>
    /// <exception cref="JsonException">The text is not such output.</exception>
    public static FirewallState Parse(params IEnumerable<string> answers)
    {
        var entries = answers.SelectMany(answer => JsonNode.Parse(answer)?["nftables"]?.AsArray() ?? []).ToList();
        return new FirewallState(
            entries.Sum(entry => entry?["set"]?["elem"]?.AsArray().Count ?? 0),
            Count(FirewallText.PacketsRule) + Count(FirewallText.RequestsRule),
            Count(FirewallText.NodesRule));

        long Count(string rule) => entries.Select(entry => entry?["rule"]).Where(found => (string?)found?["comment"] == rule).Sum(PacketsOf);
    }

    private static long PacketsOf(JsonNode? rule) =>
        rule?["expr"]?.AsArray().Sum(part => (long?)part?["counter"]?["packets"] ?? 0) ?? 0;
}
