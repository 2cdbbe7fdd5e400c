using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Checking.Streaming;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Reporting.Incidents;

/// <summary>One reason why a run is invalid: the violation of a key, a crash, an outage, or any other invalid checker.</summary>
/// <param name="Part">The part of the run's verdict that has it.</param>
/// <param name="SinceNs">The earliest moment at which the cluster may have gone wrong.</param>
/// <param name="SeenNs">When the failure was observed.</param>
internal sealed record Failure(Verdict Part, long SinceNs, long SeenNs, string? Node)
{
    /// <summary>The operation with the impossible response; null if no client saw the failure.</summary>
    public OperationSpan? Wrong { get; init; }

    /// <summary>The last operation that had returned before the wrong one began, and that it contradicts.</summary>
    public OperationSpan? Known { get; init; }

    /// <summary>The verdict that has the violation, such as that of a key.</summary>
    public Verdict? Owner { get; init; }

    public Violation? Violation => Owner?.Violation;

    /// <summary>Its id and severity, unless it is a crash.</summary>
    public TrialFailure Name => TrialFailure.FromRun(Part, Violation);

    public StatusConflict? Conflict { get; init; }

    /// <summary>Whether it was found only at the end, and may have begun at any time.</summary>
    public bool IsUndated { get; init; }

    /// <summary>Whether a node exited, or logged a failure.</summary>
    public bool IsCrash => Part.Checker is ProcessesVerdict.Name or LogsVerdict.Name;

    /// <returns>The earliest first. Failures from the check during the run are omitted, because the final check finds them too.</returns>
    public static List<Failure> AllOf(RunSummary run) =>
    [
        .. run.Record.Verdict.Parts.Where(part => part is { Validity: Validity.Invalid, Checker: not StreamingCheckers.VerdictName })
            .SelectMany(part => Dated(part, run).DefaultIfEmpty(new(part, 0, run.EndNs, null) { IsUndated = true }))
            .OrderBy(failure => failure.SeenNs),
    ];

    /// <summary>Whether an operation was acknowledged and may have changed the state.</summary>
    public static bool IsAcknowledgedWrite(OperationSpan span) =>
        span.Outcome == Outcome.Ok && span.Invoke.F is not (Functions.Read or Functions.Watch);

    private static IEnumerable<Failure> Dated(Verdict part, RunSummary run) => part.Checker switch
    {
        ProcessesVerdict.Name => At(part, ProcessesVerdict.FirstCrash(run.Record.Verdict)),
        LogsVerdict.Name => At(part, LogsVerdict.FirstMatch(run.Record.Verdict)),
        StatusVerdict.Name => StatusVerdict.ConflictsOf(run.Record).Select(conflict =>
            new Failure(part, conflict.Earlier.FirstNs, conflict.Later.FirstNs, conflict.Later.Node) { Conflict = conflict }),
        LivenessVerdict.ProgressName => Outage(part, run),
        _ when part.Violations().Any() => Owners(part).Select(owner => OfViolation(part, owner)),
        _ => WrongAnswer.Of(part) is var (asked, answer, _)
            ? [new(part, asked.TimeNs, answer.TimeNs, answer.Node) { Wrong = new(asked, answer) }]
            : [],
    };

    private static Failure[] At(Verdict part, (string Node, long AtNs)? place) =>
        place is var (node, atNs) ? [new(part, atNs, atNs, node)] : [];

    /// <summary>
    /// Dates an outage. It began after the last acknowledged write, and the run heals its faults once the outage is certain.
    /// </summary>
    private static Failure[] Outage(Verdict part, RunSummary run)
    {
        if (run.Record.Phases.FirstOrDefault(phase => phase.Phase == Phase.Heal) is not { TimeNs: var healNs })
            return [];
        var last = run.Spans.LastOrDefault(span => IsAcknowledgedWrite(span) && span.Completion!.TimeNs < healNs);
        return [new(part, last?.Completion!.TimeNs ?? 0, healNs, null)];
    }

    private static IEnumerable<Verdict> Owners(Verdict verdict) =>
        verdict.Parts.SelectMany(Owners).Prepend(verdict).Where(each => each.Violation is not null);

    private static Failure OfViolation(Verdict part, Verdict owner)
    {
        var (asked, answer, _) = WrongAnswer.Of(owner.Violation!);
        var others = owner.Violation!.Core.Concat(owner.Violation.Named).Where(other => other.Invocation.Index != asked.Index).ToList();
        var known = others.Where(other => other.Completion is { Type: EventType.Ok } done && done.Index < asked.Index)
            .MaxBy(other => (other.Invocation.F != Functions.Read, other.Completion!.Index));
        var sinceNs = known?.Completion!.TimeNs ?? others.Select(other => other.Invocation.TimeNs).Append(asked.TimeNs).Min();
        return new Failure(part, sinceNs, answer.TimeNs, answer.Node)
        {
            Owner = owner,
            Wrong = new(asked, answer),
            Known = known is null ? null : new(known.Invocation, known.Completion),
        };
    }
}
