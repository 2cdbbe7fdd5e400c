using System.Text.Json.Nodes;
using RaftTorture.Checking.Histories;
using RaftTorture.Running.TestData;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Worlds.Maelstrom;

/// <summary>Maelstrom's workloads <c>txn-list-append</c> and <c>txn-rw-register</c>: transactions over many keys.</summary>
internal sealed class TxnRpcs : IRpcs
{
    public ImmutableArray<string> Operations { get; } = [Functions.Txn];

    public Operation Probe { get; } = MicroOperation.Transaction([new MicroOperation(MicroOperation.Read, NumberedTestData.Nothing, Value.Absent)]);

    public Rpc Of(Operation operation)
    {
        var parts = MicroOperation.In(operation.Value);
        return new Rpc(Rpc.RequestOf("txn", "txn", new JsonArray([.. parts.Select(ToJson)])), reply => ResultOf(parts, reply));
    }

    private static JsonArray ToJson(MicroOperation part) => new(part.F, JsonValues.OfKey(part.Key), JsonValues.ToJson(part.Value));

    /// <summary>Extracts the result from a reply, which repeats the transaction with the values that were read.</summary>
    /// <remarks>
    /// A read of 0 counts as absent. No client writes 0, and many Go programs return it for a missing key, where the protocol has null.
    /// </remarks>
    private static Value? ResultOf(ImmutableArray<MicroOperation> parts, JsonObject reply)
    {
        if (reply["txn"] is not JsonArray answers || answers.Count != parts.Length)
            return null;
        var results = new List<MicroOperation>();
        foreach (var (part, answer) in parts.Zip(answers))
        {
            if (answer is not JsonArray { Count: 3 } found || $"{found[0]}" != part.F || $"{JsonValues.Of(found[1])}" != part.Key)
                return null;
            var value = JsonValues.Of(found[2]);
            if (part.F != MicroOperation.Read && value != part.Value)
                return null;
            results.Add(part with { Value = value is Value.Number { Content: 0 } ? Value.Absent : value });
        }

        return MicroOperation.ValueOf(results);
    }
}
