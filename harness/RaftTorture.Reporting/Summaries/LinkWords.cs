namespace RaftTorture.Reporting.Summaries;

/// <summary>Shortens lists of links to groups of nodes: <c>n1 n2 n4 | n3 n5</c> stands for the twelve links between the two groups.</summary>
public static class LinkWords
{
    /// <returns>The description of a fault, with a shorter list of its links where nothing is lost by that.</returns>
    public static string Shorten(string description, IReadOnlyList<Link> links)
    {
        var groups = Sides(links) is { } sides ? string.Join(" | ", sides.Select(Listed))
            : OneWay(links) is var (from, to) ? $"{Listed(from)} > {Listed(to)}"
            : null;
        return groups is null ? description : description.Replace(string.Join(' ', links), groups);
    }

    /// <summary>Groups such that each node is linked to all nodes of the other groups and to none of its own; else null.</summary>
    internal static string[][]? Sides(IReadOnlyList<Link> links)
    {
        var targets = links.ToLookup(link => link.From, link => link.To);
        var nodes = Sorted(links.Select(link => link.From));
        var sides = nodes.GroupBy(node => Listed(targets[node])).ToArray();
        return links.Count > 1 && sides.All(side => side.Key == Listed(nodes.Except(side))) ? [.. sides.Select(Sorted)] : null;
    }

    /// <summary>Two groups, if there are several links and they are all those from one to the other; else null.</summary>
    internal static (string[] From, string[] To)? OneWay(IReadOnlyList<Link> links)
    {
        var (from, to) = (Sorted(links.Select(link => link.From)), Sorted(links.Select(link => link.To)));
        return links.Count > 1 && links.Distinct().Count() == from.Length * to.Length ? (from, to) : null;
    }

    private static string Listed(IEnumerable<string> nodes) => string.Join(' ', Sorted(nodes));

    /// <summary>n10 comes after n9.</summary>
    private static string[] Sorted(IEnumerable<string> nodes) => [.. nodes.Distinct().OrderBy(node => node.Length).ThenBy(node => node, StringComparer.Ordinal)];
}
