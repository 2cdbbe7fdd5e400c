namespace RaftTorture.Worlds.Faults;

/// <summary>Restarts nodes: repeatedly and all at once, as after a bad deployment, or one after the other, as in a rolling upgrade.</summary>
internal sealed class RestartInjector(
    IKernel kernel, IReadOnlyDictionary<string, INode> nodes, IStarter starter, ShutdownInjector shutdowns) : IInjector
{
    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.RestartStorm storm =>
            CombinedFaultEffect.OfAllAsync(nodes.Named(storm.Nodes), node => RepeatAsync(node, storm.Times, storm.GapMs, cancellation)),
        Fault.RollingRestart rolling => RollAsync(nodes.Named(rolling.Nodes), rolling.Version, cancellation),
        _ => throw new UnreachableException($"{fault}"),
    };

    /// <summary>
    /// Kills and restarts a node repeatedly, without waiting until it is ready. Confirmed if each start has a new process id and the
    /// last process becomes ready.
    /// </summary>
    /// <remarks>If a process exits by itself, the restarts continue, but the fault is not confirmed.</remarks>
    private async Task<FaultEffect> RepeatAsync(INode node, int times, int gapMs, CancellationToken cancellation)
    {
        var pids = new List<int>();
        if (node.Process is { IsAlive: true } first)
            pids.Add(first.Pid);
        var unexpected = new List<string>();
        for (var n = 0; n < times; n++)
        {
            var process = node.Process;
            var wasDown = process is not { IsAlive: true };
            if (await KillInjector.KillAsync([node], cancellation) is { Confirmed: false } survived)
                return survived;
            if (process is not null && await process.Ended is var code && (wasDown || code != process.KilledCode))
                unexpected.Add($"; pid {process.Pid} ended with code {code} instead of by the kill");
            await starter.LaunchAsync(node, StartHow.Again, cancellation);
            pids.Add(node.Process!.Pid);
            if (n < times - 1)
                await Task.Delay(gapMs, cancellation);
        }

        var took = await starter.RecoverAsync(node, cancellation);
        var isSeen = times > 0 && pids.Distinct().Count() == pids.Count && pids.Count >= times && unexpected.Count == 0;
        return new FaultEffect(isSeen, $"{node.Id} ran as pid {string.Join(", ", pids)}, killed {times - unexpected.Count} times; ready {took.TotalMilliseconds:0} ms after the last start{string.Concat(unexpected)}");
    }

    /// <summary>Restarts nodes in turn, optionally with another version. The next follows only when the previous one is ready.</summary>
    /// <remarks>Confirmed if each node has a new process, and the kernel shows that it runs the expected program.</remarks>
    private async Task<FaultEffect> RollAsync(INode[] rolled, NodeVersion version, CancellationToken cancellation)
    {
        var seen = new List<FaultEffect>();
        foreach (var node in rolled)
        {
            seen.Add(await RestartAsync(node, version, cancellation));
            if (!seen[^1].Confirmed)
                break; // A rolling upgrade stops at the first failure.
        }

        return CombinedFaultEffect.Join(seen) with
        {
            Killed = [.. seen.SelectMany(each => each.Killed)],
            IsStillStarting = seen.Exists(each => each.IsStillStarting),
        };
    }

    private async Task<FaultEffect> RestartAsync(INode node, NodeVersion version, CancellationToken cancellation)
    {
        var mustDiffer = IsChange(node, version);
        var old = mustDiffer && node.Process is { IsAlive: true } ? await ReadProgramAsync(node, cancellation) : null;
        var stop = await shutdowns.StopAsync(node, cancellation);
        if (!stop.Confirmed)
            return stop;

        try
        {
            var how = new StartHow(IsOtherVersion: version == NodeVersion.Same ? null : version == NodeVersion.Other);
            await starter.LaunchAsync(node, how, cancellation);
            var took = await starter.RecoverAsync(node, cancellation);
            var now = await ReadProgramAsync(node, cancellation);
            var remark = now == old ? ", which is the same" : !mustDiffer && version != NodeVersion.Same ? ", which it already ran" : "";
            var start = $"pid {node.Process!.Pid} runs {now}{remark}, ready after {took.TotalMilliseconds:0} ms";
            return stop with { Confirmed = now != old, Evidence = $"{stop.Evidence}{(old is null ? "" : $"; it ran {old}")}; {start}" };
        }
        catch (ClusterException failed)
        {
            return stop with { Confirmed = false, Evidence = failed.Message, IsStillStarting = failed.IsStillStarting };
        }
    }

    /// <summary>Describes what a node runs. The descriptions of two versions differ.</summary>
    private async Task<string> ReadProgramAsync(INode node, CancellationToken cancellation)
    {
        var process = node.Process!;
        var program = await kernel.For(node.Id).AskAsync(new ReadProgram(process.ServerPid, node.Endpoint.DataDirectory), cancellation);
        return process.ImageId is { } image ? $"{program} in image {image}" : $"{program}";
    }

    /// <summary>Whether the node must run another program than before.</summary>
    private static bool IsChange(INode node, NodeVersion version) => version switch
    {
        NodeVersion.Other => !node.RunsOtherVersion,
        NodeVersion.First => node.RunsOtherVersion,
        NodeVersion.Same => false,
        _ => throw new UnreachableException($"{version}"),
    };
}
