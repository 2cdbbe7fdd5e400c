using RaftTorture.Checking.Explanations;

namespace RaftTorture.Checking.Results;

/// <summary>Explains an invalid verdict, in the same form for the console, <c>results.json</c> and the report.</summary>
/// <param name="Class">The class of the violation.</param>
/// <param name="Sentence">One sentence that can be understood without the history.</param>
/// <param name="FirstImpossible">The completion that made the history impossible. The history before it is linearizable.</param>
/// <param name="Core">
/// The operations that contradict each other, in order of invocation. No order explains them, even if every omitted operation may have
/// taken effect at any time or never (see <see cref="CounterExample"/>).
/// </param>
/// <param name="IsMinimal">Whether each operation in the core was proven to be necessary. False if a limit was reached before.</param>
public sealed record Violation(
    ViolationClass Class,
    string Sentence,
    HistoryEvent FirstImpossible,
    IReadOnlyList<CoreOperation> Core,
    bool IsMinimal)
{
    /// <summary>
    /// The number of operations that contradict each other. If a limit prevented minimisation, <see cref="Core"/> contains only the culprit
    /// and the operations invoked last.
    /// </summary>
    public int CoreCount { get; init; } = Core.Count;

    /// <summary>
    /// Operations that the sentence mentions and that are not part of the core, such as a failed write or a second reader.
    /// </summary>
    public IReadOnlyList<CoreOperation> Named { get; init; } = [];

    /// <summary>The intervals in which certain values must have been present. Empty if they cannot be determined.</summary>
    public IReadOnlyList<ForcedInterval> Forced { get; init; } = [];

    /// <summary>
    /// How outdated the result is: the smallest k for which it can be one of the k latest values (k-atomicity; 1 is linearizable). At least
    /// 2 for an overwritten value. Null if the result is not an old value, or if k cannot be determined.
    /// </summary>
    public int? LeastK { get; init; }

    /// <summary>
    /// How long before the invocation an acknowledged write had replaced the value, in milliseconds; null if none had, and 0 without times.
    /// </summary>
    public double? StaleMs { get; init; }

    /// <summary>
    /// An order of the operations up to just before <see cref="FirstImpossible"/>, the longest part that is linearizable. Null if a limit
    /// was reached. The history may then already be impossible at an earlier event.
    /// </summary>
    public Linearization? LongestPrefix { get; init; }

    /// <summary>
    /// The weakest consistency level that excludes a violation of transactions, such as <c>snapshot-isolation</c>; null for other objects.
    /// </summary>
    public string? RulesOut { get; init; }

    /// <summary>The value that the sentence reports as never written; null if the sentence reports something else.</summary>
    internal UnwrittenValue? Unwritten { get; init; }

    /// <summary>The events of the core, in the order of the history.</summary>
    public IReadOnlyList<HistoryEvent> Events() =>
        [.. Core.SelectMany(operation => new[] { operation.Invocation, operation.Completion }).OfType<HistoryEvent>().OrderBy(e => e.Index)];

    /// <summary>Whether this is the operation whose completion made the history impossible.</summary>
    public bool IsCulprit(CoreOperation operation) => operation.Completion?.Index == FirstImpossible.Index;
}

/// <summary>
/// A value that was read from a key to which nobody wrote it. Only a check of all keys can tell whether it belongs to another key.
/// </summary>
/// <param name="Did">The verb for writing it, in the past tense.</param>
internal sealed record UnwrittenValue(Value Value, string Did)
{
    public string Nowhere => $"nobody ever {Did} that";

    /// <param name="key">The key's name, including the word "key".</param>
    public string Elsewhere(string process, string key) => $"nobody {Did} that there: {process} {Did} it to {key}";
}

/// <summary>An operation in a core.</summary>
/// <param name="Invocation">The event that started it.</param>
/// <param name="Completion">The event that ended it; null if it was still open at the first impossible event.</param>
/// <param name="IsForcing">Whether it determines the state that the culprit contradicts.</param>
public sealed record CoreOperation(HistoryEvent Invocation, HistoryEvent? Completion, bool IsForcing);

/// <summary>
/// An interval in which a value must have been present, because an operation that wrote or saw it had returned, and a later one still saw
/// it.
/// </summary>
/// <param name="Value">The value, as text.</param>
/// <param name="From">The completion at the start of the interval; null for the start of the history.</param>
/// <param name="Until">The invocation at the end of the interval.</param>
/// <param name="Sentence">Describes the operations from which this follows.</param>
public sealed record ForcedInterval(string Value, HistoryEvent? From, HistoryEvent Until, string Sentence);
