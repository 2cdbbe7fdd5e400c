using System.Text.Json;

namespace RaftTorture.Systems.Described;

/// <summary>
/// The text format of a workload-specific operation and of its result, shared by HTTP requests and the line protocol. Registers and
/// transactions do not use it.
/// </summary>
/// <param name="Verb">The first word in the line protocol.</param>
/// <param name="Arguments">The names of its arguments after the key, as placeholders.</param>
/// <param name="Parse">Parses the text of a result, which is null if the response has none. Returns null if the result is invalid.</param>
internal sealed record OperationSyntax(string Workload, string F, string Verb, string[] Arguments, Func<Operation, string?, Value?> Parse)
{
    public static ImmutableArray<OperationSyntax> All { get; } =
    [
        new(UpdateWorkloads.Set, Functions.Add, "ADD", ["value"], Echo),
        new(UpdateWorkloads.Set, Functions.Read, "READ-SET", [], (_, text) => Elements(text)),
        new(UpdateWorkloads.Append, Functions.Append, "APPEND", ["value"], Echo),
        new(UpdateWorkloads.Append, Functions.Read, "READ-LIST", [], (_, text) => Elements(text)),
        new(UpdateWorkloads.Counter, Functions.Increment, "INCREMENT", [], Echo),
        new(UpdateWorkloads.Counter, Functions.Read, "READ-COUNTER", [], (_, text) => Number(text ?? "0")),
        new(LockWorkload.Name, Functions.Acquire, "ACQUIRE", [], (_, text) => text is null ? Value.Absent : Number(text)),
        new(LockWorkload.Name, Functions.Release, "RELEASE", ["token"], Echo),
        new(LockWorkload.Name, Functions.Read, "R", [], (_, _) => Value.Absent),
        new(BankWorkload.Name, Functions.Transfer, "TRANSFER", ["from", "to", "amount"], Echo),
        new(BankWorkload.Name, Functions.Read, "READ-BANK", [], (_, text) => text is null ? BankWorkload.InitialBalances : Elements(text)),
        new(QueueWorkload.Name, Functions.Publish, "PUBLISH", ["value"], Echo),
        new(QueueWorkload.Name, Functions.Consume, "CONSUME", [], (_, text) => ValueText.Read(text, ValueShape.Scalar)),
        new(QueueWorkload.Name, Functions.Acknowledge, "ACKNOWLEDGE", ["value"], Echo),
        new(StreamWorkloads.Log, Functions.Send, "SEND", ["value"], Positioned),
        new(StreamWorkloads.Log, Functions.Poll, "POLL", ["from"], (_, text) => Rows(text, length: 2)),
        new(StreamWorkloads.Watch, Functions.Put, "PUT", ["value"], Positioned),
        new(StreamWorkloads.Watch, Functions.Delete, "DELETE", [], (op, text) => text is null ? Value.Absent : Positioned(op, text)),
        new(StreamWorkloads.Watch, Functions.Watch, "WATCH", ["from"], (_, text) => Rows(text, length: 3)),
    ];

    public static ImmutableArray<string> Workloads { get; } = [.. All.Select(syntax => syntax.Workload).Distinct()];

    /// <summary>Whether the workload can run without this operation.</summary>
    public bool IsOptional => F is Functions.Acknowledge or Functions.Delete;

    /// <summary>Whether the operation may find no value.</summary>
    public bool MayBeAbsent => IsReadOnly(F) || F is Functions.Consume or Functions.Delete;

    /// <summary>Whether an operation has no effect, so that it counts as failed if its outcome is unknown.</summary>
    public static bool IsReadOnly(string f) => f is Functions.Read or Functions.Poll or Functions.Watch;

    /// <summary>The completion of an operation whose outcome is unknown.</summary>
    public static Completion Unclear(Operation operation, string why) =>
        IsReadOnly(operation.F) ? new Completion.Fail(why) : new Completion.Unknown(why);

    /// <summary>The completion of an operation that reportedly succeeded, but whose result cannot be parsed.</summary>
    public static Completion Unreadable(Operation operation, string why) =>
        IsReadOnly(operation.F) ? new Completion.Fail(why) : new Completion.Unknown(why) { IsUnreadable = true };

    /// <summary>Like <see cref="Unclear"/>, if a client program has exited or broken its protocol.</summary>
    public static Completion ClientFailed(Operation operation, string why) =>
        IsReadOnly(operation.F) ? new Completion.Fail(why) : new Completion.Unknown(why) { IsClientFailure = true };

    /// <summary>The failure of a watch whose revision was compacted; null if the text is not a revision.</summary>
    public static Completion? Compacted(string? oldest) =>
        Number(oldest) is { } revision ? new Completion.Fail(StreamWorkloads.Compacted, revision) : null;

    /// <summary>The arguments of an operation by name. A lock without tokens has an empty one.</summary>
    public IEnumerable<(string Name, string Text)> ArgumentsOf(Operation operation) =>
        Arguments.Zip(operation.Value is Value.Items items ? items.Content : [operation.Value])
            .Select(each => (each.First, each.Second is Value.Nil ? "" : ValueText.Scalar(each.Second)));

    private static Value Echo(Operation operation, string? text) => operation.Value;

    private static Value.Number? Number(string? text) => ReportedNumber.Parse(text) is { } number ? Value.Of(number) as Value.Number : null;

    private static Value? Positioned(Operation operation, string? text) => Number(text) is { } at ? Value.Of([at, operation.Value]) : null;

    /// <summary>A JSON list, or elements with commas or white space between them.</summary>
    private static Value? Elements(string? text) => text?.Trim() switch
    {
        null or "" => Value.Absent,
        ['[', ..] => JsonText.Read(text, ValueOf) is var list && list is Value.Items { Content.IsEmpty: true } ? Value.Absent : list,
        _ => Value.Of(text.Split([',', ' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries)
            .Select(element => ValueText.Read(element, ValueShape.Scalar))),
    };

    /// <summary>A JSON list of lists, each of which begins with a number.</summary>
    private static Value.Items? Rows(string? text, int length) => JsonText.Read(text ?? "[]", ValueOf) is Value.Items rows
        && rows.Content.All(row => row is Value.Items { Content: [Value.Number, ..] fields } && fields.Length == length)
            ? rows
            : null;

    private static Value ValueOf(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Null => Value.Absent,
        JsonValueKind.Array => Value.Of(json.EnumerateArray().Select(ValueOf)),
        _ => ValueText.Read($"{json}", ValueShape.Scalar),
    };
}
