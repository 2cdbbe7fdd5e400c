using System.Diagnostics;
using RaftTorture.Raft;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Simulation.Faults;

namespace RaftTorture.Cli.Simulations.Plans;

/// <summary>Values that only plans of simulated runs have: <c>n1</c>, <c>leader</c>, <c>n1-n2</c>, <c>promote n4</c>.</summary>
internal sealed class SimulationScalars : ScalarTexts
{
    private const string Leader = "leader";

    private static readonly string[] Changes = [.. typeof(MembershipChange).GetNestedTypes().Select(NameOf)];

    public static SimulationScalars Instance { get; } = new();

    public override bool Has(Type type) =>
        base.Has(type) || type == typeof(NodeId) || type == typeof(FaultTarget) || type == typeof((NodeId, NodeId)) || type.IsAssignableTo(typeof(MembershipChange))
        || type == typeof(PointFault);

    public override string Write(object value) => value switch
    {
        FaultTarget target => target.Node?.ToString() ?? Leader,
        ValueTuple<NodeId, NodeId> pair => $"{pair.Item1}-{pair.Item2}",
        MembershipChange change => $"{NameOf(change.GetType())} {change.Node}",
        PointFault strike => strike.Text,
        _ => base.Write(value),
    };

    public override object Parse(Type type, string text) => type switch
    {
        _ when type == typeof(NodeId) => NodeId.Parse(text),
        _ when type == typeof(FaultTarget) => text == Leader ? FaultTarget.Leader : new FaultTarget(NodeId.Parse(text)),
        _ when type == typeof((NodeId, NodeId)) => PairOf(text),
        _ when type == typeof(MembershipChange) => ChangeOf(text),
        _ when type == typeof(PointFault) => StrikeOf(text),
        _ => base.Parse(type, text),
    };

    private static (NodeId A, NodeId B) PairOf(string text) =>
        text.Split('-') is [var a, var b] ? (NodeId.Parse(a), NodeId.Parse(b)) : throw new FormatException($"'{text}' is not a pair of nodes: write n1-n2");

    /// <summary>
    /// Parses a fault at a point. It has no target or step: the fault's other fields name its nodes, and other faults cause the steps.
    /// </summary>
    private static PointFault StrikeOf(string text)
    {
        var words = text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (!PointFault.IsForm(words))
            throw new FormatException($"'{text}' is not a fault at a point: write, for example, power before flush /log-* 2");
        var problem = PointFault.Parse(words, out var strike, out var target, isSimulated: true);
        if (problem is not null || strike is null)
            throw new FormatException($"'{text}' {problem}");
        return target is null && strike == new PointFault(strike.Effect, strike.Point) { IsAfter = strike.IsAfter, Number = strike.Number }
            ? strike
            : throw new FormatException(
                $"'{text}' must have only {strike.Effect.ToString().ToLowerInvariant()}, before or after, a point and its number");
    }

    private static MembershipChange ChangeOf(string text)
    {
        if (text.Split(' ') is not [var change, var node] || !Changes.Contains(change))
            throw new FormatException($"'{text}' is not a membership change: write one of {string.Join(", ", Changes)}, and a node");
        var id = NodeId.Parse(node);
        return change switch
        {
            "add-learner" => new MembershipChange.AddLearner(id, ""),
            "promote" => new MembershipChange.Promote(id),
            "demote" => new MembershipChange.Demote(id),
            "remove" => new MembershipChange.Remove(id),
            _ => throw new UnreachableException($"unknown change {change}"),
        };
    }
}
