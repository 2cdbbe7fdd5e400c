using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;

namespace RaftTorture.Reporting.Violations;

/// <summary>The role of an operation in a violation.</summary>
public enum OperationRole
{
    /// <summary>After its completion no order is possible.</summary>
    Impossible,

    /// <summary>It determines the state that the impossible operation contradicts.</summary>
    Forcing,

    /// <summary>The contradiction needs it.</summary>
    Needed,

    /// <summary>The explanation names it, but the contradiction does not need it.</summary>
    Named,
}

/// <summary>An operation of a violation, as the terminal and the report show it. Times are relative to the first impossible event.</summary>
/// <param name="Operation">The request and its result, cut if they are long.</param>
/// <param name="Process">
/// The process, as the violation's sentence names it. That includes the event if the process has several operations there.
/// </param>
/// <param name="BeganNs">Nanoseconds after the first impossible event; usually negative.</param>
/// <param name="EndedNs">The same; null if the operation had not ended by then.</param>
internal sealed record CoreRow(
    string Operation, string Process, long BeganNs, long? EndedNs, OperationRole Part, HistoryEvent Invocation, HistoryEvent? Completion)
{
    /// <summary>The maximum number of operations to show: the impossible one, and those that started last.</summary>
    public const int MostShown = 50;

    /// <summary>All operations of the violation, and those that only its explanation names, in the order of invocation.</summary>
    public static IReadOnlyList<CoreRow> Of(Violation violation) =>
        [.. Shown(violation).Select(operation => Of(operation, violation, PartOf(operation, violation)))
            .Concat(violation.Named.Select(operation => Of(operation, violation, OperationRole.Named)))
            .DistinctBy(row => row.Invocation.Index).OrderBy(row => row.Invocation.Index)];

    /// <summary>The node that answered, or, without an answer, the one that was asked; null if it is not known.</summary>
    public string? Node => (Completion ?? Invocation).Node;

    /// <summary>Whether the history has times. If not, event numbers are shown instead.</summary>
    public bool HasTimes { get; private init; } = true;

    public string Start => HasTimes ? ViolationFacts.Relative(BeganNs) : $"event {Invocation.Index}";

    public string End => EndedNs is not { } ns ? "open" : HasTimes ? ViolationFacts.Relative(ns) : $"event {Completion!.Index}";

    public string Role => Part switch
    {
        OperationRole.Impossible => "impossible",
        OperationRole.Forcing => "decisive",
        OperationRole.Needed => "necessary",
        _ => "context",
    };

    private static IEnumerable<CoreOperation> Shown(Violation violation) => violation.Core.Count <= MostShown
        ? violation.Core
        : violation.Core.Where(violation.IsCulprit).Concat(violation.Core.Where(operation => !violation.IsCulprit(operation)).TakeLast(MostShown - 1));

    private static CoreRow Of(CoreOperation operation, Violation violation, OperationRole operationRole)
    {
        var zeroNs = violation.FirstImpossible.TimeNs;
        return new CoreRow(
            OperationWords.Cut(operation.Invocation, operation.Completion),
            ProcessOf(operation.Invocation, violation.Sentence),
            operation.Invocation.TimeNs - zeroNs,
            operation.Completion is { Type: not EventType.Info } completion ? completion.TimeNs - zeroNs : null,
            operationRole,
            operation.Invocation,
            operation.Completion)
        {
            HasTimes = zeroNs != 0,
        };
    }

    private static string ProcessOf(HistoryEvent invocation, string sentence) =>
        SummaryParts.ProcessAt(invocation) is var exact && sentence.Contains($" {exact}") ? exact : $"{invocation.Process}";

    private static OperationRole PartOf(CoreOperation operation, Violation violation) => (violation.IsCulprit(operation), operation.IsForcing) switch
    {
        (true, _) => OperationRole.Impossible,
        (_, true) => OperationRole.Forcing,
        _ => OperationRole.Needed,
    };
}
