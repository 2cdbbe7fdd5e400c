using System.Net;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Linux.LinkProbes;

/// <summary>Sends datagrams between the networks of nodes and reports what arrives.</summary>
/// <remarks>Firewalls and queues cannot tell them from the nodes' own packets, so both are treated the same.</remarks>
internal sealed record ProbeLinks(ImmutableArray<ProbedNode> Nodes, ImmutableArray<Link> Links, ProbeTrain Train) : KernelRequest<ProbeReport>
{
    private const int SocketLevel = 1, NoChecksum = 11;
    private const int BufferBytes = 4 * 1024 * 1024;

    // Runs on a dedicated thread, because it waits for microseconds at a time.
    protected override Task<ProbeReport> PerformAsync(KernelServices services, CancellationToken cancellation) => NodeNetworks.UseAsync(
        [.. Nodes.Where(IsOfInterest)],
        networks => Task.Factory.StartNew(() => Send(networks, cancellation), cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default),
        cancellation);

    private ProbeReport Send(NodeNetworks networks, CancellationToken cancellation)
    {
        var sockets = new SortedDictionary<string, Socket>(StringComparer.Ordinal);
        foreach (var node in networks.Local)
        {
            var socket = sockets[node] = networks.Open(node, SocketType.Dgram);
            (socket.Blocking, socket.ReceiveBufferSize) = (false, BufferBytes);
            socket.SetRawSocketOption(SocketLevel, NoChecksum, BitConverter.GetBytes(1));
        }

        var echoes = Nodes.Where(node => node.EchoPort is not null)
            .ToDictionary(node => node.Node, node => new IPEndPoint(IPAddress.Parse(node.Address), node.EchoPort!.Value));
        var run = new ProbeRun(sockets, echoes, Links, Train);
        run.Play(cancellation);
        return new ProbeReport(run.Seen, networks.Absent);
    }

    private bool IsOfInterest(ProbedNode node) => Links.Any(link => link.From == node.Node || link.To == node.Node);
}

/// <summary>The datagrams to send over every link.</summary>
/// <param name="GapMs">The time between two datagrams, milliseconds; 0 for no pause.</param>
/// <param name="Bytes">The size of each, bytes; at least <see cref="LeastBytes"/>.</param>
/// <param name="PatienceMs">How long to wait after the last one, milliseconds.</param>
/// <param name="Enough">Stops early once this many have arrived on every link.</param>
internal sealed record ProbeTrain(int Count, double GapMs, int Bytes, int PatienceMs, int Enough = int.MaxValue)
{
    public const int LeastBytes = 32;
}

/// <summary>A node to be probed. Probes are sent from inside its network.</summary>
/// <param name="Namespace">The path of its network namespace on the machine that sends the probes.</param>
internal sealed record ProbedNode(string Node, string Address, string Namespace)
{
    /// <summary>
    /// The port of its <see cref="ProbeEcho"/>, if it is on another machine. Probes are then sent to it, but not from it.
    /// </summary>
    public int? EchoPort { get; init; }

    /// <summary>Where it listens for its peers; null for the port of the request.</summary>
    public int? PeerPort { get; init; }
}

/// <summary>The results of probed links.</summary>
/// <param name="Links">In the order of the request.</param>
/// <param name="Absent">Nodes that had no network, such as dead containers. Their links are missing.</param>
internal sealed record ProbeReport(ImmutableArray<LinkSeen> Links, ImmutableArray<string> Absent)
{
    public Arrivals Total => Arrivals.Sum(Links.Select(link => link.Arrivals));
}

internal sealed record LinkSeen(Link Link, Arrivals Arrivals);
