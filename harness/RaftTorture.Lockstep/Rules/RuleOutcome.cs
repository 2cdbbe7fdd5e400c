using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Lockstep;

/// <summary>What the verdict of a trial says about its rule.</summary>
/// <param name="Why">The finding, the evidence that the situation was set up, or the action that failed.</param>
public sealed record RuleOutcome(RuleState State, string Why)
{
    /// <summary>The part of the verdict that says whether the situation was set up.</summary>
    public const string Situation = "situation";

    /// <summary>The part of the verdict that reports an illegal election.</summary>
    public const string Elections = "elections";

    /// <summary>The part of the verdict that reports diverged replicas. Real-time runs use the same name.</summary>
    public const string Replicas = "replicas";

    /// <summary>The fact of a real-time run's <see cref="Replicas"/> part that names a key whose values differ.</summary>
    internal const string DifferingKey = "differing key";

    /// <summary>The part of the verdict that reports a restarted node which runs but never becomes ready.</summary>
    public const string Restart = "restart";

    /// <summary>The names of facts in the <see cref="Situation"/> part.</summary>
    public const string Clocks = "clocks", Times = "times", NotChecked = "skipped", Warning = "warning";

    /// <summary>The fact that marks a missing prerequisite of the system, its target file or the machine.</summary>
    public static readonly KeyValuePair<string, string> Untestable = new("untestable", "yes");

    /// <summary>Whether a crash kept the rule from being tested. The crash is a separate finding.</summary>
    public bool HasCrashed { get; init; }

    /// <inheritdoc cref="TrialOutcome.Inconclusive"/>
    internal bool IsInconclusive { get; init; }

    /// <summary>What probably kept the rule from being tested; null if no blocker was seen.</summary>
    internal string? Blocker { get; init; }

    /// <summary>Whether the trial passed, but could not inject the fsync error of its case. That is reported as a skipped check.</summary>
    internal bool IsCaseSkipped { get; init; }

    /// <inheritdoc cref="TrialResult.IsRuledOut"/>
    internal bool IsRuledOut { get; init; }

    /// <summary>Whether the sweep stopped the test before it had a result.</summary>
    internal bool IsCutShort { get; init; }

    /// <summary>Reads the outcome of a stored trial.</summary>
    /// <param name="rule">Null for a trial of episodes.</param>
    public static RuleOutcome From(Verdict trial, Rule? rule) => From(trial, TrialResult.Read(trial), rule);

    /// <param name="result">The trial's result; null if the cluster did not start.</param>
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
            rule is null || (rule.Prevents.Contains(Symptoms.HarmOf(part)) && Symptoms.Find(part) != MemberListCheck.Disagreement);
    }

    /// <summary>Explains why a test that has injected faults does not show whether the cluster is correct.</summary>
    /// <param name="isCutShort">Whether it was interrupted, which leaves some checks unknown by itself.</param>
    /// <returns>Null if the test is conclusive, or was merely not triggered.</returns>
    internal static string? WhyInconclusive(Verdict trial, TrialResult? result, bool isCutShort)
    {
        if (trial.Validity != Validity.Unknown)
            return null;
        var undecided = trial.Parts.Where(part => part is { Validity: Validity.Unknown, WhyUntested: null })
            .FirstOrDefault(part =>
                part.Checker is LivenessVerdict.Name or ProcessesVerdict.Name or PartitionVerdict.Name or "linearizable");
        return result?.WhyInconclusive ?? (isCutShort ? null : undecided?.Summary);
    }

    /// <summary>Describes what may keep tests from being set up or from passing; null if the trial saw no blocker.</summary>
    public static string? BlockerOf(Verdict trial) => BlockerOf(trial, TrialResult.Read(trial));

    internal static string? BlockerOf(Verdict trial, TrialResult? result)
    {
        var silence = trial.Parts
            .Where(part => part is { Checker: LogsVerdict.Name, Validity: Validity.Unknown } && result is { HasReachedTest: true });
        var blockers = (result?.Blockers ?? []).Concat(silence.Select(part => part.Summary));
        return blockers.Any() ? string.Join("; ", blockers) : null;
    }

    /// <summary>Appends the blocker to the reason why something was not tested, unless the reason already contains it.</summary>
    public static string WithBlocker(string why, string? blocker) =>
        blocker is null || why.Contains(blocker, StringComparison.Ordinal) ? why : $"{why}. Likely blocker: {blocker}";

    /// <summary>Returns the <see cref="Situation"/> part of a verdict, or null if the cluster did not start.</summary>
    public static Verdict? SituationOf(Verdict trial) => trial.Parts.FirstOrDefault(part => part.Checker == Situation);

    /// <summary>
    /// Finds a part of the verdict that is unknown for every test of the cluster, for example because a field cannot be read.
    /// </summary>
    internal static Verdict? DoubtAboutAllTests(Verdict trial) =>
        trial.Parts.FirstOrDefault(part => part is { Validity: Validity.Unknown, Checker: not (Situation or LivenessVerdict.Name) });
}

/// <summary>
/// The result of a rule, ordered from the least informative to the most. Results store these names; <c>Held</c> means passed.
/// </summary>
public enum RuleState
{
    NotTested,
    Untestable,
    Held,

    /// <summary>The system failed before the scenario's decisive action, or also without it, so the cause is another bug.</summary>
    FailedEarlier,
    Broken,
}
