namespace RaftTorture.Worlds.Faults;

/// <summary>
/// Kills and restarts nodes. A kill is confirmed by the exit of the process, and a restart by a new process that answers.
/// </summary>
/// <param name="start">Starts a stopped node and waits until it is ready. Returns how long that took.</param>
/// <param name="becomeReady">Waits again for a node that was started earlier and has never been ready; null if that cannot help.</param>
internal sealed class KillInjector(
    Func<INode, CancellationToken, Task<TimeSpan>> start, Func<INode, CancellationToken, Task<TimeSpan>>? becomeReady = null)
{
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(2), PollInterval = TimeSpan.FromMilliseconds(50);

    public KillInjector(IStarter starter)
        : this(
            (node, cancellation) => starter.StartAsync(node, StartHow.Again, cancellation),
            (node, cancellation) => starter.BecomeReadyAsync(node, cancellation))
    {
    }

    /// <summary>Kills nodes. Confirmed if the process was seen to exit, or had exited before and nothing answers.</summary>
    public static Task<FaultEffect> KillAsync(IEnumerable<INode> nodes, CancellationToken cancellation) =>
        CombinedFaultEffect.OfAllAsync(nodes, node => KillAsync(node, cancellation));

    /// <summary>
    /// Starts nodes with their existing data. Confirmed if the node's own process answers, or if it is already running and the harness has paused it.
    /// </summary>
    public Task<FaultEffect> StartAsync(IEnumerable<INode> nodes, CancellationToken cancellation) =>
        CombinedFaultEffect.OfAllAsync(nodes, node => StartAsync(node, cancellation));

    /// <summary>
    /// Runs an action that may start the node with intact data. If the node exits before it is ready, the returned effect reports a failed
    /// start.
    /// </summary>
    public static async Task<FaultEffect> CatchFailedStartAsync(INode node, Func<Task<FaultEffect>> apply)
    {
        try
        {
            return await apply();
        }
        catch (ClusterException failed) when (failed.HasNodeEnded && node.Process is { IsEndExpected: false } process)
        {
            var exit = new NodeExit(node.Id, await process.Ended, $"{node.Id} failed to restart from its own data: {failed.Message}")
            {
                IsAtStart = true,
                ClockNs = NodeLog.ClockNs,
                Log = failed.Log,
                Crash = failed.Crash,
            };
            return new FaultEffect(false, failed.Message) { ExitsAtStart = [exit] };
        }
        catch (ClusterException failed)
        {
            return new FaultEffect(false, failed.Message) { IsStillStarting = failed.IsStillStarting };
        }
    }

    private static async Task<FaultEffect> KillAsync(INode node, CancellationToken cancellation)
    {
        if (node.Process is not { IsAlive: true } process)
            return await CombinedFaultEffect.OfDeadAsync(node, "already down", cancellation);
        if (!await node.TryKillAsync(cancellation))
        {
            var seconds = NodeExtensions.DeathPatience.TotalSeconds;
            return new FaultEffect(false, $"{node.Id} (pid {process.Pid}) is still running {seconds} s after SIGKILL");
        }

        // A start script can end before the server that was killed with it, whose port accepts connections until then.
        var isGone = await Waits.UntilAsync(async () => !await node.IsHealthyAsync(cancellation), ExitTimeout, PollInterval, cancellation);
        var doubt = isGone ? "" : ", but something still answers at its address";
        return new FaultEffect(isGone, $"{node.Id} (pid {process.Pid}) ended with code {await process.Ended}{doubt}");
    }

    /// <summary>
    /// Checks a node that is already running. A paused node cannot answer. One that neither answers nor is paused may be about to exit, so
    /// this waits briefly for that.
    /// </summary>
    /// <returns>Null if the node has exited.</returns>
    private static async Task<FaultEffect?> SeeUpAsync(INode node, INodeProcess process, CancellationToken cancellation)
    {
        var state = process.IsPaused ? "paused" : await node.IsHealthyAsync(cancellation) ? "and answers" : null;
        if (state is null && await process.IsOverWithinAsync(ExitTimeout, cancellation))
            return null;
        return new FaultEffect(state is not null, $"{node.Id} (pid {process.Pid}) was already up, {state ?? "but does not answer"}");
    }

    private async Task<FaultEffect> StartAsync(INode node, CancellationToken cancellation)
    {
        var isStarting = becomeReady is not null && node.Process is { IsStarting: true };
        if (!isStarting && node.Process is { IsAlive: true } running && await SeeUpAsync(node, running, cancellation) is { } up)
            return up;
        return await CatchFailedStartAsync(node, async () =>
        {
            var took = await (isStarting ? becomeReady! : start)(node, cancellation);
            return new FaultEffect(
                true, $"{node.Id} (pid {node.Process?.Pid}) ready after {took.TotalMilliseconds:0} ms{(isStarting ? " more" : "")}");
        });
    }
}
