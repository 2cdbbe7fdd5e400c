using System.Text.Json.Nodes;
using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Scenarios.Workloads.Maelstrom;

namespace RaftTorture.Worlds.Maelstrom;

/// <summary>The requests of a workload, and the meaning of the replies (Maelstrom, <c>doc/workloads.md</c>).</summary>
internal interface IRpcs
{
    ImmutableArray<string> Operations { get; }

    /// <summary>The operation that tests whether a node accepts requests. It is not recorded in the history.</summary>
    Operation Probe { get; }

    /// <summary>The request that every node gets after <c>init</c>; null if the workload has none.</summary>
    JsonObject? SetUp(IReadOnlyList<string> nodes, string topology) => null;

    /// <summary>The client of one process, for workloads whose clients have a state.</summary>
    IClient ClientOf(RpcClient client) => client;

    /// <exception cref="ArgumentException">The workload has no such operation.</exception>
    Rpc Of(Operation operation);
}

/// <summary>One request.</summary>
/// <param name="Request">Its body, without <c>msg_id</c>.</param>
/// <param name="ResultOf">Extracts the result from a reply of the right type. It returns null if the reply does not have the form that the
/// workload requires.</param>
internal sealed record Rpc(JsonObject Request, Func<JsonObject, Value?> ResultOf)
{
    /// <summary>
    /// Whether error 20 (no such key) is a normal reply to this read, because no operation has shown yet that the key exists.
    /// </summary>
    public bool MayBeAbsent { get; init; }

    public string ReplyType => $"{Request["type"]}_ok";

    /// <summary>Builds a request with at most one argument.</summary>
    public static JsonObject RequestOf(string type, string? field = null, JsonNode? argument = null)
    {
        var request = new JsonObject { ["type"] = type };
        if (field is not null)
            request[field] = argument;
        return request;
    }
}

internal static class RpcCatalog
{
    public static IRpcs Of(string workload) => workload switch
    {
        EchoWorkload.Name => new SingleFieldRpcs(new Form(Functions.Echo, "echo", "echo", Any)),
        UniqueIdsWorkload.Name => new SingleFieldRpcs(new Form(Functions.Generate, null, "id", Any)),
        SetWorkloads.Broadcast => new BroadcastRpcs(),
        SetWorkloads.GrowOnly => new SingleFieldRpcs(new Form(Functions.Read, null, "value", List), new Form(Functions.Add, "element")),
        CounterWorkloads.GrowOnly or CounterWorkloads.PositiveNegative =>
            new SingleFieldRpcs(new Form(Functions.Read, null, "value", WholeNumber), new Form(Functions.Add, "delta")),
        KafkaWorkload.Name => new KafkaRpcs(),
        TransactionWorkload.Append or TransactionWorkload.Register => new TxnRpcs(),
        _ => new LinKv(),
    };

    public static Value? Any(Value value) => value;

    /// <summary>
    /// Accepts a list. Null counts as the empty list, as in Maelstrom's schemas, because Go serializes an empty slice as null.
    /// </summary>
    public static Value? List(Value value) => value is Value.Nil ? Value.Of([]) : value as Value.Items;

    public static Value? WholeNumber(Value value) => value as Value.Number;
}

/// <summary>The form of one request and its reply.</summary>
/// <param name="F">The operation, which is also the type of the request.</param>
/// <param name="Argument">The field with the argument; null if there is none.</param>
/// <param name="Result">The field of the reply with the result; null if the result is the argument.</param>
/// <param name="Accept">Validates the result. It returns null for a result of the wrong type.</param>
internal sealed record Form(string F, string? Argument, string? Result = null, Func<Value, Value?>? Accept = null)
{
    public Rpc Of(Operation operation) => new(
        Rpc.RequestOf(F, Argument, JsonValues.ToJson(operation.Value)),
        reply => Result is null ? operation.Value : reply.TryGetPropertyValue(Result, out var result) ? Accept!(JsonValues.Of(result)) : null);
}

/// <summary>A workload whose requests and replies have at most one field. The first form is also the probe.</summary>
internal class SingleFieldRpcs(params ImmutableArray<Form> forms) : IRpcs
{
    public ImmutableArray<string> Operations { get; } = [.. forms.Select(form => form.F)];

    public Operation Probe { get; } = new(forms[0].F, Operation.NoKey, Value.Absent);

    public Rpc Of(Operation operation) => (forms.FirstOrDefault(form => form.F == operation.F) ?? throw new ArgumentException($"there is no {operation.F}")).Of(operation);
}

/// <summary>Maelstrom's workload <c>broadcast</c>. It also tells each node the topology that it may use.</summary>
internal sealed class BroadcastRpcs() : SingleFieldRpcs(new Form(Functions.Read, null, "messages", RpcCatalog.List), new Form(Functions.Broadcast, "message")), IRpcs
{
    public JsonObject SetUp(IReadOnlyList<string> nodes, string topology)
    {
        var neighbors = new JsonObject();
        foreach (var (i, node) in nodes.Index())
            neighbors[node] = new JsonArray([.. Topology.Neighbors(topology, i, nodes.Count).Select(n => JsonValue.Create(nodes[n]))]);
        return Rpc.RequestOf("topology", "topology", neighbors);
    }
}
