using System.Diagnostics;
using System.Text.Json.Serialization;

namespace RaftTorture.Kv.Api;

/// <summary>The body of <c>POST /kv</c>. <see cref="Interpret"/> validates it and converts it to a <see cref="KvCall"/>.</summary>
[JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
public sealed record KvRequest
{
    /// <summary>One of <see cref="KvOp"/>.</summary>
    public string? Op { get; init; }

    /// <summary>
    /// The session's number, as returned by <c>open</c>. A write may omit both this and <see cref="Sequence"/>. It is then applied each
    /// time it arrives.
    /// </summary>
    public long? Session { get; init; }

    /// <summary>The number of the command in its session, from 1. A retry uses the same number.</summary>
    public long? Sequence { get; init; }

    public string? Key { get; init; }

    /// <summary>The value that a cas expects. Null or omitted: the key must be absent.</summary>
    public string? Expected { get; init; }

    /// <summary>The value of a put or a cas, or the suffix of an append.</summary>
    public string? Value { get; init; }

    /// <summary>What an incr adds; 1 if omitted.</summary>
    public long? Delta { get; init; }

    /// <summary>The conditions of a transaction; none if omitted.</summary>
    public ImmutableArray<KvCompareDto>? Compare { get; init; }

    /// <summary>The operations of a transaction if all conditions hold; none if omitted.</summary>
    public ImmutableArray<KvOperationDto>? Then { get; init; }

    /// <summary>The operations of a transaction if a condition does not hold; none if omitted.</summary>
    public ImmutableArray<KvOperationDto>? Else { get; init; }

    /// <summary>The request that opens a session.</summary>
    public static readonly KvRequest Open = new() { Op = KvOp.Open };

    /// <summary>The request that closes a session.</summary>
    public static KvRequest Close(long session) => new() { Op = KvOp.Close, Session = session };

    /// <summary>The request for a command, without a session.</summary>
    public static KvRequest From(KvCommand command) => command switch
    {
        KvCommand.Simple simple => From(simple),
        KvCommand.Cas cas => new KvRequest { Op = KvOp.Cas, Key = cas.Key, Expected = cas.Expected, Value = cas.Value },
        KvCommand.Txn txn => new KvRequest
        {
            Op = KvOp.Txn,
            Compare = [.. txn.Compares.Select(KvCompareDto.From)],
            Then = [.. txn.OnSuccess.Select(KvOperationDto.From)],
            Else = [.. txn.OnFailure.Select(KvOperationDto.From)],
        },
    };

    /// <summary>Validates the request and converts it.</summary>
    public KvCall Interpret() => KvRequestValidator.ComplaintOf(this) is { } reason ? new KvCall.Invalid(reason) : Accept();

    private static KvRequest From(KvCommand.Simple command)
    {
        var operation = KvOperationDto.From(command);
        return new KvRequest { Op = operation.Op, Key = operation.Key, Value = operation.Value, Delta = operation.Delta };
    }

    private KvCall Accept() => Op switch
    {
        KvOp.Open => new KvCall.Open(),
        KvOp.Close => new KvCall.Write(new LogCommand.CloseSession(Session!.Value)),
        KvOp.Get => new KvCall.Read(Key!),
        KvOp.Cas => Write(new KvCommand.Cas(Key!, Expected, Value!)),
        KvOp.Txn => Write(new KvCommand.Txn(
            [.. (Compare ?? []).Select(compare => compare.ToCompare())],
            [.. (Then ?? []).Select(operation => operation.ToCommand())],
            [.. (Else ?? []).Select(operation => operation.ToCommand())])),
        _ => Write(new KvOperationDto(Op!, Key!, Value, Delta).ToCommand()),
    };

    private KvCall.Write Write(KvCommand command) =>
        new(Session is { } session ? new LogCommand.InSession(session, Sequence!.Value, command) : new LogCommand.Once(command));
}

/// <summary>Names of the operations of the client API.</summary>
public static class KvOp
{
    public const string Open = "open";
    public const string Close = "close";
    public const string Get = "get";
    public const string Put = "put";
    public const string Delete = "delete";
    public const string Cas = "cas";
    public const string Append = "append";
    public const string Incr = "incr";
    public const string Txn = "txn";
}

/// <summary>What a client request asks for.</summary>
public closed record KvCall
{
    /// <summary>A linearizable read, outside the log and outside any session.</summary>
    public sealed record Read(string Key) : KvCall;

    /// <summary>A new session. The server sets how long it may stay idle.</summary>
    public sealed record Open : KvCall;

    /// <summary>A command for the log.</summary>
    public sealed record Write(LogCommand Command) : KvCall;

    /// <summary>An invalid request. The reason is text for the client.</summary>
    public sealed record Invalid(string Reason) : KvCall;
}

/// <summary>One condition of a transaction in JSON.</summary>
/// <param name="Key">The key.</param>
/// <param name="Is"><c>=</c>, <c>!=</c>, <c>&lt;</c> or <c>&gt;</c>, with ordinal comparison.</param>
/// <param name="Value">What to compare the key's value with. Null means that the key is absent, and is allowed only with = and !=.</param>
public sealed record KvCompareDto(string Key, string Is, string? Value)
{
    internal static KvCompareDto From(KvCompare compare) => new(compare.Key, Symbol(compare.Relation), compare.Target);

    /// <summary>Converts to a condition. Only for requests that <see cref="KvRequestValidator"/> accepts.</summary>
    internal KvCompare ToCompare() => new(Key, Relation(Is) ?? throw new UnreachableException(Is), Value);

    internal static KvRelation? Relation(string symbol) => symbol switch
    {
        "=" => KvRelation.Equal,
        "!=" => KvRelation.NotEqual,
        "<" => KvRelation.Less,
        ">" => KvRelation.Greater,
        _ => null,
    };

    private static string Symbol(KvRelation relation) => relation switch
    {
        KvRelation.Equal => "=",
        KvRelation.NotEqual => "!=",
        KvRelation.Less => "<",
        KvRelation.Greater => ">",
        _ => throw new UnreachableException($"{relation}"),
    };
}

/// <summary>One operation of a transaction in JSON.</summary>
/// <param name="Op">get, put, delete, append or incr.</param>
/// <param name="Key">The key.</param>
/// <param name="Value">The value of a put or the suffix of an append. Other operations have none.</param>
/// <param name="Delta">What an incr adds, 1 if omitted. Other operations have none.</param>
public sealed record KvOperationDto(
    string Op,
    string Key,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Value = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? Delta = null)
{
    internal static KvOperationDto From(KvCommand.Simple command) => command switch
    {
        KvCommand.Get => new KvOperationDto(KvOp.Get, command.Key),
        KvCommand.Put put => new KvOperationDto(KvOp.Put, put.Key, put.Value),
        KvCommand.Delete => new KvOperationDto(KvOp.Delete, command.Key),
        KvCommand.Append append => new KvOperationDto(KvOp.Append, append.Key, append.Suffix),
        KvCommand.Incr incr => new KvOperationDto(KvOp.Incr, incr.Key, Delta: incr.Delta),
    };

    /// <summary>Converts to a command. Only for requests that <see cref="KvRequestValidator"/> accepts.</summary>
    internal KvCommand.Simple ToCommand() => Op switch
    {
        KvOp.Get => new KvCommand.Get(Key),
        KvOp.Put => new KvCommand.Put(Key, Value!),
        KvOp.Delete => new KvCommand.Delete(Key),
        KvOp.Append => new KvCommand.Append(Key, Value!),
        KvOp.Incr => new KvCommand.Incr(Key, Delta ?? 1),
        _ => throw new UnreachableException(Op),
    };
}
