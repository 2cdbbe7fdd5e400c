namespace RaftTorture.Checking.Transactions;

/// <summary>The operations of a transaction, with Jepsen's spellings: <c>[:r 7 nil]</c> or <c>[:read 7 nil]</c>.</summary>
internal static class MicroOperations
{
    private static readonly Value Read = Value.Of("r");
    private static readonly Value Write = Value.Of("w");

    /// <summary>Whether there are operations, and the argument of each is a list of these. An empty one does nothing.</summary>
    public static bool AreIn(IReadOnlyList<HistoryEvent> history)
    {
        var invocations = Spellings.Invocations(history);
        return invocations.All(e => IsTransaction(e.Value))
            && invocations.Any(e => e.F is "txn" or "read" or "write" || e.Value is Value.Items { Span.IsEmpty: false });
    }

    /// <summary>Whether a completed transaction reads something.</summary>
    public static bool HasRead(Call transaction) => In(transaction.Invocation).Concat(In(transaction.Completion!)).Any(IsRead);

    /// <summary>
    /// Renames every transaction to <c>txn</c>, because Elle ignores the function, and reorders each request to match its response.
    /// </summary>
    /// <exception cref="HistoryFormatException">A response does not match its request, or does not fit this kind of object.</exception>
    public static IReadOnlyList<HistoryEvent> Prepare(IReadOnlyList<HistoryEvent> history, TransactionObjects objects, Value? initial)
    {
        HistoryEvent[] events = [.. history];
        var invokedAt = new Dictionary<ProcessId, int>();
        for (var i = 0; i < events.Length; i++)
        {
            var e = events[i];
            if (e.Process.IsNemesis)
                continue;
            if (e is { Type: EventType.Invoke, F: not "txn" } && !IsTransaction(e.Value))
                throw new HistoryFormatException(e.Index + 1, $"this {e.F} is not a transaction, such as [[r, x, null], [w, y, 1]]");
            events[i] = e.F == "txn" ? e : e with { F = "txn" };
            if (e.Type == EventType.Invoke)
                invokedAt[e.Process] = i;
            else if (e.Type == EventType.Ok && invokedAt.TryGetValue(e.Process, out var at))
                events[at] = Matched(events[at], e);
        }

        RequireShapes(events, objects, initial);
        return events;
    }

    /// <summary>Whether a response has the micro-operations of the request, in the same order.</summary>
    public static bool Repeats(ReadOnlySpan<Value> answer, Value request)
    {
        if (request is not Value.Items items || items.Span.Length != answer.Length)
            return false;
        var asked = items.Span;
        for (var i = 0; i < asked.Length; i++)
        {
            if (ReferenceEquals(asked[i], answer[i]))
                continue;
            if (asked[i] is not Value.Items { Span: [var f, var key, ..] } || answer[i] is not Value.Items { Span: [var g, var other, ..] })
                return false;
            if (f != g || key != other || (!IsRead(asked[i]) && asked[i] != answer[i]))
                return false;
        }

        return true;
    }

    /// <summary>Converts the transactions of a history to the form that <c>multi-register</c> expects.</summary>
    public static IReadOnlyList<HistoryEvent> Spell(IReadOnlyList<HistoryEvent> history)
    {
        var lists = new RecentLists();
        return Spellings.Rewrite(history, e => Spell(e, lists));
    }

    /// <summary>
    /// Whether the transactions operate on lists: there are appends, or nobody wrote and the reads returned (empty) lists.
    /// </summary>
    public static bool AreOnLists(IReadOnlyList<HistoryEvent> history)
    {
        var asked = Spellings.Invocations(history).SelectMany(In);
        return asked.Any(IsAppend)
            || (!asked.Any(IsWrite) && history.Any(e => e.Type == EventType.Ok && !e.Process.IsNemesis && In(e).Any(IsReadOfList)));
    }

    private static bool IsTransaction(Value value) => value is Value.Items list && list.Content.All(IsOne);

    /// <summary>
    /// Reorders a request to match its response. The order across keys does not matter, but the order within one key must be the same.
    /// </summary>
    private static HistoryEvent Matched(HistoryEvent request, HistoryEvent answer)
    {
        if (answer.Value is Value.Items list && Repeats(list.Span, request.Value))
            return request;
        Spellings.Require(answer, IsTransaction(answer.Value), "its reads and writes, such as [r, key, value]");
        var isSame = IsTransaction(request.Value) && ByKey(request).SequenceEqual(ByKey(answer));
        return request with { Value = Spellings.Require(answer, isSame, $"the micro-operations of {request.Value.Shown()}").Value };

        static IEnumerable<(Value Key, Value? Written, bool IsAppend)> ByKey(HistoryEvent e) => In(e).Cast<Value.Items>()
            .Select(micro => (Key: micro.Span[1], IsRead(micro) ? null : micro.Span[2], IsAppend(micro)))
            .OrderBy(micro => micro.Key, ValueOrder.Instance);
    }

    /// <summary>
    /// Rejects a set in place of a list, and a list read from a register to which nobody wrote one. Both mean that the model is wrong.
    /// </summary>
    private static void RequireShapes(HistoryEvent[] events, TransactionObjects objects, Value? initial)
    {
        var (holdsLists, firstList) = (objects == TransactionObjects.Lists || initial is Value.Items, (HistoryEvent?)null);
        foreach (var e in events)
        {
            if (e.Process.IsNemesis || e.Value is not Value.Items transaction)
                continue;
            foreach (var micro in transaction.Span)
            {
                if (micro is not Value.Items { Span: [_, _, Value.Items list] })
                    continue;
                if (!IsRead(micro))
                    holdsLists = true;
                else if (e.Type == EventType.Ok)
                    firstList ??= e;
                if (objects == TransactionObjects.Lists && e.Type == EventType.Ok && IsRead(micro))
                    Spellings.RequireOrder(e, list);
            }
        }

        if (firstList is not null && !holdsLists)
            throw new HistoryFormatException(firstList.Index + 1, "a read returned a list, which nobody wrote: the keys are not registers");
    }

    private static IEnumerable<Value> In(HistoryEvent e) => e.Value is Value.Items list ? list.Content : [];

    /// <summary>Whether a value is a micro-operation. A read request may omit the value.</summary>
    private static bool IsOne(Value micro) => micro switch
    {
        Value.Items { Content.Length: 2 } => IsRead(micro),
        Value.Items { Content.Length: 3 } => IsRead(micro) || IsWrite(micro) || IsAppend(micro),
        _ => false,
    };

    private static bool IsRead(Value micro) =>
        micro is Value.Items { Content: [Value.Text { Content: "r" or ":r" or "read" or ":read" }, ..] };

    private static bool IsWrite(Value micro) =>
        micro is Value.Items { Content: [Value.Text { Content: "w" or ":w" or "write" or ":write" }, ..] };

    private static bool IsReadOfList(Value micro) => micro is Value.Items { Content: [_, _, Value.Items] };

    private static bool IsAppend(Value micro) => micro is Value.Items { Content: [Value.Text { Content: "append" or ":append" }, _, _] };

    private static HistoryEvent Spell(HistoryEvent e, RecentLists lists) =>
        e.Value is Value.Items list && Spell(list, lists) is { } spelled && !ReferenceEquals(spelled, list)
            ? e with { Value = spelled }
            : e;

    /// <returns>The same list if it already has the model's form; null if it is not a transaction over registers.</returns>
    private static Value.Items? Spell(Value.Items transaction, RecentLists lists)
    {
        Value[]? spelled = null;
        for (var i = 0; i < transaction.Span.Length; i++)
        {
            if (Of(transaction.Span[i], lists) is not { } micro)
                return null;
            if (!ReferenceEquals(micro, transaction.Span[i]))
                (spelled ??= [.. transaction.Span])[i] = micro;
        }

        return spelled is null ? transaction : new Value.Items(spelled, spelled.Length);
    }

    private static Value? Of(Value micro, RecentLists lists) =>
        micro is not Value.Items { Span: [Value.Text { Content: var op }, var key, ..] and { Length: <= 3 } parts } ? null : op switch
        {
            "r" or "w" when parts.Length == 3 => micro,
            "r" or ":r" or "read" or ":read" => lists.Short([Read, key, parts is [_, _, var read] ? read : Value.Absent]),
            ":w" or "write" or ":write" when parts is [_, _, var written] => lists.Short([Write, key, written]),
            _ => null,
        };
}
