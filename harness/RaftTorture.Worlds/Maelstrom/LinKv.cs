using System.Text.Json.Nodes;
using RaftTorture.Checking.Histories;
using RaftTorture.Running.TestData;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Worlds.Maelstrom;

/// <summary>Maelstrom's workload <c>lin-kv</c>: registers.</summary>
internal sealed class LinKv : IRpcs
{
    /// <summary>Keys that an operation has shown to exist. Maelstrom's keys are never deleted.</summary>
    private readonly ConcurrentDictionary<string, bool> _existing = new();

    public ImmutableArray<string> Operations { get; } = [Functions.Read, Functions.Write, Functions.Cas];

    public Operation Probe { get; } = new(Functions.Read, NumberedTestData.Nothing, Value.Absent);

    public Rpc Of(Operation operation)
    {
        var mayBeAbsent = operation.F == Functions.Read && !_existing.ContainsKey(operation.Key);
        return new Rpc(RequestOf(operation), reply => ResultOf(operation, reply, mayBeAbsent)) { MayBeAbsent = mayBeAbsent };
    }

    private static JsonObject RequestOf(Operation operation)
    {
        var request = Rpc.RequestOf(operation.F, "key", JsonValues.OfKey(operation.Key));
        switch (operation)
        {
            case { F: Functions.Read }:
                break;
            case { F: Functions.Write }:
                request["value"] = JsonValues.ToJson(operation.Value);
                break;
            case { F: Functions.Cas, Value: Value.Items { Content: [var expected, var next] } }:
                request["from"] = JsonValues.ToJson(expected) ?? JsonValues.OfKey(NumberedTestData.Nothing);
                request["to"] = JsonValues.ToJson(next);
                break;
            default:
                throw new ArgumentException($"lin-kv has no operation {operation}");
        }

        return request;
    }

    /// <summary>
    /// Extracts the result and notes that the key exists. It is called before the operation is recorded as completed, so that all later
    /// reads know it.
    /// </summary>
    private Value? ResultOf(Operation operation, JsonObject reply, bool mayBeAbsent)
    {
        if (operation.F == Functions.Read && !reply.ContainsKey("value"))
            return mayBeAbsent ? Value.Absent : null;
        var result = operation.F == Functions.Read ? JsonValues.Of(reply["value"]) : operation.Value;
        if (result is not Value.Nil)
            _existing[operation.Key] = true;
        return result;
    }
}
