using System.Reflection;

namespace RaftTorture.Scenarios.Faults.Explicit;

/// <summary>Reads and replaces the nodes of any fault. They are in a property Nodes, Node or To, or in a list of links.</summary>
internal static class FaultTarget
{
    /// <summary>Every node that it names, once.</summary>
    public static ImmutableArray<string> NodesOf(Fault fault) => Get(fault) switch
    {
        ImmutableArray<Link> links => [.. links.SelectMany(link => (string[])[link.From, link.To]).Distinct()],
        ImmutableArray<string> nodes => nodes,
        string node => [node],
        _ => [],
    };

    /// <summary>The same fault on other nodes. Duplicates, and links of a node to itself, are left out.</summary>
    /// <param name="map">Returns the nodes that take the place of one.</param>
    public static Fault MapNodes(Fault fault, Func<string, IEnumerable<string>> map) => Get(fault) switch
    {
        ImmutableArray<Link> links => With(fault, links
            .SelectMany(link => map(link.From).SelectMany(from => map(link.To).Select(to => new Link(from, to))))
            .Where(link => link.From != link.To || link.From == Roles.All)
            .Distinct()
            .ToImmutableArray()),
        ImmutableArray<string> nodes => With(fault, nodes.SelectMany(map).Distinct().ToImmutableArray()),
        string node => With(fault, map(node).FirstOrDefault()),
        _ => fault,
    };

    /// <summary>The same fault, written with <c>all</c> or <c>others</c> where that is shorter.</summary>
    public static Fault Abbreviate(Fault fault, ImmutableArray<string> nodes)
    {
        if (Get(fault) is not ImmutableArray<Link> links)
            return NodesOf(fault).Length == nodes.Length && nodes.Length > 1 ? MapNodes(fault, _ => [Roles.All]) : fault;
        var side = nodes.RemoveAll(node => links.Contains(new(nodes[0], node)));
        var smallerSide = side.Length * 2 > nodes.Length ? nodes.RemoveRange(side) : side;
        IEnumerable<ImmutableArray<Link>> forms =
        [
            PartitionShapes.Between(smallerSide, [Roles.Others]),
            [new(Roles.All, Roles.All)],
            .. nodes.Select(node => ImmutableArray.Create(new Link(node, Roles.Others))),
            .. nodes.Select(node => ImmutableArray.Create(new Link(Roles.Others, node))),
        ];
        return forms.Select(form => With(fault, form)).FirstOrDefault(HasSameLinks, fault);

        bool HasSameLinks(Fault form)
        {
            var expanded = MapNodes(form, word => word switch
            {
                Roles.All => nodes,
                Roles.Others => nodes.RemoveRange(NodesOf(form)),
                _ => [word],
            });
            return links.ToHashSet().SetEquals((ImmutableArray<Link>)Get(expanded)!);
        }
    }

    /// <summary>The property that holds the nodes of a case of <see cref="Fault"/>; null if it has none.</summary>
    public static PropertyInfo? PropertyOf(Type type) => FaultField.SettableProperties(type).FirstOrDefault(property =>
        property.Name is "Nodes" or "Node" or "To" || property.PropertyType == typeof(ImmutableArray<Link>));

    /// <returns>A list of links, a list of nodes, one node, or null.</returns>
    public static object? Get(Fault fault) => PropertyOf(fault.GetType())?.GetValue(fault);

    public static Fault With(Fault fault, object? target)
    {
        var copy = fault with { };
        PropertyOf(fault.GetType())?.SetValue(copy, target);
        return copy;
    }
}
