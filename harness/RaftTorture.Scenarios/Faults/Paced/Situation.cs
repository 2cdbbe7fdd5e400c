using System.Collections.Immutable;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Scenarios.Faults.Paced.LeaderNeed;
using static RaftTorture.Scenarios.Faults.Paced.Urgency;

namespace RaftTorture.Scenarios.Faults.Paced;

/// <summary>A situation in which implementations of Raft break, built from what can be done to any system.</summary>
/// <param name="Name">The cause in the receipts of its faults.</param>
/// <param name="Moves">
/// Begins in a cluster that serves and can spare a node, and calls <see cref="Scene.MarkBuilt"/> in its decisive state. Faults that it
/// leaves are healed after it.
/// </param>
/// <param name="Needs">The run must have one family of each of these lists.</param>
internal sealed record Situation(string Name, Func<Scene, IEnumerable<Move>> Moves, params FaultKind[][] Needs)
{
    public Urgency Urgency { get; init; } = Late;

    /// <summary>Whether it needs the keys of the workload <c>mixed</c> that are written once.</summary>
    public bool NeedsProbes { get; init; }

    /// <summary>The names of the rules of Raft that it tests whenever it is built.</summary>
    public ImmutableArray<string> Rules { get; init; } = [];

    public LeaderNeed Leader { get; init; }

    /// <summary>When it may begin; null for whenever the run has what it needs.</summary>
    public Func<Scene, bool>? BeginsIf { get; init; }

    public bool IsPossible(Scene scene) => BeginsIf?.Invoke(scene) ?? (Needs.All(kinds => kinds.Any(scene.Has))
        && (Leader != Required || scene.ReportsLeader)
        && (!NeedsProbes || scene.Plan.Workload == PlanDefaults.Mixed));
}

/// <summary>How soon a situation comes. A slow system gets through few of them.</summary>
internal enum Urgency
{
    /// <summary>It shows common mistakes that a test of the rules does not.</summary>
    First,

    /// <summary>It shows common mistakes.</summary>
    Early,

    Late,
}

/// <summary>Whether a situation must know who leads.</summary>
internal enum LeaderNeed
{
    None,

    /// <summary>If the leader is not known, a random node takes its place, and the situation does not count as built.</summary>
    Guessed,

    Required,
}
