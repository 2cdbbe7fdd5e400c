using System.Collections.Immutable;
using RaftTorture.Scenarios.Faults.Explicit;
using RaftTorture.Scenarios.Faults.Triggers;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Scenarios.Faults.Points;

/// <summary>Generates strikes at points.</summary>
public static class PointFaultGenerator
{
    /// <summary>What can happen at random points. The others need a trigger that names a write or a flush.</summary>
    public static ImmutableArray<string> Effects { get; } = PointFault.Effects.RemoveRange([PointFault.Word(PointFaultKind.Shorten), PointFault.Word(PointFaultKind.Lose)]);

    /// <summary>Those that a world has: without disks of their own, nodes cannot lose power.</summary>
    public static ImmutableArray<string> EffectsIn(string world) =>
        WorldCatalog.Has(world, FaultKind.Power) ? Effects : Effects.Remove(PointFault.Word(PointFaultKind.Power));

    /// <summary>Whether a plan strikes writes or messages. Otherwise they are not watched, because there are many.</summary>
    public static bool NeedsWrites(Plan plan) =>
        StrikesOf(plan).Any(strike => strike.Point?.Action is SystemCallKind.Write or SystemCallKind.Send);

    /// <summary>Whether nodes lose power at points, so that each needs a disk of its own.</summary>
    public static bool NeedsDisks(Plan plan) =>
        StrikesOf(plan).Any(strike => strike.NeedsDisks)
        || (plan.Nemesis.Contains("point") && FaultFilter.PointEffects.Of(plan).Contains(PointFault.Word(PointFaultKind.Power)));

    /// <summary>The strike of a plan that waits for the first start of the nodes, before there is a nemesis; null if there is none.</summary>
    public static Fault.StrikePoint? AtStart(Plan plan)
    {
        var random = new SeededRandom(plan.Seed).Fork("start");
        return Trigger.Of(plan).FirstOrDefault(trigger => trigger.Strike is { Step: ClusterActivity.Start }) is { } trigger
            ? (Fault.StrikePoint?)trigger.Draw(plan)(plan.Nodes, new ClusterView(Leader: null, InForce: []), ref random)
            : null;
    }

    /// <summary>The strikes that the triggers and the scenario of a plan name.</summary>
    public static IEnumerable<PointFault> StrikesOf(Plan plan) => Trigger.Of(plan).Select(trigger => trigger.Strike).OfType<PointFault>()
        .Concat(ScenarioStep.FaultsOf(plan).OfType<Fault.StrikePoint>().Select(fault => fault.Strike));

    /// <summary>A random point that the nodes have passed before.</summary>
    public static DrawFault Among(ImmutableArray<string> effects, ImmutableArray<string> targets) => (nodes, cluster, ref random) =>
    {
        if (NodeTargets.Draw(targets, nodes, cluster, ref random) is not { IsEmpty: false } struck)
            return null;
        var effect = (PointFaultKind)PointFault.Effects.IndexOf(random.Pick(effects));
        var isAfter = effect is PointFaultKind.Kill or PointFaultKind.Power && random.Below(2) == 0;
        return new Fault.StrikePoint(struck, new PointFault(effect, Point: null) { IsAfter = isAfter }, HitsAll: true, (long)random.Bits());
    };

    /// <summary>A strike that a plan names.</summary>
    /// <param name="target">One of <see cref="NodeTargets.Choices"/>; null for the first node that reaches the point.</param>
    public static DrawFault At(PointFault strike, string? target) => (nodes, cluster, ref random) =>
        NodeTargets.Draw([target ?? "all"], nodes, cluster, ref random) is { IsEmpty: false } struck
            ? new Fault.StrikePoint(struck, strike, HitsAll: target is not null)
            : null;
}
