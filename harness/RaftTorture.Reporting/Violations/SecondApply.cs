using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Reporting.Violations;

/// <summary>Recognizes the violations that show a write that was applied twice, so that reports call it that.</summary>
internal static class SecondApply
{
    public static bool IsShownBy(Violation violation, RunRecord test) =>
        TrialFailure.ShowsSecondApply(violation) || IsRejectedByItself(violation) || IsBackInFinalChecks(violation, test);

    /// <summary>
    /// Returns the violation that a lockstep test reports. A second apply comes first, because it also explains the others, such as a
    /// compare-and-set that was rejected although it took effect.
    /// </summary>
    public static Violation? OrFirstViolation(Verdict verdict, RunRecord test) =>
        verdict.Violations().OrderBy(violation => !IsShownBy(violation, test)).FirstOrDefault();

    /// <summary>Whether a compare-and-set was rejected because the key already had the value that only it has written.</summary>
    private static bool IsRejectedByItself(Violation violation) =>
        violation is { Class: ViolationClass.AbortedRead, FirstImpossible: { Error: HistoryEvent.CasMiss } cas }
        && cas.Value is Value.Items { Content: [_, var written] } && written == cas.Observed;

    /// <summary>
    /// Whether an overwritten value is back although its own write was answered only after the overwrite. The final checks of lockstep read
    /// from the leader of a healthy cluster, so such a read is not merely stale.
    /// </summary>
    private static bool IsBackInFinalChecks(Violation violation, RunRecord test)
    {
        var read = violation.FirstImpossible;
        var overwrite = violation.Core.Select(each => each.Completion).FirstOrDefault(each => IsWrite(each) && each!.Value != read.Value);
        return violation.Class == ViolationClass.StaleRead && overwrite is not null
            && test.Moves.LastOrDefault(move => move.Kind is MoveKind.Audit or MoveKind.Scenario && move.TimeNs < read.TimeNs)?.Kind
                is MoveKind.Audit
            && test.History.Any(each => IsWrite(each) && (each.Key, each.Value) == (read.Key, read.Value) && each.Index > overwrite.Index);

        static bool IsWrite(HistoryEvent? completion) => completion is { Type: EventType.Ok, F: Functions.Write };
    }
}
