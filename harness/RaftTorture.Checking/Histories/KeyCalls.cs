namespace RaftTorture.Checking.Histories;

/// <summary>
/// The calls of a history on one key. Each operation uses a single key, so a history is linearizable exactly if it is linearizable for each
/// key (P-compositionality; Herlihy and Wing 1990, Horn and Kroening 2015).
/// </summary>
internal sealed class KeyCalls
{
    /// <summary>The minimum number of calls that is worth counting on a separate core.</summary>
    private const int WorthAPart = 50_000;

    private KeyCalls(string? key, IReadOnlyList<Call> calls, Deadline deadline)
    {
        (Key, Calls) = (key, calls);
        foreach (var (ok, misses, unknown, lastToEnd) in deadline.InParts(calls.Count, WorthAPart, Count))
        {
            OkCount += ok;
            MissCount += misses;
            UnknownCount += unknown;
            if (LastToEnd is null || lastToEnd?.CompletedAt > LastToEnd.CompletedAt)
                LastToEnd = lastToEnd;
        }
    }

    public string? Key { get; }

    /// <summary>In order of invocation.</summary>
    public IReadOnlyList<Call> Calls { get; }

    /// <summary>The number of operations that succeeded, including cas that found another value.</summary>
    public int OkCount { get; private set; }

    /// <summary>The number of cas operations that found another value. The history records them as failed.</summary>
    public int MissCount { get; private set; }

    /// <summary>The number of operations with an unknown outcome.</summary>
    public int UnknownCount { get; private set; }

    /// <summary>The call that completed last; null if none did.</summary>
    public Call? LastToEnd { get; private set; }

    /// <summary>"key k3", or a description if the history has no keys.</summary>
    public string Name => Key is null ? SummaryParts.OnlyKey : $"key {ShownValue.Cut(Key)}";

    /// <param name="deadline">Null for no time limit.</param>
    /// <returns>The keys in order of first use.</returns>
    public static IReadOnlyList<KeyCalls> Of(IReadOnlyList<HistoryEvent> history, Deadline? deadline = null)
    {
        deadline ??= Deadline.None;
        var all = Pairing.Pair(history, deadline);
        if (HaveOneKey(all, deadline))
            return [new KeyCalls(all[0].Key, all, deadline)];
        var keys = deadline.Watch(all).GroupBy(call => call.Key);
        return [.. keys.Select(key => new KeyCalls(key.Key, [.. key], deadline))];
    }

    /// <summary>Treats all calls as operations on one object, whatever their keys.</summary>
    public static KeyCalls OfOneObject(IReadOnlyList<HistoryEvent> history, Deadline deadline) =>
        new(key: null, Pairing.Pair(history, deadline), deadline);

    private static bool HaveOneKey(Call[] calls, Deadline deadline)
    {
        return calls.Length > 0 && deadline.InParts(calls.Length, WorthAPart, HaveFirstKey).All(isOnlyKey => isOnlyKey);

        bool HaveFirstKey(int from, int to, Deadline part)
        {
            for (var i = from; i < to; i++)
            {
                part.Tick();
                if (!ReferenceEquals(calls[i].Key, calls[0].Key))
                    return false;
            }

            return true;
        }
    }

    private (int Ok, int Misses, int Unknown, Call? LastToEnd) Count(int from, int to, Deadline deadline)
    {
        int ok = 0, misses = 0, unknown = 0;
        Call? last = null;
        for (var i = from; i < to; i++)
        {
            deadline.Tick();
            var call = Calls[i];
            if (call.IsUnknown)
                unknown++;
            if (!call.IsOk && !call.IsCasMiss)
                continue;
            ok++;
            if (call.IsCasMiss)
                misses++;
            if (last is null || call.CompletedAt > last.CompletedAt)
                last = call;
        }

        return (ok, misses, unknown, last);
    }
}
