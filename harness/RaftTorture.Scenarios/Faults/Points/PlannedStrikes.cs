using RaftTorture.Scenarios.Faults.Explicit;
using RaftTorture.Scenarios.Faults.Triggers;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Scenarios.Faults.Points;

/// <summary>The strikes at points that a plan names, and what a world must prepare for them.</summary>
public static class PlannedStrikes
{
    /// <summary>Whether a plan strikes writes or messages. Otherwise they are not watched, because there are many.</summary>
    public static bool NeedsWrites(Plan plan) =>
        StrikesOf(plan).Any(strike => strike.Point?.Action is SystemCallKind.Write or SystemCallKind.Send);

    /// <summary>Whether nodes lose power at points, so that each needs a disk of its own.</summary>
    public static bool NeedsDisks(Plan plan) =>
        StrikesOf(plan).Any(strike => strike.NeedsDisks)
        || (plan.Nemesis.Contains("point") && FaultFilter.PointEffects.Of(plan).Contains(PointFault.Word(PointFaultKind.Power)));

    /// <summary>
    /// The strike of a plan that waits for the first start of the nodes, before there is a nemesis; null if there is none.
    /// </summary>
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
}
