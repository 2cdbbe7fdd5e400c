using System.Collections.Immutable;
using System.Text;
using RaftTorture.Reporting.Messages;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Tests.Messages;

/// <summary>A captured connection that n1 has opened to n2. One move delivers each burst.</summary>
internal sealed class ScriptedConnection
{
    /// <summary>Null to capture HTTP/2 like any other protocol, so that headers can fall into a gap.</summary>
    public Http2Connection? Http2 { get; init; } = new();

    public TrafficCapture Capture { get; } = new();

    public List<LockstepMove> Moves { get; } = [];

    public ImmutableArray<byte> Schema { get; init; } = [];

    public IEnumerable<PeerMessage> Messages => Decode().SelectMany(move => move.Messages!);

    public IEnumerable<string> Labels => Messages.Select(message => message.Summary);

    public ScriptedConnection Send(params IEnumerable<byte[]> bursts) => Add("n1", "n2", bursts);

    public ScriptedConnection Reply(params IEnumerable<byte[]> bursts) => Add("n2", "n1", bursts);

    /// <summary>Each character is one byte.</summary>
    public ScriptedConnection Send(params string[] bursts) => Send(bursts.Select(Encoding.Latin1.GetBytes));

    public ScriptedConnection Reply(params string[] bursts) => Reply(bursts.Select(Encoding.Latin1.GetBytes));

    public LockstepMove[] Decode()
    {
        var messages = new TrafficDecoder(Capture, Schema).Decode(Moves);
        return [.. Moves.Select(move => move with { Messages = messages.GetValueOrDefault(move, []) })];
    }

    private ScriptedConnection Add(string from, string to, IEnumerable<byte[]> bursts)
    {
        foreach (var burst in bursts)
        {
            var offset = Moves.FindLast(move => move.Node == from) is { } last ? last.Offset + last.Amount!.Value : 0;
            var frames = Http2?.Read(burst, isFromClient: from == "n1");
            Capture.Add(new(Connection: 1, from, IsFromCaller: from == "n1", offset, OffsetInBurst: 0, burst), frames);
            Moves.Add(new(MoveKind.Release, from) { To = to, Connection = 1, Offset = offset, Amount = burst.Length });
        }

        return this;
    }
}
