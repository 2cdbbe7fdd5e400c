namespace RaftTorture.Reporting.Summaries;

/// <summary>The time in which a fault was active, from its start to the end of its heal, in nanoseconds since the start of the run.</summary>
public sealed record FaultPeriod(FaultKind Kind, string Description, long StartNs, long EndNs)
{
    /// <summary>When the fault was fully in effect, which may take a while because nodes are killed one after the other.</summary>
    public long InForceNs { get; init; } = StartNs;

    /// <summary>When its heal began, which may take a while: nodes start one after the other.</summary>
    public long HealNs { get; init; } = EndNs;

    /// <summary>Whether a probe saw it take effect.</summary>
    public bool IsConfirmed { get; init; } = true;

    /// <inheritdoc cref="Receipt.F"/>
    public string F { get; init; } = "";

    public IReadOnlyList<string> Nodes { get; init; } = [];

    /// <inheritdoc cref="Receipt.Links"/>
    public IReadOnlyList<Link> Links { get; init; } = [];

    /// <inheritdoc cref="Receipt.Shape"/>
    public string? Shape { get; init; }

    /// <summary>The description, with groups of nodes in place of links where that says the same.</summary>
    public string ShortDescription => LinkWords.Shorten(Description, Links);

    /// <summary>Such as "kill n3". It says so if the fault was not seen to take effect.</summary>
    internal string Name => $"{Kind.Word()} {ShortDescription}".TrimEnd() + (IsConfirmed ? "" : " (not confirmed)");

    /// <summary>Whether it involves one of some nodes. A transfer, a packet fault, or a fault without nodes may involve any.</summary>
    /// <remarks>
    /// Every node is on one side of a partition. So it counts only if it lies between two of these nodes, leaves one of them
    /// without a majority, or has only links of one of them.
    /// </remarks>
    public bool Involves(IReadOnlyCollection<string> nodes, IReadOnlyCollection<string> all)
    {
        if (Links.Count == 0)
            return Kind is FaultKind.Transfer or FaultKind.Packet || Nodes.Count == 0 || Nodes.Any(nodes.Contains);
        string[][] links = [.. Links.Select(link => (string[])[link.From, link.To])];
        return nodes.Any(node =>
        {
            var peers = links.Where(ends => ends.Contains(node)).SelectMany(ends => ends).Where(peer => peer != node).ToHashSet();
            return peers.Overlaps(nodes) || 2 * peers.Count >= all.Count || links.All(ends => ends.Contains(node));
        });
    }

    /// <summary>Matches faults with their heals, in the order of time. A fault that was never healed lasts until <paramref name="endNs"/>.</summary>
    /// <remarks>
    /// A heal ends the fault that it names (<c>kill n3</c> and <c>start n3</c>), or all faults of its family if it names none of them
    /// (<c>stop-partition</c>, or the final start of every node). An unconfirmed heal ends nothing. A fault without a heal, such as a restart, lasts as
    /// long as its injection took.
    /// </remarks>
    public static IReadOnlyList<FaultPeriod> From(IEnumerable<Receipt> receipts, long endNs)
    {
        var ended = new List<FaultPeriod>();
        var inForce = new List<FaultPeriod>();
        foreach (var receipt in receipts)
        {
            if (receipt is { Kind: FaultKind.Partition, IsHeal: false }) // A new partition replaces the active one.
                End(receipt with { EndNs = receipt.StartNs, Confirmed = true }, inForce, ended);
            if (receipt.IsMomentary())
                ended.Add(Period(receipt, receipt.EndNs));
            else if (!receipt.IsHeal)
                inForce.Add(Period(receipt, endNs) with { InForceNs = receipt.EndNs });
            else
                End(receipt, inForce, ended);
        }

        return [.. ended.Concat(inForce).OrderBy(period => period.StartNs)];
    }

    private static FaultPeriod Period(Receipt fault, long endNs) =>
        new(fault.Kind, fault.Description, fault.StartNs, endNs)
        {
            IsConfirmed = fault.Confirmed,
            F = fault.F,
            Nodes = fault.Nodes ?? [],
            Links = fault.Links,
            Shape = fault.Shape,
        };

    private static void End(Receipt heal, List<FaultPeriod> inForce, List<FaultPeriod> ended)
    {
        var family = inForce.Where(period => period.Kind == heal.Kind).ToList();
        var named = family.Where(period => period.Description == heal.Description).ToList();
        foreach (var period in named.Count > 0 ? named : family)
        {
            if (heal.Confirmed)
            {
                inForce.Remove(period);
                ended.Add(period with { EndNs = heal.EndNs, HealNs = Math.Min(period.HealNs, heal.StartNs) });
            }
            else if (heal.Kind is FaultKind.Kill or FaultKind.Power)
            {
                // Most nodes run again after the first attempt to start them, even if one of them does not.
                inForce[inForce.IndexOf(period)] = period with { HealNs = Math.Min(period.HealNs, heal.StartNs) };
            }
        }
    }
}
