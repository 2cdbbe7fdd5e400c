using System.Net;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Linux.LinkProbes;

/// <summary>Opens and closes TCP connections from each node's network to a port of another node.</summary>
/// <param name="Tries">Concurrent attempts on each link, because a single one may be lost by chance.</param>
/// <param name="PatienceMs">The time limit of each attempt, milliseconds.</param>
internal sealed record ProbeConnections(ImmutableArray<ProbedNode> Nodes, ImmutableArray<Link> Links, int Port, int Tries, int PatienceMs)
    : KernelRequest<ConnectionReport>
{
    protected override Task<ConnectionReport> PerformAsync(KernelServices services, CancellationToken cancellation) => NodeNetworks.UseAsync(
        [.. Nodes.Where(node => Links.Any(link => link.From == node.Node || link.To == node.Node))], networks => TryAllAsync(networks, cancellation), cancellation);

    private async Task<ConnectionReport> TryAllAsync(NodeNetworks networks, CancellationToken cancellation)
    {
        var tries = Links.Where(link => networks.Addresses.ContainsKey(link.From) && networks.Addresses.ContainsKey(link.To))
            .SelectMany(link => Enumerable.Repeat(link, Tries));
        return new ConnectionReport([.. await Task.WhenAll(tries.Select(link => TryAsync(networks, link, cancellation)))]);
    }

    private async Task<ConnectionSeen> TryAsync(NodeNetworks networks, Link link, CancellationToken cancellation)
    {
        using var socket = networks.Open(link.From, SocketType.Stream);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(PatienceMs);
        var start = Stopwatch.GetTimestamp();
        var port = Nodes.First(node => node.Node == link.To).PeerPort ?? Port;
        var outcome = await ConnectAsync(socket, new IPEndPoint(networks.Addresses[link.To], port), deadline.Token);
        cancellation.ThrowIfCancellationRequested();
        return new ConnectionSeen(link, outcome, Math.Round(Stopwatch.GetElapsedTime(start).TotalMilliseconds, 3));
    }

    private static async Task<ConnectionOutcome> ConnectAsync(Socket socket, IPEndPoint target, CancellationToken deadline)
    {
        try
        {
            await socket.ConnectAsync(target, deadline);
            return ConnectionOutcome.Connected;
        }
        catch (OperationCanceledException)
        {
            return ConnectionOutcome.Silent;
        }
        catch (SocketException problem)
        {
            return problem.SocketErrorCode is SocketError.ConnectionRefused or SocketError.ConnectionReset ? ConnectionOutcome.Refused : ConnectionOutcome.Silent;
        }
    }
}

/// <summary>The result of each connection attempt. Links of nodes without a network are missing.</summary>
internal sealed record ConnectionReport(ImmutableArray<ConnectionSeen> Tries)
{
    /// <summary>True if every link answered at least one attempt, even with a refusal: both directions are open.</summary>
    public bool IsAnsweredOnAll => Tries.GroupBy(seen => seen.Link).All(link => link.Any(seen => seen.Outcome != ConnectionOutcome.Silent));

    /// <summary>Such as <c>6 refused after 0.1-0.3 ms, 12 silent after 100.2-104.0 ms</c>.</summary>
    public override string ToString() => string.Join(", ", Tries.GroupBy(seen => seen.Outcome).OrderBy(alike => alike.Key).Select(Words));

    private static string Words(IGrouping<ConnectionOutcome, ConnectionSeen> alike) =>
        $"{alike.Count()} {alike.Key.ToString().ToLowerInvariant()} after {alike.Min(seen => seen.Ms):0.0}-{alike.Max(seen => seen.Ms):0.0} ms";
}

internal sealed record ConnectionSeen(Link Link, ConnectionOutcome Outcome, double Ms);

internal enum ConnectionOutcome
{
    Connected,

    /// <summary>A TCP reset arrived: the port is closed, or a firewall rejected the attempt.</summary>
    Refused,

    /// <summary>No answer arrived.</summary>
    Silent,
}
