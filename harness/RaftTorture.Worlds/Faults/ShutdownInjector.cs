namespace RaftTorture.Worlds.Faults;

/// <summary>Stops a node as a service manager does: it sends the stop signal, waits, and kills the node if it still runs.</summary>
/// <param name="settings">Those of the target file. What they leave open is taken from the node's container.</param>
internal sealed class ShutdownInjector(IKernel kernel, OperationSettings settings)
{
    /// <summary>A server that outlives its start script is killed this long after the timeout, so that it surely counts as late.</summary>
    private static readonly TimeSpan KillDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>How long other nodes are paused before the signal, so that requests arrive meanwhile.</summary>
    private static readonly TimeSpan StallBefore = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How long they stay paused after it. That is short, because a correct node may need them to finish its requests or to transfer its
    /// leadership, and because a write that it refuses must still be able to reach them.
    /// </summary>
    private static readonly TimeSpan StallAfter = TimeSpan.FromMilliseconds(30);

    /// <summary>Stops the node. Confirmed if it was running, has exited, and no longer answers.</summary>
    public Task<FaultEffect> StopAsync(INode node, CancellationToken cancellation) => StopAsync(node, new(), cancellation);

    /// <summary>Stops the nodes at once, and pauses the stalled ones around the signal.</summary>
    public async Task<FaultEffect> StopAsync(INode[] nodes, INode[] stalled, CancellationToken cancellation)
    {
        if (stalled is [])
            return await CombinedFaultEffect.OfAllAsync(nodes, node => StopAsync(node, cancellation));

        var signals = nodes.ToDictionary(node => node, _ => new TaskCompletionSource());
        FaultEffect pause;
        Task<FaultEffect> stop;
        try
        {
            pause = await PauseInjector.PauseAsync(stalled, cancellation);
            await Task.Delay(StallBefore, cancellation);
            stop = CombinedFaultEffect.OfAllAsync(nodes, node => StopAsync(node, signals[node], cancellation));
            await Task.WhenAny(stop, Task.WhenAll(signals.Values.Select(signal => signal.Task)));
            await Task.Delay(StallAfter, CancellationToken.None);
        }
        finally
        {
            await Task.WhenAll(stalled.Select(node => node.SendAsync(Signal.Continue, CancellationToken.None)));
        }

        var effect = await stop;
        var names = string.Join(", ", stalled.Select(node => node.Id));
        return pause.Confirmed ? effect with { Evidence = $"{effect.Evidence}; a brief pause of {names} kept requests open" } : effect;
    }

    /// <param name="signalled">Completed when the signal was sent, or will not be.</param>
    private async Task<FaultEffect> StopAsync(INode node, TaskCompletionSource signalled, CancellationToken cancellation)
    {
        // Ask the kernel first, so that a crash just before the signal is not mistaken for a clean shutdown.
        if (node.Process is not { IsAlive: true } process
            || !(await kernel.For(node.Id).AskAsync(new LookAtProcess(process.Pid), cancellation)).IsAlive)
        {
            signalled.SetResult();
            return new(false, $"{node.Id} had exited before its shutdown");
        }

        var stop = settings.WithDefaults(process.StopSettings);
        var (signal, seconds) = (Signals.Parse(stop.StopSignal), stop.StopTimeoutSeconds);
        var (start, name) = (Stopwatch.GetTimestamp(), $"{node.Id} (pid {process.Pid})");
        var timeout = Task.Delay(TimeSpan.FromSeconds(seconds), cancellation);
        await kernel.For(node.Id).AskAsync(new BeginShutdown(process.Pid, TimeSpan.FromSeconds(seconds) + KillDelay), cancellation);
        process.AwaitDescendants(kernel.For(node.Id));
        await node.SendAsync(signal, cancellation);
        signalled.SetResult();
        await Task.WhenAny(process.Ended, timeout);
        cancellation.ThrowIfCancellationRequested();
        var (isLate, tookMs) = (timeout.IsCompleted, Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        if (await KillInjector.KillAsync([node], cancellation) is { Confirmed: false } survived)
            return survived;
        if (!isLate && await process.Ended == NodeExit.UnknownCode)
            return new(false, $"the server of {name} was not seen to finish after {signal.Name}: end its start script with `exec`");
        return isLate
            ? new(true, $"{name} was killed {seconds} s after {signal.Name}") { Killed = [(node.Id, $"{seconds} s of {signal.Name}")] }
            : new(true, $"{name} exited with code {await process.Ended}, {tookMs:0} ms after {signal.Name}");
    }
}
