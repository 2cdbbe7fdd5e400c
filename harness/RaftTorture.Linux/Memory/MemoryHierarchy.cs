using RaftTorture.Linux.Processes;

namespace RaftTorture.Linux.Memory;

/// <summary>The root of the memory control groups, version 1 or 2 (cgroups(7)).</summary>
internal sealed record MemoryHierarchy(string Root, bool IsVersion2)
{
    /// <summary>Where the helper container sees the machine's control groups. At the usual path a container sees only its own.</summary>
    public const string OfMachine = "/machine/cgroup";

    private static readonly string[] Places = [OfMachine, "/sys/fs/cgroup"];

    /// <summary>The hierarchy, or null if there is none.</summary>
    public static MemoryHierarchy? Find() => Places.Select(At).FirstOrDefault(found => found is not null);

    /// <exception cref="KernelException">There is none.</exception>
    public static MemoryHierarchy Demand() => Find() ?? throw new KernelException("the kernel has no memory control groups");

    /// <exception cref="IOException">The process is gone, or its group is not visible.</exception>
    public MemoryGroup GroupOf(int pid)
    {
        // In a cgroup namespace the path is not relative to the root, so the process may have to be searched for.
        var groups = Directory.EnumerateDirectories(Root, "*", SearchOption.AllDirectories).Prepend(Root + PathOf(pid));
        var found = groups.FirstOrDefault(group => Holds(group, pid)) ?? throw new IOException("its control group was not found");
        return new MemoryGroup(found, IsVersion2);
    }

    private static MemoryHierarchy? At(string place) =>
        File.Exists($"{place}/memory/memory.usage_in_bytes") ? new MemoryHierarchy($"{place}/memory", false)
        : KernelFiles.ReadText($"{place}/cgroup.controllers").Split([' ', '\n']).Contains("memory") ? new MemoryHierarchy(place, true)
        : null;

    /// <summary>Parses lines such as <c>4:memory:/docker/1f</c>, or <c>0::/docker/1f</c> in version 2.</summary>
    private string PathOf(int pid) => File.ReadLines($"/proc/{pid}/cgroup")
        .Select(line => line.Split(':', 3))
        .First(fields => IsVersion2 ? fields[0] == "0" : fields[1].Split(',').Contains("memory"))[2];

    private static bool Holds(string group, int pid) => KernelFiles.ReadLines($"{group}/cgroup.procs").Contains($"{pid}");
}
