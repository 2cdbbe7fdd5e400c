using System.Text.Json;

namespace RaftTorture.Checking.Formats;

/// <summary>
/// Reads the reports of etcd's robustness tests: JSON objects with a request, its response, and the times of call and return. They become
/// the transactions that the model <c>etcd</c> describes.
/// </summary>
/// <remarks>
/// Requests that neither change nor read the current keys are left out: reads at a given revision, compaction, defragmentation, and
/// requests that definitely failed.
/// </remarks>
internal static class EtcdFormat
{
    private static readonly Value None = Value.Of([]);

    public static HistoryFile Read(Stream text)
    {
        var (objects, events, omitted) = (new JsonObjectReader(text), new List<(HistoryEvent Event, int Line)>(), 0);
        while (objects.TryRead(out var json, out var line))
        {
            try
            {
                var operation = EventsOf(JsonElement.Parse(json));
                events.AddRange(operation.Select(e => (e, line)));
                omitted += operation.Length == 0 ? 1 : 0;
            }
            catch (Exception odd) when (odd is KeyNotFoundException or InvalidOperationException or FormatException)
            {
                throw new HistoryFormatException(line, "not an operation in the format of etcd's robustness tests (2023 or later)");
            }
        }

        RequireAllClients(events);
        var history = new HistoryBuilder("value");
        foreach (var (e, line) in events.OrderBy(each => each.Event.TimeNs).ThenBy(each => each.Event.Type != EventType.Invoke))
            history.Add(new FileEvent(e with { Index = history.Count }, HasIndex: false, HasValue: true, NamesKey: true), line);
        var file = history.Build(HistoryFormat.Etcd, isTruncated: false);
        return omitted == 0 ? file : file with { Assumptions = [$"{omitted:N0} requests that do not use the current keys were skipped"] };
    }

    /// <summary>
    /// Rejects the file of a single client if other clients wrote too. Without their writes, its reads would look like violations.
    /// </summary>
    private static void RequireAllClients(List<(HistoryEvent Event, int Line)> events)
    {
        var writes = events.Count(each => each.Event is { Type: EventType.Invoke, F: not ("range" or "leaseGrant") });

        // A client takes a new id after each error.
        var errors = events.Count(each => each.Event.Error is not null);
        var hasOneClient = events.DistinctBy(each => each.Event.Process).Count() <= 1 + errors;
        foreach (var (e, line) in hasOneClient ? events : [])
        {
            if (e is { Type: EventType.Ok, Value: Value.Items { Span: [Value.Number revision, ..] } } && revision.Content > 1 + writes)
                throw new HistoryFormatException(line,
                    $"revision {revision} implies writes by other clients: pass the report's whole folder");
        }
    }

    /// <returns>Invocation and completion; none if the request is left out.</returns>
    private static HistoryEvent[] EventsOf(JsonElement operation)
    {
        var (input, output) = (operation.GetProperty("Input"), operation.GetProperty("Output"));
        var (f, error) = (Text(input, "Type"), Text(output, "Error"));
        var isUnknown = error != "" || IsTrue(output, "Persisted") || IsTrue(output, "PartialResponse");
        if (Request(f, input) is not { } request || Text(output, "ClientError") != "" || (isUnknown && f == "range"))
            return [];
        var invocation = new HistoryEvent
        {
            Index = 0,
            TimeNs = operation.GetProperty("Call").GetInt64(),
            Process = new ProcessId(operation.GetProperty("ClientId").GetInt32() & int.MaxValue),
            Type = EventType.Invoke,
            F = f,
            Value = request,
        };
        var end = invocation with { TimeNs = operation.GetProperty("Return").GetInt64() };
        return isUnknown
            ? [invocation, end with { Type = EventType.Info, Error = error }]
            : [invocation, end with { Type = EventType.Ok, Value = Answer(f, output) }];
    }

    private static Value? Request(string type, JsonElement input) => type switch
    {
        "range" when input.GetProperty("Range") is var range =>
            Number(range, "Revision") == 0 ? Value.Of([None, Value.Of([Range(range)]), None]) : null,
        "txn" when input.GetProperty("Txn") is var txn =>
            Value.Of([Each(txn, "Conditions", Condition), Each(txn, "OperationsOnSuccess", Step), Each(txn, "OperationsOnFailure", Step)]),
        "leaseGrant" => OfLease("grant", input.GetProperty("LeaseGrant")),
        "leaseRevoke" => OfLease("revoke", input.GetProperty("LeaseRevoke")),
        "compact" or "defragment" => null,
        _ => throw new FormatException(),
    };

    private static Value OfLease(string step, JsonElement request) =>
        Value.Of([None, Value.Of([Tagged(step, Value.Of(Number(request, "LeaseID")))]), None]);

    private static Value Condition(JsonElement condition) => Number(condition, "ExpectedVersion") is > 0 and var version
        ? Tagged("version", Key(condition), Value.Of(version))
        : Tagged("revision", Key(condition), Value.Of(Number(condition, "ExpectedRevision")));

    private static Value Step(JsonElement step) => Text(step, "Type") switch
    {
        "range-operation" => Range(step.GetProperty("Range")),
        "put-operation" when step.GetProperty("Put") is var put => Tagged("put", Key(put), Content(put), Value.Of(Number(put, "LeaseID"))),
        "delete-operation" => Tagged("delete", Key(step.GetProperty("Delete"))),
        _ => throw new FormatException(),
    };

    private static Value Range(JsonElement range) => Tagged(
        IsTrue(range, "KeysOnly") ? "keys" : "range",
        Value.Of(range.GetProperty("Start").GetString()),
        Value.Of(Text(range, "End")),
        Value.Of(Number(range, "Limit")));

    private static Value Answer(string type, JsonElement output)
    {
        var results = type switch
        {
            "range" => Value.Of([Result(output.GetProperty("Range"))]),
            "txn" => Each(output.GetProperty("Txn"), "Results", Result),
            _ => Value.Of([Value.Of([Value.Of(0)])]),
        };
        var hasFailed = type == "txn" && IsTrue(output.GetProperty("Txn"), "Failure");
        return Value.Of([Value.Of(output.GetProperty("Revision").GetInt64()), Value.Of(hasFailed ? "else" : "then"), results]);
    }

    private static Value Result(JsonElement result)
    {
        var found = Each(result, "KVs", Pair);
        return Value.Of([Value.Of(Number(result, "Count") + Number(result, "Deleted")), .. found.Span]);
    }

    /// <summary>Older reports have no versions.</summary>
    private static Value Pair(JsonElement pair)
    {
        Value[] version = Field(pair, "Version") is { } number ? [Value.Of(number.GetInt64())] : [];
        return Value.Of([Key(pair), Content(pair), Value.Of(Number(pair, "ModRevision")), .. version]);
    }

    /// <summary>A report has only the hash of a long value.</summary>
    private static Value Content(JsonElement pair) => Field(pair, "Value") is not { } value ? Value.Of("")
        : Number(value, "Hash") is not 0 and var hash ? Value.Of(hash)
        : Value.Of(Text(value, "Value"));

    private static Value Key(JsonElement pair) => Value.Of(pair.GetProperty("Key").GetString());

    private static Value Tagged(string tag, params Value[] parts) => Value.Of([Value.Of(tag), .. parts]);

    private static Value.Items Each(JsonElement parent, string name, Func<JsonElement, Value> read) =>
        new(Field(parent, name) is { } list ? [.. list.EnumerateArray().Select(read)] : []);

    private static string Text(JsonElement parent, string name) => Field(parent, name)?.GetString() ?? "";

    private static long Number(JsonElement parent, string name) => Field(parent, name)?.GetInt64() ?? 0;

    private static bool IsTrue(JsonElement parent, string name) => Field(parent, name)?.GetBoolean() ?? false;

    /// <summary>Go writes null for an empty list, and some versions leave out empty fields.</summary>
    private static JsonElement? Field(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;
}
