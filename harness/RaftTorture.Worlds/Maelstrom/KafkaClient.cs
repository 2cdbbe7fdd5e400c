using System.Text.Json.Nodes;
using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Scenarios.Workloads.Maelstrom;

namespace RaftTorture.Worlds.Maelstrom;

/// <summary>Maelstrom's workload <c>kafka</c>. Each client remembers its assigned logs and its offset in each.</summary>
internal sealed class KafkaRpcs : IRpcs
{
    /// <summary>The keys that any client has sent to, for the final polls.</summary>
    private readonly ConcurrentDictionary<string, bool> _keys = new();

    public ImmutableArray<string> Operations { get; } = [Functions.Assign, Functions.Poll, Functions.Send];

    public Operation Probe { get; } = new(Functions.Assign, Operation.NoKey, Value.Of([]));

    public IClient ClientOf(RpcClient client) => new KafkaClient(client, _keys);

    public Rpc Of(Operation operation) => operation == Probe
        ? new Rpc(CommittedOffsetsOf([]), _ => operation.Value)
        : throw new ArgumentException("clients of this workload send several requests for an operation");

    public static JsonObject CommittedOffsetsOf(string[] keys) =>
        Rpc.RequestOf("list_committed_offsets", "keys", new JsonArray([.. keys.Select(key => JsonValue.Create(key))]));
}

/// <summary>A client that polls its assigned logs from its last offsets, and commits the offsets that it reaches.</summary>
internal sealed class KafkaClient(RpcClient client, ConcurrentDictionary<string, bool> allKeys) : IClient
{
    private readonly SortedDictionary<string, long> _next = new(StringComparer.Ordinal);

    public string AnsweredBy => client.AnsweredBy;

    public Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline) => operation.F switch
    {
        Functions.Assign => AssignAsync(operation, deadline),
        Functions.Poll => PollAsync(operation, deadline),
        _ => SendAsync(operation, deadline),
    };

    public ValueTask DisposeAsync() => client.DisposeAsync();

    private Task<Completion> SendAsync(Operation operation, CancellationToken deadline)
    {
        allKeys[operation.Key] = true;
        var request = Rpc.RequestOf("send", "key", operation.Key);
        request["msg"] = JsonValues.ToJson(operation.Value);
        return client.AskAsync(operation, new Rpc(request, reply => JsonValues.Of(reply["offset"]) is Value.Number offset ? Value.Of([offset, operation.Value]) : null), deadline);
    }

    /// <summary>
    /// Replaces the assigned logs. A log that stays assigned keeps its offset, and a new one starts at the committed offset.
    /// </summary>
    private async Task<Completion> AssignAsync(Operation operation, CancellationToken deadline)
    {
        if (operation.Value == KafkaWorkload.FromTheBeginning)
        {
            foreach (var key in allKeys.Keys)
                _next[key] = 0;
            return new Completion.Ok(operation.Value);
        }

        var keys = ((Value.Items)operation.Value).Content.Select(key => key.ToString()!).ToArray();
        var request = KafkaRpcs.CommittedOffsetsOf(keys);
        JsonObject? committed = null;
        var rpc = new Rpc(request, reply => (committed = MapIn(reply, "offsets")) is null ? null : operation.Value);
        var done = await client.AskAsync(operation, rpc, deadline);
        if (done is not Completion.Ok)
            return done;
        foreach (var key in _next.Keys.Except(keys).ToArray())
            _next.Remove(key);

        // Some programs answer -1 if nothing is committed. Maelstrom never polls below 0.
        foreach (var key in keys)
            _next.TryAdd(key, JsonValues.Of(committed![key]) is Value.Number { Content: > 0 } offset ? offset.Content : 0);
        return done;
    }

    private async Task<Completion> PollAsync(Operation operation, CancellationToken deadline)
    {
        var request = Rpc.RequestOf("poll", "offsets", new JsonObject(_next.Select(log => KeyValuePair.Create(log.Key, (JsonNode?)log.Value))));
        var polled = await client.AskAsync(operation, new Rpc(request, reply => MessagesIn(MapIn(reply, "msgs"))), deadline);
        if (polled is not Completion.Ok { Value: Value.Items { Content.IsEmpty: false } logs })
            return polled;
        var reached = new JsonObject();
        foreach (var log in logs.Content.Cast<Value.Items>())
        {
            var offset = ((Value.Items)log.Content[1]).Content.Max(message => ((Value.Number)((Value.Items)message).Content[0]).Content);
            var key = log.Content[0].ToString()!;
            _next[key] = Math.Max(_next.GetValueOrDefault(key), offset + 1);
            reached[key] = offset;
        }

        // The outcome of the commit is ignored, because it does not change what was polled.
        await client.AskAsync(operation, new Rpc(Rpc.RequestOf("commit_offsets", "offsets", reached), _ => operation.Value), deadline);
        return polled;
    }

    /// <summary>Reads a field that is a map. A JSON null counts as an empty map. Returns null if the reply has another form.</summary>
    private static JsonObject? MapIn(JsonObject reply, string field) =>
        reply.TryGetPropertyValue(field, out var map) ? (map ?? new JsonObject()) as JsonObject : null;

    /// <summary>The logs that have messages, as <c>[key, [[offset, message], ...]]</c>. Null if the reply has another form.</summary>
    private static Value? MessagesIn(JsonObject? logs) => JsonValues.Of(logs) is Value.Items all && all.Content.All(IsLog)
        ? Value.Of(all.Content.Where(log => log is Value.Items { Content: [_, Value.Items { Content.IsEmpty: false }] }))
        : null;

    private static bool IsLog(Value log) =>
        log is Value.Items { Content: [_, var list] } && RpcCatalog.List(list) is Value.Items messages
        && messages.Content.All(message => message is Value.Items { Content: [Value.Number, _] });
}
