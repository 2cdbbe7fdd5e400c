namespace RaftTorture.Scenarios.Faults.Sequences;

/// <summary>
/// A sequence of faults in a fixed order. Each stage starts when the earlier ones have taken effect, which random faults alone would hardly ever
/// achieve.
/// </summary>
/// <param name="Stages">The stages in order. The last one must inject or heal a fault, so that completing the sequence is recorded.</param>
public sealed record FaultSequence(string Name, ImmutableArray<FaultKind> Kinds, ImmutableArray<Stage> Stages)
{
    /// <summary>
    /// Its name in version 0.1.0, which plans may still use. The random stream is derived from this name, so that old seeds keep their schedule.
    /// </summary>
    public string OldName { get; init; } = Name;

    /// <summary>The recorded causes of the last stage, which prove that the sequence completed. Older runs may use the old name.</summary>
    public ImmutableArray<string> Ends =>
        [.. new[] { Name, OldName }.Select(name => FaultCause.Stage(name, Stages.Length, Stages.Length).Name)];
}

/// <summary>Generates the fault of a stage, or null if it is impossible now.</summary>
/// <param name="context">The state of the sequence and of the cluster.</param>
public delegate Fault? DrawStage(FaultSequenceContext context, ref SeededRandom random);

/// <summary>Everything that a stage of a fault sequence may depend on.</summary>
/// <param name="Cluster">What is known about them.</param>
/// <param name="Done">The faults of the earlier stages, in order.</param>
public sealed record FaultSequenceContext(ImmutableArray<string> Nodes, ClusterView Cluster, ImmutableArray<Fault> Done);

/// <summary>One stage of a fault sequence.</summary>
public closed record Stage
{
    /// <summary>Applies a fault.</summary>
    public sealed record Strike(DrawStage Draw) : Stage;

    /// <summary>Heals the n-th fault of the sequence, counted from 0.</summary>
    public sealed record Undo(int Number) : Stage;

    /// <summary>Waits for a condition.</summary>
    public sealed record Until(Func<FaultSequenceContext, bool> IsSeen) : Stage;

    /// <summary>Waits for this fraction of the nemesis interval, on average.</summary>
    public sealed record Rest(double Part) : Stage;
}
