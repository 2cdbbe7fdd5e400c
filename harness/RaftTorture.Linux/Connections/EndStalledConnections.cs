using RaftTorture.Linux.Namespaces;
using RaftTorture.Linux.Programs;

namespace RaftTorture.Linux.Connections;

/// <summary>
/// Ends connections that were cut, once their links are healed, unless TCP will retry soon by itself. TCP doubles its retransmission timeout after each
/// failure, up to two minutes. Without this request the time until nodes reconnect would depend on the kernel.
/// </summary>
/// <remarks>
/// Uses <c>ss -K</c>. A kernel without CONFIG_INET_DIAG_DESTROY ends no connection and reports no error, so the result counts those that ended.
/// </remarks>
/// <param name="Nodes">The nodes and the peers that they were cut off from.</param>
internal sealed record EndStalledConnections(ImmutableArray<DisconnectedNode> Nodes) : KernelRequest<ConnectionsEnded>
{
    /// <summary>
    /// Limits the request to connections from or to these ports, for a machine that has other connections too; empty for all.
    /// </summary>
    public ImmutableArray<int> Ports { get; init; } = [];

    private const string LongestPause = "/proc/sys/net/ipv4/tcp_rto_max_ms";

    /// <summary>The value that <c>TcpRetrySettings</c> sets where the kernel has the setting.</summary>
    private const int ShortPauseMs = 1000;

    /// <summary>Whether connections may stay silent long after a heal.</summary>
    /// <param name="longestPauseMs">The kernel's maximum retransmission timeout. Null if the kernel has no such setting; the maximum is then two
    /// minutes.</param>
    public static bool MayBeStuck(string? longestPauseMs) =>
        longestPauseMs is null || int.Parse(longestPauseMs, CultureInfo.InvariantCulture) > ShortPauseMs;

    protected override async Task<ConnectionsEnded> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        var ended = await Task.WhenAll(Nodes.Select(node => EndAsync(node, services, cancellation)));
        return new ConnectionsEnded(ended.OfType<int>().Sum(), ended.Any(count => count is not null));
    }

    /// <returns>The number of ended connections. Null if TCP retries soon by itself, or if the node's network is gone together with its connections.</returns>
    private async Task<int?> EndAsync(DisconnectedNode node, KernelServices services, CancellationToken cancellation)
    {
        try
        {
            if (!NamespaceThread.Do(node.Network, () => MayBeStuck(File.Exists(LongestPause) ? File.ReadAllText(LongestPause).Trim() : null)))
                return null;
        }
        catch (KernelException)
        {
            return null;
        }

        var peers = string.Join(" or ", node.Peers.Select(peer => $"dst {peer}"));
        var ports = string.Join(" or ", Ports.Select(port => $"sport = :{port} or dport = :{port}"));
        var filter = (Ports.IsEmpty ? peers : $"( {peers} ) and ( {ports} )").Split(' ');
        var end = (ProgramEnd)await new RunProgram("nsenter", [$"--net={node.Network}", "ss", "-tnKH", .. filter]).DoAsync(services, cancellation);
        return end.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length;
    }
}

/// <summary>A node that was cut off from others.</summary>
/// <param name="Network">The path of its network namespace.</param>
/// <param name="Peers">The addresses of the others.</param>
internal sealed record DisconnectedNode(string Network, ImmutableArray<string> Peers)
{
    /// <summary>The node's name, by which the request is routed to its machine.</summary>
    public string Node { get; init; } = "";
}

/// <param name="Count">How many endpoints of connections were ended.</param>
/// <param name="WasNeeded">False if the kernel's retransmission timeouts are short.</param>
internal sealed record ConnectionsEnded(int Count, bool WasNeeded);
