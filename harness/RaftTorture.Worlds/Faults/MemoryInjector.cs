using RaftTorture.Linux.Memory;

namespace RaftTorture.Worlds.Faults;

/// <summary>Limits the memory of nodes to less than they use or slightly more, and removes the limit.</summary>
/// <remarks>
/// The fault is confirmed by the limit that the kernel reports, together with either <see cref="MemoryPressure"/> or an OOM kill. A correct
/// node may crash because of this fault, so an exit is not a finding until the limit is removed.
/// </remarks>
internal sealed class MemoryInjector(IWorld world, IReadOnlyDictionary<string, INode> nodes, IStarter starter) : IInjector
{
    private static readonly TimeSpan SqueezeTimeout = TimeSpan.FromSeconds(8);

    /// <summary>How long a limit may show no effect before it is lowered.</summary>
    private static readonly TimeSpan EffectTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How long the exit of a killed process may take to be reported.</summary>
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.SqueezeMemory squeeze => ToAll(squeeze.Nodes, node => SqueezeAsync(node, squeeze.Percent, cancellation)),
        Fault.ReleaseMemory release => ToAll(release.Nodes, node => ReleaseAsync(node, cancellation)),
        _ => throw new UnreachableException($"{fault}"),
    };

    private Task<FaultEffect> ToAll(IEnumerable<string> names, Func<INode, Task<FaultEffect>> apply) =>
        CombinedFaultEffect.OfAllAsync(nodes.Named(names), node => KillInjector.CatchFailedStartAsync(node, () => apply(node)));

    private async Task<FaultEffect> SqueezeAsync(INode node, int percent, CancellationToken cancellation)
    {
        if (node.Process is not { IsAlive: true } process)
            return new FaultEffect(false, $"{node.Id} is down, so its memory cannot be limited");
        var first = await world.Kernel.For(node.Id).AskAsync(new LookAtMemory(process.Pid), cancellation);
        process.IsEndExpected = true;
        var steps = new MemorySteps();
        for (var start = Stopwatch.GetTimestamp(); ;)
        {
            var effect = await LimitAsync(node, process, first, percent, cancellation);
            if (effect.IsFinal || Stopwatch.GetElapsedTime(start) > SqueezeTimeout)
                return new FaultEffect(effect.Confirmed, effect.Evidence);
            percent = steps.After(percent, effect.IsRefused);
        }
    }

    private async Task<LimitResult> LimitAsync(
        INode node, INodeProcess process, MemoryReading first, int percent, CancellationToken cancellation)
    {
        var before = await LookAsync(node, process, first, cancellation);
        var bytes = before.UsedBytes * percent / 100;
        try
        {
            await world.LimitMemoryAsync(node.Id, process, bytes, cancellation);
        }
        catch (KernelException refused)
        {
            if (process.IsAlive)
                return new LimitResult(false, $"{node.Id} (pid {process.Pid}) used {Megabytes(before.UsedBytes)}; {refused.Message}", IsFinal: false, IsRefused: true);
        }

        return await EffectAsync(node, process, before with { OomKills = first.OomKills }, bytes, cancellation);
    }

    private async Task<LimitResult> EffectAsync(
        INode node, INodeProcess process, MemoryReading before, long bytes, CancellationToken cancellation)
    {
        var (start, seen, pressure) = (Stopwatch.GetTimestamp(), before, new MemoryPressure(before));
        do
        {
            await KeepBusyAsync(node, cancellation);
            seen = await LookAsync(node, process, seen, cancellation);
            pressure.See(seen);
        }
        while (process.IsAlive && pressure.Felt is null && Stopwatch.GetElapsedTime(start) < EffectTimeout);

        var isAlive = process.IsAlive;
        if (!isAlive)
            seen = await LookAsync(node, process, seen, cancellation); // It may have died after the last reading.
        var isLimited = seen.LimitBytes <= bytes + Environment.SystemPageSize;
        var words = $"{node.Id} (pid {process.Pid}) used {Megabytes(before.UsedBytes)}; the kernel says limit {Megabytes(seen.LimitBytes)}, used {Megabytes(seen.UsedBytes)}";
        return isAlive
            ? new LimitResult(isLimited && pressure.Felt is not null, $"{words}, {pressure.Felt ?? "without an effect"}", IsFinal: !isLimited || pressure.Felt is not null)
            : await EndOfAsync(process, before, seen, words);
    }

    /// <summary>
    /// Decides whether a node that exited under its limit ran out of memory. An exit by SIGKILL suffices, because no other fault is applied
    /// meanwhile, but an OOM kill that the kernel reports is better evidence.
    /// </summary>
    private static async Task<LimitResult> EndOfAsync(INodeProcess process, MemoryReading before, MemoryReading seen, string words)
    {
        var code = await process.Ended;
        var isSeen = seen.OomKills > before.OomKills || process.RanOutOfMemory == true;
        return new LimitResult(
            isSeen || (seen.LimitBytes is not null && code == 137),
            $"{words}; it ended with code {code}{(isSeen ? ", killed by the kernel because it was out of memory" : "")}", IsFinal: true);
    }

    /// <summary>Sends requests to the node and ignores the answers, because an idle node needs no memory.</summary>
    private static async Task KeepBusyAsync(INode node, CancellationToken cancellation)
    {
        using var over = cancellation.WithTimeout(PollInterval);
        try
        {
            while (node.Process is { IsAlive: true } && await node.IsHealthyAsync(over.Token))
            {
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
        }

        await Task.Delay(PollInterval, cancellation);
    }

    /// <summary>
    /// Reads the node's memory usage. If the process has just died, it reads the cgroup, and if that is gone too, it returns the last
    /// reading.
    /// </summary>
    private async Task<MemoryReading> LookAsync(
        INode node, INodeProcess process, MemoryReading last, CancellationToken cancellation) =>
        (process.IsAlive ? await world.Kernel.For(node.Id).TryAskAsync(new LookAtMemory(process.Pid), cancellation) : null)
        ?? await world.Kernel.For(node.Id).TryAskAsync(new LookAtMemoryGroup(last.Group), cancellation) ?? last;

    private async Task<FaultEffect> ReleaseAsync(INode node, CancellationToken cancellation)
    {
        var words = "";
        if (node.Process is not { } squeezed || await LiftAsync(node, squeezed, cancellation) is not { } seen)
        {
            var code = node.Process is { } dead ? await dead.Ended : 0;
            var took = await starter.StartAsync(node, StartHow.Again, cancellation);
            words = $" was down (ended with code {code}), ready again after {took.TotalMilliseconds:0} ms,";
            seen = await world.Kernel.For(node.Id).AskAsync(new LookAtMemory(node.Process!.Pid), cancellation);
        }

        var process = node.Process!;
        process.IsEndExpected = false;
        return new FaultEffect(seen.LimitBytes is null, $"{node.Id} (pid {process.Pid}){words} uses {Megabytes(seen.UsedBytes)}; the kernel says limit {Megabytes(seen.LimitBytes)}");
    }

    /// <summary>
    /// Removes the limit, even from a process that has exited, because in some worlds it would apply to the next one. An error counts only
    /// if the process is still alive afterwards, because one that the kernel has just killed causes errors before its exit is reported.
    /// </summary>
    /// <returns>The reading after the change; null if the process has exited.</returns>
    private async Task<MemoryReading?> LiftAsync(INode node, INodeProcess process, CancellationToken cancellation)
    {
        try
        {
            await world.LimitMemoryAsync(node.Id, process, null, cancellation);
            return process.IsAlive ? await world.Kernel.For(node.Id).AskAsync(new LookAtMemory(process.Pid), cancellation) : null;
        }
        catch (KernelException)
        {
            var hasExited = await process.IsOverWithinAsync(ExitTimeout, cancellation);
            cancellation.ThrowIfCancellationRequested();
            if (!hasExited)
                throw;
            return null;
        }
    }

    /// <param name="IsFinal">No lower limit needs to be tried: there was an effect, the node has exited, or no limit is in force at
    /// all.</param>
    private readonly record struct LimitResult(bool Confirmed, string Evidence, bool IsFinal, bool IsRefused = false);

    private static string Megabytes(long? bytes) => bytes is { } known ? $"{known / 1048576.0:0.0} MiB" : "none";
}

/// <summary>Chooses the next memory limit after one that had no effect or was refused, in percent of the current usage.</summary>
/// <remarks>
/// Heap memory cannot be reclaimed without killing the process, and cgroup version 1 refuses a limit that would require it. Each refusal takes time, so lower
/// limits are not tried again after one. The limit then equals the current usage, which the process reaches as soon as it needs more.
/// </remarks>
internal sealed class MemorySteps
{
    private const int TightPercent = 97;
    private const int FullUsagePercent = 100;

    private int _least = TightPercent;

    /// <param name="percent">The last limit.</param>
    /// <param name="isRefused">True if the kernel refused the limit, false if it was set but had no effect.</param>
    public int After(int percent, bool isRefused)
    {
        if (!isRefused)
            return _least;
        _least = FullUsagePercent;
        return Math.Max(FullUsagePercent, percent + 1); // The usage grows meanwhile, so each refusal raises the limit.
    }
}

/// <summary>Decides from kernel counters whether a memory limit has had an effect.</summary>
/// <remarks>
/// Cgroup version 1 reclaims memory without counting it (failcnt stays 0 on recent kernels). So the effect is derived from the usage: either it was above the
/// limit and no longer is, or it stays at the limit while more pages are read in than there was room for. Reading the limit back proves no effect, because a
/// limit far above the usage changes nothing.
/// </remarks>
/// <param name="before">The reading before the limit was set.</param>
internal sealed class MemoryPressure(MemoryReading before)
{
    /// <summary>The kernel assigns 64 pages at a time and reclaims 32. A usage this close to the limit counts as being at the limit.</summary>
    private static readonly long AtLimitBytes = 64 * Environment.SystemPageSize;

    /// <summary>The first reading at the limit, if all later ones were there too.</summary>
    private MemoryReading? _atLimit;

    /// <summary>The observed effect, as a phrase that follows a comma in the evidence; null if there was none yet.</summary>
    public string? Felt { get; private set; }

    public void See(MemoryReading now)
    {
        if (now.LimitBytes is { } limit)
            Felt ??= WordsOf(now, limit);
    }

    private string? WordsOf(MemoryReading now, long limit)
    {
        if (now.Hits > before.Hits)
            return $"hit the limit {now.Hits - before.Hits} times";
        if (before.UsedBytes > limit && now.UsedBytes <= limit)
            return $"{(before.UsedBytes - now.UsedBytes) / 1024} KiB were reclaimed";
        _atLimit = limit - now.UsedBytes <= AtLimitBytes ? _atLimit ?? now : null;
        return _atLimit is { } first && (now.PagesIn - first.PagesIn) * Environment.SystemPageSize > limit - first.UsedBytes
            ? $"it stays at the limit, and {now.PagesIn - first.PagesIn} pages were read in at the expense of others"
            : null;
    }
}
