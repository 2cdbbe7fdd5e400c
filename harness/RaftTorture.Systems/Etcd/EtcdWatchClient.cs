using System.Text.Json.Nodes;

namespace RaftTorture.Systems.Etcd;

/// <summary>
/// A client of one etcd node for the <c>watch</c> workload. It keeps one watch stream open as long as each operation continues where the
/// previous one ended. It neither filters nor sorts, so the history shows exactly what the node sent.
/// </summary>
/// <param name="node">The address of its JSON gateway.</param>
/// <param name="plain">Sends all other requests.</param>
internal sealed class EtcdWatchClient(Uri node, EtcdClient plain) : IClient
{
    private const int MaxEvents = 1000;

    private static readonly TimeSpan FirstEventWait = TimeSpan.FromMilliseconds(100), NextEventWait = TimeSpan.FromMilliseconds(2);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, MaxResponseDrainSize = 0 });
    private (HttpResponseMessage Response, StreamReader Lines)? _stream;
    private Task<string?>? _line;
    private long _next;

    public Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline) => operation switch
    {
        { F: Functions.Watch, Value: Value.Number from } => WatchAsync(from.Content, deadline),
        { F: Functions.Put } => plain.ChangeAsync(
            "/v3/kv/put", EtcdClient.Put(operation.Key, operation.Value), body => Changed(body, operation), deadline),
        { F: Functions.Delete } => plain.ChangeAsync(
            "/v3/kv/deleterange",
            new JsonObject { ["key"] = EtcdClient.Encoded(operation.Key) },
            body => body["deleted"] is null ? new Completion.Ok(Value.Absent) : Changed(body, operation),
            deadline),
        _ => plain.InvokeAsync(operation, deadline),
    };

    public ValueTask DisposeAsync()
    {
        Close();
        _http.Dispose();
        return plain.DisposeAsync();
    }

    private static Completion.Ok Changed(JsonObject body, Operation operation) =>
        new(Value.Of([EtcdClient.RevisionOf(body), operation.Value]));

    private static Value EventOf(JsonNode? change) => Value.Of(
    [
        ValueText.Read($"{change?["kv"]?["mod_revision"]}", ValueShape.Scalar),
        Value.Of(EtcdClient.Decoded(change?["kv"]?["key"])),
        $"{change?["type"]}" == "DELETE" ? Value.Absent : ValueText.Read(EtcdClient.Decoded(change?["kv"]?["value"]), ValueShape.Scalar),
    ]);

    /// <summary>
    /// Receives events. If an error follows some events, they are still returned, and the next operation opens a new stream.
    /// </summary>
    private async Task<Completion> WatchAsync(long from, CancellationToken deadline)
    {
        var events = new List<Value>();
        Completion? failure;
        try
        {
            if (_stream is null || from != _next)
                await OpenAsync(from, deadline);
            failure = await ReceiveAsync(events, deadline);
        }
        catch (Exception silent) when (NoAnswerErrors.Is(silent))
        {
            failure = new Completion.Fail(silent is OperationCanceledException ? "no answer in time" : silent.GetBaseException().Message);
        }

        if (failure is not null)
            Close();
        var revisions = events.Select(each => ((Value.Items)each).Content[0]).OfType<Value.Number>();
        _next = revisions.Select(revision => revision.Content + 1).Append(from).Max();
        return failure is null || events.Count > 0 ? new Completion.Ok(Value.Of(events)) : failure;
    }

    /// <returns>Why the stream has ended; null if it has not.</returns>
    private async Task<Completion?> ReceiveAsync(List<Value> events, CancellationToken deadline)
    {
        while (events.Count < MaxEvents)
        {
            _line ??= _stream!.Value.Lines.ReadLineAsync(CancellationToken.None).AsTask();
            if (await Task.WhenAny(_line, Task.Delay(events.Count == 0 ? FirstEventWait : NextEventWait, deadline)) != _line)
                return null;
            var line = await _line;
            _line = null;
            if (line is null || EtcdAnswer.Parse(line)?["result"] is not JsonObject result)
                return new Completion.Fail(line ?? "the stream has ended");
            events.AddRange((result["events"] as JsonArray ?? []).Select(EventOf));
            if (result["compact_revision"] is { } oldest)
                return new Completion.Fail(StreamWorkloads.Compacted, ValueText.Read($"{oldest}", ValueShape.Scalar));
            if (result["canceled"] is not null)
                return new Completion.Fail($"the watch was cancelled: {result["cancel_reason"]}");
        }

        return null;
    }

    private async Task OpenAsync(long from, CancellationToken deadline)
    {
        Close();
        var range = new JsonObject
        {
            ["key"] = EtcdClient.Encoded(StreamWorkloads.WatchedPrefix),
            ["range_end"] = EtcdClient.Encoded($"{StreamWorkloads.WatchedPrefix}~"),
            ["start_revision"] = $"{from}",
        };
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(node, "/v3/watch"))
        {
            Content = new StringContent(new JsonObject { ["create_request"] = range }.ToJsonString(), Encoding.UTF8, "application/json"),
        };
        var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, deadline);
        _stream = (response, new StreamReader(await response.Content.ReadAsStreamAsync(deadline)));
    }

    private void Close()
    {
        _stream?.Response.Dispose();
        (_stream, _line) = (null, null);
    }
}
