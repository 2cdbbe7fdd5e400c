using RaftTorture.Campaigns;
using RaftTorture.Checking.Results;
using RaftTorture.Lockstep;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>
/// Builds the title of a finding from the observed symptom, and from the trigger if experiments have established it. A title never contains
/// a guess.
/// </summary>
internal static class FindingTitle
{
    public const string MissingWrite = "Acknowledged write missing on a node";

    private const string KillIsEnough = " (kill -9 is enough)";

    /// <summary>Such as "Acknowledged write lost after a power cut (the same test passes with kill -9)".</summary>
    /// <param name="otherwise">Says where it was seen, for a failure whose trigger is not tested.</param>
    public static string Of(RunRecord trial, TrialFailure failure, TriggerEvidence? trigger, string otherwise)
    {
        var circumstances = trigger switch
        {
            not { IsTested: true } => otherwise,
            { Classes: TriggerClass.None } => " without any fault",
            _ when failure.Crash is { IsAtStart: true } && trigger.Classes.HasFlag(TriggerClass.Restart) =>
                BeforeFailedRestart(trigger.Classes),
            _ => $" after {trigger.Classes.Words()}{WhatPasses(trigger)}",
        };
        if (failure.Part is not { } part)
            return LoggedError.Describe(failure.Crash!, circumstances: circumstances).TrimEnd('.');

        // The final checks read each node as the leader of a healthy cluster, so an old value there means a wrong state, not a stale read.
        var violation = SecondApply.OrFirstViolation(part, trial);
        var isMissing = violation is { Class: ViolationClass.StaleRead or ViolationClass.Inversion }
            && !SecondApply.IsShownBy(violation, trial)
            && trial.Moves.LastOrDefault(move => move.Kind is MoveKind.Audit or MoveKind.Scenario) is { Kind: MoveKind.Audit } audit
            && audit.TimeNs < WrongAnswer.Of(violation).Asked.TimeNs;
        return (isMissing ? MissingWrite : SymptomOf(part, violation, trial)) + circumstances;
    }

    /// <summary>Names the broken rule as the cause, because the same scenario passes without its decisive step.</summary>
    public static string Of(Rule broken, TriggerEvidence trigger) => broken.Violation.TrimEnd('.') + WhatItTakes(trigger);

    /// <summary>Says in brackets which crash breaks a rule; empty if that was not tested.</summary>
    public static string WhatItTakes(TriggerEvidence trigger) => trigger switch
    {
        { IsTested: false } => "",
        { Classes: TriggerClass.Restart } => KillIsEnough,
        _ => $" (with {trigger.Classes.Words()}; the same test passes with kill -9)",
    };

    /// <param name="part">An invalid part of a verdict that is not a crash.</param>
    /// <param name="test">The test that has the violation; null if there is no violation.</param>
    public static string SymptomOf(Verdict part, Violation? violation, RunRecord? test = null) => violation?.Class switch
    {
        null => Symptoms.Find(part).Title,
        _ when test is not null && SecondApply.IsShownBy(violation, test) => "Write applied twice",
        ViolationClass.LostWrite => "Acknowledged write lost",
        ViolationClass.StaleRead or ViolationClass.Inversion => "Stale read",
        ViolationClass.AbortedRead => "Write applied although it was reported as failed",
        ViolationClass.Unexplained => "No order of the operations explains the responses",
        { } kind => English.Capitalized(ViolationWords.Meaning(kind)),
    };

    /// <summary>A sentence for each of the nearest tests that pass.</summary>
    public static IEnumerable<string> PassingTests(TriggerEvidence? trigger) =>
        from test in trigger?.PassingTests ?? []
        let change = test.Without.WeakerWords() is { } weaker ? $"With {weaker} in place of" : "Without"
        select $"{change} {test.Without.Words()}: {test.Test}";

    /// <summary>Leaves the restart out of the trigger, because the symptom already names it.</summary>
    private static string BeforeFailedRestart(TriggerClass trigger) =>
        (trigger == TriggerClass.Restart ? "" : $" after {(trigger & ~TriggerClass.Restart).Words()}") + KillIsEnough;

    /// <summary>Speaks only of the test that was run, because the weaker event may cause the failure at another step.</summary>
    private static string WhatPasses(TriggerEvidence trigger) =>
        trigger.PassingTests.Select(test => test.Without.WeakerWords()).OfType<string>().FirstOrDefault() is { } weaker
            ? $" (the same test passes with {weaker})"
            : "";
}
