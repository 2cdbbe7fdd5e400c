using System.Diagnostics;
using RaftTorture.Checking.Checkers.Logs;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Checking.Streaming;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Execution;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Operations;
using RaftTorture.Scenarios.Schedules;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Worlds.Maelstrom;

namespace RaftTorture.Engine.Verdicts;

/// <summary>
/// Decides the verdict of a run from its parts: the history, the number of operations, the faults, the processes, liveness, the committed
/// logs and the nodes' traces. An interrupted run is never valid.
/// </summary>
internal static class RunVerdict
{
    private const string CustomPrefix = "custom:";
    private const string Start = "start";

    private static readonly KeyValuePair<string, string> NodeEnded = new("a node ended", "yes");

    /// <param name="directory">The run directory, with the traces of the nodes. The nodes must have exited.</param>
    /// <param name="traceFile">The trace that each node must have written; null if only the plan can ask for one.</param>
    /// <param name="custom">The user's further checkers of the history; null for none.</param>
    public static Verdict Decide(
        Plan plan,
        ISchedule schedule,
        IChecker workload,
        RunEvidence evidence,
        RunDirectory directory,
        string? traceFile = null,
        IEnumerable<IChecker>? custom = null)
    {
        var (history, limits) = (evidence.History, Limits(plan));
        var checks = directory.ReadChecks();
        var allowsStaleReads = checks is { AllowsStaleReads: true };
        var script = evidence.Witnessed.FirstOrDefault(part => part.Checker == OperationVerdict.Name);
        var hasFinalReads = !OperationVerdict.SkipsFinalChecks(script);
        long[] nonMonotonic = allowsStaleReads && checks!.HasMonotonicReads ? [.. StaleReadPromise.FindNonMonotonic(history)] : [];
        var lasting = allowsStaleReads && hasFinalReads ? FindLastingStaleReads(plan, evidence) : [];
        var promised = allowsStaleReads ? StaleReadPromise.Excuse(history, nonMonotonic.Concat(lasting)) : history;
        var seen = FailureRuleExplanation.Add(workload.Check(promised, limits), plan, directory);
        var logHint = evidence.Logs.Count > 0 ? LogHint.Of(evidence.Logs, promised, seen) : null;
        var mustAgree = checks?.Skipped.Contains(StatusVerdict.SameLog) != true;
        seen = logHint?.Seen ?? seen;
        Verdict[] witnessed = [.. evidence.Witnessed.Select(part => ReplicaCheck.WithViolation(part, seen, history))];
        if (allowsStaleReads)
            seen = StaleReadPromise.Restate(seen, history, hasFinalReads, nonMonotonic);
        else if (!witnessed.Any(part => part is { Checker: ReplicaCheck.Name, Validity: Validity.Invalid }))
            seen = FailureRuleExplanation.AddStaleReadAdvice(seen, plan, directory);

        // In lockstep most operations are meant to fail, and the situation part says whether the test reached its end.
        var isTrial = plan.Traits().IsStepped;
        var lost = evidence.Witnessed.FirstOrDefault(part => part.Checker is RunEvidence.Hosts or RunEvidence.Store);
        Verdict?[] parts =
        [
            seen.UnknownIfUntested(),
            isTrial || plan.Operation is not null ? null
                : new StatsChecker { MinOkPercent = plan.MinOk ?? StatsChecker.DefaultMinOkPercent }.Check(history, limits),
            plan.Availability == 0 || lost is not null ? null : AvailabilityVerdict.Of(plan.Availability, history),
            schedule.Judge(evidence.Receipts),
            PartitionVerdict.Check(plan.Nodes, evidence.Receipts, directory.ReadStatuses(), history, checks ?? new()),
            OperationVerdict.CheckShutdowns(evidence.Receipts, checks ?? new()),
            .. witnessed.Select(part =>
                RepeatedError.AddTo(part, plan.Nodes, NodeLogs.Read(directory, plan.Nodes, checks?.ClockStartNs ?? 0))),
            .. lost?.Checker == RunEvidence.Store ? [] : CheckNodes(plan, checks, directory, evidence), // The full disk may be theirs.
            checks is null ? null : StatusVerdict.Check(checks, directory.ReadStatuses(), history, evidence.Receipts),
            logHint is { HasDiverged: true } && mustAgree ? logHint.Log with { Validity = Validity.Invalid } : logHint?.Log,
            evidence.Receipts.Any(receipt => receipt.IsWipe()) ? null : TraceVerdictBuilder.Check(plan, directory, traceFile),
        ];
        var own = (custom ?? []).Select(checker => CheckCustom(checker, history, limits));
        var all = OperationVerdict.Excuse(plan, [.. parts.OfType<Verdict>(), .. own], evidence.Receipts, checks ?? new());
        all = RingVerdict.Excuse(all);
        var verdict = Compose(schedule.Kinds.Contains(FaultKind.Point) ? [.. InterruptedCalls.Excuse(all)] : all);
        if (!hasFinalReads)
            return verdict;
        if (isTrial && verdict.Parts.Any(part => part.Checker == RuleOutcome.Situation))
            return verdict;
        verdict = SkippedChecks.Add(verdict, WhyMissing(plan, verdict, evidence, directory, traceFile));
        if (verdict.Parts.FirstOrDefault(part => part.Checker == StreamingCheckers.VerdictName) is { } violation)
            return Stopped(verdict, violation, isContradicted: seen.Validity == Validity.Valid);
        if (lost is not null)
            return verdict.Validity == Validity.Invalid ? verdict : verdict with { Summary = lost.Summary };
        if (verdict.Parts.All(part => part.Checker != LivenessVerdict.Name))
            return Interrupted(verdict);
        return schedule.Kinds.IsEmpty && verdict.Validity == Validity.Valid
            ? verdict with { Summary = $"{verdict.Summary}; {FaultsVerdict.NoFault}" }
            : verdict;
    }

    /// <summary>The verdict of a run whose cluster did not start.</summary>
    public static Verdict FailedStart(ClusterException failure) => Verdict.Compose(
        "run",
        [
            new Verdict(Start, Validity.Unknown, failure.Message)
            {
                Facts = failure.HasNodeEnded ? [NodeEnded] : [],
                NodeFailures = failure.Log.Count == 0 ? null : [ToNodeFailure(failure)],
            },
        ]);

    /// <summary>Whether it is the verdict of a run whose cluster did not start.</summary>
    public static bool IsFailedStart(Verdict verdict) => verdict.Parts is [{ Checker: Start }];

    /// <summary>Whether the cluster did not start because a node exited.</summary>
    public static bool HasNodeEndedAtStart(Verdict verdict) => IsFailedStart(verdict) && verdict.Parts[0].Facts.Contains(NodeEnded);

    /// <summary>
    /// Identifies the failure of an invalid run: the checker and the class of its first violation, or the checker alone if there is none.
    /// </summary>
    public static string SignatureOf(Verdict verdict) =>
        FirstInvalid(verdict) is var part && part.Violations().FirstOrDefault() is { Class: not ViolationClass.Unexplained } violation
            ? $"{part.Checker} {violation.Class}"
            : part.Checker;

    /// <summary>Whether a verdict has a failure with this signature, as its first or as any other.</summary>
    public static bool Shows(Verdict verdict, string signature) => verdict.Parts.Any(part => part.Validity == Validity.Invalid
        && (part.Checker == signature || part.Violations().Any(violation => $"{part.Checker} {violation.Class}" == signature)));

    public static Verdict FirstInvalid(Verdict verdict) =>
        verdict.Parts.FirstOrDefault(part => part.Validity == Validity.Invalid) ?? verdict;

    /// <summary>
    /// Combines the parts of a run's verdict. The summary of a valid run names its warnings, so that they are not overlooked.
    /// </summary>
    private static Verdict Compose(IReadOnlyList<Verdict> parts)
    {
        var verdict = Verdict.Compose("run", parts);
        var warnings = OperationVerdict.WarningsOf(verdict).Select(each => $"; with the warning {each.Id}");
        return verdict.Validity == Validity.Valid ? verdict with { Summary = verdict.Summary + string.Concat(warnings) } : verdict;
    }

    /// <summary>A lockstep history does not have the nodes' time, and a node with damaged files need never recover.</summary>
    private static IEnumerable<long> FindLastingStaleReads(Plan plan, RunEvidence evidence)
    {
        if (plan.Traits().IsStepped)
            return [];
        var faults = FaultPeriod.From(evidence.Receipts, long.MaxValue)
            .Select(fault => (fault.StartNs, fault.Kind == FaultKind.Corruption ? long.MaxValue : fault.EndNs));
        return StaleReadPromise.FindLasting(evidence.History, [.. faults], (long)(plan.LivenessSeconds * 1e9));
    }

    private static NodeFailure ToNodeFailure(ClusterException failure)
    {
        var end = new NodeFailure("a node", 0, IsAtStart: true) { HasEnded = failure.HasNodeEnded, Log = failure.Log };
        return failure.Crash?.AddTo(end) ?? end;
    }

    /// <summary>Runs a user's checker. Its name gets a prefix, so that it cannot be mistaken for a built-in checker.</summary>
    private static Verdict CheckCustom(IChecker checker, IReadOnlyList<HistoryEvent> history, CheckLimits limits) =>
        checker.Check(history, limits).UnknownIfUntested() with { Checker = $"{CustomPrefix}{checker.Name}" };

    /// <summary>The verdicts on the nodes' own logs and on their resources.</summary>
    private static Verdict?[] CheckNodes(Plan plan, NodeChecks? checks, RunDirectory directory, RunEvidence run) => checks is null ? [] :
    [
        LogsVerdict.Check(checks, OperationVerdict.ExcuseRefusals(NodeLogs.Read(directory, plan.Nodes, checks.ClockStartNs), run.Receipts)),
        plan.Traits().IsStepped ? null : ResourcesVerdict.Check(checks.Bounds, plan.Nodes, directory.ReadResources()),
    ];

    /// <summary>Why each check would be missing from the parts of a verdict; null for one that the run does not ask for.</summary>
    private static (string Check, string? Why)[] WhyMissing(
        Plan plan, Verdict run, RunEvidence evidence, RunDirectory directory, string? traceFile)
    {
        const string endedEarly = "the run ended early";
        var liveness = run.Parts.FirstOrDefault(part => part.Checker == LivenessVerdict.Name);
        var common = (liveness, plan) switch
        {
            (null, _) => endedEarly,
            (_, { IsPaced: false, IsScripted: false }) => "it needs --nemesis paced",
            _ => null,
        };
        var progress = plan.IsPaced
            ? "no fault left a healthy majority"
            : "a scenario reports it only if a step times out waiting for the cluster";
        if (NemesisCatalog.Kinds(plan).Contains(FaultKind.Corruption))
            progress = "a node with damaged files need not accept requests";
        var replicas = PlanDefaults.PacedConflicts(plan).FirstOrDefault() is { } conflict
            ? $"it is not possible with {conflict}"
            : "the workload has no keys to compare, and the system reports no digest";
        if (liveness?.Validity != Validity.Valid)
            replicas = "the cluster was not seen to recover";
        return
        [
            (AvailabilityVerdict.Name, plan.Availability == 0 ? null : endedEarly),
            (ProcessesVerdict.Name, endedEarly),
            (LivenessVerdict.ProgressName, plan.Operation is null ? common ?? progress : null),
            (LivenessVerdict.Name, endedEarly),
            (ReplicaCheck.Name, plan.Operation == OperationTest.SingleNode.Name ? null : common ?? replicas),
            (StatusVerdict.Name, plan.Traits().SpeaksMaelstrom || !File.Exists(TextFile.Find(directory.Statuses)) ? null : WhyNoStatus()),
            (LogsVerdict.Name, directory.ReadChecks() is { DefaultPatterns: true } ? "no node logged anything" : null),
            (TraceVerdictBuilder.Checker, traceFile is not null || TraceVerdictBuilder.IsAskedFor(plan)
                ? "nodes keep damaged files, or lose their disks"
                : null),
        ];

        string? WhyNoStatus() => run.Parts.Any(part => part.Checker == RunEvidence.Description)
            ? "a field of the target file cannot be read"
            : StatusVerdict.WhyNone(directory.ReadChecks() ?? new NodeChecks(), directory.ReadStatuses(), evidence.Receipts);
    }

    private static Verdict Interrupted(Verdict verdict) => verdict with
    {
        Validity = verdict.Validity == Validity.Invalid ? Validity.Invalid : Validity.Unknown,
        Summary = verdict.Validity == Validity.Invalid ? verdict.Summary : $"interrupted; checked up to that point:  {verdict.Summary}",
        Facts = [new("interrupted", "yes"), .. verdict.Facts],
    };

    /// <summary>If the check of the whole history contradicts the check during the run, one of them has a bug. The verdict is then unknown.</summary>
    private static Verdict Stopped(Verdict verdict, Verdict violation, bool isContradicted)
    {
        var seconds = violation.Evidence[^1].TimeNs / 1e9;
        return verdict with
        {
            Validity = isContradicted ? Validity.Unknown : verdict.Validity,
            Summary = isContradicted
                ? $"the check of the whole history does not confirm the violation found during the run, so one of the two checks has a bug:  {violation.Summary}"
                : verdict.Summary,
            Facts = [new("stopped", $"at the first violation, {seconds:F1} s after the start"), .. verdict.Facts],
        };
    }

    /// <summary>The parts of an earlier verdict that cannot be computed from files. They are kept when a run is checked again.</summary>
    public static IReadOnlyList<Verdict> Witnessed(Verdict earlier) =>
    [
        .. earlier.Parts.Where(part => part.Checker is ProcessesVerdict.Name or LivenessVerdict.ProgressName or LivenessVerdict.Name
            or ReplicaCheck.Name or StreamingCheckers.VerdictName or MessageNetwork.VerdictName or RunEvidence.Hosts or RunEvidence.Store
            or RunEvidence.Description or RuleOutcome.Situation or RuleOutcome.Elections or RuleOutcome.Restart or OperationVerdict.Name
            or PowerCutVerdict.Name or RingVerdict.Name
            || (part.Checker == ResourcesVerdict.Name && RuleOutcome.SituationOf(earlier) is not null)
            || part.Checker == RunEvidence.Unfinished
            || part.Checker.StartsWith(CustomPrefix, StringComparison.Ordinal)),
    ];

    private static CheckLimits Limits(Plan plan)
    {
        var watch = Stopwatch.StartNew();
        return new CheckLimits(plan.CheckBytes, () => watch.Elapsed.TotalSeconds > plan.CheckSeconds) { ForEach = AllCores.ForEach };
    }
}
