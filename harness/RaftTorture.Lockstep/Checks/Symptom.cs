using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Operations;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Lockstep;

/// <summary>A kind of failure that a check observes. To add one, declare it in the check's file and list it in its definition.</summary>
/// <param name="Id">The first part of a finding's id.</param>
/// <param name="Title">The first part of a finding's title.</param>
/// <param name="Part">The part of the verdict that reports it, which also decides its <see cref="Symptoms.HarmOf">severity</see>.</param>
/// <param name="StoredText">Identifies it in <c>results.json</c>; null for the symptom that a part has by default.</param>
internal sealed record Symptom(string Id, string Title, string Part, string? StoredText)
{
    /// <summary>Whether it is a stall that names its own cause, so that the rule under test is not blamed.</summary>
    public bool NamesCause { get; init; }

    /// <summary>Whether it is a stall that nodes which never reconnect would cause.</summary>
    public bool MayFollowLostConnection { get; init; }
}

/// <summary>Ends a test because the nodes have done something that no correct Raft implementation does.</summary>
internal sealed class FindingException(Symptom symptom, string message) : Exception(message)
{
    public Symptom Symptom => symptom;

    public bool IsUnavailability => symptom == AvailabilityCheck.NoLeader || symptom == AvailabilityCheck.StuckLeader;

    /// <summary>Looks again, because a status may lag. It returns why the violation does not count, or null if it lasts.</summary>
    public Func<string?>? FindDoubt { get; init; }

    /// <summary>Collects more evidence after the violation is recorded. The finding stands even if this fails.</summary>
    public Action? Investigate { get; init; }

    public Verdict ToVerdict() =>
        new(symptom.Part, Validity.Invalid, Message) { Facts = symptom.StoredText is { } text ? [new(Symptoms.Fact, text)] : [] };
}

/// <summary>Reads the symptom and the severity of a failure from a verdict.</summary>
public static class Symptoms
{
    public const string Fact = "symptom";

    /// <summary>The prefix of values that a replica has only if it has applied entries twice. See <see cref="Chains"/>.</summary>
    public const string DecoyPrefix = "decoy";

    /// <summary>Returns the most severe invalid part of a trial's verdict. A single part is returned as it is.</summary>
    public static Verdict FailedPart(Verdict trial) =>
        trial.Checker == "run" ? trial.Parts.Where(part => part.Validity == Validity.Invalid).MinBy(HarmOf) ?? trial : trial;

    /// <summary>Like <see cref="FailedPart"/>, but returns null if the worst failure is a crash, which also explains any stall.</summary>
    public static Verdict? WrongPart(Verdict trial) => FailedPart(trial) is var part && HarmOf(part) != Harm.NodeEnds ? part : null;

    /// <param name="part">An invalid part of the verdict of a run or a trial.</param>
    public static Harm HarmOf(Verdict part) => part.Checker switch
    {
        RuleOutcome.Elections or StatusVerdict.Name => Harm.TwoLeaders,
        ProcessesVerdict.Name or LogsVerdict.Name or RuleOutcome.Restart => Harm.NodeEnds,
        LivenessVerdict.Name or LivenessVerdict.ProgressName or AvailabilityVerdict.Name or "stats" => Harm.Stall,
        OperationVerdict.Name or OperationVerdict.SlowShutdown => Harm.Stall,
        ResourcesVerdict.Name => Harm.Other,
        _ => Harm.WrongData,
    };

    /// <summary>Finds the symptom of the <see cref="FailedPart"/>; null if no check declares it, as for a wrong history.</summary>
    internal static Symptom? Find(Verdict trial)
    {
        var part = FailedPart(trial);
        var text = part.Facts.FirstOrDefault(fact => fact.Key == Fact).Value;
        return ClusterChecks.All.SelectMany(check => check.Symptoms).FirstOrDefault(e => e.Part == part.Checker && e.StoredText == text);
    }
}
