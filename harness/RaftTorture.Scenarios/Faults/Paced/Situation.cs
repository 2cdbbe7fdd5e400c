using static RaftTorture.Scenarios.Faults.Paced.LeaderNeed;
using static RaftTorture.Scenarios.Faults.Paced.Urgency;

namespace RaftTorture.Scenarios.Faults.Paced;

/// <summary>A situation in which Raft implementations tend to break. It is set up with faults that work on any system.</summary>
/// <param name="Name">The name, which is recorded as the cause of its faults.</param>
/// <param name="Moves">
/// The script. It begins in a cluster that accepts writes and can lose a node, and calls <see cref="Scene.MarkBuilt"/> in its decisive
/// state. Any faults that it leaves are healed afterwards.
/// </param>
/// <param name="Needs">The run must have one family of each of these lists.</param>
internal sealed record Situation(string Name, Func<Scene, IEnumerable<Move>> Moves, params FaultKind[][] Needs)
{
    public Urgency Urgency { get; init; } = Late;

    /// <summary>Whether it needs the keys of the workload <c>mixed</c> that are written once.</summary>
    public bool NeedsProbes { get; init; }

    /// <summary>The names of the Raft rules that it tests whenever it is set up.</summary>
    public ImmutableArray<string> Rules { get; init; } = [];

    public LeaderNeed Leader { get; init; }

    /// <summary>When it may begin; null for whenever the run has what it needs.</summary>
    public Func<Scene, bool>? BeginsIf { get; init; }

    public bool IsPossible(Scene scene) => BeginsIf?.Invoke(scene) ?? (Needs.All(kinds => kinds.Any(scene.Has))
        && (Leader != Required || scene.ReportsLeader)
        && (!NeedsProbes || scene.Plan.Workload == PlanDefaults.Mixed));
}

/// <summary>How early a situation is scheduled. The order matters, because a slow system gets through only a few.</summary>
internal enum Urgency
{
    /// <summary>It finds common bugs that <c>rules</c> does not.</summary>
    First,

    /// <summary>It finds common bugs.</summary>
    Early,

    Late,
}

/// <summary>Whether a situation must know who leads.</summary>
internal enum LeaderNeed
{
    None,

    /// <summary>If the leader is not known, a random node takes its place, and the situation does not count as set up.</summary>
    Guessed,

    Required,
}
