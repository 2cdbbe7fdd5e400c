using RaftTorture.Checking.Models;

namespace RaftTorture.Checking.Objects.Registers;

/// <summary>
/// The relevant operations on one register, without failed operations and unknown reads. A cas that writes the value that it expects is a read.
/// Values are numbered, and 0 is the initial value. Certain operations, which are known to have taken effect, come first, then unknown ones,
/// each in order of invocation.
/// </summary>
/// <param name="Operations">What each operation does.</param>
/// <param name="Calls">The calls of <paramref name="Operations"/>, in the same order.</param>
/// <param name="CertainCount">The number of certain operations. The others are unknown and optional.</param>
internal sealed record RegisterHistory(
    ArraySegment<RegisterOperation> Operations,
    ArraySegment<Call> Calls,
    int CertainCount,
    int ValueCount)
{
    public const int InitialState = 0;

    /// <summary>The minimum number of calls that is worth converting on a separate core.</summary>
    private const int WorthAPart = 50_000;

    private RegisterColumns? _columns;

    public int Count => Operations.Count;

    public const string ReadF = "read";
    public const string WriteF = "write";
    public const string CasF = "cas";

    /// <summary>Whether a history has only the functions of a register.</summary>
    public static bool IsIn(IReadOnlyList<HistoryEvent> history) =>
        Spellings.Invocations(history).All(e => e.F is ReadF or WriteF or CasF or Spellings.FinalRead);

    /// <summary>Whether the result of a successful call depends on the value of the register.</summary>
    public static bool ShowsState(Call call) => call.F != WriteF;

    /// <summary>The operations as arrays.</summary>
    public RegisterColumns Columns(Deadline deadline) => _columns ??= new RegisterColumns(this, deadline);

    /// <param name="calls">The calls of one key, in order of invocation.</param>
    /// <param name="initial">Value of the register before the first write.</param>
    /// <param name="deadline">Null for no time limit.</param>
    /// <exception cref="HistoryFormatException">A register does not have this operation.</exception>
    public static RegisterHistory Of(IReadOnlyList<Call> calls, Value initial, Deadline? deadline = null)
    {
        var numbers = new ValueNumbers(calls.Count);
        numbers.Of(initial);

        // Converting a long history takes most of the time, so it runs on all cores. Value numbers depend on the order in which values
        // appear, so one core assigns them afterwards.
        var isRead = deadline is not null && calls.Count >= 2 * WorthAPart;
        var operations = isRead ? ReadInParts(calls, numbers, deadline!) : new RegisterOperation[calls.Count];
        var relevant = new Call[calls.Count];
        var (certainCount, unknown) = (0, new List<(RegisterOperation Operation, Call Call)>());
        for (var i = 0; i < operations.Length; i++)
        {
            deadline?.Tick();
            var call = calls[i];
            var operation = isRead && !operations[i].Has(ValueNumbers.Elsewhere) ? operations[i].With(numbers) : EffectOf(call).With(numbers);
            if (operation == RegisterOperation.None)
                continue;
            if (call.CompletedAt == Call.Never)
                unknown.Add((operation, call));
            else
                (operations[certainCount], relevant[certainCount++]) = (operation, call);
        }

        var count = certainCount;
        foreach (var (operation, call) in unknown)
            (operations[count], relevant[count++]) = (operation, call);
        return new RegisterHistory(new(operations, 0, count), new(relevant, 0, count), certainCount, numbers.Count);
    }

    /// <returns>The operations with <see cref="ValueNumbers.PlaceOf"/> instead of numbers.</returns>
    private static RegisterOperation[] ReadInParts(IReadOnlyList<Call> calls, ValueNumbers numbers, Deadline deadline)
    {
        var operations = new RegisterOperation[calls.Count];
        deadline.InParts(calls.Count, WorthAPart, (from, to, part) =>
        {
            for (var i = from; i < to; i++)
            {
                part.Tick();
                operations[i] = EffectOf(calls[i]).WithPlaces(numbers);
            }
        });
        return operations;
    }

    /// <returns>An empty effect if the call has no influence on the verdict.</returns>
    private static Effect EffectOf(Call call) => call.F switch
    {
        ReadF => call.IsOk ? new Effect(Requires: call.Result) : default,
        WriteF => call.Outcome == EventType.Fail ? default : new Effect(Writes: call.Argument),
        CasF => EffectOfCas(call, CasArguments(call)),
        _ => throw Arguments.Unreadable(call, $"a register has no operation '{call.F}'"),
    };

    private static Effect EffectOfCas(Call call, (Value Expected, Value Next) cas)
    {
        if (call.Outcome != EventType.Fail && cas.Expected == cas.Next)
            return call.IsOk ? new Effect(Requires: cas.Expected) : default;
        if (call.Outcome != EventType.Fail)
            return new Effect(Requires: cas.Expected, Writes: cas.Next);
        return call.IsCasMiss ? new Effect(Forbids: cas.Expected, Requires: call.Completion!.Observed) : default;
    }

    private static (Value Expected, Value Next) CasArguments(Call call) =>
        call.Argument is Value.Items { Content: [var expected, var next] }
            ? (expected, next)
            : throw Arguments.Unreadable(call, $"a cas takes [expected, new], not {call.Argument}");
}

/// <summary>
/// What a call does to a register. This is a <see cref="RegisterOperation"/> with the values themselves instead of their numbers; null
/// means no constraint or no write.
/// </summary>
internal readonly record struct Effect(Value? Requires = null, Value? Forbids = null, Value? Writes = null)
{
    public RegisterOperation With(ValueNumbers numbers) => new(
        Forbids: Forbids is null ? RegisterOperation.Nothing : numbers.Of(Forbids),
        Requires: Requires is null ? RegisterOperation.Anything : numbers.Of(Requires),
        Writes: Writes is null ? RegisterOperation.Nothing : numbers.Of(Writes));

    /// <summary>See <see cref="ValueNumbers.PlaceOf"/>.</summary>
    public RegisterOperation WithPlaces(ValueNumbers numbers) => new(
        Forbids: Forbids is null ? RegisterOperation.Nothing : numbers.PlaceOf(Forbids),
        Requires: Requires is null ? RegisterOperation.Anything : numbers.PlaceOf(Requires),
        Writes: Writes is null ? RegisterOperation.Nothing : numbers.PlaceOf(Writes));
}

/// <summary>
/// An operation on a register with numbered values: the state that it needs and the state that it leaves. A write needs nothing. A read
/// needs the value that it returned and does not change it. A cas needs one value and leaves another.
/// </summary>
/// <param name="Requires">The only state in which it is possible, or <see cref="Anything"/>.</param>
/// <param name="Forbids">
/// A state in which it is not possible, or <see cref="Nothing"/>. Used for a failed cas that does not report the value it found.
/// </param>
/// <param name="Writes">The state that it leaves, or <see cref="Nothing"/> if it does not change the state.</param>
internal readonly record struct RegisterOperation(int Requires, int Forbids, int Writes)
{
    public const int Anything = -1;
    public const int Nothing = -1;

    /// <summary>Not an operation: it is always possible and changes nothing.</summary>
    public static readonly RegisterOperation None = new(Anything, Nothing, Nothing);

    public static RegisterOperation Read(int seen) => new(seen, Nothing, Nothing);

    public static RegisterOperation Write(int value) => new(Anything, Nothing, value);

    public static RegisterOperation Cas(int expected, int next) => new(expected, Nothing, next);

    public bool IsPure => Writes == Nothing;

    /// <summary>A plain write, which does not depend on the current value.</summary>
    public bool IsBlindWrite => Requires == Anything && Writes != Nothing;

    public bool Has(int state) => Requires == state || Forbids == state || Writes == state;

    /// <summary>Replaces the slots from <see cref="ValueNumbers.PlaceOf"/> with value numbers.</summary>
    public RegisterOperation With(ValueNumbers numbers) => new(
        Forbids: Forbids == Nothing ? Nothing : numbers.At(Forbids),
        Requires: Requires == Anything ? Anything : numbers.At(Requires),
        Writes: Writes == Nothing ? Nothing : numbers.At(Writes));
}
