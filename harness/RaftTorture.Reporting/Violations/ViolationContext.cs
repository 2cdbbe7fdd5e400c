using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Reporting.Violations;

/// <summary>The response that makes a run invalid.</summary>
/// <param name="Asked">Its request.</param>
/// <param name="Other">The response of another node that it contradicts, if the checker names one without explaining the violation.</param>
internal sealed record WrongAnswer(HistoryEvent Asked, HistoryEvent Answer, HistoryEvent? Other = null)
{
    /// <summary>
    /// Returns the response of the violation in the headline or, if the checker explains none, the last response in its evidence.
    /// </summary>
    public static WrongAnswer? Of(Verdict verdict) =>
        ViolationContext.InHeadline(verdict) is { } violation ? Of(violation)
        : EvidenceOf(verdict) is { Count: > 0 } evidence ? Of(evidence)
        : null;

    /// <summary>Returns the evidence of the checker that decided the verdict; empty if it contains no response.</summary>
    internal static IReadOnlyList<HistoryEvent> EvidenceOf(Verdict verdict) =>
        Headline.Deciding(verdict).FirstOrDefault(part => part.Evidence.Any(IsAnswer))?.Evidence ?? [];

    public static WrongAnswer Of(Violation violation) =>
        new(violation.Core.FirstOrDefault(violation.IsCulprit)?.Invocation ?? violation.FirstImpossible, violation.FirstImpossible);

    private static WrongAnswer Of(IReadOnlyList<HistoryEvent> evidence)
    {
        var answer = evidence.Last(IsAnswer);
        var asked = evidence.LastOrDefault(e => e.Type == EventType.Invoke && e.Process == answer.Process && e.Index < answer.Index) ?? answer;
        return new WrongAnswer(asked, answer, evidence.LastOrDefault(e => IsAnswer(e) && e.Node is not null && e.Node != answer.Node));
    }

    private static bool IsAnswer(HistoryEvent e) => e.Type != EventType.Invoke;
}

/// <summary>Describes the moment of a violation as the run recorded it: the node that responded, its role, and the active faults.</summary>
public static class ViolationContext
{
    /// <summary>The maximum number of faults to name after a write that was lost. The earliest ones are named.</summary>
    private const int MostSince = 3;

    /// <summary>The violation that the summary of a verdict is about; null if the checker that decided it explains none.</summary>
    public static Violation? InHeadline(Verdict verdict) => Headline.Deciding(verdict).LastOrDefault()?.Violation;

    /// <summary>Describes the first wrong response, or else the first crash, a cluster that did not recover, or a logged failure.</summary>
    /// <returns>Null if there is none of these.</returns>
    public static string? Of(RunSummary summary)
    {
        var verdict = summary.Record.Verdict;
        if (!summary.HasRun && WrongAnswer.Of(verdict) is { Answer.Node: null })
            return "The history does not say which node answered, or which faults were active.";
        if (InHeadline(verdict) is { } first)
            return Of(summary, first);
        if (WrongAnswer.Of(verdict) is { } wrong)
            return OfEvidence(summary, wrong, WrongAnswer.EvidenceOf(verdict));
        if (ProcessesVerdict.FirstCrash(verdict) is var (node, atNs))
            return Sentences(Ended(summary, node, atNs), Faults(summary, Concerned(summary, node, atNs), atNs, atNs));
        return verdict.Parts.Any(part => part is { Checker: LivenessVerdict.Name, Validity: Validity.Invalid })
            ? Sentences(AfterHeal(summary))
            : LogsVerdict.FirstMatch(verdict) is var (logger, loggedNs)
                ? Faults(summary, Concerned(summary, logger, loggedNs), loggedNs, loggedNs)
            : null;
    }

    /// <summary>Returns the time of the first failure, and its node if that is known; null if there is no failure.</summary>
    public static (long AtNs, string? Node)? PlaceOf(Verdict verdict) =>
        WrongAnswer.Of(verdict) is { Answer: var answer } ? (answer.TimeNs, answer.Node)
        : ProcessesVerdict.FirstCrash(verdict) is var (node, atNs) ? (atNs, node)
        : LogsVerdict.FirstMatch(verdict) is var (logger, loggedNs) ? (loggedNs, logger)
        : null;

    /// <summary>Returns the time and node of the first incident if it has a node, and otherwise those of the verdict.</summary>
    public static (long AtNs, string? Node)? PlaceOf(RunRecord run) =>
        run.Incidents is [{ Node: not null } first, ..] ? (first.TimeNs, first.Node) : PlaceOf(run.Verdict);

    /// <returns>A few sentences; null if nothing was recorded besides the history.</returns>
    public static string? Of(RunSummary summary, Violation violation)
    {
        var (wrong, missing) = (WrongAnswer.Of(violation), Missing(violation));
        var answer = Answer(summary, "The response", wrong.Answer);
        if (EarliestOf(violation, wrong) is { } earliest)
        {
            var since = (earliest, "After the first of these transactions had begun");
            return Sentences(answer, Others(violation, wrong.Answer), Faults(summary, wrong, violation.Events(), since));
        }

        var right = missing is null ? LastRight(summary, violation, wrong) : (missing.TimeNs, $"After the {missing.F} had been acknowledged");
        var faults = Faults(summary, wrong, missing is null ? violation.Events() : [missing], right);
        return Sentences(answer, Acknowledged(summary, missing, wrong.Answer), faults);
    }

    /// <summary>
    /// Describes the evidence of a checker that only counts. Its summary names no single response, so the text says which one is meant.
    /// </summary>
    private static string? OfEvidence(RunSummary summary, WrongAnswer wrong, IReadOnlyList<HistoryEvent> evidence)
    {
        var subject = $"The last response in the evidence, to the {wrong.Asked.F} by process {wrong.Asked.Process},";
        var since = SinceStart(wrong) ?? (evidence.Min(e => e.TimeNs), "After the first operation in the evidence");
        return Sentences(Answer(summary, subject, wrong.Answer), Other(wrong), Faults(summary, wrong, evidence, since));
    }

    /// <summary>The start of the first transaction, if several contradict each other. What broke them may have happened at any time since.</summary>
    private static long? EarliestOf(Violation violation, WrongAnswer wrong) =>
        wrong.Asked.F == Functions.Txn && violation.Core.Count > 1 ? violation.Core.Min(operation => operation.Invocation.TimeNs) : null;

    /// <summary>The nodes of the other transactions.</summary>
    private static string? Others(Violation violation, HistoryEvent answer)
    {
        var nodes = violation.Core.Select(operation => (operation.Completion ?? operation.Invocation).Node).OfType<string>().Where(node => node != answer.Node).Distinct().Order(StringComparer.Ordinal).ToArray();
        return nodes.Length == 0 ? null : $"The transaction{(violation.Core.Count == 2 ? "" : "s")} that it contradicts came through {FaultWords.Listed(nodes)}.";
    }

    private static string? Sentences(params string?[] sentences) => string.Join(' ', sentences.OfType<string>()) is { Length: > 0 } text ? text : null;

    private static string? Answer(RunSummary summary, string subject, HistoryEvent answer) =>
        answer.Node is { } node ? $"{subject} came through {new Leadership(summary, answer.TimeNs).Describe(node)}." : null;

    /// <summary>Says which node acknowledged the missing write. A follower only forwards writes, so its role is not named.</summary>
    private static string? Acknowledged(RunSummary summary, HistoryEvent? missing, HistoryEvent answer)
    {
        if (missing?.Node is not { } node || node == answer.Node)
            return null;
        var role = new Leadership(summary, missing.TimeNs).Role(node);
        return $"The {missing.F} that it lacks had been acknowledged through {node}{role}.";
    }

    private static string? Other(WrongAnswer wrong) => wrong.Other is { } other ? $"The earlier {other.F} was answered by {other.Node}." : null;

    /// <summary>Returns the start of the run for a final read, because what is missing at the end may have been lost at any time.</summary>
    private static (long Ns, string Words)? SinceStart(WrongAnswer wrong) => FinalReads.IsFinal(new Call(wrong.Asked, wrong.Answer, 0, 0)) ? (0, "During the run") : null;

    /// <summary>Describes the exit of a node. The leader is only polled, so the node's last role is not certain.</summary>
    private static string Ended(RunSummary summary, string node, long atNs) => new Leadership(summary, atNs).Last switch
    {
        null => $"{node} exited at {Duration.Moment(atNs)}.",
        var last when last == node => $"{node}, the last known leader, exited at {Duration.Moment(atNs)}.",
        var last => $"{node} exited at {Duration.Moment(atNs)}; the last known leader was {last}.",
    };

    /// <summary>Returns the response that acknowledged a write which is missing later. Its node may be the faulty one.</summary>
    private static HistoryEvent? Missing(Violation violation) =>
        violation.Class is ViolationClass.StaleRead or ViolationClass.LostWrite or ViolationClass.LostElement
        && violation.Core.Concat(violation.Named).FirstOrDefault(violation.IsCulprit) is { } culprit
            ? violation.Core.Concat(violation.Named)
                .Where(operation => operation is { Invocation.F: not "read", Completion.Type: EventType.Ok } && operation.Completion.Index < culprit.Invocation.Index)
                .Select(operation => operation.Completion!).MaxBy(completion => completion.Index)
            : null;

    /// <summary>Finds the last correct read. If something was counted or written twice, that happened after it.</summary>
    private static (long Ns, string Words)? LastRight(RunSummary summary, Violation violation, WrongAnswer wrong)
    {
        if (violation.Class is not (ViolationClass.ImpossibleSum or ViolationClass.TotalChanged or ViolationClass.DuplicateApply or ViolationClass.DuplicateElement))
            return null;
        var (history, asked) = (summary.Record.History, wrong.Asked);
        for (var i = Math.Min(asked.Index, history.Length) - 1; i >= 0; i--)
        {
            if (history[(int)i] is { Type: EventType.Ok, F: "read" } read && read.Key == asked.Key)
                return (read.TimeNs, $"After the last correct read of {(asked.Key is null ? "it" : "this key")}");
        }

        return null;
    }

    /// <summary>
    /// Returns a node and the leader at that time, because a follower forwards requests; all nodes if the node is not known.
    /// </summary>
    private static string[] Concerned(RunSummary summary, string? node, long atNs) =>
        node is null ? [.. summary.Record.Plan.Nodes] : [node, .. new Leadership(summary, atNs).Nodes];

    /// <param name="others">The events that the wrong response contradicts.</param>
    private static string? Faults(RunSummary summary, WrongAnswer wrong, IEnumerable<HistoryEvent> others, (long Ns, string Words)? right)
    {
        var nodes = others.Where(e => e.Node is not null).Append(wrong.Answer).SelectMany(e => Concerned(summary, e.Node, e.TimeNs));
        return Faults(summary, [.. nodes.Distinct()], wrong.Asked.TimeNs, wrong.Answer.TimeNs, right);
    }

    /// <param name="concerned">Only faults that involve these nodes are named.</param>
    /// <param name="right">The last time at which the state was correct, and the words that introduce the faults since then.</param>
    private static string? Faults(RunSummary summary, string[] concerned, long startNs, long endNs, (long Ns, string Words)? right = null)
    {
        if (!summary.HasRun || !summary.Record.Moves.IsEmpty) // A lockstep test has its timeline instead.
            return null;
        var nodes = summary.Record.Plan.Nodes;
        var begun = summary.Faults.Where(fault => fault.StartNs <= endNs).ToArray();
        if (begun.Length == 0)
            return "There had been no fault yet.";
        var faults = Array.FindAll(begun, fault => fault.Involves(concerned, nodes));
        var names = FaultWords.Listed([.. concerned.Distinct().Order(StringComparer.Ordinal)], "or");
        var inForce = faults.Where(fault => fault.EndNs >= startNs).Select(fault => FaultWords.At(fault, endNs, nodes)).ToArray();
        var when = startNs == endNs ? "At that moment" : "During the request,";
        var none = begun.Any(fault => fault.EndNs >= startNs) ? $"involved {names}" : "was active";
        var since = faults.Where(fault => fault.EndNs < startNs && fault.EndNs > right?.Ns)
            .Select(fault => $"{FaultWords.Of(fault, nodes)} ({Period(fault)})").ToArray();
        if (since.Length > 0)
        {
            var among = since.Length > MostSince ? "among other faults, " : "";
            return $"{right!.Value.Words}, {among}{FaultWords.Joined([.. since.Take(MostSince)])}. "
                + $"{when} {(inForce.Length > 0 ? FaultWords.Joined(inForce) : $"no fault {none}")}.";
        }

        if (inForce.Length > 0)
            return $"{when} {FaultWords.Joined(inForce)}.";
        if (faults.MaxBy(fault => fault.EndNs) is not { } last)
            return $"No fault had involved {names} yet.";
        var ended = $"had ended {Duration.Of(startNs - last.EndNs)} earlier: {FaultWords.Of(last, nodes)}.";
        return last.EndNs == begun.Max(fault => fault.EndNs)
            ? $"No fault was active; the last one {ended}"
            : $"The last fault that involved {names} {ended}";
    }

    private static string Period(FaultPeriod fault) =>
        (Duration.Moment(fault.StartNs), Duration.Moment(fault.EndNs)) is var (start, end) && start == end ? $"at {start}" : $"{start} to {end}";

    /// <summary>Describes the last fault and the last leader of a cluster that did not recover.</summary>
    internal static string[] AfterHeal(RunSummary summary)
    {
        if (summary.Faults.MaxBy(fault => fault.EndNs) is not { } last)
            return ["There had been no fault."];
        var fault = $"The last fault had ended at {Duration.Moment(last.EndNs)}: {FaultWords.Of(last, summary.Record.Plan.Nodes)}.";
        return summary.Record.Leaders.LastOrDefault() is { } leader
            ? [fault, $"The last new leader was {leader.Node}, seen at {Duration.Moment(leader.TimeNs)}."]
            : summary.ReportsLeader ? [fault, "No leader was ever seen."] : [fault];
    }
}
