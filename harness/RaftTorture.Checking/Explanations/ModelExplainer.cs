namespace RaftTorture.Checking.Explanations;

/// <summary>
/// Explains why the history of an object is not linearizable: a counterexample, and a specific reason if the model provides one.
/// </summary>
internal static class ModelExplainer
{
    /// <param name="isExpired">If it returns true, no specific reason is given.</param>
    /// <param name="findReason">Returns a specific reason that holds for the core, or null.</param>
    public static Violation Of(
        KeyCalls key, CounterExample example, Func<bool> isExpired, Func<ModelExplanationContext, Reason?> findReason)
    {
        return example.InTime(key.Calls, isExpired, Reasoned)
            ?? example.ToViolation(key, Reason.Unexplained(example.Culprit, Describe(example.Culprit)), []);

        Violation? Reasoned(IReadOnlyList<Call> calls) =>
            findReason(new ModelExplanationContext(calls, example)) is { } reason ? example.ToViolation(key, reason, []) : null;
    }

    /// <summary>Describes the call and its result, as text that follows the process's name.</summary>
    private static string Describe(Call call)
    {
        var asked = call.Argument == Value.Absent ? call.F : $"{call.F} {call.Argument.Shown()}";
        return call.Result == call.Argument ? $"completed {asked}" : $"got {call.Result.Shown()} from {asked}";
    }
}

/// <summary>
/// The data from which a violation of any model is explained. A reason may rely only on the operations in the core. All omitted operations
/// may have taken effect at any time, or never.
/// </summary>
internal sealed class ModelExplanationContext(IReadOnlyList<Call> calls, CounterExample example)
{
    private readonly HashSet<int> _core = [.. example.Core.Select(call => call.InvokedAt)];

    /// <summary>All operations that did not fail, including later ones, because they show outcomes and later reads.</summary>
    public IReadOnlyList<Call> Calls { get; } = [.. calls.Where(call => call.Outcome != EventType.Fail)];

    public IReadOnlyList<Call> Failed { get; } = [.. calls.Where(call => call.Outcome == EventType.Fail)];

    /// <summary>The operations invoked before the culprit completed, as known at that time.</summary>
    public IReadOnlyList<Call> Known { get; } = FirstImpossible.UpTo(example.Culprit.CompletedAt, calls);

    public IReadOnlyList<Call> Core => example.Core;

    public Call Culprit => example.Culprit;

    public bool IsInCore(Call call) => _core.Contains(call.InvokedAt);

    /// <summary>Whether the culprit contradicts the other operations whatever their times.</summary>
    public bool IsAlone => Core.Count == 1;
}
