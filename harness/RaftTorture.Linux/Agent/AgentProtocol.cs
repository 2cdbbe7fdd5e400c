using System.Collections.Frozen;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftTorture.Linux.Agent;

/// <summary>A message to the agent: one JSON object per line.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "say")]
[JsonDerivedType(typeof(Ask), "ask")]
[JsonDerivedType(typeof(Cancel), "cancel")]
[JsonDerivedType(typeof(End), "end")]
internal closed record ToAgent
{
    /// <param name="Id">Identifies the reply. Never reused on a stream.</param>
    /// <param name="Name">The type of the request, as in <see cref="RequestKinds"/>.</param>
    public sealed record Ask(long Id, string Name, JsonElement Request) : ToAgent;

    /// <summary>Cancel a request. The agent still answers it, either way.</summary>
    public sealed record Cancel(long Id) : ToAgent;

    /// <summary>Undo everything and exit. The end of the stream has the same effect, but then nobody receives the result.</summary>
    public sealed record End : ToAgent;
}

/// <summary>A message from the agent: one JSON object per line.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "say")]
[JsonDerivedType(typeof(Ready), "ready")]
[JsonDerivedType(typeof(Reply), "reply")]
[JsonDerivedType(typeof(Refusal), "refusal")]
[JsonDerivedType(typeof(Canceled), "canceled")]
[JsonDerivedType(typeof(Undone), "undone")]
internal closed record FromAgent
{
    /// <summary>The first message: the agent accepts requests.</summary>
    public sealed record Ready : FromAgent;

    public sealed record Reply(long Id, JsonElement Value) : FromAgent;

    /// <summary>The request cannot be performed.</summary>
    /// <param name="Why">The reason, in one line.</param>
    public sealed record Refusal(long Id, string Why) : FromAgent;

    public sealed record Canceled(long Id) : FromAgent;

    /// <summary>The last message.</summary>
    /// <param name="Problem">What could not be undone, or null if everything was.</param>
    public sealed record Undone(string? Problem) : FromAgent;
}

/// <summary>JSON options for requests, replies and messages. Both ends run the same build of this assembly.</summary>
internal static class AgentJson
{
    public static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        // Latencies without a sample are NaN, which standard JSON cannot express.
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        // The type discriminator of a message need not come first.
        AllowOutOfOrderMetadataProperties = true,
    };
}

/// <summary>Writes messages to a stream, one per line. Concurrent callers are serialized in the order of their calls.</summary>
internal sealed class MessageWriter<TMessage>(Stream stream)
{
    private readonly Lock _gate = new();
    private Task _last = Task.CompletedTask;

    /// <summary>Cannot be canceled: half a line would corrupt all that follow.</summary>
    /// <exception cref="IOException">The other end is gone.</exception>
    public Task WriteAsync(TMessage message)
    {
        byte[] line = [.. JsonSerializer.SerializeToUtf8Bytes(message, AgentJson.Options), (byte)'\n'];
        lock (_gate)
            return _last = WriteAfterAsync(_last, line);
    }

    private async Task WriteAfterAsync(Task before, byte[] line)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await stream.WriteAsync(line);
        await stream.FlushAsync();
    }
}

/// <summary>All request types, found by scanning the assembly.</summary>
internal static class RequestKinds
{
    public static readonly FrozenDictionary<string, Type> All = typeof(KernelRequest).Assembly.GetTypes()
        .Where(type => type.IsSubclassOf(typeof(KernelRequest)) && !type.IsAbstract)
        .ToFrozenDictionary(type => type.Name);

    /// <exception cref="KernelException">The request type is unknown, or the JSON does not match it.</exception>
    public static KernelRequest Read(ToAgent.Ask ask)
    {
        if (!All.TryGetValue(ask.Name, out var type))
            throw new KernelException($"the agent does not know the request {ask.Name}: its version differs from that of the harness");
        try
        {
            return (KernelRequest)ask.Request.Deserialize(type, AgentJson.Options)!;
        }
        catch (JsonException malformed)
        {
            throw new KernelException($"invalid request {ask.Name}: {malformed.Message}", malformed);
        }
    }
}
