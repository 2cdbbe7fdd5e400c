namespace RaftTorture.Kv.Api;

/// <summary>Validates client requests. A field that the operation does not use is an error of the client.</summary>
internal static class KvRequestValidator
{
    private static readonly ImmutableArray<string> Operations =
        [KvOp.Open, KvOp.Close, KvOp.Get, KvOp.Put, KvOp.Delete, KvOp.Cas, KvOp.Append, KvOp.Incr, KvOp.Txn];

    private static readonly ImmutableArray<Member> Members =
    [
        new("session", request => request.Session is not null, [KvOp.Close, KvOp.Put, KvOp.Delete, KvOp.Cas, KvOp.Append, KvOp.Incr, KvOp.Txn]),
        new("sequence", request => request.Sequence is not null, [KvOp.Put, KvOp.Delete, KvOp.Cas, KvOp.Append, KvOp.Incr, KvOp.Txn]),
        new("key", request => request.Key is not null, [KvOp.Get, KvOp.Put, KvOp.Delete, KvOp.Cas, KvOp.Append, KvOp.Incr]),
        new("expected", request => request.Expected is not null, [KvOp.Cas]),
        new("value", request => request.Value is not null, [KvOp.Put, KvOp.Cas, KvOp.Append]),
        new("delta", request => request.Delta is not null, [KvOp.Incr]),
        new("compare", request => request.Compare is not null, [KvOp.Txn]),
        new("then", request => request.Then is not null, [KvOp.Txn]),
        new("else", request => request.Else is not null, [KvOp.Txn]),
    ];

    /// <summary>Why the request is invalid, as text for the client; null if it is valid.</summary>
    public static string? ComplaintOf(KvRequest request)
    {
        if (request.Op is null || !Operations.Contains(request.Op))
            return $"op must be one of {string.Join(", ", Operations)}";
        return ComplaintOfMembers(request) ?? request.Op switch
        {
            KvOp.Open => null,
            KvOp.Close => request.Session is > 0 ? null : "session must be a positive number",
            KvOp.Get => ComplaintOfKey(request.Key),
            KvOp.Txn => ComplaintOfSession(request) ?? KvTransactionValidator.ComplaintOf(request),
            _ => ComplaintOfSession(request) ?? ComplaintOfKey(request.Key) ?? ComplaintOfValues(request),
        };
    }

    public static string? ComplaintOfKey(string? key) =>
        key is { Length: > 0 and <= KvLimits.MaxKeyChars } ? null : $"key must be a string of 1 to {KvLimits.MaxKeyChars} characters";

    public static string? ComplaintOfValue(string? value) =>
        value?.Length > KvLimits.MaxValueChars ? $"a value must have at most {KvLimits.MaxValueChars} characters" : null;

    private static string? ComplaintOfMembers(KvRequest request)
    {
        foreach (var member in Members)
        {
            if (member.IsThere(request) && !member.Operations.Contains(request.Op!))
                return $"{request.Op} takes no {member.Name}";
        }

        return null;
    }

    private static string? ComplaintOfSession(KvRequest request) => (request.Session, request.Sequence) switch
    {
        (null, null) => null,
        (not > 0, _) => "session must be a positive number: open one with {\"op\":\"open\"}, or leave out session and sequence",
        (_, not > 0) => "sequence must be a positive number",
        _ => null,
    };

    private static string? ComplaintOfValues(KvRequest request)
    {
        if (request.Op is KvOp.Put or KvOp.Cas or KvOp.Append && request.Value is null)
            return $"{request.Op} needs a value";
        return ComplaintOfValue(request.Value) ?? ComplaintOfValue(request.Expected);
    }

    private sealed record Member(string Name, Func<KvRequest, bool> IsThere, ImmutableArray<string> Operations);
}

/// <summary>Validates transactions.</summary>
internal static class KvTransactionValidator
{
    /// <summary>Why the transaction is invalid, as text for the client; null if it is valid.</summary>
    public static string? ComplaintOf(KvRequest request)
    {
        var (compares, then, otherwise) = (request.Compare ?? [], request.Then ?? [], request.Else ?? []);
        if (Math.Max(compares.Length, Math.Max(then.Length, otherwise.Length)) > KvLimits.MaxTxnItems)
            return $"compare, then and else must have at most {KvLimits.MaxTxnItems} items each";
        return First(compares, ComplaintOf) ?? First(then, ComplaintOf) ?? First(otherwise, ComplaintOf)
            ?? (Chars(compares) + Chars(then) + Chars(otherwise) > KvLimits.MaxTxnChars
                ? $"the keys and values of a transaction must total at most {KvLimits.MaxTxnChars} characters"
                : null);
    }

    private static string? First<T>(ImmutableArray<T> members, Func<T, string?> complaint) => members.Select(complaint).FirstOrDefault(text => text is not null);

    // Lists in JSON may contain null, whatever the declared type says.
    private static string? ComplaintOf(KvCompareDto? compare) => compare switch
    {
        null => "an item of compare must not be null",
        _ when KvCompareDto.Relation(compare.Is) is null => "the field 'is' must be =, !=, < or >",
        { Is: "<" or ">", Value: null } => $"{compare.Is} needs a value to compare with",
        _ => KvRequestValidator.ComplaintOfKey(compare.Key) ?? KvRequestValidator.ComplaintOfValue(compare.Value),
    };

    private static string? ComplaintOf(KvOperationDto? operation) => operation switch
    {
        null => "an item of then or else must not be null",
        { Op: not (KvOp.Get or KvOp.Put or KvOp.Delete or KvOp.Append or KvOp.Incr) } =>
            "op in a transaction must be get, put, delete, append or incr",
        { Op: KvOp.Put or KvOp.Append, Value: null } => $"{operation.Op} needs a value",
        { Op: not (KvOp.Put or KvOp.Append), Value: not null } => $"{operation.Op} takes no value",
        { Op: not KvOp.Incr, Delta: not null } => $"{operation.Op} takes no delta",
        _ => KvRequestValidator.ComplaintOfKey(operation.Key) ?? KvRequestValidator.ComplaintOfValue(operation.Value),
    };

    private static long Chars(ImmutableArray<KvCompareDto> compares) => compares.Sum(compare => (long)compare.Key.Length + (compare.Value?.Length ?? 0));

    private static long Chars(ImmutableArray<KvOperationDto> operations) => operations.Sum(operation => (long)operation.Key.Length + (operation.Value?.Length ?? 0));
}
