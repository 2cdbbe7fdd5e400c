using RaftTorture.Checking.Objects.Registers;

namespace RaftTorture.Checking.Models;

/// <summary>
/// A set with the operations <c>add</c>, <c>remove</c>, <c>read</c> (all elements, in any order) and <c>contains</c>, which returns 1 or 0.
/// Adding a present element or removing an absent one has no effect.
/// </summary>
public readonly struct SetModel : IModel<ValueBag>
{
    /// <summary>What <c>contains</c> returns for an element that is not in the set.</summary>
    internal static readonly Value Absent = Value.Of(0);

    private static readonly Value Present = Value.Of(1);

    public static string Name => "set";

    public static ValueBag Initial(Value? given) => given switch
    {
        null or Value.Nil => ValueBag.Empty,
        Value.Items items => ValueBag.Of(items.Content.Distinct()),
        _ => throw new ArgumentException($"a set's initial value must be a list of its elements, not {given}", nameof(given)),
    };

    public static bool Step(ValueBag state, Call call, out ValueBag next)
    {
        next = call.F switch
        {
            "add" => state.Contains(call.Argument) ? state : state.Add(call.Argument),
            "remove" => state.Remove(call.Argument),
            "read" or "contains" => state,
            _ => throw Arguments.Unknown(Name, call),
        };
        return call.IsUnknown || call.F switch
        {
            "read" => call.Result is Value.Nil ? state.Count == 0 : call.Result is Value.Items read && ValueBag.Of(read.Content).Equals(state),
            "contains" => call.Result == (state.Contains(call.Argument) ? Present : Absent),
            _ => true,
        };
    }

    /// <summary>If nobody reads the whole set, each element is a register: 1 if it is there, otherwise 0.</summary>
    internal static RegisterEvent? ToRegister(HistoryEvent invocation, HistoryEvent e, Value initial) => invocation.F switch
    {
        "add" => new RegisterEvent(RegisterHistory.WriteF, Present) { Part = invocation.Value },
        "remove" => new RegisterEvent(RegisterHistory.WriteF, initial) { Part = invocation.Value },
        "contains" => new RegisterEvent(RegisterHistory.ReadF, e.Value) { Part = invocation.Value },
        _ => null,
    };

    /// <summary>Normalises an event, accepting true and false as results of <c>contains</c>.</summary>
    internal static HistoryEvent Spell(HistoryEvent e)
    {
        if (Spellings.IsAnswer(e, "read"))
            return Spellings.Require(e, e.Value is Value.Nil or Value.Items, "all elements");
        if (!Spellings.IsAnswer(e, "contains"))
            return e;
        var spelled = e.Value switch
        {
            Value.Text { Content: "true" or "True" } => Present,
            Value.Text { Content: "false" or "False" } => Absent,
            var other => other,
        };
        return Spellings.Require(e, spelled is Value.Number { Content: 0 or 1 }, "true or false") with { Value = spelled };
    }

    public static bool IsReadOnly(Call call) => call.F is "read" or "contains";

    static bool IModel<ValueBag>.ShowsState(Call call) => IsReadOnly(call);

    public static long SizeOf(ValueBag state) => 64 + (8L * state.Count);
}
