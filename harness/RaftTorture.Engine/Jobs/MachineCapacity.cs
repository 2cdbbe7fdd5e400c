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

    public int LockstepClusters => Limit(Cores + 3, AvailableBytes * 2 / 3 / BytesPerLockstepCluster);

    public int RunsBesideLockstep => Limit(Cores / 2, AvailableBytes / 3 / BytesPerRun);

    public static MachineCapacity Read() => Parse(Environment.ProcessorCount, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, ReadLines);

    /// <param name="limitBytes">The runtime's limit, which ignores the memory that is in use.</param>
    /// <param name="read">Returns the lines of a file, or none if it is missing.</param>
    internal static MachineCapacity Parse(int cores, long limitBytes, Func<string, string[]> read)
    {
        var ofMachine = 1024 * ValueOf("MemAvailable:", read("/proc/meminfo"));
        var ofGroups = MemoryGroups(read("/proc/self/cgroup")).Select(group => AvailableIn(file => read($"{group}/memory.{file}")));
        return new(cores, ofGroups.Append(ofMachine).OfType<long>().Append(limitBytes).Min());
    }

    /// <summary>The directories of our cgroup and its ancestors. A container may see its own group as the root.</summary>
    private static IEnumerable<string> MemoryGroups(string[] memberships) =>
        from fields in memberships.Select(line => line.Split(':', 3))
        where fields is [_, "" or "memory", _]
        let steps = fields[2].Split('/', StringSplitOptions.RemoveEmptyEntries)
        from depth in Enumerable.Range(0, steps.Length + 1)
        select string.Join('/', steps[..depth].Prepend($"/sys/fs/cgroup/{fields[1]}".TrimEnd('/')));

    /// <summary>What a cgroup of version 2 or 1 has left; null without a limit. Cached files count as free.</summary>
    private static long? AvailableIn(Func<string, string[]> read)
    {
        var (limit, usage) = (Number("max") ?? Number("limit_in_bytes"), Number("current") ?? Number("usage_in_bytes"));
        return limit - Math.Max(0, (usage ?? 0) - Statistic("active_file") - Statistic("inactive_file"));

        long? Number(string file) => read(file) is [var line] && long.TryParse(line, out var bytes) ? bytes : null;

        long Statistic(string name) => ValueOf($"total_{name}", read("stat")) ?? ValueOf(name, read("stat")) ?? 0;
    }

    private static long? ValueOf(string name, string[] lines) => lines
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .Where(words => words.Length > 1 && words[0] == name)
        .Select(words => (long?)long.Parse(words[1], CultureInfo.InvariantCulture))
        .FirstOrDefault();

    private static string[] ReadLines(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllLines(path) : [];
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private static int Limit(int byCores, long byMemory) => (int)Math.Max(1, Math.Min(byCores, byMemory));
}
