using System.Globalization;

namespace RaftTorture.Engine.Jobs;

/// <summary>How many clusters a machine runs at once by default.</summary>
/// <remarks>A validation runs both kinds side by side, so lockstep gets two thirds of the memory, and real-time runs one third.</remarks>
internal sealed record MachineCapacity(int Cores, long AvailableBytes)
{
    /// <summary>An estimate for the nodes of a real-time run and its own harness process.</summary>
    public const long BytesPerRun = 1L << 30;

    /// <summary>An estimate for the nodes alone, because clusters in lockstep share one harness process.</summary>
    private const long BytesPerLockstepCluster = 512L << 20;

    public int LockstepClusters => Limit(Cores + 2, AvailableBytes * 2 / 3 / BytesPerLockstepCluster);

    /// <summary>The rules of a validation run beside its search, with the memory that the real-time runs get afterwards.</summary>
    public int RuleClustersBesideSearch => Limit(Cores + 2, AvailableBytes / 3 / BytesPerLockstepCluster);

    public int RunsBesideLockstep => Limit(Cores / 2, AvailableBytes / 3 / BytesPerRun);

    /// <summary>Reads what this machine has now. The runtime knows a container's memory limit, which <c>/proc</c> does not show.</summary>
    public static MachineCapacity Read() => Parse(
        Environment.ProcessorCount, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes,
        File.Exists("/proc/meminfo") ? File.ReadLines("/proc/meminfo") : []);

    internal static MachineCapacity Parse(int cores, long limitBytes, IEnumerable<string> meminfo)
    {
        foreach (var line in meminfo)
        {
            if (line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is ["MemAvailable:", var kibibytes, "kB"])
                return new(cores, Math.Min(limitBytes, 1024 * long.Parse(kibibytes, CultureInfo.InvariantCulture)));
        }

        return new(cores, limitBytes);
    }

    private static int Limit(int byCores, long byMemory) => (int)Math.Max(1, Math.Min(byCores, byMemory));
}
