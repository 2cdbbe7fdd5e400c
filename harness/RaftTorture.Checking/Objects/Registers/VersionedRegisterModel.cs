using RaftTorture.Checking.Objects.Registers;

namespace RaftTorture.Checking.Models;

/// <summary>The state of a versioned register.</summary>
public readonly record struct VersionedRegisterState(Value Content, long Version);

/// <summary>
/// A register that counts its updates, as in Jepsen's etcd tests. Every value is a pair: <c>read</c> returns [version, value], <c>write</c> takes
/// [null, value], <c>cas</c> takes [null, [expected, new]], and both return the version that they made. A null version is unknown.
/// </summary>
public readonly struct VersionedRegisterModel : IModel<VersionedRegisterState>
{
    public static string Name => "versioned-register";

    public static VersionedRegisterState Initial(Value? given) => new(given ?? Value.Absent, 0);

    public static bool Step(VersionedRegisterState state, Call call, out VersionedRegisterState next)
    {
        var asked = PairOf(call.Argument) ?? throw Arguments.Unreadable(call, $"a {call.F} of a {Name} takes [version, value], not {call.Argument}");
        var answered = PairOf(call.Result);
        next = call.F switch
        {
            "read" => state,
            "write" => new VersionedRegisterState(asked.Value, state.Version + 1),
            "cas" when call.IsCasMiss => state,
            "cas" => new VersionedRegisterState(Cas(call, asked.Value).Next, state.Version + 1),
            _ => throw Arguments.Unknown(Name, call),
        };
        var isPossible = call.F != "cas" || state.Content == Cas(call, asked.Value).Expected != call.IsCasMiss;
        if (call.IsUnknown || call.IsCasMiss)
            return isPossible;
        return isPossible
            && answered is { } pair
            && (pair.Version is Value.Nil || pair.Version == Value.Of(next.Version))
            && (call.F != "read" || pair.Value == state.Content);
    }

    public static bool IsReadOnly(Call call) => call.F == "read";

    static bool IModel<VersionedRegisterState>.ShowsState(Call call) =>
        call.F != "write" || PairOf(call.Result) is { Version: Value.Number };

    /// <summary>Whether the invocations belong to this model. A cas alone is ambiguous, because an ordinary cas may expect null.</summary>
    internal static bool IsIn(IReadOnlyList<HistoryEvent> history)
    {
        var invocations = Spellings.Invocations(history);
        return invocations.All(IsInvocation) && invocations.Any(e => e.F != "cas") && RegisterHistory.IsIn(history);
    }

    internal static HistoryEvent Spell(HistoryEvent e) =>
        e.Type == EventType.Ok ? Spellings.Require(e, PairOf(e.Value) is not null, "[version, value]") : e;

    /// <summary>Whether the argument is a pair with an unknown version, which is how Jepsen invokes these operations.</summary>
    private static bool IsInvocation(HistoryEvent e) => e.F == "cas"
        ? e.Value is Value.Items { Content: [Value.Nil, Value.Items { Content.Length: 2 }] }
        : e.Value is Value.Items { Content: [Value.Nil, _] };

    private static (Value Version, Value Value)? PairOf(Value value) =>
        value is Value.Items { Content: [Value.Nil or Value.Number, var content] items } ? (items[0], content) : null;

    private static (Value Expected, Value Next) Cas(Call call, Value argument) =>
        argument is Value.Items { Content: [var expected, var next] } ? (expected, next) : throw Arguments.Unreadable(call, $"a cas takes [version, [expected, new]], not {call.Argument}");
}
