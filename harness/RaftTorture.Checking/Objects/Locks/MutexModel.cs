using RaftTorture.Checking.Explanations;
using RaftTorture.Checking.Objects.Locks;

namespace RaftTorture.Checking.Models;

/// <summary>
/// A lock. <c>acquire</c> waits until it is free, and <c>release</c> is only for the holder. After an unknown acquire, the process is not
/// used again, so the lock may stay held for ever.
/// </summary>
public readonly struct MutexModel : IModel<int>
{
    private const int Nobody = -1;

    public static string Name => "mutex";

    public static bool LooksAtProcess => true;

    public static int Initial(Value? given) =>
        given is null or Value.Nil ? Nobody : throw new ArgumentException("a mutex starts free", nameof(given));

    public static bool Step(int state, Call call, out int next)
    {
        var (from, to) = call.F switch
        {
            "acquire" => (Nobody, call.Process.Number),
            "release" => (call.Process.Number, Nobody),
            _ => throw Arguments.Unknown(Name, call),
        };
        next = to;
        return state == from;
    }

    static IOmissionRules IModel<int>.MemoryOf(IReadOnlyList<Call> known, int initial) => LockOmissionRules.Of(known);

    static Reason? IModel<int>.FindReason(ModelExplanationContext evidence, int initial) => LockReasons.Find(evidence, lastToken: null);

    static SearchResult? IModel<int>.Decide(ModelHistory history, int initial, SearchBudget budget) =>
        LockDecision.Run<MutexModel, int>(history, initial, budget);
}
