using System.ComponentModel;
using System.Diagnostics;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Clocks.Faketime;
using RaftTorture.Linux.Processes;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Linux.Clocks;

/// <summary>Tests on a throwaway process whether the clock of a single process can be changed here.</summary>
internal static class ClockAbility
{
    /// <summary>Advice for users who insist on the vDSO method where process memory is not writable.</summary>
    public const string Fallback = "use --clock-method auto, which falls back to libfaketime";

    /// <summary>Probes the chosen method. With <see cref="ClockMethod.Auto"/>, falls back on libfaketime if the vDSO cannot be patched.</summary>
    /// <param name="kernel">The machine on which the nodes will run.</param>
    /// <returns>A <see cref="FaketimeAbility"/> if libfaketime is to be used.</returns>
    public static async Task<Ability> ProbeAsync(IKernel kernel, ClockMethod method, FaketimeLibrary library, CancellationToken cancellation)
    {
        if (method == ClockMethod.Faketime)
            return await library.ProbeAsync(cancellation);
        var vdso = await ProbeVdsoAsync(kernel, cancellation);
        return vdso.Works || method == ClockMethod.Vdso ? vdso : Instead(vdso, await library.ProbeAsync(cancellation));
    }

    /// <summary>Probes a world that cannot start nodes with libfaketime, so that it reports what is wrong with the vDSO.</summary>
    /// <param name="whyNoFaketime">Completes "libfaketime, ".</param>
    /// <param name="remedy">What the user can do if the vDSO cannot be patched.</param>
    public static async Task<Ability> ProbeWithoutFaketimeAsync(
        IKernel kernel, ClockMethod method, string whyNoFaketime, string remedy, CancellationToken cancellation)
    {
        if (method == ClockMethod.Faketime)
            return Ability.Missing($"it would need libfaketime, {whyNoFaketime}", "leave out --clock-method");
        var vdso = await ProbeVdsoAsync(kernel, cancellation);
        return vdso.Works ? vdso : vdso with { Remedy = remedy };
    }

    private static Ability Instead(Ability vdso, Ability faketime) =>
        faketime with { Words = faketime.Works ? $"{faketime.Words}; used because {vdso.Words}" : $"{vdso.Words}, and {faketime.Words}" };

    private static async Task<Ability> ProbeVdsoAsync(IKernel kernel, CancellationToken cancellation)
    {
        try
        {
            return await kernel.AskAsync(new TrySkew(), cancellation);
        }
        catch (KernelException refused)
        {
            return Ability.Missing(refused.Message, Fallback);
        }
    }
}

/// <summary>Patches an idle process, changes its clock, resets it, and kills the process.</summary>
internal sealed record TrySkew : KernelRequest<Ability>
{
    protected override async Task<Ability> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        if (SkewBlob.WhyMissing is { } why)
            return Ability.Missing(why, ClockAbility.Fallback);
        await using var trial = new TrialProcess();
        var start = Stopwatch.GetTimestamp();
        var skews = services.Get<SkewedProcesses>();
        var skew = await skews.SetAsync(trial.Id, static ended => ended with { WallOffsetNs = -ClockSkew.NsPerMs }, cancellation);
        await skews.ResetAsync(trial.Id, cancellation);
        var tookMs = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
        return skew is { IsPatched: true, WallOffsetMs: -1 }
            ? new Ability(true, $"per process, through its vDSO: patched and reset one in {tookMs:0.0} ms")
            : Ability.Missing($"a patched process did not keep its clock error: {skew}", ClockAbility.Fallback);
    }
}
