using System.Net;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Linux.LinkProbes;

/// <summary>Sends one series of datagrams over all links at once, on one thread.</summary>
internal sealed class ProbeRun
{
    private readonly long _round = Random.Shared.NextInt64();
    private readonly IReadOnlyDictionary<string, Socket> _sockets;
    private readonly IReadOnlyDictionary<string, IPEndPoint> _echoes;
    private readonly ProbeTrain _train;
    private readonly ImmutableArray<LinkTally> _tallies;
    private readonly Dictionary<(Socket At, SocketAddress From), LinkTally> _bySource = [];
    private readonly SocketAddress _sender = new(AddressFamily.InterNetwork);
    private readonly byte[] _outgoing;
    private readonly byte[] _incoming = new byte[64 * 1024];

    /// <param name="sockets">The sockets of the nodes on this machine.</param>
    /// <param name="echoes">The echo addresses of the nodes on other machines. A datagram to one of them counts as arrived when its echo is
    /// back.</param>
    public ProbeRun(
        IReadOnlyDictionary<string, Socket> sockets, IReadOnlyDictionary<string, IPEndPoint> echoes, IEnumerable<Link> links,
        ProbeTrain train)
    {
        (_sockets, _echoes, _train) = (sockets, echoes, train);
        var probed = links.Where(link => sockets.ContainsKey(link.From) && (sockets.ContainsKey(link.To) || echoes.ContainsKey(link.To)));
        _tallies = [.. probed.Select(link => new LinkTally(link))];
        foreach (var tally in _tallies)
        {
            var (from, to) = (tally.Link.From, tally.Link.To);
            _bySource[echoes.ContainsKey(to) ? (sockets[from], AddressOf(to)) : (sockets[to], AddressOf(from))] = tally;
        }

        _outgoing = new byte[Math.Max(train.Bytes, ProbeTrain.LeastBytes)];
        Random.Shared.NextBytes(_outgoing);
    }

    public ImmutableArray<LinkSeen> Seen => [.. _tallies.Select(tally => tally.Seen)];

    public void Play(CancellationToken cancellation)
    {
        if (_tallies.IsEmpty)
            return;
        var start = Stopwatch.GetTimestamp();
        for (var number = 0; number < _train.Count && !IsEnough; number++)
        {
            ReceiveUntil(start, number * _train.GapMs, cancellation);
            foreach (var tally in _tallies)
                Send(tally, number);
        }

        ReceiveUntil(Stopwatch.GetTimestamp(), _train.PatienceMs, cancellation);
    }

    private bool IsEnough => _tallies.All(tally => tally.Received >= _train.Enough);

    private void Send(LinkTally tally, int number)
    {
        tally.Sent++;
        Datagram.Now(_round, number).Write(_outgoing);
        try
        {
            _sockets[tally.Link.From].SendTo(_outgoing, SocketFlags.None, AddressOf(tally.Link.To));
        }
        catch (SocketException)
        {
            // A datagram that cannot be sent counts as lost.
        }
    }

    private void ReceiveUntil(long start, double ms, CancellationToken cancellation)
    {
        do
        {
            cancellation.ThrowIfCancellationRequested();
            var leftMs = Math.Clamp(ms - Stopwatch.GetElapsedTime(start).TotalMilliseconds, 0, 50);
            var ready = _sockets.Values.ToList();
            Socket.Select(ready, null, null, (int)(leftMs * 1000));
            foreach (var socket in ready)
                Drain(socket);
        }
        while (Stopwatch.GetElapsedTime(start).TotalMilliseconds < ms && !IsEnough);
    }

    private void Drain(Socket socket)
    {
        while (socket.Available > 0)
        {
            var length = socket.ReceiveFrom(_incoming, SocketFlags.None, _sender);
            var at = Stopwatch.GetTimestamp();
            var datagram = Datagram.Read(_incoming.AsSpan(0, length));
            if (_bySource.TryGetValue((socket, _sender), out var tally) && (datagram is null || datagram.Value.Round == _round))
                tally.Arrived(datagram, at);
        }
    }

    private SocketAddress AddressOf(string node) => (_echoes.GetValueOrDefault(node) ?? _sockets[node].LocalEndPoint!).Serialize();
}
