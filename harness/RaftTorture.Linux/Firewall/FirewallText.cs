namespace RaftTorture.Linux.Firewall;

/// <summary>The commands for <c>nft</c>. Each line is a transaction, so it applies to all packets from the same moment on.</summary>
/// <remarks>
/// Rules belong to the bridge family and match addresses, so they survive restarts of nodes and need nothing inside them. A packet is checked three times: when
/// it enters the bridge, before any delay; when it leaves, for what was delayed meanwhile; and when the machine itself sends it, for duplicates. The kernel
/// removes tables with an owner when the owning process ends.
/// On a machine that is itself a node (<see cref="HostRules"/>), the same sets are checked once, when a packet is delivered.
/// </remarks>
internal static class FirewallText
{
    public const string PacketsRule = "packets";
    public const string RequestsRule = "requests";
    public const string NodesRule = "nodes";

    /// <summary>The code point that probes carry, so that the packets of the nodes can be counted. It is one for local use.</summary>
    public const int ProbeDscp = 7;

    private const string Pair = "type ipv4_addr . ipv4_addr;";

    /// <summary>The hook priority. It runs before <c>br_netfilter</c>, which passes packets to the queue at priority 0.</summary>
    private const int BeforeQueue = -200;

    /// <summary>The family of the table that drops packets.</summary>
    public static string DropFamily(HostRules? host) => host is null ? "bridge" : "inet";

    public static string CreateDrops(string table, HostRules? host = null)
    {
        var drops = $"{DropFamily(host)} {table}";
        string[] hooks = host is not null ? [Hook(drops, "entering", "input")] :
        [
            Hook(drops, "entering", "prerouting"),
            Hook(drops, "leaving", "forward"),
            Hook(drops, "sending", "output"),
            $"add rule {drops} sending ip saddr . ip daddr @cut_copies drop",
        ];
        return Line(
        [
            $"add table {drops} {{ flags owner; }}",
            $"add set {drops} cut {{ {Pair} }}",
            $"add set {drops} cut_requests {{ type ipv4_addr . ipv4_addr . inet_service; }}",
            $"add set {drops} cut_copies {{ {Pair} }}",
            $"add chain {drops} judge",
            .. Spare(drops, host),
            CountNodePackets(drops, "ip saddr . ip daddr @cut"),
            CountNodePackets(drops, "ip saddr . ip daddr . tcp dport @cut_requests"),
            $"add rule {drops} judge ip saddr . ip daddr @cut counter drop comment \"{PacketsRule}\"",
            $"add rule {drops} judge ip saddr . ip daddr . tcp dport @cut_requests counter drop comment \"{RequestsRule}\"",
            .. hooks,
        ]);
    }

    /// <summary>
    /// Creates the table that resets connections. It belongs to the ip family and sees bridged packets through <c>br_netfilter</c>, because many kernels cannot
    /// reject packets in the bridge family.
    /// </summary>
    /// <remarks>A host accepts incoming resets, because those of the other host arrive over the same cut link.</remarks>
    public static string CreateResets(string table, HostRules? host = null) => Line(
    [
        $"add table ip {table} {{ flags owner; }}",
        $"add set ip {table} cut_resets {{ {Pair} }}",
        $"add chain ip {table} judge {{ type filter hook {(host is null ? "forward" : "input")} priority {BeforeQueue}; policy accept; }}",
        .. Spare($"ip {table}", host),
        .. host is null ? [] : (string[])[$"add rule ip {table} judge tcp flags & rst == rst accept"],
        CountNodePackets($"ip {table}", "ip saddr . ip daddr @cut_resets"),
        $"add rule ip {table} judge ip saddr . ip daddr @cut_resets meta l4proto tcp reject with tcp reset",
        $"add rule ip {table} judge ip saddr . ip daddr @cut_resets drop",
    ]);

    /// <summary>Replaces all blocked links.</summary>
    /// <param name="hasResets">Whether the table that resets connections exists.</param>
    public static string Change(string table, Cuts cuts, bool hasResets, HostRules? host = null) => Line(
    [
        .. Refill($"{DropFamily(host)} {table} cut", cuts.Packets, PairText),
        .. Refill(
            $"{DropFamily(host)} {table} cut_requests",
            cuts.Requests,
            pair => $"{PairText(pair)} . {cuts.OtherPeerPorts.GetValueOrDefault(pair.Target, cuts.PeerPort)}"),
        .. Refill($"{DropFamily(host)} {table} cut_copies", cuts.Resets, PairText),
        .. hasResets ? Refill($"ip {table} cut_resets", cuts.Resets, PairText) : [],
    ]);

    /// <summary>Lists all sets and counters, one per line.</summary>
    /// <remarks>Whole tables are not listed: <c>nft</c> 1.0.6 does not know the name of their flag and prints uninitialized memory instead.</remarks>
    public static IReadOnlyList<string> List(string table, bool hasResets, HostRules? host = null) =>
    [
        $"list set {DropFamily(host)} {table} cut",
        $"list set {DropFamily(host)} {table} cut_requests",
        $"list set {DropFamily(host)} {table} cut_copies",
        $"list chain {DropFamily(host)} {table} judge",
        .. hasResets ? [$"list set ip {table} cut_resets", $"list chain ip {table} judge"] : Array.Empty<string>(),
    ];

    /// <summary>Lists all sets of a family. This works even if there are none.</summary>
    public static string ListSets(string family) => $"list sets {family}";

    private static string CountNodePackets(string table, string match) =>
        $"add rule {table} judge {match} ip dscp != {ProbeDscp} counter comment \"{NodesRule}\"";

    private static string Hook(string table, string chain, string hook) =>
        $"add chain {table} {chain} {{ type filter hook {hook} priority {BeforeQueue}; policy accept; }}; "
        + $"add rule {table} {chain} jump judge";

    /// <summary>
    /// The rules that exempt a host's spared ports. Accepting a packet ends only this chain, so the machine's own firewall still sees it.
    /// </summary>
    private static IEnumerable<string> Spare(string table, HostRules? host) =>
        from spared in host?.Spared ?? []
        let side = spared.IsSource ? 's' : 'd'
        select $"add rule {table} judge ip {side}addr {spared.Address} {spared.Protocol} {side}port {spared.Port} accept";

    private static string[] Refill(string set, ImmutableArray<AddressPair> pairs, Func<AddressPair, string> element) =>
        pairs.IsEmpty
            ? [$"flush set {set}"]
            : [$"flush set {set}", $"add element {set} {{ {string.Join(", ", pairs.Distinct().Select(element))} }}"];

    private static string PairText(AddressPair pair) => $"{pair.Source} . {pair.Target}";

    private static string Line(params IEnumerable<string> commands) => string.Join("; ", commands);
}
