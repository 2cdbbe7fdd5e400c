using System.Text.Json.Nodes;
using RaftTorture.Reporting.Messages.Encodings;
using RaftTorture.Scenarios.Masking;

namespace RaftTorture.Reporting.Messages.Protocols;

/// <summary>Splits one direction of a connection into the messages of a protocol.</summary>
internal abstract class ProtocolReader(CapturedStream stream)
{
    /// <summary>Null once bytes were skipped, because messages may have been among them.</summary>
    private long? _count = 0;

    protected CapturedStream Stream => stream;

    /// <summary>Reads from the start. After a gap or malformed bytes it resumes at the next burst, where messages usually begin.</summary>
    /// <param name="maxFailures">The number of gaps and malformed messages after which it gives up.</param>
    public IEnumerable<WireMessage> ReadAll(int maxFailures)
    {
        stream.Position = 0;
        for (var failures = 0; failures < maxFailures;)
        {
            var start = stream.Position;
            var messages = stream.Rest.IsEmpty ? null : Malformed.OrNull(Read);
            foreach (var message in messages ?? [])
                yield return message;
            if (messages is not null)
                continue;
            if (stream.NextBurstAfter(start) is not { } next)
                yield break;
            (stream.Position, _count) = (next, null);
            failures++;
            ForgetState();
        }
    }

    /// <summary>Reads at least one byte, and returns the messages that this completes.</summary>
    /// <returns>Null if the bytes are not of this protocol. It may also throw what <see cref="Malformed"/> catches.</returns>
    protected abstract IReadOnlyList<WireMessage>? Read();

    /// <summary>Drops the state that skipped bytes may have invalidated.</summary>
    protected virtual void ForgetState()
    {
    }

    /// <summary>The <see cref="WireMessage.Error"/> of a protocol that has only an error text, which is empty for a success.</summary>
    protected static string? ErrorOf(JsonNode? text) => $"{text}" == "" ? null : Credentials.Omitted;

    /// <summary>Numbers the messages of a protocol whose replies come in the order of their requests.</summary>
    protected long? NextCall() => _count++;
}

/// <summary>A message as it was sent, between two offsets of its stream.</summary>
/// <param name="Name">The method or path; null if the protocol has none, or only in the request.</param>
internal sealed record WireMessage(PeerMessageKind Kind, long Start, long End, string? Name, JsonNode? Body = null)
{
    /// <inheritdoc cref="PeerMessage.Call"/>
    public long? Call { get; init; }

    public IReadOnlyList<(string Name, string Value)> Headers { get; init; } = [];

    /// <summary>The status of a failed reply; otherwise null. It has no text of the node's, which may quote a secret.</summary>
    public string? Error { get; init; }

    /// <summary>Whether nothing is known of it but its name.</summary>
    public bool IsUndecoded => Error is null && Body is JsonValue && $"{Body}" == Bytes.NotDecoded;
}
