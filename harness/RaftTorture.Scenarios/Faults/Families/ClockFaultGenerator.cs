using System.Diagnostics;

namespace RaftTorture.Scenarios.Faults;

/// <summary>Generates clock faults: those of <c>jepsen.nemesis.time</c>, with drift in place of its reset.</summary>
public static class ClockFaultGenerator
{
    public static readonly ImmutableArray<string> Ways = ["bump", "strobe", "drift"];

    /// <summary>Parts per million. From the smallest drift that a probe can measure to a clock that runs at half or double speed.</summary>
    private static readonly ImmutableArray<int> Drifts = [-500_000, -100_000, -50_000, 50_000, 100_000, 500_000, 1_000_000];

    /// <summary>
    /// Targets only running nodes, because the clock of a stopped or paused process cannot be read. Returns null if there are none.
    /// </summary>
    public static DrawFault Among(ImmutableArray<string> ways, ImmutableArray<string> targets) =>
        NodeFaults.Among(targets, (struck, ref random) => Draw(random.Pick(ways), struck, ref random));

    private static Fault Draw(string way, ImmutableArray<string> nodes, ref SeededRandom random) => way switch
    {
        "bump" => new Fault.BumpClock(nodes, Sign(ref random) * BumpMs(random.Below(26))),
        "strobe" => new Fault.StrobeClock(nodes, Sign(ref random) * (4L << random.Below(12)), 1 << random.Below(11)),
        "drift" => new Fault.DriftClock(nodes, random.Pick(Drifts), random.Below(2) == 0),
        _ => throw new UnreachableException(),
    };

    /// <summary>
    /// 1.5 to the power of 6 to 31, as in Jepsen: 11 ms to nearly 5 minutes. Computed by multiplication, because Math.Pow may round differently on
    /// other platforms.
    /// </summary>
    private static long BumpMs(int step)
    {
        var ms = 1.5 * 1.5 * 1.5 * 1.5 * 1.5 * 1.5;
        for (var n = 0; n < step; n++)
            ms *= 1.5;
        return (long)ms;
    }

    private static int Sign(ref SeededRandom random) => random.Below(2) == 0 ? -1 : 1;
}

/// <summary>How the clock of a node is manipulated.</summary>
public enum ClockMethod
{
    /// <summary>The vDSO, or libfaketime where the vDSO cannot be patched.</summary>
    Auto,

    /// <summary>Patches the vDSO of the process. Works for every x86-64 program, and for its monotonic clock too.</summary>
    Vdso,

    /// <summary>
    /// Starts the node with libfaketime. Works only for programs that read the time through the C library, so not for static programs or Go.
    /// </summary>
    Faketime,
}

/// <summary>Clock methods by the names that they have in plans.</summary>
public static class ClockMethods
{
    public static readonly ImmutableArray<string> Names = [.. Enum.GetNames<ClockMethod>().Select(name => name.ToLowerInvariant())];

    /// <exception cref="PlanException">The name is unknown.</exception>
    public static ClockMethod Parse(string name) =>
        Names.IndexOf(name) is var place and >= 0 ? (ClockMethod)place : throw new PlanException(WhyUnknown(name));

    public static string WhyUnknown(string name) => $"unknown clock method '{name}': choose from {string.Join(", ", Names)}";
}
