using System.Diagnostics;
using RaftTorture.Linux;
using RaftTorture.Linux.Processes;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Worlds.Faults;

/// <summary>Restarts nodes: repeatedly and all at once, as after a bad deployment, or one after the other, as in a rolling upgrade.</summary>
internal sealed class RestartInjector(IKernel kernel, IReadOnlyDictionary<string, IWorldNode> nodes, IStarter starter) : IInjector
{
    private readonly RepeatedRestarts _repeated = new(starter);
    private readonly RollingRestarts _rolling = new(kernel, starter);

    public FaultKind Kind => FaultKind.Restart;

    /// <summary>Always available, because it needs only signals and starts.</summary>
    public static Task<Ability> ProbeAsync(IKernel kernel, CancellationToken cancellation) =>
        Task.FromResult(new Ability(true, "SIGKILL or SIGTERM, and starts"));

    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.RestartStorm storm => CombinedFaultEffect.OfAllAsync(Named(storm.Nodes), node => _repeated.RestartAsync(node, storm.Times, storm.GapMs, cancellation)),
        Fault.RollingRestart rolling => _rolling.RollAsync(Named(rolling.Nodes), rolling.Version, cancellation),
        _ => throw new UnreachableException($"{fault}"),
    };

    private IWorldNode[] Named(IEnumerable<string> names) => [.. names.Select(name => nodes[name])];
}

/// <summary>
/// Kills and restarts a node repeatedly, without waiting until it is ready. The receipt is a new process id for each start, and that the last process becomes
/// ready.
/// </summary>
/// <remarks>If a process ends by itself, the restarts continue, but the fault is not confirmed.</remarks>
internal sealed class RepeatedRestarts(IStarter starter)
{
    public async Task<FaultEffect> RestartAsync(IWorldNode node, int times, int gapMs, CancellationToken cancellation)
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
            pids.Add(await LaunchAsync(node, cancellation));
            if (n < times - 1)
                await Task.Delay(gapMs, cancellation);
        }

        var took = await starter.RecoverAsync(node, cancellation);
        var isSeen = times > 0 && pids.Distinct().Count() == pids.Count && pids.Count >= times && unexpected.Count == 0;
        return new FaultEffect(isSeen, $"{node.Id} ran as pid {string.Join(", ", pids)}, killed {times - unexpected.Count} times; ready {took.TotalMilliseconds:0} ms after the last start{string.Concat(unexpected)}");
    }

    private async Task<int> LaunchAsync(IWorldNode node, CancellationToken cancellation)
    {
        await starter.LaunchAsync(node, StartHow.Again, cancellation);
        return node.Process?.Pid ?? throw new ClusterException($"{node.Id} was started but has no process");
    }
}

/// <summary>Restarts nodes one after the other, optionally with another version. The next node follows only when the previous one is ready.</summary>
/// <remarks>The receipt is a new process for each node, and the program that it runs according to the kernel.</remarks>
internal sealed class RollingRestarts(IKernel kernel, IStarter starter)
{
    /// <summary>Nodes that watch their parent process ignore SIGTERM, so this time often passes in full.</summary>
    private static readonly TimeSpan TerminationPatience = TimeSpan.FromSeconds(1);

    public async Task<FaultEffect> RollAsync(IReadOnlyList<IWorldNode> nodes, NodeVersion version, CancellationToken cancellation)
    {
        var seen = new List<FaultEffect>();
        foreach (var node in nodes)
        {
            seen.Add(await RestartAsync(node, version, cancellation));
            if (!seen[^1].Confirmed)
                break; // A rolling upgrade stops at the first failure.
        }

        return new FaultEffect(
            seen.Count > 0 && seen.Count == nodes.Count && seen[^1].Confirmed,
            seen.Count > 0 ? string.Join("; ", seen.Select(each => each.Evidence)) : "no node was named");
    }

    private async Task<FaultEffect> RestartAsync(IWorldNode node, NodeVersion version, CancellationToken cancellation)
    {
        if (node.Process is not { IsAlive: true } before)
            return new FaultEffect(false, $"{node.Id} is down, so it cannot be restarted");
        if (!await before.TryExpectEndAsync(kernel.For(node.Id), cancellation))
            return new FaultEffect(false, $"{node.Id} (pid {before.Pid}) had ended before the restart");
        var old = await kernel.For(node.Id).AskAsync(new ReadProgram(before.ServerPid), cancellation);
        if (await EndAsync(node, before, cancellation) is not { } end)
            return new FaultEffect(false, $"{node.Id} (pid {before.Pid}) is still running after SIGTERM and SIGKILL");
        var mustDiffer = IsChange(node, version);
        await starter.LaunchAsync(node, new StartHow(IsOtherVersion: version switch
        {
            NodeVersion.Other => true,
            NodeVersion.First => false,
            _ => null,
        }), cancellation);
        var took = await starter.RecoverAsync(node, cancellation);
        var process = node.Process ?? throw new UnreachableException();
        var now = await kernel.For(node.Id).AskAsync(new ReadProgram(process.ServerPid), cancellation);
        return new FaultEffect(
            process.Pid != before.Pid && (!mustDiffer || now != old),
            $"{node.Id} (pid {before.Pid}, {old}) {end}; pid {process.Pid} runs {now}{Words(version, mustDiffer, now == old)}, ready after {took.TotalMilliseconds:0} ms");
    }

    /// <returns>How the process ended, or null if it did not.</returns>
    private static async Task<string?> EndAsync(IWorldNode node, IWorldProcess process, CancellationToken cancellation)
    {
        await node.SendAsync(Signal.Terminate, cancellation);
        await Task.WhenAny(process.Ended, Task.Delay(TerminationPatience, cancellation));
        if (!process.IsAlive)
            return $"ended with code {await process.Ended} at SIGTERM";
        return await KillInjector.KillAsync([node], cancellation) is { Confirmed: true } ? "ignored SIGTERM and was killed" : null;
    }

    /// <summary>Upgrading a node that already has the version is only a restart. The evidence says so.</summary>
    private static string Words(NodeVersion version, bool mustDiffer, bool isSame) => (mustDiffer, isSame) switch
    {
        (true, true) => ", which is the same",
        (false, true) when version != NodeVersion.Same => ", which it already ran",
        _ => "",
    };

    /// <summary>Whether the node must run another program than before.</summary>
    private static bool IsChange(IWorldNode node, NodeVersion version) => version switch
    {
        NodeVersion.Other => !node.RunsOtherVersion,
        NodeVersion.First => node.RunsOtherVersion,
        NodeVersion.Same => false,
        _ => throw new UnreachableException($"{version}"),
    };
}
