using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Operations;

namespace RaftTorture.Lockstep;

/// <summary>Ends a test because the nodes have done something that no correct Raft implementation does.</summary>
internal sealed class FindingException(Symptom symptom, string message) : Exception(message)
{
    public Symptom Symptom => symptom;

    public bool IsUnavailability => symptom == AvailabilityCheck.NoLeader || symptom == AvailabilityCheck.StuckLeader;

    /// <summary>Checks again, because a status may lag. Returns why the violation does not count, or null if it persists.</summary>
    public Func<string?>? FindDoubt { get; init; }

    /// <summary>Collects more evidence after the violation is recorded. The finding stands even if this fails.</summary>
    public Action? Investigate { get; init; }

    public Verdict ToVerdict() => symptom.ToVerdict(Message);
}

/// <summary>Reads the symptom and the severity of a failure from a verdict.</summary>
public static class Symptoms
{
    public const string Fact = Symptom.Fact;

    /// <summary>The prefix of values that a replica has only if it has applied entries twice. See <see cref="Chains"/>.</summary>
    public const string DecoyPrefix = "decoy";

    /// <summary>The symptoms of all checks. If a part of a verdict matches several, the first one wins.</summary>
    private static readonly Symptom[] All =
    [
        .. ClusterChecks.All.SelectMany(check => check.Symptoms),
        LivenessVerdict.NoRecovery,
        LivenessVerdict.NoProgress,
        AvailabilityVerdict.TooFewSuccesses,
        AvailabilityVerdict.TooFewSuccessesInStats,
        StatusVerdict.EarlierTerm,
        StatusVerdict.TwoLeadersInTerm,
        OperationVerdict.NoWrites,
        OperationVerdict.NoCatchUp,
        OperationVerdict.NotReady,
        OperationVerdict.NotRunning,
        OperationVerdict.OwnCluster,
        OperationVerdict.NoExit,

        // If the part lists its crashes, these symptoms give only the severity, because each crash is named after its error.
        Symptom.ForCheck(ProcessesVerdict.Name, Harm.NodeEnds),
        Symptom.ForCheck(LogsVerdict.Name, Harm.NodeEnds),
        Symptom.ForCheck(RuleOutcome.Restart, Harm.NodeEnds),
    ];

    /// <summary>Returns the most severe invalid part of a trial's verdict. A single part is returned as it is.</summary>
    public static Verdict FailedPart(Verdict trial) =>
        trial.Checker == "run" ? trial.Parts.Where(part => part.Validity == Validity.Invalid).MinBy(HarmOf) ?? trial : trial;

    /// <summary>Like <see cref="FailedPart"/>, but returns null if the worst failure is a crash, which also explains any stall.</summary>
    public static Verdict? WrongPart(Verdict trial) => FailedPart(trial) is var part && HarmOf(part) != Harm.NodeEnds ? part : null;

    /// <summary>Returns the severity of an invalid part of the verdict of a run or a trial.</summary>
    public static Harm HarmOf(Verdict part) => Find(part).Harm;

    /// <summary>
    /// Finds the symptom of the <see cref="FailedPart"/>. If its check declares no symptom, the failure counts as wrong data.
    /// </summary>
    internal static Symptom Find(Verdict trial)
    {
        var part = FailedPart(trial);
        return Array.Find(All, symptom => symptom.IsReportedBy(part)) ?? Symptom.ForCheck(part.Checker, Harm.WrongData);
    }
}
