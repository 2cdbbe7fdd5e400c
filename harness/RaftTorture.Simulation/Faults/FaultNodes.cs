namespace RaftTorture.Simulation.Faults;

/// <summary>Renumbers the nodes that a fault names, to adapt it to a plan with a different set of nodes.</summary>
internal static class FaultNodes
{
    /// <param name="to">The new number of a node; null if the node does not exist any more.</param>
    /// <returns>Null if the fault needs a node that does not exist any more.</returns>
    public static Fault? Renamed(Fault fault, Func<NodeId, NodeId?> to)
    {
        return fault switch
        {
            Fault.StrikePoint { With: { } with } strike => (Target(strike.Aim), Target(with)) is ({ } aim, { } second) ? strike with { Aim = aim, With = second } : null,
            AimedFault aimed => Target(aimed.Aim) is { } aim ? aimed with { Aim = aim } : null,
            Fault.CutOneWay cut => (Target(cut.From), Target(cut.To)) is ({ } from, { } end) ? cut with { From = from, To = end } : null,
            Fault.Clog clog => (Target(clog.From), Target(clog.To)) is ({ } from, { } end) ? clog with { From = from, To = end } : null,
            Fault.Partition cut => cut with { Side = [.. cut.Side.Select(to).OfType<NodeId>().Distinct()] },
            Fault.CutPairs cut => cut with
            {
                Pairs = [.. cut.Pairs.Select(pair => (A: to(pair.A), B: to(pair.B))).Where(pair => pair is ({ }, { })).Select(pair => (pair.A!.Value, pair.B!.Value))],
            },
            Fault.Transfer { Target: { } target } => new Fault.Transfer(to(target)),
            Fault.ChangeMembers change => change with
            {
                Changes = [.. change.Changes.Select(each => to(each.Node) is { } node ? each with { Node = node } : null).OfType<MembershipChange>()],
            },
            _ => fault,
        };

        FaultTarget? Target(FaultTarget target) => target.Node is not { } node ? target : to(node) is { } moved ? new FaultTarget(moved) : null;
    }
}
