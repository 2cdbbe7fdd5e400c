using System.Numerics;

namespace RaftTorture.Checking.Search;

/// <summary>
/// Verifies a claimed linearization by replaying it. It shares no code with the searches, so that a valid verdict does not depend on a
/// search being correct.
/// </summary>
internal static class LinearizationVerifier
{
    /// <summary>The minimum number of calls that is worth replaying on a separate core.</summary>
    private const int WorthAPart = 50_000;

    /// <inheritdoc cref="Models.IModel{TState}.Step"/>
    public delegate bool Step<TState>(TState state, Call call, out TState next);

    /// <param name="initial">Value of the register before the first write.</param>
    /// <param name="certain">How many of the calls certainly took effect, if that is known.</param>
    /// <param name="deadline">Null for no time limit.</param>
    /// <returns>What is wrong with the order, or null.</returns>
    public static string? FindFlaw(IEnumerable<Call> calls, Call[] order, Value initial, int? certain = null, Deadline? deadline = null)
    {
        deadline ??= Deadline.None;
        return deadline.InParts(order.Length, WorthAPart, Replay).FirstOrDefault(flaw => flaw is not null) ?? FindWrongPlace(calls, order, certain, deadline);

        string? Replay(int from, int to, Deadline part) =>
            FindWrongResult(order.AsSpan(Beginning(order, from)..Beginning(order, to)), initial, StepOfRegister, part);
    }

    /// <param name="step">What the object does.</param>
    /// <param name="certain">How many of the calls certainly took effect, if that is known.</param>
    /// <param name="deadline">Null for no time limit.</param>
    /// <returns>What is wrong with the order, or null.</returns>
    /// <exception cref="DeadlineException">The time limit was reached.</exception>
    public static string? FindFlaw<TState>(
        IEnumerable<Call> calls,
        Call[] order,
        TState initial,
        Step<TState> step,
        int? certain = null,
        Deadline? deadline = null)
    {
        deadline ??= Deadline.None;
        return FindWrongResult(order, initial, step, deadline) ?? FindWrongPlace(calls, order, certain, deadline);
    }

    /// <summary>
    /// Moves the start of a parallel part to the next write, because the state after a write does not depend on earlier calls.
    /// </summary>
    private static int Beginning(Call[] order, int from)
    {
        while (from > 0 && from < order.Length && order[from].F != "write")
            from++;
        return from;
    }

    private static string? FindWrongResult<TState>(ReadOnlySpan<Call> order, TState initial, Step<TState> step, Deadline deadline)
    {
        var state = initial;
        foreach (var call in order)
        {
            deadline.Tick();
            if (call.Outcome == EventType.Fail && !call.IsCasMiss)
                return $"{Name(call)} failed, but is in the order";
            if (!step(state, call, out var next))
                return $"{Name(call)} does not follow from {state}";
            state = next;
        }

        return null;
    }

    private static string? FindWrongPlace(IEnumerable<Call> calls, Call[] order, int? certain, Deadline deadline)
    {
        var (placed, placedCertain) = (new PlacedCalls(order.Length), 0);
        var latestInvocation = -1;
        foreach (var call in order)
        {
            deadline.Tick();
            if (!placed.TryAdd(call))
                return $"{Name(call)} occurs twice";
            if (call.CompletedAt < latestInvocation)
                return $"{Name(call)} returned before an earlier operation in the order was invoked";
            latestInvocation = Math.Max(latestInvocation, call.InvokedAt);
            placedCertain += call.CompletedAt == Call.Never ? 0 : 1;
        }

        // No call occurs twice in the order, so comparing the counts shows whether one is missing.
        if (placedCertain == certain)
            return null;
        var missing = calls.FirstOrDefault(call => IsCertain(call) && !placed.Contains(call));
        return missing is null ? null : $"{Name(missing)} is missing";
    }

    private static bool IsCertain(Call call) => call.IsOk || call.IsCasMiss;

    private static bool StepOfRegister(Value state, Call call, out Value next)
    {
        next = state;
        switch (call.F, call.Argument)
        {
            case ("read", _) when call.IsOk:
                return call.Result == state;
            case ("write", var written):
                next = written;
                return true;
            case ("cas", Value.Items { Content: [var expected, _] }) when call.IsCasMiss:
                return state != expected && (call.Completion!.Observed is not { } seen || seen == state);
            case ("cas", Value.Items { Content: [var expected, var written] }) when state == expected:
                next = written;
                return true;
            default:
                return false;
        }
    }

    private static string Name(Call call) => $"{call.F} by process {call.Process} (event {call.Invocation.Index})";
}

/// <summary>
/// The calls of an order, in a hash table keyed by position in the history. A linearization stays close to the order of invocation, so the
/// table is accessed almost sequentially.
/// </summary>
/// <param name="most">The largest number of calls.</param>
internal sealed class PlacedCalls(int most)
{
    // One more than the position; 0 if the slot is free.
    private readonly int[] _slots = new int[BitOperations.RoundUpToPowerOf2(2 * ((uint)most + 1))];

    /// <returns>False if it is already there.</returns>
    public bool TryAdd(Call call)
    {
        ref var slot = ref SlotOf(call);
        if (slot > 0)
            return false;
        slot = call.InvokedAt + 1;
        return true;
    }

    public bool Contains(Call call) => SlotOf(call) > 0;

    private ref int SlotOf(Call call)
    {
        var at = call.InvokedAt & (_slots.Length - 1);
        while (_slots[at] > 0 && _slots[at] != call.InvokedAt + 1)
            at = (at + 1) & (_slots.Length - 1);
        return ref _slots[at];
    }
}
