using System.Text.Json.Nodes;
using RaftTorture.Reporting.Messages.Encodings;

namespace RaftTorture.Reporting.Messages.Protocols;

/// <summary>
/// Reads the TCP transport of hashicorp/raft. A request is the number of its method and a MessagePack map.
/// A reply is an error text and a map.
/// </summary>
internal sealed class HashicorpReader(CapturedStream stream) : ProtocolReader(stream)
{
    private const string InstallSnapshot = nameof(InstallSnapshot);

    private static readonly string[] Methods = ["AppendEntries", "RequestVote", InstallSnapshot, "TimeoutNow", "RequestPreVote"];

    protected override IReadOnlyList<WireMessage>? Read()
    {
        var start = Stream.Position;
        if (start == 0 && Stream.Rest.Span is [< 0x80, < 0x80, ..])
            Stream.Position++; // Programs that share the port with other protocols begin a connection with a byte that selects Raft.
        var first = ReadValue();
        if (ReadValue() is not JsonObject body || !body.ContainsKey("ProtocolVersion"))
            return null;
        if (!Stream.IsFromCaller)
            return [new(PeerMessageKind.Reply, start, Stream.Position, null, body) { Call = NextCall(), Error = ErrorOf(first) }];
        if (!int.TryParse($"{first}", out var number) || Methods.ElementAtOrDefault(number) is not { } method)
            return null;
        if (method == InstallSnapshot && long.TryParse($"{body["Size"]}", out var snapshotBytes))
            Stream.ReadOrSkip(snapshotBytes);
        return [new(PeerMessageKind.Message, start, Stream.Position, method, body) { Call = NextCall() }];
    }

    private JsonNode? ReadValue()
    {
        var value = MessagePackPayload.Read(Stream.Rest, out var length);
        Stream.Position += length;
        return value;
    }
}
