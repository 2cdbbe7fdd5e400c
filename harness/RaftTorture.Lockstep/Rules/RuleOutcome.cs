using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Lockstep;

/// <summary>What the verdict of a trial says about its rule.</summary>
/// <param name="Why">The finding, the evidence that the situation was built, or the move that failed.</param>
public sealed record RuleOutcome(RuleState State, string Why)
{
    /// <summary>The part of the verdict that says whether the situation was built.</summary>
    public const string Situation = "situation";

    /// <summary>The part that is present if the nodes' own reports break a rule of elections.</summary>
    public const string Elections = "elections";

    /// <summary>The part that is present if the states of nodes differ. It has the same name as in a run.</summary>
    public const string Replicas = "replicas";

    /// <summary>The fact of that part of a run which names a key whose values differ.</summary>
    internal const string DifferingKey = "differing key";

    /// <summary>The part that is present if a node was started again, and runs, but does not become ready.</summary>
    public const string Restart = "restart";

    /// <summary>Facts of the situation.</summary>
    public const string Clocks = "clocks", Times = "times", NotChecked = "skipped", Warning = "warning";

    /// <summary>The fact of a rule that needs something that the system, its description or the machine lacks.</summary>
    public static readonly KeyValuePair<string, string> Untestable = new("untestable", "yes");

    /// <summary>Whether the rule was not tested because a node ended. That is a finding by itself.</summary>
    public bool HasCrashed { get; init; }

    /// <inheritdoc cref="TrialOutcome.Inconclusive"/>
    internal bool IsInconclusive { get; init; }

    /// <summary>Of a rule that was not tested: what was seen to be in the way; null for nothing.</summary>
    internal string? Blocker { get; init; }

    /// <summary>Whether its trial has passed without the failed flush that its case is about. That is named as a skipped check.</summary>
    internal bool IsCaseSkipped { get; init; }

    /// <inheritdoc cref="TrialResult.IsRuledOut"/>
    internal bool IsRuledOut { get; init; }

    /// <summary>Reads the outcome of a stored trial.</summary>
    /// <param name="rule">Null for a trial of episodes.</param>
    public static RuleOutcome From(Verdict trial, Rule? rule) => From(trial, TrialResult.Read(trial), rule);

    /// <param name="result">Null if the cluster did not start.</param>
    internal static RuleOutcome From(Verdict trial, TrialResult? result, Rule? rule)
    {
        var wrong = Symptoms.WrongPart(trial);
        return trial.Validity switch
        {
            Validity.Invalid when wrong is null => new(RuleState.NotTested, WhyCrashed()) { HasCrashed = true },
            Validity.Invalid when result is { HasReachedTest: true } && BreaksRule(wrong) => new(RuleState.Broken, wrong.Summary),
            Validity.Invalid => new(RuleState.FailedEarlier, wrong.Summary),
            Validity.Valid when result is not null => new(RuleState.Held, result.Summary),
            _ when result is { IsUntestable: true } => new(RuleState.Untestable, result.Summary) { IsRuledOut = result.IsRuledOut },
            _ => new(RuleState.NotTested, result is { IsSetUp: false } ? result.Summary : trial.Summary)
            {
                Blocker = BlockerOf(trial, result),
            },
        };

        string WhyCrashed() =>
            result is { HasFailedRestart: true } ? "a node failed to restart (see 'restart')"
                : "a node exited or logged a failure (see 'crash')";

        bool BreaksRule(Verdict part) =>
            rule is null || (rule.Prevents.Contains(Symptoms.HarmOf(part)) && Symptoms.Find(part) != Symptoms.Members);
    }

    /// <summary>Whether a trial is invalid because a node has ended at a restart. That is no fault of its rule.</summary>
    public static bool IsFailedRestart(Verdict trial) =>
        trial.Validity == Validity.Invalid && TrialResult.Read(trial) is { HasFailedRestart: true };

    /// <summary>Why a trial or a run that has disturbed its cluster does not show whether that is right.</summary>
    /// <param name="isCutShort">Whether it was interrupted, which leaves some checks unknown by itself.</param>
    /// <returns>Null if it does show that, or if it has only not reached what it was to test.</returns>
    internal static string? WhyInconclusive(Verdict trial, TrialResult? result, bool isCutShort) =>
        trial.Validity != Validity.Unknown ? null
        : result?.WhyInconclusive
        ?? trial.Parts.FirstOrDefault(part => !isCutShort && part is
        {
            Validity: Validity.Unknown, WhyUntested: null, Checker: LivenessVerdict.Name or ProcessesVerdict.Name or "linearizable",
        })?.Summary;

    /// <summary>What may keep tests from being built, or from passing; null if a trial has seen nothing of the kind.</summary>
    public static string? BlockerOf(Verdict trial) => BlockerOf(trial, TrialResult.Read(trial));

    internal static string? BlockerOf(Verdict trial, TrialResult? result)
    {
        var silence = trial.Parts
            .Where(part => part is { Checker: LogsVerdict.Name, Validity: Validity.Unknown } && result is { HasReachedTest: true });
        var blockers = (result?.Blockers ?? []).Concat(silence.Select(part => part.Summary));
        return blockers.Any() ? string.Join("; ", blockers) : null;
    }

    /// <summary>Why something was not tested, and the obstacle unless that says the same.</summary>
    public static string WithBlocker(string why, string? blocker) =>
        blocker is null || why.Contains(blocker, StringComparison.Ordinal) ? why : $"{why}. Likely blocker: {blocker}";

    /// <summary>Null if the cluster did not start.</summary>
    public static Verdict? SituationOf(Verdict trial) => trial.Parts.FirstOrDefault(part => part.Checker == Situation);
}

/// <summary>From the least that a trial can show to the most.</summary>
public enum RuleState
{
    NotTested,
    Untestable,
    Held,

    /// <summary>The system failed before the scenario's decisive move, or also without it. So another mistake is to blame.</summary>
    FailedEarlier,
    Broken,
}
