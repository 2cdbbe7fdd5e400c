using RaftTorture.Linux.Clocks;
using RaftTorture.Linux.Clocks.Faketime;

namespace RaftTorture.Worlds.Faults.Clocks;

/// <summary>A method that changes the clocks of nodes. The <see cref="ClockCheck"/> checks the effect.</summary>
internal interface IClockControl
{
    /// <summary>The text that precedes the evidence of each fault, to name the method.</summary>
    string ReceiptPrefix => "";

    /// <summary>Why monotonic clocks cannot drift, or null if they can.</summary>
    string? WhyNotMonotonic => null;

    /// <summary>Changes the clock, replacing the previous clock fault.</summary>
    /// <exception cref="KernelException">The change failed, or the process has exited.</exception>
    Task SkewAsync(string node, INodeProcess process, ClockFault wrong, CancellationToken cancellation);

    /// <summary>Corrects the clock.</summary>
    /// <inheritdoc cref="SkewAsync"/>
    Task ResetAsync(string node, INodeProcess process, CancellationToken cancellation);

    /// <summary>Whether the change is still in force. An exec may undo it.</summary>
    /// <inheritdoc cref="SkewAsync"/>
    Task<bool> HoldsAsync(string node, INodeProcess process, CancellationToken cancellation) => Task.FromResult(true);

    /// <summary>Why the change may have had no effect on a node; null if unknown.</summary>
    Task<string?> WhyNoEffectAsync(string node, INodeProcess process, CancellationToken cancellation) => Task.FromResult<string?>(null);
}

/// <summary>Changes clocks by patching the vDSO of a process. Works for any program, and ends with an exec.</summary>
internal sealed class VdsoClockControl(IKernel kernel) : IClockControl
{
    public Task SkewAsync(string node, INodeProcess process, ClockFault wrong, CancellationToken cancellation) =>
        kernel.For(node).AskAsync(RequestFor(wrong, process.ServerPid), cancellation);

    public Task ResetAsync(string node, INodeProcess process, CancellationToken cancellation) =>
        kernel.For(node).AskAsync(new ResetClock(process.ServerPid), cancellation);

    public async Task<bool> HoldsAsync(string node, INodeProcess process, CancellationToken cancellation) =>
        (await kernel.For(node).AskAsync(new ReadSkew(process.ServerPid), cancellation)).IsPatched;

    /// <summary>Builds the kernel request for a fault. After a restart, a drift continues from the offset that it has reached.</summary>
    private static KernelRequest<ClockSkew> RequestFor(ClockFault wrong, int pid) => wrong.Fault switch
    {
        Fault.BumpClock bump => new SkewClock(pid, bump.OffsetMs),
        Fault.StrobeClock strobe => new StrobeClock(pid, strobe.DeltaMs, strobe.PeriodMs),
        Fault.DriftClock drift => new SkewClock(pid, wrong.OffsetMs, drift.Ppm, drift.IsMonotonicToo ? drift.Ppm : 0),
        _ => throw new UnreachableException($"{wrong.Fault}"),
    };
}

/// <summary>
/// Changes clocks through libfaketime, with which nodes were started. Used where the vDSO cannot be patched. Every start begins with the correct time.
/// </summary>
/// <param name="kernel">The kernel of the machine on which the nodes run.</param>
internal sealed class FaketimeClockControl(IKernel kernel, Func<string, FaketimePlace> placeOf) : IClockControl
{
    public string ReceiptPrefix => "by libfaketime: ";

    public string? WhyNotMonotonic => "libfaketime does not change it";

    public Task SkewAsync(string node, INodeProcess process, ClockFault wrong, CancellationToken cancellation) =>
        kernel.For(node).AskAsync(new SetFaketime(process.Pid, placeOf(node).File, TimeOf(wrong)), cancellation);

    public Task ResetAsync(string node, INodeProcess process, CancellationToken cancellation) =>
        kernel.For(node).AskAsync(new SetFaketime(process.Pid, placeOf(node).File, new FakedTime()), cancellation);

    public async Task<string?> WhyNoEffectAsync(string node, INodeProcess process, CancellationToken cancellation)
    {
        try
        {
            return await kernel.For(node).AskAsync(new CheckLibraryLoaded(process.Pid, placeOf(node).Library), cancellation)
                ? "libfaketime is loaded, but does not affect programs that read the time without the C library, such as those in Go"
                : "libfaketime is not loaded: static programs, and those with another C library, ignore it";
        }
        catch (KernelException refused)
        {
            return refused.Message;
        }
    }

    private static FakedTime TimeOf(ClockFault wrong) => wrong.Fault switch
    {
        Fault.BumpClock bump => new FakedTime(bump.OffsetMs),
        Fault.StrobeClock strobe => new FakedTime(StrobeDeltaMs: strobe.DeltaMs, StrobePeriodMs: strobe.PeriodMs),
        Fault.DriftClock drift => new FakedTime(wrong.OffsetMs, drift.Ppm),
        _ => throw new UnreachableException($"{wrong.Fault}"),
    };
}

/// <summary>The clock fault of a node. It survives restarts, because a restarted machine keeps its clock.</summary>
/// <param name="SinceMs">When it began, on the harness's monotonic clock.</param>
internal sealed record ClockFault(Fault Fault, double SinceMs)
{
    /// <summary>The current offset of the wall clock; for a strobe, the larger one.</summary>
    public double OffsetMs => OffsetAtMs(ClockProbe.NowMs);

    public double OffsetAtMs(double nowMs) => Fault switch
    {
        Fault.BumpClock bump => bump.OffsetMs,
        Fault.StrobeClock strobe => strobe.DeltaMs,
        Fault.DriftClock drift => (nowMs - SinceMs) * drift.Ppm / 1e6,
        _ => throw new UnreachableException($"{Fault}"),
    };
}
