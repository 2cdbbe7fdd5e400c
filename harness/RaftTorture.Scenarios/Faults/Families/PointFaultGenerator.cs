namespace RaftTorture.Scenarios.Faults.Points;

/// <summary>Generates faults at crash points, such as just before an fsync.</summary>
public static class PointFaultGenerator
{
    /// <summary>The effects that are possible at a random point. The others need a trigger that names a write or an fsync.</summary>
    public static ImmutableArray<string> Effects { get; } = PointFault.Effects.RemoveRange([PointFault.Word(PointFaultKind.Shorten), PointFault.Word(PointFaultKind.Lose)]);

    /// <summary>The effects that a world supports. Nodes can lose power only if each has its own disk.</summary>
    public static ImmutableArray<string> EffectsIn(string world) =>
        WorldCatalog.Has(world, FaultKind.Power) ? Effects : Effects.Remove(PointFault.Word(PointFaultKind.Power));

    /// <summary>A random point that the nodes have passed before.</summary>
    public static DrawFault Among(ImmutableArray<string> effects, ImmutableArray<string> targets) => (nodes, cluster, ref random) =>
    {
        if (NodeTargets.Draw(targets, nodes, cluster, ref random) is not { IsEmpty: false } struck)
            return null;
        var effect = (PointFaultKind)PointFault.Effects.IndexOf(random.Pick(effects));
        var isAfter = effect is PointFaultKind.Kill or PointFaultKind.Power && random.Below(2) == 0;
        return new Fault.StrikePoint(struck, new PointFault(effect, Point: null) { IsAfter = isAfter }, HitsAll: true, (long)random.Bits());
    };

    /// <summary>Generates the fault that a plan names.</summary>
    /// <param name="target">One of <see cref="NodeTargets.Choices"/>; null for the first node that reaches the point.</param>
    public static DrawFault At(PointFault strike, string? target) =>
        NodeFaults.Among([target ?? "all"], (struck, ref _) => new Fault.StrikePoint(struck, strike, HitsAll: target is not null));
}
