using System.Text.Json.Nodes;
using RaftTorture.Scenarios;

namespace RaftTorture.Worlds.Maelstrom;

/// <summary>The services that nodes can use as if they were nodes (Maelstrom, <c>doc/services.md</c>).</summary>
internal static class Services
{
    private const int NotSupported = 10;

    /// <summary>Starts all services on a network.</summary>
    /// <param name="random">Chooses the state that a weakly consistent service shows.</param>
    public static void Connect(MessageNetwork network, SeededRandom random)
    {
        (string Name, Func<Message, JsonObject> Answer)[] all =
        [
            ("lin-kv", new LinearizableService().Answer),
            ("seq-kv", new SequentialService(random.Fork("seq-kv")).Answer),
            ("lww-kv", new LastWriteWinsService(random.Fork("lww-kv")).Answer),
            ("lin-tso", new TimestampService().Answer),
        ];
        foreach (var (name, answer) in all)
            network.Connect(name, request => network.Send(Message.Of(name, request.Src, Reply(request, answer))));
    }

    public static JsonObject Error(int code, string text) => new() { ["type"] = "error", ["code"] = code, ["text"] = text };

    public static JsonObject Unsupported(Message request) => Error(NotSupported, $"{request.Dest} has no {request.Type}");

    private static JsonObject Reply(Message request, Func<Message, JsonObject> answer)
    {
        var reply = answer(request);
        if (request.Body["msg_id"] is { } id)
            reply["in_reply_to"] = id.DeepClone();
        return reply;
    }
}

/// <summary>One state of a key-value store. A key and a value are any JSON, as canonical text.</summary>
/// <param name="Clock">A Lamport clock: the number of the next write.</param>
internal sealed record KeyValues(ImmutableDictionary<string, KeyValues.Entry> Entries, long Clock)
{
    private const int NoSuchKey = 20, PreconditionFailed = 22;

    public static readonly KeyValues Empty = new(ImmutableDictionary<string, Entry>.Empty, 0);

    public sealed record Entry(string Value, long WrittenAt);

    /// <returns>The next state, which is this one if nothing was written, and the reply.</returns>
    public (KeyValues Next, JsonObject Reply) Handle(Message request)
    {
        return request.Type switch
        {
            "read" => (this, Read(Field("key"))),
            "write" => (With(Field("key"), Field("value")), new JsonObject { ["type"] = "write_ok" }),
            "cas" => CompareAndSet(Field("key"), Field("from"), Field("to"), Field("create_if_not_exists") is not ("null" or "false")),
            _ => (this, Services.Unsupported(request)),
        };

        // As in Maelstrom, a missing field is null. Some serializers leave nulls out.
        string Field(string name) => JsonValues.Canonical(request.Body[name]);
    }

    /// <summary>Merges two states. The last write of each key wins.</summary>
    public KeyValues MergedWith(KeyValues other)
    {
        var newer = other.Entries.Where(entry => !Entries.TryGetValue(entry.Key, out var own) || own.WrittenAt < entry.Value.WrittenAt);
        return new KeyValues(Entries.SetItems(newer), Math.Max(Clock, other.Clock));
    }

    private JsonObject Read(string key) => Entries.TryGetValue(key, out var entry)
        ? new JsonObject { ["type"] = "read_ok", ["value"] = JsonNode.Parse(entry.Value) }
        : Services.Error(NoSuchKey, "key does not exist");

    private (KeyValues Next, JsonObject Reply) CompareAndSet(string key, string from, string to, bool mayCreate) =>
        Entries.TryGetValue(key, out var entry) && entry.Value != from ? (this, Services.Error(PreconditionFailed, $"current value {entry.Value} is not {from}"))
        : entry is null && !mayCreate ? (this, Services.Error(NoSuchKey, "key does not exist"))
        : (With(key, to), new JsonObject { ["type"] = "cas_ok" });

    private KeyValues With(string key, string value) => new(Entries.SetItem(key, new Entry(value, Clock)), Clock + 1);
}

/// <summary><c>lin-kv</c>: every request sees all earlier ones.</summary>
internal sealed class LinearizableService
{
    private KeyValues _state = KeyValues.Empty;

    public JsonObject Answer(Message request)
    {
        (_state, var reply) = _state.Handle(request);
        return reply;
    }
}

/// <summary><c>seq-kv</c>: a request that writes nothing may see an old state, but none that is older than what the same node saw before.</summary>
internal sealed class SequentialService(SeededRandom random)
{
    /// <summary>The number of states that are kept.</summary>
    private const int States = 32;

    private readonly Dictionary<string, long> _seen = [];
    private readonly List<KeyValues> _states = [KeyValues.Empty];
    private SeededRandom _random = random;

    /// <summary>The number of the oldest state that is kept.</summary>
    private long _first;

    private long Last => _first + _states.Count - 1;

    public JsonObject Answer(Message request)
    {
        var oldest = Math.Max(_first, _seen.GetValueOrDefault(request.Src));
        var chosen = oldest + _random.Below((int)(Last - oldest) + 1);
        var state = _states[(int)(chosen - _first)];
        var (next, reply) = state.Handle(request);
        if (next != state)
        {
            (next, reply) = _states[^1].Handle(request);
            Add(next);
            chosen = Last;
        }

        _seen[request.Src] = chosen;
        return reply;
    }

    private void Add(KeyValues state)
    {
        _states.Add(state);
        if (_states.Count <= States)
            return;
        _states.RemoveAt(0);
        _first++;
    }
}

/// <summary><c>lww-kv</c>: each request goes to one of several replicas, which exchange their writes later.</summary>
internal sealed class LastWriteWinsService(SeededRandom random)
{
    private readonly KeyValues[] _replicas = [.. Enumerable.Repeat(KeyValues.Empty, 5)];
    private SeededRandom _random = random;

    public JsonObject Answer(Message request)
    {
        var (from, to, asked) = (_random.Below(_replicas.Length), _random.Below(_replicas.Length), _random.Below(_replicas.Length));
        _replicas[to] = _replicas[to].MergedWith(_replicas[from]);
        (_replicas[asked], var reply) = _replicas[asked].Handle(request);
        return reply;
    }
}

/// <summary><c>lin-tso</c>: a greater number for each request.</summary>
internal sealed class TimestampService
{
    private long _next;

    public JsonObject Answer(Message request) =>
        request.Type == "ts" ? new JsonObject { ["type"] = "ts_ok", ["ts"] = _next++ } : Services.Unsupported(request);
}
