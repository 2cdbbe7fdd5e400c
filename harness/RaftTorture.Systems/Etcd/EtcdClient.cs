using System.Text.Json.Nodes;

namespace RaftTorture.Systems.Etcd;

/// <summary>A client of one etcd node. Each operation is a single request. A cas is a transaction that also returns the value found.</summary>
/// <param name="node">The address of its JSON gateway.</param>
/// <param name="shape">What the workload stores in a key.</param>
/// <param name="isSerializable">Whether the node answers reads locally, from its applied state.</param>
internal sealed class EtcdClient(Uri node, ValueShape shape, bool isSerializable) : IClient
{
    /// <summary>etcd returns this error before it proposes the request. It is the only error that proves that nothing happened.</summary>
    private const string TooMany = "etcdserver: too many requests";

    private const string Txn = "/v3/kv/txn";

    private readonly SingleSendHttp _http = new();

    public async Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline)
    {
        if (operation.F == Functions.Txn)
            return await InvokeAsync(new EtcdTransaction(MicroOperation.In(operation.Value), shape, isSerializable), deadline);
        var (path, body) = RequestOf(operation);
        return CompletionOf(operation, await SendAsync(path, body, deadline), shape);
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Sends a request that changes something.</summary>
    /// <param name="resultOf">Interprets an answer of etcd's store.</param>
    internal async Task<Completion> ChangeAsync(
        string path, JsonObject request, Func<JsonObject, Completion> resultOf, CancellationToken deadline) =>
        Interpret(await SendAsync(path, request, deadline), isReadOnly: false, resultOf);

    /// <summary>The store's revision after the request, taken from the response header.</summary>
    internal static Value RevisionOf(JsonObject body) => ValueText.Read($"{body["header"]?["revision"]}", ValueShape.Scalar);

    private async Task<Completion> InvokeAsync(EtcdTransaction transaction, CancellationToken deadline)
    {
        if (transaction.FirstRequest() is { } first)
        {
            var found = await SendAsync(Txn, first, deadline);
            if (BodyOf(found) is not { } lists || !transaction.Learn(lists))
                return new Completion.Fail($"the lists to append to could not be read: {WordsOf(found)}");
        }

        return Interpret(await SendAsync(Txn, transaction.Request(), deadline), transaction.IsReadOnly, transaction.ResultOf);
    }

    private async Task<HttpOutcome> SendAsync(string path, JsonObject body, CancellationToken deadline)
    {
        var content = new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
        return await _http.SendAsync(new HttpRequestMessage(HttpMethod.Post, new Uri(node, path)) { Content = content }, deadline);
    }

    /// <exception cref="ArgumentException">A key cannot hold this value, or etcd has no such operation. The workload does not fit.</exception>
    internal (string Path, JsonObject Body) RequestOf(Operation operation) => operation switch
    {
        { F: Functions.Read } => ("/v3/kv/range", new JsonObject { ["key"] = Encoded(operation.Key), ["serializable"] = isSerializable }),
        { IsDelete: true } => ("/v3/kv/deleterange", new JsonObject { ["key"] = Encoded(operation.Key) }),
        { F: Functions.Write } => ("/v3/kv/put", Put(operation.Key, operation.Value)),
        { F: Functions.Cas, Value: Value.Items { Content: [var expected, var next] } } => (Txn, new JsonObject
        {
            ["compare"] = new JsonArray(Holds(operation.Key, expected)),
            ["success"] = new JsonArray(new JsonObject { ["requestPut"] = Put(operation.Key, next) }),
            ["failure"] = new JsonArray(new JsonObject { ["requestRange"] = new JsonObject { ["key"] = Encoded(operation.Key) } }),
        }),
        _ => throw new ArgumentException($"etcd has no operation {operation}"),
    };

    internal static Completion CompletionOf(Operation operation, HttpOutcome outcome, ValueShape shape) =>
        Interpret(outcome, operation.F == Functions.Read, body => Done(operation, body, shape));

    /// <summary>An answer that is not understood leaves the outcome unknown, or a failure for reads, which have no effect.</summary>
    /// <param name="resultOf">Interprets an answer of etcd's store, or returns null.</param>
    private static Completion Interpret(HttpOutcome outcome, bool isReadOnly, Func<JsonObject, Completion?> resultOf)
    {
        if (BodyOf(outcome) is { } body && resultOf(body) is { } result)
            return result;
        var words = WordsOf(outcome);
        var hadNoEffect = isReadOnly || outcome is HttpOutcome.NotSent || words.Contains(TooMany, StringComparison.Ordinal);
        return hadNoEffect ? new Completion.Fail(words) : new Completion.Unknown(words);
    }

    /// <returns>Null unless the outcome is a successful response from etcd's store.</returns>
    private static JsonObject? BodyOf(HttpOutcome outcome) =>
        outcome is HttpOutcome.Answered { Status: 200 } answer && EtcdAnswer.Parse(answer.Body) is { } body && body["header"] is not null ? body : null;

    private static string WordsOf(HttpOutcome outcome) =>
        outcome is HttpOutcome.Answered answer ? $"{answer.Status}: {answer.Body.Trim()}" : outcome.Describe();

    private static Completion? Done(Operation operation, JsonObject body, ValueShape shape) => operation.F switch
    {
        Functions.Read => new Completion.Ok(ValueIn(body, shape)),
        Functions.Write => new Completion.Ok(operation.Value),
        _ when $"{body["succeeded"]}" == "true" => new Completion.Ok(operation.Value),
        _ when body["responses"]?[0]?["response_range"] is JsonObject found => new Completion.Fail(HistoryEvent.CasMiss, ValueIn(found, shape)),
        _ => null,
    };

    /// <summary>The gateway omits empty fields: if the key is absent, there is no <c>kvs</c>.</summary>
    internal static Value ValueIn(JsonObject range, ValueShape shape) =>
        ValueText.Read(range["kvs"]?[0] is { } pair ? Decoded(pair["value"]) : null, shape);

    /// <summary>An absent key has no value to compare, but its version is 0.</summary>
    private static JsonObject Holds(string key, Value expected) => expected is Value.Nil
        ? new JsonObject { ["key"] = Encoded(key), ["target"] = "VERSION", ["result"] = "EQUAL", ["version"] = "0" }
        : new JsonObject { ["key"] = Encoded(key), ["target"] = "VALUE", ["result"] = "EQUAL", ["value"] = Encoded(ValueText.Scalar(expected)) };

    internal static JsonObject Put(string key, Value value) =>
        new() { ["key"] = Encoded(key), ["value"] = Encoded(ValueText.Scalar(value)) };

    internal static string Encoded(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    internal static string Decoded(JsonNode? base64) => Encoding.UTF8.GetString(Convert.FromBase64String($"{base64}"));
}
