using RaftTorture.Checking.Checkers.Logs;

namespace RaftTorture.Checking.Objects.Registers.Logs;

/// <summary>Compares the operations on one register with its entries in the committed log.</summary>
internal sealed class KeyLogComparison
{
    private readonly KeyCalls _key;
    private readonly Dictionary<string, Call> _writers = [];
    private readonly HashSet<Call> _logged = new(ReferenceEqualityComparer.Instance);

    /// <summary>For each value in the order of the log: the operation that wrote it, and those that read it.</summary>
    private readonly List<List<Call>> _periods = [[]];
    private readonly Dictionary<Value, int> _periodOf = new() { [Value.Absent] = 0 };
    private Value _state = Value.Absent;

    public KeyLogComparison(KeyCalls key)
    {
        _key = key;
        foreach (var call in Changes)
        {
            if (!_writers.TryAdd($"{Next(call)}", call))
                Ambiguity ??= $"{key.Name}: two operations write {Next(call).Shown()}, so its log entry is ambiguous";
        }
    }

    public string? Key => _key.Key;

    /// <summary>Why log entries cannot be matched with operations; null if they can.</summary>
    public string? Ambiguity { get; }

    public int Entries { get; private set; }

    public int Unknown => Changes.Count(call => call.IsUnknown);

    /// <summary>How many of them took effect, according to the log.</summary>
    public int Happened => _periods.Count(period => period is [{ IsUnknown: true }, ..]);

    /// <summary>
    /// Whether <see cref="Order"/> contains all operations. A failed cas that does not report the value it found cannot be placed.
    /// </summary>
    public bool IsComplete => _key.Calls.All(call => !call.IsCasMiss || Seen(call) is not null);

    /// <summary>The operations in the order of the log, with the reads in between.</summary>
    public Linearization Order => Linearization.Of(Key, [.. _periods.SelectMany(period => period)]);

    private IEnumerable<Call> Changes => _key.Calls.Where(call => call.F != "read");

    /// <summary>Processes the next entry of this key.</summary>
    /// <returns>What is wrong with it, or null.</returns>
    public LogContradiction? Take(CommittedEntry entry)
    {
        Entries++;
        if (!_writers.TryGetValue(entry.Value!, out var call))
            return new LogContradiction($"entry {entry.Index} is {entry}, which no client requested");
        if (!_logged.Add(call))
            return null; // The command was forwarded twice. The first entry counts.
        var hits = call.Argument is not Value.Items { Content: [var expected, _] } || expected == _state;
        if (!hits)
            return call.IsOk ? new LogContradiction($"{LogContradiction.Name(call)} was acknowledged, but at entry {entry.Index} the key held {_state.Shown()}", call) : null;
        if (call.Outcome == EventType.Fail)
            return new LogContradiction($"{LogContradiction.Name(call)} failed ({ShownValue.Cut(call.Completion!.Error ?? "")}), but entry {entry.Index} is {entry}", call);
        _state = Next(call);
        _periodOf[_state] = _periods.Count;
        _periods.Add([call]);
        return null;
    }

    /// <summary>After the last entry, checks whether the log explains all other operations.</summary>
    public LogContradiction? End()
    {
        if (Changes.FirstOrDefault(call => call.IsOk && !_logged.Contains(call)) is { } lost)
            return new LogContradiction($"{LogContradiction.Name(lost)} was acknowledged, but is missing in the log", lost);
        foreach (var call in _key.Calls)
        {
            if (Seen(call) is not { } seen)
                continue;
            if (!_periodOf.TryGetValue(seen, out var period))
                return new LogContradiction($"{LogContradiction.Name(call)} found {seen.Shown()}, which is not in the log", call);
            _periods[period].Add(call);
        }

        return FindDisorder() ?? Verify();
    }

    /// <summary>
    /// Checks that the order of the log respects real time. It is the only order in which each value is read while it is current.
    /// </summary>
    private LogContradiction? FindDisorder()
    {
        Call? latest = null;
        foreach (var call in _periods.SelectMany(period => period))
        {
            if (latest is not null && call.CompletedAt < latest.InvokedAt)
                return new LogContradiction($"in its order, {LogContradiction.Name(latest)} comes before {LogContradiction.Name(call)}, which had already completed when the other was invoked", call, latest);
            if (latest is null || latest.InvokedAt < call.InvokedAt)
                latest = call;
        }

        return null;
    }

    /// <summary>Checks the order with the same verifier that checks the results of searches.</summary>
    private LogContradiction? Verify()
    {
        var calls = _key.Calls.Where(call => !call.IsCasMiss || Seen(call) is not null);
        return LinearizationVerifier.FindFlaw(calls, [.. _periods.SelectMany(period => period)], Value.Absent) is { } flaw ? new LogContradiction($"{_key.Name}: {flaw}") : null;
    }

    /// <summary>The value that a call found in the register; null if it does not report one.</summary>
    private static Value? Seen(Call call) => call.IsCasMiss ? call.Completion!.Observed : call is { F: "read", IsOk: true } ? call.Result : null;

    private static Value Next(Call call) => call.Argument is Value.Items { Content: [_, var next] } ? next : call.Argument;
}

/// <summary>A result that the committed log cannot explain.</summary>
internal sealed record LogContradiction(string Sentence, params IReadOnlyList<Call> Calls)
{
    /// <summary>Describes a call in such a sentence.</summary>
    public static string Name(Call call) => call.F == "read"
        ? $"the read of {ShownValue.Cut(call.Key ?? "")} by process {call.Process} (event {call.Invocation.Index})"
        : $"the {call.F} of {call.Argument.Shown()} to {ShownValue.Cut(call.Key ?? "")} by process {call.Process} (event {call.Invocation.Index})";
}
