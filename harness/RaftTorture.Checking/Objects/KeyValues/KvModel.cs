using RaftTorture.Checking.Explanations;
using RaftTorture.Checking.Objects.KeyValues;
using RaftTorture.Checking.Objects.Registers;

namespace RaftTorture.Checking.Models;

/// <summary>The state of a key.</summary>
/// <param name="Content">The result of a get.</param>
/// <param name="WhenAbsent">The result of a get if the key is absent.</param>
public readonly record struct KvState(Value Content, Value WhenAbsent)
{
    /// <summary>The text that an append extends. Absent counts as empty.</summary>
    internal string Text => TextOf(Content);

    internal static string TextOf(Value value) => value is Value.Nil ? "" : value.ToString()!;
}

/// <summary>
/// A key of a key-value store with the operations <c>put</c>, <c>append</c>, <c>get</c> and <c>delete</c> (as in MIT 6.824's lab and etcd).
/// A get of a deleted key returns null, or the empty text if that is the initial value.
/// </summary>
public readonly struct KvModel : IModel<KvState>
{
    public static string Name => "kv";

    public static KvState Initial(Value? given) => new(given ?? Value.Absent, WhenAbsent(given));

    public static bool Step(KvState state, Call call, out KvState next)
    {
        next = call.F switch
        {
            "put" => state with { Content = call.Argument },
            "append" => state with { Content = Value.Of(state.Text + call.Argument) },
            "delete" => state with { Content = state.WhenAbsent },
            "get" => state,
            _ => throw Arguments.Unknown(Name, call),
        };
        return call.F != "get" || call.IsUnknown || call.Result == state.Content;
    }

    public static bool IsReadOnly(Call call) => call.F == "get";

    static bool IModel<KvState>.ShowsState(Call call) => IsReadOnly(call);

    /// <summary>
    /// A text only grows until a put or delete, which do not depend on it. If no result starts with the current text, no get can return it
    /// or any extension of it.
    /// </summary>
    public static Predicate<KvState> CanBeSeen(IReadOnlyList<Call> calls)
    {
        var answers = new ReadTextPrefixes(calls.Where(call => call is { F: "get", IsOk: true }).Select(call => new KvState(call.Result, call.Result).Text));
        return state => answers.Has(state.Text);
    }

    /// <summary>Rejects appends of anything but a text or a number, and results with a shape that was never written.</summary>
    internal static IReadOnlyList<HistoryEvent> Prepare(IReadOnlyList<HistoryEvent> history, Value? initial) =>
        Spellings.Invocations(history).FirstOrDefault(e => e is { F: "append", Value: Value.Nil or Value.Items }) is { } odd
            ? throw new HistoryFormatException(odd.Index + 1, $"append takes a text or a number, not {odd.Value.Shown()}")
            : Spellings.ValidateShapes(history, [initial], ["put", "append"], "get");

    /// <summary>Maps an event to a register event. Without appends, a key is a register and a delete is a write.</summary>
    internal static RegisterEvent? ToRegister(HistoryEvent invocation, HistoryEvent e, Value initial) => invocation.F switch
    {
        "put" => new RegisterEvent(RegisterHistory.WriteF, e.Value),
        "delete" => new RegisterEvent(RegisterHistory.WriteF, WhenAbsent(initial)),
        "get" => new RegisterEvent(RegisterHistory.ReadF, e.Value),
        _ => null,
    };

    static IOmissionRules IModel<KvState>.MemoryOf(IReadOnlyList<Call> known, KvState initial) => new KvOmissionRules(known);

    static Reason? IModel<KvState>.FindReason(ModelExplanationContext evidence, KvState initial) =>
        new KvReasons(evidence, initial.Content).Find();

    public static long SizeOf(KvState state) => 64 + (2L * state.Text.Length);

    static SearchResult? IModel<KvState>.Decide(ModelHistory history, KvState initial, SearchBudget budget) => TextDecision.Run(history, initial.Content, budget);

    private static Value WhenAbsent(Value? initial) => initial is Value.Text { Content: "" } ? initial : Value.Absent;
}

/// <summary>The texts that reads returned. Tells whether a growing text can still become one of them.</summary>
internal sealed class ReadTextPrefixes(IEnumerable<string> answers)
{
    private readonly string[] _answers = [.. answers.Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Whether a result starts with this text. In sorted order, such results directly follow the text's position.</summary>
    public bool Has(string text)
    {
        var at = Array.BinarySearch(_answers, text, StringComparer.Ordinal);
        return at >= 0 || (~at < _answers.Length && _answers[~at].StartsWith(text, StringComparison.Ordinal));
    }
}
