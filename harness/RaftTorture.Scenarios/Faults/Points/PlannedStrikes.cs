using RaftTorture.Scenarios.Faults.Explicit;
using RaftTorture.Scenarios.Faults.Triggers;

namespace RaftTorture.Scenarios.Faults.Points;

/// <summary>The faults at points that a plan names, and what a world must prepare for them.</summary>
public static class PlannedStrikes
{
    /// <summary>Whether a plan has faults at writes or sends. Otherwise these calls are not traced, because there are many.</summary>
    public static bool NeedsWrites(Plan plan) =>
        StrikesOf(plan).Any(strike => strike.Point?.Action is SystemCallKind.Write or SystemCallKind.Send);

    /// <summary>Whether nodes lose power at points, so that each needs a disk of its own.</summary>
    public static bool NeedsDisks(Plan plan) =>
        StrikesOf(plan).Any(strike => strike.NeedsDisks)
        || (plan.Nemesis.Contains("point") && FaultFilter.PointEffects.Of(plan).Contains(PointFault.Word(PointFaultKind.Power)));

    /// <summary>The plan's fault at a point of the nodes' first start, before the nemesis runs; null if there is none.</summary>
    public static Fault.StrikePoint? AtStart(Plan plan)
    {
        var random = new SeededRandom(plan.Seed).Fork("start");
        return Trigger.Of(plan).FirstOrDefault(trigger => trigger.Strike is { Step: ClusterActivity.Start }) is { } trigger
            ? (Fault.StrikePoint?)trigger.Draw(plan)(plan.Nodes, new ClusterView(Leader: null, InForce: []), ref random)
            : null;
    }

    /// <summary>The faults at points in a plan's triggers and scenario.</summary>
    public static IEnumerable<PointFault> StrikesOf(Plan plan) => Trigger.Of(plan).Select(trigger => trigger.Strike).OfType<PointFault>()
        .Concat(ScenarioStep.FaultsOf(plan).OfType<Fault.StrikePoint>().Select(fault => fault.Strike));
}
