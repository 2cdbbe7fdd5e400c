using RaftTorture.Checking.Objects.Registers;
using RaftTorture.Checking.Objects.Registers.UniqueValues;

namespace RaftTorture.Checking.Objects.KeyValues;

/// <summary>
/// Decides a text with put, append and get in O(n log n) plus the length of the results. The written words must be distinguishable in the
/// text, and none may be written twice. The text is then equivalent to a register with unique values, where a put is a write and an append
/// is a cas from the previous text.
/// </summary>
/// <remarks>
/// The result of a get contains the words, and therefore shows which text each append found and produced. If no result contains an append,
/// then no process saw the text that it produced or any later text based on it. For the other operations that is a write of a unique value.
/// No state occurs twice, because each ends with a word that was written once.
/// </remarks>
internal static class TextDecision
{
    private const int BytesPerOperation = 200;

    /// <param name="initial">The result of a get before the first put.</param>
    /// <returns>Null if this method cannot decide the history.</returns>
    public static SearchResult? Run(ModelHistory history, Value initial, SearchBudget budget)
    {
        if (initial is not (Value.Nil or Value.Text { Content: "" }))
            return null;
        if (!budget.TryTake((long)BytesPerOperation * history.Calls.Length))
            return new SearchResult.Undecided(budget.Reached!.Value);
        if (TextStates.Of(history, budget.Deadline) is not { } states)
            return null;
        var reads = new RegisterOperation[history.Calls.Length];
        for (var i = 0; i < history.CertainCount; i++)
        {
            budget.Deadline.Tick();
            if (!history.IsReadOnly[i])
                continue;
            if (StateOf(states, history.Calls[i].Result, initial) is not { } seen)
                return new SearchResult.Impossible();
            reads[i] = RegisterOperation.Read(seen);
        }

        return Decide(history, i => history.IsReadOnly[i] ? reads[i] : states.EffectOf(i), states, budget);
    }

    private static int? StateOf(TextStates states, Value answer, Value initial) => answer switch
    {
        _ when answer == initial => RegisterHistory.InitialState,
        Value.Text { Content.Length: > 0 } text => states.See(text.Content),
        _ => null,
    };

    private static SearchResult? Decide(ModelHistory history, Func<int, RegisterOperation> operationOf, TextStates states, SearchBudget budget)
    {
        var inOrder = history.ByInvocation;
        var (operations, calls) = (new RegisterOperation[inOrder.Length], new Call[inOrder.Length]);
        for (var i = 0; i < inOrder.Length; i++)
        {
            budget.Deadline.Tick();
            (operations[i], calls[i]) = (operationOf(inOrder[i]), history.Calls[inOrder[i]]);
        }

        var register = new RegisterHistory(operations, calls, history.CertainCount, states.Count);
        return UniqueValueRegister.Run(register.Columns(budget.Deadline), budget) switch
        {
            SearchResult.Found found => new SearchResult.Found([.. found.Order.Select(i => inOrder[i])]),
            SearchResult.Impossible impossible => new SearchResult.Impossible { Contradiction = [.. impossible.Contradiction.Select(i => inOrder[i])] },
            var other => other,
        };
    }
}
