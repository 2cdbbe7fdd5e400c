namespace RaftTorture.Worlds.Faults;

/// <summary>
/// Pauses and resumes nodes. A pause is confirmed by the process state in the kernel or, where that is unavailable, by the node no longer
/// answering.
/// </summary>
internal sealed class PauseInjector(IReadOnlyDictionary<string, INode> nodes) : IInjector
{
    private static readonly TimeSpan ConfirmTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.Pause pause => PauseAsync(nodes.Named(pause.Nodes), cancellation),
        Fault.Resume resume => ResumeAsync(nodes.Named(resume.Nodes), cancellation),
        _ => throw new UnreachableException($"{fault}"),
    };

    /// <summary>Pauses nodes. A node that is down counts as paused.</summary>
    public static Task<FaultEffect> PauseAsync(IEnumerable<INode> nodes, CancellationToken cancellation) =>
        CombinedFaultEffect.OfAllAsync(nodes, node => ApplyAsync(node, Signal.Stop, IsStoppedAsync, "stopped", cancellation));

    /// <summary>Resumes nodes. Confirmed if the node runs and answers, or is down.</summary>
    public static Task<FaultEffect> ResumeAsync(IEnumerable<INode> nodes, CancellationToken cancellation) =>
        CombinedFaultEffect.OfAllAsync(nodes, node => ApplyAsync(node, Signal.Continue, IsAnsweringAsync, "runs and answers", cancellation));

    private static async Task<FaultEffect> ApplyAsync(
        INode node, Signal signal, Func<INode, CancellationToken, Task<bool>> isSeenAsync, string effect, CancellationToken cancellation)
    {
        if (node.Process is not { IsAlive: true } process)
            return await CombinedFaultEffect.OfDeadAsync(node, "down", cancellation);
        await node.SendAsync(signal, cancellation);
        var start = Stopwatch.GetTimestamp();
        while (process.IsAlive && Stopwatch.GetElapsedTime(start) < ConfirmTimeout)
        {
            if (await isSeenAsync(node, cancellation))
                return new FaultEffect(true, $"{node.Id} (pid {process.Pid}) {effect} after {Stopwatch.GetElapsedTime(start).TotalMilliseconds:0.0} ms");
            await Task.Delay(PollInterval, cancellation);
        }

        return new FaultEffect(false, $"{node.Id} (pid {process.Pid}) was not confirmed within {ConfirmTimeout.TotalSeconds} s: {effect}");
    }

    private static async Task<bool> IsStoppedAsync(INode node, CancellationToken cancellation) =>
        await node.IsStoppedAsync(cancellation) ?? !await node.IsHealthyAsync(cancellation);

    private static async Task<bool> IsAnsweringAsync(INode node, CancellationToken cancellation) =>
        await node.IsStoppedAsync(cancellation) is not true && await node.IsHealthyAsync(cancellation);
}
