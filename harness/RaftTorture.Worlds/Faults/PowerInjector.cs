using RaftTorture.Linux.Disks;
using RaftTorture.Running.Files;

namespace RaftTorture.Worlds.Faults;

/// <summary>
/// Cuts the power of nodes: they are killed, and their file systems lose what was not fsynced. The fault is confirmed by the loss of an
/// unsynced marker file, called the witness.
/// </summary>
internal sealed class PowerInjector(
    IKernel kernel, IReadOnlyDictionary<string, INode> nodes, Func<NodeEndpoint, INodeDisk> diskOf, IStarter starter) : IInjector
{
    private static readonly PowerTail[] TornTails = [PowerTail.Metadata, PowerTail.Head, PowerTail.Rest, PowerTail.Gap];

    private int _tornCuts;

    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.CutPower cut => CutAsync(nodes.Named(cut.Nodes), cut.Tail, cancellation),
        Fault.RestorePower restore => new KillInjector(starter).StartAsync(nodes.Named(restore.Nodes), cancellation),
        _ => throw new UnreachableException($"{fault}"),
    };

    /// <summary>
    /// Cuts the power of all affected nodes, taking each step on all of them together. Otherwise one node could receive and fsync data that
    /// another is about to lose.
    /// </summary>
    private async Task<FaultEffect> CutAsync(INode[] affected, PowerTail tail, CancellationToken cancellation)
    {
        tail = tail == PowerTail.Torn ? TornTails[_tornCuts++ % TornTails.Length] : tail;
        var cuts =
            affected.ToDictionary(node => node, node => new PowerCut(kernel.For(node.Id), node, diskOf(node.Endpoint), tail));
        await Task.WhenAll(cuts.Values.Select(cut => cut.StopAsync(cancellation)));
        await Task.WhenAll(cuts.Values.Select(cut => cut.PlaceWitnessAsync(cancellation)));
        await Task.WhenAll(cuts.Values.Select(cut => cut.SendKillAsync(cancellation)));
        await Task.WhenAll(cuts.Values.Select(cut => cut.ShutDownAsync(cancellation)));
        var effect = await CombinedFaultEffect.OfAllAsync(affected, node => cuts[node].EndAsync(cancellation));
        return effect with
        {
            Losses = [.. cuts.Values.SelectMany(cut => cut.Losses.Clauses)],
            LostChanges = [.. cuts.SelectMany(cut => cut.Value.Losses.Changes.Select(change => change with { Node = cut.Key.Id }))],
            HasTornWrite = cuts.Values.Any(cut => cut.Losses.IsTorn),
        };
    }
}

/// <summary>
/// The steps of a power cut of one node. If a step fails, later ones that would do damage are skipped, but the node is still killed and its disk released.
/// </summary>
internal sealed class PowerCut(IKernel kernel, INode node, INodeDisk disk, PowerTail tail)
{
    private const int WitnessBytes = 4096;

    private readonly long _start = Stopwatch.GetTimestamp();
    private string? _problem = disk.IsOwnFilesystem ? null : "its data have no file system of their own that could lose power";
    private string _path = "";
    private WitnessReading? _placed;

    /// <summary>What the disk lost. It is set by <see cref="EndAsync"/>.</summary>
    public DiskLosses Losses { get; private set; } = new([], [], IsTorn: false);

    /// <summary>Stops the node, so that it no longer writes or sends.</summary>
    /// <remarks>The disk is opened here, because the exit of a container would otherwise unmount it, which flushes everything.</remarks>
    public Task StopAsync(CancellationToken cancellation) => TryAsync(async () =>
    {
        await node.SendAsync(Signal.Stop, cancellation);
        _path = await disk.OpenAsync(cancellation);
    });

    public Task PlaceWitnessAsync(CancellationToken cancellation) =>
        TryAsync(async () => _placed = await kernel.AskAsync(new PlaceWitness(_path, WitnessBytes), cancellation));

    /// <summary>
    /// Sends SIGKILL before the file system shuts down, so that no thread can acknowledge an fsync that the shutdown has cut short.
    /// </summary>
    /// <remarks>
    /// SIGSTOP is not enough. Other threads keep running while the one that receives it is inside an fsync or is traced. It also misses
    /// children in other process groups, and a CPU limit resumes the process.
    /// </remarks>
    public Task SendKillAsync(CancellationToken cancellation) => TryAsync(() => node.SendAsync(Signal.Kill, cancellation));

    /// <summary>
    /// Shuts the file system down. The node's trace file is spared, because it would otherwise lack messages that other nodes have
    /// received.
    /// </summary>
    public Task ShutDownAsync(CancellationToken cancellation) => TryAsync(async () =>
    {
        await kernel.AskAsync(new SurveyDisk(_path, tail, Spared: RunDirectory.TraceName), cancellation);
        await kernel.AskAsync(new ShutDownFilesystem(_path, KeepsJournal: tail != PowerTail.Lost), cancellation);
    });

    /// <summary>
    /// Waits for the node to exit and replays the journal of its disk, which leaves the disk as the next start will find it.
    /// </summary>
    public async Task<FaultEffect> EndAsync(CancellationToken cancellation)
    {
        await TryAsync(() => node.KillAsync(cancellation), evenAfterFailure: true);
        await TryAsync(() => disk.ReleaseAsync(cancellation), evenAfterFailure: true);
        WitnessReading? left = null;
        await TryAsync(async () => left = await kernel.AskAsync(new ReadWitness(await disk.OpenAsync(cancellation)), cancellation));
        await TryAsync(async () => Losses = await kernel.AskAsync(new FindLosses(_path), cancellation));
        var cycleMs = Stopwatch.GetElapsedTime(_start).TotalMilliseconds;
        await TryAsync(() => disk.CloseAsync(cancellation), evenAfterFailure: true);
        return _problem is null && _placed is not null && left is not null
            ? Compare(_placed, left, cycleMs)
            : new FaultEffect(false, $"{node.Id}: power was not cut: {_problem}");
    }

    private FaultEffect Compare(WitnessReading placed, WitnessReading left, double cycleMs)
    {
        if (left.Flushed != placed.Flushed)
            return new FaultEffect(false, $"{node.Id}: the fsynced marker file is lost: the disk lost more than a power cut explains");
        if (left.Unflushed == placed.Unflushed)
            return new FaultEffect(false, $"{node.Id}: {WitnessBytes} unsynced bytes of a marker file survived: power was not cut");
        var rest = left.Unflushed is null ? "" : $" (a file of {left.UnflushedBytes} bytes is left, without them)";
        return new FaultEffect(
            true, $"{node.Id} lost {WitnessBytes} unsynced bytes of a marker file{rest}, kept {MarkDisk.Bytes} fsynced; "
            + $"{string.Concat(Losses.Clauses.Select(clause => $"{clause}; "))}cycle {cycleMs:0} ms without the node's start")
        {
            TookMs = cycleMs,
        };
    }

    private async Task TryAsync(Func<Task> stepAsync, bool evenAfterFailure = false)
    {
        if (_problem is not null && !evenAfterFailure)
            return;
        try
        {
            await stepAsync();
        }
        catch (Exception refused) when (refused is KernelException or ClusterException)
        {
            _problem ??= refused.Message;
        }
    }
}
