namespace RaftTorture.Worlds.Faults;

/// <summary>Injects and heals the faults that a system or a user defines. Each fault is confirmed by its own probe.</summary>
internal sealed class CustomInjector(ImmutableArray<CustomFault> faults, Func<string, FaultedNode> nodeOf) : IInjector
{
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Records for each fault and node whether the injection was skipped, in which case there is nothing to heal.</summary>
    private readonly ConcurrentDictionary<(string Fault, string Node), bool> _skipped = new();

    /// <summary>The faults without a heal that were confirmed once. Their probe may stay true, as a count of compactions does.</summary>
    private readonly ConcurrentDictionary<string, bool> _lasting = new();

    /// <summary>How long the probe is repeated.</summary>
    public TimeSpan ProbeTimeout { get; init; } = TimeSpan.FromSeconds(10);

    public async Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation)
    {
        var (name, nodes) = fault switch
        {
            Fault.Custom custom => (custom.Name, custom.Nodes),
            Fault.HealCustom heal => (heal.Name, heal.Nodes),
            _ => throw new UnreachableException($"{fault}"),
        };
        if (faults.FirstOrDefault(each => each.Name == name) is not { } own)
            return new FaultEffect(false, $"the system has no fault {name}");
        if (!fault.IsHeal)
        {
            // All nodes are probed before the first injection, because a fault of one node may show on the others, as an alarm does.
            await Task.WhenAll(nodes.Select(async node =>
                _skipped[(name, node)] = !_lasting.ContainsKey(name) && await IsSeenBeforeAsync(own, nodeOf(node), cancellation)));
        }

        var effects = await Task.WhenAll(nodes.Select(node => ApplyAsync(own, nodeOf(node), fault.IsHeal, cancellation)));
        if (own.Heal is null && effects.Any(effect => effect.Confirmed) && !fault.IsHeal)
            _lasting[name] = true;
        return new FaultEffect(effects.All(effect => effect.Confirmed), string.Join("; ", effects.Select(effect => effect.Evidence)));
    }

    private async Task<FaultEffect> ApplyAsync(CustomFault fault, FaultedNode node, bool isHeal, CancellationToken cancellation)
    {
        var (id, start) = (node.Endpoint.Node, Stopwatch.GetTimestamp());
        if (isHeal && _skipped.TryRemove((fault.Name, id), out var wasSkipped) && wasSkipped)
            return new FaultEffect(true, $"it was not injected into {id}");
        if (!isHeal && _skipped[(fault.Name, id)])
            return new FaultEffect(false, $"the probe sees it on {id} before it is injected: it must fail while the node is healthy");
        try
        {
            await (isHeal ? fault.Heal ?? ((_, _) => Task.CompletedTask) : fault.Inject)(node, cancellation);
            var hasChanged = await Waits.UntilAsync(
                async () => await fault.Probe(node, cancellation) != isHeal, ProbeTimeout, ProbeInterval, cancellation);
            var sees = (isHeal, hasChanged) switch
            {
                (false, true) => "sees",
                (false, false) => "does not see",
                (true, true) => "no longer sees",
                (true, false) => "still sees",
            };
            return new(hasChanged, $"the probe {sees} it on {id} after {Stopwatch.GetElapsedTime(start).TotalMilliseconds:0} ms");
        }
        catch (Exception thrown) when (!cancellation.IsCancellationRequested) // The functions of a user may throw anything.
        {
            return new FaultEffect(false, $"{id}: {thrown.Message}");
        }
    }

    /// <summary>
    /// Whether the probe sees the fault before it is injected, in which case it proves nothing. The probe is repeated for a moment, because
    /// an earlier fault may linger.
    /// </summary>
    private async Task<bool> IsSeenBeforeAsync(CustomFault fault, FaultedNode node, CancellationToken cancellation)
    {
        try
        {
            return !await Waits.UntilAsync(
                async () => !await fault.Probe(node, cancellation), ProbeTimeout / 5, ProbeInterval, cancellation);
        }
        catch (Exception) when (!cancellation.IsCancellationRequested) // A probe may throw if it finds no trace of its fault.
        {
            return false;
        }
    }
}
