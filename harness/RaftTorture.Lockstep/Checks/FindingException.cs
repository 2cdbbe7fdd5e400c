using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Lockstep;

/// <summary>The nodes do what no correct Raft does.</summary>
/// <param name="check">The part of the verdict that says so.</param>
internal sealed class FindingException(string check, string message) : Exception(message)
{
    public string Check => check;

    /// <summary>One of <see cref="Symptoms"/>, or the id of a check with a title; null if the check has only one.</summary>
    public string? Symptom { get; init; }

    /// <summary>
    /// Looks again after the scenario has ended, because a status may lag. It returns null if the violation lasts, or else why it does
    /// not count. Null if the violation is certain.
    /// </summary>
    public Func<string?>? FindDoubt { get; init; }

    /// <summary>Collects more evidence after the violation is recorded; null for nothing. It may fail without changing that.</summary>
    public Action? Investigate { get; init; }
}

/// <summary>The kinds of findings that one check tells apart. A verdict has its own as a fact.</summary>
public static class Symptoms
{
    public const string Fact = "symptom";

    public const string Behind = "a node stays behind", NoLeader = "no leader", NoService = "a leader does not serve";

    public const string Members = "lists of members differ";

    public const string StuckCommand = "a command no longer works", AppliedFalls = "an applied index goes back";

    public const string MinorityCommit = "a write without a majority", MinorityLeader = "a leader without a majority";

    public const string FalseTransfer = "a failed transfer reports success";

    /// <summary>The history is not linearizable, or digests differ. One mistake may show as either.</summary>
    public const string State = "wrong state";

    /// <summary>The beginning of a value that only a replica has which has applied entries twice. See <see cref="Chains"/>.</summary>
    public const string DecoyPrefix = "decoy";

    /// <summary>The part of an invalid trial's verdict with the worst harm; the verdict itself if it is such a part.</summary>
    public static Verdict FailedPart(Verdict trial) =>
        trial.Checker == "run" ? trial.Parts.Where(part => part.Validity == Validity.Invalid).MinBy(HarmOf) ?? trial : trial;

    /// <summary>The same; null if a node has ended and nothing worse was seen. Its end also stalls the cluster.</summary>
    public static Verdict? WrongPart(Verdict trial) => FailedPart(trial) is var part && HarmOf(part) != Harm.NodeEnds ? part : null;

    /// <param name="part">An invalid part of the verdict of a run or a trial.</param>
    public static Harm HarmOf(Verdict part) => part.Checker switch
    {
        RuleOutcome.Elections or StatusVerdict.Name => Harm.TwoLeaders,
        ProcessesVerdict.Name or LogsVerdict.Name or RuleOutcome.Restart => Harm.NodeEnds,
        LivenessVerdict.Name or LivenessVerdict.ProgressName or AvailabilityVerdict.Name or "stats" => Harm.Stall,
        ResourcesVerdict.Name => Harm.Other,
        _ => Harm.WrongData,
    };

    /// <summary>One of the above, or else the name of the check that an invalid trial has failed.</summary>
    public static string Find(Verdict trial) => FailedPart(trial) switch
    {
        var part when part.Facts.FirstOrDefault(fact => fact.Key == Fact).Value is { } symptom => symptom,
        { Checker: "linearizable" or RuleOutcome.Replicas } => State,
        var part => part.Checker,
    };
}
