using System.Collections.Immutable;
using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Schedules;

/// <summary>Decides when the faults and operations of a plan happen. It is a value: the state of a run is not in it.</summary>
public interface ISchedule
{
    /// <summary>The kinds of faults that the world must have, each once.</summary>
    ImmutableArray<FaultKind> Kinds { get; }

    /// <summary>Its faults in a few words, for the report.</summary>
    string Description { get; }

    /// <summary>Whether the receipts show that the run did what the schedule asks for. If not, the verdict is unknown.</summary>
    /// <returns>Null if the schedule has its own evidence.</returns>
    Verdict? Judge(IReadOnlyList<Receipt> receipts);
}

/// <summary>A schedule of generators, which a runner asks in real or in virtual time.</summary>
public interface IGeneratedSchedule : ISchedule
{
    ScheduleRun Start(Workload workload, ClusterTraits cluster);
}

/// <summary>The generators of one run.</summary>
/// <param name="Load">The operations of the clients, at the plan's rate. Endless.</param>
/// <param name="Faults">The faults of the fault phase. They may leave faults in force.</param>
/// <param name="PollNs">How often the nodes should be asked who leads, at the moment.</param>
public sealed record ScheduleRun(IGenerator<Operation> Load, IGenerator<Fault> Faults, Func<long> PollNs)
{
    /// <summary>How long the fault phase lasts at least, also if <see cref="Faults"/> is done earlier.</summary>
    public double MinFaultSeconds { get; init; }

    /// <summary>Whether a healthy majority served whenever that was required; null if that was never required during a fault.</summary>
    public Func<Verdict?> Progress { get; init; } = () => null;

    /// <summary>The situations that were built, from the run's receipts and the reasons why its world lacks families.</summary>
    public Func<IReadOnlyList<Receipt>, Func<FaultKind, string?>, ImmutableArray<SituationCoverage>> Coverage { get; init; } = (_, _) => [];

    /// <summary>How the replicas are examined at the end; null if they are not.</summary>
    public ReplicaExam? Exam { get; init; }

    /// <summary>The result of an operation test's script; null until that has ended, and for any other schedule.</summary>
    internal Func<Verdict?> ScriptResult { get; init; } = () => null;
}
