using RaftTorture.Linux.Disks;

namespace RaftTorture.Worlds.Faults;

/// <summary>Breaks the disk of a node and measures the effect.</summary>
/// <remarks>The disk is opened here and stays open until it is repaired. A node that dies of the fault loses its own mount.</remarks>
internal sealed class DiskBreaker(IKernel kernel, Func<NodeEndpoint, INodeDisk> diskOf)
{
    private const int ProbeTimeoutMs = 2000;

    /// <summary>A disk counts as hung if a write takes longer than this, and longer than this multiple of the slowest write before the fault.</summary>
    private const int HangTimeoutMs = 400;
    private const int HangFactor = 8;

    /// <summary>
    /// How many writes are measured before the fault. One is not enough, because on a busy machine single writes are slow.
    /// </summary>
    private const int BaselineProbes = 5;

    /// <summary>
    /// Several writes are measured during the fault: a slow disk is fast between its freezes, and a normal one is sometimes slow. The disk counts as slow if
    /// this many writes were delayed.
    /// </summary>
    private const int SlowProbes = 6;
    private const int SlowThreshold = 3;

    /// <summary>
    /// A slow disk must delay writes by at least <c>SlowFactor</c> times the slowest write before the fault, or the delay could not be told
    /// from noise. If it is still not observed, the delay is doubled for the next attempt, up to <c>MaxRaisedDelayMs</c>.
    /// </summary>
    private const int SlowFactor = 4, SlowAttempts = 3, MaxRaisedDelayMs = 2000;

    /// <summary>
    /// How often the baseline is measured while it is too slow for a delay to stand out. A busy machine is slow in bursts.
    /// </summary>
    private const int BaselineAttempts = 3;

    /// <summary>How often the disk is filled. A node that replaces a file may free blocks just after the disk was filled.</summary>
    private const int FillAttempts = 3;

    private static readonly TimeSpan ExitTimeout = TimeSpan.FromMilliseconds(300);

    /// <exception cref="KernelException">The disk cannot be broken.</exception>
    public async Task<FaultEffect> BreakAsync(INode node, INodeProcess process, Fault.BreakDisk fault, CancellationToken cancellation)
    {
        var path = await diskOf(node.Endpoint).OpenAsync(cancellation);
        var before = await ProbeBaselineAsync(path, cancellation);
        for (var attempt = 1; attempt < BaselineAttempts && (before.IsHung || SlowFactor * before.LatencyMs > MaxRaisedDelayMs); attempt++)
            before = await ProbeBaselineAsync(path, cancellation);
        if (before.LatencyMs is not { } normalMs)
            return new FaultEffect(false, $"{node.Id}: the disk did not work before the fault: {WordsOf(before)}");
        if (fault.Trouble is not DiskTrouble.Slow)
        {
            // A correct node may exit after any other disk fault. One that is gone already exited by itself, which remains a finding.
            if (!(await kernel.AskAsync(new LookAtProcess(process.Pid), cancellation)).IsAlive)
                return new FaultEffect(false, $"{node.Id} (pid {process.Pid}) had exited before the fault");
            process.IsEndExpected = true;
        }

        var (isSeen, reading, applied) = (false, before, fault);
        var attempts = fault.Trouble is DiskTrouble.Slow ? DelaysMs(fault.DelayMs, normalMs)
            : Enumerable.Repeat(fault.DelayMs, fault.Trouble is DiskTrouble.Full ? FillAttempts : 1);
        foreach (var delayMs in attempts)
        {
            applied = fault with { DelayMs = delayMs };
            await ApplyAsync(path, applied, cancellation);
            (isSeen, reading) = await MeasureAsync(path, applied, normalMs, cancellation);
            if (isSeen)
                break;
        }

        var raised = applied.DelayMs == fault.DelayMs ? "" : $" with the delay raised to {applied.DelayMs} ms";
        var measured = $"a write took at most {normalMs:0.0} ms before the fault, then {WordsOf(reading)}{raised}";
        return new FaultEffect(isSeen, $"{node.Id}: {measured}; {await DescribeNodeAsync(process, cancellation)}");
    }

    /// <summary>The delays of a slow disk, to be tried until one is seen.</summary>
    internal static IEnumerable<int> DelaysMs(int askedMs, double normalMs) => Enumerable.Range(0, SlowAttempts)
        .Select(attempt => Math.Max(askedMs, SlowFactor * normalMs) * (1 << attempt))
        .Select(delayMs => (int)Math.Ceiling(Math.Min(delayMs, Math.Max(askedMs, MaxRaisedDelayMs))));

    internal static string WordsOf(DiskReading reading) => reading switch
    {
        { LatencyMs: { } latencyMs } => $"{latencyMs:0.0} ms",
        { IsHung: true } => "it timed out",
        { IsFull: true } => $"'No space left on device' with {reading.FreeBytes} bytes free",
        { IsFailing: true } => "'Input/output error'",
        _ => $"'{reading.Problem}'",
    };

    private Task<EmptyReply> ApplyAsync(string path, Fault.BreakDisk fault, CancellationToken cancellation) => fault.Trouble switch
    {
        DiskTrouble.Full => kernel.AskAsync(new FillDisk(path), cancellation),
        DiskTrouble.Slow => kernel.AskAsync(new SlowDisk(path, fault.DelayMs), cancellation),
        DiskTrouble.Hung => kernel.AskAsync(new FreezeFilesystem(path), cancellation),
        DiskTrouble.Failing => kernel.AskAsync(new FailFilesystem(path), cancellation),
        _ => throw new UnreachableException($"{fault.Trouble}"),
    };

    private async Task<(bool IsSeen, DiskReading Reading)> MeasureAsync(string path, Fault.BreakDisk fault, double normalMs, CancellationToken cancellation)
    {
        if (fault.Trouble == DiskTrouble.Slow)
            return await MeasureSlownessAsync(path, fault.DelayMs, normalMs, cancellation);
        var reading = await ProbeAsync(path, (int)Math.Max(HangTimeoutMs, HangFactor * normalMs), cancellation);
        return (fault.Trouble switch
        {
            DiskTrouble.Full => reading.IsFull,
            DiskTrouble.Hung => reading.IsHung,
            _ => reading.IsFailing,
        }, reading);
    }

    /// <summary>
    /// Measures whether writes are delayed. A write counts as delayed if it took at least half of the configured delay, and at least twice
    /// as long as before. The configured delay is an upper bound.
    /// </summary>
    private async Task<(bool IsSeen, DiskReading Reading)> MeasureSlownessAsync(string path, int delayMs, double normalMs, CancellationToken cancellation)
    {
        var readings = new List<DiskReading>();
        for (var probe = 0; probe < SlowProbes && readings.Count(WasDelayed) < SlowThreshold; probe++)
        {
            readings.Add(await ProbeAsync(path, ProbeTimeoutMs + (2 * delayMs), cancellation));
            await Task.Delay(TimeSpan.FromMilliseconds(delayMs / 3.0), cancellation); // Skips the phase in which the disk works.
        }

        var delayed = readings.Where(WasDelayed).OrderBy(reading => reading.LatencyMs).ToArray();
        return delayed.Length >= SlowThreshold ? (true, delayed[delayed.Length / 2]) : (false, readings[^1]);

        bool WasDelayed(DiskReading reading) => reading.LatencyMs >= delayMs / 2.0 && reading.LatencyMs >= 2 * normalMs;
    }

    private static async Task<string> DescribeNodeAsync(INodeProcess process, CancellationToken cancellation) =>
        await process.IsOverWithinAsync(ExitTimeout, cancellation)
            ? $"the node ended with code {await process.Ended}"
            : "the node is still running";

    /// <returns>The slowest of several writes, or the first that failed.</returns>
    private async Task<DiskReading> ProbeBaselineAsync(string path, CancellationToken cancellation)
    {
        var worst = await ProbeAsync(path, ProbeTimeoutMs, cancellation);
        for (var probe = 1; probe < BaselineProbes && worst.LatencyMs is { } worstMs; probe++)
        {
            var reading = await ProbeAsync(path, ProbeTimeoutMs, cancellation);
            worst = reading.LatencyMs <= worstMs ? worst : reading;
        }

        return worst;
    }

    private Task<DiskReading> ProbeAsync(string path, int patienceMs, CancellationToken cancellation) =>
        kernel.AskAsync(new ProbeDisk(path, patienceMs), cancellation);
}
