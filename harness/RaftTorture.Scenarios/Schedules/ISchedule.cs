using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Schedules;

/// <summary>Decides when the faults and operations of a plan happen. It is immutable, and holds no state of a run.</summary>
public interface ISchedule
{
    /// <summary>The kinds of faults that the world must have, each once.</summary>
    ImmutableArray<FaultKind> Kinds { get; }

    /// <summary>Its faults in a few words, for the report.</summary>
    string Description { get; }

    /// <summary>Checks whether the confirmed faults show that the run followed the schedule. If not, the verdict is unknown.</summary>
    /// <returns>Null if the schedule has its own evidence.</returns>
    Verdict? Judge(IReadOnlyList<Receipt> receipts);
}

/// <summary>A schedule made of generators, which a runner polls in real or in virtual time.</summary>
public interface IGeneratedSchedule : ISchedule
{
    ScheduleRun Start(Workload workload, ClusterTraits cluster);
}

/// <summary>The generators of one run.</summary>
/// <param name="Load">The operations of the clients, at the plan's rate. Endless.</param>
/// <param name="Faults">The faults of the fault phase. Some may still be active at its end.</param>
/// <param name="PollNs">Returns the current interval at which to ask the nodes who is the leader.</param>
public sealed record ScheduleRun(IGenerator<Operation> Load, IGenerator<Fault> Faults, Func<long> PollNs)
{
    /// <summary>The minimum duration of the fault phase, even if <see cref="Faults"/> ends earlier.</summary>
    public double MinFaultSeconds { get; init; }

    /// <summary>Whether a healthy majority accepted writes whenever required; null if that was never required during a fault.</summary>
    public Func<Verdict?> Progress { get; init; } = () => null;

    /// <summary>
    /// Lists the situations that were set up, given the run's confirmations and the reasons why its world lacks fault families.
    /// </summary>
    public Func<IReadOnlyList<Receipt>, Func<FaultKind, string?>, ImmutableArray<SituationCoverage>> Coverage { get; init; } = (_, _) => [];

    /// <summary>How the replicas are examined at the end; null if they are not.</summary>
    public ReplicaExam? Exam { get; init; }

    /// <summary>The result of an operation test's script; null until that has ended, and for any other schedule.</summary>
    internal Func<Verdict?> ScriptResult { get; init; } = () => null;
}
