using RaftTorture.Checking.Explanations;
using RaftTorture.Checking.Objects.Locks;

namespace RaftTorture.Checking.Models;

/// <summary>The state of a lock with fencing tokens.</summary>
/// <param name="Holder">The process that holds it, or -1.</param>
/// <param name="Token">The last token, or a lower bound if it is unknown.</param>
public readonly record struct FencedLockState(int Holder, long Token, bool IsKnown);

/// <summary>
/// A lock with fencing tokens. <c>acquire</c> returns a number greater than all earlier ones. <c>release</c> is only for the holder and may
/// pass the token. After an unknown acquire, the token is assumed to be the smallest possible one, which excludes the fewest histories.
/// </summary>
public readonly struct FencedLockModel : IModel<FencedLockState>
{
    private const int Nobody = -1;

    /// <summary>
    /// The smallest accepted token. Smaller numbers are reserved for the initial state and for the tokens of unknown acquires.
    /// </summary>
    private const long MinToken = long.MinValue / 2;

    public static string Name => "fenced-lock";

    public static bool LooksAtProcess => true;

    public static FencedLockState Initial(Value? given) => given switch
    {
        null or Value.Nil => new FencedLockState(Nobody, long.MinValue, IsKnown: true),
        Value.Number last => new FencedLockState(Nobody, last.Content, IsKnown: true),
        _ => throw new ArgumentException($"a fenced lock's initial value must be a number (its last token), not {given}", nameof(given)),
    };

    public static bool Step(FencedLockState state, Call call, out FencedLockState next) => call.F switch
    {
        "acquire" => TryAcquire(state, call, out next),
        "release" => TryRelease(state, call, out next),
        _ => throw Arguments.Unknown(Name, call),
    };

    static Reason? IModel<FencedLockState>.FindReason(ModelExplanationContext evidence, FencedLockState initial) => LockReasons.Find(evidence, initial.Token);

    static SearchResult? IModel<FencedLockState>.Decide(ModelHistory history, FencedLockState initial, SearchBudget budget) =>
        LockDecision.Run<FencedLockModel, FencedLockState>(history, initial, budget);

    /// <summary>Tokens may be in a map, as in <c>{:client "n1", :fence 5}</c>.</summary>
    internal static HistoryEvent Spell(HistoryEvent e)
    {
        if (e.F == "release" && e.Value is Value.Items)
            return e with { Value = Spellings.FieldOf(e.Value, "fence", "token") ?? Value.Absent };
        if (!Spellings.IsAnswer(e, "acquire"))
            return e;
        var token = Spellings.FieldOf(e.Value, "fence", "token") ?? e.Value;
        return Spellings.Require(e, token is Value.Number { Content: >= MinToken }, "a token, which is a number of at least -2^62") with
        {
            Value = token,
        };
    }

    private static bool TryAcquire(FencedLockState state, Call call, out FencedLockState next)
    {
        var token = call.Result as Value.Number;
        next = call.IsUnknown
            ? new FencedLockState(call.Process.Number, state.Token + 1, IsKnown: false)
            : new FencedLockState(call.Process.Number, token?.Content ?? 0, IsKnown: true);
        return state.Holder == Nobody && (call.IsUnknown ? state.Token < long.MaxValue : token?.Content > state.Token);
    }

    private static bool TryRelease(FencedLockState state, Call call, out FencedLockState next)
    {
        next = state with { Holder = Nobody };
        if (call.Argument is Value.Nil)
            return state.Holder == call.Process.Number;
        var token = Arguments.Number(call);
        next = new FencedLockState(Nobody, token, IsKnown: true);
        return state.Holder == call.Process.Number && (state.IsKnown ? token == state.Token : token >= state.Token);
    }
}
