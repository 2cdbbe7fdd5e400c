using System.Text.Json.Nodes;

namespace RaftTorture.Systems.Etcd;

/// <summary>
/// The lock recipe from etcd's documentation: a key with a lease, created only if it is absent. Its creation revision is the fencing token,
/// and a release deletes the key only if that token matches.
/// </summary>
/// <param name="plain">Sends the requests.</param>
/// <param name="leaseSeconds">After this time etcd frees the lock, whether its holder knows or not.</param>
internal sealed class EtcdLockClient(EtcdClient plain, int leaseSeconds) : IClient
{
    public Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline) => operation.F switch
    {
        Functions.Acquire => AcquireAsync(operation.Key, deadline),
        Functions.Release => ChangeIfCreatedAtAsync(
            operation.Key, operation.Value, "requestDeleteRange", KeyOf(operation.Key), _ => operation.Value, deadline),
        _ => plain.InvokeAsync(operation, deadline),
    };

    public ValueTask DisposeAsync() => plain.DisposeAsync();

    private static JsonObject KeyOf(string key) => new() { ["key"] = EtcdClient.Encoded(key) };

    private async Task<Completion> AcquireAsync(string key, CancellationToken deadline)
    {
        var granted = await plain.ChangeAsync(
            "/v3/lease/grant", new JsonObject { ["TTL"] = leaseSeconds }, body => new Completion.Ok(Value.Of($"{body["ID"]}")), deadline);
        if (granted is not Completion.Ok { Value: var lease })
            return granted is Completion.Unknown unknown ? new Completion.Fail($"no lease: {unknown.Error}") : granted;
        var put = EtcdClient.Put(key, Value.Of("held"));
        put["lease"] = $"{lease}";
        return await ChangeIfCreatedAtAsync(key, Value.Of(0), "requestPut", put, EtcdClient.RevisionOf, deadline);
    }

    /// <param name="revision">0 for a key that is absent.</param>
    /// <param name="kind">The name of the request in a transaction.</param>
    private Task<Completion> ChangeIfCreatedAtAsync(
        string key, Value revision, string kind, JsonObject request, Func<JsonObject, Value> resultOf, CancellationToken deadline)
    {
        var condition = KeyOf(key);
        (condition["target"], condition["result"], condition["create_revision"]) = ("CREATE", "EQUAL", $"{revision}");
        return plain.ChangeAsync(
            "/v3/kv/txn",
            new JsonObject { ["compare"] = new JsonArray(condition), ["success"] = new JsonArray(new JsonObject { [kind] = request }) },
            body => $"{body["succeeded"]}" == "true"
                ? new Completion.Ok(resultOf(body))
                : new Completion.Fail("this client does not hold the lock"),
            deadline);
    }
}
