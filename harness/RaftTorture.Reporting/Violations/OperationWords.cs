using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Reporting.Violations;

/// <summary>Describes an operation in a few words: the request and its result.</summary>
internal static class OperationWords
{
    /// <summary>Longer values are cut. The history has them in full.</summary>
    private const int MostCharacters = 60;

    /// <summary>The limit for a transaction is higher, because it makes sense only with all its parts.</summary>
    private const int MostOfTransaction = 400;

    /// <summary>Describes an operation, and cuts the text if it is long.</summary>
    public static string Cut(HistoryEvent invocation, HistoryEvent? completion) =>
        VisibleText.Of(Of(invocation, completion), invocation.F == Functions.Txn ? MostOfTransaction : MostCharacters);

    public static string Of(HistoryEvent invocation, HistoryEvent? completion) =>
        completion is { Type: EventType.Ok } && TransactionWords.Of(completion) is { } transaction ? transaction : Asked(invocation) + completion switch
        {
            null => " …",
            { Type: EventType.Info } => " (unknown)",
            { Error: HistoryEvent.CasMiss, Observed: { } seen } => $" rejected, saw {seen.Shown()}",
            { Error: HistoryEvent.CasMiss } => " rejected",
            { Type: EventType.Fail } => $" failed{(completion.Error is { } error ? $": {ShownValue.Cut(error)}" : "")}",
            _ when SaysNothing(invocation, completion) => "",
            _ => $" → {completion.Value.Shown()}",
        };

    /// <summary>Whether the result only confirms the operation. The result of a read always contains more.</summary>
    public static bool SaysNothing(HistoryEvent invocation, HistoryEvent completion) =>
        completion.F != "read" && (completion.Value == invocation.Value || completion.Value is Value.Nil);

    /// <summary>The request alone.</summary>
    public static string Asked(HistoryEvent invocation) =>
        TransactionWords.Of(invocation) is { } transaction ? transaction
        : invocation.F == "read" || invocation.Value == Value.Absent ? invocation.F : $"{invocation.F} {invocation.Value.Shown()}";
}
