using RaftTorture.Checking.Explanations;

namespace RaftTorture.Checking.Objects.Registers.Explanations;

/// <summary>The data from which a violation of a register is explained.</summary>
/// <param name="calls">All calls of the key, including later ones, because they show outcomes and later reads.</param>
/// <param name="initial">Value of the register before the first write.</param>
internal sealed class RegisterExplanationContext(IReadOnlyList<Call> calls, CounterExample example, Value initial, FindOrder findOrder)
{
    private readonly ILookup<Value, Call> _writers = calls.Where(call => call.Attempted() is not null).ToLookup(call => call.Attempted()!);
    private readonly ILookup<Value, Call> _sawBy = calls.Where(call => call.Seen() is not null).ToLookup(call => call.Seen()!);

    public IReadOnlyList<Call> Calls => calls;

    /// <summary>The operation whose completion made the history impossible.</summary>
    public Call Culprit => example.Culprit;

    /// <summary>The operations that contradict each other.</summary>
    public IReadOnlyList<Call> Core => example.Core;

    /// <summary>Whether everything before the culprit's completion was shown to be possible.</summary>
    public bool IsFirstImpossible => example.Prefix is not null;

    public Value Initial => initial;

    /// <summary>Calls that wrote a value or tried to, including rejected cas operations.</summary>
    public IEnumerable<Call> Writers(Value value) => _writers[value];

    /// <summary>All values that any call wrote or tried to write.</summary>
    public IEnumerable<Value> Attempted => _writers.Select(writers => writers.Key);

    /// <summary>The writers of a value that did not fail.</summary>
    public IEnumerable<Call> PossibleWriters(Value value) => Writers(value).Where(call => call.Outcome != EventType.Fail);

    /// <summary>
    /// Whether a value cannot come back after it was replaced: it was written once, or it is the initial value and was never written.
    /// </summary>
    public bool WasThereOnce(Value value) => PossibleWriters(value).Take(2).Count() == (value == initial ? 0 : 1);

    /// <summary>The only call that can have written a value, or null.</summary>
    public Call? OnlyWriter(Value value) =>
        value != initial && PossibleWriters(value).Take(2).ToArray() is [var writer] ? writer : null;

    public IEnumerable<Call> CallsThatSaw(Value value) => _sawBy[value];

    /// <summary>Whether the history up to the culprit would be possible if some operations were different.</summary>
    /// <param name="change">Returns the operation as it would have to be. It may be invoked at -1, before all others.</param>
    public bool IsPossibleWith(Func<Call, Call> change)
    {
        var known = FirstImpossible.UpTo(Culprit.CompletedAt, calls).Select(change).OrderBy(call => call.InvokedAt);
        return findOrder([.. known.Select(call => call with
        {
            InvokedAt = call.InvokedAt + 1,
            CompletedAt = call.CompletedAt == Call.Never ? Call.Never : call.CompletedAt + 1,
        })]) is OrderSearchResult.Found;
    }

    /// <summary>
    /// Another call that saw the value that a failed call tried to write, provided that only failed calls tried to write it; otherwise
    /// null.
    /// </summary>
    public Call? FinderOfFailed(Call failed) => failed.Attempted() is { } value && value != initial && !PossibleWriters(value).Any()
        ? CallsThatSaw(value).FirstOrDefault(call => call.InvokedAt != failed.InvokedAt)
        : null;
}

/// <summary>Reads the calls of a register.</summary>
internal static class RegisterCallExtensions
{
    /// <summary>The value that a call certainly found, or null.</summary>
    public static Value? Seen(this Call call) => call switch
    {
        { F: RegisterHistory.ReadF, IsOk: true } => call.Result,
        { F: RegisterHistory.CasF, IsOk: true } => call.Expected(),
        { IsCasMiss: true } => call.Completion!.Observed,
        _ => null,
    };

    /// <summary>The value that a cas expects, or null.</summary>
    public static Value? Expected(this Call call) =>
        call is { F: RegisterHistory.CasF, Argument: Value.Items { Content: [var expected, _] } } ? expected : null;

    /// <summary>The value that a call wrote or may have written; null if it only reads, as a rejected cas does.</summary>
    public static Value? Written(this Call call) => call.IsCasMiss ? null : call.Attempted();

    /// <summary>The value that a call tried to write, even if it failed or was rejected; null for a read.</summary>
    public static Value? Attempted(this Call call) => call switch
    {
        { F: RegisterHistory.WriteF } => call.Argument,
        { F: RegisterHistory.CasF, Argument: Value.Items { Content: [_, var next] } } => next,
        _ => null,
    };

    public static bool IsSuccessfulCas(this Call call) => call is { F: RegisterHistory.CasF, IsOk: true };

    /// <summary>A failed cas that does not report the value it found.</summary>
    public static bool IsBlindMiss(this Call call) => call is { IsCasMiss: true, Completion.Observed: null };

    /// <summary>How a call wrote or saw a value, as text after its process.</summary>
    public static string DescribeUse(this Call call, Value value) => call switch
    {
        { F: RegisterHistory.CasF } when call.Seen() == value => $"found {value.Shown()} in a cas {call.Argument.Shown()}",
        { F: RegisterHistory.CasF } => $"wrote {value.Shown()} in a cas {call.Argument.Shown()}",
        _ => call.Describe(),
    };

    /// <summary>Describes the call and its result, as text that follows the process's name.</summary>
    public static string Describe(this Call call) => call switch
    {
        { F: RegisterHistory.ReadF } => $"read {call.Result.Shown()}",
        { F: RegisterHistory.WriteF } => $"wrote {call.Argument.Shown()}",
        { IsCasMiss: true, Completion.Observed: { } seen } => $"found {seen.Shown()} in a rejected cas {call.Argument.Shown()}",
        { IsCasMiss: true } => $"had its cas {call.Argument.Shown()} rejected",
        _ => $"succeeded in a cas {call.Argument.Shown()}",
    };
}
