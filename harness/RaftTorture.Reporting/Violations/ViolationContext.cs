using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Reporting.Violations;

/// <summary>The answer that makes a run invalid.</summary>
/// <param name="Asked">Its request.</param>
/// <param name="Answer">The answer.</param>
/// <param name="Other">The answer of another node that it contradicts, if the checker names one and does not explain the violation itself.</param>
public sealed record WrongAnswer(HistoryEvent Asked, HistoryEvent Answer, HistoryEvent? Other = null)
{
    /// <summary>Of the first violation; if the checkers explain none, the last answer in the evidence of the first invalid one.</summary>
    public static WrongAnswer? Of(Verdict verdict) =>
        verdict.Violations().FirstOrDefault() is { } violation ? Of(violation)
        : Invalid(verdict).FirstOrDefault(part => part.Evidence.Any(IsAnswer)) is { } shown ? Of(shown.Evidence)
        : null;

    public static WrongAnswer Of(Violation violation) =>
        new(violation.Core.FirstOrDefault(violation.IsCulprit)?.Invocation ?? violation.FirstImpossible, violation.FirstImpossible);

    private static WrongAnswer Of(IReadOnlyList<HistoryEvent> evidence)
    {
        var answer = evidence.Last(IsAnswer);
        var asked = evidence.LastOrDefault(e => e.Type == EventType.Invoke && e.Process == answer.Process && e.Index < answer.Index) ?? answer;
        return new WrongAnswer(asked, answer, evidence.LastOrDefault(e => IsAnswer(e) && e.Node is not null && e.Node != answer.Node));
    }

    private static bool IsAnswer(HistoryEvent e) => e.Type != EventType.Invoke;

    private static IEnumerable<Verdict> Invalid(Verdict verdict) =>
        verdict.Validity == Validity.Invalid ? verdict.Parts.SelectMany(Invalid).Prepend(verdict) : [];
}

/// <summary>The moment of a violation, as the run recorded it: the node through which the answer came, its role, and the faults in force.</summary>
public static class ViolationContext
{
    /// <summary>Who lost the leadership longer ago answers like any follower.</summary>
    private const long RecentNs = 2_000_000_000;

    private const string Follower = ", a follower";

    /// <summary>Of the faults after a write that is missing, the last ones.</summary>
    private const int MostSince = 3;

    /// <summary>For the first wrong answer; else for the first crash, a cluster that did not recover, or a logged failure.</summary>
    /// <returns>Null if there is none of these.</returns>
    public static string? Of(RunSummary summary)
    {
        var verdict = summary.Record.Verdict;
        if (!summary.HasRun && WrongAnswer.Of(verdict) is { Answer.Node: null })
            return "The history does not say which node answered, or which faults were active.";
        if (verdict.Violations().FirstOrDefault() is { } first)
            return Of(summary, first);
        if (WrongAnswer.Of(verdict) is { } wrong)
            return Sentences(Answer(summary, wrong.Answer), Other(wrong), Faults(summary, wrong.Asked.TimeNs, wrong.Answer.TimeNs, SinceStart(wrong)));
        if (ProcessesVerdict.FirstCrash(verdict) is var (node, atNs))
            return Sentences(Ended(summary, node, atNs), Faults(summary, atNs, atNs));
        return verdict.Parts.Any(part => part is { Checker: LivenessVerdict.Name, Validity: Validity.Invalid }) ? AfterHeal(summary)
            : LogsVerdict.FirstMatch(verdict) is var (_, loggedNs) ? Sentences(Faults(summary, loggedNs, loggedNs))
            : null;
    }

    /// <summary>The time of the same event, and its node if it is known; null if there is none.</summary>
    public static (long AtNs, string? Node)? PlaceOf(Verdict verdict) =>
        WrongAnswer.Of(verdict) is { Answer: var answer } ? (answer.TimeNs, answer.Node)
        : ProcessesVerdict.FirstCrash(verdict) is var (node, atNs) ? (atNs, node)
        : LogsVerdict.FirstMatch(verdict) is var (logger, loggedNs) ? (loggedNs, logger)
        : null;

    /// <returns>A few sentences; null if nothing was recorded besides the history.</returns>
    public static string? Of(RunSummary summary, Violation violation)
    {
        var (wrong, missing) = (WrongAnswer.Of(violation), Missing(violation));
        if (EarliestOf(violation, wrong) is { } earliest)
            return Sentences(Answer(summary, wrong.Answer), Others(violation, wrong.Answer), Faults(summary, wrong.Asked.TimeNs, wrong.Answer.TimeNs, (earliest, "After the first of these transactions had begun")));
        var right = missing is null ? LastRight(summary, violation, wrong) : (missing.TimeNs, $"After the {missing.F} had been acknowledged");
        return Sentences(Answer(summary, wrong.Answer), Acknowledged(summary, missing, wrong.Answer), Faults(summary, wrong.Asked.TimeNs, wrong.Answer.TimeNs, right));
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

    private static string? Answer(RunSummary summary, HistoryEvent answer)
    {
        if (answer.Node is not { } node)
            return null;
        var role = RoleOf(summary, node, answer.TimeNs);
        if (role != Follower)
            return $"The answer came through {node}{role}.";
        var leader = LeadersUntil(summary, answer.TimeNs)[^1].Node;
        return $"The answer came through {node}{role}; {(IsDown(summary, leader, answer.TimeNs) ? $"the last leader was {leader}" : $"{leader} was the leader")}.";
    }

    /// <summary>A follower only passes writes on, so nothing is said of its role.</summary>
    private static string? Acknowledged(RunSummary summary, HistoryEvent? missing, HistoryEvent answer)
    {
        if (missing?.Node is not { } node || node == answer.Node)
            return null;
        var role = RoleOf(summary, node, missing.TimeNs);
        return $"The {missing.F} that it lacks had been acknowledged through {node}{(role == Follower ? "" : role)}.";
    }

    /// <returns>Follows the name of the node; empty if no leader was seen.</returns>
    private static string RoleOf(RunSummary summary, string node, long atNs)
    {
        var leaders = LeadersUntil(summary, atNs);
        if (leaders.Length == 0)
            return "";
        if (leaders[^1].Node == node)
            return ", the leader";
        var lost = Array.FindLastIndex(leaders, earlier => earlier.Node == node);
        return lost < 0 || atNs - leaders[lost + 1].TimeNs > RecentNs
            ? Follower
            : $", which had been the leader until {leaders[lost + 1].Node} was elected {Duration.Of(atNs - leaders[lost + 1].TimeNs)} earlier";
    }

    private static string? Other(WrongAnswer wrong) => wrong.Other is { } other ? $"The earlier {other.F} was answered by {other.Node}." : null;

    /// <summary>What is missing at the end may have been lost at any time.</summary>
    private static (long Ns, string Words)? SinceStart(WrongAnswer wrong) => FinalReads.IsFinal(new Call(wrong.Asked, wrong.Answer, 0, 0)) ? (0, "During the run") : null;

    /// <summary>Who leads is asked now and then, so the role of a node that has just ended is not certain.</summary>
    private static string Ended(RunSummary summary, string node, long atNs) => LeadersUntil(summary, atNs) switch
    {
        [] => $"{node} ended at {Duration.Moment(atNs)}.",
        [.., var last] when last.Node == node => $"{node}, the last known leader, ended at {Duration.Moment(atNs)}.",
        [.., var last] => $"{node} ended at {Duration.Moment(atNs)}; the last known leader was {last.Node}.",
    };

    private static LeaderSeen[] LeadersUntil(RunSummary summary, long atNs) => [.. summary.Record.Leaders.Where(leader => leader.TimeNs <= atNs)];

    /// <summary>The answer that acknowledged a write which is missing later. Its node may be the one that is wrong.</summary>
    private static HistoryEvent? Missing(Violation violation) =>
        violation.Class is ViolationClass.StaleRead or ViolationClass.LostWrite or ViolationClass.LostElement
        && violation.Core.Concat(violation.Named).FirstOrDefault(violation.IsCulprit) is { } culprit
            ? violation.Core.Concat(violation.Named)
                .Where(operation => operation is { Invocation.F: not "read", Completion.Type: EventType.Ok } && operation.Completion.Index < culprit.Invocation.Index)
                .Select(operation => operation.Completion!).MaxBy(completion => completion.Index)
            : null;

    /// <summary>If something was counted or written twice, that happened after the last read that was still right.</summary>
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

    private static bool IsDown(RunSummary summary, string node, long atNs) => summary.Faults.Any(fault =>
        fault.Kind is FaultKind.Kill or FaultKind.Power && fault.InForceNs <= atNs && fault.HealNs >= atNs && FaultWords.NodesOf(fault).Contains(node));

    /// <param name="right">When all was still right, and the words for the time after it: what happened then may have broken it.</param>
    private static string? Faults(RunSummary summary, long startNs, long endNs, (long Ns, string Words)? right = null)
    {
        if (!summary.HasRun)
            return null;
        var nodes = summary.Record.Plan.Nodes;
        var inForce = summary.Faults.Where(fault => fault.StartNs <= endNs && fault.EndNs >= startNs).Select(fault => FaultWords.At(fault, endNs, nodes)).ToArray();
        var since = summary.Faults.Where(fault => fault.EndNs < startNs && fault.EndNs > right?.Ns)
            .Select(fault => $"{FaultWords.Of(fault, nodes)} ({Period(fault)})").ToArray();
        if (since.Length > 0)
        {
            return $"{right!.Value.Words}, {(since.Length > MostSince ? "among other faults, " : "")}{FaultWords.Joined(since[^Math.Min(since.Length, MostSince)..])}. "
                + $"When the answer came, {(inForce.Length > 0 ? FaultWords.Joined(inForce) : "no fault was active")}.";
        }

        if (inForce.Length > 0)
            return $"At that moment {FaultWords.Joined(inForce)}.";
        return summary.Faults.Where(fault => fault.EndNs < startNs).MaxBy(fault => fault.EndNs) is { } last
            ? $"No fault was active; the last one had ended {Duration.Of(startNs - last.EndNs)} earlier: {FaultWords.Of(last, nodes)}."
            : "There had been no fault yet.";
    }

    private static string Period(FaultPeriod fault) =>
        (Duration.Moment(fault.StartNs), Duration.Moment(fault.EndNs)) is var (start, end) && start == end ? $"at {start}" : $"{start} to {end}";

    /// <summary>A cluster that did not recover: what it had to recover from, and who led then.</summary>
    private static string AfterHeal(RunSummary summary)
    {
        if (summary.Faults.MaxBy(fault => fault.EndNs) is not { } last)
            return "There had been no fault.";
        var leader = summary.Record.Leaders.LastOrDefault();
        return $"The last fault had ended at {Duration.Moment(last.EndNs)}: {FaultWords.Of(last, summary.Record.Plan.Nodes)}. "
            + (leader is null ? "No leader was ever seen." : $"The last new leader was {leader.Node}, seen at {Duration.Moment(leader.TimeNs)}.");
    }
}
