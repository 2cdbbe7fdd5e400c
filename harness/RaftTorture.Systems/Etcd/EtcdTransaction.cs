using System.Text.Json.Nodes;

namespace RaftTorture.Systems.Etcd;

/// <summary>
/// Translates a workload's transaction into an etcd transaction. etcd cannot append, and allows only one put per key. Lists are therefore
/// read first and written back if they have not changed, and a read that follows the transaction's own write is answered locally.
/// </summary>
/// <param name="parts">The reads and writes.</param>
/// <param name="shape">What a key holds.</param>
/// <param name="isSerializable">Whether the node answers read-only transactions locally, from its applied state.</param>
internal sealed class EtcdTransaction(ImmutableArray<MicroOperation> parts, ValueShape shape, bool isSerializable)
{
    private readonly Dictionary<string, (Value Value, string Revision)> _lists = [];

    /// <summary>The keys whose lists must be known before they can be written.</summary>
    private ImmutableArray<string> Appended { get; } = [.. parts.Where(part => part.F == MicroOperation.Append).Select(part => part.Key).Distinct()];

    /// <summary>The keys that are read before the transaction writes them.</summary>
    private ImmutableArray<string> Read { get; } =
        [.. parts.Where((part, at) => part.F == MicroOperation.Read && !parts.Take(at).Any(earlier => earlier.Key == part.Key)).Select(part => part.Key)];

    public bool IsReadOnly => parts.All(part => part.F == MicroOperation.Read);

    /// <summary>The request that must be answered before <see cref="Request"/>; null if there is none.</summary>
    public JsonObject? FirstRequest() => Appended.IsEmpty ? null : new JsonObject { ["success"] = new JsonArray([.. Appended.Select(key => Range(key, isSerializable: false))]) };

    /// <returns>Whether the response contains all the lists that were requested.</returns>
    public bool Learn(JsonObject answer)
    {
        for (var i = 0; i < Appended.Length; i++)
        {
            if (answer["responses"]?[i]?["response_range"] is not JsonObject range)
                return false;
            _lists[Appended[i]] = (EtcdClient.ValueIn(range, shape), $"{range["kvs"]?[0]?["mod_revision"] ?? "0"}");
        }

        return true;
    }

    public JsonObject Request() => new()
    {
        ["compare"] = new JsonArray([.. Appended.Select(key => new JsonObject
        {
            ["key"] = EtcdClient.Encoded(key), ["target"] = "MOD", ["result"] = "EQUAL", ["mod_revision"] = _lists[key].Revision,
        })]),
        ["success"] = new JsonArray(
        [
            .. Read.Select(key => Range(key, isSerializable && IsReadOnly)),
            .. States(key => _lists.TryGetValue(key, out var list) ? list.Value : Value.Absent).Last.Select(written => new JsonObject
            {
                ["requestPut"] = new JsonObject { ["key"] = EtcdClient.Encoded(written.Key), ["value"] = EtcdClient.Encoded(Text(written.Value)) },
            }),
        ]),
    };

    /// <summary>The result of the transaction; null if the answer lacks a part.</summary>
    public Completion? ResultOf(JsonObject answer)
    {
        if ($"{answer["succeeded"]}" != "true")
            return new Completion.Fail(Completion.Conflict);
        var found = new Dictionary<string, Value>();
        for (var i = 0; i < Read.Length; i++)
        {
            if (answer["responses"]?[i]?["response_range"] is not JsonObject range)
                return null;
            found[Read[i]] = EtcdClient.ValueIn(range, shape);
        }

        return new Completion.Ok(MicroOperation.ValueOf(States(key => found.TryGetValue(key, out var value) ? value : _lists.TryGetValue(key, out var list) ? list.Value : Value.Absent).Parts));
    }

    private static JsonObject Range(string key, bool isSerializable) =>
        new() { ["requestRange"] = new JsonObject { ["key"] = EtcdClient.Encoded(key), ["serializable"] = isSerializable } };

    private static string Text(Value value) => value is Value.Items list ? string.Concat(list.Content.Select(ValueText.Element)) : ValueText.Scalar(value);

    /// <summary>Simulates the transaction on the previous values of its keys.</summary>
    /// <returns>The parts with what they read, and the last value of each key that was written.</returns>
    private (List<MicroOperation> Parts, SortedDictionary<string, Value> Last) States(Func<string, Value> before)
    {
        var (answered, last) = (new List<MicroOperation>(), new SortedDictionary<string, Value>(StringComparer.Ordinal));
        foreach (var part in parts)
        {
            var state = last.GetValueOrDefault(part.Key) ?? before(part.Key);
            if (part.F != MicroOperation.Read)
                last[part.Key] = part.F == MicroOperation.Write ? part.Value : Value.Of([.. (state as Value.Items)?.Content ?? [], part.Value]);
            answered.Add(part.F == MicroOperation.Read ? part with { Value = state } : part);
        }

        return (answered, last);
    }
}
