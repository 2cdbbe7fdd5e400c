using RaftTorture.Checking.Models;

namespace RaftTorture.Checking.Objects.KeyValues;

/// <param name="Revision">Starts at 1, and increases by 1 for each request that changed a key.</param>
/// <param name="Keys">For each key [value, revision of its last change, version, lease].</param>
/// <param name="Leases">The leases that are granted and not revoked, as keys of the map.</param>
internal readonly record struct EtcdState(long Revision, ValueMap Keys, ValueMap Leases);

/// <summary>
/// etcd's store with its revisions. Every request is a transaction [conditions, steps if they hold, steps otherwise], and returns
/// [revision, "then" or "else", the result of each step].
/// </summary>
/// <remarks>
/// A condition is ["revision" or "version", key, number]. A step is ["range" or "keys", start, end, limit], ["put", key, value, lease],
/// ["delete", key], ["grant", lease] or ["revoke", lease]. Its result is the number of keys found or deleted, then
/// [key, value, revision, version] of those returned; the versions may be left out. A put with a lease that does not exist has no effect.
/// </remarks>
internal readonly struct EtcdModel : IModel<EtcdState>
{
    private static readonly Value Zero = Value.Of(0), Nothing = Value.Of([Zero]);

    public static string Name => "etcd";

    public static bool IsPerKey => false;

    public static EtcdState Initial(Value? given) =>
        given is null or Value.Nil ? new(1, ValueMap.Empty, ValueMap.Empty)
            : throw new ArgumentException("etcd starts empty", nameof(given));

    public static bool Step(EtcdState state, Call call, out EtcdState next)
    {
        if (call.Argument is not Value.Items { Span: [Value.Items conditions, Value.Items ifTrue, Value.Items ifFalse] })
            throw Unreadable(call);
        var holds = conditions.Content.All(condition => Holds(condition, state.Keys, call));
        var (keys, leases, results) = (state.Keys, state.Leases, new List<Value>());
        foreach (var step in (holds ? ifTrue : ifFalse).Span)
            results.Add(Apply(step, ref keys, ref leases, state.Revision + 1, call));
        next = new EtcdState(ReferenceEquals(keys, state.Keys) ? state.Revision : state.Revision + 1, keys, leases);

        // An unknown request that would change nothing is treated as never sent. Otherwise the search would try it at every position.
        return call.IsUnknown
            ? next.Revision != state.Revision || !ReferenceEquals(leases, state.Leases)
            : call.Result == Value.Of([Value.Of(next.Revision), Value.Of(holds ? "then" : "else"), Value.Of(results)]);
    }

    public static bool IsReadOnly(Call call) =>
        call.Argument is Value.Items { Span: [_, Value.Items ifTrue, Value.Items ifFalse] }
        && ifTrue.Content.Concat(ifFalse.Content)
            .All(step => step is Value.Items { Span: [Value.Text { Content: "range" or "keys" }, ..] });

    public static long SizeOf(EtcdState state) => 200 + (16L * (state.Keys.Count + state.Leases.Count));

    /// <summary>Whether the invocations have the form that the parser of etcd's reports produces.</summary>
    public static bool IsIn(IReadOnlyList<HistoryEvent> history) => Spellings.Invocations(history).Any()
        && Spellings.Invocations(history)
            .All(e => e is { F: "range" or "txn" or "leaseGrant" or "leaseRevoke", Value: Value.Items { Span.Length: 3 } parts }
            && parts.Content.All(part => part is Value.Items { Span: [] or [Value.Items, ..] }));

    private static bool Holds(Value condition, ValueMap keys, Call call) => condition switch
    {
        Value.Items { Span: [Value.Text { Content: "revision" }, var key, var number] } => Field(keys.Get(key), 1) == number,
        Value.Items { Span: [Value.Text { Content: "version" }, var key, var number] } => Field(keys.Get(key), 2) == number,
        _ => throw Unreadable(call),
    };

    /// <param name="revision">The revision that a change gets.</param>
    private static Value Apply(Value step, ref ValueMap keys, ref ValueMap leases, long revision, Call call)
    {
        switch ((step as Value.Items)?.Content)
        {
            case [Value.Text { Content: "range" or "keys" } kind, Value.Text start, Value.Text end, Value.Number limit]:
                var found = keys.Pairs.Where(pair => IsBetween(pair.Key, start, end)).ToList();
                var hasVersions = HasVersions(call.Result);
                var shown = found.Take(limit.Content > 0 ? int.CreateSaturating(limit.Content) : found.Count)
                    .Select(pair => Show(pair.Key, pair.Value, hasValue: kind.Content == "range", hasVersions));
                return Value.Of([Value.Of(found.Count), .. shown]);
            case [Value.Text { Content: "put" }, _, _, var lease] when lease != Zero && leases.Get(lease) is null:
                return Nothing;
            case [Value.Text { Content: "put" }, var key, var value, var lease]:
                var version = ((Value.Number)Field(keys.Get(key), 2)).Content + 1;
                keys = keys.With(key, Value.Of([value, Value.Of(revision), Value.Of(version), lease]));
                return Nothing;
            case [Value.Text { Content: "delete" }, var key]:
                var deleted = keys.Get(key) is null ? 0 : 1;
                keys = keys.Without(key);
                return Value.Of([Value.Of(deleted)]);
            case [Value.Text { Content: "grant" }, var lease]:
                leases = leases.Get(lease) is null ? leases.With(lease, Zero) : leases;
                return Nothing;
            case [Value.Text { Content: "revoke" }, var lease]:
                leases = leases.Without(lease);
                keys = keys.Pairs.Where(pair => lease != Zero && Field(pair.Value, 3) == lease)
                    .Aggregate(keys, (left, pair) => left.Without(pair.Key));
                return Nothing;
            default:
                throw Unreadable(call);
        }
    }

    private static Value Show(Value key, Value entry, bool hasValue, bool hasVersion)
    {
        Value[] fields = [key, hasValue ? Field(entry, 0) : Value.Of(""), Field(entry, 1), Field(entry, 2)];
        return Value.Of(hasVersion ? fields : fields[..^1]);
    }

    private static bool HasVersions(Value answer) => answer is Value.Items { Span: [_, _, Value.Items results] }
        && results.Content.Any(result => result is Value.Items { Span: [_, Value.Items { Span.Length: 4 }, ..] });

    /// <summary>Whether a key is in a range. An empty end selects only the start key.</summary>
    private static bool IsBetween(Value key, Value.Text start, Value.Text end) => end.Content == ""
        ? key == start
        : ValueOrder.Instance.Compare(key, start) >= 0 && ValueOrder.Instance.Compare(key, end) < 0;

    /// <summary>A field of a key's entry; 0 if the key is absent.</summary>
    private static Value Field(Value? entry, int index) => entry is Value.Items fields ? fields.Span[index] : Zero;

    private static HistoryFormatException Unreadable(Call call) =>
        Arguments.Unreadable(call, "the model etcd is for the operations.json of etcd's robustness tests");
}
