using RaftTorture.Checking.Explanations;
using RaftTorture.Checking.Objects.Counters;

namespace RaftTorture.Checking.Models;

/// <summary>
/// A counter with the operations <c>add</c> (a number), <c>increment</c> (by a number, or by one) and <c>read</c>. It starts at 0.
/// Results of additions are ignored.
/// </summary>
public readonly struct CounterModel : IModel<long>
{
    public static string Name => "counter";

    public static long Initial(Value? given) => given switch
    {
        null or Value.Nil => 0,
        Value.Number number => number.Content,
        _ => throw new ArgumentException($"a counter's initial value must be a number, not {given}", nameof(given)),
    };

    public static bool Step(long state, Call call, out long next)
    {
        next = unchecked(state + Amount(call));
        return call.F != "read" || call.IsUnknown || call.Result == Value.Of(state);
    }

    public static bool IsReadOnly(Call call) => call.F == "read";

    static bool IModel<long>.ShowsState(Call call) => IsReadOnly(call);

    static SearchResult? IModel<long>.Decide(ModelHistory history, long initial, SearchBudget budget) =>
        CounterDecision.Run(history, [.. budget.Deadline.Watch(history.Calls).Select(Amount)], initial, budget);

    static Reason? IModel<long>.FindReason(ModelExplanationContext evidence, long initial) => CounterReasons.Find(evidence, Amount, initial);

    /// <summary>Rejects a read that a sum could match only by overflowing. For all other reads, arithmetic modulo 2^64 is exact.</summary>
    internal static IReadOnlyList<HistoryEvent> Prepare(IReadOnlyList<HistoryEvent> history, Value? initial)
    {
        var spelled = Spellings.Rewrite(history, Spell);
        Int128 least = Initial(initial), most = least, wrap = Int128.One << 64;
        foreach (var e in spelled.Where(e => !e.Process.IsNemesis))
        {
            if (e is { Type: EventType.Invoke, Value: Value.Number or Value.Nil, F: "add" or "increment" })
            {
                var amount = (e.Value as Value.Number)?.Content ?? 1;
                (least, most) = (least + Math.Min(0, amount), most + Math.Max(0, amount));
            }
            else if (e is { Type: EventType.Ok, F: "read", Value: Value.Number seen }
                && (seen.Content + wrap <= most || seen.Content - wrap >= least))
            {
                throw new HistoryFormatException(e.Index + 1, "the sum of the additions before this read may not fit in 64 bits");
            }
        }

        return spelled;
    }

    /// <summary>Treats a read of an absent counter as a read of 0.</summary>
    private static HistoryEvent Spell(HistoryEvent e) => !Spellings.IsAnswer(e, "read") ? e
        : e.Value is Value.Nil ? e with { Value = Value.Of(0) }
        : Spellings.Require(e, e.Value is Value.Number, "a number");

    internal static long Amount(Call call) => call.F switch
    {
        "add" => Arguments.Number(call),
        "increment" => call.Argument is Value.Nil ? 1 : Arguments.Number(call),
        "read" => 0,
        _ => throw Arguments.Unknown(Name, call),
    };
}
